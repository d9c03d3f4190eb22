#include "sim/search/shrink/passes.h"

#include "protocol/base/panic.h"
#include "protocol/base/quantity.h"
#include "protocol/release.h"
#include "sim/base/lua/host.h"
#include "sim/base/text.h"
#include "sim/script/api.h"
#include "sim/script/values/script_literal.h"

static struct rp_view text_argument(lua_State *lua)
{
    size_t length_bytes = 0;
    const char *bytes = luaL_checklstring(lua, 1, &length_bytes);
    return rp_view_make(bytes, length_bytes);
}

static int call_kind(lua_State *lua)
{
    struct rp_view name = text_argument(lua);
    lua_pushstring(
        lua, script_call_text(script_call_named((const char *)name.bytes, name.length_bytes)));
    return 1;
}

static int duration(lua_State *lua)
{
    int64_t duration_ns = 0;
    int error = script_literal_duration(text_argument(lua), SCRIPT_SIGNED, &duration_ns);
    lua_pushinteger(lua, duration_ns);
    return error == 0;
}

static void push_clamped_count(lua_State *lua, uint64_t count)
{
    lua_pushinteger(lua, count > LUA_MAXINTEGER ? LUA_MAXINTEGER : (lua_Integer)count);
}

static int size(lua_State *lua)
{
    uint64_t size_bytes = 0;
    int error = rp_quantity_size(text_argument(lua), 1, &size_bytes);
    push_clamped_count(lua, size_bytes);
    return error == 0;
}

static int range(lua_State *lua)
{
    static const char *const names[] = {"duration", "size", NULL};
    static const enum script_range_kind kinds[] = {SCRIPT_RANGE_DURATION, SCRIPT_RANGE_SIZE};
    struct sim_range parsed = {0};
    enum script_range_kind kind = kinds[luaL_checkoption(lua, 2, NULL, names)];
    int error = script_literal_range(text_argument(lua), kind, &parsed);
    push_clamped_count(lua, parsed.low);
    push_clamped_count(lua, parsed.high);
    return error == 0 ? 2 : 0;
}

static int is_arc_release(lua_State *lua)
{
    enum rp_release release = RP_RELEASE_CURRENT;
    lua_pushboolean(lua, rp_release_parse(text_argument(lua), &release) &&
                             release != RP_RELEASE_CURRENT);
    return 1;
}

static int read_source(lua_State *lua)
{
    struct sim_text text;
    bool is_read = sim_text_read(luaL_checkstring(lua, 1), &text) == 0 &&
                   strlen(text.bytes) == text.length_bytes;
    lua_pushstring(lua, is_read ? text.bytes : NULL);
    sim_text_clear(&text);
    return 1;
}

static int create_native_module(lua_State *lua)
{
    static const luaL_Reg functions[] = {{"call_kind", call_kind},
                                         {"duration", duration},
                                         {"size", size},
                                         {"range", range},
                                         {"is_arc_release", is_arc_release},
                                         {"read_source", read_source},
                                         {NULL, NULL}};
    luaL_newlib(lua, functions);
    return 1;
}

void shrink_lua_open_native(lua_State *lua)
{
    luaL_requiref(lua, "sim.search.shrink.native", create_native_module, false);
    lua_pop(lua, 1);
}

struct lua_call_request {
    const char *module, *function;
    json_t *argument, *result;
    const struct shrink_callbacks *callbacks;
};

static void call_module_function(lua_State *lua, void *context)
{
    struct lua_call_request *call = context;
    shrink_lua_open_native(lua);
    sim_lua_push_function(lua, call->module, call->function);
    sim_lua_push_json(lua, call->argument);
    lua_newtable(lua);
    if (call->callbacks != NULL) {
        lua_pushlightuserdata(lua, call->callbacks->context);
        luaL_setfuncs(lua, call->callbacks->functions, 1);
    }
    lua_call(lua, 2, 1);
    call->result = sim_lua_to_json(lua);
}

json_t *shrink_lua_call(const char *module, const char *function, json_t *argument,
                        const struct shrink_callbacks *callbacks)
{
    struct lua_call_request call = {module, function, argument, NULL, callbacks};
    struct sim_builder error = {0};
    if (sim_lua_run(call_module_function, &call, &error) != 0) {
        rp_panic(__FILE__, __LINE__, sim_builder_take(&error));
    }
    json_decref(argument);
    return call.result;
}
