#include "sim/engine/coarse.h"

#include "protocol/base/list.h"
#include "protocol/base/panic.h"

#define FINE_COUNT_MIN UINT64_C(3)     /* fewer fine pieces take no more events than a coarse one */
#define FINE_COUNT_MAX UINT64_C(16384) /* 4 GiB, which keeps the arithmetic of lines in range */
#define DEMAND_FULL    UINT64_C(1024)
#define WEIGHT_UNIT_NS UINT64_C(4000)
#define WARM_UP_COUNT  UINT64_C(4)
#define SAMPLE_COUNT   UINT64_C(64)

static uint64_t larger(uint64_t left, uint64_t right)
{
    return left > right ? left : right;
}

static uint64_t smaller(uint64_t left, uint64_t right)
{
    return left < right ? left : right;
}

void sim_coarse_add_line(struct sim_coarse *piece, enum sim_stage stage, struct sim_line *line,
                         struct sim_flow *flow, size_t fine_size)
{
    RP_ASSERT(piece->list == NULL && piece->share_count < SIM_COARSE_LINES_MAX);
    if (fine_size == 0 || line->bytes_per_s == 0) {
        return;
    }
    struct sim_coarse_share *share = &piece->shares[piece->share_count++];
    share->line = line;
    share->flow = flow != NULL ? flow : &share->own_flow;
    share->fine_size = fine_size;
    share->stage = stage;
}

static rp_time_ns fine_time(const struct sim_coarse_share *share)
{
    return sim_line_transfer_ns(share->fine_size, share->line->bytes_per_s);
}

/* A disk serves its transfers in turn, a fine piece each, so their shares of its time follow the cost of their pieces. */
static uint64_t weight_of(const struct sim_coarse_share *share)
{
    return share->stage == SIM_STAGE_NETWORK ? 1 : fine_time(share) / WEIGHT_UNIT_NS + 1;
}

/* Draws from a range of durations with 21 random bits, so that one random word serves all three stages. */
static rp_time_ns draw_latency(struct sim_range range, uint64_t word, enum sim_stage stage)
{
    const uint64_t bits = word >> (21 * (unsigned)stage) & 0x1fffff;
    const uint64_t width = range.high - range.low;
    return range.low + (width >> 21) * bits + ((width & 0x1fffff) * bits >> 21);
}

/* Returns the mean time between fine pieces that have the route to themselves, from a sample of `count`. The sender
 * reads a piece when the connection has taken the previous one, the window holds two pieces, and the receiver writes
 * one at a time. The first pieces only fill the pipeline, and do not count. */
static rp_time_ns sample_pace(const struct sim_coarse *piece, uint64_t count, struct sim_rng *rng)
{
    rp_time_ns busy[SIM_STAGE_COUNT] = {0};
    for (uint32_t row = 0; row < piece->share_count; row += 1) {
        const struct sim_coarse_share *share = &piece->shares[row];
        busy[share->stage] = larger(busy[share->stage], fine_time(share));
    }
    rp_time_ns sent = 0, transmitted = 0, written = 0, start = 0, acked[2] = {0};
    for (uint64_t number = 0; number < WARM_UP_COUNT + count; number += 1) {
        const uint64_t word = sim_rng_next(rng);
        rp_time_ns latency[SIM_STAGE_COUNT];
        for (enum sim_stage stage = 0; stage < SIM_STAGE_COUNT; stage += 1) {
            latency[stage] = draw_latency(piece->latency_ns[stage], word, stage);
        }
        start = number == WARM_UP_COUNT ? written : start;
        sent = larger(sent + busy[SIM_STAGE_READ] + latency[SIM_STAGE_READ], acked[number % 2]);
        transmitted = larger(sent, transmitted) + busy[SIM_STAGE_NETWORK];
        const rp_time_ns taken = larger(transmitted + latency[SIM_STAGE_NETWORK], written);
        acked[number % 2] = taken + piece->ack_ns;
        written = taken + busy[SIM_STAGE_WRITE] + latency[SIM_STAGE_WRITE];
    }
    return larger((written - start) / count, 1);
}

/* Fine pieces queue behind those of other transfers even on a line that is not saturated. This function adds that wait
 * to the latency, as the M/D/1 formula gives it, and returns whether there is one. A saturated line needs no addition. */
static bool add_queueing_delay(struct sim_coarse *piece, const struct sim_coarse_share *share)
{
    const uint64_t others = share->line->demand;
    if (others == 0 || others + share->demand >= DEMAND_FULL) {
        return false;
    }
    const uint64_t demand = smaller(others, DEMAND_FULL * 2 / 3);
    piece->latency_ns[share->stage].high += fine_time(share) * demand / (DEMAND_FULL - demand);
    return true;
}

/* Sets the piece's demand on each line, and returns its pace beside the other transfers. */
static rp_time_ns estimate_pace(struct sim_coarse *piece, uint64_t count, struct sim_rng *rng)
{
    const rp_time_ns alone_ns = sample_pace(piece, count, rng);
    bool is_delayed = false;
    for (uint32_t row = 0; row < piece->share_count; row += 1) {
        struct sim_coarse_share *share = &piece->shares[row];
        share->demand = DEMAND_FULL * fine_time(share) / alone_ns;
        is_delayed = add_queueing_delay(piece, share) || is_delayed;
    }
    return is_delayed ? sample_pace(piece, count, rng) : alone_ns;
}

/* A line never idles while it has a load. With fine pieces, a resource that is barely saturated does, when all of its
 * transfers wait for a latency at once. This function adds that time to the load: an eighth at saturation, falling
 * with the fourth power of the demand on either side. The curve is fitted to fine pieces with two to eight transfers. */
static void add_idle_time(struct sim_coarse_share *share)
{
    const uint64_t demand = share->line->demand + share->demand;
    const uint64_t ratio = DEMAND_FULL * smaller(demand, DEMAND_FULL) / larger(demand, DEMAND_FULL);
    if (share->line->demand > 0) {
        share->fine_size +=
            share->fine_size * (ratio * ratio * ratio * ratio >> 30) / DEMAND_FULL / 8;
    }
}

void sim_coarse_cancel(struct sim_coarse *piece)
{
    if (piece->list == NULL) {
        return;
    }
    for (uint32_t row = 0; row < piece->share_count; row += 1) {
        struct sim_coarse_share *share = &piece->shares[row];
        sim_line_remove(&share->load);
        share->line->demand -= share->demand;
    }
    sim_event_queue_cancel(piece->list->queue, piece->deadline);
    RP_QUEUE_REMOVE(piece->list->first, piece->list->last, piece);
    piece->list = NULL;
    if (piece->reference != NULL) {
        *piece->reference = NULL;
    }
}

void sim_coarse_interrupt(struct sim_coarse *piece)
{
    if (piece == NULL) {
        return;
    }
    RP_ASSERT(piece->list != NULL);
    uint64_t passed_count = piece->fine_count;
    for (uint32_t row = 0; row < piece->share_count; row += 1) {
        const struct sim_coarse_share *share = &piece->shares[row];
        passed_count = smaller(passed_count, sim_line_progress(&share->load) / share->fine_size);
    }
    sim_coarse_cancel(piece);
    piece->done(piece->context, passed_count);
}

void sim_coarse_interrupt_all(struct sim_coarse_list *list)
{
    while (list != NULL && list->first != NULL) {
        sim_coarse_interrupt(list->first);
    }
}

static void on_line_passed(void *context)
{
    struct sim_coarse *piece = context;
    piece->waiting_count -= 1;
    if (piece->waiting_count == 0) {
        sim_coarse_interrupt(piece);
    }
}

/* The piece takes much longer than estimated, because other transfers have begun. */
static void on_deadline(void *context, uint64_t argument)
{
    (void)argument;
    struct sim_coarse *piece = context;
    piece->deadline = 0;
    sim_coarse_interrupt(piece);
}

bool sim_coarse_start(struct sim_coarse_list *list, struct sim_coarse *piece, struct sim_rng *rng)
{
    RP_ASSERT(piece->list == NULL && piece->done != NULL);
    uint64_t fine_count = smaller(piece->fine_count, FINE_COUNT_MAX);
    for (uint32_t row = 0; row < piece->share_count; row += 1) {
        const struct sim_coarse_share *share = &piece->shares[row];
        const rp_time_ns shared_ns =
            fine_time(share) + fine_time(share) / weight_of(share) * share->line->weight;
        fine_count = smaller(fine_count, piece->duration_max_ns / larger(shared_ns, 1));
    }
    if (fine_count < FINE_COUNT_MIN) {
        return false;
    }
    const rp_time_ns pace_ns = estimate_pace(piece, smaller(fine_count, SAMPLE_COUNT), rng);
    piece->fine_count = smaller(fine_count, piece->duration_max_ns / pace_ns);
    if (piece->fine_count < FINE_COUNT_MIN) {
        return false;
    }
    for (uint32_t row = 0; row < piece->share_count; row += 1) {
        struct sim_coarse_share *share = &piece->shares[row];
        add_idle_time(share);
        share->line->demand += share->demand;
    }
    piece->pace = (struct sim_line){.queue = list->queue, .bytes_per_s = RP_NS_PER_S};
    sim_coarse_add_line(piece, SIM_STAGE_NETWORK, &piece->pace, NULL, (size_t)pace_ns);

    piece->list = list;
    RP_QUEUE_APPEND(list->first, list->last, piece);
    if (piece->reference != NULL) {
        *piece->reference = piece;
    }
    piece->waiting_count = piece->share_count;
    for (uint32_t row = 0; row < piece->share_count; row += 1) {
        struct sim_coarse_share *share = &piece->shares[row];
        share->load = (struct sim_load){.weight = weight_of(share),
                                        .turn_ns = fine_time(share),
                                        .passed = on_line_passed,
                                        .context = piece};
        const bool waits = piece->follows_first && share->line == &piece->pace;
        sim_line_add(share->line, share->flow, &share->load,
                     (piece->fine_count + waits) * share->fine_size);
    }
    piece->deadline = sim_event_queue_add(
        list->queue, sim_event_queue_now(list->queue) + 2 * piece->duration_max_ns, SIM_EVENT_STORE,
        on_deadline, piece, 0);
    return true;
}
