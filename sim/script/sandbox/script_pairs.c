/* Iteration and texts that do not depend on addresses: Lua seeds its string hash from addresses and
 * the time, so the stock order of `pairs` differs from process to process. */
#include "sim/script/sandbox/script_state.h"

#include <stdlib.h>

#include "sim/base/printable.h"

#define NAMES_KEY "script.names" /* object to number, by first use; keys are weak */

/* ---- Order of keys --------------------------------------------------------------------------- */

static struct rp_view without_last_digits(struct rp_view id)
{
    while (id.length_bytes > 0 && id.bytes[id.length_bytes - 1] >= '0' &&
           id.bytes[id.length_bytes - 1] <= '9') {
        id.length_bytes -= 1;
    }
    return id;
}

int script_compare_ids(struct rp_view left, struct rp_view right)
{
    int order = rp_view_compare(without_last_digits(left), without_last_digits(right));
    if (order == 0 && left.length_bytes != right.length_bytes) {
        order = left.length_bytes < right.length_bytes ? -1 : 1;
    }
    return order != 0 ? order : rp_view_compare(left, right);
}

enum key_rank { KEY_NUMBER, KEY_STRING, KEY_BOOLEAN, KEY_NODE, KEY_REFUSED };

static enum key_rank rank_key(lua_State *lua, int index)
{
    switch (lua_type(lua, index)) {
    case LUA_TNUMBER: return KEY_NUMBER;
    case LUA_TSTRING: return KEY_STRING;
    case LUA_TBOOLEAN: return KEY_BOOLEAN;
    case LUA_TUSERDATA:
        return luaL_testudata(lua, index, SCRIPT_NODE_TYPE) != NULL ? KEY_NODE : KEY_REFUSED;
    default: return KEY_REFUSED;
    }
}

/* Nodes name themselves by __tostring, which runs no Lua. */
static int compare_nodes(lua_State *lua, int left, int right)
{
    const char *left_id = luaL_tolstring(lua, left, NULL);
    const char *right_id = luaL_tolstring(lua, right, NULL);
    int order = script_compare_ids(rp_view_text(left_id), rp_view_text(right_id));
    /* A successor with a stable identity has an object of its own, with the same name. */
    (void)lua_getiuservalue(lua, left, SCRIPT_PREDECESSOR);
    (void)lua_getiuservalue(lua, right, SCRIPT_PREDECESSOR);
    order = order != 0 ? order : (int)(lua_tointeger(lua, -2) - lua_tointeger(lua, -1));
    lua_pop(lua, 4);
    return order;
}

static int compare_keys(lua_State *lua, int left, int right)
{
    left = lua_absindex(lua, left);
    right = lua_absindex(lua, right);
    enum key_rank left_rank = rank_key(lua, left), right_rank = rank_key(lua, right);
    if (left_rank != right_rank) {
        return left_rank < right_rank ? -1 : 1;
    }
    switch (left_rank) {
    case KEY_NUMBER:
        return lua_compare(lua, left, right, LUA_OPLT) ? -1
                                                       : lua_compare(lua, right, left, LUA_OPLT);
    case KEY_STRING: return rp_view_compare(script_view(lua, left), script_view(lua, right));
    case KEY_BOOLEAN: return lua_toboolean(lua, left) - lua_toboolean(lua, right);
    case KEY_NODE: return compare_nodes(lua, left, right);
    case KEY_REFUSED: break;
    }
    return 0;
}

static void check_key(lua_State *lua, int index)
{
    if (rank_key(lua, index) == KEY_REFUSED) {
        luaL_error(lua, "a %s is a key of this table, and such keys have no fixed order",
                   luaL_typename(lua, index));
    }
}

/* ---- pairs ----------------------------------------------------------------------------------- */

static bool is_top_key_less(lua_State *lua)
{
    return compare_keys(lua, -1, -2) < 0;
}

/* Leaves the keys of the table at `table` on the stack, as a sorted list. */
static void push_sorted_keys(lua_State *lua, int table)
{
    lua_Integer count = 0;
    lua_newtable(lua);
    for (lua_pushnil(lua); lua_next(lua, table) != 0;) {
        lua_pop(lua, 1);
        check_key(lua, -1);
        lua_pushvalue(lua, -1);
        lua_rawseti(lua, -3, ++count);
    }
    script_sort(lua, count, 4, is_top_key_less);
}

/* Upvalues: the keys, and how many of them were visited. A field cleared meanwhile is left out. */
static int next_pair(lua_State *lua)
{
    luaL_checktype(lua, 1, LUA_TTABLE);
    lua_Integer at = lua_tointeger(lua, lua_upvalueindex(2));
    for (lua_settop(lua, 1); lua_rawgeti(lua, lua_upvalueindex(1), ++at) != LUA_TNIL;
         lua_pop(lua, 2)) {
        lua_pushinteger(lua, at);
        lua_replace(lua, lua_upvalueindex(2));
        lua_pushvalue(lua, -1);
        if (lua_rawget(lua, 1) != LUA_TNIL) {
            return 2;
        }
    }
    return 0;
}

static int sorted_pairs(lua_State *lua)
{
    luaL_checkany(lua, 1);
    if (luaL_getmetafield(lua, 1, "__pairs") != LUA_TNIL) {
        lua_pushvalue(lua, 1);
        lua_call(lua, 1, 3);
        return 3;
    }
    luaL_checktype(lua, 1, LUA_TTABLE);
    lua_settop(lua, 1);
    push_sorted_keys(lua, 1);
    lua_pushinteger(lua, 0);
    lua_pushcclosure(lua, next_pair, 2);
    lua_pushvalue(lua, 1);
    lua_pushnil(lua);
    return 3;
}

/* The smallest key above the one given: no state, so each call looks at the whole table. */
static int sorted_next(lua_State *lua)
{
    luaL_checktype(lua, 1, LUA_TTABLE);
    lua_settop(lua, 2);
    bool is_first = lua_isnil(lua, 2);
    if (!is_first) {
        check_key(lua, 2);
    }
    lua_pushnil(lua); /* 3: the best key so far */
    uint64_t seen = 0;
    lua_pushnil(lua);
    while (lua_next(lua, 1) != 0) {
        lua_pop(lua, 1);
        check_key(lua, -1);
        seen += 1;
        if ((is_first || compare_keys(lua, -1, 2) > 0) &&
            (lua_isnil(lua, 3) || compare_keys(lua, -1, 3) < 0)) {
            lua_pushvalue(lua, -1);
            lua_replace(lua, 3);
        }
    }
    script_spend(lua, seen);
    if (lua_isnil(lua, 3)) {
        return 1;
    }
    lua_pushvalue(lua, 3);
    lua_rawget(lua, 1);
    return 2;
}

bool script_next(lua_State *lua, int table)
{
    lua_pushcfunction(lua, sorted_next);
    lua_pushvalue(lua, table);
    lua_rotate(lua, -3, 2);
    lua_call(lua, 2, 2);
    const bool has_next = !lua_isnil(lua, -2);
    lua_pop(lua, has_next ? 0 : 2);
    return has_next;
}

/* ---- tostring, print ------------------------------------------------------------------------- */

static lua_Integer number_of(lua_State *lua, int index)
{
    lua_getfield(lua, LUA_REGISTRYINDEX, NAMES_KEY);
    lua_pushvalue(lua, index);
    const lua_Integer number =
        lua_rawget(lua, -2) == LUA_TNIL ? ++script_of(lua)->named_count : lua_tointeger(lua, -1);
    lua_pushvalue(lua, index);
    lua_pushinteger(lua, number);
    lua_rawset(lua, -4);
    lua_pop(lua, 2);
    return number;
}

const char *script_tostring(lua_State *lua, int index)
{
    index = lua_absindex(lua, index);
    int type = lua_type(lua, index);
    bool has_text = luaL_getmetafield(lua, index, "__tostring") != LUA_TNIL;
    if (has_text) {
        lua_pop(lua, 1);
    }
    if (has_text || type == LUA_TNIL || type == LUA_TBOOLEAN || type == LUA_TNUMBER ||
        type == LUA_TSTRING) {
        return luaL_tolstring(lua, index, NULL);
    }
    const char *kind = luaL_typename(lua, index);
    if (luaL_getmetafield(lua, index, "__name") == LUA_TSTRING) {
        kind = lua_tostring(lua, -1);
    } else {
        lua_pushnil(lua);
    }
    lua_pushfstring(lua, "%s: %I", kind, (LUAI_UACINT)number_of(lua, index));
    lua_remove(lua, -2);
    return lua_tostring(lua, -1);
}

const char *script_keep_zeros(lua_State *lua)
{
    size_t length_bytes = 0;
    const char *text = lua_tolstring(lua, -1, &length_bytes);
    if (strlen(text) == length_bytes) {
        return text;
    }
    luaL_Buffer buffer;
    luaL_buffinit(lua, &buffer);
    for (const char *end = text + length_bytes; text < end; text += 1) {
        if (*text == '\0') {
            luaL_addlstring(&buffer, "\xC0\x80", 2);
        } else {
            luaL_addchar(&buffer, *text);
        }
    }
    luaL_pushresult(&buffer);
    lua_remove(lua, -2);
    return lua_tostring(lua, -1);
}

static int to_text(lua_State *lua)
{
    luaL_checkany(lua, 1);
    script_tostring(lua, 1);
    return 1;
}

void script_say(struct script *script, const char *text)
{
    if (script->world != NULL) {
        sim_world_log(script->world, rp_view_text(""), text);
    }
    if (script->log != NULL) {
        rp_time_ns now_ns = script->world == NULL ? 0 : sim_world_now(script->world);
        char *printable = sim_printable_copy(text);
        char stamp[48];
        (void)snprintf(stamp, sizeof stamp, "[%5llu.%06llu] ",
                       (unsigned long long)(now_ns / RP_NS_PER_S),
                       (unsigned long long)(now_ns % RP_NS_PER_S / RP_NS_PER_US));
        sim_lines_write(stamp, printable, script->log);
        free(printable);
    }
}

static int print_line(lua_State *lua)
{
    struct script *script = script_of(lua);
    int count = lua_gettop(lua);
    luaL_Buffer buffer;
    luaL_buffinit(lua, &buffer);
    for (int index = 1; index <= count; index += 1) {
        if (index > 1) {
            luaL_addchar(&buffer, '\t');
        }
        script_tostring(lua, index);
        luaL_addvalue(&buffer);
    }
    luaL_pushresult(&buffer);
    script_spend(lua, 100 + lua_rawlen(lua, -1));
    script_say(script, script_keep_zeros(lua));
    return 0;
}

void script_open_pairs(lua_State *lua)
{
    lua_newtable(lua);
    lua_newtable(lua);
    lua_pushliteral(lua, "k");
    lua_setfield(lua, -2, "__mode");
    lua_setmetatable(lua, -2);
    lua_setfield(lua, LUA_REGISTRYINDEX, NAMES_KEY);
    lua_register(lua, "pairs", sorted_pairs);
    lua_register(lua, "next", sorted_next);
    lua_register(lua, "tostring", to_text);
    lua_register(lua, "print", print_line);
}
