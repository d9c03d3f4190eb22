/* What may be watched of a node from outside. One observer is given to a node at birth; property
 * checkers, traces, fingerprints and metrics use nothing else (and rp_node_inspect). Without one, an
 * observation costs a branch. An observer must not call the node.
 *
 * Every observation is one flat record. Fields that its kind does not name are zero. Views are
 * borrowed for the call. */
#ifndef REPLISIM_PROTOCOL_OBSERVE_H
#define REPLISIM_PROTOCOL_OBSERVE_H

#include "protocol/base/types.h"

/* X(kind, name, about, field...). Traces, `replisim describe` and docs/reference/fields.md follow from this table.
 * observe.c defines the macros of the fields, each of which names a member of the record. Append new
 * kinds, because fingerprints contain the number of a kind. */
/* clang-format off */
#define RP_OBSERVATION_TABLE(X) \
    X(RP_SEE_APPLIED, "applied", "A log entry was applied, or refused with an error", VALUE("index"), VALUE2("term"), \
      ERROR) \
    X(RP_SEE_RESTORED, "restored", "A snapshot was loaded", VALUE("index"), ERROR) \
    X(RP_SEE_FILE_REGISTERED, "registered", "A file entered the file manifest, or replaced the sources of its merge", \
      ENTRY, STAMP, FLAG(value2, "has_waited")) \
    X(RP_SEE_FILE_DELETED, "deleted", \
      "A file left the file manifest; `successor` is the merged file that replaced it", ENTRY, \
      TEXT(successor, "successor")) \
    X(RP_SEE_ANNOUNCED, "announced", "A file was offered to the pull queue", VERSION, \
      ENUM(value, "outcome", "queued replaced self duplicate dropped stopped"), \
      ENUM(value2, "source", "applied walk rescan scrub in_force")) \
    X(RP_SEE_PULL_BEGIN, "pull-begin", "A worker took a file from the pull queue", VERSION, VALUE("worker"), \
      VALUE2("earlier_attempts")) \
    X(RP_SEE_ATTEMPT_BEGIN, "attempt", "A pull chose the peers to ask", VERSION, VALUE("attempt"), \
      VALUE2("candidates")) \
    X(RP_SEE_DIAL, "dial", "A fetch connects to a peer", PATH, PEER, ADDRESS, VALUE("attempt"), VALUE2("offset")) \
    X(RP_SEE_ACK, "ack", "The peer answered a fetch", PATH, PEER, CODE("refusal"), SIGNED(value, "bytes"), \
      FLAG(value2, "is_ok")) \
    X(RP_SEE_FETCH_END, "fetch-end", "A fetch ended", PATH, PEER, \
      ENUM(value, "outcome", "ok not_on_peer bad_offset checksum_mismatch failed cancelled"), CODE("reason"), \
      VALUE2("bytes"), ERROR) \
    X(RP_SEE_PUBLISH_BEGIN, "publish-begin", "A download was verified, and is being renamed", VERSION) \
    X(RP_SEE_PUBLISHED, "published", "A download or the node's own flush was stored", VERSION, FLAG(value, "is_own"), \
      ERROR) \
    X(RP_SEE_PULL_END, "pull-end", "A pull ended", VERSION, \
      ENUM(value, "outcome", "pulled present failed dropped cancelled obsolete no_peers"), VALUE2("attempts")) \
    X(RP_SEE_PRESENT, "present", "The local copy was judged intact", VERSION, VALUE2("hashed_bytes")) \
    X(RP_SEE_ABSENT, "absent", "The local copy was judged missing or damaged", VERSION, FLAG(value, "is_damaged"), \
      CODE("reason"), VALUE2("hashed_bytes")) \
    X(RP_SEE_REMOVED, "removed", "The node began to remove a file from its disk", PATH, CODE("reason")) \
    X(RP_SEE_REQUEST_ACCEPTED, "accepted", "A peer's request was authentic", REQUEST) \
    X(RP_SEE_REQUEST_REFUSED, "refused", "A request that names `peer` as its sender was refused; `TIME` means stale", \
      CODE("request"), PEER, ERROR, \
      ENUM_FOR("fetch", value, "reason", "none no_secret auth_expired auth auth_binding auth_replay path no_raft " \
               "no_fsm manifest no_backend backend_error not_found offset busy wrong_process"), \
      ENUM_FOR("forward", value, "reason", "none no_secret auth auth_replay"), \
      NUMBER_FOR("fetch", value2, "connection"), OPTIONAL(lsn, "signed_unix_s")) \
    X(RP_SEE_SERVE_BEGIN, "serve-begin", "The node began to send a file", VERSION, VALUE("offset"), \
      VALUE2("connection")) \
    X(RP_SEE_SERVE_BYTES, "serve-bytes", "The node sent a part of a file", VERSION, VALUE("bytes"), \
      VALUE2("connection")) \
    X(RP_SEE_SERVE_END, "serve-end", "Sending a file ended", VERSION, VALUE("bytes"), VALUE2("connection"), ERROR) \
    X(RP_SEE_FLUSH_QUEUED, "flush-queued", "A stored file was queued for registration", VERSION, VALUE("queue_depth"), \
      ERROR) \
    X(RP_SEE_PROPOSED, "proposed", "A command was proposed, or forwarded to the leader", VALUE("proposal"), \
      FLAG(value2, "is_forwarded")) \
    X(RP_SEE_PROPOSE_END, "propose-end", "A proposal succeeded or failed", VALUE("proposal"), CODE("refusal"), ERROR) \
    X(RP_SEE_REGISTER_DONE, "register-done", "The origin finished a registration", VERSION, \
      ENUM(value, "outcome", "done refused lost superseded abandoned"), ERROR) \
    X(RP_SEE_BARRIER_BEGIN, "barrier-begin", "Catch-up asked for a barrier", VALUE("deadline_ns")) \
    X(RP_SEE_BARRIER_END, "barrier-end", "The barrier passed or failed", VALUE("index"), ERROR) \
    X(RP_SEE_WALK_BEGIN, "walk-begin", "Catch-up began to walk the file manifest", VALUE("index"), VALUE2("files")) \
    X(RP_SEE_WALK_END, "walk-end", "The walk ended", VALUE("files"), FLAG(value2, "is_complete")) \
    X(RP_SEE_READY, "ready", "Readiness changed; a degraded node walked without its barrier", FLAG(value, "is_ready"), \
      FLAG(value2, "is_degraded"), CODE("reason")) \
    X(RP_SEE_RESCAN, "rescan", "A search for missing files ended", VALUE("missing_files")) \
    X(RP_SEE_PEER, "peer", "The record of a peer changed", PEER, ADDRESS, CODE("state"), \
      ENUM(value, "change", "added replaced restarted removed reported recovered failed died")) \
    X(RP_SEE_JOIN_BEGIN, "join-begin", "The node asked to join", ADDRESS) \
    X(RP_SEE_JOIN_END, "join-end", "The join was answered, or failed", ADDRESS, ERROR) \
    X(RP_SEE_HEARTBEAT, "heartbeat", "A heartbeat to a peer ended", PEER, ADDRESS, ERROR) \
    X(RP_SEE_LEADER, "leader", "The leader changed; 0 means none, and `own_term` is 0 unless this node leads", \
      VALUE("leader_raft_id"), VALUE2("own_term")) \
    X(RP_SEE_STARTED, "started", "The process started", NONE) \
    X(RP_SEE_STOP_BEGIN, "stop-begin", "A graceful stop began", NONE) \
    X(RP_SEE_STOPPED, "stopped", "The graceful stop ended", NONE) \
    X(RP_SEE_RECONCILE_BEGIN, "reconcile-begin", "A reconciliation began; a dry run does not act", VALUE("run"), \
      FLAG(value2, "is_acting")) \
    X(RP_SEE_RECONCILE_LISTED, "reconcile-listed", "The reconciliation listed the disk", VALUE("files"), \
      FLAG(value2, "is_complete")) \
    X(RP_SEE_RECONCILE_DELETE, "reconcile-delete", "The reconciliation deletes an orphan", VERSION, ORPHAN, \
      VALUE2("age_ns")) \
    X(RP_SEE_RECONCILE_SWEPT, "reconcile-swept", "The reconciliation finished one kind of orphan", ORPHAN) \
    X(RP_SEE_RECONCILE_END, "reconcile-end", "The reconciliation ended", CODE("outcome"), VALUE("run"), \
      VALUE2("deleted")) \
    X(RP_SEE_CRASHED, "crashed", "The process crashed, and the node does nothing any more", CODE("reason")) \
    X(RP_SEE_COMPACTION, "compaction", "The merge into this file reached a new state", VERSION, CODE("state"), \
      VALUE("sources")) \
    X(RP_SEE_SIGNED, "signed", "The node signed a request", REQUEST) \
    X(RP_SEE_JOIN_SAID, "join-said", "The node sends a signed join with its own address", PEER, ADDRESS) \
    X(RP_SEE_JOIN_BELIEVED, "join-believed", "The node acted on a peer's join", PEER, ADDRESS, \
      FLAG(value, "is_addressee")) \
    X(RP_SEE_OWED_FOUND, "owed-found", "A rescan found a file on the disk that catch-up was waiting for", VERSION) \
    X(RP_SEE_PULL_PAUSED, "pull-paused", "A pull freed its worker until the next attempt", VERSION) \
    X(RP_SEE_FILE_WAITS, "waits", "A merge was committed, and its output waits for a copy on another node", ENTRY, \
      STAMP) \
    X(RP_SEE_GIVEN_UP, "given-up", "The node stopped waiting for a file that no node has", VERSION) \
    X(RP_SEE_HANDOVER_BEGIN, "handover-begin", "A stopping node began to hand over its files", VALUE("timeout_ns")) \
    X(RP_SEE_LEFT_ALONE, "left-alone", "The node leaves with the only copy of a file", VERSION) \
    X(RP_SEE_HANDOVER_END, "handover-end", "The handover ended or timed out", VALUE("files_left_alone"), \
      VALUE2("takers"), ERROR) \
    X(RP_SEE_ALIAS, "alias", "The node took an alias, because another process has its id", TEXT(peer_id, "alias")) \
    X(RP_SEE_FOLDER_REFUSED, "folder-refused", "A peer refused the data folder, so the process must end", ADDRESS, \
      CODE("advice")) \
    X(RP_SEE_STORE_FAILED, "store-failed", "The disk failed or is full", ERROR) \
    X(RP_SEE_UNCHANGED, "unchanged", "Unchanged files were skipped, beginning with `path`", PATH, CODE("source"), \
      VALUE("files"), VALUE2("duration_ns")) \
    X(RP_SEE_HEARTBEAT_REPEATED, "heartbeat-repeated", "A shortcut replaced a peer's heartbeat", PEER) \
    X(RP_SEE_STAGING_ENABLED, "staging-enabled", "The file manifest enabled staged compaction", NONE) \
    X(RP_SEE_JOIN_REFUSED, "join-refused", "The leader refused a node that cannot stage compaction", PEER, ADDRESS) \
    X(RP_SEE_WRONG_PROCESS, "wrong-process", \
      "A request was refused because it names another process; its sender may repeat it", CODE("request"), PEER) \
    X(RP_SEE_OVERTAKEN, "overtaken", \
      "An authentic request had no effect, because a later one of its sender had arrived", CODE("request"), PEER) \
    X(RP_SEE_REDIAL, "redial", "A fetch connects again, because the peer has named another process", PATH, PEER)
/* clang-format on */

#define RP_OBSERVATION_ENUM(kind, ...) kind,
enum rp_observation_kind { RP_OBSERVATION_TABLE(RP_OBSERVATION_ENUM) RP_OBSERVATION_KIND_COUNT };
#undef RP_OBSERVATION_ENUM

/* The kinds from this one on only inform readers. They are not in fingerprints, and not counted as events. */
#define RP_OBSERVATION_INFORMATIVE_FIRST (RP_SEE_OVERTAKEN + 1)

struct rp_decision;
struct rp_join_request;
struct rp_reconcile_report;

struct rp_observation {
    enum rp_observation_kind kind;
    int error;
    struct rp_view path;
    struct rp_view sha256; /* hex text as in the manifest */
    struct rp_view peer_id;
    struct rp_view peer_address;
    struct rp_view successor; /* path; not in fingerprints */
    struct rp_view code;      /* constant texts only, never input */
    struct rp_view nonce;     /* refused: the request's nonce, as claimed; not in traces */
    int64_t size_bytes;
    uint64_t lsn;
    uint64_t value;
    uint64_t value2;
    /* registered, waits: when the origin made the registration, by its wall clock. 0: none. Not in fingerprints */
    int64_t stamp_unix_ns;
    const struct rp_join_request *join;       /* borrowed like the views; not in traces */
    const struct rp_reconcile_report *report; /* reconcile-listed, reconcile-end; likewise */
};

struct rp_observer {
    void *context;
    void (*see)(void *context, const struct rp_observation *observation);
    void (*decided)(void *context, const struct rp_decision *decision); /* may be NULL */
};

/* The name used in traces; never NULL. */
const char *rp_observation_name(enum rp_observation_kind kind);

enum rp_field_type {
    RP_FIELD_TEXT,
    RP_FIELD_NUMBER,
    RP_FIELD_SIGNED,
    RP_FIELD_FLAG,
    RP_FIELD_ENUM,
    RP_FIELD_ERROR
};

struct rp_observation_field {
    const char *name; /* NULL after the last field */
    enum rp_field_type type;
    size_t offset;       /* of its member in the record */
    bool is_common;      /* Each kind that has it gives its member this name. */
    bool is_optional;    /* A number is absent if it is zero. */
    const char *values;  /* ENUM: the names of 0, 1, ..., separated by spaces */
    const char *request; /* If set, the field exists only when `code` is this text. */
};

#define RP_OBSERVATION_FIELD_MAX 10
struct rp_observation_description {
    const char *name, *about;
    struct rp_observation_field fields[RP_OBSERVATION_FIELD_MAX + 1];
};
const struct rp_observation_description *rp_observation_describe(enum rp_observation_kind kind);

struct rp_field_value {
    const struct rp_observation_field *field;
    struct rp_view text; /* a text, or the name of an enumerated value or an error; else empty */
    uint64_t number;     /* valid if `text` is empty */
};
/* Stores the observation's fields, and returns their number. Empty texts and the error 0 are omitted. An
 * error is named as in base/error.h, without RP_ERR_. A value that has no name remains a number. */
size_t rp_observation_values(const struct rp_observation *observation,
                             struct rp_field_value values_out[RP_OBSERVATION_FIELD_MAX]);

static inline void rp_observe(const struct rp_observer *observer,
                              const struct rp_observation *observation)
{
    if (observer != NULL) {
        observer->see(observer->context, observation);
    }
}

#endif
