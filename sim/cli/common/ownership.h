/* replisim replaces or removes only the files that it wrote.
 *
 * A hidden file in each output folder lists the name and the digest of what replisim wrote there. A scenario, patch or
 * Markdown report that was edited since then belongs to the user. Other files are also recognised by a mark in their
 * content, since an earlier release or a redirection writes them without the list. An empty file may be replaced.
 *
 * `names` is an extended pattern of fnmatch(3) for the files that a command may write into a folder. A mark is such a
 * pattern for the content of a file. Unless noted, the functions return false after printing an error. */
#ifndef REPLISIM_SIM_CLI_COMMON_OWNERSHIP_H
#define REPLISIM_SIM_CLI_COMMON_OWNERSHIP_H

#include "sim/base/process/atomic_file.h"

#define CLI_NAMES_RUN_PLOTS "@(staleness|stages|distribution|visible|visible-stages)"
#define CLI_NAMES_RUN_CSV   "@(lag|waits|visible|staleness|lanes|faults|usage).csv"
#define CLI_NAMES_RUN                                                                              \
    "@(index.html|result.json|" CLI_NAMES_RUN_CSV "|" CLI_NAMES_RUN_PLOTS ".@(svg|png))"
#define CLI_NAMES_LOGS   "?(*_)@(writer|reader|compactor)-+([0-9]).log"
#define CLI_NAMES_REPORT "@(index.html|scenario-*.html|report.csv|over-time.svg|percentiles.svg)"
#define CLI_NAMES_FIXES                                                                            \
    "@(@(fix-+([0-9])|resume)-@(statefulset|deployment|service|configmap|poddisruptionbudget)-*."  \
    "yaml|"                                                                                        \
    "fix-values?(-*).yaml|post-renderer?(-*).sh|try-fixes.sh|apply-fixes.lua)"

/* Records that an option reads or writes a path, which it borrows. Fails if an output would be used twice. */
bool cli_path_claim(const char *option, const char *path, bool is_output);
/* Checks that a report may be written to `path`. If a file is there, it must be an earlier report with this mark.
 * `mark` is NULL for a report that is appended. */
bool cli_report_check(const char *option, const char *path, const char *mark);
/* Returns an imported scenario with a checksum in its first line, which shows later edits even in a copy of the file. */
const char *cli_import_add_checksum(const char *scenario);
/* Checks that an imported scenario may be written to `path`. If a file is there, it must be an unedited import. */
bool cli_import_check(const char *path);

/* Checks before the work that the folder is writable, and that `names` matches neither a user's file nor another
 * output. */
bool cli_folder_check(const char *path, const char *names);
/* Returns true if the folder has a user's file of this name. Prints nothing. */
bool cli_folder_has_foreign(const char *path, const char *name);
/* Commits the open folder, unless that would replace a user's file. Then removes replisim's earlier files that match
 * `names` and were not written again, except the file `kept`, which may be NULL. */
bool cli_folder_commit(struct atomic_folder *folder, const char *names, const char *kept);

#endif
