/* Arrays by small numbers, such as those of paths and pods, that grow as higher ones are used. */
#ifndef REPLISIM_SIM_BASE_DENSE_H
#define REPLISIM_SIM_BASE_DENSE_H

#include "protocol/base/types.h"

/* For sim_dense_reserve. */
void *sim_dense_grow(const struct rp_alloc *alloc, void *items, size_t *max, size_t needed,
                     size_t item_bytes);

/* The array of `*max` items, or in its place one with room for `needed` at least, whose new items are zero. */
static inline void *sim_dense_reserve(const struct rp_alloc *alloc, void *items, size_t *max,
                                      size_t needed, size_t item_bytes)
{
    return needed <= *max ? items : sim_dense_grow(alloc, items, max, needed, item_bytes);
}

/* Such an array of pointers. All zero: empty. */
struct sim_dense {
    void **items; /* owned; what they point to is not */
    size_t max;
};

/* NULL: none was put there. */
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

/* What was there, or NULL. Nothing is there afterwards. */
static inline void *sim_dense_take(struct sim_dense *dense, size_t number)
{
    void *item = sim_dense_get(dense, number);
    if (item != NULL) {
        dense->items[number] = NULL;
    }
    return item;
}

/* The items by ascending number: start with `*cursor` 0; NULL at the end. */
void *sim_dense_next(const struct sim_dense *dense, size_t *cursor);
/* Releases the array and all that it points to. */
void sim_dense_release_all(const struct rp_alloc *alloc, struct sim_dense *dense);

#endif
