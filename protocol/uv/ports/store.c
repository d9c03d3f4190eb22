/* Each call becomes a job, which waits for the earlier jobs in its lane; calls for one name share a lane. Jobs that
 * need no disk complete once the loop has delivered all events, as do such jobs that their callbacks start. The
 * others are gathered until the loop would wait, and go to libuv's thread pool in a few batches, called trips. */
#include "protocol/uv/ports/store.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "protocol/base/table.h"
#include "protocol/limits.h"
#include "protocol/uv/ports/log.h"
#include "protocol/uv/ports/store_internal.h"
#include "protocol/wire/path.h"

/* ---- Handles ----------------------------------------------------------------------------------- */

/* Returns 0 if memory is short. */
static rp_store_handle handle_allocate(struct real_store *store, struct store_file *file)
{
    file->handle = ++store->last_handle;
    if (rp_table_put(&store->handles, rp_view_make(&file->handle, sizeof file->handle), file,
                     NULL) != 0) {
        return 0;
    }
    file->reference_count += 1;
    return file->handle;
}

static struct store_file *handle_find(const struct real_store *store, rp_store_handle handle)
{
    return rp_table_get(&store->handles, rp_view_make(&handle, sizeof handle));
}

static void handle_close(struct real_store *store, rp_store_handle handle)
{
    store_file_release(rp_table_remove(&store->handles, rp_view_make(&handle, sizeof handle)));
}

/* ---- Files ------------------------------------------------------------------------------------ */

struct store_file *store_file_new(const struct rp_alloc *alloc, enum store_file_kind kind)
{
    struct store_file *file = rp_allocate_zeroed(alloc, sizeof *file);
    if (file != NULL) {
        file->alloc = alloc;
        file->kind = kind;
        file->fd = -1;
        file->reference_count = 1;
    }
    return file;
}

void store_file_release(struct store_file *file)
{
    if (file == NULL) {
        return;
    }
    file->reference_count -= 1;
    if (file->reference_count == 0) {
        disk_close_fd(&file->fd);
        rp_block_release(file->whole);
        rp_release(file->alloc, file->held);
        rp_release(file->alloc, file->name);
        rp_release(file->alloc, file);
    }
}

static void release_files(struct store_file *first)
{
    for (struct store_file *file = first, *next; file != NULL; file = next) {
        next = file->next;
        store_file_release(file);
    }
}

/* ---- Jobs: from the call to the disk ------------------------------------------------------------- */

void store_defer_job_completion(struct store_job *job, int error)
{
    struct real_store *store = job->store;
    job->error = error;
    RP_QUEUE_APPEND(store->ended.first, store->ended.last, job);
    store_schedule_dispatch(store);
}

static void queue_for_disk_io(struct store_job *job)
{
    struct real_store *store = job->store;
    RP_QUEUE_APPEND(store->ready.first, store->ready.last, job);
    store->ready_count += 1;
    store_schedule_dispatch(store);
}

static struct store_file *find_staging_file(struct real_store *store, const char *name)
{
    struct store_file *stage = store->stages;
    while (stage != NULL && strcmp(stage->stage_name, name) != 0) {
        stage = stage->next;
    }
    return stage;
}

static struct store_file *add_staging_file(struct real_store *store, const char *stage_name)
{
    struct store_file *stage = store_file_new(store->alloc, STORE_FILE_STAGE);
    if (stage != NULL) {
        memcpy(stage->stage_name, stage_name, STAGE_NAME_BYTES);
        RP_LIST_ADD(store->stages, stage);
    }
    return stage;
}

static bool set_store_file_name(struct store_file *file, const char *name)
{
    rp_release(file->alloc, file->name);
    file->name = rp_view_duplicate(file->alloc, rp_view_text(name));
    return file->name != NULL;
}

static void begin_stage_open(struct store_job *job)
{
    char name[STAGE_NAME_BYTES];
    store_staging_file_name(job->name, rp_view_make(job->second, job->second_bytes), name);
    struct store_file *stage = find_staging_file(job->store, name);
    if (stage != NULL && stage->is_open) {
        store_defer_job_completion(job, RP_ERR_BUSY);
        return;
    }
    stage = stage == NULL ? add_staging_file(job->store, name) : stage;
    if (stage == NULL || !set_store_file_name(stage, job->name)) {
        store_defer_job_completion(job, RP_ERR_NOMEM);
        return;
    }
    stage->is_open = true;
    stage->reference_count += 1;
    job->file = stage;
    if (job->mode == RP_STAGE_APPEND && stage->has_file) {
        queue_for_disk_io(job);
    } else {
        store_defer_job_completion(
            job, 0); /* the first write that reaches the disk makes or empties the file */
    }
}

/* Buffers a small file in memory until it is published, so that one thread pool job does all its disk work. */
static bool buffer_chunk_in_memory(struct store_file *file, struct rp_chunk chunk)
{
    if (file->kind != STORE_FILE_STAGE ||
        file->held_bytes + chunk.length_bytes > STORE_HELD_BYTES_MAX) {
        return false;
    }
    if (file->held == NULL) {
        file->held = rp_allocate(file->alloc, STORE_HELD_BYTES_MAX);
    }
    if (file->held == NULL) {
        return false;
    }
    rp_view_copy(file->held + file->held_bytes, rp_chunk_view(chunk));
    file->held_bytes += chunk.length_bytes;
    return true;
}

static void begin_write(struct store_job *job)
{
    if (job->file == NULL || job->file->kind == STORE_FILE_READ) {
        store_defer_job_completion(job, RP_ERR_IO);
    } else if (job->ahead == NULL && buffer_chunk_in_memory(job->file, job->chunk)) {
        job->taken_bytes = job->chunk.length_bytes;
        store_defer_job_completion(job, 0);
    } else {
        queue_for_disk_io(job);
    }
}

/* Begins a publish or discard: closes the writer's handle and hides its staging file from other calls. */
static void begin_publish_or_discard(struct store_job *job)
{
    struct store_file *stage = job->file;
    if (stage == NULL || stage->kind != STORE_FILE_STAGE) {
        store_defer_job_completion(job, job->kind == STORE_JOB_DISCARD ? job->error : RP_ERR_IO);
        return;
    }
    handle_close(job->store, job->handle);
    RP_LIST_REMOVE(job->store->stages, stage);
    store_file_release(stage); /* the list's reference */
    if (job->kind == STORE_JOB_DISCARD && !stage->has_file) {
        store_defer_job_completion(job, job->error);
    } else {
        queue_for_disk_io(job);
    }
}

/* Moves the staging files of `name` (of any name if NULL) that have no writer to the job, for removal. */
static void collect_orphan_staging_files(struct store_job *job, const char *name)
{
    char owner[STAGE_NAME_BYTES] = "";
    struct real_store *store = job->store;
    if (name != NULL) {
        store_staging_file_name(name, rp_view_text(NULL), owner);
    }
    for (struct store_file *stage = store->stages, *next; stage != NULL; stage = next) {
        next = stage->next;
        if (!stage->is_open &&
            (name == NULL || memcmp(stage->stage_name, owner, STAGE_OWNER_BYTES) == 0)) {
            RP_LIST_REMOVE(store->stages, stage);
            RP_LIST_ADD(job->leftovers, stage);
        }
    }
}

/* Continues a job that has its chunk and needs no disk. */
static void complete_after_hashing(struct store_job *job)
{
    if (job->ahead != NULL) {
        queue_for_disk_io(job);
    } else {
        store_defer_job_completion(job, 0);
    }
}

static void begin_read(struct store_job *job)
{
    const struct store_file *file = job->file;
    if (file == NULL || file->kind != STORE_FILE_READ) {
        store_defer_job_completion(job, RP_ERR_IO);
    } else if (job->offset_bytes >= file->size_bytes) {
        store_defer_job_completion(job, 0);
    } else {
        uint64_t rest = file->size_bytes - job->offset_bytes;
        job->length_bytes = job->length_bytes < rest ? job->length_bytes : (size_t)rest;
        if (file->whole == NULL) {
            queue_for_disk_io(job);
            return;
        }
        job->chunk = rp_chunk_slice(rp_chunk_of(rp_block_retain(file->whole)),
                                    (size_t)job->offset_bytes, job->length_bytes);
        complete_after_hashing(job);
    }
}

/* Begins a job that no longer waits for others. Its handle is looked up now, as an earlier call may have closed it. */
static void job_begin(struct store_job *job)
{
    bool is_end = job->kind == STORE_JOB_PUBLISH || job->kind == STORE_JOB_DISCARD;
    if (job->handle != 0) {
        job->file = handle_find(job->store, job->handle);
        if (job->file != NULL) {
            job->file->reference_count += 1;
        }
    }
    if (job->is_cancelled && is_end) {
        job->kind = STORE_JOB_DISCARD; /* publishing and discarding end the writer in any case */
        job->error = RP_ERR_CANCELLED;
    } else if (job->is_cancelled) {
        store_defer_job_completion(job, RP_ERR_CANCELLED);
        return;
    }
    switch (job->kind) {
    case STORE_JOB_STAGE_OPEN: begin_stage_open(job); return;
    case STORE_JOB_WRITE: begin_write(job); return;
    case STORE_JOB_PUBLISH:
    case STORE_JOB_DISCARD: begin_publish_or_discard(job); return;
    case STORE_JOB_READ: begin_read(job); return;
    case STORE_JOB_HASH: complete_after_hashing(job); return;
    case STORE_JOB_REMOVE: collect_orphan_staging_files(job, job->name); break;
    case STORE_JOB_SWEEP: collect_orphan_staging_files(job, NULL); break;
    default: break;
    }
    queue_for_disk_io(job);
}

static void enqueue_in_serial_queue(struct store_job *job, uint64_t key)
{
    struct store_serial_queue *lane = &job->store->lanes[key % STORE_LANE_COUNT];
    bool is_free = lane->first == NULL;
    job->lane = lane;
    job->lane_next = NULL;
    *(is_free ? &lane->first : &lane->last->lane_next) = job;
    lane->last = job;
    if (is_free) {
        job_begin(job);
    }
}

static void start_next_in_serial_queue(struct store_job *job)
{
    struct store_serial_queue *lane = job->lane;
    if (lane != NULL) {
        lane->first = job->lane_next;
        if (lane->first != NULL && !job->store->is_closed) {
            job_begin(lane->first);
        }
    }
}

/* ---- Jobs: from the disk to the caller ------------------------------------------------------------ */

static void job_free(struct store_job *job)
{
    const struct rp_alloc *alloc = job->store->alloc;
    release_files(job->leftovers);
    store_file_release(job->file);
    rp_hash_ahead_free(job->ahead);
    rp_block_release(job->chunk.block);
    rp_arena_clear(&job->list.arena);
    rp_buffer_clear(&job->list.items);
    rp_release(alloc, job);
}

static const char *job_verb_for_log(enum store_job_kind kind)
{
    switch (kind) {
    case STORE_JOB_STAT:
    case STORE_JOB_READ_OPEN:
    case STORE_JOB_READ: return "read";
    case STORE_JOB_REMOVE: return "remove";
    case STORE_JOB_LIST:
    case STORE_JOB_SPACE: return "examine the folder";
    default: return "write";
    }
}

/* Logs a job's errno, since the caller gets only an RP_ERR_* code. A missing file is logged only for a publish. */
static void log_failure(const struct real_store *store, const struct store_job *job)
{
    int error = job->system_error;
    const char *name = job->file != NULL && job->file->name != NULL ? job->file->name : job->name;
    if (error != 0 && (error != ENOENT || job->kind == STORE_JOB_PUBLISH)) {
        real_log_printf(&store->log, RP_LOG_ERROR, "cannot %s %.600s: %s",
                        job_verb_for_log(job->kind), name[0] == 0 ? "." : name,
                        error == ENOTDIR || error == ELOOP
                            ? "one of its folders is a symbolic link or a file"
                            : strerror(error));
    }
}

static int assign_handle_to_request(struct store_job *job)
{
    bool is_opening = job->kind == STORE_JOB_STAGE_OPEN || job->kind == STORE_JOB_READ_OPEN ||
                      job->kind == STORE_JOB_FILE_OPEN;
    if (!is_opening || job->file == NULL) {
        return job->error;
    }
    if (job->error == 0) {
        job->request->handle = handle_allocate(job->store, job->file);
        job->request->size_bytes = job->file->size_bytes;
        job->file->key = job->key;
        (void)(job->file->name != NULL ||
               set_store_file_name(job->file, job->name)); /* only for the log */
        job->error = job->request->handle == 0 ? RP_ERR_NOMEM : 0;
    }
    if (job->error != 0 && job->file->kind == STORE_FILE_STAGE) {
        job->file->is_open = false;
    }
    return job->error;
}

static void copy_job_result_to_request(const struct store_job *job,
                                       struct rp_store_request *request)
{
    request->port_handle = 0;
    request->stat = job->stat;
    request->taken_bytes = job->taken_bytes;
    request->items = (const struct rp_store_list_item *)(const void *)job->list.items.bytes;
    request->item_count = job->list.item_count;
    request->has_more = job->list.has_more;
    request->free_bytes = job->free_bytes;
    if (job->kind == STORE_JOB_READ) {
        request->chunk = job->error == 0 ? job->chunk : (struct rp_chunk){0};
    }
}

void store_job_complete(struct store_job *job)
{
    struct real_store *store = job->store;
    if (!store->is_closed) {
        int error = assign_handle_to_request(job);
        log_failure(store, job);
        start_next_in_serial_queue(job);
        if (job->ahead != NULL) {
            rp_hash_ahead_submit(job->ahead);
            job->ahead = NULL;
        }
        if (job->request != NULL) {
            copy_job_result_to_request(job, job->request);
            job->request->done(job->request, error);
        }
    }
    job_free(job);
}

void store_run_job_callbacks(struct real_store *store)
{
    struct store_queue ended = store->ended;
    store->ended = (struct store_queue){NULL, NULL};
    while (ended.first != NULL) {
        struct store_job *job = ended.first;
        RP_QUEUE_REMOVE(ended.first, ended.last, job);
        store_job_complete(job);
    }
}

/* ---- The port ----------------------------------------------------------------------------------- */

static const struct rp_view NO_TEXT;

/* Creates a job with copies of `name` and of the call's second argument. */
static struct store_job *job_new_with_texts(struct real_store *store, enum store_job_kind kind,
                                            struct rp_store_request *request, struct rp_view name,
                                            struct rp_view second)
{
    struct store_job *job =
        rp_allocate_zeroed(store->alloc, sizeof *job + name.length_bytes + second.length_bytes + 2);
    RP_ASSERT(job != NULL); /* a call can fail only through `done`, which needs the job */
    job->store = store;
    job->kind = kind;
    job->request = request;
    job->name = job->text;
    job->second = job->text + name.length_bytes + 1;
    job->second_bytes = second.length_bytes;
    rp_view_copy(job->text, name);
    rp_view_copy(job->text + name.length_bytes + 1, second);
    rp_arena_init(&job->list.arena, store->alloc);
    rp_buffer_init(&job->list.items, store->alloc, SIZE_MAX);
    return job;
}

static struct store_job *job_new(struct real_store *store, enum store_job_kind kind,
                                 struct rp_store_request *request)
{
    return job_new_with_texts(store, kind, request, NO_TEXT, NO_TEXT);
}

/* Creates a job for `path`. If the path is unusable, the call will end with `refusal`. */
static struct store_job *job_new_for_path(struct real_store *store, enum store_job_kind kind,
                                          struct rp_store_request *request, struct rp_view path,
                                          struct rp_view second, int refusal)
{
    struct rp_buffer name;
    rp_buffer_init(&name, store->alloc, SIZE_MAX);
    int error = store_append_disk_name(store, path, &name);
    struct rp_view text = rp_view_make(name.bytes, error == 0 ? name.length_bytes - 1 : 0);
    struct store_job *job = job_new_with_texts(store, kind, request, text, second);
    job->key = rp_table_hash(text);
    job->is_refused = error != 0;
    job->error = error == RP_ERR_INVALID ? refusal : error;
    rp_buffer_clear(&name);
    return job;
}

/* Acts on the request's hint. If memory is short, the caller's own update hashes the bytes. */
static void prepare_hashing(struct store_job *job, size_t length_bytes)
{
    if (job->request->hash != NULL && length_bytes > STORE_HASH_INLINE_BYTES_MAX) {
        job->ahead = rp_hash_ahead_new(job->request->hash);
    }
}

static void set_job_chunk(struct store_job *job, struct rp_chunk chunk)
{
    job->chunk = chunk;
    (void)rp_block_retain(chunk.block);
    prepare_hashing(job, chunk.length_bytes);
}

/* Starts a job. If `is_ordered` is set, it waits for the earlier jobs with its key. A closed store drops it. */
static void submit(struct store_job *job, bool is_ordered)
{
    if (job->store->is_closed) {
        job_free(job);
        return;
    }
    job->request->port_handle = (uint64_t)(uintptr_t)job;
    if (job->is_refused) {
        store_defer_job_completion(job, job->error);
    } else if (is_ordered) {
        enqueue_in_serial_queue(job, job->key);
    } else {
        job_begin(job);
    }
}

/* A writer's job waits for earlier jobs on the same file name. */
static void submit_for_writer(struct store_job *job, rp_store_handle writer)
{
    const struct store_file *file = handle_find(job->store, writer);
    job->handle = writer;
    job->key = file == NULL ? 0 : file->key;
    submit(job, true);
}

static void port_stat(void *state, struct rp_store_request *request, struct rp_view path)
{
    submit(job_new_for_path(state, STORE_JOB_STAT, request, path, NO_TEXT, 0), true);
}

static void port_stage_open(void *state, struct rp_store_request *request, struct rp_view path,
                            struct rp_view sha256_hex, enum rp_stage_mode mode)
{
    struct store_job *job =
        job_new_for_path(state, STORE_JOB_STAGE_OPEN, request, path, sha256_hex, RP_ERR_INVALID);
    job->mode = mode;
    submit(job, true);
}

static void port_stage_write(void *state, struct rp_store_request *request, rp_store_handle writer,
                             struct rp_chunk chunk)
{
    struct store_job *job = job_new(state, STORE_JOB_WRITE, request);
    set_job_chunk(job, chunk);
    submit_for_writer(job, writer);
}

static void port_stage_publish(void *state, struct rp_store_request *request,
                               rp_store_handle writer)
{
    submit_for_writer(job_new(state, STORE_JOB_PUBLISH, request), writer);
}

static void port_stage_discard(void *state, struct rp_store_request *request,
                               rp_store_handle writer)
{
    submit_for_writer(job_new(state, STORE_JOB_DISCARD, request), writer);
}

static void port_stage_sweep(void *state, struct rp_store_request *request)
{
    submit(job_new(state, STORE_JOB_SWEEP, request), false);
}

static void port_file_open(void *state, struct rp_store_request *request, struct rp_view path,
                           enum rp_stage_mode mode)
{
    struct store_job *job =
        job_new_for_path(state, STORE_JOB_FILE_OPEN, request, path, NO_TEXT, RP_ERR_INVALID);
    job->mode = mode;
    submit(job, true);
}

/* A removed file's space is freed when its last reader closes, which is slow for a large file. */
static void port_handle_close(void *state, rp_store_handle handle)
{
    struct store_file *file = handle_find(state, handle);
    if (file != NULL && file->fd >= 0 && file->size_bytes > STORE_LONG_BYTES &&
        file->reference_count == 1) {
        struct store_job *job = job_new(state, STORE_JOB_CLOSE, NULL);
        job->file = file;
        file->reference_count += 1;
        queue_for_disk_io(job);
    }
    handle_close(state, handle);
}

static void port_file_rename(void *state, struct rp_store_request *request, struct rp_view from,
                             struct rp_view to)
{
    struct real_store *store = state;
    struct rp_buffer second;
    rp_buffer_init(&second, store->alloc, SIZE_MAX);
    int error = store_append_disk_name(store, to, &second);
    struct store_job *job = job_new_for_path(store, STORE_JOB_RENAME, request, from,
                                             rp_buffer_view(&second), RP_ERR_NOT_FOUND);
    if (!job->is_refused && error != 0) {
        job->is_refused = true;
        job->error = error;
    }
    submit(job, true);
    rp_buffer_clear(&second);
}

static void port_read_open(void *state, struct rp_store_request *request, struct rp_view path)
{
    submit(job_new_for_path(state, STORE_JOB_READ_OPEN, request, path, NO_TEXT, RP_ERR_NOT_FOUND),
           true);
}

/* A reader's content never changes, so reads need not wait for other calls. */
static void port_read(void *state, struct rp_store_request *request, rp_store_handle reader,
                      uint64_t offset_bytes, size_t length_bytes)
{
    struct store_job *job = job_new(state, STORE_JOB_READ, request);
    job->handle = reader;
    job->offset_bytes = offset_bytes;
    job->length_bytes = length_bytes;
    prepare_hashing(job, length_bytes);
    submit(job, false);
}

static void port_remove(void *state, struct rp_store_request *request, struct rp_view path)
{
    submit(job_new_for_path(state, STORE_JOB_REMOVE, request, path, NO_TEXT, RP_ERR_NOT_FOUND),
           true);
}

/* Returns true if the folders in the prefix have valid names. */
static bool is_valid_list_prefix(struct rp_view prefix)
{
    while (prefix.length_bytes > 0 && prefix.bytes[prefix.length_bytes - 1] != '/') {
        prefix.length_bytes -= 1;
    }
    return prefix.length_bytes == 0 ||
           store_name_is_usable(rp_view_make(prefix.bytes, prefix.length_bytes - 1));
}

static void port_list(void *state, struct rp_store_request *request, struct rp_view prefix,
                      struct rp_view cursor, size_t item_max)
{
    struct real_store *store = state;
    struct store_job *job = job_new_with_texts(store, STORE_JOB_LIST, request, prefix, cursor);
    job->list.cache = &store->list_cache;
    job->list.prefix = rp_view_make(job->name, prefix.length_bytes);
    job->list.cursor = rp_view_make(job->second, cursor.length_bytes);
    job->list.item_max = item_max;
    job->list.is_dot_hidden = !rp_path_is_stored_as_is(store->traits);
    job->is_refused = !is_valid_list_prefix(prefix);
    submit(job, false);
}

static void port_space(void *state, struct rp_store_request *request)
{
    submit(job_new(state, STORE_JOB_SPACE, request), false);
}

static void port_hash_ahead(void *state, struct rp_store_request *request, struct rp_chunk chunk)
{
    struct store_job *job = job_new(state, STORE_JOB_HASH, request);
    set_job_chunk(job, chunk);
    submit(job, false);
}

/* A job that still waits ends without effect. A job that is already running keeps its result. */
static void port_cancel(void *state, struct rp_store_request *request)
{
    struct real_store *store = state;
    if (request->port_handle != 0 && !store->is_closed) {
        ((struct store_job *)(uintptr_t)request->port_handle)->is_cancelled = true;
    }
}

struct rp_store_port real_store_port(struct real_store *store)
{
    struct rp_store_port port = {
        .state = store,
        .stat = port_stat,
        .stage_open = port_stage_open,
        .stage_write = port_stage_write,
        .stage_publish = port_stage_publish,
        .stage_discard = port_stage_discard,
        .stage_sweep = port_stage_sweep,
        .file_open = port_file_open,
        .file_close = port_handle_close,
        .file_rename = port_file_rename,
        .read_open = port_read_open,
        .read = port_read,
        .read_close = port_handle_close,
        .remove = port_remove,
        .list = port_list,
        .space = port_space,
        .hash_ahead = port_hash_ahead,
        .cancel = port_cancel,
    };
    return port;
}

/* ---- Creation and shutdown -------------------------------------------------------------------- */

static void register_leftover_staging_file(void *context, const char *name)
{
    struct real_store *store = context;
    struct store_file *stage =
        strlen(name) == STAGE_NAME_BYTES - 1 ? add_staging_file(store, name) : NULL;
    if (stage != NULL) {
        stage->has_file = true;
    }
}

int real_store_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                   const struct real_store_spec *spec, struct real_store **store_out,
                   char note_out[160])
{
    struct real_store *store = rp_allocate_zeroed(alloc, sizeof *store);
    if (store == NULL) {
        return RP_ERR_NOMEM;
    }
    int error = disk_open(spec->folder, &store->disk);
    if (error != 0) {
        (void)snprintf(note_out, 160, "%.100s: %s", spec->folder,
                       error == EWOULDBLOCK ? "another process uses this folder" : strerror(error));
        rp_release(alloc, store);
        return RP_ERR_IO;
    }
    store->alloc = alloc;
    store->loop = loop;
    store->traits = spec->traits;
    store->log = spec->log;
    rp_table_init(&store->handles, alloc);
    store->folder_bytes = strlen(spec->folder);
    disk_for_each_staged_file(&store->disk, register_leftover_staging_file, store);
    RP_ASSERT(uv_idle_init(loop, &store->idle) == 0 && uv_check_init(loop, &store->told) == 0 &&
              uv_prepare_init(loop, &store->dispatch) == 0);
    store->idle.data = store;
    store->told.data = store;
    store->dispatch.data = store;
    store->part_count = 3;
    store->trip_count_max = real_store_thread_count();
    store->landing.fd = -1;
    store->list_cache = (struct disk_list_cache){.mutex = PTHREAD_MUTEX_INITIALIZER};
    *store_out = store;
    return 0;
}

static void on_closed(uv_handle_t *handle)
{
    store_release_reference(handle->data);
}

static void drop_jobs(struct store_queue *queue)
{
    while (queue->first != NULL) {
        struct store_job *job = queue->first;
        RP_QUEUE_REMOVE(queue->first, queue->last, job);
        job_free(job);
    }
}

/* Frees the lane's jobs that have not begun. Its first job is in the ready or ended queue, or on a worker thread. */
static void drop_unstarted_jobs(struct store_serial_queue *lane)
{
    struct store_job *job = lane->first == NULL ? NULL : lane->first->lane_next;
    while (job != NULL) {
        struct store_job *next = job->lane_next;
        job_free(job);
        job = next;
    }
}

void real_store_close(struct real_store *store)
{
    store->is_closed = true;
    for (size_t i = 0; i < STORE_LANE_COUNT; i += 1) {
        drop_unstarted_jobs(&store->lanes[i]);
    }
    drop_jobs(&store->ready);
    drop_jobs(&store->ended);
    size_t cursor = 0;
    for (struct store_file *file; (file = rp_table_next(&store->handles, &cursor)) != NULL;) {
        handle_close(store, file->handle);
    }
    release_files(store->stages);
    uv_close((uv_handle_t *)&store->idle, on_closed);
    uv_close((uv_handle_t *)&store->told, on_closed);
    uv_close((uv_handle_t *)&store->dispatch, on_closed);
}
