/* When queries may be answered (behaviour.md 11). */
#include <stdlib.h>

#include "protocol/replication/readiness.h"
#include "tests/lib/fetch_bench.h"
#include "tests/lib/releases.h"
#include "tests/lib/test.h"

static struct test_alloc alloc;
static struct rp_readiness *readiness;
#define PATH rp_view_text("db/a")

static void setup(enum rp_release release)
{
    test_alloc_init(&alloc);
    ck_assert_int_eq(rp_readiness_new(rp_release_traits(release), &alloc.alloc, &readiness), 0);
    rp_readiness_start(readiness, true);
}

static void teardown(void)
{
    rp_readiness_free(readiness);
    ck_assert_uint_eq(alloc.live_count, 0);
}

static void end(enum rp_pull_outcome outcome)
{
    rp_readiness_pull_ended(readiness, PATH, outcome, false);
}

/* What happens to one tagged path, and whether the node is ready afterwards, per release. */
static const struct {
    const char *name;
    const char *story; /* t tag, b barrier, w walk done, c walk cancelled, and the letters below */
    bool phase2, phase3, arc, arc_26_09, current;
} STORIES[] = {
    {"before the walk", "b", true, false, false, false, false},
    {"walk cancelled", "bc", true, false, false, false, false},
    {"walk done, nothing owed", "bw", true, true, true, true, true},
    {"no barrier yet", "w", true, true, true, true, false},
    {"late barrier", "wb", true, true, true, true, true},
    {"tag in flight", "btw", true, true, false, false, false},
    {"tag pulled (p)", "btwp", true, true, true, true, true},
    {"tag present already (l)", "btwl", true, true, true, true, true},
    {"tag failed (f)", "btwf", true, true, false, false, false},
    {"failure heals by a later pull", "btwfp", true, true, true, true, true},
    {"failure of a deleted path (d)", "btwfd", true, true, false, true, true},
    {"drop (q)", "btqw", true, true, false, false, false},
    {"drop heals by a later pull", "btqwp", true, true, true, true, true},
    {"drop heals when a rescan finds the file here (h)", "btqwh", true, true, false, false, true},
    {"pushed out of the queue (e)", "btwe", true, true, false, false, false},
    {"drop, and the next pull fails", "btqwf", true, true, false, false, false},
    {"drop, the next pull fails, and nobody has it", "btqwfn", true, true, false, false, true},
    {"untagged failure is steady state", "bwf", true, true, true, true, true},
    {"obsolete (o) settles", "btwo", true, true, true, true, true},
    {"replaced by another version (v) is still owed", "btwv", true, true, true, true, false},
    {"replaced, and then pulled", "btwvp", true, true, true, true, true},
    {"cancelled (x) settles the tag", "btwx", true, true, true, true, true},
    {"reactive (r) before the barrier is owed", "wrb", true, true, true, true, false},
    {"reactive after the barrier is not", "bwr", true, true, true, true, true},
    {"current stays ready", "bw.tf", true, true, false, false, true},
    {"lost (g) after the barrier, before the gate opened", "bgw", true, true, true, true, false},
    {"lost, and pulled again", "bgwp", true, true, true, true, true},
    {"lost before readiness was polled (.)", "btwdg", true, true, false, true, false},
    {"lost by a node that is ready", "bw.g", true, true, true, true, true},
    {"failed, and nobody has it (n)", "btwfn", true, true, false, false, true},
    {"nobody has it, and the walk goes on", "btfnw", true, true, false, false, false},
    {"nobody has it, and more was refused", "btqwn", true, true, false, false, false},
    {"without its vote (u)", "uw", true, true, true, true, false},
    {"its vote comes later (m)", "uwm", true, true, true, true, true},
    {"nobody has it, and the vote is to come", "utwfn", true, true, false, false, false},
    {"the node is behind (<)", "<bw", true, true, true, true, false},
    {"the last round ends (>)", "<bw>", true, true, true, true, true},
    {"giving up does not end the rounds", "<btwfn", true, true, false, false, false},
    {"a file stays given up", "<btwfnf>", true, true, false, false, true},
    {"a peer offers (a) a file that was given up", "<btwfna>", true, true, false, false, false},
    {"a file that was given up arrives", "<btwfnp>", true, true, true, true, true},
    {"stop (s)", "bws", false, false, false, false, false},
};

static void give_up(void)
{
    if (rp_readiness_lacks_failed_only(readiness)) {
        rp_readiness_give_up(readiness);
    }
}

static void pass_barrier(void)
{
    rp_readiness_barrier_passed(readiness);
    rp_readiness_vote_settled(readiness);
}

static void tell(char letter)
{
    bool is_ready = false;
    switch (letter) {
    case '.': (void)rp_readiness_poll(readiness, &is_ready); break;
    case 't': rp_readiness_tag(readiness, PATH); break;
    case 'b': pass_barrier(); break;
    case 'u': rp_readiness_barrier_passed(readiness); break;
    case 'm': rp_readiness_vote_settled(readiness); break;
    case 'w': rp_readiness_walk_ended(readiness, true, 5); break;
    case 'c': rp_readiness_walk_ended(readiness, false, 5); break;
    case 'p': end(RP_PULL_PULLED); break;
    case 'l': end(RP_PULL_PRESENT); break;
    case 'f': end(RP_PULL_FAILED); break;
    case 'e': end(RP_PULL_DROPPED); break;
    case 'o': end(RP_PULL_OBSOLETE); break;
    case 'v': rp_readiness_pull_ended(readiness, PATH, RP_PULL_OBSOLETE, true); break;
    case 'x': end(RP_PULL_CANCELLED); break;
    case 'd': rp_readiness_deleted(readiness, PATH); break;
    case 'q': rp_readiness_dropped(readiness, PATH); break;
    case 'g': rp_readiness_lost(readiness, PATH); break;
    case 'n': give_up(); break;
    case 'h': rp_readiness_present(readiness, PATH); break;
    case 'r': rp_readiness_announced(readiness, PATH); break;
    case '<': rp_readiness_set_behind(readiness, true); break;
    case '>': rp_readiness_set_behind(readiness, false); break;
    case 'a': rp_readiness_offered(readiness, PATH); break;
    case 's': rp_readiness_stop(readiness); break;
    default: ck_abort_msg("no such letter");
    }
}

TEST(story_ends_ready_or_not, .end = ROWS(STORIES))
{
    bool wanted[] = {STORIES[_i].phase2, STORIES[_i].phase3, STORIES[_i].arc, STORIES[_i].arc_26_09,
                     STORIES[_i].current};
    RP_FOR_EACH_RELEASE (release) {
        setup(release);
        for (const char *letter = STORIES[_i].story; *letter != '\0'; letter++) {
            tell(*letter);
        }
        ck_assert_msg(rp_readiness_is_ready(readiness) == wanted[test_release_column(release)],
                      "row %d, %s, %s", _i, STORIES[_i].name, rp_release_name(release));
        teardown();
    }
}

/* A change is told once, and both directions. */
TEST(poll_tells_each_change_once)
{
    bool is_ready = false;
    setup(RP_RELEASE_CURRENT);
    ck_assert(!rp_readiness_poll(readiness, &is_ready));
    pass_barrier();
    rp_readiness_walk_ended(readiness, true, 5);
    ck_assert(rp_readiness_poll(readiness, &is_ready) && is_ready);
    ck_assert(!rp_readiness_poll(readiness, &is_ready));
    rp_readiness_stop(readiness);
    ck_assert(rp_readiness_poll(readiness, &is_ready) && !is_ready);
    teardown();
}

/* "TRUE with no puller": a node without replication owes nothing. */
TEST(without_a_puller_it_is_ready)
{
    test_alloc_init(&alloc);
    ck_assert_int_eq(
        rp_readiness_new(rp_release_traits(RP_RELEASE_CURRENT), &alloc.alloc, &readiness), 0);
    ck_assert(!rp_readiness_is_ready(readiness));
    rp_readiness_start(readiness, false);
    ck_assert(rp_readiness_is_ready(readiness));
    teardown();
}

/* Memory that fails never opens the gate early: only a rescan that began after the failure does. */
TEST(untaggable_path_keeps_the_gate_shut)
{
    setup(RP_RELEASE_CURRENT);
    alloc.call_count = 0;
    alloc.fail_at = 1;
    rp_readiness_announced(readiness, PATH);
    pass_barrier();
    rp_readiness_walk_ended(readiness, true, 5);
    ck_assert(!rp_readiness_is_ready(readiness));
    rp_readiness_rescanned(readiness, 0, true);
    ck_assert(!rp_readiness_is_ready(readiness));
    rp_readiness_rescanned(readiness, 1, false);
    ck_assert(rp_readiness_is_ready(readiness));
    teardown();
}

/* Recording twice counts once (RecordIsIdempotent), and the keys carry what their names say. */
TEST(status_counts_paths_not_events)
{
    struct rp_pull_counters counters = {.pulled = 3, .queue_depth = 2};
    struct rp_catchup_status status;
    setup(RP_RELEASE_ARC);
    rp_readiness_walk_began(readiness, INT64_C(7) * 1000000000);
    tell('t');
    tell('t');
    tell('f');
    tell('t');
    tell('f');
    rp_readiness_status(readiness, &counters, &status);
    ck_assert_int_eq(status.catchup_failed, 1);
    ck_assert_int_eq(status.catchup_inflight, 0);
    ck_assert_int_eq(status.pulled, 3);
    ck_assert_str_eq(rp_catchup_status_name(0), "started_at");
    ck_assert_int_eq(rp_catchup_status_value(&status, 0), 7);
    ck_assert_str_eq(rp_catchup_status_name(12), "queue_depth");
    ck_assert_int_eq(rp_catchup_status_value(&status, 12), 2);
    teardown();
}

/* Until the barrier passed, a walk is degraded; only where readiness waits for it. */
TEST(walk_without_barrier_is_degraded, .end = 2)
{
    setup(_i == 0 ? RP_RELEASE_CURRENT : RP_RELEASE_ARC);
    rp_readiness_walk_began(readiness, 1);
    ck_assert_int_eq(rp_readiness_is_degraded(readiness), _i == 0);
    rp_readiness_barrier_passed(readiness);
    ck_assert(!rp_readiness_is_degraded(readiness));
    teardown();
}
