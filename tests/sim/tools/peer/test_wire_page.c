/* Tests the example of docs/internals/wire.md, and its definition of ordinary messages, against the model of a node. */
#include "sim/base/lua/host.h"
#include "sim/tools/peer/native_internal.h"
#include "tests/lib/test.h"

static void check_page(lua_State *lua, void *context)
{
    static char page[65536];
    static struct peer_host host;
    static struct peer_spec spec;
    FILE *file = fopen(REPLISIM_SOURCE_DIR "/docs/internals/wire.md", "r");
    ck_assert_ptr_nonnull(file);
    const size_t page_bytes = fread(page, 1, sizeof page, file);
    ck_assert_int_eq(fclose(file), 0);
    spec = (struct peer_spec){.release = RP_RELEASE_CURRENT,
                              .secret = rp_view_text("test-secret"),
                              .cluster = rp_view_text("arc-cluster")};
    host.spec = &spec;
    ck_assert_int_eq(luaL_loadfile(lua, REPLISIM_SOURCE_DIR "/tests/sim/tools/peer/wire_page.lua"),
                     LUA_OK);
    lua_call(lua, 0, 1);
    ck_assert_int_eq(lua_getfield(lua, -1, context), LUA_TFUNCTION);
    lua_newtable(lua);
    lua_pushlightuserdata(lua, &host);
    luaL_setfuncs(lua, PEER_MESSAGE_FUNCTIONS, 1);
    lua_pushlightuserdata(lua, &host);
    luaL_setfuncs(lua, PEER_MODEL_FUNCTIONS, 1);
    lua_pushlstring(lua, page, page_bytes);
    lua_call(lua, 2, 0);
}

static void run_check(char *name)
{
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(check_page, name, &error) == 0, "%s", error.bytes);
}

TEST(the_request_of_the_example_gets_its_answer)
{
    run_check((char[]){"example"});
}

TEST(only_messages_within_section_4_are_ordinary)
{
    run_check((char[]){"ordinary"});
}
