/* The module "replisim.tables": a copy of the program's tables, from which a scenario can draw calls, faults, keys and
 * limits without naming them (docs/scenario-api.md). It holds only data. */
#ifndef REPLISIM_SIM_SCRIPT_TABLES_H
#define REPLISIM_SIM_SCRIPT_TABLES_H

struct lua_State;

/* Returns the module. Call it as a Lua function. */
int script_push_tables(struct lua_State *lua);

#endif
