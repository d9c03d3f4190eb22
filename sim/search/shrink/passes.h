/* Calls the Lua modules that shrink and explain a scenario. native.lua declares the C functions that they can use. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_PASSES_H
#define REPLISIM_SIM_SEARCH_SHRINK_PASSES_H

#include <jansson.h>
#include <lauxlib.h>

/* C functions that a Lua function gets as a table, in its second argument. */
struct shrink_callbacks {
    const luaL_Reg *functions;
    void *context;
};

/* Calls a function in a new Lua state and releases the argument. `callbacks` may be NULL. The caller owns the result.
 * A Lua error is a bug, and aborts the program. */
json_t *shrink_lua_call(const char *module, const char *function, json_t *argument,
                        const struct shrink_callbacks *callbacks);

/* Returns the context of the callback that is running. */
static inline void *shrink_lua_context(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

/* Registers the module sim.search.shrink.native. shrink_lua_call does this itself. */
void shrink_lua_open_native(lua_State *lua);

#endif
