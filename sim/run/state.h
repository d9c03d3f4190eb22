/* Describes what nodes believe and hold. Describing changes nothing, so the run and its fingerprint stay the same.
 * docs/reference/fields.md lists the members under `states`, and state.lua puts them into words. */
#ifndef REPLISIM_SIM_RUN_STATE_H
#define REPLISIM_SIM_RUN_STATE_H

#include <jansson.h>

#include "sim/cluster/world.h"

/* Returns the present state of a simulated node, which the caller releases. The node may be down. A callback of
 * struct sim_run_watch may call this function. */
json_t *sim_pod_describe(struct sim_pod *pod);

/* Has all nodes described in `states` of the result, at these times since time 0. Call this before the run. The times
 * ascend, and are borrowed until the run has ended. */
void sim_world_describe_at(struct sim_world *world, const rp_time_ns *times_ns, size_t count);

#endif
