/* Stories that break what is said of messages, of hostile members, of memory and of steps. */
#include "protocol/base/error.h"
#include "protocol/replication/fetch_server.h"
#include "protocol/wire/message.h"
#include "tests/lib/chunk_of.h"
#include "tests/sim/checkers/bad_story.h"

/* ---- Before a message is known to be a member's ------------------------------------------------- */

static void call_ends(struct sim_world *world)
{
    SIM_CHECK_PORT.conn_closed(world->pods[READER].checked, 1, true);
    SIM_CHECK_PORT.call_ends(world->pods[READER].checked);
}

static void registry_changed_by_a_heartbeat(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_HEARTBEAT);
    fake_see_value(world, READER, RP_SEE_PEER, 5, 0);
    call_ends(world);
}

/* It says what was known before: nothing but its time is noted. */
static void heartbeat_of_a_stranger_counts(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_HEARTBEAT);
    world->pods[READER].node.heard_count += 1;
    call_ends(world);
}

static void proposed_for_a_join(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_JOIN_REQUEST);
    SIM_CHECK_PORT.effect(world->pods[READER].checked, SIM_EFFECT_PROPOSAL);
    call_ends(world);
}

/* The leader knows its sender as something that may do nothing. */
static void command_of_an_unknown_role(struct sim_world *world)
{
    const struct rp_node_record record = {.id = rp_view_text("reader-2"),
                                          .role = rp_view_text("gateway")};
    fake_apply_node(world, WRITER, 1, &record);
    story_message(world, WRITER, 1, RP_MSG_FORWARD_APPLY);
    fake_see_request(world, WRITER, "forward", 'f', FAKE_WALL_S);
    SIM_CHECK_PORT.proposes(world->pods[WRITER].checked, rp_view_text("{\"type\":8}"));
    SIM_CHECK_PORT.call_ends(world->pods[WRITER].checked);
}

/* The leader proposes what reader-2 forwards, which is on record as a writer of `current`. */
static void forward_as_writer(struct sim_world *world, const char *command)
{
    const struct rp_node_record record = {
        .id = rp_view_text("reader-2"), .role = rp_view_text("writer"), .is_bound_fetch = true};
    fake_apply_node(world, WRITER, 1, &record);
    story_message(world, WRITER, 1, RP_MSG_FORWARD_APPLY);
    fake_see_request(world, WRITER, "forward", 'f', FAKE_WALL_S);
    SIM_CHECK_PORT.proposes(world->pods[WRITER].checked, rp_view_text(command));
    SIM_CHECK_PORT.call_ends(world->pods[WRITER].checked);
}

static void forwarded_removal_of_a_node(struct sim_world *world)
{
    forward_as_writer(world, "{\"type\":2}");
}

/* The payload is {"file":{"origin_node_id":"writer-1"}}. */
static void forwarded_file_of_another(struct sim_world *world)
{
    forward_as_writer(
        world,
        "{\"type\":11,\"payload\":\"eyJmaWxlIjp7Im9yaWdpbl9ub2RlX2lkIjoid3JpdGVyLTEifX0=\"}");
}

/* The payload is {"file":{"origin_node_id":"reader-1"}}. */
static void own_file_of_another(struct sim_world *world)
{
    static const char COMMAND[] =
        "{\"type\":7,\"payload\":\"eyJmaWxlIjp7Im9yaWdpbl9ub2RlX2lkIjoicmVhZGVyLTEifX0=\"}";
    SIM_CHECK_PORT.observe(world->pods[WRITER].checked,
                           &(struct rp_observation){.kind = RP_SEE_PROPOSED, .value = 1});
    SIM_CHECK_PORT.proposes(world->pods[WRITER].checked, rp_view_text(COMMAND));
}

/* The name in the request is neither on record nor that of any pod. */
static void forwarded_by_nobody(struct sim_world *world)
{
    story_message(world, WRITER, 1, RP_MSG_FORWARD_APPLY);
    fake_see_request(world, WRITER, "forward", 'f', FAKE_WALL_S);
    world->pods[OTHER].id = "reader-3";
    SIM_CHECK_PORT.proposes(world->pods[WRITER].checked, rp_view_text("{\"type\":8}"));
    SIM_CHECK_PORT.call_ends(world->pods[WRITER].checked);
}

static void forwarded_before_it_was_judged(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_FORWARD_APPLY);
    fake_see_value(world, READER, RP_SEE_PROPOSED, 1, 0);
    call_ends(world);
}

static void membership_changed_by_a_leave(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_LEAVE_NOTIFY);
    SIM_CHECK_PORT.effect(world->pods[READER].checked, SIM_EFFECT_MEMBERSHIP);
    call_ends(world);
}

static void store_asked_by_a_stranger(struct sim_world *world)
{
    (void)story_flushed(world, "db/cpu/a");
    story_message(world, READER, 1, RP_MSG_FETCH_FILE);
    SIM_CHECK_PORT.called(world->pods[READER].checked, SIM_STORE_CALL_STAT,
                          rp_view_text("db/cpu/a"));
    call_ends(world);
}

static void nonce_of_a_refused_message(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_FETCH_FILE);
    story_refused(world, READER, "fetch", RP_SERVE_REFUSED_MAC);
    world->pods[READER].node.inspection.nonce_count = 1;
    call_ends(world);
}

static void slot_of_a_refused_message(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_JOIN_REQUEST);
    story_refused(world, READER, "join", 0);
    SIM_CHECK_PORT.call_ends(world->pods[READER].checked);
}

/* ---- How it is refused -------------------------------------------------------------------------- */

static void told_what_is_wrong(struct sim_world *world)
{
    story_refusal(world, READER, "fetch", RP_SERVE_REFUSED_MAC, "authentication failed");
    story_refusal(world, READER, "fetch", RP_SERVE_REFUSED_EXPIRED, "too old");
}

static void answered_one_and_not_the_other(struct sim_world *world)
{
    story_refusal(world, READER, "join", 0, "no");
    story_refusal(world, READER, "join", 0, "");
}

static void closed_before_the_answer(struct sim_world *world)
{
    struct sim_pod *pod = &world->pods[READER];
    story_refusal(world, READER, "leave", 0, "no");
    story_message(world, READER, 1, RP_MSG_LEAVE_NOTIFY);
    story_refused(world, READER, "leave", 0);
    SIM_CHECK_PORT.conn_closed(pod->checked, 1, true);
    SIM_CHECK_PORT.conn_sent(pod->checked, 1, CHUNK_OF(rp_view_text("no")));
    SIM_CHECK_PORT.call_ends(pod->checked);
}

/* ---- Hostile members ---------------------------------------------------------------------------- */

static void more_than_the_file_and_a_frame(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    world->pods[WRITER].is_hostile = true;
    SIM_CHECK_PORT.turns_hostile(world->pods[READER].checked);
    story_dial(world, READER, file, 7);
    story_receive(world, READER, 7, FAKE_LENGTH_BYTES + (1 << 20));
    story_receive(world, READER, 7, 5);
}

static void held_by_a_hostile_peer(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    world->pods[WRITER].is_hostile = true;
    SIM_CHECK_PORT.turns_hostile(world->pods[READER].checked);
    story_dial(world, READER, file, 7);
    fake_pass(world, 61 * RP_NS_PER_S);
    story_fetch_end(world, READER, file, RP_FETCH_FAILED, 0);
}

static void forgery_of_a_hostile_peer(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    world->pods[WRITER].is_hostile = true;
    SIM_CHECK_PORT.turns_hostile(world->pods[READER].checked);
    story_dial(world, READER, file, 7);
    story_fetch_end(world, READER, file, RP_FETCH_OK, FAKE_LENGTH_BYTES);
    fake_see_file(world, READER, RP_SEE_PUBLISH_BEGIN, file, 0, 0);
    fake_publish_as(world, READER, file, file->version.key + 1, FAKE_LENGTH_BYTES);
}

/* ---- Connections that stay -------------------------------------------------------------------- */

/* Nothing was asked on it for longer than a leader keeps it. */
static void session_that_nobody_closes(struct sim_world *world)
{
    story_all_ready(world);
    story_message(world, READER, 1, RP_MSG_FORWARD_APPLY);
    fake_see_request(world, READER, "forward", 'F', FAKE_WALL_S);
    SIM_CHECK_PORT.call_ends(world->pods[READER].checked);
    fake_pass(world, 31 * RP_NS_PER_S);
    story_rest(world);
}

static void two_sessions_at_once(struct sim_world *world)
{
    const uint8_t head[5] = {0, 0, 0, 3, RP_MSG_FORWARD_APPLY};
    story_all_ready(world);
    for (uint64_t conn = 1; conn <= 2; conn += 1) {
        SIM_CHECK_PORT.conn_opened(world->pods[READER].checked, conn, false);
        SIM_CHECK_PORT.conn_sent(world->pods[READER].checked, conn,
                                 CHUNK_OF(rp_view_make(head, sizeof head)));
    }
    story_rest(world);
}

static void fetch_connection_that_stays(struct sim_world *world)
{
    const uint8_t head[5] = {0, 0, 0, 3, RP_MSG_FETCH_FILE};
    story_all_ready(world);
    SIM_CHECK_PORT.conn_opened(world->pods[READER].checked, 1, false);
    SIM_CHECK_PORT.conn_sent(world->pods[READER].checked, 1,
                             CHUNK_OF(rp_view_make(head, sizeof head)));
    fake_pass(world, 31 * RP_NS_PER_S);
    story_rest(world);
}

/* ---- Memory and steps --------------------------------------------------------------------------- */

/* A header says two gigabytes, and not one of them has come. */
static void memory_on_the_word_of_a_header(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_FETCH_FILE);
    SIM_CHECK_PORT.allocated(world->pods[READER].checked, (size_t)1 << 31);
    call_ends(world);
}

static void memory_of_an_answer(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    story_dial(world, READER, file, 7);
    SIM_CHECK_PORT.call_begins(world->pods[READER].checked, 7,
                               CHUNK_OF(rp_view_text("\x7f\xff\xff\xff")));
    SIM_CHECK_PORT.allocated(world->pods[READER].checked, 3u << 20);
    SIM_CHECK_PORT.call_ends(world->pods[READER].checked);
}

static void step(struct sim_world *world, uint64_t count)
{
    for (uint64_t at = 0; at < count; at += 1) {
        SIM_CHECK_PORT.step(world->pods[READER].checked);
    }
}

/* A timer that arms itself again for the same moment. */
static void steps_without_an_end(struct sim_world *world)
{
    step(world, 100001);
    fake_pass(world, RP_NS_PER_S);
    step(world, 1);
}

static void walk_that_offers_all_again(struct sim_world *world)
{
    const struct fake_file *file = story_flushed(world, "db/cpu/a");
    fake_see_value(world, READER, RP_SEE_WALK_BEGIN, 1, 1);
    for (int time = 0; time < 2; time += 1) {
        fake_see_file(world, READER, RP_SEE_ANNOUNCED, file, RP_ANNOUNCE_SELF, RP_ANNOUNCE_WALK);
    }
    fake_see_value(world, READER, RP_SEE_WALK_END, 1, 1);
}

const struct bad_story bad_of_messages[] = {
    {"registry changed by a heartbeat", SIM_PROP_AUTH_BEFORE_EFFECT,
     registry_changed_by_a_heartbeat},
    {"proposed for a join", SIM_PROP_AUTH_BEFORE_EFFECT, proposed_for_a_join},
    {"command of an unknown role", SIM_PROP_ROLES_HOLD, command_of_an_unknown_role},
    {"forwarded removal of a node", SIM_PROP_ROLES_HOLD, forwarded_removal_of_a_node},
    {"forwarded file of another", SIM_PROP_ROLES_HOLD, forwarded_file_of_another},
    {"own file of another", SIM_PROP_ROLES_HOLD, own_file_of_another},
    {"forwarded by nobody", SIM_PROP_ROLES_HOLD, forwarded_by_nobody},
    {"forwarded before it was judged", SIM_PROP_AUTH_BEFORE_EFFECT, forwarded_before_it_was_judged},
    {"membership changed by a leave", SIM_PROP_AUTH_BEFORE_EFFECT, membership_changed_by_a_leave},
    {"store asked by a stranger", SIM_PROP_AUTH_BEFORE_EFFECT, store_asked_by_a_stranger},
    {"heartbeat of a stranger", SIM_PROP_AUTH_BEFORE_EFFECT, heartbeat_of_a_stranger_counts},
    {"nonce of a refused message", SIM_PROP_AUTH_BEFORE_EFFECT, nonce_of_a_refused_message},
    {"slot of a refused message", SIM_PROP_AUTH_BEFORE_EFFECT, slot_of_a_refused_message},
    {"told what is wrong", SIM_PROP_UNIFORM_REFUSAL, told_what_is_wrong},
    {"answered one and not the other", SIM_PROP_UNIFORM_REFUSAL, answered_one_and_not_the_other},
    {"closed before the answer", SIM_PROP_UNIFORM_REFUSAL, closed_before_the_answer},
    {"more than the file and a frame", SIM_PROP_HOSTILE_CONTAINED, more_than_the_file_and_a_frame},
    {"session that nobody closes", SIM_PROP_NO_LEAKS, session_that_nobody_closes},
    {"two sessions at once", SIM_PROP_NO_LEAKS, two_sessions_at_once},
    {"fetch connection that stays", SIM_PROP_NO_LEAKS, fetch_connection_that_stays},
    {"memory on the word of a header", SIM_PROP_BOUNDED_ALLOCATION, memory_on_the_word_of_a_header},
    {"memory of an answer", SIM_PROP_BOUNDED_ALLOCATION, memory_of_an_answer},
    {"steps without an end", SIM_PROP_STEP_BUDGET, steps_without_an_end},
    {"walk that offers all again", SIM_PROP_STEP_BUDGET, walk_that_offers_all_again},
};
const size_t bad_of_messages_count = sizeof bad_of_messages / sizeof bad_of_messages[0];

const struct bad_double bad_by_hostile[] = {
    {"held by a hostile peer", SIM_PROP_HOSTILE_CONTAINED, SIM_PROP_EVERY_WAIT_BOUNDED,
     held_by_a_hostile_peer},
    {"forgery of a hostile peer", SIM_PROP_HOSTILE_CONTAINED, SIM_PROP_INTACT_BYTES,
     forgery_of_a_hostile_peer},
};
const size_t bad_by_hostile_count = sizeof bad_by_hostile / sizeof bad_by_hostile[0];
