#include <signal.h>

#include "sim/engine/heap.h"
#include "sim/engine/rng.h"
#include "tests/lib/rounds.h"
#include "tests/lib/test.h"

#define BLOCK_COUNT 3000

struct filled_block {
    uint8_t *bytes;
    size_t size_bytes;
    uint8_t filling;
};

static bool is_block_intact(const struct filled_block *block, size_t size_bytes)
{
    size_t at = 0;
    while (at < size_bytes && block->bytes[at] == block->filling) {
        at += 1;
    }
    return at == size_bytes;
}

/* Draws a size. Many are tiny, many are near the boundary between small and large blocks, and a few
 * span several huge pages. */
static size_t draw_size(struct sim_rng *rng)
{
    static const struct sim_range RANGES[] = {{0, 64}, {0, 600}, {0, 5000}, {4060, 4110}};
    if (sim_rng_below(rng, 4000) == 0) {
        return 5u << 20;
    }
    return (size_t)sim_rng_range(rng, RANGES[sim_rng_below(rng, 4)]);
}

static void resize_and_refill_block(const struct rp_alloc *alloc, struct filled_block *block,
                                    struct sim_rng *rng)
{
    size_t size_bytes = draw_size(rng);
    block->bytes = rp_resize(alloc, block->bytes, size_bytes);
    ck_assert(
        block->bytes != NULL && (uintptr_t)block->bytes % alignof(max_align_t) == 0 &&
        is_block_intact(block, size_bytes < block->size_bytes ? size_bytes : block->size_bytes));
    block->size_bytes = size_bytes;
    block->filling = (uint8_t)sim_rng_next(rng);
    memset(block->bytes, block->filling, size_bytes);
}

/* Blocks are made, resized and released at random. Each is filled, so an overlap would show. */
TEST(blocks_are_aligned_apart_and_keep_their_bytes)
{
    static struct filled_block blocks[BLOCK_COUNT];
    struct sim_rng rng;
    struct sim_heap *heap = sim_heap_new();
    const struct rp_alloc *alloc = sim_heap_alloc(heap);
    sim_rng_init(&rng, 1, "heap", rp_view_text(""), 0);
    for (int round = 0; round < TEST_ROUNDS(20000, 2000); round += 1) {
        struct filled_block *block = &blocks[sim_rng_below(&rng, BLOCK_COUNT)];
        if (sim_rng_below(&rng, 3) > 0) {
            resize_and_refill_block(alloc, block, &rng);
            continue;
        }
        ck_assert(is_block_intact(block, block->size_bytes));
        rp_release(alloc, block->bytes);
        *block = (struct filled_block){0};
    }
    for (size_t index = 0; index < BLOCK_COUNT; index += 1) {
        ck_assert(is_block_intact(&blocks[index], blocks[index].size_bytes));
        rp_release(alloc, blocks[index].bytes);
    }
    sim_heap_free(heap);
}

#ifndef IS_SANITIZED /* the sanitizers hold released blocks back, and stop at absurd sizes */

/* A released block serves the next request of its size, so a long run does not grow. */
TEST(released_block_is_used_again)
{
    struct sim_heap *heap = sim_heap_new();
    const struct rp_alloc *alloc = sim_heap_alloc(heap);
    void *first = rp_allocate(alloc, 100);
    rp_release(alloc, first);
    ck_assert_ptr_eq(rp_allocate(alloc, 100), first);
    rp_release(alloc, first);
    sim_heap_free(heap);
}

/* A size that overflows when the block's header is added is refused, and the block stays valid. */
TEST(absurd_size_is_refused)
{
    struct sim_heap *heap = sim_heap_new();
    const struct rp_alloc *alloc = sim_heap_alloc(heap);
    uint8_t *block = rp_allocate(alloc, 1);
    *block = 7;
    ck_assert_ptr_null(rp_allocate(alloc, SIZE_MAX - 3));
    ck_assert_ptr_null(rp_resize(alloc, block, SIZE_MAX - 3));
    ck_assert_uint_eq(*block, 7);
    rp_release(alloc, block);
    sim_heap_free(heap);
}

/* The cases are a second release, a write after the release, and overruns of a small and of a large block. */
TEST(misuse_aborts, .end = 4, .signal = SIGABRT)
{
    const struct rp_alloc *alloc = sim_heap_alloc(sim_heap_new());
    const size_t size_bytes = _i == 3 ? 5000 : 100;
    uint8_t *block = rp_allocate(alloc, size_bytes);
    if (_i >= 2) {
        block[size_bytes] = 0;
    }
    rp_release(alloc, block);
    if (_i == 0) {
        rp_release(alloc, block);
    } else if (_i == 1) {
        block[50] = 0;
        (void)rp_allocate(alloc, size_bytes);
    }
}

#endif
