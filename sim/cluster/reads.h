/* What a query on a node reads of its disk. Older releases list their folders, and read all that is there. `current`
 * goes by its manifest: what is in force, and copies that stand in for a merged file that is not here yet
 * (rp_manifest_stands_in_for). An old copy under a name that is used again counts only as such a stand-in. */
#ifndef REPLISIM_SIM_CLUSTER_READS_H
#define REPLISIM_SIM_CLUSTER_READS_H

#include "sim/cluster/pod.h"
#include "sim/cluster/rows.h"

/* Is the file of that name read, if the disk has one? The node must run. */
bool sim_pod_reads(struct sim_pod *pod, struct rp_view path);
/* Likewise: and in that version? */
bool sim_pod_reads_version(struct sim_pod *pod, const struct sim_version *version);
/* In how many files are these rows read? */
size_t sim_pod_read_count(struct sim_pod *pod, const struct sim_rows *rows);

#endif
