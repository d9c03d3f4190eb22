/* Tests of sim/engine/fault_record.c. */
#include "sim/engine/fault_record.h"

#include "tests/lib/test.h"

static const struct {
    int64_t duration_ns;
    const char *text;
} durations[] = {{120000000000, "\"2m\""},
                 {1500000000, "\"1500ms\""},
                 {46775032, "\"46.775032ms\""},
                 {-2000000001, "\"-2.000000001s\""},
                 {250000, "\"250us\""}};

TEST(duration_is_exact_and_readable, .end = ROWS(durations))
{
    struct sim_fault_record record = {0};
    struct sim_fault_settings storage;
    sim_fault_set_value(&record, &storage, "slow", FAULT_VALUE_DURATION,
                        (uint64_t)durations[_i].duration_ns);
    ck_assert_uint_eq(record.setting_count, 1);
    ck_assert_str_eq((const char *)record.settings[0].value.bytes, durations[_i].text);
}
