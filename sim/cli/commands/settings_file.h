/* replisim.toml, or the file of --settings, which has the options that a team would otherwise repeat
 * (docs/reference/running.md, "The settings file"). Its keys reach a command through the command's own option table. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_SETTINGS_FILE_H
#define REPLISIM_SIM_CLI_COMMANDS_SETTINGS_FILE_H

#include "sim/cli/common/options.h"

extern const char *cli_settings_file_path; /* the value of --settings, or NULL */

/* clang-format off */
#define CLI_SETTINGS_OPTION \
    {"--settings", "FILE", .file = &cli_settings_file_path, \
     .help = "reads the options for the load and the manifests from this TOML file, or none from " \
             "/dev/null; default: replisim.toml, if it exists. An option overrides the file"}
/* clang-format on */

/* The keys of the file, by the commands to which they apply. */
enum cli_settings_part : unsigned {
    CLI_SETTINGS_LOAD = 1,
    CLI_SETTINGS_MANIFESTS = 2,  /* how to read them */
    CLI_SETTINGS_CHECK = 4,      /* every check */
    CLI_SETTINGS_CHANGE = 8,     /* a check with --from or --to */
    CLI_SETTINGS_SCENARIOS = 16, /* a check without --to */
    CLI_SETTINGS_LIMITS = 32,    /* [lag.at-most] */
};

/* Reads the file once, and gives the keys of these parts to the command that was parsed last, unless its own options
 * override them. Returns false after printing an error. */
bool cli_settings_file_take(unsigned parts);
/* Returns true if --settings was given, or a command of this process has looked for the file. */
bool cli_settings_file_is_in_use(void);
/* Makes the commands that follow ignore the file. */
void cli_settings_file_forget(void);

/* Returns the value of --settings that keeps replisim.toml from changing a printed command, or NULL without that file. */
const char *cli_settings_file_override(void);
/* Appends the options that were taken from the file to some arguments (sim/base/arguments.h), and that override. */
void cli_settings_file_add_options(json_t *arguments);
/* Returns a new array, which has a line {label, text} on what was taken if the file was read. */
json_t *cli_settings_file_lines(void);
/* Prints that line to standard error, unless the command has named the file. An error may be due to one of its keys. */
void cli_settings_file_mention(void);

#endif
