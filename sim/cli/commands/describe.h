/* The names that the program can explain, for `describe`, `list` and shell completion. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_DESCRIBE_H
#define REPLISIM_SIM_CLI_COMMANDS_DESCRIBE_H

#include <jansson.h>

/* A name in bold, with its kind behind it. */
void cli_describe_heading(const char *name, const char *kind);

/* Returns a new document with the tables, other than that of the calls, that sim/cli/views/reference.lua renders.
 * Each table is an array of rows that have at least `name` and `about`. */
json_t *cli_tables_json(void);
/* The tables whose names `describe` suggests and the shell completes. */
#define CLI_DESCRIBED_TABLES                                                                       \
    "properties", "releases", "config", "measures", "faults", "codes", "groups"

/* The bound of `converges`: its formula, and for a scenario file its terms. Gives the exit code. */
void cli_describe_bound(void);
struct cli_sets;
int cli_describe_converges(const char *path, const struct cli_sets *sets);

#endif
