/* Shows the progress of a sweep. */
#ifndef REPLISIM_SIM_CLI_VIEWS_SWEEP_VIEW_H
#define REPLISIM_SIM_CLI_VIEWS_SWEEP_VIEW_H

#include "sim/base/builder.h"
#include "sim/tools/search/sweep/runner.h"

/* Without a terminal, progress is printed after the first of these times, and then at intervals of the second. */
#define CLI_PROGRESS_FIRST_S 10.0
#define CLI_PROGRESS_EVERY_S 30.0

/* Appends both times of a run, and their ratio. */
void cli_progress_describe_run(double real_s, double virtual_s, struct sim_builder *text);

/* On standard error: a bar that moves on a terminal, else a line now and then. */
struct cli_progress {
    bool is_quiet;     /* shows nothing */
    const char *title; /* if set, the bar shows it instead of the number of failed runs */
    double share;      /* of the work that is done, if the number of runs is not known in advance */
    double budget_s;   /* of the whole sweep; INFINITY: none */
    double shown_s;    /* when it was last shown */
    size_t width;      /* of what stands in the line of the bar */
};
void cli_progress_show(struct cli_progress *progress, const struct sweep_state *state);
/* Clears the bar away, so that something else may be printed. */
void cli_progress_clear(struct cli_progress *progress);

#endif
