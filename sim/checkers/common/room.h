/* Adds "the volume is too small" to violation messages. A node with a full volume still violates properties, but the
 * message then names the cause. */
#ifndef REPLISIM_SIM_CHECKERS_COMMON_ROOM_H
#define REPLISIM_SIM_CHECKERS_COMMON_ROOM_H

#include "sim/cluster/world.h"

/* Returns true if the registered files that the pod lacks exceed its free space. This scans all files. */
bool sim_pod_lacks_disk_space(const struct sim_pod *pod);
/* Returns true if this many bytes do not fit on the pod's volume, or a fault limits its space. */
bool sim_pod_lacks_space_for(const struct sim_pod *pod, uint64_t size_bytes);
/* Appends "; the volume of ... is too small ..." to the text, if the registered files would not fit even after
 * removing the merge sources. This scans all files. */
void sim_pod_explain_disk_shortage(struct sim_pod *pod, char *text, size_t text_bytes);
/* Calls sim_pod_explain_disk_shortage for the first few running pods that lack space. */
void sim_room_explain_all(struct sim_world *world, char *text, size_t text_bytes);

#endif
