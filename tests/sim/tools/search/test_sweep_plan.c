/* sim/tools/search/sweep/plan.c: which runs a sweep has, in which order, whose they are, and which are left. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/tools/search/sweep/plan.h"
#include "tests/lib/test.h"

/* ---- Fixture ------------------------------------------------------------------------------------ */

static const struct sweep_scenario three[] = {
    {"a.lua", "a", 1, NULL}, {"b.lua", "b", 2, NULL}, {"c.lua", "c", 1, NULL}};
static const struct sweep_scenario even[] = {{"a.lua", "a", 1, NULL},
                                             {"b.lua", "b", 1, NULL},
                                             {"c.lua", "c", 1, NULL},
                                             {"d.lua", "d", 1, NULL}};

static struct sweep_plan plan_of(const struct sweep_scenario *scenarios, size_t count,
                                 uint64_t first, uint64_t last)
{
    return (struct sweep_plan){scenarios, count, first, last, .shard_count = 1};
}

/* "a1 b1 b2 c1 ...": all runs of the shard. */
static void write_runs(const struct sweep_plan *plan, char text_out[4096])
{
    struct sweep_cursor cursor = {0, 0, false};
    struct sweep_item item;
    size_t used = 0;
    text_out[0] = '\0';
    while (sweep_plan_next(plan, &cursor, &item)) {
        used +=
            (size_t)snprintf(text_out + used, 4096 - used, "%s%s%llu", used == 0 ? "" : " ",
                             plan->scenarios[item.scenario].name, (unsigned long long)item.seed);
        ck_assert_uint_lt(used, 4000);
    }
}

/* The message of the last call that failed. */
static struct sim_builder error;

/* ---- Order ---------------------------------------------------------------------------------------- */

/* Every scenario runs with one seed before any runs with the next; weight 2 has two seeds a round. */
TEST(all_scenarios_run_with_a_seed_before_the_next)
{
    char text[4096];
    struct sweep_plan plan = plan_of(three, 3, 5, 7);
    write_runs(&plan, text);
    ck_assert_str_eq(text, "a5 b5 b6 c5 a6 b7 b8 c6 a7 b9 b10 c7");
    ck_assert_uint_eq(sweep_plan_count(&plan), 12);
}

/* A weight of 0 leaves a scenario out, and the rest has no gap where it was. */
TEST(weight_zero_leaves_a_scenario_out)
{
    struct sweep_scenario rows[] = {{"a.lua", "a", 0, NULL}, {"b.lua", "b", 1, NULL}};
    char text[4096];
    struct sweep_plan plan = plan_of(rows, 2, 1, 2);
    write_runs(&plan, text);
    ck_assert_str_eq(text, "b1 b2");
    ck_assert(!sweep_plan_has(&plan, "a.lua", 1, NULL));
    rows[1].weight = 0;
    ck_assert(!sweep_plan_check(&plan, &error));
}

/* The largest range of seeds there is: counted without an overflow, begun and ended at its ends. */
TEST(all_seeds_there_are_make_a_plan)
{
    struct sweep_plan plan = plan_of(even, 1, 0, UINT64_MAX);
    struct sweep_cursor cursor = {UINT64_MAX, 0, false};
    struct sweep_item item;
    ck_assert(sweep_plan_check(&plan, &error));
    ck_assert_uint_eq(sweep_plan_count(&plan), UINT64_MAX);
    ck_assert(sweep_plan_next(&plan, &cursor, &item));
    ck_assert_uint_eq(item.seed, UINT64_MAX);
    ck_assert(!sweep_plan_next(&plan, &cursor, &item));
    ck_assert(!sweep_plan_next(&plan, &cursor, &item));
    plan.scenarios = &three[1];
    ck_assert(!sweep_plan_check(&plan, &error));
    ck_assert_ptr_nonnull(strstr(error.bytes, "weight 2"));
}

/* ---- Shards --------------------------------------------------------------------------------------- */

/* Whatever their number, shards share no run, miss none, and agree with what a run is asked about. */
TEST(shards_are_disjoint_and_complete, .end = 8)
{
    static const uint32_t counts[] = {1, 2, 3, 4, 5, 7, 12, 40};
    struct sweep_plan plan = plan_of(three, 3, 1, 10);
    int seen[3][21];
    uint64_t total = 0;
    memset(seen, 0, sizeof seen);
    plan.shard_count = counts[_i];
    for (plan.shard_index = 0; plan.shard_index < plan.shard_count; plan.shard_index++) {
        struct sweep_cursor cursor = {0, 0, false};
        struct sweep_item item;
        uint64_t count = 0;
        for (; sweep_plan_next(&plan, &cursor, &item); count++) {
            seen[item.scenario][item.seed] += 1;
            ck_assert(sweep_plan_has(&plan, three[item.scenario].path, item.seed, NULL));
        }
        ck_assert_uint_eq(count, sweep_plan_count(&plan));
        total += count;
    }
    ck_assert_uint_eq(total, 40);
    for (int seed = 1; seed <= 20; seed++) {
        ck_assert_int_eq(seen[0][seed], seed <= 10);
        ck_assert_int_eq(seen[1][seed], 1);
        ck_assert_int_eq(seen[2][seed], seed <= 10);
    }
}

/* Four scenarios on four machines: each machine tries each scenario, not one of them again and again. */
TEST(each_shard_comes_to_each_scenario)
{
    char text[4096];
    struct sweep_plan plan = plan_of(even, 4, 1, 4);
    plan.shard_count = 4;
    plan.shard_index = 1;
    write_runs(&plan, text);
    ck_assert_str_eq(text, "b1 a2 d3 c4");
}

/* A run that is beside the range, of another shard or of no scenario is not the plan's. */
TEST(what_is_not_planned_is_known)
{
    struct sweep_plan plan = plan_of(even, 4, 10, 20);
    size_t scenario = 9;
    ck_assert(sweep_plan_has(&plan, "c.lua", 10, &scenario));
    ck_assert_uint_eq(scenario, 2);
    ck_assert(!sweep_plan_has(&plan, "c.lua", 9, NULL));
    ck_assert(!sweep_plan_has(&plan, "c.lua", 21, NULL));
    ck_assert(!sweep_plan_has(&plan, "e.lua", 10, NULL));
    plan.shard_count = 2;
    ck_assert(sweep_plan_has(&plan, "c.lua", 10, NULL));
    ck_assert(!sweep_plan_has(&plan, "c.lua", 11, NULL));
}

/* ---- What was not reached --------------------------------------------------------------------------- */

struct done {
    const char *runs; /* "a1 b2 ..." with a space at both ends */
};

static bool is_done(void *context, const char *path, uint64_t seed)
{
    const struct done *done = context;
    char word[32];
    snprintf(word, sizeof word, " %c%llu ", path[0], (unsigned long long)seed);
    return strstr(done->runs, word) != NULL;
}

static const struct missing_row {
    const char *name;
    const char *done;
    uint64_t done_count;
    const char *missing;
} missing_rows[] = {
    {"nothing done", " ", 0, "a1-4x4 b1-8x8 c1-4x4"},
    {"all done", " a1 b1 b2 c1 a2 b3 b4 c2 a3 b5 b6 c3 a4 b7 b8 c4 ", 16, ""},
    {"cut off in the middle of a round", " a1 b1 b2 c1 a2 ", 5, "a3-4x2 b3-8x6 c2-4x3"},
    {"holes where workers were killed", " a1 b2 c1 a2 ", 4, "a3-4x2 b1-1x1 b3-8x6 c2-4x3"},
    {"a hole that the rest joins", " a1 c1 c2 ", 3, "a2-4x3 b1-8x8 c3-4x2"},
};

/* Ranges of seeds by scenario, whatever holes killed workers left. */
TEST(what_is_missing_is_told_in_ranges, .end = ROWS(missing_rows))
{
    const struct missing_row *row = &missing_rows[_i];
    struct sweep_plan plan = plan_of(three, 3, 1, 4);
    struct done done = {row->done};
    char text[512] = "";
    struct sweep_ranges ranges = sweep_plan_missing(&plan, row->done_count, is_done, &done);
    for (size_t i = 0; i < ranges.count; i++) {
        const struct sweep_range *range = &ranges.items[i];
        size_t used = strlen(text);
        snprintf(text + used, sizeof text - used, "%s%s%llu-%llux%llu", used == 0 ? "" : " ",
                 three[range->scenario].name, (unsigned long long)range->seed_first,
                 (unsigned long long)range->seed_last, (unsigned long long)range->count);
    }
    ck_assert_msg(strcmp(text, row->missing) == 0, "%s: %s, not %s", row->name, text, row->missing);
    free(ranges.items);
}

/* The rest of a sweep of all seeds there are is told without going through them. */
TEST(the_rest_of_an_endless_sweep_is_told_at_once)
{
    struct sweep_plan plan = plan_of(even, 1, 0, UINT64_MAX);
    struct done done = {" a0 a1 "};
    struct sweep_ranges ranges = sweep_plan_missing(&plan, 2, is_done, &done);
    ck_assert_uint_eq(ranges.count, 1);
    ck_assert_uint_eq(ranges.items[0].seed_first, 2);
    ck_assert_uint_eq(ranges.items[0].seed_last, UINT64_MAX);
    ck_assert_uint_eq(ranges.items[0].count, UINT64_MAX - 1);
    free(ranges.items);
}

/* ---- Reading ---------------------------------------------------------------------------------------- */

static const struct text_row {
    const char *text;
    bool is_good;
    uint64_t first, last;
} seeds_rows[] = {
    {"1..100", true, 1, 100},
    {"7", true, 1, 7},
    {"1", true, 1, 1},
    {"0", false, 0, 0},
    {"0..0", true, 0, 0},
    {"0..18446744073709551615", true, 0, UINT64_MAX},
    {"5..5", true, 5, 5},
    {"5..4", false, 0, 0},
    {"", false, 0, 0},
    {"..", false, 0, 0},
    {"1..", false, 0, 0},
    {"..3", false, 0, 0},
    {"1.3", false, 0, 0},
    {"1...3", false, 0, 0},
    {"1..3x", false, 0, 0},
    {"-1..3", false, 0, 0},
    {"1..18446744073709551616", false, 0, 0},
    {" 1..3", false, 0, 0},
};

TEST(seeds_are_read_or_refused_with_a_word, .end = ROWS(seeds_rows))
{
    const struct text_row *row = &seeds_rows[_i];
    struct sweep_plan plan = {0};
    bool is_good = sweep_parse_seeds(row->text, &plan, &error);
    ck_assert_msg(is_good == row->is_good, "%s", row->text);
    if (is_good) {
        ck_assert_uint_eq(plan.seed_first, row->first);
        ck_assert_uint_eq(plan.seed_last, row->last);
    } else {
        ck_assert_ptr_nonnull(strstr(error.bytes, "--seeds "));
    }
}

static const struct text_row shard_rows[] = {
    {"0/1", true, 0, 1},  {"3/4", true, 3, 4},    {"4/4", false, 0, 0},      {"0/0", false, 0, 0},
    {"1", false, 0, 0},   {"/2", false, 0, 0},    {"1/", false, 0, 0},       {"-1/2", false, 0, 0},
    {"a/b", false, 0, 0}, {"1/2/3", false, 0, 0}, {"0/999999", false, 0, 0},
};

TEST(shards_are_read_or_refused_with_a_word, .end = ROWS(shard_rows))
{
    const struct text_row *row = &shard_rows[_i];
    struct sweep_plan plan = {0};
    bool is_good = sweep_parse_shard(row->text, &plan, &error);
    ck_assert_msg(is_good == row->is_good, "%s", row->text);
    if (is_good) {
        ck_assert_uint_eq(plan.shard_index, row->first);
        ck_assert_uint_eq(plan.shard_count, row->last);
    } else {
        ck_assert_ptr_nonnull(strstr(error.bytes, "--shard "));
    }
}
