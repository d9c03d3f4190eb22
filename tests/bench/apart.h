/* Runs a scenario in a separate process, as `replisim run` does. Memory is cold, and the cost
 * includes everything from reading the scenario to freeing the world. */
#ifndef REPLISIM_TESTS_BENCH_APART_H
#define REPLISIM_TESTS_BENCH_APART_H

#include "tests/bench/bench.h"

struct bench_cost {
    double seconds; /* CPU time */
    uint64_t memory_bytes;
    uint64_t events, bytes_replicated;
};

/* Takes the same arguments as bench_run. */
struct bench_cost bench_run_in_subprocess(const char *name, const char *const *sets,
                                          size_t set_count);

#endif
