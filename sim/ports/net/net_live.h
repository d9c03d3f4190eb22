/* The calls with which the proxy of a live run attaches real TCP sockets to the network.
 *
 * Real processes send consensus messages over connections to a second port of their endpoint. These streams are spared
 * the faults that datagrams do not have either: refuse, blackhole, late, reset and corrupt. */
#ifndef REPLISIM_SIM_NET_NET_LIVE_H
#define REPLISIM_SIM_NET_NET_LIVE_H

#include "sim/ports/net/net.h"

#define SIM_NET_CONSENSUS_PORT "9200"

void sim_endpoint_set_listening(struct sim_endpoint *endpoint, bool is_consensus,
                                bool is_listening);

/* Predicts the outcome of dialing the address now. The result is SIM_NET_ANSWERS unless the dials of all these sites
 * would be refused, or all would get no answer. The address's own site is ignored. */
enum sim_net_inbound sim_net_predict_dial(struct sim_net *net, const sim_site *sources,
                                          size_t source_count, struct rp_view address);

/* The following functions need the handle of an open connection. */

bool sim_endpoint_is_consensus(const struct sim_endpoint *endpoint, rp_conn handle);
/* Returns true if the packets of this side reach nobody now, because of a partition, a firewall or a lost host. */
bool sim_endpoint_is_unanswered(const struct sim_endpoint *endpoint, rp_conn handle);
/* Completes a dial without waiting for its round trip, and without the event `connected`. Returns false if the dial is
 * refused or gets no answer. */
bool sim_endpoint_finish_dial(struct sim_endpoint *endpoint, rp_conn handle);
/* Ends the outgoing stream. Bytes can still be received. */
void sim_endpoint_shutdown(struct sim_endpoint *endpoint, rp_conn handle);
/* Closes the connection with a reset that follows the bytes on the wire, and that a partition delays like them. This
 * function can replace `abort` in the endpoint's port. */
void sim_endpoint_reset(void *endpoint, rp_conn handle);

#endif
