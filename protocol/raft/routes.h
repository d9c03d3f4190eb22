/* The addresses of the members of a raft cluster, as far as one member knows them. */
#ifndef REPLISIM_PROTOCOL_RAFT_ROUTES_H
#define REPLISIM_PROTOCOL_RAFT_ROUTES_H

#include "protocol/base/types.h"

struct rp_raft_route {
    uint64_t raft_id;
    char *address; /* owned */
    size_t address_bytes;
};

/* The routes are sorted by raft id. */
struct rp_raft_routes {
    const struct rp_alloc *alloc;
    struct rp_raft_route *rows;
    size_t count;
    size_t latest; /* the index of the row that was set last */
};

/* Records an address as a hint. Nothing changes if it is empty or memory is short. */
void rp_raft_routes_set(struct rp_raft_routes *routes, uint64_t raft_id, struct rp_view address);
/* Returns the address, borrowed until the next set, or an empty view if it is unknown. */
struct rp_view rp_raft_routes_get(const struct rp_raft_routes *routes, uint64_t raft_id);
void rp_raft_routes_clear(struct rp_raft_routes *routes);

#endif
