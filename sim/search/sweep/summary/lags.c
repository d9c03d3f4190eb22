#include "sim/search/sweep/summary/lags.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/base/memory.h"

static const char *const quantile_keys[2] = {"p50", "p99"};

/* ---- One run ----------------------------------------------------------------------------------- */

/* Returns the number of copies that have a lag, even an infinite one. */
static uint64_t count_copies_with_lag(const json_t *lag)
{
    bool is_by_end = json_object_get(lag, "arrived") != NULL; /* absent in older databases */
    return is_by_end ? sim_json_get_count(lag, "arrived") + sim_json_get_count(lag, "after_story") +
                           sim_json_get_count(lag, "missing")
                     : sim_json_get_count(lag, "count");
}

/* Returns a lag in seconds. A JSON null means that the file copies never arrived, and gives INFINITY. */
static double lag_seconds_or_infinity(const json_t *lag, const char *key)
{
    const json_t *value = json_object_get(lag, key);
    return json_is_number(value) ? json_number_value(value) : INFINITY;
}

/* ---- All runs ---------------------------------------------------------------------------------- */

static int compare_doubles(const void *left_pointer, const void *right_pointer)
{
    double left = *(const double *)left_pointer, right = *(const double *)right_pointer;
    return (left > right) - (left < right);
}

/* Returns the median, or the lower of the two middle values. */
static double median(double *values, size_t count)
{
    qsort(values, count, sizeof *values, compare_doubles);
    return values[(count - 1) / 2];
}

void sweep_lags_end(struct sweep_lags *lags)
{
    if (lags->count > 0) {
        struct sweep_lag *last = &lags->list[lags->count - 1];
        last->p50_s = median(lags->quantiles[0], last->run_count);
        last->p99_s = median(lags->quantiles[1], last->run_count);
    }
}

void sweep_lags_add(struct sweep_lags *lags, const struct sweep_run *run)
{
    const json_t *measured = json_object_get(run->result, "lag_seconds");
    uint64_t missing_count = sim_json_get_count(measured, "unbounded");
    if (count_copies_with_lag(measured) == 0) {
        return;
    }
    if (lags->count == 0 || strcmp(lags->list[lags->count - 1].path, run->path) != 0) {
        sweep_lags_end(lags);
        *SIM_APPEND_IN(sim_libc_alloc(), lags->list, lags->count, lags->capacity) =
            (struct sweep_lag){.scenario = sim_copy_text(run->scenario),
                               .path = sim_copy_text(run->path)};
    }
    struct sweep_lag *lag = &lags->list[lags->count - 1];
    for (int which = 0; which < 2; which++) {
        lags->quantiles[which] =
            sim_dense_reserve(sim_libc_alloc(), lags->quantiles[which], &lags->quantile_max[which],
                              lag->run_count + 1, sizeof(double));
        lags->quantiles[which][lag->run_count] =
            lag_seconds_or_infinity(measured, quantile_keys[which]);
    }
    const double max_s = missing_count > 0 ? INFINITY : lag_seconds_or_infinity(measured, "max");
    if (lag->repeat == NULL || !(max_s <= lag->max_s)) {
        free(lag->repeat);
        lag->repeat = sim_copy_text(sim_json_get_text(run->result, "repeat"));
        lag->max_s = max_s;
        lag->worst_seed = run->seed;
    }
    lag->run_count += 1;
    lag->missing_count += missing_count;
}

void sweep_lags_clear(struct sweep_lags *lags)
{
    for (size_t i = 0; i < lags->count; i++) {
        free(lags->list[i].scenario);
        free(lags->list[i].path);
        free(lags->list[i].repeat);
    }
    free(lags->list);
    free(lags->quantiles[0]);
    free(lags->quantiles[1]);
    memset(lags, 0, sizeof *lags);
}

/* ---- JSON -------------------------------------------------------------------------------------- */

json_t *sweep_lags_json(const struct sweep_lags *lags)
{
    json_t *list = json_array();
    for (size_t i = 0; i < lags->count; i++) {
        const struct sweep_lag *lag = &lags->list[i];
        json_t *row =
            json_pack("{so so sI so so so sI ss}", "scenario", sim_json_text(lag->scenario), "path",
                      sim_json_text(lag->path), "runs", (json_int_t)lag->run_count, "p50",
                      sim_json_real(lag->p50_s), "p99", sim_json_real(lag->p99_s), "max",
                      sim_json_real(lag->max_s), "missing", (json_int_t)lag->missing_count, "worst",
                      lag->repeat);
        json_array_append_new(list, row);
    }
    return list;
}
