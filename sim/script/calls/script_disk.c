/* Calls about a node's disk: faults, size, scrub and snapshots (docs/scenario-api.md). */
#include "protocol/base/error.h"
#include "sim/cluster/pod_snapshot.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/script/scheduler/script_story.h"
#include "sim/store/store.h"

/* The value on top of the stack; false ends the fault. */
static void take_value(lua_State *lua, enum fault_disk_kind kind, struct script_disk_change *change)
{
    const struct fault_disk_row *row = &fault_disk_rows[kind];
    char what[40];
    (void)snprintf(what, sizeof what, "n:disk: %s", row->key);
    change->is_given = true;
    change->is_set = !lua_isboolean(lua, -1) || lua_toboolean(lua, -1);
    if (row->value == FAULT_VALUE_FLAG) {
        change->value = script_take_bool(lua, -1, what);
    } else if (change->is_set && row->value == FAULT_VALUE_CHANCE) {
        change->value = script_take_chance(lua, -1, what);
    } else if (change->is_set && row->value == FAULT_VALUE_SIZE) {
        change->value = script_draw_size(lua, -1, what);
    } else if (change->is_set) {
        change->value = script_draw_duration(lua, -1, what);
    }
}

bool script_take_disk(lua_State *lua, struct script_disk_change changes_out[FAULT_DISK_COUNT])
{
    const char *keys[FAULT_DISK_COUNT + 1];
    bool is_any = false;
    memset(changes_out, 0, FAULT_DISK_COUNT * sizeof changes_out[0]);
    for (size_t row = 0; row < FAULT_DISK_COUNT; row += 1) {
        keys[row] = fault_disk_rows[row].key;
    }
    keys[FAULT_DISK_COUNT] = NULL;
    lua_settop(lua, 2);
    if (!lua_isnil(lua, 2)) {
        script_check_keys(lua, 2, "n:disk", keys);
    }
    for (size_t row = 0; row < FAULT_DISK_COUNT; row += 1) {
        if (script_get(lua, 2, fault_disk_rows[row].key)) {
            take_value(lua, (enum fault_disk_kind)row, &changes_out[row]);
            is_any = true;
        }
        lua_settop(lua, 2);
    }
    return is_any;
}

/* `stuck` counts from this call, also when it is as long as the last one. */
static void unstick(struct sim_pod *pod)
{
    struct fault_disk_spec faults = sim_store_faults(sim_pod_store(pod));
    faults.stuck_ns = 0;
    sim_store_set_faults(sim_pod_store(pod), &faults);
}

int script_node_disk(lua_State *lua)
{
    struct script_disk_change changes[FAULT_DISK_COUNT];
    script_check_change(lua, "n:disk");
    struct sim_pod *pod = script_take_node(lua, 1, "n:disk");
    struct fault_disk_spec faults = sim_store_faults(sim_pod_store(pod));
    if (!script_take_disk(lua, changes)) {
        memset(&faults, 0, sizeof faults);
    }
    for (size_t row = 0; row < FAULT_DISK_COUNT; row += 1) {
        if (changes[row].is_given) {
            fault_disk_change(&faults, (enum fault_disk_kind)row, changes[row].is_set,
                              changes[row].value);
        }
    }
    if (changes[FAULT_DISK_STUCK].is_given) {
        unstick(pod);
    }
    sim_pod_set_disk(pod, &faults);
    return 0;
}

int script_node_resize(lua_State *lua)
{
    script_check_change(lua, "n:resize");
    struct sim_pod *pod = script_take_node(lua, 1, "n:resize");
    lua_settop(lua, 2);
    sim_pod_set_capacity(pod, script_draw_size(lua, 2, "n:resize"));
    return 0;
}

/* n:scrub(): not awaited, since it ends when every file was read. */
int script_node_scrub(lua_State *lua)
{
    script_check_change(lua, "n:scrub");
    sim_pod_scrub(script_take_node(lua, 1, "n:scrub"));
    return 0;
}

/* ---- Snapshots. They have names and no handles, so that a recording can tell both calls. ---- */

static struct sim_pod *take_pod(lua_State *lua, const char *call)
{
    script_check_change(lua, call);
    struct sim_pod *pod = script_take_node(lua, 1, call);
    if (sim_pod_is_gone(pod)) {
        luaL_error(lua, "%s: this node was replaced by a pod with another name", call);
    }
    lua_settop(lua, 2);
    return pod;
}

static struct rp_view take_name(lua_State *lua, int index, const char *call)
{
    if (lua_type(lua, index) != LUA_TSTRING || lua_rawlen(lua, index) == 0) {
        luaL_error(lua, "%s: expected the name of a snapshot, such as \"monday\"", call);
    }
    return rp_view_text(script_take_text(lua, index, call));
}

static const char *label_of(lua_State *lua, const struct sim_pod *pod)
{
    script_push_view(lua, sim_pod_label(pod));
    return lua_tostring(lua, -1);
}

int script_node_snapshot_volume(lua_State *lua)
{
    static const char call[] = "n:snapshot_volume";
    struct sim_pod *pod = take_pod(lua, call);
    if (lua_isnil(lua, 2)) {
        lua_pushfstring(lua, "%s@%I", label_of(lua, pod),
                        (lua_Integer)sim_pod_snapshot_count(pod) + 1);
    }
    const struct rp_view name = take_name(lua, -1, call);
    int error = sim_pod_snapshot_volume(pod, name);
    if (error == RP_ERR_INVALID) {
        return luaL_error(lua, "%s: %s has a snapshot '%s' already", call, label_of(lua, pod),
                          (const char *)name.bytes);
    }
    return error == 0 ? 1 : luaL_error(lua, "%s: %s", call, rp_strerror(error));
}

/* Returns the pod of the option `from`, or else the node of the call. */
static struct sim_pod *take_source(lua_State *lua, const char *call)
{
    static const char *const keys[] = {"from", NULL};
    size_t count = 0;
    lua_settop(lua, 3);
    if (!lua_isnil(lua, 3)) {
        script_check_keys(lua, 3, call, keys);
    }
    if (!script_get(lua, 3, "from")) {
        return script_take_node(lua, 1, call);
    }
    struct sim_pod **pods =
        script_take_any_nodes(lua, lua_gettop(lua), "n:restore_volume: from", &count);
    if (count != 1) {
        luaL_error(lua, "%s: from: expected one node", call);
    }
    return pods[0];
}

int script_node_restore_volume(lua_State *lua)
{
    static const char call[] = "n:restore_volume";
    struct sim_pod *source = take_source(lua, call);
    struct sim_pod *pod = take_pod(lua, call);
    int error = sim_pod_restore_volume(pod, source, take_name(lua, 2, call));
    if (error == RP_ERR_UNSUPPORTED) {
        return luaL_error(lua, "%s: from: ideal consensus keeps no log on a volume", call);
    }
    if (error == RP_ERR_NOT_FOUND) {
        return luaL_error(lua, "%s: %s has no snapshot '%s': n:snapshot_volume takes one", call,
                          label_of(lua, source), lua_tostring(lua, 2));
    }
    if (error == RP_ERR_BUSY) {
        return luaL_error(lua, "%s: %s is up, and its volume in use: n:stop or n:kill it first",
                          call, label_of(lua, pod));
    }
    return error == 0 ? 0 : luaL_error(lua, "%s: %s", call, rp_strerror(error));
}

/* ---- Snapshots of the manifest ---- */

#define KIND_TEXT(name, text) text,

int script_node_corrupt_snapshot(lua_State *lua)
{
    static const char call[] = "n:corrupt_snapshot";
    static const char *const keys[] = {"kind", "incoming", NULL};
    static const char *const kinds[] = {FAULT_SNAPSHOT_TABLE(KIND_TEXT) NULL};
    struct sim_pod *pod = take_pod(lua, call);
    enum fault_snapshot_kind kind = FAULT_SNAPSHOT_FLIP;
    if (lua_isboolean(lua, 2) && !lua_toboolean(lua, 2)) {
        sim_pod_mend_snapshot(pod);
        return 0;
    }
    if (!lua_isnil(lua, 2)) {
        script_check_keys(lua, 2, call, keys);
    }
    if (script_get(lua, 2, "kind")) {
        kind =
            (enum fault_snapshot_kind)script_take_word(lua, -1, "n:corrupt_snapshot: kind", kinds);
    }
    if (script_get(lua, 2, "incoming") &&
        script_take_bool(lua, -1, "n:corrupt_snapshot: incoming")) {
        sim_pod_corrupt_next_snapshot(pod, kind);
        return 0;
    }
    lua_pushboolean(lua, sim_pod_corrupt_snapshot(pod, kind));
    return 1;
}
