/* The table of embedded Lua modules, which sim/CMakeLists.txt generates. */
#ifndef REPLISIM_SIM_BASE_LUA_MODULES_INTERNAL_H
#define REPLISIM_SIM_BASE_LUA_MODULES_INTERNAL_H

#include <stddef.h>

struct sim_lua_module {
    const char *name;       /* module name, such as "reports.run.page"; NULL ends the table */
    const char *chunk_name; /* the name in Lua errors, such as "@reports/run/page.lua" */
    const char *chunk;      /* bytecode, or the source if the build found no compiler */
    size_t length_bytes;
};
extern const struct sim_lua_module sim_lua_modules[];

#endif
