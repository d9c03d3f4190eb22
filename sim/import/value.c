#include "sim/import/value.h"

#include <inttypes.h>
#include <stdlib.h>

#include "protocol/base/calendar.h"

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

bool import_json_has_path(const json_t *object, const char *path)
{
    return import_json_at_path(object, path) != NULL;
}

const char *import_json_printable(struct import_job *job, const json_t *object, const char *path)
{
    return import_intern_printable(job, import_json_string(object, path));
}

bool import_json_string_equals(const json_t *object, const char *path, const char *text)
{
    return strcmp(import_json_string(object, path), text) == 0;
}

json_t *import_json_find_element(const json_t *list, const char *path, const char *text)
{
    size_t index = 0;
    while (index < json_array_size(list) &&
           !import_json_string_equals(json_array_get(list, index), path, text)) {
        index += 1;
    }
    return json_array_get(list, index);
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

static int64_t parse_leading_integer(const char *text)
{
    return strtoll(text, NULL, 10);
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
    int64_t minutes = parse_leading_integer(text + strlen(shape) - 1);
    *offset_s_out = (*text == '-' ? -60 : 60) * (hours * 60 + minutes);
    return hours < 24 && minutes < 60;
}

bool import_parse_time(const char *text, int64_t *unix_s_out)
{
    static const char shape[] = "0000-00-00T00:00:00";
    if (!matches_digit_pattern(text, shape)) {
        return false;
    }
    const struct rp_date date = {parse_leading_integer(text), parse_leading_integer(text + 5),
                                 parse_leading_integer(text + 8)};
    int64_t hour = parse_leading_integer(text + 11), minute = parse_leading_integer(text + 14);
    int64_t second = parse_leading_integer(text + 17), offset_s = 0;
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

const char *import_format_timestamp(struct import_job *job, int64_t unix_s)
{
    int64_t days = rp_floor_div(unix_s, RP_SECONDS_PER_DAY);
    int second = (int)(unix_s - days * RP_SECONDS_PER_DAY);
    struct rp_date date = rp_date_of_days(days);
    return import_format(job, "%04" PRId64 "-%02" PRId64 "-%02" PRId64 "T%02d:%02d:%02dZ",
                         date.year, date.month, date.day, second / 3600, second / 60 % 60,
                         second % 60);
}

/* ---- Quantities ------------------------------------------------------------------------------ */

/* The value is digits * 10^tens * 2^twos. */
struct quantity {
    uint64_t digits;
    int64_t tens, twos;
};

static bool parse_quantity_suffix(const char *suffix, struct quantity *quantity)
{
    static const char decimal[] = "num kMGTPE", binary[] = "KMGTPE";
    if (*suffix == '\0') {
        return true;
    }
    if (suffix[1] == '\0' && *suffix != ' ' && strchr(decimal, *suffix) != NULL) {
        quantity->tens += 3 * (strchr(decimal, *suffix) - strchr(decimal, ' '));
        return true;
    }
    if (strcmp(suffix + 1, "i") == 0 && strchr(binary, *suffix) != NULL) {
        quantity->twos = 10 * (strchr(binary, *suffix) - binary + 1);
        return true;
    }
    const char *exponent = suffix + 1 + (suffix[1] == '+' || suffix[1] == '-');
    size_t length = strspn(exponent, IMPORT_DIGITS);
    if ((*suffix != 'e' && *suffix != 'E') || length < 1 || length > 2 ||
        exponent[length] != '\0') {
        return false;
    }
    quantity->tens += parse_leading_integer(suffix + 1);
    return true;
}

static bool multiply_by_power(uint64_t *number, uint64_t factor, int64_t count)
{
    for (; count > 0; count -= 1) {
        if (*number > INT64_MAX / factor) {
            return false;
        }
        *number *= factor;
    }
    return true;
}

bool import_parse_quantity(const char *text, uint64_t *size_bytes_out)
{
    struct quantity quantity = {0, 0, 0};
    bool has_point = false, has_digit = false;
    const char *at = text + (*text == '+');
    for (; matches_digit_pattern(at, "0") || (*at == '.' && !has_point); at += 1) {
        if (*at == '.') {
            has_point = true;
            continue;
        }
        if (!multiply_by_power(&quantity.digits, 10, 1)) {
            return false;
        }
        quantity.digits += (uint64_t)(*at - '0');
        quantity.tens -= has_point;
        has_digit = true;
    }
    if (!has_digit || !parse_quantity_suffix(at, &quantity) ||
        !multiply_by_power(&quantity.digits, 2, quantity.twos) ||
        !multiply_by_power(&quantity.digits, 10, quantity.tens)) {
        return false;
    }
    for (; quantity.tens < 0; quantity.tens += 1) {
        quantity.digits = (quantity.digits + 9) / 10;
    }
    *size_bytes_out = quantity.digits;
    return quantity.digits <= INT64_MAX;
}
