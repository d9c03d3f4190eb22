/* Private to the files of pulls:
 *
 *   node_pull.c        what the puller wants: checks, candidates, tries
 *   node_pull_try.c    one try at one peer (behaviour.md 7.4 to 7.6):
 *                      [stored prefix hashed] -> staging opened -> transfer
 *                        -> ok: the manifest is asked, published
 *                        -> else: what was staged goes, or stays for a try that may go on with it
 *   node_pull_source.c the speed of peers, and the choice among them
 *   node_partial.c     partial downloads, kept for the next pull; room for files */
#ifndef REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_PULL_INTERNAL_H
#define REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_PULL_INTERNAL_H

#include "protocol/node/files/node_presence.h"
#include "protocol/node/files/node_staging.h"
#include "protocol/node/node_context.h"
#include "protocol/node/transfer/node_fetch.h"
#include "protocol/node/transfer/node_pull.h"

enum node_worker_state {
    NODE_WORKER_IDLE,
    NODE_WORKER_CHECKING,
    NODE_WORKER_RESOLVING, /* waits for answers to greetings */
    NODE_WORKER_WAITING,   /* the peer has reached its limit of fetches */
    NODE_WORKER_PREPARING, /* a stored prefix is hashed, the staging opens */
    NODE_WORKER_FETCHING,  /* the transfer runs */
    NODE_WORKER_COMPARING, /* the try has run out, and other holders are sampled */
    NODE_WORKER_ENDING,    /* the verdict is in; what was staged goes first */
    NODE_WORKER_PUBLISHING
};

struct node_partial;

#define NODE_PEER_ID_MAX (RP_PATH_BYTES_MAX / 16)

/* What came of a version so far, and whether it is worth going on with. */
struct node_download {
    uint64_t kept_bytes; /* staged, and in the hash; 0: nothing */
    char peer_id[NODE_PEER_ID_MAX];
    size_t peer_id_bytes;     /* who sent them, and alone may go on */
    bool is_promising;        /* it is only slow, and no other would be sooner: it is asked first */
    uint64_t empty_try_count; /* consecutive tries that brought no byte */
    bool has_moved;           /* in this pull: the next one may begin at once */
    bool was_broken_off;      /* a peer has ended a body early */
    uint64_t faster_peer;     /* born_sequence of a holder that the next attempt asks first, or 0 */
    uint32_t outrun_count;    /* fetches that were abandoned for a faster peer */
    uint64_t rival_bytes; /* what the peer that was left before it sent in one try; 0: none was */
};

struct node_worker {
    struct rp_node *node;
    uint32_t index;
    enum node_worker_state state;
    struct rp_hash *hash;
    struct node_check check;
    struct node_prefix prefix;
    struct node_sink sink;
    struct node_call call;             /* removal of the final object */
    const struct rp_file_entry *entry; /* owned reference while not idle */
    uint32_t attempt;
    bool was_denied; /* a peer lacked the file in this attempt */

    /* The try. */
    struct rp_pull_candidate candidate; /* borrowed until the answer; its address may be this: */
    struct rp_buffer address;
    enum rp_resume resume;
    char peer_id[NODE_PEER_ID_MAX];
    size_t peer_id_bytes;
    uint64_t byte_offset; /* where it goes on */
    uint64_t sunk_bytes;  /* that the transfer was told of */
    enum rp_fetch_class class;
    enum rp_pull_try verdict;
    bool is_body_begun;
    bool is_cancelled;
    bool has_io_error;  /* the last write failed, and not for lack of space */
    bool is_yielding;   /* see node_try_yield */
    bool is_restarting; /* see node_pull_restart_buffered */
    bool has_run_out;   /* set by the transfer: its time was over */

    struct rp_timer watch_timer; /* the peer has left or joined again: does it go on sending? */
    uint64_t watched_bytes;      /* that had come by then */

    /* What a broken try left staged, for the same peer only. */
    struct node_download progress;
    struct node_partial
        *partial; /* owned: where it goes when the pull ends; NULL: nothing was left */

    /* The network's. */
    struct node_fetch fetch;
    rp_time_ns began_ns, acked_ns, review_ns; /* `review_ns` delays the next node_source_review */
    rp_time_ns ended_ns;                      /* when the fetch ended */
    rp_time_ns write_ns, disk_ns; /* when the last write began; the total of this try's writes */
    struct node_ask ask;          /* samples other holders, or reports a wrong checksum */
};

/* Where candidates and bytes come from. */
struct node_transfer_ops {
    void *context;
    /* NULL: the node's peers. Fills pulls->candidates, returns how many. */
    size_t (*resolve)(struct node_worker *worker);
    /* Fetches worker->entry from worker->byte_offset on. Each chunk goes to node_sink_write with
     * node_try_sunk, one at a time; then node_try_finished is called once. Above offset 0 the hash
     * was fed the prefix. */
    void (*begin)(struct node_worker *worker);
    /* Answers a write that was not refused at once. */
    void (*sunk)(struct node_worker *worker, int error, size_t taken_bytes);
    void (*cancel)(struct node_worker *worker); /* it still finishes */
    void (*end)(struct node_worker *worker);    /* lets go of what the try held; any state */
};
extern const struct node_transfer_ops NODE_TRANSFER_NETWORK;

struct node_pulls {
    struct rp_puller *puller;
    struct node_worker *workers;
    uint32_t worker_count;
    const struct node_transfer_ops *transfer; /* constant memory, or a test's */
    struct rp_timer timer;
    struct rp_timer resolve_timer; /* armed while workers wait for greetings */
    size_t greeting_count;
    uint32_t waiting_count; /* workers in NODE_WORKER_WAITING */
    rp_time_ns probe_ns;    /* until then, no peer is asked on the chance that it has the file */
    const struct rp_peer **peers;         /* scratch, RP_PEER_COUNT_MAX */
    struct rp_pull_candidate *candidates; /* scratch, as many */
    struct rp_table wanted_sources; /* path -> owned reference; they wait for room in the queue */
    bool has_pulled_stand_ins;      /* If false, node_pull_replaced need not search the queue. */

    /* node_partial.c */
    struct node_partial *partials; /* owned list */
    size_t partial_count;          /* those that a pull has taken included */
    int64_t refused_bytes;         /* size of the last file that their limit left no place, or 0 */
    rp_time_ns moved_ns;           /* when a pull last kept one that had made progress */
    uint64_t partial_index;        /* of the manifest when they were last looked at */
    const struct rp_file_entry
        *room_entry;          /* owned reference: the file that may lack room, or NULL */
    uint64_t room_copy_bytes; /* of a damaged or outdated copy under its name */
    size_t room_step;         /* of the questions to peers */
    uint64_t room_holder;     /* born_sequence of the peer whose copy was verified */
    rp_time_ns room_held_ns;  /* a peer is handing over until then */
    struct node_call room_call;
    struct node_ask room_ask;
};

/* ---- node_pull.c ---- */

bool node_pull_minds_peers(const struct rp_node *node);

/* ---- node_pull_source.c ---- */

/* Returns true if the peer is known to answer, and has not stalled a pull lately. */
bool node_source_is_responsive(const struct rp_peer *peer, rp_time_ns now_ns);
/* Moves the best sources to the front of the `count` peers in pulls->peers. */
void node_source_rank(const struct node_worker *worker, size_t count);
/* Counts the beginning or the end of the worker's try. */
void node_source_count(const struct node_worker *worker, bool is_beginning);
/* Adjusts the peer's limit of fetches to the bytes that the worker's fetch has delivered. */
void node_source_adjust_limit(const struct node_worker *worker, struct rp_peer_source *source,
                              bool has_timed_out);
/* Returns the waiting worker that may fetch next, or NULL. */
struct node_worker *node_source_next_turn(const struct rp_node *node);
/* Records the end of the worker's fetch. */
void node_source_measure(const struct node_worker *worker, struct rp_peer_source *source,
                         enum rp_fetch_outcome outcome);
/* Samples other holders beside a long fetch, and abandons it if one would finish much sooner from the first byte. */
void node_source_review(struct node_worker *worker);
/* Returns true if other holders may be sampled now that the worker's try has run out. */
bool node_source_may_compare(const struct node_worker *worker);
bool node_source_may_sample(void *owner, const struct rp_peer *peer);
bool node_source_sampled(void *owner, const struct rp_peer *peer,
                         const struct rp_fetch_action *end);

/* ---- node_pull_try.c ---- */

RP_MUST_USE int node_worker_init(struct node_worker *worker, struct rp_node *node, uint32_t index);
void node_worker_clear(struct node_worker *worker);
/* Another hash takes the place of the worker's; the former is the caller's. */
struct rp_hash *node_worker_swap_hash(struct node_worker *worker, struct rp_hash *hash);

/* The file was deleted since its pull began, and this release asks (behaviour.md 7.8). */
bool node_try_is_unlisted(const struct rp_node *node, const struct rp_file_entry *entry);
/* The puller's answer comes from here, soon or later. */
void node_try_begin(struct node_worker *worker, const struct rp_pull_action *action);
void node_try_start(struct node_worker *worker);     /* ends its wait for the peer */
void node_worker_cancel(struct node_worker *worker); /* cancels its check or its try */
/* Breaks the try off and discards what it has staged, because a flush needs the space. */
void node_try_yield(struct node_worker *worker);
/* The transfer is broken off unless bytes come within a second. */
void node_try_watch(struct node_worker *worker);
/* For the transfer: the end of a write into the staging. */
void node_try_sunk(void *owner, int error);
/* For the transfer. `is_body_begun`: the hash of this worker was begun or fed. */
void node_try_finished(struct node_worker *worker, enum rp_fetch_outcome outcome,
                       enum rp_fetch_class class, bool is_body_begun);

static inline struct rp_view node_try_peer(const struct node_worker *worker)
{
    return rp_view_make(worker->peer_id, worker->peer_id_bytes);
}

/* ---- node_partial.c ----
 *
 * A large file behind a slow link may use up the attempts of a pull. What came of it stays staged,
 * with the state of its hash, until the next pull of the same version.
 *
 * At most RP_KEPT_COUNT_MAX are kept. None makes room for another, and one that a pull has taken
 * keeps its place until that pull ends, so that each of them is finished some day. They are removed
 * when the manifest loses that version, when the file came some other way, when the disk is
 * full, and at a stop. */

/* Before a try leaves anything staged: allocates what it takes to keep or to discard it without
 * the worker. False: out of memory. */
RP_MUST_USE bool node_partial_prepare(struct node_worker *worker);
/* The worker's progress moves out of it. False: no room; the worker still has it. */
RP_MUST_USE bool node_partial_put(struct node_worker *worker, const struct rp_file_entry *entry);
/* What there is of worker->entry moves into the worker, unless that has something staged. */
void node_partial_take(struct node_worker *worker);
/* The pull is over: what the worker still has of it is removed. */
void node_partial_leave(struct node_worker *worker);
/* Implements node_file_make_room. */
void node_partial_make_room(struct rp_node *node, uint64_t needed_bytes);
/* Reports the end of a removal that counts in node->freeing_count. */
void node_partial_freed(struct rp_node *node);
/* Drops versions that the manifest has lost. Not from within apply. */
void node_partial_tidy(struct rp_node *node);
void node_partial_drop_all(struct rp_node *node);
/* Resumes the files that wait for a place, because this download is about to give up its own. Accepts NULL. */
void node_partial_begin_release(const struct node_partial *partial);
/* Frees memory; makes no port call. */
void node_partial_free(struct node_partial *partial);

void node_room_init(struct rp_node *node);
/* A pull of this file has failed. If it fits only in place of its stand-ins, or of a useless copy of `copy_bytes`
 * under its name, those are evicted (behaviour.md 12.1). */
void node_room_consider(struct rp_node *node, const struct rp_file_entry *entry,
                        uint64_t copy_bytes);
void node_room_end(struct rp_node *node); /* cancels the examination, and frees its memory */

#endif
