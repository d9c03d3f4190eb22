/* Helpers are embedded Lua modules that work on a scenario's values, and therefore run in its sandbox and under its
 * limits. A scenario cannot reach or change them: they are loaded on first use with private copies of the sandbox's
 * globals. They must not call methods of strings, which a scenario can replace. */
#ifndef REPLISIM_SIM_SCRIPT_SANDBOX_HELPER_H
#define REPLISIM_SIM_SCRIPT_SANDBOX_HELPER_H

#include <lauxlib.h>

struct script_helper {
    const char *module;
    const luaL_Reg *natives; /* The module gets a table of these as `...`. */
};

/* Pushes the chunk of an embedded module without its line numbers, so that the nearest line of any error is the
 * scenario's. */
void script_load_embedded(lua_State *lua, const char *module);
/* Copies the globals. The sandbox calls this before any scenario runs. */
void script_open_helpers(lua_State *lua);
/* Calls a function of the module as lua_call does. Errors name the scenario's line, not the module's. */
void script_call_helper(lua_State *lua, const struct script_helper *helper, const char *function,
                        int argument_count, int result_count);

#endif
