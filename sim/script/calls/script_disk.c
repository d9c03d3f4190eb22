/* Calls about a node's disk and memory: faults, size, scrub and snapshots (docs/reference/calls.md). */
#include "sim/cluster/pod_memory.h"
#include "sim/cluster/timed_fault.h"
#include "sim/cluster/volume_snapshot.h"
#include "sim/script/calls/calls.h"
#include "sim/ports/store/store.h"

/* The value false ends a fault. */
static void read_fault(const struct script_value *value)
{
    const bool is_set = !script_is_false(value->lua, -1);
    *(struct script_disk_change *)value->target =
        (struct script_disk_change){true, is_set, is_set ? script_read_number(value) : 0};
}

#define TYPE_OF_FLAG     SCRIPT_FLAG
#define TYPE_OF_CHANCE   SCRIPT_CHANCE
#define TYPE_OF_DURATION SCRIPT_DURATION
#define TYPE_OF_PERIOD   SCRIPT_DURATION
#define TYPE_OF_SIZE     SCRIPT_SIZE
#define DISK(member)     SCRIPT_MEMBER(struct script_disk_options, member)
#define DISK_OPTION(name, key, value, member, about, ...)                                          \
    {key,                                                                                          \
     TYPE_OF_##value,                                                                              \
     .to = DISK(changes[FAULT_DISK_##name]),                                                       \
     .given = DISK(is_any),                                                                        \
     .read = read_fault,                                                                           \
     .may_be_false = true,                                                                         \
     .summary = (about)},
static const struct script_option disk_options[] = {
    FAULT_DISK_TABLE(DISK_OPTION) SCRIPT_FOR(DISK(duration_ns)), {0}};

static int node_disk(lua_State *lua)
{
    struct script_disk_options options = {.is_any = false};
    const struct script_disk_change *changes = options.changes;
    struct sim_pod *pod = script_self(lua);
    struct fault_disk_spec faults = sim_store_faults(sim_pod_store(pod));
    script_read_options(lua, &options);
    if (options.duration_ns != 0 && (!options.is_any || changes[FAULT_DISK_STUCK].is_given)) {
        return luaL_error(lua, "n:disk: for_ needs a fault, and `stuck` has its own duration");
    }
    /* A changed value makes `stuck` count from this call, also when it is as long as the last one. */
    if (changes[FAULT_DISK_STUCK].is_given && faults.stuck_ns != 0) {
        faults.stuck_ns = 1;
        sim_store_set_faults(sim_pod_store(pod), &faults);
    }
    if (!options.is_any) {
        memset(&faults, 0, sizeof faults);
    }
    for (size_t row = 0; row < FAULT_DISK_COUNT; row += 1) {
        if (changes[row].is_given) {
            sim_timed_fault_begin(pod, SIM_SETTING_DISK, (uint32_t)row, options.duration_ns);
            fault_disk_change(&faults, (enum fault_disk_kind)row, changes[row].is_set,
                              changes[row].value);
        }
        if (changes[row].is_set) {
            sim_effects_arm(sim_world_reach(sim_pod_world(pod)), fault_disk_rows[row].name,
                            sim_pod_label(pod), sim_store_number(sim_pod_store(pod)));
        }
    }
    sim_pod_set_disk(pod, &faults);
    return 0;
}

struct memory_fault {
    sim_chance chance;
    rp_time_ns duration_ns;
};

static const struct script_option memory_options[] = {
    {"fail", SCRIPT_CHANCE, .to = SCRIPT_MEMBER(struct memory_fault, chance)},
    {"for_", SCRIPT_DURATION, .to = SCRIPT_MEMBER(struct memory_fault, duration_ns),
     .if_smaller = " must be above 0"},
    {0},
};

static int node_memory(lua_State *lua)
{
    struct memory_fault fault = {0, 0};
    script_read_options(lua, &fault);
    if (fault.chance == 0 && fault.duration_ns != 0) {
        return luaL_error(lua, "n:memory: for_ needs a probability above 0, such as fail = 1");
    }
    sim_pod_set_memory_fault(script_self(lua), fault.chance, fault.duration_ns);
    return 0;
}

static int node_resize(lua_State *lua)
{
    lua_settop(lua, 2);
    sim_pod_set_capacity(script_self(lua), script_draw_size(lua, 2, "n:resize"));
    return 0;
}

/* n:scrub(): not awaited, since it ends when every file was read. */
static int node_scrub(lua_State *lua)
{
    sim_pod_scrub(script_self(lua));
    return 0;
}

/* ---- Snapshots. They have names and no handles, so that a recording can tell both calls. ---- */

static struct rp_view take_name(lua_State *lua, int index, const char *call)
{
    if (lua_type(lua, index) != LUA_TSTRING || lua_rawlen(lua, index) == 0) {
        luaL_error(lua, "%s: expected the name of a snapshot, such as \"monday\"", call);
    }
    return rp_view_text(script_take_text(lua, index, call));
}

static int node_snapshot_volume(lua_State *lua)
{
    static const char call[] = "n:snapshot_volume";
    struct sim_pod *pod = script_self(lua);
    if (sim_pod_is_gone(pod)) {
        return script_refuse_gone_self(lua);
    }
    lua_settop(lua, 2);
    if (lua_isnil(lua, 2)) {
        lua_pushfstring(lua, "%s@%I", script_push_label(lua, pod),
                        (lua_Integer)sim_pod_snapshot_count(pod) + 1);
    }
    const struct rp_view name = take_name(lua, -1, call);
    int error = sim_pod_snapshot_volume(pod, name);
    if (error == RP_ERR_INVALID) {
        return luaL_error(lua, "%s: %s already has a snapshot '%s'", call,
                          script_push_label(lua, pod), (const char *)name.bytes);
    }
    return error == 0 ? 1 : luaL_error(lua, "%s: %s", call, rp_strerror(error));
}

static void read_source(const struct script_value *value)
{
    size_t count = 0;
    struct sim_pod **pods = script_take_nodes(value->lua, -1, value->what, true, &count);
    if (count != 1) {
        luaL_error(value->lua, "%s: expected one node", value->what);
    }
    *(struct sim_pod **)value->target = pods[0];
}

static const struct script_option restore_options[] = {
    {"from", SCRIPT_NODE, .read = read_source,
     .summary = "restores the snapshot of another node, of any cluster"},
    {0},
};

static int node_restore_volume(lua_State *lua)
{
    static const char call[] = "n:restore_volume";
    struct sim_pod *source = NULL;
    script_read_options(lua, &source);
    source = source != NULL ? source : script_take_node(lua, 1, call);
    script_check_receiver(lua);
    script_check_change(lua);
    struct sim_pod *pod = script_self(lua);
    if (sim_pod_is_gone(pod)) {
        return script_refuse_gone_self(lua);
    }
    int error = sim_pod_restore_volume(pod, source, take_name(lua, 2, call));
    if (error == RP_ERR_UNSUPPORTED) {
        return luaL_error(lua, "%s: from: ideal consensus keeps no log on a volume", call);
    }
    if (error == RP_ERR_NOT_FOUND) {
        return luaL_error(lua, "%s: %s has no snapshot '%s': n:snapshot_volume takes one", call,
                          script_push_label(lua, source), lua_tostring(lua, 2));
    }
    if (error == RP_ERR_BUSY) {
        return script_prevented(lua, script_controls_alone(pod),
                                "%s is running and using its volume: n:stop or n:kill it first",
                                sim_pod_display_name(pod));
    }
    return error == 0 ? script_succeeded(lua) : luaL_error(lua, "%s: %s", call, rp_strerror(error));
}

/* ---- Snapshots of the manifest ---- */

#define KIND_TEXT(name, text) text,

struct snapshot_damage {
    enum fault_snapshot_kind kind;
    bool is_incoming;
};

static const char *const snapshot_kinds[] = {FAULT_SNAPSHOT_TABLE(KIND_TEXT) NULL};
static const struct script_option corrupt_snapshot_options[] = {
    {"kind", SCRIPT_WORD, .to = SCRIPT_MEMBER(struct snapshot_damage, kind),
     .words = snapshot_kinds, .by_default = "flip"},
    {"incoming", SCRIPT_FLAG, .to = SCRIPT_MEMBER(struct snapshot_damage, is_incoming),
     .by_default = "false",
     .summary = "damages the next snapshot that the node receives, in memory only"},
    {0},
};

static int node_corrupt_snapshot(lua_State *lua)
{
    struct sim_pod *pod = script_self(lua);
    if (sim_pod_is_gone(pod)) {
        return script_refuse_gone_self(lua);
    }
    struct snapshot_damage damage = {FAULT_SNAPSHOT_FLIP, false};
    if (script_is_false(lua, 2)) {
        sim_pod_mend_snapshot(pod);
        return 0;
    }
    script_read_options(lua, &damage);
    if (damage.is_incoming) {
        sim_pod_corrupt_next_snapshot(pod, damage.kind);
        return 0;
    }
    lua_pushboolean(lua, sim_pod_corrupt_snapshot(pod, damage.kind));
    return 1;
}

const struct script_call script_disk_calls[] = {
    SCRIPT_CALL("n:disk", node_disk, FAULT, CHANGES,
                "Sets disk faults. An empty table ends all of them.", .effect = SCRIPT_SETS,
                .options = disk_options, .works_in_drills = true,
                .details = "Faults add up, and false ends one. They belong to the volume, so a "
                           "kept volume takes them to the next pod. Delays and write errors also "
                           "affect the consensus log; `torn` and `lie_about_sync` do not."),
    SCRIPT_CALL(
        "n:memory", node_memory, FAULT, CHANGES,
        "Makes the node's allocations fail. An empty table ends that.", .effect = SCRIPT_SETS,
        .options = memory_options,
        .details =
            "The fault survives restarts. Applying the log can fail only in a process that starts "
            "after the first call. Allocations of libraft, the ports and start-up never fail."),
    SCRIPT_CALL(
        "n:resize", node_resize, FAULT, CHANGES, "Changes the size of the volume.",
        .effect = SCRIPT_LASTS, SCRIPT_PARAMETERS({"size", SCRIPT_SIZE}),
        .details =
            "The change is permanent. A volume that becomes too small is full, and loses nothing."),
    SCRIPT_CALL("n:scrub", node_scrub, FAULT, CHANGES, "Makes the node verify all its files."),
    SCRIPT_CALL("n:snapshot_volume", node_snapshot_volume, FAULT, CHANGES,
                "Takes a snapshot of the volume, and returns its name.",
                SCRIPT_PARAMETERS({"name?", SCRIPT_TEXT}), .result = "string?, string?",
                .details = "On a running node it holds what a power loss would leave, including "
                           "the consensus log."),
    SCRIPT_CALL("n:restore_volume", node_restore_volume, FAULT, UNGUARDED,
                "Restores a snapshot while the node is down.", .effect = SCRIPT_LASTS,
                SCRIPT_PARAMETERS({"name", SCRIPT_TEXT}), .options = restore_options,
                .result = SCRIPT_SUCCESS,
                .details =
                    "If all volumes are restored before the next election, newer files are `lost`. "
                    "If only a majority is, force a new cluster, or `consensus-safe` is violated."),
    SCRIPT_CALL(
        "n:corrupt_snapshot", node_corrupt_snapshot, FAULT, CHANGES,
        "Damages the stored snapshot of the manifest; false repairs it.", .effect = SCRIPT_LASTS,
        .options = corrupt_snapshot_options, .accepts_false = true, .result = "boolean?, string?",
        .details = "It returns whether there is one (see `c:snapshot`). After `flip`, `truncate` "
                   "or `unfinished` (truncated with a valid checksum), `current` exits at each "
                   "start. It skips the invalid entries of the other kinds."),
    {0},
};
