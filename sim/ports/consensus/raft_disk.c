/* Simulates reads and writes of a node's Raft data directory on a volume that may have faults. */
#include "protocol/base/list.h"
#include "sim/ports/consensus/consensus_raft_internal.h"

/* The delay before a failed write is retried. */
#define RETRY_NS RP_NS_PER_S
/* The log file is preallocated in steps of this size, so entries that fit need no free space. */
#define SEGMENT_BYTES (UINT64_C(8) << 20)
/* The size of an entry's header. */
#define ENTRY_HEAD_BYTES 16u

static rp_time_ns disk_now_ns(const struct raft_disk *disk)
{
    return disk->clock.now_ns(disk->clock.state);
}

static void arm_disk_timer(struct raft_disk *disk, struct rp_timer *timer, rp_time_ns deadline_ns)
{
    disk->clock.arm(disk->clock.state, timer, deadline_ns);
}

static void report_disk_event(const struct raft_disk *disk, enum sim_raft_note what, uint64_t first,
                              uint64_t second, uint64_t third)
{
    disk->params->note(disk->params->note_context, what,
                       (const uint64_t[4]){first, second, third, 0});
}

/* ---- Operations ------------------------------------------------------------------------------ */

static void enqueue_op(struct raft_disk_queue *queue, struct raft_disk_op *op)
{
    RP_QUEUE_APPEND(queue->first, queue->last, op);
}

static struct raft_disk_op *dequeue_op(struct raft_disk_queue *queue)
{
    struct raft_disk_op *op = queue->first;
    RP_QUEUE_REMOVE(queue->first, queue->last, op);
    return op;
}

static void op_clear(const struct raft_disk *disk, struct raft_disk_op *op)
{
    raft_shared_entries_free(disk->alloc, op->entries, op->entry_count);
    raft_stored_snapshot_clear(&op->snapshot);
}

/* ---- Starting writes and reads --------------------------------------------------------------- */

/* Shortens pending appends, so that they do not mark entries as durable that have been overwritten since. Their
 * last indexes never decrease along the queue, so the search stops at the newest append that is not affected. */
static void trim_overwritten_appends(struct raft_disk *disk, uint64_t first_index)
{
    for (struct raft_disk_op *op = disk->taken.last; op != NULL; op = op->previous) {
        if (op->kind != RAFT_DISK_APPEND) {
            continue;
        }
        if (op->last_index < first_index) {
            return;
        }
        op->last_index = first_index - 1;
    }
}

static bool try_append_entries(struct raft_disk *disk, struct raft_disk_op *op)
{
    uint64_t size_bytes = 0;
    for (size_t row = 0; row < op->entry_count; row += 1) {
        size_bytes += ENTRY_HEAD_BYTES + op->entries[row].block->length_bytes;
    }
    const bool has_space = size_bytes <= disk->segment_left_bytes;
    if (!sim_store_log_write(disk->volume, has_space ? 0 : size_bytes) ||
        raft_folder_write(disk->folder, op->first_index, op->entries, op->entry_count) != 0) {
        return false;
    }
    if (!has_space) {
        disk->segment_left_bytes = size_bytes > SEGMENT_BYTES ? size_bytes : SEGMENT_BYTES;
    }
    disk->segment_left_bytes -= size_bytes;
    trim_overwritten_appends(disk, op->first_index);
    rp_release(disk->alloc, op->entries); /* the Raft folder now owns the entries' data */
    op->entries = NULL;
    op->entry_count = 0;
    return true;
}

static bool try_disk_op(struct raft_disk *disk, struct raft_disk_op *op)
{
    switch (op->kind) {
    case RAFT_DISK_APPEND: return try_append_entries(disk, op);
    case RAFT_DISK_SNAPSHOT_PUT:
        return sim_store_log_write(disk->volume, op->snapshot.block->length_bytes);
    case RAFT_DISK_SNAPSHOT_GET: return sim_store_log_read(disk->volume);
    }
    return false;
}

/* A sync that has not begun yet makes this write durable too, because libraft batches the writes that are waiting. */
static rp_time_ns draw_fsync_duration(struct raft_disk *disk, rp_time_ns now_ns,
                                      rp_time_ns start_ns)
{
    if (disk->params->disk_sync_ns.high == 0 || disk->sync_begins_ns > now_ns) {
        return 0;
    }
    disk->sync_begins_ns = start_ns;
    return sim_rng_range(&disk->random, disk->params->disk_sync_ns);
}

static void schedule_op_completion(struct raft_disk *disk, struct raft_disk_op *op)
{
    const rp_time_ns now_ns = disk_now_ns(disk);
    const rp_time_ns start_ns = disk->busy_until_ns > now_ns ? disk->busy_until_ns : now_ns;
    op->due_ns = start_ns + sim_rng_range(&disk->random, disk->params->disk_latency_ns);
    if (op->kind != RAFT_DISK_SNAPSHOT_GET) {
        op->due_ns += draw_fsync_duration(disk, now_ns, start_ns);
    }
    disk->busy_until_ns = op->due_ns;
    if (disk->params->log_occupied != NULL) {
        disk->params->log_occupied(disk->params->note_context, op->due_ns - start_ns);
    }
    enqueue_op(&disk->taken, op);
    if (!rp_timer_is_armed(&disk->timer)) {
        arm_disk_timer(disk, &disk->timer, disk->taken.first->due_ns);
    }
}

/* ---- Turns ----------------------------------------------------------------------------------- */

static void run_queued_log_io(void *context);
static void write_term_and_vote(void *context);

/* Requests a turn on the disk. That turn writes the log entries that are queued now; later entries need another
 * turn. */
static void request_log_io(void *context)
{
    struct raft_disk *disk = context;
    if (disk->asked_count > 0 || disk->waiting.first == NULL || disk->is_metadata_waiting) {
        return;
    }
    for (const struct raft_disk_op *op = disk->waiting.first; op != NULL; op = op->next) {
        disk->asked_count += 1;
    }
    if (sim_store_wait_turn(disk->volume, run_queued_log_io, disk) != 0) {
        disk->asked_count = 0;
        arm_disk_timer(disk, &disk->retry_timer, disk_now_ns(disk) + RETRY_NS);
    }
}

/* Runs the queued log operations in order. After a failed write, later writes stay queued, while reads may proceed. */
static void run_queued_log_io(void *context)
{
    struct raft_disk *disk = context;
    struct raft_disk_queue kept = {NULL, NULL};
    bool has_failed_write = false;
    if (disk->is_closed || disk->is_metadata_waiting) {
        disk->asked_count = 0; /* request the disk again once term and vote are written */
        return;
    }
    for (; disk->asked_count > 0; disk->asked_count -= 1) {
        struct raft_disk_op *op = dequeue_op(&disk->waiting);
        const bool is_write = op->kind != RAFT_DISK_SNAPSHOT_GET;
        if (!(is_write && has_failed_write) && try_disk_op(disk, op)) {
            schedule_op_completion(disk, op);
        } else {
            const bool is_own_snapshot = op->kind == RAFT_DISK_SNAPSHOT_PUT && op->trailing != 0;
            has_failed_write =
                has_failed_write || (is_write && !(is_own_snapshot && disk->params->has_reserve));
            enqueue_op(&kept, op);
        }
    }
    if (kept.first == NULL) {
        request_log_io(disk);
        return;
    }
    while (disk->waiting.first != NULL) {
        enqueue_op(&kept, dequeue_op(&disk->waiting));
    }
    disk->waiting = kept;
    arm_disk_timer(disk, &disk->retry_timer, disk_now_ns(disk) + RETRY_NS);
}

static void request_metadata_write(void *context)
{
    struct raft_disk *disk = context;
    if (sim_store_wait_turn(disk->volume, write_term_and_vote, disk) != 0) {
        arm_disk_timer(disk, &disk->metadata_timer, disk_now_ns(disk) + RETRY_NS);
    }
}

/* Term and vote are written in place, so a full volume still has room for them. */
static void write_term_and_vote(void *context)
{
    struct raft_disk *disk = context;
    struct sim_raft_folder *folder = disk->folder;
    if (disk->is_closed) {
        return;
    }
    if (!sim_store_log_write(disk->volume, 0)) {
        arm_disk_timer(disk, &disk->metadata_timer, disk_now_ns(disk) + RETRY_NS);
        return;
    }
    if (folder->term != disk->term) {
        report_disk_event(disk, SIM_RAFT_NOTE_TERM, disk->term, 0, 0);
    }
    if (disk->vote != 0) {
        report_disk_event(disk, SIM_RAFT_NOTE_VOTE, disk->term, disk->vote, 0);
    }
    folder->term = disk->term;
    folder->vote = disk->vote;
    disk->is_metadata_waiting = false;
    if (disk->is_held_up) {
        arm_disk_timer(disk, &disk->timer, disk_now_ns(disk));
    }
    request_log_io(disk);
}

/* ---- Calls ----------------------------------------------------------------------------------- */

void raft_disk_init(struct raft_disk *disk, const struct sim_consensus_raft_params *params,
                    struct rp_timer timer)
{
    *disk = (struct raft_disk){.alloc = params->alloc,
                               .clock = params->clock,
                               .folder = params->folder,
                               .volume = params->volume,
                               .params = params,
                               .timer = timer,
                               .retry_timer = {request_log_io, disk, 0},
                               .metadata_timer = {request_metadata_write, disk, 0}};
    if (params->has_reserve && !sim_raft_folder_is_empty(disk->folder)) {
        disk->segment_left_bytes = SEGMENT_BYTES;
    }
}

int raft_disk_submit(struct raft_disk *disk, struct raft_disk_op asked)
{
    struct raft_disk_op *op = rp_allocate(disk->alloc, sizeof *op);
    if (op == NULL) {
        op_clear(disk, &asked);
        return RAFT_NOMEM;
    }
    *op = asked;
    if (op->kind == RAFT_DISK_APPEND) {
        op->first_index = disk->next_index;
        op->last_index = op->first_index + op->entry_count - 1;
        disk->next_index = op->last_index + 1;
        report_disk_event(disk, SIM_RAFT_NOTE_APPEND, op->first_index, op->entry_count,
                          op->entries[op->entry_count - 1].term);
    }
    enqueue_op(&disk->waiting, op);
    if (!rp_timer_is_armed(&disk->retry_timer)) {
        request_log_io(disk);
    }
    return 0;
}

void raft_disk_truncate(struct raft_disk *disk, uint64_t index)
{
    if (index != disk->next_index) { /* libraft calls truncate before every append */
        report_disk_event(disk, SIM_RAFT_NOTE_TRUNCATE, index, 0, 0);
        disk->next_index = index;
    }
}

void raft_disk_set_metadata(struct raft_disk *disk, uint64_t term, uint64_t vote)
{
    disk->term = term;
    disk->vote = vote;
    if (!disk->is_metadata_waiting) {
        disk->is_metadata_waiting = true;
        request_metadata_write(disk);
    }
    disk->is_held_up = disk->is_held_up || disk->is_metadata_waiting;
}

/* ---- Completions ----------------------------------------------------------------------------- */

static void install_snapshot(struct raft_disk *disk, struct raft_disk_op *op)
{
    report_disk_event(disk, SIM_RAFT_NOTE_SNAPSHOT, op->snapshot.index, op->snapshot.term,
                      op->snapshot.block->length_bytes);
    if (raft_folder_install(disk->folder, &op->snapshot, op->trailing)) {
        disk->next_index = sim_raft_folder_last_index(disk->folder) + 1;
    }
}

static void complete_snapshot_get(const struct raft_disk *disk, const struct raft_disk_op *op)
{
    struct raft_snapshot *snapshot = NULL;
    int status = disk->folder->snapshot.block == NULL
                     ? RAFT_NOTFOUND
                     : raft_snapshot_copy_out(&disk->folder->snapshot, &snapshot);
    op->get_done(op->get, snapshot, status);
}

/* A write ends with `status`, which is 0 or RAFT_CANCELED. A snapshot read is never cancelled, because after a failed
 * read libraft frees an uninitialized pointer (protocol/raft/libraft_guards.c, 10). */
static void complete_disk_op(struct raft_disk *disk, struct raft_disk_op *op, int status)
{
    switch (op->kind) {
    case RAFT_DISK_APPEND:
        if (status == 0 && op->last_index >= op->first_index) {
            raft_folder_synced(disk->folder, op->last_index);
            report_disk_event(disk, SIM_RAFT_NOTE_DURABLE, op->last_index, 0, 0);
        }
        op->append_done(op->append, status);
        break;
    case RAFT_DISK_SNAPSHOT_PUT:
        if (status == 0) {
            install_snapshot(disk, op);
        }
        op->put_done(op->put, status);
        break;
    case RAFT_DISK_SNAPSHOT_GET: complete_snapshot_get(disk, op); break;
    }
    op_clear(disk, op);
    rp_release(disk->alloc, op);
}

void raft_disk_finish_due(struct raft_disk *disk)
{
    const rp_time_ns now_ns = disk_now_ns(disk);
    while (disk->taken.first != NULL && disk->taken.first->due_ns <= now_ns) {
        complete_disk_op(disk, dequeue_op(&disk->taken), 0);
    }
    if (disk->taken.first != NULL && !rp_timer_is_armed(&disk->timer)) {
        arm_disk_timer(disk, &disk->timer, disk->taken.first->due_ns);
    }
}

void raft_disk_close(struct raft_disk *disk)
{
    disk->is_closed = true;
    disk->clock.disarm(disk->clock.state, &disk->timer);
    disk->clock.disarm(disk->clock.state, &disk->retry_timer);
    disk->clock.disarm(disk->clock.state, &disk->metadata_timer);
    while (disk->taken.first != NULL) {
        complete_disk_op(disk, dequeue_op(&disk->taken), RAFT_CANCELED);
    }
    while (disk->waiting.first != NULL) {
        complete_disk_op(disk, dequeue_op(&disk->waiting), RAFT_CANCELED);
    }
}
