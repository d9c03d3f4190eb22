#include "sim/search/sweep/summary/summary.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/result/expect.h"
#include "sim/result/failure_message.h"

struct build {
    struct sweep_summary *summary; /* borrowed */
    struct sweep_junit *junit;     /* borrowed, or NULL */
};

/* ---- Names of c:sometimes ---------------------------------------------------------------------------- */

static void note_name(struct sweep_scenario_sum *sum, const char *name, bool is_reached)
{
    const bool is_known = json_object_get(sum->names, name) != NULL;
    if (is_known ? is_reached : json_object_size(sum->names) < SWEEP_NAMES_MAX) {
        json_object_set_new_nocheck(sum->names, name, json_boolean(is_reached));
    }
}

static void note_names(struct sweep_scenario_sum *sum, const json_t *list, bool is_reached)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *name = json_string_value(json_array_get(list, i));
        if (name != NULL) {
            note_name(sum, name, is_reached);
        }
    }
}

/* ---- Runs -------------------------------------------------------------------------------------------- */

static bool violates_property(const struct sweep_run *run)
{
    struct sweep_violation violation;
    for (size_t at = 0; run->end == SWEEP_END_FAIL && sweep_run_violation(run, &at, &violation);) {
        if (!sim_is_judgement(violation.place) &&
            strcmp(violation.property, "scenario-check") != 0) {
            return true;
        }
    }
    return false;
}

static bool add_run(void *context, const struct sweep_run *stored)
{
    struct build *build = context;
    struct sweep_summary *summary = build->summary;
    size_t scenario = 0;
    if (!sweep_plan_has(summary->plan, stored->path, stored->seed, &scenario)) {
        return true; /* of another sweep, which --force joined to this one */
    }
    struct sweep_run of_file = *stored; /* The stored path may end with a fault. */
    const struct sweep_run *run = &of_file;
    of_file.path = summary->plan->scenarios[scenario].path;
    summary->violating_runs += violates_property(run);
    summary->tolerating_runs += run->end == SWEEP_END_PASS &&
                                json_array_size(json_object_get(run->result, "violations")) > 0;
    struct sweep_scenario_sum *sum = &summary->scenarios[scenario];
    sum->runs += 1;
    sum->wrong_runs += run->end == SWEEP_END_ERROR;
    summary->runs += 1;
    summary->ends[run->end] += 1;
    summary->vacuous += json_is_true(json_object_get(run->result, "vacuous"));
    summary->events += sim_json_get_count(run->result, "events");
    summary->bytes_replicated += sim_json_get_count(run->result, "bytes_replicated");
    summary->virtual_s += json_number_value(json_object_get(run->result, "virtual_seconds"));
    sim_reach_add(&summary->reach, json_object_get(run->result, "reach"));
    report_remarks_add(&summary->remarks, run->scenario, run->result);
    sweep_reason_add(&summary->reason, run);
    note_names(sum, json_object_get(run->result, "reached"), true);
    note_names(sum, json_object_get(run->result, "missed"), false);
    sweep_groups_add(summary->groups, run);
    sweep_lags_add(&summary->lags, run);
    sweep_losses_add(&summary->losses, run);
    sweep_seen_add(summary->seen, run, NULL);
    if (build->junit != NULL) {
        sweep_junit_add(build->junit, run);
    }
    return true;
}

/* ---- The whole --------------------------------------------------------------------------------------- */

static bool has_run(void *context, const char *path, uint64_t seed)
{
    return sweep_db_has(context, path, seed);
}

/* States that stand in the file, of scenarios of which a run came back. */
static void note_written_names(struct sweep_summary *summary, const struct sweep_source *sources)
{
    for (size_t i = 0; i < summary->plan->scenario_count; i++) {
        for (size_t k = 0; k < sources[i].names.count && summary->scenarios[i].runs > 0; k++) {
            note_name(&summary->scenarios[i], sources[i].names.items[k], false);
        }
    }
}

int sweep_summary_build(const struct sweep_plan *plan, const struct sweep_source *sources,
                        struct sweep_db *db, struct sweep_junit *junit,
                        struct sweep_summary *summary, char note_out[SWEEP_NOTE_BYTES])
{
    struct build build = {summary, junit};
    *summary = (struct sweep_summary){
        .plan = plan,
        .scenarios = sim_calloc(plan->scenario_count, sizeof *summary->scenarios),
        .groups = sweep_groups_new(),
        .seen = sweep_seen_new()};
    for (size_t i = 0; i < plan->scenario_count; i++) {
        summary->scenarios[i].names = json_object();
    }
    int status = sweep_db_each(db, add_run, &build, note_out);
    sweep_lags_end(&summary->lags);
    note_written_names(summary, sources);
    if (status == SWEEP_OK) {
        sweep_plan_missing(plan, summary->runs, has_run, db, &summary->missing);
    }
    for (size_t i = 0; junit != NULL && i < summary->missing.count; i++) {
        const struct sweep_range *range = &summary->missing.ranges[i];
        const struct sweep_scenario *scenario = &plan->scenarios[range->scenario];
        sweep_junit_unreached(junit, scenario->path, scenario->name, range->count);
    }
    return status;
}

void sweep_summary_clear(struct sweep_summary *summary)
{
    for (size_t i = 0; summary->scenarios != NULL && i < summary->plan->scenario_count; i++) {
        json_decref(summary->scenarios[i].names);
    }
    free(summary->scenarios);
    sweep_groups_free(summary->groups);
    sweep_seen_free(summary->seen);
    sweep_lags_clear(&summary->lags);
    sweep_losses_clear(&summary->losses);
    report_remarks_clear(&summary->remarks);
    sweep_ranges_clear(&summary->missing);
    memset(summary, 0, sizeof *summary);
}

int sweep_summary_code(const struct sweep_summary *summary)
{
    enum sweep_end gravest = SWEEP_END_PASS;
    for (enum sweep_end end = 0; end < SWEEP_END_COUNT; end++) {
        if (summary->ends[end] > 0 && sweep_end_gravity(end) > sweep_end_gravity(gravest)) {
            gravest = end;
        }
    }
    const bool is_nothing_run = summary->runs == 0 && summary->missing.count > 0;
    return sweep_end_code(is_nothing_run ? SWEEP_END_BROKEN : gravest);
}

/* ---- JSON -------------------------------------------------------------------------------------------- */

static json_t *make_ends(const struct sweep_summary *summary)
{
    json_t *ends = json_object();
    for (enum sweep_end end = 0; end < SWEEP_END_COUNT; end++) {
        json_object_set_new(ends, sweep_end_name(end), sim_json_count(summary->ends[end]));
    }
    return ends;
}

static json_t *make_group(const struct sweep_group *group)
{
    json_t *scenarios = json_array();
    for (size_t i = 0; i < group->scenario_count; i++) {
        json_array_append_new(scenarios, sim_json_text(group->scenarios[i]));
    }
    const char *rank = sim_rank_name(sim_violation_rank(group->property, group->place));
    return json_pack("{ss ss so so so so so so so so ss ss ss sf ss? sb ss?}", "end",
                     sweep_end_name(group->end), "property", group->property, "place",
                     sim_json_text(group->place), "message", sim_json_text(group->message), "runs",
                     sim_json_count(group->run_count), "first", sim_json_count(group->first_count),
                     "scenarios", scenarios, "path", sim_json_text(group->path), "scenario",
                     sim_json_text(group->scenario), "seed", sim_json_seed(group->seed), "repeat",
                     group->repeat, "node", group->node, "detail", group->detail, "time_s",
                     group->time_s, "rank", group->property[0] != '\0' ? rank : NULL,
                     "final_checks", group->is_in_final_checks, "pod",
                     group->pod[0] != '\0' ? group->pod : NULL);
}

static json_t *make_groups(const struct sweep_summary *summary)
{
    json_t *list = json_array();
    for (size_t i = 0; i < sweep_groups_count(summary->groups); i++) {
        json_array_append_new(list, make_group(sweep_groups_at(summary->groups, i)));
    }
    return list;
}

static json_t *make_missing(const struct sweep_summary *summary)
{
    json_t *list = json_array();
    for (size_t i = 0; i < summary->missing.count; i++) {
        const struct sweep_range *range = &summary->missing.ranges[i];
        const struct sweep_scenario *scenario = &summary->plan->scenarios[range->scenario];
        json_array_append_new(
            list,
            json_pack("{so so s[oo] so}", "scenario", sim_json_text(scenario->name), "path",
                      sim_json_text(scenario->path), "seeds", sim_json_seed(range->seed_first),
                      sim_json_seed(range->seed_last), "runs", sim_json_count(range->count)));
    }
    return list;
}

static int order_of_names(const void *left, const void *right)
{
    return strcmp(*(const char *const *)left, *(const char *const *)right);
}

static json_t *make_unseen(const struct sweep_summary *summary)
{
    json_t *list = json_array(), *is_reached;
    for (size_t i = 0; i < summary->plan->scenario_count; i++) {
        const char *unseen[SWEEP_NAMES_MAX], *name;
        size_t count = 0;
        json_object_foreach(summary->scenarios[i].names, name, is_reached)
        {
            if (json_is_false(is_reached)) {
                unseen[count++] = name;
            }
        }
        qsort((void *)unseen, count, sizeof *unseen, order_of_names);
        for (size_t k = 0; k < count; k++) {
            json_array_append_new(list, json_pack("{so so}", "scenario",
                                                  sim_json_text(summary->plan->scenarios[i].name),
                                                  "name", sim_json_text(unseen[k])));
        }
    }
    return list;
}

static json_t *make_shorts(const struct sweep_summary *summary)
{
    json_t *list = json_array();
    for (enum sim_reach_group group = 0; group < SIM_REACH_GROUP_COUNT; group++) {
        for (size_t row = 0; row < sim_reach_row_count(group); row++) {
            const uint64_t count = sim_reach_row_count_of(&summary->reach, group, row);
            const uint64_t floor = sim_reach_row_floor(group, row);
            if (count < floor) {
                json_array_append_new(
                    list, json_pack("{ss ss so so}", "group", sim_reach_group_name(group), "name",
                                    sim_reach_row_name(group, row), "count", sim_json_count(count),
                                    "floor", sim_json_count(floor)));
            }
        }
    }
    return list;
}

size_t sweep_summary_short_count(const struct sweep_summary *summary)
{
    json_t *shorts = make_shorts(summary);
    const size_t count = json_array_size(shorts);
    json_decref(shorts);
    return count;
}

static json_t *make_each_step(const struct sweep_summary *summary)
{
    const uint64_t run_count = summary->plan->scenarios[0].weight;
    const bool is_proven = summary->plan->step_count > 0 &&
                           summary->ends[SWEEP_END_PASS] - summary->tolerating_runs == run_count;
    return json_pack("{sb so so so so}", "is_proven", is_proven, "steps",
                     sim_json_count(summary->plan->step_count), "runs", sim_json_count(run_count),
                     "violating_runs", sim_json_count(summary->violating_runs), "tolerating_runs",
                     sim_json_count(summary->tolerating_runs));
}

json_t *sweep_summary_json(const struct sweep_summary *summary)
{
    const struct sweep_plan *plan = summary->plan;
    json_t *object = json_pack(
        "{sb so so s[oo] s[ii] so so so so so so so so so so so so so}", "summary", 1, "runs",
        sim_json_count(summary->runs), "ends", make_ends(summary), "seeds",
        sim_json_seed(plan->seed_first), sim_json_seed(plan->seed_last), "shard",
        (int)plan->shard_index, (int)plan->shard_count, "scenarios",
        sim_json_count(plan->scenario_count), "vacuous", sim_json_count(summary->vacuous), "events",
        sim_json_count(summary->events), "bytes_replicated",
        sim_json_count(summary->bytes_replicated), "virtual_seconds", json_real(summary->virtual_s),
        "lag", sweep_lags_json(&summary->lags), "lost", sweep_losses_json(&summary->losses),
        "groups", make_groups(summary), "not_reached", make_missing(summary),
        "never_reached_states", make_unseen(summary), "reach", sim_reach_json(&summary->reach),
        "under_floor", make_shorts(summary), "novelty", sweep_seen_json(summary->seen));
    if (plan->fault_keys != NULL) {
        json_object_set_new(object, "each_step", make_each_step(summary));
    }
    const char *reason = summary->reason.text;
    report_remarks_json(&summary->remarks, object);
    json_object_set_new(object, "reason", sim_json_text(reason[0] != '\0' ? reason : NULL));
    return object;
}
