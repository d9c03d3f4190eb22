/* What the benchmarks share: a clock, medians, a run of a scenario, and the lines that judge.py
 * reads. */
#ifndef REPLISIM_TESTS_BENCH_BENCH_H
#define REPLISIM_TESTS_BENCH_BENCH_H

#include <stddef.h>
#include <stdio.h>

#include "sim/script/script.h"

/* What is built without optimisation, or under a sanitizer, is only tried, at a small size. */
#if defined(__OPTIMIZE__) && !defined(__SANITIZE_ADDRESS__)
#define BENCH_IS_OPTIMISED 1
#else
#define BENCH_IS_OPTIMISED 0
#endif

/* CPU seconds of this process: it has one thread and waits for nothing, so on an idle machine they
 * are wall seconds, and on a shared one they are what it would have taken. */
double bench_seconds(void);
/* Sorts the values in place. */
double bench_median(double *values, size_t count);
/* Returns the size that the only argument gives, or `full_size` without one. Exits if it is invalid. */
unsigned bench_size(int argument_count, char **arguments, unsigned full_size);

/* Prints a ratio, a count or a size. */
static inline void bench_print_metric(const char *name, double value)
{
    printf("metric %s %g\n", name, value);
}

/* Prints a time, which judge.py divides by its baseline. */
static inline void bench_print_seconds(const char *name, double value_s)
{
    printf("metric %s %g s\n", name, value_s);
}

/* How long the phases of one run took, in CPU seconds. */
struct bench_times {
    double begin_s; /* the world was made, before set-up */
    double end_s;   /* its run is over; freeing is yet to come */
};

/* Runs tests/bench/NAME with `sets` ("key=value"); a run that does not pass ends the process and
 * tells why. The caller clears the outcome. Seed 1 unless told otherwise. */
void bench_run_seed(const char *name, const char *const *sets, size_t set_count, uint64_t seed,
                    struct script_outcome *outcome_out, struct bench_times *times_out);
void bench_run(const char *name, const char *const *sets, size_t set_count,
               struct script_outcome *outcome_out, struct bench_times *times_out);

#endif
