/* A table of records that are found by connection number and iterated in insertion order. */
#ifndef REPLISIM_SIM_CHECKERS_COMMON_NUMBERED_H
#define REPLISIM_SIM_CHECKERS_COMMON_NUMBERED_H

#include "protocol/base/handles.h"

/* The list links and table handle of a record. Each record type has this struct as its first member. */
struct check_link {
    struct rp_handle handle; /* must stay the first member */
    struct check_link *previous, *next;
};

/* A table that is all zero is empty. It needs no clean-up, because its allocator frees all memory at once. */
struct check_numbered {
    struct rp_handles handles;
    struct check_link *first, *last;
};

/* Returns NULL if no record has this number. */
static inline void *check_numbered_find(const struct check_numbered *table, uint64_t number)
{
    return rp_handles_find(&table->handles, number);
}

/* Adds and returns a record that is zeroed except for its link. The number must not be in use. */
void *check_numbered_add(struct check_numbered *table, const struct rp_alloc *alloc,
                         uint64_t number, size_t size_bytes);
/* Removes the record from the table and frees it. */
void check_numbered_remove(struct check_numbered *table, struct check_link *link);

#endif
