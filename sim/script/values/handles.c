#include "sim/script/values/handles.h"

#include "sim/cluster/live_port.h"
#include "sim/cluster/world_state.h"
#include "sim/kubernetes/kubernetes.h"

#define HANDLES_KEY "script.handles" /* The registry maps C pointers to their Lua objects. */

const struct script_object_names script_objects[SCRIPT_OBJECT_COUNT] = {
    [SCRIPT_OBJECT_CLUSTER] = {"c", "c", "c"},
    [SCRIPT_OBJECT_NODE] = {"n", "n", SCRIPT_NODE_TYPE},
    [SCRIPT_OBJECT_NET] = {"net", "c.net", "c.net"},
    [SCRIPT_OBJECT_RNG] = {"rng", "c.rng", "rng"},
    [SCRIPT_OBJECT_ATTACKER] = {"a", "a", "attacker"},
    [SCRIPT_OBJECT_CONTROLLER] = {"set", "set", "set"},
    [SCRIPT_OBJECT_MACHINE] = {"m", "m", "m"},
    [SCRIPT_OBJECT_CLIENTS] = {"clients", "clients", "clients"},
};

/* Returns the handle at `index`, or NULL. Being userdata is not enough: if an argument is missing, a temporary userdata
 * can occupy its stack index. */
static struct script_handle *to_handle_of_any_kind(lua_State *lua, int index)
{
    if (lua_type(lua, index) != LUA_TUSERDATA || !lua_getmetatable(lua, index)) {
        return NULL;
    }
    const bool is_object = lua_rawgeti(lua, -1, SCRIPT_OBJECT_MARK) != LUA_TNIL;
    lua_pop(lua, 2);
    return is_object ? lua_touserdata(lua, index) : NULL;
}

struct script_handle *script_to_handle(lua_State *lua, int index, enum script_object object)
{
    struct script_handle *handle = to_handle_of_any_kind(lua, index);
    return handle != NULL && handle->object == object ? handle : NULL;
}

void *script_self(lua_State *lua)
{
    const struct script_handle *handle = to_handle_of_any_kind(lua, 1);
    RP_ASSERT(handle != NULL && handle->subject != NULL);
    return handle->subject;
}

struct sim_pod *script_self_node(lua_State *lua)
{
    if (script_to_handle(lua, 1, SCRIPT_OBJECT_NODE) == NULL) {
        luaL_error(lua, "call a node's method with a colon, as in n:up()");
    }
    return script_self(lua);
}

const char *script_self_name(lua_State *lua)
{
    if (script_to_handle(lua, 1, SCRIPT_OBJECT_CONTROLLER) != NULL) {
        return sim_controller_name(script_self(lua));
    }
    return script_to_handle(lua, 1, SCRIPT_OBJECT_MACHINE) != NULL
               ? sim_machine_name(script_self(lua))
               : NULL;
}

struct sim_world *script_world(lua_State *lua)
{
    const struct script_handle *handle = to_handle_of_any_kind(lua, 1);
    return handle != NULL && handle->world != NULL ? handle->world : script_of(lua)->world;
}

/* ---- Objects for Lua --------------------------------------------------------------------------- */

void *script_push_object(lua_State *lua, struct script_handle handle, size_t size_bytes)
{
    RP_ASSERT(size_bytes >= sizeof handle);
    struct script_handle *object = script_push_block(lua, size_bytes, NULL);
    *object = handle;
    luaL_setmetatable(lua, script_objects[handle.object].type);
    return object;
}

void script_push_cached_object(lua_State *lua, struct script_handle handle)
{
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, HANDLES_KEY);
    if (lua_rawgetp(lua, -1, handle.subject) == LUA_TNIL) {
        lua_pop(lua, 1);
        script_push_object(lua, handle, sizeof handle);
        lua_pushvalue(lua, -1);
        lua_rawsetp(lua, -3, handle.subject);
    }
    lua_remove(lua, -2);
}

void script_push_node(lua_State *lua, struct sim_pod *pod)
{
    if (pod == NULL) {
        lua_pushnil(lua);
        return;
    }
    script_push_cached_object(lua,
                              (struct script_handle){SCRIPT_OBJECT_NODE, sim_pod_world(pod), pod});
}

void script_push_successor(lua_State *lua, struct sim_pod *successor)
{
    if (!sim_pod_is_up(successor)) {
        script_push_node(lua, successor);
        return;
    }
    const struct script_handle handle = {SCRIPT_OBJECT_NODE, sim_pod_world(successor), successor};
    script_push_object(lua, handle, sizeof handle);
    lua_pushinteger(lua, (lua_Integer)sim_pod_life(successor));
    (void)lua_setiuservalue(lua, -2, SCRIPT_PREDECESSOR);
}

bool script_awaits_predecessor(lua_State *lua, int index)
{
    const struct script_handle *handle = script_to_handle(lua, index, SCRIPT_OBJECT_NODE);
    if (handle == NULL || handle->subject == NULL) { /* A drill's nodes have no pods. */
        return false;
    }
    (void)lua_getiuservalue(lua, index, SCRIPT_PREDECESSOR);
    const uint64_t life = (uint64_t)lua_tointeger(lua, -1);
    lua_pop(lua, 1);
    return sim_pod_is_up(handle->subject) && sim_pod_life(handle->subject) == life;
}

void script_push_cluster(lua_State *lua, struct sim_world *world)
{
    const size_t size_bytes = sizeof(struct script_handle);
    script_push_object(lua, (struct script_handle){SCRIPT_OBJECT_CLUSTER, world, NULL}, size_bytes);
    lua_newtable(lua);
    lua_rotate(lua, -3, -1);
    lua_setfield(lua, -2, "params");
    (void)lua_getfield(lua, LUA_REGISTRYINDEX, SCRIPT_DRAWN_KEY);
    lua_setfield(lua, -2, "drawn");
    script_set_integer(lua, "seed", script_of(lua)->seed);
    script_push_object(lua, (struct script_handle){.object = SCRIPT_OBJECT_RNG}, size_bytes);
    lua_setfield(lua, -2, "rng");
    script_push_object(lua, (struct script_handle){SCRIPT_OBJECT_NET, world, NULL}, size_bytes);
    lua_setfield(lua, -2, "net");
    lua_setiuservalue(lua, -2, 1);
}

/* Returns the address as it appears in messages. */
static struct rp_view visible_address(lua_State *lua, const struct sim_pod *pod)
{
    const struct sim_live_port *live = sim_world_live(script_of(lua)->world);
    return live == NULL ? sim_pod_address(pod) : rp_view_text(live->address(pod));
}

/* Pushes a field of a node. These fields change when the node restarts or is replaced. */
static bool push_node_field(lua_State *lua, const struct sim_pod *pod, const char *key)
{
    static const struct {
        const char *key;
        struct rp_view (*get)(const struct sim_pod *pod);
    } fields[] = {{"id", sim_pod_id},
                  {"goes_by", sim_pod_goes_by},
                  {"role", sim_pod_role},
                  {"zone", sim_pod_zone}};
    for (size_t row = 0; row < sizeof fields / sizeof fields[0]; row += 1) {
        if (strcmp(key, fields[row].key) == 0) {
            script_push_view(lua, fields[row].get(pod));
            return true;
        }
    }
    if (strcmp(key, "addr") == 0) {
        script_push_view(lua, visible_address(lua, pod));
        return true;
    }
    const bool is_next = script_awaits_predecessor(lua, 1);
    lua_pushstring(lua, rp_release_name(is_next ? pod->release : sim_pod_release(pod)));
    return strcmp(key, "release") == 0;
}

bool script_has_manifests(lua_State *lua)
{
    const struct script *script = script_of(lua);
    return script->manifests != NULL && !script->is_setting_up &&
           script_world(lua) == script->world;
}

void script_refuse_with_manifests(lua_State *lua, const char *what, const char *subject)
{
    if (script_has_manifests(lua)) {
        luaL_error(lua, "%s: the manifests supply the %s", what, subject);
    }
}

void script_check_node_release(lua_State *lua, const char *what, enum rp_release release)
{
    const json_t *own = script_of(lua)->manifests;
    const json_t *other =
        json_object_get(json_object_get(own, "releases"), rp_release_name(release));
    const bool is_same =
        json_equal(json_object_get(other, "settings"), json_object_get(own, "settings")) &&
        json_array_size(json_object_get(other, "mistakes")) == 0;
    if (other != NULL && !is_same && script_to_handle(lua, 1, SCRIPT_OBJECT_CONTROLLER) == NULL) {
        script_refuse_with_manifests(lua, what, "release; change it with set:rollout");
    }
}

bool script_push_field(lua_State *lua)
{
    const struct script_handle *node = script_to_handle(lua, 1, SCRIPT_OBJECT_NODE);
    if (node != NULL && node->subject != NULL) {
        return push_node_field(lua, node->subject, luaL_checkstring(lua, 2));
    }
    if (script_self_name(lua) != NULL) {
        lua_pushstring(lua, script_self_name(lua));
        return script_is_text(lua, 2, "name");
    }
    /* A cluster keeps its fields in its user value. */
    const bool has_fields = lua_getiuservalue(lua, 1, 1) == LUA_TTABLE;
    lua_pushvalue(lua, 2);
    return has_fields && lua_rawget(lua, -2) != LUA_TNIL;
}

const char *script_push_label(lua_State *lua, const struct sim_pod *pod)
{
    return script_push_view(lua, sim_pod_label(pod));
}

/* ---- Nodes as arguments ------------------------------------------------------------------------ */

static bool is_top_name_less(lua_State *lua)
{
    return script_compare_ids(script_view(lua, -1), script_view(lua, -2)) < 0;
}

static void raise_unknown_node(lua_State *lua, const char *what, const char *name)
{
    struct sim_world *world = script_world(lua);
    lua_Integer count = 0;
    luaL_checkstack(lua, LUA_MINSTACK, NULL);
    lua_pushstring(lua, name);
    lua_newtable(lua);
    for (size_t index = 0; index < sim_world_pod_count(world); index += 1) {
        if (!sim_pod_is_gone(sim_world_pod_at(world, index))) {
            script_push_view(lua, sim_pod_name(sim_world_pod_at(world, index)));
            lua_rawseti(lua, -2, ++count);
        }
    }
    script_sort(lua, count, 1, is_top_name_less);
    script_call_helper(lua, &script_node_names, "explain", 2, 1);
    luaL_error(lua, "%s: unknown node '%s'%s", what, name, lua_tostring(lua, -1));
}

/* Finds a node by its id in the cluster of `self`, or else by label ("other/reader-1"), or else by pod name. */
static struct sim_pod *require_node_by_name(lua_State *lua, int index, const char *what)
{
    struct sim_world *world = script_world(lua);
    if (lua_type(lua, index) != LUA_TSTRING) {
        luaL_error(lua, "%s: expected a node or its id, got %s", what, luaL_typename(lua, index));
    }
    struct rp_view name = script_take_path(lua, index, what);
    struct sim_pod *pod = sim_world_named(world, name);
    pod = pod == NULL ? sim_world_labelled(world, name) : pod;
    pod = pod == NULL ? sim_kube_node_by_pod_name(world, name) : pod;
    if (pod == NULL) {
        raise_unknown_node(lua, what, lua_tostring(lua, index));
    }
    return pod;
}

static struct sim_pod *read_node_of_any_cluster(lua_State *lua, int index, const char *what)
{
    const struct script_handle *handle = script_to_handle(lua, index, SCRIPT_OBJECT_NODE);
    return handle != NULL ? handle->subject : require_node_by_name(lua, index, what);
}

struct sim_pod *script_take_node(lua_State *lua, int index, const char *what)
{
    struct sim_pod *pod = read_node_of_any_cluster(lua, index, what);
    bool is_cluster_call = script_to_handle(lua, 1, SCRIPT_OBJECT_CLUSTER) != NULL;
    if (is_cluster_call && sim_pod_world(pod) != script_world(lua)) {
        luaL_error(lua, "%s: node '%s' belongs to another cluster", what,
                   script_push_label(lua, pod));
    }
    return pod;
}

struct sim_pod **script_take_nodes(lua_State *lua, int index, const char *what, bool is_any_cluster,
                                   size_t *count_out)
{
    struct sim_pod *(*take_node)(lua_State *, int, const char *) =
        is_any_cluster ? read_node_of_any_cluster : script_take_node;
    struct sim_world *world = script_world(lua);
    index = lua_absindex(lua, index);
    bool is_list = lua_istable(lua, index);
    bool is_all = script_is_text(lua, index, "all");
    const size_t count = is_list  ? (size_t)luaL_len(lua, index)
                         : is_all ? sim_world_pod_count(world)
                                  : 1;
    if (count > SCRIPT_NODE_COUNT_MAX) {
        luaL_error(lua, "%s: too many nodes", what);
    }
    struct sim_pod **pods = lua_newuserdatauv(lua, (count + 1) * sizeof(struct sim_pod *), 0);
    size_t taken = 0;
    for (size_t at = 0; at < count; at += 1) {
        if (is_list) {
            lua_rawgeti(lua, index, (lua_Integer)at + 1);
            pods[taken++] = take_node(lua, -1, what);
            lua_pop(lua, 1);
        } else if (!is_all) {
            pods[taken++] = take_node(lua, index, what);
        } else if (!sim_pod_is_gone(sim_world_pod_at(world, at))) {
            pods[taken++] = sim_world_pod_at(world, at);
        }
    }
    *count_out = taken;
    return pods;
}
