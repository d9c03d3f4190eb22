/* Arena allocation that does not fail (memory.h), for small records that all live as long as their owner. */
#ifndef REPLISIM_SIM_BASE_ARENA_H
#define REPLISIM_SIM_BASE_ARENA_H

#include "protocol/base/buffer.h"
#include "sim/base/memory.h"

/* Returns zeroed memory. */
static inline void *sim_arena_allocate(struct rp_arena *arena, size_t size_bytes)
{
    return memset(sim_must(rp_arena_allocate(arena, size_bytes)), 0, size_bytes);
}

/* Returns a copy that is followed by a zero byte. */
static inline struct rp_view sim_arena_copy(struct rp_arena *arena, struct rp_view view)
{
    char *copy = sim_arena_allocate(arena, view.length_bytes + 1);
    if (view.length_bytes != 0) {
        memcpy(copy, view.bytes, view.length_bytes);
    }
    return rp_view_make(copy, view.length_bytes);
}

#endif
