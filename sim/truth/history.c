#include "sim/truth/history.h"

#include "protocol/raft/bridge.h"
#include "protocol/raft/generation.h"
#include "sim/base/memory.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"
#include "sim/cluster/fault_model.h"

/* ---- Forcing a new cluster ------------------------------------------------------------------- */

static bool has_own_cluster_log(const struct sim_pod *pod)
{
    return !pod->is_gone && !sim_pod_is_foreign(pod) && sim_raft_folder_end(pod->folder).index != 0;
}

const char *sim_history_force_obstacle(const struct sim_pod *pod)
{
    if (pod->world->spec.cluster.consensus != SIM_CONSENSUS_RAFT) {
        return "ideal consensus has no majority to lose";
    }
    if (!rp_release_can_force(sim_world_traits(pod->world, pod->release))) {
        return RP_FORCE_NO_ABILITY_TEXT;
    }
    return has_own_cluster_log(pod) ? NULL : RP_FORCE_NO_LOG_TEXT;
}

void sim_history_force(struct sim_pod *pod, uint32_t generation)
{
    pod->forced_generation = generation;
}

static uint32_t next_generation(const struct sim_world *world)
{
    uint64_t generation = 1;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_raft_folder *folder = world->pods[index]->folder;
        const uint64_t known = rp_generation_latest_known(sim_raft_folder_term(folder),
                                                          sim_raft_folder_end(folder).index);
        generation = known > generation ? known : generation;
    }
    return generation < RP_GENERATION_MAX ? (uint32_t)generation + 1 : RP_GENERATION_MAX;
}

uint32_t sim_history_take_order(struct sim_pod *pod)
{
    const uint32_t generation = pod->forced_generation;
    pod->forced_generation = 0;
    if (generation != 0) {
        sim_model_leave(pod->world, SIM_UNJUDGED_FORCED);
    }
    return generation == SIM_GENERATION_NEXT ? next_generation(pod->world) : generation;
}

/* ---- Following the new history --------------------------------------------------------------- */

static void adopt_manifest_as_history(struct sim_pod *pod, const struct rp_manifest *manifest,
                                      const char *mark)
{
    struct sim_world *world = pod->world;
    world->history = rp_history_of(rp_manifest_applied_index(manifest));
    world->applied_end = world->applied_end_at_restore = (struct sim_raft_end){0, 0};
    sim_pod_mark(pod, mark, rp_view_text(""));
    sim_truth_follow(world->truth, pod, manifest);
    world->probed_index = rp_manifest_applied_index(manifest);
    world->check->history_changed(pod->checked, manifest);
}

/* Returns true if no volume holds state that is newer than the restored volume snapshots. */
static bool are_all_volumes_restored(const struct sim_world *world)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (has_own_cluster_log(world->pods[index]) && !world->pods[index]->is_restored) {
            return false;
        }
    }
    return true;
}

/* Returns true if a log that ends at `end` cannot contain the entry. */
static bool lacks_entry(struct sim_raft_end end, struct sim_raft_end entry)
{
    return end.index < entry.index || (end.index == entry.index && end.term != entry.term);
}

/* Returns true if the leader lacks an entry that was committed before a restore, and no other log goes beyond the
 * leader's. The other copies were then on volumes that are lost, so no protocol could have kept the entry. */
static bool has_restore_erased_entries(const struct sim_pod *leader)
{
    const struct sim_world *world = leader->world;
    const struct sim_raft_end end = sim_raft_folder_end(leader->folder);
    bool is_erased = world->applied_end_at_restore.index != 0 && has_own_cluster_log(leader) &&
                     lacks_entry(end, world->applied_end_at_restore);
    for (size_t index = 0; is_erased && index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        is_erased =
            !has_own_cluster_log(pod) || !lacks_entry(end, sim_raft_folder_end(pod->folder));
    }
    return is_erased;
}

/* Makes the leader's whole log the new ground truth, because a leader will commit every entry of its log. */
static void adopt_leader_log_as_history(struct sim_pod *leader)
{
    static const struct rp_manifest_events UNHEARD;
    struct sim_world *world = leader->world;
    struct rp_entry_pool *pool = NULL;
    struct rp_manifest *manifest = NULL;
    sim_must_succeed(rp_entry_pool_new(&world->alloc, &pool));
    sim_must_succeed(rp_manifest_new(sim_world_traits(world, leader->life_release), &world->alloc,
                                     pool, &UNHEARD, &manifest));
    RP_ASSERT(sim_raft_folder_replay(leader->folder, manifest) == 0);
    adopt_manifest_as_history(leader, manifest, "history-restored");
    rp_manifest_free(manifest);
    rp_entry_pool_free(pool);
}

/* Returns the pod that has the log of this member, or NULL. */
static struct sim_pod *find_member(const struct sim_world *world, uint64_t raft_id)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        struct sim_pod *pod = world->pods[index];
        if (has_own_cluster_log(pod) && sim_raft_folder_raft_id(pod->folder) == raft_id) {
            return pod;
        }
    }
    return NULL;
}

/* Follows the leader's log if restores have left no volume with the newer entries. `pod` has seen that leader, and
 * therefore no longer counts as restored. */
static void follow_leader(struct sim_pod *pod, struct sim_pod *leader)
{
    RP_ASSERT(pod != NULL);
    if (leader != NULL && pod->is_restored && are_all_volumes_restored(pod->world)) {
        adopt_leader_log_as_history(leader);
    } else if (leader != NULL && has_restore_erased_entries(leader)) {
        sim_world_warn(pod->world,
                       "Committed changes of the manifest were undone: a volume was restored from "
                       "a snapshot, and all other volumes that had them were lost.");
        adopt_leader_log_as_history(leader);
    }
    pod->is_restored = false;
}

/* A follower may see the leader first, because a sole voter reports its leadership only after its hold
 * (behaviour.md 17.3). */
static void on_leader(struct sim_pod *pod, const struct rp_observation *seen)
{
    if (seen->value != 0) {
        follow_leader(pod, seen->value2 != 0 ? pod : find_member(pod->world, seen->value));
    }
    pod->has_led = pod->has_led || seen->value2 != 0;
}

void sim_history_before_apply(struct sim_pod *pod, struct sim_raft_end entry)
{
    struct sim_world *world = pod->world;
    if (sim_pod_is_foreign(pod)) {
        return;
    }
    /* A sole voter may commit an entry before it reports its leadership. */
    if (pod->is_restored && sim_pod_consensus_status(pod).is_leader) {
        follow_leader(pod, pod);
    }
    if (entry.index > world->applied_end.index) {
        world->applied_end = entry;
    }
}

/* Makes the node's manifest the new ground truth if `index` belongs to a newly forced cluster. The manifest is
 * complete, because a node restores a whole snapshot before it reports the snapshot's first file. */
static void adopt_history_if_forced(struct sim_pod *pod, uint64_t index)
{
    if (rp_history_of(index) > pod->world->history) {
        pod->is_restored = false;
        adopt_manifest_as_history(pod, rp_node_manifest(pod->node), "history-forced");
    }
}

void sim_history_see(struct sim_pod *pod, const struct rp_observation *seen)
{
    switch (seen->kind) {
    case RP_SEE_LEADER: on_leader(pod, seen); break;
    case RP_SEE_FILE_WAITS:
    case RP_SEE_FILE_DELETED:
    case RP_SEE_FILE_REGISTERED:
    case RP_SEE_RESTORED: adopt_history_if_forced(pod, seen->value); break;
    default: break;
    }
}
