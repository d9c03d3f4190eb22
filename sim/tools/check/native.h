/* Runs main.lua, and provides the C functions that native.lua declares. */
#ifndef REPLISIM_SIM_PREFLIGHT_NATIVE_H
#define REPLISIM_SIM_PREFLIGHT_NATIVE_H

#include "sim/base/builder.h"
#include "sim/tools/import/import.h"
#include "sim/tools/search/sweep/runner.h"

/* What the sweeps of the scenarios need (sweeps.h). All pointers are borrowed. */
struct preflight_sweeps {
    const char *folder;      /* gets old.db and new.db; NULL if the check has no scenarios */
    const char *version;     /* of the program */
    json_t *supplies;        /* an import.Supply for "model", and one for "target" */
    const char *const *sets; /* those of --config */
    size_t set_count;
    /* Calls many_report_make on the databases that the request names. */
    int (*make_report)(json_t *request, json_t **outcome_out, struct sim_builder *error_out);
};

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
    struct sweep_cache *cache; /* of all runs; may be NULL */
    struct preflight_sweeps sweeps;
};

/* Takes the preflight.Request of main.lua and returns its preflight.Response, which the caller owns. After an
 * internal error, returns NULL and appends a message to `error_out`. */
json_t *preflight_check(json_t *request, struct preflight_host *host,
                        struct sim_builder *error_out);
/* Calls a function of model/run_load.lua, and releases the request. The caller owns the result. */
json_t *preflight_run_load(const char *function, json_t *request);

#endif
