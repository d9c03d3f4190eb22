/* Follows each process until it first becomes ready, and has `readable` judged at that moment (docs/invariants.md). */
#include <stdlib.h>

#include "sim/cluster/fault_model.h"
#include "sim/run/run_internal.h"
#include "sim/truth/recover.h"

/* Updates `cut_off_until`, which is RP_TIME_NEVER while the fault lasts. */
static void note_cut_offs(struct sim_pod *pod, rp_time_ns instant_ns)
{
    struct sim_world *world = pod->world;
    while (pod->cut_off_until.count < world->pod_count) {
        *SIM_APPEND_IN(&world->held.alloc, pod->cut_off_until.items, pod->cut_off_until.count,
                       pod->cut_off_until.capacity) = 0;
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        rp_time_ns *until_ns = &pod->cut_off_until.items[index];
        if (sim_recover_is_cut_off(world, pod, world->pods[index])) {
            *until_ns = RP_TIME_NEVER;
        } else if (*until_ns == RP_TIME_NEVER) {
            *until_ns = instant_ns;
        }
    }
}

static void judge_start(struct sim_world *world, size_t pod_index, rp_time_ns ready_ns)
{
    const struct sim_pod *pod = world->pods[pod_index];
    struct sim_probed_node *nodes = NULL;
    struct sim_breaches breaches = {0};
    struct sim_probed_cluster cluster = sim_run_probe(world, SIM_PROBE_QUERIES, &nodes);
    cluster.now_ns = ready_ns;
    nodes[pod_index].is_running = true; /* It may have been paused in the same instant. */
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const rp_time_ns until_ns =
            index < pod->cut_off_until.count ? pod->cut_off_until.items[index] : 0;
        const rp_time_ns started_ns = nodes[index].started_ns;
        nodes[index].reachable_ns = until_ns > started_ns ? until_ns : started_ns;
    }
    const enum sim_start start =
        sim_guarantees_judge_start(&cluster, &nodes[pod_index], pod->first_attempt_ns, &breaches);
    world->run->result.guarantees
        .start_counts[world->outside_reason == SIM_JUDGED ? start : SIM_START_UNJUDGED] += 1;
    for (size_t row = 0; row < breaches.count; row += 1) {
        sim_model_report(world, &breaches.items[row], false);
    }
    free(breaches.items);
    free(nodes);
}

void sim_run_sample_starts(struct sim_world *world, rp_time_ns instant_ns, bool has_fault)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        if (pod->ready_life == pod->life || pod->state != SIM_POD_UP) {
            continue;
        }
        if (pod->first_attempt_ns == 0) {
            pod->first_attempt_ns = pod->life_began_ns;
        }
        if (has_fault || pod->cut_off_until.count > 0) {
            note_cut_offs(pod, instant_ns);
        }
        if (sim_pod_is_ready(pod)) {
            judge_start(world, index, instant_ns);
            pod->ready_life = pod->life;
            pod->first_attempt_ns = 0;
            pod->cut_off_until.count = 0;
        }
    }
}
