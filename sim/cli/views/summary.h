/* Prints the outcome of one run (run.lua). */
#ifndef REPLISIM_SIM_CLI_VIEWS_SUMMARY_H
#define REPLISIM_SIM_CLI_VIEWS_SUMMARY_H

#include "sim/result/result.h"
#include "sim/store/body.h"

struct cli_summary {
    const char *path;   /* the path of the scenario file */
    const char *report; /* the folder of the report, or NULL if none was written */
    bool is_quiet;
    bool is_repeated; /* A second run with the same seed gave the same result. */
    const struct sim_hash_check *hashes;
};
void cli_summary_print(const struct sim_result *result, const struct cli_summary *summary);

#endif
