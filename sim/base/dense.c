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

void *sim_dense_grow(const struct rp_alloc *alloc, void *items, size_t *max, size_t needed,
                     size_t item_bytes)
{
    size_t kept = *max;
    items = sim_array_grow(alloc, items, max, needed, item_bytes);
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
