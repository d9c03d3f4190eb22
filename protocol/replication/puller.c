#include "protocol/replication/puller.h"

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "protocol/replication/puller_internal.h"

/* Peers that arrive together cause one rescan, not one each. */
#define RESCAN_PAUSE_NS       RP_NS_PER_S
#define RESCAN_AFTER_START_NS (2 * RP_NS_PER_S)

/* ---- Names ------------------------------------------------------------------------------------ */

static const char *const COUNTER_NAMES[] = {
#define COUNTER_NAME(name) #name,
    RP_PULL_COUNTER_TABLE(COUNTER_NAME)
#undef COUNTER_NAME
};

const char *rp_pull_counter_name(size_t index)
{
    RP_ASSERT(index < RP_PULL_COUNTER_COUNT);
    return COUNTER_NAMES[index];
}

uint64_t rp_pull_counter_value(const struct rp_pull_counters *counters, size_t index)
{
    RP_ASSERT(index < RP_PULL_COUNTER_COUNT);
    uint64_t value;
    memcpy(&value, (const uint8_t *)counters + index * sizeof value, sizeof value);
    return value;
}

/* ---- Lists ------------------------------------------------------------------------------------ */

static void list_insert(struct job_list *list, struct job *before, struct job *job)
{
    RP_QUEUE_INSERT(list->first, list->last, before, job);
    job->list = list;
    list->count += 1;
    if (list->total_count != NULL) {
        *list->total_count += 1;
    }
}

void rp_puller_list_append(struct job_list *list, struct job *job)
{
    list_insert(list, list->last, job);
}

void rp_puller_list_remove(struct job *job)
{
    RP_QUEUE_REMOVE(job->list->first, job->list->last, job);
    job->list->count -= 1;
    if (job->list->total_count != NULL) {
        *job->list->total_count -= 1;
    }
    job->list = NULL;
}

/* ---- Jobs ------------------------------------------------------------------------------------- */

static uint32_t size_class_of(const struct rp_puller *puller, int64_t size_bytes)
{
    uint32_t size_class = 0;
    while (puller->traits->pull_queues == RP_PULL_QUEUES_BY_SIZE &&
           size_class + 1 < SIZE_CLASS_COUNT && size_bytes > INT64_C(65536) << 2 * size_class) {
        size_class += 1;
    }
    return size_class;
}

/* Returns the lane of the file's origin, or NULL if memory is short. */
static struct lane *open_lane(struct rp_puller *puller, const struct rp_file_entry *entry)
{
    const uint64_t origin = puller->traits->pull_queues == RP_PULL_QUEUES_BY_SIZE
                                ? rp_table_hash(entry->origin_node_id)
                                : 0;
    struct lane *unused = NULL;
    for (struct lane *lane = &puller->lane; lane != NULL; lane = lane->next) {
        if (lane->origin == origin) {
            return lane;
        }
        unused = lane->job_count == 0 ? lane : unused;
    }
    if (unused == NULL) {
        unused = rp_allocate_zeroed(puller->alloc, sizeof *unused);
        if (unused == NULL) {
            return NULL;
        }
        unused->next = puller->lane.next;
        puller->lane.next = unused;
    }
    unused->origin = origin;
    return unused;
}

static struct job *job_new(struct rp_puller *puller, const struct rp_file_entry *entry,
                           enum rp_announce_source source, bool is_suspect)
{
    struct lane *lane = open_lane(puller, entry);
    struct job *job = lane == NULL ? NULL : rp_allocate_zeroed(puller->alloc, sizeof *job);
    if (job != NULL) {
        job->entry = rp_file_entry_retain(entry);
        job->worker = RP_PULL_NO_WORKER;
        job->size_class = size_class_of(puller, entry->size_bytes);
        job->lane = lane;
        lane->job_count += 1;
        lane->queues[job->size_class].total_count = &puller->queued_count;
        job->source = source;
        job->is_suspect = is_suspect;
    }
    return job;
}

void rp_puller_job_free(struct rp_puller *puller, struct job *job)
{
    if (job != NULL) {
        rp_puller_job_free(puller, job->successor); /* a successor has none of its own */
        job->lane->job_count -= 1;
        rp_file_entry_release(job->entry);
        rp_release(puller->alloc, job);
    }
}

static void count_outcome(struct rp_puller *puller, enum rp_pull_outcome outcome, rp_time_ns now_ns)
{
    struct rp_pull_counters *counters = &puller->counters;
    switch (outcome) {
    case RP_PULL_PULLED: counters->pulled += 1; break;
    case RP_PULL_PRESENT: counters->skipped_local += 1; break;
    case RP_PULL_FAILED:
        counters->failed += 1;
        rp_puller_note_missing(puller, now_ns);
        break;
    case RP_PULL_DROPPED:
        counters->dropped += 1;
        rp_puller_note_missing(puller, now_ns);
        break;
    case RP_PULL_CANCELLED: counters->cancelled += 1; break;
    case RP_PULL_OBSOLETE: counters->obsolete += 1; break;
    default: break;
    }
}

/* The one place where an accepted announcement gets its outcome. */
void rp_puller_end_job(struct rp_puller *puller, struct job *job, enum rp_pull_outcome outcome,
                       rp_time_ns now_ns)
{
    job->outcome = outcome;
    job->has_follower = rp_puller_is_in_flight(puller, job->entry->path);
    count_outcome(puller, outcome, now_ns);
    rp_puller_list_append(&puller->ended, job);
}
#define rp_puller_end_job(puller, job, ...)                                                        \
    (RP_DECIDE((puller)->observer, .explains = RP_SEE_PULL_END, .path = (job)->entry->path),       \
     rp_puller_end_job(puller, job, __VA_ARGS__))

void rp_puller_miss_refresh(struct rp_puller *puller, struct rp_view path)
{
    rp_demotions_add(&puller->missed_refreshes, SIZE_MAX, path, &(struct rp_pull_candidate){0});
}

void rp_puller_forget_in_flight(struct rp_puller *puller, struct job *job)
{
    if (puller->traits->dedup != RP_DEDUP_NONE) {
        rp_table_remove(&puller->in_flight, job->entry->path);
    }
}

/* ---- Rescans ---------------------------------------------------------------------------------- */

/* The pause is hardly longer than the time since a peer started, which makes it double from there. */
static rp_time_ns next_rescan_ns(const struct rp_puller *puller, rp_time_ns now_ns)
{
    rp_time_ns pause_ns = puller->rescan_interval_ns;
    if (puller->peer_started_ns <= now_ns &&
        now_ns - puller->peer_started_ns + RESCAN_AFTER_START_NS < pause_ns) {
        pause_ns = now_ns - puller->peer_started_ns + RESCAN_AFTER_START_NS;
    }
    return rp_time_add(now_ns, pause_ns);
}

void rp_puller_note_missing(struct rp_puller *puller, rp_time_ns now_ns)
{
    puller->is_missing_any = true;
    puller->has_missed = true;
    if (puller->traits->rescan == RP_RESCAN_WHILE_MISSING && !puller->is_stopped &&
        !puller->is_rescanning && puller->rescan_deadline_ns == RP_TIME_NEVER) {
        puller->is_rescan_timed = true;
        puller->rescan_deadline_ns = next_rescan_ns(puller, now_ns);
    }
}

void(rp_puller_begin_rescan)(struct rp_puller *puller)
{
    puller->rescan_deadline_ns = RP_TIME_NEVER;
    puller->is_rescanning = true;
    puller->has_rescan = true;
    puller->has_missed = puller->has_refused = false;
    puller->counters.rescans += 1;
}

/* As soon as may be, instead of when its time has come. */
void rp_puller_hasten_rescan(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (puller->traits->rescan != RP_RESCAN_WHILE_MISSING || !puller->is_missing_any ||
        puller->is_stopped) {
        return;
    }
    if (puller->is_rescanning) {
        puller->is_rescan_wanted = true;
        return;
    }
    rp_time_ns earliest = puller->counters.rescans == 0
                              ? now_ns
                              : rp_time_add(puller->rescan_ended_ns, RESCAN_PAUSE_NS);
    if (earliest < puller->rescan_deadline_ns) {
        puller->is_rescan_timed = false;
        puller->rescan_deadline_ns = earliest;
    }
    if (puller->rescan_deadline_ns <= now_ns) {
        rp_puller_begin_rescan(puller);
    }
}

void rp_puller_walked(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (puller->traits->rescan == RP_RESCAN_INTERVAL && !puller->is_stopped) {
        puller->rescan_deadline_ns = rp_time_add(now_ns, puller->rescan_period_ns);
    }
}

void rp_puller_rescanned(struct rp_puller *puller, uint64_t missing_count, rp_time_ns now_ns)
{
    if (!puller->is_rescanning) {
        return;
    }
    puller->is_rescanning = false;
    puller->rescan_ended_ns = now_ns;
    if (puller->is_stopped) {
        return;
    }
    if (puller->traits->rescan == RP_RESCAN_INTERVAL) {
        puller->is_missing_any = puller->has_missed;
        rp_puller_walked(puller, now_ns);
        return;
    }
    if (missing_count == 0 && !puller->has_missed) {
        puller->is_missing_any = false;
        puller->is_rescan_wanted = false;
        puller->rescan_interval_ns = puller->traits->limits.rescan_s * RP_NS_PER_S;
        return;
    }
    puller->is_missing_any = true;
    if (puller->is_rescan_timed) {
        /* behaviour.md 10.4 */
        rp_time_ns doubled = puller->rescan_interval_ns * 2;
        rp_time_ns max_ns = RP_RESCAN_GROWTH * puller->traits->limits.rescan_s * RP_NS_PER_S;
        puller->rescan_interval_ns = doubled < max_ns ? doubled : max_ns;
    }
    puller->is_rescan_timed = true;
    puller->rescan_deadline_ns = next_rescan_ns(puller, now_ns);
    if (puller->is_rescan_wanted) {
        puller->is_rescan_wanted = false;
        rp_puller_hasten_rescan(puller, now_ns);
    }
}

void rp_puller_peer_started(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (puller->is_missing_any) {
        puller->peer_started_ns = now_ns;
    }
}

/* Half of it: the rescan fills the queue again before the workers run out of jobs. */
void rp_puller_note_room(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (puller->has_refused && rp_puller_queue_depth(puller) <= puller->queue_max / 2) {
        puller->has_refused = false;
        rp_puller_hasten_rescan(puller, now_ns);
    }
}

/* ---- Birth and death -------------------------------------------------------------------------- */

static int make_workers(struct rp_puller *puller)
{
    size_t size = sizeof *puller->workers * puller->worker_count;
    puller->workers = rp_allocate_zeroed(puller->alloc, size);
    if (puller->workers == NULL) {
        return RP_ERR_NOMEM;
    }
    for (uint32_t i = 0; i < puller->worker_count; i += 1) {
        puller->workers[i].deadline_ns = RP_TIME_NEVER;
        rp_arena_init(&puller->workers[i].arena, puller->alloc);
    }
    return 0;
}

int rp_puller_new(const struct rp_puller_settings *settings, const struct rp_alloc *alloc,
                  struct rp_puller **puller_out)
{
    size_t id_length = settings->self_id.length_bytes;
    if (id_length == 0) {
        return RP_ERR_INVALID;
    }
    struct rp_puller *puller = rp_allocate_zeroed(alloc, sizeof *puller + id_length);
    if (puller == NULL) {
        return RP_ERR_NOMEM;
    }
    puller->alloc = alloc;
    memcpy(puller + 1, settings->self_id.bytes, id_length);
    puller->self_id = rp_view_make(puller + 1, id_length);
    puller->traits = settings->traits;
    puller->observer = settings->observer;
    puller->spare_count =
        puller->traits->pull_queues == RP_PULL_QUEUES_BY_SIZE ? SPARE_WORKER_COUNT : 0;
    puller->worker_count = settings->worker_count + puller->spare_count;
    puller->queue_max =
        puller->traits->pull_queues == RP_PULL_QUEUE_UNBOUNDED ? UINT32_MAX : settings->queue_max;
    puller->attempt_max = settings->attempt_max;
    puller->fetch_timeout_ns = settings->fetch_timeout_ns;
    puller->rescan_period_ns = settings->rescan_period_ns;
    puller->rescan_deadline_ns = puller->peer_started_ns = RP_TIME_NEVER;
    puller->rescan_interval_ns = puller->traits->limits.rescan_s * RP_NS_PER_S;
    puller->ready_first = puller->ready_last = RP_PULL_NO_WORKER;
    for (uint32_t i = 0; i < BACKOFF_STEP_COUNT; i += 1) {
        puller->paused[i].total_count = &puller->paused_count;
    }
    rp_table_init(&puller->in_flight, alloc);
    rp_demotions_init(&puller->demotions, alloc);
    rp_demotions_init(&puller->missed_refreshes, alloc);
    if (make_workers(puller) != 0) {
        rp_puller_free(puller);
        return RP_ERR_NOMEM;
    }
    *puller_out = puller;
    return 0;
}

/* Iterates over the lists of jobs without a worker. Returns NULL past the last index. */
static const struct job_list *waiting_list(const struct rp_puller *puller, size_t index)
{
    for (const struct lane *lane = &puller->lane; lane != NULL; lane = lane->next) {
        if (index < SIZE_CLASS_COUNT) {
            return &lane->queues[index];
        }
        index -= SIZE_CLASS_COUNT;
    }
    if (index > BACKOFF_STEP_COUNT) {
        return NULL;
    }
    return index == 0 ? &puller->pausing : &puller->paused[index - 1];
}

static void free_list(struct rp_puller *puller, const struct job_list *list)
{
    while (list->first != NULL) {
        struct job *job = list->first;
        rp_puller_list_remove(job);
        rp_puller_job_free(puller, job);
    }
}

void rp_puller_free(struct rp_puller *puller)
{
    if (puller == NULL) {
        return;
    }
    for (uint32_t i = 0; puller->workers != NULL && i < puller->worker_count; i += 1) {
        rp_puller_job_free(puller, puller->workers[i].job);
        rp_arena_clear(&puller->workers[i].arena);
    }
    for (size_t i = 0; waiting_list(puller, i) != NULL; i += 1) {
        free_list(puller, waiting_list(puller, i));
    }
    free_list(puller, &puller->ended);
    for (struct lane *lane = puller->lane.next, *next; lane != NULL; lane = next) {
        RP_ASSERT(lane->job_count == 0);
        next = lane->next;
        rp_release(puller->alloc, lane);
    }
    rp_file_entry_release(puller->lent);
    rp_table_clear(&puller->in_flight);
    rp_demotions_clear(&puller->demotions);
    rp_demotions_clear(&puller->missed_refreshes);
    rp_release(puller->alloc, puller->workers);
    rp_release(puller->alloc, puller);
}

void rp_puller_start(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (!puller->is_stopped) {
        puller->is_started = true;
        rp_puller_employ(puller, now_ns);
    }
}

static void end_successor(struct rp_puller *puller, struct job *job, enum rp_pull_outcome outcome,
                          rp_time_ns now_ns)
{
    struct job *successor = job->successor;
    if (successor != NULL) {
        job->successor = NULL;
        rp_puller_end_job(puller, successor, outcome, now_ns);
    }
}

static void cancel_list(struct rp_puller *puller, const struct job_list *list, rp_time_ns now_ns)
{
    while (list->first != NULL) {
        struct job *job = list->first;
        rp_puller_list_remove(job);
        rp_puller_forget_in_flight(puller, job);
        rp_puller_end_job(puller, job, RP_PULL_CANCELLED, now_ns);
    }
}

void rp_puller_stop(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (puller->is_stopped) {
        return;
    }
    puller->is_stopped = true;
    puller->rescan_deadline_ns = RP_TIME_NEVER;
    puller->has_rescan = false;
    for (size_t i = 0; waiting_list(puller, i) != NULL; i += 1) {
        cancel_list(puller, waiting_list(puller, i), now_ns);
    }
    for (uint32_t i = 0; i < puller->worker_count; i += 1) {
        struct worker *worker = &puller->workers[i];
        if (worker->state != WORKER_IDLE) {
            end_successor(puller, worker->job, RP_PULL_CANCELLED, now_ns);
            rp_puller_abandon(puller, worker, ABANDON_STOP, now_ns);
        }
    }
}

bool rp_puller_is_idle(const struct rp_puller *puller)
{
    return rp_puller_waiting_count(puller) == 0 && puller->busy_count == 0 &&
           puller->ended.count == 0 && puller->ready_first == RP_PULL_NO_WORKER &&
           !puller->has_rescan;
}

/* ---- Announcements ---------------------------------------------------------------------------- */

static enum rp_announce_result drop(struct rp_puller *puller, rp_time_ns now_ns)
{
    count_outcome(puller, RP_PULL_DROPPED, now_ns);
    return RP_ANNOUNCE_DROPPED;
}

static struct worker *worker_of(struct rp_puller *puller, const struct job *job)
{
    return job->worker == RP_PULL_NO_WORKER ? NULL : &puller->workers[job->worker];
}

/* Does the job in flight, or what waits behind it, already serve this announcement? */
static bool is_served(struct rp_puller *puller, const struct job *job,
                      const struct rp_file_entry *entry)
{
    const struct job *latest = job->successor != NULL ? job->successor : job;
    const struct worker *worker = worker_of(puller, latest);
    bool is_given_up = worker != NULL && worker->abandonment == ABANDON_OBSOLETE;
    if (is_given_up) {
        return false;
    }
    /* Two versions in one batch have one LSN, and the one that is announced last counts. */
    return entry->lsn < latest->entry->lsn || rp_file_entry_same_content(entry, latest->entry);
}

/* RP_DEDUP_SUCCESSOR: a higher log index makes a successor even if the content is the same, and so does a suspicion. */
static bool is_successor(const struct job *job, const struct rp_file_entry *entry, bool is_suspect)
{
    const struct job *latest = job->successor != NULL ? job->successor : job;
    const bool is_newer = entry->lsn == latest->entry->lsn
                              ? !rp_file_entry_same_content(entry, latest->entry)
                              : entry->lsn > latest->entry->lsn;
    return is_newer || (is_suspect && !latest->is_suspect);
}

/* The new version takes the place of the older one if that is in the same queue, and otherwise goes to the end. */
static void take_place(struct job *old, struct job *fresh)
{
    struct job_list *queue = &fresh->lane->queues[fresh->size_class];
    list_insert(queue, old->list == queue ? old : queue->last, fresh);
    rp_puller_list_remove(old);
}

static enum rp_announce_result replace(struct rp_puller *puller, struct job *job,
                                       const struct rp_file_entry *entry,
                                       enum rp_announce_source source, bool is_suspect,
                                       rp_time_ns now_ns)
{
    const struct job *latest = job->successor != NULL ? job->successor : job;
    /* A pull between two attempts has no place in the queue that it could pass on. */
    const bool is_refused =
        job->is_retry && job->list != NULL && puller->queued_count >= puller->queue_max;
    puller->has_refused |= is_refused;
    struct job *fresh =
        is_refused ? NULL : job_new(puller, entry, source, is_suspect || latest->is_suspect);
    if (fresh == NULL) {
        rp_puller_deleted(puller, entry->path,
                          now_ns); /* The older version is obsolete all the same. */
        return drop(puller, now_ns);
    }
    fresh->suspicion = is_suspect ? RP_SUSPECT_REPLACE : latest->suspicion;
    struct worker *worker = worker_of(puller, job);
    if (worker == NULL) {
        int error = rp_table_put(&puller->in_flight, entry->path, fresh, NULL);
        RP_ASSERT(error == 0); /* replaces an equal key: needs no memory */
        take_place(job, fresh);
        rp_puller_end_job(puller, job, RP_PULL_OBSOLETE, now_ns);
        rp_puller_employ(puller, now_ns);
    } else {
        end_successor(puller, job, RP_PULL_OBSOLETE, now_ns);
        job->successor = fresh;
        if (rp_puller_is_versioned(puller)) {
            rp_puller_abandon(puller, worker, ABANDON_OBSOLETE, now_ns);
        }
    }
    puller->counters.enqueued += 1;
    return RP_ANNOUNCE_REPLACED;
}

/* A rescan finds the file again. */
static void displace(struct rp_puller *puller, struct job *job, rp_time_ns now_ns)
{
    rp_puller_list_remove(job);
    rp_puller_forget_in_flight(puller, job);
    rp_puller_end_job(puller, job, RP_PULL_DROPPED, now_ns);
}

void rp_puller_limit_retries(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (puller->paused_count < puller->queue_max) {
        return;
    }
    uint32_t step = BACKOFF_STEP_COUNT - 1;
    while (puller->paused[step].first == NULL) {
        RP_ASSERT(step > 0);
        step -= 1;
    }
    displace(puller, puller->paused[step].first, now_ns);
}

/* A new file displaces the last one of a longer queue. */
static bool make_room(struct rp_puller *puller, const struct rp_file_entry *entry,
                      rp_time_ns now_ns)
{
    const struct lane *own = open_lane(puller, entry);
    if (own == NULL) {
        return false;
    }
    struct job *job = NULL;
    size_t longest_count = own->queues[size_class_of(puller, entry->size_bytes)].count + 1;
    for (const struct lane *lane = &puller->lane; lane != NULL; lane = lane->next) {
        for (uint32_t i = 0; i < SIZE_CLASS_COUNT; i += 1) {
            if (lane->queues[i].count > longest_count) {
                longest_count = lane->queues[i].count;
                job = lane->queues[i].last;
                puller->has_refused = true;
            }
        }
    }
    if (job != NULL) {
        displace(puller, job, now_ns);
    }
    return job != NULL;
}

static enum rp_announce_result enqueue(struct rp_puller *puller, const struct rp_file_entry *entry,
                                       enum rp_announce_source source, bool is_suspect,
                                       rp_time_ns now_ns)
{
    const bool has_backlog = now_ns < puller->backlog.end_ns;
    const size_t depth = puller->queued_count + (has_backlog ? puller->backlog.depth : 0);
    if (depth >= puller->queue_max && !make_room(puller, entry, now_ns)) {
        puller->has_refused = true;
        return drop(puller, now_ns);
    }
    struct job *job = job_new(puller, entry, source, is_suspect);
    if (job == NULL) {
        return drop(puller, now_ns);
    }
    if (puller->traits->dedup != RP_DEDUP_NONE &&
        rp_table_put(&puller->in_flight, job->entry->path, job, NULL) != 0) {
        rp_puller_job_free(puller, job);
        return drop(puller, now_ns);
    }
    if (has_backlog) {
        const rp_time_ns due_ns = now_ns + puller->backlog.wait_ns;
        job->due_ns = due_ns < puller->backlog.end_ns ? due_ns : puller->backlog.end_ns;
    }
    rp_puller_list_append(&job->lane->queues[job->size_class], job);
    puller->counters.enqueued += 1;
    rp_puller_employ(puller, now_ns);
    return RP_ANNOUNCE_QUEUED;
}

/* An own file that is taken for present without a look. */
static bool skips_own(const struct rp_puller *puller, const struct rp_file_entry *entry,
                      enum rp_announce_source source)
{
    enum rp_own_files rule = puller->traits->own_files;
    bool is_trusted = rule == RP_OWN_FILES_SKIPPED ||
                      (rule == RP_OWN_FILES_WALKED && source == RP_ANNOUNCE_APPLIED);
    return is_trusted && rp_view_equal(entry->origin_node_id, puller->self_id);
}

/* behaviour.md 7.2 */
void rp_puller_skip(struct rp_puller *puller)
{
    puller->counters.skipped_dup += 1;
}

void rp_puller_skip_own(struct rp_puller *puller)
{
    puller->counters.skipped_self += 1;
}

void rp_puller_pass_over(struct rp_puller *puller, uint64_t count,
                         const struct rp_pull_backlog *backlog)
{
    puller->counters.enqueued += count;
    puller->counters.skipped_local += count;
    puller->backlog = *backlog;
}

void rp_puller_resume_pass(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (!puller->backlog.is_ahead) {
        return;
    }
    puller->backlog = (struct rp_pull_backlog){0};
    /* Files are pulled in order, so the jobs that wait behind the backlog would keep the workers idle. */
    for (struct job *job = puller->lane.queues[0].first; job != NULL; job = job->next) {
        job->due_ns = 0;
    }
    rp_puller_employ(puller, now_ns);
}

static enum rp_announce_result announce(struct rp_puller *puller, const struct rp_file_entry *entry,
                                        enum rp_announce_source source, bool is_suspect,
                                        rp_time_ns now_ns)
{
    if (puller->is_stopped) {
        return RP_ANNOUNCE_STOPPED;
    }
    if (skips_own(puller, entry, source)) {
        rp_puller_skip_own(puller);
        return RP_ANNOUNCE_SELF;
    }
    if (source == RP_ANNOUNCE_WALK || source == RP_ANNOUNCE_RESCAN) {
        puller->backlog.depth = 0; /* The pass fills the queue itself again. */
    }
    struct job *job = puller->traits->dedup == RP_DEDUP_NONE
                          ? NULL
                          : rp_table_get(&puller->in_flight, entry->path);
    if (job == NULL) {
        is_suspect |= rp_demotions_forget(&puller->missed_refreshes, entry->path);
        const enum rp_announce_result result = enqueue(puller, entry, source, is_suspect, now_ns);
        if (is_suspect && result == RP_ANNOUNCE_DROPPED) {
            rp_puller_miss_refresh(puller, entry->path);
        }
        return result;
    }
    if (puller->traits->dedup == RP_DEDUP_SUCCESSOR
            ? is_successor(job, entry, is_suspect)
            : rp_puller_is_versioned(puller) && !is_served(puller, job, entry)) {
        return replace(puller, job, entry, source, is_suspect, now_ns);
    }
    puller->counters.skipped_dup += 1;
    return RP_ANNOUNCE_DUPLICATE;
}

enum rp_announce_result rp_puller_announce(struct rp_puller *puller,
                                           const struct rp_file_entry *entry,
                                           enum rp_announce_source source, rp_time_ns now_ns)
{
    return announce(puller, entry, source, false, now_ns);
}

static void set_suspicion(struct rp_puller *puller, struct rp_view path,
                          enum rp_suspicion suspicion)
{
    struct job *job = rp_table_get(&puller->in_flight, path);
    if (job != NULL) {
        (job->successor != NULL ? job->successor : job)->suspicion = suspicion;
    }
}

enum rp_announce_result rp_puller_announce_suspect(struct rp_puller *puller,
                                                   const struct rp_file_entry *entry,
                                                   enum rp_announce_source source,
                                                   rp_time_ns now_ns)
{
    RP_ASSERT(puller->traits->dedup == RP_DEDUP_SUCCESSOR);
    const enum rp_announce_result result = announce(puller, entry, source, true, now_ns);
    if (source == RP_ANNOUNCE_WALK || source == RP_ANNOUNCE_RESCAN) {
        set_suspicion(puller, entry->path, RP_SUSPECT_LOOK_UP);
    }
    return result;
}

void rp_puller_verify_first(struct rp_puller *puller, struct rp_view path)
{
    set_suspicion(puller, path, RP_SUSPECT_VERIFY);
}

void rp_puller_deleted(struct rp_puller *puller, struct rp_view path, rp_time_ns now_ns)
{
    const bool is_heard = puller->traits->pull_membership == RP_PULL_MEMBERSHIP_HEARD;
    if (is_heard || puller->traits->dedup == RP_DEDUP_SUCCESSOR) {
        (void)rp_demotions_forget(&puller->demotions, path);
        (void)rp_demotions_forget(&puller->missed_refreshes, path);
    }
    struct job *job = is_heard ? rp_table_get(&puller->in_flight, path) : NULL;
    if (job == NULL) {
        return;
    }
    struct worker *worker = worker_of(puller, job);
    if (worker != NULL) {
        end_successor(puller, job, RP_PULL_OBSOLETE, now_ns);
        rp_puller_abandon(puller, worker, ABANDON_OBSOLETE, now_ns);
        return;
    }
    rp_puller_list_remove(job);
    rp_puller_forget_in_flight(puller, job);
    rp_puller_end_job(puller, job, RP_PULL_OBSOLETE, now_ns);
}

/* ---- What it knows ---------------------------------------------------------------------------- */

const struct rp_pull_counters *rp_puller_counters(struct rp_puller *puller)
{
    puller->counters.queue_depth = rp_puller_queue_depth(puller);
    puller->counters.inflight_count = rp_table_count(&puller->in_flight);
    return &puller->counters;
}

size_t rp_puller_queue_depth(const struct rp_puller *puller)
{
    return puller->queued_count;
}

bool rp_puller_has_room(const struct rp_puller *puller)
{
    return puller->queued_count < puller->queue_max;
}

uint32_t rp_puller_worker_count(const struct rp_puller *puller)
{
    return puller->worker_count;
}

uint32_t rp_puller_idle_count(const struct rp_puller *puller)
{
    return puller->worker_count - puller->busy_count;
}

const struct rp_file_entry *rp_puller_next_in_flight(const struct rp_puller *puller, size_t *cursor)
{
    const struct job *job = rp_table_next(&puller->in_flight, cursor);
    if (job == NULL) {
        return NULL;
    }
    return job->successor != NULL ? job->successor->entry : job->entry;
}

bool rp_puller_is_in_flight(const struct rp_puller *puller, struct rp_view path)
{
    return rp_table_get(&puller->in_flight, path) != NULL;
}

bool rp_puller_is_missing_any(const struct rp_puller *puller)
{
    return puller->is_missing_any;
}

bool rp_puller_is_rescan_due(const struct rp_puller *puller)
{
    return puller->is_rescanning || puller->rescan_deadline_ns != RP_TIME_NEVER;
}

struct rp_pull_progress rp_puller_progress(const struct rp_puller *puller, struct rp_view path)
{
    static const char *const STEPS[] = {[WORKER_CHECKING] = "checking",
                                        [WORKER_RESOLVING] = "resolving",
                                        [WORKER_FETCHING] = "fetching",
                                        [WORKER_BACKOFF] = "backoff"};
    for (uint32_t index = 0; index < puller->busy_end; index += 1) {
        const struct worker *worker = &puller->workers[index];
        if (worker->job != NULL && rp_view_equal(worker->job->entry->path, path)) {
            struct rp_pull_progress progress = {.step = STEPS[worker->state],
                                                .attempt = worker->job->attempt};
            if (worker->state == WORKER_FETCHING) {
                progress.peer_id = worker->candidates[worker->candidate_index].node_id;
            }
            return progress;
        }
    }
    const struct job_list *list;
    for (size_t row = 0; (list = waiting_list(puller, row)) != NULL; row += 1) {
        for (const struct job *job = list->first; job != NULL; job = job->next) {
            if (rp_view_equal(job->entry->path, path)) {
                return (struct rp_pull_progress){.step = job->attempt == 0 ? "queued" : "backoff",
                                                 .attempt = job->attempt};
            }
        }
    }
    return (struct rp_pull_progress){.step = NULL};
}
