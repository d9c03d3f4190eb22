/* Records that are found by the number of a connection, and walked in the order in which they were added. Out of memory
 * is a panic. */
#ifndef REPLISIM_SIM_CHECK_NUMBERED_H
#define REPLISIM_SIM_CHECK_NUMBERED_H

#include "protocol/base/handles.h"

/* The first member of each record. */
struct check_link {
    struct rp_handle handle; /* first */
    struct check_link *previous, *next;
};

/* All zero: empty. It has no end: its memory goes with that of the allocator. */
struct check_numbered {
    struct rp_handles handles;
    struct check_link *first, *last;
};

/* NULL: there is none. */
static inline void *check_numbered_find(const struct check_numbered *table, uint64_t number)
{
    return rp_handles_find(&table->handles, number);
}

/* A new record, zeroed but for its link. No other may have that number. */
void *check_numbered_add(struct check_numbered *table, const struct rp_alloc *alloc,
                         uint64_t number, size_t size_bytes);
/* Releases the record. */
void check_numbered_remove(struct check_numbered *table, struct check_link *link);

#endif
