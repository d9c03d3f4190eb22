/* Declarations shared by the files of the listener.
 *
 *   listen.c         life cycle and waiting
 *   listen_items.c   the catalogue of the conformance suite
 *   listen_probe.c   one case: from its registration to its verdict
 *   listen_answer.c  the bytes of an answer
 *   listen_serve.c   answers to the node's heartbeats and fetches
 *   listen_ask.c     requests to the node
 *   listen_fetch.c   our fetch client: as the model, and to check whether the node has a file
 *   listen_link.c    connections */
#ifndef REPLISIM_SIM_LIVE_CONFORM_LISTEN_INTERNAL_H
#define REPLISIM_SIM_LIVE_CONFORM_LISTEN_INTERNAL_H

#include "protocol/replication/fetch_client.h"
#include "sim/base/memory.h"
#include "sim/live/conform/listen.h"
#include "sim/live/conform/session.h"

#define LISTEN_NONCE_MAX 256
/* wire.md 6: the default of `replication_fetch_timeout_ms`. */
#define LISTEN_FETCH_LIMIT_NS (60 * RP_NS_PER_S)

struct listener {
    struct listen_spec spec;
    struct listen_status status;
    const struct rp_traits *traits;
    struct sim_signer signer;
    struct sim_rng nonce_source;
    struct rp_net_events events;
    struct listen_link *links;   /* owned */
    struct listen_probe *probes; /* owned */
    size_t offered_count;
    struct rp_arena arena; /* holds one decoded message at a time */
    struct rp_timer tick_timer, wait_timer;
    rp_time_ns tick_ns, heartbeat_ns; /* when the next one is due */
    char peer_id[256];                /* the node's id, from its answer to the join */
    size_t peer_id_bytes;
    char run[9]; /* distinguishes this run's test files from others */
    char nonces[LISTEN_NONCE_MAX][RP_NONCE_HEX]; /* of the node's latest fetches */
};

static inline struct rp_view listen_peer_id(const struct listener *listener)
{
    return rp_view_make(listener->peer_id, listener->peer_id_bytes);
}
int64_t listen_unix_time_s(const struct listener *listener);
void listen_arm(struct listener *listener, struct rp_timer *timer, rp_time_ns span_ns);
void listen_disarm(struct listener *listener, struct rp_timer *timer);
/* Records how long after `since_ns` something happened that should have been immediate. */
void listen_record_lag(struct listener *listener, rp_time_ns since_ns);
void listen_send_heartbeat(struct listener *listener);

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
    struct listener *listener;
    struct listen_link *previous, *next;
    const struct listen_link_type *type;
    void *state; /* owned; may be NULL */
    struct listen_probe
        *probe;              /* borrowed; may be NULL. The link ends when the probe is withdrawn. */
    struct rp_buffer output; /* the request or the answer that is to be sent */
    rp_conn conn;
    struct rp_timer timer;
    struct rp_frame_reader reader;
};

struct listen_link *listen_link_dial(struct listener *listener, const struct listen_link_type *type,
                                     void *state);
void listen_link_send(struct listen_link *link, struct rp_view bytes); /* for short messages */
void listen_link_close(struct listen_link *link); /* closes gracefully and frees the link */
void listen_link_abort(struct listen_link *link); /* resets and frees the link */
/* Returns true once the link's first frame is a complete message, which is valid until the listener reads the next
 * one. Closes the link if the bytes are not a message. */
bool listen_link_read_message(struct listen_link *link, struct rp_chunk chunk,
                              struct rp_message *message_out);
void listen_links_init(struct listener *listener);

/* ---- Cases in progress -------------------------------------------------------------------------- */

enum listen_stage { LISTEN_OFFERED, LISTEN_REGISTERED, LISTEN_WITHDRAWN };

struct listen_probe {
    struct listener *listener;
    struct listen_probe *previous, *next;
    enum listen_stage stage;
    struct listen_case test;
    struct listen_outcome outcome;
    char path[96];
    char sha256[RP_SHA256_HEX];
    struct rp_block *content; /* owned */
    struct rp_timer timer;

    /* The state of the node according to the model. A reset may destroy any bytes that were sent, so the first two
     * members are bounds. */
    size_t staged_bytes_max; /* the node has staged at most this many bytes */
    size_t clean_bytes_min;  /* no wrong byte was sent below this offset */
    bool may_have_file, must_have_file;
    bool must_restart; /* the next fetch must begin at offset 0 */
};

/* behaviour.md 7.3: a part file of the full size is accepted, whatever it contains. */
bool listen_trusts_full_size_part_files(const struct rp_traits *traits);
/* behaviour.md 7.5: the file under the final name is deleted, but the part file stays. */
bool listen_keeps_part_file_on_mismatch(const struct rp_traits *traits);

void listen_probe_free(struct listen_probe *probe);
void listen_probe_fail(struct listen_probe *probe, enum listen_fault fault);
/* Checks the offset of a fetch, and returns the answer to it. */
const struct listen_answer *listen_probe_on_fetch(struct listen_probe *probe, int64_t byte_offset);
/* Starts to wait for the node's next action, after the registration or an answer. */
void listen_probe_await_node(struct listen_probe *probe);

/* Builds the answer to a fetch from `offset`. The caller releases the block. */
struct rp_block *listen_build_answer(const struct listen_probe *probe,
                                     const struct listen_answer *answer, size_t offset);
void listen_sha256(struct rp_view bytes, char hex_out[RP_SHA256_HEX]);

/* ---- Our fetch client --------------------------------------------------------------------------- */

struct listen_fetch {
    const struct listen_probe *probe;
    struct listen_link *link;       /* carries the request; NULL in the model */
    struct rp_fetch_client *client; /* owned */
    struct rp_hash *hash;           /* owned */
    rp_time_ns began_ns;
    size_t end_bytes;   /* the offset after the last byte received */
    size_t clean_bytes; /* the offset of the first wrong byte, or SIZE_MAX */
    bool is_over;
    enum rp_fetch_class class; /* valid if `is_over` */
};

/* Starts a fetch of the probe's file. The bytes below `offset` are taken to be correct. */
void listen_fetch_init(struct listen_fetch *fetch, const struct listen_probe *probe, size_t offset);
void listen_fetch_clear(struct listen_fetch *fetch);
void listen_fetch_step(struct listen_fetch *fetch, struct rp_fetch_event event);

/* Fetches the probe's file from the node, and calls listen_probe_on_verified with the finished fetch. */
void listen_verify(struct listen_probe *probe);
void listen_probe_on_verified(struct listen_probe *probe, const struct listen_fetch *fetch);

#endif
