/* Runs main.lua, and provides the C functions that native.lua declares. */
#ifndef REPLISIM_SIM_PREFLIGHT_NATIVE_H
#define REPLISIM_SIM_PREFLIGHT_NATIVE_H

#include "sim/base/builder.h"
#include "sim/tools/import/import.h"
#include "sim/tools/search/sweep/runner.h"

/* All pointers are borrowed. */
struct preflight_host {
    const struct import_options *import_options;
    uint32_t jobs;
    double timeout_s; /* the limit on the real time of one run */
    const struct sweep_clockwork *clockwork;
    /* Reports the progress of a batch of runs. `state` is NULL when the batch has ended. */
    void (*show_progress)(const char *title, const struct sweep_state *state);
    /* Creates the directory that takes the place of --out, and returns its path, or NULL if it cannot. */
    const char *(*make_folder)(void);
};

/* Takes the preflight.Request of main.lua and returns its preflight.Response, which the caller owns. After an
 * interrupt or an internal error, returns NULL and appends a message to `error_out`. */
json_t *preflight_check(json_t *request, struct preflight_host *host,
                        struct sim_builder *error_out);

#endif
