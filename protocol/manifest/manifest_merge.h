/* Merges in a state of the manifest (behaviour.md 12.2, trait merges).
 *
 * A compaction registers its output with the number of its sources, and the output waits. Each source then names
 * the output as its replacement, in one command or in several, and is otherwise unchanged. When all have done so,
 * the sources are deleted and the output becomes current in one step. So at every index of the log, the current
 * files hold each row once.
 *
 * Registering or deleting a source meanwhile takes it out of the merge, which then cannot complete. The compactor
 * withdraws the output, and the merge has no effect.
 *
 * rp_state.merging has an entry for each output that waits (its size is the number of files that it
 * replaces) and for each file that has named one (its origin is the path of that output). */
#ifndef REPLISIM_PROTOCOL_MANIFEST_MANIFEST_MERGE_H
#define REPLISIM_PROTOCOL_MANIFEST_MANIFEST_MERGE_H

#include "protocol/manifest/manifest_state.h"

/* Returns true if the release supports merges. */
bool rp_merge_is_known(const struct rp_traits *traits);
bool rp_merge_is_waiting(const struct rp_state *state, struct rp_view path);
/* Returns the path of the merge output that will replace this registered file, or an empty view. */
struct rp_view rp_merge_successor(const struct rp_state *state, struct rp_view path);
/* Returns the first pending merge output after `cursor` in path order, or NULL. */
const struct rp_file_entry *rp_merge_next(const struct rp_state *state, struct rp_view cursor);

/* These functions modify a manifest state in place, so it must not be shared yet. Errors: RP_ERR_NOMEM. */

/* Adds an entry to `merging`, as described above. */
RP_MUST_USE int rp_merge_put(struct rp_state *state, const struct rp_file_record *record,
                             uint64_t index);
/* Removes a path from its merge because it was registered again or deleted. If the path is a merge output, its source
 * files leave the merge too. */
RP_MUST_USE int rp_merge_remove_path(struct rp_state *state, struct rp_view path);
/* Returns true if all source files of this merge output have been marked as replaced by it. */
bool rp_merge_is_complete(const struct rp_state *state, struct rp_view path);

#endif
