/* The address of the node under test, and connections to it.
 *
 * `conform` and the fuzzer send invalid requests, so they may only reach a node that their user owns.
 * A name is resolved once. The resulting addresses are checked, and no others are dialled. */
#ifndef REPLISIM_SIM_PEER_SOCKETS_H
#define REPLISIM_SIM_PEER_SOCKETS_H

#include <netdb.h>

#include "protocol/uv/ports/address.h"
#include "protocol/uv/ports/tls.h"
#include "sim/base/memory.h"
#include "sim/tools/peer/host.h"

/* Has the contract of getaddrinfo; the result is released with freeaddrinfo. */
typedef int (*peer_resolver)(const char *host, const char *port, const struct addrinfo *hints,
                             struct addrinfo **list_out);

struct peer_target {
    struct addrinfo *addresses;            /* owned */
    char host[REAL_HOST_BYTES];            /* the peer's certificate must be for this host */
    const struct real_tls_context *tls;    /* borrowed; the caller may set it after resolving */
    char tls_failure[128];                 /* why TLS last failed, or "" */
    SIM_ARRAY(struct real_tls *) sessions; /* owned; indexed by the socket */
};

/* Resolves an address such as "localhost:9100" or "[::1]:9100", without dialling it. Returns NULL, or why it is
 * refused. Unless `is_own` is set, all its addresses must be loopback addresses. */
const char *peer_resolve(const char *address, bool is_own, peer_resolver resolve,
                         struct peer_target *peer_out);
void peer_target_clear(struct peer_target *peer);

#define PEER_ADDRESS_BYTES 80
/* Writes the numeric remote address of a connection. Returns false with errno set. */
bool peer_connected_address(int connection, char address_out[PEER_ADDRESS_BYTES]);

/* Returns the network, clock and randomness. A connection is its socket, also with TLS. The peer is borrowed. */
struct peer_port peer_target_port(struct peer_target *peer);
/* Returns true if the peer answers a TLS ClientHello with a TLS record. */
bool peer_speaks_tls(struct peer_target *peer);

#endif
