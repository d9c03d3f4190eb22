/* replisim lag: a sweep with --measure-only, and then its report. This file only composes the two commands. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/limit.h"
#include "sim/base/process/pool.h"
#include "sim/base/process/temporary.h"
#include "sim/cli/commands/manifests_option.h"
#include "sim/cli/commands/sweep_folder.h"

#define BUNDLED_SCENARIO "model-k8s-lag"
#define PRINTED_DB       "lag.db"
#define ANSWER_LINES_MAX 25

static struct {
    const char *scenario, *out;
    json_t *words; /* of the command line, after `lag` */
    struct cli_words manifests;
    /* The sweep or the report reads these again. */
    struct cli_import_choice choice;
    struct cli_sets limits;
    uint32_t jobs;
    double timeout_s;
    bool is_json, is_verbose;
} given;

/* A word that is not a path can only be the name of a scenario. */
static bool take_word(const char *word)
{
    const bool is_name = cli_is_missing(word) && strpbrk(word, "./") == NULL;
    if (strcmp(word, "-") == 0 || !(is_name || cli_has_ending(word, ".lua"))) {
        *SIM_APPEND(given.manifests) = word;
        return true;
    }
    if (given.scenario != NULL) {
        return cli_refuse("one scenario at a time, not %s and %s", given.scenario, word);
    }
    given.scenario = word;
    return !path_is_folder(cli_scenario_locate(word)) ||
           cli_refuse("%s: is a folder of scenarios; name one of them", word);
}

/* Keeps the arguments, since the answer may print the same command with a lower load. */
static bool parse_arguments(const struct cli_command *command, int argc, char **argv)
{
    given.words = json_array();
    for (int index = 1; index < argc; index++) {
        (void)json_array_append_new(given.words, json_string_nocheck(argv[index]));
    }
    return cli_parse(command, argc, argv);
}

static bool is_for_report(const char *name)
{
    return strcmp(name, "--at-most") == 0 || strcmp(name, "--json") == 0 ||
           strcmp(name, "--verbose") == 0;
}

/* Appends the options of the command that was parsed last: either those of the report, or those that define the runs. */
static void add_given_options(json_t *arguments, bool are_for_report)
{
    const struct cli_given *options = cli_given_options();
    for (size_t index = 0; index < options->count; index++) {
        const struct cli_given_option option = options->items[index];
        const bool is_path = strcmp(option.name, "--out") == 0 ||
                             strcmp(option.name, "--db") == 0 ||
                             strcmp(option.name, "--settings") == 0;
        if (!is_path && is_for_report(option.name) == are_for_report) {
            sim_arguments_add(arguments, option.name, option.value);
        }
    }
}

/* Returns argv for a command of this process. The caller frees the array, and the words last until the process ends. */
static char **to_words(const json_t *arguments, int *count_out)
{
    const char **words = sim_arguments_words("replisim", arguments);
    SIM_ARRAY(char *) copies = {0};
    for (size_t at = 1; words[at] != NULL; at++) {
        (void)cli_keep(*SIM_APPEND(copies) = sim_copy_text(words[at]));
    }
    free((void *)words);
    *count_out = (int)copies.count;
    return copies.items;
}

/* Returns the exit code of the sweep. */
static int run_sweep(const char *database, struct cli_measured *measured_out)
{
    json_t *sweep = sim_arguments_new("sweep", given.scenario);
    for (size_t index = 0; index < given.manifests.count; index++) {
        sim_arguments_add(sweep, "--manifests", given.manifests.items[index]);
    }
    add_given_options(sweep, false);
    sim_arguments_add(sweep, "--measure-only", NULL);
    sim_arguments_add(sweep, "--db", database);
    int count = 0;
    char **words = to_words(sweep, &count);
    const int code = cli_sweep_measure(count, words, measured_out);
    free((void *)words);
    json_decref(sweep);
    return code;
}

/* Returns the command line of the sweep that has just run, with what it took from the settings file. */
static const char *describe_sweep(const struct cli_measured *measured)
{
    json_t *sweep = sim_arguments_new("sweep", given.scenario);
    add_given_options(sweep, false);
    if (measured->seed_count > 0) {
        sim_arguments_add(sweep, "--seeds", cli_keep(sim_format("%" PRIu64, measured->seed_count)));
    }
    if (cli_settings_file_override() != NULL && cli_has_option("--manifests")) {
        sim_arguments_add(sweep, "--settings", cli_settings_file_override());
    }
    sim_arguments_add(sweep, "--no-verdict", NULL);
    sim_arguments_add(sweep, "--db", PRINTED_DB);
    const char *line = cli_keep(sim_arguments_line(sweep));
    json_decref(sweep);
    return line;
}

static int run_report(json_t *report, const struct cli_measured *measured)
{
    if (given.out != NULL) {
        sim_arguments_add(report, "--out", given.out);
    }
    json_t *additions = json_pack("{sO sO si}", "context", measured->lines, "lag_arguments",
                                  given.words, "lines_max", ANSWER_LINES_MAX);
    int count = 0;
    char **words = to_words(report, &count);
    bool has_pages = false;
    int code = cli_report_measured(count, words, additions, &has_pages);
    if (has_pages && !cli_sweep_folder_adopt(given.out, sim_json_get_text(report, "path"))) {
        code = code == CLI_EXIT_PASS ? CLI_EXIT_WRONG : code;
    }
    free((void *)words);
    json_decref(additions);
    return code;
}

/* Returns the exit code. */
static int measure(const char *folder)
{
    const char *database = cli_keep(sim_format("%s/results.db", folder));
    json_t *report = sim_arguments_new("report", database);
    json_t *printed = sim_arguments_new("report", PRINTED_DB);
    add_given_options(report, true);
    add_given_options(printed, true);
    struct cli_measured measured = {.has_limit = cli_has_option("--at-most")};
    int code = run_sweep(database, &measured);
    if (code == CLI_EXIT_PASS) {
        const char *sweep_line = describe_sweep(&measured);
        code = run_report(report, &measured);
        FILE *text = given.is_json ? stderr : stdout;
        if (given.is_json) {
            cli_view(stderr, "context.text", json_incref(measured.lines));
        }
        if (given.is_verbose) {
            cli_line(text, "sweep: %s", sweep_line);
            cli_line(text, "then: %s", cli_keep(sim_arguments_line(printed)));
        }
    }
    json_decref(measured.lines);
    json_decref(printed);
    json_decref(report);
    return code;
}

/* Returns false after printing an error if a limit needs the checks that --measure-only omits. */
static bool are_limits_measurable(void)
{
    const struct cli_given *options = cli_given_options();
    for (size_t index = 0; index < options->count; index++) {
        const struct cli_given_option option = options->items[index];
        struct sim_limit limit;
        if (strcmp(option.name, "--at-most") == 0 &&
            sim_limit_parse(option.value, &limit, (char[SIM_LIMIT_NOTE_BYTES]){0}) &&
            (limit.measure == SIM_MEASURE_WRONG_ROWS || limit.measure == SIM_MEASURE_GUARANTEES)) {
            return cli_refuse(
                "--at-most %s: lag does not measure this; judge it with replisim sweep",
                option.value);
        }
    }
    return true;
}

static int lag_command(void)
{
    if (given.scenario == NULL && given.manifests.count == 0 && !cli_has_option("--manifests")) {
        (void)cli_refuse("name the manifests or a scenario, or - for standard input; see replisim "
                         "lag --help");
        return CLI_EXIT_WRONG;
    }
    given.scenario = given.scenario != NULL ? given.scenario : BUNDLED_SCENARIO;
    if (!cli_settings_file_take(CLI_SETTINGS_LIMITS) || !are_limits_measurable()) {
        return CLI_EXIT_WRONG;
    }
    if (given.out != NULL &&
        !(cli_sweep_folder_check(given.out, true) && cli_sweep_folder_check_databases(given.out) &&
          cli_folder_make(given.out))) {
        return CLI_EXIT_WRONG;
    }
    cli_watch_exit_on_interrupt(); /* The sweep replaces this handler. */
    /* The runs go to a temporary database, so that earlier results stay until the new ones are complete. */
    const char *root = given.out != NULL ? given.out : process_temporary_root();
    char *folder = sim_format("%s/.replisim-lag-XXXXXX", root);
    (void)cli_keep(folder);
    if (!process_temporary_folder(folder)) {
        (void)cli_refuse("%s: %s; give another directory with --out", root, strerror(errno));
        return CLI_EXIT_WRONG;
    }
    const int code = measure(folder);
    process_temporary_remove(folder);
    return code;
}

/* The rows without a variable are passed on to the sweep, which validates them. */
static const struct cli_option option_rows[] = {
    CLI_HEADING("load (the answer holds only for this load, which is printed):"),
    CLI_LOAD_OPTIONS,
    CLI_HEADING("what to measure:"),
    {"--at-most", "WHAT=LIMIT", .limits = &given.limits,
     .help = "states an objective that every run must meet, as in visible.p99=10s; repeatable. A "
             "limit on visible applies to each window too. With any limit, lost and never visible "
             "writes fail unless a limit allows them. WHAT is " CLI_METRICS},
    {"--vary", "KEY=A,B,C",
     .help = "runs each value with the same seeds, and prints a column for each. KEY is a load "
             "option, or a key of --config or --set. `--vary writes=10/s,50/s,200/s` finds the "
             "highest load that is sustained: each write keeps the size that it has at the first "
             "value, so the ingest grows too"},
    {"--seeds", "N|A..B",
     .help = "runs the seeds from 1 to N, or from A to B; default 10, or as few as 2 at a large "
             "load"},
    CLI_RUN_TIMEOUT_OPTION(.seconds = &given.timeout_s),
    {"--config", "KEY=VALUE", .complete = cli_complete_files,
     .help = "sets a configuration key on every pod, or names an arc.toml that is built into your "
             "image; repeatable"},
    {"--set", "KEY=VALUE",
     .help = "sets a parameter of the scenario, or a size of the cluster such as "
             "cluster.readers=4; repeatable"},
    {CLI_RELEASE, .complete = cli_complete_releases,
     .help = "overrides the image tag with a release, or an Arc version such as 26.09.4"},
    CLI_HEADING("how to read the manifests:"),
    {"--manifests", "FILE", .complete = cli_complete_files,
     .help = "runs SCENARIO on these manifests; repeatable"},
    CLI_SELECTION_OPTIONS(&given.choice),
    CLI_SETTINGS_OPTION,
    CLI_HEADING("results:"),
    {CLI_OUT_FOLDER, .folder = &given.out,
     .help = "writes DIR/index.html, DIR/report.md, and DIR/results.db for `replisim report`"},
    {"--json", .flag = &given.is_json, .help = "prints the data of `replisim report --json`"},
    {CLI_VERBOSE, .flag = &given.is_verbose,
     .help = "also prints the details, and the `sweep` and `report` commands that give the same "
             "numbers"},
    {"--jobs", "N", .alias = "-j", .count = &given.jobs, .min = 1, .max = PROCESS_JOBS_MAX,
     .help = "runs N simulations in parallel; default: the number of CPUs"},
    {0},
};

const struct cli_command cli_lag_command = {
    .name = "lag",
    .group = "Measure replication lag",
    .summary = "measures how long writes take to reach queries, at steady load and in a rollout",
    .usage = "MANIFEST.yaml|DIRECTORY|-... [OPTION...]\n"
             "SCENARIO [OPTION...]",
    .prose =
        "Simulates the cluster that your Kubernetes manifests describe, first at steady load and "
        "then in a rollout of all workloads. It prints how long writes take to become visible to "
        "queries in each of these windows. If a limit is exceeded, it says where the time of the "
        "slow writes goes, and names the setting or defect to look at.\n\n"
        "The load is the one that `replisim check` assumes, so set --data, --ingest, --writes and "
        "--measurements to your production values, here or in replisim.toml. A SCENARIO replaces "
        "the steady load and the rollout. It takes the load options if it uses replisim.load.\n",
    .examples =
        "examples:\n"
        "  helm template arc ./chart | replisim lag - --data 500GiB --ingest 30GB/day "
        "--writes 50/s\n"
        "  replisim lag arc.yaml --data 1GiB --writes 2/s --at-most visible.p99=10s --out lag\n"
        "  replisim lag arc.yaml --data 1GiB --vary writes=1/s,10/s,40/s\n",
    .options = option_rows,
    .common_options = "--data --ingest --writes --measurements --at-most --vary --config --out",
    .epilogue =
        "exit codes:\n"
        "  0  MEASURED: every limit is met, or there is none\n"
        "  1  FAIL: a limit was exceeded, or with a limit a run failed\n"
        "  2  invalid option, file or scenario, or the data does not fit a volume\n"
        "  3  UNDECIDED: some run cannot decide a limit; ERROR: a run crashed or timed out\n"
        "  130  interrupted\n",
    .parse = parse_arguments,
    .take_word = take_word,
    .complete = cli_complete_files,
    .is_simulation = true,
    .run = lag_command,
};
