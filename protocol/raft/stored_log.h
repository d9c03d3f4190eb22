/* The contents of a raft folder as an io's `load` returns them, for code that reads them without the library. */
#ifndef REPLISIM_PROTOCOL_RAFT_STORED_LOG_H
#define REPLISIM_PROTOCOL_RAFT_STORED_LOG_H

#include <raft.h>

#include "protocol/manifest/manifest.h"

/* A loaded snapshot and log. All their memory comes from libraft's allocator (raft_malloc). */
struct rp_stored_log {
    struct raft_snapshot *snapshot; /* owned; may be NULL */
    raft_index start_index;         /* the index of entries[0] */
    struct raft_entry *entries;     /* owned, with their batches */
    size_t count;
};

void rp_stored_log_clear(struct rp_stored_log *log);
/* Returns the index of the last entry or of the snapshot, or 0 if the log is empty. */
uint64_t rp_stored_log_last_index(const struct rp_stored_log *log);
/* Applies the snapshot and all log entries to an empty manifest, as if all were committed. Errors: RP_ERR_NOMEM; any
 * other error means that the snapshot is damaged. */
RP_MUST_USE int rp_stored_log_replay(const struct rp_stored_log *log, struct rp_manifest *manifest);

/* Wraps the node's snapshot for the library: it prepends a version and the snapshot's index, because libraft
 * restores a snapshot before it updates its own index. Errors: RAFT_NOMEM. */
int rp_snapshot_wrap(uint64_t index, const struct rp_block *state, struct raft_buffer *buffer_out);
/* `*state_out` is borrowed from `snapshot`. Returns false if that is not one of our snapshots. */
bool rp_snapshot_unwrap(struct rp_view snapshot, uint64_t *index_out, struct rp_view *state_out);

#endif
