/* Tests of a node over ports that do nothing by themselves: what no simulated world brings about. */
#include "protocol/node/node.h"

#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/manifest/command.h"
#include "protocol/node/transfer/node_catchup.h"
#include "protocol/node/node_context.h"
#include "tests/lib/node_bench.h"
#include "tests/lib/test.h"

/* ---- Birth ----------------------------------------------------------------------------------------- */

/* However early memory runs out, birth says so and holds nothing. */
TEST(birth_without_memory_holds_nothing)
{
    struct node_bench bench;
    node_bench_begin(&bench, "secret");
    char note[160];
    size_t live = bench.memory.live_count;
    size_t failures = 0;
    for (size_t call = 1;; call += 1) {
        bench.memory.call_count = 0;
        bench.memory.fail_at = call;
        int error = node_bench_bear(&bench, true, note);
        if (error == 0) {
            break;
        }
        ck_assert_int_eq(error, RP_ERR_NOMEM);
        ck_assert_str_ne(note, "");
        bench.memory.fail_at = 0;
        node_bench_renew_hasher(&bench); /* it kept what was closed */
        ck_assert_uint_eq(bench.memory.live_count, live);
        failures += 1;
    }
    ck_assert_uint_gt(failures, 20);
    bench.memory.fail_at = 0;
    node_bench_end(&bench);
}

/* A secret that is none keeps the node from being made, with a word about it. */
TEST(node_without_secret_is_refused, .end = 3)
{
    static const char *const secrets[] = {"", " ", " \t\n"};
    struct node_bench bench;
    node_bench_begin(&bench, secrets[_i]);
    char note[160];
    ck_assert_int_eq(node_bench_bear(&bench, true, note), RP_ERR_INVALID);
    ck_assert_ptr_nonnull(strstr(note, "secret"));
    ck_assert(!bench.is_listening);
    node_bench_end(&bench);
}

/* Without a license a node stays alone: no listener, no timer, and its stop completes. */
TEST(node_without_license_stays_alone)
{
    struct node_bench bench;
    node_bench_begin(&bench, "secret");
    char note[160];
    ck_assert_int_eq(node_bench_bear(&bench, false, note), 0);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    ck_assert(!bench.is_listening && !bench.is_consensus_running);
    ck_assert_uint_eq(bench.timer_count, 0);
    struct rp_query_answer answer = rp_node_query(bench.node, rp_view_text(""));
    ck_assert(!answer.is_gated && answer.is_complete);
    ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), 0);
    node_bench_fire_many(&bench, 3);
    ck_assert_uint_eq(bench.stopped_count, 1);
    node_bench_end(&bench);
}

/* ---- Start ------------------------------------------------------------------------------------------- */

/* A start that fails leaves nothing running, whatever failed. */
TEST(failed_start_leaves_nothing_running, .end = 2)
{
    struct node_bench bench;
    node_bench_begin(&bench, "secret");
    char note[160];
    ck_assert_int_eq(node_bench_bear(&bench, true, note), 0);
    bench.listen_error = _i == 0 ? RP_ERR_IO : 0;
    bench.start_error = _i == 1 ? RP_ERR_IO : 0;
    ck_assert_int_eq(rp_node_start(bench.node), RP_ERR_IO);
    ck_assert(!bench.is_listening);
    ck_assert(!bench.is_consensus_running);
    ck_assert_uint_eq(bench.timer_count, 0);
    node_bench_end(&bench);
}

/* Memory that runs out at any call of the first minutes costs a try, never a block or the node. */
TEST(running_without_memory_loses_nothing, .end = 2)
{
    for (size_t call = 1; call <= 120; call += 1) {
        struct node_bench bench;
        node_bench_begin(&bench, "secret");
        char note[160];
        bench.is_leader = _i != 0;
        ck_assert_int_eq(node_bench_bear(&bench, true, note), 0);
        bench.memory.call_count = 0;
        bench.memory.fail_at = call;
        rp_ignore(rp_node_start(bench.node));
        node_bench_fire_many(&bench, 60);
        node_bench_end(&bench);
    }
}

/* ---- Stop and free -------------------------------------------------------------------------------------- */

/* A stop of a node that never started completes, later. */
TEST(stop_without_start_completes_later)
{
    struct node_bench bench;
    node_bench_begin(&bench, "secret");
    char note[160];
    ck_assert_int_eq(node_bench_bear(&bench, true, note), 0);
    ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), 0);
    ck_assert_uint_eq(bench.stopped_count, 0);
    node_bench_fire_many(&bench, 3);
    ck_assert_uint_eq(bench.stopped_count, 1);
    node_bench_end(&bench);
}

static void start_busy(struct node_bench *bench, const char *secret)
{
    char note[160];
    node_bench_begin(bench, secret);
    bench->is_leader = true;
    /* The bench's store never answers, so health checks would hand leadership over. */
    bench->config.health_check_interval_ns = 3600 * RP_NS_PER_S;
    ck_assert_int_eq(node_bench_bear(bench, true, note), 0);
    ck_assert_int_eq(rp_node_start(bench->node), 0);
    node_bench_fire_many(bench, 10);
}

/* Fires timers until a call shows up. */
static void await_call(struct node_bench *bench, struct rp_consensus_request **place)
{
    for (int row = 0; row < 100 && *place == NULL; row += 1) {
        node_bench_fire(bench);
    }
    ck_assert_ptr_nonnull(*place);
}

/* A second stop is refused, at any time, and the first one completes once. */
TEST(second_stop_is_refused)
{
    struct node_bench bench;
    start_busy(&bench, "secret");
    ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), 0);
    ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), RP_ERR_BUSY);
    await_call(&bench, &bench.transfer);
    node_bench_end_call(&bench.transfer, 0);
    await_call(&bench, &bench.closing);
    node_bench_end_call(&bench.closing, 0);
    node_bench_fire_many(&bench, 10);
    ck_assert_uint_eq(bench.stopped_count, 1);
    ck_assert_uint_eq(bench.timer_count, 0);
    ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), RP_ERR_BUSY);
    node_bench_end(&bench);
}

/* The others may need some seconds before they can do without us; they get them, and no more than a stop has. */
TEST(stop_waits_for_its_leave_within_its_time)
{
    struct node_bench bench;
    start_busy(&bench, "secret");
    rp_time_ns began_ns = bench.now_ns;
    ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), 0);
    await_call(&bench, &bench.transfer);
    rp_time_ns asked_ns = bench.now_ns;
    while (bench.now_ns < asked_ns + 4 * RP_NS_PER_S && bench.timer_count > 0) {
        node_bench_fire(&bench);
    }
    ck_assert_ptr_null(bench.closing);
    ck_assert_uint_eq(bench.transfer_deadline_ns - began_ns, RP_SHUTDOWN_TIMEOUT_NS);
    node_bench_end(&bench);
}

/* A hand-over of leadership that answers after its limit does not pass for the end of consensus. */
TEST(late_transfer_is_not_the_end_of_consensus)
{
    struct node_bench bench;
    start_busy(&bench, "secret");
    ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), 0);
    await_call(&bench, &bench.transfer);
    node_bench_fire_many(&bench, 100);
    ck_assert_uint_eq(bench.stopped_count, 0);
    node_bench_end_call(&bench.transfer, RP_ERR_TIMEOUT);
    await_call(&bench, &bench.closing);
    ck_assert_uint_eq(bench.stopped_count, 0);
    node_bench_end_call(&bench.closing, 0);
    node_bench_fire_many(&bench, 10);
    ck_assert_uint_eq(bench.stopped_count, 1);
    node_bench_end(&bench);
}

/* A life may end after any number of events, before and during its stop: no port is called then,
 * and no block stays. */
TEST(life_ends_cleanly_at_any_moment, .end = 4)
{
    for (int before = 0; before < 40; before += 1) {
        struct node_bench bench;
        char note[160];
        node_bench_begin(&bench, "secret");
        bench.is_leader = _i % 2 != 0;
        ck_assert_int_eq(node_bench_bear(&bench, true, note), 0);
        ck_assert_int_eq(rp_node_start(bench.node), 0);
        node_bench_fire_many(&bench, before);
        if (_i >= 2) {
            ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), 0);
            node_bench_fire_many(&bench, before % 7);
        }
        node_bench_end(&bench);
    }
}

/* ---- Releases --------------------------------------------------------------------------------------------- */

static const struct {
    enum rp_release release;
    const char *order;
} starts[] = {
    {RP_RELEASE_PHASE2, "consensus listen"},
    {RP_RELEASE_ARC, "consensus listen"},
    {RP_RELEASE_CURRENT, "listen consensus"},
};

/* behaviour.md 13.3: the reference opens its listener when consensus and the walk are under way. */
TEST(listener_opens_where_the_release_has_it, .end = ROWS(starts))
{
    struct node_bench bench;
    char note_text[160];
    node_bench_begin(&bench, "secret");
    bench.release = starts[_i].release;
    ck_assert_int_eq(node_bench_bear(&bench, true, note_text), 0);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    ck_assert_str_eq(bench.order, starts[_i].order);
    node_bench_end(&bench);
}

/* behaviour.md 14: without an address there is no listener, in any release. */
TEST(no_address_means_no_listener, .end = ROWS(starts))
{
    struct node_bench bench;
    char note_text[160];
    node_bench_begin(&bench, "secret");
    bench.release = starts[_i].release;
    node_bench_set_text(&bench, &bench.config.coordinator_addr, "");
    ck_assert_int_eq(node_bench_bear(&bench, true, note_text), 0);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    ck_assert(!bench.is_listening && bench.is_consensus_running);
    node_bench_end(&bench);
}

/* behaviour.md 10.1: what is applied while consensus starts reaches no callback of the reference. */
TEST(start_of_consensus_is_heard_by_current_only, .end = 3)
{
    static const enum rp_release releases[] = {RP_RELEASE_PHASE3, RP_RELEASE_ARC,
                                               RP_RELEASE_CURRENT};
    struct node_bench bench;
    char note_text[160];
    node_bench_begin(&bench, "secret");
    bench.release = releases[_i];
    bench.config.is_replication_enabled = true;
    bench.config.is_replication_catchup_enabled = false;
    bench.applies_at_start = true;
    ck_assert_int_eq(node_bench_bear(&bench, true, note_text), 0);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    struct rp_node_inspection inspection;
    rp_node_inspect(bench.node, &inspection);
    ck_assert_uint_eq(inspection.puller.enqueued, releases[_i] == RP_RELEASE_CURRENT);
    ck_assert_uint_eq(rp_manifest_file_count(inspection.manifest), 1);
    node_bench_end(&bench);
}

#define PAGE_FILES 2500

static void page_path(char path[32], unsigned row)
{
    (void)snprintf(path, 32, "db/cpu/%05u.parquet", row);
}

/* Pages as the walk of a release sees them when the second thousand goes after the first page. */
static const struct {
    enum rp_release release;
    size_t counts[4]; /* of the pages, until the last */
    size_t page_count;
} walks[] = {
    {RP_RELEASE_PHASE3, {1000, 1000, 500, 0}, 3}, /* a copy: what is gone is walked all the same */
    {RP_RELEASE_ARC, {1000, 0, 0, 0}, 2},         /* an empty page passes for the end */
    {RP_RELEASE_CURRENT, {1000, 500, 0, 0}, 2},
};

/* behaviour.md 10.2 */
TEST(walk_pages_are_the_releases, .end = ROWS(walks))
{
    struct node_bench bench;
    char note_text[160];
    char path[32];
    node_bench_begin(&bench, "secret");
    bench.release = walks[_i].release;
    ck_assert_int_eq(node_bench_bear(&bench, true, note_text), 0);
    for (unsigned row = 0; row < PAGE_FILES; row += 1) {
        page_path(path, row);
        node_bench_register(&bench, row + 1, path);
    }
    struct rp_view cursor = rp_view_make(NULL, 0);
    char last[32] = "";
    for (size_t number = 0; number < walks[_i].page_count; number += 1) {
        struct rp_catchup_event page;
        ck_assert_int_eq(node_walk_page(bench.node, cursor, &page), 0);
        ck_assert_uint_eq(page.entry_count, walks[_i].counts[number]);
        ck_assert_int_eq(page.is_last, number + 1 == walks[_i].page_count);
        for (size_t row = 0; row < page.entry_count; row += 1) {
            struct rp_view name = page.entries[row]->path;
            memcpy(last, name.bytes, name.length_bytes);
            last[name.length_bytes] = '\0';
            rp_file_entry_release(page.entries[row]);
        }
        cursor = rp_view_text(last);
        for (unsigned row = 1000; number == 0 && row < 2000; row += 1) {
            page_path(path, row);
            node_bench_delete(&bench, PAGE_FILES + row, path);
        }
    }
    node_bench_end(&bench);
}

/* behaviour.md 13.4: consensus closes before the listener, and nobody is handed the leadership. */
TEST(old_stop_closes_its_listener_last, .end = 3)
{
    static const struct {
        enum rp_release release;
        const char *order;
    } stops[] = {
        {RP_RELEASE_PHASE2, "consensus listen consensus-closes listener-closes"},
        {RP_RELEASE_ARC, "consensus listen consensus-closes listener-closes"},
        {RP_RELEASE_CURRENT, "listen consensus transfer listener-closes consensus-closes"},
    };
    struct node_bench bench;
    char note_text[160];
    node_bench_begin(&bench, "secret");
    bench.is_leader = true;
    bench.release = stops[_i].release;
    ck_assert_int_eq(node_bench_bear(&bench, true, note_text), 0);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    ck_assert_int_eq(rp_node_stop(bench.node, node_bench_stopped, &bench), 0);
    if (stops[_i].release == RP_RELEASE_CURRENT) {
        await_call(&bench, &bench.transfer);
        node_bench_end_call(&bench.transfer, 0);
    }
    await_call(&bench, &bench.closing);
    node_bench_end_call(&bench.closing, 0);
    node_bench_fire_many(&bench, 20);
    ck_assert_uint_eq(bench.stopped_count, 1);
    ck_assert_str_eq(bench.order, stops[_i].order);
    node_bench_end(&bench);
}
