/* `replisim fuzz` without a target: runs all parts that test the fetch protocol, each in its own process. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_FUZZ_SUITE_H
#define REPLISIM_SIM_CLI_COMMANDS_FUZZ_SUITE_H

#include "sim/base/process/supervisor.h"
#include "sim/cli/commands/commands.h"
#include "sim/tools/search/fuzz.h"

struct cli_fuzz_suite {
    struct fuzz_run target;      /* what all targets share; `seconds` is the whole budget */
    const char *source, *corpus; /* NULL if not given */
    const char *only_sides; /* the only nodes to run, separated by spaces; NULL for all parts */
    char **arguments;       /* the command line; NULL-terminated */
    uint32_t jobs;
    bool keeps_going;
    /* Tests one side of a new node. Returns the report of `fuzz --peer`, or NULL after printing an error. */
    json_t *(*test_node)(const char *side, const struct folder_guard *guard);
};

/* Sets a list of parts, which the caller releases. If it cannot run them, it prints an error and returns its exit code. */
int cli_fuzz_suite_run(const struct cli_fuzz_suite *suite, json_t **parts_out);
/* Returns the verdict of a run with these parts. */
const char *cli_fuzz_suite_verdict(const json_t *parts);
bool cli_fuzz_has_verdict(const json_t *result, const char *verdict);
/* Prints the error of a target's result, if it has one, and returns its exit code. */
int cli_fuzz_exit_code(struct fuzz_run *run, enum fuzz_result result);

#endif
