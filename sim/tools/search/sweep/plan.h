/* Which runs a sweep has, in which order, and which of them are this shard's.
 *
 * Seeds come first in the order: every scenario with the first seed, then every one with the next, so
 * that a sweep that is cut short has tried all scenarios. One such turn is a *round*; a scenario has as many
 * slots in it as its weight says, and each slot has a seed of its own:
 *
 *   round 0:  a/1  b/1 b/2  c/1      (b has weight 2)
 *   round 1:  a/2  b/3 b/4  c/2
 *
 * The run in slot s of round r belongs to shard (r + s) mod n: shards are disjoint, together all there is,
 * and each comes to every scenario. Runs are computed one after another, never listed: a range of 2^64
 * seeds takes no more memory than one of ten.
 *
 * A run may have sets of its own, which follow those of the sweep. The database knows it by a *key*, which is the path
 * and those sets. With --vary, the plan lists each scenario once for each combination of values.
 *
 * The plan of --each-step has one scenario and one round. All slots have the same seed, and each but the first a fault. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_PLAN_H
#define REPLISIM_SIM_SEARCH_SWEEP_PLAN_H

#include <jansson.h>

#include "sim/base/builder.h"
#include "sim/tools/search/sweep/sweep.h"

#define SWEEP_WEIGHT_MAX 1000u
#define SWEEP_SHARD_MAX  100000u
#define SWEEP_VARIED_MAX 2 /* the most sets that a run has of its own */

struct sweep_scenario {
    const char *path; /* borrowed; the key, which is the path if there are no sets */
    const char *name; /* borrowed; of a file that cannot be read, its path */
    uint32_t weight;  /* 0: left out */
    json_t *sets;     /* borrowed; an array with one set for each --vary, or NULL */
};

/* Returns a key, such as "a.lua --set files=4 --config zone=b", which the caller frees. `sets` may be NULL. */
char *sweep_key(const char *path, const json_t *sets);
/* Returns an object with the value of each varied key as it was typed, or NULL without --vary. */
json_t *sweep_varied_json(const struct sweep_scenario *scenario);

struct sweep_plan {
    const struct sweep_scenario *scenarios; /* borrowed */
    size_t scenario_count;
    /* Of a scenario with weight 1. One with weight w runs w times as many, from the first on. */
    uint64_t seed_first, seed_last;
    uint32_t shard_index, shard_count;
    json_t *faults; /* with --each-step, [key, sets] for each run with a fault; else NULL */
    size_t step_count;
};

/* Returns false if there are no slots, or if a weight leads beyond the last seed there is. */
bool sweep_plan_check(const struct sweep_plan *plan, struct sim_builder *error_out);
/* Runs of this shard; UINT64_MAX when there are more. */
uint64_t sweep_plan_count(const struct sweep_plan *plan);

/* One run of the plan. */
struct sweep_item {
    size_t scenario; /* index */
    uint64_t seed;
    const char *key;    /* the run's `path` in the database */
    const json_t *sets; /* the run's own, or NULL */
};

/* A place between two runs. Zeroed: before the first. */
struct sweep_cursor {
    uint64_t round, slot;
    bool is_at_end;
};
/* The next run of this shard; false: there is none any more. */
bool sweep_plan_next(const struct sweep_plan *plan, struct sweep_cursor *cursor,
                     struct sweep_item *item_out);
/* Is that run one of this shard's? `path` is its key; `scenario_out` may be NULL. */
bool sweep_plan_has(const struct sweep_plan *plan, const char *path, uint64_t seed,
                    size_t *scenario_out);

/* ---- What was not reached ------------------------------------------------------------------------ */

/* Seeds of one scenario with none between them in this shard that was reached. */
struct sweep_range {
    size_t scenario;
    uint64_t seed_first, seed_last;
    uint64_t count; /* UINT64_MAX: so many or more */
};
struct sweep_ranges {
    struct sweep_range *items; /* by scenario, then by seed; the caller frees them */
    size_t count, capacity;
};
/* `done_count` runs of this shard are done, and `is_done` knows which: the walk ends with the last of
 * them. */
struct sweep_ranges
sweep_plan_missing(const struct sweep_plan *plan, uint64_t done_count,
                   bool (*is_done)(void *context, const char *path, uint64_t seed), void *context);

/* Parses "A..B", from 0 to 2^64-1 and with A not above B, or the count "N", which stands for 1..N. */
bool sweep_parse_seeds(const char *text, struct sweep_plan *plan, struct sim_builder *error_out);
/* "i/n", i from 0 to n-1. */
bool sweep_parse_shard(const char *text, struct sweep_plan *plan, struct sim_builder *error_out);
/* Reads decimal digits, and returns what follows them. Returns NULL if there are none, or if they exceed 2^64-1. */
const char *sweep_read_number(const char *text, uint64_t *value_out);

#endif
