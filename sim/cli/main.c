#include "sim/cli/common/cli.h"

#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/cli/common/version.h"
#include "protocol/base/nearest.h"
#include "sim/base/json_value.h"
#include "sim/base/printable.h"
#include "sim/run/process.h"

static const struct cli_command commands[] = {
    {"run", "runs one scenario with one seed and checks every property", cli_help_run, cli_run,
     true},
    {"sweep", "runs scenarios with many seeds and groups the failures by cause", cli_help_sweep,
     cli_sweep, true},
    {"report", "sums up the replication lag of many runs, and says whether it changed",
     cli_help_report, cli_report, false},
    {"explain", "finds out which faults a failing run needs, and shows its last events",
     cli_help_explain, cli_explain, true},
    {"shrink", "turns a failing run into the smallest scenario that still fails", cli_help_shrink,
     cli_shrink, true},
    {"import-k8s", "writes a scenario from the events or the manifests of Kubernetes",
     cli_help_import_k8s, cli_import_k8s, false},
    {"list", "lists scenarios, faults, properties, configuration keys, releases, codes",
     cli_help_list, cli_list, false},
    {"describe", "explains one of them: replisim describe converges", cli_help_describe,
     cli_describe, false},
    {"matrix", "checks which properties the models of Arc's releases violate", cli_help_matrix,
     cli_matrix, true},
    {"diff", "finds the first event in which two runs differ", cli_help_diff, cli_diff, true},
    {"merge", "joins the result databases of a sweep that ran on several machines", cli_help_merge,
     cli_merge, false},
    {"fuzz", "feeds random input to one part of the protocol", cli_help_fuzz, cli_fuzz, false},
    {"node", "runs a node as a real process, over TCP and TLS", cli_help_node, cli_node, false},
    {"flush", "gives files to a running node, as a database does", cli_help_flush, cli_flush,
     false},
    {"delete", "deletes files from a running cluster", cli_help_delete, cli_delete, false},
    {"status", "shows what a running node knows: files, peers, lag", cli_help_status, cli_status,
     false},
    {"conform", "checks whether a running node keeps to the protocol", cli_help_conform,
     cli_conform, false},
    {"calibrate", "measures this machine, so that simulations run with its figures",
     cli_help_calibrate, cli_calibrate, false},
};

size_t cli_command_count(void)
{
    return sizeof commands / sizeof commands[0];
}

const struct cli_command *cli_command_at(size_t index)
{
    return &commands[index];
}

int cli_error(const char *format, ...)
{
    char *text = NULL;
    size_t length = 0;
    va_list arguments;
    FILE *memory = open_memstream(&text, &length);
    if (memory != NULL) {
        va_start(arguments, format);
        vfprintf(memory, format, arguments);
        va_end(arguments);
        fclose(memory);
    }
    /* The message may quote the user's text, which must not become a command to a CI system. */
    sim_lines_write("", text != NULL ? text : "out of memory", stderr);
    free(text);
    return CLI_EXIT_WRONG;
}

void cli_version(char text_out[128])
{
    if (CLI_REVISION[0] == '\0') {
        snprintf(text_out, 128, "%s", CLI_VERSION);
    } else {
        snprintf(text_out, 128, "%s (%.80s)", CLI_VERSION, CLI_REVISION);
    }
}

const char *cli_colour(FILE *file, enum cli_colour colour)
{
    static const char *const codes[] = {"\x1b[0m",  "\x1b[1m",  "\x1b[2m",
                                        "\x1b[31m", "\x1b[32m", "\x1b[33m"};
    const char *no_color = getenv("NO_COLOR");
    if ((no_color != NULL && no_color[0] != '\0') || !isatty(fileno(file))) {
        return "";
    }
    return codes[colour];
}

const char *cli_nearest(const char *word, const char *const *names, size_t count)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, word);
    for (size_t i = 0; i < count; i++) {
        rp_nearest_try(&nearest, names[i]);
    }
    return nearest.best;
}

static void print_help(FILE *file)
{
    char version[128];
    cli_version(version);
    fprintf(file, "replisim %s\n", version);
    fputs("A simulator and test harness for the peer file replication of the Arc database. It runs "
          "its\n"
          "own C implementation of that protocol (release `current`) and models of Arc's releases, "
          "not\n"
          "Arc's code.\n\n"
          "usage: replisim COMMAND [ARGUMENT...]\n\n"
          "Begin with one of these, in any folder:\n"
          "  replisim list scenarios\n"
          "  replisim run pod-rotation\n"
          "  replisim run pod-rotation --set release=arc\n\n"
          "commands:\n",
          file);
    for (size_t i = 0; i < cli_command_count(); i++) {
        fprintf(file, "  %-10s %s\n", commands[i].name, commands[i].about);
    }
    fputs("\n  replisim COMMAND --help   options and examples of a command\n"
          "  replisim --version        version of this program\n\n"
          "exit codes: 0 all properties held; 1 a property was violated; 2 the command, or a file "
          "or\n"
          "value that you gave, is wrong; 3 the program itself failed (a crash, a time-out, two "
          "equal\n"
          "runs that differ)\n",
          file);
}

static const struct cli_command *find_command(const char *name)
{
    for (size_t i = 0; i < cli_command_count(); i++) {
        if (strcmp(commands[i].name, name) == 0) {
            return &commands[i];
        }
    }
    return NULL;
}

static int unknown_command(const char *name)
{
    const char *names[sizeof commands / sizeof commands[0]];
    for (size_t i = 0; i < cli_command_count(); i++) {
        names[i] = commands[i].name;
    }
    const char *meant = cli_nearest(name, names, cli_command_count());
    if (meant != NULL) {
        return cli_error("replisim: no command \"%s\"; did you mean \"%s\"?", name, meant);
    }
    return cli_error("replisim: no command \"%s\"; replisim --help lists them", name);
}

static bool asks_for_help(int argc, char **argv)
{
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
        if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0) {
            return true;
        }
    }
    return false;
}

/* What was printed must have arrived: a full disk or closed pipe is no success. */
static int finish(int code)
{
    if (fflush(stdout) != 0 || ferror(stdout)) {
        cli_error("replisim: standard output could not be written");
        return code == CLI_EXIT_PASS ? CLI_EXIT_BROKEN : code;
    }
    return code;
}

int main(int argc, char **argv)
{
    /* A file that reaches the limit of its size is an error to be told, not the end. */
    signal(SIGXFSZ, SIG_IGN);
    sim_json_set_allocator();
    if (argc < 2) {
        print_help(stderr);
        return CLI_EXIT_WRONG;
    }
    bool is_help = strcmp(argv[1], "help") == 0;
    if (is_help && argc > 2 && find_command(argv[2]) != NULL) {
        fputs(find_command(argv[2])->help, stdout);
        return finish(CLI_EXIT_PASS);
    }
    if (is_help || strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0) {
        print_help(stdout);
        return finish(CLI_EXIT_PASS);
    }
    if (strcmp(argv[1], "--version") == 0) {
        char version[128];
        cli_version(version);
        printf("replisim %s\n", version);
        return finish(CLI_EXIT_PASS);
    }
    if (strcmp(argv[1], "--complete") == 0) {
        return finish(cli_complete(argc - 1, argv + 1));
    }
    const struct cli_command *command = find_command(argv[1]);
    if (command == NULL) {
        return unknown_command(argv[1]);
    }
    if (asks_for_help(argc - 1, argv + 1)) {
        fputs(command->help, stdout);
        return finish(CLI_EXIT_PASS);
    }
    if (command->is_simulation) {
        sim_process_prepare();
    }
    return finish(command->run(argc - 1, argv + 1));
}
