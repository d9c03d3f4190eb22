/* The listener: a cluster member that tests how a live node fetches files from it (wire.md). `conform --listen` and
 * `fuzz --listen` are built on it.
 *
 *   listener                          node under test, which leads its cluster
 *     join, heartbeats ------------>    knows the listener as a node
 *     registrations --------------->    lacks these files; the listener is their origin
 *     <------------------------ fetch   gets the next answer of the file's case
 *     fetch ----------------------->    does it have the right file now?
 *     deletions ------------------->    has none of the files
 *
 * Each answer is also fed to a model, which is our own fetch client with the traits of the node's release. The model
 * decides whether the node must accept the answer, and when it must disconnect.
 *
 * Any number of files are tested concurrently. They make progress while the caller is in listen_join, listen_commit or
 * listen_wait. The caller makes sure that the join is safe, and sends the leave notice (sockets/listener.h). */
#ifndef REPLISIM_SIM_LIVE_CONFORM_LISTEN_H
#define REPLISIM_SIM_LIVE_CONFORM_LISTEN_H

#include "protocol/limits.h"
#include "sim/live/conform/conform.h"

/* ---- Cases --------------------------------------------------------------------------------------- */

#define LISTEN_ATTEMPT_COUNT 3 /* behaviour.md 7.1: a node may give up after this many answers */
#define LISTEN_BYTES_MAX                                                                           \
    (INT64_C(2) * RP_FRAME_LENGTH_MAX) /* limits each size, and exceeds any answer's */

/* The members of a correct ack, apart from its status. */
#define LISTEN_ACK_FIELDS "\"size_bytes\":$size,\"sha256\":\"$sha256\",\"byte_offset\":$offset"

enum listen_ending {
    LISTEN_CLOSE,
    LISTEN_RESET, /* after `pause_ms` */
    LISTEN_HOLD,  /* waits for the node to disconnect, but closes if the model needs more bytes */
    LISTEN_STALL  /* waits for the node to disconnect, even if that takes one of its timeouts */
};

/* How the answer to a fetch differs from the correct one. A member that is zero changes nothing.
 *
 * In the two texts, %XX stands for a byte. $size, $offset and $sha256 stand for the fields of the ack, and $forged for
 * the hash of the file with its corrupt byte. */
struct listen_answer {
    const char *preface;              /* precedes the frame */
    const char *ack;                  /* replaces the frame's JSON */
    int64_t size_delta, offset_delta; /* added to the fields of the ack */
    int64_t type_delta, length_delta; /* added to the header of the frame */
    int64_t padding_bytes;            /* spaces after the JSON */
    int64_t truncated_bytes;          /* missing from the end of the frame; nothing follows then */
    int64_t omitted_bytes;            /* missing from the end of the body */
    int64_t extra_bytes;              /* follow the body */
    int64_t corrupt_byte;             /* the position of a wrong byte in the file, from 1 */
    /* The answer is written as `first_bytes`, then `piece_count` times `piece_bytes`, then the rest. */
    int64_t first_bytes, piece_count, piece_bytes, pause_ms;
    enum listen_ending ending;
};

/* A test file, and the answers to the node's successive fetches of it. Later answers are correct. */
struct listen_case {
    size_t size_bytes;
    struct listen_answer answers[LISTEN_ATTEMPT_COUNT];
    bool
        excuses_weaknesses; /* A known weakness of the release is neither waited for nor a fault. */
};

/* X(name, expected, observed). The faults from LISTEN_NOT_SERVED on are missed deadlines. */
#define LISTEN_FAULT_TABLE(X)                                                                      \
    X(LISTEN_NO_FAULT, "", "")                                                                     \
    X(LISTEN_WRONG_BYTES, "the registered bytes, or no file",                                      \
      "the node keeps wrong bytes, and serves them to others")                                     \
    X(LISTEN_ACCEPTED, "a refusal of the answer",                                                  \
      "the node offers the file, though no answer was valid")                                      \
    X(LISTEN_HUNG_UP, "acceptance of the answer", "the node disconnected during a valid answer")   \
    X(LISTEN_ASKED_AGAIN, "acceptance of the answer", "the node asked again after a valid answer") \
    X(LISTEN_OFFSET_BEYOND, "an offset within the bytes sent",                                     \
      "the node resumes behind the bytes that it received")                                        \
    X(LISTEN_OFFSET_KEPT, "a fetch from offset 0",                                                 \
      "the node resumes after a refused offset or a wrong hash")                                   \
    X(LISTEN_NOT_SERVED, "the file on the node",                                                   \
      "the node does not serve the file 15 s after a valid answer")                                \
    X(LISTEN_NO_HANG_UP, "a closed connection", "the node did not disconnect in time")             \
    X(LISTEN_NOT_ASKED, "a fetch", "the node did not ask for the file within 15 s")                \
    X(LISTEN_NOT_ASKED_AGAIN, "another fetch",                                                     \
      "the node did not ask for the file again within 15 s")

#define LISTEN_FAULT_ENUM(name, expected, observed) name,
enum listen_fault { LISTEN_FAULT_TABLE(LISTEN_FAULT_ENUM) LISTEN_FAULT_COUNT };
#undef LISTEN_FAULT_ENUM
const char *listen_fault_expected(enum listen_fault fault);
const char *listen_fault_observed(enum listen_fault fault);

/* The progress of a case. */
struct listen_outcome {
    bool is_judged;          /* the outcome is final */
    enum listen_fault fault; /* the first one, but LISTEN_WRONG_BYTES overrides any other */
    size_t asked_count;
    size_t open_count;    /* answers in progress */
    bool has_resumed;     /* the second fetch had an offset */
    rp_time_ns active_ns; /* when the file was registered, or an answer last made progress */
};

/* ---- The listener -------------------------------------------------------------------------------- */

struct listener;
struct listen_probe; /* a case in progress */

/* All pointers are borrowed. */
struct listen_spec {
    const struct conform_spec *node; /* its release must accept forwarded commands */
    struct rp_view peer_address;     /* the node's address */
    struct rp_view own_address;      /* where the node dials the listener */
    struct rp_net_port net;          /* listens at `own_address` */
    struct rp_clock_port clock;
    struct rp_hash_port hash;
    void *loop;
    void (*run)(void *loop); /* delivers the events of the ports until one of them calls `stop` */
    void (*stop)(void *loop);
};

/* What the listener has observed apart from the cases. Its user may reset the last two members. */
struct listen_status {
    char note[CONFORM_NOTE_BYTES]; /* the reason for a refusal, or the leader's address */
    bool is_cancelled;
    size_t request_count; /* fetches by the node */
    bool has_wrong_mac, has_stale_time, has_wrong_nonce, has_no_binding, has_wrong_binding;
    bool is_down;      /* the node has refused a connection */
    rp_time_ns lag_ns; /* the longest delay of this process, or of an answer from the node */
};

struct listener *listen_new(const struct listen_spec *spec);
void listen_free(struct listener *listener); /* Call it before the ports are closed. */
const struct rp_net_events *listen_net_events(struct listener *listener);
struct listen_status *listen_status(struct listener *listener);
rp_time_ns listen_now(const struct listener *listener);

/* Joins the cluster. Errors: RP_ERR_TIMEOUT (no valid answer), RP_ERR_AUTH (refused; see `note`), RP_ERR_NOT_LEADER
 * (see `note`), RP_ERR_NO_LEADER. */
RP_MUST_USE int listen_join(struct listener *listener);

/* Prepares a test file. The texts of the case are borrowed until the probe is withdrawn. */
struct listen_probe *listen_offer(struct listener *listener, const char *name,
                                  const struct listen_case *test);
const struct listen_outcome *listen_outcome(const struct listen_probe *probe);
/* Ends the case, and schedules its file for deletion. The probe must not be used again. */
void listen_withdraw(struct listen_probe *probe);
/* Registers the offered files and deletes the withdrawn ones, in one command. Failed deletions are repeated by the next
 * call. Errors: RP_ERR_TIMEOUT, RP_ERR_AUTH, as above. */
RP_MUST_USE int listen_commit(struct listener *listener);
/* Withdraws all probes, and commits. */
RP_MUST_USE int listen_delete_files(struct listener *listener);

/* Waits for `span_ns`, or until a case is judged. Returns false once the listener is cancelled. */
bool listen_wait(struct listener *listener, rp_time_ns span_ns);
/* Ends listen_wait. A join or a commit still waits for its answer, since it might otherwise take effect after the
 * clean-up. */
void listen_cancel(struct listener *listener);

/* ---- The conformance suite (listen_items.c) ------------------------------------------------------ */

size_t conform_listen_item_count(void);
const struct conform_item *conform_listen_item_at(size_t index);

typedef void conform_report(void *context, size_t index, const struct conform_result *result);
/* Joins, runs all items and reports their results in catalogue order. Errors: RP_ERR_NOT_LEADER, RP_ERR_NO_LEADER,
 * RP_ERR_CANCELLED. */
RP_MUST_USE int conform_listen_run_items(struct listener *listener, conform_report *report,
                                         void *context);

#endif
