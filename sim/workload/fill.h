/* Preloads a cluster with `cluster.files` files (docs/reference/calls.md), as if the primary writer had flushed them and
 * `c:settle` had returned. The files are put on all disks at once, and each node treats them as verified. They are
 * registered through the Raft log as usual.
 *
 * With `shortcuts`, files share their commands where the length of the log does not decide on snapshots. Either the
 * last files still have enough commands to cause a snapshot and to fill the log behind it. Or all files are so few that
 * two fifths of the snapshot threshold would be left; the first snapshot then comes after the whole threshold. A node
 * that replays the log sees the same registrations in the same order.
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
