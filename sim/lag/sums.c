#include <float.h>
#include <math.h>
#include <stdlib.h>

#include "sim/lag/copies_internal.h"

/* Computes counts, quantiles and histograms: of all copies, and of each node's copies in each window. */

/* ---- Sorting ---------------------------------------------------------------------------------- */

/* A finished file copy and its sort key. */
struct copy_sort_entry {
    uint64_t key;
    const struct lag_ended_copy *ended;
};

/* One pass of the radix sort: sorts stably by the key's byte at bit offset `shift`. */
static void radix_sort_pass(const struct copy_sort_entry *from, size_t count, unsigned shift,
                            struct copy_sort_entry *to)
{
    size_t places[UINT8_MAX + 2] = {0};
    for (size_t row = 0; row < count; row += 1) {
        places[(uint8_t)(from[row].key >> shift) + 1] += 1;
    }
    for (size_t byte = 1; byte <= UINT8_MAX; byte += 1) {
        places[byte] += places[byte - 1];
    }
    for (size_t row = 0; row < count; row += 1) {
        to[places[(uint8_t)(from[row].key >> shift)]++] = from[row];
    }
}

/* Sorts stably and in linear time. Takes ownership of `members` and returns the sorted array. */
static struct copy_sort_entry *radix_sort(struct copy_sort_entry *members, size_t count)
{
    struct copy_sort_entry *spare = sim_calloc(count + 1, sizeof *spare);
    uint64_t differing = 0;
    for (size_t row = 0; row < count; row += 1) {
        differing |= members[row].key ^ members[0].key;
    }
    for (unsigned shift = 0; shift < 64; shift += 8) {
        if ((uint8_t)(differing >> shift) != 0) {
            struct copy_sort_entry *from = members;
            radix_sort_pass(from, count, shift, spare);
            members = spare;
            spare = from;
        }
    }
    free(spare);
    return members;
}

static struct copy_sort_entry *ended_copies_by_lag(const struct sim_lag_copies *copies)
{
    struct copy_sort_entry *members = sim_calloc(copies->ended.count + 1, sizeof *members);
    for (size_t row = 0; row < copies->ended.count; row += 1) {
        members[row] =
            (struct copy_sort_entry){copies->ended.items[row].lag_ns, &copies->ended.items[row]};
    }
    return radix_sort(members, copies->ended.count);
}

/* ---- Quantiles -------------------------------------------------------------------------------- */

static void fill_quantiles(const double *lags_s, size_t count, struct sim_lag_statistics *sums)
{
    sums->p50_s = sim_lag_quantile(lags_s, count, 50);
    sums->p90_s = sim_lag_quantile(lags_s, count, 90);
    sums->p99_s = sim_lag_quantile(lags_s, count, 99);
    sums->max_s = sim_lag_quantile(lags_s, count, 100);
}

/* A file copy has no lag if its version was superseded or deleted, or its node was stopped for good, because its
 * arrival time is then unknown. */
static bool has_lag(const struct lag_ended_copy *ended)
{
    return ended->end == SIM_LAG_ARRIVED || ended->end == SIM_LAG_AFTER_STORY ||
           ended->end == SIM_LAG_MISSING;
}

/* ---- Buckets ---------------------------------------------------------------------------------- */

/* A histogram's resolution: it uses every `step`-th bucket bound of lag_format.h. Its last bucket also holds all longer
 * lags. */
struct histogram_scale {
    size_t step, bucket_count;
};
#define BUCKET_COUNT_MAX 2048 /* enough buckets for lags beyond 2^64 ns */
static const struct histogram_scale fine_scale = {1, BUCKET_COUNT_MAX};
static const struct histogram_scale coarse_scale = {SIM_LAG_COARSE_STEP,
                                                    SIM_LAG_COARSE_BUCKET_COUNT};

/* Counts lags per bucket. `lags_s` must be sorted ascending; infinite lags come last and are not counted. */
static void fill_histogram_buckets(const double *lags_s, size_t count, struct histogram_scale scale,
                                   struct sim_lag_report *report,
                                   struct sim_lag_node_window_stats *part)
{
    struct sim_lag_bucket buckets[BUCKET_COUNT_MAX];
    size_t row = 0;
    for (size_t bucket = 0; row < count && isfinite(lags_s[row]); bucket += 1) {
        RP_ASSERT(bucket < scale.bucket_count);
        double bound_s = sim_lag_bucket_upper_bound_s(bucket * scale.step);
        double limit_s = bucket + 1 == scale.bucket_count ? DBL_MAX : bound_s;
        size_t first = row;
        while (row < count && lags_s[row] <= limit_s) {
            row += 1;
        }
        if (row > first) {
            buckets[part->bucket_count++] = (struct sim_lag_bucket){bound_s, row - first};
        }
    }
    part->buckets = sim_lag_report_alloc_rows(report, part->bucket_count, sizeof buckets[0]);
    memcpy(part->buckets, buckets, part->bucket_count * sizeof buckets[0]);
}

/* ---- All copies ------------------------------------------------------------------------------- */

static void summarize_all_copies(const struct copy_sort_entry *by_lag, size_t ended_count,
                                 double *lags_s, struct sim_lag_statistics *all)
{
    size_t count = 0;
    for (size_t row = 0; row < ended_count; row += 1) {
        const struct lag_ended_copy *ended = by_lag[row].ended;
        if (ended->kind != SIM_LAG_REFILL) {
            all->ends[ended->end] += 1;
            lags_s[count] = lag_seconds(ended->lag_ns);
            count += has_lag(ended);
        }
    }
    fill_quantiles(lags_s, count, all);
}

/* ---- Parts ------------------------------------------------------------------------------------ */

/* Builds a sort key that orders copies as the report lists them: by window, node and kind. */
static struct copy_sort_entry make_sort_entry(size_t window, const struct lag_ended_copy *ended)
{
    return (struct copy_sort_entry){
        (uint64_t)window << 40 | (uint64_t)ended->node->rank << 8 | ended->kind, ended};
}

static size_t sort_entry_window(const struct copy_sort_entry *member)
{
    return (size_t)(member->key >> 40);
}

/* Lists each file copy once for the whole scenario and once for its named time window, sorted by window, node, kind and
 * then lag. */
static struct copy_sort_entry *copies_by_window_and_node(const struct sim_lag_copies *copies,
                                                         const struct copy_sort_entry *by_lag,
                                                         size_t *count_out)
{
    struct copy_sort_entry *members = sim_calloc(copies->ended.count * 2 + 1, sizeof *members);
    size_t count = 0;
    RP_ASSERT(copies->windows.count <= UINT64_MAX >> 40);
    for (size_t row = 0; row < copies->ended.count; row += 1) {
        const struct lag_ended_copy *ended = by_lag[row].ended;
        size_t window = lag_window_index_at(copies, ended->from_ns);
        members[count++] = make_sort_entry(0, ended);
        if (window != 0) {
            members[count++] = make_sort_entry(window, ended);
        }
    }
    *count_out = count;
    return radix_sort(members, count);
}

static void append_group_statistics(const struct copy_sort_entry *members, size_t count,
                                    double *lags_s, struct histogram_scale scale,
                                    struct sim_lag_report *report)
{
    struct sim_lag_node_window_stats *part = &report->parts[report->part_count++];
    size_t lag_count = 0;
    *part = (struct sim_lag_node_window_stats){
        .window = sort_entry_window(members),
        .node = sim_lag_report_copy_text(report, members[0].ended->node->label),
        .kind = (enum sim_lag_kind)members[0].ended->kind,
    };
    for (size_t row = 0; row < count; row += 1) {
        const struct lag_ended_copy *ended = members[row].ended;
        part->sums.ends[ended->end] += 1;
        lags_s[lag_count] = lag_seconds(ended->lag_ns);
        lag_count += has_lag(ended);
    }
    fill_quantiles(lags_s, lag_count, &part->sums);
    fill_histogram_buckets(lags_s, lag_count, scale, report, part);
}

static void summarize_copy_groups(const struct copy_sort_entry *members, size_t count,
                                  double *lags_s, struct histogram_scale scale,
                                  struct sim_lag_report *report)
{
    size_t part_count = 0;
    for (size_t row = 0; row < count; row += 1) {
        part_count += row == 0 || members[row - 1].key != members[row].key;
    }
    report->parts = sim_lag_report_alloc_rows(report, part_count, sizeof report->parts[0]);
    for (size_t first = 0; first < count;) {
        size_t last = first + 1;
        while (last < count && members[first].key == members[last].key) {
            last += 1;
        }
        append_group_statistics(members + first, last - first, lags_s, scale, report);
        first = last;
    }
}

/* ---- Stages ----------------------------------------------------------------------------------- */

/* Appends the total time per stage of the given copies, which belong to one node and one window. */
static void append_stage_totals(const struct copy_sort_entry *members, size_t count,
                                struct sim_lag_report *report)
{
    uint64_t copies[SIM_LAG_STAGE_COUNT] = {0};
    rp_time_ns sums_ns[SIM_LAG_STAGE_COUNT] = {0};
    for (size_t row = 0; row < count; row += 1) {
        const struct lag_ended_copy *ended = members[row].ended;
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && ended->kind != SIM_LAG_REFILL;
             stage += 1) {
            copies[stage] += ended->stages_ns[stage] != 0;
            sums_ns[stage] += ended->stages_ns[stage];
        }
    }
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        if (copies[stage] != 0) {
            report->stages[report->stage_count++] = (struct sim_lag_stage_sum){
                .window = sort_entry_window(members),
                .node = sim_lag_report_copy_text(report, members[0].ended->node->label),
                .stage = (enum sim_lag_stage)stage,
                .copies = copies[stage],
                .seconds = lag_seconds(sums_ns[stage]),
            };
        }
    }
}

/* Sums the time spent in each replication stage, per node and time window. Every (node, window) pair has a row in
 * report->parts, so there are at most part_count pairs. */
static void sum_stage_times(const struct copy_sort_entry *members, size_t count,
                            struct sim_lag_report *report)
{
    report->stages = sim_lag_report_alloc_rows(report, report->part_count * SIM_LAG_STAGE_COUNT,
                                               sizeof report->stages[0]);
    for (size_t first = 0; first < count;) {
        size_t last = first + 1;
        while (last < count && members[last].key >> 8 == members[first].key >> 8) {
            last += 1;
        }
        append_stage_totals(members + first, last - first, report);
        first = last;
    }
}

static int compare_by_label_and_lag(const void *left_pointer, const void *right_pointer)
{
    const struct lag_ended_copy *left = ((const struct copy_sort_entry *)left_pointer)->ended;
    const struct lag_ended_copy *right = ((const struct copy_sort_entry *)right_pointer)->ended;
    int order = rp_view_compare(left->node->label, right->node->label);
    return order != 0 ? order : (left->lag_ns > right->lag_ns) - (left->lag_ns < right->lag_ns);
}

void lag_report_by_node(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    double *lags_s = sim_calloc(copies->ended.count + 1, sizeof *lags_s);
    struct copy_sort_entry *members = sim_calloc(copies->ended.count + 1, sizeof *members);
    size_t count = 0;
    for (size_t row = 0; row < copies->ended.count; row += 1) {
        members[count].ended = &copies->ended.items[row];
        count += members[count].ended->kind != SIM_LAG_REFILL;
    }
    qsort(members, count, sizeof *members, compare_by_label_and_lag);
    for (size_t row = 1; row < count; row += 1) {
        members[row].key =
            members[row - 1].key +
            !rp_view_equal(members[row - 1].ended->node->label, members[row].ended->node->label);
    }
    summarize_copy_groups(members, count, lags_s, coarse_scale, report);
    free(members);
    free(lags_s);
}

void lag_report_statistics(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    double *lags_s = sim_calloc(copies->ended.count + 1, sizeof *lags_s);
    struct copy_sort_entry *by_lag = ended_copies_by_lag(copies);
    summarize_all_copies(by_lag, copies->ended.count, lags_s, &report->all);
    size_t count = 0;
    struct copy_sort_entry *members = copies_by_window_and_node(copies, by_lag, &count);
    free(by_lag);
    summarize_copy_groups(members, count, lags_s, fine_scale, report);
    sum_stage_times(members, count, report);
    free(members);
    free(lags_s);
}
