/* Declarations shared by the files of the listener.
 *
 *   listen.c        the run: which files are offered when, and the end
 *   listen_items.c  the catalogue
 *   listen_probe.c  one item: from its registration to its verdict
 *   listen_serve.c  answers to the node's heartbeats and fetches
 *   listen_ask.c    requests to the node
 *   listen_check.c  whether the node has a file
 *   listen_link.c   connections */
#ifndef REPLISIM_SIM_LIVE_CONFORM_LISTEN_INTERNAL_H
#define REPLISIM_SIM_LIVE_CONFORM_LISTEN_INTERNAL_H

#include "protocol/replication/fetch_client.h"
#include "sim/base/memory.h"
#include "sim/live/conform/listen.h"
#include "sim/live/conform/session.h"

#define LISTEN_NONCE_MAX 256
#define LISTEN_FILE_SIZE 20000
/* The node under test may wait this long before it requests a missing file. */
#define LISTEN_PATIENCE_NS (15 * RP_NS_PER_S)

/* ---- The catalogue ------------------------------------------------------------------------------ */

enum listen_answer {
    LISTEN_RIGHT,
    /* Valid answers in an unusual form. */
    LISTEN_IN_PIECES,
    LISTEN_UNKNOWN_KEY,
    LISTEN_KEY_CASE,
    LISTEN_MORE_BYTES,
    /* Invalid answers, after which either side may close the connection. */
    LISTEN_OTHER_BODY,
    LISTEN_HALF,
    LISTEN_HALF_RESET,
    LISTEN_NOT_FOUND,
    LISTEN_NOT_IN_MANIFEST,
    LISTEN_REFUSED,
    LISTEN_BAD_OFFSET,
    /* Invalid answers, after which the node must close the connection itself. */
    LISTEN_OTHER_SIZE,
    LISTEN_NEGATIVE_SIZE,
    LISTEN_OTHER_HASH,
    LISTEN_OTHER_OFFSET,
    LISTEN_GARBAGE,
    LISTEN_LONG_FRAME,
    LISTEN_OTHER_TYPE,
    LISTEN_SYNTAX,
    LISTEN_SILENCE,
    LISTEN_ACK_TRICKLES,
    LISTEN_BODY_TRICKLES
};

struct listen_item {
    struct conform_item item;
    /* How the listener answers the node's successive fetches of the test file. From the first LISTEN_RIGHT on, all
     * answers are valid. */
    enum listen_answer answers[4];
    bool needs_resume; /* the second request must resume where the first answer ended */
    /* NULL for a check that has a test file. Other checks call this function once the checks that need no timeout are
     * done; it returns the problem found, or NULL. */
    const char *(*judge)(const struct conform_listener *listener);
};

const struct listen_item *listen_item_at(size_t index);

/* ---- Connections -------------------------------------------------------------------------------- */

struct listen_link;

/* The callbacks of a connection. Each callback may close the connection. */
struct listen_link_type {
    void (*connected)(struct listen_link *link); /* only for links that the listener dials */
    void (*received)(struct listen_link *link, struct rp_chunk chunk);
    void (*timed)(struct listen_link *link);
    /* Called when the node has closed the link or the dial has failed. It must close the link. */
    void (*ended)(struct listen_link *link);
    void (*clear)(void *state); /* If set, releases what `state` owns. */
};
/* the callbacks for connections that the node opens */
extern const struct listen_link_type LISTEN_SERVER;

struct listen_link {
    struct conform_listener *listener;
    struct listen_link *previous, *next;
    const struct listen_link_type *type;
    void *state;             /* owned; may be NULL */
    struct rp_buffer output; /* the request or the answer that is to be sent */
    rp_conn conn;
    struct rp_timer timer;
    struct rp_frame_reader reader;
};

struct listen_link *listen_link_dial(struct conform_listener *listener,
                                     const struct listen_link_type *type, void *state);
void listen_link_send(struct listen_link *link, struct rp_view bytes);
void listen_link_arm_timer(struct listen_link *link, rp_time_ns span_ns);
void listen_link_close(struct listen_link *link); /* closes gracefully and frees the link */
void listen_link_abort(struct listen_link *link); /* resets and frees the link */
/* Returns true once the link's first frame is a complete message, which is valid until the listener reads the next
 * one. Closes the link if the bytes are not a message. */
bool listen_link_read_message(struct listen_link *link, struct rp_chunk chunk,
                              struct rp_message *message_out);
void listen_links_init(struct conform_listener *listener);

/* ---- Asking the node ---------------------------------------------------------------------------- */

/* Receives the answer to a request, or NULL if there was none. */
typedef void listen_answered(struct conform_listener *listener, const struct rp_message *answer);

void listen_send_join(struct conform_listener *listener, listen_answered *answered);
void listen_send_heartbeat(struct conform_listener *listener);
/* Asks the node to register the probes' test files, or to delete them. */
void listen_send_file_command(struct conform_listener *listener, bool is_deletion,
                              listen_answered *answered);

/* ---- Items with files --------------------------------------------------------------------------- */

struct listen_probe {
    struct conform_listener *listener;
    size_t index;
    const struct listen_item *item;
    char path[96];
    char sha256[RP_SHA256_HEX];
    bool is_offered, is_judged;
    struct conform_result result;
    rp_time_ns began_ns;
    struct rp_timer timer;
    size_t asked_count;
    size_t half_bytes;   /* body bytes sent by an answer that was deliberately cut short */
    bool is_answered;    /* the node got a valid answer and should soon have the file */
    bool is_doubted;     /* the last answer was invalid */
    bool is_checking;    /* the listener is fetching the file from the node */
    rp_time_ns until_ns; /* deadline for retrying the fetch from the node */
    const char *fault;   /* the first problem, or NULL */
    bool is_other;       /* the problem is a known weakness of some releases */
    const char *skipped; /* why the check was skipped for this node */
};

/* Returns the byte at offset `at` of the probe's test file. */
uint8_t listen_probe_file_byte_at(const struct listen_probe *probe, size_t at);
void listen_probe_init(struct conform_listener *listener, size_t index);
void listen_probe_mark_registered(
    struct listen_probe *probe); /* called when its test file is being registered */
/* Chooses how to answer the node's next fetch of the test file. */
enum listen_answer listen_probe_choose_answer(struct listen_probe *probe, int64_t byte_offset);
/* Arms the probe's timeout: the node has `span_ns` for its next action. */
void listen_probe_arm_timeout(struct listen_probe *probe, rp_time_ns span_ns);
/* Records that a valid answer was sent. */
void listen_probe_on_valid_answer(struct listen_probe *probe);
/* Records that an invalid answer was sent. If the node does not fetch again soon, it may have accepted the bad data. */
void listen_probe_on_invalid_answer(struct listen_probe *probe);
void listen_probe_fail(struct listen_probe *probe, const char *fault, bool is_other);

/* ---- listen_check.c ---- */

/* Fetches the probe's file from the node, to verify that the node has the right bytes. */
void listen_verify_node_has_file(struct listen_probe *probe);
/* Receives the result of listen_verify_node_has_file, once for each call of it. */
void listen_probe_on_file_verified(struct listen_probe *probe, enum rp_fetch_class class);

/* ---- The run ------------------------------------------------------------------------------------ */

/* What the listener found wrong with the MACs, timestamps and nonces of the node's fetch requests. */
struct listen_request_findings {
    size_t count;
    bool has_wrong_mac, has_stale_time, has_wrong_nonce, has_no_binding, has_wrong_binding;
    char nonces[LISTEN_NONCE_MAX][RP_NONCE_HEX];
};

struct conform_listener {
    struct conform_listen_spec spec;
    const struct rp_traits *traits;
    struct rp_auth *auth; /* owned */
    struct rp_net_events events;
    struct listen_link *links;
    struct rp_arena arena; /* holds one decoded message at a time */
    struct rp_timer heartbeat_timer;
    char peer_id[256]; /* the node's id, from its answer to the join */
    size_t peer_id_bytes;
    char run[9]; /* an id that distinguishes this run's test files from others */
    struct listen_probe probes[CONFORM_LISTEN_MAX];
    size_t reported_count; /* the number of results passed to the callback `spec.judged` */
    struct listen_request_findings requests;
    bool is_patient;      /* the slow checks, which wait for timeouts, have started */
    size_t pending_count; /* joins and registrations that await their answer */
    bool is_cleaning_up;
    bool is_over;
    int error;        /* the error code to pass to the callback `spec.done` */
    char leader[128]; /* the leader's address; "" if the node leads or knows no leader */
};

void listen_record_verdict(struct conform_listener *listener, size_t index,
                           enum conform_verdict verdict, const char *note);
void listen_end_run(struct conform_listener *listener, int error); /* ends the run */
static inline rp_time_ns listen_now(const struct conform_listener *listener)
{
    return listener->spec.clock.now_ns(listener->spec.clock.state);
}
static inline struct rp_view listen_peer_id(const struct conform_listener *listener)
{
    return rp_view_make(listener->peer_id, listener->peer_id_bytes);
}
int64_t listen_unix_time_s(const struct conform_listener *listener);

#endif
