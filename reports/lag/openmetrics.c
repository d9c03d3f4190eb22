/* OpenMetrics text, with names like those of exporters, so that one panel shows simulated and real clusters.
 *
 * Lags are a histogram. It has no sum, since what is missing is infinitely late, and by the format no count either: that is
 * the bucket +Inf. */
#include <math.h>

#include "reports/lag/report.h"

static const double bounds[] = {0.001, 0.0025, 0.005, 0.01, 0.025, 0.05,  0.1,
                                0.25,  0.5,    1,     2.5,  5,     10,    25,
                                50,    100,    250.0, 1000, 10000, 100000};

static void write_label(const char *name, const char *value, FILE *file)
{
    fprintf(file, "%s=\"", name);
    for (; *value != '\0'; value++) {
        fputs(*value == '"' || *value == '\\' ? "\\" : "", file);
        fputc(*value, file);
    }
    fputc('"', file);
}

/* Without the closing brace. */
static void write_labels(const struct many_report *report, const struct many_group *group,
                         const struct many_node *node, FILE *file)
{
    fputc('{', file);
    write_label("scenario", group->scenario, file);
    fputc(',', file);
    write_label("node", node->name, file);
    if (group->params[0] != '\0') {
        fputc(',', file);
        write_label("parameters", group->params, file);
    }
    if (group->value != NULL) {
        fputc(',', file);
        write_label("by", report->query->by, file);
        fputc(',', file);
        write_label("value", group->value, file);
    }
}

/* A bound of ours counts below the first of theirs that is no smaller. */
static void write_lags(const struct many_report *report, const struct many_group *group,
                       const struct many_node *node, FILE *file)
{
    uint64_t count = 0;
    size_t bucket = 0;
    if (node->lags == NULL) {
        return;
    }
    for (size_t i = 0; i < sizeof bounds / sizeof bounds[0]; i++) {
        for (; bucket < MANY_BUCKETS && many_bound_s(bucket) <= bounds[i]; bucket++) {
            count += node->lags[bucket];
        }
        fputs("replisim_lag_seconds_bucket", file);
        write_labels(report, group, node, file);
        /* Canonical numbers have a point. */
        fprintf(file,
                bounds[i] < 1 || bounds[i] != floor(bounds[i]) ? ",le=\"%g\"} %llu\n"
                                                               : ",le=\"%.1f\"} %llu\n",
                bounds[i], (unsigned long long)count);
    }
    for (; bucket < MANY_BUCKETS; bucket++) {
        count += node->lags[bucket];
    }
    count += node->ends[MANY_NEVER];
    fputs("replisim_lag_seconds_bucket", file);
    write_labels(report, group, node, file);
    fprintf(file, ",le=\"+Inf\"} %llu\n", (unsigned long long)count);
}

static double missing_of(const struct many_node *node)
{
    return (double)node->ends[MANY_NEVER];
}

static double stalest_of(const struct many_node *node)
{
    return node->stalest_s;
}

static double behind_of(const struct many_node *node)
{
    return node->runs > 0 ? node->behind_s : NAN;
}

static const struct {
    const char *name, *unit, *help;
    double (*value_of)(const struct many_node *node);
} gauges[] = {
    {"replisim_copies_missing", NULL, "Copies that never arrived.", missing_of},
    {"replisim_staleness_max_seconds", "seconds",
     "Greatest age of a committed file that the node lacked.", stalest_of},
    {"replisim_ready_behind_seconds", "seconds",
     "How long the node was ready and over a second behind, in all runs.", behind_of},
};

void many_openmetrics(const struct many_report *report, FILE *file)
{
    const struct many_set *set = report->set;
    fputs("# TYPE replisim_lag_seconds histogram\n# UNIT replisim_lag_seconds seconds\n"
          "# HELP replisim_lag_seconds From the commit of a file to its presence on a node.\n",
          file);
    for (size_t i = 0; i < set->group_count; i++) {
        for (size_t k = 0; k < set->groups[i].node_count; k++) {
            write_lags(report, &set->groups[i], &set->groups[i].nodes[k], file);
        }
    }
    for (size_t gauge = 0; gauge < sizeof gauges / sizeof gauges[0]; gauge++) {
        fprintf(file, "# TYPE %s gauge\n", gauges[gauge].name);
        if (gauges[gauge].unit != NULL) {
            fprintf(file, "# UNIT %s %s\n", gauges[gauge].name, gauges[gauge].unit);
        }
        fprintf(file, "# HELP %s %s\n", gauges[gauge].name, gauges[gauge].help);
        for (size_t i = 0; i < set->group_count; i++) {
            for (size_t k = 0; k < set->groups[i].node_count; k++) {
                const struct many_node *node = &set->groups[i].nodes[k];
                double value = gauges[gauge].value_of(node);
                if (!isnan(value)) {
                    fputs(gauges[gauge].name, file);
                    write_labels(report, &set->groups[i], node, file);
                    fprintf(file, isinf(value) ? "} +Inf\n" : "} %.9g\n", value);
                }
            }
        }
    }
    fputs("# EOF\n", file);
}
