/* Adds the known defects of Arc behind failures to results and summaries. */
#ifndef REPLISIM_SIM_CLI_VIEWS_DIAGNOSIS_H
#define REPLISIM_SIM_CLI_VIEWS_DIAGNOSIS_H

#include "sim/tools/search/sweep/runner.h"

/* Calls search_known_defects with the usual budget. */
json_t *cli_diagnose(const struct script_options *script, const json_t *run,
                     const json_t *violation);
/* Sets the member `diagnosis` of a failed run, for the violation that its reason describes. */
void cli_diagnose_run(struct sim_result *result, const struct script_options *script);
/* Sets the member `diagnosis` of the first `reasons` of a sweep's document. */
void cli_diagnose_sweep(json_t *document, const struct sweep_drive_spec *spec);

#endif
