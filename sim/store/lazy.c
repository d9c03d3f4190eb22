#include "sim/store/lazy.h"

#include <xxhash.h>
#if __has_include(<sanitizer/asan_interface.h>)
#include <sanitizer/asan_interface.h>
#else
#define ASAN_POISON_MEMORY_REGION(bytes, length_bytes)   ((void)0)
#define ASAN_UNPOISON_MEMORY_REGION(bytes, length_bytes) ((void)0)
#endif

#include "protocol/base/panic.h"
#include "sim/base/memory.h"

static void make_range(struct sim_lazy *lazy, size_t from, size_t until)
{
    ASAN_UNPOISON_MEMORY_REGION(lazy->room + from, until - from);
    lazy->fill(lazy, from, lazy->room + from, until - from);
}

/* What is made stays one range. */
const uint8_t *sim_lazy_make(void *block, size_t offset_bytes, size_t length_bytes)
{
    struct sim_lazy *lazy = block;
    size_t until = offset_bytes + length_bytes;
    RP_ASSERT(until <= lazy->block.length_bytes);
    if (lazy->room == NULL) {
        lazy->room = sim_must(rp_allocate(lazy->alloc, lazy->block.length_bytes));
        ASAN_POISON_MEMORY_REGION(lazy->room, lazy->block.length_bytes);
        lazy->made_from = offset_bytes;
        lazy->made_until = offset_bytes;
    }
    if (offset_bytes < lazy->made_from) {
        make_range(lazy, offset_bytes, lazy->made_from);
        lazy->made_from = offset_bytes;
    }
    if (until > lazy->made_until) {
        make_range(lazy, lazy->made_until, until);
        lazy->made_until = until;
    }
    return lazy->room + offset_bytes;
}

void sim_lazy_free(struct sim_lazy *lazy)
{
    if (lazy->room != NULL) {
        ASAN_UNPOISON_MEMORY_REGION(lazy->room, lazy->block.length_bytes);
        rp_release(lazy->alloc, lazy->room);
    }
    rp_release(lazy->alloc, lazy);
}

/* NULL: the chunk has its bytes, or none. */
static const struct sim_lazy *lazy_of(struct rp_chunk chunk)
{
    if (chunk.length_bytes == 0 || chunk.block->bytes != NULL) {
        return NULL;
    }
    RP_ASSERT(chunk.block->kind->make == sim_lazy_make);
    return (const struct sim_lazy *)chunk.block;
}

void sim_chunk_copy(struct rp_chunk chunk, uint8_t *bytes)
{
    const struct sim_lazy *lazy = lazy_of(chunk);
    if (lazy != NULL) {
        lazy->fill(lazy, chunk.offset_bytes, bytes, chunk.length_bytes);
    } else if (chunk.length_bytes > 0) {
        memcpy(bytes, chunk.block->bytes + chunk.offset_bytes, chunk.length_bytes);
    }
}

uint64_t sim_chunk_xxh3(struct rp_chunk chunk)
{
    const struct sim_lazy *lazy = lazy_of(chunk);
    if (lazy == NULL) {
        return XXH3_64bits(rp_chunk_view(chunk).bytes, chunk.length_bytes);
    }
    uint8_t *bytes = sim_must(rp_allocate(lazy->alloc, chunk.length_bytes));
    sim_chunk_copy(chunk, bytes);
    uint64_t hash = XXH3_64bits(bytes, chunk.length_bytes);
    rp_release(lazy->alloc, bytes);
    return hash;
}
