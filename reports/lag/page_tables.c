#include "reports/lag/page_tables.h"

#include <math.h>

#include "reports/run/format.h"

static void add_columns(struct many_table *table, const char *title, const char *const *names,
                        size_t text_count, size_t count)
{
    many_table_begin(table, title);
    for (size_t i = 0; i < count; i++) {
        many_table_column(table, names[i], i >= text_count, false);
    }
}

static void add_value(struct many_table *table, enum sim_measure what, double value)
{
    char text[64];
    many_value(what, value, text);
    many_table_cell(table, isinf(value) ? MANY_BAD : MANY_PLAIN, text);
}

static void add_seconds(struct many_table *table, double seconds)
{
    add_value(table, SIM_MEASURE_LAG_MAX, seconds);
}

static void add_count(struct many_table *table, uint64_t count)
{
    many_table_count(table, MANY_PLAIN, count);
}

void many_quantiles_table(const struct many_figures *figures, struct many_table *table)
{
    static const char *const rows[MANY_QUANTILES] = {"half within", "90 % within", "99 % within",
                                                     "latest"};
    static const char *const names[] = {"copies", "over all copies", "in the median run",
                                        "in the worst run"};
    bool is_one = figures->group->run_count == 1;
    add_columns(table, "Quantiles of lag", names, 1, is_one ? 2 : sizeof names / sizeof names[0]);
    for (int i = 0; i < MANY_QUANTILES; i++) {
        char all[128] = "", median[128];
        if (figures->is_distributed || i == SIM_MEASURE_LAG_MAX || is_one) {
            many_estimate((enum sim_measure)i, &figures->lag[i], all);
        }
        many_table_cell(table, MANY_PLAIN, rows[i]);
        many_table_cell(table, MANY_PLAIN, all);
        if (is_one) {
            continue; /* the others would say the same */
        }
        many_estimate((enum sim_measure)i, &figures->median[i], median);
        many_table_cell(table, MANY_PLAIN, median);
        add_value(table, (enum sim_measure)i,
                  figures->worst != NULL ? figures->worst->values[i] : NAN);
    }
}

void many_stages_table(const struct many_group *group, struct many_table *table)
{
    many_table_begin(table, "Where the time went");
    many_table_column(table, "node", false, false);
    for (int i = 0; i < MANY_STAGE_COUNT; i++) {
        many_table_column(table, many_stage_text((enum many_stage)i), true, false);
    }
    many_table_column(table, "mean lag", true, false);
    for (size_t k = 0; k < group->node_count && k < MANY_ROWS_MAX; k++) {
        const struct many_node *node = &group->nodes[k];
        double sum_s = 0, copies = 0;
        for (int i = 0; i < MANY_STAGE_COUNT; i++) {
            sum_s += node->stages_s[i];
        }
        for (int i = 0; i < MANY_END_COUNT; i++) {
            copies += (double)node->ends[i];
        }
        if (sum_s > 0 && copies > 0) {
            many_table_name(table, node->name, NULL);
            for (int i = 0; i < MANY_STAGE_COUNT; i++) {
                double share = 100 * node->stages_s[i] / sum_s;
                char text[16];
                snprintf(text, sizeof text, "%.0f %%", share);
                many_table_cell(table, share >= 50 ? MANY_DOUBT : MANY_PLAIN, text);
            }
            add_seconds(table, sum_s / copies);
        }
    }
}

/* What matters most comes first: a narrow screen shows only the first columns. */
void many_nodes_table(const struct many_group *group, struct many_table *table)
{
    static const char *const names[] = {
        "node",    "ready but behind", "longest at once", "latest",    "stalest", "missing",
        "arrived", "in the closing",   "replaced before", "not ready", "down"};
    add_columns(table, "Nodes", names, 1, sizeof names / sizeof names[0]);
    for (size_t i = 0; i < group->node_count && i < MANY_ROWS_MAX; i++) {
        const struct many_node *node = &group->nodes[i];
        double runs = node->runs > 0 ? (double)node->runs : NAN;
        many_table_name(table, node->name, NULL);
        add_seconds(table, node->behind_s / runs);
        add_seconds(table, node->ready_stalest_s);
        add_seconds(table, node->max_s);
        add_seconds(table, node->stalest_s);
        many_table_count(table, node->ends[MANY_NEVER] > 0 ? MANY_BAD : MANY_PLAIN,
                         node->ends[MANY_NEVER]);
        add_count(table, node->ends[MANY_ARRIVED]);
        add_count(table, node->ends[MANY_AFTER_STORY]);
        add_count(table, node->ends[MANY_SUPERSEDED] + node->ends[MANY_DELETED]);
        add_seconds(table, node->not_ready_s / runs);
        add_seconds(table, node->down_s / runs);
    }
}

void many_flows_table(const struct many_group *group, struct many_table *table)
{
    static const char *const names[] = {"from",   "to",      "files",  "bytes",
                                        "wasted", "refused", "broken", "retries"};
    add_columns(table, "Who served whom", names, 2, sizeof names / sizeof names[0]);
    for (size_t i = 0; i < group->flow_count && i < MANY_ROWS_MAX; i++) {
        const struct many_flow *flow = &group->flows[i];
        bool is_rest = flow->server[0] == '\0';
        many_table_name(table, is_rest ? "all others" : flow->server, NULL);
        many_table_name(table, flow->puller, NULL);
        add_count(table, flow->files);
        add_value(table, SIM_MEASURE_BYTES, (double)flow->bytes);
        add_value(table, SIM_MEASURE_BYTES, (double)flow->wasted_bytes);
        add_count(table, flow->refused);
        add_count(table, flow->broken);
        add_count(table, flow->retries);
    }
}

void many_slow_table(const struct many_group *group, struct many_table *table)
{
    many_table_begin(table, "The slowest copies");
    many_table_column(table, "node", false, false);
    many_table_column(table, "file", false, false);
    many_table_column(table, group->is_traced ? "run" : "seed", true, false);
    many_table_column(table, "lag", true, false);
    for (int i = 0; i < MANY_STAGE_COUNT; i++) {
        many_table_column(table, many_stage_text((enum many_stage)i), true, false);
    }
    many_table_column(table, "attempts", true, false);
    many_table_column(table, "last failure", false, false);
    for (size_t k = 0; k < group->slow_count; k++) {
        const struct many_slow *slow = &group->slow[k];
        many_table_name(table, slow->node, NULL);
        many_table_name(table, slow->path, NULL);
        add_count(table, slow->seed);
        add_seconds(table, slow->lag_s);
        for (int i = 0; i < MANY_STAGE_COUNT; i++) {
            add_seconds(table, slow->stages_s[i]);
        }
        add_count(table, slow->attempts);
        many_table_name(table, slow->last_code != NULL ? report_failure_text(slow->last_code) : "",
                        NULL);
    }
}

void many_origin_table(const struct many_report *report, const struct many_group *group,
                       struct many_table *table)
{
    char runs[96];
    many_table_begin(table, "Where this comes from");
    many_table_column(table, "what", false, false);
    many_table_column(table, "value", false, false);
    many_table_cell(table, MANY_PLAIN, group->is_traced ? "traces" : "scenario");
    many_table_name(table, group->path, NULL);
    if (!group->is_traced) {
        many_table_cell(table, MANY_PLAIN, "parameters");
        many_table_name(table, group->params[0] != '\0' ? group->params : "as in the scenario",
                        NULL);
    }
    if (group->value != NULL) {
        many_table_name(table, report->query->by, NULL);
        many_table_name(table, group->value, NULL);
    }
    many_table_cell(table, MANY_PLAIN, "replisim");
    many_table_name(table, group->program[0] != '\0' ? group->program : "not known", NULL);
    many_table_cell(table, MANY_PLAIN, "runs");
    snprintf(runs, sizeof runs,
             group->unmeasured > 0 ? "%zu, and %zu more that ended without a result" : "%zu",
             group->run_count, group->unmeasured);
    many_table_cell(table, MANY_PLAIN, runs);
}
