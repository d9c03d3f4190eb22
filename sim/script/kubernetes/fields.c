/* The fields of c:statefulset and c:deployment, by their names in manifests. What the API server of Kubernetes refuses
 * is refused here too. */
#include "protocol/base/quantity.h"
#include "sim/script/kubernetes/binding_internal.h"

#define KEY_COUNT_MAX     40
#define SURGE_PERCENT_MAX 10000

/* The value of a field is on top of the stack; `what` names it. */
struct reading {
    lua_State *lua;
    const char *what;
    struct sim_controller_spec *spec;
    bool is_new; /* the controller is being created, not patched */
};

/* ---- Values ----------------------------------------------------------------------------------- */

/* Pushes a key of the table on top, above the text that names it. False: nothing was pushed, for it is not there. */
static bool enter(const struct reading *outer, const char *key, struct reading *inner_out)
{
    lua_State *lua = outer->lua;
    *inner_out = *outer;
    inner_out->what = lua_pushfstring(lua, "%s.%s", outer->what, key);
    if (script_get(lua, -2, key)) {
        return true;
    }
    lua_pop(lua, 2);
    return false;
}

static void leave(const struct reading *inner)
{
    lua_pop(inner->lua, 2);
}

static rp_time_ns duration_of(const struct reading *reading)
{
    return script_draw_duration(reading->lua, -1, reading->what);
}

static bool is_false(const struct reading *reading)
{
    return lua_isboolean(reading->lua, -1) && !lua_toboolean(reading->lua, -1);
}

/* Returns the index of the value in `words`. */
static size_t word_of(const struct reading *reading, const char *const *words)
{
    const char *what = lua_pushfstring(reading->lua, "%s:", reading->what);
    size_t index = (size_t)script_take_word(reading->lua, -2, what, words);
    lua_pop(reading->lua, 1);
    return index;
}

/* Returns whether the value is the second of the two words. */
static bool is_word(const struct reading *reading, const char *first, const char *second)
{
    const char *const words[] = {first, second, NULL};
    return word_of(reading, words) == 1;
}

static struct sim_kube_amount amount_of(const struct reading *reading, int percent_max)
{
    lua_State *lua = reading->lua;
    size_t length = 0;
    const char *text = lua_type(lua, -1) == LUA_TSTRING ? lua_tolstring(lua, -1, &length) : "";
    if (length == 0 || text[length - 1] != '%') {
        uint64_t count = script_take_count(lua, -1, reading->what, SCRIPT_NODE_COUNT_MAX);
        return (struct sim_kube_amount){(uint32_t)count, false};
    }
    uint64_t percent = 0;
    if (rp_quantity_count(rp_view_make(text, length - 1), &percent) != 0 ||
        percent > (uint64_t)percent_max) {
        luaL_error(lua, "%s: '%s' is no whole percentage from 0%% to %d%%", reading->what, text,
                   percent_max);
    }
    return (struct sim_kube_amount){(uint32_t)percent, true};
}

/* Returns whether the key is there. */
static bool take_amount(const struct reading *outer, const char *key, int percent_max,
                        struct sim_kube_amount *amount)
{
    struct reading inner;
    if (!enter(outer, key, &inner)) {
        return false;
    }
    *amount = amount_of(&inner, percent_max);
    leave(&inner);
    return true;
}

static void take_size(const struct reading *outer, const char *key, uint64_t *size_bytes)
{
    struct reading inner;
    if (enter(outer, key, &inner)) {
        *size_bytes = script_draw_size(inner.lua, -1, inner.what);
        if (*size_bytes == 0) {
            luaL_error(inner.lua, "%s: a size is above 0", inner.what);
        }
        leave(&inner);
    }
}

/* ---- Probes ----------------------------------------------------------------------------------- */

static void take_probe_time(const struct reading *outer, const char *key, rp_time_ns min_ns,
                            rp_time_ns *time_ns)
{
    struct reading inner;
    if (enter(outer, key, &inner)) {
        *time_ns = duration_of(&inner);
        if (*time_ns < min_ns) {
            luaL_error(inner.lua, "%s: it is at least a second", inner.what);
        }
        leave(&inner);
    }
}

static void take_threshold(const struct reading *outer, const char *key, uint32_t *threshold)
{
    struct reading inner;
    if (enter(outer, key, &inner)) {
        *threshold = (uint32_t)script_take_count(inner.lua, -1, inner.what, INT32_MAX);
        if (*threshold == 0) {
            luaL_error(inner.lua, "%s: it is at least 1", inner.what);
        }
        leave(&inner);
    }
}

static void take_probe(const struct reading *reading, enum sim_probe_kind kind)
{
    static const char *const keys[] = {"path",
                                       "initialDelaySeconds",
                                       "periodSeconds",
                                       "timeoutSeconds",
                                       "successThreshold",
                                       "failureThreshold",
                                       NULL};
    struct sim_probe_spec *probe = &reading->spec->template.probes[kind];
    struct reading inner;
    *probe = sim_probe_defaults();
    if (is_false(reading)) {
        probe->is_set = false;
        return;
    }
    script_check_keys(reading->lua, -1, reading->what, keys);
    if (enter(reading, "path", &inner)) {
        static const char *const paths[] = {"/healthz", "/readyz", "/health", "/ready", NULL};
        static const enum sim_probe_test tests[] = {SIM_PROBE_ANSWERS, SIM_PROBE_CAUGHT_UP,
                                                    SIM_PROBE_ANSWERS, SIM_PROBE_SERVES};
        probe->test = tests[word_of(&inner, paths)];
        leave(&inner);
    }
    take_probe_time(reading, "initialDelaySeconds", 0, &probe->initial_delay_ns);
    take_probe_time(reading, "periodSeconds", RP_NS_PER_S, &probe->period_ns);
    take_probe_time(reading, "timeoutSeconds", RP_NS_PER_S, &probe->timeout_ns);
    take_threshold(reading, "successThreshold", &probe->success_threshold);
    take_threshold(reading, "failureThreshold", &probe->failure_threshold);
    if (kind != SIM_PROBE_READINESS && probe->success_threshold != 1) {
        luaL_error(reading->lua, "%s.successThreshold: only a readiness probe may have more than 1",
                   reading->what);
    }
}

static void take_startup_probe(const struct reading *reading)
{
    take_probe(reading, SIM_PROBE_STARTUP);
}

static void take_readiness_probe(const struct reading *reading)
{
    take_probe(reading, SIM_PROBE_READINESS);
}

static void take_liveness_probe(const struct reading *reading)
{
    take_probe(reading, SIM_PROBE_LIVENESS);
}

/* ---- The rest of the pod template ------------------------------------------------------------- */

static void take_release(const struct reading *reading)
{
    reading->spec->template.release = script_take_release(reading->lua, -1, reading->what);
    reading->spec->template.has_release = true;
}

static void take_config(const struct reading *reading)
{
    reading->spec->template.config = script_take_scratch_config(reading->lua, 2, reading->what);
}

static void take_grace(const struct reading *reading)
{
    reading->spec->template.grace_ns = duration_of(reading);
}

static void take_pre_stop(const struct reading *reading)
{
    reading->spec->template.pre_stop_ns = duration_of(reading);
}

static void take_toleration(const struct reading *reading)
{
    reading->spec->template.toleration_ns = duration_of(reading);
}

static void take_crash_after(const struct reading *reading)
{
    reading->spec->template.crash_after_ns =
        is_false(reading) ? RP_TIME_NEVER : duration_of(reading);
}

static void take_anti_affinity(const struct reading *reading)
{
    reading->spec->template.has_anti_affinity = script_take_bool(reading->lua, -1, reading->what);
}

static void take_empty_dir(const struct reading *reading)
{
    static const char *const keys[] = {"sizeLimit", NULL};
    script_check_keys(reading->lua, -1, reading->what, keys);
    if (reading->spec->has_claim) {
        luaL_error(reading->lua, "%s: a node has one volume, and here it is a claim",
                   reading->what);
    }
    reading->spec->template.size_limit_bytes = 0;
    take_size(reading, "sizeLimit", &reading->spec->template.size_limit_bytes);
}

/* ---- Of the controller ------------------------------------------------------------------------ */

static void take_replicas(const struct reading *reading)
{
    reading->spec->replicas =
        (uint32_t)script_take_count(reading->lua, -1, reading->what, SCRIPT_NODE_COUNT_MAX);
}

static void take_management(const struct reading *reading)
{
    reading->spec->is_parallel = is_word(reading, "OrderedReady", "Parallel");
}

static void take_rolling_update(const struct reading *reading)
{
    static const char *const set_keys[] = {"maxUnavailable", "partition", NULL};
    static const char *const deployment_keys[] = {"maxUnavailable", "maxSurge", NULL};
    struct sim_controller_spec *spec = reading->spec;
    bool is_set = spec->kind == SIM_STATEFULSET;
    struct reading inner;
    script_check_keys(reading->lua, -1, reading->what, is_set ? set_keys : deployment_keys);
    if (!spec->is_rolling) {
        luaL_error(reading->lua, "%s: it needs type = \"RollingUpdate\"", reading->what);
    }
    spec->has_rolling_update = true;
    if (take_amount(reading, "maxUnavailable", 100, &spec->max_unavailable) && is_set) {
        spec->has_max_unavailable = true;
    }
    (void)take_amount(reading, "maxSurge", SURGE_PERCENT_MAX, &spec->max_surge);
    if (enter(reading, "partition", &inner)) {
        spec->partition = (uint32_t)script_take_count(inner.lua, -1, inner.what, INT32_MAX);
        leave(&inner);
    }
    if (spec->max_unavailable.value == 0 && (is_set || spec->max_surge.value == 0)) {
        luaL_error(reading->lua, "%s.maxUnavailable: it cannot be 0%s", reading->what,
                   is_set ? "" : " when maxSurge is 0");
    }
}

static void take_strategy(const struct reading *reading)
{
    static const char *const keys[] = {"type", "rollingUpdate", NULL};
    struct sim_controller_spec *spec = reading->spec;
    struct reading inner;
    script_check_keys(reading->lua, -1, reading->what, keys);
    if (enter(reading, "type", &inner)) {
        const char *other = spec->kind == SIM_STATEFULSET ? "OnDelete" : "Recreate";
        spec->is_rolling = !is_word(&inner, "RollingUpdate", other);
        if (spec->kind == SIM_STATEFULSET && (reading->is_new || !spec->is_rolling)) {
            /* The API server fills in rollingUpdate only if the type is missing too. */
            spec->has_rolling_update = false;
            spec->partition = 0;
            spec->max_unavailable = sim_controller_defaults(SIM_STATEFULSET).max_unavailable;
        }
        leave(&inner);
    }
    if (enter(reading, "rollingUpdate", &inner)) {
        take_rolling_update(&inner);
        leave(&inner);
    }
}

static void take_claim(const struct reading *reading)
{
    static const char *const set_keys[] = {"storage", "pinned", NULL};
    static const char *const deployment_keys[] = {"storage", NULL};
    struct sim_controller_spec *spec = reading->spec;
    struct reading inner;
    if (lua_istable(reading->lua, -1) && lua_rawlen(reading->lua, -1) > 0) {
        luaL_error(reading->lua,
                   "%s: a node has one volume, so it is written { storage = \"10Gi\" }",
                   reading->what);
    }
    script_check_keys(reading->lua, -1, reading->what,
                      spec->kind == SIM_STATEFULSET ? set_keys : deployment_keys);
    spec->has_claim = true;
    take_size(reading, "storage", &spec->claim_bytes);
    if (enter(reading, "pinned", &inner)) {
        spec->is_claim_pinned = script_take_bool(inner.lua, -1, inner.what);
        leave(&inner);
    }
}

static void take_retention(const struct reading *reading)
{
    static const char *const keys[] = {"whenScaled", NULL};
    struct reading inner;
    script_check_keys(reading->lua, -1, reading->what, keys);
    if (enter(reading, "whenScaled", &inner)) {
        reading->spec->is_claim_deleted_when_scaled = is_word(&inner, "Retain", "Delete");
        leave(&inner);
    }
}

static void add_budget(const struct reading *reading)
{
    static const char *const keys[] = {"minAvailable", "maxUnavailable",
                                       "unhealthyPodEvictionPolicy", NULL};
    lua_State *lua = reading->lua;
    struct sim_disruption_budget *budget = &reading->spec->budget;
    struct reading inner;
    budget->count += 1;
    script_check_keys(lua, -1, reading->what, keys);
    budget->is_min_available = script_get(lua, -1, "minAvailable");
    if (script_get(lua, -2, "maxUnavailable") == budget->is_min_available) {
        luaL_error(lua, "%s: it has either minAvailable or maxUnavailable", reading->what);
    }
    lua_pop(lua, 2);
    (void)take_amount(reading, budget->is_min_available ? "minAvailable" : "maxUnavailable", 100,
                      &budget->amount);
    if (enter(reading, "unhealthyPodEvictionPolicy", &inner)) {
        budget->always_evicts_unhealthy = is_word(&inner, "IfHealthyBudget", "AlwaysAllow");
        leave(&inner);
    }
}

/* Accepts one budget, a list of budgets, or false. */
static void take_budgets(const struct reading *reading)
{
    lua_State *lua = reading->lua;
    reading->spec->budget = (struct sim_disruption_budget){0};
    if (is_false(reading)) {
        return;
    }
    if (!lua_istable(lua, -1) || lua_rawlen(lua, -1) == 0) {
        add_budget(reading);
        return;
    }
    size_t count = script_take_list(lua, -1, reading->what,
                                    "{ { maxUnavailable = 1 }, { minAvailable = 2 } }");
    for (size_t row = 1; row <= count; row += 1) {
        struct reading inner = *reading;
        inner.what = lua_pushfstring(lua, "%s[%d]", reading->what, (int)row);
        lua_rawgeti(lua, -2, (lua_Integer)row);
        add_budget(&inner);
        leave(&inner);
        script_spend(lua, 100);
    }
}

static void take_min_ready(const struct reading *reading)
{
    reading->spec->min_ready_ns = duration_of(reading);
}

static void take_progress_deadline(const struct reading *reading)
{
    reading->spec->progress_deadline_ns = duration_of(reading);
}

static void take_publishing(const struct reading *reading)
{
    reading->spec->publishes_not_ready = script_take_bool(reading->lua, -1, reading->what);
}

static void take_start_delay(const struct reading *reading)
{
    struct sim_range *delay_ns = &reading->spec->start_delay_ns;
    *delay_ns = script_take_duration_range(reading->lua, -1, reading->what);
    delay_ns->low += script_of(reading->lua)->restart_ns;
    delay_ns->high += script_of(reading->lua)->restart_ns;
}

static void take_dns_delay(const struct reading *reading)
{
    reading->spec->dns_delay_ns = script_take_duration_range(reading->lua, -1, reading->what);
}

static void take_machines(const struct reading *reading)
{
    lua_State *lua = reading->lua;
    size_t count = lua_istable(lua, -1) ? lua_rawlen(lua, -1) : 0;
    if (count == 0 || count > SCRIPT_NODE_COUNT_MAX) {
        luaL_error(lua, "%s: expected a list of 1 to %d names, as in { \"a\", \"b\" }",
                   reading->what, (int)SCRIPT_NODE_COUNT_MAX);
    }
    struct sim_kubernetes *kube = sim_kubernetes_of(script_world(lua));
    struct sim_machine **machines = lua_newuserdatauv(lua, count * sizeof(struct sim_machine *), 0);
    for (size_t row = 0; row < count; row += 1) {
        lua_rawgeti(lua, -2, (lua_Integer)row + 1);
        machines[row] = sim_machine_add(kube, script_take_name(lua, -1, reading->what));
        for (size_t before = 0; before < row; before += 1) {
            if (machines[before] == machines[row]) {
                luaL_error(lua, "%s: '%s' is named twice", reading->what, lua_tostring(lua, -1));
            }
        }
        script_spend(lua, 100 + row);
        lua_pop(lua, 1);
    }
    reading->spec->machines = machines;
    reading->spec->machine_count = count;
}

/* ---- All of them ------------------------------------------------------------------------------ */

enum owner { BOTH, SET, DEPLOYMENT };
enum place { SETTING, TEMPLATE, FIXED };

/* Claims stand before emptyDir, which asks for them. */
static const struct field {
    const char *key;
    enum owner owner;
    enum place place;
    void (*take)(const struct reading *reading);
} FIELDS[] = {
    {"replicas", BOTH, SETTING, take_replicas},
    {"updateStrategy", SET, SETTING, take_strategy},
    {"strategy", DEPLOYMENT, SETTING, take_strategy},
    {"podManagementPolicy", SET, FIXED, take_management},
    {"minReadySeconds", BOTH, SETTING, take_min_ready},
    {"progressDeadlineSeconds", DEPLOYMENT, SETTING, take_progress_deadline},
    {"volumeClaimTemplates", SET, FIXED, take_claim},
    {"persistentVolumeClaim", DEPLOYMENT, FIXED, take_claim},
    {"persistentVolumeClaimRetentionPolicy", SET, SETTING, take_retention},
    {"emptyDir", BOTH, TEMPLATE, take_empty_dir},
    {"terminationGracePeriodSeconds", BOTH, TEMPLATE, take_grace},
    {"preStop", BOTH, TEMPLATE, take_pre_stop},
    {"startupProbe", BOTH, TEMPLATE, take_startup_probe},
    {"readinessProbe", BOTH, TEMPLATE, take_readiness_probe},
    {"livenessProbe", BOTH, TEMPLATE, take_liveness_probe},
    {"podAntiAffinity", BOTH, TEMPLATE, take_anti_affinity},
    {"tolerationSeconds", BOTH, TEMPLATE, take_toleration},
    {"release", BOTH, TEMPLATE, take_release},
    {"config", BOTH, TEMPLATE, take_config},
    {"crash_after", BOTH, TEMPLATE, take_crash_after},
    {"podDisruptionBudget", BOTH, SETTING, take_budgets},
    {"publishNotReadyAddresses", BOTH, SETTING, take_publishing},
    {"start_delay", BOTH, SETTING, take_start_delay},
    {"dns_delay", BOTH, SETTING, take_dns_delay},
    {"machines", BOTH, SETTING, take_machines},
};
#define FIELD_COUNT (sizeof FIELDS / sizeof FIELDS[0])

static bool is_of(const struct field *field, enum sim_controller_kind kind)
{
    return field->owner == BOTH || (field->owner == SET) == (kind == SIM_STATEFULSET);
}

static void check_keys(lua_State *lua, const char *call, const char *const *other_keys,
                       enum sim_controller_kind kind)
{
    const char *keys[KEY_COUNT_MAX] = {NULL};
    size_t count = 0;
    for (; other_keys[count] != NULL; count += 1) {
        keys[count] = other_keys[count];
    }
    for (size_t row = 0; row < FIELD_COUNT; row += 1) {
        if (is_of(&FIELDS[row], kind)) {
            keys[count++] = FIELDS[row].key;
            continue;
        }
        if (script_get(lua, 2, FIELDS[row].key)) {
            luaL_error(lua, "%s.%s: only a %s has it", call, FIELDS[row].key,
                       kind == SIM_STATEFULSET ? "Deployment" : "StatefulSet");
        }
        lua_pop(lua, 1);
    }
    if (script_get(lua, 2, "partition")) {
        luaL_error(
            lua,
            "%s.partition: it is written updateStrategy = { rollingUpdate = { partition = 1 } }",
            call);
    }
    lua_pop(lua, 1);
    script_check_keys(lua, 2, call, keys);
}

bool script_take_controller_fields(lua_State *lua, const char *call, const char *const *other_keys,
                                   bool is_new, struct sim_controller_spec *spec)
{
    bool has_template = false;
    check_keys(lua, call, other_keys, spec->kind);
    luaL_checkstack(lua, 3 * FIELD_COUNT + LUA_MINSTACK, NULL);
    for (size_t row = 0; row < FIELD_COUNT; row += 1) {
        const struct field *field = &FIELDS[row];
        const struct reading reading = {lua, lua_pushfstring(lua, "%s.%s", call, field->key), spec,
                                        is_new};
        if (!script_get(lua, 2, field->key)) {
            continue;
        }
        if (field->place == FIXED && !is_new) {
            luaL_error(lua, "%s: it cannot be changed once the controller exists", reading.what);
        }
        field->take(&reading);
        has_template = has_template || field->place == TEMPLATE;
    }
    if (spec->kind == SIM_DEPLOYMENT && spec->progress_deadline_ns <= spec->min_ready_ns) {
        luaL_error(lua, "%s.progressDeadlineSeconds: it has to be above minReadySeconds", call);
    }
    return has_template;
}
