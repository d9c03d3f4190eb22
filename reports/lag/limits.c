#include "reports/lag/limits.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

/* Runs without copies have no lag, and keep each limit. */
static bool is_known(const struct many_run *run, enum sim_measure what)
{
    return !isnan(run->values[what]) || (run->copies == 0 && what < MANY_QUANTILES);
}

/* False: a run does not say. */
static bool check(const struct many_set *set, struct many_limit *limit)
{
    enum sim_measure what = limit->limit.what;
    for (size_t i = 0; i < limit->group->run_count; i++) {
        const struct many_run *run = &set->runs[limit->group->first_run + i];
        if (!is_known(run, what)) {
            return false;
        }
        if (!isnan(run->values[what]) &&
            (limit->worst == NULL || run->values[what] > limit->worst->values[what])) {
            limit->worst = run;
        }
    }
    limit->is_exceeded = limit->worst != NULL && limit->worst->values[what] > limit->limit.amount;
    return true;
}

int many_limits_check(const struct many_set *set, const struct many_gate *limits,
                      size_t limit_count, struct many_limits *limits_out,
                      char note_out[MANY_NOTE_BYTES])
{
    *limits_out = (struct many_limits){
        .list = calloc(limit_count * set->group_count + 1, sizeof *limits_out->list)};
    if (limits_out->list == NULL) {
        return MANY_ERR_NOMEM;
    }
    for (size_t i = 0; i < limit_count * set->group_count; i++) {
        struct many_limit *limit = &limits_out->list[limits_out->count++];
        *limit = (struct many_limit){.group = &set->groups[i % set->group_count],
                                     .limit = limits[i / set->group_count]};
        if (!check(set, limit)) {
            snprintf(note_out, MANY_NOTE_BYTES,
                     "--at-most %s: the results of %.100s do not say it; with --window only lag "
                     "and missing copies are known, and older databases lack some figures",
                     sim_measure_name(limit->limit.what), limit->group->scenario);
            return MANY_ERR_READ;
        }
        limits_out->exceeded += limit->is_exceeded;
    }
    return MANY_OK;
}

void many_limits_clear(struct many_limits *limits)
{
    free(limits->list);
    *limits = (struct many_limits){.list = NULL};
}
