/* Tests of sim/base/lua: the host of embedded modules, and the modules that all others share. */
#include "sim/base/lua/host.h"

#include <lauxlib.h>

#include "protocol/base/error.h"
#include "tests/lib/test.h"

struct lua_chunk_case {
    const char *name, *json, *source;
    int error;
    const char *message;
};

static const struct lua_chunk_case chunks[] = {
    {"members keep document order", "{\"z\":1,\"n\":null,\"a\":2.0}",
     "local text = '' for k, v in pairs(...) do text = text .. k .. tostring(v) end "
     "assert(text == 'z1nnila2.0', text)",
     RP_OK, ""},
    {"other tables are sorted", "0",
     "local text = '' for k in pairs{b=1, a=1, [2]=1, c=1, [1]=1} do text = text .. k end "
     "assert(text == '12abc', text)",
     RP_OK, ""},
    {"null leaves no hole", "[1,null,{},[]]",
     "local json, list = require 'sim.base.lua.json', ... "
     "assert(#list == 4 and json.is_object(list[3]) and json.is_array(list[4]))",
     RP_OK, ""},
    {"modules have no I/O", "0", "assert(not (io or os or dofile or loadfile or package or debug))",
     RP_OK, ""},
    {"quantities", "0",
     "local f = require 'sim.base.lua.format' "
     "local text = f.seconds(0.9996) .. f.seconds(302.9) .. f.seconds(273600) .. f.bytes(65536) "
     "assert(text == '1 s5 min 02 s3 days 4 h64.0 KiB', text)",
     RP_OK, ""},
    {"unknown module", "0", "require 'os'", RP_ERR_INVALID, "no embedded module os"},
};

struct lua_chunk_call {
    const char *source;
    json_t *argument;
};

static void run_lua_chunk(lua_State *lua, void *context)
{
    const struct lua_chunk_call *call = context;
    ck_assert_int_eq(luaL_loadstring(lua, call->source), LUA_OK);
    sim_lua_push_json(lua, call->argument);
    lua_call(lua, 1, 0);
}

TEST(chunk_ends_as_its_row_says, .end = ROWS(chunks))
{
    const struct lua_chunk_case *chunk = &chunks[_i];
    struct lua_chunk_call call = {chunk->source, json_loads(chunk->json, JSON_DECODE_ANY, NULL)};
    struct sim_builder message = {0};
    const int error = sim_lua_run(run_lua_chunk, &call, &message);
    sim_builder_text(&message, "");
    ck_assert_msg(error == chunk->error && strstr(message.bytes, chunk->message) != NULL,
                  "%s: error %d: %s", chunk->name, error, message.bytes);
    sim_builder_clear(&message);
    json_decref(call.argument);
}

TEST(render_appends_the_text_or_the_error)
{
    json_t *number = json_integer(1536);
    struct sim_builder text = {0};
    ck_assert_int_eq(sim_lua_render("sim.base.lua.format", "bytes", number, &text), RP_OK);
    ck_assert_str_eq(text.bytes, "1.50 KiB");
    ck_assert_int_eq(sim_lua_render("sim.base.lua.format", "bytes", json_true(), &text),
                     RP_ERR_INVALID);
    ck_assert_ptr_nonnull(strstr(text.bytes, "KiBsim/base/lua/format.lua:"));
    sim_builder_clear(&text);
    json_decref(number);
}

static void round_trip_json_through_lua(lua_State *lua, void *context)
{
    json_t **value = context;
    sim_lua_push_json(lua, *value);
    json_decref(*value);
    *value = sim_lua_to_json(lua);
    ck_assert_int_eq(lua_gettop(lua), 0);
}

TEST(json_keeps_its_order_and_types_through_lua)
{
    static const char text[] = "{\"z\":[1,2.0,[],\"a\"],\"none\":null,\"a\":{\"b\":false}}";
    json_t *value = json_loads(text, 0, NULL);
    struct sim_builder message = {0};
    ck_assert_int_eq(sim_lua_run(round_trip_json_through_lua, (void *)&value, &message), RP_OK);
    char converted[sizeof text] = "";
    ck_assert_uint_eq(json_dumpb(value, converted, sizeof text - 1, JSON_COMPACT), sizeof text - 1);
    ck_assert_str_eq(converted, text);
    json_decref(value);
}

static void run_releases_test(lua_State *lua, void *context)
{
    (void)context;
    if (luaL_dofile(lua, REPLISIM_SOURCE_DIR "/tests/sim/base/releases.lua") != LUA_OK) {
        (void)lua_error(lua);
    }
}

TEST(modules_know_which_versions_refuse_each_other)
{
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(run_releases_test, NULL, &error) == 0, "%s", error.bytes);
}
