/* Summarizes the replication lag of a sweep by scenario. Each run is one sample, rather than each file copy, because
 * the copies of one run share its faults. `replisim report` gives more detail, with confidence intervals. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_LAGS_H
#define REPLISIM_SIM_SEARCH_SWEEP_SUMMARY_LAGS_H

#include "sim/search/sweep/run.h"

struct sweep_lag {
    char *scenario, *path; /* owned, like all texts here */
    uint64_t run_count;    /* runs in which a file had to be copied */
    double p50_s, p99_s;   /* medians over the runs; INFINITY if copies never arrived */
    double max_s;          /* over all runs; INFINITY if a copy never arrived */
    uint64_t worst_seed;   /* the seed of the first run that reached `max_s` */
    char *repeat;          /* the command that reproduces that run */
    uint64_t missing_count;
};

/* The lag summary of all scenarios. A zeroed struct is an empty summary. */
struct sweep_lags {
    struct sweep_lag *list; /* owned; in the order in which they were added */
    size_t count, capacity;
    double *quantiles[2]; /* owned: p50 and p99 of the runs of the last scenario */
    size_t quantile_max[2];
};

/* Adds a run. The runs of one scenario must be added consecutively. */
void sweep_lags_add(struct sweep_lags *lags, const struct sweep_run *run);
/* Completes the summary after the last run. */
void sweep_lags_end(struct sweep_lags *lags);
void sweep_lags_clear(struct sweep_lags *lags);
/* Returns the JSON value of the key `lag` in a sweep's summary. */
json_t *sweep_lags_json(const struct sweep_lags *lags);

#endif
