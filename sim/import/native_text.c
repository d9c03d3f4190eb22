/* Gives Lua the parsers that the program has in C, so that both read a text in the same way. */
#include <fnmatch.h>

#include "protocol/base/quantity.h"
#include "protocol/config_arc.h"
#include "protocol/release_version.h"
#include "sim/import/native.h"
#include "sim/import/value.h"

static struct rp_view check_view(lua_State *lua, int argument)
{
    size_t length_bytes = 0;
    const char *bytes = luaL_checklstring(lua, argument, &length_bytes);
    return rp_view_make(bytes, length_bytes);
}

static void push_view(lua_State *lua, struct rp_view view)
{
    (void)lua_pushlstring(lua, (const char *)view.bytes, view.length_bytes);
}

static void push_unless_empty(lua_State *lua, const char *text)
{
    (void)lua_pushstring(lua, *text == '\0' ? NULL : text);
}

/* ---- Kubernetes ------------------------------------------------------------------------------ */

static int escape(lua_State *lua)
{
    char escaped[IMPORT_ESCAPED_BYTES];
    import_escape(luaL_checkstring(lua, 1), escaped);
    (void)lua_pushstring(lua, escaped);
    return 1;
}

static int matches(lua_State *lua)
{
    lua_pushboolean(lua, fnmatch(luaL_checkstring(lua, 1), luaL_checkstring(lua, 2), 0) == 0);
    return 1;
}

static int parse_quantity(lua_State *lua)
{
    uint64_t size_bytes = 0;
    const bool is_valid = import_parse_quantity(luaL_checkstring(lua, 1), &size_bytes);
    lua_pushinteger(lua, (lua_Integer)size_bytes);
    return is_valid;
}

static int format_time(lua_State *lua)
{
    char text[IMPORT_TIME_BYTES];
    (void)lua_pushstring(lua, import_format_time(luaL_checkinteger(lua, 1), text));
    return 1;
}

static int decode_base64(lua_State *lua)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    const char *encoded = luaL_checkstring(lua, 1);
    uint32_t bits = 0, bit_count = 0;
    luaL_Buffer decoded;
    luaL_buffinit(lua, &decoded);
    for (; *encoded != '\0' && *encoded != '='; encoded += 1) {
        const char *digit = strchr(digits, *encoded);
        if (digit == NULL && *encoded != '\n') {
            return 0;
        }
        if (digit != NULL) {
            bits = (bits & 0xff) << 6 | (uint32_t)(digit - digits);
            bit_count += 6;
        }
        if (bit_count >= 8) {
            bit_count -= 8;
            luaL_addchar(&decoded, (char)(bits >> bit_count));
        }
    }
    luaL_pushresult(&decoded);
    return 1;
}

/* ---- Releases and configuration -------------------------------------------------------------- */

static int resolve_release(lua_State *lua)
{
    enum rp_release release = RP_RELEASE_CURRENT;
    char note[RP_RELEASE_NOTE_BYTES] = "";
    const bool is_resolved = rp_release_resolve(check_view(lua, 1), &release, note);
    (void)lua_pushstring(lua, is_resolved ? rp_release_name(release) : NULL);
    push_unless_empty(lua, note);
    return 2;
}

static int config_keys(lua_State *lua)
{
    const size_t key_count = rp_config_key_count();
    lua_newtable(lua);
    for (size_t index = 0;; index += 1) {
        const char *name = index < key_count ? rp_config_key_at(index)->name
                                             : rp_config_alias_at(index - key_count);
        if (name == NULL) {
            return 1;
        }
        const struct rp_view key = rp_view_text(name);
        lua_newtable(lua);
        IMPORT_SET_TEXT(lua, "name", name);
        IMPORT_SET_FLAG(lua, "is_flag", rp_config_key_find(key)->kind == RP_CONFIG_BOOL);
        IMPORT_SET_FLAG(lua, "is_of_one_node", rp_config_is_of_one_node(key));
        lua_rawseti(lua, -2, (lua_Integer)index + 1);
    }
}

static int config_variable(lua_State *lua)
{
    char variable[RP_CONFIG_VARIABLE_BYTES];
    rp_config_variable(luaL_checkstring(lua, 1), variable);
    (void)lua_pushstring(lua, variable);
    return 1;
}

static int is_config_value(lua_State *lua)
{
    const struct rp_view key = check_view(lua, 1), text = check_view(lua, 2);
    struct rp_config config;
    char note[160];
    sim_must_succeed(rp_config_init(&config, sim_libc_alloc()));
    lua_pushboolean(lua, rp_config_set_text(&config, key, text, note) == 0);
    rp_config_clear(&config);
    return 1;
}

static int parse_flag(lua_State *lua)
{
    bool is_on = false;
    const bool is_valid = rp_quantity_flag(check_view(lua, 1), &is_on) == 0;
    lua_pushboolean(lua, is_on);
    return is_valid;
}

static int read_toml(lua_State *lua)
{
    struct import_native *native = import_native_of(lua);
    import_native_release(native);
    sim_must_succeed(rp_toml_init(&native->toml, sim_libc_alloc(), check_view(lua, 1)));
    native->has_toml = true;
    struct rp_toml_entry entry;
    bool has_entry = false;
    char note[160];
    while (rp_toml_next(&native->toml, &entry, &has_entry, note) == 0) {
        if (!has_entry) {
            return 0;
        }
        lua_pushvalue(lua, 2);
        push_view(lua, entry.key);
        push_view(lua, entry.value);
        lua_pushinteger(lua, entry.kind);
        lua_call(lua, 3, 0);
    }
    (void)lua_pushstring(lua, note);
    lua_pushinteger(lua, native->toml.line);
    return 2;
}

static int read_as_arc(lua_State *lua)
{
    const struct rp_toml_entry entry = {.key = check_view(lua, 1),
                                        .value = check_view(lua, 2),
                                        .kind = (enum rp_toml_kind)lua_tointeger(lua, 3)};
    struct rp_arc_setting setting;
    if (lua_isinteger(lua, 3)
            ? !rp_arc_read_entry(&entry, &setting)
            : !rp_arc_read_variable(lua_tostring(lua, 1), entry.value, &setting)) {
        return 0;
    }
    lua_newtable(lua);
    IMPORT_SET_TEXT(lua, "key", setting.key);
    IMPORT_SET(lua, push_view, "text", setting.value);
    IMPORT_SET(lua, push_unless_empty, "warning", setting.warning);
    return 1;
}

const luaL_Reg import_text_functions[] = {
    {"escape", escape},
    {"matches", matches},
    {"parse_quantity", parse_quantity},
    {"format_time", format_time},
    {"decode_base64", decode_base64},
    {"resolve_release", resolve_release},
    {"config_keys", config_keys},
    {"config_variable", config_variable},
    {"is_config_value", is_config_value},
    {"parse_flag", parse_flag},
    {"read_toml", read_toml},
    {"read_as_arc", read_as_arc},
    {NULL, NULL},
};
