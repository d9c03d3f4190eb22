#include "sim/script/sandbox/helper.h"

#include "sim/base/lua/host.h"
#include "sim/script/sandbox/script_state.h"

#define GLOBALS_KEY "script.helper.globals"

/* Replaces the table on top of the stack by a copy, with copies of the libraries in it. */
static void copy_globals(lua_State *lua)
{
    const int table = lua_gettop(lua);
    lua_createtable(lua, 0, 32);
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_rawset(lua, table + 1)) {
        if (lua_istable(lua, -1) && !lua_rawequal(lua, -1, table)) {
            copy_globals(lua);
        }
        lua_pushvalue(lua, -2);
        lua_insert(lua, -2);
    }
    lua_replace(lua, table);
}

void script_open_helpers(lua_State *lua)
{
    lua_pushglobaltable(lua);
    copy_globals(lua);
    lua_setfield(lua, LUA_REGISTRYINDEX, GLOBALS_KEY);
}

static int append_code(lua_State *lua, const void *bytes, size_t length_bytes, void *code)
{
    (void)lua;
    sim_builder_append(code, rp_view_make(bytes, length_bytes));
    return 0;
}

void script_load_embedded(lua_State *lua, const char *module)
{
    struct sim_builder code = {0};
    sim_lua_load_module(lua, module);
    (void)lua_dump(lua, append_code, &code, true);
    lua_pop(lua, 1);
    const int status = luaL_loadbufferx(lua, code.bytes, code.length_bytes, module, "b");
    sim_builder_clear(&code);
    if (status != LUA_OK) {
        (void)lua_error(lua);
    }
}

/* Pushes the module. */
static void load_helper(lua_State *lua, const struct script_helper *helper)
{
    script_load_embedded(lua, helper->module);
    (void)lua_getfield(lua, LUA_REGISTRYINDEX, GLOBALS_KEY);
    (void)lua_setupvalue(lua, -2, 1);
    lua_newtable(lua);
    if (helper->natives != NULL) {
        luaL_setfuncs(lua, helper->natives, 0);
    }
    lua_call(lua, 1, 1);
}

void script_call_helper(lua_State *lua, const struct script_helper *helper, const char *function,
                        int argument_count, int result_count)
{
    luaL_checkstack(lua, LUA_MINSTACK, NULL);
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, helper) == LUA_TNIL) {
        lua_pop(lua, 1);
        load_helper(lua, helper);
        lua_pushvalue(lua, -1);
        lua_rawsetp(lua, LUA_REGISTRYINDEX, helper);
    }
    (void)lua_getfield(lua, -1, function);
    lua_remove(lua, -2);
    lua_insert(lua, -1 - argument_count);
    lua_call(lua, argument_count, result_count);
}
