/* Ends a call that the state of the cluster makes impossible.
 *
 * If a fault can explain that state, the call returns nil and the reason. The run then warns, because its verdict says
 * nothing about the effect of that call. Otherwise the scenario has made a mistake, and the call raises an error. Inside
 * pcall or xpcall it always raises one, since the scenario expects failures in that form. */
#ifndef REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_PREVENTED_H
#define REPLISIM_SIM_SCRIPT_SCHEDULER_SCRIPT_PREVENTED_H

#include "sim/script/values/handles.h"

/* Pushes nil and the reason, and returns 2; or raises an error. The format is that of lua_pushfstring. `is_mistake` says
 * that the call would have failed without any fault too. */
int script_prevented(lua_State *lua, bool is_mistake, const char *format, ...);
/* Does the same for a node that is gone. That is a mistake if the running function has replaced the node itself. */
int script_prevented_by_replacement(lua_State *lua, const struct sim_pod *pod, const char *subject);
/* Records that the running function has ordered the replacement of a node by one with another name. */
void script_note_replacement(lua_State *lua, const struct sim_pod *pod);
/* Returns true if only the scenario's own calls start this node: no nemesis or kubelet does. */
bool script_controls_alone(const struct sim_pod *pod);

#define SCRIPT_SUCCESS "true?, string?" /* the `result` of a call that returns nothing else */

/* Ends a call that has succeeded: pushes true, and returns 1. */
static inline int script_succeeded(lua_State *lua)
{
    lua_pushboolean(lua, true);
    return 1;
}
/* The same as the continuation of a call that has slept. */
int script_resume_succeeded(lua_State *lua, int status, lua_KContext context);

#endif
