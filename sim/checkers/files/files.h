/* Functions that the file and disk checkers offer to other checkers. */
#ifndef REPLISIM_SIM_CHECKERS_FILES_FILES_H
#define REPLISIM_SIM_CHECKERS_FILES_FILES_H

#include "sim/checkers/common/checker.h"

/* Returns the record of the damage to this file, or NULL if it is intact. The result is valid until more damage is
 * recorded. */
struct check_damage *check_store_damage(const struct check_pod *pod, struct rp_view path);
/* Returns true if the file was damaged during this process, and the node has not verified it since. */
bool check_store_is_exempt(const struct check_pod *pod, struct rp_view path);
/* Returns true if the disk holds this version. Any content counts if the version's bytes are unknown. */
bool check_store_holds(struct check_pod *pod, struct rp_view path, struct rp_view sha256);

/* Returns true if the disk holds the pod's latest flush of the path, and the pod has not seen its registration. */
bool check_flush_is_here(struct check_pod *pod, struct rp_view path);
/* Returns true if the registers-all property requires that the file flushed by this pod gets registered. */
bool check_flush_is_owed(struct check_pod *pod, struct rp_view path);
/* Returns true if the flushed file must be registered, no node has seen its registration yet, and the pod's release
 * retries until a node does. */
bool check_flush_is_unheard_of(struct check_pod *pod, struct rp_view path);

/* Returns true if no later process has to register this version, which may be NULL: a node could not tell whether it
 * was deleted, or another writer took the same new name (behaviour.md 2). */
bool check_forgotten_is_excused(struct check_pod *pod, const struct sim_version *version);
/* Returns true if the pod has acknowledged a plain flush of this version, which may be NULL, and must still register it. */
bool check_forgotten_is_owed(struct check_pod *pod, const struct sim_version *version);
/* Returns true if the file has left the manifest, and the pod's manifest no longer records that. */
bool check_delete_is_forgotten(struct check_pod *pod, const struct sim_truth_file *file);

bool check_reconcile_is_running(const struct check_pod *pod);

#endif
