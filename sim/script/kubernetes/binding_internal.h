/* What the files of the binding of sim/kubernetes share. Its calls are declared in script_story.h. */
#ifndef REPLISIM_SIM_SCRIPT_KUBERNETES_BINDING_INTERNAL_H
#define REPLISIM_SIM_SCRIPT_KUBERNETES_BINDING_INTERNAL_H

#include "sim/kubernetes/kubernetes.h"
#include "sim/script/scheduler/script_story.h"

/* How long a rollout or a drain is waited for. */
#define SCRIPT_KUBERNETES_TIMEOUT_NS (600 * RP_NS_PER_S)
/* What a call that makes the control plane work counts, in instructions of Lua. */
#define SCRIPT_KUBERNETES_WORK 20000

/* ---- fields.c --------------------------------------------------------------------------------- */

/* Sets in `spec` the fields that the table at 2 names, and raises for any key that is neither such a field nor among
 * `other_keys`. With `is_new` also those that cannot be changed later. What `spec` then points to is on the stack, or
 * borrowed until the next call. Returns whether a field of the pod template was among them. */
bool script_take_controller_fields(lua_State *lua, const char *call, const char *const *other_keys,
                                   bool is_new, struct sim_controller_spec *spec);

/* ---- controller.c ----------------------------------------------------------------------------- */

/* The options at `index`, which may be nil, of a call that can wait. */
struct script_waiting {
    bool is_awaited;
    rp_time_ns timeout_ns;
};
struct script_waiting script_take_waiting(lua_State *lua, int index, const char *call);
/* Pushes the handle of a controller or a machine: one for each, so that handles compare. */
void script_push_kubernetes(lua_State *lua, const char *type, const luaL_Reg *methods,
                            void *object);

/* ---- pod.c ------------------------------------------------------------------------------------ */

/* Of the node's pod. Raises when it has none. */
struct sim_kube_pod_status script_take_pod(lua_State *lua, struct sim_pod *node, const char *call);
/* Raises also when the pod is not scheduled. */
struct sim_machine *script_take_machine_of(lua_State *lua, struct sim_pod *node, const char *call);

#endif
