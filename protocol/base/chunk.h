/* Immutable bytes that move by reference: from a store to a connection, from a connection to a hash
 * and a store. Nothing is copied on the way.
 *
 * A block is reference-counted memory whose bytes never change once shared. A chunk is a slice of a
 * block. Whoever keeps a chunk beyond the call that lent it takes a reference. Single-threaded.
 *
 * A block may make its bytes only when they are asked for, so rp_chunk_view is the one way to the
 * bytes of a chunk, and code that only passes a chunk on does not call it. */
#ifndef REPLISIM_PROTOCOL_BASE_CHUNK_H
#define REPLISIM_PROTOCOL_BASE_CHUNK_H

#include "protocol/base/panic.h"
#include "protocol/base/types.h"

/* Embed as the first member; `kind` tells one maker's blocks from another's (compare addresses). */
struct rp_block_kind {
    const char *name;
    void (*destroy)(struct rp_block_kind const *kind, void *block); /* last reference gone */
    /* For blocks without `bytes`: makes that range and gives its first byte. Cannot fail. */
    const uint8_t *(*make)(void *block, size_t offset_bytes, size_t length_bytes);
};

struct rp_block {
    const struct rp_block_kind *kind;
    uint32_t reference_count;
    const uint8_t *bytes; /* NULL for good in a block that makes them on demand */
    size_t length_bytes;
};

struct rp_chunk {
    struct rp_block *block; /* NULL only for an empty chunk */
    size_t offset_bytes;    /* within the block */
    size_t length_bytes;
};

struct rp_block *rp_block_retain(struct rp_block *block);
void rp_block_release(struct rp_block *block); /* NULL is fine */

/* A block of its own memory, `length_bytes` long, written by the caller through `bytes_out` before
 * it is shared. One reference, the caller's. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_block_new(const struct rp_alloc *alloc, size_t length_bytes,
                             struct rp_block **block_out, uint8_t **bytes_out);

/* Makes a block with a copy of the bytes. The caller owns its one reference. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int rp_block_copy(const struct rp_alloc *alloc, struct rp_view bytes,
                              struct rp_block **block_out);

/* The whole block; takes no reference. */
static inline struct rp_chunk rp_chunk_of(struct rp_block *block)
{
    return (struct rp_chunk){block, 0, block->length_bytes};
}

/* Part of a chunk; takes no reference. offset + length_bytes is within the chunk. */
static inline struct rp_chunk rp_chunk_slice(struct rp_chunk chunk, size_t offset,
                                             size_t length_bytes)
{
    RP_ASSERT(offset <= chunk.length_bytes && length_bytes <= chunk.length_bytes - offset);
    return (struct rp_chunk){chunk.block, chunk.offset_bytes + offset, length_bytes};
}

/* The bytes of the chunk, valid as long as its block. No byte beside them may be read. */
static inline struct rp_view rp_chunk_view(struct rp_chunk chunk)
{
    struct rp_block *block = chunk.block;
    if (chunk.length_bytes == 0) {
        return rp_view_make("", 0);
    }
    if (block->bytes != NULL) {
        return rp_view_make(block->bytes + chunk.offset_bytes, chunk.length_bytes);
    }
    return rp_view_make(block->kind->make(block, chunk.offset_bytes, chunk.length_bytes),
                        chunk.length_bytes);
}

#endif
