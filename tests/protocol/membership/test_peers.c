#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/membership/peers.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"

#define INTERVAL_NS (5 * RP_NS_PER_S)
#define THRESHOLD   3
#define STORY_MAX   4096

/* ---- Fixture --------------------------------------------------------------------------------- */

static struct test_alloc memory;
static struct rp_peers *peers;
static char story[STORY_MAX]; /* "id:change " for each change */
static const struct rp_peer *found[RP_PEER_COUNT_MAX];

static void note_change(void *context, const struct rp_peer *peer, enum rp_peer_change change)
{
    static const char *const NAMES[] = {"added",    "replaced",  "moved",  "removed",
                                        "reported", "recovered", "failed", "died"};
    size_t used = strlen(story);
    ck_assert_ptr_eq(context, &memory);
    snprintf(story + used, sizeof story - used, "%.*s:%s ", (int)peer->id.length_bytes,
             (const char *)peer->id.bytes, NAMES[change]);
}

static void setup(void)
{
    test_alloc_init(&memory);
    struct rp_peer_events events = {&memory, note_change};
    ck_assert_int_eq(rp_peers_new(rp_view_text("self"), &memory.alloc, &events, &peers), 0);
    story[0] = '\0';
}

static void teardown(void)
{
    rp_peers_free(peers);
    ck_assert_uint_eq(memory.live_count, 0);
}

/* ---- Helpers --------------------------------------------------------------------------------- */

static int try_register(const char *id, const char *address, const char *state)
{
    struct rp_peer_record record = {
        .id = rp_view_text(id),
        .role = rp_view_text("reader"),
        .address = rp_view_text(address),
        .state = rp_view_text(state),
        .raft_id = 7,
        .joined_unix_s = 1000,
    };
    return rp_peers_register(peers, &record);
}

static void add(const char *id, const char *address, const char *state)
{
    ck_assert_int_eq(try_register(id, address, state), 0);
}

static bool beat(const char *id, const char *state, uint64_t second)
{
    return rp_peers_heartbeat(peers, rp_view_text(id), rp_view_text(state), second * RP_NS_PER_S);
}

static void tick(uint64_t second)
{
    rp_peers_check(peers, second * RP_NS_PER_S, INTERVAL_NS, THRESHOLD);
}

static enum rp_peer_state state_of(const char *id)
{
    return rp_peers_get(peers, rp_view_text(id))->state;
}

/* Everyone answered a dial at its present address. */
static void reach_all(void)
{
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(peers, &cursor)) != NULL;) {
        rp_peers_reached(peers, peer->id, peer->address, true);
    }
}

static size_t candidates(enum rp_release release, const char *origin, uint64_t shuffle_key)
{
    struct rp_candidate_query query = {
        .origin_node_id = rp_view_text(origin),
        .shuffle_key = shuffle_key,
    };
    return rp_peers_candidates(peers, rp_release_traits(release), &query, found, RP_PEER_COUNT_MAX);
}

static bool is_found(size_t index, const char *id)
{
    return rp_view_equal(found[index]->id, rp_view_text(id));
}

/* ---- Tests: what is kept agrees with a look at all ------------------------------------------- */

static uint32_t draw(uint64_t *state, uint32_t bound)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(*state >> 33) % bound;
}

/* One of all the calls that change a record. */
static void change_at_random(uint64_t *state, uint64_t step)
{
    static const char *const IDS[] = {"self", "a", "b", "c", "d", "e", "f", "g"};
    static const char *const ADDRESSES[] = {"", "x:1", "y:1"};
    static const char *const STATES[] = {"healthy", "healthy", "joining", "leaving", "odd"};
    struct rp_peer_record record = {.recorded_index = step};
    record.id = rp_view_text(IDS[draw(state, 8)]);
    record.address = rp_view_text(ADDRESSES[draw(state, 3)]);
    record.state = rp_view_text(STATES[draw(state, 5)]);
    record.raft_id = draw(state, 4);
    switch (draw(state, 12)) {
    case 0: (void)rp_peers_remove(peers, record.id); break;
    case 1: (void)rp_peers_heartbeat(peers, record.id, record.state, step * RP_NS_PER_S); break;
    case 2: rp_peers_reached(peers, record.id, record.address, true); break;
    case 3: rp_peers_reached(peers, record.id, record.address, false); break;
    case 4: rp_peers_greeted(peers, record.id); break;
    case 5: rp_peers_gone(peers, record.id); break;
    case 6: rp_peers_left(peers, record.id, 1, false); break;
    case 7: rp_peers_rename_self(peers, record.id); break;
    case 8: tick(step); break;
    default: ck_assert_int_eq(rp_peers_register(peers, &record), 0);
    }
    story[0] = '\0';
}

TEST(strangers_and_holders_agree_with_a_walk)
{
    static const struct rp_peer *strangers[RP_PEER_COUNT_MAX];
    uint64_t state = 1;
    size_t stranger_total = 0;
    for (uint64_t step = 1; step < 5000; step += 1) {
        change_at_random(&state, step);
        uint64_t raft_id = step / 50 % 4;
        const struct rp_peer *holder = NULL;
        size_t count = rp_peers_strangers(peers, strangers), walked_count = 0, cursor = 0;
        bool is_same = true;
        for (const struct rp_peer *peer; (peer = rp_peers_next(peers, &cursor)) != NULL;) {
            if (!peer->is_self && !peer->is_reached && !peer->is_greeted &&
                peer->state != RP_PEER_LEAVING && peer->address.length_bytes != 0) {
                is_same = is_same && strangers[walked_count] == peer;
                walked_count += 1;
            }
            if (raft_id != 0 && peer->raft_id == raft_id &&
                (holder == NULL || peer->recorded_index > holder->recorded_index)) {
                holder = peer;
            }
        }
        ck_assert_msg(is_same && walked_count == count &&
                          rp_peers_get_by_raft_id(peers, raft_id) == holder,
                      "step %d", (int)step);
        stranger_total += count;
    }
    ck_assert_uint_gt(stranger_total, 5000);
}

/* ---- Tests: registry ------------------------------------------------------------------------- */

/* TestRegistry: register, get, unregister, counts; in birth order, self included. */
TEST(registered_nodes_are_found_until_removed)
{
    size_t cursor = 0;
    add("self", "s:1", "healthy");
    add("b", "b:1", "joining");
    ck_assert(!rp_peers_has_two_healthy(peers));
    add("a", "a:1", "healthy");
    ck_assert_uint_eq(rp_peers_count(peers), 3);
    ck_assert(rp_peers_next(peers, &cursor)->is_self);
    ck_assert(rp_view_equal(rp_peers_next(peers, &cursor)->id, rp_view_text("b")));
    ck_assert(rp_view_equal(rp_peers_next(peers, &cursor)->id, rp_view_text("a")));
    ck_assert_ptr_null(rp_peers_next(peers, &cursor));
    ck_assert(rp_peers_has_two_healthy(peers));
    ck_assert_uint_eq(rp_peers_role_count(peers, rp_view_text("reader")), 3);
    ck_assert_uint_eq(rp_peers_role_count(peers, rp_view_text("writer")), 0);
    ck_assert_ptr_eq(rp_peers_get_by_raft_id(peers, 7), rp_peers_get(peers, rp_view_text("a")));
    ck_assert_ptr_null(rp_peers_get_by_raft_id(peers, 0));
    ck_assert(rp_peers_remove(peers, rp_view_text("b")));
    ck_assert(!rp_peers_remove(peers, rp_view_text("b")));
    ck_assert_ptr_null(rp_peers_get(peers, rp_view_text("b")));
    ck_assert_str_eq(story, "self:added b:added a:added b:removed ");
}

/* A renamed pod on its old folder, and its old name back again: the last to join is the one that runs. */
TEST(last_to_join_has_the_raft_id)
{
    struct rp_peer_record again = {.id = rp_view_text("b"),
                                   .role = rp_view_text("reader"),
                                   .address = rp_view_text("b:2"),
                                   .state = rp_view_text("healthy"),
                                   .raft_id = 7,
                                   .joined_unix_s = 1001};
    add("b", "b:1", "healthy");
    add("a", "a:1", "healthy");
    ck_assert_ptr_eq(rp_peers_get_by_raft_id(peers, 7), rp_peers_get(peers, rp_view_text("a")));
    ck_assert_int_eq(rp_peers_register(peers, &again), 0);
    ck_assert_ptr_eq(rp_peers_get_by_raft_id(peers, 7), rp_peers_get(peers, rp_view_text("b")));
}

/* The pod before it had a clock that was four minutes fast: the log has the order, not the clocks. */
TEST(last_to_be_recorded_has_the_raft_id)
{
    struct rp_peer_record former = {.id = rp_view_text("former"),
                                    .state = rp_view_text("healthy"),
                                    .raft_id = 7,
                                    .recorded_index = 10,
                                    .joined_unix_s = 1240};
    struct rp_peer_record renamed = {.id = rp_view_text("renamed"),
                                     .state = rp_view_text("healthy"),
                                     .raft_id = 7,
                                     .recorded_index = 20,
                                     .joined_unix_s = 1060};
    ck_assert_int_eq(rp_peers_register(peers, &renamed), 0);
    ck_assert_int_eq(rp_peers_register(peers, &former), 0);
    ck_assert(rp_view_equal(rp_peers_get_by_raft_id(peers, 7)->id, renamed.id));
}

/* Who keeps an answer of the registry hears when it may have become another. */
TEST(version_tells_of_records_and_not_of_health)
{
    uint64_t version = rp_peers_version(peers);
    add("a", "a:1", "healthy");
    ck_assert_uint_ne(rp_peers_version(peers), version);
    version = rp_peers_version(peers);
    ck_assert(rp_peers_heartbeat(peers, rp_view_text("a"), rp_view_text("leaving"), 5));
    ck_assert_uint_eq(rp_peers_version(peers), version);
    add("a", "a:2", "healthy");
    ck_assert_uint_ne(rp_peers_version(peers), version);
    version = rp_peers_version(peers);
    ck_assert(rp_peers_remove(peers, rp_view_text("a")));
    ck_assert_uint_ne(rp_peers_version(peers), version);
}

/* TestRegistry, max nodes: one more than the bound is refused, known ids still may change. */
TEST(registry_is_bounded)
{
    char id[16];
    peers = (rp_peers_free(peers), NULL);
    ck_assert_int_eq(rp_peers_new(rp_view_text("self"), &memory.alloc, NULL, &peers), 0);
    for (int index = 0; index < RP_PEER_COUNT_MAX; index += 1) {
        snprintf(id, sizeof id, "n%d", index);
        add(id, id, "healthy");
    }
    ck_assert_int_eq(try_register("more", "m:1", "healthy"), RP_ERR_FULL);
    ck_assert_int_eq(try_register("n0", "n0:2", "healthy"), 0);
    ck_assert_int_eq(try_register("", "e:1", "healthy"), RP_ERR_INVALID);
    ck_assert_uint_eq(rp_peers_count(peers), RP_PEER_COUNT_MAX);
    ck_assert_uint_eq(candidates(RP_RELEASE_CURRENT, "n5", 1), RP_PEER_COUNT_MAX);
}

/* TestRegistry, clone isolation: what was registered is kept by value. */
TEST(records_are_copies)
{
    char id[] = "a", address[] = "a:1", state[] = "healthy";
    add(id, address, state);
    id[0] = address[0] = state[0] = 'x';
    ck_assert_ptr_nonnull(rp_peers_get(peers, rp_view_text("a")));
    ck_assert(rp_view_equal(rp_peers_get(peers, rp_view_text("a"))->address, rp_view_text("a:1")));
}

/* behaviour.md 9.2 and resolver-stale-address: registering again replaces the address, resets
 * heartbeat and failures, and keeps the place. */
TEST(registering_again_replaces_the_record)
{
    add("a", "a:1", "healthy");
    add("b", "b:1", "healthy");
    beat("a", "healthy", 0);
    tick(100);
    uint64_t born = rp_peers_get(peers, rp_view_text("a"))->born_sequence;
    add("a", "a:2", "healthy");
    const struct rp_peer *peer = rp_peers_get(peers, rp_view_text("a"));
    ck_assert(rp_view_equal(peer->address, rp_view_text("a:2")));
    ck_assert(!peer->has_heartbeat);
    ck_assert_uint_eq(peer->failed_check_count, 0);
    ck_assert_uint_eq(peer->born_sequence, born);
    ck_assert_uint_eq(candidates(RP_RELEASE_CURRENT, "a", 1), 2);
    ck_assert(rp_view_equal(found[0]->address, rp_view_text("a:2")));
    add("a", "a:2", "healthy");
    ck_assert_str_eq(story, "a:added b:added a:moved a:replaced ");
}

/* A new role replaces the record. With a threshold of 1, a forgotten heartbeat would make the peer unhealthy. */
TEST(a_new_record_of_the_same_member_may_keep_its_heartbeat)
{
    add("a", "a:1", "healthy");
    beat("a", "healthy", 0);
    const struct rp_peer_record record = {.id = rp_view_text("a"),
                                          .address = rp_view_text("a:1"),
                                          .state = rp_view_text("healthy"),
                                          .raft_id = 7,
                                          .keeps_heartbeat = true};
    ck_assert_int_eq(rp_peers_register(peers, &record), 0);
    ck_assert(rp_peers_get(peers, record.id)->has_heartbeat);
}

TEST(an_overtaken_report_of_the_disk_is_ignored)
{
    add("a", "a:1", "healthy");
    rp_peers_set_fitness(peers, rp_view_text("a"), false, RP_FIT, 2);
    rp_peers_set_fitness(peers, rp_view_text("a"), true, RP_FIT, 1);
    ck_assert(!rp_peers_get(peers, rp_view_text("a"))->is_unwritable);
}

/* No number from the wire makes a healthy node count as down. A restart does not forgive earlier checks. */
TEST(unfit_checks_add_up_until_a_fit_report)
{
    const struct rp_view id = rp_view_text("a");
    add("a", "a:1", "healthy");
    beat("a", "healthy", 0);
    rp_peers_set_fitness(peers, id, false, UINT64_MAX, 1);
    ck_assert_int_eq(rp_peers_get(peers, id)->unfitness, RP_UNFIT_REFUSING);
    tick(5);
    tick(10);
    add("a", "a:2", "healthy");
    ck_assert_uint_eq(rp_peers_get(peers, id)->unfit_check_count, 2);
    rp_peers_set_fitness(peers, id, false, RP_FIT, 2);
    ck_assert_uint_eq(rp_peers_get(peers, id)->unfit_check_count, 0);
}

/* The record to register may be the one that is registered already. */
TEST(a_record_may_be_registered_from_itself)
{
    add("a", "a:1", "healthy");
    const struct rp_peer *peer = rp_peers_get(peers, rp_view_text("a"));
    struct rp_peer_record record = {.id = peer->id,
                                    .role = peer->role,
                                    .address = peer->address,
                                    .state = rp_view_text(peer->state_text)};
    ck_assert_int_eq(rp_peers_register(peers, &record), 0);
    ck_assert_int_eq(state_of("a"), RP_PEER_HEALTHY);
}

/* The k-th allocation fails: nothing changed, and the next try works. */
TEST(failed_register_changes_nothing)
{
    size_t failures = 0;
    for (int index = 0; index < 40; index += 1) {
        char id[16];
        snprintf(id, sizeof id, "n%d", index / 2);
        size_t count = rp_peers_count(peers);
        memory.fail_at = memory.call_count + 1 + (size_t)index % 3;
        int error = try_register(id, id, "healthy");
        memory.fail_at = 0;
        if (error != 0) {
            ck_assert_int_eq(error, RP_ERR_NOMEM);
            ck_assert_uint_eq(rp_peers_count(peers), count);
            failures += 1;
            add(id, id, "healthy");
        }
    }
    ck_assert_uint_gt(failures, 5);
    ck_assert_uint_eq(rp_peers_count(peers), 20);
}

/* ---- Tests: health --------------------------------------------------------------------------- */

/* TestProcessHealthCheckResult: three failures make unhealthy, six dead, a heartbeat heals. */
TEST(silence_makes_unhealthy_then_dead)
{
    add("a", "a:1", "healthy");
    beat("a", "healthy", 0);
    for (uint64_t second = 5; second <= 20; second += 5) {
        tick(second); /* 5 and 10 pass; 15 is not younger than 15: fails */
    }
    ck_assert_uint_eq(rp_peers_get(peers, rp_view_text("a"))->failed_check_count, 2);
    ck_assert_int_eq(state_of("a"), RP_PEER_HEALTHY);
    tick(25);
    ck_assert_int_eq(state_of("a"), RP_PEER_UNHEALTHY);
    tick(30);
    tick(35);
    ck_assert_int_eq(state_of("a"), RP_PEER_UNHEALTHY);
    tick(40);
    ck_assert_int_eq(state_of("a"), RP_PEER_DEAD);
    tick(45);
    beat("a", "healthy", 46);
    ck_assert_int_eq(state_of("a"), RP_PEER_HEALTHY);
    ck_assert_uint_eq(rp_peers_get(peers, rp_view_text("a"))->failed_check_count, 0);
    ck_assert_str_eq(story, "a:added a:failed a:died a:recovered ");
}

/* resolver-health-self-feeds: a passing check is no heartbeat; silence counts from the last one. */
TEST(passing_check_is_no_heartbeat)
{
    add("a", "a:1", "healthy");
    beat("a", "healthy", 0);
    tick(14);
    ck_assert_uint_eq(rp_peers_get(peers, rp_view_text("a"))->last_heartbeat_ns, 0);
    tick(15);
    ck_assert_uint_eq(rp_peers_get(peers, rp_view_text("a"))->failed_check_count, 1);
}

/* A fresh record fails at once: nobody heard of it yet (behaviour.md 9.4). */
TEST(fresh_record_has_no_credit)
{
    add("a", "a:1", "healthy");
    tick(0);
    tick(5);
    tick(10);
    ck_assert_int_eq(state_of("a"), RP_PEER_UNHEALTHY);
}

/* An update of the record keeps a peer leaving, unless a heartbeat has shown that it is back. */
TEST(update_of_a_record_after_a_leave_notice, .end = 2)
{
    add("a", "a:1", "healthy");
    beat("a", "leaving", 0);
    rp_peers_left(peers, rp_view_text("a"), 1001, true);
    if (_i == 1) {
        beat("a", "healthy", 5);
    }
    add("a", "a:1", "healthy");
    ck_assert_int_eq(state_of("a"), _i == 1 ? RP_PEER_HEALTHY : RP_PEER_LEAVING);
}

/* Joining stays joining while checks pass, and dies like any other; self is never checked. */
TEST(joining_and_self_are_left_alone)
{
    add("self", "s:1", "healthy");
    add("a", "a:1", "joining");
    beat("a", "joining", 0);
    tick(5);
    ck_assert_int_eq(state_of("a"), RP_PEER_JOINING);
    for (uint64_t second = 20; second <= 45; second += 5) {
        tick(second);
    }
    ck_assert_int_eq(state_of("a"), RP_PEER_DEAD);
    ck_assert_int_eq(state_of("self"), RP_PEER_HEALTHY);
}

/* behaviour.md 9.3: the state is what the sender says, however odd; the next check mends it. */
TEST(odd_state_is_kept_until_the_next_check)
{
    add("a", "a:1", "healthy");
    ck_assert(beat("a", "a state that is much longer than any that is known", 1));
    ck_assert_int_eq(state_of("a"), RP_PEER_OTHER);
    ck_assert_uint_eq(strlen(rp_peers_get(peers, rp_view_text("a"))->state_text),
                      RP_PEER_STATE_TEXT_MAX);
    ck_assert_uint_eq(candidates(RP_RELEASE_ARC, "", 1), 0);
    tick(2);
    ck_assert_int_eq(state_of("a"), RP_PEER_HEALTHY);
    ck_assert_uint_eq(candidates(RP_RELEASE_ARC, "", 1), 1);
    ck_assert(!beat("nobody", "healthy", 1));
    ck_assert_uint_eq(rp_peers_count(peers), 1);
}

/* TestNode, states: every known text names its state, and no other does. */
TEST(states_have_names)
{
    for (int state = 0; state < RP_PEER_OTHER; state += 1) {
        const char *name = rp_peer_state_name((enum rp_peer_state)state);
        ck_assert_int_eq(rp_peer_state_parse(rp_view_text(name)), state);
    }
    ck_assert_int_eq(rp_peer_state_parse(rp_view_text("Healthy")), RP_PEER_OTHER);
    ck_assert_int_eq(rp_peer_state_parse(rp_view_text("other")), RP_PEER_OTHER);
    ck_assert_int_eq(rp_peer_state_parse(rp_view_text("")), RP_PEER_OTHER);
}

/* ---- Tests: candidates ----------------------------------------------------------------------- */

static const struct {
    const char *name;
    enum rp_release release;
    const char *origin;
    size_t count;
    const char *first; /* NULL: any */
    const char *last;
} ORDERS[] = {
    {"phase2 asks the origin", RP_RELEASE_PHASE2, "w", 1, "w", "w"},
    {"phase2 asks a dead origin", RP_RELEASE_PHASE2, "dead", 1, "dead", "dead"},
    {"phase2 knows no other", RP_RELEASE_PHASE2, "gone", 0, NULL, NULL},
    {"phase3: origin first", RP_RELEASE_PHASE3, "w", 3, "w", NULL},
    {"phase3: a dead origin too", RP_RELEASE_PHASE3, "dead", 4, "dead", NULL},
    {"arc: a dead origin too", RP_RELEASE_ARC, "dead", 4, "dead", NULL},
    {"arc: unknown origin", RP_RELEASE_ARC, "gone", 3, NULL, NULL},
    {"arc: no origin", RP_RELEASE_ARC, "", 3, NULL, NULL},
    {"arc: self as origin", RP_RELEASE_ARC, "self", 3, NULL, NULL},
    {"arc: unreachable origin", RP_RELEASE_ARC, "mute", 3, NULL, NULL},
    {"current: origin first", RP_RELEASE_CURRENT, "w", 3, "w", NULL},
    {"current: no dead origin", RP_RELEASE_CURRENT, "dead", 3, NULL, NULL},
};

/* resolver-includes-self, resolver-origin-only; the lists of behaviour.md 9.1 under 20 shuffles. */
TEST(candidates_follow_the_release, .end = ROWS(ORDERS))
{
    add("self", "s:1", "healthy");
    add("w", "w:1", "healthy");
    add("r1", "r1:1", "healthy");
    add("dead", "d:1", "dead");
    add("r2", "r2:1", "healthy");
    add("mute", "", "healthy");
    reach_all();
    for (uint64_t key = 0; key < 20; key += 1) {
        size_t count = candidates(ORDERS[_i].release, ORDERS[_i].origin, key);
        ck_assert_msg(count == ORDERS[_i].count, "%s: %zu", ORDERS[_i].name, count);
        ck_assert_msg(ORDERS[_i].first == NULL || is_found(0, ORDERS[_i].first), "%s, first",
                      ORDERS[_i].name);
        ck_assert_msg(ORDERS[_i].last == NULL || is_found(count - 1, ORDERS[_i].last), "%s, last",
                      ORDERS[_i].name);
        for (size_t index = 0; index < count; index += 1) {
            ck_assert(!is_found(index, "self") && !is_found(index, "mute"));
        }
    }
}

/* Two records at one address are asked once, the origin's record first. */
TEST(arc_asks_an_address_once_and_current_each_name)
{
    add("old", "x:1", "healthy");
    add("new", "x:1", "healthy");
    add("b", "b:1", "healthy");
    for (uint64_t key = 0; key < 20; key += 1) {
        ck_assert_uint_eq(candidates(RP_RELEASE_ARC, "new", key), 2);
        ck_assert(is_found(0, "new") && is_found(1, "b"));
        ck_assert_uint_eq(candidates(RP_RELEASE_CURRENT, "new", key), 3);
    }
}

/* The same key gives the same order; over many keys everyone comes first about as often. */
TEST(order_is_drawn_evenly_from_the_key)
{
    int first_counts[8] = {0};
    char id[8] = "n0";
    const struct rp_peer *kept[8];
    for (int index = 0; index < 8; index += 1) {
        id[1] = (char)('0' + index);
        add(id, id, "healthy");
    }
    for (uint64_t key = 0; key < 4000; key += 1) {
        ck_assert_uint_eq(candidates(RP_RELEASE_CURRENT, "", key), 8);
        memcpy(kept, found, sizeof kept);
        first_counts[found[0]->id.bytes[1] - '0'] += 1;
        candidates(RP_RELEASE_CURRENT, "", key);
        for (size_t index = 0; index < 8; index += 1) {
            ck_assert(rp_view_equal(kept[index]->id, found[index]->id));
        }
    }
    for (int index = 0; index < 8; index += 1) {
        ck_assert_int_gt(first_counts[index], 400);
        ck_assert_int_lt(first_counts[index], 600);
    }
}

/* A fresh node learns of an origin that is gone: whoever answered is asked before it. */
TEST(those_never_reached_come_after_those_that_were)
{
    add("w", "w:1", "healthy");
    add("r1", "r1:1", "healthy");
    add("r2", "r2:1", "healthy");
    for (uint64_t key = 0; key < 20; key += 1) {
        ck_assert_uint_eq(candidates(RP_RELEASE_CURRENT, "w", key), 3);
        ck_assert(is_found(0, "w")); /* nobody was reached: the usual order */
    }
    rp_peers_reached(peers, rp_view_text("r2"), rp_view_text("r2:1"), true);
    for (uint64_t key = 0; key < 20; key += 1) {
        ck_assert_uint_eq(candidates(RP_RELEASE_CURRENT, "w", key), 3);
        ck_assert(is_found(0, "r2") && is_found(1, "w") && is_found(2, "r1"));
        ck_assert_uint_eq(candidates(RP_RELEASE_ARC, "w", key), 3);
        ck_assert(is_found(0, "w"));
    }
    add("r2", "r2:2", "healthy"); /* another address: not reached there */
    ck_assert_uint_eq(candidates(RP_RELEASE_CURRENT, "w", 7), 3);
    ck_assert(is_found(0, "w"));
}

static void set_stalled(const char *id, rp_time_ns stalled_ns)
{
    rp_peers_source(peers, rp_view_text(id))->stalled_ns = stalled_ns;
}

static void expect_order(enum rp_release release, uint64_t second, const char *const ids[4])
{
    struct rp_candidate_query query = {.origin_node_id = rp_view_text("w"),
                                       .now_ns = second * RP_NS_PER_S};
    for (query.shuffle_key = 0; query.shuffle_key < 20; query.shuffle_key += 1) {
        size_t count = rp_peers_candidates(peers, rp_release_traits(release), &query, found,
                                           RP_PEER_COUNT_MAX);
        ck_assert_uint_eq(count, 4);
        for (size_t index = 0; index < 4; index += 1) {
            ck_assert_msg(ids[index] == NULL || is_found(index, ids[index]), "%llu s, place %zu",
                          (unsigned long long)second, index);
        }
    }
}

/* One silent peer would else hold a worker for a time-out for each file that is missing. Heartbeats come
 * on another connection and say nothing about it. */
TEST(those_that_stalled_come_last_for_a_while)
{
    const uint64_t lasts_s = RP_STALLED_NS / RP_NS_PER_S;
    add("w", "w:1", "healthy");
    add("r1", "r1:1", "healthy");
    add("r2", "r2:1", "healthy");
    add("new", "new:1", "healthy");
    reach_all();
    rp_peers_reached(peers, rp_view_text("new"), rp_view_text("new:1"), false);
    set_stalled("w", 10 * RP_NS_PER_S);
    set_stalled("r1", 20 * RP_NS_PER_S);
    ck_assert_ptr_null(rp_peers_source(peers, rp_view_text("nobody")));
    beat("w", "healthy", 21);
    add("w", "w:1", "healthy"); /* the same life, registered again */
    expect_order(RP_RELEASE_CURRENT, 21, (const char *const[]){"r2", "new", "w", "r1"});
    expect_order(RP_RELEASE_ARC, 21, (const char *const[]){"w", NULL, NULL, NULL});
    set_stalled("w", 30 * RP_NS_PER_S);
    expect_order(RP_RELEASE_CURRENT, 31, (const char *const[]){"r2", "new", "r1", "w"});
    expect_order(RP_RELEASE_CURRENT, 20 + lasts_s, (const char *const[]){NULL, NULL, "new", "w"});
    set_stalled("w", 0);
    expect_order(RP_RELEASE_CURRENT, 31, (const char *const[]){"w", "r2", "new", "r1"});
    add("r1", "r1:2", "healthy"); /* another life */
    rp_peers_reached(peers, rp_view_text("r1"), rp_view_text("r1:1"),
                     true); /* a late answer of the former one */
    ck_assert(!rp_peers_get(peers, rp_view_text("r1"))->is_reached);
    rp_peers_reached(peers, rp_view_text("r1"), rp_view_text("r1:2"), true);
    expect_order(RP_RELEASE_CURRENT, 31, (const char *const[]){"w", NULL, NULL, "new"});
}

static void locate(const char *id, const char *address, bool is_near)
{
    rp_peers_located(peers, rp_view_text(id), rp_view_text(address), is_near);
}

static const struct {
    const char *name;
    enum rp_release release;
    const char *near[2];
    const char *order[4]; /* NULL: any */
} ZONES[] = {
    {"two neighbours", RP_RELEASE_CURRENT, {"r1", "r2"}, {"w", NULL, NULL, "r3"}},
    {"one neighbour", RP_RELEASE_CURRENT, {"r3", "r3"}, {"w", "r3", NULL, NULL}},
    {"origin is near", RP_RELEASE_CURRENT, {"r1", "w"}, {"w", "r1", NULL, NULL}},
    {"nobody is near", RP_RELEASE_CURRENT, {"x", "x"}, {"w", NULL, NULL, NULL}},
    {"arc knows no zones", RP_RELEASE_ARC, {"r1", "r2"}, {"w", NULL, NULL, NULL}},
};

TEST(own_zone_follows_the_origin, .end = ROWS(ZONES))
{
    struct rp_candidate_query query = {.origin_node_id = rp_view_text("w")};
    add("w", "w", "healthy");
    add("r1", "r1", "healthy");
    add("r2", "r2", "healthy");
    add("r3", "r3", "healthy");
    reach_all();
    locate(ZONES[_i].near[0], ZONES[_i].near[0], true);
    locate(ZONES[_i].near[1], ZONES[_i].near[1], true);
    for (query.shuffle_key = 0; query.shuffle_key < 20; query.shuffle_key += 1) {
        size_t count = rp_peers_candidates(peers, rp_release_traits(ZONES[_i].release), &query,
                                           found, RP_PEER_COUNT_MAX);
        ck_assert_uint_eq(count, 4);
        for (size_t index = 0; index < 4; index += 1) {
            ck_assert_msg(ZONES[_i].order[index] == NULL || is_found(index, ZONES[_i].order[index]),
                          "%s: place %zu", ZONES[_i].name, index);
        }
    }
}

static bool is_first(const char *id)
{
    struct rp_candidate_query query = {.now_ns = RP_NS_PER_S};
    ck_assert_uint_eq(rp_peers_candidates(peers, rp_release_traits(RP_RELEASE_CURRENT), &query,
                                          found, RP_PEER_COUNT_MAX),
                      2);
    return is_found(0, id);
}

/* A neighbour that stalled or does not answer is asked after a distant peer. */
TEST(own_zone_does_not_excuse_a_late_peer)
{
    add("w", "w:1", "healthy");
    add("r1", "r1:1", "healthy");
    reach_all();
    locate("r1", "r1:1", true);
    ck_assert(is_first("r1"));
    set_stalled("r1", 1);
    ck_assert(is_first("w"));
    set_stalled("r1", 0);
    ck_assert(is_first("r1"));
    rp_peers_reached(peers, rp_view_text("r1"), rp_view_text("r1:1"), false);
    ck_assert(is_first("w"));
}

/* A pod may come back in another zone, at another address. */
TEST(zone_is_that_of_the_present_address)
{
    add("a", "a:1", "healthy");
    locate("a", "a:1", true);
    add("a", "a:1", "healthy");
    ck_assert(rp_peers_get(peers, rp_view_text("a"))->is_near);
    add("a", "a:2", "healthy");
    ck_assert(!rp_peers_get(peers, rp_view_text("a"))->is_near);
    locate("a", "a:1", true); /* a late answer */
    ck_assert(!rp_peers_get(peers, rp_view_text("a"))->is_near);
    locate("nobody", "a:2", true);
    ck_assert_uint_eq(rp_peers_count(peers), 1);
}

/* Asked for fewer, the best come, and a peer that stalled does not take the place of a good one. */
TEST(short_list_holds_the_best)
{
    add("w", "w:1", "healthy");
    add("a", "a:1", "healthy");
    add("b", "b:1", "healthy");
    reach_all();
    set_stalled("w", 1);
    set_stalled("a", 1);
    struct rp_candidate_query query = {.origin_node_id = rp_view_text("w"), .now_ns = RP_NS_PER_S};
    for (query.shuffle_key = 0; query.shuffle_key < 20; query.shuffle_key += 1) {
        ck_assert_uint_eq(
            rp_peers_candidates(peers, rp_release_traits(RP_RELEASE_CURRENT), &query, found, 1), 1);
        ck_assert(is_found(0, "b"));
    }
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
