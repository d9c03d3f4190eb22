/* The cluster's handle: nodes, manifest, workload and rotation (docs/scenario-api.md, The cluster). */
#include "sim/script/scheduler/script_story.h"

#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/quantity.h"
#include "sim/cluster/recover.h"
#include "sim/script/attacker/script_attacker.h"
#include "sim/script/record/script_record.h"
#include "sim/workload/rotate.h"
#include "sim/workload/settle.h"
#include "sim/workload/workload.h"

#define DEFAULT_GRACE_NS (30 * RP_NS_PER_S)

/* ---- Nodes -------------------------------------------------------------------------------------- */

static bool is_text(struct rp_view view, const char *text)
{
    return rp_view_equal(view, rp_view_text(text));
}

struct node_filter {
    const char *role, *zone; /* NULL: any */
    bool has_up, is_up, has_release, has_votes, is_voter;
    enum rp_release release;
};

/* With ideal consensus every member is as good as a voter. */
static bool votes(const struct sim_pod *pod, struct sim_world *world)
{
    return sim_world_spec(world)->cluster.consensus == SIM_CONSENSUS_IDEAL ||
           sim_recover_is_voter(world, pod);
}

static bool is_wanted(const struct node_filter *filter, const struct sim_pod *pod,
                      struct sim_world *world)
{
    return !sim_pod_is_gone(pod) &&
           (filter->role == NULL || is_text(sim_pod_role(pod), filter->role)) &&
           (filter->zone == NULL || is_text(sim_pod_zone(pod), filter->zone)) &&
           (!filter->has_up || sim_pod_is_up(pod) == filter->is_up) &&
           (!filter->has_release || sim_pod_release(pod) == filter->release) &&
           (!filter->has_votes || votes(pod, world) == filter->is_voter);
}

/* By id, and twins in the order of their birth. */
static int compare_pods(const void *left, const void *right)
{
    const struct sim_pod *const *left_pod = left, *const *right_pod = right;
    char left_id[256], right_id[256];
    struct rp_view left_view = sim_pod_id(*left_pod), right_view = sim_pod_id(*right_pod);
    (void)snprintf(left_id, sizeof left_id, "%.*s", (int)left_view.length_bytes,
                   (const char *)left_view.bytes);
    (void)snprintf(right_id, sizeof right_id, "%.*s", (int)right_view.length_bytes,
                   (const char *)right_view.bytes);
    int order = script_compare_ids(left_id, right_id);
    uint64_t left_number = sim_pod_number(*left_pod), right_number = sim_pod_number(*right_pod);
    return order != 0 ? order : (left_number > right_number) - (left_number < right_number);
}

static int push_nodes(lua_State *lua, const struct node_filter *filter)
{
    struct sim_world *world = script_world(lua);
    size_t count = sim_world_pod_count(world), kept = 0;
    struct sim_pod **pods = lua_newuserdatauv(lua, (count + 1) * sizeof *pods, 0);
    for (size_t index = 0; index < count; index += 1) {
        struct sim_pod *pod = sim_world_pod_at(world, index);
        if (is_wanted(filter, pod, world)) {
            pods[kept++] = pod;
        }
    }
    qsort(pods, kept, sizeof *pods, compare_pods);
    lua_createtable(lua, (int)kept, 0);
    for (size_t index = 0; index < kept; index += 1) {
        script_push_node(lua, pods[index]);
        lua_rawseti(lua, -2, (lua_Integer)index + 1);
    }
    script_spend(lua, count);
    return 1;
}

static int call_node(lua_State *lua)
{
    script_check_self(lua, "c:node");
    script_push_node(lua, script_take_node(lua, 2, "c:node"));
    return 1;
}

static const char *take_role(lua_State *lua, int index, const char *what)
{
    static const char *const roles[] = {"writer", "reader", "compactor", NULL};
    return roles[script_take_word(lua, index, what, roles)];
}

static int call_nodes(lua_State *lua)
{
    static const char *const keys[] = {"role", "up", "zone", "release", "votes", NULL};
    struct node_filter filter;
    memset(&filter, 0, sizeof filter);
    script_check_self(lua, "c:nodes");
    if (!lua_isnoneornil(lua, 2)) {
        script_check_keys(lua, 2, "c:nodes", keys);
        if (script_get(lua, 2, "role")) {
            filter.role = take_role(lua, -1, "c:nodes: role");
        }
        if (script_get(lua, 2, "zone")) {
            filter.zone = script_take_text(lua, -1, "c:nodes: zone");
        }
        filter.has_up = script_get(lua, 2, "up");
        filter.is_up = filter.has_up && script_take_bool(lua, -1, "c:nodes: up");
        filter.has_release = script_get(lua, 2, "release");
        if (filter.has_release) {
            filter.release = script_take_release(lua, -1, "c:nodes: release");
        }
        filter.has_votes = script_get(lua, 2, "votes");
        filter.is_voter = filter.has_votes && script_take_bool(lua, -1, "c:nodes: votes");
    }
    return push_nodes(lua, &filter);
}

static int call_writers(lua_State *lua)
{
    struct node_filter filter = {.role = "writer"};
    script_check_self(lua, "c:writers");
    return push_nodes(lua, &filter);
}

static int call_readers(lua_State *lua)
{
    struct node_filter filter = {.role = "reader"};
    script_check_self(lua, "c:readers");
    return push_nodes(lua, &filter);
}

static int call_compactors(lua_State *lua)
{
    struct node_filter filter = {.role = "compactor"};
    script_check_self(lua, "c:compactors");
    return push_nodes(lua, &filter);
}

static int call_leader(lua_State *lua)
{
    script_check_self(lua, "c:leader");
    script_push_node(lua, sim_world_leader(script_world(lua)));
    return 1;
}

/* A twin is the same pod once more, on another machine: only what a rescheduling changes may differ. */
static int add_twin(lua_State *lua, struct sim_pod *pod, const struct sim_add_spec *spec,
                    struct sim_pod **twin_out)
{
    if (spec->role != NULL && !is_text(sim_pod_role(pod), spec->role)) {
        script_push_view(lua, sim_pod_role(pod));
        luaL_error(lua, "c:add: the id is taken by a %s; a second pod with it has the same role",
                   lua_tostring(lua, -1));
    }
    int error = sim_pod_twin_as(pod, spec, twin_out);
    if (error == 0) {
        sim_pod_start(*twin_out);
    }
    return error;
}

static int add_pod(lua_State *lua, struct sim_add_spec *spec, struct sim_pod **pod_out)
{
    struct sim_world *world = script_world(lua);
    struct sim_pod *first = spec->id == NULL ? NULL : sim_world_pod(world, rp_view_text(spec->id));
    if (first != NULL && !sim_pod_is_gone(first)) {
        return add_twin(lua, first, spec, pod_out);
    }
    spec->role = spec->role == NULL ? "reader" : spec->role;
    return sim_world_add(world, spec, pod_out);
}

static int call_add(lua_State *lua)
{
    static const char *const keys[] = {"role",   "id",   "volume",   "release",
                                       "config", "zone", "capacity", NULL};
    script_check_change(lua, "c:add");
    lua_settop(lua, 2);
    if (!lua_isnil(lua, 2)) {
        script_check_keys(lua, 2, "c:add", keys);
    }
    struct sim_world *world = script_world(lua);
    struct sim_add_spec spec;
    memset(&spec, 0, sizeof spec);
    if (script_get(lua, 2, "role")) {
        spec.role = take_role(lua, -1, "c:add: role");
    }
    if (script_get(lua, 2, "id")) {
        spec.id = script_take_name(lua, -1, "c:add: id");
    }
    if (script_get(lua, 2, "zone")) {
        spec.zone = script_take_text(lua, -1, "c:add: zone");
    }
    spec.has_capacity = script_get(lua, 2, "capacity");
    if (spec.has_capacity) {
        spec.capacity_bytes = script_draw_size(lua, -1, "c:add: capacity");
    }
    if (script_get(lua, 2, "volume") &&
        strcmp(script_take_text(lua, -1, "c:add: volume"), "new") != 0) {
        return luaL_error(lua, "c:add: volume is \"new\"");
    }
    spec.has_release = script_get(lua, 2, "release");
    if (spec.has_release) {
        spec.release = script_take_release(lua, -1, "c:add: release");
    }
    spec.config = script_take_scratch_config(lua, 2, "c:add: config");
    if (sim_world_node_count(world) >= SCRIPT_NODE_COUNT_MAX) {
        return luaL_error(lua, "c:add: more than %d nodes", (int)SCRIPT_NODE_COUNT_MAX);
    }
    struct sim_pod *pod = NULL;
    int error = add_pod(lua, &spec, &pod);
    if (error != 0) {
        return luaL_error(lua, "c:add: %s",
                          error == RP_ERR_INVALID ? "the id is taken" : rp_strerror(error));
    }
    script_push_node(lua, pod);
    return 1;
}

/* ---- Files -------------------------------------------------------------------------------------- */

static int call_manifest(lua_State *lua)
{
    struct sim_world *world = script_world(lua);
    struct sim_manifest_row rows[64];
    size_t from = 0, got = 0;
    script_check_self(lua, "c:manifest");
    lua_newtable(lua);
    do {
        got = sim_world_manifest(world, from, rows, 64);
        for (size_t index = 0; index < got; index += 1) {
            lua_createtable(lua, 0, 5);
            script_set_view(lua, "path", rows[index].path);
            script_set_view(lua, "sha256", rows[index].sha256);
            script_set_view(lua, "origin_node_id", rows[index].origin_node_id);
            lua_pushinteger(lua, rows[index].size_bytes);
            lua_setfield(lua, -2, "size_bytes");
            lua_pushinteger(lua, (lua_Integer)rows[index].lsn);
            lua_setfield(lua, -2, "lsn");
            from += 1;
            lua_rawseti(lua, -2, (lua_Integer)from);
        }
        script_spend(lua, got * 4);
    } while (got == 64);
    return 1;
}

static int flush(lua_State *lua, lua_KContext since);

static int flush_again(lua_State *lua, int status, lua_KContext since)
{
    (void)status;
    return flush(lua, since);
}

static bool has_writer(struct sim_world *world)
{
    for (size_t index = 0; index < sim_world_pod_count(world); index += 1) {
        const struct sim_pod *pod = sim_world_pod_at(world, index);
        if (!sim_pod_is_gone(pod) && rp_view_equal(sim_pod_role(pod), rp_view_text("writer"))) {
            return true;
        }
    }
    return false;
}

static int flush(lua_State *lua, lua_KContext since)
{
    struct script_task *task = script_running_task(lua, "c:flush");
    struct sim_pod *pod = sim_world_primary_writer(script_world(lua));
    if (pod != NULL) {
        return script_flush(lua, pod, "c:flush");
    }
    if (!has_writer(script_world(lua))) {
        return luaL_error(lua, "c:flush: the cluster has no writer");
    }
    return script_wait_for_process(lua, task, "c:flush", "no writer is up", since, flush_again);
}

static int call_flush(lua_State *lua)
{
    script_check_self(lua, "c:flush");
    script_flush_check(lua);
    return flush(lua, 0);
}

static int call_events(lua_State *lua)
{
    script_check_self(lua, "c:events");
    struct sim_pod *pod = script_take_node(lua, 2, "c:events");
    lua_pushinteger(lua, (lua_Integer)sim_pod_event_count(pod));
    return 1;
}

static int call_allocations(lua_State *lua)
{
    script_check_self(lua, "c:allocations");
    lua_pushinteger(lua, (lua_Integer)sim_world_block_count(script_world(lua)));
    return 1;
}

/* ---- Rotation ------------------------------------------------------------------------------------ */

static bool rotation_holds(void *context, struct script *script)
{
    struct sim_rotation *rotation = context;
    enum sim_rotation_state state = sim_rotation_step(rotation);
    if (state == SIM_ROTATION_DONE || state == SIM_ROTATION_GOES_ON) {
        return state == SIM_ROTATION_DONE;
    }
    struct sim_pod *late = sim_rotation_late(rotation);
    struct rp_view id = sim_pod_label(late);
    char detail[512], why[320];
    (void)sim_unsettled_text(late, why, sizeof why);
    if (state == SIM_ROTATION_LATE) {
        (void)snprintf(detail, sizeof detail, "rotate: %.*s was not ready by ready_timeout (%s)",
                       (int)id.length_bytes, (const char *)id.bytes, why);
    } else {
        (void)snprintf(detail, sizeof detail,
                       "rotate: %.*s has no successor: the run has reached its limit of nodes",
                       (int)id.length_bytes, (const char *)id.bytes);
    }
    script_story_timed_out(script, "story/rotate", detail);
    return false;
}

static void free_rotation(void *context)
{
    sim_rotation_free(context);
}

/* The value on top: a count, or a share of the pods, rounded up as Kubernetes does for a StatefulSet. */
static uint32_t take_unavailable(lua_State *lua, size_t pod_count)
{
    static const char what[] = "c:rotate: max_unavailable";
    double share = 0;
    if (lua_type(lua, -1) != LUA_TSTRING || strchr(lua_tostring(lua, -1), '%') == NULL) {
        return (uint32_t)script_draw_count_to(lua, -1, what, SCRIPT_NODE_COUNT_MAX);
    }
    if (rp_quantity_share(rp_view_text(lua_tostring(lua, -1)), &share) != 0 || share > 1) {
        luaL_error(lua, "%s: '%s' is neither a count nor a share such as \"25%%\"", what,
                   lua_tostring(lua, -1));
    }
    double wanted = share * (double)pod_count;
    uint32_t unavailable = (uint32_t)wanted;
    return wanted - unavailable > 1e-9 ? unavailable + 1 : unavailable; /* 7% of 100 is 7 */
}

static void take_rotation(lua_State *lua, int options, struct sim_rotation_spec *spec)
{
    static const char *const keys[] = {"nodes",         "max_unavailable", "grace",   "identity",
                                       "volume",        "start_delay",     "release", "config",
                                       "ready_timeout", "address",         NULL};
    script_check_keys(lua, options, "c:rotate", keys);
    if (!script_get(lua, options, "nodes")) {
        lua_pop(lua, 1);
        lua_pushliteral(lua, "all");
    }
    spec->pods = script_take_nodes(lua, -1, "c:rotate: nodes", &spec->pod_count);
    for (size_t index = 0; index < spec->pod_count; index += 1) {
        if (sim_pod_is_gone(spec->pods[index])) {
            struct rp_view id = sim_pod_label(spec->pods[index]);
            luaL_error(lua, "c:rotate: nodes: %s was replaced by a pod with another name",
                       lua_pushlstring(lua, (const char *)id.bytes, id.length_bytes));
        }
    }
    spec->unavailable_max = 1;
    if (script_get(lua, options, "max_unavailable")) {
        spec->unavailable_max = take_unavailable(lua, spec->pod_count);
        if (spec->unavailable_max == 0) {
            luaL_error(lua, "c:rotate: max_unavailable is at least 1");
        }
    }
    spec->start_delay_ns.low = RP_NS_PER_S;
    spec->start_delay_ns.high = 10 * RP_NS_PER_S;
    if (script_get(lua, options, "start_delay")) {
        spec->start_delay_ns = script_take_duration_range(lua, -1, "c:rotate: start_delay");
    }
    spec->start_delay_ns.low += script_of(lua)->restart_ns;
    spec->start_delay_ns.high += script_of(lua)->restart_ns;
    spec->ready_timeout_ns = 300 * RP_NS_PER_S;
    if (script_get(lua, options, "ready_timeout")) {
        spec->ready_timeout_ns = script_draw_duration(lua, -1, "c:rotate: ready_timeout");
    }
    script_take_replace(lua, options, "c:rotate", &spec->each);
}

static int return_nothing(lua_State *lua, int status, lua_KContext context)
{
    (void)lua;
    (void)status;
    (void)context;
    return 0;
}

static int call_rotate(lua_State *lua)
{
    struct script *script = script_of(lua);
    struct script_task *task = script_running_task(lua, "c:rotate");
    struct sim_rotation_spec spec;
    memset(&spec, 0, sizeof spec);
    lua_settop(lua, 2);
    if (lua_isnil(lua, 2)) {
        lua_newtable(lua);
        lua_replace(lua, 2);
    }
    take_rotation(lua, 2, &spec);
    if (spec.each.is_new_identity &&
        sim_world_node_count(script_world(lua)) + spec.pod_count > SCRIPT_NODE_COUNT_MAX) {
        return luaL_error(lua, "c:rotate: more than %d nodes with those of new identities",
                          (int)SCRIPT_NODE_COUNT_MAX);
    }
    struct sim_rotation *rotation = sim_rotation_new(script_world(lua), &spec, &script->draw_rng);
    struct script_condition *condition =
        script_condition_add(lua, SCRIPT_CONDITION_WAIT, "rotate", RP_TIME_NEVER);
    condition->task = task;
    condition->holds = rotation_holds;
    condition->context = rotation;
    condition->let_go = free_rotation;
    return script_yield(lua, task, 0, return_nothing);
}

/* ---- The object ---------------------------------------------------------------------------------- */

static int attacker(lua_State *lua)
{
    script_check_change(lua, "c:attacker");
    lua_settop(lua, 2);
    script_push_attacker(lua, 2);
    return 1;
}

const luaL_Reg script_cluster_methods[] = {
    {"node", call_node},
    {"nodes", call_nodes},
    {"writers", call_writers},
    {"readers", call_readers},
    {"compactors", call_compactors},
    {"leader", call_leader},
    {"add", call_add},
    {"manifest", call_manifest},
    {"flush", call_flush},
    {"events", call_events},
    {"allocations", call_allocations},
    {"rotate", call_rotate},
    {"attacker", attacker},
    {"reconcile", script_cluster_reconcile},
    {"statefulset", script_cluster_statefulset},
    {"deployment", script_cluster_deployment},
    {"controller", script_cluster_controller},
    {"machine", script_cluster_machine},
    {NULL, NULL},
};

/* Upvalue: the methods; the receiver's own fields (params, seed, rng, net) are its user value. */
static int cluster_index(lua_State *lua)
{
    lua_settop(lua, 2);
    (void)lua_getiuservalue(lua, 1, 1);
    lua_pushvalue(lua, 2);
    if (lua_rawget(lua, 3) != LUA_TNIL) {
        return 1;
    }
    lua_pushvalue(lua, 2);
    if (lua_rawget(lua, lua_upvalueindex(1)) != LUA_TNIL) {
        return 1;
    }
    return script_refuse_method(lua, "c", lua_upvalueindex(1));
}

/* Every call of the scenario API. */
const struct script_method_table script_method_tables[] = {
    {"c", script_check_methods},     {"c", script_cluster_methods},
    {"c", script_clusters_methods},  {"c", script_compact_methods},
    {"c", script_consensus_methods}, {"c", script_nemesis_methods},
    {"c", script_propose_methods},   {"c", script_story_methods},
    {"c", script_condition_methods}, {"n", script_node_methods},
    {"c.net", script_net_methods},   {"c.rng", script_rng_methods},
    {"a", script_attacker_methods},  {"set", script_controller_methods},
    {"m", script_machine_methods},   {NULL, NULL},
};

static void push_methods(lua_State *lua)
{
    lua_newtable(lua);
    for (const struct script_method_table *row = script_method_tables; row->object != NULL;
         row += 1) {
        if (strcmp(row->object, "c") == 0) {
            script_set_methods(lua, SCRIPT_CLUSTER_TYPE, row->methods);
        }
    }
}

static void push_fields(lua_State *lua, int params, struct sim_world *world)
{
    lua_newtable(lua);
    lua_pushvalue(lua, params);
    lua_setfield(lua, -2, "params");
    lua_pushinteger(lua, (lua_Integer)script_of(lua)->seed);
    lua_setfield(lua, -2, "seed");
    script_push_rng(lua);
    lua_setfield(lua, -2, "rng");
    script_push_net(lua, world);
    lua_setfield(lua, -2, "net");
}

void script_push_cluster(lua_State *lua, struct sim_world *world)
{
    int params = lua_gettop(lua);
    struct sim_world **block = lua_newuserdatauv(lua, sizeof *block, 1);
    *block = world;
    push_fields(lua, params, world);
    (void)lua_setiuservalue(lua, -2, 1);
    if (luaL_newmetatable(lua, SCRIPT_CLUSTER_TYPE)) {
        push_methods(lua);
        lua_pushcclosure(lua, cluster_index, 1);
        lua_setfield(lua, -2, "__index");
        lua_pushboolean(lua, 0);
        lua_setfield(lua, -2, "__metatable");
    }
    lua_setmetatable(lua, -2);
    lua_remove(lua, params);
}
