/* The interface of a checker, and the state and helpers that all checkers share.
 *
 * Each checker is a file that ends with a `struct checker`, and has a row in CHECKERS. It declares the size of its
 * private state for three lifetimes: one process, one pod across its processes, and the whole cluster. That state starts
 * zeroed and needs no clean-up, because its memory is released with the process or the cluster.
 *
 * State about many paths belongs in an array indexed by check_path_number, and state about a few in a table of
 * check_record. */
#ifndef REPLISIM_SIM_CHECKERS_COMMON_CHECKER_H
#define REPLISIM_SIM_CHECKERS_COMMON_CHECKER_H

#include "protocol/manifest/manifest.h"
#include "protocol/node/node.h"
#include "sim/base/memory.h"
#include "sim/checkers/common/numbered.h"
#include "sim/cluster/check_port.h"
#include "sim/cluster/pod.h"
#include "sim/truth/truth.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/engine/paths.h"
#include "sim/result/reach.h"

/* All checkers, in the order in which they receive each observation and event. That order decides the order of
 * violations, and these checkers depend on it:
 *   END and MANIFEST come first, because they maintain struct check_process;
 *   HOSTILE and SOURCE precede WAIT, which forgets the start of a fetch when the fetch ends;
 *   MESSAGE and NONCE precede AUTH, which asks them about a refused request;
 *   PULL follows all that read a pull, because it frees the pull at its end;
 *   QUEUE and OWED follow PULL, whose counts they compare. */
#define CHECKERS(X)                                                                                \
    X(END, end)               /* how processes stop or crash */                                    \
    X(MANIFEST, manifest)     /* applied log, leaders, readiness */                                \
    X(FLUSH, flush)           /* flushed files that await registration */                          \
    X(STORE, store)           /* files that appear on disks or are served */                       \
    X(STOP, stop)             /* work that continues after its cancellation */                     \
    X(HOSTILE, hostile)       /* bytes and time that a hostile peer can cost a pull */             \
    X(SOURCE, source)         /* the peer that a pull asks first */                                \
    X(DELETE, delete)         /* files deleted wrongly, or not deleted when due */                 \
    X(CRASH, crash)           /* durability across crashes */                                      \
    X(WAIT, wait)             /* the node's timeouts */                                            \
    X(TRANSFER, transfer)     /* bytes and result codes of fetches */                              \
    X(MESSAGE, message)       /* what a message may cause before it is authenticated */            \
    X(INTAKE, intake)         /* bytes received by pulls */                                        \
    X(ANSWER, answer)         /* bytes sent for served fetches */                                  \
    X(ENTRY, entry)           /* manifest entries, callbacks, refusals, snapshots */               \
    X(SNAPSHOT, snapshot)     /* what a snapshot taken now would restore */                        \
    X(MODEL, model)           /* compares file manifests with an independent model */              \
    X(CONVERGE, converge)     /* convergence and eventual readiness */                             \
    X(WALK, walk)             /* the scan of the file manifest during catch-up */                  \
    X(SENT, sent)             /* format and MACs of sent frames */                                 \
    X(NONCE, nonce)           /* size of the nonce cache */                                        \
    X(AUTH, auth)             /* actions that require an authenticated request */                  \
    X(CANDIDATES, candidates) /* the peers that a failed pull has asked */                         \
    X(PULL, pull)             /* announced files, their pulls, attempts and dials */               \
    X(QUEUE, queue)           /* the pull queue and its workers */                                 \
    X(LEAKS, leaks)           /* resources that idle or stopped nodes still hold */                \
    X(TALLY, tally)           /* the node's counts of connections and slots */                     \
    X(WIRE, wire)             /* signatures and timestamps of accepted requests */                 \
    X(RECONCILE, reconcile)   /* deletions by anti-entropy */                                      \
    X(ACCESS, access)         /* the node's calls to its store */                                  \
    X(LOG, log)               /* votes, durability and replay of the log */                        \
    X(BUDGET, budget)         /* memory and CPU steps */                                           \
    X(OWED, owed)             /* the node's counts of files that catch-up still awaits */          \
    X(CONSENSUS, consensus)   /* messages to the consensus library, majorities, failover */        \
    X(FOLDER, folder)         /* ownership of the data folder */                                   \
    X(ROWS, rows)             /* rows that queries read and merges replace */                      \
    X(COPIES, copies)         /* committed rows stay on at least one disk */                       \
    X(FORGOTTEN, forgotten)   /* flushed files that no manifest lists */                           \
    X(QUERY, query)           /* the reported number of missing files */                           \
    X(STALE, stale)           /* when a node may and must become unready */                        \
    X(COMPLETE, complete)     /* how long a ready node may lack a committed file */                \
    X(MEMBERS, members)       /* the member lists of nodes */                                      \
    X(ROLE, role)             /* which nodes may change the file manifest */                       \
    X(SWITCH, switch)         /* work that the configuration switches off */                       \
    X(SCRUB, scrub)           /* the background verification of files */                           \
    X(DELETED, deleted)       /* deleted files that are registered again */                        \
    X(STANDBY, standby)       /* roles and votes of nodes that are gone */                         \
    X(HOLDER, holder)         /* roles of nodes that are unready or unreachable */                 \
    X(ORPHANS, orphans)       /* the counts that a reconciliation reports */                       \
    X(REFUSAL, refusal)       /* reasons for refusing a flush */                                   \
    X(RESCAN, rescan)         /* when a node looks for missing files again */                      \
    X(HANDOVER, handover)     /* how long a stop waits beside healthy peers */                     \
    X(FIRST_COPY, first_copy) /* the order in which a handover sends files */                      \
    X(BARRIER, barrier)       /* what a barrier covers, and what must wait for it */               \
    X(ORDER, order)           /* numbered requests that a later one has overtaken */               \
    X(FORWARDED, forwarded)   /* forwarded commands that arrive too late */                        \
    X(LOST, lost)             /* when a node may give a file up */                                 \
    X(NOTES, notes)           /* what a process records on its disk for the next one */            \
    X(ALONE, alone)           /* flushes on a writer without a leader */

#define CHECKER_ENUM(row, file) CHECK_##row,
enum check_row { CHECKERS(CHECKER_ENUM) CHECKER_COUNT };
#undef CHECKER_ENUM

/* The context of the checks that run when the cluster is quiescent, or should have become so. */
struct check_idle {
    bool is_late;          /* the cluster did not become quiescent in time */
    bool is_live;          /* a leader can be elected, so liveness properties apply */
    uint64_t entry_budget; /* manifest entries that may still be examined, over all pods */
    struct rp_node_inspection inspection; /* the state of the pod that is being checked */
    uint64_t missing_count;               /* committed files that this pod is missing */
};

/* ---- Events ----------------------------------------------------------------------------------- */

/* X(name, (arguments), parameters...): the events of struct sim_check_port that reach the checkers unchanged, and that
 * the judge (sim/checkers/outside) ignores. Each event also has the pod as its first parameter. */
#define CHECK_INNER_EVENTS(X)                                                                      \
    X(step, (pod), CHECK_POD)                                                                      \
    X(query, (pod), CHECK_POD)                                                                     \
    X(flush_offered, (pod, path), CHECK_POD, struct rp_view path)                                  \
    X(flush_refused, (pod, error), CHECK_POD, int error)                                           \
    X(request_received, (pod, path), CHECK_POD, struct rp_view path)                               \
    X(signed_as, (pod, signer, secret, seen), CHECK_POD, struct rp_view signer, uint64_t secret,   \
      const struct rp_observation *seen)                                                           \
    X(staged, (pod, path, sha256, content, from_bytes), CHECK_POD, struct rp_view path,            \
      struct rp_view sha256, const struct sim_content *content, uint64_t from_bytes)               \
    X(conn_established, (pod, conn), CHECK_POD, uint64_t conn)                                     \
    X(conn_opened, (pod, conn, is_inbound), CHECK_POD, uint64_t conn, bool is_inbound)             \
    X(call_begins, (pod, conn, bytes), CHECK_POD, uint64_t conn, struct rp_chunk bytes)            \
    X(call_ends, (pod), CHECK_POD)                                                                 \
    X(conn_sent, (pod, conn, bytes), CHECK_POD, uint64_t conn, struct rp_chunk bytes)              \
    X(conn_closed, (pod, conn, is_by_node), CHECK_POD, uint64_t conn, bool is_by_node)             \
    X(effect, (pod, effect), CHECK_POD, enum sim_effect effect)                                    \
    X(proposes, (pod, command), CHECK_POD, struct rp_view command)                                 \
    X(allocated, (pod, size_bytes), CHECK_POD, size_t size_bytes)                                  \
    X(votes_forgotten, (pod), CHECK_POD)                                                           \
    X(voted, (pod, raft_id, term, vote), CHECK_POD, uint64_t raft_id, uint64_t term,               \
      uint64_t vote)                                                                               \
    X(promised, (pod, promise, stored), CHECK_POD, const struct sim_raft_promise *promise,         \
      const struct sim_raft_promise *stored)                                                       \
    X(consensus, (pod, seen), CHECK_POD, const struct sim_check_consensus *seen)                   \
    X(consensus_recorded, (pod, identity), CHECK_POD, const uint64_t identity[3])                  \
    X(consensus_shown, (pod, bytes_hash), CHECK_POD, uint64_t bytes_hash)

/* All events of the port that reach the checkers unchanged. */
#define CHECK_PORT_EVENTS(X)                                                                       \
    CHECK_INNER_EVENTS(X)                                                                          \
    X(stop_begins, (pod), CHECK_POD)                                                               \
    X(damaged, (pod, path), CHECK_POD, struct rp_view path) /* or removed by a fault */            \
    X(disk_moved, (pod, successor), CHECK_POD, struct check_pod *successor)                        \
    X(history_changed, (pod, manifest), CHECK_POD, const struct rp_manifest *manifest)

/* All events that a checker can handle: CHECK_PORT_EVENTS, then those that sim/checkers/check.c derives from struct
 * sim_check_port, then those that checkers raise. */
#define CHECK_EVENTS(X)                                                                            \
    CHECK_PORT_EVENTS(X)                                                                           \
    X(process_begins, (pod), CHECK_POD)                                                            \
    X(process_ends, (pod, is_crash), CHECK_POD, bool is_crash)                                     \
    X(appeared, (pod, path), CHECK_POD, struct rp_view path)                                       \
    /* After `appeared`, if the node wrote the file. It was staged for the hash `sha256`. */       \
    X(published, (pod, path, sha256, content), CHECK_POD, struct rp_view path,                     \
      struct rp_view sha256, const struct sim_content *content)                                    \
    X(put, (pod, path), CHECK_POD, struct rp_view path) /* if the scenario wrote it */             \
    X(vanished, (pod, path), CHECK_POD, struct rp_view path)                                       \
    /* After `vanished`, if the node deleted the file. */                                          \
    X(removed, (pod, path, content), CHECK_POD, struct rp_view path,                               \
      const struct sim_content *content)                                                           \
    X(called, (pod, call, path), CHECK_POD, enum sim_store_call call, struct rp_view path)         \
    X(disk_restored, (pod), CHECK_POD)                                                             \
    X(command, (pod, index, term, bytes), CHECK_POD, uint64_t index, uint64_t term,                \
      struct rp_view bytes)                                                                        \
    X(idle, (pod, idle), CHECK_POD, struct check_idle *idle)                                       \
    X(finish, (pod), CHECK_POD) /* raised after all nodes were asked to stop */                    \
    /* check_answer.c raises this when a node has sent a part of a known file. */                  \
    X(body_sent, (pod, conn, version, left_bytes), CHECK_POD, uint64_t conn,                       \
      const struct sim_version *version, uint64_t left_bytes)                                      \
    /* check_role.c raises this when a leader proposes a command that `sender` has forwarded. */   \
    X(forward_proposed, (pod, sender), CHECK_POD, struct rp_view sender)                           \
    /* check_store.c raises these when a pulled file appears, and when its bytes are wrong. */     \
    X(pull_visible, (pod, path), CHECK_POD, struct rp_view path)                                   \
    X(forged, (pod, path), CHECK_POD, struct rp_view path)
#define CHECK_POD struct check_pod *pod

typedef void check_observe_fn(struct check_pod *pod, const struct rp_observation *seen);

/* A checker sets only the members that it needs. */
struct checker {
    size_t process_bytes, pod_bytes, cluster_bytes;  /* sizes of the checker's private state */
    check_observe_fn *on[RP_OBSERVATION_KIND_COUNT]; /* a handler for each kind of observation */
    /* Handles the kinds that have no handler in `on`. */
    check_observe_fn *on_any;
#define CHECK_MEMBER(name, arguments, ...) void (*name)(__VA_ARGS__);
    CHECK_EVENTS(CHECK_MEMBER)
#undef CHECK_MEMBER
    /* Called once, after `idle` ran for all pods. */
    void (*idle_all)(struct sim_checks *checks, bool is_live);
    /* Called once, before the `finish` events. */
    void (*finish_all)(struct sim_checks *checks);
};

#define CHECKER_DECLARE(row, file) extern const struct checker checker_##file;
CHECKERS(CHECKER_DECLARE)
#undef CHECKER_DECLARE

/* ---- Shared state ----------------------------------------------------------------------------- */

/* wire.md 8.2: the tolerance for timestamps. It is deliberately not taken from the code under test. */
#define CHECK_TOLERANCE_S 300
/* Returns that tolerance, or the lower one that the scenario has set. */
int64_t check_tolerance_s(const struct check_pod *pod);

/* The content of an ack, as read from the connection. */
enum check_ack_says {
    CHECK_ACK_UNREAD,
    CHECK_ACK_AS_ASKED,  /* ok, with the requested offset, size and hash */
    CHECK_ACK_OTHERWISE, /* ok, but its offset, size or hash is not the requested one */
    CHECK_ACK_ABSENT,    /* a refusal whose error text means that the peer lacks the file */
    CHECK_ACK_REFUSED    /* any other refusal */
};

/* A running pull (download) of a file. Under RP_DEDUP_NONE a path may have several pulls at once. Each attempt tries
 * the candidate peers one after the other. */
struct check_pull {
    struct check_pull *next;
    char sha256[RP_SHA256_HEX];
    uint64_t lsn;
    uint64_t attempt; /* number of the current attempt; 0 before the first */
    uint64_t candidate_count;
    uint64_t *dialed; /* owned; hashes of the peer ids dialled in this attempt */
    size_t dial_count, dialed_max;
    rp_time_ns began_ns, try_ended_ns;
    bool may_sample;               /* the last try has left a partial file */
    rp_time_ns try_ended_clock_ns; /* when the last attempt ended, as a check_clock() time */
    /* When the node began to look for the file on its own disk before the next attempt, or 0. */
    rp_time_ns look_began_ns;
    rp_time_ns look_took_ns;
    rp_time_ns dialed_ns;     /* start of the current fetch, as a check_clock() time */
    rp_time_ns connecting_ns; /* start of its latest connection, likewise */
    rp_time_ns dialed_frozen_ns;
    rp_time_ns staged_ns; /* the check_clock() time of its last write, once a peer has left */
    rp_time_ns asked_ns;  /* the check_clock() time at which the wait for an ack began, or 0 */
    /* check_transfer.c keeps the range of the current fetch, and the offset at which the previous one ended. */
    uint64_t size_bytes, offset_bytes, end_bytes;
    bool has_ack, is_ack_ok, has_tried;
    bool is_offset_refused;
    bool was_found_absent;        /* since the last attempt */
    bool may_have_seen_copy;      /* the check before this attempt met a file, or failed */
    bool is_write_refused;        /* the disk refused a write of the last fetch */
    uint64_t sender;              /* hash of the id of the last peer that sent an ok ack, or 0 */
    enum check_ack_says ack_says; /* the ack's content, parsed by check_intake.c */
    uint64_t ack_bytes;
    uint32_t ack_code; /* enum rp_ack_code */
    bool is_published; /* the node reported renaming the file into place */
    /* How often the peer registry had changed when this attempt began. */
    uint64_t peer_changes;
    uint64_t alias_count;     /* how many aliases the process had taken by then */
    uint32_t mismatch_count;  /* checksum mismatches in this attempt */
    uint64_t mismatch_sender; /* hash of the id of the last peer that sent a wrong checksum, or 0 */
    bool may_skip_peers;      /* this attempt has a reason to leave out healthy peers */
    bool is_verified;         /* the last fetch succeeded */
    /* Whether the current fetch (is_) or any fetch so far (was_) went to a hostile peer. */
    bool is_at_hostile, was_at_hostile;
    /* The disk had a fault while the node looked for the file locally. */
    bool is_doubtful;
    bool is_paused;   /* the pull released its worker until its next attempt */
    bool is_retry;    /* the pull has resumed after a pause */
    bool is_deleted;  /* the file was deleted during the pull */
    bool has_resumed; /* its latest try asked for an offset */
};

/* A file that was announced to the node's puller, which accepted it for download. The record exists while an
 * announcement has no outcome yet or a pull is running. */
struct check_path {
    struct rp_view path;   /* borrowed from sim_checks.paths */
    uint64_t owed_count;   /* accepted announcements of this file that have no outcome yet */
    uint32_t size_class;   /* of the version that waits, or waited last */
    uint64_t *begun_count; /* borrowed: the pulls begun for its origin and size class */
    /* The values of `*begun_count` and of the process's waiting_count when this path was queued. */
    uint64_t begun_before, waiting_before;
    /* The path counts as starved if more pulls than this have begun in its size class before its own. */
    uint64_t begun_max;
    struct check_pull *pulls;
    bool has_successor; /* the next pull of the path begins without queueing (RP_DEDUP_SUCCESSOR) */
    bool is_publishing;
    /* The rename into place began on a disk whose calls cannot be cancelled. */
    bool is_past_cancelling;
    char publish_sha256[RP_SHA256_HEX];
};

/* A file that was changed without the node's knowledge. */
struct check_damage {
    rp_time_ns at_ns;
    uint32_t rank;    /* 1 for the pod's first damaged file, 2 for the next, ...; 0 if intact */
    bool is_by_crash; /* the damage happened while the pod was down after a kill */
    bool is_put;      /* the scenario wrote the file directly to the disk */
    bool is_earlier;  /* the damage happened before the current process began */
};

/* Facts about the current process of a pod. All except `is_stopped` are reset when it ends. */
struct check_process {
    /* The first fields are read at every step of the node, so they are kept in one cache line. */
    /* End of the one-second window in which check_budget.c counts work. */
    rp_time_ns window_end_ns;
    /* Node steps and received chunks in the current one-second window. */
    uint64_t step_count, piece_count;
    bool is_owed_changed; /* check_owed.c must compare the node's counters again */
    bool is_open;         /* the process is running */
    bool is_stop_asked, is_stopping, is_stopped;
    bool is_handing_over; /* the node is stopping but still serves its peers */
    bool has_barrier, is_walked, is_ready, was_leader;
    bool has_caught_up; /* the node is ready, or was ready and became stale */
    uint64_t applied_index;
    rp_time_ns handover_deadline_ns; /* by the node's clock; 0 before a handover */
    uint64_t callback_count;         /* callbacks fired so far by the log command being applied */
    struct check_numbered serves;    /* the transfers that the node is serving */
    struct sim_dense paths;          /* struct check_path by path number */
    uint64_t owed_count, begun_count, active_count, waiting_count, retry_count;
    /* The check_clock() time since which a pull worker has been idle although pulls are waiting, or 0. */
    rp_time_ns idle_ns;
    rp_time_ns taken_ns; /* the last check_clock() time at which no worker was free for a retry */
    /* For each kind of observation, including the one being handled: how many there were, and the true time of the
     * last. */
    struct {
        uint64_t count;
        rp_time_ns at_ns;
    } observed[RP_OBSERVATION_KIND_COUNT];
};

struct check_pod {
    struct sim_checks *checks;
    struct sim_pod *pod;
    struct check_process process;
    struct check_pod *next;
    const struct rp_config *config; /* borrowed from the current or last process */
    struct rp_config
        kept_config; /* owned while `config` points to it: the pod has another one by now */
    struct sim_alloc_scope memory; /* released when the process ends */
    void *process_state[CHECKER_COUNT], *state[CHECKER_COUNT];
    struct check_damage *damages; /* indexed by check_path_number() */
    size_t damage_max;
    uint32_t damage_rank;  /* the highest check_damage.rank assigned so far */
    bool was_killed;       /* the last process ended by a kill */
    rp_time_ns ended_ns;   /* when the last process ended */
    bool was_ready;        /* the current process has been ready */
    bool is_check_resumed; /* the previous process never became ready */
};

struct sim_checks {
    struct sim_world *world;       /* borrowed */
    struct sim_reach *reach;       /* borrowed from the world */
    struct sim_paths *paths;       /* borrowed from the world */
    struct sim_alloc_scope memory; /* holds all state that outlives a process */
    const struct rp_alloc *alloc;  /* allocates in `memory` */
    void *state[CHECKER_COUNT];
    struct check_pod *pods, **pods_end; /* in the order of creation */
    struct sim_dense pod_by_number;
    bool is_last_copy_only;
    bool is_disabled[SIM_PROPERTY_COUNT];
    const struct rp_observation *handled; /* what the checkers are handling now, or NULL */
    bool has_hostile;                     /* some cluster member is or was hostile */
    uint32_t releases;                    /* a bit for each release that has run */
    /* The handlers of each observation and event, in the order of CHECKERS. NULL ends each list. */
    check_observe_fn *observers[RP_OBSERVATION_KIND_COUNT][CHECKER_COUNT + 1];
    struct {
#define CHECK_HANDLERS(name, arguments, ...) void (*name[CHECKER_COUNT + 1])(__VA_ARGS__);
        CHECK_EVENTS(CHECK_HANDLERS)
#undef CHECK_HANDLERS
    } handlers;
};

/* Defines check_raise_NAME for each event, which calls the event's handlers. */
#define CHECK_RAISE(name, arguments, ...)                                                          \
    static inline void check_raise_##name(__VA_ARGS__)                                             \
    {                                                                                              \
        for (size_t row = 0; pod->checks->handlers.name[row] != NULL; row += 1) {                  \
            pod->checks->handlers.name[row] arguments;                                             \
        }                                                                                          \
    }
CHECK_EVENTS(CHECK_RAISE)
#undef CHECK_RAISE

/* ---- Verdicts --------------------------------------------------------------------------------- */

#define CHECK_DETAIL_BYTES 512

/* Formats the detail of a violation, and adds each argument of a "%.*s" to `mentions`. If such an argument is the id of
 * a node in a Kubernetes pod, the detail has the name of that pod. */
void check_format_detail(char detail_out[CHECK_DETAIL_BYTES], struct sim_mentions *mentions,
                         struct sim_world *world, const char *format, va_list arguments);
/* Reports a violation of `property`. The violation's location is recorded as "ROLE/STATE/what", with the node's role
 * and process state. `format` gives the detail message. */
void check_violate(struct check_pod *pod, enum sim_property property, const char *what,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Counts a check as check_reached does, and reports a violation unless the property `holds`. */
void check_require(struct check_pod *pod, enum sim_property property, bool holds, const char *what,
                   const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Reports a violation by an earlier process of the pod, which ran as `release`. */
void check_violate_as(struct check_pod *pod, enum rp_release release, enum sim_property property,
                      const char *what, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* Reports a violation of stays-off unless `is_on`. `work` completes "the node ...", and `key` is its switch. */
void check_switched_on(struct check_pod *pod, bool is_on, const char *work, const char *key);
/* Counts, for coverage, that the property was checked in a situation where it could have failed. */
static inline void check_reached(const struct check_pod *pod, enum sim_property property)
{
    pod->checks->reach->checked[property] += !pod->checks->is_disabled[property];
}

/* Expands to the arguments of "%.*s". Long texts are cut, so that messages stay readable. */
#define CHECK_TEXT(view)                                                                           \
    (int)((view).length_bytes < 200 ? (view).length_bytes : 200), (const char *)(view).bytes
/* These macros expand to the argument of "%llu" for a duration in milliseconds or seconds. */
#define CHECK_MS(span_ns) (unsigned long long)((span_ns) / RP_NS_PER_MS)
#define CHECK_S(span_ns)  (unsigned long long)((span_ns) / RP_NS_PER_S)

/* A timer fires when it is due. This tolerance covers what a few events at one instant may add to a wait. */
#define CHECK_TIMER_SLACK_NS (20 * RP_NS_PER_MS)

/* ---- The node --------------------------------------------------------------------------------- */

rp_time_ns check_now(const struct sim_checks *checks);
/* Returns the node's clock minus the time for which it was frozen. The node's timeouts are judged by this clock. */
rp_time_ns check_clock(const struct check_pod *pod);
/* Returns the time that has passed since a check_clock() time. */
rp_time_ns check_elapsed(const struct check_pod *pod, rp_time_ns began_ns);
const struct rp_traits *check_traits(const struct check_pod *pod);
/* Returns true if every release that has run in the node's cluster has this behaviour. */
bool check_all_releases(const struct check_pod *pod, bool (*behaves)(const struct rp_traits *));
/* These functions return true if the node runs release `current`, and if no other release has run in its cluster. They
 * guard rules about the internals of `current`. Time limits and final checks ask for a trait instead. */
bool check_is_current(const struct check_pod *pod);
bool check_are_all_current(const struct check_pod *pod);
/* Returns true if the observed callback comes from the first node that applies its log entry. */
bool check_is_first_callback(const struct check_pod *pod, const struct rp_observation *seen);
/* Returns true if replication and catch-up are enabled in the node's configuration. */
bool check_has_catchup(const struct check_pod *pod);
struct fault_disk_spec check_disk_faults(const struct check_pod *pod);
/* Returns true if a disk fault can make a present file look missing. */
bool check_has_disk_fault(const struct check_pod *pod);
struct check_pod *check_pod_by_number(const struct sim_checks *checks, uint64_t number);
/* Returns the state of another pod of the cluster, or NULL if `other` is NULL. */
struct check_pod *check_pod_of(const struct check_pod *pod, const struct sim_pod *other);
/* Returns the node's file manifest, or NULL if the node is down or standalone. */
const struct rp_manifest *check_manifest_of(struct check_pod *pod);
const struct rp_file_entry *check_entry(struct check_pod *pod, struct rp_view path);
/* Returns the file on the pod's disk, or NULL. */
const struct sim_content *check_stored(const struct check_pod *pod, struct rp_view path);
/* Returns the version whose bytes the file on the pod's disk has, or NULL. */
const struct sim_version *check_stored_version(const struct check_pod *pod, struct rp_view path);

/* The iterator below loads this many manifest entries at a time. */
#define CHECK_PAGE_MAX 256U
/* An iterator over the entries of a manifest in path order. It begins with only `manifest` set. The manifest must not
 * change meanwhile. */
struct check_files {
    const struct rp_manifest *manifest;               /* borrowed; NULL counts as empty */
    const struct rp_file_entry *page[CHECK_PAGE_MAX]; /* borrowed from the manifest */
    size_t count, next_index;
};
/* Returns an entry that is borrowed from the manifest, or NULL at the end. */
const struct rp_file_entry *check_files_next(struct check_files *files);

/* ---- The true state: these macros call sim/truth/truth.h for the pod's cluster -------------- */

#define CHECK_TRUTH(pod)                 sim_world_truth((pod)->checks->world)
#define CHECK_TRUE_FILE(pod, path)       sim_truth_file(CHECK_TRUTH(pod), path)
#define CHECK_VERSION(pod, path, sha256) sim_truth_version(CHECK_TRUTH(pod), path, sha256)
#define CHECK_SHOWN(pod, path, content)  sim_truth_shown(CHECK_TRUTH(pod), path, content)
/* Returns the file if it is in the committed manifest, and NULL otherwise. */
const struct sim_truth_file *check_committed(const struct check_pod *pod, struct rp_view path);
/* Returns true if the committed manifest has this version. */
bool check_is_committed(const struct check_pod *pod, const struct sim_version *version);
/* Returns the next committed file that the pod is missing, or NULL. `*place` starts at 0. */
const struct sim_truth_file *check_next_missing(const struct check_pod *pod, size_t *place);
/* Lists up to `max` committed files that the pod is missing, and returns their number. */
size_t check_list_missing_files(const struct check_pod *pod,
                                const struct sim_truth_file **files_out, size_t max);

/* ---- State by path or key --------------------------------------------------------------------- */

static inline uint32_t check_path_number(const struct check_pod *pod, struct rp_view path)
{
    return sim_paths_get(pod->checks->paths, path)->number;
}

/* Returns the path's record, or NULL if the path has no pending announcement and no running pull. */
static inline struct check_path *check_path_find(struct check_pod *pod, struct rp_view path)
{
    return sim_dense_get(&pod->process.paths, check_path_number(pod, path));
}

/* Returns true if an accepted announcement of the path has no outcome yet. */
static inline bool check_is_announced(struct check_pod *pod, struct rp_view path)
{
    const struct check_path *record = check_path_find(pod, path);
    return record != NULL && record->owed_count != 0;
}

/* Returns the list of the path's pulls, newest first, or NULL. */
static inline struct check_pull *check_pulls(struct check_pod *pod, struct rp_view path)
{
    const struct check_path *record = check_path_find(pod, path);
    return record == NULL ? NULL : record->pulls;
}

/* Returns the pull of the path, or NULL unless there is exactly one. */
static inline struct check_pull *check_pull_of(struct check_pod *pod, struct rp_view path)
{
    struct check_pull *pull = check_pulls(pod, path);
    return pull == NULL || pull->next != NULL ? NULL : pull;
}

/* Stores one byte of checker state per file path, initially 0. The array is freed when the node's process ends. */
struct check_marks {
    uint8_t *bytes;
    size_t max;
};
uint8_t check_marks_get(const struct check_pod *pod, const struct check_marks *marks,
                        struct rp_view path);
void check_marks_set(struct check_pod *pod, struct check_marks *marks, struct rp_view path,
                     uint8_t byte);

/* Expands to a key that consists of the variable's bytes. */
#define CHECK_KEY(variable) rp_view_make(&(variable), sizeof(variable))
/* Returns the table's record for the key, and creates a zeroed one if there is none. The first member of each record is
 * a struct rp_view, which holds a copy of the key. */
void *check_record(struct rp_table *table, const struct rp_alloc *alloc, struct rp_view key,
                   size_t size_bytes);
/* Removes and frees the key's record, if there is one. */
void check_forget(struct rp_table *table, struct rp_view key);
void check_forget_all(struct rp_table *table);

/* ---- Comparisons ------------------------------------------------------------------------------ */

static inline bool check_is_same_digest(struct rp_digest left, struct rp_digest right)
{
    return left.low == right.low && left.high == right.high;
}

#endif
