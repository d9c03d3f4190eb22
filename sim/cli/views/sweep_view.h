/* What people and CI systems see of a sweep: progress, the summary, annotations. */
#ifndef REPLISIM_SIM_CLI_VIEWS_SWEEP_VIEW_H
#define REPLISIM_SIM_CLI_VIEWS_SWEEP_VIEW_H

#include <stdio.h>

#include "sim/search/sweep/summary.h"

/* On standard error: a bar that moves on a terminal, else a line now and then. */
struct cli_progress {
    bool is_quiet;    /* shows nothing */
    bool is_terminal; /* set by begin */
    double budget_s;  /* of the whole sweep; INFINITY: none */
    double shown_s;   /* when it was last shown */
    size_t width;     /* of what stands in the line of the bar */
};
void cli_progress_begin(struct cli_progress *progress, bool is_quiet, double budget_s);
void cli_progress_show(struct cli_progress *progress, const struct sweep_state *state);
/* Clears the bar away, so that something else may be printed. */
void cli_progress_clear(struct cli_progress *progress);

struct cli_sweep_words {
    uint32_t jobs;
    bool is_quiet;                       /* groups and what was not reached only */
    bool is_reach_listed;                /* all rows below their floor, and states by fault */
    bool is_seed_alone;                  /* --seeds N, which some take for N seeds */
    const struct sweep_explore *explore; /* borrowed; NULL: the plan in its order */
    int verdict;                         /* an exit code */
};
void cli_sweep_print(const struct sweep_summary *summary, const struct sweep_driven *driven,
                     const struct cli_sweep_words *words, FILE *file);
/* The line `lag` of the summary, and a row for each of the latest scenarios. */
void cli_sweep_print_lags(const struct sweep_lags *lags, FILE *file);
/* The last line of --json; `code` is the exit code. False: no memory, or it could not be written. */
bool cli_sweep_print_json(const struct sweep_summary *summary, const struct sweep_driven *driven,
                          uint32_t jobs, int code);
/* Under GitHub's actions (GITHUB_ACTIONS): annotations, as many as GitHub shows, and the summary with all causes for
 * the page of the job (GITHUB_STEP_SUMMARY). Elsewhere nothing. */
void cli_sweep_tell_github(const struct sweep_summary *summary, const struct sweep_driven *driven,
                           const struct cli_sweep_words *words);

#endif
