#include <stdlib.h>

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

void sim_run_note_staleness(struct sim_run *run)
{
    struct rp_view *names = list_pod_labels(run);
    sim_staleness_report(run->staleness, names, &run->result.lag);
    sim_transfers_report(run->transfers, &run->result.lag);
    free(names);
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
