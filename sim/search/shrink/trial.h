/* Runs a scenario in this process for trials.lua, and returns the facts that report.lua judges. */
#ifndef REPLISIM_SIM_SEARCH_SHRINK_TRIAL_H
#define REPLISIM_SIM_SEARCH_SHRINK_TRIAL_H

#include "sim/search/shrink/passes.h"
#include "sim/search/shrink/shrink.h"

struct sim_world;

struct shrink_observer {
    void *context;
    void (*begin)(void *context, struct sim_world *world);
    void (*end)(void *context);
};

/* The context of the callbacks of shrink.System (native.lua). */
struct shrink_system {
    const struct shrink_request *request;
    FILE *record; /* owned; may be NULL (sim/script/record/script_record.h) */
};

/* Replaces the shrink.Job on top of the stack with its shrink.Facts. `observer` may be NULL. */
void shrink_simulate(lua_State *lua, const struct shrink_system *system,
                     const struct shrink_observer *observer);

/* Returns true if a violation with these members is the target, a shrink.Failure or NULL. */
bool shrink_is_target(const json_t *target, const char *property, const char *place,
                      const char *detail);

/* Works like shrink_lua_call, with a shrink.System as the callbacks. `witness` is its function of that name, or NULL. */
json_t *shrink_system_call(const struct shrink_request *request, const char *module,
                           json_t *argument, lua_CFunction witness);

#endif
