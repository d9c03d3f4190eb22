/* Reads configuration keys from `config` tables and from --config on the command line. */
#include "sim/kubernetes/kubernetes.h"
#include "sim/script/values/handles.h"

/* ---- One key ----------------------------------------------------------------------------------- */

struct rp_view script_plain_config_key(struct rp_view key)
{
    static const char prefix[] = "cluster.";
    size_t length = sizeof prefix - 1;
    bool has_prefix = key.length_bytes > length && memcmp(key.bytes, prefix, length) == 0;
    return has_prefix ? rp_view_make(key.bytes + length, key.length_bytes - length) : key;
}

static void raise_unknown_config_key(lua_State *lua, const char *prefix, const char *key)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, key);
    for (size_t index = 0; index < rp_config_key_count(); index += 1) {
        rp_nearest_try(&nearest, rp_config_key_at(index)->name);
    }
    const char *meant = script_nearest_text(lua, &nearest);
    luaL_error(lua, "%s%s: unknown key%s", prefix, key,
               meant[0] == '\0' ? "; see: replisim list config" : meant);
}

const char *script_config_key_refusal(const char *name)
{
    static const char *const derived[] = {
        "node_id", "seeds", "advertise_addr", "raft_advertise_addr", "raft_bootstrap", NULL};
    static const char *const real[] = {"control_addr", "storage.local_path", "shared_secret_file",
                                       "second_shared_secret_file", NULL};
    if (real[script_find_word(real, name)] != NULL) {
        return "only a real process has it";
    }
    return derived[script_find_word(derived, name)] != NULL
               ? "it follows from the node's place in the cluster"
               : NULL;
}

/* Sets the configuration key at stack index `key` to the value at `key` + 1. Errors put `prefix` before the key. */
static void set_config_key(lua_State *lua, int key, const char *prefix, struct rp_config *config)
{
    struct rp_config_value value = {0};
    char note[160] = "";
    struct rp_view name = script_plain_config_key(script_take_path(lua, key, prefix));
    switch (lua_type(lua, key + 1)) {
    case LUA_TBOOLEAN:
        value.kind = RP_CONFIG_BOOL;
        value.boolean = lua_toboolean(lua, key + 1) != 0;
        break;
    case LUA_TNUMBER:
        value.kind = lua_isinteger(lua, key + 1) ? RP_CONFIG_INTEGER : RP_CONFIG_NUMBER;
        value.integer = lua_isinteger(lua, key + 1) ? lua_tointeger(lua, key + 1) : 0;
        value.number = lua_tonumber(lua, key + 1);
        break;
    case LUA_TSTRING:
        value.kind = RP_CONFIG_TEXT;
        value.text = script_take_path(lua, key + 1, prefix);
        break;
    default:
        luaL_error(lua, "%s%s: expected a value, got %s", prefix, lua_tostring(lua, key),
                   luaL_typename(lua, key + 1));
    }
    const char *text = (const char *)name.bytes; /* Lua's strings end with a zero byte. */
    const char *refusal = script_config_key_refusal(text);
    if (refusal != NULL && strlen(text) == name.length_bytes) {
        luaL_error(lua, "%s%s: cannot be set: %s", prefix, text, refusal);
    }
    int error = rp_config_set(config, name, &value, note);
    if (error == RP_ERR_NOT_FOUND) {
        raise_unknown_config_key(lua, prefix, lua_tostring(lua, key));
    } else if (error != 0) {
        luaL_error(lua, "%s%s", prefix, note); /* The message begins with the key. */
    }
}

/* ---- Tables ------------------------------------------------------------------------------------ */

static void apply_config_table(lua_State *lua, int table, const char *prefix,
                               struct rp_config *config)
{
    for (lua_pushnil(lua); script_next(lua, table); lua_pop(lua, 1)) {
        set_config_key(lua, lua_gettop(lua) - 1, prefix, config);
    }
}

void script_take_config(lua_State *lua, int index, const char *what, struct rp_config *config)
{
    index = lua_absindex(lua, index);
    script_take_table(lua, index, what);
    apply_config_table(lua, index, lua_pushfstring(lua, "%s.", what), config);
    lua_pop(lua, 1);
}

const struct rp_config *script_take_scratch_config(lua_State *lua, const char *what)
{
    struct script *script = script_of(lua);
    rp_config_clear(&script->scratch_config);
    const struct rp_config *base = &sim_world_spec(script_world(lua))->cluster.config;
    const struct script_handle *set = script_to_handle(lua, 1, SCRIPT_OBJECT_CONTROLLER);
    if (set == NULL) {
        script_refuse_with_manifests(lua, what, "settings; change them with set:rollout");
    } else if (script_has_manifests(lua)) { /* The workload keeps its other settings. */
        const struct rp_config *own = sim_controller_spec(set->subject)->template.config;
        base = own != NULL ? own : base;
    }
    sim_must_succeed(rp_config_copy(base, &script->scratch_config));
    script_take_config(lua, -1, what, &script->scratch_config);
    return &script->scratch_config;
}

/* ---- The command line -------------------------------------------------------------------------- */

bool script_push_setting(lua_State *lua, const char *member)
{
    (void)lua_getfield(lua, LUA_REGISTRYINDEX, SCRIPT_SETTINGS_KEY);
    const bool is_set = script_get(lua, -1, member);
    lua_remove(lua, -2);
    return is_set;
}

void script_take_command_config(lua_State *lua, struct rp_config *config)
{
    if (script_push_setting(lua, "config")) {
        apply_config_table(lua, lua_gettop(lua), SCRIPT_SET_CONFIG, config);
    }
    lua_pop(lua, 1);
}
