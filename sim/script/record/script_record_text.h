/* Values of a story as Lua literals. Private to script_record*.c, script_drill.c and their tests. */
#ifndef REPLISIM_SIM_SCRIPT_RECORD_SCRIPT_RECORD_TEXT_H
#define REPLISIM_SIM_SCRIPT_RECORD_SCRIPT_RECORD_TEXT_H

#include "sim/base/literal.h"
#include "sim/script/sandbox/script_state.h"

/* The value at `index`. Functions in tables are called with the value at `params`, or left out when
 * that is 0; nodes are told by id (of another cluster than `world`, by label), objects that have a name
 * by that. False: it cannot be told; nothing was written then. */
bool record_put_value(lua_State *lua, int index, int params, struct sim_world *world,
                      struct sim_builder *text);
/* A cluster's table: `--set release` and `--config` stand above its own release and configuration. */
bool record_put_cluster(lua_State *lua, int index, int params, struct sim_world *world,
                        struct sim_builder *text);

/* Objects made by calls that were recorded, by name: registry[NAMES][object] = name. */
#define SCRIPT_RECORD_NAMES "script.record.names"

#endif
