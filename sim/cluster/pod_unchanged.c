/* Vouches for the files that a pod's disk holds intact (struct rp_unchanged_port), in runs with `shortcuts` and while
 * guarantees are awaited. The answer comes from the ground truth, which the store informs of every change. */
#include "sim/cluster/pod_memory.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"

/* With less room above the high-water mark, or with more log entries to come, it depends on the exact moment whether a
 * new file finds a place in the queue. */
#define BURST_COUNT_MAX 64

static bool has_room_for_bursts(const struct sim_pod *pod)
{
    const struct rp_config *config = &pod->config;
    const uint64_t spare_ppm = 1000000 - config->replication_catchup_queue_high_water_ppm;
    return config->replication_queue_size * spare_ppm / 1000000 >= BURST_COUNT_MAX &&
           rp_manifest_applied_index(sim_pod_manifest(pod)) + BURST_COUNT_MAX >=
               sim_truth_last_index(pod->world->truth);
}

/* Returns true if a fault or an observer could act on the check of a single file. */
static bool needs_each_check(const struct sim_pod *pod)
{
    return !sim_store_is_healthy(pod->store) || sim_pod_lacked_memory_since(pod, 0) ||
           pod->stop_at_event != 0 || pod->world->run->protocol_watch.occurred != NULL;
}

bool sim_pod_find_unchanged(void *state, struct rp_view cursor, struct rp_unchanged *unchanged_out)
{
    struct sim_pod *pod = state;
    const struct sim_truth *truth = pod->world->truth;
    const bool is_allowed = pod->world->spec.has_shortcuts || pod->world->run->awaits_guarantees;
    if (!is_allowed || needs_each_check(pod) || sim_pod_is_foreign(pod) ||
        !has_room_for_bursts(pod) || !sim_truth_covers(truth, sim_pod_manifest(pod))) {
        return false;
    }
    const struct sim_truth_file *missing = sim_truth_missing_after(truth, pod, cursor);
    *unchanged_out = (struct rp_unchanged){
        .end_path = missing != NULL ? missing->path : rp_view_make(NULL, 0),
        .stat_ns = sim_store_stat_ns(pod->store),
    };
    return true;
}
