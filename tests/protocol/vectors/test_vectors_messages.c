#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "protocol/wire/auth.h"
#include "tests/lib/test.h"
#include "tests/lib/test_alloc.h"
#include "tests/lib/vectors.h"

/* Checks MACs recorded from Arc 26.09: as release `arc-26.09`, the sending code must produce each
 * MAC, and the receiving code must accept it. */

/* ---- Fixture --------------------------------------------------------------------------------- */

static struct test_alloc memory;
static struct rp_arena arena;
static struct vectors vectors;
static struct vectors_tally tally;

static void setup(void)
{
    test_alloc_init(&memory);
    rp_arena_init(&arena, &memory.alloc);
    vectors_open(&vectors, "hmac_messages");
}

static void teardown(void)
{
    vectors_close(&vectors);
    rp_arena_clear(&arena);
    ck_assert_uint_eq(memory.live_count, 0);
}

static bool is_raft_transport(const json_t *one_case, enum rp_release release)
{
    (void)release;
    return strcmp(vectors_text(one_case, "kind"), "raft_auth") == 0;
}

static const struct vectors_rule RULES[] = {
    {"raft-transport", "a transport that this program does not speak", is_raft_transport},
};

/* ---- Messages -------------------------------------------------------------------------------- */

static struct rp_view json_member_text(const json_t *object, const char *key)
{
    return vectors_member(object, key, &arena);
}

static bool json_member_flag(const json_t *object, const char *key)
{
    return json_is_true(vectors_get(object, key));
}

static void make_join(const json_t *one_case, struct rp_message *message)
{
    message->type = RP_MSG_JOIN_REQUEST;
    message->as.join_request = (struct rp_join_request){
        .node_name = json_member_text(one_case, "node_name"),
        .role = json_member_text(one_case, "role"),
        .raft_addr = json_member_text(one_case, "raft_addr"),
        .api_addr = json_member_text(one_case, "api_addr"),
        .coord_addr = json_member_text(one_case, "coord_addr"),
        .version = json_member_text(one_case, "version"),
        .core_count = vectors_int(vectors_get(one_case, "core_count")),
    };
}

/* If the case records the time as text, parses it as the receiver does. */
static struct rp_wall_time parse_case_wall_time(const json_t *one_case)
{
    int64_t unix_ns = vectors_int(vectors_get(one_case, "unix_nano"));
    int64_t rest_ns = unix_ns % (int64_t)RP_NS_PER_S;
    struct rp_wall_time time = {.unix_s = unix_ns / (int64_t)RP_NS_PER_S, .nsec = (int32_t)rest_ns};
    if (vectors_text(one_case, "wall") != NULL) {
        ck_assert_int_eq(rp_wall_time_parse(json_member_text(one_case, "wall"), &time), 0);
    } else if (rest_ns < 0) {
        time.unix_s -= 1;
        time.nsec += (int32_t)RP_NS_PER_S;
    }
    return time;
}

static void make_heartbeat(const json_t *one_case, struct rp_message *message)
{
    message->type = RP_MSG_HEARTBEAT;
    message->as.heartbeat = (struct rp_heartbeat){
        .state = json_member_text(one_case, "state"),
        .is_leader = json_member_flag(one_case, "is_leader"),
        .timestamp = parse_case_wall_time(one_case),
    };
}

static void make_leave(const json_t *one_case, struct rp_message *message)
{
    message->type = RP_MSG_LEAVE_NOTIFY;
    message->as.leave_notify.reason = json_member_text(one_case, "reason");
}

static struct rp_node_info parse_node_info(const json_t *node)
{
    struct rp_node_info info = {
        .id = json_member_text(node, "id"),
        .name = json_member_text(node, "name"),
        .role = json_member_text(node, "role"),
        .state = json_member_text(node, "state"),
        .raft_addr = json_member_text(node, "raft_addr"),
        .api_addr = json_member_text(node, "api_addr"),
        .coord_addr = json_member_text(node, "coord_addr"),
        .core_count = vectors_int(vectors_get(node, "core_count")),
    };
    return info;
}

static void make_join_response(const json_t *one_case, struct rp_message *message)
{
    const json_t *nodes = vectors_get(one_case, "nodes");
    size_t count = json_array_size(nodes);
    struct rp_node_info *infos = rp_arena_allocate(&arena, (count + 1) * sizeof *infos);
    ck_assert_ptr_nonnull(infos);
    for (size_t row = 0; row < count; row += 1) {
        infos[row] = parse_node_info(json_array_get(nodes, row));
    }
    message->type = RP_MSG_JOIN_RESPONSE;
    message->as.join_response = (struct rp_join_response){
        .is_success = json_member_flag(one_case, "success"),
        .leader_id = json_member_text(one_case, "leader_id"),
        .leader_addr = json_member_text(one_case, "leader_addr"),
        .raft_leader = json_member_text(one_case, "raft_leader"),
        .error = json_member_text(one_case, "error"),
        .has_nodes = nodes != NULL,
        .nodes = infos,
        .node_count = count,
    };
}

static void make_leader_info(const json_t *one_case, struct rp_message *message)
{
    message->type = RP_MSG_LEADER_INFO;
    message->as.leader_info = (struct rp_leader_info){
        .leader_id = json_member_text(one_case, "leader_id"),
        .leader_coord_addr = json_member_text(one_case, "leader_coord_addr"),
        .leader_raft_addr = json_member_text(one_case, "leader_raft_addr"),
    };
}

static void make_forward_ack(const json_t *one_case, struct rp_message *message)
{
    message->type = RP_MSG_FORWARD_APPLY_ACK;
    message->as.forward_apply_ack = (struct rp_forward_apply_ack){
        .status = json_member_text(one_case, "status"),
        .code = json_member_text(one_case, "code"),
        .error = json_member_text(one_case, "error"),
    };
}

static const struct {
    const char *name;
    enum rp_auth_kind kind;
    void (*make)(const json_t *one_case, struct rp_message *message); /* NULL if partly signed */
} KINDS[] = {
    {"join", RP_AUTH_JOIN, make_join},
    {"heartbeat", RP_AUTH_HEARTBEAT, make_heartbeat},
    {"leave", RP_AUTH_LEAVE, make_leave},
    {"join_response", RP_AUTH_ANSWER, make_join_response},
    {"leader_info", RP_AUTH_ANSWER, make_leader_info},
    {"forward_ack", RP_AUTH_ANSWER, make_forward_ack},
    {"fetch", RP_AUTH_FETCH, NULL},
    {"forward", RP_AUTH_FORWARD, NULL},
    {"replicate_sync", RP_AUTH_REPLICATE_SYNC, NULL},
    {"cache_invalidate", RP_AUTH_CACHE_INVALIDATE, NULL},
};
#define KIND_COUNT (sizeof KINDS / sizeof KINDS[0])

static struct rp_auth_tuple build_auth_tuple(const json_t *one_case, size_t kind,
                                             struct rp_message *message)
{
    const char *command = vectors_text(one_case, "payload_hex");
    const json_t *last_seq = vectors_get(one_case, "seq");
    struct rp_auth_tuple tuple = {
        .kind = KINDS[kind].kind,
        .nonce = json_member_text(one_case, "nonce"),
        .node_id = json_member_text(one_case, "node_id"),
        .cluster = json_member_text(one_case, "cluster"),
        .timestamp = vectors_int(vectors_get(one_case, "timestamp")),
        .path = json_member_text(one_case, "path"),
        .last_seq = last_seq == NULL ? 0 : vectors_uint(last_seq),
        .has_binary_entries = json_member_flag(one_case, "bin_entries"),
        .message = message,
    };
    if (command != NULL) {
        tuple.command = vectors_hex(command, &arena);
    }
    if (KINDS[kind].make != NULL) {
        KINDS[kind].make(one_case, message);
    }
    return tuple;
}

/* ---- Tests ----------------------------------------------------------------------------------- */

static bool mac_matches_vector(const json_t *one_case)
{
    char mac[RP_SHA256_HEX];
    struct rp_auth *auth = NULL;
    struct rp_message message;
    size_t kind = 0;
    memset(&message, 0, sizeof message);
    while (kind < KIND_COUNT && strcmp(KINDS[kind].name, vectors_text(one_case, "kind")) != 0) {
        kind += 1;
    }
    if (kind == KIND_COUNT) {
        return false;
    }
    struct rp_auth_tuple tuple = build_auth_tuple(one_case, kind, &message);
    struct rp_view expected = rp_view_text(json_string_value(vectors_expect(one_case, "26.09")));
    ck_assert_int_eq(rp_auth_new(rp_release_traits(RP_RELEASE_ARC_26_09),
                                 json_member_text(one_case, "secret"), &memory.alloc, &auth),
                     0);
    bool is_made = rp_auth_sign(auth, &tuple, mac) == 0 &&
                   rp_view_equal(rp_view_make(mac, sizeof mac), expected);
    bool is_taken =
        rp_auth_check(auth, &tuple, expected, tuple.timestamp, RP_MAC_TOLERANCE_S) == RP_AUTH_OK;
    rp_auth_free(auth);
    return is_made && is_taken;
}

TEST(macs_are_made_and_accepted)
{
    vectors_tally_init(&tally, "hmac_messages", RULES, 1);
    for (size_t index = 0; index < vectors_count(&vectors); index += 1) {
        const json_t *one_case = vectors_case(&vectors, index);
        ck_assert_msg(
            vectors_tally_add(&tally, one_case, RP_RELEASE_ARC_26_09, mac_matches_vector(one_case)),
            "%s", vectors_id(one_case));
    }
    vectors_tally_print(&tally);
    ck_assert_uint_eq(tally.compared_count, 159);
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
