/* replisim fuzz: finds the target and its corpus, installed or in a checkout, and prints what sim/search/fuzz.c found. */
#include "sim/cli/commands/commands.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocol/base/nearest.h"
#include "sim/search/fuzz.h"

#define DEFAULT_SECONDS 60.0

_Static_assert(FUZZ_PATH_BYTES == CLI_PATH_MAX,
               "the paths of a run are written by the command line");

/* ---- Running --------------------------------------------------------------------------------- */

static double began_s;

static void print_progress(const struct fuzz_run *run)
{
    if (isatty(STDERR_FILENO)) {
        fprintf(stderr, "\r%llu executions in %.0f s, %llu edges\x1b[K", run->executions,
                cli_watch_now() - began_s, run->edges);
    }
}

static void print_outcome(const struct fuzz_run *run)
{
    printf("target      %s\n", run->target);
    printf("executions  %llu in %.0f s, %llu a second\n", run->executions,
           cli_watch_now() - began_s, run->per_second);
    printf("coverage    %llu branches of the code (edges), %llu features\n", run->edges,
           run->features);
    printf("corpus      %llu inputs; new ones are kept in %s\n", run->inputs, run->corpus);
    if (run->cause[0] == '\0') {
        printf("findings    none\n");
        return;
    }
    printf("findings    %s1%s: %s\n", cli_colour(stdout, CLI_RED), cli_colour(stdout, CLI_PLAIN),
           run->cause);
    if (run->written[0] != '\0') {
        printf("written to  %s\n", run->written);
        printf("repeat      %s %s\n", run->binary, run->written);
    }
}

/* Prints the error of a result, if it has one, and returns its exit code. */
static int exit_code(struct fuzz_run *run, enum fuzz_result result)
{
    if (result == FUZZ_DONE || result == FUZZ_INTERRUPTED) {
        return result == FUZZ_DONE ? CLI_EXIT_PASS : CLI_EXIT_INTERRUPTED;
    }
    cli_refuse_with(&run->error);
    size_t first = run->line_count > FUZZ_TAIL_LINES ? run->line_count - FUZZ_TAIL_LINES : 0;
    for (size_t i = first; i < run->line_count; i++) {
        fprintf(stderr, "  %s\n", run->tail[i % FUZZ_TAIL_LINES]);
    }
    return result == FUZZ_NOT_BUILT ? CLI_EXIT_WRONG : CLI_EXIT_BROKEN;
}

static int fuzz(struct fuzz_run *run)
{
    began_s = cli_watch_now();
    enum fuzz_result result = fuzz_run(run);
    fputs(isatty(STDERR_FILENO) ? "\r\x1b[K" : "", stderr);
    if (result != FUZZ_NOT_RUN) {
        print_outcome(run);
    }
    return run->cause[0] != '\0' ? CLI_EXIT_FAIL : exit_code(run, result);
}

/* ---- The command ----------------------------------------------------------------------------- */

static void complete_targets(void)
{
    for (const struct fuzz_target *target = fuzz_targets; target->name != NULL; target++) {
        printf("%s\t%s\n", target->name, target->about);
    }
}

static bool check_target(const char *name)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, name);
    for (const struct fuzz_target *target = fuzz_targets; target->name != NULL; target++) {
        if (strcmp(name, target->name) == 0) {
            return true;
        }
        rp_nearest_try(&nearest, target->name);
    }
    return nearest.best != NULL
               ? cli_refuse("no target \"%s\"; did you mean %s?", name, nearest.best)
               : cli_refuse("no target \"%s\"; replisim fuzz --list lists them", name);
}

/* A folder and those above it. False: told. */
static bool make_folders(const char *path)
{
    char part[CLI_PATH_MAX];
    size_t length = strlen(path);
    for (size_t i = 1; i <= length; i++) {
        if (i < length && path[i] != '/') {
            continue;
        }
        snprintf(part, sizeof part, "%.*s", (int)i, path);
        if (mkdir(part, 0777) != 0 && errno != EEXIST) {
            return cli_refuse("cannot make %s: %s", part, strerror(errno));
        }
    }
    return true;
}

/* Returns false after printing an error. */
__attribute__((format(printf, 2, 3))) static bool put_path(char out[CLI_PATH_MAX],
                                                           const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(out, CLI_PATH_MAX, format, arguments);
    va_end(arguments);
    return (length >= 0 && length < CLI_PATH_MAX) || cli_refuse("the name of a folder is too long");
}

/* `folder` is a checkout or the installed data, which have them in the same place. */
static bool find_seeds(struct fuzz_run *run, const char *folder)
{
    if (!put_path(run->seeds, "%s/tests/fuzz/corpus/%s", folder, run->target) ||
        !put_path(run->dictionary, "%s/tests/fuzz/%s.dict", folder, run->target)) {
        return false;
    }
    if (!search_is_folder(run->seeds)) {
        run->seeds[0] = '\0';
    }
    if (access(run->dictionary, R_OK) != 0) {
        run->dictionary[0] = '\0';
    }
    return true;
}

/* An installation may be read-only, so the corpus is in the user's cache. */
static bool choose_corpus(struct fuzz_run *run)
{
    const char *cache = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");
    if (cache != NULL && cache[0] == '/') {
        return put_path(run->corpus, "%s/replisim/corpus/%s", cache, run->target);
    }
    return home != NULL && home[0] != '\0'
               ? put_path(run->corpus, "%s/.cache/replisim/corpus/%s", home, run->target)
               : cli_refuse("HOME is not set; name a folder with --corpus DIR");
}

static int prepare_from_sources(struct fuzz_run *run, const char *source)
{
    char here[CLI_PATH_MAX] = "", folder[CLI_PATH_MAX];
    bool is_ready =
        (source[0] == '/' || getcwd(here, sizeof here) != NULL ||
         cli_refuse("the name of a folder is too long")) &&
        put_path(folder, "%s%s%s", here, source[0] == '/' ? "" : "/", source) &&
        find_seeds(run, folder) &&
        put_path(run->binary, "%s/build/fuzz/tests/fuzz/fuzz_%s", folder, run->target) &&
        (run->corpus[0] != '\0' ||
         put_path(run->corpus, "%s/build/fuzz/corpus/%s", folder, run->target));
    return is_ready ? exit_code(run, fuzz_build(run, source)) : CLI_EXIT_WRONG;
}

/* `source` and `corpus` are NULL where the user named none. */
static int prepare(struct fuzz_run *run, const char *source, const char *corpus)
{
    char data[CLI_PATH_MAX], name[64];
    if (corpus != NULL && corpus[0] == '\0') {
        return cli_error("replisim fuzz: --corpus takes the name of a folder");
    }
    if (corpus != NULL && !put_path(run->corpus, "%s", corpus)) {
        return CLI_EXIT_WRONG;
    }
    if (source != NULL) {
        return prepare_from_sources(run, source);
    }
    snprintf(name, sizeof name, "fuzz_%s", run->target);
    cli_helper_path(name, run->binary);
    cli_data_path(".", data);
    if (access(run->binary, F_OK) == 0) {
        bool is_ready = find_seeds(run, data) && (corpus != NULL || choose_corpus(run));
        return is_ready ? CLI_EXIT_PASS : CLI_EXIT_WRONG;
    }
    if (fuzz_has_file(data, "CMakePresets.json")) {
        return prepare_from_sources(run, data);
    }
    return cli_error(
        "replisim fuzz: replisim was installed without the fuzz targets (%s is missing).\n"
        "They are built from a checkout, with clang. To install them, run there:\n"
        "  cmake --preset package && cmake --build build/package\n"
        "  cmake --install build/package --prefix PREFIX\n"
        "The packages of sim/package/make.sh contain them. To fuzz without installing:\n"
        "  replisim fuzz %s --source CHECKOUT",
        run->binary, run->target);
}

static struct {
    const char *target, *source, *corpus; /* NULL if not given */
    double seconds;
    bool is_list;
} given = {.seconds = DEFAULT_SECONDS};

static bool take_target(const char *word)
{
    if (given.target != NULL) {
        return cli_refuse("takes one target, not two (%s and %s)", given.target, word);
    }
    given.target = word;
    return true;
}

static bool take_time(const char *value)
{
    return cli_parse_seconds(value, &given.seconds) ||
           cli_refuse("--time takes seconds above 0, not \"%s\"", value);
}

static int fuzz_command(void)
{
    struct fuzz_run run = {
        .target = given.target, .seconds = given.seconds, .on_progress = print_progress};
    if (given.is_list) {
        for (const struct fuzz_target *target = fuzz_targets; target->name != NULL; target++) {
            printf("%-14s %s\n", target->name, target->about);
        }
        return CLI_EXIT_PASS;
    }
    if (run.target == NULL) {
        return cli_error("replisim fuzz: name a target; replisim fuzz --list lists them");
    }
    int code =
        check_target(run.target) ? prepare(&run, given.source, given.corpus) : CLI_EXIT_WRONG;
    return code != CLI_EXIT_PASS ? code : make_folders(run.corpus) ? fuzz(&run) : CLI_EXIT_WRONG;
}

static const struct cli_option option_rows[] = {
    {"--list", .flag = &given.is_list, .help = "lists the targets"},
    {"--time", "S", .take = take_time, .help = "runs for S seconds; default 60"},
    {"--corpus", "DIR", .folder = &given.corpus,
     .help = "folder of the corpus; default ~/.cache/replisim/corpus/TARGET (or\n"
             "below XDG_CACHE_HOME), in a checkout build/fuzz/corpus/TARGET"},
    {"--source", "DIR", .folder = &given.source, .help = "builds the target from this checkout"},
    {0},
};

const struct cli_command cli_fuzz_command = {
    .name = "fuzz",
    .summary = "feeds random input to one part of the protocol",
    .usage = "TARGET [OPTION...]\n"
             "--list",
    .prose =
        "Feeds random input to one part of the protocol (a target), and reports crashes, failed\n"
        "assertions, hangs and wrong uses of memory:\n\n"
        "  replisim fuzz frame\n\n"
        "A package brings its targets, as does an installation of the CMake preset `package`.\n"
        "In a checkout, or with --source, the target is built first, with clang, which\n"
        "takes a minute. Inputs that reach new code are kept in a folder, the corpus, and the next\n"
        "call goes on from there. Ctrl-C stops early and keeps them. An input that fails is written\n"
        "to fuzz-TARGET-... in the current folder.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 nothing found; 1 an input fails; 2 the command is wrong, or the target has to\n"
        "be built and clang, cmake or the sources are missing; 3 the target did not run;\n"
        "130 interrupted\n\n"
        "examples:\n"
        "  replisim fuzz --list\n"
        "  replisim fuzz fetch_client --time 600\n",
    .take_word = take_target,
    .complete_first = complete_targets,
    .run = fuzz_command,
};
