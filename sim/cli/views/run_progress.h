/* Shows the progress of one run on a terminal, once the run has taken two seconds. */
#ifndef REPLISIM_SIM_CLI_VIEWS_RUN_PROGRESS_H
#define REPLISIM_SIM_CLI_VIEWS_RUN_PROGRESS_H

#include <stdbool.h>
#include <stdio.h>

struct sim_world;

/* A zeroed struct shows nothing. */
struct cli_run_progress {
    bool is_shown, is_line_open;
    double began_s, printed_s;
    FILE *log; /* owned; clears the progress line, then writes to standard error */
};
void cli_run_progress_begin(struct cli_run_progress *progress, bool is_quiet);
/* Starts showing the world's progress. Call this before the world runs. */
void cli_run_progress_watch(struct cli_run_progress *progress, struct sim_world *world);
/* Clears the progress line. */
void cli_run_progress_hide(struct cli_run_progress *progress);
/* Closes `log`, so the script that writes to it must have been freed. */
void cli_run_progress_end(struct cli_run_progress *progress);

#endif
