/* The folder of `replisim sweep --out`, which holds the database and the pages of its report.
 * These functions return false after printing an error. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_SWEEP_FOLDER_H
#define REPLISIM_SIM_CLI_COMMANDS_SWEEP_FOLDER_H

#include "sim/tools/search/sweep/db.h"

/* Checks that the sweep would replace neither a user's file nor another output. */
bool cli_sweep_folder_check(const char *folder, bool has_own_db);
/* Creates the folder, and opens the database like sweep_db_open. If `*db_path` is NULL, it is set to the folder's own
 * database. */
bool cli_sweep_folder_open(const char *folder, const char **db_path,
                           const struct sweep_identity *identity, enum sweep_db_mode mode,
                           struct sweep_db **db_out);
/* Checks that cli_sweep_folder_adopt would replace nothing but a sweep's database. */
bool cli_sweep_folder_check_databases(const char *folder);
/* Makes a closed database on the same file system the folder's own. Its earlier one becomes previous.db. */
bool cli_sweep_folder_adopt(const char *folder, const char *db_path);
/* Writes the pages from the closed database, and prints their path unless `is_quiet`. They begin with `verdict`, which is
 * that of the sweep. */
bool cli_sweep_folder_finish(const char *folder, const char *db_path, const char *verdict,
                             bool is_quiet);

#endif
