/* Where the members of a raft cluster are to be found, as one of them has heard. */
#ifndef REPLISIM_PROTOCOL_RAFT_ROUTES_H
#define REPLISIM_PROTOCOL_RAFT_ROUTES_H

#include "protocol/base/types.h"

struct rp_raft_route {
    uint64_t raft_id;
    char *address; /* owned */
};

/* Sorted by raft id. */
struct rp_raft_routes {
    const struct rp_alloc *alloc;
    struct rp_raft_route *rows;
    size_t count, capacity;
    size_t latest; /* where the row was that was set last */
};

/* A hint: an empty address, and one for which memory is short, change nothing. */
void rp_raft_routes_set(struct rp_raft_routes *routes, uint64_t raft_id, struct rp_view address);
/* Borrowed until the next set; empty: unknown. */
struct rp_view rp_raft_routes_get(const struct rp_raft_routes *routes, uint64_t raft_id);
void rp_raft_routes_clear(struct rp_raft_routes *routes);

/* A copy with a NUL behind; NULL: no memory. */
char *rp_raft_text(const struct rp_alloc *alloc, struct rp_view view);

#endif
