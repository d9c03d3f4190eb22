/* Twins: pods of one cluster with the same node id, as after the forced deletion of a pod whose Node was only
 * cut off. The first is "reader-2#1" and the next "reader-2#2", whatever becomes of them.
 *
 * Not modelled: one volume that is attached to both. */
#include <stdio.h>

#include "sim/base/memory.h"
#include "sim/cluster/world_internal.h"

static bool has_id(const struct sim_pod *pod, struct rp_view node_id)
{
    return rp_view_equal(sim_pod_id(pod), node_id);
}

/* ---- Names ------------------------------------------------------------------------------------ */

char *sim_world_rank_name(const struct sim_world *world, const char *id, uint32_t rank)
{
    size_t size_bytes = strlen(id) + sizeof "#4294967295";
    char *name = sim_must(rp_allocate(&world->alloc, size_bytes));
    (void)snprintf(name, size_bytes, "%s#%u", id, (unsigned)rank);
    return name;
}

bool sim_pod_has_twin(const struct sim_pod *pod)
{
    return pod->has_twin;
}

struct rp_view sim_pod_name(const struct sim_pod *pod)
{
    return rp_view_text(pod->has_twin ? pod->rank_name : pod->id);
}

static struct sim_pod *newest_twin(struct sim_world *world, struct sim_pod *first)
{
    struct sim_pod *newest = first;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        if (has_id(pod, sim_pod_id(first)) && (newest->is_gone || !pod->is_gone)) {
            newest = pod;
        }
    }
    return newest;
}

struct sim_pod *sim_world_pod(struct sim_world *world, struct rp_view node_id)
{
    struct sim_pod *first = rp_table_get(&world->pods_by_id, node_id);
    return first != NULL && first->has_twin ? newest_twin(world, first) : first;
}

static struct sim_pod *by_rank_name(struct sim_world *world, struct rp_view name)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (rp_view_equal(rp_view_text(world->pods[index]->rank_name), name)) {
            return world->pods[index];
        }
    }
    return NULL;
}

struct sim_pod *sim_world_named(struct sim_world *world, struct rp_view name)
{
    struct sim_pod *pod = sim_world_pod(world, name);
    return pod != NULL ? pod : by_rank_name(world, name);
}

struct sim_pod *sim_world_once_named(struct sim_world *world, struct rp_view name)
{
    struct sim_pod *first = rp_table_get(&world->pods_by_id, name);
    return first != NULL ? first : by_rank_name(world, name);
}

/* ---- Birth ------------------------------------------------------------------------------------ */

static uint32_t count_with_id(const struct sim_world *world, struct rp_view node_id)
{
    uint32_t count = 0;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        count += has_id(world->pods[index], node_id);
    }
    return count;
}

int sim_pod_twin_as(struct sim_pod *pod, const struct sim_add_spec *changes,
                    struct sim_pod **twin_out)
{
    struct sim_world *world = pod->world;
    const struct sim_add_spec spec = {
        .role = pod->role,
        .id = pod->id,
        .has_release = true,
        .release = changes->has_release ? changes->release : pod->release,
        .config = changes->config != NULL ? changes->config : &pod->config,
        .zone = changes->zone != NULL ? changes->zone : pod->zone,
        .has_capacity = true,
        .capacity_bytes =
            changes->has_capacity ? changes->capacity_bytes : sim_store_capacity(pod->store),
    };
    if (sim_world_pod(world, rp_view_text(pod->rank_name)) != NULL) {
        return RP_ERR_INVALID; /* the name that it would get is another pod's id */
    }
    int error =
        sim_world_new_ranked(world, &spec, count_with_id(world, sim_pod_id(pod)) + 1, twin_out);
    world->has_namesakes = world->has_namesakes || error == 0;
    for (size_t index = 0; error == 0 && index < world->pod_count; index += 1) {
        world->pods[index]->has_twin |= has_id(world->pods[index], sim_pod_id(pod));
    }
    return error;
}

int sim_pod_twin(struct sim_pod *pod, struct sim_pod **twin_out)
{
    static const struct sim_add_spec SAME;
    return sim_pod_twin_as(pod, &SAME, twin_out);
}
