/* Runs the worst run of each scenario of a report again, for its curves: databases keep none, and runs are deterministic. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_REPORT_AGAIN_H
#define REPLISIM_SIM_CLI_COMMANDS_REPORT_AGAIN_H

#include "reports/lag/pages.h"

struct cli_again {
    char folder[200];        /* with a folder a run in it; "": none */
    struct many_again *runs; /* owned; one a group */
};

/* Several at a time, as many as there are processors. A run that cannot be repeated here has a note that says why; false: no
 * memory or no folder, told. To be cleared in any case, which removes the files. */
bool cli_again_run(struct cli_again *again, const struct many_report *report);
void cli_again_clear(struct cli_again *again);

#endif
