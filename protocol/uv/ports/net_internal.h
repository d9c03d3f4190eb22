/* Internals of the network port. A connection goes through these phases:
 *
 *   DIALING (outbound: name, address, TLS) ----.
 *                                               > OPEN --> LINGERING --> CLOSED
 *   SHAKING (inbound, with TLS only) ----------'
 *
 * The node has a handle while it may get events of the connection. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_NET_INTERNAL_H
#define REPLISIM_PROTOCOL_UV_PORTS_NET_INTERNAL_H

#include "protocol/base/handles.h"
#include "protocol/uv/ports/address.h"
#include "protocol/uv/ports/net.h"

#define NET_RAW_BYTES 65536u

enum net_phase { NET_DIALING, NET_SHAKING, NET_OPEN, NET_LINGERING, NET_CLOSED };

/* The name and the addresses of a dial. */
struct net_dial {
    struct real_address address;
    uv_getaddrinfo_t lookup;
    struct addrinfo *found; /* owned */
    struct addrinfo *next;  /* not tried yet */
    int error;              /* errno of the last connect attempt; 0 while in progress */
    bool is_resolving;      /* the lookup's callback will schedule the connection */
    bool is_connecting;
};

/* Bytes that the kernel has not accepted yet. */
struct net_piece {
    struct net_piece *next;
    struct rp_chunk chunk; /* owned reference */
};

struct net_conn {
    struct rp_handle handle; /* first member; its number is the node's rp_conn, or 0 */
    struct real_net *net;
    int fd; /* -1 if there is no socket */
    enum net_phase phase;
    struct net_dial *dial; /* owned; NULL for an inbound connection */
    struct real_tls *tls;  /* owned; NULL if plain, or inbound before its first bytes */
    uint64_t since_ms;     /* when the phase or attempt began; LINGERING: the last progress */
    struct net_piece *first_piece, *last_piece; /* owned */
    size_t queued_bytes;                        /* the bytes in those pieces */
    size_t left_bytes; /* LINGERING: unacknowledged bytes at the last check */
    size_t discarded_bytes;
    int error;           /* an error during a port call, reported later from the loop */
    bool is_claimed;     /* the owner has called `send` or `pause` */
    bool has_sent;       /* any bytes were sent */
    unsigned push_count; /* the number of writes to the socket; counting stops at two */
    bool wants_room;     /* a `send` accepted only part of its bytes */
    bool is_paused;      /* the node has paused reading */
    bool may_have_more;  /* the socket may have unread bytes or an EOF */
    bool is_end_near;    /* the peer's FIN has reached the kernel */
    bool is_at_end;      /* all bytes are read; only EOF is left to report */
    bool is_peer_ended;  /* the peer's end of stream was reported */
    bool is_shut;        /* our end of stream was handed to the kernel */
    bool is_probed;      /* outbound only: TCP keepalive is on */
    bool is_due;         /* queued in the list of connections with pending work */
    struct net_conn *previous, *next; /* all connections, oldest first */
    struct net_conn *due_next;
};

struct real_net {
    const struct rp_alloc *alloc;
    uv_loop_t *loop;
    const struct real_tls_context *tls;
    const char *tls_host; /* borrowed; NULL selects the dialled host */
    struct rp_log_port log;
    struct rp_net_events events;
    struct real_address address;
    bool has_address, is_closed;
    int listen_fd;       /* -1 if there is no listener */
    int reserve_fd;      /* a spare descriptor, closed to let accept succeed; -1 if there is none */
    bool is_held_up;     /* accepting is paused after an error, until the `sweep` timer fires */
    int poll_fd;         /* an epoll instance with the listener and all connections */
    uv_poll_t poll;      /* watches poll_fd */
    uv_timer_t sweep;    /* checks timeouts while connections are in a handshake or closing */
    uv_idle_t soon;      /* runs while any connection has pending work */
    unsigned part_count; /* connections and libuv handles that are not freed yet */
    struct rp_handles handles; /* maps an rp_conn to its struct net_conn */
    rp_conn last_number;       /* numbers are never reused */
    struct net_conn *first, *last;
    struct net_conn *due_first, *due_last;
    size_t phase_count[NET_CLOSED + 1];
    size_t idle_max;
    /* The receive buffer. New bytes are appended to it for as long as the node holds references to earlier ones. */
    struct rp_block *block; /* owned reference */
    uint8_t *block_bytes;
    size_t block_used;
    uint8_t raw[NET_RAW_BYTES]; /* for TLS records, and bytes to discard */
};

/* ---- net.c: connections and sockets ----------------------------------------------------------- */

/* Creates a connection without a handle. It takes ownership of `dial`, which is NULL for an inbound connection. Returns
 * NULL if memory is short. */
struct net_conn *net_conn_new(struct real_net *net, struct net_dial *dial, enum net_phase phase);
void net_conn_set_phase(struct net_conn *conn, enum net_phase phase);
/* Gives the connection a handle. Returns false if memory is short. */
RP_MUST_USE bool net_conn_assign_handle(struct net_conn *conn);
/* Closes without notifying the node. Queued bytes may be lost, but those in the kernel are delivered. The memory
 * stays valid until the loop's next turn. */
void net_conn_destroy(struct net_conn *conn);
void net_conn_reset(struct net_conn *conn); /* like net_conn_destroy, but sends a TCP reset */
/* Schedules the connection to be served from the loop, outside all calls of the node. */
void net_conn_schedule_work(struct net_conn *conn);
/* Logs why a connection failed. `host` is the dialled host, or NULL for an inbound connection. */
void net_log_conn_failure(struct real_net *net, const char *host, const char *reason);
/* Registers the connection's socket with epoll. Returns false if the kernel is out of resources. */
RP_MUST_USE bool net_socket_add_to_epoll(struct net_conn *conn);
void net_socket_close(struct net_conn *conn);
socklen_t net_sockaddr_length(const struct sockaddr *address);

/* ---- net_dial.c ------------------------------------------------------------------------------- */

RP_MUST_USE int net_dial_peer(struct real_net *net, struct rp_view address, rp_conn *conn_out);
/* Handles socket events of a connection attempt. Returns false if they do not concern the dial. */
RP_MUST_USE bool net_dial_handle_events(struct net_conn *conn, uint32_t events);
/* Tries the peer's next address if the last connect attempt has ended. Returns false if it has not. */
RP_MUST_USE bool net_dial_try_next_address(struct net_conn *conn);
void net_dial_check_timeout(struct net_conn *conn, uint64_t now_ms);

/* ---- net_stream.c: bytes ---------------------------------------------------------------------- */

/* Starts the stream after TCP has connected or accepted it. */
void net_stream_begin(struct net_conn *conn);
void net_stream_handle_events(struct net_conn *conn, uint32_t events); /* `events` are epoll's */
size_t net_stream_send(struct net_conn *conn, struct rp_chunk chunk);
size_t net_stream_unsent_bytes(struct net_conn *conn);
void net_stream_pause(struct net_conn *conn, bool is_paused);
/* Delivers the queued bytes of a connection that the node has closed. */
void net_stream_close_gracefully(struct net_conn *conn);
/* Sends the queued bytes, and reports events that had to be postponed. */
void net_stream_run_pending_work(struct net_conn *conn);
/* Handles a dead connection: removes its handle and notifies the node. */
void net_stream_fail(struct net_conn *conn, int error);
void net_stream_clear(struct net_conn *conn);

#endif
