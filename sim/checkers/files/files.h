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
/* Returns true if the node's own flush has replaced the file, and the disk has not reported that yet. */
bool check_store_is_overtaken(const struct check_pod *pod, struct rp_view path);

/* Returns true if the disk holds the pod's latest flush of the path, and the pod has not seen its registration. */
bool check_flush_is_here(struct check_pod *pod, struct rp_view path);
/* Returns true if the registers-all property requires that the file flushed by this pod gets registered. */
bool check_flush_is_owed(struct check_pod *pod, struct rp_view path);
/* Returns true if the flushed file must be registered, no node has seen its registration yet, and the pod's release
 * retries until a node does. */
bool check_flush_is_unheard_of(struct check_pod *pod, struct rp_view path);

/* Returns true if no later process has to register this version, which may be NULL: a later change of its path
 * prevails, or it has no flush note and a search cannot identify it (behaviour.md 2). */
bool check_forgotten_is_excused(struct check_pod *pod, const struct sim_version *version);
/* Returns true if the pod has acknowledged a plain flush of this version, which may be NULL, and must still register it. */
bool check_forgotten_is_owed(struct check_pod *pod, const struct sim_version *version);
/* Returns true if the file has left the manifest, and the pod's manifest no longer records that. */
bool check_delete_is_forgotten(struct check_pod *pod, const struct sim_truth_file *file);
/* Returns true if the version was registered, and the pod's manifest can no longer name it as the source of a merge:
 * its deletion is forgotten, or a later file of its name was deleted too. No query reads it, and no peer fetches it. */
bool check_delete_is_untraced(struct check_pod *pod, const struct sim_version *version);

/* Returns true if queries on the pod lose rows that they must return through the removal of this content. */
bool check_rows_are_lost_by_removal(struct check_pod *pod, struct rp_view path,
                                    const struct sim_content *content);

/* Returns true if the pod has no record of `other`: that has not joined, its record was removed, or a twin has replaced
 * it. To the pod, that volume looks lost. */
bool check_lost_is_displaced(struct check_pod *pod, const struct check_pod *other);
/* Returns true if the pod has had no heartbeat from `other` for as long as it must wait for a holder of a file. */
bool check_lost_has_waited_for(struct check_pod *pod, const struct check_pod *other);

bool check_reconcile_is_running(const struct check_pod *pod);
/* Returns true if a reconciliation of `current` has rightly deleted the entry of these rows, because no node that it
 * could ask had them. A copy that turns up later is that of a deleted file (behaviour.md 12.3). */
bool check_reconcile_has_written_off(const struct check_pod *pod, const struct sim_rows *rows);

#endif
