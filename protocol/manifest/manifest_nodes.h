/* The nodes of a manifest: records sorted by id, and the two roles that one of them may hold. A table is
 * immutable and shared by the states that have the same nodes. In all calls NULL is the empty one. */
#ifndef REPLISIM_PROTOCOL_MANIFEST_MANIFEST_NODES_H
#define REPLISIM_PROTOCOL_MANIFEST_MANIFEST_NODES_H

#include "protocol/manifest/command_decode.h"
#include "protocol/manifest/manifest.h"

struct rp_node_table {
    uint32_t reference_count;
    struct rp_digest digest; /* records and the primary writer */
    size_t count;
    /* Two of the records, or NULL: PromoteWriter, AssignCompactor. A node that goes leaves its
     * role empty; one that is registered anew keeps it. */
    const struct rp_node_record *primary_writer, *active_compactor;
    /* The same records by raft id, then log index: in the block of this table. */
    const struct rp_node_record **by_raft_id;
    const struct rp_node_record *records[]; /* owned, by id */
};

struct rp_node_table *rp_node_table_retain(struct rp_node_table *table);
void rp_node_table_release(const struct rp_alloc *alloc, struct rp_node_table *table);
/* NULL: absent. */
const struct rp_node_record *rp_node_table_find(const struct rp_node_table *table,
                                                struct rp_view id);
/* The position of the first record with a later id; the count if there is none. */
size_t rp_node_table_after(const struct rp_node_table *table, struct rp_view id);
/* Of several with that raft id the last to be recorded. NULL: none, or a raft id of 0. */
const struct rp_node_record *rp_node_table_find_raft_id(const struct rp_node_table *table,
                                                        uint64_t raft_id);
/* Ids; empty: nobody. */
struct rp_view rp_node_table_primary_writer(const struct rp_node_table *table);
struct rp_view rp_node_table_active_compactor(const struct rp_node_table *table);

/* These functions exchange the reference in `*table` for one to a changed copy. Errors: RP_ERR_NOMEM. */

/* Puts `record` (NULL: nothing) in the place of the one with that id. */
RP_MUST_USE int rp_node_table_replace(const struct rp_alloc *alloc, struct rp_node_table **table,
                                      struct rp_view id, const struct rp_node_record *record);
/* Ids that no node has, and empty ones, leave the role empty. */
RP_MUST_USE int rp_node_table_set_roles(const struct rp_alloc *alloc, struct rp_node_table **table,
                                        struct rp_view primary_writer,
                                        struct rp_view active_compactor);

#endif
