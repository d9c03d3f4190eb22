#include "protocol/raft/stored_log.h"

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"

static const uint8_t SNAPSHOT_MAGIC[4] = {'R', 'P', 'B', '1'};
#define INDEX_BYTES           8u
#define SNAPSHOT_HEADER_BYTES (sizeof SNAPSHOT_MAGIC + INDEX_BYTES)

/* ---- Snapshots ------------------------------------------------------------------------------- */

int rp_snapshot_wrap(uint64_t index, const struct rp_block *state, struct raft_buffer *buffer_out)
{
    size_t length_bytes = SNAPSHOT_HEADER_BYTES + state->length_bytes;
    uint8_t *bytes = raft_malloc(length_bytes);
    if (bytes == NULL) {
        return RAFT_NOMEM;
    }
    memcpy(bytes, SNAPSHOT_MAGIC, sizeof SNAPSHOT_MAGIC);
    rp_store_little_endian(bytes + sizeof SNAPSHOT_MAGIC, index);
    rp_view_copy(bytes + SNAPSHOT_HEADER_BYTES, rp_view_make(state->bytes, state->length_bytes));
    *buffer_out = (struct raft_buffer){bytes, length_bytes};
    return 0;
}

bool rp_snapshot_unwrap(struct rp_view snapshot, uint64_t *index_out, struct rp_view *state_out)
{
    const uint8_t *bytes = snapshot.bytes;
    if (snapshot.length_bytes < SNAPSHOT_HEADER_BYTES ||
        memcmp(bytes, SNAPSHOT_MAGIC, sizeof SNAPSHOT_MAGIC) != 0) {
        return false;
    }
    *index_out = rp_load_little_endian(bytes + sizeof SNAPSHOT_MAGIC);
    *state_out = rp_view_skip(snapshot, SNAPSHOT_HEADER_BYTES);
    return true;
}

/* ---- The log --------------------------------------------------------------------------------- */

void rp_stored_log_clear(struct rp_stored_log *log)
{
    for (size_t at = 0; at < log->count; at += 1) {
        if (at + 1 == log->count || log->entries[at + 1].batch != log->entries[at].batch) {
            raft_free(log->entries[at].batch);
        }
    }
    raft_free(log->entries);
    if (log->snapshot != NULL) {
        raft_configuration_close(&log->snapshot->configuration);
        raft_free(log->snapshot->bufs[0].base);
        raft_free(log->snapshot->bufs);
        raft_free(log->snapshot);
    }
    memset(log, 0, sizeof *log);
}

uint64_t rp_stored_log_last_index(const struct rp_stored_log *log)
{
    if (log->count > 0) {
        return log->start_index + log->count - 1;
    }
    return log->snapshot == NULL ? 0 : log->snapshot->index;
}

int rp_stored_log_replay(const struct rp_stored_log *log, struct rp_manifest *manifest)
{
    uint64_t snapshot_index = 0;
    struct rp_view state;
    int error = 0;
    if (log->snapshot != NULL) {
        const struct raft_buffer *buffer = &log->snapshot->bufs[0];
        error =
            rp_snapshot_unwrap(rp_view_make(buffer->base, buffer->len), &snapshot_index, &state) &&
                    snapshot_index == log->snapshot->index
                ? rp_manifest_restore(manifest, state, snapshot_index)
                : RP_ERR_SYNTAX;
    }
    for (size_t at = 0; error == 0 && at < log->count; at += 1) {
        const struct raft_entry *entry = &log->entries[at];
        if (entry->type == RAFT_COMMAND && log->start_index + at > snapshot_index) {
            int outcome = rp_manifest_apply(manifest, log->start_index + at, entry->term,
                                            rp_view_make(entry->buf.base, entry->buf.len));
            /* A refused command is not an error: every member refuses it. */
            error = outcome == RP_ERR_NOMEM ? outcome : 0;
        }
    }
    return error;
}
