/* Runs each scenario's worst run again to plot its staleness. Databases keep no curves, but runs are deterministic. */
#ifndef REPLISIM_SIM_SEARCH_RERUN_H
#define REPLISIM_SIM_SEARCH_RERUN_H

#include <jansson.h>

#include "sim/base/builder.h"

struct search_reruns {
    /* The caller sets these members, and zeroes the others. */
    const char *plots; /* the folder of the gnuplot scripts */
    uint32_t jobs;
    double (*now)(void);               /* seconds of a monotonic clock */
    int (*run)(int argc, char **argv); /* Executes `replisim run`, and returns its exit code. */

    /* A temporary folder with a subfolder for each run, which the caller removes. */
    char folder[200];
};

/* Reruns the worst run of each of a report's `scenarios`, and sets two members there: `rerun_folder` if it has plots,
 * and `rerun_note` if it could not be reproduced exactly. Returns false if the temporary folder cannot be created. */
bool search_reruns_run(struct search_reruns *reruns, json_t *scenarios,
                       struct sim_builder *error_out);

#endif
