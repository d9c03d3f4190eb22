/* What is said of one group: quantiles over all of its copies, its median run, and its worst one. */
#ifndef REPLISIM_REPORTS_LAG_FIGURES_H
#define REPLISIM_REPORTS_LAG_FIGURES_H

#include "reports/lag/many.h"
#include "reports/lag/statistics.h"

struct many_figures {
    const struct many_group *group; /* borrowed */
    /* By what a run is judged: of the median run. */
    struct many_interval median[SIM_MEASURE_COUNT];
    /* Over all copies of all runs; its interval allows for runs whose copies are alike. Of results without a distribution
     * it is the median run, and `is_distributed` false. The last one is the greatest lag, without an interval. */
    struct many_interval lag[MANY_QUANTILES];
    bool is_distributed;
    uint64_t copies, missing;
    uint64_t outdated;            /* replaced or deleted before they arrived */
    const struct many_run *worst; /* the run with the latest copy */
    double refill_p99;            /* NAN: no disk was lost */
    /* Runs in which a node was ready and not fresh, of so many that say so; how stale one was at most, NAN: not known. */
    size_t watched_runs, behind_runs;
    double ready_stalest_s;
    uint64_t lost_files;
    size_t lost_runs, failed_runs;
    const struct many_run *most_lost, *first_failed; /* NULL: none */
    double stalest_s;                                /* of all nodes; NAN: not known */
    double stages_s[MANY_STAGE_COUNT], stage_sum_s;
};

/* Errors: NOMEM. */
MANY_MUST_USE int many_figures_make(const struct many_set *set, const struct many_group *group,
                                    struct many_figures *figures_out);

/* How many copies in all arrived within each bucket's bound or before, in percent: of the median run, and of the runs
 * that leave 5 % of all runs below and above. Arrays of MANY_BUCKETS. False: no distribution is known, or no memory. */
bool many_figures_band(const struct many_set *set, const struct many_group *group, double *low,
                       double *median, double *high);

#endif
