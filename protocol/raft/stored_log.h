/* What a raft folder holds, as an io's `load` gives it, for those who read it without the library. */
#ifndef REPLISIM_PROTOCOL_RAFT_STORED_LOG_H
#define REPLISIM_PROTOCOL_RAFT_STORED_LOG_H

#include <raft.h>

#include "protocol/manifest/manifest.h"

/* All memory is the library's (raft_malloc). */
struct rp_stored_log {
    struct raft_snapshot *snapshot; /* owned; NULL: none */
    raft_index start_index;         /* of entries[0] */
    struct raft_entry *entries;     /* owned, with their batches */
    size_t count;
};

void rp_stored_log_clear(struct rp_stored_log *log);
/* Of its last entry or its snapshot; 0: it is empty. */
uint64_t rp_stored_log_last_index(const struct rp_stored_log *log);
/* Brings an empty manifest to the end of the log, as if all of it were committed. Errors: RP_ERR_NOMEM; others: the
 * snapshot is damaged. */
RP_MUST_USE int rp_stored_log_replay(const struct rp_stored_log *log, struct rp_manifest *manifest);

/* A snapshot of the library is the node's own bytes behind a version and the index that it was taken at, since libraft
 * restores before it moves its own. Errors: RAFT_NOMEM. */
int rp_snapshot_wrap(uint64_t index, const struct rp_block *state, struct raft_buffer *buffer_out);
/* `*state_out` is borrowed from `snapshot`. False: it is no snapshot of ours. */
bool rp_snapshot_unwrap(struct rp_view snapshot, uint64_t *index_out, struct rp_view *state_out);

#endif
