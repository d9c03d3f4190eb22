/* What `describe` has beside the tables of other rooms; each says whether it knows the name. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_DESCRIBE_H
#define REPLISIM_SIM_CLI_COMMANDS_DESCRIBE_H

#include <stdbool.h>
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

/* Ack codes of the fetch protocol. */
bool cli_describe_code(const char *name);

/* Groups of faults: `disk`, `hostile`, `nemesis`, `attacker`. */
bool cli_describe_group(const char *name);
bool cli_describe_trouble(const char *name); /* a kind of random fault */

/* A configuration key, with its place in files and environment, its range, and what each release
 * does with it. */
bool cli_describe_config(const char *name);

/* A word that the manual explains: a call, an option, a key of a result. */
bool cli_describe_docs(const char *name);

/* What `report --gate` and `--at-most` can name. */
bool cli_describe_figure(const char *name);

/* The bound of `converges`: its formula, and for a scenario file its terms. Gives the exit code. */
void cli_describe_bound(void);
struct cli_sets;
int cli_describe_converges(const char *path, const struct cli_sets *sets);

#endif
