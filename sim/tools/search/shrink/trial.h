/* Runs a scenario in this process for trials.lua, and returns the facts that report.lua judges. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_TRIAL_H
#define REPLISIM_SIM_SEARCH_SHRINK_TRIAL_H

#include <lauxlib.h>

#include "sim/tools/search/shrink/shrink.h"

struct sim_world;

struct shrink_observer {
    void *context;
    void (*begin)(void *context, struct sim_world *world);
    void (*end)(void *context);
};

/* The context of the functions that native.lua declares. */
struct shrink_system {
    const struct shrink_request *request;
    FILE *record;          /* owned; may be NULL (sim/script/record/script_record.h) */
    lua_CFunction witness; /* may be NULL */
    uint64_t *
        courses; /* a `course` (native.lua) for each job of the pool, in shared memory that survives a crash */
    uint64_t *course; /* in a worker, its own element; else NULL */
    char *folder;     /* holds the scenario that the program of --passes-with runs, or NULL */
};

static inline struct shrink_system *shrink_system_of(lua_State *lua)
{
    return lua_touserdata(lua, lua_upvalueindex(1));
}

/* Replaces the shrink.Job on top of the stack with its shrink.Facts. `observer` may be NULL. */
void shrink_simulate(lua_State *lua, const struct shrink_observer *observer);

/* Runs the program of --passes-with on a text, or on the original if that is NULL. Returns NULL if the run passes, and
 * else a clause that says how it ended, which the caller frees. */
char *shrink_run_other_program(const struct shrink_system *system, const char *text);

/* Returns true if a violation with these members is the target, a shrink.Failure or NULL. */
bool shrink_is_target(const json_t *target, const char *property, const char *place,
                      const json_t *fields);

/* Calls a function in a new Lua state. The caller owns the result. A Lua error is a bug, and aborts the program. */
json_t *shrink_call(struct shrink_system system, const char *module, const char *function,
                    json_t *argument);
/* Fills the module sim.tools.search.shrink.native. shrink_call does this itself. */
void shrink_open_native(lua_State *lua, struct shrink_system *system);

#endif
