/* Each block is preceded by a header. Small blocks are cut from regions in multiples of the
 * alignment. Large blocks come from libc. */
#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): madvise */

#include "sim/engine/heap.h"

#include <stdlib.h>
#include <sys/mman.h>

#include "protocol/base/panic.h"
#include "protocol/base/poison.h"
#include "sim/base/memory.h"

#define STEP_BYTES ((size_t)16)
#define CLASS_COUNT                                                                                \
    ((size_t)257) /* a small block plus its header takes `size_class * STEP_BYTES` */
#define CLASS_LARGE        ((size_t)0)
#define SMALL_BYTES_MAX    ((CLASS_COUNT - 1) * STEP_BYTES - sizeof(struct header))
#define REGION_FIRST_BYTES ((size_t)256 << 10)
#define PAGE_BYTES_MAX     ((size_t)64 << 10) /* a multiple of the page size of every system */
#define RETURNED_BYTES_MIN (4 * PAGE_BYTES_MAX)
#define HUGE_PAGE_BYTES    ((size_t)2 << 20)
#define REGION_BYTES_MAX   (8 * HUGE_PAGE_BYTES)

#define STATE_IN_USE   UINT32_C(0xa110ca7e)
#define STATE_RELEASED UINT32_C(0xde1e7ed5)
/* Fills released blocks, and follows the last byte of a block in use. It makes invalid pointers and huge numbers. */
#define POISON 0xdb

struct header {
    uint32_t state; /* comes first, because it also guards the end of the previous block */
    uint16_t size_class;
    uint16_t size_bytes; /* as requested; 0 in a large block */
};

static_assert(STEP_BYTES >= sizeof(size_t) + sizeof(struct header), "a large block has both");
static_assert(STEP_BYTES % alignof(max_align_t) == 0, "blocks are aligned as those of malloc");

/* A released block, or the beginning of a region. */
struct free_list_node {
    struct free_list_node *next;
};

struct sim_heap {
    struct rp_alloc alloc;
    uint8_t *rest; /* the next unused block in the newest region, past its size class header */
    size_t rest_bytes;
    size_t region_bytes;            /* the size of the next region */
    struct free_list_node *regions; /* owned */
    struct free_list_node *released[CLASS_COUNT];
};

static struct header *header_of(void *block)
{
    return (struct header *)block - 1;
}

static size_t small_room_bytes(size_t size_class)
{
    return size_class * STEP_BYTES - sizeof(struct header);
}

static size_t size_class_for_bytes(size_t size_bytes)
{
    return (size_bytes + sizeof(struct header) + STEP_BYTES - 1) / STEP_BYTES;
}

/* Gives advice on the part of the memory that consists of whole, aligned units. */
static void advise_whole_units(uint8_t *memory, size_t size_bytes, size_t unit_bytes, int advice)
{
    const size_t before_bytes = (size_t)(-(uintptr_t)memory % unit_bytes);
    if (size_bytes >= before_bytes + unit_bytes) {
        (void)madvise(memory + before_bytes, (size_bytes - before_bytes) / unit_bytes * unit_bytes,
                      advice);
    }
}

/* A large run touches all of its memory, so small pages would cause many TLB misses. */
static void ask_for_huge_pages(uint8_t *memory, size_t size_bytes)
{
#ifdef MADV_HUGEPAGE
    advise_whole_units(memory, size_bytes, HUGE_PAGE_BYTES, MADV_HUGEPAGE);
#endif
}

/* ---- Large blocks ------------------------------------------------------------------------------ */

/* The size of a large block precedes its header. */
static size_t *large_size_header(void *block)
{
    return (size_t *)(void *)header_of(block) - 1;
}

static void *allocate_large_block(size_t size_bytes)
{
    if (size_bytes >= SIZE_MAX - STEP_BYTES) {
        return NULL;
    }
    uint8_t *block = (uint8_t *)sim_must(malloc(STEP_BYTES + size_bytes + 1)) + STEP_BYTES;
    /* The last huge page of a growing array is partly unused, which wastes too much of a smaller block. */
    if (size_bytes >= REGION_BYTES_MAX) {
        ask_for_huge_pages(block, size_bytes);
    }
    *header_of(block) = (struct header){.state = STATE_IN_USE, .size_class = CLASS_LARGE};
    block[size_bytes] = POISON;
    *large_size_header(block) = size_bytes;
    return block;
}

/* Arrays that double leave gaps in libc's heap which no later block fits, so their pages go back to the system. */
static void release_large_block(uint8_t *block)
{
    const size_t size_bytes = *large_size_header(block);
    memset(block, POISON, SMALL_BYTES_MAX);
    __asm__ volatile("" : : "r"(block) : "memory"); /* keeps the stores, though `free` follows */
    if (size_bytes >= RETURNED_BYTES_MIN) {
        advise_whole_units(block, size_bytes, PAGE_BYTES_MAX, MADV_DONTNEED);
    }
    free(block - STEP_BYTES);
}

/* ---- Small blocks ------------------------------------------------------------------------------ */

static void add_region(struct sim_heap *heap)
{
    size_t size_bytes = heap->region_bytes;
    struct free_list_node *region = sim_must(
        aligned_alloc(size_bytes < HUGE_PAGE_BYTES ? STEP_BYTES : HUGE_PAGE_BYTES, size_bytes));
    ask_for_huge_pages((uint8_t *)region, size_bytes);
    region->next = heap->regions;
    heap->regions = region;
    heap->rest = (uint8_t *)region + STEP_BYTES;
    heap->rest_bytes = size_bytes - STEP_BYTES;
    heap->region_bytes = size_bytes < REGION_BYTES_MAX ? 2 * size_bytes : size_bytes;
}

static void *allocate_from_region(struct sim_heap *heap, size_t size_class)
{
    size_t size_bytes = size_class * STEP_BYTES;
    if (heap->rest_bytes < size_bytes) {
        add_region(heap);
    }
    void *block = heap->rest;
    heap->rest += size_bytes;
    heap->rest_bytes -= size_bytes;
    return block;
}

static void *reuse_block(struct sim_heap *heap, size_t size_class)
{
    struct free_list_node *block = heap->released[size_class];
    const uint8_t *rest = (const uint8_t *)(block + 1);
    const size_t rest_bytes = small_room_bytes(size_class) - sizeof *block;
    if (header_of(block)->state != STATE_RELEASED ||
        (rest_bytes != 0 && (rest[0] != POISON || memcmp(rest, rest + 1, rest_bytes - 1) != 0))) {
        rp_panic(__FILE__, __LINE__, "memory was written after its release");
    }
    heap->released[size_class] = block->next;
    /* The next free block may have left the CPU cache. A prefetch of NULL would walk the page tables each time. */
    __builtin_prefetch(block->next != NULL ? block->next : block, 1);
    return block;
}

static void *mark_in_use(uint8_t *block, size_t size_class, size_t size_bytes)
{
    *header_of(block) = (struct header){STATE_IN_USE, (uint16_t)size_class, (uint16_t)size_bytes};
    if (size_bytes < small_room_bytes(size_class)) {
        block[size_bytes] = POISON;
    }
    return block;
}

/* ---- The port ---------------------------------------------------------------------------------- */

/* Returns the size of a block, after checking that it is in use and that nothing was written next to it. */
static size_t checked_size(uint8_t *block)
{
    const struct header header = *header_of(block);
    if (header.state != STATE_IN_USE) {
        rp_panic(__FILE__, __LINE__, "a block was released twice, or its header was overwritten");
    }
    const bool is_large = header.size_class == CLASS_LARGE;
    const size_t size_bytes = is_large ? *large_size_header(block) : header.size_bytes;
    if ((is_large || size_bytes < small_room_bytes(header.size_class)) &&
        block[size_bytes] != POISON) {
        rp_panic(__FILE__, __LINE__, "memory was written past the end of a block");
    }
    return size_bytes;
}

static void *allocate(void *state, size_t size_bytes)
{
    struct sim_heap *heap = state;
    if (size_bytes > SMALL_BYTES_MAX) {
        return allocate_large_block(size_bytes);
    }
    size_t size_class = size_class_for_bytes(size_bytes);
    void *block = heap->released[size_class] == NULL ? allocate_from_region(heap, size_class)
                                                     : reuse_block(heap, size_class);
    return mark_in_use(block, size_class, size_bytes);
}

static void release(void *state, void *block)
{
    struct sim_heap *heap = state;
    if (block == NULL) {
        return;
    }
    (void)checked_size(block);
    const size_t size_class = header_of(block)->size_class;
    header_of(block)->state = STATE_RELEASED;
    if (size_class == CLASS_LARGE) {
        release_large_block(block);
        return;
    }
    struct free_list_node *link = memset(block, POISON, small_room_bytes(size_class));
    link->next = heap->released[size_class];
    heap->released[size_class] = link;
}

static void *resize(void *state, void *block, size_t size_bytes)
{
    if (block == NULL) {
        return allocate(state, size_bytes);
    }
    const size_t former_bytes = checked_size(block);
    const size_t size_class = header_of(block)->size_class;
    if (size_bytes <= (size_class == CLASS_LARGE ? former_bytes : small_room_bytes(size_class))) {
        return size_class == CLASS_LARGE ? block : mark_in_use(block, size_class, size_bytes);
    }
    void *larger = allocate(state, size_bytes);
    if (larger != NULL) {
        memcpy(larger, block, former_bytes);
        release(state, block);
    }
    return larger;
}

bool sim_heap_is_sanitized(void)
{
    return RP_HAS_ASAN;
}

struct sim_heap *sim_heap_new(void)
{
    struct sim_heap *heap = sim_calloc(1, sizeof *heap);
    heap->alloc =
        RP_HAS_ASAN ? *sim_libc_alloc() : (struct rp_alloc){heap, allocate, resize, release};
    heap->region_bytes = REGION_FIRST_BYTES;
    return heap;
}

void sim_heap_free(struct sim_heap *heap)
{
    while (heap != NULL && heap->regions != NULL) {
        struct free_list_node *region = heap->regions;
        heap->regions = region->next;
        free(region);
    }
    free(heap);
}

const struct rp_alloc *sim_heap_alloc(struct sim_heap *heap)
{
    return &heap->alloc;
}
