/* Runs each scenario's worst run again to plot its staleness. Databases keep no curves, but runs are deterministic. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_REPORT_AGAIN_H
#define REPLISIM_SIM_CLI_COMMANDS_REPORT_AGAIN_H

#include "reports/lag/report.h"

struct cli_again {
    char folder[200];        /* a temporary folder with a subfolder for each run, or "" */
    struct many_rerun *runs; /* owned; one for each group */
};

/* Uses all CPUs. A run that cannot be reproduced here gets a note that says why. Returns false after printing an
 * error. The caller must call cli_again_clear even then, which removes the files. */
bool cli_again_run(struct cli_again *again, const struct many_report *report);
void cli_again_clear(struct cli_again *again);

#endif
