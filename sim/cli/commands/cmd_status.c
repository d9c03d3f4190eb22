#include <jansson.h>
#include <stdlib.h>

#include "sim/cli/commands/commands.h"
#include "sim/tools/node/control_client.h"

static const char *node = LIVE_CONTROL_ADDRESS;
static bool is_json;

static int status_command(void)
{
    char reason[LIVE_REASON_BYTES];
    unsigned http_status = 0;
    const struct live_request request = {
        .node = node, .method = "GET", .target = "/status", .body_fd = -1, .timeout_s = 10};
    char *body = live_control_send_request(&request, &http_status, reason);
    if (body == NULL) {
        cli_refuse("%s", reason);
        return CLI_EXIT_BROKEN;
    }
    json_t *status = json_loads(body, 0, NULL);
    int code = json_is_true(json_object_get(status, "ready")) ? CLI_EXIT_PASS : CLI_EXIT_FAIL;
    if (status == NULL) {
        cli_refuse("%s: the response is not from a replisim node", node);
        code = CLI_EXIT_BROKEN;
    } else if (is_json) {
        (void)fputs(body, stdout);
    } else {
        cli_view(stdout, "status.summary", json_incref(status));
    }
    json_decref(status);
    free(body);
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_NODE_OPTION(.text = &node),
    {"--json", .flag = &is_json, .help = "prints the node's full status as JSON"},
    {0},
};

const struct cli_command cli_status_command = {
    .name = "status",
    .summary = "shows the files, peers and lag of a running node",
    .usage = "[OPTION...]",
    .prose = "Shows the status of a running node: how many files it has and is missing, its peers, "
             "its replication lag, and its catch-up progress. It needs no secret.\n",
    .examples = "examples:\n"
                "  replisim status --node 127.0.0.1:9301\n"
                "  replisim status --node 127.0.0.1:9301 --json\n",
    .options = option_rows,
    .common_options = "--node --json",
    .epilogue = "exit codes:\n"
                "  0  the node is ready\n"
                "  1  the node answers but is not ready\n"
                "  2  invalid option\n"
                "  3  the node does not answer\n",
    .run = status_command,
};
