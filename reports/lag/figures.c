#include "reports/lag/figures.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

static const double shares[MANY_QUANTILES] = {0.5, 0.9, 0.99, 1};

/* ---- Over all copies --------------------------------------------------------------------------- */

/* The slots of a group bucket by bucket, and how many copies each run has. */
struct pool {
    const struct many_group *group; /* borrowed */
    size_t *order;                  /* owned; places of slots, by bucket */
    double *sizes;    /* owned; by number of the run: copies, those that are missing too */
    double *arrived;  /* owned; likewise: up to the present bucket */
    size_t run_count; /* with copies */
};

static void pool_clear(struct pool *pool)
{
    free(pool->order);
    free(pool->sizes);
    free(pool->arrived);
}

static void order_slots(struct pool *pool)
{
    size_t starts[MANY_BUCKETS + 1] = {0};
    const struct many_group *group = pool->group;
    for (size_t i = 0; i < group->slot_count; i++) {
        starts[group->slots[i].bucket + 1] += 1;
    }
    for (size_t i = 0; i < MANY_BUCKETS; i++) {
        starts[i + 1] += starts[i];
    }
    for (size_t i = 0; i < group->slot_count; i++) {
        pool->order[starts[group->slots[i].bucket]++] = i;
    }
}

static bool pool_make(struct pool *pool, const struct many_set *set, const struct many_group *group)
{
    *pool = (struct pool){.group = group,
                          .order = calloc(group->slot_count + 1, sizeof *pool->order),
                          .sizes = calloc(group->number_end + 1, sizeof *pool->sizes),
                          .arrived = calloc(group->number_end + 1, sizeof *pool->arrived)};
    if (pool->order == NULL || pool->sizes == NULL || pool->arrived == NULL) {
        return false;
    }
    order_slots(pool);
    for (size_t i = 0; i < group->slot_count; i++) {
        pool->sizes[group->slots[i].run] += (double)group->slots[i].count;
    }
    for (size_t i = 0; i < group->run_count; i++) {
        const struct many_run *run = &set->runs[group->first_run + i];
        if (run->is_distributed) {
            pool->sizes[run->number] += run->values[SIM_MEASURE_MISSING];
            pool->run_count += pool->sizes[run->number] > 0;
        }
    }
    return true;
}

/* The first bound within which so many copies arrived; infinity: they did not. */
static double bound_of(const struct pool *pool, double count)
{
    double sum = 0;
    for (size_t i = 0; i < pool->group->slot_count; i++) {
        sum += (double)pool->group->slots[pool->order[i]].count;
        if (sum >= count - 1e-6) {
            return many_bound_s(pool->group->slots[pool->order[i]].bucket);
        }
    }
    return INFINITY;
}

/* How far off the share of copies within a bound may be that other runs would have (Woodruff): by how much the runs at hand
 * differ in it. */
static double share_error(struct pool *pool, double bound_s, double share, double copies)
{
    const struct many_group *group = pool->group;
    double sum = 0, squares = 0, n = (double)pool->run_count;
    memset(pool->arrived, 0, (group->number_end + 1) * sizeof *pool->arrived);
    for (size_t i = 0; i < group->slot_count; i++) {
        const struct many_slot *slot = &group->slots[i];
        pool->arrived[slot->run] += many_bound_s(slot->bucket) <= bound_s ? (double)slot->count : 0;
    }
    for (size_t i = 0; i < group->number_end; i++) {
        double more = pool->arrived[i] - share * pool->sizes[i];
        sum += more;
        squares += more * more;
    }
    return many_student(pool->run_count) * sqrt(fmax(0, squares - sum * sum / n) * n / (n - 1)) /
           copies;
}

static struct many_interval pool_quantile(struct pool *pool, double share)
{
    double copies = 0;
    for (size_t i = 0; i < pool->group->number_end; i++) {
        copies += pool->sizes[i];
    }
    struct many_interval quantile = {bound_of(pool, share * copies), NAN, NAN};
    if (pool->run_count >= MANY_SEEDS_MIN) {
        double error = share_error(pool, quantile.value, share, copies);
        quantile.low = bound_of(pool, fmax(0, share - error) * copies);
        quantile.high = share + error < 1 ? bound_of(pool, (share + error) * copies) : NAN;
    }
    return quantile;
}

/* A bound may lie a little above the greatest lag that is within it. */
static struct many_interval clip(struct many_interval interval, double most_s)
{
    interval.low = interval.low > most_s ? most_s : interval.low;
    interval.value = interval.value > most_s ? most_s : interval.value;
    interval.high = interval.high > most_s ? most_s : interval.high;
    return interval;
}

static int pool_all(const struct many_set *set, struct many_figures *figures)
{
    struct pool pool;
    int status = pool_make(&pool, set, figures->group) ? MANY_OK : MANY_ERR_NOMEM;
    if (status == MANY_OK && pool.run_count > 1) {
        figures->is_distributed = true;
        for (int i = 0; i < MANY_QUANTILES - 1; i++) {
            figures->lag[i] =
                clip(pool_quantile(&pool, shares[i]), figures->worst->values[SIM_MEASURE_LAG_MAX]);
        }
    }
    pool_clear(&pool);
    return status;
}

/* ---- Of runs ----------------------------------------------------------------------------------- */

/* Of what is known. */
static struct many_interval median_of(const struct many_set *set, const struct many_group *group,
                                      enum sim_measure what, double *values)
{
    size_t count = 0;
    for (size_t i = 0; i < group->run_count; i++) {
        double value = set->runs[group->first_run + i].values[what];
        if (!isnan(value)) {
            values[count++] = value;
        }
    }
    many_sort(values, count);
    return count == 0 ? (struct many_interval){NAN, NAN, NAN} : many_median(values, count);
}

static bool is_worse(const struct many_run *run, const struct many_run *than)
{
    for (int i = MANY_QUANTILES - 1; i >= 0; i--) {
        double left = run->values[i], right = than->values[i];
        if (isnan(right) || left != right) {
            return !isnan(left) && (isnan(right) || left > right);
        }
    }
    return false;
}

static void find_worst(const struct many_set *set, struct many_figures *figures)
{
    const struct many_group *group = figures->group;
    for (size_t i = 0; i < group->run_count; i++) {
        const struct many_run *run = &set->runs[group->first_run + i];
        figures->copies += run->copies;
        figures->missing += isnan(run->values[SIM_MEASURE_MISSING])
                                ? 0
                                : (uint64_t)run->values[SIM_MEASURE_MISSING];
        if (figures->worst == NULL || is_worse(run, figures->worst)) {
            figures->worst = run;
        }
    }
}

static void count_runs(const struct many_set *set, struct many_figures *figures)
{
    for (size_t i = 0; i < figures->group->run_count; i++) {
        const struct many_run *run = &set->runs[figures->group->first_run + i];
        double lost = run->values[SIM_MEASURE_LOST];
        figures->watched_runs += run->is_watched;
        figures->behind_runs += run->is_behind;
        if (lost > 0) {
            const struct many_run *most = figures->most_lost;
            figures->lost_runs += 1;
            figures->lost_files += (uint64_t)lost;
            figures->most_lost = most == NULL || lost > most->values[SIM_MEASURE_LOST] ? run : most;
        }
        if (run->is_failed) {
            figures->failed_runs += 1;
            figures->first_failed = figures->first_failed != NULL ? figures->first_failed : run;
        }
    }
}

/* ---- Of nodes ---------------------------------------------------------------------------------- */

static void sum_nodes(struct many_figures *figures)
{
    const struct many_group *group = figures->group;
    figures->ready_stalest_s = figures->stalest_s = NAN;
    for (size_t i = 0; i < group->node_count; i++) {
        const struct many_node *node = &group->nodes[i];
        figures->outdated += node->ends[MANY_SUPERSEDED] + node->ends[MANY_DELETED];
        figures->ready_stalest_s = fmax(figures->ready_stalest_s, node->ready_stalest_s);
        figures->stalest_s = fmax(figures->stalest_s, node->stalest_s);
        for (int stage = 0; stage < MANY_STAGE_COUNT; stage++) {
            figures->stages_s[stage] += node->stages_s[stage];
            figures->stage_sum_s += node->stages_s[stage];
        }
    }
}

static double refill_p99(const struct many_group *group)
{
    uint64_t count = group->refill_missing, seen = 0;
    for (size_t i = 0; i < MANY_BUCKETS; i++) {
        count += group->refills[i];
    }
    for (size_t i = 0; i < MANY_BUCKETS; i++) {
        seen += group->refills[i];
        if (seen > 0 && (double)seen >= 0.99 * (double)count) {
            return many_bound_s(i);
        }
    }
    return count > 0 ? INFINITY : NAN;
}

int many_figures_make(const struct many_set *set, const struct many_group *group,
                      struct many_figures *figures_out)
{
    double *values = calloc(group->run_count + 1, sizeof *values);
    *figures_out = (struct many_figures){.group = group};
    if (values == NULL) {
        return MANY_ERR_NOMEM;
    }
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        figures_out->median[i] = median_of(set, group, (enum sim_measure)i, values);
    }
    free(values);
    memcpy(figures_out->lag, figures_out->median, sizeof figures_out->lag);
    find_worst(set, figures_out);
    count_runs(set, figures_out);
    sum_nodes(figures_out);
    figures_out->refill_p99 = refill_p99(group);
    int status = pool_all(set, figures_out);
    double worst_s =
        figures_out->worst != NULL ? figures_out->worst->values[SIM_MEASURE_LAG_MAX] : NAN;
    figures_out->lag[SIM_MEASURE_LAG_MAX] = (struct many_interval){worst_s, NAN, NAN};
    return status;
}

bool many_figures_band(const struct many_set *set, const struct many_group *group, double *low,
                       double *median, double *high)
{
    struct pool pool;
    double *parts = calloc(group->number_end + 1, sizeof *parts);
    bool is_made = pool_make(&pool, set, group) && parts != NULL && pool.run_count > 0;
    for (size_t bucket = 0, at = 0; is_made && bucket < MANY_BUCKETS; bucket++) {
        size_t count = 0, first = at;
        for (; at < group->slot_count && group->slots[pool.order[at]].bucket == bucket; at++) {
            const struct many_slot *slot = &group->slots[pool.order[at]];
            pool.arrived[slot->run] += (double)slot->count;
        }
        if (at == first && bucket > 0) {
            low[bucket] = low[bucket - 1];
            median[bucket] = median[bucket - 1];
            high[bucket] = high[bucket - 1];
            continue;
        }
        for (size_t i = 0; i < group->number_end; i++) {
            if (pool.sizes[i] > 0) {
                parts[count++] = 100 * pool.arrived[i] / pool.sizes[i];
            }
        }
        many_sort(parts, count);
        low[bucket] = parts[many_rank(count, 0.05)];
        median[bucket] = parts[many_rank(count, 0.5)];
        high[bucket] = parts[many_rank(count, 0.95)];
    }
    pool_clear(&pool);
    free(parts);
    return is_made;
}
