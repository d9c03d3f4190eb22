#include "sim/ports/store/joined.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/ports/store/lazy.h"

struct joined_part {
    size_t offset_bytes;   /* within the joined block */
    struct rp_chunk chunk; /* owned reference; not empty, and not joined itself */
};

struct joined_block {
    struct sim_lazy lazy;      /* must be the first member */
    struct joined_part *parts; /* owned */
    size_t part_count, part_max;
};

static void destroy_joined_block(const struct rp_block_kind *kind, void *block)
{
    (void)kind;
    struct joined_block *joined = block;
    for (size_t index = 0; index < joined->part_count; index += 1) {
        rp_block_release(joined->parts[index].chunk.block);
    }
    rp_release(joined->lazy.alloc, joined->parts);
    sim_lazy_free(&joined->lazy);
}

static const struct rp_block_kind JOINED_BLOCK = {"joined", destroy_joined_block, sim_lazy_make};

/* Returns the bytes from the offset to the end of its part, but at most `length_bytes`. */
static struct rp_chunk part_slice_at_offset(const struct joined_block *joined, size_t offset_bytes,
                                            size_t length_bytes)
{
    size_t low = 0;
    size_t high = joined->part_count;
    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;
        if (joined->parts[middle].offset_bytes <= offset_bytes) {
            low = middle;
        } else {
            high = middle;
        }
    }
    const struct joined_part *part = &joined->parts[low];
    size_t within = offset_bytes - part->offset_bytes;
    size_t rest = part->chunk.length_bytes - within;
    return rp_chunk_slice(part->chunk, within, rest < length_bytes ? rest : length_bytes);
}

static void copy_joined_bytes(const struct sim_lazy *lazy, size_t offset_bytes, uint8_t *bytes,
                              size_t length_bytes)
{
    for (size_t at = 0; at < length_bytes;) {
        struct rp_chunk part = part_slice_at_offset((const struct joined_block *)lazy,
                                                    offset_bytes + at, length_bytes - at);
        sim_chunk_copy(part, bytes + at);
        at += part.length_bytes;
    }
}

int sim_joined_new(const struct rp_alloc *alloc, struct rp_block **block_out)
{
    struct joined_block *joined = rp_allocate(alloc, sizeof *joined);
    if (joined == NULL) {
        return RP_ERR_NOMEM;
    }
    *joined = (struct joined_block){
        .lazy = {.block = {&JOINED_BLOCK, 1, NULL, 0}, .alloc = alloc, .fill = copy_joined_bytes}};
    *block_out = &joined->lazy.block;
    return 0;
}

static int add_part(struct joined_block *joined, struct rp_chunk chunk)
{
    if (joined->part_count == joined->part_max) {
        size_t part_max = joined->part_max == 0 ? 2 : joined->part_max * 2;
        struct joined_part *parts =
            rp_resize(joined->lazy.alloc, joined->parts, part_max * sizeof *parts);
        if (parts == NULL) {
            return RP_ERR_NOMEM;
        }
        joined->parts = parts;
        joined->part_max = part_max;
    }
    rp_block_retain(chunk.block);
    joined->parts[joined->part_count] =
        (struct joined_part){joined->lazy.block.length_bytes, chunk};
    joined->part_count += 1;
    joined->lazy.block.length_bytes += chunk.length_bytes;
    return 0;
}

int sim_joined_add(struct rp_block *block, struct rp_chunk chunk)
{
    struct joined_block *joined = (struct joined_block *)block;
    RP_ASSERT(block->kind == &JOINED_BLOCK);
    RP_ASSERT(block->reference_count == 1 && joined->lazy.room == NULL);
    int error = 0;
    while (error == 0 && chunk.length_bytes > 0) {
        error = add_part(joined, sim_joined_take(&chunk));
    }
    return error;
}

struct rp_chunk sim_joined_take(struct rp_chunk *rest)
{
    RP_ASSERT(rest->length_bytes > 0);
    struct rp_chunk part = *rest;
    if (rest->block->kind == &JOINED_BLOCK) {
        part = part_slice_at_offset((const struct joined_block *)rest->block, rest->offset_bytes,
                                    rest->length_bytes);
    }
    *rest = rp_chunk_slice(*rest, part.length_bytes, rest->length_bytes - part.length_bytes);
    return part;
}
