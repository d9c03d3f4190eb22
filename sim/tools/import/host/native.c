#include "sim/tools/import/host/native.h"

#include <fnmatch.h>
#include <stdlib.h>

#include "protocol/base/quantity.h"
#include "protocol/config_arc.h"
#include "protocol/release_description.h"
#include "protocol/release_version.h"
#include "sim/base/lua/host.h"
#include "sim/tools/import/value.h"

#define NOTE_BYTES 160

static struct rp_view check_view(lua_State *lua, int index)
{
    size_t length_bytes = 0;
    const char *text = luaL_checklstring(lua, index, &length_bytes);
    return rp_view_make(text, length_bytes);
}

static void push_view(lua_State *lua, struct rp_view view)
{
    lua_pushlstring(lua, (const char *)view.bytes, view.length_bytes);
}

/* ---- Values ---------------------------------------------------------------------------------- */

static int printable(lua_State *lua)
{
    char shown[IMPORT_SHOWN_BYTES];
    lua_pushstring(lua, import_printable(luaL_checkstring(lua, 1), shown));
    return 1;
}

static int matches(lua_State *lua)
{
    lua_pushboolean(lua, fnmatch(luaL_checkstring(lua, 1), luaL_checkstring(lua, 2), 0) == 0);
    return 1;
}

static int hash(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)(rp_table_hash(check_view(lua, 1)) >> 1));
    return 1;
}

static int parse_time(lua_State *lua)
{
    int64_t unix_s = 0;
    const bool is_time = import_parse_time(luaL_checkstring(lua, 1), &unix_s);
    lua_pushinteger(lua, unix_s);
    return is_time;
}

static int format_time(lua_State *lua)
{
    char text[IMPORT_TIMESTAMP_BYTES];
    lua_pushstring(lua, import_format_timestamp(luaL_checkinteger(lua, 1), text));
    return 1;
}

static int encode(lua_State *lua)
{
    json_t *value = sim_lua_to_json(lua);
    char *text = json_dumps(value, JSON_COMPACT);
    json_decref(value);
    lua_pushstring(lua, text == NULL ? "{}" : text);
    free(text);
    return 1;
}

static int decode(lua_State *lua)
{
    json_t *value = json_loads(luaL_checkstring(lua, 1), JSON_ALLOW_NUL, NULL);
    sim_lua_push_json(lua, value);
    json_decref(value);
    return 1;
}

/* ---- Releases and configuration -------------------------------------------------------------- */

static int resolve_release(lua_State *lua)
{
    enum rp_release release;
    char note[RP_RELEASE_NOTE_BYTES] = "";
    const bool is_known = rp_release_resolve(check_view(lua, 1), &release, note);
    lua_pushstring(lua, is_known ? rp_release_name(release) : NULL);
    lua_pushstring(lua, note[0] == '\0' ? NULL : note);
    lua_pushboolean(lua, rp_release_parse(check_view(lua, 1), &release));
    lua_pushinteger(lua, rp_version_parse(check_view(lua, 1)));
    return 4;
}

static int parse_flag(lua_State *lua)
{
    bool is_on = false;
    const int error = rp_quantity_flag(check_view(lua, 1), &is_on);
    lua_pushboolean(lua, is_on);
    return error == 0;
}

static int parse_duration(lua_State *lua)
{
    const struct rp_config_key *key = rp_config_key_find(check_view(lua, 1));
    const bool is_in_ms = key != NULL && strcmp(key->unit, "ms") == 0;
    const rp_time_ns unit_ns = is_in_ms ? RP_NS_PER_MS : RP_NS_PER_S;
    int64_t duration_ns = 0;
    const int error = rp_quantity_duration(check_view(lua, 2), unit_ns, &duration_ns);
    lua_pushinteger(lua, duration_ns > 0 ? (duration_ns - 1) / (int64_t)unit_ns + 1 : 0);
    return error == 0;
}

static int config_key_at(lua_State *lua)
{
    const size_t index = (size_t)luaL_checkinteger(lua, 1), count = rp_config_key_count();
    const char *name =
        index < count ? rp_config_key_at(index)->name : rp_config_alias_at(index - count);
    if (name == NULL) {
        return 0;
    }
    lua_pushstring(lua, name);
    lua_pushboolean(lua, rp_config_key_find(rp_view_text(name))->kind == RP_CONFIG_BOOL);
    lua_pushboolean(lua, rp_config_is_of_one_node(rp_view_text(name)));
    return 3;
}

static int image_settings(lua_State *lua)
{
    lua_newtable(lua);
    for (size_t index = 0; index < rp_config_key_count(); index += 1) {
        const struct rp_config_key *key = rp_config_key_at(index);
        const char *value = rp_arc_image_value(key->name);
        if (value != NULL) {
            lua_pushstring(lua, lua_toboolean(lua, 1) ? value : key->default_text);
            lua_setfield(lua, -2, key->name);
        }
    }
    return 1;
}

static int config_variable(lua_State *lua)
{
    char variable[RP_CONFIG_VARIABLE_BYTES];
    rp_config_variable(luaL_checkstring(lua, 1), variable);
    lua_pushstring(lua, variable);
    return 1;
}

static int is_config_value(lua_State *lua)
{
    const struct rp_view key = check_view(lua, 1), text = check_view(lua, 2);
    struct rp_config config;
    char note[NOTE_BYTES];
    sim_must_succeed(rp_config_init(&config, sim_libc_alloc()));
    lua_pushboolean(lua, rp_config_set_text(&config, key, text, note) == 0);
    rp_config_clear(&config);
    return 1;
}

/* The parser allocates from the job, because the callback may raise an error. */
static int read_toml(lua_State *lua)
{
    struct import_job *job = lua_touserdata(lua, lua_upvalueindex(1));
    struct rp_toml_parser toml;
    struct rp_toml_entry entry;
    char note[NOTE_BYTES];
    bool has_entry = true;
    int error = 0;
    sim_must_succeed(rp_toml_init(&toml, &job->scope.alloc, check_view(lua, 1)));
    while ((error = rp_toml_next_entry(&toml, &entry, &has_entry, note)) == 0 && has_entry) {
        lua_pushvalue(lua, 2);
        push_view(lua, entry.key);
        push_view(lua, entry.value);
        lua_pushinteger(lua, entry.kind);
        lua_call(lua, 3, 0);
    }
    lua_pushinteger(lua, toml.line);
    lua_pushstring(lua, error == 0 ? NULL : note);
    rp_toml_clear(&toml);
    return 2;
}

static int read_like_arc(lua_State *lua)
{
    const struct rp_toml_entry entry = {.key = check_view(lua, 1),
                                        .kind = (enum rp_toml_kind)lua_tointeger(lua, 3),
                                        .value = check_view(lua, 2)};
    struct rp_arc_setting read;
    if (lua_isinteger(lua, 3)
            ? !rp_arc_read_toml_entry(&entry, &read)
            : !rp_arc_read_env_variable(lua_tostring(lua, 1), entry.value, &read)) {
        return 0;
    }
    lua_pushstring(lua, read.warning);
    lua_pushstring(lua, read.key);
    push_view(lua, read.key == NULL ? entry.value : read.value);
    return 3;
}

const luaL_Reg import_native_functions[] = {
    {"printable", printable},
    {"matches", matches},
    {"hash", hash},
    {"parse_time", parse_time},
    {"format_time", format_time},
    {"encode", encode},
    {"decode", decode},
    {"resolve_release", resolve_release},
    {"parse_flag", parse_flag},
    {"config_key_at", config_key_at},
    {"config_variable", config_variable},
    {"image_settings", image_settings},
    {"is_config_value", is_config_value},
    {"parse_duration", parse_duration},
    {"read_toml", read_toml},
    {"read_like_arc", read_like_arc},
    {NULL, NULL},
};
