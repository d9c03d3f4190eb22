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

/* Returns a copy of a string. NULL stays NULL. */
static inline const char *sim_arena_text(struct rp_arena *arena, const char *text)
{
    return text == NULL ? NULL : (const char *)sim_arena_copy(arena, rp_view_text(text)).bytes;
}

/* Returns the table's record for the key, and creates a zeroed one if there is none. The first member of each record is
 * a struct rp_view, which holds a copy of the key. */
static inline void *sim_arena_record(struct rp_arena *arena, struct rp_table *table,
                                     struct rp_view key, size_t size_bytes)
{
    struct rp_view *record = rp_table_get(table, key);
    if (record == NULL) {
        record = sim_arena_allocate(arena, size_bytes);
        *record = sim_arena_copy(arena, key);
        sim_table_put(table, *record, record);
    }
    return record;
}

/* Interns the text: returns the table's single NUL-terminated copy, and adds that copy if the text is new. */
static inline struct rp_view sim_arena_intern(struct rp_arena *arena, struct rp_table *table,
                                              struct rp_view text)
{
    return *(struct rp_view *)sim_arena_record(arena, table, text, sizeof text);
}

#endif
