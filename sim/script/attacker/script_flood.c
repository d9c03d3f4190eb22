/* a:flood: the options of a flood (sim/attack/flood.h; docs/scenario-api.md, attackers). */
#include "sim/attack/flood.h"
#include "sim/script/attacker/script_attacker.h"

#define CONNECTIONS_MAX 100000
#define RATE_DEFAULT    100

static enum sim_flood_kind take_kind(lua_State *lua, const struct sim_attacker *attacker)
{
    static const char *const kinds[] = {[SIM_FLOOD_CONNECT] = "connect",
                                        [SIM_FLOOD_GARBAGE] = "garbage",
                                        [SIM_FLOOD_SLOW_FRAME] = "slow-frame",
                                        [SIM_FLOOD_REFUSED] = "refused",
                                        [SIM_FLOOD_FETCHES] = "fetches",
                                        [SIM_FLOOD_COMMANDS] = "commands",
                                        NULL};
    enum sim_flood_kind kind = SIM_FLOOD_CONNECT;
    if (script_get(lua, 3, "kind")) {
        kind = (enum sim_flood_kind)script_take_word(lua, -1, "a:flood: kind", kinds);
    }
    lua_pop(lua, 1);
    if ((kind == SIM_FLOOD_FETCHES || kind == SIM_FLOOD_COMMANDS) && attacker->member == NULL) {
        luaL_error(lua, "a:flood: kind '%s' needs the secret: c:attacker{ member = n }",
                   kinds[kind]);
    }
    return kind;
}

static uint64_t take_number(lua_State *lua, const char *key, const char *what, uint64_t number,
                            uint64_t max)
{
    if (script_get(lua, 3, key)) {
        number = script_draw_count_to(lua, -1, what, max);
        if (number == 0) {
            luaL_error(lua, "%s: must be above 0", what);
        }
    }
    lua_pop(lua, 1);
    return number;
}

int script_attacker_flood(lua_State *lua)
{
    static const char *const keys[] = {"connections", "rate", "kind", "for_", NULL};
    script_check_change(lua, "a:flood");
    struct sim_attacker *attacker = script_take_attacker(lua)->self;
    struct sim_pod *target = script_take_node(lua, 2, "a:flood");
    lua_settop(lua, 3);
    if (!lua_isnil(lua, 3)) {
        script_check_keys(lua, 3, "a:flood", keys);
    }
    struct sim_flood_spec spec = {.kind = take_kind(lua, attacker)};
    spec.connection_max = (size_t)take_number(lua, "connections", "a:flood: connections",
                                              SIM_FLOOD_CONNECTIONS_DEFAULT, CONNECTIONS_MAX);
    spec.rate_per_s = take_number(lua, "rate", "a:flood: rate", RATE_DEFAULT, SIM_FLOOD_RATE_MAX);
    if (script_get(lua, 3, "for_")) {
        spec.duration_ns = script_draw_duration(lua, -1, "a:flood: for_");
        if (spec.duration_ns == 0) {
            return 0;
        }
    }
    if (sim_flood_begin(attacker, target, &spec) != 0) {
        return luaL_error(lua, "a:flood: out of memory");
    }
    return 0;
}
