#include "sim/script/record/script_record_text.h"

#include "sim/script/values/handles.h"

#define DEPTH_MAX 12

/* ---- Numbers ---------------------------------------------------------------------------------- */

/* The shortest text that reads back as the same number. */
static void put_number(struct sim_builder *text, double number)
{
    if (number != number) {
        sim_builder_text(text, "0/0");
    } else if (number - number != 0) {
        sim_builder_text(text, number > 0 ? "math.huge" : "-math.huge");
    } else {
        script_literal_put_number(text, number);
    }
}

/* ---- Tables ----------------------------------------------------------------------------------- */

struct writing {
    int params; /* 0: none */
    struct sim_world *world;
    struct sim_builder *text;
};

static bool put_value(lua_State *lua, int index, const struct writing *writing, int depth);

static bool is_word(const char *key)
{
    static const char *const reserved[] = {"and",   "break", "do",       "else", "elseif", "end",
                                           "false", "for",   "function", "goto", "if",     "in",
                                           "local", "nil",   "not",      "or",   "repeat", "return",
                                           "then",  "true",  "until",    "while"};
    for (size_t row = 0; row < sizeof reserved / sizeof reserved[0]; row += 1) {
        if (strcmp(reserved[row], key) == 0) {
            return false;
        }
    }
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
    return key[0] != '\0' && strchr("0123456789", key[0]) == NULL &&
           strspn(key, letters) == strlen(key);
}

/* Key by key in the order of `pairs`, which is fixed. The key is below the value on top. */
static bool put_field(lua_State *lua, const struct writing *writing, int depth, bool *is_first)
{
    struct sim_builder *text = writing->text;
    size_t before_bytes = text->length_bytes;
    sim_builder_text(text, *is_first ? " " : ", ");
    if (lua_type(lua, -2) == LUA_TSTRING && is_word(lua_tostring(lua, -2))) {
        sim_builder_format(text, "%s = ", lua_tostring(lua, -2));
    } else {
        sim_builder_text(text, "[");
        if (!put_value(lua, lua_gettop(lua) - 1, writing, depth + 1)) {
            return false;
        }
        sim_builder_text(text, "] = ");
    }
    if (!put_value(lua, lua_gettop(lua), writing, depth + 1)) {
        sim_builder_truncate(text, before_bytes);
        return lua_isfunction(lua, -1); /* a callback is left out, anything else not */
    }
    *is_first = false;
    return true;
}

static bool put_table(lua_State *lua, int index, const struct writing *writing, int depth)
{
    const int base = lua_gettop(lua);
    bool is_first = true, is_good = true;
    lua_Integer listed = 0;
    sim_builder_text(writing->text, "{");
    for (; is_good && lua_rawgeti(lua, index, listed + 1) != LUA_TNIL; listed += 1) {
        sim_builder_text(writing->text, is_first ? " " : ", ");
        is_good = put_value(lua, base + 1, writing, depth + 1);
        is_first = false;
        lua_settop(lua, base);
    }
    for (lua_pushnil(lua); is_good && script_next(lua, index); lua_pop(lua, 1)) {
        bool is_listed = lua_isinteger(lua, -2) && lua_tointeger(lua, -2) >= 1 &&
                         lua_tointeger(lua, -2) <= listed;
        is_good = is_listed || put_field(lua, writing, depth, &is_first);
    }
    lua_settop(lua, base);
    sim_builder_text(writing->text, is_first ? "}" : " }");
    return is_good;
}

/* ---- Objects ---------------------------------------------------------------------------------- */

static bool put_named(lua_State *lua, int index, const struct writing *writing)
{
    bool is_named = false;
    if (lua_getfield(lua, LUA_REGISTRYINDEX, SCRIPT_RECORD_NAMES) == LUA_TTABLE) {
        lua_pushvalue(lua, index);
        is_named = lua_rawget(lua, -2) == LUA_TSTRING;
        if (is_named) {
            sim_builder_text(writing->text, lua_tostring(lua, -1));
        }
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
    return is_named;
}

static bool put_object(lua_State *lua, int index, const struct writing *writing)
{
    const struct script_handle *node = script_to_handle(lua, index, SCRIPT_OBJECT_NODE);
    if (node == NULL) {
        return put_named(lua, index, writing);
    }
    bool is_own = node->world == writing->world;
    sim_literal_string(writing->text,
                       is_own ? sim_pod_name(node->subject) : sim_pod_label(node->subject));
    return true;
}

/* Pushes what the function makes of the parameters. */
static void push_called(lua_State *lua, int index, int params)
{
    struct sim_rng rng =
        script_of(lua)->math_rng; /* what it draws was, or will be, drawn by the run */
    lua_pushvalue(lua, index);
    script_compute(lua, params);
    script_of(lua)->math_rng = rng;
}

static bool put_called(lua_State *lua, int index, const struct writing *writing, int depth)
{
    if (writing->params == 0) {
        return false;
    }
    push_called(lua, index, writing->params);
    bool is_good = put_value(lua, lua_gettop(lua), writing, depth + 1);
    lua_pop(lua, 1);
    return is_good;
}

static bool put_value(lua_State *lua, int index, const struct writing *writing, int depth)
{
    if (depth > DEPTH_MAX || !lua_checkstack(lua, 16)) {
        return false;
    }
    switch (lua_type(lua, index)) {
    case LUA_TNIL: sim_builder_text(writing->text, "nil"); return true;
    case LUA_TBOOLEAN:
        sim_builder_text(writing->text, lua_toboolean(lua, index) ? "true" : "false");
        return true;
    case LUA_TNUMBER:
        if (lua_isinteger(lua, index)) {
            sim_builder_format(writing->text, "%lld", (long long)lua_tointeger(lua, index));
        } else {
            put_number(writing->text, lua_tonumber(lua, index));
        }
        return true;
    case LUA_TSTRING: sim_literal_string(writing->text, script_view(lua, index)); return true;
    case LUA_TTABLE: return put_named(lua, index, writing) || put_table(lua, index, writing, depth);
    case LUA_TUSERDATA: return put_object(lua, index, writing);
    case LUA_TFUNCTION: return put_called(lua, index, writing, depth);
    default: return false;
    }
}

bool record_put_value(lua_State *lua, int index, int params, struct sim_world *world,
                      struct sim_builder *text)
{
    struct writing writing = {params, world, text};
    return put_value(lua, lua_absindex(lua, index), &writing, 0);
}

bool record_put_cluster(lua_State *lua, int index, int params, struct sim_world *world,
                        struct sim_builder *text)
{
    index = lua_absindex(lua, index);
    int base = lua_gettop(lua);
    if (!lua_istable(lua, index)) {
        return record_put_value(lua, index, params, world, text);
    }
    lua_newtable(lua); /* what the command line says */
    script_set_text(lua, "release", script_of(lua)->release);
    if (script_push_command_config(lua)) {
        const char *last = lua_getfield(lua, index, "env") == LUA_TNIL ? "config" : "env";
        lua_pop(lua, 1);
        if (lua_getfield(lua, index, last) == LUA_TFUNCTION) {
            push_called(lua, base + 3, params);
        }
        script_push_merged(lua, lua_gettop(lua), base + 2);
        lua_setfield(lua, base + 1, last);
    }
    script_push_merged(lua, index, base + 1);
    bool is_put = record_put_value(lua, -1, params, world, text);
    lua_settop(lua, base);
    return is_put;
}
