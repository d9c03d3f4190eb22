/* The report of `replisim run --junit`, which is that of a sweep with this one run. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_RUN_JUNIT_H
#define REPLISIM_SIM_CLI_COMMANDS_RUN_JUNIT_H

#include "sim/cli/common/cli.h"
#include "sim/script/script.h"

/* Writes and commits the open file. Returns false after printing an error. */
bool cli_run_junit_write(struct atomic_file *file, const struct script_options *script,
                         const struct script_outcome *outcome, bool is_interrupted);

#endif
