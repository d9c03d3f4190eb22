/* Schedules jobs, either on the loop's own thread or in batches (trips) on libuv's thread pool. */
#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "protocol/uv/ports/store_internal.h"

#define LANDING_MS 10
#define ROUNDS_MAX 16 /* rounds of chained store calls before yielding to the loop */

unsigned real_store_thread_count(void)
{
    unsigned core_count = uv_available_parallelism();
    return core_count < STORE_THREADS_MIN   ? STORE_THREADS_MIN
           : core_count < STORE_THREADS_MAX ? core_count
                                            : STORE_THREADS_MAX;
}

void store_release_reference(struct real_store *store)
{
    store->part_count -= 1;
    if (store->part_count == 0) {
        disk_close_fd(&store->landing.fd);
        disk_close(&store->disk);
        disk_list_cache_clear(&store->list_cache);
        rp_table_clear(&store->handles);
        rp_release(store->alloc, store);
    }
}

static void run_batch_on_worker(uv_work_t *work)
{
    struct store_job_batch *trip = work->data;
    struct store_publish_folder landing = {.fd = -1};
    store_job_batch_run(trip, &landing);
    disk_close_fd(&landing.fd);
}

static void on_batch_finished(uv_work_t *work, int status)
{
    struct store_job_batch *trip = work->data;
    struct real_store *store = trip->store;
    (void)status;
    store->trip_count -= 1;
    while (trip->jobs.first != NULL) {
        struct store_job *job = trip->jobs.first;
        RP_QUEUE_REMOVE(trip->jobs.first, trip->jobs.last, job);
        store_job_complete(job);
    }
    rp_release(store->alloc, trip);
    if (store->ready.first != NULL) {
        store_schedule_dispatch(store);
    }
    store_release_reference(store);
}

/* Returns true if the job is so large that others should not wait behind it. */
static bool is_long_running_job(const struct store_job *job)
{
    return job->kind == STORE_JOB_LIST || job->kind == STORE_JOB_SWEEP ||
           (job->kind == STORE_JOB_PUBLISH && job->file->size_bytes > STORE_LONG_BYTES);
}

/* Completes a job that was cancelled while it waited, and returns true if it did. A job that removes staging files must
 * still run. */
static bool complete_if_cancelled(struct store_job *job)
{
    bool is_late = job->kind == STORE_JOB_DISCARD || job->kind == STORE_JOB_REMOVE ||
                   job->kind == STORE_JOB_SWEEP;
    if (!job->is_cancelled || is_late) {
        return false;
    }
    if (job->kind == STORE_JOB_PUBLISH) {
        job->kind = STORE_JOB_DISCARD;
        job->error = RP_ERR_CANCELLED;
        return false;
    }
    store_defer_job_completion(job, RP_ERR_CANCELLED);
    return true;
}

static void move_job_to_batch(struct real_store *store, struct store_job *job,
                              struct store_job_batch *trip)
{
    RP_QUEUE_REMOVE(store->ready.first, store->ready.last, job);
    store->ready_count -= 1;
    if (!complete_if_cancelled(job)) {
        RP_QUEUE_APPEND(trip->jobs.first, trip->jobs.last, job);
    }
}

static void submit_batch_to_pool(struct real_store *store, size_t job_max)
{
    struct store_job_batch *trip = rp_allocate_zeroed(store->alloc, sizeof *trip);
    RP_ASSERT(trip != NULL); /* a batch is no larger than its jobs, which could be allocated */
    trip->store = store;
    trip->work.data = trip;
    bool has_long = false;
    for (size_t count = 0; count < job_max && store->ready.first != NULL && !has_long;) {
        has_long = is_long_running_job(store->ready.first);
        if (has_long && count > 0) {
            break;
        }
        /* A job that hashes is worth a batch of its own, so that such jobs spread over the threads. */
        count += store->ready.first->ahead != NULL ? STORE_TRIP_JOBS_MIN : 1;
        move_job_to_batch(store, store->ready.first, trip);
    }
    store->trip_count += 1;
    store->part_count += 1;
    RP_ASSERT(uv_queue_work(store->loop, &trip->work, run_batch_on_worker, on_batch_finished) == 0);
}

/* Returns true if the job is small enough to run on the loop's thread, which on a memory file system is faster than a
 * worker. */
static bool can_run_on_loop_thread(const struct store_job *job)
{
    return !is_long_running_job(job) && job->ahead == NULL &&
           (job->kind != STORE_JOB_WRITE || job->chunk.length_bytes < STORE_HELD_BYTES_MAX);
}

static void run_quick_jobs_on_loop(struct real_store *store)
{
    struct store_job_batch trip = {.store = store};
    for (struct store_job *job = store->ready.first, *next; job != NULL; job = next) {
        next = job->next;
        if (can_run_on_loop_thread(job)) {
            move_job_to_batch(store, job, &trip);
        }
    }
    if (trip.jobs.first == NULL) {
        return;
    }
    if (uv_now(store->loop) - store->landing.since_ms > LANDING_MS) {
        disk_close_fd(&store->landing.fd);
        store->landing.since_ms = uv_now(store->loop);
    }
    store_job_batch_run(&trip, &store->landing);
    while (trip.jobs.first != NULL) {
        struct store_job *job = trip.jobs.first;
        RP_QUEUE_REMOVE(trip.jobs.first, trip.jobs.last, job);
        store_defer_job_completion(job, job->error);
    }
}

/* Runs the jobs that need no worker thread and their callbacks, then any such jobs that the callbacks start. */
static void run_inline_jobs_and_callbacks(struct real_store *store)
{
    for (int round = 0; round < ROUNDS_MAX; round += 1) {
        if (store->disk.is_memory && store->ready.first != NULL) {
            run_quick_jobs_on_loop(store);
        }
        if (store->ended.first == NULL) {
            return;
        }
        store_run_job_callbacks(store);
    }
}

static void submit_ready_batches(struct real_store *store)
{
    while (store->ready.first != NULL && store->trip_count < store->trip_count_max) {
        size_t free_count = store->trip_count_max - store->trip_count;
        size_t share = (store->ready_count + free_count - 1) / free_count;
        submit_batch_to_pool(store, share < STORE_TRIP_JOBS_MIN   ? STORE_TRIP_JOBS_MIN
                                    : share < STORE_TRIP_JOBS_MAX ? share
                                                                  : STORE_TRIP_JOBS_MAX);
    }
}

static void on_loop_check_phase(uv_check_t *told)
{
    run_inline_jobs_and_callbacks(told->data);
}

/* Dispatches jobs just before the loop blocks, when all store calls of this loop iteration are known. */
static void on_loop_prepare_dispatch_jobs(uv_prepare_t *dispatch)
{
    struct real_store *store = dispatch->data;
    run_inline_jobs_and_callbacks(store);
    submit_ready_batches(store);
    if (store->ended.first == NULL) {
        RP_ASSERT(uv_idle_stop(&store->idle) == 0 && uv_check_stop(&store->told) == 0 &&
                  uv_prepare_stop(dispatch) == 0);
    }
}

/* An active idle handle keeps the loop from blocking. */
static void on_idle(uv_idle_t *idle)
{
    (void)idle;
}

void store_schedule_dispatch(struct real_store *store)
{
    RP_ASSERT(uv_idle_start(&store->idle, on_idle) == 0);
    RP_ASSERT(uv_check_start(&store->told, on_loop_check_phase) == 0);
    RP_ASSERT(uv_prepare_start(&store->dispatch, on_loop_prepare_dispatch_jobs) == 0);
}
