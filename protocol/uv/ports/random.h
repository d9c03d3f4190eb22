/* The randomness port of a real process: OpenSSL's generator, for every purpose. */
#ifndef REPLISIM_PROTOCOL_UV_PORTS_RANDOM_H
#define REPLISIM_PROTOCOL_UV_PORTS_RANDOM_H

#include "protocol/ports.h"

/* The port has no state. When OpenSSL has no random bytes the process ends with a message: a node with nonces that can be
 * guessed would be worse than none. */
struct rp_random_port real_random_port(void);

/* A pool of random bytes. OpenSSL takes as long for eight bytes as for a few hundred. */
struct real_random_pool {
    uint8_t bytes[1024];
    size_t left_bytes; /* the number of unused bytes at the pool's front; initially 0 */
};
/* Returns a faster port for frequent draws. `pool` serves one thread, in a process that does not fork. */
struct rp_random_port real_random_pooled_port(struct real_random_pool *pool);

#endif
