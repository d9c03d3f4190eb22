/* Runs the cases of timeline.lua, which test the palette and what a timeline keeps of a run. */
#include <lauxlib.h>

#include "sim/base/lua/host.h"
#include "tests/lib/test.h"

static void run_cases(lua_State *lua, void *context)
{
    (void)context;
    if (luaL_loadfile(lua, REPLISIM_SOURCE_DIR "/tests/reports/timeline.lua") != LUA_OK) {
        (void)lua_error(lua);
    }
    lua_call(lua, 0, 0);
}

TEST(colours_and_timelines_keep_their_promises)
{
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(run_cases, NULL, &error) == 0, "%s", error.bytes);
}
