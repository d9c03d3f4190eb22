/* Tests the timing of coarse transfers against values that can be worked out by hand. */
#include "sim/engine/coarse.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define MS RP_NS_PER_MS

struct disk {
    struct sim_event_queue *queue;
    rp_time_ns busy_until_ns, latency_ns;
};

struct bench {
    struct test_alloc test;
    struct sim_coarse_list list;
    struct disk source, target;
    struct sim_line line; /* takes 2 ms for a fine piece */
    rp_time_ns latency_ns;
    uint64_t segment_count;
};

struct transfer {
    struct sim_coarse coarse;
    struct sim_coarse_segment segments[4];
    struct bench *bench;
    struct sim_coarse *reference;
    struct sim_flow flow;
    uint64_t report_bytes; /* the size of the coarse pieces that it asks for */
    uint64_t passed_count, report_count;
    rp_time_ns done_ns; /* of the latest report */
};

static void bench_init(struct bench *bench)
{
    *bench = (struct bench){0};
    test_alloc_init(&bench->test);
    struct sim_event_queue *queue = sim_event_queue_new(&bench->test.alloc);
    bench->list.queue = bench->source.queue = bench->target.queue = queue;
    bench->list.window_bytes = 2 * SIM_FINE_BYTES;
    bench->line = (struct sim_line){.queue = queue, .bytes_per_s = 500 * SIM_FINE_BYTES};
}

static void run_until(struct bench *bench, rp_time_ns until_ns)
{
    while (sim_event_queue_is_due_by(bench->list.queue, until_ns)) {
        ck_assert(sim_event_queue_step(bench->list.queue));
    }
    sim_event_queue_advance(bench->list.queue, until_ns);
}

/* Runs all events, frees the bench, and returns how many events there were. */
static uint64_t bench_finish(struct bench *bench)
{
    while (sim_event_queue_step(bench->list.queue)) {
    }
    ck_assert(bench->list.first == NULL && bench->line.flow_count == 0);
    ck_assert_uint_eq(sim_event_queue_steps(bench->list.queue)->count, 0);
    const uint64_t event_count = sim_event_queue_run_count(bench->list.queue);
    sim_event_queue_free(bench->list.queue);
    return event_count;
}

static rp_time_ns occupy(void *store, rp_time_ns work_ns, size_t size_bytes)
{
    ck_assert_uint_le(size_bytes, SIM_FINE_BYTES);
    struct disk *disk = store;
    const rp_time_ns now_ns = sim_event_queue_now(disk->queue);
    disk->busy_until_ns = (disk->busy_until_ns > now_ns ? disk->busy_until_ns : now_ns) + work_ns;
    return disk->busy_until_ns + disk->latency_ns;
}

static rp_time_ns send_piece(void *net, void *link, size_t size_bytes)
{
    (void)link;
    struct bench *bench = net;
    ck_assert(size_bytes > 0 && size_bytes <= SIM_FINE_BYTES);
    bench->segment_count += 1;
    return bench->latency_ns;
}

static void on_delivered(void *context, uint64_t argument)
{
    (void)argument;
    struct transfer *transfer = context;
    if (sim_coarse_has_more(&transfer->coarse)) {
        sim_coarse_wait(&transfer->coarse, transfer->report_bytes);
    }
}

static void on_report(void *context, uint64_t size_bytes, rp_time_ns at_ns)
{
    struct transfer *transfer = context;
    transfer->passed_count += size_bytes / SIM_FINE_BYTES;
    transfer->report_count += 1;
    transfer->done_ns = at_ns;
    sim_event_queue_add(transfer->bench->list.queue, at_ns, SIM_EVENT_TEST, on_delivered, transfer,
                        0);
}

/* Prepares a local write whose fine pieces each occupy the disk for a millisecond. */
static void write_init(struct transfer *transfer, struct bench *bench)
{
    *transfer =
        (struct transfer){.bench = bench,
                          .report_bytes = UINT32_MAX,
                          .coarse = {.target = {occupy, &bench->target, MS},
                                     .segments = transfer->segments,
                                     .segment_count = sim_coarse_segment_count(&bench->list),
                                     .duration_max_ns = 1000 * MS,
                                     .reference = &transfer->reference,
                                     .report = on_report,
                                     .context = transfer}};
}

/* Prepares a copy whose reads take a millisecond too. */
static void copy_init(struct transfer *transfer, struct bench *bench, uint32_t line_count)
{
    write_init(transfer, bench);
    transfer->coarse.source = (struct sim_coarse_disk){occupy, &bench->source, MS};
    transfer->coarse.network = (struct sim_coarse_network){.send = send_piece,
                                                           .net = bench,
                                                           .ack_ns = bench->latency_ns,
                                                           .line_count = line_count,
                                                           .lines = {&bench->line},
                                                           .flows = {&transfer->flow}};
}

static bool start(struct transfer *transfer, uint64_t fine_count)
{
    transfer->coarse.size_bytes = transfer->coarse.asked_bytes = fine_count * SIM_FINE_BYTES;
    if (!sim_coarse_start(&transfer->bench->list, &transfer->coarse)) {
        return false;
    }
    sim_coarse_wait(&transfer->coarse, transfer->report_bytes);
    return true;
}

TEST(cheap_and_costly_pieces_take_turns_on_a_disk)
{
    struct bench bench;
    struct transfer cheap, costly;
    bench_init(&bench);
    write_init(&cheap, &bench);
    write_init(&costly, &bench);
    costly.coarse.target.piece_ns = 4 * MS;
    ck_assert(start(&costly, 200) && start(&cheap, 100));
    ck_assert_uint_eq(bench_finish(&bench), 2);
    ck_assert_uint_eq(cheap.done_ns, 500 * MS);
    ck_assert_uint_eq(costly.done_ns, 900 * MS);
}

/* Each transfer alone would use half of the disk. Together they fall into step, and never leave it idle. */
TEST(a_barely_saturated_disk_loses_no_time)
{
    struct bench bench;
    struct transfer first, second;
    bench_init(&bench);
    bench.target.latency_ns = MS;
    write_init(&first, &bench);
    write_init(&second, &bench);
    ck_assert(start(&first, 100) && start(&second, 100));
    bench_finish(&bench);
    ck_assert_uint_eq(first.done_ns, 200 * MS);
    ck_assert_uint_eq(second.done_ns, 201 * MS);
}

/* The last of 50 pairs leaves after 49 round trips and two reads, and needs a latency and a write. */
TEST(the_window_allows_two_pieces_per_round_trip_whatever_the_size_of_reports)
{
    for (uint64_t count = 1; count <= 100; count *= 10) {
        struct bench bench;
        struct transfer transfer;
        bench_init(&bench);
        bench.latency_ns = 5 * MS;
        copy_init(&transfer, &bench, 0);
        transfer.report_bytes = count * SIM_FINE_BYTES;
        ck_assert(start(&transfer, 100));
        ck_assert_uint_eq(bench_finish(&bench), 100 / count);
        ck_assert_uint_eq(transfer.done_ns, (490 + 2 + 5 + 1) * MS);
        ck_assert_uint_eq(transfer.passed_count, 100);
    }
}

TEST(a_header_in_a_full_window_splits_every_second_piece)
{
    struct bench bench;
    struct transfer transfer;
    bench_init(&bench);
    bench.latency_ns = 5 * MS;
    copy_init(&transfer, &bench, 0);
    transfer.coarse.network.former_bytes = 200;
    transfer.coarse.network.former_ns = 10 * MS;
    ck_assert(start(&transfer, 100));
    bench_finish(&bench);
    ck_assert_uint_eq(bench.segment_count, 150);
    ck_assert_uint_eq(transfer.passed_count, 100);
}

static void on_load_passed(void *context)
{
    struct transfer *other = context;
    other->done_ns = sim_event_queue_now(other->bench->list.queue);
}

TEST(other_traffic_shares_a_line_with_the_pieces)
{
    struct bench bench;
    struct transfer transfer, other = {.bench = &bench};
    struct sim_load load = {.passed = on_load_passed, .context = &other};
    bench_init(&bench);
    copy_init(&transfer, &bench, 1);
    ck_assert(start(&transfer, 100));
    run_until(&bench, 50 * MS);
    sim_line_add(&bench.line, &other.flow, &load, 10 * SIM_FINE_BYTES);
    ck_assert_uint_eq(bench_finish(&bench), 2);
    ck_assert_uint_eq(other.done_ns, (50 + 40) * MS);
    ck_assert_uint_eq(transfer.done_ns, (1 + 200 + 20 + 1) * MS);
}

TEST(an_interruption_keeps_the_fine_pieces_that_the_receiver_has_taken)
{
    struct bench bench;
    struct transfer transfer;
    bench_init(&bench);
    copy_init(&transfer, &bench, 1);
    ck_assert(start(&transfer, 100));
    ck_assert(transfer.reference == &transfer.coarse);
    run_until(&bench, 61 * MS + MS / 2);
    sim_coarse_interrupt_all(&bench.list);
    ck_assert(transfer.reference == NULL);
    bench_finish(&bench);
    ck_assert_uint_eq(transfer.done_ns, 62 * MS);
    ck_assert_uint_eq(transfer.passed_count, 30);
}

TEST(a_cancelled_transfer_frees_the_disk_and_reports_nothing)
{
    struct bench bench;
    struct transfer cancelled, other;
    bench_init(&bench);
    write_init(&cancelled, &bench);
    write_init(&other, &bench);
    ck_assert(start(&cancelled, 100) && start(&other, 100));
    run_until(&bench, 38 * MS + MS / 2);
    sim_coarse_cancel(&cancelled.coarse);
    bench_finish(&bench);
    ck_assert_uint_eq(cancelled.report_count, 0);
    ck_assert_uint_eq(other.done_ns, 120 * MS);
}

TEST(a_wait_is_limited_in_duration)
{
    struct bench bench;
    struct transfer slow, stuck;
    bench_init(&bench);
    copy_init(&slow, &bench, 1);
    ck_assert(start(&slow, 2200));
    bench_finish(&bench);
    ck_assert_uint_eq(slow.report_count, 5);
    ck_assert_uint_eq(slow.done_ns, (1 + 4400 + 1) * MS);

    bench_init(&bench);
    copy_init(&stuck, &bench, 1);
    ck_assert(start(&stuck, 100));
    sim_line_set_rate(&bench.line, 1000);
    bench_finish(&bench);
    ck_assert_uint_eq(stuck.done_ns, 1000 * MS);
    ck_assert_uint_eq(stuck.passed_count, 0);
}

/* A piece takes 250 ms, so some intervals have no progress. That does not end the transfer. */
TEST(progress_is_reported_at_the_end_of_each_interval_that_has_some)
{
    struct bench bench;
    struct transfer transfer;
    bench_init(&bench);
    bench.line.bytes_per_s = 4 * SIM_FINE_BYTES;
    copy_init(&transfer, &bench, 1);
    transfer.coarse.interval_ns = 90 * MS;
    ck_assert(start(&transfer, 20));
    bench_finish(&bench);
    ck_assert_uint_eq(transfer.report_count, 20);
    ck_assert_uint_eq(transfer.done_ns, (1 + 5000 + 1) * MS);
}

TEST(short_transfers_and_slow_routes_are_refused)
{
    struct bench bench;
    struct transfer transfer;
    bench_init(&bench);
    write_init(&transfer, &bench);
    ck_assert(!start(&transfer, 2));
    transfer.coarse.passage_ns = 501 * MS;
    ck_assert(!start(&transfer, 100));
    ck_assert_uint_eq(bench_finish(&bench), 0);
}
