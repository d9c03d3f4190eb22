/* Chooses the next scenario of `sweep --explore`.
 *
 * A run's yield is the number of new abstract states and cells (novelty.h) for each event that it took. Every scenario
 * runs once, and then the one with the highest recent yield runs with its next seed. One choice in seven is random,
 * because rare states appear late.
 *
 * Every run belongs to the plan. The choices depend only on the plan and on the results in their order, so they are
 * reproducible with one job. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_EXPLORE_H
#define REPLISIM_SIM_SEARCH_SWEEP_EXPLORE_H

#include "sim/tools/search/sweep/coverage.h"
#include "sim/tools/search/sweep/plan.h"

struct sweep_explore;

/* The plan is borrowed. */
struct sweep_explore *sweep_explore_new(const struct sweep_plan *plan);
void sweep_explore_free(struct sweep_explore *explore); /* NULL is fine */

/* Chooses a run, and skips those for which `is_done` (may be NULL) returns true. Returns false if no run is left. */
bool sweep_explore_next(struct sweep_explore *explore,
                        bool (*is_done)(void *context, const char *path, uint64_t seed),
                        void *context, struct sweep_item *item_out);

/* Records the yield of a run. A resumed sweep passes its stored runs before the first choice. */
void sweep_explore_ran(struct sweep_explore *explore, const struct sweep_run *run);

#endif
