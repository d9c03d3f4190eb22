/* Vouches for the files that a pod's disk holds intact (struct rp_unchanged_port), in runs with `shortcuts` or
 * --measure-only, and for walks and rescans also while guarantees are awaited. The answer comes from the ground truth,
 * which the store informs of every change. */
#include "sim/cluster/pod_memory.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_internal.h"

/* With less room above the high-water mark, or with more log entries to come, it depends on the exact moment whether a
 * new file finds a place in the queue. */
#define BURST_COUNT_MAX 64
/* With more missing files, looking up each of them could cost more than a listing. */
#define MISSING_COUNT_MAX 64
#define FAST_STAT_NS      (RP_NS_PER_MS / 2)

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

static bool is_measurement(const struct sim_world *world)
{
    return world->spec.purpose == SIM_PURPOSE_MEASUREMENT;
}

/* Returns true if the ground truth decides what the node would find on its disk. */
static bool is_predictable(const struct sim_pod *pod)
{
    return !needs_each_check(pod) && !sim_pod_is_foreign(pod) &&
           sim_truth_covers(pod->world->truth, sim_pod_manifest(pod));
}

/* A node divides a run among the workers that are idle when it begins, although a download may end long before the run.
 * On a slow disk that overstates the lag of new files. */
static bool would_distort_lag(struct sim_pod *pod)
{
    return sim_store_stat_ns(pod->store) > FAST_STAT_NS &&
           sim_pod_inspect(pod).busy_worker_count > 0;
}

bool sim_pod_find_unchanged(void *state, struct rp_view cursor, struct rp_unchanged *unchanged_out)
{
    struct sim_pod *pod = state;
    struct sim_truth *truth = pod->world->truth;
    const bool is_wanted = pod->world->spec.has_shortcuts || is_measurement(pod->world);
    const bool is_allowed =
        pod->world->run->awaits_guarantees || (is_wanted && !would_distort_lag(pod));
    if (!is_allowed || !is_predictable(pod) || !has_room_for_bursts(pod)) {
        return false;
    }
    const struct sim_truth_file *missing = sim_truth_missing_after(truth, pod, cursor);
    *unchanged_out = (struct rp_unchanged){
        .end_path = missing != NULL ? missing->path : rp_view_make(NULL, 0),
        .stat_ns = sim_store_stat_ns(pod->store),
    };
    return true;
}

bool sim_pod_has_believed_files(void *state)
{
    const struct sim_pod *pod = state;
    struct rp_view cursor = rp_view_make(NULL, 0);
    const bool is_allowed = pod->world->spec.has_shortcuts || is_measurement(pod->world);
    /* The ground truth does not track the output of a merge until that is committed. */
    if (!is_allowed || !is_predictable(pod) || pod->missing_count > MISSING_COUNT_MAX ||
        rp_manifest_next_waiting(sim_pod_manifest(pod), cursor) != NULL) {
        return false;
    }
    const struct sim_truth_file *missing;
    while ((missing = sim_truth_missing_after(pod->world->truth, pod, cursor)) != NULL) {
        if (rp_node_file_belief(pod->node, missing->path).is_present) {
            return false;
        }
        cursor = missing->path;
    }
    return true;
}
