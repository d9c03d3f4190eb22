/* protocol/registration/forward_client.c: behaviour.md 3, wire.md 5.5 and 7 */
#include "protocol/wire/nonce.h"
#include "tests/lib/forward_bench.h"
#include "tests/lib/test.h"

static void open_proven_link(void)
{
    request(DELETE_COMMAND);
    client_ack("ok", "");
    story[0] = '\0';
}

TEST(requests_follow_each_other_after_the_first_success)
{
    lead("l:1");
    for (uint64_t number = 1; number <= 3; number += 1) {
        submit(number, DELETE_COMMAND);
    }
    client_event(RP_FORWARD_CLIENT_EV_CONNECTED, 0);
    client_ack("ok", "");
    client_ack("error", "apply_failed");
    client_ack("ok", "");
    ck_assert_str_eq(story, "connect l:1 send end 1=0 send send end 2=-16:apply_failed end 3=0 ");
}

TEST(request_beyond_the_window_waits)
{
    open_proven_link();
    for (uint64_t number = 2; number < 2 + RP_FORWARD_WINDOW_MAX; number += 1) {
        submit(number, DELETE_COMMAND);
    }
    story[0] = '\0';
    submit(99, DELETE_COMMAND);
    client_ack("ok", "");
    ck_assert_str_eq(story, "end 2=0 send ");
}

/* A leader of 0.6.0 closes the connection if more than one largest frame waits behind its current request. */
TEST(large_requests_do_not_overfill_an_older_leader)
{
    static char command[RP_FRAME_LENGTH_MAX / 3];
    memset(command, ' ', sizeof command - 1);
    open_proven_link();
    for (uint64_t number = 2; number <= 4; number += 1) {
        submit(number, command);
    }
    ck_assert_str_eq(story, "send send ");
}

TEST(failed_connection_ends_all_requests_in_order)
{
    open_proven_link();
    submit(2, DELETE_COMMAND);
    submit(3, DELETE_COMMAND);
    client_event(RP_FORWARD_CLIENT_EV_CLOSED, RP_ERR_RESET);
    ck_assert_str_eq(story, "send send close end 2=-11 end 3=-11 ");
}

/* If the first request is dropped on the way, the success of the second must not acknowledge it. */
TEST(answer_to_another_request_ends_the_connection)
{
    open_proven_link();
    submit(2, DELETE_COMMAND);
    submit(3, DELETE_COMMAND);
    struct rp_message ack = {.type = RP_MSG_FORWARD_APPLY_ACK};
    ack.as.forward_apply_ack =
        (struct rp_forward_apply_ack){.status = rp_view_text("ok"), .count = 3};
    rp_buffer_reset(&acks);
    ck_assert_int_eq(rp_message_encode(traits, &ack, &acks), 0);
    client_receive(rp_buffer_view(&acks));
    ck_assert_str_eq(story, "send send close end 2=-25 end 3=-25 ");
}

TEST(arc_sends_one_request_at_a_time, .setup = setup_arc, .teardown = teardown)
{
    open_proven_link();
    submit(2, DELETE_COMMAND);
    submit(3, DELETE_COMMAND);
    client_ack("ok", "");
    ck_assert_str_eq(story, "send end 2=0 send ");
}

/* Until the connection has brought a success, the next request waits for the answer. */
TEST(requests_go_one_after_another_on_one_connection)
{
    lead("l:1");
    submit(1, DELETE_COMMAND);
    submit(2, DELETE_COMMAND);
    client_event(RP_FORWARD_CLIENT_EV_CONNECTED, 0);
    client_ack("ok", "");
    client_ack("ok", "");
    submit(3, DELETE_COMMAND);
    ck_assert_str_eq(story, "connect l:1 send end 1=0 send end 2=0 send ");
}

struct ack_row {
    const char *status, *code;
    int error;
    const char *told;
};
static const struct ack_row ACKS[] = {
    {"ok", "", 0, ""},
    {"ok", "auth", 0, ""},
    {"error", "invalid_command", RP_ERR_INVALID, ":invalid_command"},
    {"error", "apply_failed", RP_ERR_LEADERSHIP_LOST, ":apply_failed"},
    {"error", "raft_unavailable", RP_ERR_UNREACHABLE, ":raft_unavailable"},
    {"error", "NOT_LEADER", RP_ERR_TYPE, ":unknown"},
    {"error", "", RP_ERR_TYPE, ":unknown"},
    {"OK", "", RP_ERR_TYPE, ":unknown"},
};

/* Every answer but `auth` and `not_leader` ends the request and keeps the connection. */
TEST(ack_ends_request_and_keeps_connection, .end = ROWS(ACKS))
{
    char expected[128];
    request(DELETE_COMMAND);
    story[0] = '\0';
    client_ack(ACKS[_i].status, ACKS[_i].code);
    submit(2, DELETE_COMMAND);
    snprintf(expected, sizeof expected, "end 1=%d%s send ", ACKS[_i].error, ACKS[_i].told);
    ck_assert_str_eq(story, expected);
}

/* The connection may have reached another process at the leader's address. */
TEST(failed_authentication_dials_again)
{
    char expected[128];
    request(DELETE_COMMAND);
    story[0] = '\0';
    client_ack("error", "auth");
    submit(2, DELETE_COMMAND);
    snprintf(expected, sizeof expected, "close end 1=%d:auth connect l:1 ", RP_ERR_AUTH);
    ck_assert_str_eq(story, expected);
}

static void refuse_for_process(uint64_t process)
{
    const struct rp_message message = {.type = RP_MSG_FORWARD_APPLY_ACK,
                                       .as.forward_apply_ack = {.status = rp_view_text("error"),
                                                                .code = rp_view_text("auth"),
                                                                .process = process}};
    rp_buffer_reset(&acks);
    ck_assert_int_eq(rp_message_encode(traits, &message, &acks), 0);
    client_receive(rp_buffer_view(&acks));
}

/* wire.md 8.13 */
TEST(request_is_signed_again_once_for_the_named_process)
{
    char expected[128];
    request(DELETE_COMMAND);
    story[0] = '\0';
    refuse_for_process(RP_PROCESS_UNKNOWN + 7);
    ck_assert_uint_eq(stamped_process, RP_PROCESS_UNKNOWN + 7);
    refuse_for_process(RP_PROCESS_UNKNOWN + 8);
    snprintf(expected, sizeof expected, "send close end 1=%d:auth ", RP_ERR_AUTH);
    ck_assert_str_eq(story, expected);
}

/* That process may also accept the leader's name, which it once had. */
TEST(answer_of_a_follower_dials_again)
{
    char expected[128];
    request(DELETE_COMMAND);
    story[0] = '\0';
    client_ack("error", "not_leader");
    submit(2, DELETE_COMMAND);
    snprintf(expected, sizeof expected, "close end 1=%d:not_leader connect l:1 ", RP_ERR_NO_LEADER);
    ck_assert_str_eq(story, expected);
}

/* Whoever proposed is told why in the leader's words, as long as they are words of the protocol; other
 * bytes of a peer go no further. */
static const struct {
    const char *code, *text, *told;
} TEXTS[] = {
    {"auth", "unauthorized role", "unauthorized role"},
    {"invalid_command", "command type not allowed via forwarding",
     "command type not allowed via forwarding"},
    {"apply_failed", "invalid argument", "invalid argument"},
    {"auth", "unauthorized role ", "authentication failed"},
    {"apply_failed", "rm -rf", "leadership lost, outcome unknown"},
};

TEST(text_of_the_ack_is_told_if_it_is_known, .end = ROWS(TEXTS))
{
    request(DELETE_COMMAND);
    client_ack_text("error", TEXTS[_i].code, TEXTS[_i].text);
    ck_assert_str_eq(told_text, TEXTS[_i].told);
}

/* Transport error: the request fails, is never sent again, and the next one dials. */
TEST(lost_connection_fails_request_and_next_dials)
{
    request(DELETE_COMMAND);
    submit(2, DELETE_COMMAND);
    story[0] = '\0';
    client_event(RP_FORWARD_CLIENT_EV_CLOSED, RP_ERR_RESET);
    ck_assert_str_eq(story, "close end 1=-11 connect l:1 ");
}

/* Five seconds in all, for the dial as for the answer, whatever bytes trickle in. */
TEST(five_seconds_bound_the_whole_round_trip)
{
    lead("l:1");
    submit(1, DELETE_COMMAND);
    ck_assert_uint_eq(rp_forward_client_deadline(client), now_ns + RP_FORWARD_TIMEOUT_NS);
    now_ns += RP_FORWARD_TIMEOUT_NS - 1;
    client_event(RP_FORWARD_CLIENT_EV_CONNECTED, 0);
    client_receive(rp_view_make("\0", 1));
    now_ns += 1;
    client_event(RP_FORWARD_CLIENT_EV_TIMER, 0);
    ck_assert_str_eq(story, "connect l:1 send close end 1=-9 ");
    ck_assert_uint_eq(rp_forward_client_deadline(client), RP_TIME_NEVER);
}

/* Another leader: what is on the old connection may still commit, what waits goes to the new one. */
TEST(leader_change_drops_connection)
{
    request(DELETE_COMMAND);
    submit(2, DELETE_COMMAND);
    story[0] = '\0';
    lead("l:2");
    lead("l:2");
    ck_assert_str_eq(story, "close end 1=-16 connect l:2 ");
    lead("");
    ck_assert_str_eq(story, "close end 1=-16 connect l:2 close end 2=-16 ");
    submit(3, DELETE_COMMAND);
    ck_assert_ptr_nonnull(strstr(story, "end 3=-15 "));
}

/* Another node at the same address is another leader, but to a release that names none. */
TEST(other_leader_at_same_address_is_dialled_anew)
{
    request_of("l1", DELETE_COMMAND);
    story[0] = '\0';
    lead_as("l:1", "l2");
    ck_assert_str_eq(story, "close end 1=-16 ");
    submit(2, DELETE_COMMAND);
    ck_assert_str_eq(story, "close end 1=-16 connect l:1 ");
}
TEST(other_leader_at_same_address_is_nothing_to_arc, .setup = setup_arc, .teardown = teardown)
{
    request_of("l1", DELETE_COMMAND);
    story[0] = '\0';
    lead_as("l:1", "l2");
    ck_assert_str_eq(story, "");
}

/* A failed dial leaves nothing to close. */
TEST(failed_dial_fails_request)
{
    lead("l:1");
    submit(1, DELETE_COMMAND);
    client_event(RP_FORWARD_CLIENT_EV_CONNECTED, RP_ERR_REFUSED);
    ck_assert_str_eq(story, "connect l:1 end 1=-12 ");
    ck_assert(rp_forward_client_is_idle(client));
}

/* Garbage, another kind of frame, or bytes that nobody asked for. */
TEST(misconduct_closes_the_connection, .end = 6)
{
    static const struct {
        const char *name;
        const char *bytes;
        size_t length_bytes;
    } rows[] = {
        {"zero length", "\0\0\0\0", 4},
        {"too large", "\x7f\0\0\0", 4},
        {"unknown type", "\0\0\0\3\x7f{}", 7},
        {"heartbeat ack", "\0\0\0\3\x05{}", 7},
        {"no JSON", "\0\0\0\2\x31x", 6},
        {"two answers", "\0\0\0\x10\x31{\"status\":\"ok\"}\0", 21},
    };
    request(DELETE_COMMAND);
    client_receive(rp_view_make(rows[_i].bytes, rows[_i].length_bytes));
    ck_assert_msg(strstr(story, "close ") != NULL, "row %d %s: %s", _i, rows[_i].name, story);
    ck_assert(rp_forward_client_is_idle(client));
}

/* A stop ends them all, each once. */
TEST(cancel_ends_every_request)
{
    request(DELETE_COMMAND);
    submit(2, DELETE_COMMAND);
    story[0] = '\0';
    client_event(RP_FORWARD_CLIENT_EV_CANCEL_ALL, 0);
    ck_assert_str_eq(story, "close end 1=-8 end 2=-8 ");
}

/* The leader closes after 30 idle seconds: `current` dials again, `arc` loses the next request. */
TEST(idle_close_is_noticed)
{
    request(DELETE_COMMAND);
    client_ack("ok", "");
    client_event(RP_FORWARD_CLIENT_EV_CLOSED, 0);
    story[0] = '\0';
    submit(2, DELETE_COMMAND);
    ck_assert_str_eq(story, "connect l:1 ");
}
TEST(idle_close_is_not_noticed_by_arc, .setup = setup_arc, .teardown = teardown)
{
    request(DELETE_COMMAND);
    client_ack("ok", "");
    client_event(RP_FORWARD_CLIENT_EV_CLOSED, 0);
    story[0] = '\0';
    submit(2, DELETE_COMMAND);
    submit(3, DELETE_COMMAND);
    ck_assert_str_eq(story, "close end 2=-10 connect l:1 ");
}

/* "ok", signed for the latest request. */
static void client_signed_ack(void)
{
    char nonce[RP_NONCE_HEX], mac[RP_SHA256_HEX];
    struct rp_message ack = {.type = RP_MSG_FORWARD_APPLY_ACK};
    ack.as.forward_apply_ack.status = rp_view_text("ok");
    memset(nonce, 'a' + stamp_count % 6, sizeof nonce);
    struct rp_view asked = rp_view_make(nonce, sizeof nonce);
    ck_assert_int_eq(rp_auth_sign_answer(auth, asked, UNIX_S, &ack, mac), 0);
    rp_buffer_reset(&acks);
    ck_assert_int_eq(rp_message_encode(traits, &ack, &acks), 0);
    client_receive(rp_buffer_view(&acks));
}

/* arc-26.09 dials anew after a pause of 20 s. Before that a write fails only if the connection was reset, and the
 * request is sent once more. */
static const struct {
    const char *name;
    rp_time_ns pause_ns;
    int closed; /* 1: it stays open */
    const char *told;
} PAUSES[] = {
    {"short", RP_FORWARD_RENEW_NS - 1, 1, "send "},
    {"long", RP_FORWARD_RENEW_NS, 1, "close connect l:1 send "},
    {"closed by the leader", RP_NS_PER_S, 0, "close end 2=-10 "},
    {"reset", RP_NS_PER_S, RP_ERR_RESET, "close connect l:1 send "},
};

TEST(kept_connection_of_arc_26_09_is_renewed, .end = ROWS(PAUSES), .setup = setup_arc_26_09,
     .teardown = teardown)
{
    request(DELETE_COMMAND);
    client_signed_ack();
    if (PAUSES[_i].closed != 1) {
        client_event(RP_FORWARD_CLIENT_EV_CLOSED, PAUSES[_i].closed);
    }
    now_ns += PAUSES[_i].pause_ns;
    story[0] = '\0';
    int stamps_before = stamp_count;
    submit(2, DELETE_COMMAND);
    client_event(RP_FORWARD_CLIENT_EV_CONNECTED, 0);
    ck_assert_msg(strcmp(story, PAUSES[_i].told) == 0, "%s: %s", PAUSES[_i].name, story);
    ck_assert_int_eq(stamp_count, stamps_before + 1); /* the same nonce */
}

/* behaviour.md 3: arc stamps before the wait, so a long wait makes it old. */
TEST(stamp_is_made_when_sent)
{
    lead("l:1");
    submit(1, DELETE_COMMAND);
    ck_assert_int_eq(stamp_count, 0);
    client_event(RP_FORWARD_CLIENT_EV_CONNECTED, 0);
    ck_assert_int_eq(stamp_count, 1);
}
TEST(stamp_is_made_when_submitted_by_arc, .setup = setup_arc, .teardown = teardown)
{
    lead("l:1");
    submit(1, DELETE_COMMAND);
    ck_assert_int_eq(stamp_count, 1);
    client_event(RP_FORWARD_CLIENT_EV_CONNECTED, 0);
    ck_assert_int_eq(stamp_count, 1);
}

/* wire.md 8.9: an ack without the right MAC says nothing of the command. */
TEST(ack_of_arc_26_09_counts_when_it_is_signed, .setup = setup_arc_26_09, .teardown = teardown)
{
    request(DELETE_COMMAND);
    story[0] = '\0';
    client_ack("ok", "");
    submit(2, DELETE_COMMAND);
    client_event(RP_FORWARD_CLIENT_EV_CONNECTED, 0);
    client_signed_ack();
    ck_assert_str_eq(story, "close end 1=-25 connect l:1 send end 2=0 ");
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
