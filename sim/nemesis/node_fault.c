#include "sim/nemesis/node_fault.h"

#include "sim/base/memory.h"
#include "sim/cluster/world_state.h"

const char *const sim_node_fault_names[] = {"crash", "power-cut", "stop", "partition",
                                            "pause", "kill",      NULL};

void sim_node_fault_inject(struct sim_pod *pod, enum sim_node_fault fault, rp_time_ns duration_ns)
{
    RP_ASSERT(sim_pod_is_up(pod));
    const bool is_restarted = pod->state == SIM_POD_UP && !sim_pod_is_kept(pod);
    const struct sim_replace_spec restart = {
        .is_address_kept = true, .grace_ns = 30 * RP_NS_PER_S, .start_delay_ns = duration_ns};
    if (fault == SIM_NODE_PARTITION) {
        sim_net_isolate(pod->world->net, pod->site, duration_ns);
    } else if (fault == SIM_NODE_PAUSE) {
        sim_pod_pause(pod, duration_ns);
    } else if (fault == SIM_NODE_STOP && is_restarted) {
        sim_must_succeed(sim_pod_replace(pod, &restart, &pod));
    } else if (fault == SIM_NODE_STOP) {
        sim_pod_stop(pod, restart.grace_ns, NULL);
    } else {
        sim_pod_kill(pod, fault == SIM_NODE_POWER_CUT);
        if (is_restarted) {
            sim_pod_boot_at(pod, sim_world_true_now(pod->world) + duration_ns);
        }
    }
}
