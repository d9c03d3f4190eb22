/* c.rng: a stream of the run's seed, so that a draw moves neither math.random nor anything in the world. */
#include "sim/script/calls/calls.h"

/* The argument of `draw` has a stream of its own. */
static struct sim_rng *stream_of(lua_State *lua)
{
    const struct script_handle *handle = script_to_handle(lua, 1, SCRIPT_OBJECT_RNG);
    return handle != NULL && handle->subject != NULL ? handle->subject : &script_of(lua)->story_rng;
}

static int rng_int(lua_State *lua)
{
    lua_Integer low = luaL_checkinteger(lua, 2), high = luaL_checkinteger(lua, 3);
    lua_pushinteger(lua, script_draw_between(lua, stream_of(lua), low, high));
    return 1;
}

static int rng_chance(lua_State *lua)
{
    sim_chance chance = script_take_chance(lua, 2, "rng:chance");
    lua_pushboolean(lua, sim_rng_chance(stream_of(lua), chance));
    return 1;
}

static int rng_pick(lua_State *lua)
{
    luaL_checktype(lua, 2, LUA_TTABLE);
    lua_Integer count = luaL_len(lua, 2);
    if (count < 1) {
        return luaL_error(lua, "rng:pick: the list is empty");
    }
    lua_geti(lua, 2, script_draw_between(lua, stream_of(lua), 1, count));
    return 1;
}

/* In place, and the list is given back. */
static int rng_shuffle(lua_State *lua)
{
    luaL_checktype(lua, 2, LUA_TTABLE);
    lua_settop(lua, 2);
    lua_Integer count = luaL_len(lua, 2);
    script_spend(lua, count < 0 ? 0 : (uint64_t)count);
    for (lua_Integer last = count; last > 1; last -= 1) {
        lua_Integer other = script_draw_between(lua, stream_of(lua), 1, last);
        lua_geti(lua, 2, last);
        lua_geti(lua, 2, other);
        lua_seti(lua, 2, last);
        lua_seti(lua, 2, other);
    }
    return 1;
}

/* In seconds, as every duration that is a number. */
static int rng_duration(lua_State *lua)
{
    struct sim_range range = script_take_duration_range(lua, 2, "rng:duration");
    uint64_t duration_ns = sim_rng_range(stream_of(lua), range);
    lua_pushnumber(lua, (lua_Number)duration_ns / (lua_Number)RP_NS_PER_S);
    return 1;
}

const struct script_call script_rng_calls[] = {
    SCRIPT_CALL("rng:int", rng_int, LOOK, READS, "Draws an integer from low to high.",
                SCRIPT_PARAMETERS({"low", SCRIPT_NUMBER}, {"high", SCRIPT_NUMBER}),
                .result = "integer", .works_in_drills = true),
    SCRIPT_CALL("rng:chance", rng_chance, LOOK, READS, "Returns true with a probability.",
                SCRIPT_PARAMETERS({"p", SCRIPT_CHANCE}), .result = "boolean",
                .works_in_drills = true),
    SCRIPT_CALL("rng:pick", rng_pick, LOOK, READS, "Draws an element of a list.",
                SCRIPT_PARAMETERS({"list", SCRIPT_LIST}), .result = "any", .works_in_drills = true),
    SCRIPT_CALL("rng:shuffle", rng_shuffle, LOOK, READS, "Shuffles a list in place.",
                SCRIPT_PARAMETERS({"list", SCRIPT_LIST}), .result = "any[]",
                .works_in_drills = true),
    SCRIPT_CALL("rng:duration", rng_duration, LOOK, READS, "Draws seconds from a range.",
                SCRIPT_PARAMETERS({"range", SCRIPT_DURATION_RANGE}), .result = "number",
                .works_in_drills = true),
    {0},
};
