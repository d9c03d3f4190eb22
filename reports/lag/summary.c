#include "reports/lag/summary.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/many_internal.h"

static const double shares[MANY_QUANTILES] = {0.5, 0.9, 0.99, 1};

/* ---- Over all copies --------------------------------------------------------------------------- */

/* The histograms of all runs of a group. */
struct pooled_histograms {
    const struct many_run_group *group; /* borrowed */
    /* Owned; indices into group->bins, sorted by histogram bucket. */
    size_t *order;
    /* Owned; each run's number of copies, including missing ones. */
    double *sizes;
    /* Owned; each run's number of copies in the buckets summed so far. */
    double *arrived;
    size_t run_count; /* Counts the runs that have copies. */
};

static void pooled_histograms_clear(struct pooled_histograms *pool)
{
    free(pool->order);
    free(pool->sizes);
    free(pool->arrived);
}

static void sort_bins_by_bucket(struct pooled_histograms *pool)
{
    size_t starts[SIM_LAG_MERGED_BUCKET_COUNT + 1] = {0};
    const struct many_run_group *group = pool->group;
    for (size_t i = 0; i < group->bin_count; i++) {
        starts[group->bins[i].bucket + 1] += 1;
    }
    for (size_t i = 0; i < SIM_LAG_MERGED_BUCKET_COUNT; i++) {
        starts[i + 1] += starts[i];
    }
    for (size_t i = 0; i < group->bin_count; i++) {
        pool->order[starts[group->bins[i].bucket]++] = i;
    }
}

static void pooled_histograms_init(struct pooled_histograms *pool,
                                   const struct many_result_set *set,
                                   const struct many_run_group *group)
{
    *pool = (struct pooled_histograms){
        .group = group,
        .order = sim_calloc(group->bin_count + 1, sizeof *pool->order),
        .sizes = sim_calloc(group->number_end + 1, sizeof *pool->sizes),
        .arrived = sim_calloc(group->number_end + 1, sizeof *pool->arrived)};
    sort_bins_by_bucket(pool);
    for (size_t i = 0; i < group->bin_count; i++) {
        pool->sizes[group->bins[i].run] += (double)group->bins[i].count;
    }
    for (size_t i = 0; i < group->run_count; i++) {
        const struct many_run *run = &set->runs[group->first_run + i];
        if (run->is_distributed) {
            pool->sizes[run->number] += run->values[SIM_MEASURE_MISSING];
            pool->run_count += pool->sizes[run->number] > 0;
        }
    }
}

/* Returns the lag within which `count` copies arrived, rounded up to a bucket bound, or infinity if fewer arrived. */
static double lag_bound_for_copy_count(const struct pooled_histograms *pool, double count)
{
    double sum = 0;
    for (size_t i = 0; i < pool->group->bin_count; i++) {
        sum += (double)pool->group->bins[pool->order[i]].count;
        if (sum >= count - 1e-6) {
            return sim_lag_merged_bound_s(pool->group->bins[pool->order[i]].bucket);
        }
    }
    return INFINITY;
}

/* Returns the margin of error for the share of copies within a bound, from its variance between runs (Woodruff's
 * method). */
static double share_margin_of_error(struct pooled_histograms *pool, double bound_s, double share,
                                    double copies)
{
    const struct many_run_group *group = pool->group;
    double sum = 0, squares = 0, n = (double)pool->run_count;
    memset(pool->arrived, 0, (group->number_end + 1) * sizeof *pool->arrived);
    for (size_t i = 0; i < group->bin_count; i++) {
        const struct many_histogram_bin *bin = &group->bins[i];
        pool->arrived[bin->run] +=
            sim_lag_merged_bound_s(bin->bucket) <= bound_s ? (double)bin->count : 0;
    }
    for (size_t i = 0; i < group->number_end; i++) {
        double more = pool->arrived[i] - share * pool->sizes[i];
        sum += more;
        squares += more * more;
    }
    return many_student_t_95(pool->run_count) *
           sqrt(fmax(0, squares - sum * sum / n) * n / (n - 1)) / copies;
}

static struct many_interval pooled_lag_quantile(struct pooled_histograms *pool, double share)
{
    double copies = 0;
    for (size_t i = 0; i < pool->group->number_end; i++) {
        copies += pool->sizes[i];
    }
    struct many_interval quantile = {lag_bound_for_copy_count(pool, share * copies), NAN, NAN};
    if (pool->run_count >= MANY_SEEDS_MIN) {
        double error = share_margin_of_error(pool, quantile.value, share, copies);
        quantile.low = lag_bound_for_copy_count(pool, fmax(0, share - error) * copies);
        quantile.high =
            share + error < 1 ? lag_bound_for_copy_count(pool, (share + error) * copies) : NAN;
    }
    return quantile;
}

/* Caps an interval at the greatest lag, which a bucket's bound may exceed. */
static struct many_interval cap_interval_at_max_lag(struct many_interval interval, double most_s)
{
    interval.low = interval.low > most_s ? most_s : interval.low;
    interval.value = interval.value > most_s ? most_s : interval.value;
    interval.high = interval.high > most_s ? most_s : interval.high;
    return interval;
}

static void compute_pooled_quantiles(const struct many_result_set *set,
                                     struct many_summary *summary)
{
    struct pooled_histograms pool;
    pooled_histograms_init(&pool, set, summary->group);
    if (pool.run_count > 1) {
        summary->is_distributed = true;
        for (int i = 0; i < MANY_QUANTILES - 1; i++) {
            summary->lag[i] = cap_interval_at_max_lag(pooled_lag_quantile(&pool, shares[i]),
                                                      summary->worst->values[SIM_MEASURE_LAG_MAX]);
        }
    }
    pooled_histograms_clear(&pool);
}

/* ---- Over runs --------------------------------------------------------------------------------- */

/* Returns the median of a metric over the group's runs. Unknown values are ignored. */
static struct many_interval metric_median_over_runs(const struct many_result_set *set,
                                                    const struct many_run_group *group,
                                                    enum sim_measure measure, double *values)
{
    const size_t count = many_collect_metric_values(set, group, measure, values);
    many_sort_ascending(values, count);
    return count == 0 ? (struct many_interval){NAN, NAN, NAN} : many_median(values, count);
}

static struct many_interval metric_range_over_runs(const struct many_result_set *set,
                                                   const struct many_summary *summary, int measure)
{
    struct many_interval range = {summary->median[measure].value, NAN, NAN};
    for (size_t i = 0; i < summary->group->run_count; i++) {
        double value = set->runs[summary->group->first_run + i].values[measure];
        range.low = fmin(range.low, value); /* fmin and fmax ignore NAN. */
        range.high = fmax(range.high, value);
    }
    return range;
}

static bool has_worse_lag(const struct many_run *run, const struct many_run *than)
{
    for (int i = MANY_QUANTILES - 1; i >= 0; i--) {
        double left = run->values[i], right = than->values[i];
        if (isnan(right) || left != right) {
            return !isnan(left) && (isnan(right) || left > right);
        }
    }
    return false;
}

static void sum_copies_and_find_worst_run(const struct many_result_set *set,
                                          struct many_summary *summary)
{
    const struct many_run_group *group = summary->group;
    for (size_t i = 0; i < group->run_count; i++) {
        const struct many_run *run = &set->runs[group->first_run + i];
        summary->copies += run->copies;
        summary->missing += isnan(run->values[SIM_MEASURE_MISSING])
                                ? 0
                                : (uint64_t)run->values[SIM_MEASURE_MISSING];
        if (summary->worst == NULL || has_worse_lag(run, summary->worst)) {
            summary->worst = run;
        }
    }
}

static void count_runs_by_outcome(const struct many_result_set *set, struct many_summary *summary)
{
    for (size_t i = 0; i < summary->group->run_count; i++) {
        const struct many_run *run = &set->runs[summary->group->first_run + i];
        double lost = run->values[SIM_MEASURE_LOST];
        summary->watched_runs += run->is_watched;
        summary->behind_runs += run->is_behind;
        if (lost > 0) {
            const struct many_run *most = summary->most_lost;
            summary->lost_runs += 1;
            summary->lost_files += (uint64_t)lost;
            summary->most_lost = most == NULL || lost > most->values[SIM_MEASURE_LOST] ? run : most;
        }
        if (run->is_failed) {
            summary->failed_runs += 1;
            summary->first_failed = summary->first_failed != NULL ? summary->first_failed : run;
        }
    }
}

/* ---- Over nodes -------------------------------------------------------------------------------- */

static void sum_node_metrics(struct many_summary *summary)
{
    const struct many_run_group *group = summary->group;
    summary->ready_stalest_s = NAN;
    for (size_t i = 0; i < group->node_count; i++) {
        const struct many_node_totals *node = &group->nodes[i];
        summary->outdated += node->ends[SIM_LAG_SUPERSEDED] + node->ends[SIM_LAG_DELETED];
        summary->ready_stalest_s = fmax(summary->ready_stalest_s, node->ready_stalest_s);

        for (int stage = 0; stage < SIM_LAG_STAGE_COUNT; stage++) {
            summary->stages_s[stage] += node->stages_s[stage];
            summary->stage_sum_s += node->stages_s[stage];
        }
    }
}

static double refill_p99(const struct many_run_group *group)
{
    uint64_t count = group->refill_missing, seen = 0;
    for (size_t i = 0; i < SIM_LAG_MERGED_BUCKET_COUNT; i++) {
        count += group->refills[i];
    }
    for (size_t i = 0; i < SIM_LAG_MERGED_BUCKET_COUNT; i++) {
        seen += group->refills[i];
        if (seen > 0 && (double)seen >= 0.99 * (double)count) {
            return sim_lag_merged_bound_s(i);
        }
    }
    return count > 0 ? INFINITY : NAN;
}

void many_summarize(const struct many_result_set *set, const struct many_run_group *group,
                    struct many_summary *summary_out)
{
    double *values = sim_calloc(group->run_count + 1, sizeof *values);
    *summary_out = (struct many_summary){.group = group};
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        summary_out->median[i] = metric_median_over_runs(set, group, (enum sim_measure)i, values);
    }
    free(values);
    for (int i = 0; i < MANY_QUANTILES; i++) {
        summary_out->range[i] = metric_range_over_runs(set, summary_out, i);
    }
    memcpy(summary_out->lag, summary_out->median, sizeof summary_out->lag);
    sum_copies_and_find_worst_run(set, summary_out);
    count_runs_by_outcome(set, summary_out);
    sum_node_metrics(summary_out);
    summary_out->refill_p99 = refill_p99(group);
    compute_pooled_quantiles(set, summary_out);
    double worst_s =
        summary_out->worst != NULL ? summary_out->worst->values[SIM_MEASURE_LAG_MAX] : NAN;
    summary_out->lag[SIM_MEASURE_LAG_MAX] = (struct many_interval){worst_s, NAN, NAN};
}

bool many_compute_percentile_band(const struct many_result_set *set,
                                  const struct many_run_group *group,
                                  struct many_interval band_out[SIM_LAG_MERGED_BUCKET_COUNT])
{
    struct pooled_histograms pool;
    double *percents = sim_calloc(group->number_end + 1, sizeof *percents);
    pooled_histograms_init(&pool, set, group);
    const bool is_made = pool.run_count > 0;
    for (size_t bucket = 0, at = 0; is_made && bucket < SIM_LAG_MERGED_BUCKET_COUNT; bucket++) {
        size_t count = 0, first = at;
        for (; at < group->bin_count && group->bins[pool.order[at]].bucket == bucket; at++) {
            const struct many_histogram_bin *bin = &group->bins[pool.order[at]];
            pool.arrived[bin->run] += (double)bin->count;
        }
        if (at == first && bucket > 0) {
            band_out[bucket] = band_out[bucket - 1];
            continue;
        }
        for (size_t i = 0; i < group->number_end; i++) {
            if (pool.sizes[i] > 0) {
                percents[count++] = 100 * pool.arrived[i] / pool.sizes[i];
            }
        }
        many_sort_ascending(percents, count);
        band_out[bucket] = (struct many_interval){percents[many_quantile_index(count, 0.5)],
                                                  percents[many_quantile_index(count, 0.05)],
                                                  percents[many_quantile_index(count, 0.95)]};
    }
    pooled_histograms_clear(&pool);
    free(percents);
    return is_made;
}
