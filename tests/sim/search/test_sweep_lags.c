/* Tests the summary of replication lag over the runs of a sweep, by scenario. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/search/sweep/summary/lags.h"
#include "tests/lib/test.h"
#include "tests/sim/search/sweep_runs.h"

/* `lag` is the JSON of the result's lag metrics. */
static void add_run_with_lag(struct sweep_lags *lags, const char *name, uint64_t seed,
                             const char *lag)
{
    struct made_run made;
    run_make(&made, name, seed, SWEEP_END_PASS);
    json_object_set_new(made.result, "lag_seconds", json_loads(lag, JSON_DECODE_ANY, NULL));
    sweep_lags_add(lags, &made.run);
    run_clear(&made);
}

/* The summary reports the median of five runs, however extreme the other four are. A run that
 * replicated no file is ignored. */
TEST(the_median_run_stands_for_all)
{
    struct sweep_lags lags = {.count = 0};
    add_run_with_lag(&lags, "a", 1,
                     "{\"count\":9,\"unbounded\":0,\"p50\":5.0,\"p99\":50,\"max\":60}");
    add_run_with_lag(&lags, "a", 2,
                     "{\"count\":9,\"unbounded\":0,\"p50\":1.0,\"p99\":10,\"max\":20}");
    add_run_with_lag(&lags, "a", 3,
                     "{\"count\":0,\"unbounded\":0,\"p50\":null,\"p99\":null,\"max\":null}");
    add_run_with_lag(&lags, "a", 4,
                     "{\"count\":9,\"unbounded\":0,\"p50\":2.0,\"p99\":20,\"max\":60}");
    add_run_with_lag(&lags, "b", 1,
                     "{\"count\":9,\"unbounded\":1,\"p50\":2.0,\"p99\":null,\"max\":null}");
    add_run_with_lag(&lags, "b", 2,
                     "{\"count\":9,\"unbounded\":2,\"p50\":2.0,\"p99\":null,\"max\":null}");
    add_run_with_lag(&lags, "c", 1, "{\"count\":0}");
    add_run_with_lag(&lags, "c", 2, "null");
    add_run_with_lag(
        &lags, "c", 3, /* no lag: its nodes were stopped permanently */
        "{\"count\":3,\"unbounded\":0,\"p50\":null,\"p99\":null,\"max\":null,\"arrived\":0,"
        "\"after_story\":0,\"missing\":0,\"retired\":3}");
    sweep_lags_end(&lags);
    ck_assert_uint_eq(lags.count, 2);
    const struct sweep_lag *a = &lags.list[0], *b = &lags.list[1];
    ck_assert_uint_eq(a->run_count, 3);
    ck_assert_double_eq(a->p50_s, 2);
    ck_assert_double_eq(a->p99_s, 20);
    ck_assert_double_eq(a->max_s, 60);
    ck_assert_uint_eq(a->worst_seed, 1);
    ck_assert_str_eq(a->repeat, "replisim run scenarios/a.lua --seed 1");
    ck_assert_uint_eq(b->missing_count, 3);
    ck_assert_double_eq(b->p50_s, 2);
    ck_assert(isinf(b->p99_s) && isinf(b->max_s));

    json_t *list = sweep_lags_json(&lags);
    ck_assert(json_is_null(json_object_get(json_array_get(list, 1), "p99")));
    ck_assert_double_eq(json_number_value(json_object_get(json_array_get(list, 0), "p99")), 20);
    json_decref(list);
    sweep_lags_clear(&lags);
}

/* Adds more runs than the summary's initial capacity holds. */
TEST(many_runs_are_summed_up)
{
    struct sweep_lags lags = {.count = 0};
    for (uint64_t seed = 1; seed <= 201; seed += 1) {
        char text[128];
        (void)snprintf(text, sizeof text, "{\"count\":1,\"p50\":%d,\"p99\":%d,\"max\":%d}",
                       (int)seed, (int)seed, (int)seed);
        add_run_with_lag(&lags, "a", seed, text);
    }
    sweep_lags_end(&lags);
    ck_assert_double_eq(lags.list[0].p50_s, 101);
    ck_assert_uint_eq(lags.list[0].worst_seed, 201);
    sweep_lags_clear(&lags);
}
