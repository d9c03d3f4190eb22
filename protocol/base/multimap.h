/* Items by a key that several of them may have. Each item holds a link; those of one key are chained
 * from the latest to the oldest, and a table leads to the latest. */
#ifndef REPLISIM_PROTOCOL_BASE_MULTIMAP_H
#define REPLISIM_PROTOCOL_BASE_MULTIMAP_H

#include "protocol/base/table.h"

struct rp_multimap_link {
    struct rp_view key; /* borrowed */
    void *item;
    struct rp_multimap_link *older; /* NULL: none */
};

struct rp_multimap {
    struct rp_table latest; /* key -> link */
};

void rp_multimap_init(struct rp_multimap *map, const struct rp_alloc *alloc);
void rp_multimap_clear(struct rp_multimap *map); /* frees nothing of the items */

/* Link and key stay where they are until the removal. Errors: as rp_table_put; nothing changed then. */
RP_MUST_USE int rp_multimap_add(struct rp_multimap *map, struct rp_multimap_link *link,
                                struct rp_view key, void *item);
/* The link is in the map. Needs no memory. */
void rp_multimap_remove(struct rp_multimap *map, const struct rp_multimap_link *link);

/* The item that was added last under that key; NULL: none. */
void *rp_multimap_latest(const struct rp_multimap *map, struct rp_view key);

/* The item before this one under its key; NULL: none. */
static inline void *rp_multimap_older(const struct rp_multimap_link *link)
{
    return link->older == NULL ? NULL : link->older->item;
}

#endif
