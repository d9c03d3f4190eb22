/* The hash port (ports.h): incremental SHA-256 with OpenSSL. Real processes use it, and the simulator wraps it. */
#ifndef REPLISIM_PROTOCOL_WIRE_HASHER_H
#define REPLISIM_PROTOCOL_WIRE_HASHER_H

#include "protocol/ports.h"

struct rp_hasher;

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_hasher_new(const struct rp_alloc *alloc, struct rp_hasher **hasher_out);
void rp_hasher_free(struct rp_hasher *hasher); /* close all hashes first; NULL is allowed */
struct rp_hash_port rp_hasher_port(struct rp_hasher *hasher);

#endif
