/* Runs the Lua files beside this one, which test with made-up runs what `replisim check` decides to run, and why. */
#include <lauxlib.h>

#include "sim/base/lua/host.h"
#include "tests/lib/test.h"

static void run_file(lua_State *lua, void *path)
{
    if (luaL_loadfile(lua, path) != LUA_OK) {
        (void)lua_error(lua);
    }
    lua_call(lua, 0, 1);
    (void)fputs(luaL_optstring(lua, -1, ""), stdout);
}

TEST(small_runs_choose_the_runs_at_full_size)
{
    char path[] = REPLISIM_SOURCE_DIR "/tests/sim/tools/check/explore.lua";
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(run_file, path, &error) == 0, "%s", error.bytes);
}

TEST(a_comparison_finds_regressions_and_ignores_luck)
{
    char path[] = REPLISIM_SOURCE_DIR "/tests/sim/tools/check/power.lua";
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(run_file, path, &error) == 0, "%s", error.bytes);
}

TEST(a_scenario_that_opts_in_gets_the_load)
{
    char path[] = REPLISIM_SOURCE_DIR "/tests/sim/tools/check/scenario_load.lua";
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(run_file, path, &error) == 0, "%s", error.bytes);
}

TEST(experiments_choose_remedies_and_name_defects)
{
    char path[] = REPLISIM_SOURCE_DIR "/tests/sim/tools/check/diagnosis.lua";
    struct sim_builder error = {0};
    ck_assert_msg(sim_lua_run(run_file, path, &error) == 0, "%s", error.bytes);
}
