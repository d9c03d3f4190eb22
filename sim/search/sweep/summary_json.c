/* The last line of `sweep --json`. */
#include "sim/base/json_value.h"
#include "sim/search/sweep/summary.h"

static json_t *make_ends(const struct sweep_summary *summary)
{
    json_t *ends = json_object();
    for (int end = 0; end < SWEEP_END_COUNT; end++) {
        json_object_set_new(ends, sweep_end_name((enum sweep_end)end),
                            sim_json_count(summary->ends[end]));
    }
    return ends;
}

static json_t *make_group(const struct sweep_group *group)
{
    json_t *scenarios = json_array();
    for (size_t i = 0; i < group->scenario_count; i++) {
        json_array_append_new(scenarios, sim_json_text(group->scenarios[i]));
    }
    return json_pack("{ss ss so so so so so so so so ss ss ss sf}", "end",
                     sweep_end_name(group->end), "property", group->property, "place",
                     sim_json_text(group->place), "message", sim_json_text(group->message), "runs",
                     sim_json_count(group->run_count), "first", sim_json_count(group->first_count),
                     "scenarios", scenarios, "path", sim_json_text(group->path), "scenario",
                     sim_json_text(group->scenario), "seed", sim_json_seed(group->seed), "repeat",
                     group->repeat, "node", group->node, "detail", group->detail, "time_s",
                     group->time_s);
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

static json_t *make_unseen(const struct sweep_summary *summary)
{
    json_t *list = json_array();
    for (size_t i = 0; i < summary->plan->scenario_count; i++) {
        const struct sweep_scenario_sum *sum = &summary->scenarios[i];
        for (size_t k = 0; k < sum->name_count; k++) {
            if (!sum->names[k].is_reached) {
                json_array_append_new(list,
                                      json_pack("{so so}", "scenario",
                                                sim_json_text(summary->plan->scenarios[i].name),
                                                "name", sim_json_text(sum->names[k].name)));
            }
        }
    }
    return list;
}

static json_t *make_reach(const struct sweep_summary *summary)
{
    json_t *groups = json_object();
    for (int index = 0; index < SIM_REACH_GROUP_COUNT; index++) {
        enum sim_reach_group group = (enum sim_reach_group)index;
        json_t *rows = json_object();
        for (size_t row = 0; row < sim_reach_row_count(group); row++) {
            if (summary->reach[index][row] > 0) {
                json_object_set_new(rows, sim_reach_row_name(group, row),
                                    sim_json_count(summary->reach[index][row]));
            }
        }
        json_object_set_new(groups, sim_reach_group_name(group), rows);
    }
    return groups;
}

static json_t *make_shorts(const struct sweep_summary *summary)
{
    json_t *list = json_array();
    struct sweep_short row;
    size_t at = 0;
    while (sweep_summary_next_short(summary, &at, &row)) {
        json_array_append_new(
            list, json_pack("{ss ss so so}", "group", sim_reach_group_name(row.group), "name",
                            sim_reach_row_name(row.group, row.row), "count",
                            sim_json_count(row.count), "floor", sim_json_count(row.floor)));
    }
    return list;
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
        "never_reached_states", make_unseen(summary), "reach", make_reach(summary), "under_floor",
        make_shorts(summary), "novelty", sweep_seen_json(summary->seen));
    const char *reason = summary->reason.text;
    report_remarks_json(&summary->remarks, object);
    json_object_set_new(object, "reason", sim_json_text(reason[0] != '\0' ? reason : NULL));
    return object;
}
