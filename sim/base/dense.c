#include "sim/base/dense.h"

#include "protocol/base/panic.h"
#include "sim/base/memory.h"

void *sim_dense_grow(const struct rp_alloc *alloc, void *items, size_t *max, size_t needed,
                     size_t item_bytes)
{
    RP_ASSERT(needed > *max);
    size_t more = *max * 2 > needed ? *max * 2 : needed + 7;
    items = sim_must(rp_resize(alloc, items, more * item_bytes));
    memset((char *)items + *max * item_bytes, 0, (more - *max) * item_bytes);
    *max = more;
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
