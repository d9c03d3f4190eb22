/* The port: each call becomes one operation with one event, which does its work and completes it. */
#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/wire/nonce_cache.h"
#include "sim/base/memory.h"
#include "sim/ports/store/store_internal.h"

static void op_due(void *context, uint64_t argument);

/* ---- Watching --------------------------------------------------------------------------------- */

static void tell_call(struct sim_store *store, enum sim_store_call call, struct rp_view path)
{
    const struct sim_store_watch *watch = &store->disks->spec.watch;
    if (watch->called != NULL) {
        watch->called(watch->context, store, call, path);
    }
}

static void report_written(struct sim_store *store, const struct store_record *record)
{
    const struct sim_store_watch *watch = &store->disks->spec.watch;
    if (watch->written != NULL) {
        watch->written(watch->context, store, record->name);
    }
}

/* The key of a staging object begins with the hash of its file. */
static struct rp_view hash_of(const struct store_stage *stage)
{
    size_t length_bytes = stage->sha256.length_bytes;
    return rp_view_make(stage->sha256.bytes,
                        length_bytes < RP_SHA256_HEX ? length_bytes : RP_SHA256_HEX);
}

static void tell_staged(struct sim_store *store, const struct store_stage *stage,
                        uint64_t from_bytes)
{
    const struct sim_store_watch *watch = &store->disks->spec.watch;
    if (watch->staged != NULL) {
        watch->staged(watch->context, store, stage->path, hash_of(stage), &stage->content,
                      from_bytes);
    }
}

/* ---- Handles ----------------------------------------------------------------------------------- */

static bool is_open(const struct store_handle *handle)
{
    return handle->stage != NULL || handle->object != NULL;
}

static struct store_handle *handle_find(struct sim_store *store, rp_store_handle handle)
{
    uint32_t index = (uint32_t)handle - 1u;
    if (index >= store->handle_max) {
        return NULL;
    }
    struct store_handle *found = &store->handles[index];
    return found->generation == (uint32_t)(handle >> 32) && is_open(found) ? found : NULL;
}

/* Returns a free handle for handle_open, or NULL if memory runs out. */
static struct store_handle *handle_take(struct sim_store *store)
{
    uint32_t index = 0;
    while (index < store->handle_max && is_open(&store->handles[index])) {
        index += 1;
    }
    if (index == store->handle_max) {
        uint32_t handle_max = store->handle_max == 0 ? 16 : store->handle_max * 2;
        struct store_handle *handles =
            rp_resize(store_alloc(store), store->handles, handle_max * sizeof *handles);
        if (handles == NULL) {
            return NULL;
        }
        memset(handles + index, 0, (handle_max - index) * sizeof *handles);
        store->handles = handles;
        store->handle_max = handle_max;
    }
    return &store->handles[index];
}

/* Gives the node a handle whose staging object or object is set. */
static void handle_open(struct store_op *op, struct store_handle *handle,
                        const struct sim_content *content)
{
    op->store->handle_count += 1;
    op->request->handle =
        (uint64_t)handle->generation << 32 | (uint64_t)(handle - op->store->handles + 1);
    op->request->size_bytes = content->length_bytes;
}

static void handle_close(struct sim_store *store, struct store_handle *handle)
{
    if (handle == NULL || !is_open(handle)) {
        return;
    }
    store_coarse_end(store, handle);
    if (handle->is_filling) {
        store_cache_remove(store, handle->record_number);
    }
    if (handle->stage != NULL) {
        handle->stage->is_open = false;
    }
    if (handle->written != NULL) {
        handle->written->holder_count -= 1;
    }
    store_object_release(store_alloc(store), handle->object);
    *handle = (struct store_handle){.generation = handle->generation + 1};
    store->handle_count -= 1;
}

/* ---- Operations -------------------------------------------------------------------------------- */

static struct store_op *op_new(struct sim_store *store, struct rp_store_request *request,
                               const struct fault_call *call, struct rp_view path)
{
    struct store_op *op = sim_must(rp_allocate(store_alloc(store), sizeof *op + path.length_bytes +
                                                                       call->second.length_bytes));
    *op = (struct store_op){.store = store, .call = *call, .request = request};
    uint8_t *text = op->text;
    op->call.path = rp_view_place(&text, path);
    op->call.second = rp_view_place(&text, call->second);
    RP_QUEUE_APPEND(store->first, store->last, op);
    /* This is the last time before `done` that the request is certain to exist: a killed node is freed first. */
    if (store->is_attached) {
        request->port_handle = (uint64_t)(uintptr_t)op;
    }
    return op;
}

static void op_free(struct store_op *op)
{
    RP_QUEUE_REMOVE(op->store->first, op->store->last, op);
    rp_block_release(op->call.chunk.block);
    store_coarse_cancel(op);
    rp_release(store_alloc(op->store), op);
}

void store_port_drop(struct sim_store *store)
{
    while (store->first != NULL) {
        sim_event_queue_cancel(store->disks->spec.queue, store->first->event);
        op_free(store->first);
    }
    for (uint32_t index = 0; index < store->handle_max; index += 1) {
        handle_close(store, &store->handles[index]);
    }
}

static void op_schedule(struct store_op *op, rp_time_ns at_ns)
{
    const struct sim_store *store = op->store;
    op->event = sim_event_queue_add(store->disks->spec.queue, at_ns, SIM_EVENT_STORE, op_due, op,
                                    store->spec.number << 8 | (uint64_t)op->call.kind);
}

static rp_time_ns later(rp_time_ns left_ns, rp_time_ns right_ns)
{
    return left_ns > right_ns ? left_ns : right_ns;
}

static bool syncs_files(const struct sim_store *store)
{
    return store->names == NULL || store->names->file_sync == RP_FILES_SYNCED;
}

/* No release of Arc syncs a removal (behaviour.md 8). Only they rename plain files. */
static bool is_synced(const struct store_op *op)
{
    const bool is_arc = op->store->names != NULL;
    return syncs_files(op->store) &&
           (op->call.kind == FAULT_CALL_STAGE_PUBLISH ||
            op->call.kind == (is_arc ? FAULT_CALL_FILE_RENAME : FAULT_CALL_REMOVE));
}

/* With its sync, and behind those of the same name that are under way. */
static rp_time_ns durable_at(const struct store_op *op, rp_time_ns finish_ns)
{
    struct sim_store *store = op->store;
    for (const struct store_op *other = store->first; other != op; other = other->next) {
        if (is_synced(other) && rp_view_equal(other->call.path, op->call.path)) {
            finish_ns = later(finish_ns, other->finish_ns);
        }
    }
    return finish_ns + (is_synced(op) ? sim_rng_range(&store->rng, store->spec.sync_ns) : 0);
}

/* Returns true if the call counts as one operation of the disk, whatever bytes it moves. */
static bool is_operation(const struct store_op *op)
{
    const enum fault_call_kind kind = op->call.kind;
    if (kind == FAULT_CALL_READ_OPEN && op->store->spec.operations_per_s != 0) {
        const struct store_record *record = store_find(op->store, op->call.path);
        return record != NULL && !store_cache_has(op->store, record->number);
    }
    return kind == FAULT_CALL_STAGE_OPEN || kind == FAULT_CALL_STAGE_PUBLISH ||
           kind == FAULT_CALL_FILE_OPEN || kind == FAULT_CALL_FILE_RENAME ||
           kind == FAULT_CALL_REMOVE;
}

/* Returns true if the page cache can answer this call about a name, which it cannot while an earlier call may change it. */
static bool is_cached_lookup(const struct store_op *op)
{
    const enum fault_call_kind kind = op->call.kind;
    if (op->store->spec.cache_bytes == 0 ||
        (kind != FAULT_CALL_STAT && kind != FAULT_CALL_READ_OPEN)) {
        return false;
    }
    const struct store_record *record = store_find(op->store, op->call.path);
    bool is_cached = record != NULL && store_cache_has(op->store, record->number);
    for (const struct store_op *other = op->store->first; is_cached && other != op;
         other = other->next) {
        is_cached = other->call.kind == FAULT_CALL_STAT ||
                    other->call.kind == FAULT_CALL_READ_OPEN ||
                    !(rp_view_equal(other->call.path, op->call.path) ||
                      rp_view_equal(other->call.second, op->call.path));
    }
    return is_cached;
}

/* Queues the work of a call, and returns when it is done. A read costs the bytes that it will return. */
static rp_time_ns queue_work(const struct store_op *op, rp_time_ns now_ns)
{
    struct sim_store *store = op->store;
    if (is_cached_lookup(op)) {
        return store_read_cached(store, now_ns);
    }
    if (op->call.kind == FAULT_CALL_STAGE_WRITE) {
        const uint64_t size_bytes = op->call.chunk.length_bytes;
        return store_occupy(store, now_ns, store_write_ns(store, size_bytes), size_bytes);
    }
    const struct store_handle *reader =
        op->call.kind == FAULT_CALL_READ ? handle_find(store, op->call.handle) : NULL;
    if (reader == NULL || reader->object == NULL) {
        return store_occupy(store, now_ns, 0, is_operation(op) ? SIM_STORE_OPERATION_BYTES : 0);
    }
    const uint64_t end_bytes = reader->object->content.length_bytes;
    const uint64_t left_bytes =
        end_bytes > op->call.offset_bytes ? end_bytes - op->call.offset_bytes : 0;
    const uint64_t size_bytes = left_bytes < op->call.count ? left_bytes : op->call.count;
    return reader->is_cached
               ? store_read_cached(store, now_ns)
               : store_read_uncached(store, now_ns, store_read_ns(store, size_bytes), size_bytes);
}

static void op_start(struct store_op *op)
{
    struct sim_store *store = op->store;
    rp_time_ns now_ns = later(store_now(store), sim_gate_free_at(&store->gate));
    if (!store->is_attached) {
        op_free(op); /* a node that is torn down after its life ended: nobody waits */
        return;
    }
    const rp_time_ns finish_ns = queue_work(op, now_ns);
    op->finish_ns = store->spec.sync_ns.high == 0 ? finish_ns : durable_at(op, finish_ns);
    sim_meter_count(store->meters.waits, (double)(op->finish_ns - finish_ns) / (double)RP_NS_PER_S);
    store->longest_call_ns = later(store->longest_call_ns, op->finish_ns - now_ns);
    op_schedule(op, op->finish_ns);
}

void store_op_continue(struct store_op *op, uint64_t passed_bytes, rp_time_ns at_ns)
{
    struct sim_store *store = op->store;
    if (op->call.kind == FAULT_CALL_STAGE_WRITE &&
        sim_piece_kind_of(op->call.chunk) == SIM_PIECE_COARSE) {
        const size_t taken_bytes = passed_bytes != 0 ? (size_t)passed_bytes : SIM_FINE_BYTES;
        op->call.chunk.length_bytes =
            taken_bytes < op->call.chunk.length_bytes ? taken_bytes : op->call.chunk.length_bytes;
    }
    op->passed_bytes = passed_bytes;
    if (passed_bytes != 0 && store->is_attached) {
        op_schedule(op, at_ns);
    } else {
        op_start(op);
    }
}

int64_t store_stamp(const struct sim_store *store)
{
    if (store->faults.has_no_timestamps) {
        store_count_fault(store, "disk.no_timestamps");
        return 0;
    }
    if (store->clock == NULL) {
        return (int64_t)store_now(store);
    }
    return store->clock->wall_unix_ns(store->clock->state);
}

/* The system writes back by itself after a while; nobody asked it to. */
static rp_time_ns store_durable_ns(const struct sim_store *store, bool is_synced)
{
    if (store->faults.lies_about_sync) {
        sim_reach_fault(store->disks->spec.reach, "disk.lie_about_sync");
        return RP_TIME_NEVER;
    }
    return is_synced ? 0 : store_now(store) + SIM_STORE_WRITEBACK_NS;
}

static void touch(struct sim_store *store, struct store_object *object)
{
    object->mtime_unix_ns = store_stamp(store);
    object->durable_ns = store_durable_ns(store, false);
}

static struct store_stage *stage_new(struct sim_store *store, const struct store_op *op)
{
    size_t text_bytes = op->call.path.length_bytes + op->call.second.length_bytes;
    struct store_stage *stage = rp_allocate_zeroed(store_alloc(store), sizeof *stage + text_bytes);
    if (stage == NULL) {
        return NULL;
    }
    sim_content_init(&stage->content, store->disks->spec.bodies);
    uint8_t *text = stage->text;
    stage->path = rp_view_place(&text, op->call.path);
    stage->sha256 = rp_view_place(&text, op->call.second);
    RP_LIST_ADD(store->stages, stage);
    return stage;
}

static int apply_stage_open(struct sim_store *store, struct store_op *op)
{
    if (!store_name_is_storable(store, op->call.path)) {
        return RP_ERR_INVALID;
    }
    struct store_stage *stage = store_stage_find(store, op->call.path, op->call.second);
    if (stage != NULL && stage->is_open) {
        tell_call(store, SIM_STORE_CALL_SECOND_WRITER, op->call.path);
        return RP_ERR_BUSY;
    }
    struct store_handle *handle = handle_take(store);
    stage = handle != NULL && stage == NULL ? stage_new(store, op) : stage;
    if (handle == NULL || stage == NULL) {
        return RP_ERR_NOMEM;
    }
    if (op->call.mode == RP_STAGE_TRUNCATE) {
        store_unuse(store, stage->content.length_bytes);
        sim_content_clear(&stage->content);
    }
    stage->is_open = true;
    handle->stage = stage;
    handle_open(op, handle, &stage->content);
    return 0;
}

static int apply_stage_write(struct sim_store *store, struct store_op *op)
{
    struct store_handle *handle = handle_find(store, op->call.handle);
    op->request->taken_bytes = 0;
    bool is_writer = handle != NULL && (handle->stage != NULL || handle->written != NULL);
    if (!is_writer) {
        return RP_ERR_IO;
    }
    uint64_t free_bytes = store_free_bytes(store);
    size_t taken = op->call.chunk.length_bytes;
    if (taken > 0 && free_bytes == 0) {
        return RP_ERR_NO_SPACE;
    }
    taken = taken <= free_bytes ? taken : (size_t)free_bytes;
    struct sim_content *content =
        handle->stage != NULL ? &handle->stage->content : &handle->object->content;
    int error = sim_content_append(content, rp_chunk_slice(op->call.chunk, 0, taken));
    if (error != 0) {
        return error;
    }
    op->request->taken_bytes = taken;
    if (handle->stage != NULL) {
        store->used_bytes += taken;
        tell_staged(store, handle->stage, content->length_bytes - taken);
    } else {
        store->used_bytes += handle->object->is_named ? taken : 0;
        touch(store, handle->object);
        report_written(store, handle->written);
    }
    return 0;
}

/* Moves the staged content under the final name; the staging object is gone afterwards. */
static int publish(struct sim_store *store, struct store_stage *stage,
                   struct rp_store_stat *stat_out)
{
    struct store_object *object = store_object_new(store);
    if (object == NULL) {
        return RP_ERR_NOMEM;
    }
    object->mtime_unix_ns = store_stamp(store);
    object->durable_ns = store_durable_ns(store, syncs_files(store));
    object->content = stage->content;
    sim_content_init(&stage->content, store->disks->spec.bodies);
    int error = store_show(store, stage->path, hash_of(stage), object, true);
    if (error == 0) {
        *stat_out = store_object_stat(object);
    }
    store_stage_free(store, stage);
    return error;
}

static int apply_stage_publish(struct sim_store *store, struct store_op *op)
{
    struct store_handle *handle = handle_find(store, op->call.handle);
    if (handle == NULL || handle->stage == NULL) {
        return RP_ERR_IO;
    }
    struct store_stage *stage = handle->stage;
    handle_close(store, handle);
    return publish(store, stage, &op->request->stat);
}

static int apply_stage_discard(struct sim_store *store, struct store_op *op)
{
    struct store_handle *handle = handle_find(store, op->call.handle);
    if (handle != NULL && handle->stage != NULL) {
        struct store_stage *stage = handle->stage;
        handle_close(store, handle);
        store_stage_free(store, stage);
    }
    return 0;
}

static int apply_read_open(struct sim_store *store, struct store_op *op)
{
    const struct store_record *record = store_find(store, op->call.path);
    struct store_object *object = store_table_get(&store->table, record);
    if (object == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    struct store_handle *handle = handle_take(store);
    if (handle == NULL) {
        return RP_ERR_NOMEM;
    }
    object->reference_count += 1;
    handle->object = object;
    /* The file counts as cached from now on, so that concurrent readers share one pass over the disk. */
    handle->record_number = record->number;
    handle->is_cached = store_cache_has(store, record->number);
    handle->is_filling = !handle->is_cached;
    if (handle->is_filling) {
        store_cache_add(store, record->number, object->content.length_bytes);
    }
    handle_open(op, handle, &object->content);
    return 0;
}

static int apply_read(struct sim_store *store, struct store_op *op)
{
    struct store_handle *handle = handle_find(store, op->call.handle);
    bool is_reader = handle != NULL && handle->object != NULL && handle->written == NULL;
    if (!is_reader) {
        return RP_ERR_IO;
    }
    const struct sim_content *content = &handle->object->content;
    handle->is_filling &=
        op->call.offset_bytes + later(op->passed_bytes, op->call.count) < content->length_bytes;
    /* The file may have been damaged or truncated while a coarse piece was under way. */
    if (op->passed_bytes != 0 &&
        op->passed_bytes <= sim_content_generated_run(content, op->call.offset_bytes)) {
        return sim_content_read_passed(content, op->call.offset_bytes, (size_t)op->passed_bytes,
                                       &op->call.chunk);
    }
    return sim_content_read_joined(content, op->call.offset_bytes, op->call.count, &op->call.chunk);
}

static int apply_remove(struct sim_store *store, struct store_op *op)
{
    struct rp_view path = op->call.path;
    struct store_record *record = store_find(store, path);
    store_drop_left_stages(store, &path);
    if (record == NULL) {
        return RP_ERR_NOT_FOUND;
    }
    store_hide(store, record, path, true);
    return 0;
}

/* ---- Plain files: final objects that a node writes in place, and renames ------------------------- */

/* NULL: no memory. */
static struct store_object *file_make(struct sim_store *store, struct store_record *record)
{
    struct store_object *object = store_object_new(store);
    if (object == NULL || store_table_put(&store->table, record, object) != 0) {
        return NULL;
    }
    touch(store, object);
    store->identity_next += 1;
    object->identity = store->identity_next;
    object->is_named = true;
    object->is_plain = !store_name_is_hidden(record->name);
    store->plain_count += object->is_plain;
    return object;
}

static int apply_file_open(struct sim_store *store, struct store_op *op)
{
    struct store_record *record;
    int error = store_record_of(store, op->call.path, &record);
    if (error != 0) {
        return error;
    }
    bool is_there = store_table_get(&store->table, record) != NULL;
    if (!is_there && op->call.mode == RP_STAGE_APPEND) {
        return RP_ERR_NOT_FOUND;
    }
    struct store_handle *handle = handle_take(store);
    if (handle == NULL) {
        return RP_ERR_NOMEM;
    }
    struct store_object *object = is_there ? store_own(store, record) : file_make(store, record);
    if (object == NULL) {
        return RP_ERR_NOMEM;
    }
    if (is_there && op->call.mode == RP_STAGE_TRUNCATE) {
        store_unuse(store, object->content.length_bytes);
        sim_content_clear(&object->content);
        touch(store, object);
    }
    object->reference_count += 1;
    handle->object = object;
    handle->written = record;
    record->holder_count += 1;
    handle_open(op, handle, &object->content);
    report_written(store, record);
    return 0;
}

static int apply_file_rename(struct sim_store *store, struct store_op *op)
{
    struct rp_view to = op->call.second;
    struct store_record *record = store_find(store, op->call.path);
    if (record == NULL || !store_name_is_storable(store, to)) {
        return record == NULL ? RP_ERR_NOT_FOUND : RP_ERR_INVALID;
    }
    if (store_find(store, to) == record) {
        return 0; /* another path of the same file */
    }
    struct store_object *object = store_own(store, record);
    if (object == NULL) {
        return RP_ERR_NOMEM;
    }
    object->reference_count += 1; /* the old name's goes, the new one takes this */
    store_unname(store, object);
    store_table_remove(&store->table, record);
    report_written(store, record);
    touch(store, object);
    object->durable_ns = store_durable_ns(store, is_synced(op));
    int error = store_show(store, to, rp_view_text(NULL), object, true);
    if (error == 0) {
        op->request->stat = store_object_stat(object);
    }
    return error;
}

/* ---- Completions ------------------------------------------------------------------------------- */

static int op_apply(struct sim_store *store, struct store_op *op)
{
    switch (op->call.kind) {
    case FAULT_CALL_STAT: op->request->stat = sim_store_stat(store, op->call.path); return 0;
    case FAULT_CALL_STAGE_OPEN: return apply_stage_open(store, op);
    case FAULT_CALL_STAGE_WRITE: return apply_stage_write(store, op);
    case FAULT_CALL_STAGE_PUBLISH: return apply_stage_publish(store, op);
    case FAULT_CALL_STAGE_DISCARD: return apply_stage_discard(store, op);
    case FAULT_CALL_READ_OPEN: return apply_read_open(store, op);
    case FAULT_CALL_READ: return apply_read(store, op);
    case FAULT_CALL_REMOVE: return apply_remove(store, op);
    case FAULT_CALL_LIST: return 0; /* the page is made when it is given out */
    case FAULT_CALL_SPACE: op->request->free_bytes = store_free_bytes(store); return 0;
    case FAULT_CALL_FILE_OPEN: return apply_file_open(store, op);
    case FAULT_CALL_FILE_RENAME: return apply_file_rename(store, op);
    case FAULT_CALL_STAGE_SWEEP: store_drop_left_stages(store, NULL); return 0;
    }
    return RP_ERR_INVALID;
}

/* The store's next record from that place on, if its name has the prefix. */
static const struct store_record *next_under(const struct sim_store *store, struct rp_view prefix,
                                             size_t *place)
{
    const struct store_record *record = store_table_next(&store->table, place);
    return record != NULL && rp_view_starts_with(record->name, prefix) ? record : NULL;
}

/* The page is made when it is given out, so that its views hold during `done`. */
static struct rp_store_list_item *list_page(struct sim_store *store, const struct store_op *op)
{
    struct rp_store_request *request = op->request;
    struct rp_view prefix = op->call.path;
    struct rp_view cursor = op->call.second;
    size_t place = rp_view_compare(cursor, prefix) < 0
                       ? store_index_from(store->table.index, prefix)
                       : store_index_after(store->table.index, cursor);
    size_t room = store->table.count < op->call.count ? store->table.count : op->call.count;
    struct rp_store_list_item *items =
        sim_must(rp_allocate(store_alloc(store), (room + 1) * sizeof *items));
    request->items = items;
    request->item_count = 0;
    const struct store_record *record = next_under(store, prefix, &place);
    for (; record != NULL && request->item_count < room;
         record = next_under(store, prefix, &place)) {
        if (store->names == NULL || !store_name_is_hidden(record->name)) {
            const struct store_object *object = store_table_get(&store->table, record);
            items[request->item_count++] = (struct rp_store_list_item){
                record->name, object->content.length_bytes, object->mtime_unix_ns};
        }
    }
    request->has_more = record != NULL;
    return items;
}

/* Publishing and discarding end the writer and its staging object, whatever the result. */
static void op_cancelled(struct sim_store *store, struct store_op *op)
{
    if (op->call.kind == FAULT_CALL_STAGE_PUBLISH || op->call.kind == FAULT_CALL_STAGE_DISCARD) {
        rp_ignore(apply_stage_discard(store, op));
    }
    op->error = RP_ERR_CANCELLED;
}

static void op_complete(struct sim_store *store, struct store_op *op)
{
    struct sim_gate gate = store->gate;
    const struct rp_alloc *alloc = store_alloc(store);
    int error = op->error;
    struct rp_store_request *request = op->request;
    struct rp_chunk chunk = op->call.chunk;
    struct rp_store_list_item *items = NULL;
    op->call.chunk.block = NULL;
    request->port_handle = 0;
    if (op->call.kind == FAULT_CALL_READ) {
        request->chunk = error == 0 ? chunk : (struct rp_chunk){0};
    } else if (op->call.kind == FAULT_CALL_LIST && error == 0) {
        items = list_page(store, op);
    }
    op_free(op);
    request->done(request, error);
    rp_block_release(chunk.block);
    rp_release(alloc, items);
    sim_gate_leave(&gate);
}

static void op_due(void *context, uint64_t argument)
{
    struct store_op *op = context;
    struct sim_store *store = op->store;
    (void)argument;
    op->event = 0;
    if (!op->is_applied) {
        op->is_applied = true;
        if (op->is_cancelled) {
            op_cancelled(store, op);
        } else {
            op->error = op_apply(store, op);
        }
    }
    if (sim_gate_enter(&store->gate)) {
        op_complete(store, op);
    }
}

void sim_store_thaw(struct sim_store *store)
{
    for (struct store_op *op = store->first; op != NULL; op = op->next) {
        if (op->event == 0 && op->is_applied) {
            op_schedule(op, store_now(store));
        }
    }
}

/* ---- Calls ------------------------------------------------------------------------------------- */

/* A reference to the same bytes. What is no body is copied: a disk outlasts the memory of its node. */
static struct rp_chunk keep(struct sim_store *store, struct rp_chunk chunk)
{
    sim_body_key key = 0;
    uint64_t offset_bytes = 0;
    if (chunk.length_bytes == 0 || chunk.block->bytes == NULL ||
        sim_body_identify(chunk, &key, &offset_bytes)) {
        rp_block_retain(chunk.block);
        return chunk;
    }
    struct rp_block *copy = NULL;
    sim_must_succeed(rp_block_copy(store_alloc(store), rp_chunk_view(chunk), &copy));
    return rp_chunk_of(copy);
}

static void start_write(struct store_op *op, struct store_handle *handle, struct rp_chunk chunk)
{
    op->call.chunk = keep(op->store, chunk);
    const enum sim_piece_kind kind = sim_piece_kind_of(chunk);
    if (kind != SIM_PIECE_COARSE || !store_coarse_write(op, handle)) {
        store_op_continue(op, kind == SIM_PIECE_PASSED ? chunk.length_bytes : 0,
                          store_now(op->store));
    }
}

static void start_read(struct store_op *op, struct store_handle *handle)
{
    if (!store_coarse_read(op, handle)) {
        store_op_continue(op, 0, store_now(op->store));
    }
}

static void submit(void *state, struct rp_store_request *request, const struct fault_call *call)
{
    struct sim_store *store = state;
    struct store_handle *handle = handle_find(store, call->handle);
    struct rp_view path = call->path;
    switch (call->kind) {
    case FAULT_CALL_STAT: tell_call(store, SIM_STORE_CALL_STAT, path); break;
    case FAULT_CALL_READ_OPEN: tell_call(store, SIM_STORE_CALL_READ, path); break;
    case FAULT_CALL_REMOVE: tell_call(store, SIM_STORE_CALL_REMOVE, path); break;
    case FAULT_CALL_STAGE_PUBLISH:
        path = handle != NULL && handle->stage != NULL ? handle->stage->path : path;
        break;
    default: break;
    }
    struct store_op *op = op_new(store, request, call, path);
    if (call->kind == FAULT_CALL_STAGE_WRITE) {
        start_write(op, handle, call->chunk);
    } else if (call->kind == FAULT_CALL_READ) {
        start_read(op, handle);
    } else {
        op_start(op);
    }
}

static void port_close(void *state, rp_store_handle handle)
{
    handle_close(state, handle_find(state, handle));
}

/* What has been applied keeps its result; the rest ends at once. */
static void port_cancel(void *state, struct rp_store_request *request)
{
    struct sim_store *store = state;
    struct store_op *op = (struct store_op *)(uintptr_t)request->port_handle;
    if (op == NULL || op->is_applied || op->is_cancelled) {
        return;
    }
    op->is_cancelled = true;
    store_coarse_cancel(op);
    sim_event_queue_cancel(store->disks->spec.queue, op->event);
    op_schedule(op, store_now(store));
}

/* ---- Faults of calls ---------------------------------------------------------------------------- */

#define TIMER_ARGUMENT UINT64_C(0xff) /* no kind of operation */

static rp_time_ns clock_now(void *state)
{
    return store_now(state);
}

static void timer_due(void *context, uint64_t argument)
{
    (void)argument;
    struct rp_timer *timer = context;
    timer->port_handle = 0;
    timer->fire(timer->context);
}

static void clock_disarm(void *state, struct rp_timer *timer)
{
    struct sim_store *store = state;
    (void)sim_event_queue_cancel(store->disks->spec.queue, timer->port_handle);
    timer->port_handle = 0;
}

/* The event calls nobody in the node: it only lets calls go on to the port. */
static void clock_arm(void *state, struct rp_timer *timer, rp_time_ns deadline_ns)
{
    struct sim_store *store = state;
    clock_disarm(state, timer);
    timer->port_handle =
        sim_event_queue_add(store->disks->spec.queue, deadline_ns, SIM_EVENT_STORE, timer_due,
                            timer, store->spec.number << 8 | TIMER_ARGUMENT);
}

static void note_acted(void *context, const char *name)
{
    store_count_fault(context, name);
}

/* The faults of calls stand between the node and the store: a decorator that lives as long as the
 * volume, on true time, with a stream of its own. */
void store_port_init(struct sim_store *store)
{
    struct fault_disk_params params = {
        .alloc = store_alloc(store),
        .store = {store, .file_close = port_close, .read_close = port_close, .cancel = port_cancel},
        .submit = submit,
        .clock = {store, clock_now, .arm = clock_arm, .disarm = clock_disarm},
        .random = sim_rng_port(&store->fault_rng),
        .context = store,
        .acted = note_acted,
    };
    sim_must_succeed(fault_disk_new(&params, &store->fault));
}
