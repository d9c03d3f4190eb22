/* A map in which several items may have the same key. Each item embeds a link. The items of one key are chained from
 * the newest to the oldest, and a table points to the newest. */
#ifndef REPLISIM_PROTOCOL_BASE_MULTIMAP_H
#define REPLISIM_PROTOCOL_BASE_MULTIMAP_H

#include "protocol/base/table.h"

struct rp_multimap_link {
    struct rp_view key; /* borrowed */
    void *item;
    struct rp_multimap_link *older; /* NULL for the oldest */
};

struct rp_multimap {
    struct rp_table latest; /* key -> link */
};

void rp_multimap_init(struct rp_multimap *map, const struct rp_alloc *alloc);
void rp_multimap_clear(struct rp_multimap *map); /* does not free the items */

/* Adds an item. Link and key must stay in place until its removal. Errors: as rp_table_put. */
RP_MUST_USE int rp_multimap_add(struct rp_multimap *map, struct rp_multimap_link *link,
                                struct rp_view key, void *item);
/* Removes a link, which must be in the map. This needs no memory. */
void rp_multimap_remove(struct rp_multimap *map, const struct rp_multimap_link *link);

/* Returns the item that was added last under this key, or NULL. */
void *rp_multimap_latest(const struct rp_multimap *map, struct rp_view key);

/* Returns the next older item with the same key, or NULL. */
static inline void *rp_multimap_older(const struct rp_multimap_link *link)
{
    return link->older == NULL ? NULL : link->older->item;
}

#endif
