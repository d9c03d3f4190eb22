/* Volumes that are too small, in words. No property excuses such a node; its violations name the cause. */
#ifndef REPLISIM_SIM_CLUSTER_ROOM_H
#define REPLISIM_SIM_CLUSTER_ROOM_H

#include "sim/cluster/world.h"

/* Do the registered files that the pod lacks need more bytes than its volume has free? Looks through all files. */
bool sim_room_is_short(const struct sim_pod *pod);
/* Appends "; the volume of ... is too small ..." to the text, if the registered files do not fit, even in place of
 * the sources of merges. Looks through all files. */
void sim_room_explain(struct sim_pod *pod, char *text, size_t text_bytes);
/* The same for the first few such pods of the cluster that are up. */
void sim_room_explain_all(struct sim_world *world, char *text, size_t text_bytes);

#endif
