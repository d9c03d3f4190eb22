#include "protocol/registration/partition.h"

#include "protocol/base/bytes.h"
#include "protocol/base/calendar.h"
#include "protocol/wire/path.h"

#define SEGMENT_COUNT 7

/* Returns the number, or -1 unless the text has exactly `length` digits. */
static int64_t parse_fixed_width_number(struct rp_view digits, size_t length)
{
    int64_t number = 0;
    if (digits.length_bytes != length) {
        return -1;
    }
    for (size_t at = 0; at < length; at += 1) {
        if (digits.bytes[at] < '0' || digits.bytes[at] > '9') {
            return -1;
        }
        number = number * 10 + (digits.bytes[at] - '0');
    }
    return number;
}

bool rp_partition_parse_path(struct rp_view path, struct rp_partition *partition_out)
{
    struct rp_view segments[SEGMENT_COUNT];
    if (rp_path_split_visible(path, segments, SEGMENT_COUNT) != SEGMENT_COUNT ||
        !rp_view_has_suffix(path, rp_view_text(".parquet"))) {
        return false;
    }
    struct rp_date date = {parse_fixed_width_number(segments[2], 4),
                           parse_fixed_width_number(segments[3], 2),
                           parse_fixed_width_number(segments[4], 2)};
    int64_t hour = parse_fixed_width_number(segments[5], 2);
    if (date.year < 0 || date.month < 1 || date.month > 12 || date.day < 1 ||
        date.day > rp_days_in_month(date.year, date.month) || hour < 0 || hour > 23) {
        return false;
    }
    *partition_out = (struct rp_partition){
        .database = segments[0],
        .measurement = segments[1],
        .time = {.unix_s = rp_days_of_date(date) * RP_SECONDS_PER_DAY + hour * 3600},
    };
    return true;
}
