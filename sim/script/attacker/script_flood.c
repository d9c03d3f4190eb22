/* a:flood: the options of a flood (sim/attack/flood.h; docs/reference/scenario-api.md, attackers). */
#include "sim/attack/flood.h"
#include "sim/script/attacker/script_attacker.h"

#define CONNECTIONS_MAX 100000
#define RATE_DEFAULT    100

static const char *const kinds[] = {[SIM_FLOOD_CONNECT] = "connect",
                                    [SIM_FLOOD_GARBAGE] = "garbage",
                                    [SIM_FLOOD_SLOW_FRAME] = "slow-frame",
                                    [SIM_FLOOD_REFUSED] = "refused",
                                    [SIM_FLOOD_FETCHES] = "fetches",
                                    [SIM_FLOOD_COMMANDS] = "commands",
                                    NULL};

#define FLOOD(member) SCRIPT_MEMBER(struct sim_flood_spec, member)
#define UP_TO(limit)  .pass = 1, .max = (limit), .if_smaller = ": must be above 0"
static const struct script_option flood_options[] = {
    {"connections", SCRIPT_DRAWN_COUNT, .to = FLOOD(connection_max), UP_TO(CONNECTIONS_MAX),
     .by_default = "100", .summary = "open at a time"},
    {"rate", SCRIPT_DRAWN_COUNT, .to = FLOOD(rate_per_s), UP_TO(SIM_FLOOD_RATE_MAX),
     .by_default = "100", .summary = "new connections a second"},
    {"kind", SCRIPT_WORD, .to = FLOOD(kind), .words = kinds, .by_default = "connect"},
    {"for_", SCRIPT_DURATION, .to = FLOOD(duration_ns), .pass = 1},
    {0},
};

static int attacker_flood(lua_State *lua)
{
    struct sim_attacker *attacker = script_take_attacker(lua)->self;
    struct sim_pod *target = script_take_node(lua, 2, "a:flood");
    struct sim_flood_spec spec = {SIM_FLOOD_CONNECT, SIM_FLOOD_CONNECTIONS_DEFAULT, RATE_DEFAULT,
                                  0};
    const struct script_table options = script_open_options(lua, &spec);
    script_read_passes(&options, 0, 0);
    if ((spec.kind == SIM_FLOOD_FETCHES || spec.kind == SIM_FLOOD_COMMANDS) &&
        attacker->member == NULL) {
        luaL_error(lua, "a:flood: kind '%s' needs the secret: c:attacker{ member = n }",
                   kinds[spec.kind]);
    }
    script_read_passes(&options, 1, 1);
    if (spec.connection_max > RP_INBOUND_COUNT_MAX) {
        script_check_live(lua, "a:flood", "connections>4096");
    }
    (void)script_expect_effect(lua, "flood", target);
    const bool is_over_at_once = spec.duration_ns == 0 && script_get(lua, 3, "for_");
    if (!is_over_at_once && sim_flood_begin(attacker, target, &spec) != 0) {
        return luaL_error(lua, "a:flood: out of memory");
    }
    return 0;
}

const struct script_call script_flood_calls[] = {
    SCRIPT_CALL(
        "a:flood", attacker_flood, FAULT, CHANGES, "Floods a node with connections.",
        SCRIPT_PARAMETERS({"node", SCRIPT_NODE}), .options = flood_options,
        .details =
            "The call returns immediately. By `kind`, a connection sends nothing (`connect`), "
            "random bytes (`garbage`), a byte a second (`slow-frame`), or requests that must be "
            "`refused`. Members can also send signed `fetches` and `commands` with hostile "
            "contents. The last three kinds change nothing in a correct cluster."),
    {0},
};
