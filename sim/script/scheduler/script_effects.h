/* Connects the calls of a scenario with the records of their effects (sim/result/effects.h). */
#ifndef REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_EFFECTS_H
#define REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_EFFECTS_H

#include "sim/script/values/options.h"

/* Counts effects for the running call, until the next call or until its coroutine sleeps. Returns false if one of
 * replisim's own modules made the call, and in a drill. */
bool script_effects_enter(lua_State *lua);
/* Returns the record of the running call, or NULL. If `kind` is NULL, it is the method's name. `pod` may be NULL. */
struct json_t *script_expect_effect(lua_State *lua, const char *kind, const struct sim_pod *pod);

#endif
