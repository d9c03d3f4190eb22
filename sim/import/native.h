/* The C functions that the importer's Lua modules call. native.lua documents each of them. */
#ifndef REPLISIM_SIM_IMPORT_NATIVE_H
#define REPLISIM_SIM_IMPORT_NATIVE_H

#include <lauxlib.h>

#include "protocol/base/toml.h"
#include "sim/import/index.h"

/* Lua errors unwind the C stack, so anything that needs releasing is held here. */
struct import_native {
    struct import_job job;
    struct import_index index;
    const struct import_file *files;
    size_t file_count;
    const json_t *item; /* borrowed; the object that Lua is looking at */
    struct import_place item_place;
    json_t *decoded; /* owned; may be NULL */
    struct rp_toml toml;
    bool has_toml;
};

/* Makes the functions available as the module "sim.import.native". */
void import_native_open(lua_State *lua, struct import_native *native);
/* Releases `decoded` and `toml`. */
void import_native_release(struct import_native *native);

/* native_text.c defines the functions that parse and format text. */
extern const luaL_Reg import_text_functions[];

static inline struct import_native *import_native_of(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

/* Set a field of the table at the top of the stack. A NULL text sets nothing. */
#define IMPORT_SET(lua, push, key, value) ((void)push(lua, value), lua_setfield(lua, -2, key))
#define IMPORT_SET_TEXT(lua, key, text)   IMPORT_SET(lua, lua_pushstring, key, text)
#define IMPORT_SET_FLAG(lua, key, flag)   IMPORT_SET(lua, lua_pushboolean, key, flag)
#define IMPORT_SET_INTEGER(lua, key, number)                                                       \
    IMPORT_SET(lua, lua_pushinteger, key, (lua_Integer)(number))

#endif
