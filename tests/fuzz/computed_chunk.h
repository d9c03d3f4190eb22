/* The content of the fetch targets' files follows from the position, so a chunk of many GiB needs no memory. */
#ifndef REPLISIM_TESTS_FUZZ_COMPUTED_CHUNK_H
#define REPLISIM_TESTS_FUZZ_COMPUTED_CHUNK_H

#include "tests/fuzz/input.h"

#define GIB ((int64_t)1 << 30)

struct computed_block {
    struct rp_block block; /* must be the first member */
    const struct rp_alloc *alloc;
    uint8_t window[1024]; /* the bytes of the latest view */
};

/* The period does not divide 2^32, so a truncated offset has other content. */
static inline uint8_t content_at(uint64_t offset)
{
    return (uint8_t)(offset * 31 % 251);
}

static inline const uint8_t *compute_bytes(void *block, size_t offset_bytes, size_t length_bytes)
{
    struct computed_block *computed = block;
    RP_ASSERT(length_bytes <= sizeof computed->window);
    for (size_t i = 0; i < length_bytes; i++) {
        computed->window[i] = content_at(offset_bytes + i);
    }
    return computed->window;
}

static inline void destroy_computed_block(const struct rp_block_kind *kind, void *block)
{
    (void)kind;
    rp_release(((struct computed_block *)block)->alloc, block);
}

/* Returns a range of the content. The caller releases the chunk's block. */
static inline struct rp_chunk computed_chunk(struct fuzz_memory *memory, size_t offset_bytes,
                                             size_t length_bytes)
{
    static const struct rp_block_kind KIND = {"computed", destroy_computed_block, compute_bytes};
    struct computed_block *computed = rp_allocate(&memory->alloc, sizeof *computed);
    RP_ASSERT(computed != NULL);
    computed->block = (struct rp_block){&KIND, 1, NULL, offset_bytes + length_bytes};
    computed->alloc = &memory->alloc;
    return (struct rp_chunk){&computed->block, offset_bytes, length_bytes};
}

static inline bool is_computed(struct rp_chunk chunk)
{
    return chunk.length_bytes > 0 && chunk.block->bytes == NULL;
}

#endif
