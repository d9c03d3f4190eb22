#include "sim/search/sweep/worker_report.h"

#include <jansson.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/lag/copies.h"
#include "sim/run/run.h"

/* ---- Lag by node, as in sweeps of before ------------------------------------------------------ */

/* Lags up to 1 us, then up to 2^(1/4) us, and so on: beyond 12 days there is one bucket. */
#define BUCKET_COUNT 161

/* Products of few exact factors: every machine has the same bounds. */
static double bound_s(size_t bucket)
{
    static const double roots[] = {1.0, 1.1892071150027210667, 1.4142135623730950488,
                                   1.6817928305074290861};
    return ldexp(roots[bucket % 4], (int)(bucket / 4)) * 1e-6;
}

/* Of one node, ascending; what is missing comes last, and is in no bucket. */
static json_t *make_buckets(const double *lags_s, size_t count)
{
    json_t *list = json_array();
    size_t row = 0;
    for (size_t bucket = 0; bucket < BUCKET_COUNT; bucket++) {
        bool is_last = bucket + 1 == BUCKET_COUNT;
        json_int_t copies = 0;
        while (row < count && isfinite(lags_s[row]) &&
               (lags_s[row] <= bound_s(bucket) || is_last)) {
            copies += 1;
            row += 1;
        }
        if (copies > 0) {
            json_array_append_new(list, json_pack("[fI]", bound_s(bucket), copies));
        }
    }
    return list;
}

/* By node, then by lag; those without one (NAN) come last. */
static int order_of_copies(const void *left_pointer, const void *right_pointer)
{
    const struct sim_lag_copy *left = left_pointer, *right = right_pointer;
    int order = rp_view_compare(left->node, right->node);
    if (order != 0 || isnan(left->lag_s) || isnan(right->lag_s)) {
        return order != 0 ? order : (isnan(left->lag_s) != 0) - (isnan(right->lag_s) != 0);
    }
    return (left->lag_s > right->lag_s) - (left->lag_s < right->lag_s);
}

static json_t *make_node(const struct sim_lag_copy *copies, size_t count, double *lags_s)
{
    json_int_t unbounded = 0;
    size_t lag_count = 0;
    for (; lag_count < count && !isnan(copies[lag_count].lag_s); lag_count++) {
        lags_s[lag_count] = copies[lag_count].lag_s;
        unbounded += copies[lag_count].end == SIM_LAG_MISSING;
    }
    return json_pack("{ss% sI sI so so so so so}", "node", (const char *)copies[0].node.bytes,
                     copies[0].node.length_bytes, "count", (json_int_t)count, "unbounded",
                     unbounded, "p50", sim_json_real(sim_lag_quantile(lags_s, lag_count, 50)),
                     "p90", sim_json_real(sim_lag_quantile(lags_s, lag_count, 90)), "p99",
                     sim_json_real(sim_lag_quantile(lags_s, lag_count, 99)), "max",
                     sim_json_real(sim_lag_quantile(lags_s, lag_count, 100)), "buckets",
                     make_buckets(lags_s, lag_count));
}

/* Owned by the caller. NULL: no memory. */
static struct sim_lag_copy *list_copies(const struct sim_world *world, size_t *count_out)
{
    const struct sim_lag_copies *record = sim_world_copies(world);
    struct sim_lag_copy copy;
    size_t count = 0;
    for (size_t cursor = 0; sim_lag_next_copy(record, &cursor, &copy);) {
        count += 1;
    }
    struct sim_lag_copy *copies = calloc(count + 1, sizeof *copies);
    *count_out = 0;
    for (size_t cursor = 0; copies != NULL && sim_lag_next_copy(record, &cursor, &copy);) {
        copies[(*count_out)++] = copy;
    }
    return copies;
}

static json_t *make_lag(const struct sim_world *world)
{
    size_t count = 0;
    json_t *list = json_array();
    struct sim_lag_copy *copies = list_copies(world, &count);
    double *lags_s = calloc(count + 1, sizeof *lags_s);
    if (copies == NULL || lags_s == NULL || list == NULL) {
        json_decref(list);
        list = NULL;
        count = 0;
    }
    if (count > 1) {
        qsort(copies, count, sizeof *copies, order_of_copies);
    }
    for (size_t first = 0; first < count;) {
        size_t last = first + 1;
        while (last < count && rp_view_compare(copies[first].node, copies[last].node) == 0) {
            last += 1;
        }
        json_array_append_new(list, make_node(copies + first, last - first, lags_s));
        first = last;
    }
    free(copies);
    free(lags_s);
    return list;
}

/* ---- States ----------------------------------------------------------------------------------- */

static json_t *make_states(const struct sim_novelty *novelty, const struct sweep_seen *seen)
{
    const uint64_t *states = NULL;
    size_t count = sim_novelty_states(novelty, &states);
    json_t *list = json_array();
    for (size_t row = 0; row < count; row++) {
        char text[17];
        if (seen != NULL && sweep_seen_has(seen, states[row])) {
            continue;
        }
        (void)snprintf(text, sizeof text, "%" PRIx64, states[row]);
        json_array_append_new(list, json_string(text));
    }
    return list;
}

static json_t *make_cells(const struct sim_novelty *novelty)
{
    json_t *list = json_array();
    for (int fault = 0; fault < SIM_NOVELTY_FAULT_COUNT; fault++) {
        for (int state = 0; state < SIM_REACH_STATE_COUNT; state++) {
            uint64_t count = sim_novelty_cell(novelty, (enum sim_novelty_fault)fault,
                                              (enum sim_reach_state)state);
            if (count > 0) {
                json_array_append_new(
                    list, json_pack("[ssI]", sim_novelty_fault_name((enum sim_novelty_fault)fault),
                                    sim_reach_row_name(SIM_REACH_STATES, (size_t)state),
                                    (json_int_t)count));
            }
        }
    }
    return list;
}

int sweep_extra_write(const struct script_outcome *outcome, const struct sim_novelty *novelty,
                      const struct sweep_seen *seen, FILE *file)
{
    json_t *extra = json_object();
    json_t *lag = outcome->world == NULL ? json_array() : make_lag(outcome->world);
    int status = json_object_set_new(extra, "lag", lag) == 0 ? SWEEP_OK : SWEEP_ERR_NOMEM;
    if (status == SWEEP_OK && novelty != NULL &&
        (json_object_set_new(extra, "states", make_states(novelty, seen)) != 0 ||
         json_object_set_new(extra, "cells", make_cells(novelty)) != 0)) {
        status = SWEEP_ERR_NOMEM;
    }
    if (status == SWEEP_OK &&
        (json_dumpf(extra, file, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(15)) != 0 ||
         fputc('\n', file) == EOF)) {
        status = SWEEP_ERR_WRITE;
    }
    json_decref(extra);
    return status;
}
