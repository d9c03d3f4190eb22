/* The command line: the only room that prints, exits, reads clocks, the environment and the disk.
 *
 * What CI systems and users rely on is docs/replisim.1; results go to standard output, errors to
 * standard error. */
#ifndef REPLISIM_SIM_CLI_COMMON_CLI_H
#define REPLISIM_SIM_CLI_COMMON_CLI_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "protocol/release.h"
#include "sim/result/property.h"

enum cli_exit {
    CLI_EXIT_PASS = 0,
    CLI_EXIT_FAIL = 1,   /* a property failed */
    CLI_EXIT_WRONG = 2,  /* what the user gave is wrong */
    CLI_EXIT_BROKEN = 3, /* the program itself failed: a crash, time-out, non-determinism */
    CLI_EXIT_INTERRUPTED = 130
};

/* ---- Commands: argv[0] is the command's name ------------------------------------------------- */

struct cli_command {
    const char *name;
    const char *about; /* one line, beginning with a verb: "runs ..." */
    const char *help;  /* all of `COMMAND --help` */
    int (*run)(int argc, char **argv);
    bool is_simulation; /* it makes runs, and no real node */
};
size_t cli_command_count(void);
const struct cli_command *cli_command_at(size_t index);

int cli_run(int argc, char **argv);
int cli_list(int argc, char **argv);
int cli_describe(int argc, char **argv);
int cli_diff(int argc, char **argv);
int cli_merge(int argc, char **argv);
int cli_report(int argc, char **argv);
int cli_matrix(int argc, char **argv);
int cli_fuzz(int argc, char **argv);
int cli_sweep(int argc, char **argv);

int cli_shrink(int argc, char **argv);
int cli_explain(int argc, char **argv);
int cli_node(int argc, char **argv);
int cli_flush(int argc, char **argv);
int cli_delete(int argc, char **argv);
int cli_status(int argc, char **argv);
int cli_conform(int argc, char **argv);
int cli_calibrate(int argc, char **argv);
int cli_import_k8s(int argc, char **argv);

extern const char cli_help_run[];
extern const char cli_help_list[];
extern const char cli_help_describe[];
extern const char cli_help_diff[];
extern const char cli_help_merge[];
extern const char cli_help_report[];
extern const char cli_help_matrix[];
extern const char cli_help_fuzz[];
extern const char cli_help_sweep[];

extern const char cli_help_shrink[];
extern const char cli_help_explain[];
extern const char cli_help_node[];
extern const char cli_help_flush[];
extern const char cli_help_delete[];
extern const char cli_help_status[];
extern const char cli_help_conform[];
extern const char cli_help_calibrate[];
extern const char cli_help_import_k8s[];

/* For shells: what may follow on the command line (complete.c). */
int cli_complete(int argc, char **argv);
void cli_fuzz_targets(void); /* its part of that */

/* ---- Errors and words ------------------------------------------------------------------------ */

/* Prints one message to standard error; gives CLI_EXIT_WRONG. */
int cli_error(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* The name nearest to `word` by edits, or NULL when none is near enough to be meant. */
const char *cli_nearest(const char *word, const char *const *names, size_t count);
/* "0.1.0", with the revision of the checkout when there is one: "0.1.0 (gabc1234)". */
void cli_version(char text_out[128]);
/* Bold, red, ... only on a terminal and without NO_COLOR; "" otherwise. */
enum cli_colour { CLI_PLAIN, CLI_BOLD, CLI_DIM, CLI_RED, CLI_GREEN, CLI_YELLOW };
const char *cli_colour(FILE *file, enum cli_colour colour);

/* ---- Options --------------------------------------------------------------------------------- */

struct cli_option {
    const char *name;  /* "--seed" */
    const char *alias; /* "-s", or NULL */
    bool has_value;
};

/* Reads one argument after another: options in any order, `--name value`, `--name=value`, `-n value` and `-nvalue`. */
struct cli_arguments {
    const char *command; /* for messages */
    const struct cli_option *options;
    size_t option_count;
    int argc;
    char **argv;
    int next;
    bool is_rest; /* after "--" */
};

enum cli_argument { CLI_ARGUMENT_OPTION, CLI_ARGUMENT_WORD, CLI_ARGUMENT_END, CLI_ARGUMENT_WRONG };
/* WRONG was told to the user. `option_out` is an index, `value_out` its value or the word. */
enum cli_argument cli_arguments_next(struct cli_arguments *arguments, size_t *option_out,
                                     const char **value_out);
/* What a command makes of its arguments. Its functions return false when one is wrong, and have told the
 * user. */
struct cli_reader {
    const char *command;
    const struct cli_option *options;
    size_t option_count;
    void *context;
    bool (*take_option)(void *context, size_t option, const char *value);
    bool (*take_word)(void *context, const char *word);
};
/* All arguments after the command's name. False: told to the user. */
bool cli_read(const struct cli_reader *reader, int argc, char **argv);

/* Values that several commands take; `name` is the option's. False: told to the user. */
bool cli_take_number(const char *command, const char *name, const char *value, uint64_t low,
                     uint64_t high, uint64_t *number_out);
bool cli_take_seconds(const char *command, const char *name, const char *value,
                      double *seconds_out);
/* A size; a plain number counts MiB. Rounded down to whole ones, `low` or more. */
bool cli_take_mebibytes(const char *command, const char *name, const char *value, uint64_t low,
                        uint64_t *mebibytes_out);
bool cli_take_release(const char *command, const char *value, enum rp_release *release_out);
/* KEY=VALUE, at the end of an array that has room. */
bool cli_take_pair(const char *command, const char *name, const char *value, const char **pairs,
                   size_t *count);
/* What --set and --config gave, in their order, as a run takes them (sim/script/script.h). Zeroed: none. */
struct cli_sets {
    const char **list; /* owned; the texts are those of `entries` */
    size_t count;
    struct cli_set *entries; /* owned */
    size_t entry_count, room;
};
void cli_sets_end(struct cli_sets *sets);
/* KEY=VALUE, or the name of a file of TOML: then each of its keys. */
bool cli_take_set(const char *command, const char *value, struct cli_sets *sets);
/* KEY=VALUE, or the name of a file such as arc.toml: then each of its keys, but those that say who one node is. */
bool cli_take_config(const char *command, const char *value, struct cli_sets *sets);
/* Takes the value of --at-most, which reaches the run as a set. Returns false after printing an error. */
bool cli_take_limit(const char *command, const char *value, struct cli_sets *sets);
/* Call once, after the options are read and before the list is used. If a scenario runs an Arc release, the keys of
 * `--config FILE` get the values that Arc reads, with a warning where those differ. Returns false after printing an
 * error. */
bool cli_sets_resolve(const char *command, struct cli_sets *sets, const char *const *paths,
                      size_t path_count);
/* --without; a property named twice is listed once. The array has room for all of them. */
bool cli_take_without(const char *command, const char *value, enum sim_property *withouts,
                      size_t *count);
/* Something before it is needed, too. */
bool cli_has_ending(const char *path, const char *ending);

/* Decimal digits only, 0 to 2^64-1. */
bool cli_parse_u64(const char *text, uint64_t *value_out);
/* "90", "1.5" or "1m30s", above 0. */
bool cli_parse_seconds(const char *text, double *seconds_out);

/* ---- Output that appears whole or not at all ------------------------------------------------- */

#define CLI_PATH_MAX 4096

/* A file under a temporary name beside its own until it is committed. */
struct cli_file {
    char path[CLI_PATH_MAX];
    char temporary[CLI_PATH_MAX + 16];
    FILE *file; /* owned; NULL: not open */
};
/* False: told to the user. */
bool cli_file_open(struct cli_file *output, const char *path);
bool cli_file_commit(struct cli_file *output);
void cli_file_drop(struct cli_file *output);

/* A folder likewise: files are made in `temporary`, then moved to `path`, which may exist. */
struct cli_folder {
    char path[CLI_PATH_MAX];
    char temporary[CLI_PATH_MAX + 32]; /* "": not open */
    bool is_new;                       /* was not there */
};
/* Can it be written? Leaves nothing behind. False: told. */
bool cli_folder_check(const char *path);
/* An empty folder, with those above it, for files that are to be in it early; and back, as far as nothing is in
 * them. `there`: how much of the path was there before. False: told. */
bool cli_folder_make(const char *path, size_t *there_out);
void cli_folder_unmake(const char *path, size_t there);
bool cli_folder_open(struct cli_folder *folder, const char *path);
bool cli_folder_commit(struct cli_folder *folder);
void cli_folder_drop(struct cli_folder *folder);

/* ---- Real time ------------------------------------------------------------------------------- */

struct sim_world;

double cli_watch_now(void); /* seconds of a monotonic clock */
/* From now on a time-out (0: none), SIGINT and SIGTERM interrupt the world that is watched. */
void cli_watch_begin(double timeout_s);
/* In a worker: a time-out alone (0: none). */
void cli_watch_alarm(double timeout_s);
/* Before a scenario is loaded: a script that returns no control for a minute ends the program. */
void cli_watch_script(const char *path);
void cli_watch_world(struct sim_world *world); /* NULL: none any more */
void cli_watch_end(void);
bool cli_watch_is_timed_out(void);
bool cli_watch_is_interrupted(void);

/* ---- What people read ------------------------------------------------------------------------ */

/* Prints one line, with its line end. Use it for any text of a scenario or the command line, which thus stays on that
 * line (sim_one_line_write). Colours are escaped too, so they must be printed separately. */
void cli_line(FILE *file, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Writes "12 ms" or "5 min 02 s". */
void cli_format_seconds(double seconds, char text_out[32]);

/* ---- Progress on standard error: on a terminal only, since in a pipe or a log it would stand for ever ---- */

bool cli_has_terminal(void);

/* Of one run, from its second second on; zeros: none is shown. */
struct cli_run_progress {
    bool is_shown, is_line_open;
    double began_s, told_s;
    FILE *log; /* owned; standard error, but for the line of the progress */
};
void cli_run_progress_begin(struct cli_run_progress *progress, bool is_quiet);
/* Before the run of that world. */
void cli_run_progress_watch(struct cli_run_progress *progress, struct sim_world *world);
void cli_run_progress_hide(struct cli_run_progress *progress); /* the run is over */
void cli_run_progress_end(
    struct cli_run_progress *progress); /* and its script is gone, which has the log */

/* ---- Scenario files -------------------------------------------------------------------------- */

struct cli_scenarios {
    char **paths; /* owned; sorted bytewise */
    size_t count;
};
/* Returns the path that `word` stands for: `word` if it exists, or else a file or folder of ./scenarios
 * or of the bundled scenarios, found by name or by its path in the manual and written to `path_out`.
 * Returns `word` if there is no such path, or more than one. */
const char *cli_scenarios_locate(const char *word, char path_out[CLI_PATH_MAX]);
/* The same for a command that takes one scenario: a folder named `word` does not hide it. */
const char *cli_scenario_locate(const char *word, char path_out[CLI_PATH_MAX]);
/* Checks that a located path exists. Returns false after printing an error that lists the candidates. */
bool cli_scenario_check(const char *path);
/* Prints the `error` of a scenario, or a more helpful one if the located path is missing or a folder. */
void cli_scenario_error(const char *path, const char *error);
/* Returns true if several scenarios have the name `word`. */
bool cli_scenario_is_ambiguous(const char *word);
/* Finds the name or path that a misspelled `word` resembles. Returns false if there is none. */
bool cli_scenario_nearest(const char *word, char meant_out[CLI_PATH_MAX]);
/* Locates `word` and adds that file, or all *.lua below that folder except those named "_...".
 * Returns false after printing an error. */
bool cli_scenarios_find(struct cli_scenarios *scenarios, const char *word);
void cli_scenarios_clear(struct cli_scenarios *scenarios);
/* The command that was probably meant for a folder in which no scenario is to be found. */
const char *cli_folder_use(const char *path);

/* ---- Files that come with the program -------------------------------------------------------- */

/* "scenarios" or "reports/plots": where it is in the checkout of a build, or under the prefix of an installed
 * program, wherever that was moved. A file that is missing there still has a path, for the error message. */
void cli_data_path(const char *name, char path_out[CLI_PATH_MAX]);
/* Where a program lies that is installed for this one to run, if it is there. */
void cli_helper_path(const char *name, char path_out[CLI_PATH_MAX]);
/* A folder of that name here, else the one that comes with the program: for commands without a path. */
void cli_find_folder(const char *name, char path_out[CLI_PATH_MAX]);

#endif
