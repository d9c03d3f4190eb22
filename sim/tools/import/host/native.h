/* The C functions of the import's Lua modules. native.lua documents them. */
#ifndef REPLISIM_SIM_IMPORT_HOST_NATIVE_H
#define REPLISIM_SIM_IMPORT_HOST_NATIVE_H

#include <lauxlib.h>

#include "sim/tools/import/job.h"

/* The only upvalue of each function is the struct import_job. */
extern const luaL_Reg import_native_functions[];

#endif
