#include "protocol/raft/routes.h"

#include "protocol/base/bytes.h"
#include "protocol/raft/id_rows.h"

static size_t find_route_index(const struct rp_raft_routes *routes, uint64_t raft_id)
{
    return rp_id_rows_place(routes->rows, sizeof *routes->rows, routes->count, raft_id,
                            routes->latest);
}

static bool is_route_at_index(const struct rp_raft_routes *routes, size_t place, uint64_t raft_id)
{
    return place < routes->count && routes->rows[place].raft_id == raft_id;
}

static struct rp_view address_at(const struct rp_raft_routes *routes, size_t place)
{
    return rp_view_make(routes->rows[place].address, routes->rows[place].address_bytes);
}

static bool insert_route(struct rp_raft_routes *routes, size_t place, uint64_t raft_id)
{
    struct rp_raft_route *rows =
        rp_id_rows_insert(routes->alloc, routes->rows, sizeof *rows, routes->count, place, raft_id);
    if (rows != NULL) {
        routes->rows = rows;
        routes->count += 1;
    }
    return rows != NULL;
}

void rp_raft_routes_set(struct rp_raft_routes *routes, uint64_t raft_id, struct rp_view address)
{
    const size_t place = routes->latest = find_route_index(routes, raft_id);
    bool is_same = is_route_at_index(routes, place, raft_id) &&
                   rp_view_equal(address_at(routes, place), address);
    if (is_same || address.length_bytes == 0) {
        return;
    }
    char *text = rp_view_duplicate(routes->alloc, address);
    if (text == NULL ||
        (!is_route_at_index(routes, place, raft_id) && !insert_route(routes, place, raft_id))) {
        rp_release(routes->alloc, text); /* out of memory: the address will be reported again */
        return;
    }
    rp_release(routes->alloc, routes->rows[place].address);
    routes->rows[place].address = text;
    routes->rows[place].address_bytes = strlen(text);
}

struct rp_view rp_raft_routes_get(const struct rp_raft_routes *routes, uint64_t raft_id)
{
    size_t place = find_route_index(routes, raft_id);
    return is_route_at_index(routes, place, raft_id) ? address_at(routes, place)
                                                     : rp_view_make(NULL, 0);
}

void rp_raft_routes_clear(struct rp_raft_routes *routes)
{
    for (size_t row = 0; row < routes->count; row += 1) {
        rp_release(routes->alloc, routes->rows[row].address);
    }
    rp_release(routes->alloc, routes->rows);
}
