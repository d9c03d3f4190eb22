/* Runs the properties in verdicts.lua, which test the function that turns runs into a verdict. */
#include <lauxlib.h>

#include "sim/base/lua/host.h"
#include "tests/lib/test.h"

static void run_properties(lua_State *lua, void *context)
{
    (void)context;
    if (luaL_loadfile(lua, REPLISIM_SOURCE_DIR "/tests/reports/verdicts.lua") != LUA_OK) {
        (void)lua_error(lua);
    }
    lua_call(lua, 0, 0);
}

TEST(verdicts_ignore_order_and_never_improve_with_worse_runs)
{
    struct sim_builder error = {};
    ck_assert_msg(sim_lua_run(run_properties, NULL, &error) == 0, "%s", error.bytes);
}
