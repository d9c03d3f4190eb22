/* Runs the cases of check_views.lua, which test how the result of `replisim check` is shown. */
#include <lauxlib.h>

#include "sim/base/lua/host.h"
#include "tests/lib/test.h"

static void run_cases(lua_State *lua, void *context)
{
    (void)context;
    if (luaL_loadfile(lua, REPLISIM_SOURCE_DIR "/tests/reports/check_views.lua") != LUA_OK) {
        (void)lua_error(lua);
    }
    lua_call(lua, 0, 0);
}

TEST(all_views_show_the_same_answer)
{
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(run_cases, NULL, &error) == 0, "%s", error.bytes);
}
