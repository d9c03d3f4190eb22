#include "sim/result/worst_sample.h"

#include <math.h>
#include <string.h>

#include "sim/base/json_value.h"

/* Staleness peaks when a file arrives. This much earlier, the node is still missing that file. */
#define BEFORE_ARRIVAL_S 1e-6

static const struct sim_worst_sample NO_SAMPLE = {"", "", NAN};

static double number_at(const json_t *object, const char *key)
{
    return json_number_value(json_object_get(object, key));
}

/* A delay that never ended is examined at the end of the scenario. */
static struct sim_worst_sample end_of_delay(const struct sim_result *result, const json_t *row,
                                            const char *from_key, const char *delay_key)
{
    const double from_s = number_at(row, from_key);
    const double end_s = json_is_number(json_object_get(row, delay_key))
                             ? from_s + number_at(row, delay_key)
                             : fmax(from_s, result->virtual_seconds);
    return row == NULL ? NO_SAMPLE
                       : (struct sim_worst_sample){sim_json_get_text(row, "node"),
                                                   sim_json_get_text(row, "path"), end_s};
}

static struct sim_worst_sample stalest_node(const struct sim_result *result, const char *key,
                                            const char *time_key)
{
    struct sim_worst_sample worst = NO_SAMPLE;
    double worst_s = 0;
    const char *name;
    json_t *node;
    json_object_foreach(result->lag.staleness, name, node)
    {
        if (number_at(node, key) > worst_s) {
            worst_s = number_at(node, key);
            worst =
                (struct sim_worst_sample){name, "", number_at(node, time_key) - BEFORE_ARRIVAL_S};
        }
    }
    return worst;
}

const json_t *sim_worst_pod(const struct sim_result *result, const json_t *totals)
{
    const json_t *pods = json_object_get(result->service, "pods");
    const char *name = sim_json_get_text(totals, "pod");
    size_t row = 0;
    while (row < json_array_size(pods) &&
           strcmp(sim_json_get_text(json_array_get(pods, row), "name"), name) != 0) {
        row += 1;
    }
    return json_array_get(pods, row);
}

/* Returns the time at which the pod's answers first became incomplete. */
static double first_incomplete_s(const json_t *pod)
{
    const json_t *lane = json_object_get(pod, "lane");
    for (size_t row = 0; row < json_array_size(lane); row += 1) {
        const char *state = sim_json_get_text(json_array_get(lane, row), "state");
        if (strcmp(state, "missing") == 0 || strcmp(state, "doubled") == 0) {
            return number_at(json_array_get(lane, row), "from_s");
        }
    }
    return NAN;
}

/* A lost write buffer has a path too, but it is not a file. */
static struct sim_worst_sample lost_file(const struct sim_result *result, const char *path)
{
    for (size_t row = 0; row < result->lost_listed_count; row += 1) {
        const struct sim_lost *lost = &result->lost[row];
        if (strcmp(lost->path, path) == 0) {
            return (struct sim_worst_sample){lost->node, lost->write_count == 0 ? path : "",
                                             lost->time_s};
        }
    }
    return NO_SAMPLE;
}

struct sim_worst_sample sim_worst_sample(const struct sim_result *result, const char *measure)
{
    const json_t *totals = json_object_get(result->service, measure);
    if (strncmp(measure, "lag.", strlen("lag.")) == 0 || strcmp(measure, "missing") == 0) {
        return end_of_delay(result, json_array_get(result->lag.slow_copies, 0), "from_s", "lag_s");
    }
    if (strncmp(measure, "visible.", strlen("visible.")) == 0) {
        return end_of_delay(result, result->visible.slowest, "acknowledged_s", "visible_s");
    }
    if (strcmp(measure, "stale.max") == 0) {
        return stalest_node(result, "max", "max_at");
    }
    if (strcmp(measure, "behind") == 0) {
        return stalest_node(result, "ready_max", "ready_max_at");
    }
    if (strcmp(measure, "incomplete") == 0) {
        return (struct sim_worst_sample){"", "", first_incomplete_s(sim_worst_pod(result, totals))};
    }
    if (strcmp(measure, "avoidable_loss") == 0) {
        return lost_file(result, sim_json_get_text(totals, "path"));
    }
    return (struct sim_worst_sample){"", sim_json_get_text(totals, "path"), NAN};
}
