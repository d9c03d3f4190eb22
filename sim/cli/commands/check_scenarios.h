/* Finds the scenarios of `replisim check`, and imports the manifests for them. sim/tools/check/scenarios.lua declares
 * the records that these functions return, which the caller owns. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_CHECK_SCENARIOS_H
#define REPLISIM_SIM_CLI_COMMANDS_CHECK_SCENARIOS_H

#include "sim/cli/commands/manifests_option.h"
#include "sim/tools/check/sweeps.h"

/* Appends a preflight.ScenarioFile to `files` for each scenario of --scenarios. `out` is the value of --out, or NULL.
 * Returns false after printing an error. */
bool cli_check_find_scenarios(const char *folder, const char *out, json_t *files);

/* Appends the built-in scenarios to `files`. Returns false after printing an error. */
bool cli_check_find_built_in(json_t *files);

/* Returns the import.Supply of `model`, or NULL after printing an error. `manifests` has its paths, and `release`
 * (may be NULL) is the --release with which `run` reads the manifests likewise. */
json_t *cli_check_import_supply(const json_t *model, const struct cli_manifests *manifests,
                                const struct preflight_sweeps *sweeps, const char *release);

#endif
