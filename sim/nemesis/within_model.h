/* Decides which destructive faults keep a cluster within the fault model (docs/reference/invariants.md), and lose no file. A
 * volume that will go with its pod counts as gone already. */
#ifndef REPLISIM_SIM_NEMESIS_WITHIN_MODEL_H
#define REPLISIM_SIM_NEMESIS_WITHIN_MODEL_H

#include "sim/cluster/pod.h"

/* Returns true if the pod's file at this path is not needed, or has a copy on another volume. */
bool sim_model_spares_file(const struct sim_pod *pod, struct rp_view path);
/* Returns true if that holds for all files of the pod. */
bool sim_model_spares_files(const struct sim_pod *pod);
/* Returns true if most voters would still have their logs without the pod's volume. */
bool sim_model_spares_log(struct sim_pod *pod);

#endif
