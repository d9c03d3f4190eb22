/* The scenario calls about controllers, pods and Kubernetes Nodes, which sim/kubernetes simulates. */
#ifndef REPLISIM_SIM_SCRIPT_KUBERNETES_CALLS_H
#define REPLISIM_SIM_SCRIPT_KUBERNETES_CALLS_H

#include "sim/kubernetes/kubernetes.h"
#include "sim/script/scheduler/script_story.h"

extern const struct script_call script_controller_calls[], script_machine_calls[],
    script_pod_calls[];

/* The default timeout of a rollout or a drain. */
#define SCRIPT_KUBERNETES_TIMEOUT_NS (600 * RP_NS_PER_S)
/* A call that makes the simulated control plane work costs this much of the scenario's Lua instruction budget. */
#define SCRIPT_KUBERNETES_WORK 20000

/* Receives the options of calls that change a controller, or that wait. */
struct script_kubernetes_options {
    struct sim_controller_spec spec; /* points to memory on the Lua stack */
    bool is_awaited;
    rp_time_ns timeout_ns;
    bool changes_template;
};

/* Bit flags for `variant`, which select the entries of script_controller_options that apply to a call. */
enum { SCRIPT_STATEFULSET = 1, SCRIPT_DEPLOYMENT = 2, SCRIPT_CREATES = 4, SCRIPT_WAITS = 8 };
#define SCRIPT_WAITING_PASS                                                                        \
    (-1) /* `wait` and `timeout` are read first, before keys are validated. */
extern const struct script_option script_controller_options[], script_waiting_options[];

/* Checks and reads the fields of a controller, for the kind of controller that `options->spec` has. */
void script_read_controller_spec(lua_State *lua, struct script_kubernetes_options *options);
/* Reads `wait` and `timeout`. */
void script_read_wait_options(lua_State *lua, struct script_kubernetes_options *options);
/* Finds the Kubernetes Node of a node's pod. Returns 0, or the result of script_prevented if there is no pod or it is
 * not scheduled. */
int script_find_pod_host(lua_State *lua, struct sim_pod *node, struct sim_machine **machine_out);

#endif
