/* Receipts: the latest registrations of each origin that were replaced or deleted (behaviour.md 1.7).
 *
 * A writer that crashes or is cut off may miss the commit of its last registrations. The manifest forgets former
 * registrations in the order of their age, so other writers' deletions could make it repeat one, and bring back deleted
 * rows. Only an origin's own registrations displace its receipts, and an absent writer makes none.
 *
 * A snapshot may lack receipts, so manifests can differ in them. Applying a command must never depend on one. */
#ifndef REPLISIM_PROTOCOL_MANIFEST_MANIFEST_RECEIPTS_H
#define REPLISIM_PROTOCOL_MANIFEST_MANIFEST_RECEIPTS_H

#include "protocol/manifest/manifest_state.h"

/* Adds the receipt of an entry that leaves a state which nobody else holds. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_receipts_add(struct rp_state *state, const struct rp_traits *traits,
                                const struct rp_file_entry *entry);
/* Adds a receipt from a snapshot, given as the path of its entry in rp_state.receipts. Errors: RP_ERR_SYNTAX,
 * RP_ERR_NOMEM. */
RP_MUST_USE int rp_receipts_restore(struct rp_state *state, const struct rp_traits *traits,
                                    struct rp_view key);

/* Returns true if this flush has a receipt under any origin, since a volume can return under another node id. */
bool rp_receipts_have_flush(const struct rp_state *state, const struct rp_file_record *file);
/* Returns true if a version that the rewrite descends from has a receipt, and the path holds none of them. */
bool rp_receipts_overtake(const struct rp_state *state, struct rp_view path,
                          const struct rp_lineage *lineage);

#endif
