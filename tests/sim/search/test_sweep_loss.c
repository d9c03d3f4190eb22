/* Committed files that runs of a sweep lost, summed up by scenario. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/search/sweep/summary/loss.h"
#include "tests/lib/test.h"
#include "tests/sim/search/sweep_runs.h"

static void add_run_with_lost_files(struct sweep_losses *losses, const char *name, uint64_t seed,
                                    int file_count)
{
    struct made_run made;
    run_make(&made, name, seed, SWEEP_END_PASS);
    if (file_count >= 0) {
        json_t *files = json_array();
        for (int row = 0; row < file_count; row += 1) {
            json_array_append_new(files, json_pack("{ss ss sf}", "path", row == 0 ? "db/a" : "db/b",
                                                   "reason", "it went", "time_s", 1.5));
        }
        json_object_set_new(made.result, "lost",
                            json_pack("{si si so}", "count", file_count, "bytes", file_count * 1024,
                                      "files", files));
    }
    sweep_losses_add(losses, &made.run);
    run_clear(&made);
}

/* Runs from a version that did not record losses count as having lost nothing. */
TEST(losses_add_up_by_scenario)
{
    struct sweep_losses losses = {.count = 0};
    add_run_with_lost_files(&losses, "a", 1, 0);
    add_run_with_lost_files(&losses, "a", 2, -1);
    for (uint64_t seed = 0; seed < SWEEP_LOSS_SEEDS_MAX + 2; seed += 1) {
        add_run_with_lost_files(&losses, "b", UINT64_MAX - seed, 2);
    }
    add_run_with_lost_files(&losses, "c", 7, 1);
    ck_assert_uint_eq(losses.count, 2);
    ck_assert_uint_eq(losses.run_count, SWEEP_LOSS_SEEDS_MAX + 3);
    ck_assert_uint_eq(losses.file_count, 2 * (SWEEP_LOSS_SEEDS_MAX + 2) + 1);
    ck_assert_uint_eq(losses.byte_count, 1024 * losses.file_count);
    ck_assert_str_eq(losses.list[0].scenario, "b");
    ck_assert_str_eq(losses.list[0].example, "db/a: it went");
    ck_assert_str_eq(losses.list[1].repeat, "replisim run scenarios/c.lua --seed 7");

    json_t *summary = sweep_losses_json(&losses);
    const json_t *first = json_array_get(json_object_get(summary, "scenarios"), 0);
    const json_t *seeds = json_object_get(first, "seeds");
    ck_assert_uint_eq(json_array_size(seeds), SWEEP_LOSS_SEEDS_MAX);
    ck_assert_str_eq(json_string_value(json_array_get(seeds, 0)), "18446744073709551615");
    ck_assert_int_eq(json_integer_value(json_object_get(first, "runs")), SWEEP_LOSS_SEEDS_MAX + 2);
    json_decref(summary);
    sweep_losses_clear(&losses);
}

/* A result is untrusted input, and may contain anything. */
TEST(odd_results_are_no_loss, .end = 5)
{
    static const char *const texts[] = {"null", "4", "[]", "{\"count\": -1}", "{\"count\": \"x\"}"};
    struct made_run made;
    struct sweep_run_loss loss;
    run_make(&made, "a", 1, SWEEP_END_PASS);
    json_object_set_new(made.result, "lost", json_loads(texts[_i], JSON_DECODE_ANY, NULL));
    ck_assert(!sweep_run_loss(&made.run, &loss));
    ck_assert_str_eq(loss.path, "");
    run_clear(&made);
}
