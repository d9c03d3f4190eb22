#include "sim/search/sweep/lags.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"

static const char *const quantile_keys[2] = {"p50", "p99"};

/* ---- One run ----------------------------------------------------------------------------------- */

static uint64_t count_of(const json_t *object, const char *key)
{
    json_int_t count = json_integer_value(json_object_get(object, key));
    return count < 0 ? 0 : (uint64_t)count;
}

/* Copies that have a lag, if only an infinite one. */
static uint64_t late_count_of(const json_t *lag)
{
    bool is_by_end = json_object_get(lag, "arrived") != NULL; /* else it is of an older database */
    return is_by_end
               ? count_of(lag, "arrived") + count_of(lag, "after_story") + count_of(lag, "missing")
               : count_of(lag, "count");
}

/* Where there are copies, null is never. */
static double seconds_of(const json_t *lag, const char *key)
{
    const json_t *value = json_object_get(lag, key);
    return json_is_number(value) ? json_number_value(value) : INFINITY;
}

/* ---- All --------------------------------------------------------------------------------------- */

static int order_of_numbers(const void *left_pointer, const void *right_pointer)
{
    double left = *(const double *)left_pointer, right = *(const double *)right_pointer;
    return (left > right) - (left < right);
}

/* The lower one of two in the middle. */
static double median(double *values, size_t count)
{
    qsort(values, count, sizeof *values, order_of_numbers);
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

static bool begin_scenario(struct sweep_lags *lags, const struct sweep_run *run)
{
    struct sweep_lag *list = realloc(lags->list, (lags->count + 1) * sizeof *list);
    if (list == NULL) {
        return false;
    }
    lags->list = list;
    sweep_lags_end(lags);
    struct sweep_lag *lag = &list[lags->count++];
    *lag = (struct sweep_lag){.scenario = strdup(run->scenario), .path = strdup(run->path)};
    return lag->scenario != NULL && lag->path != NULL;
}

static bool add_quantiles(struct sweep_lags *lags, const json_t *measured, size_t row)
{
    if (row == lags->quantile_max) {
        lags->quantile_max = row == 0 ? 64 : row * 2;
        for (int which = 0; which < 2; which++) {
            double *grown = realloc(lags->quantiles[which], lags->quantile_max * sizeof(double));
            if (grown == NULL) {
                return false;
            }
            lags->quantiles[which] = grown;
        }
    }
    for (int which = 0; which < 2; which++) {
        lags->quantiles[which][row] = seconds_of(measured, quantile_keys[which]);
    }
    return true;
}

static bool take_worst(struct sweep_lag *lag, const struct sweep_run *run, double max_s)
{
    if (lag->repeat != NULL && max_s <= lag->max_s) {
        return true;
    }
    const char *repeat = json_string_value(json_object_get(run->result, "repeat"));
    free(lag->repeat);
    lag->repeat = strdup(repeat != NULL ? repeat : "");
    lag->max_s = max_s;
    lag->worst_seed = run->seed;
    return lag->repeat != NULL;
}

int sweep_lags_add(struct sweep_lags *lags, const struct sweep_run *run)
{
    const json_t *measured = json_object_get(run->result, "lag_seconds");
    uint64_t missing_count = count_of(measured, "unbounded");
    if (late_count_of(measured) == 0) {
        return SWEEP_OK;
    }
    bool is_known = lags->count > 0 && strcmp(lags->list[lags->count - 1].path, run->path) == 0;
    if (!is_known && !begin_scenario(lags, run)) {
        return SWEEP_ERR_NOMEM;
    }
    struct sweep_lag *lag = &lags->list[lags->count - 1];
    double max_s = missing_count > 0 ? INFINITY : seconds_of(measured, "max");
    if (!add_quantiles(lags, measured, lag->run_count) || !take_worst(lag, run, max_s)) {
        return SWEEP_ERR_NOMEM;
    }
    lag->run_count += 1;
    lag->missing_count += missing_count;
    return SWEEP_OK;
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
        if (json_array_append_new(list, row) != 0) {
            json_decref(list);
            return NULL;
        }
    }
    return list;
}
