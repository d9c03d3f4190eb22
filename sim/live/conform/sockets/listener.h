/* The suite's listener on a socket of this process: a server for the node under test to fetch from.
 *
 * The listener joins the node's cluster and never casts a vote. So it joins only where it gets no vote, or where the
 * other voters keep a majority without it, and it sends a leave notice however the run ends. */
#ifndef REPLISIM_SIM_LIVE_CONFORM_SOCKETS_LISTENER_H
#define REPLISIM_SIM_LIVE_CONFORM_SOCKETS_LISTENER_H

#include "sim/cli/views/conform_report.h"

extern const struct conform_suite CLI_PULLER_SUITE;

struct cli_listen_options {
    const char *own_address;  /* where the suite listens and the node dials it; port 0: any */
    const char *peer_address; /* of the node, as it was reached */
    const char *voters;       /* the value of --voters; NULL: not given */
    bool is_own;              /* the voters may be on other hosts */
};

/* Errors: RP_ERR_NOMEM; RP_ERR_IO (after printing an error: it cannot listen, must not join, or the node is not the
 * leader); RP_ERR_NO_LEADER; RP_ERR_CANCELLED (by a signal); RP_ERR_UNSUPPORTED (the release takes no registrations
 * from others). */
RP_MUST_USE int cli_conform_listen(const struct conform_spec *spec,
                                   const struct cli_listen_options *options,
                                   struct conform_report *report);

#endif
