/* Growing arrays that are indexed by small numbers, such as those of paths and pods. */
#ifndef REPLISIM_SIM_BASE_DENSE_H
#define REPLISIM_SIM_BASE_DENSE_H

#include "protocol/base/types.h"

/* The slow path of sim_dense_reserve. */
void *sim_dense_grow(const struct rp_alloc *alloc, void *items, size_t *max, size_t needed,
                     size_t item_bytes);

/* Returns an array with room for at least `needed` items, and updates `*max`. The array may move. New items are
 * zero. */
static inline void *sim_dense_reserve(const struct rp_alloc *alloc, void *items, size_t *max,
                                      size_t needed, size_t item_bytes)
{
    return needed <= *max ? items : sim_dense_grow(alloc, items, max, needed, item_bytes);
}

/* A growing array of pointers. It is empty when all zero. */
struct sim_dense {
    void **items; /* the array is owned, the items are not */
    size_t max;
};

/* Returns the item, or NULL if the slot is empty. */
static inline void *sim_dense_get(const struct sim_dense *dense, size_t number)
{
    return number < dense->max ? dense->items[number] : NULL;
}

static inline void sim_dense_put(const struct rp_alloc *alloc, struct sim_dense *dense,
                                 size_t number, void *item)
{
    dense->items = (void **)sim_dense_reserve(alloc, (void *)dense->items, &dense->max, number + 1,
                                              sizeof(void *));
    dense->items[number] = item;
}

/* Empties the slot and returns its item, or NULL. */
static inline void *sim_dense_take(struct sim_dense *dense, size_t number)
{
    void *item = sim_dense_get(dense, number);
    if (item != NULL) {
        dense->items[number] = NULL;
    }
    return item;
}

/* Iterates over the items by ascending number. Start with `*cursor` 0. Returns NULL at the end. */
void *sim_dense_next(const struct sim_dense *dense, size_t *cursor);
/* Releases the array and all that it points to. */
void sim_dense_release_all(const struct rp_alloc *alloc, struct sim_dense *dense);

#endif
