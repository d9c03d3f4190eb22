/* Runs the cases of explore.lua, which test how `replisim check` chooses its runs at full size. */
#include <lauxlib.h>

#include "sim/base/lua/host.h"
#include "tests/lib/test.h"

static void run_cases(lua_State *lua, void *context)
{
    (void)context;
    if (luaL_loadfile(lua, REPLISIM_SOURCE_DIR "/tests/sim/preflight/explore.lua") != LUA_OK) {
        (void)lua_error(lua);
    }
    lua_call(lua, 0, 0);
}

TEST(small_runs_choose_the_runs_at_full_size)
{
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(run_cases, NULL, &error) == 0, "%s", error.bytes);
}
