/* The parameters of a scenario, and the functions with which settings.lua applies the command line to it. */
#include <math.h>
#include <stdlib.h>

#include "protocol/base/quantity.h"
#include "protocol/release_version.h"
#include "sim/base/lua/host.h"
#include "sim/base/printable.h"
#include "sim/script/declare/script_declare.h"

/* ---- Native functions of settings.lua ---------------------------------------------------------- */

/* Returns the seconds of a duration, the bytes of a size, the bytes a second of a rate, a share of one, or nil.
 * The second result is true for a duration. */
static int native_quantity(lua_State *lua)
{
    const struct rp_view text = script_view(lua, 1);
    int64_t duration_ns = 0;
    uint64_t bytes = 0;
    double number = 0;
    const bool is_duration = rp_quantity_duration(text, 0, &duration_ns) == 0;
    if (is_duration) {
        number = (double)duration_ns / (double)RP_NS_PER_S;
    } else if (rp_quantity_size(text, 1, &bytes) == 0 || rp_quantity_rate(text, &bytes) == 0) {
        number = (double)bytes;
    } else if (rp_quantity_share(text, &number) != 0) {
        return 0;
    }
    lua_pushnumber(lua, number);
    lua_pushboolean(lua, is_duration);
    return 2;
}

static int native_flag(lua_State *lua)
{
    bool is_true = false;
    const bool is_flag = rp_quantity_flag(script_view(lua, 1), &is_true) == 0;
    lua_pushboolean(lua, is_true);
    return is_flag ? 1 : 0;
}

static int native_release_problem(lua_State *lua)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES] = "";
    const bool is_release = rp_release_resolve(script_view(lua, 1), &release, note);
    const char *forms = script_push_release_names(lua, SCRIPT_OR_A_VERSION);
    lua_pushstring(lua,
                   note[0] != '\0' ? note : lua_pushfstring(lua, "the releases are %s", forms));
    return is_release ? 0 : 1;
}

/* Returns the main name of a configuration key, or nil, and whether its value is secret. */
static int native_config_key(lua_State *lua)
{
    const struct rp_config_key *key = rp_config_key_find(script_view(lua, 1));
    lua_pushstring(lua, key == NULL ? NULL : key->name);
    lua_pushboolean(lua, rp_config_is_secret(script_view(lua, 1)));
    return 2;
}

static int native_known_text(lua_State *lua)
{
    const size_t count = lua_rawlen(lua, 2);
    const char **names = script_push_block(lua, (count + 1) * sizeof *names, NULL);
    for (size_t row = 0; row < count; row += 1) {
        (void)lua_rawgeti(lua, 2, (lua_Integer)row + 1);
        names[row] = lua_tostring(lua, -1); /* The list keeps the string alive. */
        lua_pop(lua, 1);
    }
    lua_pushstring(lua, script_known_text(lua, lua_tostring(lua, 1), names));
    return 1;
}

static const luaL_Reg natives[] = {{"quantity", native_quantity},
                                   {"flag", native_flag},
                                   {"release_problem", native_release_problem},
                                   {"config_key", native_config_key},
                                   {"known_text", native_known_text},
                                   {"merged", script_native_merged},
                                   {NULL, NULL}};
static const struct script_helper settings = {"sim.script.declare.settings", natives};

/* ---- Parameters and sections ------------------------------------------------------------------- */

static void check_defaults(lua_State *lua, int defaults)
{
    script_take_table(lua, defaults, "params");
    for (lua_pushnil(lua); lua_next(lua, defaults) != 0; lua_pop(lua, 1)) {
        if (lua_type(lua, -2) != LUA_TSTRING) {
            luaL_error(lua, "params: expected string keys, got a key of type %s",
                       luaL_typename(lua, -2));
        }
        int type = lua_type(lua, -1);
        if (type != LUA_TNUMBER && type != LUA_TSTRING && type != LUA_TBOOLEAN) {
            luaL_error(lua, "params.%s: expected a number, string or boolean, got %s",
                       lua_tostring(lua, -2), lua_typename(lua, type));
        }
        if (type == LUA_TNUMBER && !isfinite(lua_tonumber(lua, -1))) {
            luaL_error(lua, "params.%s: is not a finite number", lua_tostring(lua, -2));
        }
    }
}

char *script_push_params(lua_State *lua, int defaults, const char *const *sets, size_t set_count)
{
    struct script *script = script_of(lua);
    if (!lua_isnil(lua, defaults)) {
        check_defaults(lua, defaults);
    }
    script_push_merged(lua, defaults, defaults);
    if (set_count == 0) {
        return script_table_json(lua);
    }
    const int params = lua_gettop(lua);
    lua_pushvalue(lua, params);
    lua_newtable(lua);
    for (size_t index = 0; index < set_count; index += 1) {
        lua_pushstring(lua, sets[index]);
        lua_rawseti(lua, -2, (lua_Integer)index + 1);
    }
    lua_pushboolean(lua, script->uses_operations);
    sim_lua_push_json(lua, json_object_get(script->manifests, "overrides"));
    script_call_helper(lua, &settings, "apply", 4, 2);
    lua_insert(lua, -2);
    lua_setfield(lua, LUA_REGISTRYINDEX, SCRIPT_SETTINGS_KEY);
    script->release = script_push_setting(lua, "release") ? lua_tostring(lua, -1) : NULL;
    if (script_push_setting(lua, "fault_at")) {
        script->fault_at = lua_tostring(lua, -1);
    }
    script->spec.is_judged_from_outside |= script_push_setting(lua, "is_judged_from_outside");
    lua_settop(lua, params + 1);
    char *json = script_table_json(lua);
    lua_settop(lua, params);
    return json;
}

void script_join_section(lua_State *lua, const char *section, int params)
{
    lua_pushstring(lua, section);
    if (!script_push_setting(lua, "sections")) {
        lua_pop(lua, 2);
        return;
    }
    lua_pushvalue(lua, params);
    (void)lua_getfield(lua, LUA_REGISTRYINDEX, SCRIPT_DRAWN_KEY);
    script_call_helper(lua, &settings, "join", 5, 1);
}

/* ---- JSON --------------------------------------------------------------------------------------- */

static void add_json_text(struct sim_builder *json, struct rp_view text)
{
    char *printable = sim_calloc(text.length_bytes * SIM_PRINTABLE_GROWTH + 1, 1);
    (void)sim_printable(text, printable);
    sim_builder_text(json, "\"");
    for (const char *at = printable; *at != '\0'; at += 1) {
        if ((unsigned char)*at < 0x20) {
            sim_builder_format(json, "\\u%04x", (unsigned)*at);
        } else {
            sim_builder_text(json, *at == '"' || *at == '\\' ? "\\" : "");
            sim_builder_append(json, rp_view_make(at, 1));
        }
    }
    sim_builder_text(json, "\"");
    free(printable);
}

char *script_table_json(lua_State *lua)
{
    struct sim_builder *json = &script_of(lua)->json;
    const int table = lua_gettop(lua);
    sim_builder_truncate(json, 0);
    sim_builder_text(json, "{");
    for (lua_pushnil(lua); script_next(lua, table); lua_pop(lua, 1)) {
        sim_builder_text(json, json->length_bytes > 1 ? "," : "");
        add_json_text(json, script_view(lua, -2));
        sim_builder_text(json, ":");
        if (lua_type(lua, -1) == LUA_TSTRING) {
            add_json_text(json, script_view(lua, -1));
        } else if (lua_isboolean(lua, -1)) {
            sim_builder_text(json, lua_toboolean(lua, -1) ? "true" : "false");
        } else if (lua_isinteger(lua, -1)) {
            sim_builder_format(json, "%lld", (long long)lua_tointeger(lua, -1));
        } else {
            script_literal_put_number(json, lua_tonumber(lua, -1));
        }
    }
    sim_builder_text(json, "}");
    return sim_builder_take(json);
}
