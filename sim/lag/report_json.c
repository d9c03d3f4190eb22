#include "sim/base/json_value.h"
#include "sim/lag/lag.h"

/* Takes the row; false: no memory. */
static bool append(json_t *list, json_t *row)
{
    return json_array_append_new(list, row) == 0;
}

static bool set(json_t *object, const char *key, json_t *value)
{
    return json_object_set_new(object, key, value) == 0;
}

/* Gives the value if it is whole; else releases it and gives NULL. */
static json_t *whole(json_t *value, bool is_whole)
{
    if (!is_whole) {
        json_decref(value);
        return NULL;
    }
    return value;
}

static const char *window_name(const struct sim_lag_report *report, size_t window)
{
    return window < report->window_count ? report->windows[window].name : "";
}

static bool set_ends(json_t *object, const struct sim_lag_sums *sums)
{
    bool is_set = true;
    for (size_t end = 0; end < SIM_LAG_END_COUNT; end += 1) {
        is_set = is_set && set(object, sim_lag_end_key((enum sim_lag_end)end),
                               sim_json_count(sums->ends[end]));
    }
    return is_set;
}

/* Null when no copy has a lag: 0 would be none at all. */
static json_t *make_quantile(const struct sim_lag_sums *sums, double lag_s)
{
    const uint64_t *ends = sums->ends;
    bool is_known = ends[SIM_LAG_ARRIVED] + ends[SIM_LAG_AFTER_STORY] + ends[SIM_LAG_MISSING] != 0;
    return is_known ? sim_json_real(lag_s) : json_null();
}

static bool set_quantiles(json_t *object, const struct sim_lag_sums *sums)
{
    return set(object, "p50", make_quantile(sums, sums->p50_s)) &&
           set(object, "p90", make_quantile(sums, sums->p90_s)) &&
           set(object, "p99", make_quantile(sums, sums->p99_s)) &&
           set(object, "max", make_quantile(sums, sums->max_s));
}

/* `unbounded` is `missing` by its older name. */
static json_t *make_all(const struct sim_lag_sums *sums)
{
    json_t *all = json_object();
    bool is_whole = set(all, "count", sim_json_count(sim_lag_count(sums))) &&
                    set(all, "unbounded", sim_json_count(sums->ends[SIM_LAG_MISSING])) &&
                    set_quantiles(all, sums) && set_ends(all, sums);
    return whole(all, is_whole);
}

static json_t *make_windows(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    bool is_whole = list != NULL;
    for (size_t i = 0; i < report->window_count && is_whole; i += 1) {
        const struct sim_lag_window *window = &report->windows[i];
        is_whole = append(list, json_pack("{so so so}", "name", sim_json_text(window->name),
                                          "from_s", sim_json_real(window->from_s), "to_s",
                                          sim_json_real(window->to_s)));
    }
    return whole(list, is_whole);
}

static json_t *make_buckets(const struct sim_lag_part *part)
{
    json_t *list = json_array();
    bool is_whole = list != NULL;
    for (size_t i = 0; i < part->bucket_count && is_whole; i += 1) {
        const struct sim_lag_bucket *bucket = &part->buckets[i];
        is_whole = append(
            list, json_pack("[oo]", sim_json_real(bucket->bound_s), sim_json_count(bucket->count)));
    }
    return whole(list, is_whole);
}

static json_t *make_parts(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    bool is_whole = list != NULL;
    for (size_t i = 0; i < report->part_count && is_whole; i += 1) {
        const struct sim_lag_part *part = &report->parts[i];
        json_t *row =
            json_pack("{so so ss}", "window", sim_json_text(window_name(report, part->window)),
                      "node", sim_json_text(part->node), "kind", sim_lag_kind_key(part->kind));
        is_whole = append(list, row) && set_ends(row, &part->sums) &&
                   set_quantiles(row, &part->sums) && set(row, "buckets", make_buckets(part));
    }
    return whole(list, is_whole);
}

static json_t *make_staleness(const struct sim_lag_report *report)
{
    json_t *nodes = json_object();
    bool is_whole = nodes != NULL;
    for (size_t i = 0; i < report->staleness_count && is_whole; i += 1) {
        const struct sim_lag_staleness *node = &report->staleness[i];
        json_t *row =
            json_pack("{so so so so so so}", "max", sim_json_real(node->max_s), "max_at",
                      sim_json_real(node->max_at_s), "ready_max", sim_json_real(node->ready_max_s),
                      "behind", sim_json_real(node->behind_s), "not_ready",
                      sim_json_real(node->not_ready_s), "down", sim_json_real(node->down_s));
        is_whole = set(nodes, node->node, row);
    }
    return whole(nodes, is_whole);
}

static json_t *make_transfers(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    bool is_whole = list != NULL;
    for (size_t i = 0; i < report->transfer_count && is_whole; i += 1) {
        const struct sim_lag_transfer *pair = &report->transfers[i];
        is_whole = append(
            list, json_pack("{so so so so so so so so}", "server", sim_json_text(pair->server),
                            "puller", sim_json_text(pair->puller), "files",
                            sim_json_count(pair->files), "bytes", sim_json_count(pair->bytes),
                            "wasted_bytes", sim_json_count(pair->wasted_bytes), "refused",
                            sim_json_count(pair->refused), "broken", sim_json_count(pair->broken),
                            "retries", sim_json_count(pair->retries)));
    }
    return whole(list, is_whole);
}

static json_t *make_stages(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    bool is_whole = list != NULL;
    for (size_t i = 0; i < report->stage_count && is_whole; i += 1) {
        const struct sim_lag_stage_sum *sum = &report->stages[i];
        is_whole =
            append(list, json_pack("{so so ss so so}", "window",
                                   sim_json_text(window_name(report, sum->window)), "node",
                                   sim_json_text(sum->node), "stage", sim_lag_stage_key(sum->stage),
                                   "copies", sim_json_count(sum->copies), "seconds",
                                   sim_json_real(sum->seconds)));
    }
    return whole(list, is_whole);
}

static json_t *make_slow_copies(const struct sim_lag_report *report)
{
    json_t *list = json_array();
    bool is_whole = list != NULL;
    for (size_t i = 0; i < report->slow_copy_count && is_whole; i += 1) {
        const struct sim_lag_slow_copy *copy = &report->slow_copies[i];
        json_t *row = json_pack(
            "{so so so so so so so}", "node", sim_json_text(copy->node), "path",
            sim_json_text(copy->path), "committed_s", sim_json_real(copy->committed_s), "lag_s",
            sim_json_real(copy->lag_s), "server", sim_json_text(copy->server), "attempts",
            sim_json_count(copy->attempts), "last_code", sim_json_text(copy->last_code));
        is_whole = append(list, row);
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && is_whole; stage += 1) {
            is_whole = set(row, sim_lag_stage_key((enum sim_lag_stage)stage),
                           sim_json_real(copy->stages_s[stage]));
        }
    }
    return whole(list, is_whole);
}

json_t *sim_lag_report_json(const struct sim_lag_report *report)
{
    json_t *members = json_object();
    bool is_whole = set(members, "lag_seconds", make_all(&report->all)) &&
                    set(members, "windows", make_windows(report)) &&
                    set(members, "lag_parts", make_parts(report)) &&
                    set(members, "staleness", make_staleness(report)) &&
                    set(members, "transfers", make_transfers(report)) &&
                    set(members, "stages", make_stages(report)) &&
                    set(members, "slow_copies", make_slow_copies(report));
    return whole(members, is_whole);
}
