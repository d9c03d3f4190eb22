/* Repeats delete commands until they are committed: once a second, until the file is out of the manifest or
 * the story is over. c:settle waits for them. */
#ifndef REPLISIM_SIM_WORKLOAD_DELETE_RETRY_H
#define REPLISIM_SIM_WORKLOAD_DELETE_RETRY_H

#include "sim/cluster/world.h"

/* Nothing when the file is not registered. */
void sim_retention_insist(struct sim_world *world, struct rp_view path);
bool sim_retention_is_done(const struct sim_world *world);

#endif
