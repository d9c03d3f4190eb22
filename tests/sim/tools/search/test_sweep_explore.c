#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/tools/search/sweep/explore.h"
#include "tests/lib/view.h"
#include "tests/lib/test.h"

static const struct sweep_scenario SCENARIOS[] = {
    {"dull.lua", "dull", 1, NULL}, {"rich.lua", "rich", 1, NULL}, {"off.lua", "off", 0, NULL}};

static struct sweep_plan make_plan(uint64_t seed_last)
{
    return (struct sweep_plan){.scenarios = SCENARIOS,
                               .scenario_count = 3,
                               .seed_first = 1,
                               .seed_last = seed_last,
                               .shard_count = 1};
}

/* ---- What is picked ----------------------------------------------------------------------------- */

/* A world where the rich scenario always finds something new. */
struct story {
    struct sweep_explore *explore;
    uint64_t next_state;
    size_t rich, dull;
    uint64_t digest;
};

static void feed(struct story *story, const struct sweep_item *pick)
{
    bool is_rich = pick->scenario == 1;
    size_t fresh_count = is_rich ? 10 : 0;
    json_t *states = json_array();
    for (size_t row = 0; row < fresh_count + 3; row += 1) {
        char text[17];
        uint64_t state = row < 3 ? row + 1 : 1000 + story->next_state++;
        (void)snprintf(text, sizeof text, "%llx", (unsigned long long)state);
        json_array_append_new(states, json_string(text));
    }
    json_t *extra =
        json_pack("{s:o, s:[[s,s,i]]}", "states", states, "cells", "kill", "pull.begun", 2);
    json_t *result = json_pack("{s:i}", "events", 1000);
    const struct sweep_run run = {.path = SCENARIOS[pick->scenario].path,
                                  .scenario = SCENARIOS[pick->scenario].name,
                                  .seed = pick->seed,
                                  .result = result,
                                  .line = "",
                                  .extra = extra};
    sweep_explore_ran(story->explore, &run);
    story->rich += is_rich;
    story->dull += !is_rich;
    story->digest = story->digest * 31 + pick->seed * 2 + is_rich;
    json_decref(extra);
    json_decref(result);
}

static size_t tell(struct story *story, const struct sweep_plan *plan, size_t count)
{
    size_t picked = 0;
    struct sweep_item pick;
    memset(story, 0, sizeof *story);
    story->explore = sweep_explore_new(plan);
    while (picked < count && sweep_explore_next(story->explore, NULL, NULL, &pick)) {
        ck_assert_uint_ne(pick.scenario, 2);
        feed(story, &pick);
        picked += 1;
    }
    return picked;
}

/* What gives more is run more; the other is not forgotten, and the same
 * results lead to the same picks. */
TEST(what_gives_new_states_is_run_again)
{
    const struct sweep_plan plan = make_plan(1000);
    struct story story, again;
    ck_assert_uint_eq(tell(&story, &plan, 400), 400);
    ck_assert_uint_gt(story.rich, 300);
    ck_assert_uint_gt(story.dull, 10);
    (void)tell(&again, &plan, 400);
    ck_assert_uint_eq(again.digest, story.digest);
    sweep_explore_free(story.explore);
    sweep_explore_free(again.explore);
}

/* Each run is one of the plan, once: when all seeds are picked there is none any more. */
TEST(picks_end_with_the_seeds)
{
    const struct sweep_plan plan = make_plan(15);
    struct story story;
    ck_assert_uint_eq(tell(&story, &plan, 1000), 30);
    ck_assert_uint_eq(story.rich, 15);
    sweep_explore_free(story.explore);
}

static bool is_low(void *context, const char *path, uint64_t seed)
{
    (void)context;
    (void)path;
    return seed <= 10;
}

/* Runs of an earlier sitting are passed over. */
TEST(what_is_done_is_not_picked)
{
    const struct sweep_plan plan = make_plan(12);
    struct sweep_explore *explore;
    struct sweep_item pick;
    size_t picked = 0;
    explore = sweep_explore_new(&plan);
    while (sweep_explore_next(explore, is_low, NULL, &pick)) {
        ck_assert_uint_gt(pick.seed, 10);
        picked += 1;
    }
    ck_assert_uint_eq(picked, 4);
    sweep_explore_free(explore);
}

/* ---- What was seen ------------------------------------------------------------------------------ */

/* The table names what never met, and kinds that no run had. */
TEST(empty_cells_are_listed)
{
    struct sweep_seen *seen = &(struct sweep_seen){0};
    json_t *extra = json_pack("{s:[s,s,s], s:[[s,s,i],[s,s,i]]}", "states", "ff", "fe", "ff",
                              "cells", "kill", "pull.begun", 2, "none", "no.such.state", 1);
    ck_assert_uint_eq(sweep_seen_add(seen, extra), 2);
    ck_assert_uint_eq(sweep_seen_add(seen, NULL), 0);
    char *text = render_view("coverage.cells", sweep_seen_json(seen));
    ck_assert_ptr_nonnull(strstr(text, "  kill          1 of "));
    ck_assert_ptr_nonnull(strstr(text, " pull.attempt"));
    ck_assert_ptr_null(strstr(text, " pull.begun"));
    ck_assert_ptr_nonnull(strstr(text, "  never active: none partition isolate"));
    json_t *json = sweep_seen_json(seen);
    ck_assert_int_eq(json_integer_value(json_object_get(json, "states")), 2);
    const json_t *kill = json_object_get(json_object_get(json, "cells"), "kill");
    ck_assert_int_eq(json_integer_value(json_object_get(kill, "pull.begun")), 2);
    ck_assert_ptr_nonnull(json_object_get(kill, "pull.dial"));
    json_decref(json);
    json_decref(extra);
    free(text);
    sweep_seen_clear(seen);
}

/* What was there before is taken out of a run's second line, so that it is stored once. */
TEST(known_states_are_taken_out)
{
    struct sweep_seen *seen = &(struct sweep_seen){0};
    json_t *first = json_pack("{s:[s,s]}", "states", "a", "b");
    json_t *second = json_pack("{s:[s,s,s]}", "states", "b", "c", "a");
    bool is_changed = true;
    ck_assert(!sim_hash_set_contains(&seen->states, 0xa));
    is_changed = sweep_seen_take(seen, first);
    ck_assert(!is_changed && sim_hash_set_contains(&seen->states, 0xa) &&
              !sim_hash_set_contains(&seen->states, 0xc));
    is_changed = sweep_seen_take(seen, second);
    ck_assert(is_changed);
    is_changed = sweep_seen_take(seen, NULL);
    ck_assert(!is_changed);
    ck_assert_uint_eq(json_array_size(json_object_get(first, "states")), 2);
    const json_t *left = json_object_get(second, "states");
    ck_assert_uint_eq(json_array_size(left), 1);
    ck_assert_str_eq(json_string_value(json_array_get(left, 0)), "c");
    ck_assert_uint_eq(seen->states.used_count, 3);
    json_decref(first);
    json_decref(second);
    sweep_seen_clear(seen);
}
