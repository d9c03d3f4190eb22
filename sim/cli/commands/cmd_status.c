#include <jansson.h>

#include "sim/cli/commands/commands.h"
#include "sim/cli/views/view.h"
#include "sim/live/node/control_client.h"

static const char *node = LIVE_CONTROL_ADDRESS;
static bool is_json;

static int status_command(void)
{
    char reason[LIVE_REASON_BYTES];
    struct live_response response;
    const struct live_request request = {
        .node = node, .method = "GET", .target = "/status", .body_fd = -1, .timeout_s = 10};
    if (!live_control_send_request(&request, &response, reason)) {
        cli_refuse("%s", reason);
        return CLI_EXIT_BROKEN;
    }
    json_t *status = json_loads(response.body, 0, NULL);
    int code = json_is_true(json_object_get(status, "ready")) ? CLI_EXIT_PASS : CLI_EXIT_FAIL;
    if (status == NULL) {
        cli_refuse("%s: the answer is none of a replisim node", node);
        code = CLI_EXIT_BROKEN;
    } else if (is_json) {
        (void)fputs(response.body, stdout);
    } else {
        cli_view(stdout, "status.summary", json_incref(status));
    }
    json_decref(status);
    live_response_clear(&response);
    return code;
}

static const struct cli_option option_rows[] = {
    CLI_NODE_OPTION(.text = &node),
    {"--json", .flag = &is_json, .help = "prints all that the node tells, as one JSON object"},
    {0},
};

const struct cli_command cli_status_command = {
    .name = "status",
    .summary = "shows what a running node knows: files, peers, lag",
    .usage = "[OPTION...]",
    .prose = "Shows what a running node knows: "
             "its files and those that it still lacks, its peers, the replication\n"
             "lag of its copies, and how far catch-up is.\n",
    .options = option_rows,
    .epilogue = "exit codes: 0 the node is ready; 1 it answers, and is not ready; "
                "2 an option is wrong; 3 it does not\n"
                "answer\n",
    .run = status_command,
};
