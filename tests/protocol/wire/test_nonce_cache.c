#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/wire/nonce_cache.h"
#include "tests/lib/releases.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define WALL INT64_C(1775923200)

/* ---- Fixture --------------------------------------------------------------------------------- */

static struct test_alloc memory;
static struct rp_nonce_cache *cache;

static void setup(void)
{
    test_alloc_init(&memory);
    cache = NULL;
}

static void teardown(void)
{
    rp_nonce_cache_free(cache);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Helpers --------------------------------------------------------------------------------- */

static void use(enum rp_release release, size_t count_max)
{
    rp_nonce_cache_free(cache);
    ck_assert_int_eq(
        rp_nonce_cache_new(rp_release_traits(release), &memory.alloc, count_max, &cache), 0);
}

/* A forward seen by arc at a monotonic second. */
static enum rp_nonce_verdict forward_at(const char *nonce, uint64_t second)
{
    return rp_nonce_cache_track(cache, RP_AUTH_FORWARD, rp_view_text("n"), rp_view_text(nonce),
                                WALL, second * RP_NS_PER_S, WALL);
}

/* A fetch seen by current at a wall second, stamped some seconds from WALL. */
static enum rp_nonce_verdict fetch_at(const char *nonce, int64_t stamp, int64_t wall)
{
    return rp_nonce_cache_track(cache, RP_AUTH_FETCH, rp_view_text("n"), rp_view_text(nonce),
                                WALL + stamp, 0, WALL + wall);
}

static enum rp_nonce_verdict track(enum rp_auth_kind kind, struct rp_view node,
                                   struct rp_view nonce)
{
    return rp_nonce_cache_track(cache, kind, node, nonce, WALL, 0, WALL);
}

/* ---- Tests ----------------------------------------------------------------------------------- */

/* TestNonceCache: first sight is fresh, a second one inside the lifetime is a replay. */
TEST(second_sight_is_a_replay, .first = RP_RELEASE_ARC, .end = test_release_count())
{
    use(test_release_at(_i), RP_NONCE_COUNT_MAX);
    ck_assert_int_eq(forward_at("a", 0), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("b", 0), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("a", 0), RP_NONCE_REPLAY);
    ck_assert_int_eq(forward_at("b", 299), RP_NONCE_REPLAY);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 2);
}

/* wire.md 8.5, who remembers what: the first releases nothing, arc forwards, Arc 26.09 all but
 * fetches, current every kind. */
TEST(kinds_are_remembered_per_release, .end = test_release_count())
{
    struct rp_view node = rp_view_text("n"), nonce = rp_view_text("x");
    for (int kind = 0; kind < RP_AUTH_KIND_COUNT; kind += 1) {
        bool is_kept = test_release_at(_i) == RP_RELEASE_CURRENT ||
                       (_i == RP_RELEASE_ARC && kind == RP_AUTH_FORWARD) ||
                       (test_release_column(test_release_at(_i)) == RP_RELEASE_ARC_26_09 &&
                        kind != RP_AUTH_FETCH);
        use(test_release_at(_i), RP_NONCE_COUNT_MAX);
        ck_assert_int_eq(track((enum rp_auth_kind)kind, node, nonce), RP_NONCE_FRESH);
        ck_assert_msg((track((enum rp_auth_kind)kind, node, nonce) == RP_NONCE_REPLAY) == is_kept,
                      "kind %d", kind);
        ck_assert_uint_eq(rp_nonce_cache_count(cache), is_kept);
    }
}

/* TestNonceCache: the same nonce of another node, or of another kind, is another nonce. */
TEST(node_and_kind_are_part_of_the_key)
{
    use(RP_RELEASE_CURRENT, RP_NONCE_COUNT_MAX);
    struct rp_view x = rp_view_text("x");
    ck_assert_int_eq(track(RP_AUTH_JOIN, rp_view_text("n"), x), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_JOIN, rp_view_text("m"), x), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_LEAVE, rp_view_text("n"), x), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_JOIN, rp_view_text("nx"), rp_view_text("")), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_JOIN, rp_view_text(""), rp_view_text("nx")), RP_NONCE_FRESH);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 5);
}

/* A request with two MACs must not be new again once the bound one is cut away. */
TEST(stripped_bound_request_is_a_replay)
{
    use(RP_RELEASE_CURRENT, RP_NONCE_COUNT_MAX);
    struct rp_view node = rp_view_text("n"), nonce = rp_view_text("x");
    ck_assert_int_eq(track(RP_AUTH_BOUND_FETCH, node, nonce), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_FETCH, node, nonce), RP_NONCE_REPLAY);
    ck_assert_int_eq(track(RP_AUTH_BOUND_FORWARD, node, nonce), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_FORWARD, node, nonce), RP_NONCE_REPLAY);
}

/* arc: 300 s from first sight, whatever the timestamp; exactly then it is forgotten. */
TEST(arc_forgets_300_s_after_first_sight)
{
    use(RP_RELEASE_ARC, RP_NONCE_COUNT_MAX);
    ck_assert_int_eq(forward_at("a", 10), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("a", 309), RP_NONCE_REPLAY);
    ck_assert_int_eq(forward_at("a", 310), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("a", 609), RP_NONCE_REPLAY);
}

/* arc: a nonce past its life is new again even before a sweep took it. */
TEST(arc_renews_what_was_not_swept)
{
    use(RP_RELEASE_ARC, RP_NONCE_COUNT_MAX);
    ck_assert_int_eq(forward_at("a", 0), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("b", 290), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("a", 305), RP_NONCE_FRESH);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 2);
    ck_assert_int_eq(forward_at("a", 306), RP_NONCE_REPLAY);
}

/* arc: sweeps at most once per 60 s, from within a call only (wire.md 8.5). */
TEST(arc_sweeps_once_per_60_s)
{
    use(RP_RELEASE_ARC, RP_NONCE_COUNT_MAX);
    ck_assert_int_eq(forward_at("a", 0), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("b", 290), RP_NONCE_FRESH); /* sweeps, nothing is due */
    ck_assert_int_eq(forward_at("c", 349), RP_NONCE_FRESH); /* a is due, no sweep yet */
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 3);
    ck_assert_int_eq(forward_at("d", 350), RP_NONCE_FRESH);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 3);
}

/* Arc 26.09: 601 s from first sight, and one nonce serves one message, of whatever kind. */
TEST(arc_26_09_shares_nonces_among_kinds)
{
    struct rp_view node = rp_view_text("n"), nonce = rp_view_text("x");
    use(RP_RELEASE_ARC_26_09, RP_NONCE_COUNT_MAX);
    ck_assert_int_eq(track(RP_AUTH_JOIN, node, nonce), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_HEARTBEAT, node, nonce), RP_NONCE_REPLAY);
    ck_assert_int_eq(track(RP_AUTH_LEAVE, rp_view_text("m"), nonce), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("a", 10), RP_NONCE_FRESH);
    ck_assert_int_eq(forward_at("a", 610), RP_NONCE_REPLAY);
    ck_assert_int_eq(forward_at("a", 611), RP_NONCE_FRESH);
}

/* no-replay: a stamp from the future is remembered until it can be accepted no more, 600 s on. */
TEST(future_stamp_is_kept_while_acceptable)
{
    use(RP_RELEASE_CURRENT, RP_NONCE_COUNT_MAX);
    ck_assert_int_eq(fetch_at("a", 300, 0), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("old", -300, 0), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("b", 1, 1), RP_NONCE_FRESH);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 2); /* "old" could be accepted no more */
    ck_assert_int_eq(fetch_at("a", 300, 301), RP_NONCE_REPLAY);
    ck_assert_int_eq(fetch_at("a", 300, 600), RP_NONCE_REPLAY);
    ck_assert_int_eq(fetch_at("c", 601, 601), RP_NONCE_FRESH);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 1);
}

/* A wall clock set forward and back: what was forgotten is stale, what was not is a replay, and
 * later stamps are served at once. */
TEST(clock_set_back_reopens_nothing)
{
    use(RP_RELEASE_CURRENT, RP_NONCE_COUNT_MAX);
    ck_assert_int_eq(fetch_at("a", 0, 0), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("b", 10, 10), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("c", 3600, 3600), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("a", 0, 11), RP_NONCE_STALE);
    ck_assert_int_eq(fetch_at("b", 10, 11), RP_NONCE_STALE);
    ck_assert_int_eq(fetch_at("d", 11, 11), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("d", 11, 11), RP_NONCE_REPLAY);
    ck_assert_int_eq(fetch_at("c", 3600, 3500), RP_NONCE_REPLAY);
}

/* nonce-lru-evicts-live: a full cache refuses fresh nonces and still knows the first one; room
 * comes only with time. */
TEST(full_cache_evicts_nothing_alive)
{
    char nonce[16];
    use(RP_RELEASE_CURRENT, 133); /* a quarter is reserved for other requests */
    for (int index = 0; index < 100; index += 1) {
        snprintf(nonce, sizeof nonce, "%d", index);
        ck_assert_int_eq(fetch_at(nonce, index, 100), RP_NONCE_FRESH);
    }
    ck_assert_int_eq(fetch_at("more", 100, 100), RP_NONCE_FULL);
    ck_assert_int_eq(fetch_at("0", 0, 100), RP_NONCE_REPLAY);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 100);
    ck_assert_int_eq(fetch_at("more", 100, 301), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("99", 99, 301), RP_NONCE_REPLAY);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 100);
}

/* Other requests may use the entries that fetches may not, but no more. */
TEST(fetches_leave_a_reserve)
{
    const struct rp_view node = rp_view_text("n");
    use(RP_RELEASE_CURRENT, 4);
    ck_assert_int_eq(fetch_at("a", 0, 0), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("b", 0, 0), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("c", 0, 0), RP_NONCE_FRESH);
    ck_assert_int_eq(fetch_at("d", 0, 0), RP_NONCE_FULL);
    ck_assert_int_eq(track(RP_AUTH_BOUND_FETCH, node, rp_view_text("d")), RP_NONCE_FULL);
    ck_assert_int_eq(track(RP_AUTH_HEARTBEAT, node, rp_view_text("e")), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_HEARTBEAT, node, rp_view_text("f")), RP_NONCE_FULL);
}

/* bounded-state: at a steady rate for hours the count stays at rate times acceptable time. */
TEST(steady_rate_keeps_a_steady_count, .first = RP_RELEASE_ARC, .end = test_release_count())
{
    char nonce[24];
    size_t peak = 0;
    use(test_release_at(_i), RP_NONCE_COUNT_MAX);
    for (int second = 0; second < 3 * 3600; second += 1) {
        for (int request = 0; request < 2; request += 1) {
            snprintf(nonce, sizeof nonce, "%d-%d", second, request);
            ck_assert_int_eq(rp_nonce_cache_track(cache, RP_AUTH_FORWARD, rp_view_text("n"),
                                                  rp_view_text(nonce),
                                                  WALL + second + request * 300,
                                                  (rp_time_ns)second * RP_NS_PER_S, WALL + second),
                             RP_NONCE_FRESH);
        }
        size_t count = rp_nonce_cache_count(cache);
        peak = count > peak ? count : peak;
    }
    ck_assert_uint_ge(peak, 600);
    ck_assert_uint_le(peak, 2 * (601 + 60)); /* swept once a minute */
}

/* Nonces come in any order of stamp; each is forgotten at its own time. */
TEST(stamps_in_any_order_expire_in_order)
{
    char nonce[16];
    use(RP_RELEASE_CURRENT, RP_NONCE_COUNT_MAX);
    for (int index = 0; index < 500; index += 1) {
        snprintf(nonce, sizeof nonce, "%d", index);
        ck_assert_int_eq(fetch_at(nonce, index * 277 % 500 - 200, 0), RP_NONCE_FRESH);
    }
    for (int wall = 101; wall < 599; wall += 1) {
        ck_assert_int_eq(fetch_at("probe", 299, wall),
                         wall == 101 ? RP_NONCE_FRESH : RP_NONCE_REPLAY);
        ck_assert_uint_eq(rp_nonce_cache_count(cache), (size_t)(500 - (wall - 100) + 1));
    }
}

/* Nonces of any length count as a whole, and a huge one takes no more memory than a usual one. */
TEST(long_nonces_differ_in_their_last_byte)
{
    static char text[100000];
    memset(text, 'a', sizeof text);
    use(RP_RELEASE_CURRENT, RP_NONCE_COUNT_MAX);
    struct rp_view node = rp_view_text("node"), nonce = rp_view_make(text, sizeof text);
    ck_assert_int_eq(track(RP_AUTH_FETCH, node, nonce), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_FETCH, node, nonce), RP_NONCE_REPLAY);
    text[sizeof text - 1] = 'b';
    ck_assert_int_eq(track(RP_AUTH_FETCH, node, nonce), RP_NONCE_FRESH);
    ck_assert_int_eq(track(RP_AUTH_FETCH, nonce, node), RP_NONCE_FRESH);
    for (size_t length = 100; length < 140; length += 1) {
        ck_assert_int_eq(track(RP_AUTH_JOIN, node, rp_view_make(text, length)), RP_NONCE_FRESH);
        ck_assert_int_eq(track(RP_AUTH_JOIN, node, rp_view_make(text, length)), RP_NONCE_REPLAY);
    }
}

/* Without memory a nonce cannot be remembered, so the message is refused, and later accepted. */
TEST(no_memory_refuses_and_recovers)
{
    char nonce[16];
    size_t refused = 0;
    use(RP_RELEASE_CURRENT, RP_NONCE_COUNT_MAX);
    for (int index = 0; index < 200; index += 1) {
        snprintf(nonce, sizeof nonce, "%d", index);
        memory.fail_at = memory.call_count + 1;
        enum rp_nonce_verdict verdict = fetch_at(nonce, index, 0);
        memory.fail_at = 0;
        if (verdict != RP_NONCE_FRESH) {
            ck_assert_int_eq(verdict, RP_NONCE_FULL);
            ck_assert_int_eq(fetch_at(nonce, index, 0), RP_NONCE_FRESH);
            refused += 1;
        }
        ck_assert_int_eq(fetch_at(nonce, index, 0), RP_NONCE_REPLAY);
    }
    ck_assert_uint_gt(refused, 5);
    ck_assert_uint_eq(rp_nonce_cache_count(cache), 200);
}

#define MODEL_NONCES 400

/* The rule of `current`, the plain way. */
struct model {
    bool is_held[MODEL_NONCES];
    int64_t stamps[MODEL_NONCES];
    size_t count, count_max;
    int64_t forgotten;
};

static enum rp_nonce_verdict model_track(struct model *model, size_t nonce, int64_t stamp,
                                         int64_t wall)
{
    for (size_t index = 0; index < MODEL_NONCES; index += 1) {
        int64_t held = model->stamps[index];
        if (model->is_held[index] && held < wall - RP_MAC_TOLERANCE_S) {
            model->is_held[index] = false;
            model->count -= 1;
            model->forgotten = held > model->forgotten ? held : model->forgotten;
        }
    }
    if (model->is_held[nonce]) {
        return RP_NONCE_REPLAY;
    }
    if (stamp <= model->forgotten) {
        return RP_NONCE_STALE;
    }
    if (model->count == model->count_max) {
        return RP_NONCE_FULL;
    }
    model->is_held[nonce] = true;
    model->stamps[nonce] = stamp;
    model->count += 1;
    return RP_NONCE_FRESH;
}

static uint32_t draw(uint64_t *state, uint32_t bound)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(*state >> 33) % bound;
}

/* Nonces come again before and after they were forgotten, while the clock jumps both ways. */
TEST(verdicts_agree_with_a_plain_list)
{
    struct model model = {.count_max = 150, .forgotten = INT64_MIN};
    size_t verdict_counts[RP_NONCE_FULL + 1] = {0};
    uint64_t state = 1;
    int64_t wall = 0;
    char text[24];
    use(RP_RELEASE_CURRENT, 200); /* the model has only fetches, which get three quarters */
    for (int round = 0; round < 10000; round += 1) {
        wall += draw(&state, 200) == 0 ? (int64_t)draw(&state, 1000) - 500 : draw(&state, 3);
        size_t nonce = draw(&state, MODEL_NONCES);
        int64_t stamp = wall - RP_MAC_TOLERANCE_S + draw(&state, 2 * RP_MAC_TOLERANCE_S + 1);
        snprintf(text, sizeof text, "%zu", nonce);
        enum rp_nonce_verdict verdict = model_track(&model, nonce, stamp, wall);
        ck_assert_msg(fetch_at(text, stamp, wall) == verdict &&
                          rp_nonce_cache_count(cache) == model.count,
                      "round %d", round);
        verdict_counts[verdict] += 1;
    }
    for (int verdict = 0; verdict <= RP_NONCE_FULL; verdict += 1) {
        ck_assert_uint_gt(verdict_counts[verdict], 100);
    }
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
