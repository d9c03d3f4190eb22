/* Typed messages of the peer channel and their JSON (wire.md 2, 3, 4).
 *
 * One struct a kind; strings are views with explicit lengths (they may hold NUL). A table per kind
 * names each key, its kind, whether a zero value is left out, and the first release that has it, so
 * that a codec call takes the traits of the release whose era it speaks. Keys marked "ours" exist
 * only under the traits of binding (release `current`); every release ignores unknown keys. */
#ifndef REPLISIM_PROTOCOL_WIRE_MESSAGE_H
#define REPLISIM_PROTOCOL_WIRE_MESSAGE_H

#include "protocol/base/buffer.h"
#include "protocol/base/types.h"
#include "protocol/release.h"
#include "protocol/wire/json.h"

enum rp_message_type {
    RP_MSG_JOIN_REQUEST = 0x01,
    RP_MSG_JOIN_RESPONSE = 0x02,
    RP_MSG_LEADER_INFO = 0x03,
    RP_MSG_HEARTBEAT = 0x04,
    RP_MSG_HEARTBEAT_ACK = 0x05,
    RP_MSG_LEAVE_NOTIFY = 0x06,
    RP_MSG_REPLICATE_SYNC = 0x10,
    RP_MSG_REPLICATE_SYNC_ACK = 0x11,
    RP_MSG_FETCH_FILE = 0x20,
    RP_MSG_FETCH_FILE_ACK = 0x21,
    RP_MSG_FORWARD_APPLY = 0x30,
    RP_MSG_FORWARD_APPLY_ACK = 0x31,
    RP_MSG_WRONG_PROCESS = 0x41
};

/* Of an answer, where the release signs answers (wire.md 8.9). */
struct rp_answer_proof {
    int64_t timestamp;   /* key "auth_timestamp" */
    struct rp_view hmac; /* key "auth_hmac" */
};

struct rp_join_request {
    struct rp_view node_id, node_name, role, cluster_name;
    struct rp_view raft_addr, api_addr, coord_addr, version;
    int64_t core_count;
    struct rp_view auth_nonce;
    int64_t auth_timestamp;
    struct rp_view auth_hmac;
    uint64_t raft_id;          /* ours, key "raft_id": behaviour.md 15.1. 0: not sent */
    bool is_bound_fetch;       /* ours, key "bound_fetch": this node signs and wants second MACs */
    struct rp_view bound_hmac; /* ours, key "bound_hmac": kind RP_AUTH_BOUND_JOIN */
    bool can_stage; /* ours, key "can_stage": stands for Arc's capability of staged compaction */
    bool
        is_replica; /* ours, key "replica": stands for Arc's capability of holding staged outputs */
};

struct rp_node_info {
    struct rp_view id, name, role, state;
    struct rp_view raft_addr, api_addr, coord_addr;
    int64_t core_count;
    uint64_t raft_id;    /* ours */
    bool is_bound_fetch; /* ours */
};

struct rp_join_response {
    bool is_success;
    struct rp_view leader_id, leader_addr, raft_leader;
    bool has_nodes; /* false is JSON null */
    struct rp_node_info *nodes;
    size_t node_count;
    struct rp_view error;
    struct rp_answer_proof proof;
};

struct rp_leader_info {
    struct rp_view leader_id, leader_coord_addr, leader_raft_addr;
    /* Ours, keys "folder" and "folder_hmac": why the asker's data folder is refused. Empty: it is not. */
    struct rp_view folder_verdict, folder_hmac;
    uint64_t process; /* ours: the leader's process number, or 0 */
    struct rp_answer_proof proof;
};

struct rp_lacking_file {
    struct rp_view path;
};

struct rp_heartbeat {
    struct rp_view node_id, state;
    bool is_leader;
    struct rp_wall_time timestamp;
    struct rp_view auth_nonce;
    int64_t auth_timestamp;
    struct rp_view auth_hmac;
    bool is_unwritable; /* ours, key "unwritable": the sender cannot write to its volume */
    uint64_t unfitness; /* ours, key "unfit": enum rp_unfitness */
    bool is_leaving; /* ours, key "leaving": the sender stops, and asks what the receiver lacks */
    /* Ours, keys "verify", "stopping_ns": the receiver is to hash its copies of these files, unless it
     * has done so since the sender began to stop, this long ago. */
    bool has_verify;
    struct rp_lacking_file *verify;
    size_t verify_count;
    uint64_t stopping_ns;
};

struct rp_heartbeat_ack {
    struct rp_view node_id;
    struct rp_wall_time timestamp;
    struct rp_view zone; /* ours, key "zone": where the answering node is. Empty: not said */
    bool is_overtaken;   /* ours, key "overtaken": the heartbeat had no effect (wire.md 8.14) */
    /* Ours, keys "applied_index", "lacking", "lacking_more": to one that is leaving. The files of the
     * manifest, as of that index, that the sender does not have, in path order. Index 0: not told. */
    uint64_t applied_index;
    bool has_lacking; /* false is no key */
    struct rp_lacking_file *lacking;
    size_t lacking_count;
    bool is_lacking_more; /* and further ones */
    /* Ours, keys "verifies", "verified": the request's "verify" was understood; its intact files. */
    bool is_verifying, has_verified;
    struct rp_lacking_file *verified;
    size_t verified_count;
    bool has_found_damage; /* key "damaged": the sender has lost a copy since the stop began */
    uint64_t send_rate;    /* key "send_rate": in bytes per second, if the sender is stopping too */
    int64_t auth_timestamp;
    struct rp_view auth_hmac; /* kind RP_AUTH_LACKING */
};

struct rp_leave_notify {
    struct rp_view node_id, reason, auth_nonce;
    int64_t auth_timestamp;
    struct rp_view auth_hmac;
    uint64_t raft_id; /* of a sender that may have lost its name; else 0 */
};

struct rp_replicate_sync {
    struct rp_view reader_id;
    uint64_t last_known_seq;
    struct rp_view nonce, cluster_name;
    int64_t timestamp;
    struct rp_view hmac;
    bool has_binary_entries; /* key "bin_entries" */
};

struct rp_replicate_sync_ack {
    uint64_t current_seq;
    bool can_resume;
    struct rp_view error;
};

struct rp_fetch_file {
    struct rp_view path, node_id, nonce;
    int64_t timestamp;
    struct rp_view hmac;
    int64_t byte_offset;
    struct rp_view bound_hmac; /* ours, key "bound_hmac": kind RP_AUTH_BOUND_FETCH */
};

struct rp_fetch_file_ack {
    struct rp_view status, code, error;
    int64_t size_bytes;
    struct rp_view sha256;
    int64_t byte_offset;
    bool is_downloading; /* ours, key "downloading": the refused file may yet arrive there */
    uint64_t process;    /* ours: the server's process number, if the request named another */
};

struct rp_forward_apply {
    struct rp_bytes command_json;
    struct rp_view node_id, nonce;
    int64_t timestamp;
    struct rp_view hmac;
    struct rp_view bound_hmac; /* ours, key "bound_hmac": kind RP_AUTH_BOUND_FORWARD */
    uint64_t session;          /* ours: of the sending process, or 0 (wire.md 8.14) */
    struct rp_view session_hmac;
};

struct rp_forward_apply_ack {
    struct rp_view status, code, error;
    uint64_t process; /* ours: the server's process number, if the request named another */
    uint64_t count;   /* ours: the count in the nonce of the request that is answered, or 0 */
    struct rp_answer_proof proof;
};

/* Ours: refuses a join, heartbeat or leave notice that names another process (wire.md 8.13). */
struct rp_wrong_process {
    uint64_t process;
    struct rp_view coord_addr, zone;
    bool is_formed; /* key "formed": the node belongs to a cluster */
};

struct rp_message {
    enum rp_message_type type;
    union {
        struct rp_join_request join_request;
        struct rp_join_response join_response;
        struct rp_leader_info leader_info;
        struct rp_heartbeat heartbeat;
        struct rp_heartbeat_ack heartbeat_ack;
        struct rp_leave_notify leave_notify;
        struct rp_replicate_sync replicate_sync;
        struct rp_replicate_sync_ack replicate_sync_ack;
        struct rp_fetch_file fetch_file;
        struct rp_fetch_file_ack fetch_file_ack;
        struct rp_forward_apply forward_apply;
        struct rp_forward_apply_ack forward_apply_ack;
        struct rp_wrong_process wrong_process;
    } as;
};

/* Decodes the JSON of a frame whose type byte is `type`. Views in the result are borrowed from
 * `payload` or live in `arena`, whichever dies first. Never recurses deeper than a fixed bound,
 * allocates at most a small multiple of the payload.
 * Errors: RP_ERR_UNKNOWN_TYPE, RP_ERR_SYNTAX, RP_ERR_TYPE, RP_ERR_TIME, RP_ERR_BASE64, RP_ERR_NOMEM.
 * wire.md 4 */
RP_MUST_USE int rp_message_decode(const struct rp_traits *traits, uint8_t type,
                                  struct rp_view payload, struct rp_arena *arena,
                                  struct rp_message *message_out);

/* Appends length, type and JSON to `frame_out`. Errors: RP_ERR_TOO_LARGE (above the frame limit),
 * RP_ERR_UNENCODABLE (a time), RP_ERR_UNKNOWN_TYPE (also for a type the release lacks),
 * RP_ERR_NOMEM; nothing appended then. wire.md 1.1, 4.5 */
RP_MUST_USE int rp_message_encode(const struct rp_traits *traits, const struct rp_message *message,
                                  struct rp_buffer *frame_out);

/* "JoinRequest" and so on, "Unknown" for the rest (wire.md 2). */
const char *rp_message_type_name(uint8_t type);

/* Where an answer keeps its proof; NULL for kinds that have none. */
struct rp_answer_proof *rp_message_proof(struct rp_message *message);

#endif
