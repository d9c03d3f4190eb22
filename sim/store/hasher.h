/* The hash port of simulated nodes. It always returns the SHA-256 of its input, but rarely has to compute it.
 *
 * A hash tracks its chunks. While they are one body from its beginning and in order, it
 * needs no bytes: the digest is that of (body, length), which body.h computes once. At the first
 * chunk that is anything else (a gap, a repetition, damage, another body) it hashes the real bytes
 * from the start. The input's length is reported to the pod, which charges time for it. */
#ifndef REPLISIM_SIM_STORE_HASHER_H
#define REPLISIM_SIM_STORE_HASHER_H

#include "sim/store/body.h"

/* The caller owns this struct, which must outlive all hashes. */
struct sim_hasher {
    struct sim_bodies *bodies; /* borrowed */
    void *context;
    /* Reports each hashed length synchronously, from rp_hash_update; may be NULL. */
    void (*hashed)(void *context, size_t length_bytes);
};

struct rp_hash_port sim_hasher_port(struct sim_hasher *hasher);

#endif
