/* Error messages, colours, views and the version. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/arguments.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/base/printable.h"
#include "sim/cli/common/cli.h"
#include "sim/cli/common/version.h"

const char *cli_command_name = "", *cli_error_place = "";

bool cli_fail_with(struct sim_builder *error)
{
    char *text = sim_builder_take(error);
    /* The message may quote user input, so escape anything that a CI system would run as a workflow command. */
    sim_lines_write("", text, stderr);
    free(text);
    return false;
}

int cli_error(const char *format, ...)
{
    struct sim_builder message = {0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&message, format, arguments);
    va_end(arguments);
    cli_fail_with(&message);
    return CLI_EXIT_WRONG;
}

bool cli_refuse_with(struct sim_builder *error)
{
    char *text = sim_builder_take(error);
    cli_error("replisim %s: %s%s", cli_command_name, cli_error_place, text);
    free(text);
    return false;
}

bool cli_refuse(const char *format, ...)
{
    struct sim_builder message = {0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&message, format, arguments);
    va_end(arguments);
    return cli_refuse_with(&message);
}

const char *cli_version(void)
{
    return CLI_REVISION[0] == '\0' ? CLI_VERSION : CLI_VERSION " (" CLI_REVISION ")";
}

const char *cli_keep(char *text)
{
    static SIM_ARRAY(char *) kept;
    return *SIM_APPEND(kept) = text;
}

const char *cli_colour(FILE *file, enum cli_colour colour)
{
    static const char *const codes[] = {"\x1b[0m",  "\x1b[1m",  "\x1b[2m",
                                        "\x1b[31m", "\x1b[32m", "\x1b[33m"};
    const char *no_color = getenv("NO_COLOR");
    if ((no_color != NULL && no_color[0] != '\0') || !isatty(cli_stream_descriptor(file))) {
        return "";
    }
    return codes[colour];
}

bool cli_has_terminal(void)
{
    const char *terminal = getenv("TERM");
    return isatty(STDERR_FILENO) && (terminal == NULL || strcmp(terminal, "dumb") != 0);
}

const char *cli_format_seconds(double seconds, char text_out[32])
{
    char *text = sim_lua_text("sim.base.lua.format", "seconds", json_real(seconds));
    (void)snprintf(text_out, 32, "%s", text);
    free(text);
    return text_out;
}

const char *cli_run_line(const char *path)
{
    json_t *arguments = sim_arguments_new("run", path);
    const char *line = cli_keep(sim_arguments_line(arguments));
    json_decref(arguments);
    return line;
}

void cli_line(FILE *file, const char *format, ...)
{
    struct sim_builder text = {0};
    va_list arguments;
    va_start(arguments, format);
    sim_builder_vformat(&text, format, arguments);
    va_end(arguments);
    char *line = sim_builder_take(&text);
    sim_one_line_write(line, file);
    (void)fputc('\n', file);
    free(line);
}

int cli_print_json(json_t *document, size_t flags)
{
    char *text = json_dumps(document, flags);
    const bool is_printed = text != NULL && puts(text) != EOF;
    free(text);
    json_decref(document);
    return is_printed ? CLI_EXIT_PASS : CLI_EXIT_BROKEN;
}

bool cli_view(FILE *file, const char *view, json_t *document)
{
    struct sim_builder text = {0};
    json_t *request = json_pack("{ss sb so?}", "view", view, "has_colour",
                                cli_colour(file, CLI_PLAIN)[0] != '\0', "document", document);
    if (sim_lua_render("sim.cli.views.terminal", "render", request, &text) != 0) {
        cli_error("replisim: internal error in the view %s: %s", view, text.bytes);
        exit(CLI_EXIT_BROKEN);
    }
    const bool has_text = text.length_bytes > 0;
    if (has_text) {
        (void)fwrite(text.bytes, 1, text.length_bytes, file);
    }
    sim_builder_clear(&text);
    json_decref(request);
    return has_text;
}

void cli_print_github(const char *annotations_view, const char *page_view, json_t *document)
{
    const char *actions = getenv("GITHUB_ACTIONS"), *path = getenv("GITHUB_STEP_SUMMARY");
    if (actions == NULL || strcmp(actions, "true") != 0) {
        return;
    }
    cli_print_annotations(annotations_view, document);
    FILE *page = path == NULL || path[0] == '\0' ? NULL : fopen(path, "a");
    if (page != NULL) {
        cli_view(page, page_view, json_incref(document));
        (void)fclose(page);
    }
}
