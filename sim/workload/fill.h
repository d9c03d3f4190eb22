/* Preloads a cluster with `cluster.files` files (docs/calls.md), as if the primary writer had flushed them and
 * `c:settle` had returned. The files are put on all disks at once, and each node treats them as verified. They are
 * registered through the Raft log as usual.
 *
 * Each distinct file content must be hashed once, so a limited number is generated, and files may share one. */
#ifndef REPLISIM_SIM_WORKLOAD_FILL_H
#define REPLISIM_SIM_WORKLOAD_FILL_H

#include "sim/cluster/world.h"

struct sim_fill;

/* Returns how long preloading the files may take if Raft proposals are answered quickly. */
rp_time_ns sim_fill_length(const struct sim_cluster_spec *cluster);
/* Starts preloading the files. The world owns `*fill_out`. All nodes must be ready. Errors, explained in `note_out`:
 * RP_ERR_INVALID (not enough disk space, or no writer). */
RP_MUST_USE int sim_fill_begin(struct sim_world *world, struct sim_fill **fill_out,
                               char note_out[160]);
/* Returns true once every node has all files. Periodic work, such as a scrub, can keep a node busy at any given
 * moment, so only a caller that polls should pass `must_be_idle`. */
bool sim_fill_is_over(const struct sim_fill *fill, bool must_be_idle);

#endif
