/* The queue of pulls and its workers: uses-workers, no-starvation, bounded-state. */
#include "protocol/limits.h"
#include "sim/checkers/transfer/transfer.h"
#include "sim/cluster/pod_memory.h"

/* behaviour.md 7.2. Arc's releases have only class 0. */
#define CLASS_COUNT 10u
#define SPARE_COUNT 4u

struct size_class {
    uint64_t waiting_count, active_count;
    uint64_t passed_count; /* pulls of other classes that began while this one had no worker */
};

/* Files of one origin and size class are pulled in order. */
struct origin {
    struct rp_view id;
    uint64_t begun_counts[CLASS_COUNT];
};

/* State for a life of a pod. */
struct queue {
    struct size_class classes[CLASS_COUNT];
    struct rp_table origins; /* by node id -> struct origin */
    uint32_t
        class_max; /* the largest class so far; each spare worker is two classes below the others */
    rp_time_ns blocked_ns;     /* since when a small file has waited behind large ones, or 0 */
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

static uint64_t worker_count(const struct check_pod *pod)
{
    uint64_t count = pod->config->replication_pull_workers;
    return count == 0 ? 4 : count;
}

static bool has_size_classes(const struct check_pod *pod)
{
    return check_traits(pod)->pull_queues == RP_PULL_QUEUES_BY_SIZE;
}

uint64_t check_pull_count_max(const struct check_pod *pod)
{
    const struct queue *queue = pod->process_state[CHECK_QUEUE];
    return worker_count(pod) +
           (rp_table_count(&queue->origins) > 1 ? SPARE_COUNT : queue->class_max / 2);
}

static uint32_t size_class_of(const struct check_pod *pod, uint64_t size_bytes)
{
    uint32_t size_class = 0;
    for (uint64_t max_bytes = 65536; size_bytes > max_bytes && size_class + 1 < CLASS_COUNT;
         max_bytes *= 4) {
        size_class += 1;
    }
    return has_size_classes(pod) ? size_class : 0;
}

/* Retries have half of the workers. */
void check_queue_changes(struct check_pod *pod, const struct check_pull *pull, int change)
{
    struct queue *queue = pod->process_state[CHECK_QUEUE];
    const struct check_process *life = &pod->process;
    if (life->active_count >= worker_count(pod) ||
        life->retry_count >= (worker_count(pod) + 1) / 2) {
        pod->process.taken_ns = check_clock(pod);
    }
    queue->classes[size_class_of(pod, pull->size_bytes)].active_count += (uint64_t)change;
}

/* behaviour.md 7.2: no more pulls of its origin and size class begin before it than are open now. Workers that take
 * files in one moment may report them in any order. */
static void take_turn(struct check_pod *pod, struct check_path *record)
{
    record->begun_max = *record->begun_count + pod->process.owed_count + worker_count(pod);
}

void check_queue_recount(struct check_pod *pod, struct check_path *record, uint64_t waited,
                         uint64_t waiting)
{
    struct queue *queue = pod->process_state[CHECK_QUEUE];
    struct size_class *class = &queue->classes[record->size_class];
    class->waiting_count += waiting - waited;
    class->passed_count = waiting < waited ? 0 : class->passed_count;
    if (waited == 0 && waiting != 0) {
        record->begun_before = *record->begun_count;
        record->waiting_before = pod->process.waiting_count;
        take_turn(pod, record);
    }
}

void check_queue_resized(struct check_pod *pod, struct check_path *record, int64_t size_bytes,
                         uint64_t waiting)
{
    const uint32_t size_class = size_class_of(pod, size_bytes < 0 ? 0 : (uint64_t)size_bytes);
    struct queue *queue = pod->process_state[CHECK_QUEUE];
    queue->class_max = size_class > queue->class_max ? size_class : queue->class_max;
    const struct rp_file_entry *entry =
        has_size_classes(pod) ? check_entry(pod, record->path) : NULL;
    /* A stand-in has no entry, and counts as an origin of its own. */
    const struct rp_view unlisted = has_size_classes(pod) ? record->path : rp_view_text("any");
    struct origin *origin =
        check_record(&queue->origins, &pod->memory.alloc,
                     entry != NULL ? entry->origin_node_id : unlisted, sizeof *origin);
    if (&origin->begun_counts[size_class] != record->begun_count) {
        record->begun_count = &origin->begun_counts[size_class];
        check_queue_recount(pod, record, waiting, 0);
        record->size_class = size_class;
        check_queue_recount(pod, record, 0, waiting);
    }
}

/* A size class with waiting files and no worker gets one after each other class has had its turn. Spare workers take
 * nothing from it. */
static void check_other_classes(struct check_pod *pod, const struct check_path *record)
{
    struct queue *queue = pod->process_state[CHECK_QUEUE];
    for (uint32_t row = 0; row < CLASS_COUNT && pod->process.active_count < worker_count(pod);
         row += 1) {
        struct size_class *class = &queue->classes[row];
        if (row != record->size_class && class->waiting_count > 0 && class->active_count == 0) {
            class->passed_count += 1;
            check_require(pod, SIM_PROP_NO_STARVATION,
                          class->passed_count <= 2 * (CLASS_COUNT + check_pull_count_max(pod)),
                          "pull-begin/size",
                          "%.*s is the last of %llu downloads that began while files of another "
                          "size got no worker",
                          CHECK_TEXT(record->path), (unsigned long long)class->passed_count);
        }
    }
}

/* properties.md, no-starvation: pulls that waited before this one do not overtake it. A new version may go to the end of
 * the queue, but not again and again. */
void check_queue_begins(struct check_pod *pod, struct check_path *record, bool has_waited)
{
    if (record->begun_count == NULL) {
        return; /* outcome-accounting reports a pull without an announcement. */
    }
    uint64_t begun = *record->begun_count - record->begun_before;
    uint64_t bound = record->waiting_before + queue_max(pod) + worker_count(pod);
    if (has_waited) {
        check_require(pod, SIM_PROP_NO_STARVATION,
                      begun <= bound && *record->begun_count <= record->begun_max, "pull-begin",
                      "%llu downloads began while %.*s was queued behind only %llu",
                      (unsigned long long)begun, CHECK_TEXT(record->path),
                      (unsigned long long)record->waiting_before);
    }
    *record->begun_count += 1;
    check_other_classes(pod, record);
}

/* Returns true if a file waits although all running pulls are at least two size classes above it. */
static bool is_small_file_blocked(const struct queue *queue)
{
    uint32_t row = 0;
    while (row + 2 < CLASS_COUNT &&
           queue->classes[row].waiting_count + queue->classes[row].active_count == 0) {
        row += 1;
    }
    return row + 2 < CLASS_COUNT &&
           queue->classes[row].active_count + queue->classes[row + 1].active_count == 0;
}

static void check_small_files(struct check_pod *pod)
{
    struct queue *queue = pod->process_state[CHECK_QUEUE];
    const struct check_process *life = &pod->process;
    if (life->waiting_count == 0 || life->active_count == 0 || life->is_stopping ||
        life->active_count >= worker_count(pod) + SPARE_COUNT || !is_small_file_blocked(queue)) {
        queue->blocked_ns = 0;
    } else if (queue->blocked_ns == 0) {
        queue->blocked_ns = check_clock(pod);
    } else if (check_elapsed(pod, queue->blocked_ns) > TICK_NS) {
        queue->blocked_ns = 0;
        check_violate(pod, SIM_PROP_NO_STARVATION, "behind-bulk",
                      "a small file waits while all %llu running downloads are much larger",
                      (unsigned long long)life->active_count);
    }
}

/* A long queue that is full has many files of some size class, and one of those can make room. */
static void check_dropped(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct queue *queue = pod->process_state[CHECK_QUEUE];
    if (has_size_classes(pod) && pod->process.waiting_count >= queue_max(pod) / 2 &&
        queue_max(pod) >= 16 * check_pull_count_max(pod) && !sim_pod_lacked_memory(pod->pod)) {
        check_require(pod, SIM_PROP_NO_STARVATION,
                      queue->classes[size_class_of(pod, (uint64_t)seen->size_bytes)].waiting_count >
                          0,
                      "dropped", "%.*s is dropped because files of other sizes fill the queue",
                      CHECK_TEXT(seen->path));
    }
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
    check_small_files(pod);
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
    } else if (seen->value == RP_ANNOUNCE_DROPPED) {
        check_dropped(pod, seen);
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
    if (check_traits(pod)->pull_queues == RP_PULL_QUEUE_UNBOUNDED) {
        return;
    }
    uint64_t bound = queue_max(pod) + 2 * check_pull_count_max(pod);
    const uint64_t count = pod->process.waiting_count + pod->process.active_count;
    check_require(pod, SIM_PROP_BOUNDED_STATE, count <= bound, "queue",
                  "%llu announcements are pending; the limit is %llu", (unsigned long long)count,
                  (unsigned long long)bound);
}

static void rest(struct check_pod *pod, struct check_idle *rest)
{
    const struct rp_node_inspection *inspection = &rest->inspection;
    if (!inspection->is_idle) {
        return;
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
