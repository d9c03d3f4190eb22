#include "fault/disk.h"

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/base/table.h"

#define LANE_ANY       0 /* The call is ordered with all others. */
#define OPEN_FILES_MAX 64

enum op_stage { OP_HELD, OP_ASKED, OP_PASSED };

struct disk_op {
    struct disk_op *next, *previous;
    struct fault_disk *disk;
    struct fault_call call; /* its views point into `text`, and its chunk is an owned reference */
    enum op_stage stage;
    bool is_cancelled, is_uninterruptible;
    int verdict; /* what the node is told in place of a success; 0: the port's own word */
    rp_time_ns due_ns;
    uint64_t lane;                  /* Calls in one lane keep their order. */
    struct rp_store_request *outer; /* the node's */
    struct rp_store_request inner;  /* ours, to the port */
    void (*come)(void *context); /* makes it a turn of somebody beside the port, without a call */
    void *come_context;
    size_t promised_bytes; /* of the disk's promised_bytes */
    uint8_t text[];
};

/* In order of calls. */
struct op_list {
    struct disk_op *first, *last;
};

struct fault_disk {
    struct fault_disk_params params;
    struct rp_store_port port;
    struct fault_disk_spec spec;
    bool is_sick;            /* spec is not that of a healthy disk */
    uint64_t hidden_bytes;   /* that the medium has free and `free` denies */
    uint64_t promised_bytes; /* of writes passed on, which the port's space may not show yet */
    rp_time_ns stuck_until_ns;
    struct op_list held; /* the first may be ASKED */
    struct op_list passed;
    struct rp_timer timer; /* of the first held one */
    /* The lanes of the files that were opened since the faults last changed. A collision replaces the older one. */
    struct open_file {
        rp_store_handle handle;
        uint64_t lane;
    } open_files[OPEN_FILES_MAX];
};

static void pump(void *context);

/* ---- Operations ------------------------------------------------------------------------------ */

static struct disk_op *list_find(const struct op_list *list, const struct rp_store_request *outer)
{
    struct disk_op *op = list->first;
    while (op != NULL && op->outer != outer) {
        op = op->next;
    }
    return op;
}

static void op_free(struct disk_op *op)
{
    struct op_list *list = op->stage == OP_PASSED ? &op->disk->passed : &op->disk->held;
    RP_QUEUE_REMOVE(list->first, list->last, op);
    op->disk->promised_bytes -= op->promised_bytes;
    rp_block_release(op->call.chunk.block);
    rp_release(op->disk->params.alloc, op);
}

/* The end of a call. Results go over as they are; what the port did not set is as the node left it. */
static void op_end(struct disk_op *op, int error)
{
    struct rp_store_request *outer = op->outer;
    struct rp_store_request result = op->inner;
    op_free(op);
    result.done = outer->done;
    result.context = outer->context;
    result.port_handle = 0;
    *outer = result;
    outer->done(outer, error);
}

/* A call that failed tells nothing, or whoever overlooks its error would still learn the truth. A reader that the node is
 * not told of is nobody's. */
static void hide_result(struct disk_op *op, int error)
{
    const struct rp_store_port *store = &op->disk->params.store;
    if (op->call.kind == FAULT_CALL_READ_OPEN && error == 0) {
        store->read_close(store->state, op->inner.handle);
    }
    op->inner.stat = (struct rp_store_stat){0};
    op->inner.handle = 0;
    op->inner.size_bytes = 0;
    op->inner.taken_bytes = 0;
    op->inner.chunk = (struct rp_chunk){0};
    op->inner.items = NULL;
    op->inner.item_count = 0;
    op->inner.has_more = false;
}

static void on_passed_done(struct rp_store_request *request, int error)
{
    struct disk_op *op = request->context;
    struct fault_disk *disk = op->disk;
    if (op->verdict != 0) {
        hide_result(op, error);
        error = error == RP_ERR_CANCELLED ? error : op->verdict;
    } else if (op->call.kind == FAULT_CALL_SPACE && error == 0) {
        op->inner.free_bytes = fault_disk_room(disk, op->inner.free_bytes);
    } else if (error == 0 &&
               (op->call.kind == FAULT_CALL_STAGE_OPEN || op->call.kind == FAULT_CALL_FILE_OPEN ||
                op->call.kind == FAULT_CALL_READ_OPEN)) {
        disk->open_files[op->inner.handle % OPEN_FILES_MAX] =
            (struct open_file){op->inner.handle, op->lane};
    }
    op_end(op, error);
}

/* ---- Fates --------------------------------------------------------------------------------------- */

#define DISK_ROW(name, key, value, ...) {key, FAULT_VALUE_##value, "disk." key},

const struct fault_disk_row fault_disk_rows[FAULT_DISK_COUNT] = {FAULT_DISK_TABLE(DISK_ROW)};

static void acted(const struct fault_disk *disk, enum fault_disk_kind kind)
{
    if (disk->params.acted != NULL) {
        disk->params.acted(disk->params.context, fault_disk_rows[kind].name);
    }
}

/* Draws whether a fault that is given by its chance acts now. */
static bool chance(struct fault_disk *disk, enum fault_disk_kind kind)
{
    bool is_drawn = fault_random_chance(&disk->params.random, disk->spec.values[kind]);
    if (is_drawn) {
        acted(disk, kind);
    }
    return is_drawn;
}

static int error_of(struct fault_disk *disk, enum fault_disk_kind kind)
{
    return chance(disk, kind) ? RP_ERR_IO : 0;
}

static int verdict_of_open(struct fault_disk *disk, const struct disk_op *op)
{
    if (op->call.mode == RP_STAGE_APPEND && disk->spec.has_no_append) {
        acted(disk, FAULT_DISK_NO_APPEND);
        return RP_ERR_UNSUPPORTED;
    }
    return error_of(disk, FAULT_DISK_WRITE_ERROR);
}

static int verdict_of_write(struct fault_disk *disk, const struct disk_op *op)
{
    int error = error_of(disk, FAULT_DISK_WRITE_ERROR);
    if (error != 0 || !disk->spec.is_full || op->call.chunk.length_bytes == 0) {
        return error;
    }
    acted(disk, FAULT_DISK_FULL);
    return RP_ERR_NO_SPACE;
}

static int verdict_of(struct fault_disk *disk, const struct disk_op *op)
{
    switch (op->call.kind) {
    case FAULT_CALL_STAT: return error_of(disk, FAULT_DISK_STAT_ERROR);
    case FAULT_CALL_LIST: return error_of(disk, FAULT_DISK_LIST_ERROR);
    case FAULT_CALL_READ_OPEN:
    case FAULT_CALL_READ: return error_of(disk, FAULT_DISK_READ_ERROR);
    case FAULT_CALL_STAGE_OPEN:
    case FAULT_CALL_FILE_OPEN: return verdict_of_open(disk, op);
    case FAULT_CALL_FILE_RENAME:
    case FAULT_CALL_STAGE_SWEEP:
    case FAULT_CALL_REMOVE: return error_of(disk, FAULT_DISK_WRITE_ERROR);
    case FAULT_CALL_STAGE_WRITE: return verdict_of_write(disk, op);
    case FAULT_CALL_STAGE_PUBLISH: return error_of(disk, FAULT_DISK_SYNC_ERROR);
    case FAULT_CALL_STAGE_DISCARD:
    case FAULT_CALL_SPACE: break;
    }
    return 0;
}

/* ---- Passing on ---------------------------------------------------------------------------------- */

static void call_store(const struct fault_disk *disk, struct rp_store_request *request,
                       const struct fault_call *call)
{
    const struct rp_store_port *store = &disk->params.store;
    void *state = store->state;
    if (disk->params.submit != NULL) {
        disk->params.submit(state, request, call);
        return;
    }
    switch (call->kind) {
    case FAULT_CALL_STAT: store->stat(state, request, call->path); break;
    case FAULT_CALL_STAGE_OPEN:
        store->stage_open(state, request, call->path, call->second, call->mode);
        break;
    case FAULT_CALL_STAGE_WRITE:
        store->stage_write(state, request, call->handle, call->chunk);
        break;
    case FAULT_CALL_STAGE_PUBLISH: store->stage_publish(state, request, call->handle); break;
    case FAULT_CALL_STAGE_DISCARD: store->stage_discard(state, request, call->handle); break;
    case FAULT_CALL_STAGE_SWEEP: store->stage_sweep(state, request); break;
    case FAULT_CALL_FILE_OPEN: store->file_open(state, request, call->path, call->mode); break;
    case FAULT_CALL_FILE_RENAME:
        store->file_rename(state, request, call->path, call->second);
        break;
    case FAULT_CALL_READ_OPEN: store->read_open(state, request, call->path); break;
    case FAULT_CALL_READ:
        store->read(state, request, call->handle, call->offset_bytes, call->count);
        break;
    case FAULT_CALL_REMOVE: store->remove(state, request, call->path); break;
    case FAULT_CALL_LIST: store->list(state, request, call->path, call->second, call->count); break;
    case FAULT_CALL_SPACE: store->space(state, request); break;
    }
}

static void become_passed(struct disk_op *op)
{
    RP_QUEUE_REMOVE(op->disk->held.first, op->disk->held.last, op);
    op->stage = OP_PASSED;
    op->inner.done = on_passed_done;
    RP_QUEUE_APPEND(op->disk->passed.first, op->disk->passed.last, op);
}

/* What fails in the end: a read is done, a write must leave no trace. */
static void pass_on(struct disk_op *op)
{
    const enum fault_call_kind kind = op->call.kind;
    const bool is_read = kind == FAULT_CALL_STAT || kind == FAULT_CALL_LIST ||
                         kind == FAULT_CALL_READ_OPEN || kind == FAULT_CALL_READ;
    const struct fault_call harmless = {kind == FAULT_CALL_STAGE_PUBLISH ? FAULT_CALL_STAGE_DISCARD
                                                                         : FAULT_CALL_SPACE,
                                        .handle = op->call.handle};
    become_passed(op);
    call_store(op->disk, &op->inner, op->verdict == 0 || is_read ? &op->call : &harmless);
}

static void pass_write(struct disk_op *op)
{
    struct fault_disk *disk = op->disk;
    struct rp_chunk *chunk = &op->call.chunk;
    if (chunk->length_bytes > 1 && chance(disk, FAULT_DISK_SHORT_WRITE)) {
        chunk->length_bytes =
            1 + (size_t)fault_random_below(&disk->params.random, chunk->length_bytes - 1);
    }
    op->promised_bytes = chunk->length_bytes;
    disk->promised_bytes += op->promised_bytes;
    pass_on(op);
}

/* The port has told how much is free: so much of the write is passed on. */
static void on_asked_done(struct rp_store_request *request, int error)
{
    struct disk_op *op = request->context;
    struct fault_disk *disk = op->disk;
    uint64_t room = fault_disk_room(disk, op->inner.free_bytes);
    room = room > disk->promised_bytes ? room - disk->promised_bytes : 0;
    op->inner.free_bytes = op->outer->free_bytes;
    bool is_over = op->is_cancelled || error != 0 || room == 0;
    if (error == 0 && op->call.chunk.length_bytes > room) {
        acted(disk, FAULT_DISK_FREE);
        op->call.chunk.length_bytes = (size_t)room;
    }
    if (is_over) {
        become_passed(op);
        hide_result(op, error);
        error = op->is_cancelled ? RP_ERR_CANCELLED : error != 0 ? error : RP_ERR_NO_SPACE;
    } else {
        pass_write(op);
    }
    pump(disk);
    if (is_over) {
        op_end(op, error); /* last: the node may do anything in it */
    }
}

/* The first of those that are held. */
static void pass(struct disk_op *op)
{
    struct fault_disk *disk = op->disk;
    if (op->come != NULL) {
        const struct disk_op turn = *op;
        op_free(op);
        turn.come(turn.come_context);
        return;
    }
    op->verdict = verdict_of(disk, op);
    if (op->verdict != 0 || op->call.kind != FAULT_CALL_STAGE_WRITE) {
        pass_on(op);
    } else if (disk->spec.has_free_bytes && op->call.chunk.length_bytes > 0) {
        op->stage = OP_ASKED;
        op->inner.done = on_asked_done;
        call_store(disk, &op->inner, &(struct fault_call){.kind = FAULT_CALL_SPACE});
    } else {
        pass_write(op);
    }
}

static rp_time_ns now(const struct fault_disk *disk)
{
    return disk->params.clock.now_ns(disk->params.clock.state);
}

static rp_time_ns due_of(const struct fault_disk *disk, const struct disk_op *op)
{
    return op->due_ns > disk->stuck_until_ns ? op->due_ns : disk->stuck_until_ns;
}

static void pump(void *context)
{
    struct fault_disk *disk = context;
    const struct rp_clock_port *clock = &disk->params.clock;
    while (disk->held.first != NULL && disk->held.first->stage == OP_HELD &&
           due_of(disk, disk->held.first) <= now(disk)) {
        pass(disk->held.first);
    }
    const struct disk_op *first = disk->held.first;
    if (first != NULL && first->stage == OP_HELD) {
        clock->arm(clock->state, &disk->timer, due_of(disk, first));
    } else {
        clock->disarm(clock->state, &disk->timer);
    }
}

/* ---- Calls --------------------------------------------------------------------------------------- */

/* A healthy disk holds nothing back, unless something before it is held. */
static bool is_through(const struct fault_disk *disk)
{
    return !disk->is_sick && disk->held.first == NULL;
}

/* Copies the call into an operation. Returns NULL if memory runs out. */
static struct disk_op *op_new(struct fault_disk *disk, const struct fault_call *call)
{
    struct disk_op *op = rp_allocate(disk->params.alloc, sizeof *op + call->path.length_bytes +
                                                             call->second.length_bytes);
    if (op == NULL) {
        return NULL;
    }
    *op = (struct disk_op){.disk = disk, .call = *call};
    uint8_t *text = op->text;
    op->call.path = rp_view_place(&text, call->path);
    op->call.second = rp_view_place(&text, call->second);
    (void)rp_block_retain(call->chunk.block);
    return op;
}

static rp_time_ns delay_of(const struct fault_disk_spec *spec)
{
    return spec->slow_ns + spec->uninterruptible_ns;
}

/* As in the real store, the calls for one path share a lane, also when they use a handle. */
static uint64_t lane_of(const struct fault_disk *disk, const struct fault_call *call)
{
    if (disk->spec.reorder_ns == 0 || call->kind == FAULT_CALL_FILE_RENAME) {
        return LANE_ANY;
    }
    if (call->handle == 0) {
        return rp_table_hash(call->path);
    }
    const struct open_file *file = &disk->open_files[call->handle % OPEN_FILES_MAX];
    return file->handle == call->handle ? file->lane : LANE_ANY;
}

static bool overtakes(const struct disk_op *op, const struct disk_op *earlier)
{
    return op->due_ns < earlier->due_ns && earlier->stage == OP_HELD && op->lane != earlier->lane &&
           op->lane != LANE_ANY && earlier->lane != LANE_ANY;
}

/* Keeps the held operations sorted by their due times. */
static void hold(struct fault_disk *disk, struct disk_op *op)
{
    struct disk_op *before = disk->held.last;
    while (before != NULL && overtakes(op, before)) {
        before = before->previous;
    }
    if (before != disk->held.last) {
        acted(disk, FAULT_DISK_REORDER);
    }
    if (before != NULL && before->due_ns > op->due_ns) {
        op->due_ns = before->due_ns;
    }
    RP_QUEUE_INSERT(disk->held.first, disk->held.last, before, op);
}

static void op_start(struct disk_op *op)
{
    struct fault_disk *disk = op->disk;
    op->due_ns = now(disk) + delay_of(&disk->spec);
    op->lane = lane_of(disk, &op->call);
    if (disk->spec.reorder_ns != 0) {
        op->due_ns += fault_random_below(&disk->params.random, disk->spec.reorder_ns);
    }
    op->is_uninterruptible = disk->spec.uninterruptible_ns != 0;
    if (op->is_uninterruptible) {
        acted(disk, FAULT_DISK_UNINTERRUPTIBLE);
    }
    if (disk->spec.slow_ns != 0) {
        acted(disk, FAULT_DISK_SLOW);
    }
    if (disk->stuck_until_ns > op->due_ns) {
        acted(disk, FAULT_DISK_STUCK);
    }
    if (op->outer != NULL) {
        op->outer->port_handle = 1; /* in flight; which one it is, the lists know */
    }
    hold(disk, op);
    if (disk->held.first == op) {
        pump(disk);
    }
}

/* Passes the call on unchanged, or holds it back as an operation. */
static void submit(struct fault_disk *disk, struct rp_store_request *request,
                   const struct fault_call *call)
{
    struct disk_op *op = is_through(disk) ? NULL : op_new(disk, call);
    if (op == NULL) {
        call_store(disk, request, call);
        return;
    }
    op->outer = request;
    op->inner = *request;
    op->inner.context = op;
    op->inner.port_handle = 0;
    op_start(op);
}

static void port_stat(void *state, struct rp_store_request *request, struct rp_view path)
{
    submit(state, request, &(struct fault_call){FAULT_CALL_STAT, .path = path});
}

static void port_stage_open(void *state, struct rp_store_request *request, struct rp_view path,
                            struct rp_view sha256_hex, enum rp_stage_mode mode)
{
    submit(state, request,
           &(struct fault_call){FAULT_CALL_STAGE_OPEN, .path = path, .second = sha256_hex,
                                .mode = mode});
}

static void port_stage_write(void *state, struct rp_store_request *request, rp_store_handle writer,
                             struct rp_chunk chunk)
{
    submit(state, request,
           &(struct fault_call){FAULT_CALL_STAGE_WRITE, .handle = writer, .chunk = chunk});
}

static void port_stage_publish(void *state, struct rp_store_request *request,
                               rp_store_handle writer)
{
    submit(state, request, &(struct fault_call){FAULT_CALL_STAGE_PUBLISH, .handle = writer});
}

static void port_stage_discard(void *state, struct rp_store_request *request,
                               rp_store_handle writer)
{
    submit(state, request, &(struct fault_call){FAULT_CALL_STAGE_DISCARD, .handle = writer});
}

static void port_stage_sweep(void *state, struct rp_store_request *request)
{
    submit(state, request, &(struct fault_call){.kind = FAULT_CALL_STAGE_SWEEP});
}

static void port_file_open(void *state, struct rp_store_request *request, struct rp_view path,
                           enum rp_stage_mode mode)
{
    submit(state, request, &(struct fault_call){FAULT_CALL_FILE_OPEN, .path = path, .mode = mode});
}

static void port_file_close(void *state, rp_store_handle writer)
{
    const struct rp_store_port *store = &((struct fault_disk *)state)->params.store;
    store->file_close(store->state, writer);
}

static void port_file_rename(void *state, struct rp_store_request *request, struct rp_view from,
                             struct rp_view to)
{
    submit(state, request,
           &(struct fault_call){FAULT_CALL_FILE_RENAME, .path = from, .second = to});
}

static void port_read_open(void *state, struct rp_store_request *request, struct rp_view path)
{
    submit(state, request, &(struct fault_call){FAULT_CALL_READ_OPEN, .path = path});
}

static void port_read(void *state, struct rp_store_request *request, rp_store_handle reader,
                      uint64_t offset_bytes, size_t length_bytes)
{
    submit(state, request,
           &(struct fault_call){FAULT_CALL_READ, .handle = reader, .offset_bytes = offset_bytes,
                                .count = length_bytes});
}

static void port_read_close(void *state, rp_store_handle reader)
{
    const struct rp_store_port *store = &((struct fault_disk *)state)->params.store;
    store->read_close(store->state, reader);
}

static void port_remove(void *state, struct rp_store_request *request, struct rp_view path)
{
    submit(state, request, &(struct fault_call){FAULT_CALL_REMOVE, .path = path});
}

static void port_list(void *state, struct rp_store_request *request, struct rp_view prefix,
                      struct rp_view cursor, size_t item_max)
{
    submit(
        state, request,
        &(struct fault_call){FAULT_CALL_LIST, .path = prefix, .second = cursor, .count = item_max});
}

static void port_space(void *state, struct rp_store_request *request)
{
    submit(state, request, &(struct fault_call){.kind = FAULT_CALL_SPACE});
}

/* Hashing does not touch the disk, so no fault applies. */
static void port_hash_ahead(void *state, struct rp_store_request *request, struct rp_chunk chunk)
{
    const struct rp_store_port *store = &((struct fault_disk *)state)->params.store;
    store->hash_ahead(store->state, request, chunk);
}

static void port_cancel(void *state, struct rp_store_request *request)
{
    struct fault_disk *disk = state;
    const struct rp_store_port *store = &disk->params.store;
    struct disk_op *op = list_find(&disk->passed, request);
    op = op != NULL ? op : list_find(&disk->held, request);
    if (op == NULL) {
        store->cancel(store->state, request);
        return;
    }
    if (op->is_uninterruptible) {
        return;
    }
    if (op->stage == OP_HELD) {
        pass_on(op);
        pump(disk); /* it may have been the first */
    }
    op->is_cancelled = true;
    store->cancel(store->state, &op->inner);
}

/* ---- Life ---------------------------------------------------------------------------------------- */

int fault_disk_new(const struct fault_disk_params *params, struct fault_disk **disk_out)
{
    struct fault_disk *disk = rp_allocate_zeroed(params->alloc, sizeof *disk);
    if (disk == NULL) {
        return RP_ERR_NOMEM;
    }
    disk->params = *params;
    disk->timer = (struct rp_timer){pump, disk, 0};
    disk->port = (struct rp_store_port){
        .state = disk,
        .stat = port_stat,
        .stage_open = port_stage_open,
        .stage_write = port_stage_write,
        .stage_publish = port_stage_publish,
        .stage_discard = port_stage_discard,
        .stage_sweep = port_stage_sweep,
        .file_open = port_file_open,
        .file_close = port_file_close,
        .file_rename = port_file_rename,
        .read_open = port_read_open,
        .read = port_read,
        .read_close = port_read_close,
        .remove = port_remove,
        .list = port_list,
        .space = port_space,
        .hash_ahead = params->store.hash_ahead != NULL ? port_hash_ahead : NULL,
        .cancel = port_cancel,
    };
    *disk_out = disk;
    return 0;
}

void fault_disk_drop(struct fault_disk *disk)
{
    while (disk->held.first != NULL) {
        op_free(disk->held.first);
    }
    while (disk->passed.first != NULL) {
        op_free(disk->passed.first);
    }
    disk->params.clock.disarm(disk->params.clock.state, &disk->timer);
}

void fault_disk_free(struct fault_disk *disk)
{
    if (disk != NULL) {
        fault_disk_drop(disk);
        rp_release(disk->params.alloc, disk);
    }
}

const struct rp_store_port *fault_disk_port(const struct fault_disk *disk)
{
    return &disk->port;
}

bool fault_disk_has(const struct fault_disk_spec *spec, enum fault_disk_kind kind)
{
    return kind == FAULT_DISK_FREE ? spec->has_free_bytes : spec->values[kind] != 0;
}

void fault_disk_change(struct fault_disk_spec *spec, enum fault_disk_kind kind, bool is_set,
                       uint64_t value)
{
    spec->values[kind] = is_set ? value : 0;
    if (kind == FAULT_DISK_FREE) {
        spec->has_free_bytes = is_set;
    }
}

bool fault_disk_is_healthy(const struct fault_disk_spec *spec)
{
    int kind = 0;
    while (kind < FAULT_DISK_COUNT && !fault_disk_has(spec, (enum fault_disk_kind)kind)) {
        kind += 1;
    }
    return kind == FAULT_DISK_COUNT;
}

bool fault_disk_is_delayed(const struct fault_disk_spec *spec)
{
    return delay_of(spec) != 0 || spec->stuck_ns != 0 || spec->reorder_ns != 0;
}

bool fault_disk_is_hindered(const struct fault_disk *disk)
{
    struct fault_disk_spec spec = disk->spec;
    spec.stuck_ns = spec.torn = spec.loses_unsynced = spec.lies_about_sync = 0;
    spec.has_no_timestamps = 0;
    return !fault_disk_is_healthy(&spec) || disk->stuck_until_ns > now(disk);
}

void fault_disk_set(struct fault_disk *disk, const struct fault_disk_spec *spec,
                    uint64_t medium_free_bytes)
{
    rp_time_ns now_ns = now(disk);
    const rp_time_ns due_max_ns = now_ns + delay_of(spec) + spec->reorder_ns;
    const bool gets_stuck = spec->stuck_ns != 0 && spec->stuck_ns != disk->spec.stuck_ns;
    if (spec->stuck_ns == 0) {
        disk->stuck_until_ns = 0;
    } else if (gets_stuck && now_ns + spec->stuck_ns > disk->stuck_until_ns) {
        disk->stuck_until_ns = now_ns + spec->stuck_ns;
    }
    for (struct disk_op *op = disk->held.first; op != NULL; op = op->next) {
        /* What is held already when the disk gets stuck is held back by it, too. */
        if (gets_stuck && op->due_ns < disk->stuck_until_ns) {
            acted(disk, FAULT_DISK_STUCK);
        }
        op->due_ns = op->due_ns < due_max_ns ? op->due_ns : due_max_ns;
    }
    disk->spec = *spec;
    disk->is_sick = !fault_disk_is_healthy(spec);
    disk->hidden_bytes = 0;
    if (spec->has_free_bytes && medium_free_bytes > spec->free_bytes) {
        disk->hidden_bytes = medium_free_bytes - spec->free_bytes;
    }
    memset(disk->open_files, 0, sizeof disk->open_files);
    pump(disk);
}

const struct fault_disk_spec *fault_disk_spec(const struct fault_disk *disk)
{
    return &disk->spec;
}

uint64_t fault_disk_left(const struct fault_disk *disk, uint64_t medium_free_bytes)
{
    return medium_free_bytes < disk->hidden_bytes ? 0 : medium_free_bytes - disk->hidden_bytes;
}

uint64_t fault_disk_room(const struct fault_disk *disk, uint64_t medium_free_bytes)
{
    return disk->spec.is_full ? 0 : fault_disk_left(disk, medium_free_bytes);
}

int fault_disk_wait_turn(struct fault_disk *disk, void (*come)(void *context), void *context)
{
    if (is_through(disk)) {
        come(context);
        return 0;
    }
    struct disk_op *op = op_new(disk, &(struct fault_call){0});
    if (op == NULL) {
        return RP_ERR_NOMEM;
    }
    op->come = come;
    op->come_context = context;
    op_start(op);
    return 0;
}

bool fault_disk_write_fails(struct fault_disk *disk)
{
    return chance(disk, FAULT_DISK_WRITE_ERROR) || chance(disk, FAULT_DISK_SYNC_ERROR);
}

bool fault_disk_read_fails(struct fault_disk *disk)
{
    return chance(disk, FAULT_DISK_READ_ERROR);
}

bool fault_disk_draw(struct fault_disk *disk, enum fault_disk_kind kind)
{
    RP_ASSERT(fault_disk_rows[kind].value == FAULT_VALUE_CHANCE);
    return chance(disk, kind);
}
