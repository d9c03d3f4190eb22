/* replisim fuzz: finds the target and its corpus, installed or in a checkout, and prints what sim/search/fuzz.c found.
 * With --peer, fuzz_peer.c does the work. */
#include <string.h>
#include <unistd.h>

#include "protocol/base/nearest.h"
#include "sim/cli/commands/fuzz_peer.h"
#include "sim/cli/views/view.h"
#include "sim/search/fuzz.h"

#define DEFAULT_SECONDS 60.0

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
    printf("coverage    %llu edges, %llu features\n", run->edges, run->features);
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

static struct {
    const char *target, *source, *corpus; /* NULL if not given */
    double seconds;                       /* 0 if not given */
    bool is_list, is_steps;
    struct cli_fuzz_peer_options peer;
} given = {.peer = {.seed = 1, .case_count_max = UINT64_MAX}};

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
           cli_refuse("--time takes a positive number of seconds, not \"%s\"", value);
}

static int fuzz_peer(void)
{
    if (given.target != NULL || given.is_list || given.corpus != NULL || given.source != NULL) {
        return cli_error("replisim fuzz: --peer takes no target, --list, --corpus or --source");
    }
    const bool is_limited_by_cases = given.peer.case_count_max != UINT64_MAX;
    given.peer.seconds = given.seconds > 0 || is_limited_by_cases ? given.seconds : DEFAULT_SECONDS;
    return cli_fuzz_peer(&given.peer);
}

/* Returns false after printing an error if an option of --peer is given without it. */
static bool parse_arguments(const struct cli_command *command, int argc, char **argv)
{
    if (!cli_parse(command, argc, argv)) {
        return false;
    }
    const struct cli_option *first = cli_option_find(command, rp_view_text("--peer"));
    for (int index = 1; index < argc && cli_peer.address == NULL; index++) {
        const struct rp_view name = rp_view_make(argv[index], strcspn(argv[index], "="));
        const struct cli_option *row = cli_option_find(command, name);
        if (row != NULL && row > first) {
            return cli_refuse("%s needs --peer HOST:PORT", row->name);
        }
    }
    return true;
}

static int fuzz_command(void)
{
    struct fuzz_run run = {.target = given.target,
                           .seconds = given.seconds > 0 ? given.seconds : DEFAULT_SECONDS,
                           .on_progress = print_progress};
    if (given.is_steps) {
        cli_view(stdout, "fuzz.steps",
                 cli_peer_call("fuzz.run", "list_steps", json_object(), NULL));
        return CLI_EXIT_PASS;
    }
    if (cli_peer.address != NULL) {
        return fuzz_peer();
    }
    if (given.is_list) {
        for (const struct fuzz_target *target = fuzz_targets; target->name != NULL; target++) {
            printf("%-14s %s\n", target->name, target->about);
        }
        return CLI_EXIT_PASS;
    }
    if (run.target == NULL) {
        return cli_error("replisim fuzz: name a target; replisim fuzz --list lists them");
    }
    if (!check_target(run.target)) {
        return CLI_EXIT_WRONG;
    }
    const char *installed = cli_helper_path(cli_keep(sim_format("fuzz_%s", run.target)));
    enum fuzz_result result =
        fuzz_prepare(&run, installed, cli_data_path("."), given.source, given.corpus);
    const int code = result == FUZZ_DONE ? fuzz(&run) : exit_code(&run, result);
    path_list_clear(&run.texts);
    return code;
}

static const struct cli_option option_rows[] = {
    {"--list", .flag = &given.is_list, .help = "lists the targets"},
    {"--time", "S", .take = take_time, .help = "runs for S seconds; default 60"},
    {"--corpus", "DIR", .folder = &given.corpus,
     .help = "folder of the corpus; default: ~/.cache/replisim/corpus/TARGET (or below "
             "XDG_CACHE_HOME), and in a checkout build/fuzz/corpus/TARGET"},
    {"--source", "DIR", .folder = &given.source, .help = "builds the target from this checkout"},
    CLI_HEADING("a running node:"),
    {"--steps", .flag = &given.is_steps,
     .help = "lists the steps that the file of a finding may contain"},
    {"--peer", "HOST:PORT", .text = &cli_peer.address, .help = "the node's peer address"},
    CLI_PEER_OPTIONS,
    {"--unregistered", "PATH", .text = &given.peer.unregistered,
     .help = "a file in the node's storage that is not in the manifest, and that "
             "the node must therefore refuse"},
    CLI_SEED_OPTION(.number = &given.peer.seed),
    {"--cases", "N", .number = &given.peer.case_count_max, .min = 1,
     .help = "stops after N cases; then --time has no default"},
    {"--keep-going", .flag = &given.peer.keeps_going,
     .help = "continues after a finding, as long as the node answers"},
    {"--out", "DIR", .folder = &given.peer.out,
     .help = "folder for the files of findings; default: the current folder"},
    {"--replay", "FILE", .file = &given.peer.replay, .help = "tries only the case of this finding"},
    {"--json", .flag = &given.peer.is_json, .help = "prints the summary as one JSON object"},
    {0},
};

const struct cli_command cli_fuzz_command = {
    .name = "fuzz",
    .summary = "feeds random input to one part of the protocol, or to a running node",
    .usage = "TARGET [OPTION...]\n"
             "--peer HOST:PORT --secret-file FILE [OPTION...]\n"
             "--list",
    .prose =
        "Feeds random input to one part of the protocol (a target), and reports crashes, failed "
        "assertions, hangs and memory errors:\n\n"
        "  replisim fuzz frame\n\n"
        "The packages include the targets, as does an installation of the CMake preset `package`. "
        "In a checkout, or with --source, the target is first built with clang, which takes a "
        "minute. Inputs that reach new code are saved in the corpus, even after Ctrl-C, and the "
        "next run continues from them. A failing input is written to fuzz-TARGET-... in the "
        "current folder.\n\n"
        "With --peer it tests a running node of any implementation (docs/fuzzing.md). With "
        "--listen it tests how that node fetches; it then joins the cluster and registers files, "
        "as `replisim conform --listen` does.\n\n"
        "  replisim fuzz --peer 127.0.0.1:9101 --secret-file secret.txt --file PATH\n\n"
        "A finding is confirmed, and reduced to a small file for --replay. It has one of these "
        "kinds:\n"
        "  died  the node refuses connections. The case is confirmed and reduced only if a "
        "supervisor restarts the node within 3 s (with --listen, 10 s)\n"
        "  hang  the node is silent for 30 s, or leaves one request unanswered for 5 s while it "
        "answers others promptly. With --listen, it disconnects 5 s late, or takes 15 s to fetch "
        "or to serve a file\n"
        "  bytes  the node serves what it must refuse, or sends wrong or surplus bytes\n"
        "  differs  the node behaves differently from the model of --release, apart from its error "
        "texts\n",
    .options = option_rows,
    .epilogue =
        "exit codes:\n"
        "  0  no finding\n"
        "  1  a finding\n"
        "  2  an option or the secret is wrong, or the target cannot be built\n"
        "  3  no verdict: the target did not run, or the node is unreachable, overloaded, or "
        "changed its state during the run\n"
        "  130  interrupted before a finding\n\n"
        "examples:\n"
        "  replisim fuzz --list\n"
        "  replisim fuzz fetch_client --time 600\n",
    .take_word = take_target,
    .complete_first = complete_targets,
    .parse = parse_arguments,
    .run = fuzz_command,
};
