/* Keeps the volumes of a live run as real folders, mirrors them in the pods' simulated disks, and gives files to the
 * processes. A mirror follows inotify and a scan every second, hashes each file that changes, and never follows a link.
 *
 * Not seen: partial downloads, whether a file was synced, and a file that is incomplete for less than a millisecond. A
 * removal is recorded at the node's next report. */
#ifndef REPLISIM_SIM_LIVE_VOLUME_VOLUME_H
#define REPLISIM_SIM_LIVE_VOLUME_VOLUME_H

#include "sim/tools/live/driver/driver.h"

struct live_volumes;

/* Volumes are created below `folder`, which the caller removes in the end. */
struct live_volumes *live_volumes_new(uv_loop_t *loop, struct sim_world *world,
                                      struct live_driver *driver, const char *folder);
/* The caller runs the loop afterwards, until its handles are closed. */
void live_volumes_free(struct live_volumes *volumes);
/* Returns the folder of the pod's volume, and creates it if necessary. */
const char *live_volume_folder(struct live_volumes *volumes, struct sim_pod *pod);
/* Brings the mirror of the pod's volume up to date. */
void live_volume_refresh(struct live_volumes *volumes, struct sim_pod *pod);

extern const struct sim_live_volume_port live_volume_port;

#endif
