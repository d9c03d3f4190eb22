/* Reads the fields of StatefulSets and Deployments, under their names in Kubernetes manifests. Values that the API
 * server refuses are refused here too. */
#include <stdio.h>

#include "protocol/base/quantity.h"
#include "sim/script/kubernetes/calls.h"

#define SURGE_PERCENT_MAX 10000
#define OTHER_PODS_MAX    100000

#define OPTION(member) SCRIPT_MEMBER(struct script_kubernetes_options, member)
#define SPEC(member)   OPTION(spec.member)
#define ABOVE_0        .if_smaller = ": a size must be above 0"

static struct sim_controller_spec *controller_spec_of(const struct script_value *value)
{
    return &((struct script_kubernetes_options *)value->table->target)->spec;
}

/* Reads a number of pods, or a percentage up to the option's `max`. */
static void read_count_or_percent(const struct script_value *value)
{
    lua_State *lua = value->lua;
    size_t length = 0;
    const char *text = lua_type(lua, -1) == LUA_TSTRING ? lua_tolstring(lua, -1, &length) : "";
    const bool is_percent = length > 0 && text[length - 1] == '%';
    uint64_t number = 0;
    if (!is_percent) {
        number = script_take_count(lua, -1, value->what, SCRIPT_NODE_COUNT_MAX);
    } else if (rp_quantity_count(rp_view_make(text, length - 1), &number) != 0 ||
               number > value->option->max) {
        luaL_error(lua, "%s: '%s' is not a whole percentage from 0%% to %d%%", value->what, text,
                   (int)value->option->max);
    }
    *(struct sim_kube_int_or_percent *)value->target =
        (struct sim_kube_int_or_percent){(uint32_t)number, is_percent};
}

/* ---- The pod template ------------------------------------------------------------------------- */

static void read_probe_path(const struct script_value *value)
{
    static const enum sim_probe_test tests[] = {SIM_PROBE_ANSWERS,    SIM_PROBE_CAUGHT_UP,
                                                SIM_PROBE_ANSWERS,    SIM_PROBE_SERVES,
                                                SIM_PROBE_IS_PRIMARY, SIM_PROBE_SERVES_READS};
    *(enum sim_probe_test *)value->target = tests[script_read_number(value)];
}

#define PROBE(member)  SCRIPT_MEMBER(struct sim_probe_spec, member)
#define SECOND_OR_MORE .min = RP_NS_PER_S, .if_smaller = ": must be at least a second"
#define ONE_OR_MORE    .max = INT32_MAX, .if_smaller = ": must be at least 1"
static const struct script_option probe_options[] = {
    {"path", SCRIPT_WORD, .to = PROBE(test), .read = read_probe_path,
     .words =
         SCRIPT_WORDS("/healthz", "/readyz", "/health", "/ready", "/ready/write", "/ready/read"),
     .by_default = "/readyz while the pod runs `current`, else /ready",
     .summary =
         "\"/readyz\" is `n:ready()`; Arc's \"/ready\" succeeds until SIGTERM, as does "
         "\"/ready/read\" from Arc 27.01 on; \"/ready/write\" needs a primary writer that takes "
         "writes, and Arc 26.09.2 or later"},
    {"initialDelaySeconds", SCRIPT_DURATION, .to = PROBE(initial_delay_ns), .by_default = "0"},
    {"periodSeconds", SCRIPT_DURATION, .to = PROBE(period_ns), SECOND_OR_MORE, .by_default = "10"},
    {"timeoutSeconds", SCRIPT_DURATION, .to = PROBE(timeout_ns), SECOND_OR_MORE, .by_default = "1"},
    {"successThreshold", SCRIPT_COUNT, .to = PROBE(success_threshold), ONE_OR_MORE,
     .by_default = "1"},
    {"failureThreshold", SCRIPT_COUNT, .to = PROBE(failure_threshold), ONE_OR_MORE,
     .by_default = "3"},
    {0},
};

static void read_probe(const struct script_value *value)
{
    struct sim_probe_spec *probe = value->target;
    *probe = sim_probe_defaults();
    if (script_is_false(value->lua, -1)) {
        probe->is_set = false;
        return;
    }
    script_read_value(value);
    if (probe != &controller_spec_of(value)->template.probes[SIM_PROBE_READINESS] &&
        probe->success_threshold != 1) {
        luaL_error(value->lua, "%s.successThreshold: only a readiness probe may have more than 1",
                   value->what);
    }
}

static void read_crash_after(const struct script_value *value)
{
    *(rp_time_ns *)value->target =
        script_is_false(value->lua, -1) ? RP_TIME_NEVER : script_read_number(value);
}

static const struct script_option empty_dir_options[] = {
    {"sizeLimit", SCRIPT_SIZE, .to = SPEC(template.size_limit_bytes), ABOVE_0,
     .summary = "above it the pod is evicted"},
    {"medium", SCRIPT_WORD, .to = SPEC(template.is_in_memory), .words = SCRIPT_WORDS("", "Memory"),
     .summary = "a volume in memory is lost when its Node loses power"},
    {"in_container", SCRIPT_FLAG, .to = SPEC(template.is_in_container),
     .summary = "stands for files on no volume, which are lost whenever their container exits"},
    {0},
};

static void read_empty_dir(const struct script_value *value)
{
    const struct script_table nested = script_open_nested(value);
    if (controller_spec_of(value)->has_claim) {
        luaL_error(value->lua, "%s: a node has one volume, and this controller already has a claim",
                   value->what);
    }
    controller_spec_of(value)->template.size_limit_bytes = 0;
    controller_spec_of(value)->template.is_in_memory = false;
    controller_spec_of(value)->template.is_in_container = false;
    script_read_table(&nested);
}

/* ---- Update strategies ------------------------------------------------------------------------ */

static const struct script_option set_rolling_options[] = {
    {"maxUnavailable", SCRIPT_COUNT, .to = SPEC(max_unavailable),
     .given = SPEC(has_max_unavailable), .read = read_count_or_percent, .max = 100,
     .by_default = "1",
     .summary = "setting it turns on the feature gate MaxUnavailableStatefulSet"},
    {"partition", SCRIPT_COUNT, .to = SPEC(partition), .max = INT32_MAX, .by_default = "0"},
    {0},
};

static const struct script_option deployment_rolling_options[] = {
    {"maxUnavailable", SCRIPT_COUNT, .to = SPEC(max_unavailable), .read = read_count_or_percent,
     .max = 100, .by_default = "25%"},
    {"maxSurge", SCRIPT_COUNT, .to = SPEC(max_surge), .read = read_count_or_percent,
     .max = SURGE_PERCENT_MAX, .by_default = "25%"},
    {0},
};

static void read_rolling_update(const struct script_value *value)
{
    struct sim_controller_spec *spec = controller_spec_of(value);
    const bool is_set = spec->kind == SIM_STATEFULSET;
    const struct script_table nested = script_open_nested(value);
    if (!spec->is_rolling) {
        luaL_error(value->lua, "%s: needs type = \"RollingUpdate\"", value->what);
    }
    spec->has_rolling_update = true;
    script_read_table(&nested);
    if (spec->max_unavailable.value == 0 && (is_set || spec->max_surge.value == 0)) {
        luaL_error(value->lua, "%s.maxUnavailable: cannot be 0%s", value->what,
                   is_set ? "" : " when maxSurge is 0");
    }
}

static bool is_creating_controller(const struct script_value *value)
{
    return (script_running_call(value->lua)->variant & SCRIPT_CREATES) != 0;
}

static void read_strategy_type(const struct script_value *value)
{
    struct sim_controller_spec *spec = controller_spec_of(value);
    spec->is_rolling = script_read_number(value) == 0;
    if (spec->kind == SIM_STATEFULSET && (is_creating_controller(value) || !spec->is_rolling)) {
        /* The API server fills in rollingUpdate only if the type is missing too. */
        spec->has_rolling_update = false;
        spec->partition = 0;
        spec->max_unavailable = sim_controller_defaults(SIM_STATEFULSET).max_unavailable;
    }
}

static const struct script_option set_strategy_options[] = {
    {"type", SCRIPT_WORD, .read = read_strategy_type,
     .words = SCRIPT_WORDS("RollingUpdate", "OnDelete"), .by_default = "RollingUpdate"},
    {"rollingUpdate", SCRIPT_TABLE, .read = read_rolling_update, .options = set_rolling_options},
    {0},
};

static const struct script_option deployment_strategy_options[] = {
    {"type", SCRIPT_WORD, .read = read_strategy_type,
     .words = SCRIPT_WORDS("RollingUpdate", "Recreate"), .by_default = "RollingUpdate"},
    {"rollingUpdate", SCRIPT_TABLE, .read = read_rolling_update,
     .options = deployment_rolling_options},
    {0},
};

/* ---- Claims, budgets and machines ------------------------------------------------------------- */

/* Reads a field that can be set only when the controller is created. */
static void read_immutable_field(const struct script_value *value)
{
    lua_State *lua = value->lua;
    if (!is_creating_controller(value)) {
        luaL_error(lua, "%s: cannot be changed once the controller exists", value->what);
    }
    if (value->option->type == SCRIPT_TABLE && lua_istable(lua, -1) && lua_rawlen(lua, -1) > 0) {
        luaL_error(lua, "%s: a node has one volume, so write { storage = \"10Gi\" }", value->what);
    }
    script_read_value(value);
}

static const struct script_option set_claim_options[] = {
    {"storage", SCRIPT_SIZE, .to = SPEC(claim_bytes), ABOVE_0, .summary = "overrides `capacities`"},
    {"pinned", SCRIPT_FLAG, .to = SPEC(is_claim_pinned), .by_default = "false",
     .summary = "a local volume, which ties the pod to its machine"},
    {0},
};

static const struct script_option deployment_claim_options[] = {
    {"storage", SCRIPT_SIZE, .to = SPEC(claim_bytes), ABOVE_0},
    {0},
};

static const struct script_option retention_options[] = {
    {"whenScaled", SCRIPT_WORD, .to = SPEC(is_claim_deleted_when_scaled),
     .words = SCRIPT_WORDS("Retain", "Delete"), .by_default = "Retain"},
    {0},
};

static void read_budget_name(const struct script_value *value)
{
    (void)snprintf(controller_spec_of(value)->budget.name, SIM_KUBE_NAME_BYTES, "%s",
                   script_take_name(value->lua, -1, value->what));
}

static const struct script_option budget_options[] = {
    {"name", SCRIPT_NAME, .read = read_budget_name,
     .summary = "controllers that give the same name and limit share one budget. A named budget "
                "without a limit allows no eviction"},
    {"other_pods", SCRIPT_COUNT, .to = SPEC(budget.other_pod_count), .max = OTHER_PODS_MAX,
     .by_default = "0", .summary = "ready pods of other applications that it also selects"},
    {"minAvailable", SCRIPT_COUNT, .to = SPEC(budget.amount), .read = read_count_or_percent,
     .max = 100},
    {"maxUnavailable", SCRIPT_COUNT, .to = SPEC(budget.amount), .read = read_count_or_percent,
     .max = 100},
    {"unhealthyPodEvictionPolicy", SCRIPT_WORD, .to = SPEC(budget.always_evicts_unhealthy),
     .words = SCRIPT_WORDS("IfHealthyBudget", "AlwaysAllow")},
    {0},
};

static void add_disruption_budget(const struct script_value *value)
{
    struct sim_disruption_budget *budget = &controller_spec_of(value)->budget;
    const struct script_table nested = script_open_nested(value);
    budget->count += 1;
    const bool has_min = script_get(value->lua, nested.index, "minAvailable");
    const bool has_max = script_get(value->lua, nested.index, "maxUnavailable");
    budget->limit = has_min   ? SIM_BUDGET_MIN_AVAILABLE
                    : has_max ? SIM_BUDGET_MAX_UNAVAILABLE
                              : SIM_BUDGET_NO_LIMIT;
    if (has_min ? has_max : !has_max && !script_get(value->lua, nested.index, "name")) {
        luaL_error(value->lua, "%s: needs exactly one of minAvailable and maxUnavailable",
                   value->what);
    }
    script_read_table(&nested);
}

/* Accepts one PodDisruptionBudget, a list of them, or false. */
static void read_disruption_budgets(const struct script_value *value)
{
    lua_State *lua = value->lua;
    const int list = lua_gettop(lua);
    controller_spec_of(value)->budget = (struct sim_disruption_budget){0};
    if (script_is_false(lua, list)) {
        return;
    }
    if (!lua_istable(lua, list) || lua_rawlen(lua, list) == 0) {
        add_disruption_budget(value);
        return;
    }
    size_t count = script_take_list(lua, list, value->what,
                                    "{ { maxUnavailable = 1 }, { minAvailable = 2 } }");
    for (size_t row = 1; row <= count; row += 1) {
        struct script_value item = *value;
        item.what = lua_pushfstring(lua, "%s[%d]", value->what, (int)row);
        lua_rawgeti(lua, list, (lua_Integer)row);
        add_disruption_budget(&item);
        lua_settop(lua, list);
        script_spend(lua, 100);
    }
}

static void read_start_delay(const struct script_value *value)
{
    struct sim_range *delay_ns = value->target;
    script_read_value(value);
    delay_ns->low += script_of(value->lua)->restart_ns;
    delay_ns->high += script_of(value->lua)->restart_ns;
}

/* Returns the Nodes of a list of names, in memory on the Lua stack. Unknown Nodes are added. */
static struct sim_machine **take_k8s_nodes(const struct script_value *value, bool may_repeat,
                                           size_t *count_out)
{
    lua_State *lua = value->lua;
    size_t count = lua_istable(lua, -1) ? lua_rawlen(lua, -1) : 0;
    if (count == 0 || count > SCRIPT_NODE_COUNT_MAX) {
        luaL_error(lua, "%s: expected a list of 1 to %d names, as in { \"a\", \"b\" }", value->what,
                   (int)SCRIPT_NODE_COUNT_MAX);
    }
    struct sim_kubernetes *kube = sim_kubernetes_get_or_create(script_world(lua));
    struct sim_machine **machines = lua_newuserdatauv(lua, count * sizeof(struct sim_machine *), 0);
    for (size_t row = 0; row < count; row += 1) {
        lua_rawgeti(lua, -2, (lua_Integer)row + 1);
        machines[row] = sim_machine_add(kube, script_take_name(lua, -1, value->what));
        for (size_t before = 0; !may_repeat && before < row; before += 1) {
            if (machines[before] == machines[row]) {
                luaL_error(lua, "%s: '%s' is named twice", value->what, lua_tostring(lua, -1));
            }
        }
        script_spend(lua, 100 + row);
        lua_pop(lua, 1);
    }
    *count_out = count;
    return machines;
}

static void read_k8s_node_names(const struct script_value *value)
{
    struct sim_controller_spec *spec = controller_spec_of(value);
    spec->machines = take_k8s_nodes(value, false, &spec->machine_count);
}

static void read_placement(const struct script_value *value)
{
    struct sim_controller_spec *spec = controller_spec_of(value);
    spec->placement = take_k8s_nodes(value, true, &spec->placement_count);
}

/* ---- All fields ------------------------------------------------------------------------------- */

#define TEMPLATE(member) .to = SPEC(template.member), .given = OPTION(changes_template)
#define PROBE_OF(kind)                                                                             \
    TEMPLATE(probes[kind]), .read = read_probe, .options = probe_options, .may_be_false = true
#define ONLY_SET        .variant = SCRIPT_STATEFULSET
#define ONLY_DEPLOYMENT .variant = SCRIPT_DEPLOYMENT
#define WAITING(member) .to = OPTION(member), .pass = SCRIPT_WAITING_PASS

static void read_template_release(const struct script_value *value)
{
    script_read_value(value);
    controller_spec_of(value)->template.has_release = true;
}

const struct script_option script_waiting_options[] = {
    {"wait", SCRIPT_FLAG, WAITING(is_awaited), .by_default = "true"},
    {"timeout", SCRIPT_DURATION, WAITING(timeout_ns), .by_default = "10m"},
    {0},
};

/* Volume claims are read before emptyDir, whose reader refuses the combination of both. */
const struct script_option script_controller_options[] = {
    {"name", SCRIPT_NAME, .is_manual = true, .variant = SCRIPT_CREATES, .is_required = true},
    {"role", SCRIPT_WORD, .is_manual = true, .variant = SCRIPT_CREATES,
     .words = SCRIPT_WORDS("writer", "compactor", "reader"),
     .summary = "of the nodes to adopt and of new pods. Without it a Deployment adopts the readers "
                "and a StatefulSet all nodes, and new pods are readers"},
    {"nodes", SCRIPT_NODES, .is_manual = true, .variant = SCRIPT_CREATES,
     .summary = "the nodes to adopt instead, by ordinal"},
    {"wait", SCRIPT_FLAG, WAITING(is_awaited), .variant = SCRIPT_WAITS, .by_default = "true"},
    {"timeout", SCRIPT_DURATION, WAITING(timeout_ns), .variant = SCRIPT_WAITS, .by_default = "10m"},
    {"replicas", SCRIPT_COUNT, .to = SPEC(replicas), .max = SCRIPT_NODE_COUNT_MAX,
     .by_default = "the adopted nodes, or 1"},
    {"updateStrategy", SCRIPT_TABLE, .options = set_strategy_options, ONLY_SET},
    {"strategy", SCRIPT_TABLE, .options = deployment_strategy_options, ONLY_DEPLOYMENT},
    {"podManagementPolicy", SCRIPT_WORD, .to = SPEC(is_parallel), .read = read_immutable_field,
     .words = SCRIPT_WORDS("OrderedReady", "Parallel"), ONLY_SET, .by_default = "OrderedReady"},
    {"minReadySeconds", SCRIPT_DURATION, .to = SPEC(min_ready_ns), .by_default = "0"},
    {"progressDeadlineSeconds", SCRIPT_DURATION, .to = SPEC(progress_deadline_ns), ONLY_DEPLOYMENT,
     .by_default = "600"},
    {"volumeClaimTemplates", SCRIPT_TABLE, .given = SPEC(has_claim), .read = read_immutable_field,
     .options = set_claim_options, ONLY_SET},
    {"persistentVolumeClaim", SCRIPT_TABLE, .given = SPEC(has_claim), .read = read_immutable_field,
     .options = deployment_claim_options, ONLY_DEPLOYMENT,
     .summary = "one volume; a pod waits while another uses it"},
    {"persistentVolumeClaimRetentionPolicy", SCRIPT_TABLE, .options = retention_options, ONLY_SET},
    {"emptyDir", SCRIPT_TABLE, .given = OPTION(changes_template), .read = read_empty_dir,
     .options = empty_dir_options},
    {"terminationGracePeriodSeconds", SCRIPT_DURATION, TEMPLATE(grace_ns), .by_default = "30"},
    {"preStop", SCRIPT_DURATION, TEMPLATE(pre_stop_ns), .by_default = "0",
     .summary = "a sleep before SIGTERM, within the grace period"},
    {"startupProbe", SCRIPT_TABLE, PROBE_OF(SIM_PROBE_STARTUP)},
    {"readinessProbe", SCRIPT_TABLE, PROBE_OF(SIM_PROBE_READINESS)},
    {"livenessProbe", SCRIPT_TABLE, PROBE_OF(SIM_PROBE_LIVENESS)},
    {"podAntiAffinity", SCRIPT_FLAG, TEMPLATE(has_anti_affinity), .by_default = "false",
     .summary = "allows one pod on each machine"},
    {"tolerationSeconds", SCRIPT_DURATION, TEMPLATE(toleration_ns), .by_default = "300",
     .summary = "how long a pod stays on a machine that is not ready"},
    {"release", SCRIPT_RELEASE, TEMPLATE(release), .version = SPEC(template.version),
     .read = read_template_release},
    {"config", SCRIPT_CONFIG, TEMPLATE(config),
     .summary = "in new pods, overrides the cluster's keys and replaces those of earlier "
                "revisions; with `--manifests`, the other keys stay. Adopted nodes keep those of "
                "`cluster.config` and `cluster.configs`"},
    {"crash_after", SCRIPT_DURATION, TEMPLATE(crash_after_ns), .read = read_crash_after,
     .may_be_false = true,
     .summary = "a broken image: the process dies this long after each start"},
    {"podDisruptionBudget", SCRIPT_TABLE, .read = read_disruption_budgets,
     .options = budget_options, .may_be_false = true, .annotation = "table[]",
     .summary = "a list means several budgets, which makes evictions fail"},
    {"publishNotReadyAddresses", SCRIPT_FLAG, .to = SPEC(publishes_not_ready),
     .by_default = "false", .summary = "of the headless Service"},
    {"start_delay", SCRIPT_DURATION_RANGE, .to = SPEC(start_delay_ns), .read = read_start_delay,
     .by_default = "1s..10s", .summary = "from scheduling to the start of the container"},
    {"dns_delay", SCRIPT_DURATION_RANGE, .to = SPEC(dns_delay_ns), .by_default = "1s..5s",
     .summary = "how far endpoints and DNS lag behind"},
    {"machines", SCRIPT_LIST, .read = read_k8s_node_names, .annotation = "string[]",
     .by_default = "one for each pod", .summary = "names of the machines that the pods may use"},
    {"placement", SCRIPT_LIST, .read = read_placement, .variant = SCRIPT_CREATES,
     .annotation = "string[]",
     .summary = "the machine of each adopted node, in their order; later pods use `machines`"},
    {0},
};

void script_read_wait_options(lua_State *lua, struct script_kubernetes_options *options)
{
    struct script_table table = script_locate_option_table(lua, options);
    table.has_dotted_keys = true;
    options->is_awaited = true;
    options->timeout_ns = SCRIPT_KUBERNETES_TIMEOUT_NS;
    script_read_passes(&table, SCRIPT_WAITING_PASS, SCRIPT_WAITING_PASS);
}

void script_read_controller_spec(lua_State *lua, struct script_kubernetes_options *options)
{
    const struct sim_controller_spec *spec = &options->spec;
    const unsigned other = spec->kind == SIM_STATEFULSET ? SCRIPT_DEPLOYMENT : SCRIPT_STATEFULSET;
    struct script_table table = script_locate_option_table(lua, options);
    table.has_dotted_keys = true;
    table.variant &= ~other;
    for (const struct script_option *row = table.options; row->key != NULL; row += 1) {
        if (row->variant == other && script_get(lua, 2, row->key)) {
            luaL_error(lua, "%s.%s: only a %s has it", table.what, row->key,
                       other == SCRIPT_DEPLOYMENT ? "Deployment" : "StatefulSet");
        }
    }
    if (script_get(lua, 2, "partition")) {
        luaL_error(lua,
                   "%s.partition: write updateStrategy = { rollingUpdate = { partition = 1 } }",
                   table.what);
    }
    script_check_table(&table);
    script_read_table(&table);
    if (spec->kind == SIM_DEPLOYMENT && spec->progress_deadline_ns <= spec->min_ready_ns) {
        luaL_error(lua, "%s.progressDeadlineSeconds: must be above minReadySeconds", table.what);
    }
    luaL_checkstack(lua, LUA_MINSTACK, NULL);
}
