/* A run in a process of its own, as `replisim run` makes it: with cold memory, and with all that it
 * costs from reading the scenario to freeing the world. */
#ifndef REPLISIM_TESTS_BENCH_APART_H
#define REPLISIM_TESTS_BENCH_APART_H

#include "tests/bench/bench.h"

struct bench_cost {
    double seconds;  /* of the processor */
    double sha256_s; /* what SHA-256 of 1 GiB took, before and after the run */
    uint64_t memory_bytes;
    uint64_t events, bytes_replicated;
};

/* As bench_run. */
struct bench_cost bench_run_apart(const char *name, const char *const *sets, size_t set_count);

#endif
