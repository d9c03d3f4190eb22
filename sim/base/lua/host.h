/* Runs the program's own Lua modules, which turn results into text. Scenarios run elsewhere, in a sandbox.
 *
 * The build embeds every .lua file below sim/ and reports/. A module is named by its path: require "reports.run.page".
 * Modules have the string, table, math and utf8 libraries, and no I/O. `pairs` is deterministic: it visits the members
 * of a JSON object in document order, and the keys of any other table in sorted order. json.lua describes how JSON
 * values appear in Lua. Each module gets a table of C functions as `...`: `one_line` is sim_one_line_copy, and
 * `release_facts` serves releases.lua. */
#ifndef REPLISIM_SIM_BASE_LUA_HOST_H
#define REPLISIM_SIM_BASE_LUA_HOST_H

#include <jansson.h>

#include "sim/base/builder.h"

struct lua_State;
struct rp_observation;

/* Calls `function` of `module` with the document, and appends the string that it returns to `text_out`.
 * Errors: RP_ERR_INVALID if the function raised an error; its message is appended instead. */
RP_MUST_USE int sim_lua_render(const char *module, const char *function, json_t *document,
                               struct sim_builder *text_out);

/* Returns the text of sim_lua_render, which the caller frees, and releases the document. A Lua error is a bug. */
char *sim_lua_text(const char *module, const char *function, json_t *document);

/* Calls `body` in protected mode in a new Lua state, and closes the state.
 * Errors: RP_ERR_INVALID for any Lua error, whose message is appended to `error_out`. */
RP_MUST_USE int sim_lua_run(void (*body)(struct lua_State *lua, void *context), void *context,
                            struct sim_builder *error_out);

/* Pushes the compiled chunk of an embedded module onto any Lua state, or raises a Lua error. */
void sim_lua_load_module(struct lua_State *lua, const char *name);

/* These functions may raise a Lua error, so call them only from the `body` of sim_lua_run. */
void sim_lua_push_function(struct lua_State *lua, const char *module, const char *function);
void sim_lua_push_json(struct lua_State *lua, json_t *value);
/* Pushes a table with `kind`, which is the name of the observation, and the fields of rp_observation_values. */
void sim_lua_push_observation(struct lua_State *lua, const struct rp_observation *observation);
/* Pops a value and returns it as JSON, which the caller owns. A table without a metatable becomes an array if it is
 * empty or a sequence. Any other becomes an object in the order of `pairs`. Strings may hold any bytes. */
json_t *sim_lua_to_json(struct lua_State *lua);

#endif
