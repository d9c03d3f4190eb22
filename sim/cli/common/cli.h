/* The command line: the only room that prints, exits, reads clocks, the environment and the disk.
 *
 * What CI systems and users rely on is docs/replisim.1; results go to standard output, errors to
 * standard error. */
#ifndef REPLISIM_SIM_CLI_COMMON_CLI_H
#define REPLISIM_SIM_CLI_COMMON_CLI_H

#include <jansson.h>
#include <stdio.h>

#include "protocol/release.h"
#include "sim/base/builder.h"
#include "sim/base/process/atomic_file.h"
#include "sim/base/process/path.h"
#include "sim/result/property.h"

enum cli_exit {
    CLI_EXIT_PASS = 0,
    CLI_EXIT_FAIL = 1,   /* a property failed */
    CLI_EXIT_WRONG = 2,  /* what the user gave is wrong */
    CLI_EXIT_BROKEN = 3, /* no decision: see verdict.h; or replisim failed, as by a crash */
    CLI_EXIT_INTERRUPTED = 130
};

/* ---- Errors and words ------------------------------------------------------------------------ */

/* Prints one message to standard error; gives CLI_EXIT_WRONG. */
int cli_error(const char *format, ...) __attribute__((format(printf, 1, 2)));
extern const char *cli_command_name; /* of the running command */
extern const char *cli_error_place; /* "FILE:LINE: " while an option is read from a file, else "" */
/* Prints "replisim COMMAND: ", that place and a message to standard error. Returns false. */
bool cli_refuse(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Prints the message in `error` likewise, and clears it. Returns false. */
bool cli_refuse_with(struct sim_builder *error);
/* Prints the message in `error` without a prefix, and clears it. Returns false. */
bool cli_fail_with(struct sim_builder *error);
/* Returns the version, with the revision of the checkout when there is one: "1.2.3 (gabc1234)". */
const char *cli_version(void);
/* Returns the path by which the program was started. */
const char *cli_program_path(void);
/* Keeps an allocated string until the process ends, and returns it. */
const char *cli_keep(char *text);
/* Bold, red, ... only on a terminal and without NO_COLOR; "" otherwise. */
enum cli_colour { CLI_PLAIN, CLI_BOLD, CLI_DIM, CLI_RED, CLI_GREEN, CLI_YELLOW };
const char *cli_colour(FILE *file, enum cli_colour colour);

/* ---- Standard output and standard error ------------------------------------------------------ */

/* Replaces stdout and stderr with streams that cannot carry a workflow command of GitHub Actions. Call it once,
 * before any output. */
void cli_streams_filter(void);
/* Returns the file descriptor of any stream. fileno() does not know those of stdout and stderr. */
int cli_stream_descriptor(FILE *file);
/* Prints a view to standard error, whose lines may be workflow commands. Borrows the document. */
void cli_print_annotations(const char *view, json_t *document);
/* Prints a scenario to standard output. Workflow commands get the escapes of Lua, which keep the meaning of quoted
 * strings and of labels. */
void cli_print_lua(const char *source);

/* ---- Options --------------------------------------------------------------------------------- */

struct import_options;
struct live_settings;
struct rp_config;
struct script_options;

/* What --set and --config gave, in their order, as a run takes them (sim/script/script.h). Zeroed: none. */
struct cli_sets {
    const char **list; /* the texts are those of `entries` */
    size_t count, capacity;
    struct cli_set *entries;
    size_t entry_count, entry_capacity;
    /* `variants` owns what --manifests supplies, by the sweep_key of each combination of --vary. The other is the last. */
    json_t *manifests, *variants;
};
/* The functions that take a value return false after printing an error. */
/* Takes KEY=VALUE, or each key of a TOML file. */
bool cli_take_set(const char *value, struct cli_sets *sets);
/* Takes the value of --release, which reaches the run as the set release=VALUE. */
bool cli_take_release_set(const char *value, struct cli_sets *sets);
/* Takes KEY=VALUE, or each key of a file such as arc.toml except those that identify one node. */
bool cli_take_config(const char *value, struct cli_sets *sets);
/* Takes the value of --at-most, which reaches the run as a set. */
bool cli_take_limit(const char *value, struct cli_sets *sets);
/* Records that `--vary KEY` will add one of `values`, an array of sets, to each run. These override the files of --set
 * and --config. Returns false after printing an error if another option names the key. */
bool cli_sets_vary(struct cli_sets *sets, const char *key, const json_t *values);
/* Call once, after the options are read and before the list is used. If a scenario runs an Arc release, the keys of
 * `--config FILE` get the values that Arc reads, with a warning where those differ. Returns false after printing an
 * error. */
bool cli_sets_resolve(struct cli_sets *sets, const char *const *paths, size_t path_count);
/* Takes its place for manifests, whose import applies --config itself: adds the files and keys to `options`. */
bool cli_sets_resolve_for_import(struct cli_sets *sets, struct import_options *options);
/* Returns the options of a run with these sets, which they borrow. */
struct script_options cli_script_options(const struct cli_sets *sets, const char *path,
                                         uint64_t seed);
/* Applies the settings of a real process to `config`, and reads its secrets. Returns false after printing an error. */
bool cli_settings_apply(const struct live_settings *settings, struct rp_config *config);
/* Returns true if a key, such as cluster.config.shared_secret, names a secret. Results would record its value. */
bool cli_is_secret_key(struct rp_view key);
#define CLI_SECRET_REFUSAL "a secret can be set only in the scenario"
/* Returns true for KEY=VALUE. No key has a slash, so "./a=b.toml" is a file. */
bool cli_is_pair(const char *value);

/* ---- Output that appears whole or not at all ------------------------------------------------- */

/* These functions wrap sim/base/process/atomic_file.h, and return false after printing an error. */
bool cli_file_open(struct atomic_file *output, const char *path);
bool cli_file_commit(struct atomic_file *output);
bool cli_file_write(const char *path, const char *text);
bool cli_file_write_view(const char *path, const char *view, json_t *document); /* borrows it */
bool cli_folder_open(struct atomic_folder *folder, const char *path); /* see ownership.h */
/* These functions create an output folder, or the folder of an output file, before the work begins. */
bool cli_folder_make(const char *path);
bool cli_file_make_folder(const char *path);
/* Removes the folders that they created, if those are still empty. */
void cli_remove_unused_folders(void);

/* ---- Real time ------------------------------------------------------------------------------- */

struct sim_world;

double cli_watch_now(void); /* seconds of a monotonic clock */
/* From now on a time-out (0: none), SIGINT, SIGTERM and SIGHUP interrupt the world that is watched. */
void cli_watch_begin(double timeout_s);
/* Makes these signals remove the temporary files and end the process. */
void cli_watch_exit_on_interrupt(void);
/* In a worker: a time-out alone (0: none). */
void cli_watch_alarm(double timeout_s);
/* Before a scenario is loaded: a script that returns no control for a minute ends the program. */
void cli_watch_script(const char *path);
void cli_watch_world(struct sim_world *world); /* NULL: none any more */
void cli_watch_end(void);
bool cli_watch_is_timed_out(void);
bool cli_watch_is_interrupted(void);
/* These functions, for workers (sim/tools/search/sweep/worker.h). */
extern const struct sweep_clockwork cli_clockwork;

/* ---- What people read ------------------------------------------------------------------------ */

/* Prints one line, with its line end. Use it for any text of a scenario or the command line, which thus stays on that
 * line (sim_one_line_write). Colours are escaped too, so they must be printed separately. */
void cli_line(FILE *file, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Prints a view such as "sweep.summary", the function `summary` of views/sweep.lua, and releases the document. Returns
 * whether the view printed anything. A call takes about a millisecond. A Lua error is a bug, and ends the program. */
bool cli_view(FILE *file, const char *view, json_t *document);
/* Under GitHub Actions, prints one view as annotations and appends the other to the page of the job. */
void cli_print_github(const char *annotations_view, const char *page_view, json_t *document);
/* Prints a document and a line end, and releases the document. Returns the exit code, which reports a text that JSON
 * cannot hold. */
int cli_print_json(json_t *document, size_t flags);
/* Returns "replisim run PATH", quoted for a shell. */
const char *cli_run_line(const char *path);
/* Writes "12 ms" or "5 min 02 s", and returns it. */
const char *cli_format_seconds(double seconds, char text_out[32]);
/* Returns whether standard error is a terminal that can overwrite a line. Progress is shown only there. */
bool cli_has_terminal(void);

/* ---- Scenario files -------------------------------------------------------------------------- */

/* This bundled folder has the templates that need --manifests. A sweep of all scenarios skips it because of its name,
 * but its scenarios are found by theirs. */
#define CLI_TEMPLATES "_manifests"

bool cli_is_missing(const char *path);
/* Returns true if both paths exist and name the same file or directory. `right` may be NULL. */
bool cli_is_same_file(const char *left, const char *right);
/* Returns true if the path is longer than `ending` and ends with it. */
bool cli_has_ending(const char *path, const char *ending);
/* Returns the path that `word` stands for: `word` if it exists, or else a file or folder of ./scenarios
 * or of the bundled scenarios, found by name or by its path in the manual.
 * Returns `word` if there is no such path, or more than one. */
const char *cli_scenarios_locate(const char *word);
/* The same for a command that takes one scenario: a folder named `word` does not hide it. */
const char *cli_scenario_locate(const char *word);
/* Checks that a located path exists. Returns false after printing an error that lists the candidates. */
bool cli_scenario_check(const char *path);
/* Prints the `error` of a scenario, or a more helpful one if the located path is missing or a folder. */
void cli_scenario_error(const char *path, const char *error);
/* Returns the files, or the folder, that `word` matches in ./scenarios or else among the bundled scenarios. The next
 * call of any of these functions replaces the list. */
const struct path_list *cli_scenarios_match(const char *word);
/* Returns true if `word` is not an existing path, but names a folder of ./scenarios or of the bundled scenarios. */
bool cli_is_library_folder(const char *word);
/* Returns the name or path that a misspelled `word` resembles, or NULL. */
const char *cli_scenario_nearest(const char *word);
/* Returns `word` if it is another name for the file at `path`, which printed commands then use. Otherwise NULL. */
const char *cli_scenario_typed_path(const char *word, const char *path);
/* Locates `word` and adds that file, or all *.lua below that folder except those named "_...".
 * Returns false after printing an error. */
bool cli_scenarios_find(struct path_list *scenarios, const char *word);

/* ---- Files that come with the program -------------------------------------------------------- */

/* "scenarios" or "reports/plots": where it is in the checkout of a build, or under the prefix of an installed
 * program, wherever that was moved. A file that is missing there still has a path, for the error message. */
const char *cli_data_path(const char *name);
/* Where a program lies that is installed for this one to run, if it is there. */
const char *cli_helper_path(const char *name);
/* A folder of that name here, else the one that comes with the program: for commands without a path. */
const char *cli_find_folder(const char *name);

#endif
