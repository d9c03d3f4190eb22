/* The commands shrink and explain share these options, the progress line and the errors of a search. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_SHRINK_COMMON_H
#define REPLISIM_SIM_CLI_COMMANDS_SHRINK_COMMON_H

#include "sim/cli/commands/commands.h"
#include "sim/search/shrink/shrink.h"

struct cli_small {
    struct shrink_request request;
    struct cli_sets sets;
    const char *out; /* NULL: standard output */
    bool is_json, is_quiet;
};

/* The options of either command are stored here. */
extern struct cli_small cli_small;
bool cli_small_take_scenario(const char *word);
bool cli_small_take_property(const char *value);

/* clang-format off */
#define CLI_FAILING_RUN_OPTIONS \
    {"--seed", "N", .number = &cli_small.request.seed, \
     .help = "the seed of the failing run, 0 to 2^64-1; default 1"}, \
    {"--set", "KEY=VALUE", .parameters = &cli_small.sets, \
     .help = "a parameter of the failing run; may be given again"}, \
    {"--config", "KEY=VALUE", .config = &cli_small.sets, \
     .help = "a configuration key of the failing run; may be given again"}
/* clang-format on */

/* Completes the request after parsing, and announces `plan` on a terminal. Returns false after printing an error. */
bool cli_small_begin(const char *plan);
/* Searches, and passes the small scenario to `finish`, or prints why there is none. Returns the exit code. */
int cli_small_search(int (*finish)(const struct shrink_small *found));
/* Ends the line of the progress, if one is open. */
void cli_small_end_line(void);

#endif
