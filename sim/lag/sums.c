#include <math.h>
#include <stdlib.h>

#include "sim/lag/copies_internal.h"

/* Counts, quantiles and buckets of all copies, and of each node's in each window. */

/* ---- Sorting ---------------------------------------------------------------------------------- */

/* A copy, and what it is sorted by. */
struct member {
    uint64_t key;
    const struct lag_ended *ended;
};

/* By that byte of their keys; equal ones keep their order. */
static void distribute(const struct member *from, size_t count, unsigned shift, struct member *to)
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

/* A radix sort, whose time grows in step with the copies. Equal ones keep their order. Gives an array in the place of
 * this one. */
static struct member *sorted(struct member *members, size_t count)
{
    struct member *spare = lag_report_rows(count, sizeof *spare);
    uint64_t differing = 0;
    for (size_t row = 0; row < count; row += 1) {
        differing |= members[row].key ^ members[0].key;
    }
    for (unsigned shift = 0; shift < 64; shift += 8) {
        if ((uint8_t)(differing >> shift) != 0) {
            struct member *from = members;
            distribute(from, count, shift, spare);
            members = spare;
            spare = from;
        }
    }
    free(spare);
    return members;
}

static struct member *list_by_lag(const struct sim_lag_copies *copies)
{
    struct member *members = lag_report_rows(copies->ended_count, sizeof *members);
    for (size_t row = 0; row < copies->ended_count; row += 1) {
        members[row] = (struct member){copies->ended[row].lag_ns, &copies->ended[row]};
    }
    return sorted(members, copies->ended_count);
}

/* ---- Quantiles -------------------------------------------------------------------------------- */

static void fill_quantiles(const double *lags_s, size_t count, struct sim_lag_sums *sums)
{
    sums->p50_s = sim_lag_quantile(lags_s, count, 50);
    sums->p90_s = sim_lag_quantile(lags_s, count, 90);
    sums->p99_s = sim_lag_quantile(lags_s, count, 99);
    sums->max_s = sim_lag_quantile(lags_s, count, 100);
}

/* What was superseded, deleted or retired has no lag: nobody knows when it would have arrived. */
static bool has_lag(const struct lag_ended *ended)
{
    return ended->end == SIM_LAG_ARRIVED || ended->end == SIM_LAG_AFTER_STORY ||
           ended->end == SIM_LAG_MISSING;
}

/* ---- Buckets ---------------------------------------------------------------------------------- */

#define AN_OCTAVE     32
#define FIRST_BOUND_S 1e-6

/* Powers of two, by 32nds. Products of few exact factors: every machine has the same bounds. */
static double bound_s(size_t bucket)
{
    static const double roots[AN_OCTAVE] = {
        1.0000000000000000000, 1.0218971486541166782, 1.0442737824274138403, 1.0671404006768236182,
        1.0905077326652576592, 1.1143867425958925363, 1.1387886347566916537, 1.1637248587775775138,
        1.1892071150027210667, 1.2152473599804688781, 1.2418578120734840486, 1.2690509571917332226,
        1.2968395546510096659, 1.3252366431597412946, 1.3542555469368927283, 1.3839098819638319549,
        1.4142135623730950488, 1.4451808069770466200, 1.4768261459394993114, 1.5091644275934227398,
        1.5422108254079408236, 1.5759808451078864865, 1.6104903319492543082, 1.6457554781539648445,
        1.6817928305074290861, 1.7186192981224779156, 1.7562521603732994831, 1.7947090750031071864,
        1.8340080864093424635, 1.8741676341102999013, 1.9152065613971472939, 1.9571441241754002690,
    };
    return ldexp(roots[bucket % AN_OCTAVE], (int)(bucket / AN_OCTAVE)) * FIRST_BOUND_S;
}

/* Of ascending lags; what is missing comes last, and is in none. */
static void fill_buckets(const double *lags_s, size_t count, struct sim_lag_part *part)
{
    size_t bucket = 0, bucket_max = 0;
    double bound = bound_s(bucket);
    for (size_t row = 0; row < count && isfinite(lags_s[row]); row += 1) {
        while (bound < lags_s[row]) {
            bucket += 1;
            bound = bound_s(bucket);
        }
        if (part->bucket_count == 0 || part->buckets[part->bucket_count - 1].bound_s < bound) {
            if (part->bucket_count == bucket_max) {
                bucket_max = bucket_max == 0 ? 16 : bucket_max * 2;
                part->buckets = realloc(part->buckets, bucket_max * sizeof part->buckets[0]);
                RP_ASSERT(part->buckets != NULL);
            }
            part->buckets[part->bucket_count++] = (struct sim_lag_bucket){.bound_s = bound};
        }
        part->buckets[part->bucket_count - 1].count += 1;
    }
}

/* ---- All copies ------------------------------------------------------------------------------- */

static void sum_all(const struct member *by_lag, size_t ended_count, double *lags_s,
                    struct sim_lag_sums *all)
{
    size_t count = 0;
    for (size_t row = 0; row < ended_count; row += 1) {
        const struct lag_ended *ended = by_lag[row].ended;
        if (ended->kind != SIM_LAG_REFILL) {
            all->ends[ended->end] += 1;
            lags_s[count] = lag_seconds(ended->lag_ns);
            count += has_lag(ended);
        }
    }
    fill_quantiles(lags_s, count, all);
}

/* ---- Parts ------------------------------------------------------------------------------------ */

/* The key of a part: window, node and kind, in the order of a report. */
static struct member member_of(size_t window, const struct lag_ended *ended)
{
    return (struct member){(uint64_t)window << 40 | (uint64_t)ended->node->rank << 8 | ended->kind,
                           ended};
}

static size_t window_of(const struct member *member)
{
    return (size_t)(member->key >> 40);
}

/* Each copy in each of its windows: by part, and within a part by lag. */
static struct member *list_by_part(const struct sim_lag_copies *copies, const struct member *by_lag,
                                   size_t *count_out)
{
    struct member *members = lag_report_rows(copies->ended_count * 2, sizeof *members);
    size_t count = 0;
    RP_ASSERT(copies->window_count <= UINT64_MAX >> 40);
    for (size_t row = 0; row < copies->ended_count; row += 1) {
        const struct lag_ended *ended = by_lag[row].ended;
        size_t window = lag_window_of(copies, ended->from_ns);
        members[count++] = member_of(0, ended);
        if (window != 0) {
            members[count++] = member_of(window, ended);
        }
    }
    *count_out = count;
    return sorted(members, count);
}

static void fill_part(const struct member *members, size_t count, double *lags_s,
                      struct sim_lag_part *part)
{
    size_t lag_count = 0;
    *part = (struct sim_lag_part){
        .window = window_of(members),
        .node = lag_report_text(members[0].ended->node->label),
        .kind = (enum sim_lag_kind)members[0].ended->kind,
    };
    for (size_t row = 0; row < count; row += 1) {
        const struct lag_ended *ended = members[row].ended;
        part->sums.ends[ended->end] += 1;
        lags_s[lag_count] = lag_seconds(ended->lag_ns);
        lag_count += has_lag(ended);
    }
    fill_quantiles(lags_s, lag_count, &part->sums);
    fill_buckets(lags_s, lag_count, part);
}

static void sum_parts(const struct member *members, size_t count, double *lags_s,
                      struct sim_lag_report *report)
{
    size_t part_count = 0;
    for (size_t row = 0; row < count; row += 1) {
        part_count += row == 0 || members[row - 1].key != members[row].key;
    }
    report->parts = lag_report_rows(part_count, sizeof report->parts[0]);
    for (size_t first = 0; first < count;) {
        size_t last = first + 1;
        while (last < count && members[first].key == members[last].key) {
            last += 1;
        }
        fill_part(members + first, last - first, lags_s, &report->parts[report->part_count++]);
        first = last;
    }
}

/* ---- Stages ----------------------------------------------------------------------------------- */

/* Of the copies of one node and window. */
static void append_stages(const struct member *members, size_t count, struct sim_lag_report *report)
{
    uint64_t copies[SIM_LAG_STAGE_COUNT] = {0};
    rp_time_ns sums_ns[SIM_LAG_STAGE_COUNT] = {0};
    for (size_t row = 0; row < count; row += 1) {
        const struct lag_ended *ended = members[row].ended;
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && ended->kind != SIM_LAG_REFILL;
             stage += 1) {
            copies[stage] += ended->stages_ns[stage] != 0;
            sums_ns[stage] += ended->stages_ns[stage];
        }
    }
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        if (copies[stage] != 0) {
            report->stages[report->stage_count++] = (struct sim_lag_stage_sum){
                .window = window_of(members),
                .node = lag_report_text(members[0].ended->node->label),
                .stage = (enum sim_lag_stage)stage,
                .copies = copies[stage],
                .seconds = lag_seconds(sums_ns[stage]),
            };
        }
    }
}

/* Each node has a part in each of its windows at least, so parts bound the rows. */
static void sum_stages(const struct member *members, size_t count, struct sim_lag_report *report)
{
    report->stages =
        lag_report_rows(report->part_count * SIM_LAG_STAGE_COUNT, sizeof report->stages[0]);
    for (size_t first = 0; first < count;) {
        size_t last = first + 1;
        while (last < count && members[last].key >> 8 == members[first].key >> 8) {
            last += 1;
        }
        append_stages(members + first, last - first, report);
        first = last;
    }
}

void lag_report_sums(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    double *lags_s = lag_report_rows(copies->ended_count, sizeof *lags_s);
    struct member *by_lag = list_by_lag(copies);
    sum_all(by_lag, copies->ended_count, lags_s, &report->all);
    size_t count = 0;
    struct member *members = list_by_part(copies, by_lag, &count);
    free(by_lag);
    sum_parts(members, count, lags_s, report);
    sum_stages(members, count, report);
    free(members);
    free(lags_s);
}
