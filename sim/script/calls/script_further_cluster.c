/* c:cluster: further clusters in the same world (docs/reference/calls.md). */
#include "sim/run/run.h"
#include "sim/script/calls/calls.h"
#include "sim/script/declare/script_declare.h"

/* As a first start may take, with room for what the story does to the network meanwhile. */
#define COME_UP_TIMEOUT_NS (300 * RP_NS_PER_S)

static bool has_come_up(void *context, struct script *script)
{
    char note[160];
    (void)script;
    return sim_world_has_come_up(context, note);
}

static void describe_late(void *context, json_t *fields)
{
    char note[160] = "";
    (void)sim_world_has_come_up(context, note);
    sim_failure_add_missing(fields, "%s", note);
}

/* The receiver's, or one that no other cluster has; `config` may still name another. */
static void set_secret(lua_State *lua, struct sim_cluster_spec *cluster, const char *name,
                       bool is_shared)
{
    const struct sim_cluster_spec *receiver = &sim_world_spec(script_world(lua))->cluster;
    char own[300], note[160] = "";
    (void)snprintf(own, sizeof own, "the secret of the cluster %.200s", name);
    const char *secret = is_shared ? receiver->config.shared_secret : own;
    if (rp_config_set_text(&cluster->config, rp_view_text("shared_secret"), rp_view_text(secret),
                           note) != 0) {
        luaL_error(lua, "c:cluster: shared_secret: %s", note);
    }
}

/* Stack: the receiver, the options. Into script->further_spec, which lives until the next call. */
static void declare(lua_State *lua, struct sim_cluster_spec *cluster)
{
    if (!lua_istable(lua, 2) || !script_get(lua, 2, "name")) {
        luaL_error(lua, "c:cluster: name: is missing");
    }
    const char *name = script_take_text(lua, -1, "c:cluster: name");
    bool is_shared =
        !script_get(lua, 2, "share_secret") || script_take_bool(lua, -1, "c:cluster: share_secret");
    set_secret(lua, cluster, name, is_shared);
    lua_settop(lua, 2);
    (void)lua_getfield(lua, 1, "params");
    script_declare_cluster(lua, 2, SCRIPT_FURTHER_CLUSTER, cluster);
    uint64_t node_count = sim_cluster_node_count(cluster) + sim_world_node_count(script_world(lua));
    if (node_count > SCRIPT_NODE_COUNT_MAX) {
        luaL_error(lua, "c:cluster: more than %d nodes in all clusters",
                   (int)SCRIPT_NODE_COUNT_MAX);
    }
}

static int push_joined(lua_State *lua, int status, lua_KContext world)
{
    char note[160];
    (void)status;
    if (!sim_world_check_leader((struct sim_world *)world, note)) {
        return luaL_error(lua, "c:cluster: %s", note);
    }
    (void)lua_getfield(lua, 1, "params");
    script_push_cluster(lua, (struct sim_world *)world);
    return 1;
}

static int call_cluster(lua_State *lua)
{
    struct sim_world *joined = NULL;
    char note[160] = "";
    lua_settop(lua, 2);
    struct sim_world_spec *spec = &script_of(lua)->further_spec;
    sim_world_spec_clear(spec);
    sim_world_spec_init(spec);
    declare(lua, &spec->cluster);
    if (sim_world_join(script_world(lua), &spec->cluster, &joined, note) != 0) {
        return luaL_error(lua, "c:cluster: %s", note);
    }
    const struct script_goal goal = {"c:cluster", has_come_up,   joined,
                                     NULL,        describe_late, SIM_WAIT_CALL};
    return script_await(lua, goal, COME_UP_TIMEOUT_NS, (lua_KContext)joined, push_joined);
}

const struct script_call script_further_cluster_calls[] = {
    SCRIPT_CALL("c:cluster", call_cluster, WORK, SLEEPS,
                "Starts another cluster and waits until it is ready.",
                .options = script_cluster_options, .variant = SCRIPT_FURTHER_CLUSTER,
                .needs_options = true, .result = "replisim.Cluster",
                .details = "Clusters share time, network, seed, `storage`, `--config` and the "
                           "final checks. Calls of a cluster accept only its own nodes; other "
                           "calls also accept \"staging/reader-1\"."),
    {0},
};
