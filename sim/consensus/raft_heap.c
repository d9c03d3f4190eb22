#include "sim/consensus/raft_heap.h"

#include <raft.h>

#include "sim/base/memory.h"
#include "sim/engine/heap.h"

static void *allocate_zeroed(void *heap, size_t count, size_t size_bytes)
{
    if (size_bytes != 0 && count > SIZE_MAX / size_bytes) {
        return NULL;
    }
    return rp_allocate_zeroed(sim_heap_alloc(heap), count * size_bytes);
}

static void *allocate(void *heap, size_t size_bytes)
{
    return rp_allocate(sim_heap_alloc(heap), size_bytes);
}

static void *resize(void *heap, void *block, size_t size_bytes)
{
    return rp_resize(sim_heap_alloc(heap), block, size_bytes);
}

static void release(void *heap, void *block)
{
    rp_release(sim_heap_alloc(heap), block);
}

void sim_raft_heap_install(void)
{
    struct sim_heap *heap = sim_heap_new();
    struct raft_heap *calls = sim_allocate(sim_heap_alloc(heap), sizeof *calls);
    *calls = *raft_heap_get(); /* aligned allocations still use libc */
    calls->data = heap;
    calls->malloc = allocate;
    calls->calloc = allocate_zeroed;
    calls->realloc = resize;
    calls->free = release;
    raft_heap_set(calls);
}
