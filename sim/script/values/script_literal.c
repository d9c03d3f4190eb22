#include "sim/script/values/script_literal.h"

#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/quantity.h"

int script_literal_duration(struct rp_view text, enum script_sign sign, int64_t *duration_ns_out)
{
    const int64_t least_ns = sign == SCRIPT_SIGNED ? -SCRIPT_DURATION_MAX_NS : 0;
    const int error = rp_quantity_duration(text, RP_NS_PER_S, duration_ns_out);
    return error == 0 && (*duration_ns_out < least_ns || *duration_ns_out > SCRIPT_DURATION_MAX_NS)
               ? RP_ERR_TYPE
               : error;
}

int script_literal_seconds(double seconds, enum script_sign sign, int64_t *duration_ns_out)
{
    double magnitude = seconds < 0 ? -seconds : seconds;
    /* Written so that NaN is refused too. */
    if (!(magnitude <= (double)SCRIPT_DURATION_MAX_NS / 1e9) ||
        (seconds < 0 && sign == SCRIPT_UNSIGNED)) {
        return RP_ERR_TYPE;
    }
    /* Whole seconds apart, so that a late absolute time keeps its nanoseconds. */
    int64_t whole_s = (int64_t)magnitude;
    double fraction_ns = (magnitude - (double)whole_s) * 1e9;
    int64_t value = whole_s * (int64_t)RP_NS_PER_S + (int64_t)(fraction_ns + 0.5);
    *duration_ns_out = seconds < 0 ? -value : value;
    return 0;
}

int script_literal_count(double number, uint64_t *count_out)
{
    /* 2^53: beyond it a Lua float no longer names one whole number. */
    if (!(number >= 0 && number <= 9007199254740992.0) || (double)(uint64_t)number != number) {
        return RP_ERR_TYPE;
    }
    *count_out = (uint64_t)number;
    return 0;
}

/* ---- Frequencies ----------------------------------------------------------------------------- */

int script_literal_interval(double count, rp_time_ns period_ns, rp_time_ns *interval_ns_out)
{
    /* A single division is rounded identically on every platform. The comparisons also refuse NaN. */
    const double interval_ns = count > 0 ? (double)period_ns / count : 0;
    if (!(interval_ns >= (double)RP_NS_PER_US && interval_ns <= (double)SCRIPT_DURATION_MAX_NS)) {
        return RP_ERR_TYPE;
    }
    *interval_ns_out = (rp_time_ns)(interval_ns + 0.5);
    return 0;
}

/* Reads a duration with a unit, such as "5s", or a unit alone, such as "min". */
static int read_period(struct rp_view text, int64_t *period_ns_out)
{
    double number = 0;
    uint8_t one_unit[16] = "1";
    if (rp_quantity_number(text, &number) == 0) {
        return RP_ERR_SYNTAX;
    }
    const int error = script_literal_duration(text, SCRIPT_UNSIGNED, period_ns_out);
    if (error != RP_ERR_SYNTAX || text.length_bytes >= sizeof one_unit) {
        return error;
    }
    rp_view_copy(one_unit + 1, text);
    text = rp_view_make(one_unit, text.length_bytes + 1);
    return rp_quantity_number(text, &number) == 0
               ? RP_ERR_SYNTAX
               : script_literal_duration(text, SCRIPT_UNSIGNED, period_ns_out);
}

int script_literal_frequency(struct rp_view text, rp_time_ns *interval_ns_out)
{
    size_t slash = 0;
    while (slash < text.length_bytes && text.bytes[slash] != '/') {
        slash += 1;
    }
    double count = 0;
    int64_t period_ns = (int64_t)RP_NS_PER_S;
    int error = rp_quantity_number(rp_view_make(text.bytes, slash), &count);
    if (error == 0 && slash < text.length_bytes) {
        error = read_period(rp_view_skip(text, slash + 1), &period_ns);
    }
    return error != 0 ? error
                      : script_literal_interval(count, (rp_time_ns)period_ns, interval_ns_out);
}

/* ---- Ranges ---------------------------------------------------------------------------------- */

static int read_end(struct rp_view text, enum script_range_kind kind, uint64_t *value_out)
{
    switch (kind) {
    case SCRIPT_RANGE_SIZE: return rp_quantity_size(text, 1, value_out);
    case SCRIPT_RANGE_COUNT: return rp_quantity_count(text, value_out);
    default: return script_literal_duration(text, SCRIPT_UNSIGNED, (int64_t *)value_out);
    }
}

/* Where the two dots of a range are; the length when there are none. */
static size_t find_dots(struct rp_view text)
{
    for (size_t index = 0; index + 1 < text.length_bytes; index += 1) {
        if (text.bytes[index] == '.' && text.bytes[index + 1] == '.') {
            return index;
        }
    }
    return text.length_bytes;
}

struct rp_view script_literal_end_without_unit(struct rp_view text)
{
    const size_t dots = find_dots(text);
    if (dots == 0 || dots + 2 >= text.length_bytes) {
        return rp_view_text("");
    }
    const struct rp_view low = rp_view_make(text.bytes, dots), high = rp_view_skip(text, dots + 2);
    double number = 0;
    const bool is_low_bare = rp_quantity_number(low, &number) == 0;
    const bool is_high_bare = rp_quantity_number(high, &number) == 0;
    const struct rp_view bare = is_low_bare ? low : high;
    return is_low_bare != is_high_bare && number != 0 ? bare : rp_view_text("");
}

/* Returns both ends, or the same text twice if it is not a range. */
static int split_range(struct rp_view text, struct rp_view *low_out, struct rp_view *high_out)
{
    size_t dots = find_dots(text);
    *low_out = *high_out = text;
    if (dots == text.length_bytes) {
        return 0;
    }
    *low_out = rp_view_make(text.bytes, dots);
    *high_out = rp_view_make(text.bytes + dots + 2, text.length_bytes - dots - 2);
    bool is_third_dot = high_out->length_bytes > 0 && high_out->bytes[0] == '.';
    return is_third_dot || script_literal_end_without_unit(text).length_bytes > 0 ? RP_ERR_SYNTAX
                                                                                  : 0;
}

int script_literal_range(struct rp_view text, enum script_range_kind kind,
                         struct sim_range *range_out)
{
    struct rp_view low, high;
    int error = split_range(text, &low, &high);
    if (error == 0) {
        error = read_end(low, kind, &range_out->low);
    }
    if (error == 0) {
        error = read_end(high, kind, &range_out->high);
    }
    return error == 0 && range_out->low > range_out->high ? RP_ERR_TYPE : error;
}

int script_literal_signed_range(struct rp_view text, int64_t *low_ns_out, int64_t *high_ns_out)
{
    struct rp_view low, high;
    int error = split_range(text, &low, &high);
    if (error == 0) {
        error = script_literal_duration(low, SCRIPT_SIGNED, low_ns_out);
    }
    if (error == 0) {
        error = script_literal_duration(high, SCRIPT_SIGNED, high_ns_out);
    }
    return error == 0 && *low_ns_out > *high_ns_out ? RP_ERR_TYPE : error;
}

int script_literal_chance(double probability, sim_chance *chance_out)
{
    if (!(probability >= 0 && probability <= 1)) {
        return RP_ERR_TYPE;
    }
    /* Scaling by a power of two is exact; the half rounds what lies between two steps. */
    *chance_out = (sim_chance)(probability * (double)SIM_CHANCE_ALWAYS + 0.5);
    return 0;
}

void script_literal_put_number(struct sim_builder *text, double number)
{
    char digits[40];
    int digit_count = 15;
    do {
        (void)snprintf(digits, sizeof digits, "%.*g", digit_count++, number);
    } while (digit_count <= 17 && strtod(digits, NULL) != number);
    sim_builder_text(text, digits);
}
