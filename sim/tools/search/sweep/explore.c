#include "sim/tools/search/sweep/explore.h"

#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/engine/rng.h"

#define FRESH_EVENTS 3000.0 /* what a process costs, in events */
#define LATELY       0.5    /* the weight of the last run in a scenario's averages */
#define AFTER_FIRST  0.1    /* the expected yield of a second run, relative to the first */
#define RANDOM_EVERY 7      /* one choice in this many is random */
#define CELL_WORTH   10 /* a fault that met a state of the protocol for the first time, in states */

struct scenario {
    uint64_t next_seed; /* the first that was not picked */
    bool is_over;       /* no seed is left */
    bool is_started;    /* a run was chosen, but may not have ended */
    uint64_t run_count;
    double worth, events; /* moving averages over its runs */
};

struct sweep_explore {
    const struct sweep_plan *plan;
    struct scenario *scenarios; /* owned; as in the plan */
    struct sweep_seen seen;
    struct sim_rng rng;
};

struct sweep_explore *sweep_explore_new(const struct sweep_plan *plan)
{
    struct sweep_explore *explore = sim_calloc(1, sizeof *explore);
    explore->plan = plan;
    sim_rng_init(&explore->rng, plan->seed_first, "explore", rp_view_text(""), plan->shard_index);
    explore->scenarios = sim_calloc(plan->scenario_count, sizeof *explore->scenarios);
    for (size_t index = 0; index < plan->scenario_count; index += 1) {
        explore->scenarios[index].next_seed = plan->seed_first;
        explore->scenarios[index].is_over = plan->scenarios[index].weight == 0;
    }
    return explore;
}

void sweep_explore_free(struct sweep_explore *explore)
{
    if (explore == NULL) {
        return;
    }
    free(explore->scenarios);
    sweep_seen_clear(&explore->seen);
    free(explore);
}

static double yield_of(const struct scenario *scenario)
{
    return scenario->worth / (scenario->events + FRESH_EVENTS);
}

/* Finds a scenario that has not run, or else the one with the highest yield. Ties keep their order. */
static struct scenario *choose_best(const struct sweep_explore *explore)
{
    struct scenario *best = NULL;
    for (size_t index = 0; index < explore->plan->scenario_count; index += 1) {
        struct scenario *scenario = &explore->scenarios[index];
        if (!scenario->is_over && !scenario->is_started) {
            return scenario;
        }
        if (!scenario->is_over && (best == NULL || yield_of(scenario) > yield_of(best))) {
            best = scenario;
        }
    }
    return best;
}

static struct scenario *choose_at_random(struct sweep_explore *explore)
{
    size_t left = 0;
    for (size_t index = 0; index < explore->plan->scenario_count; index += 1) {
        left += !explore->scenarios[index].is_over;
    }
    uint64_t chosen = left == 0 ? 0 : sim_rng_below(&explore->rng, left);
    for (size_t index = 0; index < explore->plan->scenario_count; index += 1) {
        if (!explore->scenarios[index].is_over && chosen-- == 0) {
            return &explore->scenarios[index];
        }
    }
    return NULL;
}

bool sweep_explore_next(struct sweep_explore *explore,
                        bool (*is_done)(void *context, const char *path, uint64_t seed),
                        void *context, struct sweep_item *item_out)
{
    for (;;) {
        bool is_random = sim_rng_below(&explore->rng, RANDOM_EVERY) == 0;
        struct scenario *scenario = is_random ? choose_at_random(explore) : choose_best(explore);
        if (scenario == NULL) {
            return false;
        }
        const size_t index = (size_t)(scenario - explore->scenarios);
        const char *path = explore->plan->scenarios[index].path;
        while (!scenario->is_over) {
            const uint64_t seed = scenario->next_seed++;
            scenario->is_over = seed >= explore->plan->seed_last;
            if (sweep_plan_has(explore->plan, path, seed, NULL) &&
                (is_done == NULL || !is_done(context, path, seed))) {
                scenario->is_started = true;
                *item_out = (struct sweep_item){index, seed, path, NULL};
                return true;
            }
        }
    }
}

/* Almost all of what a first run shows is new, and little of what the next one will show. */
static void learn(struct scenario *scenario, double worth, double events)
{
    if (scenario->run_count == 0) {
        scenario->worth = worth * AFTER_FIRST;
        scenario->events = events;
    } else {
        scenario->worth += (worth - scenario->worth) * LATELY;
        scenario->events += (events - scenario->events) * LATELY;
    }
    scenario->run_count += 1;
    scenario->is_started = true;
}

void sweep_explore_ran(struct sweep_explore *explore, const struct sweep_run *run)
{
    size_t index = 0;
    const uint64_t cells_before = explore->seen.cell_count;
    const uint64_t new_states = sweep_seen_add(&explore->seen, run->extra);
    const uint64_t worth = new_states + CELL_WORTH * (explore->seen.cell_count - cells_before);
    if (sweep_plan_has(explore->plan, run->path, run->seed, &index)) {
        learn(&explore->scenarios[index], (double)worth,
              (double)json_integer_value(json_object_get(run->result, "events")));
    }
}
