/* Heartbeats, and a leader that its peers cannot use (behaviour.md 9.3, 9.5). */

#include "protocol/manifest/command.h"
#include "protocol/node/membership/node_membership_internal.h"
#include "tests/lib/node_bench.h"
#include "tests/lib/test.h"

static struct node_bench bench;
static rp_conn dialled[2]; /* the latest connection to each peer */

static const struct {
    const char *id, *address;
    uint64_t raft_id;
} peers[] = {{"reader-2", "10.0.0.2:9100", 77}, {"reader-3", "10.0.0.3:9100", 78}};

static int dial(void *state, struct rp_view address, rp_conn *conn_out)
{
    *conn_out = ++((struct node_bench *)state)->handle_count;
    for (int row = 0; row < ROWS(peers); row += 1) {
        if (rp_view_equal(address, rp_view_text(peers[row].address))) {
            dialled[row] = *conn_out;
        }
    }
    return 0;
}

/* Makes a peer known that heartbeats go to. */
static uint64_t applied_index;

static void record_peer(int row)
{
    struct rp_buffer command;
    struct rp_node_record record = {
        .id = rp_view_text(peers[row].id),
        .role = rp_view_text("reader"),
        .address = rp_view_text(peers[row].address),
        .state = rp_view_text("healthy"),
        .raft_id = peers[row].raft_id,
        .joined_unix_s = (int64_t)applied_index, /* another life each time */
    };
    rp_buffer_init(&command, &bench.memory.alloc, 4096);
    ck_assert_int_eq(rp_command_encode_node(&command, RP_CMD_ADD_NODE, &record), 0);
    const struct rp_consensus_events *events = rp_node_consensus_events(bench.node);
    applied_index += 1;
    ck_assert_int_eq(events->apply(events->context, applied_index, 1, rp_buffer_view(&command)), 0);
    rp_buffer_clear(&command);
}

static void begin_in(const char *zone, enum rp_release release, bool is_leader)
{
    char note[160];
    applied_index = 0;
    node_bench_begin(&bench, "secret");
    node_bench_set_text(&bench, &bench.config.zone, zone);
    bench.release = release;
    bench.is_leader = is_leader;
    bench.ports.net.dial = dial;
    ck_assert_int_eq(node_bench_bear(&bench, true, note), 0);
    record_peer(0);
    record_peer(1);
    ck_assert_int_eq(rp_node_start(bench.node), 0);
}

static void begin(enum rp_release release, bool is_leader)
{
    begin_in("", release, is_leader);
}

static void receive(rp_conn conn, const struct rp_message *message)
{
    struct rp_view frame;
    struct rp_block *block;
    uint8_t *bytes;
    ck_assert_int_eq(node_encode(bench.node, message, &frame), 0);
    ck_assert_int_eq(rp_block_new(&bench.memory.alloc, frame.length_bytes, &block, &bytes), 0);
    memcpy(bytes, frame.bytes, frame.length_bytes);
    bench.node->net_events.received(bench.node->net_events.context, conn, rp_chunk_of(block));
    rp_block_release(block);
}

/* A peer answers our heartbeat. */
static void answer(void)
{
    struct rp_message ack = {.type = RP_MSG_HEARTBEAT_ACK};
    ack.as.heartbeat_ack.node_id = rp_view_text("reader-2");
    bench.node->net_events.connected(bench.node->net_events.context, dialled[0], 0);
    receive(dialled[0], &ack);
}

/* A peer takes the connection and closes it without a word: it does not believe us. */
static void turn_away(int row)
{
    const struct rp_net_events *events = &bench.node->net_events;
    events->connected(events->context, dialled[row], 0);
    events->ended(events->context, dialled[row], 0);
}

/* Its own arrives, as older releases send it: without a MAC. */
static void call(void)
{
    struct rp_message heartbeat = {.type = RP_MSG_HEARTBEAT};
    heartbeat.as.heartbeat.node_id = rp_view_text("reader-2");
    heartbeat.as.heartbeat.state = rp_view_text("healthy");
    rp_conn conn = ++bench.handle_count;
    bench.node->net_events.accepted(bench.node->net_events.context, conn);
    receive(conn, &heartbeat);
}

/* Until the next health check is over. */
static void await_check(void)
{
    uint64_t armed = bench.node->membership->health_timer.port_handle;
    bench.node->is_store_silent = false; /* the bench's store never answers, like a stuck disk */
    while (bench.node->membership->health_timer.port_handle == armed) {
        node_bench_fire(&bench);
    }
}

/* Which checks, from 1 on, asked for a transfer; each failed at once. */
static void run_checks(int count, bool is_answered, bool is_called, char marks[])
{
    for (int row = 0; row < count; row += 1) {
        if (is_answered) {
            answer();
        }
        if (is_called) {
            call();
        }
        await_check();
        marks[row] = bench.transfer != NULL ? 'T' : '-';
        if (bench.transfer != NULL) {
            node_bench_end_call(&bench.transfer, RP_ERR_UNREACHABLE);
        }
    }
    marks[count] = '\0';
}

static const struct {
    const char *name;
    enum rp_release release;
    bool is_leader, is_answered, is_called;
    const char *marks;
} rows[] = {
    {"nobody calls", RP_RELEASE_CURRENT, true, true, false, "--T--T--"},
    {"somebody calls", RP_RELEASE_CURRENT, true, true, true, "--------"},
    {"nobody answers either", RP_RELEASE_CURRENT, true, false, false, "--------"},
    {"another one leads", RP_RELEASE_CURRENT, false, true, false, "--------"},
    {"an older release", RP_RELEASE_ARC, true, true, false, "--------"},
};

/* Three intervals make it hand over, and three more make it try again. */
TEST(leader_that_nobody_reaches_hands_over, .end = ROWS(rows))
{
    char marks[16];
    begin(rows[_i].release, rows[_i].is_leader);
    run_checks(8, rows[_i].is_answered, rows[_i].is_called, marks);
    ck_assert_msg(strcmp(marks, rows[_i].marks) == 0, "%s: %s, not %s", rows[_i].name, marks,
                  rows[_i].marks);
    node_bench_end(&bench);
}

/* One heartbeat among silent intervals is enough to stay. */
TEST(one_call_starts_the_count_anew)
{
    char marks[16];
    begin(RP_RELEASE_CURRENT, true);
    run_checks(2, true, false, marks);
    run_checks(1, true, true, marks);
    run_checks(3, true, false, marks);
    ck_assert_str_eq(marks, "--T");
    node_bench_end(&bench);
}

/* A process that was paused finds its check overdue before it reads what came meanwhile. */
TEST(paused_leader_reads_before_it_judges)
{
    char marks[16];
    begin(RP_RELEASE_CURRENT, true);
    run_checks(1, true, false, marks);
    answer();
    bench.now_ns += 60 * RP_NS_PER_S;
    run_checks(1, false, false, marks);
    ck_assert_str_eq(marks, "-");
    run_checks(3, true, true, marks);
    ck_assert_str_eq(marks, "---");
    node_bench_end(&bench);
}

/* ---- Turned away --------------------------------------------------------------------------------- */

static const struct {
    const char *name;
    enum rp_release release;
    bool is_leader;
    const char *replies; /* of the two peers: answers, turns us away, or is silent */
    const char *marks;
} refusals[] = {
    {"both turn us away", RP_RELEASE_CURRENT, true, "xx", "--T--T--"},
    {"one may be wrong itself", RP_RELEASE_CURRENT, true, "x-", "--------"},
    {"one believes us", RP_RELEASE_CURRENT, true, "ax", "--------"},
    {"another one leads", RP_RELEASE_CURRENT, false, "xx", "--------"},
    {"an older release", RP_RELEASE_ARC, true, "xx", "--------"},
};

/* A leader with a wrong clock believes nobody, and nobody believes it. Theirs arrive all the same. */
TEST(leader_that_all_turn_away_hands_over, .end = ROWS(refusals))
{
    char marks[16] = "";
    begin(refusals[_i].release, refusals[_i].is_leader);
    await_check(); /* The greetings time out, so that each peer has one open heartbeat. */
    for (int check = 0; check < 8; check += 1) {
        for (int row = 0; row < ROWS(peers); row += 1) {
            if (refusals[_i].replies[row] == 'x') {
                turn_away(row);
            }
        }
        run_checks(1, refusals[_i].replies[0] == 'a', true, marks + check);
    }
    ck_assert_msg(strcmp(marks, refusals[_i].marks) == 0, "%s: %s, not %s", refusals[_i].name,
                  marks, refusals[_i].marks);
    node_bench_end(&bench);
}

/* One peer that ends many connections within an interval is one peer. */
TEST(refusals_are_counted_by_peer)
{
    char marks[16];
    begin(RP_RELEASE_CURRENT, true);
    for (int check = 0; check < 4; check += 1) {
        turn_away(0);
        record_peer(0);
        node_health_greet(bench.node);
        turn_away(0);
        run_checks(1, false, true, marks);
        ck_assert_str_eq(marks, "-");
    }
    node_bench_end(&bench);
}

/* Whoever gave no answer is not dialled again for each newcomer. */
TEST(peers_are_greeted_once)
{
    begin(RP_RELEASE_CURRENT, false);
    node_health_greet(bench.node);
    rp_conn first = dialled[0], second = dialled[1];
    ck_assert(first != 0 && second != 0);
    record_peer(1);
    node_health_greet(bench.node);
    ck_assert_uint_eq(dialled[0], first);
    ck_assert_uint_ne(dialled[1], second);
    node_bench_end(&bench);
}

/* ---- What a heartbeat says ----------------------------------------------------------------------- */

/* As the peer signs it; the state is not under the MAC. */
static void call_signed(const char *state)
{
    char mac[RP_SHA256_HEX];
    struct rp_auth_tuple tuple = {
        .kind = RP_AUTH_HEARTBEAT,
        .nonce = rp_view_text("00"),
        .node_id = rp_view_text("reader-2"),
        .cluster = bench.node->cluster,
        .timestamp = node_wall_s(bench.node),
    };
    ck_assert_int_eq(rp_auth_sign(bench.node->auth, &tuple, mac), 0);
    struct rp_message heartbeat = {.type = RP_MSG_HEARTBEAT};
    heartbeat.as.heartbeat.node_id = tuple.node_id;
    heartbeat.as.heartbeat.state = rp_view_text(state);
    heartbeat.as.heartbeat.auth_nonce = tuple.nonce;
    heartbeat.as.heartbeat.auth_timestamp = tuple.timestamp;
    heartbeat.as.heartbeat.auth_hmac = rp_view_make(mac, sizeof mac);
    rp_conn conn = ++bench.handle_count;
    bench.node->net_events.accepted(bench.node->net_events.context, conn);
    receive(conn, &heartbeat);
}

static const struct {
    enum rp_release release;
    const char *said;
    enum rp_peer_state state;
} words[] = {
    {RP_RELEASE_CURRENT, "healthy", RP_PEER_HEALTHY},
    {RP_RELEASE_CURRENT, "leaving", RP_PEER_HEALTHY},
    {RP_RELEASE_CURRENT, "dead", RP_PEER_HEALTHY},
    {RP_RELEASE_ARC, "leaving", RP_PEER_LEAVING},
};

/* Whoever sees a heartbeat on its way may change its words, and take nobody out of service by it. */
TEST(heartbeat_shows_life_whatever_it_says, .end = ROWS(words))
{
    begin(words[_i].release, true);
    call_signed(words[_i].said);
    const struct rp_peer *peer = rp_peers_get(bench.node->peers, rp_view_text("reader-2"));
    ck_assert(peer->has_heartbeat);
    ck_assert_msg(peer->state == words[_i].state, "%s makes it %s", words[_i].said,
                  peer->state_text);
    node_bench_end(&bench);
}

static const struct {
    const char *name;
    enum rp_release release;
    const char *zone;
    struct rp_message answer;
    bool is_near;
} answers[] = {
    {"own zone",
     RP_RELEASE_CURRENT,
     "a",
     {RP_MSG_HEARTBEAT_ACK, {.heartbeat_ack = {.zone = {(const uint8_t *)"a", 1}}}},
     true},
    {"another zone",
     RP_RELEASE_CURRENT,
     "a",
     {RP_MSG_HEARTBEAT_ACK, {.heartbeat_ack = {.zone = {(const uint8_t *)"b", 1}}}},
     false},
    {"an older peer", RP_RELEASE_CURRENT, "a", {.type = RP_MSG_HEARTBEAT_ACK}, false},
    {"nobody has a zone", RP_RELEASE_CURRENT, "", {.type = RP_MSG_HEARTBEAT_ACK}, false},
    {"no answer to a heartbeat", RP_RELEASE_CURRENT, "a", {.type = RP_MSG_LEADER_INFO}, false},
    {"an older release", RP_RELEASE_ARC, "a", {.type = RP_MSG_HEARTBEAT_ACK}, false},
};

/* Whoever answers at an address says in which zone it is. */
TEST(answer_tells_the_zone, .end = ROWS(answers))
{
    begin_in(answers[_i].zone, answers[_i].release, false);
    bench.node->net_events.connected(bench.node->net_events.context, dialled[0], 0);
    receive(dialled[0], &answers[_i].answer);
    const struct rp_peer *peer = rp_peers_get(bench.node->peers, rp_view_text("reader-2"));
    ck_assert_msg(peer->is_reached, "%s", answers[_i].name);
    ck_assert_msg(peer->is_near == answers[_i].is_near, "%s", answers[_i].name);
    node_bench_end(&bench);
}
