#include "sim/cli/commands/commands.h"

#include <string.h>

/* The files cmd_*.c define these. */
extern const struct cli_command cli_run_command, cli_sweep_command, cli_report_command,
    cli_explain_command, cli_shrink_command, cli_import_k8s_command, cli_list_command,
    cli_describe_command, cli_matrix_command, cli_diff_command, cli_merge_command, cli_fuzz_command,
    cli_node_command, cli_flush_command, cli_delete_command, cli_status_command,
    cli_conform_command, cli_calibrate_command, cli_check_command, cli_new_command, cli_lag_command;

const struct cli_command *const cli_commands[] = {
    &cli_check_command,     &cli_import_k8s_command,
    &cli_list_command,      &cli_describe_command,
    &cli_new_command,       &cli_run_command,
    &cli_sweep_command,     &cli_merge_command,
    &cli_matrix_command,    &cli_explain_command,
    &cli_shrink_command,    &cli_diff_command,
    &cli_lag_command,       &cli_report_command,
    &cli_calibrate_command, &cli_fuzz_command,
    &cli_conform_command,   &cli_node_command,
    &cli_status_command,    &cli_flush_command,
    &cli_delete_command,    NULL,
};

const struct cli_command *cli_command_find(const char *name)
{
    size_t i = 0;
    while (cli_commands[i] != NULL && strcmp(cli_commands[i]->name, name) != 0) {
        i++;
    }
    return cli_commands[i];
}

/* Returns the command's description in the JSON form that help.lua describes. */
static json_t *command_json(const struct cli_command *command)
{
    json_t *rows = json_array();
    for (const struct cli_option *row = command->options; !cli_option_is_end(row); row++) {
        json_array_append_new(rows, json_pack("{ss? ss? ss? ss? ss?}", "name", row->name,
                                              "value_name", row->value_name, "alias", row->alias,
                                              "help", row->help, "prose", row->prose));
    }
    return json_pack("{ss ss ss ss ss so ss ss ss?}", "name", command->name, "summary",
                     command->summary, "usage", command->usage, "prose", command->prose, "examples",
                     command->examples, "options", rows, "common_options", command->common_options,
                     "epilogue", command->epilogue, "group", command->group);
}

static json_t *program_json(void)
{
    json_t *commands = json_array();
    for (size_t i = 0; cli_commands[i] != NULL; i++) {
        json_array_append_new(commands, command_json(cli_commands[i]));
    }
    return json_pack("{ss so}", "version", cli_version(), "commands", commands);
}

void cli_print_overview(FILE *file)
{
    cli_view(file, "help.overview", program_json());
}

void cli_print_help(const struct cli_command *command)
{
    cli_view(stdout, "help.command", command_json(command));
}

void cli_print_short_overview(void)
{
    cli_view(stdout, "help.short_overview", program_json());
}

void cli_print_short_help(const struct cli_command *command)
{
    cli_view(stdout, "help.short_command", command_json(command));
}

void cli_print_manual(bool is_markdown)
{
    cli_view(stdout, is_markdown ? "help.markdown" : "help.manual", program_json());
}
