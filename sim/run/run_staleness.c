#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/run/run_internal.h"

/* Ends the measurement of staleness. sim/lag identifies nodes by number, so this file supplies their names. */

void sim_run_end_staleness(struct sim_run *run)
{
    for (size_t number = 0; number < run->pod_count; number += 1) {
        if (sim_pod_stays_down(run->pods[number])) {
            sim_staleness_retire_node(run->staleness, number);
        }
    }
    sim_staleness_end(run->staleness, sim_world_now(run->worlds[0]));
    sim_faults_end(run->faults, sim_world_now(run->worlds[0]));
}

/* Returns the labels of all pods by number. The caller frees the array. */
static struct rp_view *list_pod_labels(const struct sim_run *run)
{
    struct rp_view *names = sim_calloc(run->pod_count + 1, sizeof *names);
    for (size_t number = 0; number < run->pod_count; number += 1) {
        names[number] = sim_pod_label(run->pods[number]);
    }
    return names;
}

/* Adds to each member of `load` the share of the run's received bytes that were discarded, and of its fetches that
 * failed. Refusals do not count, since they take a worker no time. */
static void note_waste(const struct sim_result *result)
{
    double bytes = 0, wasted_bytes = 0, files = 0, broken = 0;
    for (size_t row = 0; row < json_array_size(result->lag.transfers); row += 1) {
        const json_t *transfer = json_array_get(result->lag.transfers, row);
        bytes += (double)sim_json_get_count(transfer, "bytes");
        wasted_bytes += (double)sim_json_get_count(transfer, "wasted_bytes");
        files += (double)sim_json_get_count(transfer, "files");
        broken += (double)sim_json_get_count(transfer, "broken");
    }
    for (size_t row = 0; row < json_array_size(result->load); row += 1) {
        json_object_set_new(json_array_get(result->load, row), "wasted",
                            json_real(bytes > 0 ? wasted_bytes / bytes : 0));
        json_object_set_new(json_array_get(result->load, row), "failed",
                            json_real(broken > 0 ? broken / (files + broken) : 0));
    }
}

void sim_run_note_staleness(struct sim_run *run)
{
    struct rp_view *names = list_pod_labels(run);
    sim_staleness_report(run->staleness, names, &run->result.lag);
    free(names);
}

void sim_run_note_transfers(struct sim_run *run)
{
    sim_transfers_report(run->transfers, &run->result.lag);
    note_waste(&run->result);
}

void sim_world_keep_staleness_history(struct sim_world *world)
{
    sim_staleness_keep_history(world->run->staleness);
}

int sim_world_write_staleness_csv(struct sim_world *world, FILE *file)
{
    struct rp_view *names = list_pod_labels(world->run);
    int error = sim_staleness_write_curves(world->run->staleness, names, file);
    free(names);
    return error;
}

int sim_world_write_lanes_csv(struct sim_world *world, FILE *file)
{
    struct rp_view *names = list_pod_labels(world->run);
    int error = sim_staleness_write_timelines(world->run->staleness, names, file);
    free(names);
    return error;
}

int sim_world_write_faults_csv(struct sim_world *world, FILE *file)
{
    return sim_faults_write_csv(world->run->faults, file);
}
