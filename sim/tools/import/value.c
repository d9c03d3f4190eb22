#include "sim/tools/import/value.h"

#include <inttypes.h>
#include <stdlib.h>

#include "protocol/base/calendar.h"

#define NODES_MAX     1000
#define PATTERN_BYTES 256

json_t *import_json_at_path(const json_t *object, const char *path)
{
    for (;;) {
        size_t length = strcspn(path, ".");
        json_t *value = json_object_getn(object, path, length);
        if (path[length] == '\0') {
            return json_is_null(value) ? NULL : value;
        }
        object = value;
        path += length + 1;
    }
}

const char *import_json_string(const json_t *object, const char *path)
{
    const char *text = json_string_value(import_json_at_path(object, path));
    return text == NULL ? "" : text;
}

bool import_starts_with(const char *text, const char *beginning)
{
    return strncmp(text, beginning, strlen(beginning)) == 0;
}

bool import_is_in_word_list(const char *text, const char *words)
{
    const size_t length = strcspn(text, " ");
    for (const char *at = words; length > 0 && (at = strstr(at, text)) != NULL; at += length) {
        if ((at == words || at[-1] == ' ') && strcspn(at, " ") == strlen(text)) {
            return true;
        }
    }
    return false;
}

const char *import_printable(const char *text, char shown_out[IMPORT_SHOWN_BYTES])
{
    const struct rp_view view = rp_view_make(text, strnlen(text, IMPORT_NAME_BYTES_MAX));
    shown_out[view.length_bytes == 0 ? 0 : sim_printable(view, shown_out)] = '\0';
    for (char *at = shown_out; (at = strpbrk(at, "\t\n\r")) != NULL;) {
        *at = ' ';
    }
    return shown_out;
}

/* ---- Rules of options ------------------------------------------------------------------------ */

bool import_is_role_rule(const char *text)
{
    const char *equals = strrchr(text, '=');
    return equals != NULL && equals > text && equals - text < PATTERN_BYTES &&
           import_is_in_word_list(equals + 1, "writer writers reader readers compactor compactors");
}

bool import_is_replicas_rule(const char *text)
{
    const char *equals = strrchr(text, '='), *digits = equals == NULL ? text : equals + 1;
    const long count = strtol(digits, NULL, 10);
    return equals != text && digits - text <= PATTERN_BYTES &&
           digits[strspn(digits, IMPORT_DIGITS)] == '\0' && count > 0 && count <= NODES_MAX;
}

/* ---- Times ----------------------------------------------------------------------------------- */

/* Returns true if the text starts with the pattern `shape`, where "0" is any digit and "T" also matches a space. */
static bool matches_digit_pattern(const char *text, const char *shape)
{
    for (; *shape != '\0'; shape += 1, text += 1) {
        bool is_same = *text == *shape || (*shape == 'T' && *text == ' ');
        if (*shape == '0' ? *text < '0' || *text > '9' : !is_same) {
            return false;
        }
    }
    return true;
}

static bool parse_utc_offset(const char *text, int64_t *offset_s_out)
{
    *offset_s_out = 0;
    if (*text != '+' && *text != '-') {
        return strcmp(text, "Z") == 0;
    }
    const char *shape = strchr(text, ':') != NULL ? "00:00" : "0000";
    if (!matches_digit_pattern(text + 1, shape) || text[1 + strlen(shape)] != '\0') {
        return false;
    }
    int64_t hours = (text[1] - '0') * INT64_C(10) + (text[2] - '0');
    int64_t minutes = strtoll(text + strlen(shape) - 1, NULL, 10);
    *offset_s_out = (*text == '-' ? -60 : 60) * (hours * 60 + minutes);
    return hours < 24 && minutes < 60;
}

bool import_parse_time(const char *text, int64_t *unix_s_out)
{
    static const char shape[] = "0000-00-00T00:00:00";
    if (!matches_digit_pattern(text, shape)) {
        return false;
    }
    const struct rp_date date = {strtoll(text, NULL, 10), strtoll(text + 5, NULL, 10),
                                 strtoll(text + 8, NULL, 10)};
    int64_t hour = strtoll(text + 11, NULL, 10), minute = strtoll(text + 14, NULL, 10);
    int64_t second = strtoll(text + 17, NULL, 10), offset_s = 0;
    const char *rest = text + strlen(shape);
    if (matches_digit_pattern(rest, ".0")) {
        rest += 1 + strspn(rest + 1, IMPORT_DIGITS);
    }
    bool is_date = date.month >= 1 && date.month <= 12 && date.day >= 1 &&
                   date.day <= rp_days_in_month(date.year, date.month);
    if (!is_date || hour > 23 || minute > 59 || second > 60 || !parse_utc_offset(rest, &offset_s)) {
        return false;
    }
    *unix_s_out =
        rp_days_of_date(date) * RP_SECONDS_PER_DAY + hour * 3600 + minute * 60 + second - offset_s;
    return true;
}

const char *import_format_timestamp(int64_t unix_s, char text_out[IMPORT_TIMESTAMP_BYTES])
{
    int64_t days = rp_floor_div(unix_s, RP_SECONDS_PER_DAY);
    int second = (int)(unix_s - days * RP_SECONDS_PER_DAY);
    struct rp_date date = rp_date_of_days(days);
    (void)snprintf(text_out, IMPORT_TIMESTAMP_BYTES,
                   "%04" PRId64 "-%02" PRId64 "-%02" PRId64 "T%02d:%02d:%02dZ", date.year,
                   date.month, date.day, second / 3600, second / 60 % 60, second % 60);
    return text_out;
}
