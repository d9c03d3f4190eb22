/* Makes chunks from bytes that come from neither a store nor a connection. */
#ifndef REPLISIM_TESTS_LIB_CHUNK_OF_H
#define REPLISIM_TESTS_LIB_CHUNK_OF_H

#include "protocol/base/chunk.h"

static inline struct rp_chunk wrap_bytes_as_chunk(struct rp_block *block, struct rp_view bytes)
{
    *block = (struct rp_block){NULL, 1, bytes.bytes, bytes.length_bytes};
    return rp_chunk_of(block);
}

/* Wraps a view in a chunk, for a call that does not keep it. */
#define CHUNK_OF(view) wrap_bytes_as_chunk(&(struct rp_block){0}, (view))

#endif
