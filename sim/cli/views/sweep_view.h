/* What people and CI systems see of a sweep: progress, the summary, annotations. */
#ifndef REPLISIM_SIM_CLI_VIEWS_SWEEP_VIEW_H
#define REPLISIM_SIM_CLI_VIEWS_SWEEP_VIEW_H

#include <stdio.h>

#include "sim/search/sweep/summary/summary.h"

/* On standard error: a bar that moves on a terminal, else a line now and then. */
struct cli_progress {
    bool is_quiet;     /* shows nothing */
    const char *title; /* if set, the bar shows it instead of the number of failed runs */
    double budget_s;   /* of the whole sweep; INFINITY: none */
    double shown_s;    /* when it was last shown */
    size_t width;      /* of what stands in the line of the bar */
};
void cli_progress_show(struct cli_progress *progress, const struct sweep_state *state);
/* Clears the bar away, so that something else may be printed. */
void cli_progress_clear(struct cli_progress *progress);

struct cli_sweep_words {
    uint32_t jobs;
    bool is_quiet;        /* groups and what was not reached only */
    bool is_reach_listed; /* all rows below their floor, and states by fault */
    bool is_seed_alone;   /* --seeds N, which some take for N seeds */
    bool is_explored;     /* --explore */
    int verdict;          /* an exit code */
};
const char *cli_sweep_stop_name(enum sweep_stop stop);
/* Returns the last line of --json; `code` is the exit code. The caller releases it. */
json_t *cli_sweep_json(const struct sweep_summary *summary, const struct sweep_driven *driven,
                       uint32_t jobs, int code);
/* Returns the document for the views of sweep.lua and github.lua. The caller releases it. */
json_t *cli_sweep_document(const struct sweep_summary *summary, const struct sweep_driven *driven,
                           const struct cli_sweep_words *words);
/* Under GitHub Actions, prints one view as annotations and appends the other to the page of the job. */
void cli_print_github(const char *annotations_view, const char *page_view, json_t *document);

#endif
