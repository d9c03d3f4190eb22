/* Configuration keys: of a `config` table, and of --config on the command line. */
#include <stdlib.h>

#include "protocol/base/error.h"
#include "sim/script/declare/script_declare.h"
#include "sim/script/values/script_fields.h"
#include "sim/script/scheduler/script_story.h"

/* Keys of the command line and their texts. */
#define COMMAND_KEY "script.config"

/* ---- One key ----------------------------------------------------------------------------------- */

/* `cluster.` in front of a key is what its own page has; here it may be left out. */
static struct rp_view plain_key(struct rp_view key)
{
    static const char prefix[] = "cluster.";
    size_t length = sizeof prefix - 1;
    bool has_prefix = key.length_bytes > length && memcmp(key.bytes, prefix, length) == 0;
    return has_prefix ? rp_view_make(key.bytes + length, key.length_bytes - length) : key;
}

static void refuse_unknown(lua_State *lua, const char *before, const char *key)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, key);
    for (size_t index = 0; index < rp_config_key_count(); index += 1) {
        rp_nearest_try(&nearest, rp_config_key_at(index)->name);
    }
    const char *meant = script_nearest_text(lua, &nearest);
    luaL_error(lua, "%s%s: unknown key%s", before, key,
               meant[0] == '\0' ? "; see: replisim list config" : meant);
}

/* What a pod's place in its cluster decides would be written over. */
static void refuse_placed(lua_State *lua, const char *before, struct rp_view key)
{
    static const char *const placed[] = {"node_id", "seeds", "advertise_addr",
                                         "raft_advertise_addr", "raft_bootstrap"};
    static const char *const real[] = {"control_addr", "storage.local_path", "shared_secret_file",
                                       "second_shared_secret_file"};
    for (size_t row = 0; row < sizeof real / sizeof real[0]; row += 1) {
        if (rp_view_equal(key, rp_view_text(real[row]))) {
            luaL_error(lua, "%s%s: cannot be set: only a real process has it", before, real[row]);
        }
    }
    for (size_t row = 0; row < sizeof placed / sizeof placed[0]; row += 1) {
        if (rp_view_equal(key, rp_view_text(placed[row]))) {
            luaL_error(lua, "%s%s: cannot be set: it follows from the node's place in the cluster",
                       before, placed[row]);
        }
    }
}

/* The key is at `key` of the stack, its value above it. `before` stands in front of the key in errors. */
static void set_key(lua_State *lua, int key, const char *before, struct rp_config *config)
{
    struct rp_config_value value;
    char note[160] = "";
    memset(&value, 0, sizeof value);
    struct rp_view name = plain_key(script_take_path(lua, key, before));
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
        value.text = script_take_path(lua, key + 1, before);
        break;
    default:
        luaL_error(lua, "%s%s: expected a value, got %s", before, lua_tostring(lua, key),
                   luaL_typename(lua, key + 1));
    }
    refuse_placed(lua, before, name);
    int error = rp_config_set(config, name, &value, note);
    if (error == RP_ERR_NOT_FOUND) {
        refuse_unknown(lua, before, lua_tostring(lua, key));
    } else if (error != 0) {
        luaL_error(lua, "%s%s", before, note); /* which begins with the key */
    }
}

/* ---- Tables ------------------------------------------------------------------------------------ */

static void take_table(lua_State *lua, int table, const char *before, struct rp_config *config)
{
    lua_getglobal(lua, "next"); /* that of the sandbox, which has an order */
    int next = lua_gettop(lua);
    lua_pushnil(lua);
    for (;;) {
        lua_pushvalue(lua, next);
        lua_pushvalue(lua, table);
        lua_pushvalue(lua, next + 1);
        lua_call(lua, 2, 2);
        lua_remove(lua, next + 1); /* the key before */
        if (lua_isnil(lua, next + 1)) {
            break;
        }
        set_key(lua, next + 1, before, config);
        lua_settop(lua, next + 1);
    }
    lua_settop(lua, next - 1);
}

void script_take_config(lua_State *lua, int index, const char *what, struct rp_config *config)
{
    index = lua_absindex(lua, index);
    if (!lua_istable(lua, index)) {
        luaL_error(lua, "%s: expected a table, got %s", what, luaL_typename(lua, index));
    }
    take_table(lua, index, lua_pushfstring(lua, "%s.", what), config);
    lua_pop(lua, 1);
}

const struct rp_config *script_take_scratch_config(lua_State *lua, int options, const char *what)
{
    struct script *script = script_of(lua);
    if (!script_get(lua, options, "config")) {
        lua_pop(lua, 1);
        return NULL;
    }
    if (script->has_scratch) {
        rp_config_clear(&script->scratch_config);
        script->has_scratch = false;
    }
    if (rp_config_copy(&sim_world_spec(script_world(lua))->cluster.config,
                       &script->scratch_config) != 0) {
        luaL_error(lua, "out of memory");
    }
    script->has_scratch = true;
    script_take_config(lua, -1, what, &script->scratch_config);
    lua_pop(lua, 1);
    return &script->scratch_config;
}

/* ---- The command line -------------------------------------------------------------------------- */

/* Of two names of one key the later counts, so the earlier goes. The table is on the top of the stack. */
static void forget_other_names(lua_State *lua, struct rp_view name)
{
    const struct rp_config_key *key = rp_config_key_find(name);
    for (size_t row = 0; key != NULL && rp_config_alias_at(row) != NULL; row += 1) {
        const char *alias = rp_config_alias_at(row);
        if (rp_config_key_find(rp_view_text(alias)) == key) {
            lua_pushnil(lua);
            lua_setfield(lua, -2, alias);
            lua_pushnil(lua);
            lua_setfield(lua, -2, key->name);
        }
    }
}

bool script_keep_command_config(lua_State *lua, const char *set)
{
    static const char before[] = SCRIPT_SET_CONFIG;
    size_t length = sizeof before - 1;
    if (strncmp(set, before, length) != 0) {
        return false;
    }
    const char *key = set + length, *equals = strchr(key, '=');
    if (equals == NULL || equals == key) {
        return luaL_error(lua, "%s: expected key=value", set) != 0;
    }
    struct rp_view name = plain_key(rp_view_make(key, (size_t)(equals - key)));
    if (rp_config_is_secret(name)) {
        /* It would stand in results, databases and logs. */
        return luaL_error(lua, "--config %s: a secret is set in the scenario only",
                          rp_config_key_find(name)->name) != 0;
    }
    if (lua_getfield(lua, LUA_REGISTRYINDEX, COMMAND_KEY) == LUA_TNIL) {
        lua_newtable(lua);
        lua_copy(lua, -1, -2);
        lua_setfield(lua, LUA_REGISTRYINDEX, COMMAND_KEY);
    }
    forget_other_names(lua, name);
    (void)lua_pushlstring(lua, (const char *)name.bytes, name.length_bytes);
    (void)lua_pushstring(lua, equals + 1);
    lua_rawset(lua, -3);
    lua_pop(lua, 1);
    return true;
}

bool script_push_command_config(lua_State *lua)
{
    return lua_getfield(lua, LUA_REGISTRYINDEX, COMMAND_KEY) == LUA_TTABLE;
}

void script_take_command_config(lua_State *lua, struct rp_config *config)
{
    if (script_push_command_config(lua)) {
        take_table(lua, lua_gettop(lua), SCRIPT_SET_CONFIG, config);
    }
    lua_pop(lua, 1);
}

/* ---- For the result ---------------------------------------------------------------------------- */

/* Into the table on top. Numbers of the command line are texts, and become numbers. */
static void add_keys(lua_State *lua, int table)
{
    int target = lua_gettop(lua);
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_settop(lua, target + 1)) {
        struct rp_view key = plain_key(rp_view_text(lua_tostring(lua, -2)));
        if (rp_config_is_secret(key)) {
            continue; /* a secret stands in no result */
        }
        (void)lua_pushlstring(lua, (const char *)key.bytes, key.length_bytes);
        if (lua_type(lua, -2) != LUA_TSTRING ||
            lua_stringtonumber(lua, lua_tostring(lua, -2)) == 0) {
            lua_pushvalue(lua, -2);
        }
        lua_rawset(lua, target);
    }
}

void script_note_config(lua_State *lua, int table)
{
    struct script *script = script_of(lua);
    int base = lua_gettop(lua);
    bool has_command = script_push_command_config(lua);
    lua_newtable(lua);
    if (table != 0) {
        add_keys(lua, table);
    }
    if (has_command) {
        add_keys(lua, base + 1);
    }
    free(script->config_json);
    script->config_json = NULL;
    script->config_json = script_copy_text(lua, script_push_json(lua, base + 2));
    lua_settop(lua, base);
}
