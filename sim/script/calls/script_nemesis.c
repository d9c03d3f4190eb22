/* c:nemesis (docs/reference/scenario-api.md, Random faults). A nemesis with actions or events is scheduled by
 * sim/nemesis/driver.lua, and this file gives that module what the ordinary calls do not offer. */
#include "sim/truth/recover.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/cluster/world_state.h"
#include "sim/kubernetes/kubernetes.h"
#include "sim/nemesis/nemesis.h"
#include "sim/nemesis/within_model.h"
#include "sim/run/run.h"
#include "sim/script/calls/calls.h"

/* ---- The driver. The upvalue of each native function is its nemesis. ---- */

static struct sim_nemesis *native_nemesis(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

static int native_inject(lua_State *lua)
{
    const struct script_handle *target = script_to_handle(lua, 2, SCRIPT_OBJECT_NODE);
    enum sim_trouble kind = SIM_TROUBLE_COUNT;
    luaL_argcheck(lua, sim_trouble_parse(script_view(lua, 1), &kind), 1, "unknown kind");
    sim_nemesis_inject(native_nemesis(lua), kind, target != NULL ? target->subject : NULL);
    return 0;
}

static int native_may_take_down(lua_State *lua)
{
    lua_pushboolean(lua, sim_nemesis_may_take_down(native_nemesis(lua), script_self_node(lua)));
    return 1;
}

static int native_may_lose_volume(lua_State *lua)
{
    lua_pushboolean(lua, sim_nemesis_may_lose_volume(native_nemesis(lua), script_self_node(lua)));
    return 1;
}

static int native_may_discard_volume(lua_State *lua)
{
    lua_pushboolean(lua,
                    sim_nemesis_may_discard_volume(native_nemesis(lua), script_self_node(lua)));
    return 1;
}

static int native_spares_file(lua_State *lua)
{
    const struct sim_pod *pod = script_self_node(lua);
    luaL_checktype(lua, 2, LUA_TSTRING);
    lua_pushboolean(lua, sim_model_spares_file(pod, script_view(lua, 2)));
    return 1;
}

/* Returns false if a crash would end a handover, after which the volume goes with a last copy. */
static int native_spares_process(lua_State *lua)
{
    const struct sim_pod *pod = script_self_node(lua);
    lua_pushboolean(lua, !pod->is_volume_leaving || sim_model_spares_files(pod));
    return 1;
}

static int native_is_voter(lua_State *lua)
{
    lua_pushboolean(lua, sim_recover_is_voter(script_world(lua), script_self_node(lua)));
    return 1;
}

/* Returns the last index of the node's stored log, or 0 if it has no log of this cluster. */
static int native_log_end(lua_State *lua)
{
    const struct sim_pod *pod = script_self_node(lua);
    struct sim_pod_log log;
    const bool has_log = !sim_pod_is_foreign(pod) && sim_pod_log(pod, &log);
    lua_pushinteger(lua, has_log ? (lua_Integer)log.durable_index : 0);
    return 1;
}

/* Returns true if the second node runs, and can exchange messages with the first, which may be down. */
static int native_reaches(lua_State *lua)
{
    const struct sim_pod *pod = script_self_node(lua);
    const struct sim_pod *other = script_take_node(lua, 2, "reaches");
    struct sim_net *net = sim_world_net(script_world(lua));
    lua_pushboolean(lua, other->state == SIM_POD_UP && !other->is_frozen &&
                             sim_store_faults(other->store).stuck_ns == 0 &&
                             sim_world_can_talk(pod, other) && !sim_pod_shares_address(other) &&
                             sim_net_is_clear(net, pod->site, other->site) &&
                             sim_net_is_clear(net, other->site, pod->site));
    return 1;
}

static int native_note_action(lua_State *lua)
{
    sim_nemesis_note_action(native_nemesis(lua));
    return 0;
}

static int native_secret(lua_State *lua)
{
    lua_pushstring(lua, script_self_node(lua)->config.shared_secret);
    return 1;
}

/* Returns the keys that decide how fast the node can work, whoever has set them. */
static int native_settings(lua_State *lua)
{
    const struct rp_config *config = &script_self_node(lua)->config;
    lua_newtable(lua);
    script_set_integer(lua, "workers", config->replication_pull_workers);
    script_set_integer(lua, "queue_size", config->replication_queue_size);
    script_set_integer(lua, "attempts", config->replication_retry_max_attempts);
    script_set_seconds(lua, "fetch_timeout_s", config->replication_fetch_timeout_ns);
    script_set_seconds(lua, "serve_timeout_s", config->replication_serve_timeout_ns);
    script_set_seconds(lua, "raft_timeout_s", config->raft_heartbeat_timeout_ns);
    return 1;
}

static int native_controllers(lua_State *lua)
{
    struct sim_kubernetes *kube = sim_kubernetes_get_or_create(script_world(lua));
    lua_newtable(lua);
    for (struct sim_controller *each = NULL; (each = sim_controller_next(kube, each)) != NULL;) {
        lua_pushstring(lua, sim_controller_name(each));
        lua_rawseti(lua, -2, luaL_len(lua, -2) + 1);
    }
    return 1;
}

static int native_warn(lua_State *lua)
{
    sim_warnings_add_named(&sim_world_result(script_world(lua))->warnings, luaL_checkstring(lua, 1),
                           luaL_checkstring(lua, 2), luaL_checkstring(lua, 3), false);
    return 0;
}

static int native_has_returned(lua_State *lua)
{
    lua_pushboolean(lua, script_story_has_returned(script_of(lua)));
    return 1;
}

static int native_has_faults(lua_State *lua)
{
    lua_pushboolean(lua, script_world(lua)->troubles != NULL);
    return 1;
}

static int native_convergence_limit(lua_State *lua)
{
    lua_pushnumber(lua, (double)sim_run_rest_limit_ns(script_world(lua)) / RP_NS_PER_S);
    return 1;
}

static void push_driver_function(lua_State *lua, const char *name)
{
    (void)lua_getglobal(lua, "require");
    lua_pushliteral(lua, "sim.nemesis.driver");
    lua_call(lua, 1, 1);
    (void)lua_getfield(lua, -1, name);
    lua_remove(lua, -2);
}

/* Calls driver.start(c, options, native). */
static void start_driver(lua_State *lua, struct sim_nemesis *nemesis,
                         const struct sim_nemesis_spec *spec)
{
    static const luaL_Reg natives[] = {{"inject", native_inject},
                                       {"may_take_down", native_may_take_down},
                                       {"may_lose_volume", native_may_lose_volume},
                                       {"may_discard_volume", native_may_discard_volume},
                                       {"spares_file", native_spares_file},
                                       {"spares_process", native_spares_process},
                                       {"is_voter", native_is_voter},
                                       {"log_end", native_log_end},
                                       {"reaches", native_reaches},
                                       {"note_action", native_note_action},
                                       {"secret", native_secret},
                                       {"settings", native_settings},
                                       {"controllers", native_controllers},
                                       {"has_returned", native_has_returned},
                                       {"has_faults", native_has_faults},
                                       {"convergence_limit_s", native_convergence_limit},
                                       {"warn", native_warn},
                                       {NULL, NULL}};
    push_driver_function(lua, "start");
    lua_pushvalue(lua, 1);
    lua_pushvalue(lua, 2);
    lua_newtable(lua);
    lua_pushlightuserdata(lua, nemesis);
    luaL_setfuncs(lua, natives, 1);
    script_set_seconds(lua, "every_min_s", spec->every_ns.low);
    script_set_seconds(lua, "every_max_s", spec->every_ns.high);
    script_set_seconds(lua, "heal_min_s", spec->heal_ns.low);
    script_set_seconds(lua, "heal_max_s", spec->heal_ns.high);
    script_set_seconds(lua, "until_s", spec->until_ns);
    lua_call(lua, 3, 0);
}

/* ---- Options ---- */

/* Raises an error, with the nearest name, unless the driver's function `list` returns this one. */
static void check_name(lua_State *lua, const char *list, const char *what, const char *name,
                       const char *command)
{
    const int top = lua_gettop(lua);
    bool is_listed = false;
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, name);
    push_driver_function(lua, list);
    lua_pushvalue(lua, 1);
    lua_call(lua, 1, 1);
    script_take_table(lua, -1, list); /* A scenario can replace the driver's functions. */
    for (lua_Integer row = 1; !is_listed && lua_rawgeti(lua, top + 1, row) != LUA_TNIL; row += 1) {
        is_listed = strcmp(script_take_text(lua, -1, list), name) == 0;
        rp_nearest_try(&nearest, lua_tostring(lua, -1)); /* The list keeps the string alive. */
        lua_pop(lua, 1);
    }
    if (!is_listed) {
        luaL_error(lua, "%s '%s' is unknown%s; see: replisim %s", what, name,
                   script_nearest_text(lua, &nearest), command);
    }
    lua_settop(lua, top);
}

static void read_faults(const struct script_value *value)
{
    lua_State *lua = value->lua;
    struct sim_nemesis_spec *spec = value->target;
    lua_Integer count = lua_istable(lua, -1) ? luaL_len(lua, -1) : 0;
    if (count < 1) {
        luaL_error(lua,
                   "c:nemesis: faults must be a list of kinds; see: replisim describe nemesis");
    }
    memset(spec->kinds, 0, sizeof spec->kinds);
    for (lua_Integer row = 1; row <= count; row += 1) {
        enum sim_trouble kind = SIM_TROUBLE_COUNT;
        lua_rawgeti(lua, -1, row);
        const char *name = script_take_text(lua, -1, "c:nemesis: faults");
        if (sim_trouble_parse(rp_view_text(name), &kind)) {
            spec->kinds[kind] = true;
        } else {
            check_name(lua, "list_all_kinds", "c:nemesis: faults: kind", name, "describe nemesis");
            spec->is_driven = true;
        }
        lua_pop(lua, 1);
    }
}

static void read_events(const struct script_value *value)
{
    lua_State *lua = value->lua;
    const size_t count = script_take_list(lua, -1, value->what, "{ \"leader-elected\" }");
    for (size_t row = 1; row <= count; row += 1) {
        lua_rawgeti(lua, -1, (lua_Integer)row);
        const char *name = script_take_text(lua, -1, value->what);
        check_name(lua, "list_events", "c:nemesis: events:", name, "list events");
        lua_pop(lua, 1);
    }
    ((struct sim_nemesis_spec *)value->target)->is_driven |= count > 0;
}

static void read_until(const struct script_value *value)
{
    script_read_value(value);
    if (*(rp_time_ns *)value->target <= script_now(value->lua)) {
        luaL_error(value->lua, "c:nemesis: until_ is a virtual time that has already passed");
    }
}

static void read_recoverable(const struct script_value *value)
{
    *(bool *)value->target = !script_read_number(value);
}

#define NEMESIS(member) SCRIPT_MEMBER(struct sim_nemesis_spec, member)
#define AT_LEAST_1MS    .min = RP_NS_PER_MS, .if_smaller = ": must be at least 1ms"
static const struct script_option nemesis_options[] = {
    {"faults", SCRIPT_LIST, .read = read_faults, .annotation = "string[]",
     .by_default = "all kinds, no actions", .summary = "see [faults.md](faults.md#random-faults)"},
    {"events", SCRIPT_LIST, .read = read_events, .annotation = "string[]",
     .summary = "protocol events that trigger further faults, mostly on the same node"},
    {"every", SCRIPT_DURATION_RANGE, .to = NEMESIS(every_ns), AT_LEAST_1MS, .by_default = "5s..30s",
     .summary = "time between two faults"},
    {"heal", SCRIPT_DURATION_RANGE, .to = NEMESIS(heal_ns), AT_LEAST_1MS, .by_default = "5s..20s",
     .summary = "duration of each fault"},
    {"until_", SCRIPT_DURATION, .to = NEMESIS(until_ns), .read = read_until,
     .summary = "virtual time at which it stops"},
    {"max_down", SCRIPT_COUNT, .to = NEMESIS(down_max), .max = SCRIPT_NODE_COUNT_MAX,
     .by_default = "1", .summary = "nodes that may be down, frozen, cut off or unready at a time"},
    {"recoverable", SCRIPT_FLAG, .to = NEMESIS(may_destroy), .read = read_recoverable,
     .by_default = "true", .summary = "destroys nothing that the cluster cannot recover"},
    {"within_model", SCRIPT_FLAG, .to = NEMESIS(is_within_model), .by_default = "false",
     .summary = "skips the faults that would take a last copy, or leave the [fault "
                "model](invariants.md#the-fault-model)"},
    {"swarm", SCRIPT_FLAG, .to = NEMESIS(is_swarm), .by_default = "true",
     .summary = "each seed uses only some of the kinds"},
    {0},
};

static int call_nemesis(lua_State *lua)
{
    struct sim_nemesis_spec spec;
    sim_nemesis_spec_init(&spec);
    script_read_options(lua, &spec);
    struct sim_nemesis *nemesis = NULL;
    int error = sim_nemesis_new(script_world(lua), &spec, &nemesis);
    if (error != 0) {
        return luaL_error(lua, "c:nemesis: %s", rp_strerror(error));
    }
    if (spec.is_driven) {
        start_driver(lua, nemesis, &spec);
    }
    return 0;
}

const struct script_call script_nemesis_calls[] = {
    SCRIPT_CALL(
        "c:nemesis", call_nemesis, RANDOM, CHANGES, "Injects random faults in the background.",
        .options = nemesis_options,
        .details =
            "It splits the cluster into halves only while no node is down. Disk damage ends with "
            "`n:scrub`, so `c:settle` may time out in releases without a scrub.\nActions on pods "
            "need an existing controller, and those that restart nodes need a cluster without one. "
            "An action always completes, even after `until_`. `stop_together`, `restore_all` and "
            "`force` can exceed `max_down`. The last two, and actions on pods with an `emptyDir`, "
            "can lose files despite `recoverable`."),
    {0},
};
