/* A scenario's own checks, samples and states worth reaching. */
#include "sim/base/json_value.h"
#include "sim/result/reservations.h"
#include "sim/truth/service.h"
#include "sim/script/calls/calls.h"

#define WINDOWS_KEY "script.windows" /* names, in their order */
#define WINDOWS_MAX 100
#define STEPS_MAX   200

/* Every function counts as true: a check of `n.ready` would hold for ever. */
static void refuse_function(lua_State *lua, int index, const char *call)
{
    if (lua_isfunction(lua, index)) {
        luaL_error(lua, "%s: the condition is a function: call it, as in n:ready()", call);
    }
}

static int call_check(lua_State *lua)
{
    refuse_function(lua, 2, "c:check");
    sim_reach_checked(sim_world_reach(script_of(lua)->world), SIM_PROP_SCENARIO_CHECK);
    if (lua_toboolean(lua, 2)) {
        return 0;
    }
    struct script *script = script_of(lua);
    const char *message = "a check failed";
    if (!lua_isnoneornil(lua, 3)) {
        script_tostring(lua, 3);
        message = script_keep_zeros(lua);
    }
    lua_Debug caller = {0};
    const bool has_line = lua_getstack(lua, 1, &caller) != 0 &&
                          lua_getinfo(lua, "Sl", &caller) != 0 && caller.currentline > 0;
    sim_world_fail_check(
        script->world, "story/check",
        sim_failure_of_check(message, has_line ? caller.short_src : NULL, caller.currentline));
    return 0;
}

static int call_sometimes(lua_State *lua)
{
    const char *name = script_take_text(lua, 2, "c:sometimes: name");
    refuse_function(lua, 3, "c:sometimes");
    if (lua_toboolean(lua, 3)) {
        sim_world_reached(script_of(lua)->world, name);
    } else {
        sim_world_missed(script_of(lua)->world, name);
    }
    return 0;
}

struct warning {
    bool is_first, is_undecided;
};

static const struct script_option warn_options[] = {
    {"first", SCRIPT_FLAG, .to = SCRIPT_MEMBER(struct warning, is_first), .by_default = "false",
     .summary = "shows it before other warnings"},
    {"undecided", SCRIPT_FLAG, .to = SCRIPT_MEMBER(struct warning, is_undecided),
     .by_default = "false",
     .summary = "says that the run missed its subject; it is then UNDECIDED unless it fails"},
    {0},
};

static int call_warn(lua_State *lua)
{
    const char *text = script_take_text(lua, 2, "c:warn: text");
    if (text[0] == '\0') {
        return luaL_error(lua, "c:warn: the text is empty");
    }
    struct sim_result *result = sim_world_result(script_of(lua)->world);
    struct warning warning = {0};
    script_read_options(lua, &warning);
    sim_warnings_add(&result->warnings, text, warning.is_first);
    if (warning.is_undecided) {
        (void)sim_result_reserve(result, SIM_RESERVATION_OTHER, text);
    }
    return 0;
}

static int call_metric(lua_State *lua)
{
    const char *name = script_take_text(lua, 2, "c:metric: name");
    int is_number = 0;
    lua_Number value = lua_tonumberx(lua, 3, &is_number);
    if (!is_number) {
        return luaL_error(lua, "c:metric: '%s': expected a number, got %s", name,
                          luaL_typename(lua, 3));
    }
    if (!(value - value == 0)) {
        return luaL_error(lua, "c:metric: '%s' is not a finite number", name);
    }
    sim_world_metric(script_of(lua)->world, name, value);
    return 0;
}

/* Lag is told for each, so there are not many, and their names tell them apart. */
static int call_window(lua_State *lua)
{
    const char *name = script_take_name(lua, 2, "c:window: name");
    lua_settop(lua, 2);
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, WINDOWS_KEY);
    lua_Integer count = luaL_len(lua, 3);
    for (lua_Integer row = 1; row <= count; row += 1) {
        (void)lua_rawgeti(lua, 3, row);
        if (lua_rawequal(lua, 2, -1)) {
            return luaL_error(lua, "c:window: '%s': a window of that name already exists", name);
        }
        lua_pop(lua, 1);
    }
    if (count == WINDOWS_MAX) {
        return luaL_error(lua, "c:window: more than %d windows", WINDOWS_MAX);
    }
    lua_pushvalue(lua, 2);
    lua_rawseti(lua, 3, count + 1);
    sim_world_window(script_of(lua)->world, name);
    return 0;
}

static int call_backlog(lua_State *lua)
{
    const struct sim_usage_backlog backlog = sim_world_backlog(script_of(lua)->world);
    const struct {
        const char *key;
        uint64_t count;
    } counts[] = {{"copies", backlog.copy_count},
                  {"bytes", backlog.size_bytes},
                  {"uncommitted", backlog.uncommitted_count}};
    lua_createtable(lua, 0, 4);
    for (size_t row = 0; row < sizeof counts / sizeof counts[0]; row += 1) {
        lua_pushinteger(lua, (lua_Integer)counts[row].count);
        lua_setfield(lua, -2, counts[row].key);
    }
    lua_pushboolean(lua, backlog.is_recovering);
    lua_setfield(lua, -2, "recovering");
    return 1;
}

static int call_step(lua_State *lua)
{
    const char *text = script_take_text(lua, 2, "c:step: text");
    const struct sim_pod *node =
        lua_isnoneornil(lua, 3) ? NULL : script_take_node(lua, 3, "c:step: node");
    struct sim_world *world = script_of(lua)->world;
    struct sim_result *result = sim_world_result(world);
    if (result->steps == NULL) {
        result->steps = json_array();
    }
    if (json_array_size(result->steps) < STEPS_MAX) {
        json_array_append_new(result->steps,
                              json_pack("{sf so so}", "at_s", (double)sim_world_now(world) / 1e9,
                                        "text", sim_json_text(text), "pod",
                                        sim_json_text(sim_service_pod_name(node))));
    }
    return 0;
}

const struct script_call script_check_calls[] = {
    SCRIPT_CALL("c:check", call_check, JUDGE, READS,
                "Violates `scenario-check` if a value is false.",
                SCRIPT_PARAMETERS({"condition", SCRIPT_ANY}, {"message?", SCRIPT_ANY})),
    SCRIPT_CALL("c:sometimes", call_sometimes, LOOK, READS,
                "Records whether a state was ever reached.",
                SCRIPT_PARAMETERS({"name", SCRIPT_TEXT}, {"condition", SCRIPT_ANY})),
    SCRIPT_CALL("c:warn", call_warn, LOOK, READS, "Adds a warning to the verdict.",
                SCRIPT_PARAMETERS({"text", SCRIPT_TEXT}), .options = warn_options,
                .details = "It does not change the fingerprint. A run keeps at "
                           "most 32 distinct texts of 1000 bytes."),
    SCRIPT_CALL("c:metric", call_metric, LOOK, READS, "Adds a sample to the result.",
                SCRIPT_PARAMETERS({"name", SCRIPT_TEXT}, {"value", SCRIPT_NUMBER})),
    SCRIPT_CALL("c:window", call_window, LOOK, READS,
                "Begins a period with lag statistics of its own.",
                SCRIPT_PARAMETERS({"name", SCRIPT_NAME}),
                .details = "It lasts until the next one (`replisim report --window NAME`). A run "
                           "has at most 100."),
    SCRIPT_CALL(
        "c:backlog", call_backlog, LOOK, READS,
        "Counts missing copies on running nodes, and files not yet committed.",
        .result = "{ copies: integer, bytes: integer, uncommitted: integer, recovering: boolean }",
        .details = "`recovering` is true from the start of a node that is new or has lost "
                   "files, until the backlog is back at its earlier level."),
    SCRIPT_CALL("c:step", call_step, LOOK, READS, "Labels this moment in the timeline of the pods.",
                SCRIPT_PARAMETERS({"text", SCRIPT_TEXT}, {"node?", SCRIPT_NODE}),
                .details = "The name of the node's pod follows the text. The result keeps the "
                           "first 200 in `service.steps`. The fingerprint does not change."),
    {0},
};
