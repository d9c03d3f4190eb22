#include "sim/base/json_value.h"
#include "sim/lag/copies_internal.h"

static const char *window_name(const struct sim_lag_report *report, size_t window)
{
    return window < report->window_count ? report->windows[window].name : "";
}

static void set_outcome_counts(json_t *object, const struct sim_lag_statistics *sums)
{
    for (size_t end = 0; end < SIM_LAG_END_COUNT; end += 1) {
        json_object_set_new(object, sim_lag_end_keys[end], sim_json_count(sums->ends[end]));
    }
}

/* Quantiles are null when no copy has a lag, because 0 would claim instant replication. */
static void set_quantiles(json_t *object, const struct sim_lag_statistics *sums)
{
    const uint64_t *ends = sums->ends;
    bool is_known = ends[SIM_LAG_ARRIVED] + ends[SIM_LAG_AFTER_STORY] + ends[SIM_LAG_MISSING] != 0;
    json_object_set_new(object, "p50", is_known ? sim_json_real(sums->p50_s) : json_null());
    json_object_set_new(object, "p90", is_known ? sim_json_real(sums->p90_s) : json_null());
    json_object_set_new(object, "p99", is_known ? sim_json_real(sums->p99_s) : json_null());
    json_object_set_new(object, "max", is_known ? sim_json_real(sums->max_s) : json_null());
}

/* The JSON key `unbounded` is an older name for `missing`, the count of file copies that never arrived. */
static void set_totals(json_t *object, const struct sim_lag_statistics *sums)
{
    json_object_set_new(object, "count", sim_json_count(sim_lag_count(sums)));
    json_object_set_new(object, "unbounded", sim_json_count(sums->ends[SIM_LAG_MISSING]));
    set_quantiles(object, sums);
}

static void set_histogram_buckets(json_t *object, const struct sim_lag_node_window_stats *part)
{
    json_t *list = json_array();
    for (size_t i = 0; i < part->bucket_count; i += 1) {
        json_array_append_new(list, json_pack("[oo]", sim_json_real(part->buckets[i].bound_s),
                                              sim_json_count(part->buckets[i].count)));
    }
    json_object_set_new(object, "buckets", list);
}

static json_t *windows_json(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    for (size_t i = 0; i < report->window_count; i += 1) {
        const struct sim_lag_window *window = &report->windows[i];
        json_array_append_new(list, json_pack("{so so so}", "name", sim_json_text(window->name),
                                              "from_s", sim_json_real(window->from_s), "to_s",
                                              sim_json_real(window->to_s)));
    }
    return list;
}

static json_t *node_window_stats_json(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    for (size_t i = 0; i < report->part_count; i += 1) {
        const struct sim_lag_node_window_stats *part = &report->parts[i];
        json_t *row =
            json_pack("{so so ss}", "window", sim_json_text(window_name(report, part->window)),
                      "node", sim_json_text(part->node), "kind", sim_lag_kind_keys[part->kind]);
        set_outcome_counts(row, &part->sums);
        set_quantiles(row, &part->sums);
        set_histogram_buckets(row, part);
        json_array_append_new(list, row);
    }
    return list;
}

static json_t *staleness_json(const struct sim_lag_report *report)
{
    json_t *nodes = json_object();
    for (size_t i = 0; i < report->staleness_count; i += 1) {
        const struct sim_lag_staleness *node = &report->staleness[i];
        json_t *row =
            json_pack("{so so so so so so}", "max", sim_json_real(node->max_s), "max_at",
                      sim_json_real(node->max_at_s), "ready_max", sim_json_real(node->ready_max_s),
                      "behind", sim_json_real(node->behind_s), "not_ready",
                      sim_json_real(node->not_ready_s), "down", sim_json_real(node->down_s));
        json_object_set_new(nodes, node->node, row);
    }
    return nodes;
}

static json_t *transfers_json(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    for (size_t i = 0; i < report->transfer_count; i += 1) {
        const struct sim_lag_transfer *pair = &report->transfers[i];
        json_array_append_new(
            list, json_pack("{so so so so so so so so}", "server", sim_json_text(pair->server),
                            "puller", sim_json_text(pair->puller), "files",
                            sim_json_count(pair->files), "bytes", sim_json_count(pair->bytes),
                            "wasted_bytes", sim_json_count(pair->wasted_bytes), "refused",
                            sim_json_count(pair->refused), "broken", sim_json_count(pair->broken),
                            "retries", sim_json_count(pair->retries)));
    }
    return list;
}

static json_t *stage_totals_json(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    for (size_t i = 0; i < report->stage_count; i += 1) {
        const struct sim_lag_stage_sum *sum = &report->stages[i];
        json_array_append_new(list, json_pack("{so so ss so so}", "window",
                                              sim_json_text(window_name(report, sum->window)),
                                              "node", sim_json_text(sum->node), "stage",
                                              sim_lag_stages[sum->stage].key, "copies",
                                              sim_json_count(sum->copies), "seconds",
                                              sim_json_real(sum->seconds)));
    }
    return list;
}

static json_t *slow_copies_json(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    for (size_t i = 0; i < report->slow_copy_count; i += 1) {
        const struct sim_lag_slow_copy *copy = &report->slow_copies[i];
        json_t *row = json_pack(
            "{so so so so so so so}", "node", sim_json_text(copy->node), "path",
            sim_json_text(copy->path), "committed_s", sim_json_real(copy->committed_s), "lag_s",
            sim_json_real(copy->lag_s), "server", sim_json_text(copy->server), "attempts",
            sim_json_count(copy->attempts), "last_code", sim_json_text(copy->last_code));
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
            json_object_set_new(row, sim_lag_stages[stage].key,
                                sim_json_real(copy->stages_s[stage]));
        }
        json_array_append_new(list, row);
    }
    return list;
}

json_t *sim_lag_report_json(const struct sim_lag_report *report)
{
    json_t *all = json_object();
    set_totals(all, &report->all);
    set_outcome_counts(all, &report->all);
    return json_pack("{so so so so so so so}", "lag_seconds", all, "windows", windows_json(report),
                     "lag_parts", node_window_stats_json(report), "staleness",
                     staleness_json(report), "transfers", transfers_json(report), "stages",
                     stage_totals_json(report), "slow_copies", slow_copies_json(report));
}

json_t *sim_lag_by_node_json(const struct sim_lag_copies *copies)
{
    struct sim_lag_report report = {0};
    json_t *list = json_array();
    lag_report_by_node(copies, &report);
    for (size_t i = 0; i < report.part_count; i += 1) {
        json_t *row = json_pack("{so}", "node", sim_json_text(report.parts[i].node));
        set_totals(row, &report.parts[i].sums);
        set_histogram_buckets(row, &report.parts[i]);
        json_array_append_new(list, row);
    }
    sim_lag_report_clear(&report);
    return list;
}
