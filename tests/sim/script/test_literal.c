/* Tests of sim/script_literal and of protocol/base/quantity below it: what people write is exact or
 * refused. */
#include "sim/script/values/script_literal.h"

#include <math.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/quantity.h"
#include "tests/lib/test.h"

/* ---- Tables ---------------------------------------------------------------------------------- */

struct duration_row {
    const char *text;
    enum script_sign sign;
    int error;
    int64_t expected_ns;
};
static const struct duration_row durations[] = {
    {"5s", SCRIPT_UNSIGNED, 0, 5000000000},
    {"200ms", SCRIPT_UNSIGNED, 0, 200000000},
    {"50us", SCRIPT_UNSIGNED, 0, 50000},
    {"2m", SCRIPT_UNSIGNED, 0, 120000000000},
    {"1h", SCRIPT_UNSIGNED, 0, 3600000000000},
    {"1d", SCRIPT_UNSIGNED, 0, 86400000000000},
    {"0s", SCRIPT_UNSIGNED, 0, 0},
    {"0.1s", SCRIPT_UNSIGNED, 0, 100000000},
    {"1.000000001s", SCRIPT_UNSIGNED, 0, 1000000001},
    {"0.0000000005s", SCRIPT_UNSIGNED, 0, 1},
    {"0.0000000004s", SCRIPT_UNSIGNED, 0, 0},
    {"0.3us", SCRIPT_UNSIGNED, 0, 300},
    {"-10s", SCRIPT_SIGNED, 0, -10000000000},
    {"-10s", SCRIPT_UNSIGNED, RP_ERR_TYPE, 0},
    {"40000d", SCRIPT_UNSIGNED, RP_ERR_TYPE, 0},
    {"999999999999999999d", SCRIPT_UNSIGNED, RP_ERR_TYPE, 0},
    {"1000000000000000000s", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"5", SCRIPT_UNSIGNED, 0, 5000000000},
    {"0.25", SCRIPT_UNSIGNED, 0, 250000000},
    {"1m30s", SCRIPT_UNSIGNED, 0, 90000000000},
    {"1h 30m", SCRIPT_UNSIGNED, 0, 5400000000000},
    {"1h0m0.5s", SCRIPT_UNSIGNED, 0, 3600500000000},
    {"-1m30s", SCRIPT_SIGNED, 0, -90000000000},
    {" 5 s ", SCRIPT_UNSIGNED, 0, 5000000000},
    {"5S", SCRIPT_UNSIGNED, 0, 5000000000},
    {"2H", SCRIPT_UNSIGNED, 0, 7200000000000},
    {"200MS", SCRIPT_UNSIGNED, 0, 200000000},
    {"30 sec", SCRIPT_UNSIGNED, 0, 30000000000},
    {"5min", SCRIPT_UNSIGNED, 0, 300000000000},
    {"1 day 2 hours", SCRIPT_UNSIGNED, 0, 93600000000000},
    {"7\xc2\xb5s", SCRIPT_UNSIGNED, 0, 7000},
    {".5s", SCRIPT_UNSIGNED, 0, 500000000},
    {"5.s", SCRIPT_UNSIGNED, 0, 5000000000},
    {"5M", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0}, /* minutes, months, millions */
    {"1m30", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"30s1m", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"1h1h", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"1m-30s", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"1s,", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"s", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {" ", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {".", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"+5s", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"1e3s", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"5weeks", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
    {"5 mins", SCRIPT_UNSIGNED, RP_ERR_SYNTAX, 0},
};

struct size_row {
    const char *text;
    int error;
    uint64_t expected;
};
static const struct size_row sizes[] = {
    {"64KiB", 0, 65536},
    {"1MiB", 0, 1048576},
    {"10GiB", 0, 10737418240},
    {"1kB", 0, 1000},
    {"1.5KiB", 0, 1536},
    {"7B", 0, 7},
    {"1TiB", 0, 1099511627776},
    {"0B", 0, 0},
    {"0.3B", RP_ERR_TYPE, 0},
    {"-1KiB", RP_ERR_TYPE, 0},
    {"64", 0, 64},
    {"64kib", 0, 65536},
    {"64Mi", 0, 67108864},
    {"64 MiB", 0, 67108864},
    {"100Gi", 0, 107374182400},
    {"100G", 0, 100000000000},
    {"100M", 0, 100000000},
    {"100mb", 0, 100000000},
    {"10k", 0, 10000},
    {"10K", 0, 10000},
    {"1Pi", 0, UINT64_C(1) << 50},
    {"1.5Gi", 0, 1610612736},
    {"100m", RP_ERR_SYNTAX, 0}, /* a thousandth to Kubernetes, a million to others */
    {"100 m ", RP_ERR_SYNTAX, 0},
    {"64Qi", RP_ERR_SYNTAX, 0},
    {"64 Mi B", RP_ERR_SYNTAX, 0},
    {"64MiBs", RP_ERR_SYNTAX, 0},
    {"9000000TiB", RP_ERR_TYPE, 0},
};
static const struct size_row rates[] = {
    {"1Gbit/s", 0, 125000000},  {"100MiB/s", 0, 104857600}, {"10Gbit/s", 0, 1250000000},
    {"8bit/s", 0, 1},           {"2.5Mbit/s", 0, 312500},   {"4bit/s", RP_ERR_TYPE, 0},
    {"0MiB/s", RP_ERR_TYPE, 0}, {"1Gbit", 0, 125000000},    {"1GiB", RP_ERR_SYNTAX, 0},
    {"100Mbps", 0, 12500000},   {"100mbit", 0, 12500000},   {"1 gbit/s", 0, 125000000},
    {"125000", 0, 125000},      {"2G", RP_ERR_SYNTAX, 0},   {"100Mb/s", RP_ERR_SYNTAX, 0},
    {"0", RP_ERR_TYPE, 0},      {"-1B/s", RP_ERR_TYPE, 0},  {"100MBps", RP_ERR_SYNTAX, 0},
};

struct range_row {
    const char *text;
    enum script_range_kind kind;
    int error;
    uint64_t low, high;
};
static const struct range_row ranges[] = {
    {"1ms..5ms", SCRIPT_RANGE_DURATION, 0, 1000000, 5000000},
    {"200us..2ms", SCRIPT_RANGE_DURATION, 0, 200000, 2000000},
    {"1.5ms..2.5ms", SCRIPT_RANGE_DURATION, 0, 1500000, 2500000},
    {"3..7", SCRIPT_RANGE_DURATION, 0, 3000000000, 7000000000},
    {"5ms", SCRIPT_RANGE_DURATION, 0, 5000000, 5000000},
    {"1KiB..1MiB", SCRIPT_RANGE_SIZE, 0, 1024, 1048576},
    {"3..7", SCRIPT_RANGE_SIZE, 0, 3, 7},
    {"3..7", SCRIPT_RANGE_COUNT, 0, 3, 7},
    {"5ms..1ms", SCRIPT_RANGE_DURATION, RP_ERR_TYPE, 0, 0},
    {"0..3s", SCRIPT_RANGE_DURATION, 0, 0, 3000000000},
    {"0.0 .. 1KiB", SCRIPT_RANGE_SIZE, 0, 0, 1024},
    {"1s..0", SCRIPT_RANGE_DURATION, RP_ERR_TYPE, 0, 0},
    {"1..5ms", SCRIPT_RANGE_DURATION, RP_ERR_SYNTAX, 0, 0},
    {"1ms..", SCRIPT_RANGE_DURATION, RP_ERR_SYNTAX, 0, 0},
    {"..1ms", SCRIPT_RANGE_DURATION, RP_ERR_SYNTAX, 0, 0},
    {"1ms...5ms", SCRIPT_RANGE_DURATION, RP_ERR_SYNTAX, 0, 0},
    {"1ms..5KiB", SCRIPT_RANGE_DURATION, RP_ERR_SYNTAX, 0, 0},
    {"1.5..2", SCRIPT_RANGE_COUNT, RP_ERR_TYPE, 0, 0},
    {"-1..2", SCRIPT_RANGE_COUNT, RP_ERR_TYPE, 0, 0},
    {"3", SCRIPT_RANGE_COUNT, 0, 3, 3},
    {"65536", SCRIPT_RANGE_SIZE, 0, 65536, 65536},
    {"500ms .. 2s", SCRIPT_RANGE_DURATION, 0, 500000000, 2000000000},
    {"1m..1m30s", SCRIPT_RANGE_DURATION, 0, 60000000000, 90000000000},
    {"64Ki..1Mi", SCRIPT_RANGE_SIZE, 0, 65536, 1048576},
    {"1s..2s..3s", SCRIPT_RANGE_DURATION, RP_ERR_SYNTAX, 0, 0},
    {"many", SCRIPT_RANGE_COUNT, RP_ERR_SYNTAX, 0, 0},
};

/* ---- Tests ----------------------------------------------------------------------------------- */

/* scenario-api, Values: durations are exact to the nanosecond, or refused. */
TEST(durations_are_exact_or_refused, .end = ROWS(durations))
{
    const struct duration_row *row = &durations[_i];
    int64_t duration_ns = 0;
    int error = script_literal_duration(rp_view_text(row->text), row->sign, &duration_ns);
    ck_assert_msg(error == row->error, "row %d '%s': error %d", _i, row->text, error);
    ck_assert_msg(error != 0 || duration_ns == row->expected_ns, "row %d '%s': %lld", _i, row->text,
                  (long long)duration_ns);
}

/* scenario-api, Values: binary and decimal sizes, whole bytes only. */
TEST(sizes_are_whole_bytes, .end = ROWS(sizes))
{
    uint64_t size = 0;
    int error = rp_quantity_size(rp_view_text(sizes[_i].text), 1, &size);
    ck_assert_msg(error == sizes[_i].error, "row %d '%s': %d", _i, sizes[_i].text, error);
    ck_assert_msg(error != 0 || size == sizes[_i].expected, "row %d '%s'", _i, sizes[_i].text);
}

/* scenario-api, Values: rates in bits or bytes a second, never zero. */
TEST(rates_are_bytes_a_second, .end = ROWS(rates))
{
    uint64_t rate = 0;
    int error = rp_quantity_rate(rp_view_text(rates[_i].text), &rate);
    ck_assert_msg(error == rates[_i].error, "row %d '%s': %d", _i, rates[_i].text, error);
    ck_assert_msg(error != 0 || rate == rates[_i].expected, "row %d '%s'", _i, rates[_i].text);
}

/* scenario-api, Values: ranges in order, both ends in the same kind of unit. */
TEST(ranges_have_ordered_ends_of_one_kind, .end = ROWS(ranges))
{
    const struct range_row *row = &ranges[_i];
    struct sim_range range = {0, 0};
    int error = script_literal_range(rp_view_text(row->text), row->kind, &range);
    ck_assert_msg(error == row->error, "row %d '%s': %d", _i, row->text, error);
    ck_assert_msg(error != 0 || (range.low == row->low && range.high == row->high), "row %d '%s'",
                  _i, row->text);
}

/* Numbers mean seconds and are rounded to the nearest nanosecond, also late in a long run. */
TEST(seconds_round_to_the_nearest_nanosecond)
{
    int64_t duration_ns = 0;
    ck_assert_int_eq(script_literal_seconds(0.1, SCRIPT_UNSIGNED, &duration_ns), 0);
    ck_assert_int_eq(duration_ns, 100000000);
    ck_assert_int_eq(script_literal_seconds(1.0000000016, SCRIPT_UNSIGNED, &duration_ns), 0);
    ck_assert_int_eq(duration_ns, 1000000002);
    ck_assert_int_eq(script_literal_seconds(86400.25, SCRIPT_UNSIGNED, &duration_ns), 0);
    ck_assert_int_eq(duration_ns, 86400250000000);
    ck_assert_int_eq(script_literal_seconds(-2, SCRIPT_SIGNED, &duration_ns), 0);
    ck_assert_int_eq(duration_ns, -2000000000);
    ck_assert_int_eq(script_literal_seconds(-2, SCRIPT_UNSIGNED, &duration_ns), RP_ERR_TYPE);
    ck_assert_int_eq(script_literal_seconds(NAN, SCRIPT_SIGNED, &duration_ns), RP_ERR_TYPE);
    ck_assert_int_eq(script_literal_seconds(INFINITY, SCRIPT_SIGNED, &duration_ns), RP_ERR_TYPE);
    ck_assert_int_eq(script_literal_seconds(1e300, SCRIPT_SIGNED, &duration_ns), RP_ERR_TYPE);
}

/* A fractional, negative or absurd count is refused rather than cut. */
TEST(counts_are_whole_and_not_negative)
{
    uint64_t count = 0;
    ck_assert_int_eq(script_literal_count(7, &count), 0);
    ck_assert_uint_eq(count, 7);
    ck_assert_int_eq(script_literal_count(7.5, &count), RP_ERR_TYPE);
    ck_assert_int_eq(script_literal_count(-1, &count), RP_ERR_TYPE);
    ck_assert_int_eq(script_literal_count(NAN, &count), RP_ERR_TYPE);
    ck_assert_int_eq(script_literal_count(1e19, &count), RP_ERR_TYPE);
}

/* A percentage is exactly the number that stands for it. */
TEST(shares_may_be_percentages)
{
    static const struct {
        const char *text;
        int error;
        double share;
    } rows[] = {{"25%", 0, 0.25},
                {"0.1%", 0, 0.001},
                {"0.1", 0, 0.1},
                {"12.5 %", 0, 0.125},
                {"100%", 0, 1},
                {"7", 0, 7},
                {"-0.5", 0, -0.5},
                {"%", RP_ERR_SYNTAX, 0},
                {"25%%", RP_ERR_SYNTAX, 0},
                {"25 per", RP_ERR_SYNTAX, 0}};
    for (int row = 0; row < ROWS(rows); row += 1) {
        double share = 0;
        int error = rp_quantity_share(rp_view_text(rows[row].text), &share);
        ck_assert_msg(error == rows[row].error, "'%s': %d", rows[row].text, error);
        ck_assert_msg(error != 0 || share == rows[row].share, "'%s': %g", rows[row].text, share);
    }
}

/* Probabilities are multiples of 2^-53; the ends are never and always. */
TEST(chances_are_between_never_and_always)
{
    sim_chance chance = 1;
    ck_assert_int_eq(script_literal_chance(0, &chance), 0);
    ck_assert_uint_eq(chance, 0);
    ck_assert_int_eq(script_literal_chance(1, &chance), 0);
    ck_assert_uint_eq(chance, SIM_CHANCE_ALWAYS);
    ck_assert_int_eq(script_literal_chance(0.25, &chance), 0);
    ck_assert_uint_eq(chance, SIM_CHANCE_ALWAYS / 4);
    ck_assert_int_eq(script_literal_chance(1.01, &chance), RP_ERR_TYPE);
    ck_assert_int_eq(script_literal_chance(-0.01, &chance), RP_ERR_TYPE);
    ck_assert_int_eq(script_literal_chance(NAN, &chance), RP_ERR_TYPE);
}

static const struct {
    const char *text;
    int error;
    rp_time_ns interval_ns;
} frequencies[] = {
    {"600/min", 0, 100000000},     {"12 / minute", 0, 5000000000},
    {"0.5/s", 0, 2000000000},      {"22.5/m", 0, 2666666667},
    {"1/5s", 0, 5000000000},       {"3/1m30s", 0, 30000000000},
    {"1/h", 0, 3600000000000},     {"4", 0, 250000000},
    {"1000000/s", 0, 1000},        {"1000001/s", RP_ERR_TYPE, 0},
    {"0/s", RP_ERR_TYPE, 0},       {"-1/s", RP_ERR_TYPE, 0},
    {"1/0s", RP_ERR_TYPE, 0},      {"0.00001/d", RP_ERR_TYPE, 0},
    {"5/", RP_ERR_SYNTAX, 0},      {"5/2", RP_ERR_SYNTAX, 0},
    {"5/.", RP_ERR_SYNTAX, 0},     {"/s", RP_ERR_SYNTAX, 0},
    {"5/week", RP_ERR_SYNTAX, 0},  {"5s", RP_ERR_SYNTAX, 0},
    {"10MiB/s", RP_ERR_SYNTAX, 0}, {"1..5/s", RP_ERR_SYNTAX, 0},
    {"1/s/s", RP_ERR_SYNTAX, 0},   {"", RP_ERR_SYNTAX, 0},
};

TEST(a_frequency_is_read_as_its_interval, .end = ROWS(frequencies))
{
    rp_time_ns interval_ns = 0;
    const int error = script_literal_frequency(rp_view_text(frequencies[_i].text), &interval_ns);
    ck_assert_msg(error == frequencies[_i].error, "'%s': %d", frequencies[_i].text, error);
    ck_assert_uint_eq(interval_ns, frequencies[_i].interval_ns);
}
