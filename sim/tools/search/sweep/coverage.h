/* What a sweep has seen: abstract states, and cells of fault kind by protocol state (sim/result/novelty.h), added up
 * over its runs from what their workers told (run.h). */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_COVERAGE_H
#define REPLISIM_SIM_SEARCH_SWEEP_COVERAGE_H

#include "sim/base/hash_set.h"
#include "sim/result/novelty.h"
#include "sim/tools/search/sweep/run.h"

/* All zero at first. */
struct sweep_seen {
    struct sim_hash_set states;
    uint64_t cells[SIM_NOVELTY_FAULT_COUNT][SIM_REACH_STATE_COUNT];
    uint64_t cell_count; /* Counts the cells that are not empty. */
};
void sweep_seen_clear(struct sweep_seen *seen);

/* Adds the states and cells of a run's second line, which may be NULL. Returns how many states no run before had. */
uint64_t sweep_seen_add(struct sweep_seen *seen, const json_t *extra);
/* The same, and takes those states out of the second line that some run before had: the sum over all runs stays
 * what it is, and a database of a million runs holds each state once. `extra` may be NULL. Returns true if
 * any were taken out. */
bool sweep_seen_take(struct sweep_seen *seen, json_t *extra);

/* {"states": 1234, "cells": {"kill": {"pull.begun": 3, ...}, ...}}, empty cells with 0. */
json_t *sweep_seen_json(const struct sweep_seen *seen);

#endif
