/* Damage to the snapshots of the manifest that a pod stores or receives (docs/scenario-api.md, n:corrupt_snapshot). */
#ifndef REPLISIM_SIM_CLUSTER_POD_SNAPSHOT_H
#define REPLISIM_SIM_CLUSTER_POD_SNAPSHOT_H

#include "fault/snapshot.h"
#include "sim/cluster/pod.h"

/* The stored one reads as damaged until a newer one replaces it, or it is mended. False: the pod has none. */
bool sim_pod_corrupt_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind);
/* The next one that a leader sends is damaged in the pod's memory, on its way to the restore. */
void sim_pod_corrupt_next_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind);
/* Ends both. */
void sim_pod_mend_snapshot(struct sim_pod *pod);

#endif
