#include "reports/run/lag.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/memory.h"

/* Curves are thinned to about this many points each. */
#define POINT_COUNT_MAX 2000

/* The copies that arrived, fastest first. Ties keep the order of the file. */
struct arrivals {
    const struct report_sample **copies; /* owned */
    size_t count;
};

static int order_of_lags(const void *left_pointer, const void *right_pointer)
{
    const struct report_sample *left = *(const struct report_sample *const *)left_pointer;
    const struct report_sample *right = *(const struct report_sample *const *)right_pointer;
    if (left->lag_s != right->lag_s) {
        return left->lag_s < right->lag_s ? -1 : 1;
    }
    return (left > right) - (left < right);
}

/* ---- Stages ---------------------------------------------------------------------------------- */

/* Skips a group whose stages took no time, as in older results. */
static void add_group(json_t *groups, const char *name, const struct report_sample *const *copies,
                      size_t count)
{
    double stages_s[SIM_LAG_STAGE_COUNT] = {0}, total_s = 0;
    for (size_t row = 0; row < count; row += 1) {
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
            stages_s[stage] += copies[row]->stages_s[stage];
            total_s += copies[row]->stages_s[stage];
        }
    }
    if (total_s > 0) {
        json_t *shares = json_array();
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
            json_array_append_new(shares, json_real(fmin(stages_s[stage], DBL_MAX) / total_s));
        }
        json_array_append_new(groups, json_pack("{ss sf so}", "name", name, "slowest_s",
                                                copies[count - 1]->lag_s, "shares", shares));
    }
}

static json_t *make_groups(const struct arrivals *arrivals)
{
    static const struct {
        const char *name, *last_name; /* With few copies, an earlier group is the last. */
        size_t percent;               /* of all copies, up to the group's slowest */
    } bounds[] = {{"fastest half", "all", 50},
                  {"next 40 %", "slowest half", 90},
                  {"next 9 %", "slowest 10 %", 99},
                  {"", "slowest 1 %", 100}};
    json_t *groups = json_array();
    for (size_t row = 0, from = 0; row < sizeof bounds / sizeof bounds[0]; row += 1) {
        size_t to = (arrivals->count * bounds[row].percent + 99) / 100;
        add_group(groups, to == arrivals->count ? bounds[row].last_name : bounds[row].name,
                  arrivals->copies + from, to - from);
        from = to;
    }
    return groups;
}

/* ---- Distribution ---------------------------------------------------------------------------- */

static bool is_of(const struct report_sample *sample, const char *node)
{
    return node == NULL || strcmp(sample->node, node) == 0;
}

/* Returns the curve of one node, or of all for NULL. Returns NULL for a node that needed no copy.
 * The share counts unbounded copies too: a curve that ends below 100 % has some. The point at 0 %
 * keeps the curve of a node that got nothing from being empty. */
static json_t *make_curve(const struct report_run *run, const struct arrivals *arrivals,
                          const char *node)
{
    size_t bounded = 0, total = 0, seen = 0;
    for (size_t i = 0; i < run->sample_count; i++) {
        bool is_counted = is_of(&run->samples[i], node);
        total += is_counted;
        bounded += is_counted && run->samples[i].lag_s >= 0;
    }
    if (bounded == 0) {
        return total == 0 ? NULL : json_pack("[[ii]]", 0, 0);
    }
    json_t *points = json_array();
    size_t stride = bounded / POINT_COUNT_MAX + 1;
    for (size_t i = 0; i < arrivals->count; i++) {
        const struct report_sample *copy = arrivals->copies[i];
        if (!is_of(copy, node)) {
            continue;
        }
        if (seen++ == 0) {
            json_array_append_new(points, json_pack("[fi]", copy->lag_s, 0));
        }
        if (seen % stride == 0 || seen == bounded) {
            json_array_append_new(
                points, json_pack("[ff]", copy->lag_s, 100.0 * (double)seen / (double)total));
        }
    }
    return points;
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

_Static_assert(REPORT_CURVES_MAX == 8, "shades of plots/style.gp, node_names of plots.lua");

static json_t *make_distribution(const struct report_run *run, const struct arrivals *arrivals,
                                 const struct report_coloured *coloured)
{
    const struct report_coloured chosen = coloured->nodes[0] == NULL ? colour_all(run) : *coloured;
    json_t *nodes = json_array();
    for (int place = 0; place < REPORT_CURVES_MAX && chosen.nodes[place] != NULL; place += 1) {
        json_t *points = make_curve(run, arrivals, chosen.nodes[place]);
        if (points != NULL) {
            json_array_append_new(nodes, json_pack("{so si so}", "node",
                                                   json_string_nocheck(chosen.nodes[place]),
                                                   "colour", place + 1, "points", points));
        }
    }
    return json_pack("{so so}", "all", make_curve(run, arrivals, NULL), "nodes", nodes);
}

void report_lag_reduce(const struct report_run *run, const struct report_coloured *coloured,
                       json_t *document)
{
    const size_t pointer_bytes = sizeof(const struct report_sample *);
    struct arrivals arrivals = {.copies = sim_calloc(run->sample_count + 1, pointer_bytes)};
    for (size_t row = 0; row < run->sample_count; row += 1) {
        if (run->samples[row].lag_s >= 0) {
            arrivals.copies[arrivals.count++] = &run->samples[row];
        }
    }
    RP_ASSERT(arrivals.count + run->unbounded_count == run->sample_count);
    qsort((void *)arrivals.copies, arrivals.count, pointer_bytes, order_of_lags);
    json_object_set_new(document, "groups", make_groups(&arrivals));
    if (arrivals.count > 0) {
        json_object_set_new(document, "distribution", make_distribution(run, &arrivals, coloured));
    }
    free((void *)arrivals.copies);
}
