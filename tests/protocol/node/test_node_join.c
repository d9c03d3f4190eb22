/* Whose join a leader believes (behaviour.md 5.4). */

#include "protocol/manifest/command.h"
#include "protocol/node/membership/node_membership_internal.h"
#include "tests/lib/node_bench.h"
#include "tests/lib/releases.h"
#include "tests/lib/test.h"

static struct node_bench bench;

static void begin(enum rp_release release)
{
    char note[160];
    node_bench_begin(&bench, "secret");
    bench.release = release;
    ck_assert_int_eq(node_bench_bear(&bench, true, note), 0);
}

static void record(uint64_t index, int64_t joined_unix_s, bool is_bound)
{
    struct rp_buffer command;
    struct rp_node_record record = {
        .id = rp_view_text("reader-1"),
        .role = rp_view_text("reader"),
        .address = rp_view_text("10.0.0.2:9100"),
        .state = rp_view_text("healthy"),
        .raft_id = 77,
        .joined_unix_s = joined_unix_s,
        .is_bound_fetch = is_bound,
    };
    rp_buffer_init(&command, &bench.memory.alloc, 4096);
    ck_assert_int_eq(rp_command_encode_node(&command, RP_CMD_ADD_NODE, &record), 0);
    const struct rp_consensus_events *events = rp_node_consensus_events(bench.node);
    ck_assert_int_eq(events->apply(events->context, index, 1, rp_buffer_view(&command)), 0);
    rp_buffer_clear(&command);
}

/* As reader-1 makes it, now. */
static struct rp_join_request request_of(void)
{
    struct rp_join_request request = {
        .node_id = rp_view_text("reader-1"),
        .node_name = rp_view_text("reader-1"),
        .role = rp_view_text("reader"),
        .cluster_name = bench.node->cluster,
        .raft_addr = rp_view_text("10.0.0.2:9200"),
        .coord_addr = rp_view_text("10.0.0.2:9100"),
        .auth_nonce = rp_view_text("00"),
        .auth_timestamp = node_wall_s(bench.node),
        .raft_id = 77,
        .is_bound_fetch = true,
    };
    return request;
}

static void strip(struct rp_join_request *request)
{
    request->bound_hmac = rp_view_make(NULL, 0);
    request->is_bound_fetch = false;
}

/* ---- With a second MAC ------------------------------------------------------------------------- */

/* It is good at the node that it names, unchanged; nowhere else, and not for less. */
TEST(second_mac_is_for_one_leader, .end = 5)
{
    static const struct {
        const char *name;
        const char *addressee; /* NULL: the bench's own id */
        const char *role;
        enum node_join_proof proof;
    } rows[] = {
        {"for us", NULL, "reader", NODE_JOIN_FOR_US},
        {"for whoever answers", "", "reader", NODE_JOIN_FOR_ANYBODY},
        {"for another", "writer-9", "reader", NODE_JOIN_UNPROVEN},
        {"for us, changed", NULL, "writer", NODE_JOIN_UNPROVEN},
        {"for whoever answers, changed", "", "writer", NODE_JOIN_UNPROVEN},
    };
    char mac[RP_SHA256_HEX];
    begin(RP_RELEASE_CURRENT);
    struct rp_join_request request = request_of();
    struct rp_view addressee =
        rows[_i].addressee == NULL ? node_id(bench.node) : rp_view_text(rows[_i].addressee);
    ck_assert_int_eq(node_join_bind(bench.node, &request, addressee, mac), 0);
    request.role = rp_view_text(rows[_i].role);
    ck_assert_msg(node_join_prove(bench.node, &request) == rows[_i].proof, "%s", rows[_i].name);
    node_bench_end(&bench);
}

/* ---- Without one --------------------------------------------------------------------------------- */

/* It is missed where the record says that the node signs it, unless that life said goodbye before. */
TEST(stripped_join_needs_a_goodbye, .end = 9)
{
    static const struct {
        const char *name;
        bool has_record, is_bound, claims, has_left;
        int64_t after_s; /* from the goodbye to the join */
        const char *role;
        enum node_join_proof proof;
    } rows[] = {
        {"nobody knows it", false, false, false, false, 0, "reader", NODE_JOIN_FOR_US},
        {"known as older", true, false, false, false, 0, "writer", NODE_JOIN_FOR_US},
        {"known as signing", true, true, false, false, 0, "reader", NODE_JOIN_UNPROVEN},
        {"unknown, but says so itself", false, false, true, false, 0, "reader", NODE_JOIN_UNPROVEN},
        {"known as older, says so itself", true, false, true, false, 0, "reader",
         NODE_JOIN_UNPROVEN},
        {"after its goodbye", true, true, false, true, 1, "reader", NODE_JOIN_FOR_US},
        {"in the second of its goodbye", true, true, false, true, 0, "reader", NODE_JOIN_UNPROVEN},
        {"before its goodbye", true, true, false, true, -1, "reader", NODE_JOIN_UNPROVEN},
        {"after its goodbye, in another role", true, true, false, true, 1, "writer",
         NODE_JOIN_UNPROVEN},
    };
    begin(RP_RELEASE_CURRENT);
    bench.is_leader = true;
    struct rp_join_request request = request_of();
    strip(&request);
    request.is_bound_fetch = rows[_i].claims;
    request.role = rp_view_text(rows[_i].role);
    if (rows[_i].has_record) {
        record(1, request.auth_timestamp - 100, rows[_i].is_bound);
    }
    if (rows[_i].has_left) {
        rp_peers_left(bench.node->peers, request.node_id, request.auth_timestamp - rows[_i].after_s,
                      false);
    }
    ck_assert_msg(node_join_prove(bench.node, &request) == rows[_i].proof, "%s", rows[_i].name);
    node_bench_end(&bench);
}

/* A goodbye is good for one life: news of the node keep it, its next join ends it. */
TEST(goodbye_ends_with_the_next_join)
{
    begin(RP_RELEASE_CURRENT);
    struct rp_join_request request = request_of();
    strip(&request);
    record(1, request.auth_timestamp - 100, true);
    rp_peers_left(bench.node->peers, request.node_id, request.auth_timestamp - 1, false);
    record(2, request.auth_timestamp - 100, true);
    ck_assert_int_eq(node_join_prove(bench.node, &request), NODE_JOIN_FOR_US);
    record(3, request.auth_timestamp, true);
    ck_assert_int_eq(node_join_prove(bench.node, &request), NODE_JOIN_UNPROVEN);
    node_bench_end(&bench);
}

/* A clock that was set back can give the next join the timestamp of the last one. */
TEST(a_join_with_the_same_timestamp_ends_a_leave)
{
    begin(RP_RELEASE_CURRENT);
    const struct rp_view id = rp_view_text("reader-1");
    record(1, 1000, true);
    ck_assert(rp_peers_heartbeat(bench.node->peers, id, rp_view_text("leaving"), 0));
    rp_peers_left(bench.node->peers, id, 1060, true);
    record(2, 1000, true);
    ck_assert_int_eq(rp_node_lists(bench.node, id), RP_PEER_HEALTHY);
    node_bench_end(&bench);
}

/* Older releases neither sign nor miss it. */
TEST(older_release_demands_nothing, .end = test_release_count() - 1)
{
    char mac[RP_SHA256_HEX];
    begin(test_release_at(_i));
    struct rp_join_request request = request_of();
    ck_assert_int_eq(node_join_bind(bench.node, &request, node_id(bench.node), mac), 0);
    ck_assert_uint_eq(request.bound_hmac.length_bytes, 0);
    ck_assert_int_eq(node_join_prove(bench.node, &request), NODE_JOIN_FOR_US);
    node_bench_end(&bench);
}

/* ---- Our own record ------------------------------------------------------------------------------ */

/* What the node says of itself, but for the time. */
static void record_self(int64_t joined_unix_s)
{
    struct rp_buffer command;
    struct rp_node_record record = {
        .id = node_id(bench.node),
        .role = rp_view_text(bench.config.role),
        .address = rp_view_text(bench.config.advertise_addr),
        .state = rp_view_text("healthy"),
        .raft_id = 7,
        .raft_address = rp_view_text(bench.config.raft_advertise_addr),
        .joined_unix_s = joined_unix_s,
        .is_bound_fetch = bench.release == RP_RELEASE_CURRENT,
    };
    rp_buffer_init(&command, &bench.memory.alloc, 4096);
    ck_assert_int_eq(rp_command_encode_node(&command, RP_CMD_ADD_NODE, &record), 0);
    const struct rp_consensus_events *events = rp_node_consensus_events(bench.node);
    ck_assert_int_eq(events->apply(events->context, 1, 1, rp_buffer_view(&command)), 0);
    rp_buffer_clear(&command);
}

/* A leave notice names the record, so a clock that was set back is no reason to join again. */
TEST(record_from_the_future_holds)
{
    begin(RP_RELEASE_CURRENT);
    record_self(node_wall_s(bench.node) + 3600);
    ck_assert(node_own_record_holds(bench.node));
    node_bench_end(&bench);
}

/* ---- A leader's own record (behaviour.md 13.3) ---------------------------------------------------- */

#define MINUTE_NS (60 * RP_NS_PER_S)

/* Its record is missing, or of another address. */
static const struct {
    const char *name;
    enum rp_release release;
    bool has_record, is_late;
    int count; /* of proposals, while each is refused */
} announcements[] = {
    {"arc, unknown", RP_RELEASE_ARC, false, false, 1},
    {"arc, known at another address", RP_RELEASE_ARC, true, false, 0},
    {"arc-26.09, known at another address", RP_RELEASE_ARC_26_09, true, false, 1},
    {"arc-26.09, long after its start", RP_RELEASE_ARC_26_09, false, true, 0},
    {"current, known at another address", RP_RELEASE_CURRENT, true, true, 3},
};

static bool proposes(void)
{
    size_t before = bench.consensus_call_count;
    node_self_record_check(bench.node);
    if (bench.consensus_call_count == before) {
        return false;
    }
    node_bench_end_call(&bench.consensus_calls[before], RP_ERR_NOT_LEADER);
    node_bench_fire_many(&bench, 2); /* the answer is one of them */
    return true;
}

TEST(leader_announces_itself, .end = 5)
{
    int count = 0;
    begin(announcements[_i].release);
    if (announcements[_i].has_record) {
        record_self(0);
        node_bench_set_text(&bench, &bench.node->config.advertise_addr, "10.0.0.9:9100");
    }
    bench.node->phase = NODE_RUNNING;
    bench.node->membership->began_ns = bench.now_ns;
    bench.is_leader = true;
    bench.now_ns += announcements[_i].is_late ? MINUTE_NS : 0;
    for (int look = 0; look < 3; look += 1) {
        count += proposes();
    }
    ck_assert_msg(count == announcements[_i].count, "%s: %d", announcements[_i].name, count);
    node_bench_end(&bench);
}
