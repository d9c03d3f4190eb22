/* The directory of `replisim check --out`. A hidden file in it lists what the last check wrote, so that the next one
 * can remove stale patches and scenarios without touching the user's files. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_CHECK_FOLDER_H
#define REPLISIM_SIM_CLI_COMMANDS_CHECK_FOLDER_H

#include "sim/base/process/atomic_file.h"

/* Commits the open folder, and removes what an earlier check wrote and this one did not. The file `kept` is never
 * removed; it may be NULL. Returns false after printing an error. */
bool cli_check_folder_commit(struct atomic_folder *folder, const char *kept);

#endif
