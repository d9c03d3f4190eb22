#include "sim/ports/consensus/raft_heap.h"

#include <raft.h>

#include "sim/base/memory.h"
#include "sim/engine/heap.h"

static void *allocate_zeroed(void *state, size_t count, size_t size_bytes)
{
    (void)state;
    if (size_bytes != 0 && count > SIZE_MAX / size_bytes) {
        return NULL;
    }
    void *block = raft_malloc(count * size_bytes);
    return block == NULL ? NULL : memset(block, 0, count * size_bytes);
}

void sim_raft_heap_install(void)
{
    /* A sanitizer build uses libc directly, so nothing would point to a heap. */
    const struct rp_alloc *alloc =
        sim_heap_is_sanitized() ? sim_libc_alloc() : sim_heap_alloc(sim_heap_new());
    struct raft_heap *calls = sim_allocate(alloc, sizeof *calls);
    *calls = *raft_heap_get(); /* aligned allocations still use libc */
    calls->data = alloc->state;
    calls->malloc = alloc->allocate;
    calls->calloc = allocate_zeroed;
    calls->realloc = alloc->resize;
    calls->free = alloc->release;
    raft_heap_set(calls);
}
