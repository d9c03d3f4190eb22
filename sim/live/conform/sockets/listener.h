/* The suite's listener on a socket of this process: a server for the node under test to fetch from.
 *
 * The listener joins the node's cluster and never casts a vote. So it joins only where it gets no vote, or where the
 * other voters keep a majority without it, and it sends a leave notice however the run ends. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_SOCKETS_LISTENER_H
#define REPLISIM_SIM_LIVE_CONFORM_SOCKETS_LISTENER_H

#include "sim/live/conform/listen.h"
#include "sim/live/conform/sockets/peer.h"

struct conform_listen_options {
    const char *own_address; /* where the suite listens and the node dials it; port 0 selects any */
    const struct conform_peer *peer; /* the node, with the TLS settings for both directions */
    const char *peer_address;        /* the numeric address of the node */
    const char *peer_name;           /* the address as the user gave it */
    const char *voters;              /* the value of --voters; NULL if not given */
    bool is_own; /* the user owns the nodes, so non-loopback addresses are allowed */
    /* Prints errors and notices as they occur, because leaving the cluster may delay the return by seconds. */
    bool (*on_message)(const char *format, ...) __attribute__((format(printf, 1, 2)));
};

/* Listens, checks that a join is safe, and calls `test`, which joins. Then deletes the test files and leaves the
 * cluster. A signal cancels the listener. The release must accept forwarded commands.
 *
 * Errors: those of `test`; RP_ERR_NOMEM; RP_ERR_IO (after printing an error: it cannot listen, must not join, or the
 * node is not the leader). */
RP_MUST_USE int conform_listen_on_socket(const struct conform_spec *spec,
                                         const struct conform_listen_options *options,
                                         int (*test)(struct listener *listener, void *context),
                                         void *context);

#endif
