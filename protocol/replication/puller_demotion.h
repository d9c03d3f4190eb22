/* Which peers sent wrong bytes for which path (behaviour.md 7.4): until it is pulled, they are asked last for
 * that path, or a copy is doubted that was here before. Private to the puller; bounded, the oldest are
 * forgotten first. */
#ifndef REPLISIM_PROTOCOL_REPLICATION_PULLER_DEMOTION_H
#define REPLISIM_PROTOCOL_REPLICATION_PULLER_DEMOTION_H

#include "protocol/base/table.h"
#include "protocol/replication/puller.h"

#define RP_DEMOTION_PEER_MAX 16

struct rp_demotions {
    struct rp_table paths; /* path -> owned record */
};

void rp_demotions_init(struct rp_demotions *demotions, const struct rp_alloc *alloc);
void rp_demotions_clear(struct rp_demotions *demotions);

/* The peer goes to the very end for this path. A lack of memory leaves it where it was. At most `path_max`
 * paths are remembered, which is at least 1. */
void rp_demotions_add(struct rp_demotions *demotions, size_t path_max, struct rp_view path,
                      const struct rp_pull_candidate *peer);
/* False: nobody sent wrong bytes for it. */
bool rp_demotions_forget(struct rp_demotions *demotions, struct rp_view path);

/* Moves demoted peers behind the others, the one demoted first before those demoted later; the
 * order among the others stays. */
void rp_demotions_order(const struct rp_demotions *demotions, struct rp_view path,
                        struct rp_pull_candidate *candidates, size_t count);

#endif
