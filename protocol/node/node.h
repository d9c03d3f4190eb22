/* A node: the coordinator that joins the machines of this room to the ports of a world.
 *
 *            start                  leader known            barrier, walk, pulls settled
 *   NEW ---------------> JOINING ---------------> CATCHING UP ---------------> READY
 *                            \________________________|__________________________/
 *                                                     | stop
 *                                                     v
 *                             STOPPING -> STOPPED (the done callback of rp_node_stop)
 *
 * A node lives for one process life. It does nothing before rp_node_start and nothing after its stop
 * completed; a crash is rp_node_free without a stop. All calls come from the world's loop. */
#ifndef REPLISIM_PROTOCOL_NODE_NODE_H
#define REPLISIM_PROTOCOL_NODE_NODE_H

#include "protocol/config.h"
#include "protocol/maintenance/reconcile.h"
#include "protocol/manifest/entry_pool.h"
#include "protocol/manifest/manifest.h"
#include "protocol/membership/peers.h"
#include "protocol/observe.h"
#include "protocol/ports.h"
#include "protocol/registration/registrar.h"
#include "protocol/release.h"
#include "protocol/replication/catchup.h"
#include "protocol/replication/puller.h"
#include "protocol/replication/readiness.h"

struct rp_node;

struct rp_node_options {
    const struct rp_config *config;     /* copied */
    const struct rp_ports *ports;       /* copied; what it points to outlives the node */
    const struct rp_observer *observer; /* borrowed, or NULL */
    struct rp_entry_pool *pool;         /* borrowed */
    enum rp_release release;
    const struct rp_traits *traits; /* borrowed; those of `release` with lower limits, or NULL */
    bool has_clustering_license;
};

/* Judges the configuration first (behaviour.md 13): a node without license or with clustering off is
 * made but stays standalone; an empty secret or unusable setting is refused.
 * Errors: RP_ERR_INVALID (`note_out` says what to change), RP_ERR_NOMEM. */
RP_MUST_USE int rp_node_new(const struct rp_node_options *options, struct rp_node **node_out,
                            char note_out[160]);
/* In any state: cancels timers, closes connections, forgets requests. The world must have detached
 * its store, net and consensus ports from this node before, so that nothing completes later. */
void rp_node_free(struct rp_node *node);

/* The sides that the world's ports call. Valid for the node's life. */
const struct rp_net_events *rp_node_net_events(struct rp_node *node);
const struct rp_consensus_events *rp_node_consensus_events(struct rp_node *node);

/* Starts consensus, the puller, the listener, health checks, discovery, heartbeats and the catch-up
 * walk. Errors: RP_ERR_IO; nothing runs then. behaviour.md 13.3 */
RP_MUST_USE int rp_node_start(struct rp_node *node);

/* For a host whose network may hold other programs; call it before the start. The node then probes each peer before
 * it sends a join, and joins only replisim nodes (protocol/wire/probe.h). Any other peer shows as RP_SEE_JOIN_END
 * with RP_ERR_UNSUPPORTED. As a leader it gives no vote to another program, whatever its release. */
void rp_node_guard_joins(struct rp_node *node);

/* Sets the time from the start until the node first tries to enable staged compaction; call it before the start. A
 * simulation needs this to set up a cluster that has long been running. */
void rp_node_set_staging_delay(struct rp_node *node, rp_time_ns delay_ns);

/* Returns true if the node has passed a barrier that began in this round. Otherwise it begins one, unless one is under
 * way. Rounds count from 1; Arc's ingest fence begins a new round when it loses contact with the leader. */
bool rp_node_pass_barrier(struct rp_node *node, uint64_t round);

/* For a host that knows when it will end the process: in place of `shutdown_timeout`, before the stop. */
void rp_node_limit_handover(struct rp_node *node, rp_time_ns limit_ns);
/* Ordered stop: hands over what only this node holds, at most for `shutdown_timeout`, and ends within
 * RP_STOP_TOTAL_NS besides, whatever peers do; `done` comes once, later. A second call
 * only adds nothing: its callback replaces none and is refused with RP_ERR_BUSY.
 * behaviour.md 13.4 */
RP_MUST_USE int rp_node_stop(struct rp_node *node, void (*done)(void *context), void *context);

/* Returns true between rp_node_stop and the first step of the stop, in releases that keep working after SIGTERM. */
bool rp_node_is_delaying_stop(const struct rp_node *node);

/* ---- The flush path (behaviour.md 2) ---------------------------------------------------------- */

/* A file that the database above just produced. Owned by the caller until `done`, which comes once:
 * 0 when stored and queued for registration, or left to the next life; RP_ERR_IO, RP_ERR_NO_SPACE,
 * RP_ERR_INVALID (path not admissible), RP_ERR_STOPPED, RP_ERR_NO_LEADER (for longer than
 * flush_leader_timeout: nothing is stored). RP_ERR_FULL (registrar; the path is busy; the data folder is in doubt:
 * behaviour.md 1.9, 17.3): from within the call, nothing is stored, and the same flush may be tried again later;
 * in releases that register once, a full registrar drops the registration, and the flush succeeds.
 *
 * In `current`, a rewrite succeeds only once it is committed, and fails with RP_ERR_OVERTAKEN if the log refuses it.
 * With `flush_needs_second_copy`, every flush also waits until a peer has the file. If such a flush fails with
 * RP_ERR_TIMEOUT, RP_ERR_STOPPED or RP_ERR_NOMEM, it may still take effect. */
struct rp_flush_request {
    void (*done)(struct rp_flush_request *request, int error);
    void *context;
    struct rp_view path, database, measurement;
    struct rp_wall_time partition_time;
    uint64_t size_bytes;
    bool is_update; /* UpdateFile instead of RegisterFile: made of the version that is here now */
    struct rp_view read_sha256; /* is_update: the hash of that version; empty: the manifest's */
    /* A piece of the body at `offset`, at least one byte while there are any. It exceeds `max_bytes` only if it takes
     * no memory for its bytes (chunk.h).
     * Its reference passes to the node. False: the source failed (RP_ERR_IO). */
    bool (*read)(void *context, uint64_t offset, size_t max_bytes, struct rp_chunk *chunk_out);
    /* Of what was read, when done. A host that knows it already says so, and saves a reading: a body of gigabytes would
     * hold up the node while it is hashed. */
    char sha256[RP_SHA256_HEX];
    bool has_sha256;
    /* Instead of `read`, with `has_sha256`: a writer of the node's store for `path` that holds the whole body. The node
     * sets it to 0 when it takes the writer over; otherwise the caller discards it. */
    rp_store_handle staged;
    uint64_t
        request_id; /* of a signed request, which takes effect once (behaviour.md 1.10); 0: none */
};
void rp_node_flush(struct rp_node *node, struct rp_flush_request *request);

/* A signed flush or deletion, which must be admitted before it is carried out (behaviour.md 1.10). The caller owns it
 * until `done`, which is called once, possibly from within the call. Given 0, the caller acts from within `done`.
 * Errors: RP_ERR_OVERTAKEN (the request has taken effect before), RP_ERR_NO_LEADER, RP_ERR_TIMEOUT (the path stayed
 * busy), RP_ERR_NOMEM, RP_ERR_STOPPED. */
struct rp_signed_request {
    void (*done)(struct rp_signed_request *request, int error);
    void *context;
    struct rp_view path;
    uint64_t request_id;
    bool is_delete;
    bool skips_barrier; /* a new file does not wait for a read barrier */
};
/* Releases that do not remember request ids admit a flush at once. */
void rp_node_admit_request(struct rp_node *node, struct rp_signed_request *request);

/* Reports that the caller could not stage a file of that size, with RP_ERR_IO or RP_ERR_NO_SPACE. The node probes its
 * volume (behaviour.md 9.6), and removes partial downloads from a full one. Returns true if there were any. */
bool rp_node_write_failed(struct rp_node *node, int error, uint64_t size_bytes);

/* ---- Compaction (behaviour.md 12.2) ------------------------------------------------------------ */

/* One file in the place of several, whose union its body is. Owned by the caller, as what it points
 * to, until `done`, which comes once: 0 when the manifest has it, as far as this node's release can
 * tell; RP_ERR_UNSUPPORTED (the release has no completion files), RP_ERR_INVALID (path or job id),
 * RP_ERR_BUSY (the job is known already), RP_ERR_CANCELLED (given up: the sources were deleted),
 * RP_ERR_IO, RP_ERR_NO_SPACE, RP_ERR_STOPPED (it goes on in the next life). */
struct rp_compact_request {
    void (*done)(struct rp_compact_request *request, int error);
    void *context;
    struct rp_view job_id;                      /* unique: letters, digits, "-", "_", "." */
    struct rp_view path, database, measurement; /* of the output */
    struct rp_wall_time partition_time;
    uint64_t size_bytes;
    bool (*read)(void *context, uint64_t offset, size_t max_bytes, struct rp_chunk *chunk_out);
    const struct rp_view
        *sources; /* in the versions that the manifest holds when the call is made */
    size_t source_count;
    char sha256[RP_SHA256_HEX]; /* of the output, as soon as the call returned without `done` */
};
void rp_node_compact(struct rp_node *node, struct rp_compact_request *request);
/* False: its release has no completion files, rp_node_compact is RP_ERR_UNSUPPORTED. */
bool rp_node_can_compact(const struct rp_node *node);
/* Returns the registered output of a staged job that deleted this path, if this process applied the commit, else NULL.
 * Queries skip the path while that output is on the disk. */
const struct rp_file_entry *rp_node_merged_into(const struct rp_node *node, struct rp_view path);
/* Returns false if rp_node_merged_into returns NULL for every path. */
bool rp_node_has_merged_paths(const struct rp_node *node);

/* Reports a file whose bytes were all hashed on their way to the disk, by a pull or by a host that puts it there itself.
 * `stat` is of the published file. The entry is retained, so many nodes can share one. */
void rp_node_has_stored(struct rp_node *node, const struct rp_file_entry *entry,
                        const struct rp_store_stat *stat);

/* ---- Proposals -------------------------------------------------------------------------------- */

/* A command from above (retention, tests): applied here when this node leads, else forwarded.
 * `done` comes once. */
struct rp_node_proposal {
    void (*done)(struct rp_node_proposal *proposal, int error);
    void *context;
    const char *code, *text; /* when done: those of wire.md 7, constant */
    bool is_local;           /* when done: answered by our own consensus, not by a peer */
};
void rp_node_propose(struct rp_node *node, struct rp_node_proposal *proposal,
                     struct rp_view command);

/* ---- Anti-entropy (behaviour.md 12.3) --------------------------------------------------------- */

/* A run asked for from above. Owned by the caller until `done`, which comes once, from an event,
 * with the run's report, borrowed for the call; a run that was refused has a report too. A node that
 * is freed before tells RP_RECONCILE_CANCELLED. */
struct rp_node_reconcile {
    void (*done)(struct rp_node_reconcile *request, const struct rp_reconcile_report *report);
    void *context;
    bool is_act;                    /* false: a dry run whatever the configuration says */
    struct rp_node_reconcile *next; /* the node's */
    uint64_t number;                /* the node's: of the run; 0: refused */
    enum rp_reconcile_end refusal;  /* the node's */
};
void rp_node_reconcile(struct rp_node *node, struct rp_node_reconcile *request);

/* All local files are looked through now, a few in a millisecond, as the scrub does once in its interval:
 * an operator's order after trouble with the disk. Nothing where there is no scrub, or no life. */
void rp_node_scrub(struct rp_node *node);

/* A query found this version of a file missing or damaged: the node looks for itself, and pulls it again. */
void rp_node_missed(struct rp_node *node, struct rp_view path, struct rp_view sha256);

/* ---- Reads ------------------------------------------------------------------------------------ */

/* Its node_id, or its alias once another process has taken that (behaviour.md 16). Lent for its life. */
struct rp_view rp_node_name(const struct rp_node *node);

/* behaviour.md 11 */
bool rp_node_is_ready(const struct rp_node *node);
/* Returns why a node that has caught up is not ready, a constant text; NULL in any other state. */
const char *rp_node_staleness(const struct rp_node *node);
/* Returns true during a round of catch-up, also of a repeated one (behaviour.md 10.3). */
bool rp_node_is_in_round(const struct rp_node *node);

/* Is a query refused now, because catch-up goes on? */
bool rp_node_is_query_gated(const struct rp_node *node);

/* behaviour.md 12.1: returns true if the path was deleted and registered again, and a copy here may be older than that. */
bool rp_node_has_outdated(const struct rp_node *node, struct rp_view path);
/* Returns true if the node has the copy of a deleted file that its periodic sweep would consider (node_copies.h).
 * The cost grows with the number of files. */
bool rp_node_awaits_sweep(const struct rp_node *node);

struct rp_query_answer {
    bool is_gated; /* refused with 503; the rest is then zero */
    bool is_complete;
    uint64_t missing_count;
};
/* What a query over files under `prefix` would see now. */
struct rp_query_answer rp_node_query(struct rp_node *node, struct rp_view prefix);

/* Everything that checkers, traces and /metrics read; borrowed until the next event. */
struct rp_node_inspection {
    const struct rp_manifest *manifest;
    struct rp_pull_counters puller;
    struct rp_registrar_counters registrar;
    struct rp_catchup_status catchup;
    bool is_ready, is_degraded, is_leader, has_leader, is_joined;
    /* Nothing queued, active, in flight or awaited: at rest (invariants.md, quiescence). Health
     * checks, heartbeats, discovery and an unneeded rescan do not count. */
    bool is_idle;
    /* The node would be idle but for its scrub or a scheduled reconciliation. */
    bool has_only_periodic_work;
    const char *pending_work; /* names other work that keeps the node busy; NULL if there is none */
    uint64_t cluster_id;      /* 0: the cluster has none yet (behaviour.md 17.1) */
    uint64_t query_refused_count; /* by the gate, in this life */
    bool is_missing_any;          /* a rescan is pending because something is missing */
    bool is_rescan_due;           /* one comes in any case, and finds what nobody told the node */
    size_t connection_count;      /* both directions */
    size_t busy_worker_count;     /* pulls that have a worker */
    size_t serve_count;           /* fetches that it answers, each with a limit */
    size_t forwarded_count;       /* commands that it is committing for other nodes */
    size_t request_count;         /* store and consensus calls in flight */
    size_t kept_count;            /* beginnings of missing files, staged for their next pull */
    size_t peer_count;
    size_t nonce_count;
};
void rp_node_inspect(struct rp_node *node, struct rp_node_inspection *inspection_out);
/* `is_idle` alone: cheap enough to be asked at every instant. */
bool rp_node_is_idle(const struct rp_node *node);
/* Returns true if the node rescans at a fixed interval, and is busy only with a rescan or with the files that it queued. */
bool rp_node_only_rescans(const struct rp_node *node);
/* Calls `add` with the constant name of each kind of pending work. The first is `pending_work` of the inspection. */
void rp_node_list_work(const struct rp_node *node, void (*add)(void *context, const char *name),
                       void *context);
/* Returns why the node is not ready, a constant text, or NULL if it is ready. */
const char *rp_node_unready_reason(const struct rp_node *node);
/* Returns the id of a running member that cannot be asked for the files that keep this node from becoming ready, or an
 * empty view (behaviour.md 11). The id is borrowed until the next event. */
struct rp_view rp_node_awaited_peer(const struct rp_node *node);

struct rp_file_belief {
    const struct rp_file_entry
        *entry;      /* borrowed from the node's manifest; NULL if that lacks the path */
    bool is_present; /* the node has recorded that its disk holds this version */
    struct rp_pull_progress pull;
};
struct rp_file_belief rp_node_file_belief(const struct rp_node *node, struct rp_view path);
/* Returns true if the node has verified that its disk holds this version, which may be a stand-in. */
bool rp_node_holds(const struct rp_node *node, const struct rp_file_entry *version);
/* Returns the version of the path that the node is registering, or NULL. It is borrowed until the next event. */
const struct rp_file_record *rp_node_unregistered(const struct rp_node *node, struct rp_view path);

/* The counts by which a node admits work and waits for its end. */
struct rp_node_tally {
    size_t connection_count; /* both directions */
    size_t inbound_count;    /* of RP_INBOUND_COUNT_MAX */
    size_t serve_count;      /* fetches that it answers, or whose store call has not come back */
    size_t exchange_count;   /* one-shot requests of its own */
    size_t greeting_count;   /* those of them that pulls wait for */
    size_t request_count;    /* store and consensus calls in flight */
    size_t kept_count;       /* partial downloads, of RP_KEPT_COUNT_MAX */
    size_t freeing_count;    /* partial downloads that are being removed */
    bool is_fetching_staged; /* a staged output of a merge is being downloaded or moved */
};
/* False: a standalone node keeps none. */
bool rp_node_tally(const struct rp_node *node, struct rp_node_tally *tally_out);

/* Parts of the inspection for watchers that ask often. NULL and 0 on a standalone node. */
const struct rp_manifest *rp_node_manifest(const struct rp_node *node);
size_t rp_node_connection_count(const struct rp_node *node);
/* One-shot requests of its own that are under way (joins, heartbeats, leaves), each with a time-out. */
size_t rp_node_exchange_count(const struct rp_node *node);
/* Nonces that it remembers. */
size_t rp_node_nonce_count(const struct rp_node *node);
/* All zero on a standalone node. */
void rp_node_catchup_status(const struct rp_node *node, struct rp_catchup_status *status_out);
/* Heartbeats that its registry took, whoever made them. */
uint64_t rp_node_heard_count(const struct rp_node *node);
/* As what its registry lists that node, which may be itself; RP_PEER_UNKNOWN: not at all. */
enum rp_peer_state rp_node_lists(const struct rp_node *node, struct rp_view node_id);
/* All whom it lists, as rp_peers_next. */
const struct rp_peer *rp_node_next_listed(const struct rp_node *node, size_t *cursor);
/* How long, by its own clock, the oldest inbound connection has been without its first frame. */
rp_time_ns rp_node_first_frame_wait(const struct rp_node *node);

#endif
