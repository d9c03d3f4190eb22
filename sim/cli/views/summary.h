/* Prints the progress of one run, and its outcome (run.lua). */
#ifndef REPLISIM_SIM_CLI_VIEWS_SUMMARY_H
#define REPLISIM_SIM_CLI_VIEWS_SUMMARY_H

#include "sim/result/result.h"
#include "sim/ports/store/body.h"
#include "sim/script/script.h"

struct sim_world;

/* Shows the world's progress on a terminal, once it has run for two seconds. Call this before the world runs. */
void cli_run_progress_watch(struct sim_world *world);
/* Clears the progress line. */
void cli_run_progress_hide(void);
/* Returns a stream to standard error that clears the progress line first. It stays open. */
FILE *cli_run_progress_log(void);

struct cli_summary {
    const char *path;   /* of the scenario */
    const char *report; /* the folder of the report, or NULL if none was written */
    bool is_quiet, is_verbose;
    bool is_repeated; /* A second run with the same seed gave the same result. */
    const struct sim_hash_check *hashes;
};
void cli_summary_print(const struct sim_result *result, const struct cli_summary *summary);

#endif
