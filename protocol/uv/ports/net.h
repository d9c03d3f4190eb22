/* The network port of a real process: TCP, and TLS where a context is given.
 *
 * One object is one listening address and any number of connections, inbound and outbound. A node's peer channel is one;
 * another channel with an address and events of its own can be a second.
 *
 * Unauthenticated peers cost little: their announced lengths allocate nothing, TLS begins with their first bytes, and
 * a handshake that takes longer than REAL_NET_SHAKE_MS, or is the oldest of too many, is ended silently.
 *
 * An inbound connection is idle until its owner sends on it or pauses it, and again when the owner has closed it and the
 * kernel has all its bytes. Beyond real_net_idle_connections_max, a new connection ends the oldest idle one with RP_ERR_RESET. A
 * listener keeps one file descriptor in reserve, so it accepts even when the process has no other left. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_NET_H
#define REPLISIM_PROTOCOL_UV_PORTS_NET_H

#include <uv.h>

#include "protocol/ports.h"
#include "protocol/uv/ports/tls.h"

#define REAL_NET_IDLE_MAX       4096u
#define REAL_NET_SHAKE_MS       10000u
#define REAL_NET_SHAKE_MAX      512u    /* inbound handshakes at a time */
#define REAL_NET_SEND_BYTES_MAX 262144u /* unsent bytes that `send` may queue per connection */
/* A closed connection that is still sending its last bytes is reset when its peer acknowledges nothing for this long.
 * If there are more than REAL_NET_LINGER_MAX such connections, the oldest is reset. */
#define REAL_NET_LINGER_MS  10000u
#define REAL_NET_LINGER_MAX 1024u
/* An open connection on which nothing comes for REAL_NET_IDLE_S is probed. It ends with RP_ERR_RESET when the peer's
 * system answers none of the probes, as after a power loss or behind a cut link. A peer that is only slow answers. */
#define REAL_NET_IDLE_S      5
#define REAL_NET_PROBE_S     3
#define REAL_NET_PROBE_COUNT 3

struct real_net;

struct real_net_spec {
    struct rp_view
        listen_address; /* "host:port", copied; port 0: any; empty: there is no listener */
    const struct real_tls_context *tls; /* borrowed; NULL for plain TCP */
    struct rp_log_port log; /* for causes that no error code conveys; `write` may be NULL */
};

/* The host must ignore SIGPIPE, allow some ten thousand open files, and never fork. Errors: RP_ERR_NOMEM,
 * RP_ERR_INVALID (the address). */
RP_MUST_USE int real_net_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                             const struct real_net_spec *spec, struct real_net **net_out);
/* Sets the handlers for connection events, which are copied. Call this before the port is used. */
void real_net_set_event_handlers(struct real_net *net, const struct rp_net_events *events);
/* Requires the certificates of dialled peers to be for `host`, which is borrowed, instead of for the dialled host. */
void real_net_set_tls_host(struct real_net *net, const char *host);
/* The port is valid until the loop runs again after real_net_close. */
struct rp_net_port real_net_port(struct real_net *net);
/* Sends a copy of a few bytes. Returns false unless the port takes all of them. */
bool real_net_send_copy(const struct rp_alloc *alloc, const struct rp_net_port *port, rp_conn conn,
                        struct rp_view bytes);
/* Returns the TCP port of the listening socket, or 0 if there is none. */
unsigned real_net_listen_port(const struct real_net *net);
/* Returns REAL_NET_IDLE_MAX, or about an eighth of the limit on open files if that is less. */
size_t real_net_idle_connections_max(const struct real_net *net);
/* Ends all connections that the node did not close itself; those that it did have two seconds to deliver. No event
 * is delivered afterwards. `net` is freed later, by the event loop. */
void real_net_close(struct real_net *net);

#endif
