#include "protocol/replication/puller_internal.h"

#include "protocol/base/error.h"
#include "protocol/base/panic.h"

/* ---- Release differences ---------------------------------------------------------------------- */

bool rp_puller_is_versioned(const struct rp_puller *puller)
{
    return puller->traits->dedup == RP_DEDUP_VERSION;
}

/* behaviour.md 7.3: only a puller that walks several peers tells a cancelled try from a failed one. */
static bool ends_when_cancelled(const struct rp_puller *puller)
{
    return puller->traits->candidates != RP_CANDIDATES_ORIGIN;
}

/* behaviour.md 7.4: how often may wrong bytes come in one attempt? Is their sender asked last from then on,
 * or a copy doubted that was here before? */
struct mismatch_rule {
    uint32_t count_max;
    bool is_demoting, leaves_doubt;
    size_t path_max; /* for which that is remembered */
};

static struct mismatch_rule mismatch_rule(const struct rp_traits *traits)
{
    static const struct mismatch_rule RULES[] = {
        [RP_MISMATCH_RETRIES_FIRST] = {.count_max = 1},
        [RP_MISMATCH_ASKS_THREE] = {.count_max = 3, .leaves_doubt = true, .path_max = 1024},
        [RP_MISMATCH_DEMOTES_PEER] = {.count_max = 1, .is_demoting = true, .path_max = 4096},
    };
    return RULES[traits->after_mismatch];
}

/* behaviour.md 7.6: in older releases, the first attempt never looks for what an earlier pull left. */
static enum rp_resume resume_of(const struct rp_puller *puller, const struct worker *worker)
{
    bool is_fresh = worker->is_starting_over ||
                    (worker->job->attempt == 1 && puller->traits->resume < RP_RESUME_PART_AT_ONCE);
    return is_fresh ? RP_RESUME_NEVER : puller->traits->resume;
}

/* Existence is a quick look. A judgement by content may have to read the whole file, which takes as long
 * as it is large: there the node bounds each call of the store (node_presence.c). */
static rp_time_ns check_timeout(const struct rp_puller *puller, const struct job *job)
{
    return puller->traits->presence == RP_PRESENT_VERIFIED || job->is_suspect
               ? RP_TIME_NEVER
               : RP_SERVE_EXISTS_TIMEOUT_NS;
}

/* wire.md 6: where the body is unbounded, so is the try. */
static rp_time_ns try_timeout(const struct rp_puller *puller)
{
    return puller->traits->body_deadline == RP_BODY_BOUND ? puller->fetch_timeout_ns
                                                          : RP_TIME_NEVER;
}
/* ---- Workers' actions ------------------------------------------------------------------------- */

static void make_ready(struct rp_puller *puller, uint32_t index)
{
    struct worker *worker = &puller->workers[index];
    if (worker->is_ready) {
        return;
    }
    worker->is_ready = true;
    worker->next_ready = RP_PULL_NO_WORKER;
    if (puller->ready_last == RP_PULL_NO_WORKER) {
        puller->ready_first = index;
    } else {
        puller->workers[puller->ready_last].next_ready = index;
    }
    puller->ready_last = index;
}

static void enter(struct rp_puller *puller, struct worker *worker, enum worker_state state,
                  rp_time_ns deadline_ns)
{
    worker->state = state;
    worker->deadline_ns = deadline_ns;
    worker->has_action = state != WORKER_BACKOFF;
    worker->has_cancel = false;
    if (worker->has_action) {
        make_ready(puller, worker->job->worker);
    }
}

static void begin_attempt(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    worker->job->attempt += 1;
    worker->mismatch_count = 0;
    worker->has_resumed = worker->is_starting_over = false;
    enter(puller, worker, WORKER_CHECKING, rp_time_add(now_ns, check_timeout(puller, worker->job)));
}

/* ---- Who is next ------------------------------------------------------------------------------- */

size_t rp_puller_waiting_count(const struct rp_puller *puller)
{
    return rp_puller_queue_depth(puller) + puller->pausing.count + puller->paused_count;
}

/* The load counts the jobs of the busy workers. */
struct load {
    uint32_t retry_count, first_attempt_counts[SIZE_CLASS_COUNT];
    uint32_t class_end; /* only the size classes below this one may get a worker */
};

static bool are_all_busy(const struct rp_puller *puller)
{
    return puller->busy_count >= puller->worker_count - puller->spare_count;
}

static struct load load_of(const struct rp_puller *puller)
{
    const bool is_full = are_all_busy(puller);
    struct load load = {.class_end = SIZE_CLASS_COUNT};
    for (uint32_t i = 0; i < puller->busy_end && load.class_end > 0; i += 1) {
        const struct job *job = puller->workers[i].job;
        if (job != NULL) {
            load.retry_count += job->is_retry;
            load.first_attempt_counts[job->size_class] += !job->is_retry;
            if (is_full && job->size_class <= load.class_end) {
                load.class_end = job->size_class > 0 ? job->size_class - 1 : 0;
            }
        }
    }
    return load;
}

static struct job *first_retry(const struct rp_puller *puller)
{
    struct job *first = NULL;
    for (uint32_t i = 0; puller->paused_count > 0 && i < BACKOFF_STEP_COUNT; i += 1) {
        struct job *head = puller->paused[i].first;
        if (head != NULL && (first == NULL || head->due_ns < first->due_ns)) {
            first = head;
        }
    }
    return first;
}

/* Returns the first job in this size class of the origin with the fewest workers, and among equals of the one that has
 * waited longest. Returns NULL if the class has none. */
static struct job *first_of_class(const struct rp_puller *puller, uint32_t size_class)
{
    const struct lane *best = &puller->lane;
    for (const struct lane *lane = best->next; lane != NULL; lane = lane->next) {
        const bool is_before = lane->busy_count == best->busy_count
                                   ? lane->turn < best->turn
                                   : lane->busy_count < best->busy_count;
        if (lane->queues[size_class].count > 0 &&
            (best->queues[size_class].count == 0 || is_before)) {
            best = lane;
        }
    }
    return best->queues[size_class].first;
}

/* Returns the smallest queued job whose origin has no worker, if a spare worker is free. */
static struct job *first_unserved(const struct rp_puller *puller)
{
    if (puller->queued_count == 0 || puller->lane.next == NULL || !are_all_busy(puller) ||
        puller->busy_count == puller->worker_count) {
        return NULL;
    }
    for (uint32_t i = 0; i < SIZE_CLASS_COUNT; i += 1) {
        struct job *head = first_of_class(puller, i);
        if (head != NULL && head->lane->busy_count == 0) {
            return head;
        }
    }
    return NULL;
}

/* Jobs that failed before never have more than half of the workers: most of them will fail again, and
 * take their time. */
static bool has_place_for_retry(const struct rp_puller *puller, struct load load)
{
    return first_retry(puller)->size_class < load.class_end &&
           load.retry_count < (puller->worker_count - puller->spare_count + 1) / 2;
}

/* The size class with the fewest workers is next, and among equals the one that has waited longest. Retries and the
 * queues take turns. Returns NULL if no job may begin now. */
static struct job *next_job(const struct rp_puller *puller, rp_time_ns now_ns)
{
    const struct load load = load_of(puller);
    const uint32_t *counts = load.first_attempt_counts;
    struct job *retry = first_retry(puller), *first = NULL;
    for (uint32_t i = 0, best = 0; puller->queued_count > 0 && i < load.class_end; i += 1) {
        struct job *head = first_of_class(puller, i);
        if (head != NULL && head->due_ns <= now_ns &&
            (first == NULL || counts[i] < counts[best] ||
             (counts[i] == counts[best] && puller->turns[i] < puller->turns[best]))) {
            first = head;
            best = i;
        }
    }
    if (first == NULL && now_ns >= puller->taken_ns + RP_WORKERS_STUCK_NS) {
        first = first_unserved(puller);
    }
    if (retry == NULL || retry->due_ns > now_ns || !has_place_for_retry(puller, load)) {
        return first;
    }
    return puller->was_retry && first != NULL ? first : retry;
}

static void take_job(struct rp_puller *puller, uint32_t index, struct job *job, rp_time_ns now_ns)
{
    struct worker *worker = &puller->workers[index];
    rp_puller_list_remove(job);
    RP_DECIDE_IF(
        puller->observer, are_all_busy(puller),
        .text =
            "gives $file a spare worker, because only much larger or slow files are being pulled",
        .path = job->entry->path);
    puller->taken_ns = are_all_busy(puller) ? puller->taken_ns : now_ns;
    job->lane->busy_count += 1;
    if (!job->is_retry) {
        puller->turns[job->size_class] = ++puller->turn_count;
        job->lane->turn = puller->turn_count;
    }
    puller->was_retry = job->is_retry;
    job->worker = index;
    worker->job = job;
    worker->abandonment = ABANDON_NOT;
    worker->has_begin = true;
    puller->busy_count += 1;
    puller->busy_end = index < puller->busy_end ? puller->busy_end : index + 1;
    begin_attempt(puller, worker, now_ns);
}

void rp_puller_employ(struct rp_puller *puller, rp_time_ns now_ns)
{
    if (!puller->is_started || puller->is_stopped) {
        return;
    }
    for (uint32_t i = 0; i < puller->worker_count && puller->busy_count < puller->worker_count;
         i += 1) {
        if (puller->workers[i].state != WORKER_IDLE) {
            continue;
        }
        struct job *job = next_job(puller, now_ns);
        if (job == NULL) {
            break;
        }
        take_job(puller, i, job, now_ns);
    }
    rp_puller_note_room(puller, now_ns);
}

/* The newer version that came meanwhile goes behind all others: ahead of them, files that are written
 * faster than pulled would keep the workers for themselves. Under RP_DEDUP_SUCCESSOR they do. */
static void promote_successor(struct rp_puller *puller, struct job *successor, uint32_t index,
                              rp_time_ns now_ns)
{
    int error = rp_table_put(&puller->in_flight, successor->entry->path, successor, NULL);
    RP_ASSERT(error == 0); /* replaces an equal key: needs no memory */
    rp_puller_list_append(&successor->lane->queues[successor->size_class], successor);
    if (puller->traits->dedup == RP_DEDUP_SUCCESSOR) {
        take_job(puller, index, successor, now_ns);
    }
}

static void dismiss(struct rp_puller *puller, struct worker *worker)
{
    worker->job->lane->busy_count -= 1;
    worker->job = NULL;
    worker->state = WORKER_IDLE;
    worker->deadline_ns = RP_TIME_NEVER;
    worker->has_action = worker->has_cancel = worker->has_begin = false;
    rp_arena_reset(&worker->arena);
    puller->busy_count -= 1;
    while (puller->busy_end > 0 && puller->workers[puller->busy_end - 1].job == NULL) {
        puller->busy_end -= 1;
    }
}

static void end_worker(struct rp_puller *puller, struct worker *worker,
                       enum rp_pull_outcome outcome, rp_time_ns now_ns)
{
    struct job *job = worker->job;
    struct job *successor = job->successor;
    job->successor = NULL;
    dismiss(puller, worker);
    if (successor != NULL) {
        promote_successor(puller, successor, job->worker, now_ns);
    } else {
        rp_puller_forget_in_flight(puller, job);
    }
    rp_puller_end_job(puller, job, outcome, now_ns);
    rp_puller_employ(puller, now_ns);
}
#define end_worker(puller, worker, ...)                                                            \
    (RP_DECIDE((puller)->observer, .explains = RP_SEE_PULL_END,                                    \
               .path = (worker)->job->entry->path),                                                \
     end_worker(puller, worker, __VA_ARGS__))

/* behaviour.md 7.3: first * 2^(attempt - 1), capped. */
static rp_time_ns backoff(uint32_t attempt)
{
    rp_time_ns wait_ns = RP_BACKOFF_FIRST_NS;
    for (uint32_t i = 1; i < attempt && wait_ns < RP_BACKOFF_MAX_NS; i += 1) {
        wait_ns *= 2;
    }
    return wait_ns < RP_BACKOFF_MAX_NS ? wait_ns : RP_BACKOFF_MAX_NS;
}

static void pause_job(struct rp_puller *puller, struct worker *worker, rp_time_ns due_ns,
                      rp_time_ns now_ns)
{
    struct job *job = worker->job;
    dismiss(puller, worker);
    /* Writes must not pile up retries without a limit. A rescan would displace the same files each time. */
    if (job->source == RP_ANNOUNCE_APPLIED && !job->is_retry) {
        rp_puller_limit_retries(puller, now_ns);
    }
    job->left_worker = job->worker;
    job->worker = RP_PULL_NO_WORKER;
    job->is_retry = true;
    job->due_ns = due_ns;
    rp_puller_list_append(&puller->pausing, job);
    rp_puller_employ(puller, now_ns);
}

static void back_off(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    rp_time_ns due_ns = rp_time_add(now_ns, backoff(worker->job->attempt));
    if (puller->traits->backoff == RP_BACKOFF_FREES_WORKER && !worker->job->has_sunk) {
        pause_job(puller, worker, due_ns, now_ns);
    } else {
        enter(puller, worker, WORKER_BACKOFF, due_ns);
    }
}

/* Ends a pull that has used up its attempts. A successor inherits the suspicion by itself. */
static void give_up(struct rp_puller *puller, struct worker *worker, enum rp_pull_outcome outcome,
                    rp_time_ns now_ns)
{
    if (worker->job->is_suspect && worker->job->successor == NULL) {
        rp_puller_miss_refresh(puller, worker->job->entry->path);
    }
    end_worker(puller, worker, outcome, now_ns);
}

static void fail_attempt(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    if (worker->job->attempt >= puller->attempt_max) {
        give_up(puller, worker, RP_PULL_FAILED, now_ns);
    } else {
        back_off(puller, worker, now_ns);
    }
}
#define fail_attempt(puller, worker, ...)                                                          \
    (RP_DECIDE((puller)->observer, .text = "fails attempt $number at $file",                       \
               .path = (worker)->job->entry->path, .number = (worker)->job->attempt),              \
     fail_attempt(puller, worker, __VA_ARGS__))

static bool end_if_abandoned(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    bool is_stop = worker->abandonment == ABANDON_STOP;
    if (!is_stop && worker->abandonment != ABANDON_OBSOLETE) {
        return false;
    }
    end_worker(puller, worker, is_stop ? RP_PULL_CANCELLED : RP_PULL_OBSOLETE, now_ns);
    return true;
}

/* Asks the node to give up, or ends the job at once where nothing is out. */
void(rp_puller_abandon)(struct rp_puller *puller, struct worker *worker, enum abandonment why,
                        rp_time_ns now_ns)
{
    const bool is_news =
        worker->abandonment == ABANDON_NOT ||
        (why != ABANDON_TIMEOUT && rp_puller_is_wanted(puller, worker->job->worker));
    if (worker->abandonment < why) {
        worker->abandonment = why;
    }
    if (worker->state == WORKER_BACKOFF || (worker->has_action && why != ABANDON_TIMEOUT)) {
        (void)end_if_abandoned(puller, worker, now_ns);
        return;
    }
    if (is_news && (worker->state == WORKER_CHECKING || worker->state == WORKER_FETCHING)) {
        worker->has_cancel = true;
        worker->deadline_ns = RP_TIME_NEVER;
        make_ready(puller, worker->job->worker);
    }
}

/* ---- Actions and answers ---------------------------------------------------------------------- */

static void give_end(struct rp_puller *puller, struct rp_pull_action *action)
{
    struct job *job = puller->ended.first;
    rp_puller_list_remove(job);
    action->kind = RP_PULL_DO_END;
    action->worker = job->worker;
    action->entry = puller->lent = rp_file_entry_retain(job->entry);
    action->attempt = job->attempt;
    action->outcome = job->outcome;
    action->has_follower = job->has_follower;
    action->source = job->source;
    rp_puller_job_free(puller, job);
}

static void give_pause(struct rp_puller *puller, struct rp_pull_action *action)
{
    struct job *job = puller->pausing.first;
    rp_puller_list_remove(job);
    const uint32_t step = job->attempt < BACKOFF_STEP_COUNT ? job->attempt : BACKOFF_STEP_COUNT;
    rp_puller_list_append(&puller->paused[step - 1], job);
    action->kind = RP_PULL_DO_PAUSE;
    action->worker = job->left_worker;
    action->entry = puller->lent = rp_file_entry_retain(job->entry);
    action->attempt = job->attempt;
}

static void leave_ready(struct rp_puller *puller, struct worker *worker)
{
    worker->is_ready = false;
    puller->ready_first = worker->next_ready;
    if (puller->ready_first == RP_PULL_NO_WORKER) {
        puller->ready_last = RP_PULL_NO_WORKER;
    }
}

static void give_state(struct rp_puller *puller, struct worker *worker,
                       struct rp_pull_action *action)
{
    static const enum rp_pull_action_kind KINDS[] = {
        [WORKER_CHECKING] = RP_PULL_DO_CHECK,
        [WORKER_RESOLVING] = RP_PULL_DO_RESOLVE,
        [WORKER_FETCHING] = RP_PULL_DO_FETCH,
    };
    worker->has_action = false;
    action->kind = KINDS[worker->state];
    action->is_suspect = worker->job->is_suspect;
    action->suspicion = worker->job->suspicion;
    action->source = worker->job->source;
    if (worker->state == WORKER_FETCHING) {
        action->candidate = worker->candidates[worker->candidate_index];
        action->resume = resume_of(puller, worker);
    }
}

/* False: this worker's turn came to nothing (its job ended meanwhile). */
static bool give_worker(struct rp_puller *puller, struct rp_pull_action *action)
{
    struct worker *worker = &puller->workers[puller->ready_first];
    action->worker = puller->ready_first;
    if (worker->job != NULL) {
        action->entry = worker->job->entry;
        action->attempt = worker->job->attempt;
    }
    if (worker->has_begin) {
        worker->has_begin = false;
        action->kind = RP_PULL_DO_BEGIN;
        return true;
    }
    if (worker->has_action) {
        give_state(puller, worker, action);
        if (!worker->has_cancel) {
            leave_ready(puller, worker);
        }
        return true;
    }
    leave_ready(puller, worker);
    if (!worker->has_cancel) {
        return false;
    }
    worker->has_cancel = false;
    action->kind = RP_PULL_DO_CANCEL;
    return true;
}

bool rp_puller_next(struct rp_puller *puller, struct rp_pull_action *action_out)
{
    memset(action_out, 0, sizeof *action_out);
    action_out->worker = RP_PULL_NO_WORKER;
    rp_file_entry_release(puller->lent);
    puller->lent = NULL;
    if (puller->ended.count > 0) {
        give_end(puller, action_out);
        return true;
    }
    if (puller->pausing.count > 0) {
        give_pause(puller, action_out);
        return true;
    }
    while (puller->ready_first != RP_PULL_NO_WORKER) {
        if (give_worker(puller, action_out)) {
            return true;
        }
    }
    if (puller->has_rescan) {
        puller->has_rescan = false;
        action_out->kind = RP_PULL_DO_RESCAN;
        return true;
    }
    return false;
}

static struct worker *answering(struct rp_puller *puller, uint32_t index, enum worker_state state)
{
    RP_ASSERT(index < puller->worker_count);
    struct worker *worker = &puller->workers[index];
    RP_ASSERT(worker->state == state && !worker->has_action);
    worker->has_cancel = false;
    worker->deadline_ns = RP_TIME_NEVER;
    return worker;
}

/* The copy is taken for the file the next time. */
static bool takes_doubt(struct rp_puller *puller, const struct worker *worker)
{
    return mismatch_rule(puller->traits).leaves_doubt &&
           rp_demotions_forget(&puller->demotions, worker->job->entry->path);
}

void rp_puller_checked(struct rp_puller *puller, uint32_t index, bool is_present, rp_time_ns now_ns)
{
    struct worker *worker = answering(puller, index, WORKER_CHECKING);
    if (end_if_abandoned(puller, worker, now_ns)) {
        return;
    }
    bool is_late = worker->abandonment == ABANDON_TIMEOUT;
    worker->abandonment = ABANDON_NOT;
    if (is_present && !is_late && !takes_doubt(puller, worker)) {
        end_worker(puller, worker, RP_PULL_PRESENT, now_ns);
    } else {
        enter(puller, worker, WORKER_RESOLVING, RP_TIME_NEVER);
    }
}

void rp_puller_settled(struct rp_puller *puller, uint32_t index, enum rp_pull_outcome outcome,
                       rp_time_ns now_ns)
{
    struct worker *worker = answering(puller, index, WORKER_CHECKING);
    if (!end_if_abandoned(puller, worker, now_ns)) {
        end_worker(puller, worker, outcome, now_ns);
    }
}

/* Not modelled: Arc 27.01 starts this timeout after it has hashed a partial file, so a resumed fetch has longer. */
static void try_candidate(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    enter(puller, worker, WORKER_FETCHING, rp_time_add(now_ns, try_timeout(puller)));
}
#define try_candidate(puller, worker, ...)                                                         \
    (RP_DECIDE((puller)->observer, .explains = RP_SEE_DIAL, .path = (worker)->job->entry->path),   \
     try_candidate(puller, worker, __VA_ARGS__))

void rp_puller_set_waiting(struct rp_puller *puller, uint32_t index, bool is_waiting,
                           rp_time_ns now_ns)
{
    RP_ASSERT(index < puller->worker_count && puller->workers[index].state == WORKER_FETCHING);
    puller->workers[index].deadline_ns =
        is_waiting ? RP_TIME_NEVER : rp_time_add(now_ns, try_timeout(puller));
}

static void found_no_peers(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    puller->counters.peer_lookup_failure += 1;
    /* behaviour.md 7.3: a job that found no peer at all in its last attempt. */
    if (puller->traits->no_peers == RP_NO_PEERS_FAILS) {
        fail_attempt(puller, worker, now_ns);
    } else {
        back_off(puller, worker, now_ns); /* after the last attempt too; see on_backoff_over */
    }
}

static int keep_candidates(struct worker *worker, const struct rp_pull_candidate *candidates,
                           size_t count)
{
    size_t size_bytes = count * sizeof *candidates;
    for (size_t i = 0; i < count; i += 1) {
        size_bytes += candidates[i].node_id.length_bytes + candidates[i].address.length_bytes;
    }
    rp_arena_reset(&worker->arena);
    worker->candidates = rp_arena_allocate(&worker->arena, size_bytes);
    worker->candidate_count = 0;
    worker->candidate_index = 0;
    if (worker->candidates == NULL) {
        return RP_ERR_NOMEM;
    }
    uint8_t *at = (uint8_t *)(worker->candidates + count);
    for (size_t i = 0; i < count; i += 1) {
        worker->candidates[i].node_id = rp_view_place(&at, candidates[i].node_id);
        worker->candidates[i].address = rp_view_place(&at, candidates[i].address);
    }
    worker->candidate_count = count;
    return 0;
}

void rp_puller_resolved(struct rp_puller *puller, uint32_t index,
                        const struct rp_pull_candidate *candidates, size_t count, rp_time_ns now_ns)
{
    struct worker *worker = answering(puller, index, WORKER_RESOLVING);
    if (end_if_abandoned(puller, worker, now_ns)) {
        return;
    }
    size_t kept = count < RP_PEER_COUNT_MAX ? count : RP_PEER_COUNT_MAX;
    if (kept == 0) {
        found_no_peers(puller, worker, now_ns);
    } else if (keep_candidates(worker, candidates, kept) != 0) {
        fail_attempt(puller, worker, now_ns);
    } else {
        if (mismatch_rule(puller->traits).is_demoting) {
            rp_demotions_order(&puller->demotions, worker->job->entry->path, worker->candidates,
                               worker->candidate_count);
        }
        try_candidate(puller, worker, now_ns);
    }
}

void rp_puller_sunk(struct rp_puller *puller, uint32_t index, uint64_t byte_offset,
                    uint64_t sunk_bytes)
{
    RP_ASSERT(index < puller->worker_count);
    struct job *job = puller->workers[index].job;
    job->has_sunk = job->has_sunk || sunk_bytes > 0;
    puller->workers[index].has_resumed = byte_offset > 0;
    puller->counters.resumed += byte_offset > 0 && sunk_bytes > 0;
    puller->counters.body_bytes += sunk_bytes;
}

static void on_failed_try(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    worker->candidate_index += 1;
    if (worker->candidate_index < worker->candidate_count) {
        try_candidate(puller, worker, now_ns);
    } else {
        fail_attempt(puller, worker, now_ns);
    }
}
#define on_failed_try(puller, worker, ...)                                                         \
    (RP_DECIDE((puller)->observer, .explains = RP_SEE_DIAL, .path = (worker)->job->entry->path),   \
     on_failed_try(puller, worker, __VA_ARGS__))

static void on_mismatch(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    struct mismatch_rule rule = mismatch_rule(puller->traits);
    worker->job->has_sunk = false; /* wrong bytes are not gone on with */
    worker->mismatch_count += 1;
    bool were_all_wrong = worker->job->attempt >= puller->attempt_max &&
                          worker->mismatch_count == worker->candidate_count;
    if (rule.is_demoting || (rule.leaves_doubt && were_all_wrong)) {
        rp_demotions_add(&puller->demotions, rule.path_max, worker->job->entry->path,
                         &worker->candidates[worker->candidate_index]);
    }
    if (worker->mismatch_count < rule.count_max) {
        on_failed_try(puller, worker, now_ns);
    } else {
        fail_attempt(puller, worker, now_ns);
    }
}

/* behaviour.md 7.3, 7.4 */
void rp_puller_fetched(struct rp_puller *puller, uint32_t index, enum rp_pull_try result,
                       rp_time_ns now_ns)
{
    struct worker *worker = answering(puller, index, WORKER_FETCHING);
    bool is_late = worker->abandonment == ABANDON_TIMEOUT;
    worker->is_starting_over = result == RP_TRY_CHECKSUM_MISMATCH && worker->has_resumed &&
                               puller->traits->resume == RP_RESUME_PART_AT_ONCE;
    worker->has_resumed = false;
    puller->counters.checksum_mismatch +=
        result == RP_TRY_CHECKSUM_MISMATCH && !worker->is_starting_over;
    puller->counters.bad_offset_server += result == RP_TRY_BAD_OFFSET;
    puller->counters.bad_offset_backend += result == RP_TRY_BAD_OFFSET_BACKEND;
    /* Under RP_DEDUP_SUCCESSOR a doubt outlives the pull, so the next check downloads the file once more. */
    if (result == RP_TRY_OK && puller->traits->dedup != RP_DEDUP_SUCCESSOR) {
        (void)rp_demotions_forget(&puller->demotions, worker->job->entry->path);
    }
    if (result == RP_TRY_OK) {
        end_worker(puller, worker, RP_PULL_PULLED, now_ns);
        return;
    }
    if (end_if_abandoned(puller, worker, now_ns)) {
        return;
    }
    worker->abandonment = ABANDON_NOT;
    if (result == RP_TRY_OBSOLETE) {
        end_worker(puller, worker, RP_PULL_OBSOLETE, now_ns);
    } else if (result == RP_TRY_CANCELLED && !is_late && ends_when_cancelled(puller)) {
        end_worker(puller, worker, RP_PULL_CANCELLED, now_ns);
    } else if (worker->is_starting_over) {
        try_candidate(puller, worker, now_ns);
    } else if (result == RP_TRY_CHECKSUM_MISMATCH) {
        on_mismatch(puller, worker, now_ns);
    } else if (result == RP_TRY_UNFINISHED) {
        fail_attempt(puller, worker, now_ns);
    } else {
        on_failed_try(puller, worker, now_ns);
    }
}

bool rp_puller_may_publish(const struct rp_puller *puller, uint32_t index,
                           const struct rp_file_entry *manifest_entry)
{
    RP_ASSERT(index < puller->worker_count);
    const struct worker *worker = &puller->workers[index];
    RP_ASSERT(worker->state == WORKER_FETCHING);
    if (puller->traits->publish_check == RP_PUBLISH_UNCHECKED) {
        return true;
    }
    return worker->abandonment == ABANDON_NOT && manifest_entry != NULL &&
           rp_file_entry_same_content(manifest_entry, worker->job->entry);
}

bool rp_puller_is_wanted(const struct rp_puller *puller, uint32_t index)
{
    RP_ASSERT(index < puller->worker_count);
    return rp_puller_is_versioned(puller) && puller->workers[index].abandonment <= ABANDON_TIMEOUT;
}

/* ---- Time ------------------------------------------------------------------------------------- */

rp_time_ns rp_puller_deadline(const struct rp_puller *puller)
{
    rp_time_ns earliest = puller->rescan_deadline_ns;
    for (uint32_t i = 0; i < puller->busy_end; i += 1) {
        if (puller->workers[i].deadline_ns < earliest) {
            earliest = puller->workers[i].deadline_ns;
        }
    }
    const struct job *retry = first_retry(puller);
    if (retry != NULL && retry->due_ns < earliest && has_place_for_retry(puller, load_of(puller))) {
        earliest = retry->due_ns;
    }
    if (puller->taken_ns + RP_WORKERS_STUCK_NS < earliest && first_unserved(puller) != NULL) {
        earliest = puller->taken_ns + RP_WORKERS_STUCK_NS;
    }
    const struct job *first =
        puller->lane.queues[0].first; /* Only Arc's releases have a backlog. */
    if (first != NULL && first->due_ns != 0 && first->due_ns < earliest &&
        puller->busy_count < puller->worker_count) {
        earliest = first->due_ns;
    }
    return earliest;
}

static void on_backoff_over(struct rp_puller *puller, struct worker *worker, rp_time_ns now_ns)
{
    if (worker->job->attempt >= puller->attempt_max) {
        /* behaviour.md 7.3: the last attempt found no peer. */
        const bool is_counted = puller->traits->no_peers != RP_NO_PEERS_UNCOUNTED;
        give_up(puller, worker, is_counted ? RP_PULL_FAILED : RP_PULL_NO_PEERS, now_ns);
    } else {
        begin_attempt(puller, worker, now_ns);
    }
}

void rp_puller_tick(struct rp_puller *puller, rp_time_ns now_ns)
{
    for (uint32_t i = 0; i < puller->busy_end; i += 1) {
        struct worker *worker = &puller->workers[i];
        if (worker->deadline_ns > now_ns) {
            continue;
        }
        if (worker->state == WORKER_BACKOFF) {
            on_backoff_over(puller, worker, now_ns);
        } else {
            rp_puller_abandon(puller, worker, ABANDON_TIMEOUT, now_ns);
        }
    }
    rp_puller_employ(puller, now_ns);
    if (puller->rescan_deadline_ns <= now_ns) {
        rp_puller_begin_rescan(puller);
    }
}
