/* How late data was in the runs of a sweep, by scenario. A run is the unit, not a copy: copies of one run share its
 * faults. `replisim report` tells more, with intervals. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_LAGS_H
#define REPLISIM_SIM_SEARCH_SWEEP_LAGS_H

#include "sim/search/sweep/run.h"

struct sweep_lag {
    char *scenario, *path; /* owned, like all texts here */
    uint64_t run_count;    /* in which something had to be copied */
    double p50_s, p99_s;   /* of the median run; INFINITY: never */
    double max_s;          /* of all; INFINITY: a copy never arrived */
    uint64_t worst_seed;   /* the first run with that one */
    char *repeat;          /* the command that shows it */
    uint64_t missing_count;
};

/* Start with zeros. */
struct sweep_lags {
    struct sweep_lag *list; /* owned; in the order in which they were added */
    size_t count, capacity;
    double *quantiles[2]; /* owned: p50 and p99 of the runs of the last scenario */
    size_t quantile_max[2];
};

/* Runs of one scenario come one after another. */
void sweep_lags_add(struct sweep_lags *lags, const struct sweep_run *run);
/* After the last run. */
void sweep_lags_end(struct sweep_lags *lags);
void sweep_lags_clear(struct sweep_lags *lags);
/* The member `lag` of the summary. */
json_t *sweep_lags_json(const struct sweep_lags *lags);

#endif
