/* A blocking TCP client, for tools that talk to a real node. */
#ifndef REPLISIM_SIM_BASE_PROCESS_TCP_H
#define REPLISIM_SIM_BASE_PROCESS_TCP_H

#include <netdb.h>

#include "protocol/base/types.h"

/* Returns a socket that is connected to the first reachable address, or -1 with errno set by the last attempt.
 * `timeout_s` limits each attempt, and each later send or receive. `is_refused_out` may be NULL; it is set if any
 * address refused the connection. */
int sim_tcp_connect(const struct addrinfo *addresses, unsigned timeout_s, bool *is_refused_out);
/* Connects with small segments and a small window, so that the other side must wait when it sends over about 50 KiB.
 * The buffers of an ordinary loopback connection hold megabytes. */
int sim_tcp_connect_narrow(const struct addrinfo *addresses, unsigned timeout_s);

/* Sends all bytes. Returns false with errno set. */
bool sim_tcp_send(int connection, struct rp_view bytes);

#endif
