/* The queue of pulls and its workers: uses-workers, no-starvation, bounded-state. */
#include "protocol/limits.h"
#include "sim/checkers/transfer/transfer.h"
#include "sim/cluster/pod_memory.h"

/* State for a life of a pod. */
struct queue {
    bool has_overrun;          /* the last announcement of a walk or rescan went beyond the mark */
    rp_time_ns overrun_ns;     /* when it did */
    rp_time_ns backlog_end_ns; /* until then, files that were passed over occupy the workers */
};

/* A tick of the node's own making: work is handed out by an event due at once. */
#define TICK_NS (100 * RP_NS_PER_MS)

static uint64_t queue_max(struct check_pod *pod)
{
    uint64_t max = pod->config->replication_queue_size;
    return max == 0 ? 1024 : max;
}

static uint64_t worker_count(struct check_pod *pod)
{
    uint64_t count = pod->config->replication_pull_workers;
    return count == 0 ? 4 : count;
}

/* Before a pull gets a worker or gives it back. Retries have half of the workers. */
void check_queue_changes(struct check_pod *pod)
{
    const struct check_process *life = &pod->process;
    if (life->active_count >= worker_count(pod) ||
        life->retry_count >= (worker_count(pod) + 1) / 2) {
        pod->process.taken_ns = check_clock(pod);
    }
}

/* behaviour.md 7.2: no more pulls begin before it than are open now. Workers that take files in one moment may tell
 * of them in any order. */
static void take_turn(struct check_pod *pod, struct check_path *record)
{
    record->begun_max = pod->process.begun_count + pod->process.owed_count + worker_count(pod);
}

/* The path waits from now on. */
void check_queue_accepted(struct check_pod *pod, struct check_path *record)
{
    record->begun_before = pod->process.begun_count;
    record->waiting_before = pod->process.waiting_count;
    take_turn(pod, record);
}

/* properties.md, no-starvation: of the pulls that began since, those that waited before it are no
 * overtakers. A new version may go to the end of the queue, but not again and again. */
void check_queue_begins(struct check_pod *pod, struct check_path *record)
{
    uint64_t begun = pod->process.begun_count - record->begun_before;
    uint64_t bound = record->waiting_before + queue_max(pod) + worker_count(pod);
    check_require(pod, SIM_PROP_NO_STARVATION,
                  begun <= bound && pod->process.begun_count <= record->begun_max, "pull-begin",
                  "%llu downloads began while %.*s was queued behind only %llu",
                  (unsigned long long)begun, CHECK_TEXT(record->path),
                  (unsigned long long)record->waiting_before);
}

/* Before the first pull the workers may not have been started. */
static void check_workers(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    const struct queue *queue = pod->process_state[CHECK_QUEUE];
    struct check_process *life = &pod->process;
    bool is_idle_in_vain = life->waiting_count > 0 && life->active_count < worker_count(pod) &&
                           life->begun_count > 0 && !life->is_stopping &&
                           check_clock(pod) >= queue->backlog_end_ns;
    rp_time_ns now_ns = is_idle_in_vain ? check_clock(pod) : 0;
    if (life->waiting_count > 0) {
        check_reached(pod, SIM_PROP_USES_WORKERS);
    }
    if (!is_idle_in_vain || life->idle_ns == 0) {
        life->idle_ns = now_ns;
    } else if (now_ns > life->idle_ns + TICK_NS) {
        life->idle_ns = now_ns;
        check_violate(pod, SIM_PROP_USES_WORKERS, "backlog",
                      "%llu files are queued, but only %llu workers are busy",
                      (unsigned long long)life->waiting_count,
                      (unsigned long long)life->active_count);
    }
}

static void on_unchanged(struct check_pod *pod, const struct rp_observation *seen)
{
    struct queue *queue = pod->process_state[CHECK_QUEUE];
    const rp_time_ns end_ns = check_clock(pod) + seen->value2;
    check_workers(pod, seen);
    queue->backlog_end_ns = end_ns > queue->backlog_end_ns ? end_ns : queue->backlog_end_ns;
}

/* behaviour.md 10.2 */
static uint64_t high_water(struct check_pod *pod)
{
    uint64_t ppm = pod->config->replication_catchup_queue_high_water_ppm;
    uint64_t mark = queue_max(pod) * (ppm > 0 && ppm < 1000000 ? ppm : 800000) / 1000000;
    return mark == 0 ? 1 : mark;
}

/* What waits by the observations may have a worker or an outcome that the node has yet to tell of. */
static bool is_overrun(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    if (seen->value != RP_ANNOUNCE_QUEUED || pod->process.waiting_count <= high_water(pod) ||
        node == NULL) {
        return seen->value == RP_ANNOUNCE_DROPPED && !sim_pod_lacked_memory(pod->pod);
    }
    struct rp_catchup_status status;
    rp_node_catchup_status(node, &status);
    return (uint64_t)status.queue_depth > high_water(pod);
}

/* Walks and rescans pause at the high-water mark, and leave the rest of the queue to new files. One announcement may
 * have been decided on before the queue filled; a second in the same moment was not. */
static void check_back_pressure(struct check_pod *pod, const struct rp_observation *seen)
{
    struct queue *queue = pod->process_state[CHECK_QUEUE];
    bool had_overrun = queue->has_overrun;
    queue->has_overrun = is_overrun(pod, seen);
    if (!queue->has_overrun) {
        return;
    }
    if (had_overrun && queue->overrun_ns == check_now(pod->checks)) {
        check_violate(pod, SIM_PROP_BOUNDED_STATE, "queue/high-water",
                      "catch-up queues %.*s above the high-water mark of %llu",
                      CHECK_TEXT(seen->path), (unsigned long long)high_water(pod));
    }
    queue->overrun_ns = check_now(pod->checks);
}

static void on_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    check_workers(pod, seen);
    if (seen->value == RP_ANNOUNCE_QUEUED || seen->value == RP_ANNOUNCE_REPLACED) {
        take_turn(pod, check_path_find(pod, seen->path));
    }
    if (seen->value2 == RP_ANNOUNCE_WALK || seen->value2 == RP_ANNOUNCE_RESCAN) {
        check_back_pressure(pod, seen);
    }
}

/* Outcomes are told before the next pull begins, so nothing that ended is counted here. A successor
 * waits for each pull under way at most. */
static void on_pull_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    check_workers(pod, seen);
    uint64_t bound = queue_max(pod) + 2 * worker_count(pod);
    check_require(pod, SIM_PROP_BOUNDED_STATE, pod->process.owed_count <= bound, "queue",
                  "%llu announcements are pending; the limit is %llu",
                  (unsigned long long)pod->process.owed_count, (unsigned long long)bound);
}

static void rest(struct check_pod *pod, struct check_idle *rest)
{
    const uint64_t accepted_count = pod->process.observed[RP_SEE_REQUEST_ACCEPTED].count;
    const struct rp_node_inspection *inspection = &rest->inspection;
    if (!inspection->is_idle) {
        return;
    }
    if (inspection->nonce_count > accepted_count || inspection->nonce_count > RP_NONCE_COUNT_MAX) {
        check_violate(pod, SIM_PROP_BOUNDED_STATE, "nonces",
                      "%zu nonces are cached for only %llu accepted requests",
                      inspection->nonce_count, (unsigned long long)accepted_count);
    }
    if (inspection->peer_count > RP_PEER_COUNT_MAX) {
        check_violate(pod, SIM_PROP_BOUNDED_STATE, "peers",
                      "the registry exceeds its limit with %zu peers", inspection->peer_count);
    }
}

const struct checker checker_queue = {
    .process_bytes = sizeof(struct queue),
    .on[RP_SEE_ANNOUNCED] = on_announced,
    .on[RP_SEE_PULL_BEGIN] = on_pull_begin,
    .on[RP_SEE_UNCHANGED] = on_unchanged,
    .on_any = check_workers,
    .idle = rest,
};
