/* What a node needs of the world. The simulator implements these ports (sim/cluster/pod.h), and so does a real process
 * (protocol/uv/). A node cannot tell which of them it runs in.
 *
 * Rules for every port:
 * - One thread. A port never calls back into the node from inside a call that the node makes:
 *   completions and events come later, from the world's own loop.
 * - Requests are structs owned by the caller and stay untouched until their `done` ran, which it
 *   does exactly once, also after a cancel.
 * - Views and chunks given to a call or an event are borrowed for that call; a chunk that is kept
 *   is retained (chunk.h). */
#ifndef REPLISIM_PROTOCOL_PORTS_H
#define REPLISIM_PROTOCOL_PORTS_H

#include "protocol/base/chunk.h"
#include "protocol/base/types.h"

/* ---- Clock and timers ------------------------------------------------------------------------ */

/* Embedded in what it wakes. The owner sets `fire` and `context` once. */
struct rp_timer {
    void (*fire)(void *context);
    void *context;
    uint64_t port_handle; /* the port's; 0 = not armed */
};

struct rp_clock_port {
    void *state;
    /* The node's own monotonic clock: never steps, may drift against other nodes'. */
    rp_time_ns (*now_ns)(void *state);
    /* The node's wall clock: may be skewed, may jump. For stamps and MAC freshness only. */
    int64_t (*wall_unix_ns)(void *state);
    /* Fires once at `deadline_ns` of the monotonic clock (at once, but not inside the call, when
     * that has passed). Arming an armed timer moves it. */
    void (*arm)(void *state, struct rp_timer *timer, rp_time_ns deadline_ns);
    void (*disarm)(void *state, struct rp_timer *timer); /* not armed: nothing */
};

static inline bool rp_timer_is_armed(const struct rp_timer *timer)
{
    return timer->port_handle != 0;
}

/* ---- Randomness ------------------------------------------------------------------------------ */

/* One stream a purpose, so that a new draw for one does not move another. */
enum rp_random_purpose {
    RP_RANDOM_NONCE,      /* must be unpredictable in the real world */
    RP_RANDOM_CANDIDATES, /* order of peers */
    RP_RANDOM_STAGING,    /* names of temporary files (trait `staging`) */
    RP_RANDOM_PURPOSE_COUNT
};

struct rp_random_port {
    void *state;
    void (*fill)(void *state, enum rp_random_purpose purpose, uint8_t *bytes, size_t length_bytes);
};

/* ---- Network: the peer channel --------------------------------------------------------------- */

/* Names a connection of this node: index and generation, never 0, never reused while the node
 * lives unless the world is told to reuse handles. A handle of a closed connection is ignored by
 * every call. */
typedef uint64_t rp_conn;

/* Given to the port by the node when it is born. No event comes for a connection after `close`. */
struct rp_net_events {
    void *context;
    /* An inbound connection, after any TLS handshake. */
    void (*accepted)(void *context, rp_conn conn);
    /* Ends a dial: 0, or RP_ERR_REFUSED, _UNREACHABLE, _RESET. A dial that nobody answers ends only
     * when the node closes it. On error the handle is gone. */
    void (*connected)(void *context, rp_conn conn, int error);
    /* In order, in any pieces. */
    void (*received)(void *context, rp_conn conn, struct rp_chunk chunk);
    /* After a `send` that took less than offered: there is room again. */
    void (*writable)(void *context, rp_conn conn);
    /* 0: the peer sends no more (half-close; sending may go on). RP_ERR_RESET and others: the
     * connection is dead and the handle is gone. */
    void (*ended)(void *context, rp_conn conn, int error);
};

struct rp_net_port {
    void *state;
    /* Accept connections on the configured address. Errors: RP_ERR_IO. */
    int (*listen)(void *state);
    void (*listen_stop)(void *state);
    /* `address` is "host:port"; names are resolved by the world at each dial. Errors: RP_ERR_FULL,
     * RP_ERR_INVALID; a result of 0 is followed by `connected` unless closed before. */
    int (*dial)(void *state, struct rp_view address, rp_conn *conn_out);
    /* Takes a prefix of the chunk into the bounded send buffer, by reference, and tells how much.
     * Less than all: `writable` follows. A dead handle takes everything and forgets it. */
    size_t (*send)(void *state, rp_conn conn, struct rp_chunk chunk);
    /* While paused no `received` comes and, once its buffers are full, the peer is held up. */
    void (*pause)(void *state, rp_conn conn, bool is_paused);
    /* Orderly close: what was taken is delivered, then end of stream. No more events. */
    void (*close)(void *state, rp_conn conn);
    /* Reset: what was taken may be lost. No more events. */
    void (*abort)(void *state, rp_conn conn);
    /* Bytes taken by `send` and not yet acknowledged by the peer's side; 0 for a dead handle. */
    size_t (*unsent_bytes)(void *state, rp_conn conn);
};

/* ---- Store: final objects and staging objects ------------------------------------------------ */

typedef uint64_t rp_store_handle; /* a reader or a writer; 0 = none */

enum rp_stage_mode { RP_STAGE_TRUNCATE, RP_STAGE_APPEND };

struct rp_store_stat {
    bool is_present; /* a final object under that name */
    uint64_t size_bytes;
    uint64_t identity; /* changes whenever the object under the name is another one */
    int64_t mtime_unix_ns;
};

struct rp_store_list_item {
    struct rp_view path;
    uint64_t size_bytes;
    int64_t mtime_unix_ns;
};

/* One call in flight. The caller sets `done` and `context`, owns the memory, and reads the fields
 * of its call in `done`. */
struct rp_store_request {
    void (*done)(struct rp_store_request *request, int error);
    void *context;
    uint64_t port_handle; /* the port's; 0 = not in flight */
    /* A hint for read, stage_write and hash_ahead, or NULL: the bytes that the call transfers will be the next update
     * of this hash. A store may hash them on another thread, which makes that update cheap. No digest depends on it. */
    struct rp_hash *hash;
    /* Hints for read, from a caller that reads a file in order. With them the store chooses the size of the piece: it
     * may return more than was asked, up to `sequence_bytes`. */
    uint64_t sequence_bytes; /* how much the caller is going to read from this offset on, or 0 */
    rp_conn destination;     /* the connection on which the bytes will be sent, or 0 */

    struct rp_store_stat stat; /* stat; stage_publish, file_rename: of what is published */
    rp_store_handle handle;    /* stage_open, file_open, read_open */
    uint64_t size_bytes;       /* the opened object's size: what is staged already, what is there */
    size_t taken_bytes;        /* stage_write: maybe fewer than offered */
    struct rp_chunk chunk; /* read: borrowed during `done`; shorter than asked only at the end */
    const struct rp_store_list_item *items; /* list: sorted, borrowed during `done` */
    size_t item_count;
    bool has_more;
    uint64_t free_bytes; /* space */
};

/* All asynchronous; a `done` never runs inside the call. Calls on one writer complete in order.
 * Errors in `done`: RP_ERR_IO, RP_ERR_NO_SPACE, RP_ERR_NOT_FOUND, RP_ERR_CANCELLED,
 * RP_ERR_UNSUPPORTED (append to a store that cannot), RP_ERR_INVALID (an empty path: it names
 * nothing, so stat finds it absent and all else refuses it). Staging objects are invisible to stat,
 * list and read_open; their names are the store's secret.
 *
 * Under which names objects lie on the disk is the store's too. One that keeps the reference's names
 * (trait `store_names`) maps paths by rp_path_stored_name, refuses what that refuses, and leaves names
 * that begin with a dot out of lists.
 *
 * The three file_ calls are for releases that stage in plain files beside the final ones (trait
 * `staging`, node_staging.h): such a file is a final object of its own from the moment it is opened, seen
 * by stat, list and read_open, counted as space, kept over lives. Nothing of it is ever synced. */
struct rp_store_port {
    void *state;
    void (*stat)(void *state, struct rp_store_request *request, struct rp_view path);
    /* Opens a writer on the staging object of (path, key). The key is usually the hash, to which the caller may append
     * a suffix. An object has one writer at a time. */
    void (*stage_open)(void *state, struct rp_store_request *request, struct rp_view path,
                       struct rp_view sha256_hex, enum rp_stage_mode mode);
    void (*stage_write)(void *state, struct rp_store_request *request, rp_store_handle writer,
                        struct rp_chunk chunk);
    /* Sync, rename to the final name, sync the folder: in one visible step, or not at all. The
     * writer and the staging object are gone afterwards, whatever the result. */
    void (*stage_publish)(void *state, struct rp_store_request *request, rp_store_handle writer);
    /* Removes the staging object and the writer. */
    void (*stage_discard)(void *state, struct rp_store_request *request, rp_store_handle writer);
    /* Removes all staging objects without a writer, of whatever path: what earlier lives left. */
    void (*stage_sweep)(void *state, struct rp_store_request *request);
    /* A writer on a plain file, for stage_write alone. TRUNCATE makes or empties it; APPEND never
     * makes one: RP_ERR_NOT_FOUND. Several writers may be open on one file. */
    void (*file_open)(void *state, struct rp_store_request *request, struct rp_view path,
                      enum rp_stage_mode mode);
    void (*file_close)(void *state, rp_store_handle writer); /* at once, no completion */
    /* One visible step; replaces what is under the new name. Absent: RP_ERR_NOT_FOUND. */
    void (*file_rename)(void *state, struct rp_store_request *request, struct rp_view from,
                        struct rp_view to);
    /* The bytes stay readable through the reader after the name was removed or replaced. */
    void (*read_open)(void *state, struct rp_store_request *request, struct rp_view path);
    void (*read)(void *state, struct rp_store_request *request, rp_store_handle reader,
                 uint64_t offset_bytes, size_t length_bytes);
    void (*read_close)(void *state, rp_store_handle reader); /* at once, no completion */
    /* The final object, and staging objects of that path without a writer, of whatever hash: what an
     * earlier life left. RP_ERR_NOT_FOUND: there was no final object. */
    void (*remove)(void *state, struct rp_store_request *request, struct rp_view path);
    /* Final objects under `prefix`, after `cursor`, in bytewise order, at most `item_max`. */
    void (*list)(void *state, struct rp_store_request *request, struct rp_view prefix,
                 struct rp_view cursor, size_t item_max);
    void (*space)(void *state, struct rp_store_request *request);
    /* Only acts on the request's `hash`, for bytes that are not stored. NULL in a store that ignores the hint. */
    void (*hash_ahead)(void *state, struct rp_store_request *request, struct rp_chunk chunk);
    /* Asks for an early end; `done` comes with RP_ERR_CANCELLED or with the result. A cancelled
     * call has no further effect once `done` ran. */
    void (*cancel)(void *state, struct rp_store_request *request);
};

/* ---- Knowledge that files are unchanged ------------------------------------------------------- */

struct rp_unchanged {
    struct rp_view end_path; /* the first file that may be missing, borrowed; empty: none */
    rp_time_ns stat_ns;      /* how long a stat takes at present */
};

/* Only a simulated store knows what lies on its disk without looking. In a real process, the functions are NULL. */
struct rp_unchanged_port {
    void *state;
    /* Returns true if a stat would now find each file of the node's manifest after `cursor` and before `end_path`, with
     * its size. Returns false if that is unknown. */
    bool (*find)(void *state, struct rp_view cursor, struct rp_unchanged *unchanged_out);
    /* Returns true if a listing would now show, with its size, each file of the manifest that the node believes to be
     * present. Returns false if that is unknown. */
    bool (*has_believed_files)(void *state);
};

/* ---- The CPU time of a walk ------------------------------------------------------------------- */

struct rp_walk_cost {
    rp_time_ns duration_ns;
    rp_time_ns wait_ns; /* of a file that is registered meanwhile */
};

/* A real process spends this time by itself, so its `find` is NULL. */
struct rp_walk_cost_port {
    void *state;
    /* Returns the cost of a walk or rescan that pauses after every `high_water` files. */
    struct rp_walk_cost (*find)(void *state, size_t high_water);
};

/* ---- The journal of local copies (trait `copy_journal`) ---------------------------------------- */

/* A file on the disk, and what is on record for it. Both numbers are 0 if nothing is. */
struct rp_copy {
    struct rp_store_stat stat;
    uint64_t lsn;      /* the latest log index at which the node saw the file registered */
    uint64_t checksum; /* stands for the file's SHA-256; 0: unknown */
};

/* The journal outlives the process. A record ends when its file is removed, replaced or changed in size. These calls
 * take no time and do not fail. In a real process, they are NULL. */
struct rp_copies_port {
    void *state;
    struct rp_copy (*find)(void *state, struct rp_view path);
    /* Records the file that is at `path` now, which must exist. A crash can lose a new record unless `is_synced`. */
    void (*put)(void *state, struct rp_view path, uint64_t lsn, uint64_t checksum, bool is_synced);
    /* Visits the records in the order of their paths, and returns their number. */
    size_t (*each)(void *state, void (*visit)(void *context, struct rp_view path, uint64_t lsn),
                   void *context);
};

/* ---- A journal in the Raft folder ------------------------------------------------------------- */

/* Only the model of Arc 27.01 keeps a journal, so in a real process the calls are NULL. They complete at once. */
struct rp_journal_port {
    void *state;
    void (*append)(void *state, struct rp_view bytes); /* a power loss may undo it until a sync */
    void (*sync)(void *state);
    void (*empty)(void *state);          /* durable at once */
    struct rp_view (*read)(void *state); /* borrowed until the next call */
};

/* ---- Hash: SHA-256 of the contents of files --------------------------------------------------- */

/* The bytes of one file after another, embedded first in what the port makes. All else (MACs, commands) is
 * hashed without a port: wire/auth.h. */
struct rp_hash {
    const struct rp_hash_calls *calls; /* the port's, constant memory */
};

struct rp_hash_calls {
    /* Forgets what came before, also in the middle of a file. */
    void (*begin)(struct rp_hash *hash);
    /* The next bytes, in any pieces. They come as slices of the chunk that a store or a connection gave, so that
     * a port which knows the block need not ask for its bytes (chunk.h). */
    void (*update)(struct rp_hash *hash, struct rp_chunk chunk);
    /* Lowercase hex of all bytes since `begin`, which has to come before the next `update`. */
    void (*finish)(struct rp_hash *hash, char hex_out[RP_SHA256_HEX]);
    void (*close)(struct rp_hash *hash); /* at any time, also when the node is freed */
};

struct rp_hash_port {
    void *state;
    /* Cheap: what was closed is used again. Errors: RP_ERR_NOMEM. */
    int (*open)(void *state, struct rp_hash **hash_out);
};

static inline void rp_hash_begin(struct rp_hash *hash)
{
    hash->calls->begin(hash);
}

static inline void rp_hash_update(struct rp_hash *hash, struct rp_chunk chunk)
{
    hash->calls->update(hash, chunk);
}

static inline void rp_hash_finish(struct rp_hash *hash, char hex_out[RP_SHA256_HEX])
{
    hash->calls->finish(hash, hex_out);
}

static inline void rp_hash_close(struct rp_hash *hash) /* NULL is fine */
{
    if (hash != NULL) {
        hash->calls->close(hash);
    }
}

/* ---- Consensus ------------------------------------------------------------------------------- */

/* Whether a member gets a vote: while the leader lacks voters, always, or never. */
enum rp_vote { RP_VOTE_IF_NEEDED, RP_VOTE_ALWAYS, RP_VOTE_NEVER };

/* Where a member is to be found; what the leader needs to admit it (behaviour.md 15.1). */
struct rp_member {
    struct rp_view node_id;
    struct rp_view raft_address; /* host:port of its consensus transport */
    struct rp_view role;         /* "writer", "compactor", "reader", "standalone" */
    uint64_t raft_id;            /* of its raft folder; never 0 */
    bool is_reached;    /* describe_member: the last dial of its peer channel was answered */
    enum rp_vote vote;  /* describe_member: by its role (trait `suffrage`) */
    bool is_unwritable; /* describe_member: the node reports that it cannot write to its volume */
    bool has_left;      /* describe_member: the node has sent a leave notice */
    bool is_refusing;   /* describe_member: the node has refused our last heartbeat */
};

struct rp_consensus_request {
    void (*done)(struct rp_consensus_request *request, int error);
    void *context;
    uint64_t port_handle; /* the port's; 0 = not in flight */
    uint64_t index;       /* propose: where it was applied; read_index: the index to wait for */
    int apply_error;      /* propose: 0, or RP_ERR_* of a command refused by every state machine */
};

/* How far a member is kept out of consensus (behaviour.md 17). A received message ends the first two holds. */
enum rp_hold {
    RP_HOLD_NONE,
    RP_HOLD_LEADERSHIP, /* an only voter does not report that it leads */
    RP_HOLD_MESSAGES,   /* in addition, the member sends nothing */
    RP_HOLD_ISOLATED    /* in addition, the member ignores all messages */
};

struct rp_consensus_status {
    bool is_loading;        /* the stored log has not been read yet */
    bool began_without_log; /* nothing was stored when this process began; known before `start` */
    bool has_contact;       /* a message of another member has arrived since the start */
    bool is_contradicted;   /* a leader lacks entries that are committed here (behaviour.md 15.6) */
    uint64_t session; /* higher than that of any earlier process on this log; 0: there is none */
    bool is_leader;
    bool has_leader;
    uint64_t leader_raft_id; /* 0: unknown */
    uint64_t term;
    uint64_t applied_index;
    uint64_t commit_index;   /* the leader's; 0 if it has not sent one lately */
    uint64_t raft_id;        /* our own */
    uint64_t unstored_index; /* the first log entry that is not on the disk yet; 0: none */
};

struct rp_observer;

/* Given to the port by the node when it is born. */
struct rp_consensus_events {
    void *context;
    /* One committed command. Called in log order, on every member alike. Returns 0 or RP_ERR_* when
     * the command is refused; a refusal changes no state and does not stop the log. RP_ERR_NOMEM is not a
     * refusal: the port must apply nothing further, and end the process. */
    int (*apply)(void *context, uint64_t index, uint64_t term, struct rp_view command);
    /* Replaces the whole state. Errors: RP_ERR_SYNTAX and others, state unchanged. */
    int (*restore)(void *context, struct rp_view snapshot);
    /* The state at exactly the last applied index, as bytes for a later restore. The block's
     * reference passes to the port. Errors: RP_ERR_NOMEM. */
    int (*snapshot)(void *context, struct rp_block **block_out);
    /* The leader known to this member, or its own leadership, changed. */
    void (*leader_changed)(void *context);
    /* What the replicated node table says of a raft id, for the leader's membership policy. False:
     * no node has it (any more). Views are borrowed for the call; `born_index_out` is the log index
     * at which that raft id was first recorded. */
    bool (*describe_member)(void *context, uint64_t raft_id, struct rp_member *member_out,
                            uint64_t *born_index_out);
    /* `awaits_vote` said yes, and is over. */
    void (*vote_settled)(void *context);
    /* Returns true if a known node has neither a seat in consensus nor left the cluster, so that it may join again. */
    bool (*expects_member)(void *context);
    /* Shows a command of the stored log at the start, committed or not. This and `hold` may be NULL. */
    void (*preview)(void *context, uint64_t index, struct rp_view command);
    enum rp_hold (*hold)(void *context);
    const struct rp_observer *observer; /* borrowed; receives decisions about votes; may be NULL */
    void (*member_heard)(void *context, uint64_t raft_id); /* answers `ask_heard`; may be NULL */
};

struct rp_consensus_port {
    void *state;
    /* Load what is durable and take part. `is_bootstrap`: form a cluster of one if nothing is
     * stored yet. apply and restore may come from here on. Errors: RP_ERR_IO. */
    int (*start)(void *state, bool is_bootstrap);
    struct rp_consensus_status (*status)(void *state);
    /* Is that raft id in the configuration, as far as this member knows? Who was silent for long or was
     * expelled is not. */
    bool (*is_member)(void *state, uint64_t raft_id);
    /* Is this member to get a vote that it does not have yet? `vote_settled` follows a yes. */
    bool (*awaits_vote)(void *state);
    /* Errors in `done`: RP_ERR_NOT_LEADER, _LEADERSHIP_LOST (may still commit), _STOPPED, _NOMEM. */
    void (*propose)(void *state, struct rp_consensus_request *request, struct rp_view command);
    /* An index not below the cluster's commit index when asked; works on every member
     * (behaviour.md 10.1). Errors: RP_ERR_NO_LEADER, _TIMEOUT, _STOPPED. The port
     * gives up at `deadline_ns`. */
    void (*read_index)(void *state, struct rp_consensus_request *request, rp_time_ns deadline_ns);
    /* Leader only: admit as spare, raise to standby; done when it is at least standby. An address
     * change of a known raft id only moves it. Errors as propose, and RP_ERR_TIMEOUT. */
    void (*admit)(void *state, struct rp_consensus_request *request, const struct rp_member *member,
                  rp_time_ns deadline_ns);
    /* Leader only: remove for good. Not a member: success. */
    void (*expel)(void *state, struct rp_consensus_request *request, uint64_t raft_id);
    /* Where to send to a member from now on; a hint, overwritten by later ones. */
    void (*route)(void *state, uint64_t raft_id, struct rp_view raft_address);
    /* That member said, provably, that it stops: the membership policy counts it as silent until it
     * is heard from well after that, or routed anew. No change by itself. */
    void (*departed)(void *state, uint64_t raft_id);
    /* Hand leadership on. Not the leader: success at once. */
    void (*transfer)(void *state, struct rp_consensus_request *request, rp_time_ns deadline_ns);
    /* Before a graceful stop, once: as transfer, and then wait until the others can do without our vote, or
     * waiting cannot help them (behaviour.md 15.3). Errors: RP_ERR_TIMEOUT, _STOPPED; the stop continues anyway. */
    void (*leave)(void *state, struct rp_consensus_request *request, rp_time_ns deadline_ns);
    /* No more apply, restore or snapshot once this returned; `done` when everything is closed. */
    void (*stop)(void *state, struct rp_consensus_request *request);
    /* Returns the latest session of that member that a message or `fence` has named, or 0. The member is active if a
     * message came within an election timeout. Only ports with a `session` have this call and the next four. */
    uint64_t (*peer_session)(void *state, uint64_t raft_id, bool *is_active_out);
    /* Ignores all further messages from earlier sessions of that member. */
    void (*fence)(void *state, uint64_t raft_id, uint64_t session);
    /* Returns the time since the last message of that member, or RP_TIME_NEVER if none is remembered. */
    rp_time_ns (*peer_silence)(void *state, uint64_t raft_id);
    /* Returns true if a majority of the voters `is_refusing`. `transfer` then chooses one of them. */
    bool (*is_refused_by_majority)(void *state);
    /* Asks the leader whether it hears that member. If it does, `member_heard` follows, unless a message is lost. */
    void (*ask_heard)(void *state, uint64_t raft_id);
};

/* ---- Log ------------------------------------------------------------------------------------- */

enum rp_log_level { RP_LOG_DEBUG, RP_LOG_INFO, RP_LOG_WARN, RP_LOG_ERROR };

struct rp_log_port {
    void *state;
    void (*write)(void *state, enum rp_log_level level, struct rp_view text); /* never a secret */
};

/* All of them; lent to a node for its whole life. */
/* Only a simulated network can foresee the outcome of a heartbeat. In a real process, `find` is NULL. */
struct rp_node;
struct rp_neighbour_port {
    void *state;
    /* Returns the node at `address` if it is certain to receive, authenticate and answer a heartbeat within milliseconds,
     * and nothing watches the messages. Otherwise returns NULL. The node is borrowed until the event ends. */
    struct rp_node *(*find)(void *state, struct rp_view address);
};

struct rp_ports {
    const struct rp_alloc *alloc;
    struct rp_clock_port clock;
    struct rp_random_port random;
    struct rp_net_port net;
    struct rp_neighbour_port neighbour;
    struct rp_store_port store;
    struct rp_hash_port hash;
    struct rp_consensus_port consensus;
    struct rp_log_port log;
    struct rp_unchanged_port unchanged;
    struct rp_walk_cost_port walk_cost;
    struct rp_copies_port copies;
    struct rp_journal_port journal;
};

#endif
