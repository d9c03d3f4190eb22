#include "reports/lag/report.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>

#include "reports/lag/many_internal.h"
#include "reports/run/render.h"
#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"

#define NAME_BYTES_MAX 255

/* The large parts of the JSON document are included only for the output formats that show them. */
enum bulk { NO_BULK, HISTOGRAMS, SLOW_COPIES_AND_TRANSFERS };

void many_report_init(struct many_report *report, const struct many_result_set *set,
                      const struct many_query *query)
{
    *report = (struct many_report){.set = set, .query = query};
    report->summaries = sim_calloc(set->group_count + 1, sizeof *report->summaries);
    for (size_t i = 0; i < set->group_count; i++) {
        many_summarize(set, &set->groups[i], &report->summaries[i]);
    }
}

void many_report_clear(struct many_report *report)
{
    free(report->summaries);
    *report = (struct many_report){0};
}

/* ---- Values ------------------------------------------------------------------------------------ */

/* JSON has neither infinity nor NaN. They become the largest number and null. */
static json_t *number_to_json(double value)
{
    return sim_json_real(isinf(value) ? copysign(DBL_MAX, value) : value);
}

/* Converts text to JSON. Accepts NULL, and invalid UTF-8 such as a command-line argument or a truncated name. */
static json_t *unchecked_text_to_json(const char *text)
{
    return text != NULL ? json_string_nocheck(text) : json_null();
}

static json_t *interval_to_json(struct many_interval interval)
{
    return json_pack("[ooo]", number_to_json(interval.value), number_to_json(interval.low),
                     number_to_json(interval.high));
}

static json_t *lag_stages_to_json(const double stages_s[SIM_LAG_STAGE_COUNT])
{
    json_t *stages = json_object();
    for (int i = 0; i < SIM_LAG_STAGE_COUNT; i++) {
        json_object_set_new(stages, sim_lag_stages[i].key,
                            number_to_json(isnan(stages_s[i]) ? 0 : stages_s[i]));
    }
    return stages;
}

static json_t *gate_to_json(const struct many_regression_gate *gate)
{
    static const char *const units[] = {
        [SIM_UNIT_SECONDS] = "seconds", [SIM_UNIT_BYTES] = "bytes", [SIM_UNIT_COUNT] = "count"};
    return json_pack("{so so ss}", "factor", number_to_json(gate->factor), "amount",
                     number_to_json(gate->amount), "unit", units[sim_measure_unit(gate->measure)]);
}

/* ---- Names ------------------------------------------------------------------------------------- */

/* Returns the scenario's own name. Its path is added if another file uses the same name, and traces are marked if the
 * scenario was also simulated. The caller frees the result. */
static char *scenario_base_name(const struct many_run_group *group)
{
    /* Keep the end of a long path, where paths tend to differ. */
    const size_t length = strlen(group->path);
    const char *slash = length > 60 ? strchr(group->path + length - 60, '/') : NULL;
    const char *path = slash != NULL ? slash + 1 : group->path;
    return sim_format("%.120s%s%s%.60s", group->scenario,
                      group->is_also_simulated ? " (traces)" : "", group->has_namesake ? " " : "",
                      group->has_namesake ? path : "");
}

/* Returns the scenario's display name: scenario_base_name, plus the parameters if several groups share a scenario
 * file. */
static json_t *scenario_name_to_json(const struct many_report *report,
                                     const struct many_run_group *group)
{
    const struct many_run_group *groups = report->set->groups; /* Groups are sorted by path. */
    const bool shares_file =
        (group > groups && strcmp(group[-1].path, group->path) == 0) ||
        (group + 1 < groups + report->set->group_count && strcmp(group[1].path, group->path) == 0);
    struct sim_builder name = {0};
    char *base_name = scenario_base_name(group);
    sim_builder_text(&name, base_name);
    if (shares_file && group->value != NULL) {
        sim_builder_format(&name, " %.60s=%.60s", report->query->by, group->value);
    }
    if (shares_file && group->params[0] != '\0') {
        sim_builder_format(&name, " %s", group->params);
    }
    json_t *text = json_stringn_nocheck(name.bytes, strnlen(name.bytes, NAME_BYTES_MAX));
    sim_builder_clear(&name);
    free(base_name);
    return text;
}

/* ---- Scenarios --------------------------------------------------------------------------------- */

/* Returns a cumulative histogram as pairs [lag bound, copies with at most that lag], for the bucket bounds that metrics
 * exporters commonly use. */
static json_t *lag_histogram_to_json(const struct many_node_totals *node)
{
    static const double bounds_s[] = {0.001, 0.0025, 0.005, 0.01, 0.025, 0.05,   0.1,
                                      0.25,  0.5,    1,     2.5,  5,     10,     25,
                                      50,    100,    250,   1000, 10000, 100000, INFINITY};
    json_t *histogram = json_array();
    uint64_t count = 0;
    for (size_t i = 0, bucket = 0; i < sizeof bounds_s / sizeof bounds_s[0]; i++) {
        for (; bucket < SIM_LAG_MERGED_BUCKET_COUNT &&
               (node->lags[bucket] == 0 || sim_lag_merged_bound_s(bucket) <= bounds_s[i]);
             bucket++) {
            count += node->lags[bucket];
        }
        count += isinf(bounds_s[i]) ? node->ends[SIM_LAG_MISSING] : 0;
        json_array_append_new(
            histogram, json_pack("[oo]", number_to_json(bounds_s[i]), sim_json_count(count)));
    }
    return histogram;
}

static json_t *node_lag_to_json(const struct many_node_totals *node, enum bulk bulk)
{
    json_t *histogram =
        bulk == HISTOGRAMS && node->lags != NULL ? lag_histogram_to_json(node) : NULL;
    json_t *object =
        json_pack("{ss so so so so so so so s{so so?}}", "node", node->name, "max",
                  number_to_json(node->max_s), "stalest", number_to_json(node->stalest_s),
                  "ready_stalest", number_to_json(node->ready_stalest_s), "behind",
                  number_to_json(node->behind_s), "down", number_to_json(node->down_s), "not_ready",
                  number_to_json(node->not_ready_s), "stages", lag_stages_to_json(node->stages_s),
                  "extra", "runs", sim_json_count(node->runs), "histogram", histogram);
    for (int i = 0; i < SIM_LAG_END_COUNT; i++) {
        json_object_set_new(object, sim_lag_end_keys[i], sim_json_count(node->ends[i]));
    }
    return object;
}

static json_t *slow_copy_to_json(const struct many_slow_copy *slow)
{
    return json_pack("{ss ss so so so ss? so ss? so}", "node", slow->node, "path", slow->path,
                     "seed", sim_json_seed(slow->seed), "committed_s",
                     number_to_json(slow->committed_s), "lag_s", number_to_json(slow->lag_s),
                     "server", slow->server, "attempts", sim_json_count(slow->attempts),
                     "last_code", slow->last_code, "stages", lag_stages_to_json(slow->stages_s));
}

static json_t *transfer_to_json(const struct many_transfer_totals *pair)
{
    return json_pack("{ss ss so so so so so so}", "server", pair->server, "puller", pair->puller,
                     "files", sim_json_count(pair->files), "bytes", sim_json_count(pair->bytes),
                     "wasted_bytes", sim_json_count(pair->wasted_bytes), "refused",
                     sim_json_count(pair->refused), "broken", sim_json_count(pair->broken),
                     "retries", sim_json_count(pair->retries));
}

/* Adds an entry for one kind of failure to `failures`, if any run had that failure. */
static void add_failure(json_t *failures, const char *key, size_t runs, uint64_t files,
                        const struct many_run *example, bool is_loss)
{
    if (runs > 0) {
        json_object_set_new(failures, key,
                            json_pack("{so so so ss? s{ss?}}", "runs", sim_json_count(runs),
                                      "files", sim_json_count(files), "seed",
                                      sim_json_seed(example->seed), "repeat", example->repeat,
                                      "extra", "reason",
                                      is_loss ? example->loss : example->reason));
    }
}

static json_t *run_failures_to_json(const struct many_summary *summary)
{
    const struct many_run_group *group = summary->group;
    const struct many_run unmeasured = {.seed = group->unmeasured_seed,
                                        .repeat = group->unmeasured_repeat};
    json_t *failures = json_object();
    add_failure(failures, "lost", summary->lost_runs, summary->lost_files, summary->most_lost,
                true);
    add_failure(failures, "failed", summary->failed_runs, 0, summary->first_failed, false);
    add_failure(failures, "without_result", group->unmeasured, 0, &unmeasured, false);
    return failures;
}

/* Returns an object that has, for each distinct `violated`, the number of runs and the first of them. */
static json_t *violations_to_json(const struct many_result_set *set,
                                  const struct many_run_group *group)
{
    json_t *all = json_object();
    for (size_t i = 0; i < group->run_count; i++) {
        const struct many_run *run = &set->runs[group->first_run + i];
        if (run->violated != NULL && json_object_get(all, run->violated) == NULL) {
            json_object_set_new(
                all, run->violated,
                json_pack("{si ss? ss?}", "runs", 0, "repeat", run->repeat, "reason", run->reason));
        }
        json_t *runs = json_object_get(json_object_get(all, run->violated), "runs");
        (void)json_integer_set(runs, json_integer_value(runs) + 1);
    }
    return all;
}

static json_t *scenario_extra_to_json(const struct many_report *report,
                                      const struct many_summary *summary)
{
    const struct many_run_group *group = summary->group;
    char *base_name = scenario_base_name(group);
    json_t *extra = json_pack(
        "{so so ss ss? sb sb so so so so so so so so so}", "name",
        scenario_name_to_json(report, group), "base_name", unchecked_text_to_json(base_name),
        "program", group->program, "node_kind", many_setting(group, "nodes"), "is_traced",
        group->is_traced, "is_distributed", summary->is_distributed, "outdated",
        sim_json_count(summary->outdated), "lost_files", sim_json_count(summary->lost_files),
        "failed_runs", sim_json_count(summary->failed_runs), "watched_runs",
        sim_json_count(summary->watched_runs), "behind_runs", sim_json_count(summary->behind_runs),
        "ready_stalest", number_to_json(summary->ready_stalest_s), "refill_p99",
        number_to_json(summary->refill_p99), "stage_sum_s", number_to_json(summary->stage_sum_s),
        "remarks", report_remarks_document(&group->remarks));
    json_t *config = json_object();
    for (size_t i = 0; i < group->setting_count; i++) {
        if (group->settings[i].kind == MANY_CONFIG) {
            json_object_set_new(config, group->settings[i].name,
                                json_string(group->settings[i].value));
        }
    }
    json_object_update_new(extra, json_pack("{so so}", "config", config, "violations",
                                            violations_to_json(report->set, group)));
    free(base_name);
    return extra;
}

static json_t *scenario_summary_to_json(const struct many_report *report,
                                        const struct many_summary *summary, enum bulk bulk)
{
    const struct many_run_group *group = summary->group;
    const struct many_run *worst = summary->worst;
    const char *repeat = worst != NULL ? worst->repeat : NULL;
    json_t *lag = json_object(), *median = json_object(), *ranges = json_object();
    json_t *worst_extra =
        json_pack("{so?}", "arguments", group->is_traced ? sim_arguments_parse(repeat) : NULL);
    for (enum sim_measure i = 0; i < SIM_MEASURE_SERVICE_FIRST; i++) {
        json_object_set_new(median, sim_measure_name(i), interval_to_json(summary->median[i]));
    }
    for (enum sim_measure i = 0; i < MANY_QUANTILES; i++) {
        const char *key = sim_measure_name(i) + strlen("lag.");
        json_object_set_new(lag, key, interval_to_json(summary->lag[i]));
        json_object_set_new(ranges, sim_measure_name(i), interval_to_json(summary->range[i]));
        json_object_set_new(worst_extra, key,
                            number_to_json(worst != NULL ? worst->values[i] : NAN));
    }
    json_t *nodes = json_array(), *slow = json_array(), *transfers = json_array();
    json_t *notes = json_array();
    for (size_t i = 0; i < group->node_count; i++) {
        json_array_append_new(nodes, node_lag_to_json(&group->nodes[i], bulk));
    }
    for (size_t i = 0; bulk == SLOW_COPIES_AND_TRANSFERS && i < group->slow_count; i++) {
        json_array_append_new(slow, slow_copy_to_json(&group->slow[i]));
    }
    for (size_t i = 0; bulk == SLOW_COPIES_AND_TRANSFERS && i < group->transfer_count; i++) {
        json_array_append_new(transfers, transfer_to_json(&group->transfers[i]));
    }
    for (size_t i = 0; i < group->note_count; i++) {
        json_array_append_new(notes, json_string(group->notes[i]));
    }
    json_t *scenario = json_pack(
        "{ss ss ss ss? si si so so so so so s{so ss? so} so so so so so so so}", "scenario",
        group->scenario, "path", group->path, "params", group->params, "value", group->value,
        "seeds", (int)group->run_count, "without_result", (int)group->unmeasured, "copies",
        sim_json_count(summary->copies), "missing", sim_json_count(summary->missing), "lag", lag,
        "median_run", median, "stages", lag_stages_to_json(summary->stages_s), "worst", "seed",
        worst != NULL ? sim_json_seed(worst->seed) : json_null(), "repeat", repeat, "extra",
        worst_extra, "nodes", nodes, "slow_copies", slow, "transfers", transfers, "run_range",
        ranges, "notes", notes, "troubles", run_failures_to_json(summary), "extra",
        scenario_extra_to_json(report, summary));
    RP_ASSERT(scenario != NULL);
    report_remarks_json(&group->remarks, scenario);
    return scenario;
}

/* ---- Comparison and limits --------------------------------------------------------------------- */

static json_t *metric_change_to_json(const struct many_report *report,
                                     const struct many_metric_change *change)
{
    const struct many_regression_gate *gate = &change->gate;
    return json_pack(
        "{so ss so so so ss so ss sb so so s{ss so}}", "scenario",
        scenario_name_to_json(report, change->new), "figure", sim_measure_name(gate->measure),
        "before", interval_to_json(change->before), "now", interval_to_json(change->now), "change",
        interval_to_json(change->change), "change_is", gate->factor > 0 ? "factor" : "difference",
        "pairs", sim_json_count(change->pairs), "verdict",
        many_verdict_name(change->verdict, gate->measure), "closed", change->fails_gate,
        "probability", number_to_json(change->probability), "seeds_needed",
        sim_json_count(change->seeds_needed), "extra", "outcome",
        many_verdict_name(change->verdict, SIM_MEASURE_LAG_MAX), "gate", gate_to_json(gate));
}

static void add_comparison(const struct many_report *report, json_t *document)
{
    const struct many_comparison *comparison = report->comparison;
    for (size_t i = 0; i < comparison->count; i++) {
        json_array_append_new(json_object_get(document, "changes"),
                              metric_change_to_json(report, &comparison->changes[i]));
    }
    for (size_t i = 0; i < comparison->difference_count; i++) {
        const struct many_setting_difference *one = &comparison->differences[i];
        char text[256];
        many_difference_text(one, text);
        json_array_append_new(json_object_get(document, "differences"),
                              json_pack("{ss ss? ss? s{so}}", "name", one->name, "before",
                                        one->before, "now", one->now, "extra", "text",
                                        unchecked_text_to_json(text)));
    }
    json_object_set_new(json_object_get(document, "extra"), "comparison",
                        json_pack("{sb sb so so so so}", "is_unpaired", comparison->is_unpaired,
                                  "is_unfinished", comparison->is_old_unfinished, "only_new",
                                  sim_json_count(comparison->only_new), "only_old",
                                  sim_json_count(comparison->only_old), "wall_before_s",
                                  number_to_json(comparison->wall_before_s), "wall_now_s",
                                  number_to_json(comparison->wall_now_s)));
}

static json_t *limit_result_to_json(const struct many_report *report,
                                    const struct many_limit_result *limit)
{
    const struct many_run *worst = limit->worst;
    const enum sim_measure measure = limit->limit.measure;
    return json_pack("{so ss so so so ss? sb s{so}}", "scenario",
                     scenario_name_to_json(report, limit->group), "figure",
                     sim_measure_name(measure), "at_most", number_to_json(limit->limit.amount),
                     "worst", number_to_json(worst != NULL ? worst->values[measure] : NAN), "seed",
                     worst != NULL ? sim_json_seed(worst->seed) : json_null(), "repeat",
                     worst != NULL ? worst->repeat : NULL, "exceeded", limit->is_exceeded, "extra",
                     "gate", gate_to_json(&limit->limit));
}

/* ---- The document and its output formats ------------------------------------------------------- */

static json_t *report_to_json(const struct many_report *report, enum bulk bulk)
{
    const struct many_result_set *set = report->set;
    json_t *scenarios = json_array(), *limits = json_array();
    json_t *stages = json_array(), *ends = json_array();
    RP_ASSERT(set->group_count > 0);
    for (size_t i = 0; i < set->group_count; i++) {
        json_array_append_new(scenarios,
                              scenario_summary_to_json(report, &report->summaries[i], bulk));
    }
    for (size_t i = 0; report->limits != NULL && i < report->limits->count; i++) {
        json_array_append_new(limits, limit_result_to_json(report, &report->limits->list[i]));
    }
    for (size_t i = 0; i < SIM_LAG_STAGE_COUNT; i++) {
        json_array_append_new(stages, json_pack("{ss ss}", "key", sim_lag_stages[i].key,
                                                "description", sim_lag_stages[i].description));
    }
    for (size_t i = 0; i < SIM_LAG_END_COUNT; i++) {
        json_array_append_new(ends, json_string(sim_lag_end_keys[i]));
    }
    json_t *document = json_pack(
        "{si so so so s[] s[] so s{so so si so sb so}}", "version", 1, "window",
        unchecked_text_to_json(report->query->window), "by",
        unchecked_text_to_json(report->query->by), "scenarios", scenarios, "changes", "differences",
        "limits", limits, "extra", "stages", stages, "ends", ends, "seeds_min", MANY_SEEDS_MIN,
        "fresh_s", number_to_json(report->query->fresh_s), "is_unfinished", set->is_unfinished,
        "remarks", report_remarks_document(&set->remarks));
    report_remarks_json(&set->remarks, document);
    if (report->comparison != NULL) {
        add_comparison(report, document);
    }
    return document;
}

/* Copies a value as `report --json` shows it: without `extra`, with null for infinity, and in valid UTF-8. */
static json_t *copy_as_public_json(json_t *value)
{
    if (json_is_string(value)) {
        return sim_json_text(json_string_value(value));
    }
    if (!json_is_object(value) && !json_is_array(value)) {
        return fabs(json_real_value(value)) == DBL_MAX ? json_null() : json_incref(value);
    }
    json_t *copy = json_is_object(value) ? json_object() : json_array(), *member;
    const char *key;
    json_object_foreach(value, key, member)
    {
        if (strcmp(key, "extra") != 0) {
            json_object_set_new(copy, key, copy_as_public_json(member));
        }
    }
    for (size_t i = 0; i < json_array_size(value); i++) {
        json_array_append_new(copy, copy_as_public_json(json_array_get(value, i)));
    }
    return copy;
}

char *many_gate_text(const struct many_regression_gate *gate)
{
    return sim_lua_text("reports.lag.words", "gate", gate_to_json(gate));
}

void many_report_print(const struct many_report *report, enum many_form form,
                       const struct many_terminal_colours *colours, FILE *file)
{
    static const struct {
        const char *module;
        enum bulk bulk;
    } forms[] = {[MANY_TERMINAL] = {"reports.lag.terminal", NO_BULK},
                 [MANY_MARKDOWN] = {"reports.lag.markdown", NO_BULK},
                 [MANY_CSV] = {"reports.lag.csv", NO_BULK},
                 [MANY_OPENMETRICS] = {"reports.lag.openmetrics", HISTOGRAMS},
                 [MANY_JSON] = {NULL, SLOW_COPIES_AND_TRANSFERS}};
    json_t *document = report_to_json(report, forms[form].bulk);
    if (form == MANY_JSON) {
        json_t *shown = copy_as_public_json(document);
        (void)json_dumpf(shown, file, JSON_COMPACT | JSON_REAL_PRECISION(12));
        (void)fputc('\n', file);
        json_decref(shown);
        json_decref(document);
        return;
    }
    if (form == MANY_TERMINAL) {
        json_object_set_new(document, "colours",
                            json_pack("{ss ss ss ss}", "plain", colours->plain, "good",
                                      colours->good, "bad", colours->bad, "warn", colours->warn));
    }
    char *text = sim_lua_text(forms[form].module, "render", document);
    (void)fputs(text, file);
    free(text);
}

/* Returns the result of many_compute_percentile_band as rows [lag bound, low, median, high]. The rows cover the range
 * of lags that occur, from the bound just below the fastest copy to the bound that includes the slowest. Returns NULL
 * if the results have no histograms. */
static json_t *percentile_band_to_json(const struct many_result_set *set,
                                       const struct many_run_group *group)
{
    struct many_interval band[SIM_LAG_MERGED_BUCKET_COUNT];
    size_t first = 0, last = SIM_LAG_MERGED_BUCKET_COUNT - 1;
    if (group->bin_count == 0 || !many_compute_percentile_band(set, group, band)) {
        return NULL;
    }
    while (first < last && band[first + 1].high == 0) {
        first++;
    }
    while (last > first + 1 && band[last - 1].low == band[last].low &&
           band[last - 1].high == band[last].high) {
        last--;
    }
    json_t *rows = json_array();
    for (size_t i = first; i <= last; i++) {
        json_array_append_new(rows, json_pack("[ffff]", sim_lag_merged_bound_s(i), band[i].low,
                                              band[i].value, band[i].high));
    }
    return rows;
}

int many_report_write_pages(const struct many_report *report,
                            const struct many_worst_run_rerun *reruns, const char *folder,
                            const char *plots_folder, char note_out[REPORT_NOTE_BYTES])
{
    json_t *document = report_to_json(report, SLOW_COPIES_AND_TRANSFERS);
    for (size_t i = 0; i < report->set->group_count; i++) {
        json_object_update_new(
            json_array_get(json_object_get(document, "scenarios"), i),
            json_pack("{so? so so}", "band",
                      percentile_band_to_json(report->set, &report->set->groups[i]), "rerun_folder",
                      unchecked_text_to_json(reruns[i].folder), "rerun_note",
                      unchecked_text_to_json(reruns[i].note)));
    }
    return report_render("reports.lag.pages", "write", document, folder, plots_folder, note_out);
}
