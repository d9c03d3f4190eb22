/* Who of a long node table is known to a node, and when the leader takes a name out (behaviour.md 9.2). */
#include <stdio.h>

#include "protocol/manifest/command.h"
#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/node/propose/node_propose_internal.h"
#include "tests/lib/node_bench.h"
#include "tests/lib/releases.h"
#include "tests/lib/test.h"

#define INTERVAL_NS  (600 * RP_NS_PER_S)
#define MEMBER_ID    77u
#define DAY_CHECKS   144 /* intervals */
#define CROWDED_SIZE RP_NODE_TABLE_CROWDED

static struct node_bench bench;
static uint64_t applied_index;
static struct rp_buffer proposed; /* the latest command */

static void propose(void *state, struct rp_consensus_request *request, struct rp_view command)
{
    struct node_bench *of = state;
    rp_buffer_reset(&proposed);
    ck_assert_int_eq(rp_buffer_append(&proposed, command), 0);
    of->consensus_calls[0] = request;
    of->consensus_call_count += 1;
    request->port_handle = ++of->handle_count;
}

static void apply(struct rp_view command)
{
    const struct rp_consensus_events *events = rp_node_consensus_events(bench.node);
    applied_index += 1;
    ck_assert_int_eq(events->apply(events->context, applied_index, 1, command), 0);
}

static void record(const char *id, uint64_t raft_id)
{
    struct rp_buffer command;
    struct rp_node_record node = {
        .id = rp_view_text(id),
        .role = rp_view_text("reader"),
        .state = rp_view_text("healthy"),
        .raft_id = raft_id,
    };
    rp_buffer_init(&command, &bench.memory.alloc, 4096);
    ck_assert_int_eq(rp_command_encode_node(&command, RP_CMD_ADD_NODE, &node), 0);
    apply(rp_buffer_view(&command));
    rp_buffer_clear(&command);
}

static void record_jobs(int count)
{
    char id[16];
    for (int row = 0; row < count; row += 1) {
        snprintf(id, sizeof id, "job-%d", row);
        record(id, 0);
    }
}

static void begin(enum rp_release release, bool is_leader)
{
    char note[160];
    applied_index = 0;
    node_bench_begin(&bench, "secret");
    bench.release = release;
    bench.is_leader = is_leader;
    bench.member_raft_id = MEMBER_ID;
    bench.config.health_check_interval_ns = INTERVAL_NS;
    bench.ports.consensus.propose = propose;
    rp_buffer_init(&proposed, &bench.memory.alloc, 4096);
    ck_assert_int_eq(node_bench_bear(&bench, true, note), 0);
}

static void end(void)
{
    rp_buffer_clear(&proposed);
    node_bench_end(&bench);
}

static bool knows(const char *id)
{
    return rp_peers_get(bench.node->peers, rp_view_text(id)) != NULL;
}

/* ---- The registry ------------------------------------------------------------------------------ */

/* Long ago two nodes joined, one of which is a member, and jobs came and went since; then a node joins. */
TEST(newcomer_and_member_are_known_in_a_full_table)
{
    begin(RP_RELEASE_CURRENT, false);
    record("gone", 0);
    record("member", MEMBER_ID);
    record_jobs(RP_PEER_COUNT_MAX);
    record("newcomer", 5);
    ck_assert(knows("newcomer") && knows("member") && !knows("gone"));
    ck_assert_uint_eq(rp_peers_count(bench.node->peers), RP_PEER_COUNT_MAX);
    end();
}

TEST(older_release_leaves_newcomers_unknown)
{
    begin(RP_RELEASE_ARC, false);
    record_jobs(RP_PEER_COUNT_MAX);
    record("newcomer", 5);
    ck_assert(!knows("newcomer") && knows("job-0"));
    end();
}

/* A restore tells of nodes by name, before consensus says who is a member. */
TEST(members_are_known_after_a_restore)
{
    struct rp_block *snapshot;
    begin(RP_RELEASE_CURRENT, false);
    record("reader-9", MEMBER_ID);
    record_jobs(RP_PEER_COUNT_MAX + 100);
    ck_assert_int_eq(rp_manifest_snapshot(bench.node->manifest, &snapshot), 0);
    struct rp_view bytes = rp_chunk_view(rp_chunk_of(snapshot));
    uint8_t *kept = malloc(bytes.length_bytes);
    ck_assert_ptr_nonnull(kept);
    memcpy(kept, bytes.bytes, bytes.length_bytes);
    rp_block_release(snapshot);
    end();

    begin(RP_RELEASE_CURRENT, false);
    bench.member_raft_id = 0;
    const struct rp_consensus_events *events = rp_node_consensus_events(bench.node);
    ck_assert_int_eq(events->restore(events->context, rp_view_make(kept, bytes.length_bytes)), 0);
    ck_assert(!knows("reader-9"));
    bench.member_raft_id = MEMBER_ID;
    node_registry_run(bench.node);
    ck_assert(knows("reader-9"));
    free(kept);
    end();
}

/* ---- The node table ---------------------------------------------------------------------------- */

/* Another interval of silence. True: the leader wants a name out. */
static bool check(void)
{
    size_t before = bench.consensus_call_count;
    bench.now_ns += INTERVAL_NS;
    rp_peers_check(bench.node->peers, bench.now_ns, INTERVAL_NS, 3);
    node_registry_check(bench.node);
    return bench.consensus_call_count > before;
}

static int checks_until_removal(int max)
{
    int count = 1;
    while (count <= max && !check()) {
        count += 1;
    }
    return count <= max ? count : 0;
}

static const struct {
    const char *name;
    enum rp_release release;
    bool is_leader;
    int record_count;
    int checks; /* until the first removal; 0: none in two days */
} rows[] = {
    {"a small table", RP_RELEASE_CURRENT, true, 1, DAY_CHECKS},
    {"a large table", RP_RELEASE_CURRENT, true, CROWDED_SIZE, 2}, /* not at the first look */
    {"another one leads", RP_RELEASE_CURRENT, false, CROWDED_SIZE, 0},
    {"an older release", RP_RELEASE_ARC, true, CROWDED_SIZE, 0},
    {"members only", RP_RELEASE_CURRENT, true, 0, 0},
};

TEST(leader_takes_out_who_is_gone_for_long, .end = ROWS(rows))
{
    begin(rows[_i].release, rows[_i].is_leader);
    record("member", MEMBER_ID);
    record_jobs(rows[_i].record_count);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    int checks = checks_until_removal(2 * DAY_CHECKS);
    ck_assert_msg(checks == rows[_i].checks, "%s: after %d checks", rows[_i].name, checks);
    end();
}

/* Whoever is away may have the last copy of a file, and reconciliation asks only whom the node knows.
 * But a full table would leave newcomers unknown. */
TEST(names_stay_while_reconciliation_acts)
{
    begin(RP_RELEASE_CURRENT, true);
    bench.node->config.is_reconciliation_enabled = true;
    bench.node->config.is_reconciliation_dry_run = false;
    record("away", 0);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    ck_assert_int_eq(checks_until_removal(2 * DAY_CHECKS), 0);
    record_jobs(CROWDED_SIZE);
    ck_assert_int_ne(checks_until_removal(3), 0);
    end();
}

/* One at a time: the next when the log has the former. The pod's new name has the seat of the old one. */
TEST(former_name_of_a_member_goes)
{
    begin(RP_RELEASE_CURRENT, true);
    record("former", MEMBER_ID);
    record("renamed", MEMBER_ID);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    ck_assert_int_eq(checks_until_removal(2 * DAY_CHECKS), DAY_CHECKS);
    ck_assert(!check());
    apply(rp_buffer_view(&proposed));
    node_bench_end_call(&bench.consensus_calls[0], 0);
    ck_assert(!knows("former") && knows("renamed"));
    ck_assert_int_eq(checks_until_removal(2 * DAY_CHECKS), 0);
    end();
}

/* ---- Who has left ------------------------------------------------------------------------------- */

/* A goodbye of reader-9 was heard here, and perhaps nowhere else. */
static void say_goodbye(void)
{
    (void)rp_peers_heartbeat(bench.node->peers, rp_view_text("reader-9"), rp_view_text("leaving"),
                             bench.now_ns);
}

static enum rp_peer_state state_of(const char *id)
{
    return rp_node_lists(bench.node, rp_view_text(id));
}

/* The second look is the first of a settled leader. */
static const struct {
    const char *name;
    enum rp_release release;
    bool is_leader, is_back;
    bool is_told;
} departures[] = {
    {"the leader heard it", RP_RELEASE_CURRENT, true, false, true},
    {"another one leads", RP_RELEASE_CURRENT, false, false, false},
    {"it is back", RP_RELEASE_CURRENT, true, true, false},
    {"an older release", RP_RELEASE_ARC_26_09, true, false, false},
};

TEST(leader_tells_who_has_left, .end = ROWS(departures))
{
    begin(departures[_i].release, departures[_i].is_leader);
    record("reader-9", MEMBER_ID);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    say_goodbye();
    (void)check();
    if (departures[_i].is_back) {
        record("reader-9", 5);
    }
    ck_assert_msg(check() == departures[_i].is_told, "%s", departures[_i].name);
    end();
}

/* Told once; a node that heard no goodbye learns of it, and of the next join. */
TEST(node_table_tells_who_has_left)
{
    begin(RP_RELEASE_CURRENT, true);
    record("reader-9", MEMBER_ID);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
    say_goodbye();
    (void)check();
    ck_assert(check());
    (void)rp_peers_heartbeat(bench.node->peers, rp_view_text("reader-9"), rp_view_text("healthy"),
                             bench.now_ns);
    apply(rp_buffer_view(&proposed));
    node_bench_end_call(&bench.consensus_calls[0], 0);
    ck_assert_int_eq(state_of("reader-9"), RP_PEER_LEAVING);
    ck_assert(!check());
    record("reader-9", MEMBER_ID); /* the same life: its role has changed, for example */
    ck_assert_int_eq(state_of("reader-9"), RP_PEER_LEAVING);
    record("reader-9", 5);
    ck_assert_int_eq(state_of("reader-9"), RP_PEER_HEALTHY);
    end();
}

/* ---- Who forwards a command ---------------------------------------------------------------------- */

/* The registry lacks it, as after a goodbye that did not reach the node table. */
TEST(sender_is_looked_up_in_the_node_table, .end = test_release_count())
{
    struct rp_view role = rp_view_make(NULL, 0);
    begin(test_release_at(_i), true);
    record("reader-9", MEMBER_ID);
    ck_assert(node_find_sender(bench.node, rp_view_text("reader-9"), &role));
    ck_assert(rp_view_equal(role, rp_view_text("reader")));
    ck_assert(rp_peers_remove(bench.node->peers, rp_view_text("reader-9")));
    ck_assert_int_eq(node_find_sender(bench.node, rp_view_text("reader-9"), &role),
                     test_release_column(test_release_at(_i)) == RP_RELEASE_ARC_26_09);
    ck_assert(!node_find_sender(bench.node, rp_view_text("stranger"), &role));
    end();
}
