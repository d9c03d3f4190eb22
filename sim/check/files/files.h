/* The questions that other checkers may ask the checkers of files and disks. */
#ifndef REPLISIM_SIM_CHECK_FILES_FILES_H
#define REPLISIM_SIM_CHECK_FILES_FILES_H

#include "sim/check/common/checker.h"

/* Returns NULL if the file is intact. The result is valid until more damage is recorded. */
struct check_damage *check_store_damage(const struct check_pod *pod, struct rp_view path);
/* Returns true if the file was damaged during this process, and the node has not verified it since. */
bool check_store_is_exempt(const struct check_pod *pod, struct rp_view path);
/* Returns true if the disk holds this version. Any content counts if the version's bytes are unknown. */
bool check_store_holds(struct check_pod *pod, struct rp_view path, struct rp_view sha256);

/* Returns true if the disk holds the pod's latest flush of the path, and the pod has not seen its registration. */
bool check_flush_is_here(struct check_pod *pod, struct rp_view path);
/* Returns true if registers-all requires the registration of the pod's flush. */
bool check_flush_is_owed(struct check_pod *pod, struct rp_view path);
/* Returns true if the flush must be registered, no node has seen that, and the pod's release retries until one does. */
bool check_flush_is_unheard_of(struct check_pod *pod, struct rp_view path);

bool check_reconcile_is_running(const struct check_pod *pod);

#endif
