/* Parts of the network port. A connection goes through these phases:
 *
 *   DIALING (outbound: name, address, TLS) ----.
 *                                               > OPEN --> LINGERING --> CLOSED
 *   SHAKING (inbound, with TLS only) ----------'
 *
 * The node has a handle while it may hear of the connection. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_NET_INTERNAL_H
#define REPLISIM_PROTOCOL_UV_PORTS_NET_INTERNAL_H

#include "protocol/base/handles.h"
#include "protocol/uv/ports/address.h"
#include "protocol/uv/ports/net.h"

#define NET_RAW_BYTES 65536u

enum net_phase { NET_DIALING, NET_SHAKING, NET_OPEN, NET_LINGERING, NET_CLOSED };

struct net_dial; /* names and addresses of a dial (net_dial.c) */

/* Bytes that the system has not taken yet. */
struct net_piece {
    struct net_piece *next;
    struct rp_chunk chunk; /* owned reference */
};

struct net_conn {
    struct rp_handle
        handle; /* first; its number is an rp_conn, 0: the node has none, or none any more */
    struct real_net *net;
    int fd; /* -1: none */
    enum net_phase phase;
    struct net_dial *dial; /* owned; NULL: inbound */
    struct real_tls *tls; /* owned; NULL: plain, or an inbound connection without its first bytes */
    uint64_t since_ms;    /* when the phase or attempt began; LINGERING: the last progress */
    struct net_piece *first_piece, *last_piece; /* owned */
    size_t queued_bytes;                        /* in them */
    size_t left_bytes; /* LINGERING: what the peer had not acknowledged at the last look */
    size_t discarded_bytes;
    int error;           /* found inside a call of the node, to be told later */
    bool is_claimed;     /* the owner has sent on it or paused it */
    bool has_sent;       /* anything at all */
    unsigned push_count; /* calls that gave the system bytes; no more than two are counted */
    bool wants_room;     /* a `send` took less than offered */
    bool is_paused;      /* by the node */
    bool may_have_more;  /* the system may have bytes for us, or an end */
    bool is_end_near;    /* the system has the peer's end of stream */
    bool is_at_end;      /* nothing but that end is left to be told */
    bool is_peer_ended;  /* the peer sends no more, and that was told */
    bool is_shut;        /* our end of stream is with the system */
    bool is_probed;      /* dialled ones: the system asks whether a silent peer is still there */
    bool is_due;         /* in the list of those that have something to do or to tell */
    struct net_conn *previous, *next; /* all, the oldest first */
    struct net_conn *due_next;
};

struct real_net {
    const struct rp_alloc *alloc;
    uv_loop_t *loop;
    const struct real_tls_context *tls;
    struct rp_log_port log;
    struct rp_net_events events;
    struct real_address address;
    bool has_address, is_closed;
    int listen_fd;             /* -1: it does not listen */
    int reserve_fd;            /* -1: a connection uses it, or there is no listener */
    bool is_held_up;           /* there was no room for a connection: the next sweep tries again */
    int poll_fd;               /* of epoll: the listener, and each connection once and for all */
    uv_poll_t poll;            /* of poll_fd */
    uv_timer_t sweep;          /* runs while there are handshakes or lingerers */
    uv_idle_t soon;            /* runs while somebody is due */
    unsigned part_count;       /* connections and handles of libuv that are not gone */
    struct rp_handles handles; /* of struct net_conn */
    rp_conn last_number;       /* numbers are never reused */
    struct net_conn *first, *last;
    struct net_conn *due_first, *due_last;
    size_t phase_count[NET_CLOSED + 1];
    size_t idle_max;
    /* Received bytes lie behind one another in a block, as long as somebody keeps parts of it. */
    struct rp_block *block; /* owned reference */
    uint8_t *block_bytes;
    size_t block_used;
    uint8_t raw[NET_RAW_BYTES]; /* of TLS, and what nobody wants */
};

/* ---- net.c: what there is --------------------------------------------------------------------- */

/* Without a handle. It takes `dial`, which is NULL for an inbound one. NULL: out of memory. */
struct net_conn *net_conn_new(struct real_net *net, struct net_dial *dial, enum net_phase phase);
void net_conn_enter(struct net_conn *conn, enum net_phase phase);
/* False: out of memory. */
RP_MUST_USE bool net_conn_name(struct net_conn *conn);
void net_conn_unname(struct net_conn *conn); /* the node hears no more */
/* Without a word to the node. What was taken may be lost, what the system has is delivered. The memory stays until the
 * loop's next turn. */
void net_conn_destroy(struct net_conn *conn);
void net_conn_reset(struct net_conn *conn); /* as it, but the peer sees a reset */
/* Its turn comes from the loop, outside all calls of the node. */
void net_conn_is_due(struct net_conn *conn);
/* There is something to be looked at every half second. */
void net_sweep_on(struct real_net *net);
/* Logs why a connection failed. `host` is the dialled host, or NULL for an inbound connection. */
void net_note(struct real_net *net, const char *host, const char *reason);

/* ---- net_socket.c: what the system has ---------------------------------------------------------- */

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int net_sockets_open(struct real_net *net);
/* The system asks a silent peer whether it is still there, as net.h says. False: it cannot; errno says why. */
RP_MUST_USE bool net_socket_probe(int fd);
/* From now on the connection hears of its socket. False: the system has no room. */
RP_MUST_USE bool net_socket_watch(struct net_conn *conn);
void net_socket_close(struct net_conn *conn);
/* 0 or an errno. */
RP_MUST_USE int net_socket_listen(struct real_net *net, const struct sockaddr *address);
void net_socket_listen_stop(struct real_net *net);
/* While it is held up nobody is accepted. */
void net_socket_hold_up(struct real_net *net, bool is_held_up);
socklen_t net_socket_length(const struct sockaddr *address);

/* ---- net_dial.c ------------------------------------------------------------------------------- */

RP_MUST_USE int net_dial_peer(struct real_net *net, struct rp_view address, rp_conn *conn_out);
const char *net_dial_host(const struct net_dial *dial);
/* The system has something to say of the attempt. False: it does not concern the dial (any more). */
RP_MUST_USE bool net_dial_hears(struct net_conn *conn, uint32_t events);
/* Goes on with the next address if an attempt has ended; else false. */
RP_MUST_USE bool net_dial_due(struct net_conn *conn);
/* The node gave the dial up. */
void net_dial_leave(struct net_dial *dial);
/* libuv still looks the name up, and its callback makes the connection due. */
bool net_dial_is_resolving(const struct net_dial *dial);
void net_dial_sweep(struct net_conn *conn, uint64_t now_ms);
void net_dial_free(struct net_conn *conn);

/* ---- net_stream.c: bytes ---------------------------------------------------------------------- */

/* TCP has connected it, or accepted it. */
void net_stream_begin(struct net_conn *conn);
void net_stream_event(struct net_conn *conn, uint32_t events); /* of epoll */
size_t net_stream_send(struct net_conn *conn, struct rp_chunk chunk);
size_t net_stream_unsent_bytes(struct net_conn *conn);
void net_stream_pause(struct net_conn *conn, bool is_paused);
/* Delivers what was taken; the node has given it up. */
void net_stream_linger(struct net_conn *conn);
/* Sends what was gathered, and tells what could not be told before. */
void net_stream_due(struct net_conn *conn);
/* The connection is dead: the handle is gone, and the node is told. */
void net_stream_fail(struct net_conn *conn, int error);
void net_stream_clear(struct net_conn *conn);

#endif
