#include "sim/cli/views/diagnosis.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/cli/common/options.h"
#include "sim/tools/search/known_defect.h"

#define REASONS_MAX       3
#define EVENT_COUNT_USUAL 5000000 /* for all reruns of one reason */
#define EVENT_COUNT_MAX   15000000
#define RERUNS_NEEDED     50 /* to find and confirm a defect that harms every other seed */

static bool must_stop(void)
{
    return cli_watch_is_interrupted() || cli_watch_is_timed_out();
}

/* The budget grows only if it then suffices, so that a long run does not delay its answer in vain. */
static uint64_t count_allowed_events(const json_t *run)
{
    const uint64_t needed_count = RERUNS_NEEDED * sim_json_get_count(run, "events");
    return needed_count > EVENT_COUNT_USUAL && needed_count <= EVENT_COUNT_MAX ? EVENT_COUNT_MAX
                                                                               : EVENT_COUNT_USUAL;
}

json_t *cli_diagnose(const struct script_options *script, const json_t *run,
                     const json_t *violation)
{
    struct search_budget budget = {cli_watch_now, must_stop, count_allowed_events(run)};
    return search_known_defects(script, run, violation, &budget);
}

void cli_diagnose_run(struct sim_result *result, const struct script_options *script)
{
    json_t *document = sim_result_members(result);
    json_t *violations = json_object_get(document, "violations");
    uint64_t position = 0;
    const char *digits =
        cli_keep(sim_lua_text("sim.result.reason", "position", json_incref(violations)));
    if (cli_parse_u64(digits, &position) && position > 0) {
        result->diagnosis =
            cli_diagnose(script, document, json_array_get(violations, position - 1));
    }
    json_decref(document);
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
    const char **sets = sim_calloc(spec->script.set_count + SWEEP_OWN_SETS_MAX, sizeof *sets);
    for (size_t at = 0; at < count; at++) {
        json_t *reason = json_array_get(reasons, at);
        const size_t index = sim_json_get_count(reason, "index") - 1;
        RP_ASSERT(index < spec->plan->scenario_count);
        struct script_options script = spec->script;
        script.seed = seed_of(reason);
        sweep_prepare_script(&script, &spec->sources[index], spec->plan->scenarios[index].sets,
                             spec->variants, sets);
        if (strcmp(sim_json_get_text(reason, "end"), sweep_end_name(SWEEP_END_FAIL)) == 0) {
            json_t *found = cli_diagnose(&script, json_object_get(reason, "example"), reason);
            json_object_set_new(reason, "diagnosis", json_pack("o?", found));
        }
    }
    free(sets);
}
