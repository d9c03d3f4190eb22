/* A node that is out of memory: its allocations fail with some probability while it handles an event.
 *
 * Not modelled: failures in libraft and in the ports, and while the process is being set up. All nodes share one pool
 * of manifest entries, in which a node may find its work done by another. So applying the log can fail only in a
 * process that starts after the fault was first set, and therefore gets a pool of its own. */
#ifndef REPLISIM_SIM_CLUSTER_POD_MEMORY_H
#define REPLISIM_SIM_CLUSTER_POD_MEMORY_H

#include "sim/cluster/pod.h"

struct rp_entry_pool;
struct sim_run;

/* Sets the probability that an allocation fails; 0 ends the fault. A duration of 0 is unlimited. */
void sim_pod_set_memory_fault(struct sim_pod *pod, sim_chance chance, rp_time_ns duration_ns);
/* Returns true if an allocation of the node has failed in the event that it is handling. */
bool sim_pod_lacked_memory(const struct sim_pod *pod);
/* Returns true if an allocation of this process has failed at the true time `since_ns` or later. */
bool sim_pod_lacked_memory_since(const struct sim_pod *pod, rp_time_ns since_ns);
/* Applies the fault of `pod` to the allocations of nodes from now on, or none if it is NULL. Returns the pod whose
 * fault applied before. */
struct sim_pod *sim_run_fail_allocations(struct sim_run *run, struct sim_pod *pod);
/* Returns a pool that no other pod uses, and whose allocations fail too. The pod owns it. */
struct rp_entry_pool *sim_pod_failing_pool(struct sim_pod *pod);

#endif
