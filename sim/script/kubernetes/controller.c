/* StatefulSets and Deployments as objects of a story (docs/scenario-api.md, Kubernetes). */
#include "sim/script/kubernetes/binding_internal.h"
#include "sim/script/record/script_record.h"
#include "sim/workload/settle.h"

#define HANDLES_KEY "script.kubernetes"

/* ---- Handles ---------------------------------------------------------------------------------- */

const char *script_kubernetes_name(lua_State *lua, int index)
{
    struct sim_controller **controller = luaL_testudata(lua, index, SCRIPT_CONTROLLER_TYPE);
    struct sim_machine **machine = luaL_testudata(lua, index, SCRIPT_MACHINE_TYPE);
    if (controller != NULL) {
        return sim_controller_name(*controller);
    }
    return machine != NULL ? sim_machine_name(*machine) : NULL;
}

static int push_name(lua_State *lua)
{
    lua_pushstring(lua, script_kubernetes_name(lua, 1));
    return 1;
}

/* Upvalues: the methods, and the type. */
static int index_handle(lua_State *lua)
{
    lua_settop(lua, 2);
    if (lua_type(lua, 2) == LUA_TSTRING && strcmp(lua_tostring(lua, 2), "name") == 0) {
        return push_name(lua);
    }
    lua_pushvalue(lua, 2);
    if (lua_rawget(lua, lua_upvalueindex(1)) != LUA_TNIL) {
        return 1;
    }
    return script_refuse_method(lua, lua_tostring(lua, lua_upvalueindex(2)), lua_upvalueindex(1));
}

static void push_type(lua_State *lua, const char *type, const luaL_Reg *methods)
{
    if (luaL_newmetatable(lua, type)) {
        lua_newtable(lua);
        script_set_methods(lua, type, methods);
        lua_pushstring(lua, type);
        lua_pushcclosure(lua, index_handle, 2);
        lua_setfield(lua, -2, "__index");
        lua_pushcfunction(lua, push_name);
        lua_setfield(lua, -2, "__tostring");
        lua_pushboolean(lua, 0);
        lua_setfield(lua, -2, "__metatable");
    }
}

void script_push_kubernetes(lua_State *lua, const char *type, const luaL_Reg *methods, void *object)
{
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, HANDLES_KEY);
    if (lua_rawgetp(lua, -1, object) == LUA_TNIL) {
        lua_pop(lua, 1);
        *(void **)lua_newuserdatauv(lua, sizeof object, 0) = object;
        push_type(lua, type, methods);
        lua_setmetatable(lua, -2);
        lua_pushvalue(lua, -1);
        lua_rawsetp(lua, -3, object);
    }
    lua_remove(lua, -2);
}

static int push_controller(lua_State *lua, struct sim_controller *controller)
{
    script_push_kubernetes(lua, SCRIPT_CONTROLLER_TYPE, script_controller_methods, controller);
    return 1;
}

static struct sim_controller *self(lua_State *lua, const char *call)
{
    script_check_self(lua, call);
    return *(struct sim_controller **)lua_touserdata(lua, 1);
}

/* ---- Creation --------------------------------------------------------------------------------- */

static const char *const ROLES[] = {"writer", "compactor", "reader", NULL};
#define READER 2

struct taking {
    const char *role; /* NULL: any */
    struct sim_pod **nodes;
    size_t count;
    bool is_listed; /* by `nodes` */
};

/* One of the first `count` that has the same pod as `node`: it is that node, replaces it, or is replaced by it. */
static const struct sim_pod *find_double(const struct taking *taking, size_t count,
                                         const struct sim_pod *node)
{
    for (size_t row = 0; row < count; row += 1) {
        if (sim_kube_last_of(taking->nodes[row]) == sim_kube_last_of(node)) {
            return taking->nodes[row];
        }
    }
    return NULL;
}

static void take_free_nodes(lua_State *lua, struct taking *taking)
{
    struct sim_world *world = script_world(lua);
    size_t all_count = sim_world_pod_count(world);
    taking->nodes = lua_newuserdatauv(lua, (all_count + 1) * sizeof(struct sim_pod *), 0);
    for (const char *const *role = ROLES; *role != NULL; role += 1) {
        for (size_t index = 0; index < all_count; index += 1) {
            struct sim_pod *node = sim_world_pod_at(world, index);
            bool is_free = !sim_pod_is_gone(node) && !sim_kube_is_taken(node);
            if (is_free && rp_view_equal(sim_pod_role(node), rp_view_text(*role)) &&
                (taking->role == NULL || taking->role == *role) &&
                find_double(taking, taking->count, node) == NULL) {
                taking->nodes[taking->count++] = node;
            }
        }
    }
}

static void check_listed_nodes(lua_State *lua, const char *what, const struct taking *taking)
{
    for (size_t row = 0; row < taking->count; row += 1) {
        struct sim_pod *node = taking->nodes[row];
        const char *problem = sim_kube_is_taken(node) ? "has a controller already" : NULL;
        problem = sim_pod_is_gone(node) ? "was replaced by a pod with another name" : problem;
        const struct sim_pod *same = find_double(taking, row, node);
        if (same != NULL && !sim_pod_is_gone(node)) {
            problem = same == node ? "is named twice"
                                   : "and another of them are one pod, which is being replaced";
        }
        if (problem != NULL) {
            script_push_view(lua, sim_pod_label(node));
            luaL_error(lua, "%s: %s %s", what, lua_tostring(lua, -1), problem);
        }
    }
}

/* Any of them may be replaced by any other. */
static void check_alike(lua_State *lua, const char *what, const struct taking *taking)
{
    for (size_t row = 0; row < taking->count; row += 1) {
        struct rp_view role =
            taking->role != NULL ? rp_view_text(taking->role) : sim_pod_role(taking->nodes[0]);
        if (!rp_view_equal(sim_pod_role(taking->nodes[row]), role)) {
            luaL_error(lua, "%s: the pods of a Deployment have one role", what);
        }
    }
}

static struct taking take_nodes(lua_State *lua, const char *call, enum sim_controller_kind kind)
{
    struct taking taking = {NULL, NULL, 0, false};
    const char *what = lua_pushfstring(lua, "%s.role:", call);
    if (script_get(lua, 2, "role")) {
        taking.role = ROLES[script_take_word(lua, -1, what, ROLES)];
    }
    what = lua_pushfstring(lua, "%s.nodes", call);
    taking.is_listed = script_get(lua, 2, "nodes");
    if (taking.is_listed) {
        taking.nodes = script_take_nodes(lua, -1, what, &taking.count);
        check_listed_nodes(lua, what, &taking);
    } else {
        taking.role = taking.role == NULL && kind == SIM_DEPLOYMENT ? ROLES[READER] : taking.role;
        take_free_nodes(lua, &taking);
    }
    if (kind == SIM_DEPLOYMENT) {
        check_alike(lua, what, &taking);
    }
    return taking;
}

static const char *take_new_name(lua_State *lua, const char *call)
{
    const char *what = lua_pushfstring(lua, "%s.name", call);
    if (!script_get(lua, 2, "name")) {
        luaL_error(lua, "%s: it is missing; pods are named after it", what);
    }
    const char *name = script_take_name(lua, -1, what);
    if (sim_controller_find(sim_kubernetes_of(script_world(lua)), name) != NULL) {
        luaL_error(lua, "%s: there is a controller '%s' already", what, name);
    }
    return name;
}

static int create(lua_State *lua, const char *call, enum sim_controller_kind kind)
{
    static const char *const keys[] = {"name", "role", "nodes", NULL};
    script_check_change(lua, call);
    lua_settop(lua, 2);
    struct sim_controller_spec spec = sim_controller_defaults(kind);
    spec.start_delay_ns.low += script_of(lua)->restart_ns;
    spec.start_delay_ns.high += script_of(lua)->restart_ns;
    (void)script_take_controller_fields(lua, call, keys, true, &spec);
    const char *name = take_new_name(lua, call);
    struct taking taking = take_nodes(lua, call, kind);
    if (!script_get(lua, 2, "replicas") && taking.count > 0) {
        spec.replicas = (uint32_t)taking.count;
    }
    if (taking.count > spec.replicas && taking.is_listed) {
        return luaL_error(lua, "%s.nodes: they are more than its replicas", call);
    }
    taking.count = taking.count < spec.replicas ? taking.count : spec.replicas;
    if (kind == SIM_DEPLOYMENT && spec.has_claim && taking.count > 1) {
        return luaL_error(lua, "%s.persistentVolumeClaim: only one node can have it, not %d", call,
                          (int)taking.count);
    }
    struct sim_controller *controller = NULL;
    if (sim_controller_new(sim_kubernetes_of(script_world(lua)), name,
                           taking.role != NULL ? taking.role : ROLES[READER], &spec, taking.nodes,
                           taking.count, &controller) != 0) {
        return luaL_error(lua, "%s.machines: they have no room for the %d nodes that it takes over",
                          call, (int)taking.count);
    }
    return push_controller(lua, controller);
}

int script_cluster_statefulset(lua_State *lua)
{
    return create(lua, "c:statefulset", SIM_STATEFULSET);
}

int script_cluster_deployment(lua_State *lua)
{
    return create(lua, "c:deployment", SIM_DEPLOYMENT);
}

int script_cluster_controller(lua_State *lua)
{
    script_check_self(lua, "c:controller");
    struct sim_kubernetes *kube = sim_kubernetes_of(script_world(lua));
    const char *name = script_take_text(lua, 2, "c:controller");
    struct sim_controller *controller = sim_controller_find(kube, name);
    if (controller != NULL) {
        return push_controller(lua, controller);
    }
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, name);
    while ((controller = sim_controller_next(kube, controller)) != NULL) {
        rp_nearest_try(&nearest, sim_controller_name(controller));
    }
    return luaL_error(lua, "c:controller: unknown controller '%s'%s", name,
                      script_nearest_text(lua, &nearest));
}

/* ---- Waiting, as `kubectl rollout status` does ------------------------------------------------ */

struct script_waiting script_take_waiting(lua_State *lua, int index, const char *call)
{
    struct script_waiting waiting = {true, SCRIPT_KUBERNETES_TIMEOUT_NS};
    int top = lua_gettop(lua);
    const char *what = lua_pushfstring(lua, "%s.wait", call);
    if (script_get(lua, index, "wait")) {
        waiting.is_awaited = script_take_bool(lua, -1, what);
    }
    what = lua_pushfstring(lua, "%s.timeout", call);
    if (script_get(lua, index, "timeout")) {
        waiting.timeout_ns = script_draw_duration(lua, -1, what);
    }
    lua_settop(lua, top);
    return waiting;
}

static void describe_rollout(void *context, struct script *script, char *text_out,
                             size_t text_bytes)
{
    char why[SIM_KUBE_NOTE_BYTES], unsettled[320] = "";
    struct sim_pod *node = NULL;
    (void)script;
    sim_controller_say_why(context, why, &node);
    if (node != NULL && sim_pod_is_up(node)) {
        (void)sim_unsettled_text(node, unsettled, sizeof unsettled);
    }
    (void)snprintf(text_out, text_bytes, "%s%s%s", why, unsettled[0] == '\0' ? "" : "; ",
                   unsettled);
}

static bool is_rolled_out(void *context, struct script *script)
{
    if (sim_controller_is_complete(context)) {
        return true;
    }
    if (sim_controller_is_late(context)) {
        char why[SIM_KUBE_NOTE_BYTES], detail[2 * SIM_KUBE_NOTE_BYTES];
        describe_rollout(context, script, why, sizeof why);
        (void)snprintf(detail, sizeof detail,
                       "the rollout of %s exceeded its progress deadline: %s",
                       sim_controller_name(context), why);
        script_story_timed_out(script, "story/wait", detail);
    }
    return false;
}

static int return_nothing(lua_State *lua, int status, lua_KContext context)
{
    (void)lua;
    (void)status;
    (void)context;
    return 0;
}

/* `task` NULL: nobody waits. */
static int await(lua_State *lua, struct script_task *task, struct sim_controller *controller,
                 rp_time_ns timeout_ns)
{
    if (task == NULL) {
        return 0;
    }
    const char *what =
        lua_pushfstring(lua, "the rollout of %s timed out", sim_controller_name(controller));
    struct script_condition *condition =
        script_condition_add(lua, SCRIPT_CONDITION_WAIT, what, timeout_ns);
    condition->task = task;
    condition->holds = is_rolled_out;
    condition->describe = describe_rollout;
    condition->context = controller;
    script_condition_arm(lua, condition);
    return script_yield(lua, task, 0, return_nothing);
}

/* Before anything is changed, so that an error leaves all as it was. */
static struct script_task *waiting_task(lua_State *lua, const char *call,
                                        struct script_waiting waiting)
{
    script_check_change(lua, call);
    return waiting.is_awaited ? script_running_task(lua, call) : NULL;
}

/* ---- Calls that change it --------------------------------------------------------------------- */

static const char *const WAIT_KEYS[] = {"wait", "timeout", NULL};

/* The options are the last argument, and stand at `index`; none are an empty table. */
static void take_options(lua_State *lua, int index)
{
    lua_settop(lua, index);
    if (lua_isnil(lua, index)) {
        lua_newtable(lua);
        lua_replace(lua, index);
    }
}

static int call_rollout(lua_State *lua)
{
    struct sim_controller *controller = self(lua, "set:rollout");
    struct sim_controller_spec spec = *sim_controller_spec(controller);
    take_options(lua, 2);
    struct script_waiting waiting = script_take_waiting(lua, 2, "set:rollout");
    struct script_task *task = waiting_task(lua, "set:rollout", waiting);
    (void)script_take_controller_fields(lua, "set:rollout", WAIT_KEYS, false, &spec);
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    sim_controller_apply(controller, &spec, true);
    return await(lua, task, controller, waiting.timeout_ns);
}

static int call_patch(lua_State *lua)
{
    static const char *const no_keys[] = {NULL};
    struct sim_controller *controller = self(lua, "set:patch");
    struct sim_controller_spec spec = *sim_controller_spec(controller);
    script_check_change(lua, "set:patch");
    lua_settop(lua, 2);
    bool has_template = script_take_controller_fields(lua, "set:patch", no_keys, false, &spec);
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    sim_controller_apply(controller, &spec, has_template);
    return 0;
}

static int call_undo(lua_State *lua)
{
    struct sim_controller *controller = self(lua, "set:undo");
    take_options(lua, 2);
    script_check_keys(lua, 2, "set:undo", WAIT_KEYS);
    struct script_waiting waiting = script_take_waiting(lua, 2, "set:undo");
    struct script_task *task = waiting_task(lua, "set:undo", waiting);
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    if (sim_controller_undo(controller) != 0) {
        return luaL_error(lua, "set:undo: %s has had no rollout", sim_controller_name(controller));
    }
    return await(lua, task, controller, waiting.timeout_ns);
}

static int call_scale(lua_State *lua)
{
    struct sim_controller *controller = self(lua, "set:scale");
    struct sim_controller_spec spec = *sim_controller_spec(controller);
    take_options(lua, 3);
    script_check_keys(lua, 3, "set:scale", WAIT_KEYS);
    spec.replicas = (uint32_t)script_draw_count_to(lua, 2, "set:scale", SCRIPT_NODE_COUNT_MAX);
    struct script_waiting waiting = script_take_waiting(lua, 3, "set:scale");
    struct script_task *task = waiting_task(lua, "set:scale", waiting);
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    sim_controller_apply(controller, &spec, false);
    return await(lua, task, controller, waiting.timeout_ns);
}

static int call_wait(lua_State *lua)
{
    struct sim_controller *controller = self(lua, "set:wait");
    struct script_task *task = script_running_task(lua, "set:wait");
    return await(lua, task, controller,
                 lua_isnoneornil(lua, 2) ? SCRIPT_KUBERNETES_TIMEOUT_NS
                                         : script_draw_duration(lua, 2, "set:wait: timeout"));
}

/* ---- Calls that look -------------------------------------------------------------------------- */

static int call_pod(lua_State *lua)
{
    struct sim_pod *nodes[SCRIPT_NODE_COUNT_MAX];
    size_t count = sim_controller_nodes(self(lua, "set:pod"), nodes, SCRIPT_NODE_COUNT_MAX);
    uint64_t ordinal = script_take_count(lua, 2, "set:pod", INT32_MAX);
    script_push_node(lua, ordinal < count ? nodes[ordinal] : NULL);
    return 1;
}

static int call_pods(lua_State *lua)
{
    struct sim_pod *nodes[SCRIPT_NODE_COUNT_MAX];
    size_t count = sim_controller_nodes(self(lua, "set:pods"), nodes, SCRIPT_NODE_COUNT_MAX);
    lua_Integer listed = 0;
    script_spend(lua, count);
    lua_newtable(lua);
    for (size_t row = 0; row < count; row += 1) {
        if (nodes[row] != NULL) {
            script_push_node(lua, nodes[row]);
            lua_rawseti(lua, -2, ++listed);
        }
    }
    return 1;
}

static int call_status(lua_State *lua)
{
    struct sim_controller *controller = self(lua, "set:status");
    struct sim_controller_status status = sim_controller_status(controller);
    const struct {
        const char *key;
        uint32_t count;
    } counts[] = {
        {"replicas", status.replicas},
        {"readyReplicas", status.ready_count},
        {"availableReplicas", status.available_count},
        {"updatedReplicas", status.updated_count},
        {"terminatingReplicas", status.terminating_count},
        {"disruptionsAllowed", status.disruptions_allowed},
    };
    script_spend(lua, status.replicas);
    lua_newtable(lua);
    for (size_t row = 0; row < sizeof counts / sizeof counts[0]; row += 1) {
        lua_pushinteger(lua, counts[row].count);
        lua_setfield(lua, -2, counts[row].key);
    }
    lua_pushboolean(lua, sim_controller_is_complete(controller));
    lua_setfield(lua, -2, "complete");
    lua_pushboolean(lua, sim_controller_is_late(controller));
    lua_setfield(lua, -2, "progressDeadlineExceeded");
    return 1;
}

static int call_events(lua_State *lua)
{
    size_t count = 0;
    const struct sim_kube_event *events = sim_controller_events(self(lua, "set:events"), &count);
    script_spend(lua, 10 * count);
    lua_newtable(lua);
    for (size_t row = 0; row < count; row += 1) {
        lua_createtable(lua, 0, 5);
        lua_pushnumber(lua, (lua_Number)events[row].at_ns / (lua_Number)RP_NS_PER_S);
        lua_setfield(lua, -2, "time");
        script_set_view(lua, "reason", rp_view_text(events[row].reason));
        script_set_view(lua, "pod", rp_view_text(events[row].pod_name));
        script_set_view(lua, "message", rp_view_text(events[row].message));
        script_push_node(lua, events[row].node);
        lua_setfield(lua, -2, "node");
        lua_rawseti(lua, -2, (lua_Integer)row + 1);
    }
    return 1;
}

const luaL_Reg script_controller_methods[] = {
    {"rollout", call_rollout}, {"patch", call_patch}, {"undo", call_undo}, {"scale", call_scale},
    {"wait", call_wait},       {"pod", call_pod},     {"pods", call_pods}, {"status", call_status},
    {"events", call_events},   {NULL, NULL},
};
