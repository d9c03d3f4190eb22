/* The peer under test: where it is, and connections to it.
 *
 * The suite sends wrong requests on purpose, so it may only reach a peer of whoever runs it. A name is resolved once;
 * the addresses that it gave are judged, and no others are dialled. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_SOCKETS_PEER_H
#define REPLISIM_SIM_LIVE_CONFORM_SOCKETS_PEER_H

#include <netdb.h>

#include "sim/live/conform/conform.h"

/* As getaddrinfo, whose result freeaddrinfo takes. */
typedef int (*cli_resolve)(const char *host, const char *port, const struct addrinfo *hints,
                           struct addrinfo **list_out);

struct cli_peer {
    struct addrinfo *addresses; /* owned */
};

enum cli_found { CLI_PEER_FOUND, CLI_PEER_UNKNOWN, CLI_PEER_FOREIGN };

/* "127.0.0.1:9100", "localhost:9100", "[::1]:9100". Dials nothing. FOREIGN: one of its addresses is not of this
 * machine's loopback, and the caller did not say that the peer is theirs. `note_out` says why none was found. */
enum cli_found cli_peer_find(const char *address, bool is_own, cli_resolve resolve,
                             struct cli_peer *peer_out, char note_out[CONFORM_NOTE_BYTES]);
void cli_peer_clear(struct cli_peer *peer);

#define CLI_PEER_ADDRESS_BYTES 80
/* To which of the addresses a connection of the port leads: "127.0.0.1:9100". False: errno says why. */
bool cli_peer_reached(int connection, char address_out[CLI_PEER_ADDRESS_BYTES]);

/* What the suite asks of the world. The peer is borrowed. */
struct conform_port cli_peer_port(struct cli_peer *peer);
/* Does the peer answer the first message of a TLS handshake with a TLS record? */
bool cli_peer_speaks_tls(struct cli_peer *peer, const struct rp_alloc *alloc);

#endif
