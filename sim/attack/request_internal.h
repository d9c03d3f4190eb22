/* What the files that make up requests share. */
#ifndef REPLISIM_SIM_ATTACK_REQUEST_INTERNAL_H
#define REPLISIM_SIM_ATTACK_REQUEST_INTERNAL_H

#include "sim/attack/request.h"
#include "sim/cluster/world_state.h"

#define REQUEST_ROWS(table) (sizeof(table) / sizeof(table)[0])
/* A literal that may hold NUL. */
#define REQUEST_TEXT(literal)                                                                      \
    {                                                                                              \
        (const uint8_t *)(literal), sizeof(literal) - 1                                            \
    }

#define REQUEST_NOBODY  "nobody"                     /* the name of no node */
#define REQUEST_NO_FILE "db/cpu/never-there.parquet" /* the path of no file */

static inline size_t request_below(struct sim_request *request, size_t bound)
{
    return (size_t)sim_rng_below(&request->attacker->rng, bound);
}

static inline const struct rp_traits *request_traits(const struct sim_request *request)
{
    return rp_release_traits(sim_pod_release(request->target));
}

/* Any node of the target's cluster, also one that is gone. */
static inline struct sim_pod *request_any_pod(struct sim_request *request)
{
    struct sim_world *world = request->target->world;
    return world->pods[request_below(request, world->pod_count)];
}

/* The three below give a message its content, which borrows from `request->text`. */

/* True: a node that has the file serves it, which never holds with `is_refused`. */
bool request_draw_fetch(struct sim_request *request, bool is_refused, struct rp_fetch_file *fetch);
/* One that is to be refused. `forward` has its sender. */
void request_draw_command(struct sim_request *request, struct rp_forward_apply *forward);
/* One that changes nothing if it is taken. */
void request_idle_command(struct sim_request *request, struct rp_forward_apply *forward);

#endif
