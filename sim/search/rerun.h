/* Runs each scenario's worst run again to plot its staleness. Databases keep no curves, but runs are deterministic. */
#ifndef REPLISIM_SIM_SEARCH_RERUN_H
#define REPLISIM_SIM_SEARCH_RERUN_H

#include "reports/lag/report.h"
#include "sim/base/builder.h"

struct search_reruns {
    /* The caller sets these members, and zeroes the others. */
    const char *plots; /* the folder of the gnuplot scripts */
    uint32_t jobs;
    double (*now)(void);               /* seconds of a monotonic clock */
    int (*run)(int argc, char **argv); /* Executes `replisim run`, and returns its exit code. */

    char folder[200];                  /* a temporary folder with a subfolder for each run */
    struct many_worst_run_rerun *runs; /* owned; one for each group of runs in the report */
};

/* Reruns the worst runs of the report. A run that cannot be reproduced here gets a note that says why. Returns false if
 * the temporary folder cannot be created. */
bool search_reruns_run(struct search_reruns *reruns, const struct many_report *report,
                       struct sim_builder *error_out);
/* Removes the files of a successful search_reruns_run. */
void search_reruns_clear(struct search_reruns *reruns);

#endif
