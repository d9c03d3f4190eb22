#include "sim/lag/distribution.h"

#include <float.h>
#include <stdlib.h>

#include "sim/base/memory.h"

json_t *lag_view_json(struct rp_view view)
{
    char *text = sim_copy_view(view);
    json_t *json = sim_json_text(text);
    free(text);
    return json;
}

/* ---- Sorting ---------------------------------------------------------------------------------- */

/* One pass of the radix sort: sorts stably by the duration's byte at bit offset `shift`. */
static void radix_sort_pass(const struct lag_entry *from, size_t count, unsigned shift,
                            struct lag_entry *to)
{
    size_t places[UINT8_MAX + 2] = {0};
    for (size_t row = 0; row < count; row += 1) {
        places[(uint8_t)(from[row].lag_ns >> shift) + 1] += 1;
    }
    for (size_t byte = 1; byte <= UINT8_MAX; byte += 1) {
        places[byte] += places[byte - 1];
    }
    for (size_t row = 0; row < count; row += 1) {
        to[places[(uint8_t)(from[row].lag_ns >> shift)]++] = from[row];
    }
}

struct lag_entry *lag_sort(struct lag_entry *members, size_t count)
{
    struct lag_entry *spare = sim_calloc(count + 1, sizeof *spare);
    uint64_t differing = 0;
    for (size_t row = 0; row < count; row += 1) {
        differing |= members[row].lag_ns ^ members[0].lag_ns;
    }
    for (unsigned shift = 0; shift < 64; shift += 8) {
        if ((uint8_t)(differing >> shift) != 0) {
            struct lag_entry *from = members;
            radix_sort_pass(from, count, shift, spare);
            members = spare;
            spare = from;
        }
    }
    free(spare);
    return members;
}

/* ---- Statistics of copies that are sorted by lag ------------------------------------------------ */

uint64_t sim_lag_count(const struct sim_lag_statistics *sums)
{
    uint64_t count = 0;
    for (size_t end = 0; end < SIM_LAG_END_COUNT; end += 1) {
        count += sums->ends[end];
    }
    return count;
}

/* A file copy has no lag if its version was superseded or deleted, or its node was stopped for good, because its
 * arrival time is then unknown. */
static uint64_t count_with_lag(const struct sim_lag_statistics *sums)
{
    return sums->ends[SIM_LAG_ARRIVED] + sums->ends[SIM_LAG_AFTER_STORY] +
           sums->ends[SIM_LAG_MISSING];
}

/* Returns the nearest-rank quantile of the first `count` lags, or NAN if there are none. */
static double quantile(const struct lag_entry *members, uint64_t count, unsigned percent)
{
    return count == 0 ? NAN : lag_seconds(members[(count * percent + 99) / 100 - 1].lag_ns);
}

/* Returns that quantile as if the lags that are lower bounds were infinite. */
static double ceiling(const struct lag_entry *members, uint64_t count, unsigned percent)
{
    uint64_t rank = (count * percent + 99) / 100;
    for (uint64_t row = 0; row < count; row += 1) {
        if (!members[row].is_lower_bound && --rank == 0) {
            return lag_seconds(members[row].lag_ns);
        }
    }
    return INFINITY;
}

void lag_find_quantiles(struct sim_lag_statistics *sums, const struct lag_entry *members)
{
    sums->p50_s = quantile(members, count_with_lag(sums), 50);
    sums->p90_s = quantile(members, count_with_lag(sums), 90);
    sums->p99_s = quantile(members, count_with_lag(sums), 99);
    sums->max_s = quantile(members, count_with_lag(sums), 100);
    static const unsigned PERCENTS[] = {50, 90, 99, 100};
    for (size_t row = 0; row < sizeof PERCENTS / sizeof PERCENTS[0]; row += 1) {
        sums->ceilings_s[row] = ceiling(members, count_with_lag(sums), PERCENTS[row]);
    }
}

void lag_set_outcomes(json_t *object, const struct sim_lag_statistics *sums)
{
    for (size_t end = 0; end < SIM_LAG_END_COUNT; end += 1) {
        json_object_set_new(object, sim_lag_end_keys[end], sim_json_count(sums->ends[end]));
    }
}

/* Quantiles are null when no copy has a lag, because 0 would claim instant replication. */
void lag_set_quantiles(json_t *object, const struct sim_lag_statistics *sums)
{
    bool is_known = count_with_lag(sums) != 0;
    json_object_set_new(object, "p50", is_known ? sim_json_real(sums->p50_s) : json_null());
    json_object_set_new(object, "p90", is_known ? sim_json_real(sums->p90_s) : json_null());
    json_object_set_new(object, "p99", is_known ? sim_json_real(sums->p99_s) : json_null());
    json_object_set_new(object, "max", is_known ? sim_json_real(sums->max_s) : json_null());
}

/* The JSON key `unbounded` is an older name for `missing`, the count of file copies that never arrived. */
void lag_set_totals(json_t *object, const struct sim_lag_statistics *sums)
{
    json_object_set_new(object, "count", sim_json_count(sim_lag_count(sums)));
    json_object_set_new(object, "unbounded", sim_json_count(sums->ends[SIM_LAG_MISSING]));
    lag_set_quantiles(object, sums);
}

void lag_set_buckets(json_t *object, const struct lag_entry *members, size_t count, size_t step,
                     size_t bucket_max)
{
    json_t *list = json_array();
    const size_t octave = SIM_LAG_BUCKETS_PER_OCTAVE / step;
    size_t bucket = 0;
    while (count > 0 && members[0].lag_ns != RP_TIME_NEVER && bucket + octave < bucket_max &&
           sim_lag_bucket_upper_bound_s((bucket + octave) * step) <
               lag_seconds(members[0].lag_ns)) {
        bucket += octave; /* The octaves below the shortest lag are empty. */
    }
    for (size_t row = 0; row < count && members[row].lag_ns != RP_TIME_NEVER; bucket += 1) {
        const double bound_s = sim_lag_bucket_upper_bound_s(bucket * step);
        const double limit_s = bucket + 1 == bucket_max ? DBL_MAX : bound_s;
        const size_t first = row;
        while (row < count && lag_seconds(members[row].lag_ns) <= limit_s) {
            row += 1;
        }
        if (row > first) {
            json_array_append_new(list, json_pack("[fI]", bound_s, (json_int_t)(row - first)));
        }
    }
    json_object_set_new(object, "buckets", list);
}

json_t *lag_summary_json(const struct sim_lag_statistics *sums)
{
    json_t *object = json_object();
    lag_set_totals(object, sums);
    lag_set_outcomes(object, sums);
    return object;
}

json_t *lag_share_list(json_t *list)
{
    return list != NULL ? json_incref(list) : json_array();
}
