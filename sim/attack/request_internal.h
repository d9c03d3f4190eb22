/* Declarations shared by the files that build forged requests. */
#ifndef REPLISIM_SIM_ATTACK_REQUEST_INTERNAL_H
#define REPLISIM_SIM_ATTACK_REQUEST_INTERNAL_H

#include "sim/attack/request.h"
#include "sim/cluster/world_state.h"

#define REQUEST_ROWS(table) (sizeof(table) / sizeof(table)[0])
/* Makes a view of a string literal that may contain NUL. */
#define REQUEST_TEXT(literal)                                                                      \
    {                                                                                              \
        (const uint8_t *)(literal), sizeof(literal) - 1                                            \
    }

#define REQUEST_NOBODY  "nobody"                     /* no node has this name */
#define REQUEST_NO_FILE "db/cpu/never-there.parquet" /* no file has this path */

static inline size_t request_below(struct sim_request *request, size_t bound)
{
    return (size_t)sim_rng_below(&request->attacker->rng, bound);
}

static inline const struct rp_traits *request_traits(const struct sim_request *request)
{
    return rp_release_traits(sim_pod_release(request->target));
}

/* Returns a random node of the target's cluster, possibly one that is gone. */
static inline struct sim_pod *request_any_pod(struct sim_request *request)
{
    struct sim_world *world = request->target->world;
    return world->pods[request_below(request, world->pod_count)];
}

/* The next three functions fill in a message, which then borrows from `request->text`. */

/* Returns true if a node that has the file must serve this fetch. With `is_refused` it returns false. */
bool request_draw_fetch(struct sim_request *request, bool is_refused, struct rp_fetch_file *fetch);
/* Draws a command that must be refused. `forward` already names the sender. */
void request_draw_command(struct sim_request *request, struct rp_forward_apply *forward);
/* Makes a command that changes nothing if it is accepted. */
void request_idle_command(struct sim_request *request, struct rp_forward_apply *forward);

#endif
