/* Models a process that makes no progress, because it is frozen or its only thread is hashing. Its events wait
 * meanwhile.
 *
 * A disk request that follows hashing reaches the disk when the hashing is done. Not modelled: bytes that the node
 * sends in the same step leave at once, and the scenario's commands arrive at once. Only flushes, proposals,
 * reconciliations and stops wait for a frozen process. */
#include "sim/cluster/world_internal.h"
#include "sim/engine/line.h"

bool sim_pod_is_still(const struct sim_pod *pod)
{
    return pod->is_frozen || pod->hash_event != 0;
}

void sim_pod_hold(struct sim_pod *pod)
{
    if (!sim_pod_is_still(pod)) {
        pod->frozen_since_ns = sim_clock_now(pod->clock);
    }
}

void sim_pod_go_on(struct sim_pod *pod)
{
    if (!sim_pod_is_still(pod)) {
        pod->frozen_ns += sim_clock_now(pod->clock) - pod->frozen_since_ns;
        sim_clock_thaw(pod->clock);
        sim_store_thaw(pod->store);
        sim_net_thaw(pod->endpoint);
    }
}

static void on_hashed(void *context, uint64_t argument)
{
    struct sim_pod *pod = context;
    struct sim_event_queue *queue = pod->world->queue;
    (void)argument;
    pod->hash_event = 0;
    if (pod->hashed_at_ns > sim_event_queue_now(queue)) {
        pod->hash_event = sim_event_queue_add(queue, pod->hashed_at_ns, SIM_EVENT_POD, on_hashed,
                                              pod, pod->number);
    } else {
        sim_pod_go_on(pod);
    }
}

void sim_pod_hashed(void *context, size_t length_bytes)
{
    struct sim_pod *pod = context;
    const uint64_t bytes_per_s = pod->world->spec.storage.hash_bytes_per_s;
    const rp_time_ns cost_ns = sim_line_transfer_ns(length_bytes, bytes_per_s);
    if (cost_ns == 0) {
        return;
    }
    if (pod->hash_event == 0) {
        sim_pod_hold(pod);
        pod->hashed_at_ns = sim_event_queue_now(pod->world->queue);
        pod->hash_event = sim_event_queue_add(pod->world->queue, pod->hashed_at_ns + cost_ns,
                                              SIM_EVENT_POD, on_hashed, pod, pod->number);
    }
    pod->hashed_at_ns += cost_ns;
    sim_meter_add_work(sim_pod_meter(pod, &pod->hash_meter, SIM_METER_HASH), cost_ns);
}

rp_time_ns sim_pod_free_at(void *context)
{
    const struct sim_pod *pod = context;
    return pod->hash_event == 0 ? 0 : pod->hashed_at_ns;
}
