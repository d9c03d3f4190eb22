/* `cluster.files`: a run begins with a full cluster (docs/scenario-api.md), in the state that a flush of the primary
 * writer and `c:settle` lead to. Files are on all disks at once, and each node holds them for verified; their
 * registrations go the ordinary way through the log.
 *
 * Each body costs the time of hashing it once, so there are few of them: of many large files several have the same
 * bytes. */
#ifndef REPLISIM_SIM_WORKLOAD_FILL_H
#define REPLISIM_SIM_WORKLOAD_FILL_H

#include "sim/cluster/world.h"

struct sim_fill;

/* How long it may take where answers are quick. */
rp_time_ns sim_fill_length(const struct sim_cluster_spec *cluster);
/* All nodes are ready. The fill is the world's. Errors: RP_ERR_INVALID (no room, or no writer; `note_out` tells). */
RP_MUST_USE int sim_fill_begin(struct sim_world *world, struct sim_fill **fill_out,
                               char note_out[160]);
/* Has every node all of it, and nothing left to do? */
bool sim_fill_is_over(const struct sim_fill *fill);

#endif
