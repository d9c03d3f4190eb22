/* The statistics of one group of runs: quantiles over all of its copies, its median run, and its worst run. */
#ifndef REPLISIM_REPORTS_LAG_SUMMARY_H
#define REPLISIM_REPORTS_LAG_SUMMARY_H

#include "reports/lag/many.h"
#include "reports/lag/statistics.h"

struct many_summary {
    const struct many_run_group *group;             /* borrowed */
    struct many_interval median[SIM_MEASURE_COUNT]; /* each measure's median over the runs */
    /* For each lag quantile: its median, minimum and maximum over the runs. */
    struct many_interval range[MANY_QUANTILES];
    /* Lag quantiles over all copies of all runs. Their confidence intervals allow for correlation within a run. If the
     * results have no histograms, these are medians over the runs, and `is_distributed` is false. The last entry is the
     * maximum lag, and has no interval. */
    struct many_interval lag[MANY_QUANTILES];
    bool is_distributed;
    uint64_t copies, missing;
    uint64_t outdated;            /* copies that were replaced or deleted before they arrived */
    const struct many_run *worst; /* the run with the slowest copy; NULL if there are no runs */
    /* p99 lag of copies that replace lost files; NAN if no disk was lost. */
    double refill_p99;
    /* The number of runs that recorded staleness, and of those in which a ready node was behind. */
    size_t watched_runs, behind_runs;
    double ready_stalest_s; /* the greatest staleness of a ready node */
    uint64_t lost_files;
    size_t lost_runs, failed_runs;
    const struct many_run *most_lost, *first_failed; /* NULL if there is no such run */
    double stages_s[SIM_LAG_STAGE_COUNT], stage_sum_s;
};

void many_summarize(const struct many_result_set *set, const struct many_run_group *group,
                    struct many_summary *summary_out);

/* Computes the percentage of copies that arrived within each bucket's bound, as the median over the runs with their
 * 5th and 95th percentile. Returns false if no run has a histogram. */
bool many_compute_percentile_band(const struct many_result_set *set,
                                  const struct many_run_group *group,
                                  struct many_interval band_out[SIM_LAG_MERGED_BUCKET_COUNT]);

#endif
