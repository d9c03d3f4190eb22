/* Charges the walks of Arc's models for the files that the scenario assumes (struct rp_walk_cost_port). */
#include "sim/cluster/world_internal.h"

void sim_world_assume_files(struct sim_world *world, struct sim_assumed_files assumed)
{
    world->assumed_files = assumed;
}

struct rp_walk_cost sim_pod_find_walk_cost(void *state, size_t high_water)
{
    struct sim_pod *pod = state;
    struct sim_world *world = pod->world;
    if (world->run->phase != SIM_PHASE_STORY || !sim_pod_ingest_rules(pod)->has_buffer ||
        sim_pod_manifest(pod) == NULL) {
        return (struct rp_walk_cost){0};
    }
    return sim_walk_cost(pod->life_traits.walk_sorts, world->assumed_files,
                         rp_manifest_file_count(sim_pod_manifest(pod)), high_water);
}
