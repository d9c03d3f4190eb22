/* What the files of the listener share; nobody else includes it.
 *
 *   listen.c        the run: which files are offered when, and the end
 *   listen_items.c  the catalogue
 *   listen_probe.c  one item: from its registration to its verdict
 *   listen_serve.c  what the node hears: answers to heartbeats and fetches
 *   listen_ask.c    what the node is asked
 *   listen_check.c  whether the node has a file
 *   listen_link.c   connections */
#ifndef REPLISIM_SIM_LIVE_CONFORM_LISTEN_INTERNAL_H
#define REPLISIM_SIM_LIVE_CONFORM_LISTEN_INTERNAL_H

#include "protocol/base/buffer.h"
#include "protocol/limits.h"
#include "protocol/replication/fetch_client.h"
#include "protocol/wire/auth.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/message.h"
#include "sim/live/conform/listen.h"

#define LISTEN_NONCE_MAX 256
#define LISTEN_FILE_SIZE 20000
/* For so long the node may do nothing about a file that it lacks. */
#define LISTEN_PATIENCE_NS (15 * RP_NS_PER_S)

/* ---- The catalogue ------------------------------------------------------------------------------ */

enum listen_answer {
    LISTEN_RIGHT,
    /* Right, in an unusual form. */
    LISTEN_IN_PIECES,
    LISTEN_UNKNOWN_KEY,
    LISTEN_KEY_CASE,
    LISTEN_MORE_BYTES,
    /* Wrong; the node hangs up, or hears the end of the connection. */
    LISTEN_OTHER_BODY,
    LISTEN_HALF,
    LISTEN_HALF_RESET,
    LISTEN_NOT_FOUND,
    LISTEN_NOT_IN_MANIFEST,
    LISTEN_REFUSED,
    LISTEN_BAD_OFFSET,
    /* Wrong; the node must hang up by itself. */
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
    /* To the first requests, LISTEN_RIGHT ends them. Then right ones follow. */
    enum listen_answer answers[4];
    bool needs_resume; /* the second request goes on where the first answer broke off */
    /* NULL: the item has a file. Else it is judged when the quick ones are over; gives what was wrong, or NULL. */
    const char *(*judge)(const struct conform_listener *listener);
};

const struct listen_item *listen_item_at(size_t index);

/* ---- Connections -------------------------------------------------------------------------------- */

struct listen_link;

/* Each function may close the link. */
struct listen_link_type {
    void (*connected)(struct listen_link *link); /* of a dialled one */
    void (*received)(struct listen_link *link, struct rp_chunk chunk);
    void (*timed)(struct listen_link *link);
    void (*ended)(struct listen_link *link);   /* by the node, or the dial failed; must close it */
    void (*destroy)(struct listen_link *link); /* frees `state` */
};
extern const struct listen_link_type LISTEN_SERVER; /* of links that the node dialled */

struct listen_link {
    struct conform_listener *listener;
    struct listen_link *previous, *next;
    const struct listen_link_type *type;
    void *state;
    rp_conn conn;
    struct rp_timer timer;
    struct rp_frame_reader reader;
};

struct listen_link *listen_link_dial(struct conform_listener *listener,
                                     const struct listen_link_type *type, void *state);
bool listen_link_send(struct listen_link *link, struct rp_view bytes);
void listen_link_arm(struct listen_link *link, rp_time_ns span_ns);
void listen_link_close(struct listen_link *link); /* orderly; frees it */
void listen_link_abort(struct listen_link *link); /* reset; frees it */
/* The first frame, once it is whole and a message. True: it is; the message lives until the next one of the listener.
 * A link whose bytes are no message is closed. */
bool listen_link_read(struct listen_link *link, struct rp_chunk chunk,
                      struct rp_message *message_out);
void listen_links_init(struct conform_listener *listener);

/* ---- Asking the node ---------------------------------------------------------------------------- */

/* Ends a request; NULL: no answer. */
typedef void listen_answered(struct conform_listener *listener, const struct rp_message *answer);

void listen_join(struct conform_listener *listener, listen_answered *answered);
void listen_heartbeat(struct conform_listener *listener);
/* Registers the files of these probes, or deletes them. */
void listen_command(struct conform_listener *listener, bool is_deletion, listen_answered *answered);

/* ---- Items with files --------------------------------------------------------------------------- */

struct listen_probe {
    struct conform_listener *listener;
    size_t index;
    const struct listen_item *item;
    char path[96];
    char sha256[RP_SHA256_HEX];
    bool is_offered, is_judged;
    rp_time_ns began_ns;
    struct rp_timer timer;
    size_t asked_count;
    size_t half_bytes;   /* of the body, sent by an answer that broke off */
    bool is_answered;    /* rightly: the node should have the file soon */
    bool is_doubted;     /* a wrong one came last */
    bool is_checking;    /* the node is being asked for it */
    rp_time_ns until_ns; /* it is asked again until then */
    const char *fault;   /* the first thing that was wrong; NULL: nothing */
    bool is_other;       /* some releases are known for it */
    const char *skipped; /* why the item shows nothing about this node */
};

/* Byte `at` of its file. */
uint8_t listen_probe_byte(const struct listen_probe *probe, size_t at);
void listen_probe_init(struct conform_listener *listener, size_t index);
void listen_probe_offer(struct listen_probe *probe); /* its file is being registered */
/* The node asks for the file: what it hears. */
enum listen_answer listen_probe_asked(struct listen_probe *probe, int64_t byte_offset);
/* For so long nothing needs to happen. */
void listen_probe_wait(struct listen_probe *probe, rp_time_ns span_ns);
/* A right answer is out. */
void listen_probe_answered(struct listen_probe *probe);
/* A wrong one is. If the node does not ask again soon, it may have taken that. */
void listen_probe_misled(struct listen_probe *probe);
void listen_probe_blame(struct listen_probe *probe, const char *fault, bool is_other);

/* ---- listen_check.c ---- */

/* Asks the node for the file. */
void listen_check(struct listen_probe *probe);
/* Called once for each check. */
void listen_probe_checked(struct listen_probe *probe, enum rp_fetch_class class);

/* ---- The run ------------------------------------------------------------------------------------ */

/* What all fetches of the node had in common. */
struct listen_requests {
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
    struct rp_arena arena;  /* one message at a time */
    struct rp_buffer frame; /* one outgoing frame at a time */
    struct rp_timer heartbeat_timer;
    char peer_id[256]; /* of the node, as it told at the join */
    size_t peer_id_bytes;
    char run[9]; /* tells the files of one run from those of another */
    struct listen_probe probes[CONFORM_LISTEN_MAX];
    struct conform_result results[CONFORM_LISTEN_MAX];
    struct listen_requests requests;
    bool is_patient;      /* the items that wait for time limits are offered */
    size_t pending_count; /* joins and registrations that await their answer */
    bool is_cleaning_up;
    bool is_over;
    int error;        /* of the end; see `done` */
    char leader[128]; /* printable; "": the node leads, or knows no leader */
};

void listen_judged(struct conform_listener *listener, size_t index, enum conform_verdict verdict,
                   const char *note);
void listen_end(struct conform_listener *listener, int error); /* the run is over */
void listen_nonce(struct conform_listener *listener, char nonce_out[RP_NONCE_HEX]);
static inline rp_time_ns listen_now(const struct conform_listener *listener)
{
    return listener->spec.clock.now_ns(listener->spec.clock.state);
}
static inline struct rp_view listen_peer_id(const struct conform_listener *listener)
{
    return rp_view_make(listener->peer_id, listener->peer_id_bytes);
}
int64_t listen_wall_s(const struct conform_listener *listener);

#endif
