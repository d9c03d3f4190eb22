/* Parameters of a scenario: defaults, `--set key=value` over them with the same type, and as JSON. */
#include <math.h>
#include <stdlib.h>

#include "protocol/base/quantity.h"
#include "protocol/release_version.h"
#include "sim/base/printable.h"
#include "sim/script/declare/script_declare.h"

static void copy_params(lua_State *lua, int defaults)
{
    lua_newtable(lua);
    lua_pushnil(lua);
    while (lua_next(lua, defaults) != 0) {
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
        lua_pushvalue(lua, -2);
        lua_insert(lua, -2);
        lua_rawset(lua, -4);
    }
}

/* "1m" alone: what it means depends on what the number counts, which nobody knows here. */
static bool is_lone_m(const char *text)
{
    size_t number_length = strspn(text, "0123456789. ");
    return number_length > 0 && text[number_length] == 'm' &&
           text[number_length + 1 + strspn(text + number_length + 1, " ")] == '\0';
}

/* A number as plain scenarios have it: seconds of a duration, bytes of a size, a rate in bytes a second,
 * a share of one. No text is two of them, but for the lone m. */
static bool read_number(const char *text, double *number_out)
{
    struct rp_view view = rp_view_text(text);
    int64_t duration_ns = 0;
    uint64_t bytes = 0;
    if (is_lone_m(text)) {
        return false;
    }
    if (rp_quantity_duration(view, 0, &duration_ns) == 0) {
        *number_out = (double)duration_ns / (double)RP_NS_PER_S;
        return true;
    }
    if (rp_quantity_size(view, 1, &bytes) == 0 || rp_quantity_rate(view, &bytes) == 0) {
        *number_out = (double)bytes;
        return true;
    }
    return rp_quantity_share(view, number_out) == 0;
}

static void push_number(lua_State *lua, const char *set, const char *text)
{
    double number = 0;
    if (lua_stringtonumber(lua, text) == strlen(text) + 1) {
        if (!isfinite(lua_tonumber(lua, -1))) {
            luaL_error(lua, "--set %s: not a finite number", set);
        }
        return;
    }
    if (!read_number(text, &number)) {
        luaL_error(
            lua,
            "--set %s: the parameter is a number: \"12\", \"64Ki\" (bytes), \"90s\" or \"1m30s\" "
            "(seconds), \"25%%\"%s",
            set,
            is_lone_m(text) ? "; 'm' alone may be minutes (write min), thousandths or millions"
                            : "");
    }
    if (number >= -9007199254740992.0 && number <= 9007199254740992.0 &&
        (double)(lua_Integer)number == number) {
        lua_pushinteger(lua, (lua_Integer)number);
    } else {
        lua_pushnumber(lua, number);
    }
}

/* Pushes the text as a value of that type. */
static void push_value(lua_State *lua, const char *set, const char *text, int type)
{
    if (type == LUA_TSTRING) {
        lua_pushstring(lua, text);
    } else if (type == LUA_TBOOLEAN) {
        bool is_true = false;
        if (rp_quantity_flag(rp_view_text(text), &is_true) != 0) {
            luaL_error(lua, "--set %s: the parameter is a boolean: true or false", set);
        }
        lua_pushboolean(lua, is_true);
    } else {
        push_number(lua, set, text);
    }
}

/* Raises the error for a name that the table at `params` lacks; `release` is always there. */
static void refuse_name(lua_State *lua, int params, const char *set, const char *key)
{
    size_t count = 1, max = 2;
    for (lua_pushnil(lua); lua_next(lua, params) != 0; lua_pop(lua, 1)) {
        max += 1;
    }
    const char **names = lua_newuserdatauv(lua, max * sizeof *names, 0);
    names[0] = "release";
    for (lua_pushnil(lua); script_next(lua, params); lua_pop(lua, 1)) {
        names[count++] = lua_tostring(lua, -2); /* the table keeps it */
    }
    names[count] = NULL;
    luaL_error(lua, "--set %s: the scenario has no parameter '%s'%s", set, key,
               script_known_text(lua, key, names));
}

static void apply_set(lua_State *lua, int params, const char *set)
{
    const char *equals = strchr(set, '=');
    if (equals == NULL || equals == set) {
        luaL_error(lua, "--set %s: expected key=value", set);
        return;
    }
    lua_pushlstring(lua, set, (size_t)(equals - set));
    const char *key = lua_tostring(lua, -1);
    int type = script_get(lua, params, key) ? lua_type(lua, -1) : LUA_TNIL;
    if (type == LUA_TNIL && strcmp(key, "release") == 0) {
        enum rp_release release;
        char note[RP_RELEASE_NOTE_BYTES];
        if (!rp_release_resolve(rp_view_text(equals + 1), &release, note)) {
            luaL_error(lua, "--set %s: %s", set,
                       note[0] != '\0' ? note : "the releases are " RP_RELEASE_FORMS);
        }
        script_of(lua)->release = equals + 1;
    } else if (type == LUA_TNIL && strcmp(key, "fault_at") == 0) {
        script_of(lua)->fault_at = equals + 1;
    } else if (type == LUA_TNIL && strcmp(set, "judge=outside") == 0) {
        script_of(lua)->spec.is_judged_from_outside = true;
    } else if (type != LUA_TNIL) {
        push_value(lua, set, equals + 1, type);
        lua_setfield(lua, params, key);
    } else if (!script_keep_section_key(lua, key, equals + 1)) {
        refuse_name(lua, params, set, key);
    }
    lua_pop(lua, 2);
}

void script_push_params(lua_State *lua, int defaults, const char *const *sets, size_t set_count)
{
    if (lua_isnil(lua, defaults)) {
        lua_newtable(lua);
    } else if (lua_istable(lua, defaults)) {
        copy_params(lua, defaults);
    } else {
        luaL_error(lua, "params: expected a table, got %s", luaL_typename(lua, defaults));
    }
    int params = lua_gettop(lua);
    for (size_t index = 0; index < set_count; index += 1) {
        bool is_limit = strncmp(sets[index], SCRIPT_SET_LIMIT, strlen(SCRIPT_SET_LIMIT)) == 0;
        if (!is_limit && !script_keep_command_config(lua, sets[index])) {
            apply_set(lua, params, sets[index]);
        }
    }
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

/* Adds the keys of the command line to a copy, under names that no parameter has. */
char *script_params_json(lua_State *lua, int params)
{
    bool has_config = script_push_command_config(lua);
    int config = lua_gettop(lua);
    copy_params(lua, params);
    script_add_section_keys(lua);
    for (lua_pushnil(lua); has_config && lua_next(lua, config) != 0; lua_pop(lua, 1)) {
        const char *text = lua_tostring(lua, -1);
        lua_pushfstring(lua, "config.%s", lua_tostring(lua, -2));
        if (lua_stringtonumber(lua, text) == 0) {
            lua_pushstring(lua, text);
        }
        lua_rawset(lua, config + 1);
    }
    lua_settop(lua, config + 1);
    char *json = script_table_json(lua);
    lua_pop(lua, 2);
    return json;
}
