#include "sim/cluster/volume_snapshot.h"

#include "sim/truth/recover.h"
#include "sim/cluster/world_internal.h"
#include "sim/ports/consensus/snapshot_damage.h"
#include "sim/cluster/fault_model.h"

struct sim_volume_snapshot {
    struct sim_volume_snapshot *older;
    struct sim_store_image *files;  /* owned */
    struct sim_raft_folder *folder; /* owned */
    uint64_t ideal_raft_id;
    int live_number;     /* identifies the copy of the real folder in a live run */
    struct rp_view name; /* in `text` */
    uint8_t text[];
};

static struct sim_volume_snapshot *find_snapshot_by_name(const struct sim_pod *pod,
                                                         struct rp_view name)
{
    struct sim_volume_snapshot *snapshot = pod->snapshots;
    while (snapshot != NULL && !rp_view_equal(snapshot->name, name)) {
        snapshot = snapshot->older;
    }
    return snapshot;
}

int sim_pod_snapshot_volume(struct sim_pod *pod, struct rp_view name)
{
    RP_ASSERT(name.length_bytes > 0);
    if (find_snapshot_by_name(pod, name) != NULL) {
        return RP_ERR_INVALID;
    }
    const struct sim_live_volume_port *volumes = sim_pod_live_volumes(pod);
    const int live_number = volumes == NULL ? 0 : volumes->snapshot(pod);
    if (live_number < 0) {
        return live_number;
    }
    struct sim_volume_snapshot *snapshot =
        sim_world_hold(pod->world, sizeof *snapshot + name.length_bytes);
    snapshot->live_number = live_number;
    snapshot->files = sim_store_image_new(pod->store);
    snapshot->folder = sim_raft_folder_copy(pod->folder, sim_pod_is_up(pod));
    if (sim_raft_folder_cluster(snapshot->folder) == NULL) {
        sim_raft_folder_set_cluster(snapshot->folder, pod->world);
    }
    uint8_t *text = snapshot->text;
    snapshot->name = rp_view_place(&text, name);
    snapshot->ideal_raft_id = pod->ideal_raft_id;
    snapshot->older = pod->snapshots;
    pod->snapshots = snapshot;
    sim_pod_mark(pod, "volume-snapshot", name);
    return 0;
}

size_t sim_pod_snapshot_count(const struct sim_pod *pod)
{
    size_t count = 0;
    for (const struct sim_volume_snapshot *one = pod->snapshots; one != NULL; one = one->older) {
        count += 1;
    }
    return count;
}

bool sim_pod_is_foreign(const struct sim_pod *pod)
{
    const void *cluster = pod->folder == NULL ? NULL : sim_raft_folder_cluster(pod->folder);
    return cluster != NULL && cluster != pod->world;
}

/* Returns another pod whose volume is a copy of this pod's, preferably a running one. */
static struct sim_pod *find_pod_with_cloned_volume(const struct sim_pod *pod)
{
    struct sim_pod *found = NULL;
    for (size_t index = 0; index < pod->world->pod_count; index += 1) {
        struct sim_pod *other = pod->world->pods[index];
        if (other != pod && (found == NULL || sim_pod_is_up(other)) &&
            sim_raft_folder_serial(other->folder) == sim_raft_folder_serial(pod->folder)) {
            found = other;
        }
    }
    return found;
}

bool sim_pod_has_double(const struct sim_pod *pod)
{
    return find_pod_with_cloned_volume(pod) != NULL;
}

const struct sim_pod *sim_pod_running_original(const struct sim_pod *pod)
{
    const struct sim_pod *other = find_pod_with_cloned_volume(pod);
    const bool is_heard = other != NULL && sim_pod_is_ready(other) && !other->is_frozen &&
                          sim_world_leader(pod->world) != NULL &&
                          sim_recover_reaches_leader(pod->world, other) &&
                          sim_recover_reaches_leader(pod->world, pod);
    return is_heard ? other : NULL;
}

bool sim_pod_meets_working_cluster(const struct sim_pod *pod)
{
    size_t peer_count = 0;
    for (size_t index = 0; index < pod->world->pod_count; index += 1) {
        const struct sim_pod *other = pod->world->pods[index];
        if (other == pod || !sim_pod_has_process(other)) {
            continue;
        }
        if (!sim_recover_could_serve(pod->world, pod, other) ||
            !sim_pod_consensus_status(other).has_leader) {
            return false;
        }
        peer_count += 1;
    }
    return peer_count >= 2;
}

int sim_pod_restore_volume(struct sim_pod *pod, const struct sim_pod *source, struct rp_view name)
{
    struct sim_world *world = pod->world;
    const struct sim_volume_snapshot *snapshot = find_snapshot_by_name(source, name);
    if (snapshot == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    if (sim_pod_is_up(pod)) {
        return RP_ERR_BUSY;
    }
    if (source != pod && (world->spec.cluster.consensus != SIM_CONSENSUS_RAFT ||
                          source->world->spec.cluster.consensus != SIM_CONSENSUS_RAFT)) {
        return RP_ERR_UNSUPPORTED;
    }
    struct sim_raft_folder *folder = sim_raft_folder_copy(snapshot->folder, false);
    sim_model_leave(world, SIM_UNJUDGED_RESTORED);
    sim_reach_fault(sim_world_reach(world), "restore_volume");
    sim_pod_count_effect(pod, "restore_volume");
    sim_trace_note(world->trace, "volume-restored", pod->label, strlen(pod->label));
    sim_pod_mark(pod, "volume-restored", name);
    sim_raft_folder_free(pod->folder);
    pod->folder = folder;
    pod->ideal_raft_id = source == pod ? snapshot->ideal_raft_id : pod->ideal_raft_id;
    pod->is_restored = true;
    world->applied_end_at_restore = world->applied_end;
    pod->harm = SIM_LOSS_RESTORED;
    int error = 0;
    if (sim_pod_live_volumes(pod) != NULL) {
        error = sim_pod_live_volumes(pod)->restore(pod, snapshot->live_number, snapshot->files);
    } else {
        sim_store_restore(pod->store, snapshot->files);
    }
    pod->harm = SIM_LOSS_NONE;
    world->check->disk_restored(pod->checked);
    return error;
}

void sim_pod_free_snapshots(struct sim_pod *pod)
{
    for (const struct sim_volume_snapshot *one = pod->snapshots; one != NULL; one = one->older) {
        sim_store_image_free(one->files);
        sim_raft_folder_free(one->folder);
    }
}

/* ---- Damage to the manifest's snapshots ------------------------------------------------------ */

static struct sim_snapshot_damage random_snapshot_damage(const struct sim_pod *pod,
                                                         enum fault_snapshot_kind kind)
{
    struct sim_rng rng;
    sim_rng_init(&rng, pod->world->spec.seed, "snapshot-damage", sim_pod_label(pod),
                 sim_event_queue_now(pod->world->queue));
    return (struct sim_snapshot_damage){
        kind, sim_rng_next(&rng), sim_world_traits(pod->world, pod->life_release),
        sim_effects_expect(sim_world_reach(pod->world), "corrupt_snapshot", sim_pod_label(pod))};
}

bool sim_pod_corrupt_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind)
{
    const struct sim_snapshot_damage damage = random_snapshot_damage(pod, kind);
    if (sim_raft_folder_damage(pod->folder, &damage) != 0) {
        return false;
    }
    sim_pod_record_fault(pod, "corrupt_snapshot", SIM_FAULT_CORRUPT,
                         rp_view_text("the stored snapshot"));
    return true;
}

void sim_pod_corrupt_next_snapshot(struct sim_pod *pod, enum fault_snapshot_kind kind)
{
    const struct sim_snapshot_damage damage = random_snapshot_damage(pod, kind);
    sim_raft_folder_damage_next(pod->folder, &damage);
    sim_pod_record_fault(pod, "corrupt_snapshot", SIM_FAULT_CORRUPT,
                         rp_view_text("the next snapshot"));
}

void sim_pod_mend_snapshot(struct sim_pod *pod)
{
    sim_raft_folder_mend(pod->folder);
}
