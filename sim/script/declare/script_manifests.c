/* Runs a scenario on the cluster of Kubernetes manifests (--manifests), together with manifests.lua. */
#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/result/failure.h"
#include "sim/script/declare/script_declare.h"
#include "sim/cluster/world_state.h"

static int native_supply(lua_State *lua)
{
    sim_lua_push_json(lua, script_of(lua)->manifests);
    return 1;
}

/* Fails the run at a place of its own, so that a mistake is not taken for a check of the scenario. */
static int native_fail_with_mistake(lua_State *lua)
{
    sim_world_fail_check(script_of(lua)->world, "manifests/mistake",
                         sim_failure_of_check(luaL_checkstring(lua, 1), NULL, 0));
    return 0;
}

static int native_warn(lua_State *lua)
{
    sim_world_warn(script_of(lua)->world, luaL_checkstring(lua, 1));
    return 0;
}

static const luaL_Reg natives[] = {{"supply", native_supply},
                                   {"warn", native_warn},
                                   {"merged", script_native_merged},
                                   {"fail_with_mistake", native_fail_with_mistake},
                                   {NULL, NULL}};
static const struct script_helper manifests = {"sim.script.declare.manifests", natives};

void script_manifests_join(lua_State *lua, const char *section)
{
    if (script_of(lua)->manifests != NULL) {
        lua_pushstring(lua, section);
        script_call_helper(lua, &manifests, "join", 2, 1);
    }
}

int script_manifests_set_up(lua_State *lua)
{
    struct script *script = script_of(lua);
    script->is_setting_up = true;
    lua_newtable(lua);
    script_push_cluster(lua, NULL);
    script_call_helper(lua, &manifests, "set_up", 1, 0);
    script->is_setting_up = false;
    return 0;
}

void script_manifests_change(lua_State *lua, const char *controller)
{
    if (!script_has_manifests(lua) || !lua_istable(lua, 2)) {
        return;
    }
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES];
    const bool has_release = script_get(lua, 2, "release") && lua_type(lua, -1) == LUA_TSTRING &&
                             rp_release_resolve(script_view(lua, -1), &release, note);
    lua_pushstring(lua, controller);
    lua_pushvalue(lua, 2);
    lua_pushstring(lua, has_release ? rp_release_name(release) : NULL);
    script_call_helper(lua, &manifests, "change", 3, 1);
    lua_replace(lua, 2);
}

/* Returns the room that a node needs for all files and one more. A full writer refuses further data, so that only its
 * own volume shows the need. */
static uint64_t needed_bytes(struct sim_world *world)
{
    struct sim_truth *truth = sim_world_truth(world);
    uint64_t data_bytes = 0;
    size_t place = 0;
    for (const struct sim_truth_file *file; (file = sim_truth_registered(truth, &place)) != NULL;) {
        data_bytes += file->version != NULL ? file->version->length_bytes : 0;
    }
    for (size_t index = 0; index < sim_world_pod_count(world); index += 1) {
        const struct sim_pod *pod = sim_world_pod_at(world, index);
        const uint64_t used_bytes = pod->is_gone ? 0 : sim_store_used_bytes(pod->store);
        data_bytes = used_bytes > data_bytes ? used_bytes : data_bytes;
    }
    return data_bytes + sim_truth_size_max(truth);
}

/* With full volumes, both sides of a gate would lose most writes, and so be equal. */
void script_manifests_check_room(struct script *script)
{
    json_t *volume = json_object_get(json_object_get(script->manifests, "simulated"), "volume");
    if (volume == NULL) {
        return;
    }
    const struct sim_cluster_spec *cluster = &script->spec.cluster;
    const uint64_t data_bytes =
        script->world != NULL
            ? needed_bytes(script->world)
            : cluster->file_count * ((cluster->file_bytes.low + cluster->file_bytes.high) / 2);
    if (data_bytes >= sim_json_get_count(volume, "bytes")) {
        char *size = sim_lua_text("sim.base.lua.format", "bytes", sim_json_count(data_bytes));
        script->room_error = sim_format(
            "%s %s, but the volumes of %s hold only %s; use less data, or enlarge them",
            script->world != NULL ? "with its load, the scenario needs at least"
                                  : "cluster.files: the data takes",
            size, sim_json_get_text(volume, "workload"), sim_json_get_text(volume, "text"));
        free(size);
    }
}
