#include "sim/cli/commands/commands.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/process/spawn.h"
#include "sim/search/first_difference.h"
#include "sim/cluster/world.h"
#include "sim/script/script.h"

struct diff_options {
    const char *words[2]; /* a scenario, or two traces */
    size_t word_count;
    char located[CLI_PATH_MAX]; /* holds the path of a scenario that was found by name */
    uint64_t seed;
    const char *seed_text; /* NULL: not given */
    struct cli_sets sets;
    const char *against; /* a program or a trace; NULL: this program again */
    double timeout_s;
    const char *timeout_text; /* NULL: none */
    bool is_events_only;
};

/* ---- Options --------------------------------------------------------------------------------- */

static bool is_trace(const char *path)
{
    return search_has_ending(path, ".jsonl");
}

static bool check_words(const struct diff_options *options)
{
    bool is_run_asked = options->against != NULL || options->seed_text != NULL ||
                        options->sets.count > 0 || options->timeout_text != NULL;
    if (options->word_count == 0) {
        return cli_refuse("name a scenario file or two traces; replisim diff --help has examples");
    }
    if (options->word_count == 1 && is_trace(options->words[0])) {
        return cli_refuse("%s: name what to compare it with: another trace, or FILE.lua "
                          "--against %s",
                          options->words[0], options->words[0]);
    }
    if (options->word_count == 2 && !(is_trace(options->words[0]) && is_trace(options->words[1]))) {
        return cli_refuse("takes one scenario or two .jsonl traces, not %s and %s",
                          options->words[0], options->words[1]);
    }
    if (options->word_count == 2 && is_run_asked) {
        return cli_refuse("two traces are compared without a run: leave out --seed, --set, "
                          "--against and --timeout");
    }
    return true;
}

static struct diff_options given = {.seed = 1};

static bool take_word(const char *word)
{
    if (given.word_count == 2) {
        return cli_refuse("takes one scenario or two traces; %s is one too many", word);
    }
    given.words[given.word_count++] = word;
    return true;
}

static FILE *open_trace(const char *path)
{
    FILE *file = fopen(path, "r");
    int first = file == NULL ? EOF : fgetc(file);
    if (file == NULL || ferror(file)) {
        cli_error("%s: cannot be read: %s", path, strerror(errno));
    } else if (first != '{') {
        cli_error("%s: is no trace; replisim run FILE.lua --trace %s writes one", path, path);
    } else {
        rewind(file);
        return file;
    }
    if (file != NULL) {
        fclose(file);
    }
    return NULL;
}

/* ---- Another program ------------------------------------------------------------------------- */

/* A folder for what it writes. */
struct other {
    char folder[CLI_PATH_MAX], trace[CLI_PATH_MAX + 16], errors[CLI_PATH_MAX + 16];
};

static bool other_open(struct other *other)
{
    const char *root = getenv("TMPDIR");
    if (root == NULL || root[0] == '\0' || strlen(root) > CLI_PATH_MAX - 32) {
        root = "/tmp";
    }
    snprintf(other->folder, sizeof other->folder, "%s/replisim-diff.XXXXXX", root);
    if (mkdtemp(other->folder) == NULL) {
        cli_error("%s: the folder for the trace of the other program cannot be made: %s", root,
                  strerror(errno));
        return false;
    }
    snprintf(other->trace, sizeof other->trace, "%s/run.jsonl", other->folder);
    snprintf(other->errors, sizeof other->errors, "%s/errors", other->folder);
    return true;
}

static void other_close(const struct other *other)
{
    unlink(other->trace);
    unlink(other->errors);
    rmdir(other->folder);
}

/* Runs the other program with its errors in a file. Returns its status as waitpid does, or -1 with errno set. */
static int spawn_other(const struct diff_options *options, const struct other *other)
{
    const char **words = sim_calloc(2 * options->sets.count + 12, sizeof *words);
    size_t count = 0;
    words[count++] = options->against;
    words[count++] = "run";
    words[count++] = options->words[0];
    words[count++] = "--seed";
    words[count++] = options->seed_text == NULL ? "1" : options->seed_text;
    for (size_t k = 0; k < options->sets.count; k++) {
        const char *set = options->sets.list[k];
        size_t length = strlen(SCRIPT_SET_CONFIG);
        bool is_config = strncmp(set, SCRIPT_SET_CONFIG, length) == 0;
        words[count++] = is_config ? "--config" : "--set";
        words[count++] = set + (is_config ? length : 0);
    }
    if (options->timeout_text != NULL) {
        words[count++] = "--timeout";
        words[count++] = options->timeout_text;
    }
    words[count++] = "--quiet";
    words[count++] = "--trace";
    words[count++] = other->trace;
    const struct process_spec spec = {
        .arguments = words,
        .output = PROCESS_DISCARD,
        .errors = open(other->errors, O_WRONLY | O_CREAT | O_CLOEXEC, 0600),
        .prints_exec_error = true,
    };
    int status = spec.errors < 0 ? -1 : process_run(&spec);
    if (spec.errors >= 0) {
        close(spec.errors);
    }
    free((void *)words);
    return status;
}

static void tell_failure(const struct diff_options *options, const struct other *other, int status)
{
    char line[512] = "";
    FILE *file = fopen(other->errors, "r");
    if (file != NULL) {
        if (fgets(line, sizeof line, file) == NULL) {
            line[0] = '\0';
        }
        fclose(file);
        line[strcspn(line, "\n")] = '\0';
    }
    if (WIFSIGNALED(status)) {
        cli_error("%s: was ended by signal %d before it wrote a trace", options->against,
                  WTERMSIG(status));
    } else if (WEXITSTATUS(status) == PROCESS_EXIT_EXEC_FAILED) {
        cli_error("%s: cannot be run: %s", options->against, line);
    } else {
        cli_error("%s run %s: ended with exit code %d and wrote no trace: %s", options->against,
                  options->words[0], WEXITSTATUS(status), line);
    }
}

/* Its trace, or NULL: told. */
static FILE *run_other(const struct diff_options *options, const struct other *other)
{
    int status = spawn_other(options, other);
    if (status < 0) {
        cli_error("%s: cannot be run: %s", options->against, strerror(errno));
        return NULL;
    }
    if (access(other->trace, R_OK) != 0) {
        tell_failure(options, other, status);
        return NULL;
    }
    return open_trace(other->trace);
}

/* ---- This program ---------------------------------------------------------------------------- */

struct side {
    struct search_parting *parting; /* borrowed */
    bool is_broken;
    uint64_t events;
    char fingerprint[33];
};

static void world_begins(void *context, struct sim_world *world)
{
    struct side *side = context;
    search_parting_attach(side->parting, world);
    cli_watch_world(world);
}

static void world_ends(void *context, struct sim_world *world)
{
    struct side *side = context;
    struct sim_builder error = {0};
    (void)world;
    cli_watch_world(NULL);
    bool is_complete = !cli_watch_is_timed_out() && !cli_watch_is_interrupted();
    side->is_broken =
        !(search_parting_detach(side->parting, is_complete, &error) || cli_fail_with(&error));
}

/* CLI_EXIT_PASS: it ran to an end; whether all held in it does not matter here. */
static int run_side(const struct diff_options *options, struct side *side)
{
    struct script_outcome outcome;
    struct script_options script = {
        .path = options->words[0],
        .sets = options->sets.list,
        .set_count = options->sets.count,
        .seed = options->seed,
        .watch_context = side,
        .world_begins = world_begins,
        .world_ends = world_ends,
    };
    cli_watch_script(script.path);
    sim_must_succeed(script_run_file(&script, &outcome));
    int code = (int)outcome.end;
    if (outcome.result != NULL) {
        side->events = outcome.result->events;
        sim_fingerprint_text(outcome.result->fingerprint, side->fingerprint);
    }
    if (cli_watch_is_interrupted()) {
        code = CLI_EXIT_INTERRUPTED;
    } else if (cli_watch_is_timed_out()) {
        cli_error("%s: stopped after %g s of real time, as --timeout says", options->words[0],
                  options->timeout_s);
        code = CLI_EXIT_BROKEN;
    } else if (search_parting_is_found(side->parting)) {
        code = CLI_EXIT_PASS; /* it was stopped there */
    } else if (code > CLI_EXIT_FAIL) {
        cli_error("%s", outcome.error);
    } else {
        code = side->is_broken ? CLI_EXIT_BROKEN : CLI_EXIT_PASS;
    }
    script_outcome_clear(&outcome);
    return code;
}

/* ---- Sides ----------------------------------------------------------------------------------- */

static void print_difference(const struct diff_options *options,
                             const struct search_parting *parting, const char *first_name,
                             const char *second_name)
{
    char what[CLI_PATH_MAX + 64];
    snprintf(what, sizeof what, "%s: the runs differ", options->words[0]);
    search_parting_print(parting, stdout, what, first_name, second_name);
}

/* Takes over the file. */
static struct search_parting *begin_comparison(const struct diff_options *options, FILE *trace)
{
    struct search_parting *parting = search_parting_of(trace);
    if (options->is_events_only) {
        search_parting_events_only(parting);
    }
    return parting;
}

/* Runs the scenario against the first side. A difference between two runs of this program means that it is broken. */
static int compare_run(const struct diff_options *options, struct search_parting *parting)
{
    struct side side = {.parting = parting};
    bool is_own = options->against == NULL;
    int code = run_side(options, &side);
    if (code == CLI_EXIT_PASS && search_parting_is_found(parting)) {
        print_difference(options, parting, is_own ? "first run" : options->against,
                         is_own ? "second run" : "this program");
        return is_own ? CLI_EXIT_BROKEN : CLI_EXIT_FAIL;
    }
    if (code == CLI_EXIT_PASS) {
        printf("both runs are the same: %llu events, fingerprint %s\n",
               (unsigned long long)side.events, side.fingerprint);
    }
    return code;
}

static int diff_runs(const struct diff_options *options)
{
    struct sim_builder error = {0};
    struct side first = {.parting = search_parting_new(&error)};
    int code = first.parting != NULL || cli_fail_with(&error) ? run_side(options, &first)
                                                              : CLI_EXIT_BROKEN;
    code = code == CLI_EXIT_PASS ? compare_run(options, first.parting) : code;
    search_parting_free(first.parting);
    return code;
}

static int diff_with(const struct diff_options *options, FILE *trace)
{
    struct search_parting *parting = begin_comparison(options, trace);
    int code = compare_run(options, parting);
    search_parting_free(parting);
    return code;
}

static int diff_traces(const struct diff_options *options)
{
    FILE *first = open_trace(options->words[0]);
    FILE *second = first == NULL ? NULL : open_trace(options->words[1]);
    if (second == NULL) {
        if (first != NULL) {
            fclose(first);
        }
        return CLI_EXIT_WRONG;
    }
    struct search_parting *parting = begin_comparison(options, first);
    int code = CLI_EXIT_PASS;
    if (!search_parting_compare_file(parting, second)) {
        code = cli_error("replisim: a trace could not be read");
    } else if (search_parting_is_found(parting)) {
        print_difference(options, parting, options->words[0], options->words[1]);
        code = CLI_EXIT_FAIL;
    } else {
        printf("both traces are the same\n");
    }
    search_parting_free(parting);
    fclose(second);
    return code;
}

static int diff_with_program(const struct diff_options *options)
{
    struct other other;
    if (!other_open(&other)) {
        return CLI_EXIT_BROKEN;
    }
    FILE *trace = run_other(options, &other);
    int code = CLI_EXIT_WRONG;
    if (cli_watch_is_interrupted()) {
        code = CLI_EXIT_INTERRUPTED;
        if (trace != NULL) {
            fclose(trace);
        }
    } else if (trace != NULL) {
        code = diff_with(options, trace);
    }
    other_close(&other);
    return code;
}

static int diff(const struct diff_options *options)
{
    if (options->word_count == 2) {
        return diff_traces(options);
    }
    if (options->against == NULL) {
        return diff_runs(options);
    }
    if (is_trace(options->against)) {
        FILE *trace = open_trace(options->against);
        return trace == NULL ? CLI_EXIT_WRONG : diff_with(options, trace);
    }
    return diff_with_program(options);
}

static int diff_command(void)
{
    if (!check_words(&given)) {
        return CLI_EXIT_WRONG;
    }
    if (given.word_count == 1) {
        given.words[0] = cli_scenario_locate(given.words[0], given.located);
    }
    if ((given.word_count == 1 && !cli_scenario_check(given.words[0])) ||
        !cli_sets_resolve(&given.sets, given.words, 1)) {
        return CLI_EXIT_WRONG;
    }
    cli_watch_begin(given.timeout_s);
    int code = diff(&given);
    cli_watch_end();
    return code;
}

static const struct cli_option option_rows[] = {
    {"--against", "PROGRAM", .file = &given.against,
     .help = "another build of replisim, which runs the same scenario"},
    {"--against", "FILE.jsonl", .help = "a trace of the same scenario, parameters and seed"},
    CLI_SEED_OPTION(.number = &given.seed, .text = &given.seed_text),
    CLI_SET_AND_CONFIG_OPTIONS(&given.sets),
    {"--events-only", .flag = &given.is_events_only,
     .help = "compares events only: other versions of replisim may write other notes\n"
             "between them"},
    CLI_TIMEOUT_OPTION(.seconds = &given.timeout_s, .text = &given.timeout_text),
    {0},
};

const struct cli_command cli_diff_command = {
    .name = "diff",
    .summary = "finds the first event in which two runs differ",
    .usage = "FILE.lua [--against PROGRAM | --against TRACE.jsonl] [OPTION...]\n"
             "A.jsonl B.jsonl",
    .prose =
        "Finds the first event in which two runs differ, and prints it with the events before it. Use it\n"
        "to see what another build of replisim, or another machine, does differently:\n\n"
        "  replisim diff scenarios/rotation/pod_rotation.lua --against ./replisim-before\n\n"
        "Without --against it runs the scenario twice, which must give the same events. Traces come from\n"
        "`replisim run FILE.lua --trace TRACE.jsonl`.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 both runs are the same; 1 they differ; 2 the command, the scenario, a trace or the\n"
        "other program is wrong; 3 two runs of this program differ, or it failed\n\n"
        "examples:\n"
        "  replisim diff scenarios/rotation/pod_rotation.lua --seed 42\n"
        "  replisim diff here.jsonl there.jsonl\n",
    .take_word = take_word,
    .complete = cli_complete_scenarios,
    .is_simulation = true,
    .run = diff_command,
};
