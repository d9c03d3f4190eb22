/* The Lua methods of a node object that act on its Kubernetes pod (docs/reference/scenario-api.md, Kubernetes). */
#include "sim/script/kubernetes/calls.h"
#include "sim/script/scheduler/script_effects.h"
#include "sim/script/scheduler/script_prevented.h"

/* The default of the kubelet's --eviction-pressure-transition-period. */
#define PRESSURE_NS (300 * RP_NS_PER_S)

static int refuse_without_pod(lua_State *lua, struct sim_pod *node)
{
    const bool is_adopted = sim_kube_node_has_controller(node) || sim_pod_is_gone(node);
    return script_prevented(lua, !is_adopted, "%s %s", sim_pod_display_name(node),
                            is_adopted
                                ? "has no pod at this moment"
                                : "has no controller; c:statefulset or c:deployment adopts it");
}

int script_find_pod_host(lua_State *lua, struct sim_pod *node, struct sim_machine **machine_out)
{
    struct sim_kube_pod_status status;
    if (!sim_kube_pod_status(node, &status)) {
        return refuse_without_pod(lua, node);
    }
    *machine_out = status.machine;
    return status.machine != NULL
               ? 0
               : script_prevented(lua, false, "pod %s is not scheduled yet", status.name);
}

static int node_pod(lua_State *lua)
{
    struct sim_kube_pod_status status;
    if (!sim_kube_pod_status(script_self(lua), &status)) {
        lua_pushnil(lua);
        return 1;
    }
    lua_createtable(lua, 0, 5);
    script_set_text(lua, "name", status.name);
    script_set_text(lua, "state", status.state);
    script_set_text(lua, "machine",
                    status.machine == NULL ? NULL : sim_machine_name(status.machine));
    script_set_flag(lua, "ready", status.is_ready);
    script_set_integer(lua, "restarts", status.restart_count);
    return 1;
}

struct pod_removal {
    rp_time_ns grace_ns, pressure_ns;
    size_t reason;
    bool is_forced;
};
#define REMOVAL(member) SCRIPT_MEMBER(struct pod_removal, member)

static const struct script_option delete_pod_options[] = {
    {"grace", SCRIPT_DURATION, .to = REMOVAL(grace_ns), .by_default = "that of the pod"},
    {"force", SCRIPT_FLAG, .to = REMOVAL(is_forced)},
    {0},
};

static int node_delete_pod(lua_State *lua)
{
    struct pod_removal removal = {.grace_ns = RP_TIME_NEVER};
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    script_read_options(lua, &removal);
    struct sim_kube_pod_status status;
    if (!sim_kube_pod_status(script_self(lua), &status)) {
        return refuse_without_pod(lua, script_self(lua));
    }
    sim_effect_add(script_expect_effect(lua, "delete_pod", script_self(lua)));
    sim_kube_pod_delete(script_self(lua), removal.is_forced ? 0 : removal.grace_ns);
    sim_kubernetes_disown_empty_dir(script_self(lua));
    return script_succeeded(lua);
}

static const char *const reasons[] = {"DiskPressure", "MemoryPressure", NULL};
static const struct script_option evict_options[] = {
    {"reason", SCRIPT_WORD, .to = REMOVAL(reason), .words = reasons, .by_default = "DiskPressure"},
    {"grace", SCRIPT_DURATION, .to = REMOVAL(grace_ns), .by_default = "0"},
    {"for_", SCRIPT_DURATION, .to = REMOVAL(pressure_ns), .by_default = "5m",
     .summary = "how long the machine accepts no pods"},
    {0},
};

static int node_evict(lua_State *lua)
{
    struct sim_pod *node = script_self(lua);
    struct pod_removal removal = {.pressure_ns = PRESSURE_NS};
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    script_read_options(lua, &removal);
    struct sim_machine *machine = NULL;
    const int result_count = script_find_pod_host(lua, node, &machine);
    if (result_count != 0) {
        return result_count;
    }
    if (!sim_machine_has_power(machine)) {
        return script_prevented(lua, false,
                                "its machine has no power, so its kubelet cannot evict it");
    }
    sim_effect_add(script_expect_effect(lua, "evict", node));
    sim_kube_pod_evict(node, reasons[removal.reason], removal.grace_ns, removal.pressure_ns);
    sim_kubernetes_disown_empty_dir(node);
    return script_succeeded(lua);
}

const struct script_call script_pod_calls[] = {
    SCRIPT_CALL("n:pod", node_pod, LOOK, READS, "Returns the status of the node's pod.",
                .result = "{ name: string, state: string, machine: string?, ready: boolean, "
                          "restarts: integer }?"),
    SCRIPT_CALL(
        "n:delete_pod", node_delete_pod, FAULT, CHANGES, "Deletes the pod, as kubectl does.",
        .options = delete_pod_options, .result = SCRIPT_SUCCESS,
        .details = "With `force` or a `grace` of 0 the name is free immediately, so a StatefulSet "
                   "starts a twin of a pod that still runs on a disconnected machine. In a "
                   "StatefulSet with an `emptyDir`, the node has an empty disk from this call on, "
                   "as after `n:evict`."),
    SCRIPT_CALL("n:evict", node_evict, FAULT, CHANGES, "Makes the kubelet evict the pod.",
                .options = evict_options, .result = SCRIPT_SUCCESS,
                .details = "It ignores the disruption budget."),
    {0},
};
