/* Records that are found by a number, such as that of a connection, and that come and go all the time. The links lie in
 * the records, so the table itself needs a pointer for each record that it ever held at once. Out of memory is a panic. */
#ifndef REPLISIM_SIM_CHECK_NUMBERED_H
#define REPLISIM_SIM_CHECK_NUMBERED_H

#include "protocol/base/types.h"

/* The first member of each record. */
struct check_link {
    struct check_link *previous, *next; /* in the order in which they were added */
    struct check_link *chain;           /* the next one of its bucket */
    uint64_t number;
};

/* All zero: empty. It has no end: its memory goes with that of the allocator. */
struct check_numbered {
    struct check_link *first, *last;
    struct check_link **buckets;
    size_t count, bucket_count; /* the latter a power of two, or 0 */
};

/* NULL: there is none. */
void *check_numbered_find(const struct check_numbered *table, uint64_t number);
/* A new record, zeroed but for its link. No other may have that number. */
void *check_numbered_add(struct check_numbered *table, const struct rp_alloc *alloc,
                         uint64_t number, size_t size_bytes);
/* Releases the record. */
void check_numbered_remove(struct check_numbered *table, const struct rp_alloc *alloc,
                           struct check_link *link);

#endif
