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
    double deadline_s; /* on the clock of `clockwork`: no run continues after it */
    /* `share` estimates how much of the whole check is done. */
    void (*show_progress)(const char *title, uint64_t run_count, double share);
    void (*print_line)(const char *text); /* on standard error */
    /* Takes a pattern for the scenarios to write. Returns false after printing why --out cannot be used. */
    bool (*check_folder)(const char *scenarios);
    /* Creates the directory that takes the place of --out, and returns its path, or NULL if it cannot. */
    const char *(*make_folder)(void);
    /* These serve --scenarios (scenarios.lua). Each borrows a record, and returns a new one. */
    json_t *(*sweep)(const struct preflight_host *host, const json_t *sweep);
    json_t *(*examine)(const struct preflight_host *host, const json_t *sweep);
    json_t *(*report)(const struct preflight_host *host, const json_t *options);
    const void *sweeps; /* their state */
};

/* Takes the preflight.Request of main.lua and returns its preflight.Response, which the caller owns. After an
 * internal error, returns NULL and appends a message to `error_out`. */
json_t *preflight_check(json_t *request, struct preflight_host *host,
                        struct sim_builder *error_out);

#endif
