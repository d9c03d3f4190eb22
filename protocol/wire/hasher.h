/* The hash port (ports.h): incremental SHA-256 with OpenSSL. Real processes use it, and the simulator wraps it. */
#ifndef REPLISIM_PROTOCOL_WIRE_HASHER_H
#define REPLISIM_PROTOCOL_WIRE_HASHER_H

#include "protocol/ports.h"

struct rp_hasher;

/* Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_hasher_new(const struct rp_alloc *alloc, struct rp_hasher **hasher_out);
void rp_hasher_free(struct rp_hasher *hasher); /* close all hashes first; NULL is allowed */
struct rp_hash_port rp_hasher_port(struct rp_hasher *hasher);

/* An update that is computed in advance, on a private copy of a hash's state, so that any thread can do the work. The
 * hash adopts the result only if its next call is an update with the very same chunk; otherwise the result is dropped.
 * So the hash can be restarted or closed at any time, and its digest is always that of the bytes given to it. */
struct rp_hash_ahead;

/* Copies the state of an open hash of an rp_hasher. Returns NULL if memory is short. */
struct rp_hash_ahead *rp_hash_ahead_new(struct rp_hash *hash);
/* Hashes the chunk, once. Only this call may run on another thread. The caller keeps the chunk's block alive until it
 * submits or frees `ahead`. */
void rp_hash_ahead_run(struct rp_hash_ahead *ahead, struct rp_chunk chunk);
/* Passes the result and its ownership to the hash. The hasher must still exist. */
void rp_hash_ahead_submit(struct rp_hash_ahead *ahead);
void rp_hash_ahead_free(struct rp_hash_ahead *ahead); /* NULL is allowed */

#endif
