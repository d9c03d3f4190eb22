#include "protocol/base/cron.h"

#include <stdio.h>

#include "protocol/base/bytes.h"
#include "protocol/base/calendar.h"
#include "protocol/base/error.h"

#define NOTE_BYTES  160
#define FIELD_COUNT 5
/* Between two leap days there may be eight years (1896 and 1904). */
#define DAYS_AHEAD_MAX (8 * 366 + 1)

/* ---- Reading ----------------------------------------------------------------------------------- */

struct field_rule {
    const char *name;
    unsigned low, high; /* a star or an open range ends at `high` */
    unsigned max;       /* the greatest number that may be written */
    const char *words;  /* three letters each, from `low` on; NULL: none */
};

static const struct field_rule FIELDS[FIELD_COUNT] = {
    {"minute", 0, 59, 59, NULL},
    {"hour", 0, 23, 23, NULL},
    {"day of month", 1, 31, 31, NULL},
    {"month", 1, 12, 12, "janfebmaraprmayjunjulaugsepoctnovdec"},
    {"day of week", 0, 6, 7, "sunmontuewedthufrisat"},
};

struct field {
    uint64_t bits;
    bool is_star;
};

static bool take_byte(struct rp_view *text, uint8_t byte)
{
    if (text->length_bytes == 0 || text->bytes[0] != byte) {
        return false;
    }
    *text = rp_view_skip(*text, 1);
    return true;
}

static bool take_digits(struct rp_view *text, unsigned *value_out)
{
    unsigned value = 0;
    size_t count = 0;
    (void)take_byte(text, '+');
    while (count < text->length_bytes && rp_is_digit(text->bytes[count])) {
        /* Beyond the range of every field, all numbers mean the same. */
        value = value > 1000 ? value : value * 10 + (unsigned)(text->bytes[count] - '0');
        count += 1;
    }
    *text = rp_view_skip(*text, count);
    *value_out = value;
    return count > 0;
}

static bool take_word(struct rp_view *text, const struct field_rule *rule, unsigned *value_out)
{
    if (rule->words == NULL || text->length_bytes < 3) {
        return false;
    }
    for (unsigned number = 0; rule->words[(size_t)number * 3] != '\0'; number += 1) {
        const char *word = rule->words + (size_t)number * 3;
        if ((text->bytes[0] | 0x20) == word[0] && (text->bytes[1] | 0x20) == word[1] &&
            (text->bytes[2] | 0x20) == word[2]) {
            *text = rp_view_skip(*text, 3);
            *value_out = rule->low + number;
            return true;
        }
    }
    return false;
}

static bool take_value(struct rp_view *text, const struct field_rule *rule, unsigned *value_out)
{
    if (text->length_bytes > 0 && (rp_is_digit(text->bytes[0]) || text->bytes[0] == '+')) {
        return take_digits(text, value_out) && *value_out >= rule->low && *value_out <= rule->max;
    }
    return take_word(text, rule, value_out);
}

/* One item of the comma list, taken from the text. */
static bool take_item(struct rp_view *text, const struct field_rule *rule, struct field *field)
{
    unsigned low = rule->low, high = rule->high, step = 1;
    bool is_star = take_byte(text, '*') || take_byte(text, '?'), is_range = is_star;
    if (is_star && take_byte(text, '-')) {
        /* Arc's parser ignores the end of a range that begins with a star. */
        while (text->length_bytes > 0 && text->bytes[0] != '/' && text->bytes[0] != ',') {
            *text = rp_view_skip(*text, 1);
        }
    } else if (!is_star) {
        if (!take_value(text, rule, &low)) {
            return false;
        }
        high = low;
        is_range = take_byte(text, '-');
        if (is_range && (!take_value(text, rule, &high) || high < low)) {
            return false;
        }
    }
    if (take_byte(text, '/')) {
        if (!take_digits(text, &step) || step == 0) {
            return false;
        }
        high = is_range || low > rule->high ? high
                                            : rule->high; /* "5/15": from 5 on, as cron has it */
    }
    for (unsigned value = low; value <= high; value += step) {
        field->bits |= UINT64_C(1) << value;
    }
    field->is_star = field->is_star || (is_star && step == 1);
    return true;
}

static bool read_field(struct rp_view text, const struct field_rule *rule, struct field *field)
{
    *field = (struct field){0};
    do {
        bool is_empty = text.length_bytes == 0 || text.bytes[0] == ',';
        if (!is_empty && !take_item(&text, rule, field)) {
            return false;
        }
    } while (take_byte(&text, ','));
    return text.length_bytes == 0;
}

static bool is_blank(uint8_t byte)
{
    return byte == ' ' || (byte >= '\t' && byte <= '\r');
}

/* The next word of the text; empty at its end. */
static struct rp_view next_word(struct rp_view *text)
{
    size_t begin = 0, end = 0;
    while (begin < text->length_bytes && is_blank(text->bytes[begin])) {
        begin += 1;
    }
    for (end = begin; end < text->length_bytes && !is_blank(text->bytes[end]);) {
        end += 1;
    }
    struct rp_view word = rp_view_make(text->bytes + begin, end - begin);
    *text = rp_view_skip(*text, end);
    return word;
}

static int refuse(char note_out[NOTE_BYTES], const char *first, const char *second)
{
    if (note_out != NULL) {
        (void)snprintf(note_out, NOTE_BYTES, "%s%s", first, second);
    }
    return RP_ERR_SYNTAX;
}

/* Takes a leading "CRON_TZ=ZONE" or "TZ=ZONE". Returns true if the zone is not UTC. */
static bool take_time_zone(struct rp_view *text)
{
    static const char *const prefixes[] = {"CRON_TZ=", "TZ="};
    static const char *const utc_names[] = {"", "UTC", "Etc/UTC", "GMT", "Etc/GMT"};
    for (size_t row = 0; row < sizeof prefixes / sizeof prefixes[0]; row += 1) {
        if (!rp_view_starts_with(*text, rp_view_text(prefixes[row]))) {
            continue;
        }
        struct rp_view zone = rp_view_skip(next_word(text), strlen(prefixes[row]));
        for (size_t index = 0; index < sizeof utc_names / sizeof utc_names[0]; index += 1) {
            if (rp_view_is(zone, utc_names[index])) {
                return false;
            }
        }
        return true;
    }
    return false;
}

int rp_schedule_parse(struct rp_view text, struct rp_schedule *schedule_out,
                      char note_out[NOTE_BYTES])
{
    struct field fields[FIELD_COUNT];
    bool has_time_zone = take_time_zone(&text);
    if (text.length_bytes == 0) {
        return refuse(note_out, "expected five fields, as in ", "\"17 4 * * *\"");
    }
    for (size_t index = 0; index < FIELD_COUNT; index += 1) {
        struct rp_view word = next_word(&text);
        if (word.length_bytes == 0) {
            return refuse(note_out, "expected five fields, as in ", "\"17 4 * * *\"");
        }
        if (!read_field(word, &FIELDS[index], &fields[index])) {
            return refuse(note_out, FIELDS[index].name, " is invalid or out of range");
        }
    }
    if (next_word(&text).length_bytes != 0) {
        return refuse(note_out, "more than five fields", "");
    }
    uint64_t week_days = fields[4].bits;
    *schedule_out = (struct rp_schedule){
        .minutes = fields[0].bits,
        .hours = (uint32_t)fields[1].bits,
        .month_days = (uint32_t)fields[2].bits,
        .months = (uint16_t)fields[3].bits,
        .week_days = (uint8_t)((week_days | week_days >> 7) & 0x7f),
        .is_any_month_day = fields[2].is_star,
        .is_any_week_day = fields[4].is_star,
        .has_time_zone = has_time_zone,
        .has_week_day_7 = week_days >> 7 != 0,
    };
    return 0;
}

/* ---- Finding the next time ----------------------------------------------------------------------- */

static bool is_day_wanted(const struct rp_schedule *schedule, int64_t days_since_1970)
{
    struct rp_date date = rp_date_of_days(days_since_1970);
    int64_t week_day = days_since_1970 + 4; /* 1970 began on a Thursday */
    week_day -= rp_floor_div(week_day, 7) * 7;
    bool is_month_day = (schedule->month_days >> date.day & 1) != 0;
    bool is_week_day = (schedule->week_days >> week_day & 1) != 0;
    bool is_either = !schedule->is_any_month_day && !schedule->is_any_week_day;
    return (schedule->months >> date.month & 1) != 0 &&
           (is_either ? is_month_day || is_week_day : is_month_day && is_week_day);
}

/* The first wanted minute of a day from `minute_of_day` on; -1: none. */
static int64_t next_minute(const struct rp_schedule *schedule, int64_t minute_of_day)
{
    for (int64_t minute = minute_of_day; minute < 24 * 60; minute += 1) {
        if ((schedule->hours >> (minute / 60) & 1) == 0) {
            minute += 59 - minute % 60;
        } else if ((schedule->minutes >> (minute % 60) & 1) != 0) {
            return minute;
        }
    }
    return -1;
}

int64_t rp_schedule_next(const struct rp_schedule *schedule, int64_t wall_unix_s)
{
    if (wall_unix_s > RP_SCHEDULE_NEVER / 2 || wall_unix_s < -(RP_SCHEDULE_NEVER / 2)) {
        return RP_SCHEDULE_NEVER;
    }
    int64_t first_day = rp_floor_div(wall_unix_s, RP_SECONDS_PER_DAY);
    int64_t minute = rp_floor_div(wall_unix_s - first_day * RP_SECONDS_PER_DAY, 60) + 1;
    for (int64_t day = first_day; day < first_day + DAYS_AHEAD_MAX; day += 1) {
        int64_t found = is_day_wanted(schedule, day) ? next_minute(schedule, minute) : -1;
        if (found >= 0) {
            return day * RP_SECONDS_PER_DAY + found * 60;
        }
        minute = 0;
    }
    return RP_SCHEDULE_NEVER;
}
