/* The commands of the program, and what follows from their tables: help, the manual page and completion. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_COMMANDS_H
#define REPLISIM_SIM_CLI_COMMANDS_COMMANDS_H

#include "sim/base/limit.h"
#include "sim/cli/common/options.h"

/* All commands of the program. The list ends with NULL. */
extern const struct cli_command *const cli_commands[];
/* Returns NULL for an unknown name. */
const struct cli_command *cli_command_find(const char *name);

/* Executes `replisim run`, with --out writing only the result files. Returns the exit code. */
int cli_run_without_page(int argc, char **argv);

/* What `replisim lag` learns from its sweep. */
struct cli_measured {
    bool has_limit;      /* is set by the caller */
    uint64_t seed_count; /* the number that the sweep chose, or 0 with --seeds */
    json_t *lines;       /* owned; see cli_load_lines */
};
/* Executes `replisim sweep` without its pages. If a report can give the verdict, it prints no summary and returns 0. */
int cli_sweep_measure(int argc, char **argv, struct cli_measured *measured_out);
/* Executes `replisim report` with further members of its lag.Request, which it borrows. Returns the exit code,
 * and whether the pages of --out were written. */
int cli_report_measured(int argc, char **argv, json_t *additions, bool *has_pages_out);

struct sweep_db;
/* Returns a new document of the report on an open database, or NULL if no run has a result. */
json_t *cli_report_of_db(struct sweep_db *db);
/* Writes the pages of `replisim report DATABASE --out FOLDER`, without printing the report. Returns the exit code. */
int cli_report_write_pages(const char *database, const char *folder, const char *verdict,
                           bool is_quiet);
/* Works like many_report_make (reports/lag/report.h), on the files that `report` reads. */
int cli_report_make(json_t *request, json_t **outcome_out, struct sim_builder *error_out);
/* Appends a value of --gate to the array `gates`, which may be NULL at first. Returns false after printing an error. */
bool cli_take_gate(const char *value, json_t **gates);

/* Returns a new document with the tables, other than that of the calls, that sim/cli/views/reference.lua renders.
 * Each table is an array of rows that have at least `name` and `about`. */
json_t *cli_tables_json(void);
/* The tables whose names `describe` suggests and the shell completes. */
#define CLI_DESCRIBED_TABLES                                                                       \
    "properties", "releases", "config", "measures", "faults", "codes", "groups", "observations",   \
        "defects"

void cli_print_overview(FILE *file);
void cli_print_help(const struct cli_command *command);
/* These print the help of -h, which fits on one screen. */
void cli_print_short_overview(void);
void cli_print_short_help(const struct cli_command *command);
/* Prints docs/replisim.1, or docs/reference/commands.md. */
void cli_print_manual(bool is_markdown);

/* Prints the shell completion candidates for a partial command line (complete.c). */
void cli_complete(int word_count, char **words);
/* These functions print shell completion candidates. Option tables use them as `complete` callbacks. */
void cli_complete_files(void);
void cli_complete_folders(void);
void cli_complete_lua_files(void);
void cli_complete_scenarios(void);
void cli_complete_releases(void);
void cli_complete_observations(void);
void cli_complete_properties(void);
void cli_complete_limits(void);
void cli_complete_described(void);

/* ---- Options that several commands share ------------------------------------------------------- */

/* Each of these starts a row, to which the command adds its target and its help. No command spells them on its own.
 * --budget limits the whole command. --timeout limits one run, and exceeding it is an error. */
/* clang-format off */
#define CLI_RELEASE    "--release", "RELEASE"
#define CLI_JUNIT      "--junit", "FILE", .is_output = true, .mark = "<?xml*<testsuite?name=?replisim*"
#define CLI_OUT_FILE   "--out", "FILE", .alias = "-o", .is_output = true
#define CLI_OUT_FOLDER "--out", "DIR", .alias = "-o"
#define CLI_VERBOSE    "--verbose", .alias = "-v"
#define CLI_BUDGET     "--budget", "TIME"
#define CLI_TIMEOUT    "--timeout", "TIME"

/* These macros are whole rows, and take the target. */
#define CLI_WITHOUT_OPTION(...) \
    {"--without", "PROPERTY", __VA_ARGS__, .help = "does not check this property; repeatable"}
#define CLI_MEASURE_ONLY_OPTION(...) \
    {"--measure-only", __VA_ARGS__, \
     .help = "gives the outcome and lag sooner, but judges only the scenario's own checks, waits " \
             "and limits. Prints MEASURED instead of PASS"}
#define CLI_MEASURE_ONLY_NOT_LIVE "--measure-only cannot be combined with --live"
#define CLI_SEED_OPTION(...) \
    {"--seed", "N", __VA_ARGS__, .help = "random seed, from 0 to 2^64-1; default 1"}
#define CLI_SCENARIO_RELEASE_OPTION(sets) \
    {CLI_RELEASE, .release_set = (sets), \
     .help = "runs the nodes as this release or version of Arc, such as arc-26.09 (`replisim " \
             "list releases`); the same as --set release=RELEASE"}
#define CLI_TIME_LIMIT_OPTION(...) \
    {CLI_TIMEOUT, __VA_ARGS__, \
     .help = "stops after this much real time, such as 10m; default: no limit"}
#define CLI_RUN_TIMEOUT_OPTION(...) \
    {CLI_TIMEOUT, __VA_ARGS__, .help = "limits the real time of each run; default 10m"}
#define CLI_LIVE_OPTIONS(driver, is_compared) \
    CLI_HEADING("real processes (docs/reference/live.md):"), \
    {"--live", "DRIVER", .file = (driver), \
     .help = "runs the nodes as processes on this host, in real time. DRIVER is replisim, " \
             "arc, or a Lua file that describes how to run another program"}, \
    {"--compare", .flag = (is_compared), \
     .help = "with --live, fails if the simulation of the same seed differs in verdict, " \
             "lost files, leader or lag"}
#define CLI_METRIC_NAME(id, name, ...) name ", "
#define CLI_METRICS \
    "one of " SIM_EACH_MEASURE(CLI_METRIC_NAME) "which `replisim describe WHAT` explains. Some " \
    "need controllers or clients"
#define CLI_COMPARE_NEEDS_LIVE "--compare needs --live DRIVER, as in --live replisim --compare"
#define CLI_NODE_OPTION(...) \
    {"--node", "HOST:PORT", __VA_ARGS__, \
     .help = "control address of the node; default: " LIVE_CONTROL_ADDRESS}
#define CLI_SCENARIO_OPTIONS(sets) \
    CLI_SCENARIO_RELEASE_OPTION(sets), \
    {"--set", "KEY=VALUE", .parameters = (sets), \
     .help = "sets a parameter of the scenario; repeatable"}, \
    {"--config", "KEY=VALUE", .config = (sets), \
     .help = "sets a configuration key on every node; repeatable"}
/* clang-format on */

#endif
