/* Hashes bytes that come from neither a store nor a connection. */
#ifndef REPLISIM_TESTS_LIB_HASH_VIEW_H
#define REPLISIM_TESTS_LIB_HASH_VIEW_H

#include "protocol/ports.h"
#include "tests/lib/chunk_of.h"

static inline void hash_view(struct rp_hash *hash, struct rp_view bytes)
{
    rp_hash_update(hash, CHUNK_OF(bytes));
}

#endif
