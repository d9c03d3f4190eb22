/* `cluster.files`: a run begins with a full cluster (docs/scenario-api.md), in the state that a flush of the primary
 * writer and `c:settle` lead to. Files are on all disks at once, and each node treats them as verified; their
 * registrations go the ordinary way through the log.
 *
 * Each body costs the time of hashing it once, so there are only a few, and large files may share their bytes. */
#ifndef REPLISIM_SIM_WORKLOAD_FILL_H
#define REPLISIM_SIM_WORKLOAD_FILL_H

#include "sim/cluster/world.h"

struct sim_fill;

/* Returns how long preloading the files may take if Raft proposals are answered quickly. */
rp_time_ns sim_fill_length(const struct sim_cluster_spec *cluster);
/* Starts the fill, which the world owns. All nodes must be ready. Errors, explained in `note_out`: RP_ERR_INVALID
 * (no room, or no writer). */
RP_MUST_USE int sim_fill_begin(struct sim_world *world, struct sim_fill **fill_out,
                               char note_out[160]);
/* Returns true once every node has all files and is idle. */
bool sim_fill_is_over(const struct sim_fill *fill);

#endif
