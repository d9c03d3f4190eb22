/* Real and simulated runs side by side: how late copies were in each, and how much the runs differ. */
#include <math.h>
#include <string.h>

#include "reports/lag/report.h"

struct many_interval many_range(const struct many_report *report,
                                const struct many_figures *figures, enum sim_measure what)
{
    const struct many_group *group = figures->group;
    struct many_interval range = {figures->median[what].value, NAN, NAN};
    for (size_t i = 0; i < group->run_count; i++) {
        double value = report->set->runs[group->first_run + i].values[what];
        range.low = fmin(range.low, value); /* of one that is not known the other counts */
        range.high = fmax(range.high, value);
    }
    return range;
}

bool many_has_spread(const struct many_report *report)
{
    bool is_traced = false;
    for (size_t i = 0; i < report->set->group_count; i++) {
        is_traced = is_traced || report->set->groups[i].is_traced;
    }
    return is_traced && report->set->group_count > 1;
}

static void add_middle(struct many_table *table, const struct many_interval *range)
{
    char text[64];
    many_value(SIM_MEASURE_LAG_P99, range->value, text);
    many_table_cell(table, isinf(range->value) ? MANY_BAD : MANY_PLAIN, text);
}

static void add_range(struct many_table *table, const struct many_interval *range)
{
    char text[128] = "", low[64], high[64];
    many_value(SIM_MEASURE_LAG_P99, range->low, low);
    many_value(SIM_MEASURE_LAG_P99, range->high, high);
    if (low[0] != '\0') {
        snprintf(text, sizeof text, "%.60s to %.60s", low, high);
    }
    many_table_cell(table, MANY_PLAIN, text);
}

/* What matters most comes first: a narrow screen shows only the first columns. */
void many_spread_table(const struct many_report *report, struct many_table *table)
{
    many_table_begin(table, "Side by side");
    many_table_column(table, "name", false, false);
    many_table_column(table, "p50", true, false);
    many_table_column(table, "p99", true, false);
    many_table_column(table, "p50 of all runs", true, false);
    many_table_column(table, "p99 of all runs", true, false);
    many_table_column(table, "runs", true, false);
    many_table_column(table, "nodes", false, false);
    for (size_t i = 0; i < report->set->group_count; i++) {
        const struct many_figures *figures = &report->figures[i];
        struct many_interval p50 = many_range(report, figures, SIM_MEASURE_LAG_P50);
        struct many_interval p99 = many_range(report, figures, SIM_MEASURE_LAG_P99);
        const char *nodes = many_setting(figures->group, "nodes");
        char name[MANY_NAME_BYTES];
        many_name(report, figures->group, name);
        many_table_name(table, name, NULL);
        add_middle(table, &p50);
        add_middle(table, &p99);
        add_range(table, &p50);
        add_range(table, &p99);
        many_table_count(table, MANY_PLAIN, figures->group->run_count);
        many_table_cell(table, MANY_PLAIN, nodes != NULL ? nodes : "simulated");
    }
}
