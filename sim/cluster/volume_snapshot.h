/* Snapshots of a pod's volume, as a Kubernetes VolumeSnapshot: its files and its raft folder at one moment. A snapshot
 * of a running pod has what a power loss would leave.
 *
 * A pod may get the snapshot of another pod, also of another cluster. The log on such a foreign volume is not part of
 * its cluster's history, so the true state and most checkers ignore what its node makes of it.
 *
 * Not modelled: the time that taking and restoring take. */
#ifndef REPLISIM_SIM_CLUSTER_VOLUME_SNAPSHOT_H
#define REPLISIM_SIM_CLUSTER_VOLUME_SNAPSHOT_H

#include "fault/snapshot.h"
#include "sim/cluster/pod.h"

/* Takes a snapshot. Names are per pod. Errors: RP_ERR_INVALID (the name is taken). */
RP_MUST_USE int sim_pod_snapshot_volume(struct sim_pod *pod, struct rp_view name);
size_t sim_pod_snapshot_count(const struct sim_pod *pod);
/* Restores a snapshot that `source` took, which may be the pod itself. Faults and capacity of the disk stay as they are,
 * and the snapshot can be used again. Errors, after which nothing has changed: RP_ERR_NOT_FOUND, RP_ERR_BUSY (the pod is
 * not down), RP_ERR_UNSUPPORTED (another pod's, with ideal consensus). */
RP_MUST_USE int sim_pod_restore_volume(struct sim_pod *pod, const struct sim_pod *source,
                                       struct rp_view name);
/* Returns true if the pod's volume comes from another cluster. */
bool sim_pod_is_foreign(const struct sim_pod *pod);
/* Returns true if this pod's volume and that of another pod in its cluster are clones of each other. */
bool sim_pod_has_double(const struct sim_pod *pod);
/* Returns the other pod that has a clone of this pod's volume, if that pod is ready and both pods reach the leader,
 * so that the leader can detect the duplicate. Otherwise returns NULL. */
const struct sim_pod *sim_pod_running_original(const struct sim_pod *pod);
/* Returns true if any peer that this pod asks could refuse another cluster's volume (behaviour.md 17.2): at least two
 * run, each of them has a leader, and no fault is in the way. */
bool sim_pod_meets_working_cluster(const struct sim_pod *pod);
void sim_pod_free_snapshots(struct sim_pod *pod);

/* ---- Damage to the manifest's snapshots on the volume (n:corrupt_snapshot) ------------------- */

/* Makes the pod's stored Raft snapshot read as damaged until it is replaced or repaired. Returns false if it has
 * none. */
bool sim_pod_corrupt_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind);
/* Damages the next Raft snapshot that a leader sends, in the pod's memory just before it is restored. */
void sim_pod_corrupt_next_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind);
/* Undoes sim_pod_corrupt_snapshot and sim_pod_corrupt_next_snapshot. */
void sim_pod_mend_snapshot(struct sim_pod *pod);

#endif
