/* Decides which reads and writes of a store move a coarse piece (sim/engine/coarse.h), and how large it is. */
#include "sim/base/memory.h"
#include "sim/store/store_internal.h"

/* A file moves in at least this many coarse pieces, which bounds the progress that a broken connection loses. */
#define PIECES_PER_FILE 3

uint64_t sim_coarse_bytes_of_file(uint64_t file_bytes)
{
    const uint64_t unit = PIECES_PER_FILE * SIM_FINE_BYTES;
    const uint64_t piece_bytes = (file_bytes + unit - 1) / unit * SIM_FINE_BYTES;
    if (file_bytes <= SIM_FINE_FILE_BYTES_MAX) {
        return 0;
    }
    return piece_bytes > SIM_FINE_FILE_BYTES_MAX ? piece_bytes : SIM_FINE_FILE_BYTES_MAX;
}

void sim_store_add_stage(struct sim_store *store, enum sim_stage stage, struct sim_coarse *piece)
{
    const bool is_read = stage == SIM_STAGE_READ;
    struct sim_range latency_ns =
        store->is_instant ? (struct sim_range){0} : store->spec.latency_ns;
    /* A disk completes calls in order, so a call takes the longest latency among itself and the calls before it. These
     * belong to half of the other transfers on average. The raised minimum gives the mean of that longest latency.
     * Each transfer has an open reader or writer. */
    const uint32_t other_count = store->handle_count > 0 ? store->handle_count - 1 : 0;
    latency_ns.low += (latency_ns.high - latency_ns.low) / (other_count + 4) * other_count;
    piece->latency_ns[stage] = latency_ns;
    /* Pieces shrink as the disk fills up, so that it is full at the same time as with fine ones. */
    const uint64_t room_count =
        store_free_bytes(store) / SIM_FINE_BYTES / (2 * (uint64_t)other_count + 2);
    if (!is_read && room_count < piece->fine_count) {
        piece->fine_count = room_count;
    }
    sim_coarse_add_line(piece, stage, &store->line, NULL,
                        is_read ? store_read_ns(store, SIM_FINE_BYTES)
                                : store_write_ns(store, SIM_FINE_BYTES));
}

static void on_passed(void *context, uint64_t fine_count)
{
    struct store_op *op = context;
    store_op_continue(op, fine_count * SIM_FINE_BYTES);
}

bool store_coarse_start(struct store_op *op, uint64_t length_bytes, rp_conn destination)
{
    struct sim_store *store = op->store;
    const struct sim_disks_spec *disks = &store->disks->spec;
    /* A copy begins with a fine piece, so that the receiver has a partial file as early as it would in reality. */
    const bool is_first = destination != 0 && op->call.offset_bytes == 0;
    if (disks->coarse == NULL || !store->is_attached || length_bytes <= SIM_FINE_BYTES ||
        is_first) {
        return false;
    }
    struct sim_coarse *piece = sim_allocate(disks->alloc, sizeof *piece);
    piece->fine_count = length_bytes / SIM_FINE_BYTES;
    piece->follows_first = destination != 0 && op->call.offset_bytes == SIM_FINE_BYTES;
    piece->done = on_passed;
    piece->context = op;
    sim_store_add_stage(store, op->call.kind == FAULT_CALL_READ ? SIM_STAGE_READ : SIM_STAGE_WRITE,
                        piece);
    if (disks->complete_route(store->spec.owner, destination, piece) &&
        sim_coarse_start(disks->coarse, piece, &store->rng)) {
        op->coarse = piece;
        return true;
    }
    rp_release(disks->alloc, piece);
    return false;
}

/* The last fine piece of a file is left over. It passes the stages one after another, which accounts for the time that
 * a pipeline takes to drain. */
uint64_t store_coarse_read_bytes(const struct sim_content *content, uint64_t offset_bytes,
                                 uint64_t left_bytes)
{
    const uint64_t piece_bytes = sim_coarse_bytes_of_file(content->length_bytes);
    if (piece_bytes == 0 || left_bytes == 0) {
        return 0;
    }
    const uint64_t run_bytes = sim_content_generated_run(content, offset_bytes);
    left_bytes = left_bytes < run_bytes ? left_bytes : run_bytes;
    return left_bytes > piece_bytes ? piece_bytes : left_bytes - (left_bytes > 0);
}
