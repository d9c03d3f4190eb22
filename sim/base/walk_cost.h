/* Estimates the time that a walk of Arc over its file manifest takes, besides the checks of the simulated files
 * (docs/reference/check-rules.md, "The load").
 *
 * A walk reads pages of 1,000 paths from a sorted list, and pauses whenever it has filled the pull queue. Before Arc
 * 27.01 each registration discards that list, so the next page sorts all paths again while registrations wait.
 *
 * The time of a sort is that of the C library on such paths, and was not measured in Arc. Not modelled: downloads that
 * overlap the sorts, and the delay of commits while the leader sorts. */
#ifndef REPLISIM_SIM_BASE_WALK_COST_H
#define REPLISIM_SIM_BASE_WALK_COST_H

#include "protocol/ports.h"
#include "protocol/release.h"

#define SIM_WALK_FILE_COUNT_MAX 100000000

/* The files that count only toward the cost of a walk. */
struct sim_assumed_files {
    uint64_t count;
    rp_time_ns interval_ns; /* between two registrations; 0 if the scenario assumes nothing */
};

/* `simulated_count` is the size of the node's manifest. The walk pauses after every `high_water` files. */
struct rp_walk_cost sim_walk_cost(enum rp_walk_sorts sorts, struct sim_assumed_files assumed,
                                  uint64_t simulated_count, uint64_t high_water);

#endif
