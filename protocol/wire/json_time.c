#include "protocol/wire/json.h"

#include "protocol/base/calendar.h"
#include "protocol/base/digits.h"
#include "protocol/base/error.h"

#define SECONDS_PER_HOUR   3600
#define SECONDS_PER_MINUTE 60
/* 0000-01-01T00:00:00Z and the first second of year 10000. */
#define YEAR_0_UNIX_S     (INT64_C(-62167219200))
#define YEAR_10000_UNIX_S (INT64_C(253402300800))
#define NSEC_DIGITS       9

/* ---- Writing --------------------------------------------------------------------------------- */

/* `count` is even. */
static inline uint8_t *put_digits(uint8_t *out, int64_t value, size_t count)
{
    uint32_t rest = (uint32_t)value;
    for (size_t at = count - 2; at > 0; at -= 2) {
        rp_decimal_pair(rest % 100, out + at);
        rest /= 100;
    }
    rp_decimal_pair(rest, out);
    return out + count;
}

static uint8_t *put_fraction(uint8_t *out, int32_t nsec)
{
    if (nsec == 0) {
        return out;
    }
    *out++ = '.';
    out = put_digits(out, nsec / 10, NSEC_DIGITS - 1);
    *out++ = (uint8_t)('0' + nsec % 10);
    while (out[-1] == '0') {
        out -= 1;
    }
    return out;
}

/* Odd seconds are dropped, towards zero: half a minute is written +00:00, not Z. */
static uint8_t *put_zone(uint8_t *out, int32_t offset_s)
{
    if (offset_s == 0) {
        *out++ = 'Z';
        return out;
    }
    int32_t minutes = offset_s / SECONDS_PER_MINUTE;
    *out++ = minutes < 0 ? '-' : '+';
    minutes = minutes < 0 ? -minutes : minutes;
    out = put_digits(out, minutes / 60, 2);
    *out++ = ':';
    return put_digits(out, minutes % 60, 2);
}

static uint8_t *put_time(uint8_t *out, int64_t local_s, int32_t nsec)
{
    /* Counted from year 0, so that the quotients are of non-negative numbers. */
    int64_t since_year_0 = local_s - YEAR_0_UNIX_S;
    int64_t second = since_year_0 % RP_SECONDS_PER_DAY;
    struct rp_date date =
        rp_date_of_days(since_year_0 / RP_SECONDS_PER_DAY + YEAR_0_UNIX_S / RP_SECONDS_PER_DAY);
    out = put_digits(out, date.year, 4);
    *out++ = '-';
    out = put_digits(out, date.month, 2);
    *out++ = '-';
    out = put_digits(out, date.day, 2);
    *out++ = 'T';
    out = put_digits(out, second / SECONDS_PER_HOUR, 2);
    *out++ = ':';
    out = put_digits(out, second / SECONDS_PER_MINUTE % 60, 2);
    *out++ = ':';
    out = put_digits(out, second % 60, 2);
    return put_fraction(out, nsec);
}

int rp_wall_time_append(struct rp_buffer *text_out, struct rp_wall_time time)
{
    /* wire.md 4.6: the bounds are on the local year; first those that make the sum safe. */
    bool is_zone_ok = time.offset_s > -RP_SECONDS_PER_DAY && time.offset_s < RP_SECONDS_PER_DAY;
    bool is_near = time.unix_s >= YEAR_0_UNIX_S - RP_SECONDS_PER_DAY &&
                   time.unix_s < YEAR_10000_UNIX_S + RP_SECONDS_PER_DAY;
    if (!is_zone_ok || !is_near || time.nsec < 0 || time.nsec > 999999999) {
        return RP_ERR_UNENCODABLE;
    }
    int64_t local_s = time.unix_s + time.offset_s;
    if (local_s < YEAR_0_UNIX_S || local_s >= YEAR_10000_UNIX_S) {
        return RP_ERR_UNENCODABLE;
    }
    uint8_t text[sizeof "2006-01-02T15:04:05.999999999+07:00"];
    uint8_t *end = put_zone(put_time(text, local_s, time.nsec), time.offset_s);
    return rp_buffer_append(text_out, rp_view_make(text, (size_t)(end - text)));
}

/* ---- Reading --------------------------------------------------------------------------------- */

struct time_reader {
    const uint8_t *at;
    const uint8_t *end;
};

static inline bool at_digit(const struct time_reader *reader)
{
    return reader->at < reader->end && *reader->at >= '0' && *reader->at <= '9';
}

/* Reads exactly `count` digits, of a number up to `max`. */
static inline bool take_number(struct time_reader *reader, size_t count, int64_t max,
                               int64_t *value_out)
{
    for (*value_out = 0; count > 0 && at_digit(reader); count -= 1, reader->at += 1) {
        *value_out = *value_out * 10 + (*reader->at - '0');
    }
    return count == 0 && *value_out <= max;
}

static bool take_letter(struct time_reader *reader, char letter)
{
    if (reader->at == reader->end || *reader->at != (uint8_t)letter) {
        return false;
    }
    reader->at += 1;
    return true;
}

static bool take_date(struct time_reader *reader, struct rp_date *date)
{
    return take_number(reader, 4, 9999, &date->year) && take_letter(reader, '-') &&
           take_number(reader, 2, 12, &date->month) && date->month >= 1 &&
           take_letter(reader, '-') &&
           take_number(reader, 2, rp_days_in_month(date->year, date->month), &date->day) &&
           date->day >= 1;
}

/* A one-digit hour is let through; there is no leap second (wire.md 4.6). */
static bool take_clock(struct time_reader *reader, int64_t *second_out)
{
    int64_t hour = 0, minute = 0, second = 0;
    size_t hour_digits = reader->end - reader->at >= 2 && reader->at[1] == ':' ? 1 : 2;
    bool is_ok = take_number(reader, hour_digits, 23, &hour) && take_letter(reader, ':') &&
                 take_number(reader, 2, 59, &minute) && take_letter(reader, ':') &&
                 take_number(reader, 2, 59, &second);
    *second_out = hour * SECONDS_PER_HOUR + minute * SECONDS_PER_MINUTE + second;
    return is_ok;
}

/* Optional; a comma will do, and digits beyond the ninth are cut off. A dot without digits is not
 * taken, and so is found as the wrong beginning of a zone. */
static int32_t take_fraction(struct time_reader *reader)
{
    bool is_fraction = reader->end - reader->at >= 2 &&
                       (*reader->at == '.' || *reader->at == ',') && reader->at[1] >= '0' &&
                       reader->at[1] <= '9';
    if (!is_fraction) {
        return 0;
    }
    reader->at += 1;
    int32_t nsec = 0;
    size_t count = 0;
    for (; at_digit(reader); reader->at += 1) {
        if (count < NSEC_DIGITS) {
            nsec = nsec * 10 + (*reader->at - '0');
            count += 1;
        }
    }
    for (; count < NSEC_DIGITS; count++) {
        nsec *= 10;
    }
    return nsec;
}

/* Hours up to 24 and minutes up to 60 are let through. */
static bool take_zone(struct time_reader *reader, int32_t *offset_out)
{
    *offset_out = 0;
    if (take_letter(reader, 'Z')) {
        return true;
    }
    bool is_west = take_letter(reader, '-');
    int64_t hour = 0, minute = 0;
    bool is_ok = (is_west || take_letter(reader, '+')) && take_number(reader, 2, 24, &hour) &&
                 take_letter(reader, ':') && take_number(reader, 2, 60, &minute);
    int64_t offset = hour * SECONDS_PER_HOUR + minute * SECONDS_PER_MINUTE;
    *offset_out = (int32_t)(is_west ? -offset : offset);
    return is_ok;
}

int rp_wall_time_parse(struct rp_view text, struct rp_wall_time *time_out)
{
    if (text.length_bytes == 0) {
        return RP_ERR_TIME;
    }
    struct time_reader reader = {text.bytes, text.bytes + text.length_bytes};
    struct rp_date date;
    int64_t second;
    if (!take_date(&reader, &date) || !take_letter(&reader, 'T') || !take_clock(&reader, &second)) {
        return RP_ERR_TIME;
    }
    int32_t nsec = take_fraction(&reader);
    int32_t offset_s;
    if (!take_zone(&reader, &offset_s) || reader.at != reader.end) {
        return RP_ERR_TIME;
    }
    time_out->unix_s = rp_days_of_date(date) * RP_SECONDS_PER_DAY + second - offset_s;
    time_out->nsec = nsec;
    time_out->offset_s = offset_s;
    return RP_OK;
}

struct rp_wall_time rp_wall_time_of(int64_t unix_ns)
{
    int64_t seconds = rp_floor_div(unix_ns, (int64_t)RP_NS_PER_S);
    return (struct rp_wall_time){.unix_s = seconds,
                                 .nsec = (int32_t)(unix_ns - seconds * (int64_t)RP_NS_PER_S)};
}

int64_t rp_wall_time_unix_ns(struct rp_wall_time time)
{
    const int64_t second_max = INT64_MAX / (int64_t)RP_NS_PER_S - 1;
    if (time.unix_s > second_max || time.unix_s < -second_max) {
        return time.unix_s > 0 ? INT64_MAX : INT64_MIN;
    }
    return time.unix_s * (int64_t)RP_NS_PER_S + time.nsec;
}
