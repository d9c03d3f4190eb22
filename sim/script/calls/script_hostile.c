/* n:hostile{...}: the misdeed, and which paths it is meant for (docs/reference/calls.md). */
#include "sim/script/calls/calls.h"

#define FILTERS_KEY "script.hostile" /* pod to filter: it lives as long as the misdeed */

/* A list of exact paths, or one pattern; in Lua's memory, the texts behind it. */
struct filter {
    struct script *script;
    bool is_pattern;
    size_t count;
    struct rp_view texts[];
};

/* ---- From the network: is this path meant? ------------------------------------------------------ */

/* The argument is an array of the path and the pattern. */
static int match_pattern(lua_State *lua)
{
    const struct rp_view *texts = lua_touserdata(lua, 1);
    lua_pushboolean(lua, script_find(lua, texts[0], texts[1]));
    return 1;
}

/* No coroutine runs meanwhile, so the limit counts each match for itself. */
static bool matches_pattern(const struct filter *filter, struct rp_view path)
{
    struct script *script = filter->script;
    if (script->is_over || script_story_is_dropped(script)) {
        return false;
    }
    script_rest(script);
    if (!script_pcall_with(script, match_pattern, (struct rp_view[]){path, filter->texts[0]}, 1)) {
        script_story_fail(script);
        return false;
    }
    bool is_match = lua_toboolean(script->lua, -1) != 0;
    lua_pop(script->lua, 1);
    return is_match;
}

static bool matches(void *context, struct rp_view path)
{
    const struct filter *filter = context;
    if (filter->is_pattern) {
        return matches_pattern(filter, path);
    }
    for (size_t row = 0; row < filter->count; row += 1) {
        if (rp_view_equal(filter->texts[row], path)) {
            return true;
        }
    }
    return false;
}

/* ---- The filter ---------------------------------------------------------------------------------- */

/* Leaves the filter of the value at `paths` on the stack; the strings are kept in its user value. */
static struct filter *push_filter(lua_State *lua, int paths)
{
    bool is_list = lua_istable(lua, paths);
    size_t count = is_list ? (size_t)luaL_len(lua, paths) : 1;
    if (count > SCRIPT_FILE_COUNT_MAX) {
        luaL_error(lua, "n:hostile: paths: more than a million paths");
    }
    struct filter *filter =
        script_push_block(lua, sizeof *filter + count * sizeof filter->texts[0], NULL);
    filter->script = script_of(lua);
    filter->is_pattern = !is_list;
    lua_createtable(lua, (int)count, 0);
    for (size_t row = 0; row < count; row += 1) {
        if (is_list) {
            lua_rawgeti(lua, paths, (lua_Integer)row + 1);
        } else {
            lua_pushvalue(lua, paths);
        }
        if (lua_type(lua, -1) != LUA_TSTRING) {
            luaL_error(lua, "n:hostile: paths: expected a list of paths or a pattern, got %s",
                       luaL_typename(lua, -1));
        }
        filter->texts[row] = script_view(lua, -1);
        lua_rawseti(lua, -2, (lua_Integer)row + 1);
    }
    filter->count = count;
    lua_setiuservalue(lua, -2, 1);
    if (filter->is_pattern) {
        (void)script_find(lua, rp_view_text("a"), filter->texts[0]); /* its errors belong here */
    }
    return filter;
}

/* ---- The call -------------------------------------------------------------------------------------- */

static void read_kind(const struct script_value *value)
{
    const char *name = script_take_text(value->lua, -1, value->what);
    if (!fault_hostile_parse(rp_view_text(name), value->target)) {
        luaL_error(value->lua, "n:hostile: kind '%s' is unknown; see: replisim list faults", name);
    }
}

#define KIND_TEXT(name, text, ...) text,
#define HOSTILE(member)            SCRIPT_MEMBER(struct script_hostile_options, member)
static const char *const kinds[] = {FAULT_HOSTILE_TABLE(KIND_TEXT) NULL};
static const struct script_option hostile_options[] = {
    {"kind", SCRIPT_WORD, .to = HOSTILE(spec.kind), .read = read_kind, .words = kinds,
     .is_required = true},
    {"p", SCRIPT_CHANCE, .to = HOSTILE(spec.chance), .by_default = "1",
     .summary = "probability for each fetch"},
    {"for_", SCRIPT_DURATION, .to = HOSTILE(duration_ns), .pass = 1,
     .if_smaller = " must be above 0"},
    {"paths", SCRIPT_LIST, .is_manual = true, .annotation = "string[]|string", .by_default = "all",
     .summary = "a list of paths, or one Lua pattern"},
    {"after_bytes", SCRIPT_SIZE, .to = HOSTILE(spec.after_bytes),
     .given = HOSTILE(spec.has_after_bytes),
     .summary = "correct bytes in each answer before its body changes: by default 0, random for "
                "`short-body`, and "
                "all for `long-body`"},
    {0},
};

static int node_hostile(lua_State *lua)
{
    _Static_assert(FAULT_CHANCE_ALWAYS == SIM_CHANCE_ALWAYS, "one unit of chance");
    struct script_hostile_options options = {.spec.chance = FAULT_CHANCE_ALWAYS};
    const bool is_set = !lua_isnoneornil(lua, 2);
    if (is_set) {
        script_read_options(lua, &options);
    }
    if (script_get(lua, 2, "paths")) {
        options.spec.context = push_filter(lua, lua_gettop(lua));
        options.spec.matches = matches;
    }
    sim_pod_set_hostile(script_self(lua), is_set ? &options.spec : NULL, options.duration_ns);
    if (options.duration_ns != 0) { /* The former filter applies again later, so both are kept. */
        (void)luaL_ref(lua, LUA_REGISTRYINDEX);
        return 0;
    }
    /* The filter (or nil) on top of the stack takes the place of the pod's former one. */
    (void)luaL_getsubtable(lua, LUA_REGISTRYINDEX, FILTERS_KEY);
    lua_pushvalue(lua, -2);
    lua_rawsetp(lua, -2, script_self(lua));
    return 0;
}

const struct script_call script_hostile_calls[] = {
    SCRIPT_CALL("n:hostile", node_hostile, FAULT, CHANGES,
                "Makes the node answer fetches wrongly; nil ends that.", .effect = SCRIPT_SETS,
                .options = hostile_options, .works_in_drills = true,
                .details =
                    "The fault survives restarts, and the checks do not count the node as a holder "
                    "of its files. A node may resume a download at the same peer, so `after_bytes` "
                    "must be small to force it to another. A second call ends the answers that are "
                    "stalled. [faults.md](faults.md#hostile-members) explains the kinds."),
    {0},
};
