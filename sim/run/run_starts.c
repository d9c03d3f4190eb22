/* Follows each process until it first becomes ready, and has `readable` judged at that moment (docs/reference/invariants.md). */
#include <stdlib.h>

#include "sim/cluster/fault_model.h"
#include "sim/run/run_internal.h"
#include "sim/truth/recover.h"

/* A retry gets past a shorter interruption, so that excuses nothing once it is over. */
#define INTERRUPTION_MIN_NS RP_NS_PER_S

static void note_interruptions(struct sim_pod *pod, rp_time_ns instant_ns)
{
    struct sim_world *world = pod->world;
    while (pod->interruptions.count < world->pod_count) {
        *SIM_APPEND_IN(&world->held.alloc, pod->interruptions.items, pod->interruptions.count,
                       pod->interruptions.capacity) = (struct sim_interruption){0};
    }
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_interruption *each = &pod->interruptions.items[index];
        if (sim_recover_is_cut_off(world, pod, world->pods[index])) {
            each->began_ns = each->began_ns == 0 ? instant_ns : each->began_ns;
        } else if (each->began_ns != 0) {
            const bool counts = instant_ns - each->began_ns >= INTERRUPTION_MIN_NS;
            *each = (struct sim_interruption){.ended_ns = counts ? instant_ns : each->ended_ns};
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
    nodes[pod_index].is_running = true; /* The node may have just been paused. */
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_interruption last = index < pod->interruptions.count
                                                 ? pod->interruptions.items[index]
                                                 : (struct sim_interruption){0};
        const rp_time_ns until_ns = last.began_ns != 0 ? RP_TIME_NEVER : last.ended_ns;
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
        if (has_fault || pod->interruptions.count > 0) {
            note_interruptions(pod, instant_ns);
        }
        if (sim_pod_is_ready(pod)) {
            judge_start(world, index, instant_ns);
            pod->ready_life = pod->life;
            pod->first_attempt_ns = 0;
            pod->interruptions.count = 0;
        }
    }
}
