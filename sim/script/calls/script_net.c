/* c.net: partitions, links, refusals and how streams are cut (docs/reference/calls.md). */
#include "fault/link.h"
#include "sim/cluster/timed_fault.h"
#include "sim/ports/net/net.h"
#include "sim/script/calls/calls.h"

#define SEGMENT_SIZES_MAX 16

/* Receives the options of the calls in this file. */
struct link_change {
    bool is_oneway, is_coalesced;
    rp_time_ns duration_ns, stall_ns, late_ns;
    uint64_t shared_bytes_per_s;
    struct sim_link_faults faults;
    size_t sizes_bytes[SEGMENT_SIZES_MAX], size_count;
};
#define CHANGE(member) SCRIPT_MEMBER(struct link_change, member)

static struct sim_net *net_of(lua_State *lua)
{
    return sim_world_net(script_world(lua));
}

/* A node, a list of nodes or "all", in memory of the Lua state. */
struct side {
    struct sim_pod **pods;
    sim_site *sites;
    size_t count;
};

static struct side take_side(lua_State *lua, int index)
{
    struct side side;
    side.pods = script_take_nodes(lua, index, script_call_name(lua), false, &side.count);
    side.sites = lua_newuserdatauv(lua, (side.count + 1) * sizeof *side.sites, 0);
    for (size_t at = 0; at < side.count; at += 1) {
        side.sites[at] = sim_pod_site(side.pods[at]);
    }
    return side;
}

/* The two sets of nodes that are the first arguments of a call. */
struct sides {
    struct side left, right;
};

static struct sides take_sides(lua_State *lua)
{
    struct sides sides;
    sides.left = take_side(lua, 2);
    sides.right = take_side(lua, 3);
    return sides;
}

/* ---- Partitions --------------------------------------------------------------------------------- */

static const struct script_option partition_options[] = {
    {"oneway", SCRIPT_FLAG, .to = CHANGE(is_oneway), .by_default = "false",
     .summary = "only from a to b"},
    SCRIPT_FOR(CHANGE(duration_ns)),
    {0},
};

static int net_partition(lua_State *lua)
{
    struct link_change change = {.is_oneway = false};
    script_read_options(lua, &change);
    const struct sides sides = take_sides(lua);
    sim_net_partition(net_of(lua), sides.left.sites, sides.left.count, sides.right.sites,
                      sides.right.count, change.is_oneway, change.duration_ns);
    return 0;
}

static const struct script_option duration_options[] = {SCRIPT_FOR(CHANGE(duration_ns)), {0}};

static int net_isolate(lua_State *lua)
{
    struct link_change change = {.duration_ns = 0};
    script_read_options(lua, &change);
    const struct side side = take_side(lua, 2);
    for (size_t at = 0; at < side.count; at += 1) {
        sim_net_isolate(net_of(lua), side.sites[at], change.duration_ns);
    }
    return 0;
}

#define FIREWALL(member) SCRIPT_MEMBER(struct sim_firewall_spec, member)
static const struct script_option firewall_options[] = {
    {"idle", SCRIPT_DURATION, .to = FIREWALL(idle_ns), .if_smaller = ": must be longer than 0",
     .if_missing = ": is missing"},
    {"action", SCRIPT_EITHER, .to = FIREWALL(is_reset), .words = SCRIPT_WORDS("drop", "reset"),
     .by_default = "drop"},
    SCRIPT_FOR(FIREWALL(duration_ns)),
    {0},
};

static int net_firewall(lua_State *lua)
{
    struct sim_firewall_spec spec = {.idle_ns = 0};
    script_read_options(lua, &spec);
    const struct sides sides = take_sides(lua);
    sim_net_firewall(net_of(lua), sides.left.sites, sides.left.count, sides.right.sites,
                     sides.right.count, &spec);
    return 0;
}

static int net_heal(lua_State *lua)
{
    sim_net_heal(net_of(lua));
    sim_world_stale_names(script_world(lua), 0, false);
    return 0;
}

/* ---- Links -------------------------------------------------------------------------------------- */

/* Each directed link between two different nodes of the pair. */
static int each_link(lua_State *lua, struct sides sides, const struct link_change *change,
                     void (*apply)(struct sim_net *, struct sim_pod *, sim_site,
                                   const struct link_change *))
{
    struct sim_net *net = net_of(lua);
    for (size_t left = 0; left < sides.left.count; left += 1) {
        for (size_t right = 0; right < sides.right.count; right += 1) {
            if (sides.left.sites[left] == sides.right.sites[right]) {
                continue;
            }
            apply(net, sides.left.pods[left], sides.right.sites[right], change);
            if (!change->is_oneway) {
                apply(net, sides.right.pods[right], sides.left.sites[left], change);
            }
        }
    }
    return 0;
}

static void change_link(struct sim_net *net, struct sim_pod *pod, sim_site to,
                        const struct link_change *change)
{
    const sim_site from = sim_pod_site(pod);
    struct sim_link_faults faults = change->faults;
    faults.late_ns = sim_net_link(net, from, to)->late_ns; /* c.net:late is its own call */
    faults.is_lasting = change->duration_ns == 0;
    sim_timed_fault_begin(pod, SIM_SETTING_LINK, to, change->duration_ns);
    sim_net_set_link(net, from, to, &faults);
    faults.has_loss = faults.has_loss && faults.loss != 0; /* `loss = 0` ends a fault. */
    if (sim_link_is_impaired(&faults) || change->stall_ns != 0) {
        sim_net_arm(net, "link", from, to);
    }
    if (change->stall_ns != 0 || change->duration_ns == 0) { /* A lasting change ends a stall. */
        sim_net_stall(net, from, to, change->stall_ns);
    }
}

/* A single duration is the upper end of the jitter. */
static void read_jitter(const struct script_value *value)
{
    struct sim_range *jitter_ns = value->target;
    script_read_value(value);
    jitter_ns->low = jitter_ns->low == jitter_ns->high ? 0 : jitter_ns->low;
}

/* The faults of fault/link.h follow `shared_bandwidth`. Errors list `reorder` before `duplicate`, which is read first. */
#define LINK_NUMBER(name, ...) LINK_##name,
enum { LINK_SHARED_BANDWIDTH = 4, FAULT_LINK_TABLE(LINK_NUMBER) LINK_STALL };
#define LINK_ROW(row) ((row) + ((row) == LINK_DUPLICATE) - ((row) == LINK_REORDER))
#define LINK_OPTION(name, key, value, member, low, high, about)                                    \
    [LINK_ROW(LINK_##name)] = {key, SCRIPT_##value, .to = CHANGE(faults.member),                   \
                               .pass = LINK_##name >= LINK_REORDER, .summary = (about)},
static const struct script_option link_options[] = {
    {"latency", SCRIPT_DURATION_RANGE, .to = CHANGE(faults.latency_ns),
     .given = CHANGE(faults.has_latency)},
    {"jitter", SCRIPT_DURATION_RANGE, .to = CHANGE(faults.jitter_ns), .read = read_jitter},
    {"loss", SCRIPT_CHANCE, .to = CHANGE(faults.loss), .given = CHANGE(faults.has_loss)},
    {"bandwidth", SCRIPT_RATE, .to = CHANGE(faults.bandwidth_bytes_per_s),
     .summary = "of each pair of nodes"},
    {"shared_bandwidth", SCRIPT_RATE, .to = CHANGE(shared_bytes_per_s),
     .summary = "of all pairs together, in each direction; connections get equal shares"},
    FAULT_LINK_TABLE(LINK_OPTION) /* each with its comma */
        [LINK_STALL] = {"stall", SCRIPT_DURATION, .to = CHANGE(stall_ns), .pass = 1,
                        .summary = "a time in which no data passes"},
    {"oneway", SCRIPT_FLAG, .to = CHANGE(is_oneway), .pass = 2, .by_default = "false",
     .summary = "only from a to b"},
    SCRIPT_FOR(CHANGE(duration_ns)),
    {0},
};

/* Gives all links from the left to the right one new pipe. */
static void share_one_way(lua_State *lua, struct sides sides, struct link_change change)
{
    change.is_oneway = true;
    change.faults.pipe = sim_net_new_pipe(net_of(lua), change.shared_bytes_per_s, sides.left.sites,
                                          sides.left.count, sides.right.sites, sides.right.count);
    (void)each_link(lua, sides, &change, change_link);
}

static int net_link(lua_State *lua)
{
    struct link_change change = {.is_oneway = false};
    lua_settop(lua, 4);
    const struct script_table options = script_open_options(lua, &change);
    script_read_passes(&options, 0, 1);
    const struct sides sides = take_sides(lua);
    script_read_passes(&options, 2, 2);
    if (change.shared_bytes_per_s == 0) {
        if (change.duration_ns != 0 && !sim_link_is_impaired(&change.faults)) {
            return luaL_error(lua,
                              "net:link: for_ needs a fault, and `stall` has its own duration");
        }
        return each_link(lua, sides, &change, change_link);
    }
    /* Where the sides overlap, a link runs in both directions, and the later pipe takes it. */
    if (!change.is_oneway) {
        share_one_way(lua, (struct sides){sides.right, sides.left}, change);
    }
    share_one_way(lua, sides, change);
    return 0;
}

static void change_late(struct sim_net *net, struct sim_pod *pod, sim_site to,
                        const struct link_change *change)
{
    struct sim_link_faults faults = *sim_net_link(net, sim_pod_site(pod), to);
    faults.late_ns = change->late_ns;
    sim_timed_fault_begin(pod, SIM_SETTING_LATE, to, change->duration_ns);
    sim_net_set_link(net, sim_pod_site(pod), to, &faults);
    if (faults.late_ns != 0) {
        sim_net_arm(net, "late", sim_pod_site(pod), to);
    }
}

static int net_late(lua_State *lua)
{
    struct link_change change = {.late_ns = script_draw_duration(lua, 4, "net:late")};
    script_read_options(lua, &change);
    return each_link(lua, take_sides(lua), &change, change_late);
}

static void change_segments(struct sim_net *net, struct sim_pod *pod, sim_site to,
                            const struct link_change *change)
{
    /* Checked before: at most 16 sizes, none of them 0. */
    (void)!sim_net_segment(net, sim_pod_site(pod), to, change->sizes_bytes, change->size_count,
                           change->is_coalesced);
}

/* Reads one size, or a list of them. */
static void read_sizes(const struct script_value *value)
{
    lua_State *lua = value->lua;
    struct link_change *change = value->target;
    const int list = lua_gettop(lua);
    const lua_Integer count = lua_istable(lua, list) ? luaL_len(lua, list) : 1;
    if (count < 1 || count > SEGMENT_SIZES_MAX) {
        luaL_error(lua, "net:segment: sizes must be a list of 1 to 16 sizes");
    }
    for (lua_Integer index = 1; index <= count; index += 1) {
        if (lua_istable(lua, list)) {
            lua_rawgeti(lua, list, index);
        }
        change->sizes_bytes[change->size_count] = script_draw_size(lua, -1, value->what);
        if (change->sizes_bytes[change->size_count++] == 0) {
            luaL_error(lua, "net:segment: a size must be above 0");
        }
        lua_settop(lua, list);
    }
}

static const struct script_option segment_options[] = {
    {"sizes", SCRIPT_LIST, .read = read_sizes, .annotation = "replisim.Size[]|replisim.Size"},
    {"coalesce", SCRIPT_FLAG, .to = CHANGE(is_coalesced)},
    {0},
};

static int net_segment(lua_State *lua)
{
    struct link_change change = {.is_coalesced = false};
    lua_settop(lua, 4);
    script_read_options(lua, &change);
    return each_link(lua, take_sides(lua), &change, change_segments);
}

/* ---- Inbound ------------------------------------------------------------------------------------- */

/* The argument after the nodes is a table of options, or a boolean. With false, only this call's own fault ends. */
static int net_set_inbound(lua_State *lua)
{
    const enum sim_net_inbound inbound = (enum sim_net_inbound)script_running_call(lua)->argument;
    struct link_change change = {.duration_ns = 0};
    const bool is_set = !script_is_false(lua, 3);
    if (!lua_isboolean(lua, 3)) {
        script_read_options(lua, &change);
    }
    const struct side side = take_side(lua, 2);
    for (size_t at = 0; at < side.count; at += 1) {
        if (is_set || sim_net_inbound(net_of(lua), side.sites[at]) == inbound) {
            sim_timed_fault_begin(side.pods[at], SIM_SETTING_INBOUND, 0, change.duration_ns);
            sim_net_set_inbound(net_of(lua), side.sites[at], is_set ? inbound : SIM_NET_ANSWERS);
        }
    }
    return 0;
}

static int net_reuse_handles(lua_State *lua)
{
    sim_net_reuse_handles(net_of(lua), script_take_bool(lua, 2, "net:reuse_handles"));
    return 0;
}

/* ---- Names --------------------------------------------------------------------------------------- */

static const struct script_option stale_dns_options[] = {
    {"reuse", SCRIPT_FLAG, .to = SCRIPT_WHOLE(bool), .by_default = "false",
     .summary = "a pod of another cluster, or else the next new pod, has the old address"},
    {0},
};

static int net_stale_dns(lua_State *lua)
{
    bool is_reused = false;
    lua_settop(lua, 3);
    rp_time_ns stale_ns = script_draw_duration(lua, 2, "net:stale_dns");
    script_read_options(lua, &is_reused);
    sim_world_stale_names(script_world(lua), stale_ns, is_reused);
    return 0;
}

#define SIDES SCRIPT_PARAMETERS({"a", SCRIPT_NODES}, {"b", SCRIPT_NODES})
const struct script_call script_net_calls[] = {
    SCRIPT_CALL("net:partition", net_partition, FAULT, CHANGES,
                "Drops all packets between a and b.", SIDES, .options = partition_options),
    SCRIPT_CALL("net:isolate", net_isolate, FAULT, CHANGES, "Drops all packets to and from nodes.",
                SCRIPT_PARAMETERS({"nodes", SCRIPT_NODES}), .options = duration_options),
    SCRIPT_CALL("net:firewall", net_firewall, FAULT, CHANGES,
                "Adds a firewall that forgets idle connections.", SIDES,
                .options = firewall_options,
                .details = "Later data on such a connection is dropped, or its sender is reset. "
                           "Keep-alive probes are not simulated, so this is the worst case: a real "
                           "node probes after 5 s. Consensus redials after 10.25 s, or 0.25 s "
                           "after a reset, and closes connections that are idle for 60 s."),
    SCRIPT_CALL("net:heal", net_heal, FAULT, CHANGES, "Ends all network faults.",
                .effect = SCRIPT_ENDS),
    SCRIPT_CALL("net:link", net_link, FAULT, CHANGES,
                "Replaces the properties of the links between a and b.", .effect = SCRIPT_SETS,
                SIDES, .options = link_options, .needs_options = true,
                .details = "`latency`, `loss` and `bandwidth` default to those of `network`. The "
                           "bandwidth of each node still applies. A pair leaves its "
                           "`shared_bandwidth` when a later call or a random fault replaces its "
                           "properties, and at `c.net:heal`; `network.zone_bandwidth` stays. With "
                           "\"all\" on both sides, all traffic shares one limit."),
    SCRIPT_CALL(
        "net:late", net_late, FAULT, CHANGES, "Delays all data and closes between a and b.",
        .effect = SCRIPT_SETS,
        SCRIPT_PARAMETERS({"a", SCRIPT_NODES}, {"b", SCRIPT_NODES}, {"delay", SCRIPT_DURATION}),
        .options = duration_options),
    SCRIPT_CALL("net:segment", net_segment, FAULT, CHANGES,
                "Splits or joins the bytes between a and b.", .effect = SCRIPT_SETS, SIDES,
                .options = segment_options, .needs_options = true),
    SCRIPT_CALL("net:refuse", net_set_inbound, FAULT, CHANGES,
                "Refuses new connections to nodes; false ends that.", .effect = SCRIPT_SETS,
                .argument = SIM_NET_REFUSES, SCRIPT_PARAMETERS({"nodes", SCRIPT_NODES}),
                .options = duration_options, .accepts_false = true),
    SCRIPT_CALL("net:blackhole", net_set_inbound, FAULT, CHANGES,
                "Leaves new connections to nodes unanswered; false ends that.",
                .effect = SCRIPT_SETS, .argument = SIM_NET_BLACKHOLE,
                SCRIPT_PARAMETERS({"nodes", SCRIPT_NODES}), .options = duration_options,
                .accepts_false = true),
    SCRIPT_CALL("net:reuse_handles", net_reuse_handles, FAULT, CHANGES,
                "Gives each new connection the lowest free handle.", .effect = SCRIPT_SETS,
                SCRIPT_PARAMETERS({"on", SCRIPT_FLAG})),
    SCRIPT_CALL("net:stale_dns", net_stale_dns, FAULT, CHANGES,
                "Keeps the old addresses of replaced pods in DNS.", .effect = SCRIPT_SETS,
                SCRIPT_PARAMETERS({"duration", SCRIPT_DURATION}), .options = stale_dns_options),
    {0},
};
