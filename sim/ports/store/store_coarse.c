/* Decides which reads and writes of a store move a coarse piece (sim/engine/coarse.h), and how large it is. */
#include "sim/base/memory.h"
#include "sim/ports/store/store_internal.h"

/* A file moves in at least this many coarse pieces, which bounds the progress that a broken connection loses. */
#define PIECES_PER_FILE 3

/* The coarse transfer of a reader or writer. That of a copy goes on between the sender's reads. */
struct store_transfer {
    struct sim_coarse coarse;
    struct store_op *op;   /* borrowed: the call that waits for a report, or NULL */
    uint64_t offset_bytes; /* where the transfer began in the file */
    rp_conn destination;
    struct sim_coarse_segment segments[];
};

uint64_t sim_coarse_bytes_of_file(uint64_t file_bytes)
{
    const uint64_t unit = PIECES_PER_FILE * SIM_FINE_BYTES;
    const uint64_t piece_bytes = (file_bytes + unit - 1) / unit * SIM_FINE_BYTES;
    if (file_bytes <= SIM_FINE_FILE_BYTES_MAX) {
        return 0;
    }
    return piece_bytes > SIM_FINE_FILE_BYTES_MAX ? piece_bytes : SIM_FINE_FILE_BYTES_MAX;
}

static uint64_t smaller(uint64_t left, uint64_t right)
{
    return left < right ? left : right;
}

static rp_time_ns occupy(void *store, rp_time_ns work_ns, size_t size_bytes)
{
    return store_occupy(store, store_now(store), work_ns, size_bytes);
}

static rp_time_ns read_uncached(void *store, rp_time_ns work_ns, size_t size_bytes)
{
    return store_read_uncached(store, store_now(store), work_ns, size_bytes);
}

static rp_time_ns read_cached(void *store, rp_time_ns work_ns, size_t size_bytes)
{
    (void)work_ns;
    (void)size_bytes;
    return store_read_cached(store, store_now(store));
}

static void add_disk(struct sim_store *store, rp_time_ns piece_ns, struct sim_coarse *transfer,
                     struct sim_coarse_disk *disk_out)
{
    *disk_out = (struct sim_coarse_disk){occupy, store, piece_ns};
    const rp_time_ns free_ns = store->busy_until_ns > store->throttled_until_ns
                                   ? store->busy_until_ns
                                   : store->throttled_until_ns;
    const rp_time_ns backlog_ns = free_ns - smaller(free_ns, store_now(store));
    transfer->passage_ns += backlog_ns + piece_ns + store->spec.latency_ns.high;
}

void sim_store_add_target(struct sim_store *store, struct sim_coarse *transfer)
{
    add_disk(store, store_write_ns(store, SIM_FINE_BYTES), transfer, &transfer->target);
}

static void on_report(void *context, uint64_t size_bytes, rp_time_ns at_ns)
{
    struct store_transfer *transfer = context;
    struct store_op *op = transfer->op;
    transfer->op = NULL;
    op->transfer = NULL;
    store_op_continue(op, size_bytes, at_ns);
}

void store_coarse_cancel(struct store_op *op)
{
    if (op->transfer != NULL) {
        sim_coarse_cancel(&op->transfer->coarse);
        op->transfer->coarse.awaited_bytes = 0;
        op->transfer->op = NULL;
        op->transfer = NULL;
    }
}

void store_coarse_end(struct sim_store *store, struct store_handle *handle)
{
    if (handle->transfer != NULL) {
        sim_coarse_interrupt(&handle->transfer->coarse);
        rp_release(store_alloc(store), handle->transfer);
        handle->transfer = NULL;
    }
}

/* Gives the handle a new transfer that begins with this call. Returns false if the call needs a fine piece. */
static bool start(struct store_op *op, struct store_handle *handle, uint64_t size_bytes,
                  uint64_t asked_bytes)
{
    struct sim_store *store = op->store;
    const struct sim_disks_spec *disks = &store->disks->spec;
    store_coarse_end(store, handle);
    if (disks->coarse == NULL || size_bytes <= SIM_FINE_BYTES) {
        return false;
    }
    const bool is_read = op->call.kind == FAULT_CALL_READ;
    const rp_conn destination = is_read ? op->request->destination : 0;
    const uint32_t segment_count = destination == 0 ? 1 : sim_coarse_segment_count(disks->coarse);
    struct store_transfer *transfer =
        sim_allocate(disks->alloc, sizeof *transfer + segment_count * sizeof transfer->segments[0]);
    transfer->offset_bytes = op->call.offset_bytes;
    transfer->destination = destination;
    struct sim_coarse *coarse = &transfer->coarse;
    coarse->size_bytes = size_bytes;
    coarse->asked_bytes = asked_bytes;
    coarse->report = on_report;
    coarse->context = transfer;
    coarse->segments = transfer->segments;
    coarse->segment_count = segment_count;
    struct sim_coarse_disk *read_disk = destination != 0 ? &coarse->source : &coarse->target;
    if (is_read && handle->is_cached) {
        *read_disk = (struct sim_coarse_disk){read_cached, store, 0};
    } else if (is_read) {
        add_disk(store, store_read_ns(store, SIM_FINE_BYTES), coarse, read_disk);
        read_disk->occupy = read_uncached;
    } else {
        sim_store_add_target(store, coarse);
    }
    if (disks->complete_route(store->spec.owner, transfer->destination, coarse) &&
        sim_coarse_start(disks->coarse, coarse)) {
        handle->transfer = transfer;
        return true;
    }
    rp_release(disks->alloc, transfer);
    return false;
}

static void wait_for(struct store_op *op, struct store_transfer *transfer, uint64_t size_bytes)
{
    const bool writes = op->call.kind != FAULT_CALL_READ || transfer->destination != 0;
    if (writes && transfer->coarse.steps != NULL) {
        /* Pieces shrink as the disk fills up, so that it is full at the same time as with fine ones. */
        const struct sim_store *target = transfer->coarse.target.store;
        const uint64_t room_bytes =
            store_free_bytes(target) / (2 * (uint64_t)target->handle_count + 2);
        size_bytes = smaller(size_bytes, room_bytes + 1);
    }
    transfer->op = op;
    op->transfer = transfer;
    sim_coarse_wait(&transfer->coarse, size_bytes);
}

static bool is_available(const struct store_op *op, const struct store_handle *handle)
{
    return op->store->is_attached && handle != NULL &&
           (handle->transfer == NULL || handle->transfer->op == NULL);
}

bool store_coarse_write(struct store_op *op, struct store_handle *handle)
{
    const uint64_t size_bytes = op->call.chunk.length_bytes;
    if (!is_available(op, handle) || !start(op, handle, size_bytes, size_bytes)) {
        return false;
    }
    wait_for(op, handle->transfer, size_bytes);
    return true;
}

/* A transfer covers generated bytes only. A short piece would look like the end of the file, so it stops at a whole
 * piece unless it reaches the end. A caller that asks for more than the file has finds the end by a short read. */
static bool start_read(struct store_op *op, struct store_handle *handle)
{
    const struct sim_content *content = &handle->object->content;
    const uint64_t sequence_bytes = op->request->sequence_bytes;
    const uint64_t run_bytes = sim_content_generated_run(content, op->call.offset_bytes);
    const uint64_t whole_bytes = run_bytes - run_bytes % SIM_FINE_BYTES;
    if (sequence_bytes <= run_bytes) {
        return start(op, handle, sequence_bytes, sequence_bytes);
    }
    if (op->request->destination == 0 ||
        op->call.offset_bytes + run_bytes < content->length_bytes) {
        return start(op, handle, whole_bytes, whole_bytes);
    }
    return start(op, handle, run_bytes, smaller(sequence_bytes, whole_bytes + SIM_FINE_BYTES));
}

bool store_coarse_read(struct store_op *op, struct store_handle *handle)
{
    if (!is_available(op, handle) || handle->object == NULL) {
        return false;
    }
    const uint64_t piece_bytes = sim_coarse_bytes_of_file(handle->object->content.length_bytes);
    const rp_conn destination = op->request->destination;
    const struct store_transfer *former = handle->transfer;
    const bool continues =
        former != NULL && destination != 0 && former->destination == destination &&
        former->offset_bytes + former->coarse.reported_bytes == op->call.offset_bytes;
    if (continues && former->coarse.reported_bytes == former->coarse.size_bytes &&
        former->coarse.asked_bytes > former->coarse.size_bytes) {
        /* The transfer has spent the time of the read that finds the end. */
        store_coarse_end(op->store, handle);
        store_op_continue(op, op->call.count, store_now(op->store));
        return true;
    }
    if (piece_bytes == 0 ||
        (!(continues && sim_coarse_has_more(&former->coarse)) && !start_read(op, handle))) {
        return false;
    }
    /* The first fine piece of a copy is reported alone, so that the partial file exists as early as in reality. */
    const bool is_first = destination != 0 && op->call.offset_bytes == 0;
    const struct sim_coarse *coarse = &handle->transfer->coarse;
    const uint64_t later_bytes = coarse->reports_rarely ? coarse->size_bytes : piece_bytes;
    wait_for(op, handle->transfer, is_first ? SIM_FINE_BYTES : later_bytes);
    return true;
}
