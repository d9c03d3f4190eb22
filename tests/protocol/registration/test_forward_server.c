/* protocol/registration/forward_server.c: behaviour.md 3, wire.md 5.5 and 7 */
#include "protocol/manifest/command.h"
#include "tests/lib/forward_bench.h"
#include "tests/lib/test.h"

/* Client and leader together, byte by byte: the command arrives as it was submitted. */
TEST(round_trip_proposes_and_acks)
{
    request(DELETE_COMMAND);
    for (size_t i = 0; i < sent.length_bytes; i++) {
        server_receive(rp_view_make(sent.bytes + i, 1));
    }
    server_proposed(0);
    ck_assert_str_eq(server_story, "judged 0 propose " DELETE_COMMAND " send ");
    client_receive(rp_buffer_view(&acks));
    ck_assert_str_eq(story, "connect l:1 send end 1=0 ");
    ck_assert_uint_eq(rp_forward_server_deadline(server), now_ns + RP_FORWARD_IDLE_NS);
}

struct judge_row {
    const char *name;
    const char *command;
    bool is_stale, is_replay, lacks_consensus, is_unknown, is_follower;
    const char *role;
    enum rp_forward_verdict verdict;
};
/* Each row breaks its own check and all later ones: the order shows. */
static const struct judge_row JUDGEMENTS[] = {
    {"stale", "?", true, true, true, true, true, "reader", RP_FORWARD_NOT_AUTHENTIC},
    {"replay", "?", false, true, true, true, true, "reader", RP_FORWARD_REPLAY},
    {"no consensus", "?", false, false, true, true, true, "reader", RP_FORWARD_NO_CONSENSUS},
    {"unknown", "?", false, false, false, true, true, "reader", RP_FORWARD_UNKNOWN_SENDER},
    {"follower", "?", false, false, false, false, true, "reader", RP_FORWARD_NOT_LEADER},
    {"no command", "?", false, false, false, false, false, "reader", RP_FORWARD_BAD_COMMAND},
    {"type", "{\"type\":1,\"payload\":\"\"}", false, false, false, false, false, "reader",
     RP_FORWARD_TYPE_REFUSED},
    {"high type", "{\"type\":39,\"payload\":\"\"}", false, false, false, false, false, "writer",
     RP_FORWARD_TYPE_REFUSED},
    {"role", DELETE_COMMAND, false, false, false, false, false, "reader", RP_FORWARD_ROLE_REFUSED},
    {"writer", DELETE_COMMAND, false, false, false, false, false, "writer", RP_FORWARD_PROPOSE},
    {"compactor", DELETE_COMMAND, false, false, false, false, false, "compactor",
     RP_FORWARD_PROPOSE},
    {"standalone", DELETE_COMMAND, false, false, false, false, false, "standalone",
     RP_FORWARD_PROPOSE},
    {"no role", DELETE_COMMAND, false, false, false, false, false, "", RP_FORWARD_ROLE_REFUSED},
    {"unknown role", DELETE_COMMAND, false, false, false, false, false, "gateway",
     RP_FORWARD_ROLE_REFUSED},
    {"update", "{\"type\":11,\"payload\":\"\"}", false, false, false, false, false, "writer",
     RP_FORWARD_PROPOSE},
};

/* behaviour.md 3: the first check that fails answers; the nonce is burnt once the MAC held. */
TEST(checks_come_in_order, .end = ROWS(JUDGEMENTS))
{
    const struct judge_row *row = &JUDGEMENTS[_i];
    char expected[32];
    facts.clock_s = row->is_stale ? UNIX_S + RP_MAC_TOLERANCE_S + 1 : UNIX_S;
    facts.is_fresh_nonce = !row->is_replay;
    facts.has_consensus = !row->lacks_consensus;
    facts.is_known = !row->is_unknown;
    facts.is_leader = !row->is_follower;
    facts.role = row->role;
    request(row->command);
    server_receive(rp_buffer_view(&sent));
    snprintf(expected, sizeof expected, "judged %d %s", row->verdict,
             row->verdict == RP_FORWARD_PROPOSE ? "propose " : "send ");
    ck_assert_msg(strncmp(server_story, expected, strlen(expected)) == 0, "row %d %s: %s", _i,
                  row->name, server_story);
    ck_assert_int_eq(facts.tracked_count, row->is_stale ? 0 : 1);
}

/* UpdateFile was never put on the reference's list. */
TEST(arc_leader_refuses_update, .setup = setup_arc, .teardown = teardown)
{
    request("{\"type\":11,\"payload\":\"\"}");
    server_receive(rp_buffer_view(&sent));
    ck_assert_str_eq(server_story, "judged 8 send ");
    client_receive(rp_buffer_view(&acks));
    ck_assert_ptr_nonnull(strstr(story, "end 1=-2:invalid_command "));
}

/* A role that nobody knows counts as standalone there, which may do all; a reader's is known. */
TEST(arc_leader_takes_unknown_role, .setup = setup_arc, .teardown = teardown)
{
    facts.role = "gateway";
    request(DELETE_COMMAND);
    server_receive(rp_buffer_view(&sent));
    ck_assert_ptr_nonnull(strstr(server_story, "propose "));
}

/* One wrong bit in the MAC: the same answer as for a stale one, no nonce kept, session goes on. */
TEST(wrong_mac_is_refused_without_trace)
{
    request(DELETE_COMMAND);
    uint8_t *mac = sent.bytes + sent.length_bytes - 4;
    *mac = *mac == '0' ? '1' : '0';
    server_receive(rp_buffer_view(&sent));
    ck_assert_str_eq(server_story, "judged 2 send ");
    ck_assert_int_eq(facts.tracked_count, 0);
    client_receive(rp_buffer_view(&acks));
    ck_assert_ptr_nonnull(strstr(story, "end 1=-25:auth "));
}

struct binding_row {
    const char *name;
    const char *meant_for; /* "": no second MAC */
    bool is_bound_sender;
    enum rp_forward_verdict verdict;
};
static const struct binding_row BINDINGS[] = {
    {"for us", "l1", true, RP_FORWARD_PROPOSE},
    {"for another", "l2", true, RP_FORWARD_NOT_AUTHENTIC},
    {"for nobody, from one that binds", "", true, RP_FORWARD_NOT_AUTHENTIC},
    {"for nobody, from an older one", "", false, RP_FORWARD_PROPOSE},
    {"for us, from one known as older", "l1", false, RP_FORWARD_PROPOSE},
    {"for another, from one known as older", "l2", false, RP_FORWARD_NOT_AUTHENTIC},
};

/* A command told to another leader is not told to us, and takes no place among the nonces. */
TEST(command_is_taken_by_its_addressee_alone, .end = ROWS(BINDINGS))
{
    const struct binding_row *row = &BINDINGS[_i];
    char expected[32];
    facts.is_bound = row->is_bound_sender;
    request_of(row->meant_for, DELETE_COMMAND);
    server_receive(rp_buffer_view(&sent));
    snprintf(expected, sizeof expected, "judged %d %s", row->verdict,
             row->verdict == RP_FORWARD_PROPOSE ? "propose " : "send ");
    ck_assert_msg(strncmp(server_story, expected, strlen(expected)) == 0, "row %d %s: %s", _i,
                  row->name, server_story);
    ck_assert_int_eq(facts.tracked_count, row->verdict == RP_FORWARD_PROPOSE ? 1 : 0);
}

static const struct origin_row {
    const char *name;
    const char *sender, *origin;
    const char *meant_for; /* "": no second MAC */
    enum rp_command_type type;
    bool is_taken;
} ORIGINS[] = {
    {"its own file", "w1", "w1", "l1", RP_CMD_REGISTER_FILE, true},
    {"another's file", "w1", "w2", "l1", RP_CMD_REGISTER_FILE, false},
    {"nobody's file", "w1", "", "l1", RP_CMD_REGISTER_FILE, false},
    {"its own rewrite", "w1", "w1", "l1", RP_CMD_UPDATE_FILE, true},
    {"another's rewrite", "w1", "w2", "l1", RP_CMD_UPDATE_FILE, false},
    {"an older node's rewrite", "w1", "w2", "", RP_CMD_UPDATE_FILE, true},
    {"another's file from an older node", "w1", "w2", "", RP_CMD_REGISTER_FILE, false},
    {"its former name", "w1~0f3a09c1", "w1", "l1", RP_CMD_REGISTER_FILE, true},
    {"the alias of a namesake", "w1", "w1~0f3a09c1", "l1", RP_CMD_REGISTER_FILE, false},
};

/* behaviour.md 3: alone, and in the middle of a batch. */
TEST(file_has_its_sender_as_origin, .end = 2 * ROWS(ORIGINS))
{
    const struct origin_row *row = &ORIGINS[_i / 2];
    const struct rp_file_record file = {.path = rp_view_text("db/a"),
                                        .origin_node_id = rp_view_text(row->origin)};
    const struct rp_batch_operation deletion = {.type = RP_CMD_DELETE_FILE,
                                                .delete_path = rp_view_text("db/b")};
    const struct rp_batch_operation batch[] = {
        deletion, {.type = row->type, .file = &file}, deletion};
    struct rp_buffer command;
    rp_buffer_init(&command, sent.alloc, RP_FRAME_LENGTH_MAX);
    ck_assert_int_eq(_i % 2 == 0 ? rp_command_encode_register(&command, row->type, &file)
                                 : rp_command_encode_batch(&command, batch, ROWS(batch)),
                     0);
    ck_assert_int_eq(rp_buffer_append_byte(&command, 0), 0);
    rp_forward_client_rename(client, rp_view_text(row->sender));
    facts.is_bound = row->meant_for[0] != '\0';
    request_of(row->meant_for, (const char *)command.bytes);
    rp_buffer_clear(&command);
    server_receive(rp_buffer_view(&sent));
    const char *expected = row->is_taken ? "judged 0 propose " : "judged 12 send ";
    ck_assert_msg(strncmp(server_story, expected, strlen(expected)) == 0, "row %d %s: %s", _i,
                  row->name, server_story);
}

/* The second MAC stands for this command: another one's does not do. */
TEST(second_mac_of_another_command_is_refused)
{
    struct rp_auth_tuple tuple = {.kind = RP_AUTH_FORWARD,
                                  .nonce = rp_view_text("n"),
                                  .node_id = rp_view_text("w1"),
                                  .cluster = rp_view_text("c"),
                                  .timestamp = UNIX_S,
                                  .addressee = rp_view_text("l1"),
                                  .command = rp_view_text(DELETE_COMMAND)};
    char mac[RP_SHA256_HEX], bound_mac[RP_SHA256_HEX];
    ck_assert_int_eq(rp_auth_sign(auth, &tuple, mac), 0);
    tuple.kind = RP_AUTH_BOUND_FORWARD;
    tuple.command = rp_view_text("{}");
    ck_assert_int_eq(rp_auth_sign(auth, &tuple, bound_mac), 0);
    struct rp_message message = {.type = RP_MSG_FORWARD_APPLY};
    struct rp_forward_apply *apply = &message.as.forward_apply;
    apply->command_json.view = rp_view_text(DELETE_COMMAND);
    apply->command_json.is_present = true;
    apply->node_id = tuple.node_id;
    apply->nonce = tuple.nonce;
    apply->timestamp = UNIX_S;
    apply->hmac = rp_view_make(mac, sizeof mac);
    apply->bound_hmac = rp_view_make(bound_mac, sizeof bound_mac);
    ck_assert_int_eq(rp_message_encode(traits, &message, &sent), 0);
    server_receive(rp_buffer_view(&sent));
    ck_assert_str_eq(server_story, "judged 2 send ");
}

/* The reference sends no such key, and looks at none. */
TEST(arc_names_no_addressee, .setup = setup_arc, .teardown = teardown)
{
    static const char KEY[] = "bound_hmac";
    request_of("l2", DELETE_COMMAND);
    for (size_t at = 0; at + sizeof KEY <= sent.length_bytes; at += 1) {
        ck_assert(memcmp(sent.bytes + at, KEY, sizeof KEY - 1) != 0);
    }
    server_receive(rp_buffer_view(&sent));
    ck_assert_ptr_nonnull(strstr(server_story, "propose "));
}

struct result_row {
    int error;
    const char *told;
};
static const struct result_row RESULTS[] = {
    {0, "end 1=0 "},
    {RP_ERR_INVALID, "end 1=-16:apply_failed "},
    {RP_ERR_LEADERSHIP_LOST, "end 1=-16:apply_failed "},
    {RP_ERR_NOT_LEADER, "close end 1=-15:not_leader "},
};

/* What came of the proposal, as the client hears it. */
TEST(result_of_proposal_reaches_client, .end = ROWS(RESULTS))
{
    request(DELETE_COMMAND);
    server_receive(rp_buffer_view(&sent));
    server_proposed(RESULTS[_i].error);
    story[0] = '\0';
    client_receive(rp_buffer_view(&acks));
    ck_assert_str_eq(story, RESULTS[_i].told);
}

/* The proposal may take 5 s; what comes later is nobody's answer. */
TEST(slow_proposal_is_answered_as_failed)
{
    request(DELETE_COMMAND);
    server_receive(rp_buffer_view(&sent));
    now_ns = rp_forward_server_deadline(server);
    ck_assert_uint_eq(now_ns, RP_NS_PER_S + RP_PROPOSE_TIMEOUT_NS);
    server_step((struct rp_forward_server_event){.kind = RP_FORWARD_SERVER_EV_TIMER});
    server_proposed(0);
    ck_assert_str_eq(server_story, "judged 0 propose " DELETE_COMMAND " send ");
}

/* 30 s without a whole frame end the session; single bytes do not prolong it. */
TEST(idle_session_is_closed)
{
    request(DELETE_COMMAND);
    server_receive(rp_buffer_view(&sent));
    server_proposed(0);
    server_story[0] = '\0';
    now_ns += RP_FORWARD_IDLE_NS - 1;
    server_receive(rp_view_make("\0", 1));
    now_ns += 1;
    server_step((struct rp_forward_server_event){.kind = RP_FORWARD_SERVER_EV_TIMER});
    ck_assert_str_eq(server_story, "close ");
}

/* Submits `count` further commands on a connection that has brought a success. Their frames are in `sent`. */
static void send_burst(size_t count)
{
    request(DELETE_COMMAND);
    client_ack("ok", "");
    rp_buffer_reset(&sent);
    rp_buffer_reset(&acks);
    for (size_t number = 2; number < 2 + count; number += 1) {
        submit(number, "{\"type\":8}");
    }
    story[0] = '\0';
}

static void propose_ended(uint64_t ticket, int error)
{
    server_step((struct rp_forward_server_event){
        .kind = RP_FORWARD_SERVER_EV_PROPOSED, .ticket = ticket, .error = error});
}

TEST(requests_are_proposed_together_and_answered_in_order)
{
    send_burst(3);
    server_receive(rp_buffer_view(&sent));
    ck_assert_uint_eq(server_ticket, 3);
    propose_ended(3, 0);
    propose_ended(2, RP_ERR_OVERTAKEN);
    ck_assert_uint_eq(acks.length_bytes, 0);
    propose_ended(1, 0);
    client_receive(rp_buffer_view(&acks));
    ck_assert_str_eq(story, "end 2=0 end 3=-16:apply_failed end 4=0 ");
}

TEST(request_beyond_the_window_waits)
{
    send_burst(1);
    for (size_t count = 0; count <= RP_FORWARD_WINDOW_MAX; count += 1) {
        server_story[0] = '\0';
        server_receive(rp_buffer_view(&sent));
    }
    ck_assert_uint_eq(server_ticket, RP_FORWARD_WINDOW_MAX);
    propose_ended(1, 0);
    ck_assert_uint_eq(server_ticket, RP_FORWARD_WINDOW_MAX + 1);
}

TEST(each_request_has_its_own_deadline)
{
    send_burst(1);
    server_receive(rp_buffer_view(&sent));
    now_ns += RP_NS_PER_S;
    server_receive(rp_buffer_view(&sent));
    now_ns += RP_PROPOSE_TIMEOUT_NS - RP_NS_PER_S;
    server_story[0] = '\0';
    server_step((struct rp_forward_server_event){.kind = RP_FORWARD_SERVER_EV_TIMER});
    ck_assert_str_eq(server_story, "send ");
    ck_assert_uint_eq(rp_forward_server_deadline(server), now_ns + RP_NS_PER_S);
}

/* Arc, like 0.6.0, handles a request that came with an earlier one after that one's answer. */
TEST(arc_leader_answers_a_burst_one_by_one, .setup = setup_arc, .teardown = teardown)
{
    request(DELETE_COMMAND);
    size_t length_bytes = sent.length_bytes;
    uint8_t *twice = malloc(2 * length_bytes);
    memcpy(twice, sent.bytes, length_bytes);
    memcpy(twice + length_bytes, sent.bytes, length_bytes);
    server_receive(rp_view_make(twice, 2 * length_bytes));
    ck_assert_str_eq(server_story, "judged 0 propose " DELETE_COMMAND " ");
    server_story[0] = '\0';
    facts.is_fresh_nonce = false;
    server_proposed(0);
    ck_assert_str_eq(server_story, "send judged 3 send ");
    free(twice);
}

/* Given up by its sender, and late: it is not proposed; the session ends, so that a sender that is there
 * after all dials anew. */
TEST(overtaken_command_ends_the_session)
{
    facts.is_overtaken = true;
    request(DELETE_COMMAND);
    server_receive(rp_buffer_view(&sent));
    ck_assert_str_eq(server_story, "judged 11 send close ");
    client_receive(rp_buffer_view(&acks));
    ck_assert_ptr_nonnull(strstr(story, ":apply_failed "));
    ck_assert_str_eq(told_text, "overtaken by a later request");
}

/* The reference takes what comes, however late. */
TEST(arc_leader_takes_overtaken_command, .setup = setup_arc, .teardown = teardown)
{
    facts.is_overtaken = true;
    request(DELETE_COMMAND);
    server_receive(rp_buffer_view(&sent));
    ck_assert_ptr_nonnull(strstr(server_story, "propose "));
}

/* wire.md 5.5: any other message ends the session in silence. */
TEST(other_frames_end_the_session, .end = 3)
{
    static const char *const FRAMES[] = {"\0\0\0\3\x04{}", "\0\0\0\3\x7f{}", "\0\0\0\3\x30{,"};
    server_receive(rp_view_make(FRAMES[_i], 7));
    server_receive(rp_view_make("more", 4));
    ck_assert_str_eq(server_story, "close ");
}

TEST_DEFAULTS(.setup = setup, .teardown = teardown)
