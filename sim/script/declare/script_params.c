/* Parameters of a scenario: defaults, `--set key=value` over them with the same type, and as JSON. */
#include <stdlib.h>

#include "protocol/base/panic.h"
#include "protocol/base/quantity.h"
#include "protocol/release_version.h"
#include "sim/base/printable.h"
#include "sim/script/declare/script_declare.h"
#include "sim/script/values/script_fields.h"
#include "sim/script/scheduler/script_story.h"

static void copy_params(lua_State *lua, int defaults)
{
    lua_newtable(lua);
    lua_pushnil(lua);
    while (lua_next(lua, defaults) != 0) {
        if (lua_type(lua, -2) != LUA_TSTRING) {
            luaL_error(lua, "params: a key of type %s", luaL_typename(lua, -2));
        }
        int type = lua_type(lua, -1);
        if (type != LUA_TNUMBER && type != LUA_TSTRING && type != LUA_TBOOLEAN) {
            luaL_error(lua, "params.%s: expected a number, string or boolean, got %s",
                       lua_tostring(lua, -2), lua_typename(lua, type));
        }
        if (type == LUA_TNUMBER && !(lua_tonumber(lua, -1) - lua_tonumber(lua, -1) == 0)) {
            luaL_error(lua, "params.%s: is no finite number", lua_tostring(lua, -2));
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
        if (!(lua_tonumber(lua, -1) - lua_tonumber(lua, -1) == 0)) {
            luaL_error(lua, "--set %s: no finite number", set);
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
    lua_getglobal(lua, "next"); /* that of the sandbox, which has an order */
    int next = lua_gettop(lua);
    lua_pushnil(lua);
    for (;;) {
        lua_pushvalue(lua, next);
        lua_pushvalue(lua, params);
        lua_pushvalue(lua, next + 1);
        lua_call(lua, 2, 1);
        lua_replace(lua, next + 1);
        if (lua_isnil(lua, next + 1)) {
            break;
        }
        names[count++] = lua_tostring(lua, next + 1); /* the table keeps it */
    }
    names[count] = NULL;
    luaL_error(lua, "--set %s: the scenario has no parameter '%s'%s", set, key,
               script_known_text(lua, key, names));
}

static void apply_set(lua_State *lua, int params, const char *set, const char **release_out)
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
        *release_out = equals + 1;
        lua_pop(lua, 2);
        return;
    }
    if (type == LUA_TNIL && script_keep_section_key(lua, key, equals + 1)) {
        lua_pop(lua, 2);
        return;
    }
    if (type == LUA_TNIL) {
        refuse_name(lua, params, set, key);
    }
    push_value(lua, set, equals + 1, type);
    lua_setfield(lua, params, key);
    lua_pop(lua, 2);
}

void script_push_params(lua_State *lua, int defaults, const char *const *sets, size_t set_count,
                        const char **release_out)
{
    *release_out = NULL;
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
            apply_set(lua, params, sets[index], release_out);
        }
    }
}

/* ---- JSON --------------------------------------------------------------------------------------- */

static void add_json_text(luaL_Buffer *buffer, const char *text, size_t length_bytes)
{
    char escape[8];
    char *printable = malloc(length_bytes * SIM_PRINTABLE_GROWTH + 1);
    RP_ASSERT(printable != NULL);
    size_t printable_bytes = sim_printable(rp_view_make(text, length_bytes), printable);
    luaL_addchar(buffer, '"');
    for (size_t index = 0; index < printable_bytes; index += 1) {
        unsigned char byte = (unsigned char)printable[index];
        if (byte == '"' || byte == '\\') {
            luaL_addchar(buffer, '\\');
            luaL_addchar(buffer, (char)byte);
        } else if (byte < 0x20) {
            (void)snprintf(escape, sizeof escape, "\\u%04x", byte);
            luaL_addstring(buffer, escape);
        } else {
            luaL_addchar(buffer, (char)byte);
        }
    }
    luaL_addchar(buffer, '"');
    free(printable);
}

/* The shortest text that reads back as the same number. */
static void format_number(double number, char text_out[40])
{
    for (int digits = 15; digits <= 17; digits += 1) {
        double again = 0;
        (void)snprintf(text_out, 40, "%.*g", digits, number);
        if (sscanf(text_out, "%lf", &again) == 1 && again == number) {
            return;
        }
    }
}

/* The value is on top; so is the buffer's own slot below it, which stays balanced. */
static void add_json_value(lua_State *lua, luaL_Buffer *buffer, int value)
{
    char number[40];
    size_t length_bytes = 0;
    const char *text = NULL;
    switch (lua_type(lua, value)) {
    case LUA_TSTRING:
        text = lua_tolstring(lua, value, &length_bytes);
        add_json_text(buffer, text, length_bytes);
        break;
    case LUA_TBOOLEAN: luaL_addstring(buffer, lua_toboolean(lua, value) ? "true" : "false"); break;
    default:
        if (lua_isinteger(lua, value)) {
            (void)snprintf(number, sizeof number, "%lld", (long long)lua_tointeger(lua, value));
        } else {
            format_number(lua_tonumber(lua, value), number);
        }
        luaL_addstring(buffer, number);
    }
}

/* Adds the keys of the command line to a copy, under names that no parameter has. */
static int add_keys(lua_State *lua, int params)
{
    bool has_config = script_push_command_config(lua);
    int config = lua_gettop(lua);
    copy_params(lua, params);
    script_add_section_keys(lua, config + 1);
    if (!has_config) {
        return config + 1;
    }
    for (lua_pushnil(lua); lua_next(lua, config) != 0; lua_pop(lua, 1)) {
        const char *text = lua_tostring(lua, -1);
        lua_pushfstring(lua, "config.%s", lua_tostring(lua, -2));
        if (lua_stringtonumber(lua, text) == 0) {
            lua_pushstring(lua, text);
        }
        lua_rawset(lua, config + 1);
    }
    return config + 1;
}

const char *script_push_params_json(lua_State *lua, int params)
{
    int base = lua_gettop(lua);
    const char *text = script_push_json(lua, add_keys(lua, params));
    lua_copy(lua, -1, base + 1);
    lua_settop(lua, base + 1);
    return text;
}

const char *script_push_json(lua_State *lua, int table)
{
    luaL_Buffer buffer;
    int base = lua_gettop(lua);
    lua_pushnil(lua); /* the last key, then its value: fixed slots below the buffer's */
    lua_pushnil(lua);
    int key = lua_gettop(lua) - 1, value = key + 1;
    luaL_buffinit(lua, &buffer);
    luaL_addchar(&buffer, '{');
    for (bool is_first = true;; is_first = false) {
        lua_getglobal(lua, "next");
        lua_pushvalue(lua, table);
        lua_pushvalue(lua, key);
        lua_call(lua, 2, 2);
        lua_replace(lua, value);
        lua_replace(lua, key);
        if (lua_isnil(lua, key)) {
            break;
        }
        size_t length_bytes = 0;
        const char *text = lua_tolstring(lua, key, &length_bytes);
        if (!is_first) {
            luaL_addchar(&buffer, ',');
        }
        add_json_text(&buffer, text, length_bytes);
        luaL_addchar(&buffer, ':');
        add_json_value(lua, &buffer, value);
    }
    luaL_addchar(&buffer, '}');
    luaL_pushresult(&buffer);
    lua_replace(lua, base + 1);
    lua_settop(lua, base + 1);
    return lua_tostring(lua, -1);
}
