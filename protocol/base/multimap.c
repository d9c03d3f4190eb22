#include "protocol/base/multimap.h"

#include "protocol/base/panic.h"

void rp_multimap_init(struct rp_multimap *map, const struct rp_alloc *alloc)
{
    rp_table_init(&map->latest, alloc);
}

void rp_multimap_clear(struct rp_multimap *map)
{
    rp_table_clear(&map->latest);
}

int rp_multimap_add(struct rp_multimap *map, struct rp_multimap_link *link, struct rp_view key,
                    void *item)
{
    void *older = NULL;
    int error = rp_table_put(&map->latest, key, link, &older);
    *link = (struct rp_multimap_link){key, item, older};
    return error;
}

void rp_multimap_remove(struct rp_multimap *map, const struct rp_multimap_link *link)
{
    struct rp_multimap_link *newer = rp_table_get(&map->latest, link->key);
    RP_ASSERT(newer != NULL);
    if (newer != link) {
        while (newer->older != link) {
            newer = newer->older;
            RP_ASSERT(newer != NULL);
        }
        newer->older = link->older;
    } else if (link->older != NULL) {
        int error = rp_table_put(&map->latest, link->older->key, link->older, NULL);
        RP_ASSERT(error == 0); /* replacing an equal key needs no memory */
    } else {
        (void)rp_table_remove(&map->latest, link->key);
    }
}

void *rp_multimap_latest(const struct rp_multimap *map, struct rp_view key)
{
    const struct rp_multimap_link *link = rp_table_get(&map->latest, key);
    return link == NULL ? NULL : link->item;
}
