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
#define CLI_SMALL_OPTIONS \
    CLI_HEADING("the failing run, with the same options as for `replisim run`:"), \
    CLI_SEED_OPTION(.number = &cli_small.request.seed), \
    CLI_SET_AND_CONFIG_OPTIONS(&cli_small.sets), \
    {"--at-most", "WHAT=LIMIT", .limits = &cli_small.sets, .help = "sets a limit; repeatable"}, \
    {"--no-loss", .flag = &cli_small.request.is_no_loss, \
     .help = "treats a lost file as a failure"}, \
    CLI_HEADING("the search:"), \
    {"--property", "NAME", .take = cli_small_take_property, .complete = cli_complete_properties, \
     .help = "selects the first violation of this property; default: the first of the run"}, \
    {"--jobs", "N", .alias = "-j", .count = &cli_small.request.jobs, .min = 1, \
     .max = SHRINK_JOBS_MAX, \
     .help = "runs N simulations in parallel, with the same result; default: the number of CPUs"}, \
    {"--tries", "N", .number = &cli_small.request.tries_max, .min = 1, \
     .help = "stops after N runs; default 3000"}, \
    {"--budget", "TIME", .seconds = &cli_small.request.budget_s, \
     .help = "stops after this much real time, such as 10m; the result then depends on the host"}, \
    {"--timeout", "TIME", .seconds = &cli_small.request.timeout_s, \
     .help = "limits the real time of each run"}, \
    CLI_HEADING("results:"), \
    {"-q", .alias = "--quiet", .flag = &cli_small.is_quiet, .help = "prints no progress"}
/* clang-format on */

/* Completes the request after parsing, and announces `plan` on a terminal. Returns false after printing an error. */
bool cli_small_begin(const char *plan);
/* Searches, and passes the small scenario to `finish`, or prints why there is none. Returns the exit code. */
int cli_small_search(int (*finish)(json_t *small));
/* Ends the line of the progress, if one is open. */
void cli_small_end_line(void);

#endif
