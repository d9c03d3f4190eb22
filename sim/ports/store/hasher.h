/* The hash port of simulated nodes. It always returns the SHA-256 of its input, but rarely has to compute it.
 *
 * A hash watches which chunks it is given. While they form a prefix of one generated file body (body.h), it reads no
 * bytes: body.h computes the digest once per body and length. At the first chunk that does not continue that prefix (a
 * gap, a repetition, corruption, another body), it hashes the real bytes from the start. The input's length is reported
 * to the pod, which charges virtual time for it. */
#ifndef REPLISIM_SIM_STORE_HASHER_H
#define REPLISIM_SIM_STORE_HASHER_H

#include "sim/ports/store/body.h"

/* The caller owns this struct, which must outlive all hashes. */
struct sim_hasher {
    struct sim_bodies *bodies; /* borrowed */
    void *context;
    /* Called from within rp_hash_update with the number of bytes hashed; may be NULL. */
    void (*hashed)(void *context, size_t length_bytes);
    /* Called when one file's bytes continue another's with the same prefix (body.h), which the digest cannot reveal.
     * May be NULL. */
    void (*mixed)(void *context);
};

struct rp_hash_port sim_hasher_port(struct sim_hasher *hasher);

#endif
