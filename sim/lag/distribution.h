/* Sorts durations, and describes them by counts, quantiles and histograms. The reports of lag (report.c) and of
 * `visible` (visible.c) share these functions, so their JSON has one shape. */
#ifndef REPLISIM_SIM_LAG_DISTRIBUTION_H
#define REPLISIM_SIM_LAG_DISTRIBUTION_H

#include <math.h>

#include "sim/base/json_value.h"
#include "sim/lag/copies_internal.h"

/* A duration. It has no padding, because a report sorts one for each copy when the run's memory is at its peak. */
struct __attribute__((packed)) lag_entry {
    rp_time_ns lag_ns; /* RP_TIME_NEVER if it is infinite or unknown */
    bool is_lower_bound;
};

static inline double lag_seconds(rp_time_ns span_ns)
{
    return span_ns == RP_TIME_NEVER ? INFINITY : (double)span_ns / 1e9;
}

/* Converts a time to seconds since the scenario began. */
static inline double lag_scenario_time_s(const struct sim_lag_copies *copies, rp_time_ns time_ns)
{
    return time_ns >= copies->zero_ns ? lag_seconds(time_ns - copies->zero_ns)
                                      : -lag_seconds(copies->zero_ns - time_ns);
}

json_t *lag_view_json(struct rp_view view);
/* Returns another reference to the list, or an empty list for NULL. */
json_t *lag_share_list(json_t *list);

/* Sorts by duration, stably and in linear time. Takes ownership of `members` and returns the sorted array. */
struct lag_entry *lag_sort(struct lag_entry *members, size_t count);

/* Sets the quantiles in `sums`, whose outcomes are counted. Here and below, the members are in order of lag. */
void lag_find_quantiles(struct sim_lag_statistics *sums, const struct lag_entry *members);

/* These functions add members to a JSON object. */
void lag_set_outcomes(json_t *object, const struct sim_lag_statistics *sums);
void lag_set_quantiles(json_t *object, const struct sim_lag_statistics *sums);
void lag_set_totals(json_t *object, const struct sim_lag_statistics *sums);
/* Counts the finite durations in a histogram, which uses every `step`-th bucket bound of lag_format.h. The last of
 * `bucket_max` buckets also holds all longer ones. Empty buckets are not listed. */
void lag_set_buckets(json_t *object, const struct lag_entry *members, size_t count, size_t step,
                     size_t bucket_max);
/* Returns an object with the totals and the outcomes, such as `lag_seconds`. */
json_t *lag_summary_json(const struct sim_lag_statistics *sums);

#endif
