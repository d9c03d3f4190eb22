/* StatefulSets and Deployments as objects of a scenario (docs/reference/scenario-api.md, Kubernetes). */
#include <string.h>

#include "protocol/config_file.h"
#include "sim/script/declare/script_declare.h"
#include "sim/script/kubernetes/calls.h"
#include "sim/workload/settle.h"

static int push_controller(lua_State *lua, struct sim_controller *controller)
{
    script_push_cached_object(
        lua, (struct script_handle){SCRIPT_OBJECT_CONTROLLER, script_world(lua), controller});
    return 1;
}

/* ---- Creation --------------------------------------------------------------------------------- */

static const char *const ROLES[] = {"writer", "compactor", "reader", NULL};
#define READER 2

/* The running nodes that a new controller adopts. */
struct nodes_to_adopt {
    const char *role; /* NULL selects all roles. */
    struct sim_pod **nodes;
    size_t count;
    bool is_listed; /* The option `nodes` listed the nodes. */
};

/* Returns the one of the first `count` nodes that is `node`, replaced it or was replaced by it, or else NULL. */
static const struct sim_pod *find_node_or_its_replacement(const struct nodes_to_adopt *adoption,
                                                          size_t count, const struct sim_pod *node)
{
    for (size_t row = 0; row < count; row += 1) {
        if (sim_kube_last_replacement_node(adoption->nodes[row]) ==
            sim_kube_last_replacement_node(node)) {
            return adoption->nodes[row];
        }
    }
    return NULL;
}

static void select_unowned_nodes(lua_State *lua, struct nodes_to_adopt *adoption)
{
    struct sim_world *world = script_world(lua);
    size_t all_count = sim_world_pod_count(world);
    adoption->nodes = lua_newuserdatauv(lua, (all_count + 1) * sizeof(struct sim_pod *), 0);
    for (const char *const *role = ROLES; *role != NULL; role += 1) {
        for (size_t index = 0; index < all_count; index += 1) {
            struct sim_pod *node = sim_world_pod_at(world, index);
            bool is_free = !sim_pod_is_gone(node) && !sim_kube_node_has_controller(node);
            if (is_free && rp_view_is(sim_pod_role(node), *role) &&
                (adoption->role == NULL || adoption->role == *role) &&
                find_node_or_its_replacement(adoption, adoption->count, node) == NULL) {
                adoption->nodes[adoption->count++] = node;
            }
        }
    }
}

static void check_listed_nodes(lua_State *lua, const char *what,
                               const struct nodes_to_adopt *adoption)
{
    for (size_t row = 0; row < adoption->count; row += 1) {
        struct sim_pod *node = adoption->nodes[row];
        const char *problem =
            sim_kube_node_has_controller(node) ? "already has a controller" : NULL;
        problem = sim_pod_is_gone(node) ? "was replaced by a pod with another name" : problem;
        const struct sim_pod *same = find_node_or_its_replacement(adoption, row, node);
        if (same != NULL && !sim_pod_is_gone(node)) {
            problem = same == node
                          ? "is named twice"
                          : "is listed together with its predecessor or successor; name only one";
        }
        if (problem != NULL) {
            luaL_error(lua, "%s: %s %s", what, script_push_label(lua, node), problem);
        }
    }
}

/* Requires one role for all pods of a Deployment, since they are interchangeable. */
static void require_same_role_for_all_pods(lua_State *lua, const char *what,
                                           const struct nodes_to_adopt *adoption)
{
    for (size_t row = 0; row < adoption->count; row += 1) {
        struct rp_view role = adoption->role != NULL ? rp_view_text(adoption->role)
                                                     : sim_pod_role(adoption->nodes[0]);
        if (!rp_view_equal(sim_pod_role(adoption->nodes[row]), role)) {
            luaL_error(lua, "%s: the pods of a Deployment must have the same role", what);
        }
    }
}

static struct nodes_to_adopt select_nodes_to_adopt(lua_State *lua, const char *call,
                                                   enum sim_controller_kind kind)
{
    struct nodes_to_adopt adoption = {NULL, NULL, 0, false};
    const char *what = lua_pushfstring(lua, "%s.role:", call);
    if (script_get(lua, 2, "role")) {
        adoption.role = ROLES[script_take_word(lua, -1, what, ROLES)];
    }
    what = lua_pushfstring(lua, "%s.nodes", call);
    adoption.is_listed = script_get(lua, 2, "nodes");
    if (adoption.is_listed) {
        adoption.nodes = script_take_nodes(lua, -1, what, false, &adoption.count);
        check_listed_nodes(lua, what, &adoption);
    } else {
        adoption.role =
            adoption.role == NULL && kind == SIM_DEPLOYMENT ? ROLES[READER] : adoption.role;
        select_unowned_nodes(lua, &adoption);
    }
    if (kind == SIM_DEPLOYMENT) {
        require_same_role_for_all_pods(lua, what, &adoption);
    }
    return adoption;
}

static const char *read_new_controller_name(lua_State *lua, const char *call)
{
    const char *what = lua_pushfstring(lua, "%s.name", call);
    if (!script_get(lua, 2, "name")) {
        luaL_error(lua, "%s: is missing; pods are named after it", what);
    }
    const char *name = script_take_name(lua, -1, what);
    if (sim_controller_find(sim_kubernetes_get_or_create(script_world(lua)), name) != NULL) {
        luaL_error(lua, "%s: a controller '%s' already exists", what, name);
    }
    return name;
}

static bool differ_in_key(const struct rp_config *left, const struct rp_config *right, size_t index)
{
    char left_room[32], right_room[32];
    return strcmp(rp_config_format(left, index, left_room),
                  rp_config_format(right, index, right_room)) != 0;
}

/* Returns the first key, or else "release", that the pod template sets to another value than the node has, or NULL. */
static const char *find_difference(lua_State *lua, const struct sim_pod_template *template,
                                   const struct sim_pod *node)
{
    const struct rp_config *base = &sim_world_spec(script_world(lua))->cluster.config;
    for (size_t index = 0; template->config != NULL && index < rp_config_key_count(); index += 1) {
        if (differ_in_key(template->config, base, index) &&
            differ_in_key(template->config, sim_pod_config(node), index)) {
            return rp_config_key_at(index)->name;
        }
    }
    return template->has_release && template->release != sim_pod_release(node) ? "release" : NULL;
}

static int call_create_controller(lua_State *lua)
{
    const char *call = script_call_name(lua);
    script_refuse_with_manifests(lua, call, "controllers; get one with c:controller");
    const bool is_set = (script_running_call(lua)->variant & SCRIPT_STATEFULSET) != 0;
    const enum sim_controller_kind kind = is_set ? SIM_STATEFULSET : SIM_DEPLOYMENT;
    struct script_kubernetes_options options = {.spec = sim_controller_defaults(kind)};
    options.spec.start_delay_ns.low += script_of(lua)->restart_ns;
    options.spec.start_delay_ns.high += script_of(lua)->restart_ns;
    lua_settop(lua, 2);
    script_read_controller_spec(lua, &options);
    struct sim_controller_spec spec = options.spec;
    const char *name = read_new_controller_name(lua, call);
    struct nodes_to_adopt adoption = select_nodes_to_adopt(lua, call, kind);
    if (!script_get(lua, 2, "replicas") && adoption.count > 0) {
        spec.replicas = (uint32_t)adoption.count;
    }
    if (adoption.count > spec.replicas && adoption.is_listed) {
        return luaL_error(lua, "%s.nodes: there are more nodes than replicas", call);
    }
    adoption.count = adoption.count < spec.replicas ? adoption.count : spec.replicas;
    if (kind == SIM_DEPLOYMENT && spec.has_claim && adoption.count > 1) {
        return luaL_error(lua, "%s.persistentVolumeClaim: only one node can have it, not %d", call,
                          (int)adoption.count);
    }
    for (size_t row = 0; row < adoption.count; row += 1) {
        const char *key = find_difference(lua, &spec.template, adoption.nodes[row]);
        if (key != NULL) {
            sim_world_warn(
                script_world(lua),
                lua_pushfstring(lua,
                                "The nodes that %s adopts keep their own %s until their pods are "
                                "replaced. To start with another, set it in `cluster`.",
                                name, key));
            lua_pop(lua, 1);
        }
    }
    struct sim_controller *controller = NULL;
    if (sim_controller_new(sim_kubernetes_get_or_create(script_world(lua)), name,
                           adoption.role != NULL ? adoption.role : ROLES[READER], &spec,
                           adoption.nodes, adoption.count, &controller) != 0) {
        return luaL_error(lua, "%s.machines: no room for the %d adopted nodes", call,
                          (int)adoption.count);
    }
    return push_controller(lua, controller);
}

/* ---- Finding controllers ---------------------------------------------------------------------- */

static const struct script_option role_options[] = {
    {"role", SCRIPT_WORD, .is_manual = true, .words = ROLES,
     .summary = "selects the controllers that have pods of this role"},
    {0},
};

static struct sim_kubernetes *require_controllers(lua_State *lua)
{
    struct sim_kubernetes *kube = sim_kubernetes_get_or_create(script_world(lua));
    if (sim_controller_next(kube, NULL) == NULL) {
        luaL_error(lua, "%s: the cluster has no controller; " SCRIPT_CONTROLLER_ADVICE,
                   script_call_name(lua));
    }
    return kube;
}

/* Pushes a list of the controllers that the options at index 2 select. Returns their role, or NULL. */
static const char *push_controllers(lua_State *lua)
{
    struct sim_kubernetes *kube = require_controllers(lua);
    const char *what = lua_pushfstring(lua, "%s.role:", script_call_name(lua)), *role = NULL;
    if (script_get(lua, 2, "role")) {
        role = ROLES[script_take_word(lua, -1, what, ROLES)];
    }
    lua_newtable(lua);
    for (struct sim_controller *each = NULL; (each = sim_controller_next(kube, each)) != NULL;) {
        script_spend(lua, sim_controller_spec(each)->replicas + 1);
        if (role == NULL || sim_controller_has_role(each, role)) {
            (void)push_controller(lua, each);
            lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
        }
    }
    return role;
}

static int call_controllers(lua_State *lua)
{
    (void)script_open_options(lua, NULL);
    (void)push_controllers(lua);
    return 1;
}

static int find_controller_by_role(lua_State *lua)
{
    script_check_keys(lua, 2, "c:controller", SCRIPT_WORDS("role"));
    const char *role = push_controllers(lua);
    const int count = (int)lua_rawlen(lua, -1);
    if (role == NULL) {
        return luaL_error(lua, "c:controller: give a name, or a role as in { role = \"reader\" }");
    }
    if (count != 1) {
        return luaL_error(lua, "c:controller: %d controllers have the role %s%s", count, role,
                          count == 0 ? "" : "; give a name, or list them with c:controllers");
    }
    (void)lua_rawgeti(lua, -1, 1);
    return 1;
}

static int call_controller(lua_State *lua)
{
    if (lua_istable(lua, 2)) {
        return find_controller_by_role(lua);
    }
    struct sim_kubernetes *kube = require_controllers(lua);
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

static void describe_rollout(void *context, json_t *fields)
{
    struct sim_pod *node = sim_controller_explain_wait(context, fields);
    if (node != NULL && sim_pod_is_up(node)) {
        sim_unsettled_describe(node, fields);
    }
}

static bool is_rolled_out(void *context, struct script *script)
{
    if (sim_controller_is_rolled_out(context)) {
        return true;
    }
    if (sim_controller_missed_deadline(context)) {
        json_t *fields = sim_failure_of_wait(SIM_WAIT_DEADLINE, sim_controller_name(context));
        describe_rollout(context, fields);
        script_story_timed_out(script, "story/wait", fields);
    }
    return false;
}

static int await_rollout(lua_State *lua, rp_time_ns timeout_ns)
{
    const struct script_goal goal = {script_self_name(lua), is_rolled_out, script_self(lua),
                                     .describe = describe_rollout, .kind = SIM_WAIT_ROLLOUT};
    return script_await(lua, goal, timeout_ns, 0, NULL);
}

/* ---- Calls that change a controller ------------------------------------------------------------ */

/* Reads `wait` and `timeout`, and checks that the caller may change the cluster and wait, before anything changes. */
static void read_and_check_wait_options(lua_State *lua, struct script_kubernetes_options *options)
{
    script_read_wait_options(lua, options);
    script_check_change(lua);
    if (options->is_awaited) {
        script_check_sleep(lua);
    }
}

static int call_rollout(lua_State *lua)
{
    struct script_kubernetes_options options = {.spec = *sim_controller_spec(script_self(lua))};
    if (lua_isnoneornil(lua, 2)) {
        lua_settop(lua, 1);
        lua_newtable(lua);
    }
    read_and_check_wait_options(lua, &options);
    script_manifests_change(lua, script_self_name(lua));
    script_read_controller_spec(lua, &options);
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    sim_controller_apply(script_self(lua), &options.spec, true);
    return options.is_awaited ? await_rollout(lua, options.timeout_ns) : 0;
}

static int call_patch(lua_State *lua)
{
    struct script_kubernetes_options options = {.spec = *sim_controller_spec(script_self(lua))};
    lua_settop(lua, 2);
    script_manifests_change(lua, script_self_name(lua));
    script_read_controller_spec(lua, &options);
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    sim_controller_apply(script_self(lua), &options.spec, options.changes_template);
    return 0;
}

static int call_undo(lua_State *lua)
{
    struct script_kubernetes_options options;
    (void)script_open_options(lua, NULL);
    read_and_check_wait_options(lua, &options);
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    if (sim_controller_undo_rollout(script_self(lua)) != 0) {
        return luaL_error(lua, "set:undo: %s has had no rollout", script_self_name(lua));
    }
    return options.is_awaited ? await_rollout(lua, options.timeout_ns) : 0;
}

static int call_scale(lua_State *lua)
{
    struct script_kubernetes_options options = {.spec = *sim_controller_spec(script_self(lua))};
    (void)script_open_options(lua, NULL);
    options.spec.replicas = (uint32_t)script_draw_count(lua, 2, "set:scale", SCRIPT_NODE_COUNT_MAX);
    read_and_check_wait_options(lua, &options);
    script_spend(lua, SCRIPT_KUBERNETES_WORK);
    sim_controller_apply(script_self(lua), &options.spec, false);
    return options.is_awaited ? await_rollout(lua, options.timeout_ns) : 0;
}

static int call_wait(lua_State *lua)
{
    return await_rollout(lua, lua_isnoneornil(lua, 2)
                                  ? SCRIPT_KUBERNETES_TIMEOUT_NS
                                  : script_draw_duration(lua, 2, "set:wait: timeout"));
}

/* ---- Calls that only read --------------------------------------------------------------------- */

static int call_pod(lua_State *lua)
{
    struct sim_pod *nodes[SCRIPT_NODE_COUNT_MAX];
    size_t count = sim_controller_nodes(script_self(lua), nodes, SCRIPT_NODE_COUNT_MAX);
    uint64_t ordinal = script_take_count(lua, 2, "set:pod", INT32_MAX);
    script_push_node(lua, ordinal < count ? nodes[ordinal] : NULL);
    return 1;
}

static int call_pods(lua_State *lua)
{
    struct sim_pod *nodes[SCRIPT_NODE_COUNT_MAX];
    size_t count = sim_controller_nodes(script_self(lua), nodes, SCRIPT_NODE_COUNT_MAX);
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
    struct sim_controller *controller = script_self(lua);
    struct sim_controller_status status = sim_controller_status(controller);
    script_spend(lua, status.replicas);
    const struct sim_controller_spec *spec = sim_controller_spec(controller);
    lua_createtable(lua, 0, 9);
    script_set_flag(lua, "held",
                    spec->kind == SIM_STATEFULSET && (!spec->is_rolling || spec->partition > 0));
    script_set_integer(lua, "replicas", status.replicas);
    script_set_integer(lua, "readyReplicas", status.ready_count);
    script_set_integer(lua, "availableReplicas", status.available_count);
    script_set_integer(lua, "updatedReplicas", status.updated_count);
    script_set_integer(lua, "terminatingReplicas", status.terminating_count);
    script_set_integer(lua, "disruptionsAllowed", status.disruptions_allowed);
    script_set_flag(lua, "complete", sim_controller_is_rolled_out(controller));
    script_set_flag(lua, "progressDeadlineExceeded", sim_controller_missed_deadline(controller));
    return 1;
}

static int call_events(lua_State *lua)
{
    size_t count = 0;
    const struct sim_kube_event *events = sim_controller_events(script_self(lua), &count);
    script_spend(lua, 10 * count);
    lua_newtable(lua);
    for (size_t row = 0; row < count; row += 1) {
        lua_createtable(lua, 0, 5);
        script_set_seconds(lua, "time", events[row].at_ns);
        script_set_text(lua, "reason", events[row].reason);
        script_set_text(lua, "pod", events[row].pod_name);
        script_set_text(lua, "message", events[row].message);
        script_push_node(lua, events[row].node);
        lua_setfield(lua, -2, "node");
        lua_rawseti(lua, -2, (lua_Integer)row + 1);
    }
    return 1;
}

#define FIELDS(bits) .options = script_controller_options, .variant = (bits)
#define BOTH_KINDS   (SCRIPT_STATEFULSET | SCRIPT_DEPLOYMENT)
const struct script_call script_controller_calls[] = {
    SCRIPT_CALL("c:statefulset", call_create_controller, WORK, CHANGES,
                "Creates a StatefulSet that adopts running nodes.",
                FIELDS(SCRIPT_STATEFULSET | SCRIPT_CREATES), .result = "replisim.Controller",
                .details = "Pods are named NAME-0, NAME-1 and so on, and keep their node ids."),
    SCRIPT_CALL("c:deployment", call_create_controller, WORK, CHANGES,
                "Creates a Deployment that adopts running nodes.",
                FIELDS(SCRIPT_DEPLOYMENT | SCRIPT_CREATES), .result = "replisim.Controller",
                .details = "Each new pod is a new node."),
    SCRIPT_CALL("c:controller", call_controller, LOOK, READS,
                "Returns a controller by its name, or by its role.",
                SCRIPT_PARAMETERS({"which", SCRIPT_ANY}), .result = "replisim.Controller",
                .details = "Write `c:controller(\"arc-reader\")` or `c:controller{ role = "
                           "\"reader\" }`. It is an error unless exactly one matches."),
    SCRIPT_CALL("c:controllers", call_controllers, LOOK, READS, "Lists the controllers.",
                .options = role_options, .result = "replisim.Controller[]",
                .details = "It is an error if the cluster has none at all. Those of `--manifests` "
                           "are in the order of their names."),
    SCRIPT_CALL("set:rollout", call_rollout, FAULT, READS,
                "Sets fields and rolls out a new revision.", .effect = SCRIPT_LASTS,
                FIELDS(BOTH_KINDS | SCRIPT_WAITS),
                .details = "Like `set:undo` and `set:scale`, it then waits as `kubectl rollout "
                           "status` does. A timeout violates `liveness`."),
    SCRIPT_CALL("set:patch", call_patch, FAULT, CHANGES, "Sets fields without waiting.",
                .effect = SCRIPT_LASTS, FIELDS(BOTH_KINDS), .needs_options = true,
                .details = "Only fields of the pod template create a revision, and false removes a "
                           "probe or budget. Claims and `podManagementPolicy` cannot change."),
    SCRIPT_CALL("set:undo", call_undo, FAULT, READS, "Rolls back to the previous revision.",
                .effect = SCRIPT_LASTS, .options = script_waiting_options),
    SCRIPT_CALL("set:scale", call_scale, FAULT, READS, "Changes the number of replicas.",
                .effect = SCRIPT_LASTS, SCRIPT_PARAMETERS({"replicas", SCRIPT_DRAWN_COUNT}),
                .options = script_waiting_options),
    SCRIPT_CALL("set:wait", call_wait, JUDGE, SLEEPS, "Waits until the rollout is complete.",
                SCRIPT_PARAMETERS({"timeout?", SCRIPT_DURATION})),
    SCRIPT_CALL("set:pod", call_pod, LOOK, READS,
                "Returns the node of a pod. Ordinals begin with 0.",
                SCRIPT_PARAMETERS({"ordinal", SCRIPT_COUNT}), .result = "replisim.Node?"),
    SCRIPT_CALL("set:pods", call_pods, LOOK, READS, "Lists the nodes of all pods.",
                .result = "replisim.Node[]"),
    SCRIPT_CALL(
        "set:status", call_status, LOOK, READS, "Returns the status of the controller.",
        .result = "{ replicas: integer, readyReplicas: integer, availableReplicas: integer, "
                  "updatedReplicas: integer, terminatingReplicas: integer, disruptionsAllowed: "
                  "integer, complete: boolean, progressDeadlineExceeded: boolean, held: boolean }",
        .details = "`held` is true if OnDelete or a partition keeps a rollout from "
                   "replacing every pod."),
    SCRIPT_CALL("set:events", call_events, LOOK, READS, "Lists the Kubernetes events of the pods.",
                .result = "{ time: number, reason: string, pod: string, message: string, node: "
                          "replisim.Node? }[]"),
    {0},
};
