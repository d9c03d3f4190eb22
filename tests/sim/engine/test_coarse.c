/* Tests the timing of coarse pieces against values that can be worked out by hand. */
#include "sim/engine/coarse.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define MS RP_NS_PER_MS

struct bench {
    struct test_alloc test;
    struct sim_coarse_list list;
    struct sim_line disk;
    struct sim_rng rng;
};

struct transfer {
    struct sim_coarse piece;
    struct bench *bench;
    struct sim_coarse *reference;
    uint64_t passed_count;
    rp_time_ns done_ns; /* 0 until the piece ends */
};

static void bench_init(struct bench *bench)
{
    *bench = (struct bench){0};
    test_alloc_init(&bench->test);
    bench->list.queue = sim_event_queue_new(&bench->test.alloc);
    bench->disk = (struct sim_line){.queue = bench->list.queue, .bytes_per_s = RP_NS_PER_S};
    sim_rng_init(&bench->rng, 1, "test", rp_view_text(""), 0);
}

/* Runs all events and frees the bench. */
static void bench_finish(struct bench *bench)
{
    while (sim_event_queue_step(bench->list.queue)) {
    }
    ck_assert(bench->list.first == NULL && bench->disk.flow_count == 0);
    ck_assert(bench->disk.round_ns == 0 && bench->disk.demand == 0);
    sim_event_queue_free(bench->list.queue);
}

static void on_done(void *context, uint64_t fine_count)
{
    struct transfer *transfer = context;
    ck_assert(transfer->done_ns == 0 && transfer->reference == NULL);
    transfer->passed_count = fine_count;
    transfer->done_ns = sim_event_queue_now(transfer->bench->list.queue);
}

/* Prepares a piece whose fine pieces each occupy the disk for a millisecond. */
static void transfer_init(struct transfer *transfer, struct bench *bench)
{
    *transfer = (struct transfer){.bench = bench,
                                  .piece = {.duration_max_ns = 1000 * MS,
                                            .reference = &transfer->reference,
                                            .done = on_done,
                                            .context = transfer}};
    sim_coarse_add_line(&transfer->piece, SIM_STAGE_WRITE, &bench->disk, NULL, MS);
}

/* Allows for the loss through queueing, which is below 1 % for two transfers that saturate the disk. */
static void assert_ends_about(const struct transfer *transfer, rp_time_ns expected_ns)
{
    ck_assert_uint_ge(transfer->done_ns, expected_ns - expected_ns / 100);
    ck_assert_uint_le(transfer->done_ns, expected_ns + expected_ns / 100);
}

static bool start(struct transfer *transfer, uint64_t fine_count)
{
    transfer->piece.fine_count = fine_count;
    return sim_coarse_start(&transfer->bench->list, &transfer->piece, &transfer->bench->rng);
}

TEST(transfers_share_a_disk_equally)
{
    struct bench bench;
    struct transfer small, large;
    bench_init(&bench);
    transfer_init(&small, &bench);
    transfer_init(&large, &bench);
    ck_assert(start(&small, 100) && start(&large, 300));
    bench_finish(&bench);
    assert_ends_about(&small, 200 * MS);
    assert_ends_about(&large, 400 * MS);
    ck_assert_uint_eq(large.passed_count, 300);
}

TEST(cheap_and_costly_pieces_take_turns_on_a_disk)
{
    struct bench bench;
    struct transfer cheap, costly;
    bench_init(&bench);
    transfer_init(&cheap, &bench);
    transfer_init(&costly, &bench);
    costly.piece.shares[0].fine_size = 4 * MS;
    ck_assert(start(&costly, 200) && start(&cheap, 100));
    bench_finish(&bench);
    assert_ends_about(&cheap, 500 * MS);
    assert_ends_about(&costly, 900 * MS);
}

TEST(the_window_allows_two_pieces_per_round_trip)
{
    struct bench bench;
    struct transfer transfer;
    bench_init(&bench);
    transfer_init(&transfer, &bench);
    transfer.piece.latency_ns[SIM_STAGE_NETWORK] = (struct sim_range){5 * MS, 5 * MS};
    transfer.piece.ack_ns = 5 * MS;
    ck_assert(start(&transfer, 100));
    bench_finish(&bench);
    ck_assert_uint_eq(transfer.done_ns, 500 * MS);
}

TEST(an_interruption_keeps_the_fine_pieces_that_have_passed)
{
    struct bench bench;
    struct transfer transfer;
    bench_init(&bench);
    transfer_init(&transfer, &bench);
    transfer.piece.latency_ns[SIM_STAGE_WRITE] = (struct sim_range){MS, MS};
    ck_assert(start(&transfer, 100));
    ck_assert(transfer.reference == &transfer.piece);
    sim_event_queue_advance(bench.list.queue, 61 * MS);
    sim_coarse_interrupt_all(&bench.list);
    bench_finish(&bench);
    ck_assert_uint_eq(transfer.done_ns, 61 * MS);
    ck_assert_uint_eq(transfer.passed_count, 30);
}

TEST(a_cancelled_piece_frees_the_disk_and_reports_nothing)
{
    struct bench bench;
    struct transfer cancelled, other;
    bench_init(&bench);
    transfer_init(&cancelled, &bench);
    transfer_init(&other, &bench);
    ck_assert(start(&cancelled, 100) && start(&other, 100));
    sim_event_queue_advance(bench.list.queue, 40 * MS);
    sim_coarse_cancel(&cancelled.piece);
    bench_finish(&bench);
    ck_assert_uint_eq(cancelled.done_ns, 0);
    assert_ends_about(&other, 120 * MS);
}

TEST(a_piece_is_limited_in_duration)
{
    struct bench bench;
    struct transfer planned, slowed, tiny;
    bench_init(&bench);
    transfer_init(&planned, &bench);
    transfer_init(&tiny, &bench);
    ck_assert(!start(&tiny, 2));
    ck_assert(start(&planned, 5000));
    bench_finish(&bench);
    ck_assert_uint_eq(planned.passed_count, 1000);

    bench_init(&bench);
    transfer_init(&slowed, &bench);
    ck_assert(start(&slowed, 1000));
    sim_line_set_rate(&bench.disk, RP_NS_PER_S / 10);
    bench_finish(&bench);
    ck_assert_uint_eq(slowed.done_ns, 2000 * MS);
    ck_assert_uint_eq(slowed.passed_count, 200);
}

TEST(short_work_waits_for_one_round_and_delays_the_pieces)
{
    struct bench bench;
    struct transfer first, second;
    bench_init(&bench);
    ck_assert_uint_eq(sim_line_interleave(&bench.disk, MS), 0);
    transfer_init(&first, &bench);
    transfer_init(&second, &bench);
    ck_assert(start(&first, 100) && start(&second, 100));
    ck_assert_uint_eq(sim_line_interleave(&bench.disk, 7 * MS) / (MS / 10), 15);
    bench_finish(&bench);
    assert_ends_about(&first, 207 * MS);
}
