/* Tests the conformance suite itself (sim/tools/peer/conform), on virtual time and against misbehaving peers. */
#include <lauxlib.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/tools/peer/host.h"
#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "tests/lib/test.h"

/* A peer that sends the start of its answer at once, and then one byte per second for an hour. */
struct slow_peer {
    uint8_t answer[512];
    size_t answer_bytes, given_bytes;
    rp_time_ns now_ns;
};

static int dial(void *state)
{
    ((struct slow_peer *)state)->given_bytes = 0;
    return 1;
}

static void hang_up(void *state, int connection)
{
    (void)state;
    (void)connection;
}

static bool discard_sent_bytes(void *state, int connection, struct rp_view bytes)
{
    (void)state;
    (void)connection;
    (void)bytes;
    return true;
}

static enum peer_received trickle_answer_bytes(void *state, int connection, rp_time_ns patience_ns,
                                               uint8_t *room, size_t room_bytes, size_t *length_out)
{
    struct slow_peer *peer = state;
    (void)connection;
    *length_out = 0;
    if (peer->given_bytes == 0) {
        ck_assert_uint_ge(room_bytes, peer->answer_bytes);
        memcpy(room, peer->answer, peer->answer_bytes);
        *length_out = peer->given_bytes = peer->answer_bytes;
        return PEER_RECEIVED;
    }
    peer->now_ns += patience_ns < RP_NS_PER_S ? patience_ns : RP_NS_PER_S;
    if (patience_ns < RP_NS_PER_S) {
        return PEER_SILENT;
    }
    if (peer->now_ns > 3600 * RP_NS_PER_S) {
        return PEER_ENDED;
    }
    room[0] = ' ';
    *length_out = 1;
    return PEER_RECEIVED;
}

static void advance_virtual_time(void *state, rp_time_ns span_ns)
{
    ((struct slow_peer *)state)->now_ns += span_ns;
}

static rp_time_ns now_ns(void *state)
{
    return ((struct slow_peer *)state)->now_ns;
}

static int64_t wall_unix_s(void *state)
{
    (void)state;
    return 1800000000;
}

static void fill_fixed_random_bytes(void *state, enum rp_random_purpose purpose, uint8_t *bytes,
                                    size_t length_bytes)
{
    (void)state;
    (void)purpose;
    memset(bytes, 7, length_bytes);
}

/* `length_bytes` is the length that the frame declares. */
static void set_answer_frame(struct slow_peer *peer, uint8_t type, const char *json,
                             size_t length_bytes)
{
    const uint8_t head[] = {(uint8_t)(length_bytes >> 24), (uint8_t)(length_bytes >> 16),
                            (uint8_t)(length_bytes >> 8), (uint8_t)length_bytes, type};
    memcpy(peer->answer, head, sizeof head);
    memcpy(peer->answer + sizeof head, json, strlen(json) + 1);
    peer->answer_bytes = sizeof head + strlen(json);
}

/* Returns the note of the item, which must fail within `seconds_max`. The caller frees it. */
static char *fail_item(struct slow_peer *peer, const char *name, double seconds_max)
{
    const struct peer_port port = {peer,
                                   dial,
                                   hang_up,
                                   discard_sent_bytes,
                                   trickle_answer_bytes,
                                   advance_virtual_time,
                                   now_ns,
                                   wall_unix_s,
                                   {NULL, fill_fixed_random_bytes},
                                   dial,
                                   NULL};
    const struct peer_spec spec = {.ports = &port,
                                   .release = RP_RELEASE_CURRENT,
                                   .secret = rp_view_text("secret"),
                                   .cluster = rp_view_text("cluster")};
    struct sim_builder error = {0};
    json_t *options = json_pack("{s{ss}}", "file", "path", "db/a.parquet");
    json_t *result = peer_run(&spec, "conform.server", "run", options, &error);
    ck_assert_msg(result != NULL, "%s", error.bytes);
    json_t *items = json_object_get(json_object_get(result, "report"), "items"), *item = NULL;
    for (size_t index = 0; strcmp(sim_json_get_text(item, "name"), name) != 0; index++) {
        item = json_array_get(items, index);
        ck_assert_ptr_nonnull(item);
    }
    ck_assert_str_eq(sim_json_get_text(item, "verdict"), "failed");
    ck_assert_double_le(json_real_value(json_object_get(item, "seconds")), seconds_max);
    char *note = sim_format("%s", sim_json_get_text(item, "note"));
    json_decref(result);
    json_decref(options);
    return note;
}

/* The conformance suite abandons a very slow answer after 5 s, instead of waiting hours for a frame of 1 MiB. */
TEST(a_trickling_answer_is_given_up)
{
    struct slow_peer peer = {.now_ns = 0};
    set_answer_frame(&peer, 0x05, "{", 1048576);
    free(fail_item(&peer, "heartbeat", 6));
}

/* A body that trickles in is abandoned within the time that a puller allows for the whole body. */
TEST(a_trickling_body_is_given_up)
{
    struct slow_peer peer = {.now_ns = 0};
    char json[256];
    (void)snprintf(json, sizeof json,
                   "{\"status\":\"ok\",\"size_bytes\":1000000,\"sha256\":\"%064d\"}", 0);
    set_answer_frame(&peer, 0x21, json, strlen(json) + 1);
    char *note = fail_item(&peer, "fetch-body", 61);
    ck_assert_ptr_nonnull(strstr(note, "fewer bytes arrived within 60 s"));
    free(note);
}

/* Runs the catalogue of --listen with a mock of the listener, whose node answers only the first registration. */
static void run_until_node_falls_silent(lua_State *lua, void *context)
{
    static const char SCRIPT[] =
        "local loaded, commit_count = ..., 0\n"
        "local member = { problems = {}, nonces = { a = true } }\n"
        "function member.offer() return { is_judged = true, has_resumed = true } end\n"
        "function member.wait() return true end\n"
        "function member.commit()\n"
        "  commit_count = commit_count + 1\n"
        "  return commit_count > 1 and 'timeout' or nil\n"
        "end\n"
        "loaded['sim.tools.peer.native'] = { options = { listen = '', fetch_timeout_ms = 60000 },\n"
        "  traits = {}, FRAME_LENGTH_MAX = 1 << 20,\n"
        "  now_ns = function() return 0 end, progress = function() end }\n"
        "loaded['sim.tools.peer.request'] = {}\n"
        "loaded['sim.tools.peer.membership'] = { run = function(test) return test(member) end }\n"
        "return require('sim.tools.peer.conform.puller').run().report";
    ck_assert_int_eq(luaL_loadstring(lua, SCRIPT), LUA_OK);
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, LUA_LOADED_TABLE);
    lua_call(lua, 1, 1);
    *(json_t **)context = sim_lua_to_json(lua);
}

/* The items that wait for a timeout have a registration of their own. A node that has died by then must not pass. */
TEST(a_failure_of_the_second_registration_fails_its_items)
{
    struct sim_builder error = {0};
    json_t *report = NULL;
    ck_assert_msg(sim_lua_run(run_until_node_falls_silent, (void *)&report, &error) == 0, "%s",
                  error.bytes);
    ck_assert_uint_eq(sim_json_get_count(report, "failed"), 3);
    ck_assert_uint_eq(sim_json_get_count(report, "skipped"), 0);
    json_decref(report);
}
