/* The fetch client against the golden data: families client_acks and client_requests, every case,
 * every release, whole and in single bytes. */
#include <stdlib.h>

#include "tests/lib/recorded_fetches.h"
#include "tests/lib/test.h"

static const size_t PIECES[] = {0, 1, 3};

static void hear(struct client_bench *bench, const struct recorded_fetch *recorded)
{
    if (recorded->is_silent) {
        client_bench_timer(bench, rp_fetch_client_deadline(bench->client));
        return;
    }
    client_bench_receive(bench, recorded->answer, recorded->piece);
    client_bench_end(bench, 0);
}

static void fetch(void *context, const struct recorded_fetch *recorded, struct fetched *fetched_out)
{
    (void)context;
    struct client_bench bench;
    client_bench_init(&bench, recorded->request.traits, recorded->secret);
    bench.wall_unix_s = recorded->wall_unix_s;
    bench.sink_max = bench.send_max = recorded->piece;
    if (recorded->request.is_prefix_hashed) {
        rp_hash_begin(bench.hash);
        hash_view(bench.hash, recorded->prefix);
    }
    client_bench_start(&bench, &recorded->request);
    if (bench.finish_count == 0) {
        hear(&bench, recorded);
    }
    ck_assert_uint_eq(bench.finish_count, 1);
    fetched_out->class = rp_fetch_class_name(bench.finish.class);
    fetched_out->returned_bytes = bench.finish.sunk_bytes;
    ck_assert_int_eq(rp_buffer_append(&fetched_out->sent, rp_buffer_view(&bench.sent)), 0);
    ck_assert_int_eq(rp_buffer_append(&fetched_out->written, rp_buffer_view(&bench.sunk)), 0);
    client_bench_clear(&bench);
}

static const struct fetcher MACHINE = {NULL, fetch};

/* The class reported and the bytes handed on, for every scripted answer (behaviour.md 6.2). */
TEST(every_recorded_answer_is_classified_alike)
{
    ck_assert_uint_gt(recorded_answers_replay(&MACHINE, PIECES, 3), 900);
}

/* Byte for byte the frames of the reference, whatever the connection takes at a time. */
TEST(every_recorded_request_is_written_alike)
{
    ck_assert_uint_gt(recorded_requests_replay(&MACHINE, PIECES, 3), 60);
}
