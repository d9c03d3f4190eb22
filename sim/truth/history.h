/* A cluster can give up committed entries in two ways, both on an operator's order: a new cluster is forced from one
 * log (behaviour.md 15.5), or volumes are restored from snapshots and no other volume still has the entries. The true
 * state and the checkers then follow the new history. Any other loss of a committed entry violates consensus-safe. */
#ifndef REPLISIM_SIM_TRUTH_HISTORY_H
#define REPLISIM_SIM_TRUTH_HISTORY_H

#include "protocol/observe.h"
#include "sim/cluster/pod.h"
#include "sim/ports/consensus/consensus_raft.h"

/* A value for sim_history_force: use the highest generation on any disk of the cluster, plus one. */
#define SIM_GENERATION_NEXT UINT32_MAX

/* Returns why the pod's next start cannot force a new cluster, or NULL if it can. */
const char *sim_history_force_obstacle(const struct sim_pod *pod);
/* Makes the pod's next start use --force-new-cluster with this --generation. 0 cancels that. */
void sim_history_force(struct sim_pod *pod, uint32_t generation);
/* Returns the --force-new-cluster generation that a starting process must use, or 0 for a normal start. */
uint32_t sim_history_take_order(struct sim_pod *pod);

/* Handles a log entry that the pod is about to apply. Call this before the ground truth and the checkers receive it. */
void sim_history_before_apply(struct sim_pod *pod, struct sim_raft_end entry);
/* Handles an observation. Call this before the ground truth (truth.h) and the checkers receive the observation. */
void sim_history_see(struct sim_pod *pod, const struct rp_observation *seen);

#endif
