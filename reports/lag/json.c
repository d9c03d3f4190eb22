/* All figures as one object; docs/results.md has its keys. Null is "never" where copies are missing, else "not known". */
#include <jansson.h>
#include <math.h>

#include "reports/lag/report.h"
#include "sim/base/json_value.h"

static json_t *make_interval(const struct many_interval *interval)
{
    return json_pack("[ooo]", sim_json_real(interval->value), sim_json_real(interval->low),
                     sim_json_real(interval->high));
}

/* Seeds may be beyond what Jansson has numbers for. */
static json_t *make_seed(uint64_t seed)
{
    return seed <= INT64_MAX ? json_integer((json_int_t)seed)
                             : json_sprintf("%llu", (unsigned long long)seed);
}

static json_t *make_stages(const double stages_s[MANY_STAGE_COUNT])
{
    json_t *stages = json_object();
    for (int i = 0; i < MANY_STAGE_COUNT; i++) {
        json_object_set_new(stages, many_stage_key((enum many_stage)i), sim_json_real(stages_s[i]));
    }
    return stages;
}

static json_t *make_node(const struct many_node *node)
{
    json_t *object =
        json_pack("{ss so so so so so so so}", "node", node->name, "max",
                  sim_json_real(node->max_s), "stalest", sim_json_real(node->stalest_s),
                  "ready_stalest", sim_json_real(node->ready_stalest_s), "behind",
                  sim_json_real(node->behind_s), "down", sim_json_real(node->down_s), "not_ready",
                  sim_json_real(node->not_ready_s), "stages", make_stages(node->stages_s));
    for (int i = 0; i < MANY_END_COUNT; i++) {
        json_object_set_new(object, many_end_key((enum many_end)i), sim_json_count(node->ends[i]));
    }
    return object;
}

static json_t *make_slow(const struct many_slow *slow)
{
    return json_pack("{ss ss so so so ss? so ss? so}", "node", slow->node, "path", slow->path,
                     "seed", make_seed(slow->seed), "committed_s", sim_json_real(slow->committed_s),
                     "lag_s", sim_json_real(slow->lag_s), "server", slow->server, "attempts",
                     sim_json_count(slow->attempts), "last_code", slow->last_code, "stages",
                     make_stages(slow->stages_s));
}

static json_t *make_flow(const struct many_flow *flow)
{
    return json_pack("{ss ss so so so so so so}", "server", flow->server, "puller", flow->puller,
                     "files", sim_json_count(flow->files), "bytes", sim_json_count(flow->bytes),
                     "wasted_bytes", sim_json_count(flow->wasted_bytes), "refused",
                     sim_json_count(flow->refused), "broken", sim_json_count(flow->broken),
                     "retries", sim_json_count(flow->retries));
}

static json_t *make_quantiles(const struct many_figures *figures)
{
    json_t *lag = json_object();
    for (int i = 0; i < MANY_QUANTILES; i++) {
        json_object_set_new(lag, sim_measure_name((enum sim_measure)i) + 4,
                            make_interval(&figures->lag[i]));
    }
    return lag;
}

/* By their keys: {runs, files, seed, repeat}. */
static void add_troubles(const struct many_report *report, const struct many_figures *figures,
                         json_t *object)
{
    struct many_trouble list[MANY_TROUBLES_MAX];
    size_t count = many_troubles(report, figures, list);
    json_t *troubles = json_object();
    for (size_t i = 0; i < count; i++) {
        json_object_set_new(troubles, list[i].key,
                            json_pack("{so so so ss?}", "runs", sim_json_count(list[i].runs),
                                      "files", sim_json_count(list[i].files), "seed",
                                      make_seed(list[i].seed), "repeat", list[i].repeat));
    }
    json_object_set_new(object, "troubles", troubles);
}

/* By their names, as estimates: the median run, the least and the greatest of all runs. */
static json_t *make_ranges(const struct many_report *report, const struct many_figures *figures)
{
    json_t *ranges = json_object();
    for (int i = 0; i < MANY_QUANTILES; i++) {
        struct many_interval range = many_range(report, figures, (enum sim_measure)i);
        json_object_set_new(ranges, sim_measure_name((enum sim_measure)i), make_interval(&range));
    }
    return ranges;
}

static json_t *make_notes(const struct many_group *group)
{
    json_t *notes = json_array();
    for (size_t i = 0; i < group->note_count; i++) {
        json_array_append_new(notes, json_string(group->notes[i]));
    }
    return notes;
}

static json_t *make_group(const struct many_report *report, const struct many_figures *figures)
{
    const struct many_group *group = figures->group;
    json_t *median = json_object(), *nodes = json_array(), *slow = json_array(),
           *flows = json_array();
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        json_object_set_new(median, sim_measure_name((enum sim_measure)i),
                            make_interval(&figures->median[i]));
    }
    for (size_t i = 0; i < group->node_count; i++) {
        json_array_append_new(nodes, make_node(&group->nodes[i]));
    }
    for (size_t i = 0; i < group->slow_count; i++) {
        json_array_append_new(slow, make_slow(&group->slow[i]));
    }
    for (size_t i = 0; i < group->flow_count; i++) {
        json_array_append_new(flows, make_flow(&group->flows[i]));
    }
    const struct many_run *worst = figures->worst;
    json_t *all = json_pack(
        "{ss ss ss ss? si si so so so so so s{so ss?} so so so so so}", "scenario", group->scenario,
        "path", group->path, "params", group->params, "value", group->value, "seeds",
        (int)group->run_count, "without_result", (int)group->unmeasured, "copies",
        sim_json_count(figures->copies), "missing", sim_json_count(figures->missing), "lag",
        make_quantiles(figures), "median_run", median, "stages", make_stages(figures->stages_s),
        "worst", "seed", worst != NULL ? make_seed(worst->seed) : json_null(), "repeat",
        worst != NULL ? worst->repeat : NULL, "nodes", nodes, "slow_copies", slow, "transfers",
        flows, "run_range", make_ranges(report, figures), "notes", make_notes(group));
    add_troubles(report, figures, all);
    report_remarks_json(&group->remarks, all);
    return all;
}

static json_t *make_differences(const struct many_comparison *comparison)
{
    json_t *differences = json_array();
    for (size_t i = 0; comparison != NULL && i < comparison->difference_count; i++) {
        const struct many_difference *one = &comparison->differences[i];
        json_array_append_new(differences, json_pack("{ss ss? ss?}", "name", one->name, "before",
                                                     one->before, "now", one->now));
    }
    return differences;
}

static json_t *make_change(const struct many_report *report, const struct many_change *change)
{
    char name[MANY_NAME_BYTES];
    many_name(report, change->new, name);
    return json_pack("{ss ss so so so ss so ss sb so so}", "scenario", name, "figure",
                     sim_measure_name(change->gate.what), "before", make_interval(&change->before),
                     "now", make_interval(&change->now), "change", make_interval(&change->change),
                     "change_is", change->gate.factor > 0 ? "factor" : "difference", "pairs",
                     sim_json_count(change->pairs), "verdict",
                     many_verdict_name(change->verdict, change->gate.what), "closed",
                     change->is_closed, "probability", sim_json_real(change->probability),
                     "seeds_needed", sim_json_count(change->seeds_needed));
}

static json_t *make_limits(const struct many_report *report)
{
    json_t *limits = json_array();
    for (size_t i = 0; report->limits != NULL && i < report->limits->count; i++) {
        const struct many_limit *limit = &report->limits->list[i];
        const struct many_run *worst = limit->worst;
        char name[MANY_NAME_BYTES];
        many_name(report, limit->group, name);
        json_array_append_new(
            limits,
            json_pack("{ss ss so so so ss? sb}", "scenario", name, "figure",
                      sim_measure_name(limit->limit.what), "at_most",
                      sim_json_real(limit->limit.amount), "worst",
                      sim_json_real(worst != NULL ? worst->values[limit->limit.what] : NAN), "seed",
                      worst != NULL ? make_seed(worst->seed) : json_null(), "repeat",
                      worst != NULL ? worst->repeat : NULL, "exceeded", limit->is_exceeded));
    }
    return limits;
}

int many_json(const struct many_report *report, FILE *file)
{
    json_t *scenarios = json_array(), *changes = json_array();
    bool is_whole = true;
    for (size_t i = 0; i < report->set->group_count; i++) {
        is_whole = json_array_append_new(scenarios, make_group(report, &report->figures[i])) == 0 &&
                   is_whole;
    }
    for (size_t i = 0; report->comparison != NULL && i < report->comparison->count; i++) {
        is_whole = json_array_append_new(
                       changes, make_change(report, &report->comparison->changes[i])) == 0 &&
                   is_whole;
    }
    json_t *all =
        json_pack("{si ss? ss? so so so so}", "version", 1, "window", report->query->window, "by",
                  report->query->by, "scenarios", scenarios, "changes", changes, "differences",
                  make_differences(report->comparison), "limits", make_limits(report));
    report_remarks_json(&report->set->remarks, all);
    is_whole = is_whole && all != NULL &&
               json_dumpf(all, file, JSON_COMPACT | JSON_REAL_PRECISION(12)) == 0;
    json_decref(all);
    fputc('\n', file);
    return is_whole ? MANY_OK : MANY_ERR_NOMEM;
}
