#include <jansson.h>

#include "sim/cli/commands/commands.h"
#include "sim/cli/views/view.h"
#include "sim/live/node/control_client.h"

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

static struct status_options given = {.node = LIVE_CONTROL_ADDRESS};

static int status_command(void)
{
    char note[256];
    struct live_response response;
    const struct live_request request = {
        .node = given.node, .method = "GET", .target = "/status", .body_fd = -1, .timeout_s = 10};
    if (!live_control_ask(&request, &response, note)) {
        cli_error("replisim status: %s", note);
        return CLI_EXIT_BROKEN;
    }
    int code = show(&given, response.body);
    live_response_clear(&response);
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_NODE_OPTION(.text = &given.node),
    {"--json", .flag = &given.is_json,
     .help = "prints all that the node tells, as one JSON object"},
    {0},
};

const struct cli_command cli_status_command = {
    .name = "status",
    .summary = "shows what a running node knows: files, peers, lag",
    .usage = "[OPTION...]",
    .prose =
        "Shows what a running node knows: its files and those that it still lacks, its peers, the replication\n"
        "lag of its copies, and how far catch-up is.\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 the node is ready; 1 it answers, and is not ready; 2 an option is wrong; 3 it does not\n"
        "answer\n",
    .run = status_command,
};
