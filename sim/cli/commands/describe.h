/* The names that the program can explain, for `describe`, `list` and shell completion. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_DESCRIBE_H
#define REPLISIM_SIM_CLI_COMMANDS_DESCRIBE_H

#include <jansson.h>
#include <stddef.h>

/* The names that `list` prints, `describe` suggests and the shell completes. Completion offers them in this order. */
enum cli_topic {
    CLI_PROPERTIES,
    CLI_RELEASES,
    CLI_CONFIG_KEYS,
    CLI_METRICS,
    CLI_FAULTS,
    CLI_CODES,
    CLI_FAULT_GROUPS,
    CLI_SWEEP_PROPERTIES,
    CLI_TOPIC_COUNT
};
struct cli_term {
    const char *name, *about;
};
size_t cli_term_count(enum cli_topic topic);
struct cli_term cli_term_at(enum cli_topic topic, size_t index);

/* A name in bold, with its kind behind it. */
void cli_describe_heading(const char *name, const char *kind);

/* Returns a new document with the tables, other than that of the calls, that sim/cli/views/reference.lua renders. */
json_t *cli_tables_json(void);

/* The bound of `converges`: its formula, and for a scenario file its terms. Gives the exit code. */
void cli_describe_bound(void);
struct cli_sets;
int cli_describe_converges(const char *path, const struct cli_sets *sets);

#endif
