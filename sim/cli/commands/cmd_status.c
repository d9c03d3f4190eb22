#include <inttypes.h>
#include <jansson.h>
#include <string.h>

#include "sim/cli/common/cli.h"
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

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text == NULL ? "" : text;
}

static int64_t count_of(const json_t *object, const char *key)
{
    return (int64_t)json_integer_value(json_object_get(object, key));
}

static void print_peers(const json_t *peers)
{
    const char *before = "  peers    ";
    for (size_t i = 0; i < json_array_size(peers); i++) {
        const json_t *peer = json_array_get(peers, i);
        printf("%s%s (%s) at %s, %s\n", before, text_of(peer, "node_id"), text_of(peer, "role"),
               text_of(peer, "address"), text_of(peer, "state"));
        before = "           ";
    }
}

/* Without a leader this tells which survivor knows most. Forcing beside a cluster that works would split it, so the
 * likelier causes come first. */
static void print_log(const json_t *status)
{
    const json_t *log = json_object_get(status, "log");
    if (count_of(log, "index") == 0 || json_is_true(json_object_get(status, "has_leader"))) {
        return;
    }
    printf("  log      generation %" PRId64 ", ends in term %" PRId64 " at entry %" PRId64 "\n"
           "  check    that its secret is that of the cluster, that it reaches the other nodes,\n"
           "           and that they run: its log on standard error, and their status, tell\n"
           "           only if most of its %" PRId64 " voters are lost for good: replisim node "
           "--force-new-cluster",
           count_of(log, "generation"), count_of(log, "term"), count_of(log, "index"),
           count_of(status, "voters"));
    if (count_of(log, "generation") > 1) {
        printf(" --generation %" PRId64, count_of(log, "generation") + 1);
    }
    printf("\n");
}

static void print_status(const json_t *status)
{
    const json_t *manifest = json_object_get(status, "manifest");
    const json_t *missing = json_object_get(manifest, "missing");
    const json_t *lag = json_object_get(status, "lag_seconds");
    const json_t *catchup = json_object_get(status, "catchup");
    printf("%s  %s of %s, %s%s\n",
           json_is_true(json_object_get(status, "ready")) ? "READY    " : "NOT READY",
           text_of(status, "node_id"), text_of(status, "cluster_name"), text_of(status, "role"),
           json_is_true(json_object_get(status, "leader"))       ? ", leads"
           : json_is_true(json_object_get(status, "has_leader")) ? ""
                                                                 : ", knows no leader");
    if (json_is_string(json_object_get(status, "stale"))) {
        printf("  stale    %s\n", text_of(status, "stale"));
    }
    if (json_is_string(json_object_get(status, "alias"))) {
        printf("  alias    %s: another process has joined with its name\n",
               text_of(status, "alias"));
    }
    printf("  files    %" PRId64, count_of(manifest, "files"));
    if (json_is_integer(missing)) {
        printf(", of which %" PRId64 " are missing here\n", count_of(manifest, "missing"));
    } else {
        printf(", of which some may be missing here\n");
    }
    print_log(status);
    print_peers(json_object_get(status, "peers"));
    if (count_of(lag, "copies") > 0) {
        char last[32], worst[32];
        cli_format_seconds(json_number_value(json_object_get(lag, "last")), last);
        cli_format_seconds(json_number_value(json_object_get(lag, "worst")), worst);
        printf("  lag      %" PRId64 " copies, the last after %s, the slowest after %s\n",
               count_of(lag, "copies"), last, worst);
    }
    printf("  catch-up %s, %" PRId64 " files under way\n",
           count_of(catchup, "completed_at") != 0 ? "looked through the manifest" : "under way",
           count_of(catchup, "catchup_inflight"));
}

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
        print_status(status);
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
