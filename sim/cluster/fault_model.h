/* The fault model of the guarantees (docs/reference/invariants.md): when a cluster leaves it, and what a breach means inside and
 * outside it. */
#ifndef REPLISIM_SIM_CLUSTER_FAULT_MODEL_H
#define REPLISIM_SIM_CLUSTER_FAULT_MODEL_H

#include "sim/cluster/pod.h"
#include "sim/result/guarantee.h"

/* Records that the cluster is outside the model from now on. The first reason is kept. */
void sim_model_leave(struct sim_world *world, enum sim_unjudged reason);
/* Leaves the model if the identity or the settings of the pod's new process are outside it. */
void sim_model_judge_start(struct sim_pod *pod);
/* Returns the pod whose process last ran on this pod's volume. Its end decides whether a loss is due to a fault. */
const struct sim_pod *sim_model_last_user(const struct sim_pod *pod);
/* Returns true if the volume of a pod that is down would count as lost by a fault, if it went now. */
bool sim_model_is_volume_fault(const struct sim_pod *pod);
/* Returns true if the pod's last stop used up its grace period or its `shutdown_timeout`. */
bool sim_model_is_out_of_time(const struct sim_pod *pod);
/* Returns true if the pod's current stop has lasted as long as its peers may need to verify their copies. */
bool sim_model_has_awaited_verification(const struct sim_pod *pod);

/* Reports a breach as a violation. It is only noted if it occurred outside the model, or if it is a state and
 * `has_time_passed` is false. */
void sim_model_report(struct sim_world *world, const struct sim_breach *breach,
                      bool has_time_passed);

#endif
