#include "reports/run/lag.h"

#include <stdlib.h>
#include <string.h>

#include "reports/run/gnuplot.h"

static int order_of_numbers(const void *left_pointer, const void *right_pointer)
{
    double left = *(const double *)left_pointer;
    double right = *(const double *)right_pointer;
    return (left > right) - (left < right);
}

static double floored(double lag_s)
{
    return lag_s < REPORT_LAG_FLOOR_S ? REPORT_LAG_FLOOR_S : lag_s;
}

/* ---- Distribution ---------------------------------------------------------------------------- */

/* The share counts unbounded copies too: a curve that ends below 100 % has some. The point at 0 %
 * keeps a section of a node that got nothing from being empty. */
static void write_shares(double *lags, size_t bounded, size_t total, FILE *script)
{
    size_t stride = bounded / REPORT_POINT_COUNT_MAX + 1;
    qsort(lags, bounded, sizeof *lags, order_of_numbers);
    fprintf(script, "%.9f 0\n", bounded > 0 ? floored(lags[0]) : REPORT_LAG_FLOOR_S);
    for (size_t i = 0; i < bounded; i++) {
        if (i % stride == stride - 1 || i + 1 == bounded) {
            fprintf(script, "%.9f %.6f\n", floored(lags[i]),
                    100.0 * (double)(i + 1) / (double)total);
        }
    }
}

/* Of sorted lags, at least one. gnuplot's own statistics leave out what is beyond the axis of the plot before. */
static void write_reach(const double *lags, size_t bounded, FILE *script)
{
    fprintf(script, "fastest = %.9f\nslowest = %.9f\n", floored(lags[0]),
            floored(lags[bounded - 1]));
}

/* Of one node, or of all with NULL. */
static void write_node_shares(const struct report_run *run, const char *node, double *lags,
                              FILE *script)
{
    size_t bounded = 0, total = 0;
    for (size_t i = 0; i < run->sample_count; i++) {
        if (node == NULL || strcmp(run->samples[i].node, node) == 0) {
            total += 1;
            if (run->samples[i].lag_s >= 0) {
                lags[bounded++] = run->samples[i].lag_s;
            }
        }
    }
    write_shares(lags, bounded, total, script);
}

static bool has_samples(const struct report_run *run, const char *node)
{
    size_t i = 0;
    while (i < run->sample_count && strcmp(run->samples[i].node, node) != 0) {
        i += 1;
    }
    return i < run->sample_count;
}

/* All nodes, or none when there are too many. */
static struct report_coloured colour_all(const struct report_run *run)
{
    struct report_coloured coloured = {{NULL}};
    for (size_t i = 0; i < run->sample_count; i++) {
        size_t place = 0;
        while (place < REPORT_CURVES_MAX && coloured.nodes[place] != NULL &&
               strcmp(coloured.nodes[place], run->samples[i].node) != 0) {
            place += 1;
        }
        if (place == REPORT_CURVES_MAX) {
            return (struct report_coloured){{NULL}};
        }
        coloured.nodes[place] = run->samples[i].node;
    }
    return coloured;
}

struct curve {
    const char *node;
    size_t colour; /* from 1 */
};

static int order_of_names(const void *left, const void *right)
{
    return strcmp(((const struct curve *)left)->node, ((const struct curve *)right)->node);
}

/* A node that was never owed anything has no curve. */
static size_t choose_curves(const struct report_run *run, const struct report_coloured *coloured,
                            struct curve curves[REPORT_CURVES_MAX])
{
    const struct report_coloured chosen = coloured->nodes[0] == NULL ? colour_all(run) : *coloured;
    size_t count = 0;
    for (size_t place = 0; place < REPORT_CURVES_MAX && chosen.nodes[place] != NULL; place += 1) {
        if (has_samples(run, chosen.nodes[place])) {
            curves[count++] = (struct curve){chosen.nodes[place], place + 1};
        }
    }
    qsort(curves, count, sizeof *curves, order_of_names);
    return count;
}

_Static_assert(REPORT_CURVES_MAX == 8, "shades of plots/style.gp, node_names below");

static int write_distribution(const struct report_run *run, const struct report_coloured *coloured,
                              FILE *script)
{
    struct curve curves[REPORT_CURVES_MAX];
    double *lags = calloc(run->sample_count + 1, sizeof *lags);
    if (lags == NULL) {
        return REPORT_ERR_NOMEM;
    }
    size_t count = choose_curves(run, coloured, curves);
    fputs("$all << EOD\n", script);
    write_node_shares(run, NULL, lags, script);
    fputs("EOD\n", script);
    write_reach(lags, run->sample_count - run->unbounded_count, script);
    fputs("$nodes << EOD\n", script);
    for (size_t i = 0; i < count; i++) {
        write_node_shares(run, curves[i].node, lags, script);
        fputs("\n\n", script);
    }
    fputs("EOD\narray node_names[8]\narray node_colours[8]\n", script);
    for (size_t i = 0; i < count; i++) {
        fprintf(script, "node_colours[%zu] = %zu\nnode_names[%zu] = ", i + 1, curves[i].colour,
                i + 1);
        report_gnuplot_write_text(curves[i].node, script);
        fputc('\n', script);
    }
    fprintf(script, "node_count = %zu\n", count);
    free(lags);
    return 0;
}

int report_lag_write_data(const struct report_run *run, const struct report_coloured *coloured,
                          FILE *script)
{
    fprintf(script, "sample_count = %zu\nunbounded_count = %zu\n", run->sample_count,
            run->unbounded_count);
    return write_distribution(run, coloured, script);
}
