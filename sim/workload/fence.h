/* Models which pod takes a client's write in a version of Arc with `fences_writes` (Arc's ingest_fence.go, router.go).
 *
 *   write ---> writer whose fence is open, or node with the role `standalone` ---> accepted
 *         ---> standby in contact with the leader, or reader ---> forwarded, once, to the primary
 *         ---> anything else ---> refused
 *
 * A writer evaluates its fence every 250 ms. The fence is closed while the writer's own manifest names another primary.
 * With failover_enabled, three voters and another writer, it also closes when the leader has been silent for too long,
 * and opens again after 2 s of steady contact and a barrier.
 *
 * Only c:clients pass through the fence. A direct flush stands for rows that a writer has already accepted, and Arc
 * flushes those on a standby too.
 *
 * Not modelled: the latency of a forwarded write, a write that is stored although its forward timed out, and one that
 * hangs on a kept connection to a host that has lost power. */
#ifndef REPLISIM_SIM_WORKLOAD_FENCE_H
#define REPLISIM_SIM_WORKLOAD_FENCE_H

#include "sim/cluster/pod.h"

enum sim_write_fate {
    SIM_WRITE_NO_CONNECTION, /* the client tries the next pod */
    SIM_WRITE_ACCEPTED,
    SIM_WRITE_REFUSED,
    SIM_WRITE_HANGS /* it is forwarded to a writer that is paused or cut off */
};

struct sim_write_route {
    enum sim_write_fate fate;
    struct sim_pod *writer; /* set if the write is accepted or hangs */
};

/* Starts the fence of the pod's process, if its version has one. Call it once for each process. */
void sim_fence_attach(struct sim_pod *pod);

/* Returns what becomes of a write that this pod receives now. The pod's version must have a fence. A size of 0
 * only asks, and leaves no idle connection. */
struct sim_write_route sim_fence_route(struct sim_pod *pod, uint64_t size_bytes);
/* Returns what becomes of a write that `pod` forwards to `writer` now. The writer may have any version. */
enum sim_write_fate sim_fence_forward(const struct sim_pod *pod, const struct sim_pod *writer);
/* Returns how long the pod's process lets a forwarded write hang. Call it once for each such write. */
rp_time_ns sim_fence_forward_timeout(const struct sim_pod *pod, const struct sim_pod *writer);

#endif
