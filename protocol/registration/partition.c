#include "protocol/registration/partition.h"

#include <string.h>

#include "protocol/base/calendar.h"

#define SUFFIX        ".parquet"
#define SEGMENT_COUNT 7

/* Returns false if the number of segments is wrong, or if one is empty, hidden or internal. */
static bool split_path_segments(struct rp_view path, struct rp_view segments_out[SEGMENT_COUNT])
{
    size_t count = 0;
    for (size_t begin = 0; begin <= path.length_bytes; count += 1) {
        size_t end = begin;
        while (end < path.length_bytes && path.bytes[end] != '/') {
            end += 1;
        }
        if (end == begin || count == SEGMENT_COUNT || path.bytes[begin] == '.' ||
            path.bytes[begin] == '_') {
            return false;
        }
        segments_out[count] = rp_view_make(path.bytes + begin, end - begin);
        begin = end + 1;
    }
    return count == SEGMENT_COUNT;
}

static bool has_parquet_suffix(struct rp_view name)
{
    size_t suffix_bytes = sizeof SUFFIX - 1;
    return name.length_bytes > suffix_bytes &&
           memcmp(name.bytes + name.length_bytes - suffix_bytes, SUFFIX, suffix_bytes) == 0;
}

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
    if (path.length_bytes == 0 || !split_path_segments(path, segments) ||
        !has_parquet_suffix(segments[6])) {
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
