/* Runs each scenario's worst run again to plot its timeline. Databases keep no curves, but runs are deterministic. */
#ifndef REPLISIM_SIM_SEARCH_RERUN_H
#define REPLISIM_SIM_SEARCH_RERUN_H

#include <jansson.h>

#include "sim/base/builder.h"

struct search_reruns {
    /* The caller sets these members, and zeroes the others. */
    uint32_t jobs;
    double (*now)(void); /* seconds of a monotonic clock */
    bool (*is_interrupted)(void);
    int (*run)(int argc, char **argv); /* Executes `replisim run`, and returns its exit code. */
    const char *(*locate)(const char *word); /* Returns the path that `run` takes a name for. */

    /* A temporary folder with a subfolder for each run, which the caller removes. */
    char folder[200];
};

/* Reruns the member `example` of each of a report's `scenarios`, and of its `baseline` if it has one. Sets these members
 * next to `example`: `rerun_problem` if the run is not possible, and otherwise `rerun_folder` with its result files,
 * `rerun_result` with a part of its result.json, and `is_rerun_exact` if the fingerprint is the original's.
 * Returns false if the temporary folder cannot be created. */
bool search_reruns_run(struct search_reruns *reruns, json_t *scenarios,
                       struct sim_builder *error_out);

#endif
