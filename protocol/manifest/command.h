/* Commands of the replicated log and the records they carry (behaviour.md 1.1, 1.2).
 *
 * A command is JSON {"type":N,"payload":base64 of JSON}. Decoded commands and the entries in them are
 * immutable, reference-counted and shared (entry_pool.h). */
#ifndef REPLISIM_PROTOCOL_MANIFEST_COMMAND_H
#define REPLISIM_PROTOCOL_MANIFEST_COMMAND_H

#include "protocol/base/buffer.h"
#include "protocol/base/panic.h"
#include "protocol/base/types.h"
#include "protocol/wire/message.h"

enum rp_command_type {
    RP_CMD_ADD_NODE = 1,
    RP_CMD_REMOVE_NODE = 2,
    RP_CMD_UPDATE_NODE = 3,
    RP_CMD_UPDATE_NODE_STATE = 4,
    RP_CMD_PROMOTE_WRITER = 5,
    RP_CMD_DEMOTE_WRITER = 6,
    RP_CMD_REGISTER_FILE = 7,
    RP_CMD_DELETE_FILE = 8,
    RP_CMD_ASSIGN_COMPACTOR = 9,
    RP_CMD_BATCH_FILE_OPS = 10,
    RP_CMD_UPDATE_FILE = 11,
    RP_CMD_BARRIER = 30, /* changes nothing: whoever applied it has all that came before */
    RP_CMD_ENABLE_STAGING = 45,
    /* manifest_staging.h. The commit has the payload of a batch, and the others that of a registration. */
    RP_CMD_STAGE_OUTPUT = 46,
    RP_CMD_HOLD_OUTPUT = 47,
    RP_CMD_COMMIT_OUTPUT = 48,
    RP_CMD_ABORT_OUTPUT = 49
};

static inline bool rp_command_is_about_staged_output(uint8_t type)
{
    return type >= RP_CMD_STAGE_OUTPUT && type <= RP_CMD_ABORT_OUTPUT;
}

/* A 128-bit digest (protocol/base/digest.h). */
struct rp_digest {
    uint64_t low, high;
};

/* One version of a file. Immutable and shared: take a reference to keep it. */
struct rp_file_entry {
    uint32_t reference_count;
    struct rp_view path, sha256;
    int64_t size_bytes;
    struct rp_view database, measurement;
    struct rp_wall_time partition_time;
    struct rp_view origin_node_id, tier;
    struct rp_wall_time created_at;
    uint64_t lsn; /* set when the command is applied: the log index (behaviour.md 1.3) */
    const struct rp_alloc *alloc;
    struct rp_digest digest; /* of the contents; set at creation */
};

/* References are counted in otherwise immutable memory. */
static inline struct rp_file_entry *rp_file_entry_counted(const struct rp_file_entry *entry)
{
    return (struct rp_file_entry *)(uintptr_t)entry;
}

static inline const struct rp_file_entry *rp_file_entry_retain(const struct rp_file_entry *entry)
{
    if (entry != NULL) {
        rp_file_entry_counted(entry)->reference_count += 1;
    }
    return entry;
}

static inline void rp_file_entry_release(const struct rp_file_entry *entry)
{
    if (entry == NULL) {
        return;
    }
    struct rp_file_entry *own = rp_file_entry_counted(entry);
    RP_ASSERT(own->reference_count > 0);
    own->reference_count -= 1;
    if (own->reference_count == 0) {
        rp_release(own->alloc, own);
    }
}

/* The versions that a rewrite may replace (behaviour.md 1.9). It is empty for other files. */
struct rp_lineage {
    /* The hash of the version that was read. In the log entries and flush notes of 0.6.0 and earlier, the hashes of
     * unregistered ancestors of that version precede it, oldest first and without separators. */
    struct rp_view hashes;
    /* Only if the oldest is a plain flush: the identities of the same versions, as registrations. */
    struct rp_bytes identities;
};

/* What a flush or a compaction knows of a file; views borrowed. */
struct rp_file_record {
    struct rp_view path, sha256;
    int64_t size_bytes;
    struct rp_view database, measurement;
    struct rp_wall_time partition_time;
    struct rp_view origin_node_id, tier;
    struct rp_wall_time created_at;
    struct rp_lineage lineage;
    uint64_t
        request_id; /* of the signed request that brought the file (behaviour.md 1.10); 0: none */
    /* The leader proposes the registration only if the path is unknown (behaviour.md 15.5). Apply ignores this. */
    bool needs_new_path;
};

/* Copies the record; one reference, the caller's. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_file_entry_new(const struct rp_alloc *alloc, const struct rp_file_record *file,
                                  uint64_t lsn, const struct rp_file_entry **entry_out);

static inline void rp_file_entries_release(const struct rp_file_entry *const *entries, size_t count)
{
    for (size_t row = 0; row < count; row += 1) {
        rp_file_entry_release(entries[row]);
    }
}

/* Returns true if both versions have the same size and hash. */
static inline bool rp_file_entry_same_content(const struct rp_file_entry *left,
                                              const struct rp_file_entry *right)
{
    return left == right ||
           (left->size_bytes == right->size_bytes && rp_view_equal(left->sha256, right->sha256));
}

/* Same path, hash, origin and created_at: the identity of a registration (behaviour.md 2). */
bool rp_file_entry_same_registration(const struct rp_file_entry *left,
                                     const struct rp_file_entry *right);
/* Returns true if path, hash and created_at are the same. The origin is ignored: a node with another name may recover
 * the flush from the same volume, or from a copy of it. */
bool rp_file_entry_is_flush(const struct rp_file_entry *entry, const struct rp_file_record *file);

/* A node's record. Immutable and shared like an entry. */
struct rp_node_record {
    uint32_t reference_count;
    struct rp_view id, name, role, cluster_name, address, api_address, state, version, writer_state;
    int64_t core_count;
    /* Further keys, ours (behaviour.md 15.1): all zero when a peer sent none. */
    uint64_t raft_id;
    struct rp_view raft_address;
    int64_t joined_unix_s; /* timestamp of the join request that made this record */
    bool is_bound_fetch;
    /* The node advertised staged compaction. Releases without it drop this field, so the digest omits it. */
    bool can_stage;
    bool is_replica; /* The node fetches staged outputs. This field is dropped like `can_stage`. */
    /* Set at apply. */
    uint64_t index;      /* of the command that made this record */
    uint64_t born_index; /* at which this raft id was first recorded for this node */
    const struct rp_alloc *alloc;
    struct rp_digest digest; /* of the contents; set at creation */
};

const struct rp_node_record *rp_node_record_retain(const struct rp_node_record *record);
void rp_node_record_release(const struct rp_node_record *record);

/* Appends the whole command as JSON. Errors: RP_ERR_NOMEM, RP_ERR_TOO_LARGE, RP_ERR_UNENCODABLE. */
RP_MUST_USE int rp_command_encode_register(struct rp_buffer *out, enum rp_command_type type,
                                           const struct rp_file_record *file);
RP_MUST_USE int rp_command_encode_delete(struct rp_buffer *out, struct rp_view path,
                                         struct rp_view reason);
/* `type`: RP_CMD_ADD_NODE or RP_CMD_UPDATE_NODE. reference_count, index, born_index, alloc unused. */
RP_MUST_USE int rp_command_encode_node(struct rp_buffer *out, enum rp_command_type type,
                                       const struct rp_node_record *node);
RP_MUST_USE int rp_command_encode_remove_node(struct rp_buffer *out, struct rp_view node_id);
RP_MUST_USE int rp_command_encode_node_state(struct rp_buffer *out, struct rp_view node_id,
                                             struct rp_view state);
/* `type`: RP_CMD_PROMOTE_WRITER, _DEMOTE_WRITER or _ASSIGN_COMPACTOR; `former_id` may be empty, and a
 * demotion has none. */
RP_MUST_USE int rp_command_encode_role(struct rp_buffer *out, enum rp_command_type type,
                                       struct rp_view node_id, struct rp_view former_id);
/* `token` has 1 to RP_BARRIER_TOKEN_MAX bytes. */
RP_MUST_USE int rp_command_encode_barrier(struct rp_buffer *out, struct rp_view token,
                                          struct rp_view node_id);
/* Any type with any payload, sensible or not: what a member may send. */
RP_MUST_USE int rp_command_encode_raw(struct rp_buffer *out, uint8_t type, struct rp_view payload);

/* One operation of a batch: exactly one of `file` (register or update) and `delete_path`. The other
 * members are for merges (manifest_merge.h), and older releases ignore them: zero where not needed. */
struct rp_batch_operation {
    enum rp_command_type type;
    const struct rp_file_record *file;
    uint64_t replaces; /* `file` waits until so many files are replaced by it */
    struct rp_view delete_path, delete_reason;
    /* The batch is refused unless that version is registered, */
    struct rp_view delete_sha256;
    /* and this version of the file that takes its place waits for it; */
    struct rp_view replaced_by, replaced_by_sha256;
    bool takes_back;            /* or unless the file to delete itself waits. */
    uint64_t delete_request_id; /* as request_id in struct rp_file_record */
};
RP_MUST_USE int rp_command_encode_batch(struct rp_buffer *out,
                                        const struct rp_batch_operation *operations, size_t count);
RP_MUST_USE int rp_command_encode_commit(struct rp_buffer *out,
                                         const struct rp_batch_operation *operations, size_t count);

/* Just the type byte, for the forward list (behaviour.md 3). Errors: RP_ERR_SYNTAX, RP_ERR_TYPE. */
RP_MUST_USE int rp_command_peek_type(struct rp_view command, struct rp_arena *arena,
                                     uint8_t *type_out);

#endif
