/* The puller's decisions, driven by a scripted node (behaviour.md 7). */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/replication/puller_internal.h"
#include "tests/lib/fetch_bench.h"
#include "tests/lib/test.h"
#include "tests/lib/outcome_names.h"

#define STEP_MAX 256

/* ---- Fixture: a node that answers from a script ------------------------------------------------ */

struct bench {
    struct test_alloc alloc;
    struct rp_puller *puller;
    rp_time_ns now_ns;
    const char *peers;          /* one letter a peer; "" none */
    uint32_t empty_first_count; /* lookups that find nobody */
    const char *results;        /* one letter a fetch, the last repeats: o n b s c f x */
    size_t result_index;
    bool is_present;
    bool is_silent; /* CHECK and FETCH are not answered */
    struct rp_pull_action waiting[8];
    size_t waiting_count;
    char log[STEP_MAX * 4]; /* what was asked for */
    size_t lookup_count, rescan_count, cancel_count;
    enum rp_pull_outcome outcomes[STEP_MAX];
    size_t end_count;
};

static struct bench bench; /* one test a process */

static void note(const char *before, const char *text, const char *after)
{
    size_t length = strlen(bench.log);
    snprintf(bench.log + length, sizeof bench.log - length, "%s%s%s", before, text, after);
}

static void setup(enum rp_release release, struct rp_puller_settings settings)
{
    memset(&bench, 0, sizeof bench);
    test_alloc_init(&bench.alloc);
    bench.peers = "a";
    bench.results = "o";
    settings.traits = rp_release_traits(release);
    settings.self_id = rp_view_text("self");
    settings.worker_count = settings.worker_count == 0 ? 4 : settings.worker_count;
    settings.queue_max = settings.queue_max == 0 ? 1024 : settings.queue_max;
    settings.attempt_max = settings.attempt_max == 0 ? 3 : settings.attempt_max;
    settings.fetch_timeout_ns = 60 * RP_NS_PER_S;
    settings.rescan_period_ns = 300 * RP_NS_PER_S;
    ck_assert_int_eq(rp_puller_new(&settings, &bench.alloc.alloc, &bench.puller), 0);
}

static void teardown(void)
{
    rp_puller_free(bench.puller);
    ck_assert_uint_eq(bench.alloc.live_count, 0);
}

static enum rp_pull_try next_result(void)
{
    static const struct {
        char letter;
        enum rp_pull_try result;
    } LETTERS[] = {{'o', RP_TRY_OK},
                   {'n', RP_TRY_NOT_ON_PEER},
                   {'b', RP_TRY_BAD_OFFSET},
                   {'s', RP_TRY_BAD_OFFSET_BACKEND},
                   {'c', RP_TRY_CHECKSUM_MISMATCH},
                   {'f', RP_TRY_FAILED},
                   {'u', RP_TRY_UNFINISHED},
                   {'x', RP_TRY_CANCELLED}};
    char letter = bench.results[bench.result_index];
    bench.result_index += bench.results[bench.result_index + 1] != '\0';
    for (size_t i = 0; i < sizeof LETTERS / sizeof LETTERS[0]; i++) {
        if (LETTERS[i].letter == letter) {
            return LETTERS[i].result;
        }
    }
    ck_abort_msg("no such result");
    return RP_TRY_FAILED;
}

static void answer_lookup(uint32_t worker)
{
    struct rp_pull_candidate candidates[16];
    size_t count = 0;
    bench.lookup_count += 1;
    if (bench.lookup_count > bench.empty_first_count) {
        for (const char *peer = bench.peers; *peer != '\0'; peer++) {
            candidates[count++] = (struct rp_pull_candidate){.node_id = rp_view_make(peer, 1),
                                                             .address = rp_view_make(peer, 1)};
        }
    }
    rp_puller_resolved(bench.puller, worker, candidates, count, bench.now_ns);
}

static void act(const struct rp_pull_action *action)
{
    char peer[2] = {0, 0};
    switch (action->kind) {
    case RP_PULL_DO_BEGIN:
    case RP_PULL_DO_PAUSE: break;
    case RP_PULL_DO_CHECK:
        note("", ".", "");
        if (bench.is_silent) {
            bench.waiting[bench.waiting_count++] = *action;
        } else {
            rp_puller_checked(bench.puller, action->worker, bench.is_present, bench.now_ns);
        }
        break;
    case RP_PULL_DO_RESOLVE: answer_lookup(action->worker); break;
    case RP_PULL_DO_FETCH:
        peer[0] = (char)action->candidate.node_id.bytes[0];
        note("", peer,
             action->resume != RP_RESUME_NEVER && action->resume != RP_RESUME_SAME_PEER ? "+" : "");
        if (bench.is_silent) {
            bench.waiting[bench.waiting_count++] = *action;
        } else {
            rp_puller_fetched(bench.puller, action->worker, next_result(), bench.now_ns);
        }
        break;
    case RP_PULL_DO_CANCEL:
        bench.cancel_count += 1;
        note("", "!", "");
        break;
    case RP_PULL_DO_END:
        ck_assert_uint_lt(bench.end_count, STEP_MAX);
        bench.outcomes[bench.end_count++] = action->outcome;
        note("=", pull_outcome_name(action->outcome), " ");
        break;
    case RP_PULL_DO_RESCAN: bench.rescan_count += 1; break;
    }
}

static void drain(void)
{
    struct rp_pull_action action;
    while (rp_puller_next(bench.puller, &action)) {
        act(&action);
    }
}

/* Runs all timers until nothing waits any more, or `limit_ns`. */
static void run_until(rp_time_ns limit_ns)
{
    drain();
    while (rp_puller_deadline(bench.puller) <= limit_ns) {
        bench.now_ns = rp_puller_deadline(bench.puller);
        rp_puller_tick(bench.puller, bench.now_ns);
        drain();
    }
    bench.now_ns = limit_ns;
}

static struct rp_file_entry make_entry(const char *path, const char *hash, uint64_t lsn)
{
    struct rp_file_entry entry = bench_entry(rp_view_text(path), rp_view_text(hash), 10);
    entry.origin_node_id = rp_view_text("a");
    entry.lsn = lsn;
    return entry;
}

static enum rp_announce_result announce(const struct rp_file_entry *entry)
{
    return rp_puller_announce(bench.puller, entry, RP_ANNOUNCE_APPLIED, bench.now_ns);
}

static const struct rp_pull_counters *counters(void)
{
    return rp_puller_counters(bench.puller);
}

#define SECONDS(count) ((rp_time_ns)(count)*RP_NS_PER_S)

/* ---- One entry, every release ------------------------------------------------------------------ */

/* One announced file against scripted peers: the calls in order (. is a check, a letter a fetch from
 * that peer, + one that may resume), the outcome and what was counted. */
static const struct {
    const char *name;
    enum rp_release release;
    const char *peers, *results;
    uint32_t empty_first_count;
    bool is_present;
    const char *log;
    uint64_t pulled, failed, checksum, lookups_failed;
} STORIES[] = {
    {"happy path", RP_RELEASE_CURRENT, "a", "o", 0, false, ".a=pulled ", 1, 0, 0, 0},
    {"present is not fetched", RP_RELEASE_CURRENT, "a", "o", 0, true, ".=present ", 0, 0, 0, 0},
    {"gives up after three", RP_RELEASE_CURRENT, "a", "f", 0, false, ".a.a.a=failed ", 0, 1, 0, 0},
    {"unfinished ends the attempt", RP_RELEASE_CURRENT, "ab", "uuo", 0, false, ".a.a.a=pulled ", 1,
     0, 0, 0},
    {"arc resumes on retry", RP_RELEASE_ARC, "a", "fo", 0, false, ".a.a+=pulled ", 1, 0, 0, 0},
    {"not found moves on", RP_RELEASE_PHASE3, "ab", "no", 0, false, ".ab=pulled ", 1, 0, 0, 0},
    {"transport error moves on", RP_RELEASE_ARC, "ab", "fo", 0, false, ".ab=pulled ", 1, 0, 0, 0},
    {"bad offset moves on", RP_RELEASE_ARC, "ab", "bo", 0, false, ".ab=pulled ", 1, 0, 0, 0},
    {"all peers each attempt", RP_RELEASE_CURRENT, "abc", "f", 0, false, ".abc.abc.abc=failed ", 0,
     1, 0, 0},
    {"mismatch retries the first", RP_RELEASE_ARC, "ab", "cco", 0, false, ".a.a+.a+=pulled ", 1, 0,
     2, 0},
    {"mismatch demotes the peer", RP_RELEASE_CURRENT, "abc", "cco", 0, false, ".a.b.c=pulled ", 1,
     0, 2, 0},
    {"the demoted still comes last", RP_RELEASE_CURRENT, "ab", "cfo", 0, false, ".a.ba=pulled ", 1,
     0, 1, 0},
    {"three may mismatch", RP_RELEASE_ARC_26_09, "abcd", "c", 0, false,
     ".abc.a+b+c+.a+b+c+=failed ", 0, 1, 9, 0},
    {"the third peer is right", RP_RELEASE_ARC_26_09, "abcd", "cco", 0, false, ".abc=pulled ", 1, 0,
     2, 0},
    {"the first attempt may resume", RP_RELEASE_ARC_27_01, "a", "o", 0, false, ".a+=pulled ", 1, 0,
     0, 0},
    {"no peer is a failure", RP_RELEASE_ARC_27_01, "", "o", 0, false, "...=failed ", 0, 1, 0, 3},
    {"cancelled ends at once", RP_RELEASE_PHASE3, "abc", "x", 0, false, ".a=cancelled ", 0, 0, 0,
     0},
    {"phase2 retries a cancelled", RP_RELEASE_PHASE2, "a", "xo", 0, false, ".a.a=pulled ", 1, 0, 0,
     0},
    {"no peers is a failure", RP_RELEASE_CURRENT, "", "o", 0, false, "...=failed ", 0, 1, 0, 3},
    {"no peers counted nowhere", RP_RELEASE_ARC, "", "o", 0, false, "...=no_peers ", 0, 0, 0, 3},
    {"asks again each attempt", RP_RELEASE_CURRENT, "a", "o", 2, false, "...a=pulled ", 1, 0, 0, 2},
};

TEST(one_entry_ends_as_told, .end = ROWS(STORIES))
{
    setup(STORIES[_i].release, (struct rp_puller_settings){.worker_count = 1});
    bench.peers = STORIES[_i].peers;
    bench.results = STORIES[_i].results;
    bench.empty_first_count = STORIES[_i].empty_first_count;
    bench.is_present = STORIES[_i].is_present;
    struct rp_file_entry entry = make_entry("db/a", "hash", 1);
    rp_puller_start(bench.puller, 0);
    ck_assert_int_eq(announce(&entry), RP_ANNOUNCE_QUEUED);
    run_until(SECONDS(30));
    ck_assert_msg(strcmp(bench.log, STORIES[_i].log) == 0, "row %d, %s: %s", _i, STORIES[_i].name,
                  bench.log);
    ck_assert_uint_eq(counters()->pulled, STORIES[_i].pulled);
    ck_assert_uint_eq(counters()->failed, STORIES[_i].failed);
    ck_assert_uint_eq(counters()->checksum_mismatch, STORIES[_i].checksum);
    ck_assert_uint_eq(counters()->peer_lookup_failure, STORIES[_i].lookups_failed);
    ck_assert_uint_eq(counters()->inflight_count, 0);
    ck_assert_uint_eq(bench.end_count, 1);
    teardown();
}

/* Backoffs are first, twice first, ..., at most 30 s, for every attempt (behaviour.md 7.3). */
TEST(backoff_doubles_up_to_its_cap)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 80});
    bench.results = "f";
    struct rp_file_entry entry = make_entry("db/a", "hash", 1);
    rp_puller_start(bench.puller, 0);
    announce(&entry);
    rp_time_ns wanted_ns = 500 * RP_NS_PER_MS;
    for (int k = 1; k < 80; k++) {
        drain();
        ck_assert_uint_eq(rp_puller_deadline(bench.puller) - bench.now_ns, wanted_ns);
        bench.now_ns += wanted_ns;
        rp_puller_tick(bench.puller, bench.now_ns);
        wanted_ns = wanted_ns * 2 < SECONDS(30) ? wanted_ns * 2 : SECONDS(30);
    }
    drain();
    ck_assert_uint_eq(counters()->failed, 1);
    teardown();
}

/* ---- Announcements ----------------------------------------------------------------------------- */

/* TestPullerSkipsSelfOrigin; later releases look whether their own files are still there. */
static const struct {
    enum rp_release release;
    enum rp_announce_source source;
    bool is_skipped;
} OWN_FILES[] = {
    {RP_RELEASE_ARC, RP_ANNOUNCE_APPLIED, true},
    {RP_RELEASE_ARC, RP_ANNOUNCE_WALK, true},
    {RP_RELEASE_ARC_26_09, RP_ANNOUNCE_APPLIED, true},
    {RP_RELEASE_ARC_26_09, RP_ANNOUNCE_WALK, false},
    {RP_RELEASE_ARC_26_09, RP_ANNOUNCE_RESCAN, false},
    {RP_RELEASE_CURRENT, RP_ANNOUNCE_APPLIED, false},
};

TEST(own_files_are_skipped_or_looked_for, .end = ROWS(OWN_FILES))
{
    bool is_skipped = OWN_FILES[_i].is_skipped;
    setup(OWN_FILES[_i].release, (struct rp_puller_settings){0});
    struct rp_file_entry entry = make_entry("db/a", "hash", 1);
    entry.origin_node_id = rp_view_text("self");
    ck_assert_int_eq(rp_puller_announce(bench.puller, &entry, OWN_FILES[_i].source, 0),
                     is_skipped ? RP_ANNOUNCE_SELF : RP_ANNOUNCE_QUEUED);
    ck_assert_uint_eq(counters()->skipped_self, is_skipped);
    teardown();
}

/* TestPullerQueueDropUnderOverload: a full queue refuses, counts, and never blocks. */
TEST(full_queue_drops_and_counts)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.queue_max = 2});
    struct rp_file_entry entries[] = {make_entry("db/a", "h", 1), make_entry("db/b", "h", 2),
                                      make_entry("db/c", "h", 3)};
    ck_assert_int_eq(announce(&entries[0]), RP_ANNOUNCE_QUEUED);
    ck_assert_int_eq(announce(&entries[1]), RP_ANNOUNCE_QUEUED);
    ck_assert_int_eq(announce(&entries[2]), RP_ANNOUNCE_DROPPED);
    ck_assert_uint_eq(counters()->dropped, 1);
    ck_assert_uint_eq(counters()->queue_depth, 2);
    ck_assert(!rp_puller_is_in_flight(bench.puller, entries[2].path));
    teardown();
}

/* TestPullerEnqueueDedup; phase2 has none. */
TEST(same_path_twice_is_one_job_but_in_phase2, .end = 2)
{
    enum rp_release release = _i == 0 ? RP_RELEASE_PHASE2 : RP_RELEASE_PHASE3;
    setup(release, (struct rp_puller_settings){0});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    announce(&entry);
    ck_assert_int_eq(announce(&entry), _i == 0 ? RP_ANNOUNCE_QUEUED : RP_ANNOUNCE_DUPLICATE);
    ck_assert_uint_eq(counters()->skipped_dup, (uint64_t)_i);
    rp_puller_start(bench.puller, 0);
    run_until(SECONDS(5));
    ck_assert_uint_eq(bench.end_count, _i == 0 ? 2 : 1);
    teardown();
}

/* A batch registers a path twice, so both versions have its index. */
TEST(later_version_of_one_batch_replaces_the_first)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry first = make_entry("db/a", "h1", 7), last = make_entry("db/a", "h2", 7);
    announce(&first);
    ck_assert_int_eq(announce(&last), RP_ANNOUNCE_REPLACED);
    ck_assert_int_eq(announce(&last), RP_ANNOUNCE_DUPLICATE);
    teardown();
}

/* A newer version of a queued path takes its place; of an active one it is pulled right after. */
TEST(newer_version_replaces_an_older_one, .end = 2)
{
    bool is_active = _i == 1;
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry old = make_entry("db/a", "h1", 1), fresh = make_entry("db/a", "h2", 2);
    struct rp_file_entry stale = make_entry("db/a", "h0", 1);
    bench.is_silent = is_active;
    if (is_active) {
        rp_puller_start(bench.puller, 0);
    }
    announce(&old);
    drain();
    ck_assert_int_eq(announce(&fresh), RP_ANNOUNCE_REPLACED);
    ck_assert_int_eq(announce(&stale), RP_ANNOUNCE_DUPLICATE);
    drain();
    ck_assert_uint_eq(bench.cancel_count, is_active);
    bench.is_silent = false;
    if (is_active) {
        rp_puller_checked(bench.puller, 0, false, 0);
    } else {
        rp_puller_start(bench.puller, 0);
    }
    run_until(SECONDS(5));
    ck_assert_str_eq(bench.log, is_active ? ".!=obsolete .a=pulled " : "=obsolete .a=pulled ");
    ck_assert_uint_eq(counters()->inflight_count, 0);
    teardown();
}

/* publish-current: a verified file is not published once the manifest has moved on. */
TEST(publishes_only_what_the_manifest_holds, .end = 2)
{
    setup(_i == 0 ? RP_RELEASE_CURRENT : RP_RELEASE_ARC,
          (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry entry = make_entry("db/a", "h1", 1), other = make_entry("db/a", "h2", 2);
    rp_puller_start(bench.puller, 0);
    bench.is_silent = true;
    announce(&entry);
    drain();
    rp_puller_checked(bench.puller, 0, false, 0);
    drain();
    ck_assert(rp_puller_may_publish(bench.puller, 0, &entry));
    ck_assert_int_eq(rp_puller_may_publish(bench.puller, 0, &other), _i == 1);
    ck_assert_int_eq(rp_puller_may_publish(bench.puller, 0, NULL), _i == 1);
    rp_puller_fetched(bench.puller, 0, RP_TRY_OBSOLETE, 0);
    drain();
    ck_assert_int_eq(bench.outcomes[0], RP_PULL_OBSOLETE);
    teardown();
}

/* A delete ends the job of its path, queued or active, and nothing may be published any more. */
TEST(deleted_path_ends_obsolete)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry active = make_entry("db/a", "h", 1), queued = make_entry("db/b", "h", 2);
    rp_puller_start(bench.puller, 0);
    bench.is_silent = true;
    announce(&active);
    announce(&queued);
    drain();
    rp_puller_checked(bench.puller, 0, false, 0);
    drain();
    rp_puller_deleted(bench.puller, queued.path, 0);
    rp_puller_deleted(bench.puller, active.path, 0);
    drain();
    ck_assert(!rp_puller_may_publish(bench.puller, 0, &active));
    rp_puller_fetched(bench.puller, 0, RP_TRY_CANCELLED, 0);
    drain();
    ck_assert_str_eq(bench.log, ".a=obsolete !=obsolete ");
    ck_assert(rp_puller_is_idle(bench.puller));
    teardown();
}

/* ---- Time, stop, rescans ----------------------------------------------------------------------- */

/* Every wait is bounded: a node that never answers is asked to give up at the fetch timeout, and the
 * try counts as failed, not as cancelled. */
TEST(silent_try_is_given_up_at_the_fetch_timeout)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 1});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    rp_puller_start(bench.puller, 0);
    announce(&entry);
    bench.is_silent = true;
    drain();
    rp_puller_checked(bench.puller, 0, false, 0);
    drain();
    ck_assert_uint_eq(rp_puller_deadline(bench.puller), SECONDS(60));
    rp_puller_tick(bench.puller, SECONDS(60));
    drain();
    ck_assert_uint_eq(bench.cancel_count, 1);
    rp_puller_fetched(bench.puller, 0, RP_TRY_CANCELLED, SECONDS(60));
    drain();
    ck_assert_uint_eq(counters()->failed, 1);
    teardown();
}

/* Stop: queued and waiting jobs end at once, an active one with its answer; then nothing begins.
 * TestPullerStartStopIdempotent */
TEST(stop_ends_every_job_cancelled)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 2});
    struct rp_file_entry entries[] = {make_entry("db/a", "h", 1), make_entry("db/b", "h", 2),
                                      make_entry("db/c", "h", 3), make_entry("db/d", "h", 4)};
    rp_puller_start(bench.puller, 0);
    rp_puller_start(bench.puller, 0);
    bench.results = "f";
    announce(&entries[0]);
    drain(); /* now in backoff */
    bench.is_silent = true;
    announce(&entries[1]);
    announce(&entries[2]);
    announce(&entries[3]);
    drain();
    rp_puller_stop(bench.puller, 1);
    rp_puller_stop(bench.puller, 1);
    drain();
    ck_assert_uint_eq(bench.end_count, 2);
    ck_assert(!rp_puller_is_idle(bench.puller));
    rp_puller_checked(bench.puller, 0, false, 1);
    rp_puller_checked(bench.puller, 1, false, 1);
    drain();
    ck_assert_uint_eq(counters()->cancelled, 4);
    ck_assert(rp_puller_is_idle(bench.puller));
    ck_assert_uint_eq(rp_puller_deadline(bench.puller), RP_TIME_NEVER);
    ck_assert_int_eq(announce(&entries[0]), RP_ANNOUNCE_STOPPED);
    teardown();
}

/* behaviour.md 10.4: after a failure the manifest is looked through 60 s later, then after twice as long up
 * to 4 minutes, until nothing is missing; an arriving peer brings it forward. */
TEST(rescans_while_anything_is_missing)
{
    static const uint64_t AT_S[] = {60, 180, 420, 660, 900, 1140};
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 1});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    rp_puller_start(bench.puller, 0);
    rp_puller_hasten_rescan(bench.puller, 0);
    drain();
    ck_assert_uint_eq(bench.rescan_count, 0);
    bench.results = "f";
    announce(&entry);
    drain();
    for (size_t i = 0; i < 6; i++) {
        ck_assert_uint_eq(rp_puller_deadline(bench.puller), SECONDS(AT_S[i]));
        bench.now_ns = SECONDS(AT_S[i]);
        rp_puller_tick(bench.puller, bench.now_ns);
        drain();
        ck_assert_uint_eq(bench.rescan_count, i + 1);
        rp_puller_rescanned(bench.puller, 1, bench.now_ns);
    }
    bench.now_ns += SECONDS(5);
    rp_puller_hasten_rescan(bench.puller, bench.now_ns);
    drain();
    ck_assert_uint_eq(bench.rescan_count, 7);
    rp_puller_rescanned(bench.puller, 0, bench.now_ns);
    ck_assert_uint_eq(rp_puller_deadline(bench.puller), RP_TIME_NEVER);
    ck_assert(!rp_puller_is_missing_any(bench.puller));
    teardown();
}

/* behaviour.md 10.4: the name of a peer that has just started may not resolve yet. */
TEST(rescans_soon_after_a_peer_has_started)
{
    static const uint64_t AT_S[] = {12, 16, 24, 40, 72, 136, 264, 504};
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 1});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    rp_puller_start(bench.puller, 0);
    rp_puller_peer_started(bench.puller, 0);
    bench.results = "f";
    announce(&entry);
    drain();
    ck_assert_uint_eq(rp_puller_deadline(bench.puller), SECONDS(60));
    bench.now_ns = SECONDS(10);
    rp_puller_peer_started(bench.puller, bench.now_ns);
    rp_puller_hasten_rescan(bench.puller, bench.now_ns);
    for (size_t i = 0; i < sizeof AT_S / sizeof *AT_S; i++) {
        drain();
        rp_puller_rescanned(bench.puller, 1, bench.now_ns);
        ck_assert_uint_eq(rp_puller_deadline(bench.puller), SECONDS(AT_S[i]));
        bench.now_ns = SECONDS(AT_S[i]);
        rp_puller_tick(bench.puller, bench.now_ns);
    }
    teardown();
}

/* behaviour.md 10.4: `arc-26.09` looks through the manifest a period after the walk at the start has ended, and
 * after each time, whatever is missing, and whoever arrives. */
TEST(rescans_at_an_interval)
{
    setup(RP_RELEASE_ARC_26_09, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 1});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    rp_puller_start(bench.puller, 0);
    bench.results = "f";
    announce(&entry);
    run_until(SECONDS(400));
    ck_assert_uint_eq(bench.rescan_count, 0); /* the walk is not over */
    rp_puller_walked(bench.puller, bench.now_ns);
    run_until(SECONDS(699));
    rp_puller_hasten_rescan(bench.puller, bench.now_ns);
    drain();
    ck_assert_uint_eq(bench.rescan_count, 0);
    run_until(SECONDS(710));
    ck_assert_uint_eq(bench.rescan_count, 1);
    ck_assert(rp_puller_is_missing_any(bench.puller));
    rp_puller_rescanned(bench.puller, 1, bench.now_ns);
    ck_assert(!rp_puller_is_missing_any(bench.puller));
    ck_assert_uint_eq(rp_puller_deadline(bench.puller), SECONDS(1010));
    rp_puller_stop(bench.puller, bench.now_ns);
    ck_assert_uint_eq(rp_puller_deadline(bench.puller), RP_TIME_NEVER);
    teardown();
}

/* All peers sent wrong bytes, so the copy that is here is doubted once, even if its size fits by now. */
TEST(old_copy_is_doubted_once, .end = 2)
{
    static const char *const PEERS[] = {"abc", "abcd"}; /* of four the last is never asked */
    setup(RP_RELEASE_ARC_26_09, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 2});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    bench.peers = PEERS[_i];
    bench.results = "c";
    rp_puller_start(bench.puller, 0);
    announce(&entry);
    run_until(SECONDS(30));
    bench.is_present = true;
    bench.log[0] = '\0';
    announce(&entry);
    run_until(SECONDS(60));
    ck_assert_str_eq(bench.log, _i == 0 ? ".abc.=present " : ".=present ");
    teardown();
}

/* In Arc 27.01 the doubt ends with the deletion of the path, but not with a successful pull. */
TEST(doubt_ends_with_a_deletion_only, .end = 2)
{
    setup(RP_RELEASE_ARC_27_01, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 1});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    bench.results = "c";
    rp_puller_start(bench.puller, 0);
    announce(&entry);
    drain();
    bench.results = "o";
    if (_i == 0) {
        rp_puller_deleted(bench.puller, entry.path, 0);
    } else {
        announce(&entry);
        drain();
    }
    bench.is_present = true;
    bench.log[0] = '\0';
    announce(&entry);
    drain();
    ck_assert_str_eq(bench.log, _i == 0 ? ".=present " : ".a+=pulled ");
    teardown();
}

/* More such paths than are remembered: the first ones are forgotten. */
TEST(doubts_are_limited)
{
    char path[16];
    struct rp_file_entry entry;
    setup(RP_RELEASE_ARC_26_09, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 1});
    rp_puller_start(bench.puller, 0);
    bench.results = "c";
    for (int round = 0; round < 2; round += 1) {
        for (int i = 0; i < 1025; i += 1) {
            (void)snprintf(path, sizeof path, "db/%d", i);
            entry = make_entry(path, "h", 1);
            bench.log[0] = '\0';
            bench.end_count = 0;
            announce(&entry);
            drain();
            ck_assert_str_eq(bench.log, bench.is_present && i == 0 ? ".=present " : ".a=failed ");
        }
        bench.is_present = true;
    }
    teardown();
}

/* The demotion outlives a pull that failed: the next one begins with the peers not yet caught. */
TEST(demotion_lasts_until_the_path_is_pulled)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 1});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    bench.peers = "ab";
    bench.results = "co";
    rp_puller_start(bench.puller, 0);
    for (int i = 0; i < 3; i++) {
        announce(&entry);
        drain();
    }
    ck_assert_str_eq(bench.log, ".a=failed .b=pulled .a=pulled ");
    teardown();
}

/* Backlog: as many jobs at work as there are workers (property uses-workers). */
TEST(backlog_keeps_all_workers_busy)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 3});
    static const char *const PATHS[] = {"db/a", "db/b", "db/c", "db/d", "db/e"};
    struct rp_file_entry entries[5];
    bench.is_silent = true;
    rp_puller_start(bench.puller, 0);
    for (int i = 0; i < 5; i++) {
        entries[i] = make_entry(PATHS[i], "h", 1);
        announce(&entries[i]);
    }
    drain();
    ck_assert_uint_eq(bench.puller->busy_count, 3);
    ck_assert_uint_eq(counters()->queue_depth, 2);
    rp_puller_checked(bench.puller, 1, true, 0);
    drain();
    ck_assert_uint_eq(bench.puller->busy_count, 3);
    ck_assert_ptr_eq(bench.puller->workers[1].job->entry, &entries[3]);
    teardown();
}

/* ---- Who waits for whom ------------------------------------------------------------------------ */

/* no-starvation: a file that is rewritten again and again goes behind the others each time. */
TEST(rewritten_file_lets_the_others_pass)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry hot = make_entry("db/hot", "h1", 1), cold = make_entry("db/cold", "h", 2);
    struct rp_file_entry rewritten = make_entry("db/hot", "h2", 3);
    rp_puller_start(bench.puller, 0);
    bench.is_silent = true;
    announce(&hot);
    announce(&cold);
    drain();
    ck_assert_int_eq(announce(&rewritten), RP_ANNOUNCE_REPLACED);
    drain();
    rp_puller_checked(bench.puller, 0, false, 0);
    drain();
    ck_assert_ptr_eq(bench.puller->workers[0].job->entry, &cold);
    ck_assert(rp_puller_is_in_flight(bench.puller, hot.path));
    rp_puller_checked(bench.puller, 0, true, 0);
    drain();
    ck_assert_ptr_eq(bench.puller->workers[0].job->entry, &rewritten);
    teardown();
}

static struct rp_file_entry fail_once[4];

/* Four files failed their first attempt. */
static void setup_failures(enum rp_release release)
{
    static const char *const PATHS[] = {"db/a", "db/b", "db/c", "db/d"};
    setup(release, (struct rp_puller_settings){.worker_count = 4});
    rp_puller_start(bench.puller, 0);
    bench.results = "f";
    for (int i = 0; i < 4; i++) {
        fail_once[i] = make_entry(PATHS[i], "h", 1);
        announce(&fail_once[i]);
    }
    drain();
}

/* Who waits for its next attempt is in flight, but keeps no worker; older releases hold it. */
TEST(backoff_frees_the_worker_in_current, .end = 2)
{
    setup_failures(_i == 0 ? RP_RELEASE_CURRENT : RP_RELEASE_ARC);
    ck_assert_uint_eq(bench.puller->busy_count, _i == 0 ? 0 : 4);
    ck_assert_uint_eq(counters()->inflight_count, 4);
    ck_assert(!rp_puller_is_idle(bench.puller));
    ck_assert_int_eq(announce(&fail_once[0]), RP_ANNOUNCE_DUPLICATE);
    run_until(SECONDS(5));
    ck_assert_uint_eq(counters()->failed, 4);
    ck_assert(rp_puller_is_idle(bench.puller));
    teardown();
}

/* However many files cannot be had, half of the workers are there for the others. */
TEST(retries_have_half_of_the_workers)
{
    setup_failures(RP_RELEASE_CURRENT);
    struct rp_file_entry fresh[] = {make_entry("db/x", "h", 2), make_entry("db/y", "h", 2)};
    bench.is_silent = true;
    run_until(SECONDS(5));
    ck_assert_uint_eq(bench.puller->busy_count, 2);
    announce(&fresh[0]);
    announce(&fresh[1]);
    drain();
    ck_assert_uint_eq(bench.puller->busy_count, 4);
    rp_puller_checked(bench.puller, 2, true, bench.now_ns);
    drain();
    ck_assert_uint_eq(bench.puller->busy_count, 3);
    rp_puller_checked(bench.puller, 0, true,
                      bench.now_ns); /* a retry: the next one has its place */
    drain();
    ck_assert_uint_eq(bench.puller->busy_count, 3);
    teardown();
}

/* A newer version, or the deletion, of a file that waits for its next attempt. */
TEST(paused_file_is_replaced_or_deleted)
{
    setup_failures(RP_RELEASE_CURRENT);
    struct rp_file_entry fresh = make_entry("db/a", "h2", 2);
    bench.results = "o";
    bench.result_index = 0;
    ck_assert_int_eq(announce(&fresh), RP_ANNOUNCE_REPLACED);
    rp_puller_deleted(bench.puller, fail_once[1].path, 0);
    drain();
    ck_assert_uint_eq(counters()->obsolete, 2);
    ck_assert_uint_eq(counters()->pulled, 1);
    run_until(SECONDS(5));
    ck_assert_uint_eq(counters()->pulled, 3);
    ck_assert_uint_eq(counters()->inflight_count, 0);
    teardown();
}

/* A retry takes no place in the queue. Only the retry of another new file displaces it. */
TEST(retries_have_places_of_their_own, .end = 2)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1, .queue_max = 1});
    struct rp_file_entry lost = make_entry("db/a", "h", 1), fresh = make_entry("db/b", "h", 2);
    rp_puller_start(bench.puller, 0);
    bench.results = _i == 0 ? "fo" : "ff";
    announce(&lost);
    drain();
    ck_assert_int_eq(announce(&fresh), RP_ANNOUNCE_QUEUED);
    drain();
    ck_assert_str_eq(bench.log, _i == 0 ? ".a.a=pulled " : ".a.a=dropped ");
    ck_assert(rp_puller_is_in_flight(bench.puller, lost.path) == (_i == 0));
    ck_assert(rp_puller_is_missing_any(bench.puller) == (_i == 1));
    teardown();
}

/* Bytes that the next attempt may go on with are at the worker. */
TEST(begun_file_keeps_its_worker)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    rp_puller_start(bench.puller, 0);
    announce(&entry);
    bench.is_silent = true;
    drain();
    rp_puller_checked(bench.puller, 0, false, 0);
    drain();
    rp_puller_sunk(bench.puller, 0, 0, 5);
    rp_puller_fetched(bench.puller, 0, RP_TRY_FAILED, 0);
    drain();
    ck_assert_uint_eq(bench.puller->busy_count, 1);
    teardown();
}

/* What a full queue refused is looked for as soon as there is room, not a minute later. */
TEST(refused_files_are_looked_for_once_there_is_room)
{
    static const char *const PATHS[] = {"db/a", "db/b", "db/c", "db/d", "db/e", "db/f"};
    struct rp_file_entry entries[6];
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1, .queue_max = 4});
    rp_puller_start(bench.puller, 0);
    bench.is_silent = true;
    for (int i = 0; i < 6; i++) {
        entries[i] = make_entry(PATHS[i], "h", 1);
        ck_assert_int_eq(announce(&entries[i]), i < 5 ? RP_ANNOUNCE_QUEUED : RP_ANNOUNCE_DROPPED);
    }
    drain();
    rp_puller_checked(bench.puller, 0, true, 0);
    drain();
    ck_assert_uint_eq(bench.rescan_count, 0); /* three of four places are taken */
    rp_puller_checked(bench.puller, 0, true, 0);
    drain();
    ck_assert_uint_eq(bench.rescan_count, 1);
    teardown();
}

/* A rescan that pauses may have passed a file before its pull fails: it is not forgotten. */
TEST(failure_behind_the_back_of_a_rescan_is_remembered)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1, .attempt_max = 1});
    struct rp_file_entry first = make_entry("db/a", "h", 1), second = make_entry("db/b", "h", 2);
    rp_puller_start(bench.puller, 0);
    bench.results = "f";
    announce(&first);
    run_until(SECONDS(60));
    ck_assert_uint_eq(bench.rescan_count, 1);
    announce(&second);
    drain();
    rp_puller_rescanned(bench.puller, 0, bench.now_ns);
    ck_assert(rp_puller_is_missing_any(bench.puller));
    run_until(SECONDS(180));
    ck_assert_uint_eq(bench.rescan_count, 2);
    teardown();
}

/* TestPullerConfigValidation */
TEST(missing_self_id_is_refused)
{
    struct rp_puller *puller = NULL;
    test_alloc_init(&bench.alloc);
    struct rp_puller_settings settings = {.traits = rp_release_traits(RP_RELEASE_CURRENT)};
    ck_assert_int_eq(rp_puller_new(&settings, &bench.alloc.alloc, &puller), RP_ERR_INVALID);
}

TEST(older_version_ends_without_memory_for_the_newer)
{
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry old = make_entry("db/a", "h1", 1), fresh = make_entry("db/a", "h2", 2);
    announce(&old);
    bench.alloc.fail_at = bench.alloc.call_count + 1;
    ck_assert_int_eq(announce(&fresh), RP_ANNOUNCE_DROPPED);
    drain();
    ck_assert(!rp_puller_is_in_flight(bench.puller, old.path));
    ck_assert(rp_puller_is_missing_any(bench.puller));
    teardown();
}

/* The only worker checks db/a while db/b and two more versions of db/a are announced. */
TEST(successor_waits_for_the_pull_and_keeps_its_worker)
{
    setup(RP_RELEASE_ARC_27_01, (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry first = make_entry("db/a", "h1", 1), other = make_entry("db/b", "h", 2);
    struct rp_file_entry second = make_entry("db/a", "h2", 3), third = make_entry("db/a", "h3", 3);
    bench.is_silent = true;
    rp_puller_start(bench.puller, 0);
    announce(&first);
    announce(&other);
    drain();
    ck_assert_int_eq(rp_puller_announce_suspect(bench.puller, &second, RP_ANNOUNCE_SCRUB, 0),
                     RP_ANNOUNCE_REPLACED);
    ck_assert_int_eq(announce(&second), RP_ANNOUNCE_DUPLICATE);
    ck_assert_int_eq(announce(&third), RP_ANNOUNCE_REPLACED);
    ck_assert_int_eq(announce(&first), RP_ANNOUNCE_DUPLICATE);
    drain();
    rp_puller_checked(bench.puller, 0, true, 0);
    drain();
    ck_assert_str_eq(bench.log, ".=obsolete =present .");
    ck_assert(rp_view_is(bench.waiting[1].entry->sha256, "h3") && bench.waiting[1].is_suspect);
    teardown();
}

/* The partial file may be of another version, so only a wrong checksum of a whole file counts against the peer. */
TEST(resumed_try_with_a_wrong_checksum_starts_over_at_the_same_peer)
{
    setup(RP_RELEASE_ARC_27_01, (struct rp_puller_settings){.worker_count = 1});
    struct rp_file_entry entry = make_entry("db/a", "h", 1);
    bench.peers = "ab";
    bench.is_silent = true;
    rp_puller_start(bench.puller, 0);
    announce(&entry);
    drain();
    rp_puller_checked(bench.puller, 0, false, 0);
    drain();
    rp_puller_sunk(bench.puller, 0, 4, 6);
    rp_puller_fetched(bench.puller, 0, RP_TRY_CHECKSUM_MISMATCH, 0);
    bench.is_silent = false;
    bench.results = "co";
    drain();
    ck_assert_str_eq(bench.log, ".a+ab+=pulled ");
    ck_assert_uint_eq(counters()->checksum_mismatch, 1);
    teardown();
}

static enum rp_announce_result announce_sized(struct rp_file_entry *entry, const char *path,
                                              int64_t size_bytes)
{
    *entry = make_entry(path, "h", 1);
    entry->size_bytes = size_bytes;
    enum rp_announce_result result = announce(entry);
    drain();
    return result;
}

/* Each file is four times smaller than the one before, so every second one gets a spare worker. */
TEST(much_smaller_files_get_spare_workers, .end = 2)
{
    static const char *const PATHS[] = {"d/9", "d/8", "d/7", "d/6", "d/5",
                                        "d/4", "d/3", "d/2", "d/1", "d/0"};
    struct rp_file_entry entries[10];
    const bool is_current = _i == 0;
    setup(is_current ? RP_RELEASE_CURRENT : RP_RELEASE_ARC,
          (struct rp_puller_settings){.worker_count = 1});
    bench.is_silent = true;
    rp_puller_start(bench.puller, 0);
    for (size_t row = 0; row < 10; row += 1) {
        announce_sized(&entries[row], PATHS[row], INT64_C(16) << (30 - 2 * row));
        ck_assert_uint_eq(bench.waiting_count, is_current ? row / 2 + 1 : 1);
    }
    teardown();
}

/* A full queue keeps a place for each size, whether large or small files have filled it. */
TEST(longest_queue_makes_room, .end = 2)
{
    const int64_t many_bytes = _i == 0 ? 1 << 30 : 100, other_bytes = _i == 0 ? 100 : 1 << 30;
    struct rp_file_entry entries[6];
    setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.queue_max = 3});
    announce_sized(&entries[0], "d/0", many_bytes);
    announce_sized(&entries[1], "d/1", many_bytes);
    announce_sized(&entries[2], "d/2", many_bytes);
    ck_assert_int_eq(announce_sized(&entries[3], "d/3", other_bytes), RP_ANNOUNCE_QUEUED);
    ck_assert_str_eq(bench.log, "=dropped ");
    ck_assert(!rp_puller_is_in_flight(bench.puller, rp_view_text("d/2")));
    ck_assert_int_eq(announce_sized(&entries[4], "d/4", other_bytes), RP_ANNOUNCE_DROPPED);
    ck_assert_int_eq(announce_sized(&entries[5], "d/5", many_bytes), RP_ANNOUNCE_DROPPED);
    ck_assert(rp_puller_is_rescan_due(bench.puller));
    teardown();
}

/* Whichever allocation fails, the entry has one outcome and nothing leaks. */
TEST(every_failing_allocation_is_survived)
{
    for (size_t k = 1; k < 40; k++) {
        setup(RP_RELEASE_CURRENT, (struct rp_puller_settings){.worker_count = 1});
        struct rp_file_entry entry = make_entry("db/a", "h", 1);
        bench.results = "co";
        bench.peers = "ab";
        bench.alloc.call_count = 0;
        bench.alloc.fail_at = k;
        rp_puller_start(bench.puller, 0);
        enum rp_announce_result result = announce(&entry);
        run_until(SECONDS(30));
        ck_assert_uint_eq(bench.end_count, result == RP_ANNOUNCE_QUEUED);
        bench.alloc.fail_at = 0;
        teardown();
    }
}
