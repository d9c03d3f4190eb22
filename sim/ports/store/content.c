#include "sim/base/memory.h"
#include "sim/ports/store/body.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "sim/ports/store/hasher.h"
#include "sim/ports/store/joined.h"
#include "sim/ports/store/lazy.h"

static const struct rp_alloc *alloc_of(const struct sim_content *content)
{
    return sim_bodies_alloc(content->bodies);
}

static struct sim_extent *extents_of(struct sim_content *content)
{
    return content->extents == NULL ? &content->one : content->extents;
}

static const struct sim_extent *extents_seen(const struct sim_content *content)
{
    return content->extents == NULL ? &content->one : content->extents;
}

void sim_content_init(struct sim_content *content, struct sim_bodies *bodies)
{
    *content = (struct sim_content){.bodies = bodies, .extent_max = 1};
}

void sim_content_clear(struct sim_content *content)
{
    sim_content_truncate(content, 0);
    rp_release(alloc_of(content), content->extents);
    sim_content_init(content, content->bodies);
}

void sim_content_set_body(struct sim_content *content, sim_body_key key, uint64_t length_bytes)
{
    sim_content_clear(content);
    if (length_bytes > 0) {
        content->one.key = key;
        content->one.length_bytes = length_bytes;
        content->extent_count = 1;
    }
    content->length_bytes = length_bytes;
}

static int reserve(struct sim_content *content, uint32_t extra_count)
{
    uint32_t need = content->extent_count + extra_count;
    if (need <= content->extent_max) {
        return 0;
    }
    uint32_t extent_max = content->extent_max < 4 ? 4 : content->extent_max * 2;
    extent_max = extent_max < need ? need : extent_max;
    struct sim_extent *extents =
        rp_resize(alloc_of(content), content->extents, (size_t)extent_max * sizeof *extents);
    if (extents == NULL) {
        return RP_ERR_NOMEM;
    }
    if (content->extents == NULL) {
        extents[0] = content->one;
    }
    content->extents = extents;
    content->extent_max = extent_max;
    return 0;
}

int sim_content_copy(const struct sim_content *source, struct sim_content *target)
{
    RP_ASSERT(target->extent_count == 0);
    int error = reserve(target, source->extent_count);
    if (error != 0) {
        return error;
    }
    for (uint32_t index = 0; index < source->extent_count; index += 1) {
        extents_of(target)[index] = extents_seen(source)[index];
        rp_block_retain(extents_seen(source)[index].block);
    }
    target->extent_count = source->extent_count;
    target->length_bytes = source->length_bytes;
    return 0;
}

/* One extent goes on where the other ends. */
static bool follows(const struct sim_extent *last, const struct sim_extent *next)
{
    if (last->is_zero || next->is_zero) {
        return last->is_zero && next->is_zero;
    }
    if (last->block != NULL || next->block != NULL) {
        return last->block == next->block &&
               last->offset_bytes + last->length_bytes == next->offset_bytes;
    }
    return last->key == next->key &&
           sim_body_same_place(last->key, last->offset_bytes + last->length_bytes,
                               next->offset_bytes);
}

static int append_part(struct sim_content *content, struct rp_chunk chunk)
{
    struct sim_extent next = {.length_bytes = chunk.length_bytes};
    if (!sim_body_identify(chunk, &next.key, &next.offset_bytes)) {
        next.block = chunk.block;
        next.offset_bytes = chunk.offset_bytes;
    }
    struct sim_extent *extents = extents_of(content);
    if (content->extent_count > 0 && follows(&extents[content->extent_count - 1], &next)) {
        extents[content->extent_count - 1].length_bytes += chunk.length_bytes;
    } else {
        int error = reserve(content, 1);
        if (error != 0) {
            return error;
        }
        rp_block_retain(next.block);
        extents_of(content)[content->extent_count] = next;
        content->extent_count += 1;
    }
    content->length_bytes += chunk.length_bytes;
    return 0;
}

/* Part by part, so that no content keeps alive what the network has joined with these bytes. */
int sim_content_append(struct sim_content *content, struct rp_chunk chunk)
{
    int error = 0;
    while (error == 0 && chunk.length_bytes > 0) {
        error = append_part(content, sim_joined_take(&chunk));
    }
    return error;
}

void sim_content_truncate(struct sim_content *content, uint64_t length_bytes)
{
    while (content->length_bytes > length_bytes) {
        struct sim_extent *last = &extents_of(content)[content->extent_count - 1];
        uint64_t beyond = content->length_bytes - length_bytes;
        if (beyond < last->length_bytes) {
            last->length_bytes -= beyond;
            content->length_bytes = length_bytes;
            return;
        }
        content->length_bytes -= last->length_bytes;
        rp_block_release(last->block);
        content->extent_count -= 1;
    }
}

/* The extent that holds the byte, and where in it; the count at the end. */
static uint32_t find(const struct sim_content *content, uint64_t offset_bytes, uint64_t *within_out)
{
    const struct sim_extent *extents = extents_seen(content);
    uint32_t index = 0;
    while (index < content->extent_count && offset_bytes >= extents[index].length_bytes) {
        offset_bytes -= extents[index].length_bytes;
        index += 1;
    }
    *within_out = offset_bytes;
    return index;
}

/* A part of an extent that has a block; takes no reference. */
static struct rp_chunk part_of(const struct sim_extent *extent, uint64_t within,
                               size_t length_bytes)
{
    return (struct rp_chunk){extent->block, (size_t)(extent->offset_bytes + within), length_bytes};
}

static int extent_chunk(const struct sim_content *content, const struct sim_extent *extent,
                        uint64_t within, size_t length_bytes, struct rp_chunk *chunk_out)
{
    if (extent->is_zero) {
        uint8_t *bytes;
        size_t part = length_bytes < SIM_BODY_PIECE_BYTES ? length_bytes : SIM_BODY_PIECE_BYTES;
        int error = rp_block_new(alloc_of(content), part, &chunk_out->block, &bytes);
        if (error == 0) {
            memset(bytes, 0, part);
            *chunk_out = rp_chunk_of(chunk_out->block);
        }
        return error;
    }
    if (extent->block != NULL) {
        *chunk_out = part_of(extent, within, length_bytes);
        rp_block_retain(extent->block);
        return 0;
    }
    return sim_body_chunk(content->bodies, extent->key, extent->offset_bytes + within, length_bytes,
                          chunk_out);
}

int sim_content_read(const struct sim_content *content, uint64_t offset_bytes, size_t length_bytes,
                     struct rp_chunk *chunk_out)
{
    uint64_t within;
    uint32_t index = find(content, offset_bytes, &within);
    memset(chunk_out, 0, sizeof *chunk_out);
    if (index == content->extent_count || length_bytes == 0) {
        return 0;
    }
    const struct sim_extent *extent = &extents_seen(content)[index];
    uint64_t rest = extent->length_bytes - within;
    size_t part = rest < length_bytes ? (size_t)rest : length_bytes;
    return extent_chunk(content, extent, within, part, chunk_out);
}

static void extent_fill(const struct sim_content *content, const struct sim_extent *extent,
                        uint64_t within, uint8_t *bytes, size_t length_bytes)
{
    if (extent->is_zero) {
        memset(bytes, 0, length_bytes);
    } else if (extent->block != NULL) {
        sim_chunk_copy(part_of(extent, within, length_bytes), bytes);
    } else {
        sim_body_fill(content->bodies, extent->key, extent->offset_bytes + within, bytes,
                      length_bytes);
    }
}

static int join(const struct sim_content *content, uint64_t offset_bytes, size_t length_bytes,
                struct rp_chunk *chunk_out)
{
    struct rp_block *block = NULL;
    int error = sim_joined_new(alloc_of(content), &block);
    while (error == 0 && block->length_bytes < length_bytes) {
        struct rp_chunk part;
        error = sim_content_read(content, offset_bytes + block->length_bytes,
                                 length_bytes - block->length_bytes, &part);
        if (error == 0) {
            error = sim_joined_add(block, part);
            rp_block_release(part.block);
        }
    }
    if (error != 0) {
        rp_block_release(block);
        return error;
    }
    *chunk_out = rp_chunk_of(block);
    return 0;
}

int sim_content_read_joined(const struct sim_content *content, uint64_t offset_bytes,
                            size_t length_bytes, struct rp_chunk *chunk_out)
{
    uint64_t rest = content->length_bytes > offset_bytes ? content->length_bytes - offset_bytes : 0;
    size_t wanted = rest < length_bytes ? (size_t)rest : length_bytes;
    int error = sim_content_read(content, offset_bytes, wanted, chunk_out);
    if (error != 0 || chunk_out->length_bytes == wanted) {
        return error;
    }
    rp_block_release(chunk_out->block);
    *chunk_out = (struct rp_chunk){0};
    return join(content, offset_bytes, wanted, chunk_out);
}

uint64_t sim_content_generated_run(const struct sim_content *content, uint64_t offset_bytes)
{
    uint64_t within;
    uint32_t index = find(content, offset_bytes, &within);
    if (index == content->extent_count) {
        return 0;
    }
    const struct sim_extent *extent = &extents_seen(content)[index];
    bool is_generated =
        !extent->is_zero && extent->block == NULL && !sim_body_is_literal(extent->key);
    return is_generated ? extent->length_bytes - within : 0;
}

int sim_content_read_passed(const struct sim_content *content, uint64_t offset_bytes,
                            size_t length_bytes, struct rp_chunk *chunk_out)
{
    RP_ASSERT(length_bytes > 0 && length_bytes <= sim_content_generated_run(content, offset_bytes));
    uint64_t within;
    const struct sim_extent *extent = &extents_seen(content)[find(content, offset_bytes, &within)];
    return sim_body_piece(content->bodies, extent->key, extent->offset_bytes + within, length_bytes,
                          SIM_PIECE_PASSED, chunk_out);
}

/* ---- Truth ------------------------------------------------------------------------------------- */

static bool bytes_are(const struct sim_content *content, const struct sim_extent *extent,
                      sim_body_key key, uint64_t offset_bytes)
{
    uint8_t expected[4096];
    uint8_t found[4096];
    for (uint64_t within = 0; within < extent->length_bytes;) {
        /* Two bodies nearly always differ in their first word. */
        const size_t part_max = within == 0 ? sizeof(uint64_t) : sizeof expected;
        uint64_t rest = extent->length_bytes - within;
        size_t part = rest < part_max ? (size_t)rest : part_max;
        sim_body_fill(content->bodies, key, offset_bytes + within, expected, part);
        extent_fill(content, extent, within, found, part);
        if (memcmp(expected, found, part) != 0) {
            return false;
        }
        within += part;
    }
    return true;
}

static bool extent_is(const struct sim_content *content, const struct sim_extent *extent,
                      sim_body_key key, uint64_t offset_bytes)
{
    const bool is_body = extent->block == NULL && !extent->is_zero;
    if (is_body && sim_bodies_share_prefix(content->bodies, extent->key, key)) {
        return false;
    }
    bool is_same = is_body && extent->key == key &&
                   sim_body_same_place(key, extent->offset_bytes, offset_bytes);
    return is_same || bytes_are(content, extent, key, offset_bytes);
}

bool sim_content_goes_on_as(const struct sim_content *content, sim_body_key key,
                            uint64_t from_bytes)
{
    const struct sim_extent *extents = extents_seen(content);
    uint64_t offset_bytes = 0;
    for (uint32_t index = 0; index < content->extent_count; index += 1) {
        const struct sim_extent *extent = &extents[index];
        bool is_before = offset_bytes + extent->length_bytes <= from_bytes;
        if (!is_before && !extent_is(content, extent, key, offset_bytes)) {
            return false;
        }
        offset_bytes += extent->length_bytes;
    }
    return true;
}

bool sim_content_is(const struct sim_content *content, sim_body_key key, uint64_t length_bytes)
{
    return content->length_bytes == length_bytes && sim_content_goes_on_as(content, key, 0);
}

/* ---- Damage ------------------------------------------------------------------------------------ */

/* Cuts so that an extent begins at the offset; gives its index. Room was reserved. */
static uint32_t cut(struct sim_content *content, uint64_t offset_bytes)
{
    uint64_t within;
    uint32_t index = find(content, offset_bytes, &within);
    if (within == 0) {
        return index;
    }
    struct sim_extent *extents = extents_of(content);
    memmove(&extents[index + 1], &extents[index],
            (content->extent_count - index) * sizeof *extents);
    rp_block_retain(extents[index].block);
    extents[index].length_bytes = within;
    extents[index + 1].length_bytes -= within;
    extents[index + 1].offset_bytes += within;
    content->extent_count += 1;
    return index + 1;
}

/* The extents of [offset, offset + length) become the one given, which takes its reference along. */
static void overlay(struct sim_content *content, uint64_t offset_bytes,
                    const struct sim_extent *extent)
{
    uint32_t first = cut(content, offset_bytes);
    uint32_t end = cut(content, offset_bytes + extent->length_bytes);
    struct sim_extent *extents = extents_of(content);
    for (uint32_t index = first; index < end; index += 1) {
        rp_block_release(extents[index].block);
    }
    extents[first] = *extent;
    memmove(&extents[first + 1], &extents[end], (content->extent_count - end) * sizeof *extents);
    content->extent_count -= end - first - 1;
}

void sim_content_flip(struct sim_content *content, uint64_t offset_bytes, uint8_t mask)
{
    RP_ASSERT(offset_bytes < content->length_bytes);
    struct sim_extent extent = {0};
    uint8_t *bytes;
    sim_must_succeed(reserve(content, 2));
    sim_must_succeed(rp_block_new(alloc_of(content), 1, &extent.block, &bytes));
    uint64_t within;
    uint32_t index = find(content, offset_bytes, &within);
    extent_fill(content, &extents_seen(content)[index], within, bytes, 1);
    bytes[0] ^= mask;
    extent.length_bytes = 1;
    overlay(content, offset_bytes, &extent);
}

void sim_content_zero(struct sim_content *content, uint64_t offset_bytes, uint64_t length_bytes)
{
    RP_ASSERT(offset_bytes <= content->length_bytes &&
              length_bytes <= content->length_bytes - offset_bytes);
    if (length_bytes > 0) {
        sim_must_succeed(reserve(content, 2));
        overlay(content, offset_bytes,
                &(struct sim_extent){.length_bytes = length_bytes, .is_zero = true});
    }
}

static void reverse(struct sim_extent *extents, uint32_t first, uint32_t end)
{
    while (first + 1 < end) {
        end -= 1;
        struct sim_extent extent = extents[first];
        extents[first] = extents[end];
        extents[end] = extent;
        first += 1;
    }
}

/* A B C becomes C B A: the whole turned round, then each part turned back. */
void sim_content_swap(struct sim_content *content, uint64_t first_bytes, uint64_t second_bytes,
                      uint64_t length_bytes)
{
    RP_ASSERT(first_bytes + length_bytes <= second_bytes &&
              second_bytes + length_bytes <= content->length_bytes);
    sim_must_succeed(reserve(content, 4));
    uint32_t a = cut(content, first_bytes);
    uint32_t b = cut(content, first_bytes + length_bytes);
    uint32_t c = cut(content, second_bytes);
    uint32_t end = cut(content, second_bytes + length_bytes);
    struct sim_extent *extents = extents_of(content);
    reverse(extents, a, end);
    reverse(extents, a, a + (end - c));
    reverse(extents, a + (end - c), end - (b - a));
    reverse(extents, end - (b - a), end);
}

/* ---- Hash ------------------------------------------------------------------------------------- */

void sim_content_sha256(const struct sim_content *content, char hex_out[64])
{
    struct sim_hasher hasher = {.bodies = content->bodies};
    struct rp_hash *hash = NULL;
    sim_must_succeed(sim_hasher_port(&hasher).open(&hasher, &hash));
    rp_hash_begin(hash);
    for (uint64_t offset_bytes = 0;
         offset_bytes < content->length_bytes && !sim_bodies_are_abandoned(content->bodies);) {
        struct rp_chunk chunk;
        sim_must_succeed(
            sim_content_read(content, offset_bytes, (size_t)SIM_BODY_PIECE_BYTES, &chunk));
        RP_ASSERT(chunk.length_bytes > 0);
        rp_hash_update(hash, chunk);
        offset_bytes += chunk.length_bytes;
        rp_block_release(chunk.block);
    }
    rp_hash_finish(hash, hex_out);
    rp_hash_close(hash);
}
