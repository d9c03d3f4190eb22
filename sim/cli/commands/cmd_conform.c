/* replisim conform: runs a catalogue of sim/tools/peer/conform against a node, and prints its results (conform.lua). */
#include "sim/base/json_value.h"
#include "sim/cli/commands/peer_common.h"

static struct {
    const char *junit, *unregistered, *baseline;
    bool is_json, is_list, is_quick, is_strict;
    json_t *known_ids; /* of --baseline */
} given;

static bool take_baseline(const char *path)
{
    json_error_t error;
    json_t *report = json_load_file(path, 0, &error);
    if (report == NULL) {
        return error.line < 0 ? cli_refuse("--baseline: %s", error.text)
                              : cli_refuse("%s:%d: %s", path, error.line, error.text);
    }
    const json_t *items = json_object_get(report, "items");
    const size_t count = json_array_size(items);
    json_decref(given.known_ids);
    given.known_ids = json_array();
    for (size_t index = 0; index < count; index++) {
        json_array_append_new(given.known_ids,
                              json_string(sim_json_get_text(json_array_get(items, index), "id")));
    }
    json_decref(report);
    return count > 0 || cli_refuse("%s: not the output of `replisim conform --json`", path);
}

static void show_progress(json_t *item)
{
    fprintf(stderr, "%d items checked\x1b[K\r", (int)sim_json_get_count(item, "number"));
}

static json_t *call_catalogue(const char *function)
{
    return cli_peer_call(
        cli_peer.listen != NULL || cli_peer.is_client ? "conform.puller" : "conform.server",
        function,
        json_pack("{sb sb so* sO*}", "is_quick", given.is_quick, "is_strict", given.is_strict,
                  "unregistered", json_string_nocheck(given.unregistered), "baseline",
                  given.known_ids),
        cli_has_terminal() ? show_progress : NULL);
}

static int conform_command(void)
{
    if (!cli_check_wire(cli_peer.release)) {
        return CLI_EXIT_WRONG;
    }
    if (given.is_list) {
        cli_view(stdout, "conform.catalogue", call_catalogue("list"));
        return CLI_EXIT_PASS;
    }
    if (given.unregistered != NULL && (cli_peer.listen != NULL || cli_peer.is_client)) {
        cli_refuse("--unregistered cannot be used with --listen or --client");
        return CLI_EXIT_WRONG;
    }
    if (given.unregistered != NULL && cli_peer.file != NULL &&
        strcmp(given.unregistered, cli_peer.file) == 0) {
        cli_refuse("--file and --unregistered name the same file");
        return CLI_EXIT_WRONG;
    }
    int code = cli_peer_open();
    if (code == CLI_EXIT_PASS) {
        json_t *result = call_catalogue("run");
        fputs(cli_has_terminal() ? "\x1b[K" : "", stderr);
        code = CLI_EXIT_WRONG;
        if (cli_peer_verdict(result) != NULL) {
            json_t *report = json_pack("{ss}", "verdict", cli_peer_verdict(result));
            json_object_update(report, json_object_get(result, "report"));
            code = cli_peer_print_report(report, given.is_json ? NULL : "conform.report",
                                         given.junit, "junit.conform");
        }
        json_decref(result);
    }
    return cli_peer_close(code);
}

static bool take_address(const char *word)
{
    bool is_first = cli_peer.address == NULL;
    cli_peer.address = word;
    return is_first || cli_refuse("%s: only one address may be given", word);
}

static const struct cli_option option_rows[] = {
    CLI_PEER_OPTIONS,
    {"--unregistered", "PATH", .text = &given.unregistered,
     .help = "a file in the node's storage that is not in its manifest, and must not be served"},
    {"--strict", .flag = &given.is_strict,
     .help = "also fails on differences, and on optional messages that the node does not answer"},
    {"--baseline", "FILE", .file = &given.baseline, .take = take_baseline,
     .help = "accepts the failures in an earlier `--json` output, if they break the same rule"},
    {"--quick", .flag = &given.is_quick,
     .help = "skips the items that wait for a timeout (11 s; with --listen 65 s)"},
    {CLI_JUNIT, .file = &given.junit, .help = "also writes the results as JUnit XML"},
    {"--json", .flag = &given.is_json, .help = "prints the results as one JSON object"},
    {"--list", .flag = &given.is_list,
     .help = "lists the items, and the releases that are known to fail them"},
    {0},
};

const struct cli_command cli_conform_command = {
    .name = "conform",
    .summary = "checks whether a running node follows the protocol",
    .usage = "HOST:PORT --secret-file FILE --file PATH [OPTION...] [-- COMMAND...]\n"
             "HOST:PORT --listen HOST:PORT --secret-file FILE [OPTION...]\n"
             "--client [OPTION...] -- COMMAND...",
    .prose =
        "Checks whether a running node of any implementation follows the protocol of the peer "
        "channel (docs/internals/wire.md). It sends valid and invalid requests, and changes "
        "nothing in the "
        "cluster. Only fetches are required; the first line lists the messages that the node does "
        "not answer. Each check (item) gets one verdict:\n"
        "  held  the node follows the rule\n"
        "  failed  the node breaks a rule, whose rank and section are printed below it\n"
        "  differs  the node is unlike replisim in a way that is allowed; each difference is "
        "listed once\n"
        "  weak  the node breaks the rule as its release is known to; this is not a failure\n"
        "  known  the item fails as it does in --baseline; this is not a failure\n"
        "  skipped  the item was not run, for the reason printed below it\n\n"
        "With --listen it checks how the node fetches. It joins the cluster, registers files, and "
        "gives valid and invalid answers when the node fetches them. The node must lead a cluster "
        "that holds no important files.\n\n"
        "With `-- COMMAND`, replisim starts the node itself. With --client, COMMAND is a fetch "
        "client, and replisim plays the server. `replisim fuzz --help` describes both.\n\n"
        "In Arc before 26.09.2, every member is a voter, but --listen never votes. So it joins "
        "only if the nodes listed in --voters are a majority without it: all of 2 or 3 nodes must "
        "be up, 3 of 4, or 4 of 5.\n",
    .examples = "examples:\n"
                "  replisim conform --list\n"
                "  replisim conform 127.0.0.1:9101 --secret-file secret.txt --file db/a.parquet\n"
                "  replisim conform --client --quick -- ./client\n",
    .options = option_rows,
    .common_options = "--secret-file --cluster --release --file --client --quick --junit",
    .epilogue =
        "exit codes:\n"
        "  0  PASS: a file was fetched, and no item failed\n"
        "  1  FAIL: an item failed\n"
        "  2  no item was checked: an option, a file or the secret is wrong, or TLS fails; with "
        "--listen, the node is not the leader or its cluster could lose its majority; with "
        "--client, COMMAND does not connect\n"
        "  3  INCOMPLETE: no file was fetched, as without --file, or the test ended early. Also if "
        "the node cannot be reached, or replisim itself failed\n"
        "  130  interrupted; --listen has left the cluster\n",
    .take_word = take_address,
    .claim_trailing = cli_peer_claim_command,
    .complete = cli_complete_files,
    .run = conform_command,
};
