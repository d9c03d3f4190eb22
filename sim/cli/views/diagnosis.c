#include "sim/cli/views/diagnosis.h"

#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/time.h>

#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/cli/common/options.h"
#include "sim/tools/search/known_defect.h"

#define REASONS_MAX 3   /* as many as sweep.lua prints in full */
#define BUDGET_S    8.0 /* of CPU time, for all reruns of a command */

static bool must_stop(void)
{
    return cli_watch_is_interrupted() || cli_watch_is_timed_out();
}

static double spent_s(void)
{
    struct rusage usage = {0};
    (void)getrusage(RUSAGE_CHILDREN, &usage);
    return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

/* SIGPROF has no handler, so it ends the process. */
static void end_after(double cpu_s)
{
    const int64_t cpu_us = (int64_t)(cpu_s * 1e6) + 1; /* Zero would disarm the timer. */
    (void)setitimer(ITIMER_PROF,
                    &(struct itimerval){.it_value = {cpu_us / 1000000, cpu_us % 1000000}}, NULL);
}

static void diagnose(json_t *object, const struct script_options *script, const json_t *violation,
                     double budget_s)
{
    const struct search_budget budget = {cli_watch_now, must_stop, spent_s, end_after,
                                         spent_s() + budget_s};
    json_t *diagnosis =
        search_known_defects(script, violation, json_object_get(object, "releases"), &budget);
    if (diagnosis != NULL) {
        json_object_set_new(object, "diagnosis", diagnosis);
    }
}

void cli_diagnose_run(json_t *document, const struct script_options *script)
{
    json_t *violations = json_object_get(document, "violations");
    uint64_t position = 0;
    const char *digits =
        cli_keep(sim_lua_text("sim.result.reason", "position", json_incref(violations)));
    if (cli_parse_u64(digits, &position) && position > 0) {
        diagnose(document, script, json_array_get(violations, position - 1), BUDGET_S);
    }
}

/* A seed above 2^63-1 is a string. */
static uint64_t seed_of(const json_t *reason)
{
    uint64_t seed = sim_json_get_count(reason, "seed");
    const char *digits = json_string_value(json_object_get(reason, "seed"));
    const bool is_valid = digits == NULL || cli_parse_u64(digits, &seed);
    RP_ASSERT(is_valid);
    return seed;
}

void cli_diagnose_sweep(json_t *document, const struct sweep_drive_spec *spec)
{
    /* A summary of a database runs nothing, and the runs of --each-step have faults of their own. */
    if (spec->budget_s == 0 || spec->plan->faults != NULL) {
        return;
    }
    const json_t *reasons = json_object_get(document, "reasons");
    const size_t count =
        json_array_size(reasons) < REASONS_MAX ? json_array_size(reasons) : REASONS_MAX;
    const double end_s = spent_s() + BUDGET_S;
    const char **sets = sim_calloc(spec->script.set_count + SWEEP_VARIED_MAX, sizeof *sets);
    for (size_t at = 0; at < count; at++) {
        json_t *reason = json_array_get(reasons, at);
        const size_t index = sim_json_get_count(reason, "index") - 1;
        RP_ASSERT(index < spec->plan->scenario_count);
        struct script_options script = spec->script;
        script.path = spec->sources[index].path;
        script.text = spec->sources[index].text;
        script.seed = seed_of(reason);
        sweep_add_sets(&script, spec->plan->scenarios[index].sets, sets);
        if (strcmp(sim_json_get_text(reason, "end"), sweep_end_name(SWEEP_END_FAIL)) == 0) {
            /* One difficult reason must leave time for the others. */
            const double share = at + 1 < count ? 0.5 : 1;
            diagnose(reason, &script, reason, share * (end_s - spent_s()));
        }
    }
    free(sets);
}
