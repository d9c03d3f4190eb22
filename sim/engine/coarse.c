#include "sim/engine/coarse.h"

#include "protocol/base/list.h"
#include "protocol/base/panic.h"

/* A transfer of fewer fine pieces saves no events. */
#define FINE_COUNT_MIN UINT64_C(3)

static uint64_t larger(uint64_t left, uint64_t right)
{
    return left > right ? left : right;
}

static uint64_t smaller(uint64_t left, uint64_t right)
{
    return left < right ? left : right;
}

static rp_time_ns now_of(const struct sim_coarse *transfer)
{
    return sim_event_queue_now(transfer->list->queue);
}

static bool is_local(const struct sim_coarse *transfer)
{
    return transfer->network.send == NULL;
}

/* Returns the bytes from the offset to the end of its fine piece, or of `total_bytes`. */
static size_t rest_of_piece(uint64_t total_bytes, uint64_t offset_bytes)
{
    return (size_t)smaller(larger(total_bytes, offset_bytes) - offset_bytes,
                           SIM_FINE_BYTES - offset_bytes % SIM_FINE_BYTES);
}

static rp_time_ns occupy(const struct sim_coarse_disk *disk, size_t size_bytes)
{
    return disk->occupy(disk->store, disk->piece_ns * size_bytes / SIM_FINE_BYTES, size_bytes);
}

/* ---- Reports and ends -------------------------------------------------------------------------- */

void sim_coarse_cancel(struct sim_coarse *transfer)
{
    if (transfer->steps == NULL) {
        return;
    }
    for (uint32_t index = 0; index < transfer->segment_count; index += 1) {
        for (uint32_t row = 0; row < transfer->network.line_count; row += 1) {
            sim_line_remove(&transfer->segments[index].loads[row]);
        }
    }
    sim_steps_disarm(transfer->steps, &transfer->send);
    sim_steps_disarm(transfer->steps, &transfer->take);
    sim_steps_disarm(transfer->steps, &transfer->deadline);
    transfer->steps = NULL;
    RP_QUEUE_REMOVE(transfer->list->first, transfer->list->last, transfer);
    if (transfer->reference != NULL) {
        *transfer->reference = NULL;
    }
}

static void report(struct sim_coarse *transfer)
{
    RP_ASSERT(transfer->awaited_bytes != 0);
    const uint64_t size_bytes = transfer->written_bytes - transfer->reported_bytes;
    transfer->reported_bytes = transfer->written_bytes;
    transfer->awaited_bytes = 0;
    if (is_local(transfer)) {
        sim_coarse_cancel(transfer);
    } else if (transfer->steps != NULL) {
        sim_steps_disarm(transfer->steps, &transfer->deadline);
    }
    transfer->report(transfer->context, size_bytes, larger(transfer->written_ns, now_of(transfer)));
}

static void stop(struct sim_coarse *transfer)
{
    sim_coarse_cancel(transfer);
    if (transfer->awaited_bytes != 0) {
        report(transfer);
    }
}

void sim_coarse_interrupt(struct sim_coarse *transfer)
{
    if (transfer != NULL && transfer->steps != NULL) {
        stop(transfer);
    }
}

void sim_coarse_interrupt_all(struct sim_coarse_list *list)
{
    while (list != NULL && list->first != NULL) {
        stop(list->first);
    }
}

static void arm_deadline(struct sim_coarse *transfer)
{
    const rp_time_ns check_ns =
        transfer->interval_ns == 0 ? RP_TIME_NEVER : now_of(transfer) + transfer->interval_ns;
    sim_steps_arm(transfer->steps, &transfer->deadline, smaller(check_ns, transfer->wait_end_ns));
}

/* A route that has passed nothing during a whole wait has become crowded, and needs the smaller chunks of fine pieces. */
static void on_deadline(void *context)
{
    struct sim_coarse *transfer = context;
    if (transfer->written_bytes > transfer->reported_bytes) {
        report(transfer);
    } else if (now_of(transfer) < transfer->wait_end_ns) {
        arm_deadline(transfer);
    } else {
        stop(transfer);
    }
}

bool sim_coarse_has_more(const struct sim_coarse *transfer)
{
    return transfer->steps != NULL || transfer->written_bytes > transfer->reported_bytes;
}

void sim_coarse_wait(struct sim_coarse *transfer, uint64_t size_bytes)
{
    RP_ASSERT(sim_coarse_has_more(transfer));
    RP_ASSERT(transfer->awaited_bytes == 0 && size_bytes > 0);
    transfer->awaited_bytes = transfer->reported_bytes + size_bytes;
    if (transfer->steps == NULL || transfer->written_bytes >= transfer->awaited_bytes) {
        report(transfer);
    } else {
        transfer->wait_end_ns = now_of(transfer) + transfer->duration_max_ns;
        arm_deadline(transfer);
    }
}

/* ---- The stages -------------------------------------------------------------------------------- */

uint32_t sim_coarse_segment_count(const struct sim_coarse_list *list)
{
    uint32_t count = 4;
    while (count < list->window_bytes / SIM_FINE_BYTES + 2) {
        count *= 2;
    }
    return count;
}

static struct sim_coarse_segment *segment_at(struct sim_coarse *transfer, uint64_t index)
{
    return &transfer->segments[index & (transfer->segment_count - 1)];
}

/* The sender sends what it has read as soon as the window has room. */
static void arm_send(struct sim_coarse *transfer)
{
    const bool has_room = transfer->window_bytes < transfer->list->window_bytes &&
                          transfer->sent_count - transfer->acked_count < transfer->segment_count;
    if (transfer->send.place == 0 && transfer->sent_bytes < transfer->size_bytes &&
        (has_room || transfer->acked_count < transfer->taken_count)) {
        const rp_time_ns room_ns =
            has_room ? 0 : segment_at(transfer, transfer->acked_count)->free_ns;
        sim_steps_arm(transfer->steps, &transfer->send, larger(transfer->read_ns, room_ns));
    }
}

/* The receiver takes the next segment as soon as it has arrived and the previous one is written. */
static void arm_take(struct sim_coarse *transfer)
{
    const struct sim_coarse_segment *segment = segment_at(transfer, transfer->taken_count);
    if (transfer->take.place == 0 &&
        (is_local(transfer) ||
         (transfer->taken_count < transfer->sent_count && segment->line_count == 0))) {
        sim_steps_arm(transfer->steps, &transfer->take,
                      larger(segment->arrive_ns, transfer->written_ns));
    }
}

static void start_to_travel(struct sim_coarse_segment *segment)
{
    segment->arrive_ns += now_of(segment->transfer);
    arm_take(segment->transfer);
}

static void on_line_passed(void *context)
{
    struct sim_coarse_segment *segment = context;
    segment->line_count -= 1;
    if (segment->line_count == 0) {
        start_to_travel(segment);
    }
}

/* Adds a segment to the window. */
static struct sim_coarse_segment *push_segment(struct sim_coarse *transfer, size_t size_bytes)
{
    RP_ASSERT(transfer->sent_count - transfer->acked_count < transfer->segment_count);
    struct sim_coarse_segment *segment = segment_at(transfer, transfer->sent_count++);
    segment->size_bytes = size_bytes;
    transfer->window_bytes += size_bytes;
    return segment;
}

static void read_next(struct sim_coarse *transfer)
{
    const size_t size_bytes = rest_of_piece(transfer->size_bytes, transfer->sent_bytes);
    if (transfer->sent_bytes < transfer->asked_bytes &&
        transfer->sent_bytes % SIM_FINE_BYTES == 0) {
        transfer->read_ns = occupy(&transfer->source, size_bytes);
    }
    arm_send(transfer);
}

static void on_send(void *context)
{
    struct sim_coarse *transfer = context;
    const struct sim_coarse_network *network = &transfer->network;
    const rp_time_ns now_ns = now_of(transfer);
    while (transfer->acked_count < transfer->taken_count &&
           segment_at(transfer, transfer->acked_count)->free_ns <= now_ns) {
        transfer->window_bytes -= segment_at(transfer, transfer->acked_count++)->size_bytes;
    }
    const size_t size_bytes =
        (size_t)smaller(rest_of_piece(transfer->size_bytes, transfer->sent_bytes),
                        transfer->list->window_bytes - transfer->window_bytes);
    RP_ASSERT(size_bytes > 0);
    struct sim_coarse_segment *segment = push_segment(transfer, size_bytes);
    transfer->sent_bytes += size_bytes;
    segment->arrive_ns = network->send(network->net, network->link, size_bytes);
    segment->line_count = network->line_count;
    for (uint32_t row = 0; row < network->line_count; row += 1) {
        sim_line_add(network->lines[row], network->flows[row], &segment->loads[row], size_bytes);
    }
    if (network->line_count == 0) {
        start_to_travel(segment);
    }
    read_next(transfer);
}

static void on_take(void *context)
{
    struct sim_coarse *transfer = context;
    struct sim_coarse_segment *segment = segment_at(transfer, transfer->taken_count++);
    const size_t size_bytes = is_local(transfer)
                                  ? rest_of_piece(transfer->size_bytes, transfer->taken_bytes)
                                  : segment->size_bytes;
    segment->free_ns = now_of(transfer) + transfer->network.ack_ns;
    transfer->taken_bytes += size_bytes;
    transfer->written_ns = occupy(&transfer->target, size_bytes);
    if (transfer->taken_bytes == transfer->size_bytes) {
        transfer->written_bytes = transfer->size_bytes;
        stop(transfer);
        return;
    }
    transfer->written_bytes = transfer->taken_bytes - transfer->taken_bytes % SIM_FINE_BYTES;
    arm_take(transfer);
    if (!is_local(transfer)) {
        arm_send(transfer);
    }
    if (transfer->awaited_bytes != 0 && transfer->written_bytes >= transfer->awaited_bytes) {
        report(transfer);
    }
}

bool sim_coarse_start(struct sim_coarse_list *list, struct sim_coarse *transfer)
{
    RP_ASSERT(transfer->list == NULL && transfer->report != NULL);
    if (transfer->size_bytes < FINE_COUNT_MIN * SIM_FINE_BYTES ||
        transfer->passage_ns > transfer->duration_max_ns / 2) {
        return false;
    }
    transfer->list = list;
    transfer->steps = sim_event_queue_steps(list->queue);
    RP_QUEUE_APPEND(list->first, list->last, transfer);
    if (transfer->reference != NULL) {
        *transfer->reference = transfer;
    }
    transfer->send = (struct sim_step){.run = on_send, .context = transfer};
    transfer->take = (struct sim_step){.run = on_take, .context = transfer};
    transfer->deadline = (struct sim_step){.run = on_deadline, .context = transfer};
    transfer->written_ns = now_of(transfer);
    if (is_local(transfer)) {
        arm_take(transfer);
        return true;
    }
    for (uint32_t index = 0; index < transfer->segment_count; index += 1) {
        struct sim_coarse_segment *segment = &transfer->segments[index];
        segment->transfer = transfer;
        for (uint32_t row = 0; row < transfer->network.line_count; row += 1) {
            segment->loads[row] =
                (struct sim_load){.is_coarse = true, .passed = on_line_passed, .context = segment};
        }
    }
    RP_ASSERT(transfer->network.former_bytes <= transfer->list->window_bytes);
    push_segment(transfer, transfer->network.former_bytes)->free_ns = transfer->network.former_ns;
    transfer->taken_count = 1;
    read_next(transfer);
    return true;
}
