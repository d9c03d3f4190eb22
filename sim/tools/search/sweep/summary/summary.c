#include "sim/tools/search/sweep/summary/summary.h"

#include <lua.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/native.h"
#include "reports/run/remarks.h"
#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/lag_format.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/result/expect.h"
#include "sim/result/failure.h"
#include "sim/tools/search/sweep/cause.h"
#include "sim/tools/search/sweep/coverage.h"

#define MODULE "sim.tools.search.sweep.summary.tally"

/* A sweep in which more runs overtake a slow one is summarized from its database. */
#define EARLY_RUNS_MAX 512

struct sweep_summary {
    const struct sweep_plan *plan;
    const struct sweep_source *sources;
    struct sweep_db *db;
    char *note;
    lua_State *lua; /* The tally is the first value on its stack. */
    uint64_t run_count;
    struct sim_reach reach;
    struct sweep_seen seen;
    struct report_remarks remarks;
    struct scenario_totals {
        struct report_remarks remarks;
        uint64_t unreached_count;
    } * scenarios;
    json_t *result;

    void (*drive)(struct sweep_summary *summary); /* NULL if the runs come from the database */
    struct sweep_cursor cursor;                   /* before the next run to be tallied */
    struct sweep_run
        *early; /* owned, with their JSON; runs that wait for an earlier one, by falling seed */
    size_t early_count;
    bool is_abandoned;
};

static void push_and_release(lua_State *lua, json_t *value)
{
    sim_lua_push_json(lua, value);
    json_decref(value);
}

/* Returns the violations that fail the run, as a list of summary.Violation. */
static json_t *violations_json(const struct sweep_run *run)
{
    const json_t *rows = json_object_get(run->result, "violations");
    json_t *list = json_array();
    for (size_t at = 0; run->end == SWEEP_END_FAIL && at < json_array_size(rows); at++) {
        const json_t *row = json_array_get(rows, at);
        if (!json_is_object(row) || json_is_true(json_object_get(row, "tolerated"))) {
            continue;
        }
        const char *property = sim_json_get_text(row, "property"),
                   *place = sim_json_get_text(row, "place");
        const char *detail = sim_json_get_text(row, "detail"), *pod = sim_json_get_text(row, "pod");
        const enum sim_rank rank = sim_violation_rank(property, place);
        json_t *known_in = json_object_get(row, "known_in");
        char *message = sweep_failure_kind(run->result, row);
        json_array_append_new(
            list, json_pack("{ss ss so ss ss? ss sf sb sb ss ss ss sI sO* sO*}", "property",
                            property, "place", place, "message", sim_json_text(message), "node",
                            sim_json_get_text(row, "node"), "pod", pod[0] != '\0' ? pod : NULL,
                            "detail", detail, "time_s",
                            json_number_value(json_object_get(row, "time_s")), "final_checks",
                            json_is_true(json_object_get(row, "final_checks")), "is_own_check",
                            sim_failure_is_own(place), "rank", sim_rank_name(rank), "wait",
                            sim_json_get_text(row, "wait"), "file", sim_json_get_text(row, "file"),
                            "line", (json_int_t)sim_json_get_count(row, "line"), "known_in",
                            json_is_string(known_in) ? known_in : NULL, "is_expected",
                            json_object_get(row, "is_expected")));
        free(message);
    }
    return list;
}

/* Returns true if a cluster of the run could not elect a leader, so that the final checks required only safety. */
static bool is_leaderless(const json_t *result)
{
    const json_t *rows = json_object_get(result, "unrecoverable");
    for (size_t index = 0; index < json_array_size(rows); index += 1) {
        if (strcmp(sim_json_get_text(json_array_get(rows, index), "what"), "leader") == 0) {
            return true;
        }
    }
    return false;
}

/* Returns a summary.Run. It omits most of the result, which would be slow to convert for every run. */
static json_t *run_json(const struct sweep_run *run)
{
    const json_t *result = run->result, *availability = json_object_get(result, "availability");
    const json_t *service = json_object_get(result, "service");
    const char *error = sim_json_get_text(result, "error");
    char kind[SWEEP_CAUSE_BYTES];
    sweep_error_kind(error, kind);
    const struct sim_json_member members[] = {
        {"scenario", sim_json_text(run->scenario)},
        {"seed", sim_json_seed(run->seed)},
        {"end", json_string(sweep_end_name(run->end))},
        {"end_number", json_integer(run->end)},
        {"exit_code", json_integer(sweep_end_code(run->end))},
        {"wall_s", json_real(run->wall_s)},
        {"virtual_s", json_real(json_number_value(json_object_get(result, "virtual_seconds")))},
        {"events", sim_json_count(sim_json_get_count(result, "events"))},
        {"bytes_replicated", sim_json_count(sim_json_get_count(result, "bytes_replicated"))},
        {"reservations", json_incref(json_object_get(result, "reservations"))},
        {"is_vacuous", json_boolean(json_is_true(json_object_get(result, "vacuous")))},
        {"is_leaderless", json_boolean(is_leaderless(result))},
        {"has_violations", json_boolean(json_array_size(json_object_get(result, "violations")))},
        {"violations", violations_json(run)},
        {"error", json_string(error)},
        {"error_kind", sim_json_text(kind)},
        {"reason", json_string(sim_json_get_text(result, "reason"))},
        {"repeat", json_string(sim_json_get_text(result, "repeat"))},
        {"arguments", sim_arguments_of(result)},
        {"outcome", json_incref(json_object_get(result, "outcome"))},
        {"guarantees", json_incref(json_object_get(result, "guarantees"))},
        {"limits", json_incref(json_object_get(result, "limits"))},
        {"releases", json_incref(json_object_get(result, "releases"))},
        {"reached", json_incref(json_object_get(result, "reached"))},
        {"missed", json_incref(json_object_get(result, "missed"))},
        {"visible", json_incref(json_object_get(result, "visible_seconds"))},
        {"lag", json_incref(json_object_get(result, "lag_seconds"))},
        {"lower_bounds", json_incref(json_object_get(result, "lower_bounds"))},
        {"refill", json_incref(json_object_get(result, "refill_seconds"))},
        {"incomplete", json_incref(json_object_get(service, "incomplete"))},
        {"unregistered", json_incref(json_object_get(service, "unregistered"))},
        {"names", json_incref(json_object_get(service, "names"))},
        {"no_reader", json_incref(json_object_get(availability, "no_reader"))},
        {"no_writer", json_incref(json_object_get(availability, "no_writer"))},
        {"lost_writes", json_incref(json_object_get(json_object_get(result, "writes"), "lost"))},
        {"load", json_incref(json_object_get(result, "load"))},
        {"recovery", json_incref(json_object_get(result, "recovery"))},
        {"lost", json_incref(json_object_get(result, "lost"))},
        {0},
    };
    return sim_json_set(json_object(), members);
}

/* Sets the member `name` of the table on top of the stack to the histogram of the whole run, as counts by merged bucket.
 * Older results have none. */
static void set_histogram(lua_State *lua, const char *name, const json_t *parts, bool is_refill)
{
    if (!json_is_array(parts)) {
        return;
    }
    lua_newtable(lua);
    for (size_t index = 0; index < json_array_size(parts); index++) {
        const json_t *part = json_array_get(parts, index);
        const bool is_wanted = sim_json_get_text(part, "window")[0] == '\0' &&
                               is_refill == (strcmp(sim_json_get_text(part, "kind"),
                                                    sim_lag_kind_keys[SIM_LAG_REFILL]) == 0);
        const json_t *buckets = is_wanted ? json_object_get(part, "buckets") : NULL;
        for (size_t at = 0; at < json_array_size(buckets); at++) {
            const json_t *pair = json_array_get(buckets, at);
            many_add_to_bucket(lua, lua_gettop(lua), json_number_value(json_array_get(pair, 0)),
                               (uint64_t)json_integer_value(json_array_get(pair, 1)));
        }
    }
    lua_setfield(lua, -2, name);
}

static bool add_run(void *context, const struct sweep_run *run)
{
    struct sweep_summary *summary = context;
    size_t index = 0;
    if (!sweep_plan_has(summary->plan, run->path, run->seed, &index)) {
        return true; /* The run belongs to another sweep, which --force joined to this one. */
    }
    summary->run_count += 1;
    sim_reach_add(&summary->reach, json_object_get(run->result, "reach"));
    sweep_seen_add(&summary->seen, run->extra);
    char *group = sweep_key(run->scenario, summary->plan->scenarios[index].sets);
    summary->remarks.group = summary->scenarios[index].remarks.group = group;
    report_remarks_add(&summary->remarks, run->scenario, run->result);
    report_remarks_add(&summary->scenarios[index].remarks, run->scenario, run->result);
    free(group);
    sim_lua_push_function(summary->lua, MODULE, "add");
    lua_pushvalue(summary->lua, 1);
    lua_pushinteger(summary->lua, (lua_Integer)index + 1);
    push_and_release(summary->lua, run_json(run));
    const json_t *parts = json_object_get(run->result, "lag_parts");
    set_histogram(summary->lua, "lag_counts", parts, false);
    set_histogram(summary->lua, "refill_counts", parts, true);
    set_histogram(summary->lua, "visible_counts", json_object_get(run->result, "visible_parts"),
                  false);
    lua_call(summary->lua, 3, 0);
    return true;
}

/* Tallies the early run with the lowest seed. */
static void add_early_run(struct sweep_summary *summary)
{
    const struct sweep_run *run = &summary->early[--summary->early_count];
    (void)add_run(summary, run);
    json_decref((json_t *)(uintptr_t)run->result);
    json_decref((json_t *)(uintptr_t)run->extra);
}

void sweep_summary_add(struct sweep_summary *summary, const struct sweep_run *run)
{
    summary->is_abandoned |= summary->early_count == EARLY_RUNS_MAX;
    if (summary->is_abandoned) {
        return;
    }
    size_t at = summary->early_count++;
    for (; at > 0 && summary->early[at - 1].seed < run->seed; at -= 1) {
        summary->early[at] = summary->early[at - 1];
    }
    summary->early[at] = *run;
    json_incref((json_t *)(uintptr_t)run->result);
    json_incref((json_t *)(uintptr_t)run->extra);

    struct sweep_cursor cursor = summary->cursor;
    struct sweep_item next;
    while (summary->early_count > 0 && sweep_plan_next(summary->plan, &cursor, &next) &&
           summary->early[summary->early_count - 1].seed == next.seed) {
        add_early_run(summary);
        summary->cursor = cursor;
    }
}

/* Returns false if the tally is incomplete. */
static bool add_all_runs(struct sweep_summary *summary)
{
    if (summary->drive == NULL) {
        return sweep_db_each(summary->db, add_run, summary, summary->note) == SWEEP_OK;
    }
    summary->early = sim_calloc(EARLY_RUNS_MAX, sizeof *summary->early);
    summary->drive(summary);
    while (summary->early_count > 0) { /* A sweep that was stopped leaves gaps. */
        add_early_run(summary);
    }
    free(summary->early);
    return !summary->is_abandoned;
}

/* Returns a summary.Plan. */
static json_t *plan_json(const struct sweep_plan *plan, const struct sweep_source *sources)
{
    json_t *scenarios = json_array(), *ends = json_object();
    for (size_t index = 0; index < plan->scenario_count; index++) {
        const struct sweep_scenario *scenario = &plan->scenarios[index];
        json_t *names = json_array();
        for (size_t name = 0; name < sources[index].names.count; name++) {
            json_array_append_new(names, sim_json_text(sources[index].names.items[name]));
        }
        const char *path = scenario->sets != NULL ? sources[index].path : scenario->path;
        json_array_append_new(scenarios,
                              json_pack("{so so so so*}", "name", sim_json_text(scenario->name),
                                        "path", sim_json_text(path), "written_names", names,
                                        "varied", sweep_varied_json(scenario)));
    }
    for (enum sweep_end end = 0; end < SWEEP_END_COUNT; end++) {
        json_object_set_new(ends, sweep_end_name(end), json_integer(0));
    }
    json_t *each_step = plan->faults == NULL
                            ? NULL
                            : json_pack("{so so}", "steps", sim_json_count(plan->step_count),
                                        "runs", sim_json_count(plan->scenarios[0].weight));
    return json_pack("{so so s[oo] s[ii] so?}", "scenarios", scenarios, "ends", ends, "seeds",
                     sim_json_seed(plan->seed_first), sim_json_seed(plan->seed_last), "shard",
                     (int)plan->shard_index, (int)plan->shard_count, "each_step", each_step);
}

static json_t *list_missing_runs(struct sweep_summary *summary)
{
    json_t *list = json_array();
    const struct sweep_ranges missing =
        sweep_plan_missing(summary->plan, summary->run_count, sweep_db_has, summary->db);
    for (size_t index = 0; index < missing.count; index++) {
        const struct sweep_range *range = &missing.items[index];
        summary->scenarios[range->scenario].unreached_count += range->count;
        json_array_append_new(
            list, json_pack("{so s[oo] so}", "index", sim_json_count(range->scenario + 1), "seeds",
                            sim_json_seed(range->seed_first), sim_json_seed(range->seed_last),
                            "runs", sim_json_seed(range->count)));
    }
    free(missing.items);
    return list;
}

/* Returns a summary.Totals. */
static json_t *totals_json(struct sweep_summary *summary)
{
    json_t *missing = list_missing_runs(summary), *scenarios = json_array(), *floors = json_array();
    for (size_t index = 0; index < summary->plan->scenario_count; index++) {
        const struct scenario_totals *totals = &summary->scenarios[index];
        json_array_append_new(
            scenarios, json_pack("{so so}", "remarks", report_remarks_document(&totals->remarks),
                                 "unreached", sim_json_seed(totals->unreached_count)));
    }
    for (enum sim_reach_group group = 0; group < SIM_REACH_GROUP_COUNT; group++) {
        for (size_t row = 0; row < sim_reach_row_count(group); row++) {
            json_array_append_new(
                floors,
                json_pack("{ss ss so so}", "group", sim_reach_group_name(group), "name",
                          sim_reach_row_name(group, row), "count",
                          sim_json_count(sim_reach_row_count_of(&summary->reach, group, row)),
                          "floor", sim_json_count(sim_reach_row_floor(group, row))));
        }
    }
    return json_pack("{so so so so so so}", "missing", missing, "scenarios", scenarios, "floors",
                     floors, "reach", sim_reach_json(&summary->reach), "novelty",
                     sweep_seen_json(&summary->seen), "remarks",
                     report_remarks_document(&summary->remarks));
}

static void summarize(lua_State *lua, void *context)
{
    struct sweep_summary *summary = context;
    summary->lua = lua;
    lua_settop(lua, 0);
    sim_lua_push_function(lua, MODULE, "new");
    push_and_release(lua, plan_json(summary->plan, summary->sources));
    lua_call(lua, 1, 1);
    if (add_all_runs(summary)) {
        sim_lua_push_function(lua, MODULE, "finish");
        lua_pushvalue(lua, 1);
        push_and_release(lua, totals_json(summary));
        lua_call(lua, 2, 1);
        summary->result = sim_lua_to_json(lua);
    }
}

static json_t *make_summary(struct sweep_summary summary)
{
    const struct sweep_plan *plan = summary.plan;
    struct sim_builder error = {0};
    summary.scenarios = sim_calloc(plan->scenario_count, sizeof *summary.scenarios);
    if (many_run_lua(NULL, summarize, &summary, &error) != REPORT_OK) {
        rp_panic(__FILE__, __LINE__, error.bytes);
    }
    for (size_t index = 0; index < plan->scenario_count; index++) {
        report_remarks_clear(&summary.scenarios[index].remarks);
    }
    report_remarks_clear(&summary.remarks);
    sweep_seen_clear(&summary.seen);
    free(summary.scenarios);
    return summary.result;
}

json_t *sweep_summarize(const struct sweep_plan *plan, const struct sweep_source *sources,
                        struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    return make_summary((struct sweep_summary){plan, sources, db, .note = note_out});
}

json_t *sweep_summarize_as_runs_end(const struct sweep_plan *plan,
                                    const struct sweep_source *sources, struct sweep_db *db,
                                    void (*drive)(struct sweep_summary *summary))
{
    RP_ASSERT(plan->scenario_count == 1 && plan->faults == NULL);
    return make_summary((struct sweep_summary){plan, sources, db, .drive = drive});
}
