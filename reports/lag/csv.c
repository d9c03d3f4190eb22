/* One row a scenario, node and statistic; numbers without units. "inf" is never, and what is not known is empty. */
#include <math.h>

#include "reports/lag/report.h"
#include "sim/base/csv.h"

static void write_number(double number, FILE *file)
{
    if (!isnan(number)) {
        fprintf(file, "%.9g", number);
    }
}

struct rows {
    const struct many_report *report;
    const struct many_group *group;
    FILE *file;
};

static void write_row(const struct rows *rows, const char *node, const char *statistic,
                      const struct many_interval *interval)
{
    if (isnan(interval->value)) {
        return;
    }
    sim_csv_text(rows->group->scenario, rows->file);
    fputc(',', rows->file);
    sim_csv_text(node, rows->file);
    fprintf(rows->file, ",%s,", statistic);
    write_number(interval->value, rows->file);
    fputc(',', rows->file);
    write_number(interval->low, rows->file);
    fputc(',', rows->file);
    write_number(interval->high, rows->file);
    fprintf(rows->file, ",%zu,", rows->group->run_count);
    if (rows->group->value != NULL) {
        char set[MANY_NAME_BYTES];
        snprintf(set, sizeof set, "%.60s=%.60s%s%.100s", rows->report->query->by,
                 rows->group->value, rows->group->params[0] != '\0' ? " " : "",
                 rows->group->params);
        sim_csv_text(set, rows->file);
    } else {
        sim_csv_text(rows->group->params, rows->file);
    }
    fputc('\n', rows->file);
}

static void write_value(const struct rows *rows, const char *node, const char *statistic,
                        double value)
{
    const struct many_interval interval = {value, NAN, NAN};
    write_row(rows, node, statistic, &interval);
}

static void write_node(const struct rows *rows, const struct many_node *node)
{
    write_value(rows, node->name, "lag.max", node->max_s);
    for (int i = 0; i < MANY_END_COUNT; i++) {
        write_value(rows, node->name, many_end_key((enum many_end)i), (double)node->ends[i]);
    }
    write_value(rows, node->name, "stale.max", node->stalest_s);
    if (node->runs > 0) {
        write_value(rows, node->name, "stale.ready", node->ready_stalest_s);
        write_value(rows, node->name, "behind", node->behind_s);
        write_value(rows, node->name, "down", node->down_s);
        write_value(rows, node->name, "not_ready", node->not_ready_s);
    }
}

void many_csv(const struct many_report *report, FILE *file)
{
    fputs("scenario,node,statistic,value,low,high,seeds,parameters\n", file);
    for (size_t i = 0; i < report->set->group_count; i++) {
        const struct many_figures *figures = &report->figures[i];
        const struct rows rows = {report, figures->group, file};
        for (int what = 0; what < SIM_MEASURE_COUNT; what++) {
            char name[32];
            snprintf(name, sizeof name, "run.%s", sim_measure_name((enum sim_measure)what));
            if (what < MANY_QUANTILES && (figures->is_distributed || what == SIM_MEASURE_LAG_MAX)) {
                write_row(&rows, "", sim_measure_name((enum sim_measure)what), &figures->lag[what]);
            }
            write_row(&rows, "", name, &figures->median[what]);
        }
        write_value(&rows, "", "copies", (double)figures->copies);
        write_value(&rows, "", "missing", (double)figures->missing);
        write_value(&rows, "", "refill.p99", figures->refill_p99);
        write_value(&rows, "", "lost", (double)figures->lost_files);
        write_value(&rows, "", "failed_runs", (double)figures->failed_runs);
        for (size_t k = 0; k < figures->group->node_count; k++) {
            write_node(&rows, &figures->group->nodes[k]);
        }
    }
}
