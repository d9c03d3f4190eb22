/* Event sequences that violate the rules of wire.md for frames, MACs and nonces. */
#include "protocol/replication/fetch_server.h"
#include "tests/lib/chunk_of.h"
#include "tests/sim/checkers/bad_story.h"

/* A fetch by reader-1 from writer-1. The MACs were computed in Python, with the secret and cluster
 * name of fake_cluster.c. */
#define NONCE "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
#define FETCH(path, offset)                                                                        \
    "{\"path\":\"" path "\",\"node_id\":\"reader-1\",\"nonce\":\"" NONCE                           \
    "\",\"timestamp\":1775923200,"                                                                 \
    "\"hmac\":\"5b9a1046918adfc9056edab26d611391c1995916ebbd106fe852db229d1cfca6\",\"byte_"        \
    "offset\":" offset                                                                             \
    ",\"bound_hmac\":\"bf299e9680de1d2753fa3d9c875bf39db592a7f21d90a9866e8138052162dfe7\"}"
#define TRUE_FETCH  FETCH("db/cpu/a", "7")
#define BYTES(text) rp_view_make(text, sizeof(text) - 1)

/* ---- What is sent ----------------------------------------------------------------------------- */

static void send_bytes(struct sim_world *world, struct rp_view bytes)
{
    SIM_CHECK_PORT.conn_opened(world->pods[READER].checked, 1, false);
    SIM_CHECK_PORT.conn_sent(world->pods[READER].checked, 1, CHUNK_OF(bytes));
}

static void send_fetch(struct sim_world *world, const char *json)
{
    struct rp_observation seen = {.kind = RP_SEE_SIGNED,
                                  .code = rp_view_text("fetch"),
                                  .peer_id = rp_view_text("writer-1"),
                                  .sha256 = rp_view_text(NONCE)};
    SIM_CHECK_PORT.conn_opened(world->pods[READER].checked, 1, false);
    fake_see(world, READER, &seen);
    story_send(world, READER, 1, RP_MSG_FETCH_FILE, json);
}

static void frame_length_omits_type(struct sim_world *world)
{
    send_bytes(world, BYTES("\0\0\0\x0f\x06{\"node_id\":\"a\"}"));
}

static void frame_length_includes_prefix(struct sim_world *world)
{
    send_bytes(world, BYTES("\0\0\0\x14\x06{\"node_id\":\"a\"}"));
}

static void frame_length_little_endian(struct sim_world *world)
{
    send_bytes(world, BYTES("\x10\0\0\0\x06{\"node_id\":\"a\"}"));
}

static void unknown_frame_type_sent(struct sim_world *world)
{
    send_bytes(world, BYTES("\0\0\0\x10\x07{\"node_id\":\"a\"}"));
}

static void wrong_json_key_sent(struct sim_world *world)
{
    send_bytes(world, BYTES("\0\0\0\x0d\x06{\"node\":\"a\"}"));
}

static void wrong_answer_type_sent(struct sim_world *world)
{
    story_message(world, READER, 1, RP_MSG_FETCH_FILE);
    story_send(world, READER, 1, RP_MSG_FORWARD_APPLY_ACK, "{\"status\":\"ok\"}");
}

/* The second fetch is the only violation: both MACs are valid. */
static void two_fetches_on_a_connection(struct sim_world *world)
{
    send_fetch(world, TRUE_FETCH);
    ck_assert_uint_eq(fake_violations(world, SIM_PROP_EXACT_STREAM), 0);
    story_send(world, READER, 1, RP_MSG_FETCH_FILE, TRUE_FETCH);
}

static void mac_signed_for_wrong_path(struct sim_world *world)
{
    send_fetch(world, FETCH("db/cpu/b", "7"));
}

static void second_mac_for_wrong_offset(struct sim_world *world)
{
    send_fetch(world, FETCH("db/cpu/a", "8"));
}

/* ---- What is received ------------------------------------------------------------------------ */

/* `memory_bytes` is how much the node allocates while it receives. */
static void deliver_bytes_to_writer(struct sim_world *world, struct rp_view bytes,
                                    size_t memory_bytes, bool closes)
{
    struct check_pod *pod = world->pods[WRITER].checked;
    SIM_CHECK_PORT.conn_opened(pod, 1, true);
    SIM_CHECK_PORT.call_begins(pod, 1, CHUNK_OF(bytes));
    SIM_CHECK_PORT.allocated(pod, memory_bytes);
    if (closes) {
        SIM_CHECK_PORT.conn_closed(pod, 1, true);
    }
    SIM_CHECK_PORT.call_ends(pod);
}

static void closed_on_partial_frame(struct sim_world *world)
{
    deliver_bytes_to_writer(world, BYTES("\0\0\0\x03\x20{"), 512, true);
}

static void unknown_frame_type_ignored(struct sim_world *world)
{
    deliver_bytes_to_writer(world, BYTES("\0\0\0\x03\x77{}"), 512, false);
}

static void oversized_frame_not_refused(struct sim_world *world)
{
    deliver_bytes_to_writer(world, BYTES("\0\x10\0\x01"), 512, false);
}

static void declared_length_preallocated(struct sim_world *world)
{
    deliver_bytes_to_writer(world, BYTES("\0\x10\0\0"), 1 << 20, false);
}

static void valid_fetch_refused(struct sim_world *world)
{
    struct check_pod *pod = world->pods[WRITER].checked;
    uint8_t frame[4 + sizeof TRUE_FETCH] = {0, 0, sizeof TRUE_FETCH >> 8, sizeof TRUE_FETCH & 0xff,
                                            RP_MSG_FETCH_FILE};
    memcpy(frame + 5, TRUE_FETCH, sizeof TRUE_FETCH - 1);
    SIM_CHECK_PORT.conn_opened(pod, 1, true);
    SIM_CHECK_PORT.call_begins(pod, 1, CHUNK_OF(rp_view_make(frame, sizeof frame)));
    story_refused(world, WRITER, "fetch", RP_SERVE_REFUSED_REPLAY);
    SIM_CHECK_PORT.conn_closed(pod, 1, true);
    SIM_CHECK_PORT.call_ends(pod);
}

/* ---- The nonce cache ------------------------------------------------------------------------- */

/* Accepts sixteen requests, one every `apart_s` seconds. The node remembers at most `kept_max` of their nonces. */
static void accept_sixteen_requests(struct sim_world *world, int64_t apart_s, size_t kept_max)
{
    struct sim_pod *pod = &world->pods[WRITER];
    for (size_t count = 1; count <= 16; count += 1) {
        pod->wall_s += apart_s;
        pod->node.inspection.nonce_count = count < kept_max ? count : kept_max;
        fake_see_request(world, WRITER, "fetch", (char)('a' + count), pod->wall_s);
    }
}

/* The node forgets the first nonce when it is exactly 300 s old, which is too early. */
static void nonce_forgotten_a_second_early(struct sim_world *world)
{
    accept_sixteen_requests(world, 20, 15);
}

static void nonces_never_forgotten(struct sim_world *world)
{
    accept_sixteen_requests(world, 30, 16);
}

static void valid_fetch_refused_long_after_the_clock_was_set_back(struct sim_world *world)
{
    for (int pod = 0; pod < FAKE_POD_COUNT; pod += 1) {
        for (int step = 0; step < 2; step += 1) {
            world->pods[pod].wall_s = FAKE_WALL_S - 1000 - step;
            fake_see_request(world, pod, "heartbeat", (char)('p' + 2 * pod + step),
                             world->pods[pod].wall_s);
        }
        world->pods[pod].wall_s = FAKE_WALL_S;
    }
    valid_fetch_refused(world);
}

const struct bad_story bad_of_wire[] = {
    {"length without the type", SIM_PROP_EXACT_STREAM, frame_length_omits_type},
    {"length with itself", SIM_PROP_EXACT_STREAM, frame_length_includes_prefix},
    {"length with the low byte first", SIM_PROP_EXACT_STREAM, frame_length_little_endian},
    {"type of no message", SIM_PROP_EXACT_STREAM, unknown_frame_type_sent},
    {"key of another name", SIM_PROP_EXACT_STREAM, wrong_json_key_sent},
    {"answer to another request", SIM_PROP_EXACT_STREAM, wrong_answer_type_sent},
    {"two fetches on a connection", SIM_PROP_EXACT_STREAM, two_fetches_on_a_connection},
    {"MAC of another path", SIM_PROP_MAC_BINDS_ALL, mac_signed_for_wrong_path},
    {"second MAC of another offset", SIM_PROP_MAC_BINDS_ALL, second_mac_for_wrong_offset},
    {"piece taken for the end", SIM_PROP_EXACT_STREAM, closed_on_partial_frame},
    {"unknown type passed over", SIM_PROP_NO_LEAKS, unknown_frame_type_ignored},
    {"too long a frame awaited", SIM_PROP_NO_LEAKS, oversized_frame_not_refused},
    {"room for what is announced", SIM_PROP_BOUNDED_ALLOCATION, declared_length_preallocated},
    {"true fetch refused", SIM_PROP_STAYS_AVAILABLE, valid_fetch_refused},
    {"fetch refused long after the clock was set back", SIM_PROP_STAYS_AVAILABLE,
     valid_fetch_refused_long_after_the_clock_was_set_back},
    {"nonce forgotten a second early", SIM_PROP_NO_REPLAY, nonce_forgotten_a_second_early},
    {"nonces never forgotten", SIM_PROP_BOUNDED_STATE, nonces_never_forgotten},
};
const size_t bad_of_wire_count = sizeof bad_of_wire / sizeof bad_of_wire[0];
