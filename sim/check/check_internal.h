/* The inside of the checkers, shared by the check*.c files and by nobody else.
 *
 * Each checker is a file with a `struct checker` at its end and a row in the table below. Its state is its
 * own, and lives as long as the table says: for a life of a pod, for a pod over all its lives, or for the
 * whole run of the cluster. It is zeroed at first and needs no end: its memory goes with it.
 *
 * What a checker keeps of many paths lies in an array by their numbers (check_path_number); what it keeps of a few, in a
 * table (check_record).
 *
 * Running out of memory in a checker is a panic: it would be a silent gap otherwise. */
#ifndef REPLISIM_SIM_CHECK_CHECK_INTERNAL_H
#define REPLISIM_SIM_CHECK_CHECK_INTERNAL_H

#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "protocol/manifest/manifest.h"
#include "protocol/node/node.h"
#include "sim/check/check.h"
#include "sim/check/macs.h"
#include "sim/check/numbered.h"
#include "sim/cluster/truth.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/base/alloc.h"
#include "sim/base/dense.h"
#include "sim/engine/paths.h"
#include "sim/result/reach.h"
#include "sim/store/store.h"

/* All checkers, in the order in which each of them hears of an observation, and looks at a node at rest.
 * The order matters for these:
 *   END and MANIFEST come first, since they keep the facts of a life (struct check_life);
 *   HOSTILE before WAIT, which forgets when a fetch began as soon as it ends;
 *   MESSAGE and NONCE before AUTH, which asks them about the request that is refused;
 *   PULL after all that look at a pull, which it forgets when it ends;
 *   QUEUE and OWED after PULL, whose counts they compare. */
#define CHECKERS(X)                                                                                \
    X(END, end)             /* stops and crashes */                                                \
    X(MANIFEST, manifest)   /* applied log, leaders, readiness */                                  \
    X(FLUSH, flush)         /* flushed files that wait for their registration */                   \
    X(STORE, store)         /* what appears on disks, what is served */                            \
    X(STOP, stop)           /* what cancelled work may not do */                                   \
    X(HOSTILE, hostile)     /* what hostile members cost */                                        \
    X(DELETE, delete)       /* what goes from disks, and what must */                              \
    X(CRASH, crash)         /* what crashes take */                                                \
    X(WAIT, wait)           /* limits of waits */                                                  \
    X(TRANSFER, transfer)   /* bytes and codes of fetches */                                       \
    X(INTAKE, intake)       /* what comes in on the connections of pulls */                        \
    X(ANSWER, answer)       /* what goes out on the connections of served fetches */               \
    X(MESSAGE, message)     /* what messages cause before they are accepted */                     \
    X(ENTRY, entry)         /* entries, callbacks, refusals, snapshots */                          \
    X(MODEL, model)         /* what commands should have done */                                   \
    X(CONVERGE, converge)   /* that all nodes get everything, and get ready */                     \
    X(WALK, walk)           /* the walk of catch-up */                                             \
    X(SENT, sent)           /* frames and MACs that a node sends */                                \
    X(NONCE, nonce)         /* how many nonces it remembers */                                     \
    X(AUTH, auth)           /* what only accepted requests may cause */                            \
    X(PULL, pull)           /* announcements, pulls, attempts, dials */                            \
    X(QUEUE, queue)         /* the queue of pulls and its workers */                               \
    X(LEAKS, leaks)         /* what idle and stopped nodes keep */                                 \
    X(TALLY, tally)         /* the node's counts of connections and slots */                       \
    X(WIRE, wire)           /* signatures and times of accepted requests */                        \
    X(RECONCILE, reconcile) /* what anti-entropy deletes */                                        \
    X(ACCESS, access)       /* what the node asks of its disk */                                   \
    X(LOG, log)             /* votes, logs, and the log once more */                               \
    X(BUDGET, budget)       /* memory and steps */                                                 \
    X(OWED, owed)           /* what catch-up owes */                                               \
    X(CONSENSUS, consensus) /* what the consensus library is given */                              \
    X(FOLDER, folder)       /* whose data folder a node runs on */                                 \
    X(ROWS, rows)           /* what queries show of committed rows, and what merges replace */     \
    X(COPIES, copies)       /* on whose disks committed rows are */                                \
    X(FORGOTTEN, forgotten) /* files that no manifest names */                                     \
    X(COMPLETE, complete)   /* for how long a ready node lacks a file */                           \
    X(STALE, stale)         /* when it may and must be unready again */                            \
    X(QUERY, query)         /* how many files it says it lacks */                                  \
    X(MEMBERS, members)     /* whom the nodes list */                                              \
    X(ROLE, role)           /* who has the manifest changed */                                     \
    X(ALONE, alone)         /* what a writer without a leader takes in */

#define CHECKER_ENUM(row, file) CHECK_##row,
enum check_row { CHECKERS(CHECKER_ENUM) CHECKER_COUNT };
#undef CHECKER_ENUM

struct check_pod;

/* Nodes at rest, or as near to it as they came. */
struct check_rest {
    enum sim_rest_end end;
    bool is_live;          /* liveness is owed */
    uint64_t entry_budget; /* entries of manifests that are still looked at, over all pods */
    /* Of the pod that is looked at: */
    struct rp_node_inspection inspection;
    uint64_t missing_count; /* files that it lacks */
};

typedef void check_hear_fn(struct check_pod *pod, const struct rp_observation *seen);

/* Members that are not given are 0 or NULL. */
struct checker {
    size_t life_bytes, pod_bytes, cluster_bytes; /* of its state */
    void (*life_begins)(struct check_pod *pod);
    check_hear_fn *on[RP_OBSERVATION_KIND_COUNT]; /* by kind of observation */
    check_hear_fn *on_any;                        /* for the kinds that `on` does not name */
    void (*life_ends)(struct check_pod *pod, bool is_crash);
    void (*rest)(struct check_pod *pod, struct check_rest *rest);
    void (*rest_all)(struct sim_checks *checks, bool is_live);
    void (*finish)(struct check_pod *pod); /* all nodes were told to stop */
    void (*finish_all)(struct sim_checks *checks);
};

#define CHECKER_DECLARE(row, file) extern const struct checker checker_##file;
CHECKERS(CHECKER_DECLARE)
#undef CHECKER_DECLARE

/* ---- What several checkers ask for -------------------------------------------------------------- */

/* wire.md 8.2: how far a stamp may be off. It is not taken from the code that is judged. */
#define CHECK_TOLERANCE_S 300

/* What an ack says, as it was read from the connection. */
enum check_ack_says {
    CHECK_ACK_UNREAD,
    CHECK_ACK_AS_ASKED,  /* ok, with the offset, size and hash that were asked for */
    CHECK_ACK_OTHERWISE, /* ok, with others */
    CHECK_ACK_ABSENT,    /* a refusal whose text is one of the two that mean "not on this peer" */
    CHECK_ACK_REFUSED    /* any other refusal */
};

/* A pull that has begun; under RP_DEDUP_NONE a path may have several. */
struct check_pull {
    struct check_pull *next;
    char sha256[RP_SHA256_HEX];
    uint64_t lsn;
    uint64_t attempt; /* 0: none yet */
    uint64_t candidate_count, dial_count;
    /* Hashes of the ids dialled in this attempt: the first, and the further ones (owned). */
    uint64_t first_dialed, *dialed;
    size_t dialed_max;
    rp_time_ns began_ns, try_ended_ns;
    rp_time_ns try_ended_clock_ns; /* by check_clock */
    rp_time_ns look_began_ns;      /* at its own disk, before the next attempt; 0: not yet */
    rp_time_ns look_took_ns;
    rp_time_ns dialed_ns; /* of the try under way, by check_clock */
    rp_time_ns dialed_frozen_ns;
    rp_time_ns asked_ns; /* by check_clock: its ack is awaited since then; 0: none is */
    /* check_transfer.c: of the try under way, and where the last one left off */
    uint64_t size_bytes, offset_bytes, end_bytes;
    bool has_ack, is_ack_ok, has_tried;
    bool is_offset_refused;
    uint64_t sender; /* hash of the id of the peer whose ack was the last ok one; 0: none */
    enum check_ack_says ack_says; /* check_intake.c */
    uint64_t ack_bytes;
    uint32_t ack_code;                  /* enum rp_ack_code */
    bool is_published;                  /* check_crash.c: the rename was reported as done */
    uint64_t peer_changes;              /* of the registry, before this attempt */
    uint32_t mismatch_count;            /* in this attempt */
    bool is_verified;                   /* its last try ended well */
    bool is_at_hostile, was_at_hostile; /* check_hostile.c: its try under way; any try of it */
    bool is_doubtful;                   /* the disk was in trouble when the file was looked for */
    bool is_paused;                     /* it waits for its next attempt without a worker */
    bool is_retry;                      /* it paused, and goes on */
    bool is_deleted;                    /* its file was, while it ran */
};

/* A path that an announcement was accepted for, while anything of it is open. */
struct check_path {
    struct rp_view path; /* borrowed from the paths of the run */
    uint64_t owed_count; /* accepted announcements without an outcome */
    /* check_queue.c: when the one that waits was accepted, how many pulls had begun, how many
     * waited before it */
    uint64_t begun_before, waiting_before;
    uint64_t begun_max; /* likewise: its turn has come when so many pulls have begun */
    struct check_pull *pulls;
    bool is_publishing;
    bool is_past_cancelling; /* that publication began on an uninterruptible disk */
    char publish_sha256[RP_SHA256_HEX];
};

/* Content that was changed behind the node's back. */
struct check_damage {
    rp_time_ns at_ns;
    uint32_t
        rank; /* among those of the pod, by when each was first noted, from 1; 0: there is none */
    bool is_by_crash; /* between two lives, the first of which was killed */
    bool is_put;      /* a hand put the file there */
    bool is_earlier;  /* before the present life began */
};

/* Facts of the present life. All but is_stopped are forgotten at its end. */
struct check_life {
    /* Each step of the node looks at these, so they share a line of the cache. check_budget.c: */
    rp_time_ns window_end_ns;
    uint64_t step_count, piece_count; /* in this window; pieces: from the network */
    uint64_t received_bytes;
    bool is_owed_changed; /* check_owed.c: since the node's numbers were looked at */
    bool is_open;
    bool is_stop_asked, is_stopping, is_stopped; /* check_end.c */
    bool is_handing_over;                        /* likewise: it stops, and still serves others */
    bool has_barrier, is_walking, is_walked, is_ready, was_leader; /* check_manifest.c */
    bool has_caught_up;                                            /* likewise: ready, or stale */
    uint64_t applied_index;                                        /* likewise */
    uint64_t callback_count;      /* check_entry.c: of the command that is being applied */
    struct check_numbered serves; /* check_wait.c: transfers that are served */
    /* check_pull.c */
    struct sim_dense paths; /* by their numbers: struct check_path */
    uint64_t owed_count, begun_count, active_count, waiting_count, retry_count;
    rp_time_ns
        idle_ns; /* check_queue.c, by check_clock: since then a worker idles in vain; 0: none does */
    rp_time_ns taken_ns; /* by check_clock: until then no worker was there for a retry */
};

struct check_pod {
    struct sim_checks *checks;
    struct sim_pod *pod;
    struct check_life life;
    struct check_pod *next;
    const struct rp_config *config; /* of the present or last life; borrowed */
    struct sim_alloc_scope memory;  /* of this life */
    void *life_state[CHECKER_COUNT], *state[CHECKER_COUNT];
    struct check_damage *damages; /* check_store.c: by number of the path */
    size_t damage_max;
    uint32_t damage_rank;  /* the last that was given */
    bool was_killed;       /* the last life that ended */
    rp_time_ns ended_ns;   /* when it did */
    bool was_ready;        /* in this life */
    bool is_check_resumed; /* the last one never was */
};

struct sim_checks {
    struct sim_world *world;       /* borrowed */
    struct sim_reach *reach;       /* the world's */
    struct sim_paths *paths;       /* likewise */
    struct sim_alloc_scope memory; /* of all but the lives */
    const struct rp_alloc *alloc;  /* this one's */
    void *state[CHECKER_COUNT];
    struct check_pod *pods, **pods_end; /* in order of birth */
    struct sim_dense pod_by_number;     /* the same */
    /* Who hears of each kind of observation, in the order of the table; NULL ends a list. */
    check_hear_fn *hearers[RP_OBSERVATION_KIND_COUNT][CHECKER_COUNT + 1];
    bool is_disabled[SIM_PROPERTY_COUNT];
    bool has_hostile;  /* some member is hostile, or was */
    uint32_t releases; /* that ever ran, as bits */
};

/* ---- check.c ---------------------------------------------------------------------------------- */

/* `format` makes the detail; the place is role, state of the node, and `what`. */
void check_violate(struct check_pod *pod, enum sim_property property, const char *what,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Of a former life of it, which ran as that release: at rest it may run as another. */
void check_violate_as(struct check_pod *pod, enum rp_release release, enum sim_property property,
                      const char *what, const char *detail);
/* The checker is about to judge something that could have been otherwise. */
static inline void check_reached(const struct check_pod *pod, enum sim_property property)
{
    pod->checks->reach->checked[property] += !pod->checks->is_disabled[property];
}

static inline uint32_t check_path_number(const struct check_pod *pod, struct rp_view path)
{
    return sim_paths_get(pod->checks->paths, path)->number;
}

/* A byte for each path, by its number. All zero: each is 0. */
struct check_marks {
    uint8_t *bytes; /* of the life's memory */
    size_t max;
};
uint8_t check_marks_get(const struct check_pod *pod, const struct check_marks *marks,
                        struct rp_view path);
void check_marks_set(struct check_pod *pod, struct check_marks *marks, struct rp_view path,
                     uint8_t byte);

void *check_allocate(const struct rp_alloc *alloc, size_t size_bytes); /* zeroed, never NULL */
/* The record of that key in the table; when there is none a new one, zeroed but for the key. The first
 * member of each record is a struct rp_view of its key. */
void *check_record(struct rp_table *table, const struct rp_alloc *alloc, struct rp_view key,
                   size_t size_bytes);
void check_forget(struct rp_table *table, struct rp_view key); /* it may have none */
void check_forget_all(struct rp_table *table);
rp_time_ns check_now(const struct sim_checks *checks);
/* The node's own clock less the time that it was frozen: what its limits are measured by. */
rp_time_ns check_clock(const struct check_pod *pod);
const struct rp_traits *check_traits(const struct check_pod *pod);
bool check_has_catchup(const struct check_pod *pod); /* it is configured to */
/* The checkers' record of the pod that has this number, from its birth on. */
struct check_pod *check_pod_numbered(const struct sim_checks *checks, uint64_t number);
/* NULL: down, or standalone. */
const struct rp_manifest *check_manifest_of(struct check_pod *pod);
const struct rp_file_entry *check_entry(struct check_pod *pod, struct rp_view path);

/* A pass over the entries of a manifest, in the order of their paths. The manifest must not change meanwhile. */
#define CHECK_PAGE_MAX 256u
struct check_files {
    const struct rp_manifest *manifest;               /* borrowed */
    const struct rp_file_entry *page[CHECK_PAGE_MAX]; /* borrowed from the manifest */
    size_t count, next_index;
};
void check_files_begin(struct check_files *files, const struct rp_manifest *manifest); /* or NULL */
/* Borrowed from the manifest. NULL: that was all. */
const struct rp_file_entry *check_files_next(struct check_files *files);

/* For "%.*s": the length as an int, cut where a message would be unreadable. */
int check_length(struct rp_view view);
#define CHECK_TEXT(view) check_length(view), (const char *)(view).bytes

/* ---- Of single checkers --------------------------------------------------------------------------- */

/* NULL: nothing is open for it. */
static inline struct check_path *check_path_find(struct check_pod *pod, struct rp_view path)
{
    return sim_dense_get(&pod->life.paths, check_path_number(pod, path));
}

/* The one pull of the path; NULL when there is none, or several that nothing tells apart. */
static inline struct check_pull *check_pull_of(struct check_pod *pod, struct rp_view path)
{
    const struct check_path *record = check_path_find(pod, path);
    struct check_pull *pull = record == NULL ? NULL : record->pulls;
    return pull == NULL || pull->next != NULL ? NULL : pull;
}

void check_pull_called(struct check_pod *pod, enum sim_store_call call, struct rp_view path);

void check_store_visible(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                         const struct sim_content *content, bool is_by_node);
/* NULL: none is noted. Valid until the next one is. */
struct check_damage *check_store_damage(const struct check_pod *pod, struct rp_view path);
void check_store_damaged(struct check_pod *pod, struct rp_view path);
void check_store_restored(struct check_pod *pod);
/* Damaged on purpose in this life, and not judged by the node since. */
bool check_store_is_exempt(const struct check_pod *pod, struct rp_view path);
/* The disk shows the version with its bytes; true where no body is known to compare with. */
bool check_store_holds(struct check_pod *pod, struct rp_view path, struct rp_view sha256);

void check_delete_vanished(struct check_pod *pod, struct rp_view path,
                           const struct sim_content *content);

/* A file appeared under its final name by the node's own doing. */
void check_crash_visible(struct check_pod *pod, struct rp_view path);

/* A file that is not the pod's own flush appeared by its doing. */
void check_stop_visible(struct check_pod *pod, struct rp_view path);

/* A disk that fails or hangs lets a file pass for missing. */
bool check_has_disk_trouble(const struct check_pod *pod);

/* Is the transfer of that number under way? */
bool check_wait_is_served(const struct check_pod *pod, uint64_t number);

bool check_reconcile_is_running(const struct check_pod *pod);
void check_reconcile_visible(struct check_pod *pod, struct rp_view path);
void check_reconcile_vanished(struct check_pod *pod, struct rp_view path);

/* A manifest at an index, and who had it first. */
struct check_digest {
    uint64_t index; /* 0: empty */
    struct rp_digest digest;
    struct check_pod *by;
};
/* NULL: nobody applied that index, or it is long ago. */
const struct check_digest *check_manifest_digest(const struct sim_checks *checks, uint64_t index);
/* Does an honest node have the file, one that runs or went down a moment ago? */
bool check_manifest_is_to_be_had(struct check_pod *pod, const struct rp_file_entry *entry);
void check_manifest_query(struct check_pod *pod);
/* The cluster goes on from that index, in another history. */
void check_manifest_history(struct sim_checks *checks, uint64_t index);

/* The node is about to apply this command. */
void check_model_command(struct check_pod *pod, uint64_t index, struct rp_view command);
void check_model_history(struct sim_checks *checks);

/* Does the disk hold what the pod flushed under that name last, and has not seen registered? */
bool check_flush_is_here(struct check_pod *pod, struct rp_view path);
/* Does registers-all ask for what the pod flushed under that name? */
bool check_flush_is_owed(struct check_pod *pod, struct rp_view path);
/* And has nobody seen it registered, though its release tries until then? */
bool check_flush_is_unheard_of(struct check_pod *pod, struct rp_view path);
void check_flush_moved(struct check_pod *from,
                       struct check_pod *to); /* with its disk; NULL: lost */

/* A file appeared under its final name, or went, by the node's own doing. */
void check_rows_visible(struct check_pod *pod, struct rp_view path,
                        const struct sim_content *content);
void check_rows_vanished(struct check_pod *pod, struct rp_view path,
                         const struct sim_content *content);
/* Likewise. */
void check_copies_vanished(struct check_pod *pod, struct rp_view path,
                           const struct sim_content *content);
void check_forgotten_vanished(struct check_pod *pod, struct rp_view path,
                              const struct sim_content *content);

/* The pod's disk lost or changed what it showed under that name, whoever did that. */
void check_complete_lost(struct check_pod *pod, struct rp_view path);
void check_complete_step(struct sim_checks *checks, rp_time_ns now_ns);

void check_stale_step(struct check_pod *pod, rp_time_ns now_ns);
/* A ready node that does not stop is about to become unready. */
void check_stale_unready(struct check_pod *pod);
void check_stale_vanished(struct check_pod *pod, struct rp_view path,
                          const struct sim_content *content);

/* Not from within a call into the node. */
void check_query_ask(struct check_pod *pod);
void check_query_step(struct check_pod *pod);

void check_owed_step(struct check_pod *pod); /* something is about to call into the node */

/* Before and after check_pull.c took the observation in. */
void check_queue_changes(struct check_pod *pod);
void check_queue_accepted(struct check_pod *pod, struct check_path *record);
void check_queue_begins(struct check_pod *pod, struct check_path *record);

void check_access_called(struct check_pod *pod, enum sim_store_call call, struct rp_view path);
void check_access_staged(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                         const struct sim_content *content, uint64_t from_bytes);

void check_log_voted(struct check_pod *pod, uint64_t raft_id, uint64_t term, uint64_t vote);
/* That member has a reason to stand for election: others heard it ask beforehand, or a leader told it to. */
void check_log_called(struct check_pod *pod, uint64_t raft_id);
void check_log_command(struct check_pod *pod, uint64_t index, uint64_t term,
                       struct rp_view command);
void check_log_disk_lost(struct check_pod *pod);
void check_log_restored(struct check_pod *pod);
void check_log_history(struct check_pod *pod, const struct rp_manifest *manifest);

void check_message_opened(struct check_pod *pod, uint64_t conn, bool is_inbound);
void check_message_begins(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes);
void check_message_ends(struct check_pod *pod);
void check_message_sent(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes);
void check_message_closed(struct check_pod *pod, uint64_t conn, bool is_by_node);
void check_message_effect(struct check_pod *pod, enum sim_effect effect);
void check_message_called(struct check_pod *pod, enum sim_store_call call);
/* The goodbye that the node judges is of a former life, and another one is registered. */
void check_message_late_goodbye(struct check_pod *pod);
/* Of an idle node. */
void check_message_idle(struct check_pod *pod);
/* The node asks for so much memory while it takes in bytes. */
void check_message_allocated(struct check_pod *pod, size_t size_bytes);
/* The frame of the request that the node has just judged. NULL: it did not come by itself and in one piece. */
const struct check_frame *check_message_judged(struct check_pod *pod);
/* The connections that are open at the node's port. */
struct check_census {
    size_t open_count, inbound_count;
    size_t fetch_count;    /* inbound, with a fetch request that was judged */
    size_t exchange_count; /* outbound, with a join, heartbeat or leave notice */
    size_t silent_count;   /* outbound, without a first frame so far */
};
struct check_census check_message_census(const struct check_pod *pod);
/* The node closes a handle that is not open. */
void check_tally_stale_close(struct check_pod *pod);

void check_intake_opened(struct check_pod *pod, uint64_t conn, bool is_inbound);
void check_intake_received(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes);
void check_intake_closed(struct check_pod *pod, uint64_t conn);

void check_answer_received(struct check_pod *pod, uint64_t conn);
void check_answer_sent(struct check_pod *pod, uint64_t conn, struct rp_chunk bytes);
void check_answer_closed(struct check_pod *pod, uint64_t conn);

/* What a node has sent on a connection. */
struct check_stream {
    struct rp_buffer begun; /* of a frame */
    bool is_answer;         /* the peer has opened the connection, */
    uint8_t request;        /* with a frame of this type; 0: with none */
    uint8_t last_type;      /* 0: no frame was sent yet */
    bool is_unread;         /* from here on: a body, or what follows a violation */
};
void check_sent_bytes(struct check_pod *pod, struct check_stream *stream, struct rp_chunk bytes);

/* With the secret and the cluster of the present life, and no addressee. */
struct check_signer check_auth_signer(const struct check_pod *pod);
/* wire.md 8.5: its memory may be full, or its clock was set back. */
bool check_nonce_may_refuse(const struct check_pod *pod);
/* Has this life accepted such a request lately? `kind` as in observations. */
bool check_wire_was_accepted(const struct check_pod *pod, struct rp_view kind,
                             struct rp_view sender, struct rp_view nonce);

/* Consensus is given a command; the node has sent something, or a call into it has ended. */
void check_role_proposes(struct check_pod *pod, struct rp_view bytes);
void check_role_request_ends(struct check_pod *pod);
void check_role_call_ends(struct check_pod *pod);

/* A connection is opened: how many bytes it may bring, as its peer is hostile; 0: it is not. */
uint64_t check_hostile_limit(struct check_pod *pod);
void check_hostile_received(struct check_pod *pod, uint64_t received_bytes, uint64_t limit_bytes);
/* Other bytes than those of its version appeared under a final name. */
void check_hostile_forged(struct check_pod *pod, struct rp_view path);

void check_budget_received(struct check_pod *pod, size_t length_bytes);
void check_budget_allocated(struct check_pod *pod, size_t size_bytes);
void check_budget_step(struct check_pod *pod, rp_time_ns now_ns);

void check_wire_signed_as(struct check_pod *pod, struct rp_view signer, uint64_t secret,
                          const struct rp_observation *seen);
/* Has a release run that asks no MAC of heartbeats? Only then does it matter what they say. */
bool check_wire_keeps_heartbeats(const struct sim_checks *checks);
/* A member says this in a heartbeat: a hash of its bytes up to here. */
void check_wire_heartbeat(struct check_pod *pod, uint64_t said);
/* Did a member say so? In clusters too large for it to be kept: yes. */
bool check_wire_is_heartbeat(const struct check_pod *pod, uint64_t said);

/* Judges an observation of a pod with another cluster's volume. Returns true if no other checker may get it. */
bool check_folder_takes_foreign(struct check_pod *pod, const struct rp_observation *seen);
void check_consensus_given(struct check_pod *pod, const struct sim_check_consensus *seen);
void check_consensus_recorded(struct check_pod *pod, const uint64_t identity[3]);
/* Returns true if the logs of a majority are gone, and every absent voter stopped gracefully before its deadline. */
bool check_consensus_is_lost_gracefully(const struct sim_checks *checks);
void check_consensus_shown(struct check_pod *pod, uint64_t bytes_hash);

void check_end_stop_asked(struct check_pod *pod);

#endif
