#include <jansson.h>

#include "sim/cli/common/cli.h"
#include "sim/cli/views/view.h"
#include "sim/live/node/control_client.h"

const char cli_help_status[] =
    "usage: replisim status [OPTION...]\n"
    "\n"
    "Shows what a running node knows: its files and those that it still lacks, its peers, the "
    "replication\n"
    "lag of its copies, and how far catch-up is.\n"
    "\n"
    "options:\n"
    "  --node HOST:PORT     control address of the node; default: " CLI_CONTROL_ADDRESS "\n"
    "  --json               prints all that the node tells, as one JSON object\n"
    "  --help\n"
    "\n"
    "exit codes: 0 the node is ready; 1 it answers, and is not ready; 2 an option is wrong; 3 it "
    "does "
    "not\n"
    "answer\n";

enum { OPTION_NODE, OPTION_JSON };

static const struct cli_option options_known[] = {
    [OPTION_NODE] = {"--node", NULL, true},
    [OPTION_JSON] = {"--json", NULL, false},
};

struct status_options {
    const char *node;
    bool is_json;
};

static int show(const struct status_options *options, const char *body)
{
    json_t *status = json_loads(body, 0, NULL);
    if (status == NULL) {
        cli_error("replisim status: %s: the answer is none of a replisim node", options->node);
        return CLI_EXIT_BROKEN;
    }
    bool is_ready = json_is_true(json_object_get(status, "ready"));
    if (options->is_json) {
        fputs(body, stdout);
    } else {
        cli_view(stdout, "status.summary", json_incref(status));
    }
    json_decref(status);
    return is_ready ? CLI_EXIT_PASS : CLI_EXIT_FAIL;
}

static bool take_option(void *context, size_t option, const char *value)
{
    struct status_options *options = context;
    options->node = option == OPTION_NODE ? value : options->node;
    options->is_json = options->is_json || option == OPTION_JSON;
    return true;
}

static bool take_word(void *context, const char *word)
{
    (void)context;
    cli_error("replisim status: %s: takes options only; see replisim status --help", word);
    return false;
}

int cli_status(int argc, char **argv)
{
    struct status_options options = {.node = CLI_CONTROL_ADDRESS};
    char note[256];
    struct cli_response response;
    const struct cli_reader reader = {
        .command = "status",
        .options = options_known,
        .option_count = sizeof options_known / sizeof options_known[0],
        .context = &options,
        .take_option = take_option,
        .take_word = take_word,
    };
    if (!cli_read(&reader, argc, argv)) {
        return CLI_EXIT_WRONG;
    }
    const struct cli_request request = {.node = options.node,
                                        .method = "GET",
                                        .target = "/status",
                                        .body_fd = -1,
                                        .patience_s = 10};
    if (!cli_control_ask(&request, &response, note)) {
        cli_error("replisim status: %s", note);
        return CLI_EXIT_BROKEN;
    }
    int code = show(&options, response.body);
    cli_response_clear(&response);
    return code;
}
