/* Tests how flows share the bandwidth of a line (sim/engine/line.h). */
#include <stdlib.h>
#include <string.h>

#include "sim/engine/line.h"
#include "sim/engine/rng.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define LOAD_MAX 64

/* A line that carries one byte per nanosecond, and its loads. */
struct shared {
    struct test_alloc test;
    struct sim_event_queue *queue;
    struct sim_line line;
    struct sim_flow flows[LOAD_MAX];
    struct sim_load loads[LOAD_MAX];
    rp_time_ns passed_ns[LOAD_MAX];
    size_t count;
};

struct shared_load {
    struct shared *shared;
    size_t place;
};

static void on_passed(void *context)
{
    struct shared_load *passed = context;
    passed->shared->passed_ns[passed->place] = sim_event_queue_now(passed->shared->queue);
    free(passed);
}

static void shared_make(struct shared *shared)
{
    memset(shared, 0, sizeof *shared);
    test_alloc_init(&shared->test);
    shared->queue = sim_event_queue_new(&shared->test.alloc);
    shared->line.queue = shared->queue;
    shared->line.bytes_per_s = RP_NS_PER_S;
}

static void put(struct shared *shared, size_t flow, size_t size_bytes)
{
    struct shared_load *context = malloc(sizeof *context);
    ck_assert_ptr_nonnull(context);
    *context = (struct shared_load){shared, shared->count};
    struct sim_load *load = &shared->loads[shared->count++];
    load->passed = on_passed;
    load->context = context;
    sim_line_add(&shared->line, &shared->flows[flow], load, size_bytes);
}

static void run_until(struct shared *shared, rp_time_ns at_ns)
{
    while (sim_event_queue_next_time(shared->queue) <= at_ns) {
        sim_event_queue_step(shared->queue);
    }
    if (at_ns != RP_TIME_NEVER - 1) {
        sim_event_queue_advance(shared->queue, at_ns);
    }
}

static void run_out(struct shared *shared)
{
    run_until(shared, RP_TIME_NEVER - 1);
}

static void shared_clear(struct shared *shared)
{
    ck_assert_ptr_null(shared->line.first);
    sim_event_queue_free(shared->queue);
    ck_assert_uint_eq(shared->test.live_count, 0);
}

/* The flows that have data to send get equal shares of the rate. */
TEST(flows_share_a_line_equally)
{
    struct shared shared;
    shared_make(&shared);
    put(&shared, 0, 9000);
    put(&shared, 1, 3000);
    run_until(&shared, 2000); /* 1000 of each have passed */
    put(&shared, 2, 1000);
    run_out(&shared);
    ck_assert_uint_eq(shared.passed_ns[2], 5000);
    ck_assert_uint_eq(shared.passed_ns[1], 7000);
    ck_assert_uint_eq(shared.passed_ns[0], 13000);
    shared_clear(&shared);
}

/* Two loads of one flow get one share together, and pass in order, however small the second is. */
TEST(loads_of_one_flow_pass_in_order)
{
    struct shared shared;
    shared_make(&shared);
    put(&shared, 0, 4000);
    put(&shared, 0, 10);
    put(&shared, 1, 4000);
    run_out(&shared);
    ck_assert_uint_eq(shared.passed_ns[0], 8000);
    ck_assert_uint_eq(shared.passed_ns[1], 8010);
    ck_assert_uint_eq(shared.passed_ns[2], 8000);
    shared_clear(&shared);
}

/* A removed load leaves its share to the others, and a new rate applies at once. */
TEST(line_goes_on_after_a_change, .end = 2)
{
    struct shared shared;
    shared_make(&shared);
    put(&shared, 0, 4000);
    put(&shared, 1, 4000);
    run_until(&shared, 2000);
    free(shared.loads[1].context);
    sim_line_remove(&shared.loads[1]);
    run_until(&shared, 3000); /* 2000 are left */
    sim_line_set_rate(&shared.line, RP_NS_PER_S / 10);
    run_until(&shared, 13000);
    sim_line_set_rate(&shared.line, _i == 0 ? RP_NS_PER_S : 0);
    run_out(&shared);
    ck_assert_uint_eq(shared.passed_ns[0], _i == 0 ? 14000 : 13000);
    ck_assert_uint_eq(shared.passed_ns[1], 0);
    shared_clear(&shared);
}

/* With random loads, the line is never idle and never exceeds its rate. A load waits for at most its own size
 * of each other flow, and costs at most one event. */
TEST(line_carries_its_rate_and_no_more, .end = 20)
{
    struct shared shared;
    struct sim_rng rng;
    size_t sizes[LOAD_MAX];
    rp_time_ns put_ns[LOAD_MAX];
    shared_make(&shared);
    sim_rng_init(&rng, (uint64_t)_i, "loads", rp_view_text(""), 0);
    size_t total_bytes = 0;
    for (size_t row = 0; row < LOAD_MAX; row += 1) {
        sizes[row] =
            row == 0 ? 100000 : 1 + (size_t)sim_rng_below(&rng, row % 2 == 0 ? 100000 : 100);
        put_ns[row] = sim_event_queue_now(shared.queue);
        total_bytes += sizes[row];
        put(&shared, row, sizes[row]);
        run_until(&shared, put_ns[row] + sim_rng_below(&rng, 50));
    }
    run_out(&shared);
    ck_assert_uint_eq(sim_event_queue_now(shared.queue), total_bytes);
    ck_assert_uint_le(sim_event_queue_run_count(shared.queue), LOAD_MAX);
    for (size_t row = 0; row < LOAD_MAX; row += 1) {
        rp_time_ns took_ns = shared.passed_ns[row] - put_ns[row];
        size_t passed_bytes = 0;
        for (size_t other = 0; other < LOAD_MAX; other += 1) {
            passed_bytes += shared.passed_ns[other] <= shared.passed_ns[row] ? sizes[other] : 0;
        }
        ck_assert_uint_le(passed_bytes, shared.passed_ns[row]);
        ck_assert_uint_ge(took_ns, sizes[row]);
        ck_assert_uint_le(took_ns, (sizes[row] + 1) * LOAD_MAX);
    }
    shared_clear(&shared);
}
