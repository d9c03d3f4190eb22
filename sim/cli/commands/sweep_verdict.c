#include "sim/cli/commands/sweep_verdict.h"

#include "sim/base/json_value.h"
#include "sim/cli/common/verdict.h"

static bool has_rows(const json_t *document, const char *key)
{
    return json_array_size(json_object_get(document, key)) > 0;
}

static uint64_t count_runs(const json_t *document, enum sweep_end end)
{
    return sim_json_get_count(json_object_get(document, "ends"), sweep_end_name(end));
}

/* Returns true if replisim or its host kept a run from reaching a result. */
static bool has_broken_run(const json_t *document)
{
    return sim_json_get_count(document, "runs") >
           count_runs(document, SWEEP_END_PASS) + count_runs(document, SWEEP_END_FAIL) +
               count_runs(document, SWEEP_END_ERROR) + count_runs(document, SWEEP_END_INCONCLUSIVE);
}

/* A budget may end a sweep once each scenario has run. The claim of --each-step needs every run. */
static bool lacks_runs(const json_t *document, const struct cli_sweep_ending *ending)
{
    const bool may_end_early = (ending->history.has_reached_budget || ending->is_explored) &&
                               !ending->is_each_step && ending->history.missing_shard_count == 0 &&
                               sim_json_get_count(document, "unrun_count") == 0;
    return has_rows(document, "not_reached") && !may_end_early;
}

static bool is_under_floor(const json_t *document, const struct cli_sweep_ending *ending)
{
    return ending->is_reach_demanded && has_rows(document, "under_floor") &&
           !lacks_runs(document, ending);
}

static const char *choose_name(const json_t *document, const struct cli_sweep_ending *ending)
{
    if (ending->stop == SWEEP_STOP_INTERRUPTED || ending->stop == SWEEP_STOP_BROKEN) {
        return ending->stop == SWEEP_STOP_BROKEN ? "error" : "interrupted";
    }
    if (ending->is_unjudged) {
        return "measured";
    }
    if (ending->ignores_failures && !cli_sweep_leaves_verdict(document, false)) {
        return "error";
    }
    /* A shard can be planned without any run. */
    const char *name = sim_json_get_count(document, "runs") > 0 ? "pass" : "measured";
    name = cli_verdict_worse(name, sim_json_get_text(document, "verdict_of_runs"));
    name = ending->history.unjudged_count > 0 ? cli_verdict_worse(name, "undecided") : name;
    name = lacks_runs(document, ending) ? cli_verdict_worse(name, "incomplete") : name;
    return is_under_floor(document, ending) ? cli_verdict_worse(name, "fail") : name;
}

static const char *find_problem(const json_t *document, const struct cli_sweep_ending *ending)
{
    if (ending->stop == SWEEP_STOP_INTERRUPTED || ending->stop == SWEEP_STOP_BROKEN) {
        return ending->stop == SWEEP_STOP_BROKEN ? "broken" : "interrupted";
    }
    if (lacks_runs(document, ending) && ending->stop != SWEEP_STOP_FAIL_FAST) {
        return sim_json_get_count(document, "runs") == 0 ? "no_runs"
               : ending->history.missing_shard_count > 0 ? "missing_shards"
                                                         : "missing_runs";
    }
    return is_under_floor(document, ending) ? "under_floor" : NULL;
}

bool cli_sweep_leaves_verdict(const json_t *document, bool has_limit)
{
    const uint64_t result_count =
        count_runs(document, SWEEP_END_PASS) + count_runs(document, SWEEP_END_FAIL);
    return !has_rows(document, "not_reached") &&
           result_count >= (has_limit ? 1 : sim_json_get_count(document, "runs"));
}

struct cli_sweep_verdict cli_sweep_judge(const json_t *document,
                                         const struct cli_sweep_ending *ending)
{
    const char *name = choose_name(document, ending);
    const bool is_input_wrong = ending->stop != SWEEP_STOP_BROKEN && !has_broken_run(document);
    return (struct cli_sweep_verdict){
        name, cli_verdict_exit_code(name, is_input_wrong), find_problem(document, ending),
        has_rows(document, "not_reached") ? ending->history.missing_shard_count : 0};
}
