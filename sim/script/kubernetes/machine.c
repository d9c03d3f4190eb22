/* Machines, the Nodes of Kubernetes, as objects of a scenario (docs/reference/scenario-api.md, Kubernetes). */
#include "sim/script/kubernetes/calls.h"
#include "sim/script/scheduler/script_effects.h"

static int refuse_unknown_machine(lua_State *lua, struct sim_kubernetes *kube, const char *name)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, name);
    for (struct sim_machine *machine = NULL; (machine = sim_machine_next(kube, machine)) != NULL;) {
        rp_nearest_try(&nearest, sim_machine_name(machine));
    }
    const char *meant = script_nearest_text(lua, &nearest);
    return luaL_error(lua, "c:machine: unknown machine '%s'%s", name,
                      meant[0] != '\0' ? meant
                                       : "; the field 'machines' of a controller names them");
}

static int call_machine(lua_State *lua)
{
    struct sim_world *world = script_world(lua);
    struct sim_machine *machine = NULL;
    struct sim_pod *node = NULL;
    if (lua_type(lua, 2) == LUA_TSTRING) {
        const char *name = script_take_text(lua, 2, "c:machine");
        struct sim_kubernetes *kube = sim_kubernetes_get_or_create(world);
        machine = sim_machine_find(kube, name);
        node = sim_world_named(world, rp_view_text(name));
        node = node != NULL ? node : sim_kube_node_by_pod_name(world, rp_view_text(name));
        if (machine == NULL && node == NULL) {
            return refuse_unknown_machine(lua, kube, name);
        }
    } else {
        node = script_take_node(lua, 2, "c:machine");
    }
    const int result_count = machine == NULL ? script_find_pod_host(lua, node, &machine) : 0;
    if (result_count != 0) {
        return result_count;
    }
    script_push_cached_object(
        lua, (struct script_handle){SCRIPT_OBJECT_MACHINE, sim_machine_world(machine), machine});
    return 1;
}

/* Charges the call to the Lua instruction budget, reads its options into `target`, and returns the Kubernetes Node. */
static struct sim_machine *read_options_and_get_k8s_node(lua_State *lua, void *target)
{
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    script_read_options(lua, target);
    return script_self(lua);
}

/* Rebooting or removing a Node whose pods have left completes their disruption, so it counts once. */
static void count_disrupted_pods(lua_State *lua, const struct sim_machine *machine,
                                 enum sim_machine_fault fault)
{
    struct sim_world *world = sim_machine_world(machine);
    json_t *record = script_expect_effect(lua, "machine", NULL);
    const bool destroys_volumes = fault == SIM_MACHINE_DESTROYED;
    bool is_empty = true;
    for (size_t index = 0; index < sim_world_pod_count(world); index += 1) {
        struct sim_pod *node = sim_world_pod_at(world, index);
        struct sim_kube_pod_status status;
        const bool has_pod = sim_kube_pod_status(node, &status) && status.machine == machine;
        if (has_pod || (destroys_volumes && sim_machine_has_volume_of(machine, node))) {
            sim_effect_add(script_expect_effect(lua, "machine", node));
            is_empty = false;
        }
    }
    if (is_empty && sim_machine_is_retired_by(machine, fault)) {
        sim_effect_add(record);
    }
}

/* ---- Maintenance ------------------------------------------------------------------------------ */

static int call_cordon(lua_State *lua)
{
    sim_machine_cordon(read_options_and_get_k8s_node(lua, NULL),
                       script_running_call(lua)->argument != 0);
    return 0;
}

static bool is_drain_over(void *context, struct script *script)
{
    (void)script;
    return !sim_machine_is_draining(context);
}

static int push_drain_result(lua_State *lua, int status, lua_KContext context)
{
    char why[SIM_KUBE_NOTE_BYTES];
    (void)status;
    (void)context;
    if (!sim_machine_explain_drain_wait(script_self(lua), why)) {
        lua_pushboolean(lua, 1);
        return 1;
    }
    script_say(script_of(lua),
               lua_pushfstring(lua, "the drain of %s gave up: %s", script_self_name(lua), why));
    lua_pushnil(lua);
    lua_pushstring(lua, why);
    return 2;
}

static int call_drain(lua_State *lua)
{
    struct script_kubernetes_options options;
    struct sim_machine *machine = read_options_and_get_k8s_node(lua, &options);
    script_read_wait_options(lua, &options);
    if (options.is_awaited) {
        script_check_sleep(lua);
    }
    sim_machine_drain(machine, options.timeout_ns);
    const struct script_goal goal = {"drain", is_drain_over, .context = machine};
    return options.is_awaited ? script_await(lua, goal, RP_TIME_NEVER, 0, push_drain_result) : 0;
}

/* ---- Faults ----------------------------------------------------------------------------------- */

struct outage_settings {
    rp_time_ns duration_ns; /* 0 means until m:recover. */
    bool reaches_peers;
};

enum { DISCONNECTS = 1 };
#define OUTAGE(member) SCRIPT_MEMBER(struct outage_settings, member)
static const struct script_option outage_options[] = {
    {"for_", SCRIPT_DURATION, .to = OUTAGE(duration_ns), .read = script_read_fault_duration,
     .pass = 1},
    {"peers", SCRIPT_FLAG, .to = OUTAGE(reaches_peers), .variant = DISCONNECTS,
     .by_default = "true", .summary = "false also cuts its pods off from all other pods"},
    {0},
};

/* Sets the fault state of a Kubernetes Node to the `argument` in the call's declaration. */
static int call_set_fault(lua_State *lua)
{
    const int fault = script_running_call(lua)->argument;
    struct outage_settings outage = {0, true};
    struct sim_machine *machine = read_options_and_get_k8s_node(lua, &outage);
    if (fault != SIM_MACHINE_SOUND) {
        count_disrupted_pods(lua, machine, (enum sim_machine_fault)fault);
    }
    sim_machine_set_fault(
        machine, outage.reaches_peers ? (enum sim_machine_fault)fault : SIM_MACHINE_ISOLATED,
        outage.duration_ns);
    return 0;
}

static const struct script_option no_options[] = {{0}};

const struct script_call script_machine_calls[] = {
    SCRIPT_CALL(
        "c:machine", call_machine, LOOK, READS, "Returns a machine by its name, or that of a node.",
        SCRIPT_PARAMETERS({"name_or_node", SCRIPT_NODE}), .result = "replisim.Machine?, string?"),
    SCRIPT_CALL("m:cordon", call_cordon, FAULT, CHANGES, "Keeps new pods away.", .argument = true,
                .options = no_options),
    SCRIPT_CALL("m:uncordon", call_cordon, FAULT, CHANGES, "Admits new pods again.",
                .effect = SCRIPT_ENDS, .options = no_options),
    SCRIPT_CALL("m:drain", call_drain, FAULT, CHANGES, "Cordons the machine and evicts its pods.",
                .options = script_waiting_options, .result = "boolean?, string?",
                .details = "It respects disruption budgets, and returns true when the pods are "
                           "gone. Otherwise it returns nil and the reason, which does not fail the "
                           "run. A `timeout` of 0 means no limit."),
    SCRIPT_CALL("m:power_off", call_set_fault, FAULT, CHANGES, "Cuts the power of the machine.",
                .argument = SIM_MACHINE_OFF, .options = outage_options),
    SCRIPT_CALL("m:disconnect", call_set_fault, FAULT, CHANGES,
                "Cuts the kubelet off from the control plane.",
                .argument = SIM_MACHINE_DISCONNECTED, .options = outage_options,
                .variant = DISCONNECTS),
    SCRIPT_CALL("m:recover", call_set_fault, FAULT, CHANGES, "Restores power and connections.",
                .effect = SCRIPT_ENDS, .argument = SIM_MACHINE_SOUND, .options = no_options),
    SCRIPT_CALL("m:destroy", call_set_fault, FAULT, CHANGES,
                "Removes the machine and its local volumes.", .argument = SIM_MACHINE_DESTROYED,
                .options = no_options),
    {0},
};
