/* The address of the node under test, and connections to it.
 *
 * The suite sends invalid requests on purpose, so it may only reach a node that its user owns. A name is resolved
 * once. The resulting addresses are checked, and no others are dialled. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_SOCKETS_PEER_H
#define REPLISIM_SIM_LIVE_CONFORM_SOCKETS_PEER_H

#include <netdb.h>

#include "protocol/uv/ports/address.h"
#include "protocol/uv/ports/tls.h"
#include "sim/base/memory.h"
#include "sim/live/conform/conform.h"

/* Has the contract of getaddrinfo; the result is released with freeaddrinfo. */
typedef int (*conform_resolver)(const char *host, const char *port, const struct addrinfo *hints,
                                struct addrinfo **list_out);

struct conform_peer {
    struct addrinfo *addresses; /* owned */
    char host[REAL_HOST_BYTES]; /* the peer's certificate must be for this host */
    const struct real_tls_context
        *tls;              /* borrowed; the caller sets it after resolving, or leaves it NULL */
    char tls_failure[128]; /* why TLS last failed, or "" */
    SIM_ARRAY(struct real_tls *) sessions; /* owned; indexed by the socket */
};

enum conform_peer_result { CONFORM_PEER_FOUND, CONFORM_PEER_UNKNOWN, CONFORM_PEER_FOREIGN };

/* Resolves an address such as "localhost:9100" or "[::1]:9100", without dialling it. The result is FOREIGN if any
 * address is not loopback and `is_own` is false. `note_out` explains each result but FOUND. */
enum conform_peer_result conform_peer_resolve(const char *address, bool is_own,
                                              conform_resolver resolve,
                                              struct conform_peer *peer_out,
                                              char note_out[CONFORM_NOTE_BYTES]);
void conform_peer_clear(struct conform_peer *peer);

#define CONFORM_PEER_ADDRESS_BYTES 80
/* Writes the numeric remote address of a connection. Returns false with errno set. */
bool conform_peer_connected_address(int connection, char address_out[CONFORM_PEER_ADDRESS_BYTES]);

/* Returns the network, clock and randomness that the suite uses. A connection is its socket, also with TLS.
 * The peer is borrowed. */
struct conform_port conform_peer_io_interface(struct conform_peer *peer);
/* Returns true if the peer answers a TLS ClientHello with a TLS record. */
bool conform_peer_speaks_tls(struct conform_peer *peer);

#endif
