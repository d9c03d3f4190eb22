/* Reads Lua option tables by their definitions (call.h). Any function may raise a Lua error. An absent key leaves its
 * member unchanged, so callers set the defaults first. */
#ifndef REPLISIM_SIM_SCRIPT_VALUES_OPTIONS_H
#define REPLISIM_SIM_SCRIPT_VALUES_OPTIONS_H

#include "sim/script/values/call.h"
#include "sim/script/values/handles.h"

/* The first upvalue of every API method. Its function and guard are copied from `call`; only drills override them. */
struct script_binding {
    const struct script_call *call;
    enum script_object object;
    lua_CFunction function;
    enum script_guard guard;
};

/* These functions may be used while a scenario API call, or one of its Lua continuations, is running. */
const struct script_call *script_running_call(lua_State *lua);
const char *script_call_name(lua_State *lua);
void script_check_receiver(
    lua_State *lua); /* raises unless `self` is the right object (SCRIPT_READS) */

/* Raises an error if the run is live and cannot have this call (`key` is NULL), or this key of the named table. */
void script_check_live(lua_State *lua, const char *name, const char *key);

/* A table on the Lua stack, with the option definitions that describe its keys. */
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
    void *
        target; /* where to store the value: the option's member `to`, or else the table's target */
};

/* Checks the keys of the running call's option table, and reads it. Drops the arguments that follow the table. */
void script_read_options(lua_State *lua, void *target);

/* These functions split script_read_options into steps, for callers that have work to do in between. */
struct script_table script_locate_option_table(lua_State *lua, void *target);
struct script_table script_open_options(lua_State *lua, void *target);    /* checks the keys */
struct script_table script_open_nested(const struct script_value *value); /* checks the keys */
void script_check_table(const struct script_table *table);
void script_read_passes(const struct script_table *table, int first, int last);
void script_read_table(const struct script_table *table); /* reads all passes from 0 on */

/* An option's custom `read` callback may call these to apply the option's declared type and limits. */
uint64_t script_read_number(const struct script_value *value);
void script_read_value(const struct script_value *value);
/* A `read` callback for `for_`. It stores at least a nanosecond, because 0 stands for a fault without an end. */
void script_read_fault_duration(const struct script_value *value);
bool script_is_false(lua_State *lua, int index);

#endif
