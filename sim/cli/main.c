#include <signal.h>
#include <string.h>

#include "protocol/base/nearest.h"
#include "sim/base/json_value.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/settings_file.h"
#include "sim/run/process.h"

static int unknown_command(const char *name)
{
    struct rp_nearest nearest;
    rp_nearest_init(&nearest, name);
    for (size_t i = 0; cli_commands[i] != NULL; i++) {
        rp_nearest_try(&nearest, cli_commands[i]->name);
    }
    if (nearest.best != NULL) {
        return cli_error("replisim: unknown command \"%s\"; did you mean \"%s\"?", name,
                         nearest.best);
    }
    return cli_error("replisim: unknown command \"%s\"; replisim --help lists them", name);
}

static bool has_flag(int argc, char **argv, const char *flag)
{
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
        if (strcmp(argv[i], flag) == 0) {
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
    cli_streams_filter();
    if (argc < 2) {
        cli_print_overview(stderr);
        return CLI_EXIT_WRONG;
    }
    bool is_help = strcmp(argv[1], "help") == 0;
    const struct cli_command *command = cli_command_find(argv[is_help && argc > 2 ? 2 : 1]);
    if (command != NULL && (is_help || has_flag(argc - 1, argv + 1, "--help"))) {
        cli_print_help(command);
    } else if (command != NULL && has_flag(argc - 1, argv + 1, "-h")) {
        cli_print_short_help(command);
    } else if (command != NULL) {
        if (command->is_simulation) {
            sim_process_prepare();
        }
        const int code = cli_execute(command, argc - 1, argv + 1);
        cli_settings_file_mention();
        if (code != CLI_EXIT_PASS && code != CLI_EXIT_FAIL) {
            cli_remove_unused_folders();
        }
        return finish(code);
    } else if (is_help || strcmp(argv[1], "--help") == 0) {
        cli_print_overview(stdout);
    } else if (strcmp(argv[1], "-h") == 0) {
        cli_print_short_overview();
    } else if (strcmp(argv[1], "--version") == 0) {
        printf("replisim %s\n", cli_version());
    } else if (strcmp(argv[1], "--complete") == 0) {
        cli_complete(argc - 2, argv + 2);
    } else if (strcmp(argv[1], "--manual") == 0) {
        cli_print_manual(argc > 2 && strcmp(argv[2], "--markdown") == 0);
    } else {
        return unknown_command(argv[1]);
    }
    return finish(CLI_EXIT_PASS);
}
