#include "sim/cluster/pod_snapshot.h"

#include "sim/cluster/world_internal.h"
#include "sim/consensus/snapshot_damage.h"

static struct sim_snapshot_damage draw_damage(const struct sim_pod *pod,
                                              enum fault_snapshot_kind kind)
{
    struct sim_rng rng;
    sim_rng_init(&rng, pod->world->spec.seed, "snapshot-damage", sim_pod_label(pod),
                 sim_event_queue_now(pod->world->queue));
    return (struct sim_snapshot_damage){kind, sim_rng_next(&rng),
                                        rp_release_traits(pod->life_release)};
}

static void note_damage(struct sim_pod *pod, const char *which)
{
    sim_reach_fault(sim_world_reach(pod->world), "corrupt_snapshot");
    sim_pod_publish_fault(
        pod, (struct sim_fault_record){SIM_FAULT_CORRUPT, .text = rp_view_text(which)});
}

bool sim_pod_corrupt_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind)
{
    const struct sim_snapshot_damage damage = draw_damage(pod, kind);
    if (sim_raft_folder_damage(pod->folder, &damage) != 0) {
        return false;
    }
    note_damage(pod, "the stored snapshot");
    return true;
}

void sim_pod_corrupt_next_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind)
{
    const struct sim_snapshot_damage damage = draw_damage(pod, kind);
    sim_raft_folder_damage_next(pod->folder, &damage);
    note_damage(pod, "the next snapshot");
}

void sim_pod_mend_snapshot(struct sim_pod *pod)
{
    sim_raft_folder_mend(pod->folder);
}
