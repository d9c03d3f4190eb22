/* Provides the C functions of native.lua: importing objects, running scenarios, and parsing quantities. */
#ifndef REPLISIM_SIM_SEARCH_PREFLIGHT_NATIVE_H
#define REPLISIM_SIM_SEARCH_PREFLIGHT_NATIVE_H

#include "sim/import/import.h"
#include "sim/search/sweep/runner.h"

struct lua_State;

/* All pointers are borrowed. */
struct preflight_host {
    const struct import_options *import_options;
    uint32_t jobs;
    double timeout_s; /* the limit on the real time of one run */
    const struct sweep_clockwork *clockwork;
    bool (*is_interrupted)(void);
    /* Reports the progress of a batch of runs. `state` is NULL when the batch has ended. */
    void (*show_progress)(const char *title, const struct sweep_state *state);
};

/* Adds the functions to the module. The host must outlive the Lua state. May raise a Lua error. */
void preflight_open_native(struct lua_State *lua, struct preflight_host *host);

#endif
