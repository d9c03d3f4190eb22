/* A scenario's own checks, samples and states worth reaching. */
#include "sim/script/scheduler/script_story.h"

#define WINDOWS_KEY "script.windows" /* names, in their order */
#define WINDOWS_MAX 100

/* Every function counts as true: a check of `n.ready` would hold for ever. */
static void refuse_function(lua_State *lua, int index, const char *call)
{
    if (lua_isfunction(lua, index)) {
        luaL_error(lua, "%s: the condition is a function: call it, as in n:ready()", call);
    }
}

static int call_check(lua_State *lua)
{
    script_check_self(lua, "c:check");
    refuse_function(lua, 2, "c:check");
    sim_reach_checked(sim_world_reach(script_of(lua)->world), SIM_PROP_SCENARIO_CHECK);
    if (lua_toboolean(lua, 2)) {
        return 0;
    }
    struct script *script = script_of(lua);
    const char *message = "a check failed";
    if (!lua_isnoneornil(lua, 3)) {
        script_tostring(lua, 3, NULL);
        message = script_keep_zeros(lua);
    }
    luaL_where(lua, 1);
    lua_pushfstring(lua, "%s%s", lua_tostring(lua, -1), message);
    sim_world_fail(script->world, "scenario-check", rp_view_text(""), "story/check",
                   lua_tostring(lua, -1));
    return 0;
}

static int call_sometimes(lua_State *lua)
{
    script_check_self(lua, "c:sometimes");
    const char *name = script_take_text(lua, 2, "c:sometimes: name");
    refuse_function(lua, 3, "c:sometimes");
    if (lua_toboolean(lua, 3)) {
        sim_world_reached(script_of(lua)->world, name);
    } else {
        sim_world_missed(script_of(lua)->world, name);
    }
    return 0;
}

static int call_warn(lua_State *lua)
{
    static const char *const keys[] = {"first", NULL};
    script_check_self(lua, "c:warn");
    const char *text = script_take_text(lua, 2, "c:warn: text");
    if (text[0] == '\0') {
        return luaL_error(lua, "c:warn: the text is empty");
    }
    lua_settop(lua, 3);
    if (!lua_isnil(lua, 3)) {
        script_check_keys(lua, 3, "c:warn", keys);
    }
    bool is_first = script_get(lua, 3, "first") && script_take_bool(lua, -1, "c:warn: first");
    sim_warnings_add(&sim_world_result(script_of(lua)->world)->warnings, text, is_first);
    return 0;
}

static int call_metric(lua_State *lua)
{
    script_check_self(lua, "c:metric");
    const char *name = script_take_text(lua, 2, "c:metric: name");
    int is_number = 0;
    lua_Number value = lua_tonumberx(lua, 3, &is_number);
    if (!is_number) {
        return luaL_error(lua, "c:metric: '%s': expected a number, got %s", name,
                          luaL_typename(lua, 3));
    }
    if (!(value - value == 0)) {
        return luaL_error(lua, "c:metric: '%s' is no finite number", name);
    }
    sim_world_metric(script_of(lua)->world, name, value);
    return 0;
}

/* Lag is told for each, so there are not many, and their names tell them apart. */
static int call_window(lua_State *lua)
{
    script_check_self(lua, "c:window");
    const char *name = script_take_name(lua, 2, "c:window: name");
    lua_settop(lua, 2);
    if (lua_getfield(lua, LUA_REGISTRYINDEX, WINDOWS_KEY) == LUA_TNIL) {
        lua_newtable(lua);
        lua_copy(lua, -1, 3);
        lua_setfield(lua, LUA_REGISTRYINDEX, WINDOWS_KEY);
    }
    lua_Integer count = luaL_len(lua, 3);
    for (lua_Integer row = 1; row <= count; row += 1) {
        (void)lua_rawgeti(lua, 3, row);
        if (lua_rawequal(lua, 2, -1)) {
            return luaL_error(lua, "c:window: '%s': there was a window of that name", name);
        }
        lua_pop(lua, 1);
    }
    if (count == WINDOWS_MAX) {
        return luaL_error(lua, "c:window: more than %d windows", WINDOWS_MAX);
    }
    lua_pushvalue(lua, 2);
    lua_rawseti(lua, 3, count + 1);
    sim_world_window(script_of(lua)->world, name);
    return 0;
}

const luaL_Reg script_check_methods[] = {
    {"check", call_check},   {"sometimes", call_sometimes}, {"warn", call_warn},
    {"metric", call_metric}, {"window", call_window},       {NULL, NULL},
};
