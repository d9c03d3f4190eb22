/* All calls of the scenario API (values/call.h). */
#ifndef REPLISIM_SIM_SCRIPT_API_H
#define REPLISIM_SIM_SCRIPT_API_H

#include <jansson.h>

#include "sim/script/values/call.h"

/* Returns the call with this number, or NULL past the last one. */
const struct script_call *script_call_at(size_t index);
/* Returns how scenarios write the object of a call, such as "n" or "c.net". */
const char *script_call_variable(const struct script_call *call);
/* Returns the kind of the call with this method name. If several objects have the method, the lowest enum value
 * wins. */
enum script_call_kind script_call_named(const char *method, size_t length);

/* Returns the calls and the keys of a scenario's table as a new document, which `replisim list calls` renders. */
json_t *script_api_json(void);
/* Returns the module "replisim.tables" (tables.c). Call it as a Lua function. With SCRIPT_FACTS_MODULE as its
 * argument, it returns that module. */
int script_push_tables(struct lua_State *lua);

/* Creates the metatables of all objects. Call it as a Lua function. With SCRIPT_FACTS_MODULE as its
 * argument, it returns that module. */
int script_open_api(struct lua_State *lua);
/* Creates the metatables like script_open_api, and lets `rebind` change how each call is implemented. */
struct script_binding;
void script_bind_api(struct lua_State *lua, void (*rebind)(struct script_binding *binding));

#endif
