#include "sim/run/process.h"

#include <raft.h>
#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

#include "protocol/base/panic.h"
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

static void give_libraft_a_heap(void)
{
    struct sim_heap *heap = sim_heap_new();
    struct raft_heap *calls = heap == NULL ? NULL : allocate(heap, sizeof *calls);
    RP_ASSERT(calls != NULL);
    *calls = *raft_heap_get(); /* aligned blocks stay libc's */
    calls->data = heap;
    calls->malloc = allocate;
    calls->calloc = allocate_zeroed;
    calls->realloc = resize;
    calls->free = release;
    raft_heap_set(calls);
}

void sim_process_prepare(void)
{
    give_libraft_a_heap();
#ifdef __GLIBC__ /* what went back to the system a run would only ask for again */
    (void)mallopt(M_MMAP_THRESHOLD, 32 << 20);
    (void)mallopt(M_TRIM_THRESHOLD, 512 << 20);
#endif
}
