/* Decides which pods pass a readiness probe, and so which ones get requests. */
#include "sim/cluster/world_state.h"
#include "sim/truth/reads.h"

bool sim_pod_passes_ready_probe(const struct sim_pod *pod)
{
    if (pod->state != SIM_POD_UP || !sim_pod_ingest_rules(pod)->ready_follows_gate ||
        !sim_pod_is_query_gated(pod)) {
        return pod->state == SIM_POD_UP;
    }
    return !sim_pod_consensus_status(pod).has_leader &&
           sim_world_true_now(pod->world) - pod->life_began_ns >= RP_WALK_LEADER_WAIT_NS;
}

bool sim_pod_passes_own_probe(const struct sim_pod *pod)
{
    const bool waits_for_catch_up = pod->life_release == RP_RELEASE_CURRENT || pod->process != NULL;
    return !pod->is_frozen && !pod->is_http_closed &&
           (waits_for_catch_up ? sim_pod_is_ready(pod) : sim_pod_passes_ready_probe(pod));
}

bool sim_pod_is_in_service(const struct sim_pod *pod)
{
    return pod->keeper != NULL ? pod->is_in_service
                               : !pod->awaits_probe && sim_pod_passes_own_probe(pod);
}
