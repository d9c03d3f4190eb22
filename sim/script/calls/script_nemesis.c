/* c:nemesis (docs/scenario-api.md, Random trouble). */
#include "protocol/base/error.h"
#include "sim/nemesis/nemesis.h"
#include "sim/script/calls/calls.h"

static void read_faults(const struct script_value *value)
{
    lua_State *lua = value->lua;
    struct sim_nemesis_spec *spec = value->target;
    lua_Integer count = lua_istable(lua, -1) ? luaL_len(lua, -1) : 0;
    if (count < 1) {
        luaL_error(lua, "c:nemesis: faults is a list of kinds; see: replisim describe nemesis");
    }
    memset(spec->kinds, 0, sizeof spec->kinds);
    for (lua_Integer row = 1; row <= count; row += 1) {
        enum sim_trouble kind = SIM_TROUBLE_COUNT;
        lua_rawgeti(lua, -1, row);
        const char *name = script_take_text(lua, -1, "c:nemesis: faults");
        if (!sim_trouble_parse(rp_view_text(name), &kind)) {
            luaL_error(lua,
                       "c:nemesis: faults: kind '%s' is unknown; see: replisim describe nemesis",
                       name);
        }
        spec->kinds[kind] = true;
        lua_pop(lua, 1);
    }
}

static void read_until(const struct script_value *value)
{
    script_read_value(value);
    if (*(rp_time_ns *)value->target <= script_now(value->lua)) {
        luaL_error(value->lua, "c:nemesis: until_ is a virtual time that has already passed");
    }
}

static void read_recoverable(const struct script_value *value)
{
    *(bool *)value->target = !script_read_number(value);
}

#define NEMESIS(member) SCRIPT_MEMBER(struct sim_nemesis_spec, member)
#define AT_LEAST_1MS    .min = RP_NS_PER_MS, .if_smaller = ": at least 1ms"
static const struct script_option nemesis_options[] = {
    {"faults", SCRIPT_LIST, .read = read_faults, .annotation = "string[]"},
    {"every", SCRIPT_DURATION_RANGE, .to = NEMESIS(every_ns), AT_LEAST_1MS},
    {"heal", SCRIPT_DURATION_RANGE, .to = NEMESIS(heal_ns), AT_LEAST_1MS},
    {"until_", SCRIPT_DURATION, .to = NEMESIS(until_ns), .read = read_until},
    {"max_down", SCRIPT_COUNT, .to = NEMESIS(down_max), .max = SCRIPT_NODE_COUNT_MAX},
    {"recoverable", SCRIPT_FLAG, .to = NEMESIS(may_destroy), .read = read_recoverable},
    {"swarm", SCRIPT_FLAG, .to = NEMESIS(is_swarm)},
    {0},
};

static int call_nemesis(lua_State *lua)
{
    struct sim_nemesis_spec spec;
    sim_nemesis_spec_init(&spec);
    script_read_options(lua, &spec);
    int error = sim_nemesis_new(script_world(lua), &spec);
    return error == 0 ? 0 : luaL_error(lua, "c:nemesis: %s", rp_strerror(error));
}

const struct script_call script_nemesis_calls[] = {
    SCRIPT_CALL("c:nemesis", call_nemesis, RANDOM, CHANGES,
                "Injects random faults in the background.", .options = nemesis_options),
    {0},
};
