#include "reports/lag/limits.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/base/memory.h"

/* A run without copies has no lag, and stays within every limit on it. */
static bool run_has_metric(const struct many_run *run, enum sim_measure measure)
{
    return !isnan(run->values[measure]) || (run->copies == 0 && measure < MANY_QUANTILES);
}

/* Returns false if a run lacks the measure. */
static bool check_limit_on_worst_run(const struct many_result_set *set,
                                     struct many_limit_result *limit)
{
    enum sim_measure measure = limit->limit.measure;
    for (size_t i = 0; i < limit->group->run_count; i++) {
        const struct many_run *run = &set->runs[limit->group->first_run + i];
        if (!run_has_metric(run, measure)) {
            return false;
        }
        if (!isnan(run->values[measure]) &&
            (limit->worst == NULL || run->values[measure] > limit->worst->values[measure])) {
            limit->worst = run;
        }
    }
    limit->is_exceeded =
        limit->worst != NULL && limit->worst->values[measure] > limit->limit.amount;
    return true;
}

int many_limits_check(const struct many_result_set *set, const struct many_regression_gate *limits,
                      size_t limit_count, struct many_limit_results *limits_out,
                      char note_out[REPORT_NOTE_BYTES])
{
    *limits_out = (struct many_limit_results){
        .list = sim_calloc(limit_count * set->group_count + 1, sizeof *limits_out->list)};
    for (size_t i = 0; i < limit_count * set->group_count; i++) {
        struct many_limit_result *limit = &limits_out->list[limits_out->count++];
        *limit = (struct many_limit_result){.group = &set->groups[i % set->group_count],
                                            .limit = limits[i / set->group_count]};
        if (!check_limit_on_worst_run(set, limit)) {
            snprintf(note_out, REPORT_NOTE_BYTES,
                     "--at-most %s: the results of %.100s lack this metric; with --window only lag "
                     "and missing copies are known, and older databases lack some metrics",
                     sim_measure_name(limit->limit.measure), limit->group->scenario);
            return REPORT_ERR_READ;
        }
        limits_out->exceeded += limit->is_exceeded;
    }
    return REPORT_OK;
}

void many_limits_clear(struct many_limit_results *limits)
{
    free(limits->list);
    *limits = (struct many_limit_results){.list = NULL};
}
