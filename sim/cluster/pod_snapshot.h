/* Damage to the snapshots of the manifest that a pod stores or receives (docs/scenario-api.md, n:corrupt_snapshot). */
#ifndef REPLISIM_SIM_CLUSTER_POD_SNAPSHOT_H
#define REPLISIM_SIM_CLUSTER_POD_SNAPSHOT_H

#include "fault/snapshot.h"
#include "sim/cluster/pod.h"

/* Makes the stored snapshot read as damaged until it is replaced or repaired. Returns false if the pod has none. */
bool sim_pod_corrupt_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind);
/* Damages the next snapshot that a leader sends, in the pod's memory just before it is restored. */
void sim_pod_corrupt_next_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind);
/* Ends both kinds of snapshot damage. */
void sim_pod_mend_snapshot(struct sim_pod *pod);

#endif
