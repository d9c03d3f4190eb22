/* Tests of a try and its sink over a simulated disk, with a script for a network: staging, resuming,
 * and what a mismatch leaves, as each release has them (behaviour.md 7.3 to 7.6, 8). */
#include "protocol/node/transfer/node_pull_internal.h"

#include <stdio.h>

#include "protocol/node/flush/node_flush.h"
#include "protocol/replication/puller_internal.h"
#include "tests/lib/pull_bench.h"
#include "tests/lib/releases.h"
#include "tests/lib/test.h"

#define FILE_PATH  "db/a.parquet"
#define PART_PATH  "db/a.parquet.part"
#define FILE_BYTES 3000

/* ---- Fixture --------------------------------------------------------------------------------- */

static struct pull_bench bench;

/* One list of outcomes a peer; the last repeats. */
struct script {
    const char *peer;
    const char *outcomes[8];
};

static const char *next_outcome(struct pull_bench *asked, size_t peer_index)
{
    const struct script *row = (const struct script *)asked->script + peer_index;
    size_t at = 0;
    while (at < asked->peer_calls[peer_index] && at + 1 < 8 && row->outcomes[at + 1] != NULL) {
        at += 1;
    }
    return row->outcomes[at];
}

static void begin(enum rp_release release, uint32_t attempt_max, const struct script *script,
                  size_t peer_count)
{
    pull_bench_begin(&bench, release, 0, attempt_max);
    bench.peer_count = peer_count;
    for (size_t row = 0; row < peer_count; row += 1) {
        bench.peers[row] = script[row].peer;
    }
    bench.outcome = next_outcome;
    bench.script = (void *)(uintptr_t)script;
    pull_bench_add(&bench, FILE_PATH, FILE_BYTES);
}

static void play(rp_time_ns limit_ns)
{
    pull_bench_start(&bench);
    pull_bench_offer(&bench, FILE_PATH);
    pull_bench_run(&bench, limit_ns);
}

static void check_call(size_t row, const char *peer, uint64_t offset_bytes)
{
    ck_assert_uint_lt(row, bench.call_count);
    ck_assert_str_eq(bench.calls[row].peer, peer);
    ck_assert_msg(bench.calls[row].offset_bytes == offset_bytes, "call %zu at %llu", row,
                  (unsigned long long)bench.calls[row].offset_bytes);
    if (offset_bytes > 0) {
        char hex[RP_SHA256_HEX + 1] = {0};
        sim_body_sha256(bench.bodies, bench.right_key, offset_bytes, hex);
        ck_assert_str_eq(bench.calls[row].prefix_sha256, hex);
    }
}

static void check_file(int64_t size_bytes)
{
    bool is_right = false;
    ck_assert_int_eq(pull_bench_size(&bench, FILE_PATH, &is_right), size_bytes);
    ck_assert(size_bytes < 0 || is_right);
}

static void check_nothing_staged(void)
{
    ck_assert_uint_eq(sim_store_staged_count(bench.store), 0);
    ck_assert_uint_eq(sim_store_plain_count(bench.store), 0);
}

/* ---- Every release --------------------------------------------------------------------------- */

/* One announcement leads to one fetch and a stored file (TestPullerHappyPath). */
TEST(announced_file_is_fetched_once, .end = test_release_count())
{
    static const struct script script[] = {{"A", {"ok"}}};
    begin(test_release_at(_i), 3, script, 1);
    play(RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 1);
    ck_assert_uint_eq(pull_bench_counters(&bench)->pulled, 1);
    check_file(FILE_BYTES);
    check_nothing_staged();
    ck_assert_uint_eq(sim_store_count(bench.store), 1);
    pull_bench_end(&bench);
}

/* A file that is here is not fetched (TestPullerSkipsAlreadyLocalFile). */
TEST(present_file_is_not_fetched, .end = test_release_count())
{
    static const struct script script[] = {{"A", {"ok"}}};
    begin(test_release_at(_i), 3, script, 1);
    pull_bench_put(&bench, FILE_PATH, FILE_BYTES);
    play(RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 0);
    ck_assert_uint_eq(pull_bench_counters(&bench)->skipped_local, 1);
    pull_bench_end(&bench);
}

/* Exactly the configured attempts, then a failure (TestPullerRetriesAndGivesUp). */
TEST(attempts_are_used_up_exactly, .end = test_release_count())
{
    static const struct script script[] = {{"A", {"plain"}}};
    begin(test_release_at(_i), 2, script, 1);
    play(30 * RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 2);
    ck_assert_uint_eq(pull_bench_counters(&bench)->failed, 1);
    check_file(-1);
    pull_bench_end(&bench);
}

/* Nobody to ask: no fetch, and the outcome of the release (TestPullerPeerLookupFailure). */
TEST(no_peers_ends_as_the_release_says, .end = test_release_count())
{
    const bool is_failure = test_release_at(_i) >= RP_RELEASE_ARC_27_01;
    begin(test_release_at(_i), 3, NULL, 0);
    play(30 * RP_NS_PER_S);
    const struct rp_pull_counters *counters = pull_bench_counters(&bench);
    ck_assert_uint_eq(counters->peer_lookup_failure, 3);
    ck_assert_uint_eq(counters->failed, is_failure ? 1 : 0);
    ck_assert_uint_eq(counters->pulled, 0);
    ck_assert_uint_eq(node_puller(bench.node)->busy_count, 0);
    pull_bench_end(&bench);
}

/* Starting and stopping twice is harmless; no work after a stop (TestPullerStartStopIdempotent). */
TEST(second_start_and_stop_change_nothing, .end = test_release_count())
{
    static const struct script script[] = {{"A", {"ok"}}};
    begin(test_release_at(_i), 3, script, 1);
    pull_bench_start(&bench);
    play(RP_NS_PER_S);
    node_pull_stop(bench.node);
    node_pull_stop(bench.node);
    pull_bench_start(&bench);
    pull_bench_offer(&bench, FILE_PATH);
    pull_bench_run(&bench, RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 1);
    ck_assert(node_pull_is_idle(bench.node));
    pull_bench_end(&bench);
}

/* ---- A mismatch, on the disk ------------------------------------------------------------------ */

/* A wrong hash in the header: counted, the retry succeeds, and an older file under the name is gone
 * before any byte came, where the release removes it (TestPullerChecksumMismatchDeletesAndCounts, real store). */
TEST(header_mismatch_counts_and_deletes_the_final_name, .end = test_release_count())
{
    static const struct script script[] = {{"A", {"checksum_mismatch", "ok"}}};
    bool is_kept =
        rp_release_traits(test_release_at(_i))->mismatch_removes == RP_MISMATCH_REMOVES_STAGING;
    bool is_any_size_present = _i == RP_RELEASE_PHASE2 || _i == RP_RELEASE_PHASE3;
    begin(test_release_at(_i), 3, script, 1);
    pull_bench_start(&bench);
    pull_bench_offer(&bench, FILE_PATH);
    while (bench.call_count == 0) {
        ck_assert(sim_event_queue_step(bench.queue));
    }
    pull_bench_put(&bench, FILE_PATH, 10); /* an older, shorter version */
    pull_bench_run(&bench, 100 * RP_NS_PER_MS);
    ck_assert_uint_eq(pull_bench_counters(&bench)->checksum_mismatch, 1);
    ck_assert_int_eq(pull_bench_size(&bench, FILE_PATH, NULL), is_kept ? 10 : -1);
    pull_bench_run(&bench, 30 * RP_NS_PER_S);
    ck_assert_uint_eq(pull_bench_counters(&bench)->pulled, 1);
    ck_assert(is_any_size_present || bench.call_count == 2);
    check_file(FILE_BYTES);
    pull_bench_end(&bench);
}

/* A whole wrong body: who removes what it staged pulls again; `arc` keeps it under its part name,
 * where it satisfies the next look (behaviour.md 8). */
TEST(body_mismatch_leaves_what_the_release_leaves, .end = test_release_count())
{
    static const struct script script[] = {{"A", {"body_then_checksum", "ok"}}};
    bool is_arc = _i == RP_RELEASE_ARC;
    begin(test_release_at(_i), 3, script, 1);
    play(30 * RP_NS_PER_S);
    const struct rp_pull_counters *counters = pull_bench_counters(&bench);
    ck_assert_uint_eq(counters->checksum_mismatch, 1);
    ck_assert_uint_eq(counters->pulled, is_arc ? 0 : 1);
    ck_assert_uint_eq(counters->skipped_local, is_arc ? 1 : 0);
    ck_assert_int_eq(pull_bench_size(&bench, PART_PATH, NULL), is_arc ? FILE_BYTES : -1);
    check_file(is_arc ? -1 : FILE_BYTES);
    ck_assert_uint_eq(sim_store_staged_count(bench.store), 0);
    ck_assert_uint_eq(sim_store_count(bench.store), 1);
    pull_bench_end(&bench);
}

/* ---- arc: part files --------------------------------------------------------------------------- */

/* The second attempt asks from the partial's size, with its hash (TestPuller_ResumeOnRetry). */
TEST(arc_second_attempt_goes_on_at_any_peer)
{
    static const struct script script[] = {{"A", {"cut:1000", "plain"}}, {"B", {"cut:700", "ok"}}};
    begin(RP_RELEASE_ARC, 3, script, 2);
    play(30 * RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 4);
    check_call(0, "A", 0);
    check_call(1, "B", 0); /* the first attempt always begins at 0 */
    check_call(2, "A", 700);
    check_call(3, "B", 700);
    check_file(FILE_BYTES);
    check_nothing_staged();
    ck_assert_uint_eq(pull_bench_counters(&bench)->pulled, 1);
    ck_assert_uint_eq(pull_bench_counters(&bench)->resumed, 1);
    pull_bench_end(&bench);
}

/* The comments of the reference say: partial removed, then a full fetch. On its own disk only the
 * final name goes, so the next peer is asked from the same offset again
 * (TestPuller_BadOffsetDeletesPartialAndRetries, real store). */
TEST(arc_bad_offset_leaves_the_partial)
{
    static const struct script script[] = {{"A", {"cut:1000", "bad_offset"}},
                                           {"B", {"plain", "bad_offset", "ok"}}};
    begin(RP_RELEASE_ARC, 3, script, 2);
    pull_bench_put(&bench, FILE_PATH, -50);
    play(30 * RP_NS_PER_S);
    check_call(0, "A", 0);
    check_call(1, "B", 0); /* its open emptied the part file of 1000 bytes */
    ck_assert_uint_ge(bench.call_count, 4);
    ck_assert_uint_eq(bench.calls[2].offset_bytes, 50); /* the short file under the final name */
    check_call(3, "B", 0);                              /* which A's refusal removed */
    ck_assert_uint_eq(pull_bench_counters(&bench)->bad_offset_server, 3);
    pull_bench_end(&bench);
}

/* A store that cannot append: counted at each further attempt; the fetch is not even begun, and as
 * nothing removes the partial, none begins at 0 (TestPuller_NonAppendingBackendFallback). */
TEST(arc_store_without_append_is_counted)
{
    static const struct script script[] = {{"A", {"cut:1000", "ok"}}};
    begin(RP_RELEASE_ARC, 3, script, 1);
    struct fault_disk_spec faults = {.has_no_append = true};
    sim_store_set_faults(bench.store, &faults);
    play(30 * RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 1);
    ck_assert_uint_eq(pull_bench_counters(&bench)->bad_offset_backend, 2);
    ck_assert_uint_eq(pull_bench_counters(&bench)->failed, 1);
    ck_assert_int_eq(pull_bench_size(&bench, PART_PATH, NULL), 1000);
    pull_bench_end(&bench);
}

/* A fetch that fails at once leaves an empty part file, and destroys an earlier partial. */
TEST(arc_part_file_is_emptied_before_the_first_byte)
{
    static const struct script script[] = {{"A", {"plain"}}};
    begin(RP_RELEASE_ARC, 1, script, 1);
    pull_bench_put(&bench, PART_PATH, 1000);
    play(RP_NS_PER_S);
    ck_assert_int_eq(pull_bench_size(&bench, PART_PATH, NULL), 0);
    ck_assert_uint_eq(pull_bench_counters(&bench)->failed, 1);
    pull_bench_end(&bench);
}

/* The part file outlives the life that left it, and counts as present when it is long enough. */
TEST(arc_part_file_is_kept_over_lives)
{
    static const struct script script[] = {{"A", {"cut:1000"}}};
    begin(RP_RELEASE_ARC, 1, script, 1);
    play(RP_NS_PER_S);
    ck_assert_uint_eq(sim_store_plain_count(bench.store), 1);
    sim_store_detach(bench.store);
    ck_assert_int_eq(pull_bench_size(&bench, PART_PATH, NULL), 1000);
    bench.ports.store = *sim_store_attach(bench.store, NULL, &bench.ports.clock);
    ck_assert_uint_eq(sim_store_used_bytes(bench.store), 1000);
    pull_bench_end(&bench);
}

/* ---- arc-26.09: part files again ------------------------------------------------------------------ */

/* What lies under the final name is an older version, and no beginning of this one. */
TEST(older_version_is_not_resumed)
{
    static const struct script script[] = {{"A", {"plain", "ok"}}};
    begin(RP_RELEASE_ARC_26_09, 3, script, 1);
    pull_bench_put(&bench, FILE_PATH, -50);
    play(30 * RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 2);
    check_call(1, "A", 0);
    check_file(FILE_BYTES);
    pull_bench_end(&bench);
}

/* Without a file under the name the part file is gone on with, from the second attempt on. */
TEST(part_file_is_resumed)
{
    static const struct script script[] = {{"A", {"cut:1000", "ok"}}};
    begin(RP_RELEASE_ARC_26_09, 3, script, 1);
    play(30 * RP_NS_PER_S);
    check_call(1, "A", 1000);
    check_file(FILE_BYTES);
    pull_bench_end(&bench);
}

/* A whole part file is not the file, which nobody would find. */
TEST(part_file_is_not_the_file)
{
    static const struct script script[] = {{"A", {"ok"}}};
    begin(RP_RELEASE_ARC_26_09, 3, script, 1);
    pull_bench_put(&bench, PART_PATH, FILE_BYTES);
    play(RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 1);
    check_file(FILE_BYTES);
    pull_bench_end(&bench);
}

/* The first answer comes after the deletion: a whole file, or none. */
static const char *deleted_meanwhile(struct pull_bench *asked, size_t peer_index)
{
    (void)peer_index;
    pull_bench_delete(asked, FILE_PATH);
    return asked->script;
}

TEST(deleted_file_is_not_kept, .end = 2)
{
    static const char *const OUTCOMES[] = {"ok", "plain"};
    pull_bench_begin(&bench, RP_RELEASE_ARC_26_09, 0, 3);
    bench.peer_count = 1;
    bench.peers[0] = "A";
    bench.outcome = deleted_meanwhile;
    bench.script = (void *)(uintptr_t)OUTCOMES[_i];
    pull_bench_add(&bench, FILE_PATH, FILE_BYTES);
    play(30 * RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 1);
    ck_assert_uint_eq(pull_bench_counters(&bench)->obsolete, 1);
    ck_assert_uint_eq(pull_bench_counters(&bench)->failed, 0);
    check_file(-1);
    pull_bench_end(&bench);
}

/* No store accepts the name: nobody is asked, and the pull has failed. */
TEST(unusable_name_is_given_up_at_once)
{
    static const char path[] = "db/a\\b.parquet";
    static const struct script script[] = {{"A", {"ok"}}};
    begin(RP_RELEASE_ARC_26_09, 3, script, 1);
    pull_bench_add(&bench, path, FILE_BYTES);
    pull_bench_start(&bench);
    pull_bench_offer(&bench, path);
    pull_bench_run(&bench, 30 * RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 0);
    ck_assert_uint_eq(pull_bench_counters(&bench)->failed, 1);
    pull_bench_end(&bench);
}

/* ---- phase2, phase3: temporary files ------------------------------------------------------------ */

/* While the body is on its way a hidden file grows in the same folder; an error removes it. */
TEST(temporary_file_goes_with_the_error, .end = 2)
{
    static const struct script script[] = {{"A", {"cut:1000"}}};
    static const enum rp_release releases[] = {RP_RELEASE_PHASE2, RP_RELEASE_PHASE3};
    begin(releases[_i], 1, script, 1);
    pull_bench_start(&bench);
    pull_bench_offer(&bench, FILE_PATH);
    bool is_seen = false;
    while (sim_event_queue_step(bench.queue)) {
        struct rp_view name;
        if (sim_store_names(bench.store, rp_view_text(NULL), &name, 1) == 1) {
            is_seen = true;
            ck_assert(name.length_bytes > 8 && memcmp(name.bytes, "db/.arc-", 8) == 0);
        }
    }
    ck_assert(is_seen);
    ck_assert_uint_eq(sim_store_count(bench.store), 0);
    ck_assert_uint_eq(sim_store_used_bytes(bench.store), 0);
    pull_bench_end(&bench);
}

/* ---- current: going on at the same peer ---------------------------------------------------------- */

static const struct script CUT_THEN_OK[] = {{"A", {"cut:1000", "ok"}}};
static const struct script OTHERS_HAVE_NOTHING[] = {
    {"A", {"cut:1000", "ok"}}, {"B", {"file_not_on_peer"}}, {"C", {"plain"}}};
static const struct script OTHER_SENDS_TOO[] = {{"A", {"cut:1000", "ok"}}, {"B", {"cut:500"}}};
static const struct script REFUSED[] = {{"A", {"cut:1000", "bad_offset", "ok"}}};
static const struct script WRONG_TAIL[] = {{"A", {"cut:1000", "body_then_checksum", "ok"}}};
static const struct script SILENT[] = {{"A", {"cut:1000", "plain", "cut:500", "ok"}}};

static const struct script SLOW_AND_FRESH[] = {{"A", {"slow:1000", "ok"}}, {"B", {"ok"}}};
static const struct script PAUSED[] = {{"A", {"slow:1000", "plain", "ok"}}, {"B", {"ok"}}};
static const struct script TRICKLE[] = {{"A", {"slow:10"}}, {"B", {"ok"}}};
static const struct script ALL_SLOW[] = {{"A", {"slow:300"}},
                                         {"B", {"slow:250", "slow:1200", "ok"}}};
static const struct script SLOW_AND_TRICKLE[] = {{"A", {"slow:300", "slow:300", "ok"}},
                                                 {"B", {"slow:10"}}};
static const struct script NAMELESS[] = {{"", {"cut:1000", "ok"}}};

static const struct {
    const char *name;
    const struct script *script;
    size_t peer_count;
    struct {
        const char *peer;
        uint64_t offset_bytes;
    } calls[6];
    uint64_t resumed, body_bytes;
} RESUMES[] = {
    {"broken off", CUT_THEN_OK, 1, {{"A", 0}, {"A", 1000}}, 1, FILE_BYTES},
    {"peers without the file do not cost it",
     OTHERS_HAVE_NOTHING,
     3,
     {{"A", 0}, {"B", 0}, {"C", 0}, {"A", 1000}},
     1,
     FILE_BYTES},
    {"another peer's byte replaces it",
     OTHER_SENDS_TOO,
     2,
     {{"A", 0}, {"B", 0}, {"A", 0}},
     0,
     1500 + FILE_BYTES},
    {"an offset that is refused",
     REFUSED,
     1,
     {{"A", 0}, {"A", 1000}, {"A", 0}},
     0,
     1000 + FILE_BYTES},
    {"a tail that does not fit",
     WRONG_TAIL,
     1,
     {{"A", 0}, {"A", 1000}, {"A", 0}},
     1,
     FILE_BYTES + FILE_BYTES},
    {"its time is over and it still comes",
     SLOW_AND_FRESH,
     2,
     {{"A", 0}, {"A", 1000}},
     1,
     FILE_BYTES},
    {"out of reach for a moment", PAUSED, 2, {{"A", 0}, {"A", 1000}, {"A", 1000}}, 1, FILE_BYTES},
    {"who would take for ever is left", TRICKLE, 2, {{"A", 0}, {"B", 0}}, 0, 10 + FILE_BYTES},
    {"two slow peers do not take turns",
     ALL_SLOW,
     2,
     {{"A", 0}, {"B", 0}, {"B", 250}, {"B", 1450}},
     2,
     300 + FILE_BYTES},
    {"the slow one is found again",
     SLOW_AND_TRICKLE,
     2,
     {{"A", 0}, {"B", 0}, {"A", 0}, {"A", 300}},
     1,
     310 + FILE_BYTES},
    {"a peer without a name", NAMELESS, 1, {{"", 0}, {"", 0}}, 0, 1000 + FILE_BYTES},
    {"broken off twice",
     SILENT,
     1,
     {{"A", 0}, {"A", 1000}, {"A", 1000}, {"A", 1500}},
     2,
     FILE_BYTES},
};

/* Where a try at the same peer goes on, and where not; the file is right in the end, and no byte that
 * counts came twice. */
TEST(current_goes_on_at_the_same_peer_only, .end = ROWS(RESUMES))
{
    begin(RP_RELEASE_CURRENT, 6, RESUMES[_i].script, RESUMES[_i].peer_count);
    play(40 * RP_NS_PER_S);
    size_t count = 0;
    for (; count < 6 && RESUMES[_i].calls[count].peer != NULL; count += 1) {
        check_call(count, RESUMES[_i].calls[count].peer, RESUMES[_i].calls[count].offset_bytes);
    }
    const struct rp_pull_counters *counters = pull_bench_counters(&bench);
    ck_assert_msg(bench.call_count == count, "%s: %zu calls", RESUMES[_i].name, bench.call_count);
    ck_assert_uint_eq(counters->pulled, 1);
    ck_assert_uint_eq(counters->resumed, RESUMES[_i].resumed);
    ck_assert_uint_eq(counters->body_bytes, RESUMES[_i].body_bytes);
    check_file(FILE_BYTES);
    check_nothing_staged();
    pull_bench_end(&bench);
}

/* What came of a pull that failed is there for the next one of the same version, in whatever order
 * files come: no byte comes twice. */
TEST(current_goes_on_in_the_next_pull)
{
    static const struct script script[] = {{"A", {"cut:1000", "cut:500", "ok"}}};
    begin(RP_RELEASE_CURRENT, 1, script, 1);
    pull_bench_add(&bench, "db/b.parquet", FILE_BYTES);
    play(RP_NS_PER_S);
    pull_bench_offer(&bench, "db/b.parquet");
    pull_bench_run(&bench, RP_NS_PER_S);
    ck_assert_uint_eq(pull_bench_counters(&bench)->failed, 2);
    ck_assert_uint_eq(sim_store_staged_count(bench.store), 2);
    pull_bench_offer(&bench, FILE_PATH);
    pull_bench_offer(&bench, "db/b.parquet");
    pull_bench_run(&bench, RP_NS_PER_S);
    check_call(2, "A", 1000);
    check_call(3, "A", 500);
    check_file(FILE_BYTES);
    check_nothing_staged();
    ck_assert_uint_eq(pull_bench_counters(&bench)->body_bytes, 2 * FILE_BYTES);
    pull_bench_end(&bench);
}

static void version_replaced(void)
{
    pull_bench_add(&bench, FILE_PATH, FILE_BYTES + 500);
    node_settle(bench.node);
}

static void found_present(void)
{
    pull_bench_put(&bench, FILE_PATH, FILE_BYTES);
    pull_bench_offer(&bench, FILE_PATH);
}

static void stopped(void)
{
    node_pull_stop(bench.node);
}

/* What waits for the next pull goes when there will be none. */
TEST(current_beginning_goes_with_its_use, .end = 3)
{
    static const struct script script[] = {{"A", {"cut:1000", "ok"}}};
    static void (*const ENDS[])(void) = {version_replaced, found_present, stopped};
    begin(RP_RELEASE_CURRENT, 1, script, 1);
    play(RP_NS_PER_S);
    ck_assert_uint_eq(sim_store_staged_count(bench.store), 1);
    ENDS[_i]();
    pull_bench_run(&bench, RP_NS_PER_S);
    check_nothing_staged();
    ck_assert_uint_eq(bench.call_count, 1);
    pull_bench_end(&bench);
}

/* A pull that ran out of time is followed by the next one at once; one that found nobody is not, or a node
 * whose peers are gone would do nothing else. */
TEST(current_hurries_only_while_bytes_come)
{
    static const struct script script[] = {{"A", {"slow:1000", "slow:500"}}};
    begin(RP_RELEASE_CURRENT, 3, script, 1);
    pull_bench_start(&bench);
    pull_bench_offer(&bench, FILE_PATH);
    while (bench.call_count < 4) {
        ck_assert(sim_event_queue_step(bench.queue));
    }
    ck_assert_uint_lt(sim_event_queue_now(bench.queue), 2 * RP_NS_PER_S);
    check_call(3, "A", 2000);
    bench.peer_count = 0;
    pull_bench_run(&bench, 50 * RP_NS_PER_S);
    ck_assert_uint_le(pull_bench_counters(&bench)->failed, 3);
    ck_assert_uint_eq(sim_store_staged_count(bench.store), 1);
    pull_bench_end(&bench);
}

static void fail_pulls(unsigned first, unsigned count)
{
    char path[32];
    for (unsigned number = first; number < first + count; number += 1) {
        (void)snprintf(path, sizeof path, "db/%u.parquet", number);
        pull_bench_add(&bench, path, FILE_BYTES);
        pull_bench_offer(&bench, path);
        pull_bench_run(&bench, RP_NS_PER_S);
    }
}

/* More files than are kept: the first ones stay, the others begin anew, and all of them come. */
TEST(current_keeps_a_bounded_number)
{
    static const struct script script[] = {{"A", {"cut:1000"}}};
    begin(RP_RELEASE_CURRENT, 1, script, 1);
    pull_bench_start(&bench);
    fail_pulls(0, RP_KEPT_COUNT_MAX + 2);
    ck_assert_uint_eq(sim_store_staged_count(bench.store), RP_KEPT_COUNT_MAX);
    pull_bench_end(&bench);
}

/* What a pull left goes while the disk stands still, and the same worker takes up what was kept of another
 * file: with nobody to ask, or a peer that refuses to go on. */
TEST(current_takes_a_beginning_while_another_one_goes, .end = 2)
{
    static const struct script scripts[][1] = {
        {{"A", {"cut:100", "cut:100", "cut:100", "cut:1000", "ok"}}},
        {{"A", {"cut:100", "cut:100", "cut:100", "cut:1000", "bad_offset", "ok"}}},
    };
    begin(RP_RELEASE_CURRENT, 3, scripts[_i], 1);
    pull_bench_add(&bench, "db/b.parquet", FILE_BYTES);
    play(10 * RP_NS_PER_S);
    ck_assert_uint_eq(pull_bench_counters(&bench)->failed, 1);
    pull_bench_offer(&bench, "db/b.parquet");
    pull_bench_run(&bench, 100 * RP_NS_PER_MS);
    ck_assert_uint_eq(sim_store_staged_count(bench.store), 2);
    struct fault_disk_spec faults = {.stuck_ns = 600 * RP_NS_PER_S};
    sim_store_set_faults(bench.store, &faults);
    pull_bench_delete(&bench, "db/b.parquet");
    bench.peer_count = (size_t)_i;
    pull_bench_offer(&bench, FILE_PATH);
    pull_bench_run(&bench, 300 * RP_NS_PER_S);
    bench.peer_count = 1;
    pull_bench_run(&bench, 1200 * RP_NS_PER_S);
    check_call(4, "A", 300);
    check_file(FILE_BYTES);
    check_nothing_staged();
    pull_bench_end(&bench);
}

/* While one worker goes on with a beginning, another one's pull fails: there is no place for that one, and
 * the first comes back to its own. */
TEST(current_taken_beginning_keeps_its_place)
{
    static const struct script script[] = {{"A", {"cut:1000"}}};
    struct node_worker other = {0};
    begin(RP_RELEASE_CURRENT, 1, script, 1);
    pull_bench_start(&bench);
    fail_pulls(0, RP_KEPT_COUNT_MAX);
    ck_assert_int_eq(node_worker_init(&other, bench.node, 1), 0);
    other.entry =
        rp_file_entry_retain(rp_manifest_file(bench.node->manifest, rp_view_text("db/0.parquet")));
    node_partial_take(&other);
    ck_assert_uint_eq(other.progress.kept_bytes, 1000);
    fail_pulls(RP_KEPT_COUNT_MAX, 1);
    ck_assert_uint_eq(sim_store_staged_count(bench.store), RP_KEPT_COUNT_MAX);
    ck_assert(node_partial_put(&other, other.entry));
    node_worker_clear(&other);
    pull_bench_end(&bench);
}

/* A thousand zeroes at a time. */
static bool read_body(void *context, uint64_t offset, size_t max_bytes, struct rp_chunk *chunk_out)
{
    struct rp_block *block = NULL;
    uint8_t *bytes = NULL;
    (void)context;
    (void)offset;
    ck_assert_uint_ge(max_bytes, 1000);
    ck_assert_int_eq(rp_block_new(&bench.memory.alloc, 1000, &block, &bytes), 0);
    memset(bytes, 0, 1000);
    *chunk_out = rp_chunk_of(block);
    return true;
}

static int flush_result;

static void on_flushed(struct rp_flush_request *request, int error)
{
    (void)request;
    flush_result = error;
}

/* What a node writes itself is nowhere else: on a full disk the beginnings of what others have go, and it is
 * tried once more; that there is still no room is the answer then. */
TEST(current_beginnings_make_room_for_a_flush, .end = 2)
{
    static const struct script script[] = {{"A", {"cut:1000"}}};
    struct rp_flush_request request = {.path = rp_view_text("db/own.parquet"),
                                       .size_bytes = _i == 0 ? 3000 : 4000,
                                       .read = read_body,
                                       .done = on_flushed};
    begin(RP_RELEASE_CURRENT, 1, script, 1);
    play(RP_NS_PER_S);
    ck_assert_uint_eq(sim_store_staged_count(bench.store), 1);
    struct fault_disk_spec faults = {.has_free_bytes = true, .free_bytes = 2500};
    sim_store_set_faults(bench.store, &faults);
    flush_result = 1;
    bench.node->is_flush_open = true;
    ck_assert_int_eq(node_flush_check(bench.node, &request), 0);
    node_flush_store(bench.node, &request);
    pull_bench_run(&bench, RP_NS_PER_S);
    ck_assert_int_eq(flush_result, _i == 0 ? 0 : RP_ERR_NO_SPACE);
    check_nothing_staged();
    ck_assert_int_eq(pull_bench_size(&bench, "db/own.parquet", NULL), _i == 0 ? 3000 : -1);
    pull_bench_end(&bench);
}

/* ---- current: looking whether a file is here ------------------------------------------------------ */

/* Each call of the disk takes most of the fetch time-out: the whole look takes several, and the file is
 * found all the same. A call that takes longer is given up, and the file is fetched. */
TEST(current_check_may_take_longer_than_a_fetch, .end = 2)
{
    static const struct script script[] = {{"A", {"ok"}}};
    static const rp_time_ns SLOW_NS[] = {40 * RP_NS_PER_S, 70 * RP_NS_PER_S};
    begin(RP_RELEASE_CURRENT, 1, script, 1);
    pull_bench_put(&bench, FILE_PATH, FILE_BYTES);
    struct fault_disk_spec faults = {.slow_ns = SLOW_NS[_i]};
    sim_store_set_faults(bench.store, &faults);
    play(600 * RP_NS_PER_S);
    ck_assert_uint_eq(pull_bench_counters(&bench)->skipped_local, _i == 0 ? 1 : 0);
    ck_assert((bench.call_count == 0) == (_i == 0));
    pull_bench_end(&bench);
}

/* An object of the right size and with other bytes lies under the name, an older version or a damaged
 * copy: each attempt hashes it, and goes on behind what the one before it brought. */
TEST(current_goes_on_beside_an_object_of_its_size)
{
    static const struct script script[] = {{"A", {"cut:1000", "cut:500", "ok"}}};
    begin(RP_RELEASE_CURRENT, 3, script, 1);
    pull_bench_put(&bench, FILE_PATH, -FILE_BYTES);
    play(30 * RP_NS_PER_S);
    check_call(1, "A", 1000);
    check_call(2, "A", 1500);
    check_file(FILE_BYTES);
    check_nothing_staged();
    pull_bench_end(&bench);
}

static const char *peer_restarts(struct pull_bench *asked, size_t peer_index)
{
    node_pull_watch(asked->node, rp_view_text(asked->peers[peer_index]), false);
    return "ok";
}

/* The peer joins again during the transfer, which ends well: nobody looks after it any more. */
TEST(current_transfer_leaves_no_timer)
{
    pull_bench_begin(&bench, RP_RELEASE_CURRENT, 0, 3);
    bench.peer_count = 1;
    bench.peers[0] = "A";
    bench.outcome = peer_restarts;
    pull_bench_add(&bench, FILE_PATH, FILE_BYTES);
    play(100 * RP_NS_PER_MS);
    check_file(FILE_BYTES);
    ck_assert(!rp_timer_is_armed(&bench.node->pulls->workers[0].watch_timer));
    pull_bench_end(&bench);
}

/* A stop between two attempts, and one in the middle of a body, leave nothing staged. */
TEST(current_stop_leaves_nothing_staged, .end = 2)
{
    static const struct script scripts[][1] = {{{"A", {"cut:1000"}}}, {{"A", {"stop"}}}};
    begin(RP_RELEASE_CURRENT, 3, scripts[_i], 1);
    pull_bench_start(&bench);
    pull_bench_offer(&bench, FILE_PATH);
    pull_bench_run(&bench, 100 * RP_NS_PER_MS);
    node_pull_stop(bench.node);
    pull_bench_run(&bench, RP_NS_PER_S);
    ck_assert_uint_eq(bench.call_count, 1);
    check_nothing_staged();
    ck_assert(node_pull_is_idle(bench.node));
    pull_bench_end(&bench);
}

/* A newer version comes while the older one's prefix is kept: it begins at 0. */
TEST(current_prefix_is_of_one_version)
{
    static const struct script script[] = {{"A", {"cut:1000", "ok"}}};
    begin(RP_RELEASE_CURRENT, 3, script, 1);
    pull_bench_start(&bench);
    pull_bench_offer(&bench, FILE_PATH);
    pull_bench_run(&bench, 100 * RP_NS_PER_MS);
    pull_bench_add(&bench, FILE_PATH, FILE_BYTES + 500);
    pull_bench_offer(&bench, FILE_PATH);
    pull_bench_run(&bench, 30 * RP_NS_PER_S);
    check_call(1, "A", 0);
    check_file(FILE_BYTES + 500);
    check_nothing_staged();
    pull_bench_end(&bench);
}

/* ---- Memory ------------------------------------------------------------------------------------ */

/* Memory that runs out at any of the first calls of a pull costs a try at most; nothing leaks, and
 * only whole files are published. */
TEST(pull_without_memory_publishes_nothing_wrong, .end = test_release_count())
{
    static const struct script script[] = {{"A", {"cut:1000", "ok"}}};
    for (size_t call = 1; call <= 40; call += 1) {
        begin(test_release_at(_i), 3, script, 1);
        pull_bench_start(&bench);
        bench.node_memory.call_count = 0;
        bench.node_memory.fail_at = call;
        pull_bench_offer(&bench, FILE_PATH);
        pull_bench_run(&bench, 30 * RP_NS_PER_S);
        int64_t size = pull_bench_size(&bench, FILE_PATH, NULL);
        ck_assert(size == -1 || size == FILE_BYTES);
        pull_bench_end(&bench);
    }
}
