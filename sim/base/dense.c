#include "sim/base/dense.h"

#include "protocol/base/panic.h"
#include "sim/base/memory.h"

void *sim_array_grow(const struct rp_alloc *alloc, void *items, size_t *capacity, size_t needed,
                     size_t item_bytes)
{
    RP_ASSERT(needed > *capacity);
    *capacity = *capacity * 2 > needed ? *capacity * 2 : needed + 7;
    return sim_must(rp_resize(alloc, items, *capacity * item_bytes));
}

/* The allocation doubles, but `*max` grows by an eighth, so the rest is not touched and uses no physical memory. */
void *sim_dense_grow(const struct rp_alloc *alloc, void *items, size_t *max, size_t needed,
                     size_t item_bytes)
{
    const size_t kept = *max;
    size_t capacity = 8;
    RP_ASSERT(needed > kept);
    while (capacity < needed) {
        capacity *= 2;
    }
    *max = needed + needed / 8 + 7 < capacity ? needed + needed / 8 + 7 : capacity;
    items = sim_must(rp_resize(alloc, items, capacity * item_bytes));
    memset((char *)items + kept * item_bytes, 0, (*max - kept) * item_bytes);
    return items;
}

void *sim_dense_next(const struct sim_dense *dense, size_t *cursor)
{
    size_t number = *cursor;
    while (number < dense->max && dense->items[number] == NULL) {
        number += 1;
    }
    *cursor = number + 1;
    return sim_dense_get(dense, number);
}

void sim_dense_release_all(const struct rp_alloc *alloc, struct sim_dense *dense)
{
    size_t cursor = 0;
    for (void *item; (item = sim_dense_next(dense, &cursor)) != NULL;) {
        rp_release(alloc, item);
    }
    rp_release(alloc, (void *)dense->items);
    *dense = (struct sim_dense){0};
}
