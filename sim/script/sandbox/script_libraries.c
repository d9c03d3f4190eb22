/* Bounded and deterministic versions of Lua's libraries string, table and math.
 *
 * string.rep and string.format limit the length of their results and show no addresses. A runaway pattern match is
 * interrupted from outside (interrupt.c in sim/cli). Loops inside the table library execute no Lua instructions, so
 * they are charged in advance. table.sort is a stable merge sort, since the stock one picks its pivots by the clock. */
#include "sim/script/sandbox/script_state.h"

/* ---- string.* ---------------------------------------------------------------------------------- */

/* The Lua registry keeps the original string.find under this key, since a scenario may overwrite string.find. */
#define FIND_KEY "replisim string.find"

bool script_find(lua_State *lua, struct rp_view subject, struct rp_view pattern)
{
    lua_getfield(lua, LUA_REGISTRYINDEX, FIND_KEY);
    lua_pushlstring(lua, (const char *)subject.bytes, subject.length_bytes);
    lua_pushlstring(lua, (const char *)pattern.bytes, pattern.length_bytes);
    lua_call(lua, 2, 1);
    bool is_found = !lua_isnil(lua, -1);
    lua_pop(lua, 1);
    return is_found;
}

int script_call_original(lua_State *lua)
{
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_insert(lua, 1);
    lua_call(lua, lua_gettop(lua) - 1, LUA_MULTRET);
    return lua_gettop(lua);
}

static int string_rep(lua_State *lua)
{
    struct rp_view text = script_view(lua, 1);
    lua_Integer count = luaL_checkinteger(lua, 2);
    size_t between = 0;
    (void)luaL_optlstring(lua, 3, "", &between);
    size_t piece = text.length_bytes + between;
    if (count <= 0 || piece == 0) {
        lua_pushliteral(lua, "");
        return 1;
    }
    if ((lua_Unsigned)count > SCRIPT_STRING_BYTES_MAX / piece) {
        return luaL_error(lua, "resulting string too large (limit %d MiB)",
                          (int)(SCRIPT_STRING_BYTES_MAX >> 20));
    }
    script_spend(lua, (uint64_t)count + (uint64_t)count * piece / 16);
    return script_call_original(lua);
}

/* Converts each argument of %s first, so that no address appears in the result. */
static int string_format(lua_State *lua)
{
    struct rp_view format = script_view(lua, 1);
    int argument = 1;
    for (size_t index = 0; index < format.length_bytes; index += 1) {
        if (format.bytes[index] != '%') {
            continue;
        }
        index += 1;
        while (index < format.length_bytes && format.bytes[index] != '\0' &&
               strchr("-+ #0123456789.", format.bytes[index]) != NULL) {
            index += 1;
        }
        uint8_t kind = index < format.length_bytes ? format.bytes[index] : 0;
        argument += kind != '%';
        if (kind == 'p') {
            return luaL_error(lua, "'%%p' is not available to scenarios: addresses differ");
        }
        if (kind == 's' && argument <= lua_gettop(lua)) {
            script_tostring(lua, argument);
            lua_replace(lua, argument);
        }
    }
    return script_call_original(lua);
}

/* ---- table.* ----------------------------------------------------------------------------------- */

/* Returns the number of elements from `first` to `last`, or 0 if the range is empty. */
static uint64_t range_length(lua_Integer first, lua_Integer last)
{
    return first > last ? 0 : (uint64_t)last - (uint64_t)first + 1;
}

static int table_concat(lua_State *lua)
{
    lua_Integer last = lua_isnoneornil(lua, 4) ? luaL_len(lua, 1) : luaL_checkinteger(lua, 4);
    script_spend(lua, range_length(luaL_optinteger(lua, 3, 1), last));
    return script_call_original(lua);
}

static int table_move(lua_State *lua)
{
    script_spend(lua, range_length(luaL_checkinteger(lua, 2), luaL_checkinteger(lua, 3)));
    return script_call_original(lua);
}

static int table_insert(lua_State *lua)
{
    luaL_checkany(lua, 1);
    if (lua_gettop(lua) == 3) {
        script_spend(lua, range_length(luaL_checkinteger(lua, 2), luaL_len(lua, 1)));
    }
    return script_call_original(lua);
}

static int table_remove(lua_State *lua)
{
    luaL_checkany(lua, 1);
    if (lua_gettop(lua) >= 2) {
        script_spend(lua, range_length(luaL_checkinteger(lua, 2), luaL_len(lua, 1)));
    }
    return script_call_original(lua);
}

static int table_unpack(lua_State *lua)
{
    lua_Integer last = lua_isnoneornil(lua, 3) ? luaL_len(lua, 1) : luaL_checkinteger(lua, 3);
    uint64_t count = range_length(luaL_optinteger(lua, 2, 1), last);
    script_spend(lua, count > 1000000 ? 0 : count); /* Lua's own unpack refuses larger counts. */
    return script_call_original(lua);
}

/* ---- sort ------------------------------------------------------------------------------------- */

/* Merges two sorted runs of the list at -2, which meet at `middle`, into the list at -1. */
static void merge_runs(lua_State *lua, lua_Integer low, lua_Integer middle, lua_Integer high,
                       bool (*is_top_less)(lua_State *))
{
    const int target = lua_gettop(lua), source = target - 1;
    lua_Integer left = low, right = middle;
    for (lua_Integer at = low; at < high; at += 1) {
        bool takes_left = right >= high;
        if (left < middle && right < high) {
            lua_rawgeti(lua, source, left);
            lua_rawgeti(lua, source, right);
            takes_left = !is_top_less(lua);
            lua_pop(lua, 2);
        }
        lua_rawgeti(lua, source, takes_left ? left++ : right++);
        lua_rawseti(lua, target, at);
    }
}

void script_sort(lua_State *lua, lua_Integer count, uint64_t work, bool (*is_top_less)(lua_State *))
{
    lua_newtable(lua);
    for (lua_Integer width = 1; width < count; width *= 2) {
        script_spend(lua, (uint64_t)count * work);
        for (lua_Integer low = 1; low <= count; low += 2 * width) {
            lua_Integer middle = low + width > count + 1 ? count + 1 : low + width;
            lua_Integer high = low + 2 * width > count + 1 ? count + 1 : low + 2 * width;
            merge_runs(lua, low, middle, high, is_top_less);
        }
        lua_rotate(lua, -2, 1);
    }
    lua_pop(lua, 1);
}

/* Compares the two values on top of the stack by the second argument of table.sort, or by `<`. */
static bool is_top_element_less(lua_State *lua)
{
    if (lua_isnil(lua, 2)) {
        return lua_compare(lua, -1, -2, LUA_OPLT) != 0;
    }
    lua_pushvalue(lua, 2);
    lua_pushvalue(lua, -2);
    lua_pushvalue(lua, -4);
    lua_call(lua, 2, 1);
    bool is_less = lua_toboolean(lua, -1) != 0;
    lua_pop(lua, 1);
    return is_less;
}

static int table_sort(lua_State *lua)
{
    luaL_checkany(lua, 1);
    lua_Integer count = luaL_len(lua, 1);
    if (!lua_isnoneornil(lua, 2)) {
        luaL_checktype(lua, 2, LUA_TFUNCTION);
    }
    lua_settop(lua, 2);
    script_spend(lua, range_length(1, count));
    lua_newtable(lua);
    for (lua_Integer index = 1; index <= count; index += 1) {
        lua_geti(lua, 1, index);
        lua_rawseti(lua, 3, index);
    }
    script_sort(lua, count, 2, is_top_element_less);
    for (lua_Integer index = 1; index <= count; index += 1) {
        lua_rawgeti(lua, 3, index);
        lua_seti(lua, 1, index);
    }
    return 0;
}

/* ---- math.random ------------------------------------------------------------------------------ */

lua_Integer script_draw_between(lua_State *lua, struct sim_rng *rng, lua_Integer low,
                                lua_Integer high)
{
    if (low > high) {
        luaL_error(lua, "interval is empty");
    }
    uint64_t width = (uint64_t)high - (uint64_t)low;
    uint64_t drawn = width == UINT64_MAX ? sim_rng_next(rng) : sim_rng_below(rng, width + 1);
    const uint64_t wrapped = (uint64_t)low + drawn;
    return (lua_Integer)wrapped;
}

static int math_random(lua_State *lua)
{
    struct sim_rng *rng = &script_of(lua)->math_rng;
    int count = lua_gettop(lua);
    if (count == 0) {
        lua_pushnumber(lua, (lua_Number)(sim_rng_next(rng) >> 11) / (lua_Number)SIM_CHANCE_ALWAYS);
        return 1;
    }
    if (count > 2) {
        return luaL_error(lua, "wrong number of arguments");
    }
    lua_Integer low = count == 2 ? luaL_checkinteger(lua, 1) : 1;
    lua_Integer high = luaL_checkinteger(lua, count);
    if (count == 1 && high == 0) {
        lua_pushinteger(lua, (lua_Integer)sim_rng_next(rng));
        return 1;
    }
    lua_pushinteger(lua, script_draw_between(lua, rng, low, high));
    return 1;
}

/* Selects another random stream, which still depends on the seed of the run. */
static int math_randomseed(lua_State *lua)
{
    struct script *script = script_of(lua);
    lua_Number seed = luaL_optnumber(lua, 1, 0);
    sim_rng_init(&script->math_rng, script->seed, "script-math", rp_view_make(&seed, sizeof seed),
                 1);
    return 0;
}

void script_open_libraries(lua_State *lua)
{
    static const struct {
        const char *library, *name;
        lua_CFunction function;
    } replacements[] = {
        {"string", "rep", string_rep},     {"string", "format", string_format},
        {"table", "concat", table_concat}, {"table", "move", table_move},
        {"table", "insert", table_insert}, {"table", "remove", table_remove},
        {"table", "unpack", table_unpack}, {"table", "sort", table_sort},
        {"math", "random", math_random},   {"math", "randomseed", math_randomseed},
    };
    for (size_t row = 0; row < sizeof replacements / sizeof replacements[0]; row += 1) {
        lua_getglobal(lua, replacements[row].library);
        lua_getfield(lua, -1, replacements[row].name);
        lua_pushcclosure(lua, replacements[row].function, 1);
        lua_setfield(lua, -2, replacements[row].name);
        lua_pop(lua, 1);
    }
    lua_getglobal(lua, LUA_STRLIBNAME);
    lua_getfield(lua, -1, "find");
    lua_setfield(lua, LUA_REGISTRYINDEX, FIND_KEY);
    lua_pushnil(lua);
    lua_setfield(lua, -2, "dump");
    lua_pop(lua, 1);
}
