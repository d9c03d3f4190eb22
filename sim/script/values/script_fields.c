#include "sim/script/values/script_fields.h"

#include "protocol/base/quantity.h"
#include "protocol/release_version.h"

/* ---- Tables ---------------------------------------------------------------------------------- */

void script_check_keys(lua_State *lua, int index, const char *what, const char *const *keys)
{
    index = lua_absindex(lua, index);
    script_take_table(lua, index, what);
    const char *first = NULL;
    lua_pushnil(lua);
    while (lua_next(lua, index) != 0) {
        lua_pop(lua, 1);
        if (lua_type(lua, -1) != LUA_TSTRING) {
            luaL_error(lua, "%s: unknown key of type %s", what, luaL_typename(lua, -1));
        }
        /* The key stays in the table, so its text stays valid. */
        const char *key = lua_tostring(lua, -1);
        if (keys[script_find_word(keys, key)] == NULL &&
            (first == NULL || strcmp(key, first) < 0)) {
            first = key;
        }
    }
    if (first != NULL) {
        luaL_error(lua, "%s.%s: unknown key%s", what, first, script_known_text(lua, first, keys));
    }
}

size_t script_take_list(lua_State *lua, int index, const char *what, const char *example)
{
    index = lua_absindex(lua, index);
    size_t key_count = 0;
    if (lua_istable(lua, index)) {
        for (lua_pushnil(lua); lua_next(lua, index) != 0; lua_pop(lua, 1)) {
            key_count += 1;
        }
    }
    if (!lua_istable(lua, index) || key_count != lua_rawlen(lua, index)) {
        luaL_error(lua, "%s: expected a list, as in %s", what, example);
    }
    return key_count;
}

bool script_get(lua_State *lua, int table, const char *key)
{
    table = lua_absindex(lua, table);
    if (!lua_istable(lua, table)) {
        lua_pushnil(lua);
        return false;
    }
    lua_pushstring(lua, key);
    return lua_rawget(lua, table) != LUA_TNIL;
}

void script_compute(lua_State *lua, int params)
{
    lua_pushvalue(lua, params);
    (void)lua_getfield(lua, LUA_REGISTRYINDEX, SCRIPT_DRAWN_KEY);
    lua_call(lua, 2, 1);
}

bool script_get_computed(lua_State *lua, int table, const char *key, int params)
{
    if (script_get(lua, table, key) && lua_isfunction(lua, -1)) {
        script_compute(lua, params);
    }
    return !lua_isnil(lua, -1);
}

/* ---- Literals -------------------------------------------------------------------------------- */

bool script_is_text(lua_State *lua, int index, const char *text)
{
    return lua_type(lua, index) == LUA_TSTRING && strcmp(lua_tostring(lua, index), text) == 0;
}

static void refuse(lua_State *lua, int index, const char *what, const char *wanted)
{
    if (lua_type(lua, index) == LUA_TSTRING || lua_type(lua, index) == LUA_TNUMBER) {
        lua_pushvalue(lua, index);
        luaL_error(lua, "%s: '%s' is not %s", what, lua_tostring(lua, -1), wanted);
    }
    luaL_error(lua, "%s: expected %s, got %s", what, wanted, luaL_typename(lua, index));
}

static void check_range_units(lua_State *lua, int index, const char *what)
{
    const struct rp_view text = script_view(lua, index),
                         end = script_literal_end_without_unit(text);
    if (end.length_bytes > 0) {
        luaL_error(lua, "%s: in the range '%s', %s lacks a unit; give each end its own", what,
                   (const char *)text.bytes, script_push_view(lua, end));
    }
}

static struct sim_range take_range(lua_State *lua, int index, const char *what,
                                   enum script_range_kind kind, const char *wanted)
{
    struct sim_range range = {0, 0};
    int error = RP_ERR_SYNTAX;
    if (lua_type(lua, index) == LUA_TSTRING) {
        if (kind != SCRIPT_RANGE_COUNT) {
            check_range_units(lua, index, what);
        }
        error = script_literal_range(script_view(lua, index), kind, &range);
    } else if (lua_type(lua, index) == LUA_TNUMBER && kind == SCRIPT_RANGE_DURATION) {
        int64_t duration_ns = 0;
        error = script_literal_seconds(lua_tonumber(lua, index), SCRIPT_UNSIGNED, &duration_ns);
        range.low = range.high = (uint64_t)duration_ns;
    } else if (lua_type(lua, index) == LUA_TNUMBER) {
        error = script_literal_count(lua_tonumber(lua, index), &range.low);
        range.high = range.low;
    }
    if (error != 0) {
        refuse(lua, index, what, wanted);
    }
    return range;
}

struct sim_range script_take_duration_range(lua_State *lua, int index, const char *what)
{
    return take_range(lua, index, what, SCRIPT_RANGE_DURATION,
                      RP_QUANTITY_DURATION_FORMS ", or a range such as \"1ms..5ms\"");
}

struct sim_range script_take_interval(lua_State *lua, int index, const char *what)
{
    struct sim_range every_ns = script_take_duration_range(lua, index, what);
    if (every_ns.high == 0) {
        luaL_error(lua, "%s: the interval is zero", what);
    }
    return every_ns;
}

struct sim_range script_take_size_range(lua_State *lua, int index, const char *what)
{
    return take_range(lua, index, what, SCRIPT_RANGE_SIZE,
                      RP_QUANTITY_SIZE_FORMS ", or a range such as \"1KiB..1MiB\"");
}

struct sim_range script_take_body_range(lua_State *lua, int index, const char *what)
{
    struct sim_range range = script_take_size_range(lua, index, what);
    if (range.high > SCRIPT_BODY_BYTES_MAX) {
        luaL_error(lua, "%s: more than 1 TiB in one file", what);
    }
    return range;
}

/* Adds `offset` to the drawn value, which makes ranges with negative ends possible. */
static uint64_t draw(lua_State *lua, int index, struct sim_range range, uint64_t offset,
                     bool is_duration)
{
    struct script *script = script_of(lua);
    const uint64_t drawn = offset + sim_rng_range(&script->draw_rng, range);
    if (script->on_draw != NULL && range.low != range.high) {
        script->on_draw(lua, index, (int64_t)drawn, is_duration);
    }
    return drawn;
}

uint64_t script_draw(lua_State *lua, int index, struct sim_range range, bool is_duration)
{
    return draw(lua, index, range, 0, is_duration);
}

uint64_t script_draw_duration(lua_State *lua, int index, const char *what)
{
    return script_draw(lua, index, script_take_duration_range(lua, index, what), true);
}

int64_t script_draw_signed_duration(lua_State *lua, int index, const char *what)
{
    int64_t low_ns = 0, high_ns = 0;
    int error = RP_ERR_SYNTAX;
    if (lua_type(lua, index) == LUA_TNUMBER) {
        error = script_literal_seconds(lua_tonumber(lua, index), SCRIPT_SIGNED, &low_ns);
        high_ns = low_ns;
    } else if (lua_type(lua, index) == LUA_TSTRING) {
        check_range_units(lua, index, what);
        error = script_literal_signed_range(script_view(lua, index), &low_ns, &high_ns);
    }
    if (error != 0) {
        refuse(lua, index, what, "a duration such as \"-5s\" or a range such as \"-5s..5s\"");
    }
    struct sim_range width = {0, (uint64_t)high_ns - (uint64_t)low_ns};
    return (int64_t)draw(lua, index, width, (uint64_t)low_ns, true);
}

uint64_t script_draw_size(lua_State *lua, int index, const char *what)
{
    return script_draw(lua, index, script_take_size_range(lua, index, what), false);
}

static uint64_t check_max(lua_State *lua, const char *what, uint64_t count, uint64_t max)
{
    if (count > max) {
        luaL_error(lua, "%s: %I is above the limit of %I", what, (LUAI_UACINT)count,
                   (LUAI_UACINT)max);
    }
    return count;
}

uint64_t script_draw_count(lua_State *lua, int index, const char *what, uint64_t max)
{
    struct sim_range range = take_range(lua, index, what, SCRIPT_RANGE_COUNT,
                                        "a whole number of 0 or more, or a range such as \"3..7\"");
    (void)check_max(lua, what, range.high, max);
    return script_draw(lua, index, range, false);
}

/* Reads a whole number, or a string by `parse`. */
static uint64_t take_whole(lua_State *lua, int index, const char *what,
                           int (*parse)(struct rp_view, uint64_t *), uint64_t min,
                           const char *wanted)
{
    uint64_t number = 0;
    int error = RP_ERR_SYNTAX;
    if (lua_type(lua, index) == LUA_TSTRING) {
        error = parse(script_view(lua, index), &number);
    } else if (lua_type(lua, index) == LUA_TNUMBER) {
        error = script_literal_count(lua_tonumber(lua, index), &number);
    }
    if (error != 0 || number < min) {
        refuse(lua, index, what, wanted);
    }
    return number;
}

uint64_t script_take_rate(lua_State *lua, int index, const char *what)
{
    return take_whole(lua, index, what, rp_quantity_rate, 1, RP_QUANTITY_RATE_FORMS);
}

rp_time_ns script_take_frequency(lua_State *lua, int index, const char *what)
{
    rp_time_ns interval_ns = 0;
    int error = RP_ERR_SYNTAX;
    if (lua_type(lua, index) == LUA_TSTRING) {
        error = script_literal_frequency(script_view(lua, index), &interval_ns);
    } else if (lua_type(lua, index) == LUA_TNUMBER) {
        error = script_literal_interval(lua_tonumber(lua, index), RP_NS_PER_S, &interval_ns);
    }
    if (error != 0) {
        refuse(lua, index, what,
               "a frequency such as \"600/min\" or \"1/5s\", above 0 and at most \"1000000/s\"");
    }
    return interval_ns;
}

uint64_t script_take_count(lua_State *lua, int index, const char *what, uint64_t max)
{
    return check_max(
        lua, what,
        take_whole(lua, index, what, rp_quantity_count, 0, "a whole number of 0 or more"), max);
}

sim_chance script_take_chance(lua_State *lua, int index, const char *what)
{
    sim_chance chance = 0;
    double probability = -1;
    if (lua_type(lua, index) == LUA_TNUMBER) {
        probability = lua_tonumber(lua, index);
    } else if (lua_type(lua, index) == LUA_TSTRING &&
               rp_quantity_share(script_view(lua, index), &probability) != 0) {
        probability = -1;
    }
    if (script_literal_chance(probability, &chance) != 0) {
        refuse(lua, index, what, RP_QUANTITY_SHARE_FORMS);
    }
    return chance;
}

bool script_take_bool(lua_State *lua, int index, const char *what)
{
    if (!lua_isboolean(lua, index)) {
        refuse(lua, index, what, "true or false");
    }
    return lua_toboolean(lua, index) != 0;
}

void script_take_table(lua_State *lua, int index, const char *what)
{
    if (!lua_istable(lua, index)) {
        luaL_error(lua, "%s: expected a table, got %s", what, luaL_typename(lua, index));
    }
}

void script_take_function(lua_State *lua, int index, const char *call)
{
    if (lua_type(lua, index) != LUA_TFUNCTION) {
        luaL_error(lua, "%s: expected a function, got %s", call, luaL_typename(lua, index));
    }
}

const char *script_take_text(lua_State *lua, int index, const char *what)
{
    if (lua_type(lua, index) != LUA_TSTRING) {
        refuse(lua, index, what, "a string");
    }
    const char *text = lua_tostring(lua, index);
    if (strlen(text) != lua_rawlen(lua, index)) {
        luaL_error(lua, "%s: a NUL byte is not allowed here", what);
    }
    return text;
}

const char *script_take_name(lua_State *lua, int index, const char *what)
{
    const char *name = script_take_text(lua, index, what);
    size_t length_bytes = strlen(name);
    if (length_bytes < 1 || length_bytes > SCRIPT_NAME_BYTES_MAX) {
        luaL_error(lua, "%s: a name must have 1 to %d bytes; this one has %I", what,
                   (int)SCRIPT_NAME_BYTES_MAX, (LUAI_UACINT)length_bytes);
    }
    return name;
}

enum rp_release script_take_release(lua_State *lua, int index, const char *what)
{
    enum rp_release release = RP_RELEASE_CURRENT;
    struct script *script = script_of(lua);
    char note[RP_RELEASE_NOTE_BYTES] = "";
    if (lua_type(lua, index) != LUA_TSTRING ||
        !rp_release_resolve(script_view(lua, index), &release, note)) {
        if (note[0] != '\0') {
            luaL_error(lua, "%s: %s", what, note);
        }
        index = lua_absindex(lua, index);
        const char *forms = script_push_release_names(lua, SCRIPT_OR_A_VERSION);
        refuse(lua, index, what, lua_pushfstring(lua, "a release (%s)", forms));
    }
    if (note[0] != '\0' && script->world != NULL) {
        sim_world_warn(script->world, note);
    } else if (note[0] != '\0') {
        sim_warnings_add(&script->early_warnings, note, false);
    }
    return release;
}

struct rp_view script_take_path(lua_State *lua, int index, const char *what)
{
    if (lua_type(lua, index) != LUA_TSTRING) {
        luaL_error(lua, "%s: expected a path, got %s", what, luaL_typename(lua, index));
    }
    return script_view(lua, index);
}

/* ---- Values for Lua -------------------------------------------------------------------------- */

const char *script_push_view(lua_State *lua, struct rp_view view)
{
    return lua_pushlstring(lua, (const char *)view.bytes, view.length_bytes);
}

void script_set_view(lua_State *lua, const char *key, struct rp_view view)
{
    script_push_view(lua, view);
    lua_setfield(lua, -2, key);
}

void script_set_text(lua_State *lua, const char *key, const char *text)
{
    lua_pushstring(lua, text);
    lua_setfield(lua, -2, key);
}

void script_set_integer(lua_State *lua, const char *key, uint64_t number)
{
    lua_pushinteger(lua, (lua_Integer)number);
    lua_setfield(lua, -2, key);
}

void script_set_seconds(lua_State *lua, const char *key, rp_time_ns time_ns)
{
    lua_pushnumber(lua, (lua_Number)time_ns / (lua_Number)RP_NS_PER_S);
    lua_setfield(lua, -2, key);
}

void script_set_flag(lua_State *lua, const char *key, bool flag)
{
    lua_pushboolean(lua, flag);
    lua_setfield(lua, -2, key);
}

void script_push_merged(lua_State *lua, int base, int changes)
{
    const int tables[2] = {lua_absindex(lua, base), lua_absindex(lua, changes)};
    lua_newtable(lua);
    const int merged = lua_gettop(lua);
    for (size_t row = 0; row < 2; row += 1) {
        for (lua_pushnil(lua); lua_istable(lua, tables[row]) && lua_next(lua, tables[row]) != 0;) {
            lua_pushvalue(lua, -2);
            lua_insert(lua, -2);
            lua_rawset(lua, merged);
        }
        lua_settop(lua, merged);
    }
}

int script_native_merged(lua_State *lua)
{
    lua_settop(lua, 2);
    script_push_merged(lua, 1, 2);
    return 1;
}

void *script_push_block(lua_State *lua, size_t size_bytes, lua_CFunction finalize)
{
    void *block = memset(lua_newuserdatauv(lua, size_bytes, 2), 0, size_bytes);
    if (finalize != NULL) {
        lua_createtable(lua, 0, 1);
        lua_pushcfunction(lua, finalize);
        lua_setfield(lua, -2, "__gc");
        lua_setmetatable(lua, -2);
    }
    return block;
}

static int collect_buffer(lua_State *lua)
{
    rp_buffer_clear(lua_touserdata(lua, 1));
    return 0;
}

struct rp_buffer *script_push_buffer(lua_State *lua, size_t max_bytes)
{
    struct rp_buffer *buffer = script_push_block(lua, sizeof *buffer, collect_buffer);
    rp_buffer_init(buffer, sim_libc_alloc(), max_bytes);
    return buffer;
}

void script_finish_buffer(lua_State *lua, struct rp_buffer *buffer)
{
    script_push_view(lua, rp_buffer_view(buffer));
    rp_buffer_clear(buffer); /* the bytes need not wait for the collector */
    lua_replace(lua, -2);
}
