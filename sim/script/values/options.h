/* Reads option tables by their rows (call.h). All functions may raise a Lua error. A key that is absent leaves its
 * member unchanged, so callers set the defaults first. */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_OPTIONS_H
#define REPLISIM_SIM_SCRIPT_VALUES_OPTIONS_H

#include "sim/script/values/call.h"
#include "sim/script/values/handles.h"

/* The first upvalue of every method. Its function and guard differ from those of the row only in drills. */
struct script_binding {
    const struct script_call *call;
    enum script_object object;
    lua_CFunction function;
    enum script_guard guard;
};

/* These functions work in the function of a call and in its continuations. */
const struct script_call *script_running_call(lua_State *lua);
const char *script_call_name(lua_State *lua);
void script_check_receiver(lua_State *lua); /* applies the guard SCRIPT_READS */

/* A table on the Lua stack, with the rows that describe it. */
struct script_table {
    lua_State *lua;
    int index;
    const char *what; /* names the table in errors */
    const struct script_option *options;
    void *target; /* receives the values */
    unsigned variant;
    bool has_dotted_keys; /* Errors say "table.key" instead of "table: key". */
    int params;           /* the stack index of the scenario's parameters, for `may_be_function` */
};

/* The value on top of the stack, as a `read` function gets it. Whatever the function pushes stays on the stack. */
struct script_value {
    lua_State *lua;
    const char *what; /* names the value in errors */
    const struct script_option *option;
    const struct script_table *table;
    void *target; /* the member `to` of the row, or else the target of the table */
};

/* Checks the keys of the running call's option table, and reads it. Drops the arguments that follow the table. */
void script_read_options(lua_State *lua, void *target);

/* These functions do the same in steps, for callers that have work to do in between. */
struct script_table script_describe_options(lua_State *lua, void *target);
struct script_table script_open_options(lua_State *lua, void *target);    /* checks the keys */
struct script_table script_open_nested(const struct script_value *value); /* checks the keys */
void script_check_table(const struct script_table *table);
void script_read_passes(const struct script_table *table, int first, int last);
void script_read_table(const struct script_table *table); /* reads all passes from 0 on */

/* A `read` function may use these to apply the type and the limits of its row. */
uint64_t script_read_number(const struct script_value *value);
void script_read_value(const struct script_value *value);
bool script_is_false(lua_State *lua, int index);

#endif
