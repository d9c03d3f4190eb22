/* replisim conform: runs the conformance suite against a node, and prints its results (conform.lua). */
#include "protocol/base/error.h"
#include "sim/cli/commands/peer_common.h"
#include "sim/cli/views/view.h"

static struct {
    const char *junit;
    bool is_json, is_list;
} given;

/* ---- Results ----------------------------------------------------------------------------------- */

static const struct conform_item *conformance_item_at(size_t index)
{
    return cli_peer.listen != NULL ? conform_listen_item_at(index) : conform_item_at(index);
}

static json_t *item_json(size_t index)
{
    const struct conform_item *item = conformance_item_at(index);
    return json_pack("{sI ss ss ss}", "number", (json_int_t)index + 1, "name", item->name,
                     "section", item->section, "claim", item->claim);
}

/* Prints the conformance test items, and the releases that are known to fail them. */
static void print_catalogue(void)
{
    const size_t count =
        cli_peer.listen != NULL ? conform_listen_item_count() : conform_item_count();
    json_t *items = json_array();
    for (size_t index = 0; index < count; index++) {
        json_t *releases = json_array();
        for (enum rp_release release = 0; release < RP_RELEASE_COUNT; release++) {
            if (conform_is_known_weakness(conformance_item_at(index), rp_release_traits(release))) {
                json_array_append_new(releases, json_string(rp_release_name(release)));
            }
        }
        json_array_append_new(items, json_pack("{so so ss?}", "item", item_json(index),
                                               "weak_releases", releases, "weakness",
                                               conformance_item_at(index)->weakness));
    }
    cli_view(stdout, "conform.catalogue", items);
}

struct conformance_results {
    json_t *items;
    size_t counts[CONFORM_VERDICT_COUNT];
};

/* Adds the result of the next item. Without --json the result is printed at once. */
static void add_result(void *context, size_t index, const struct conform_result *result)
{
    struct conformance_results *results = context;
    RP_ASSERT(index == json_array_size(results->items));
    json_t *item = item_json(index);
    json_object_update_new(
        item, json_pack("{ss ss sf}", "verdict", conform_verdict_name(result->verdict), "note",
                        result->note, "seconds", (double)result->took_ns / (double)RP_NS_PER_S));
    json_array_append_new(results->items, item);
    results->counts[result->verdict] += 1;
    if (!given.is_json) {
        cli_view(stdout, "conform.item", json_incref(item));
        (void)fflush(stdout);
    }
}

/* Prints the totals, and writes the JUnit file. Returns the exit code. */
static int print_totals(const struct conformance_results *results)
{
    int code = results->counts[CONFORM_FAILED] > 0 ? CLI_EXIT_FAIL : CLI_EXIT_PASS;
    json_t *document = json_pack("{ss ss sO}", "peer", cli_peer.address, "release",
                                 rp_release_name(cli_peer.spec.release), "items", results->items);
    for (enum conform_verdict verdict = 0; verdict < CONFORM_VERDICT_COUNT; verdict++) {
        json_object_set_new(document, conform_verdict_name(verdict),
                            json_integer((json_int_t)results->counts[verdict]));
    }
    if (given.is_json) {
        code = cli_print_json(json_incref(document), JSON_INDENT(2)) == CLI_EXIT_PASS
                   ? code
                   : CLI_EXIT_BROKEN;
    } else {
        const char *hint = cli_peer.listen != NULL
                               ? "The node must lead its cluster: "
                                 "are secret, cluster name, release and clock right, too?"
                               : "The node does not answer even a heartbeat: "
                                 "are secret, cluster name, release and clock right?";
        json_object_set_new(document, "first_failed", json_string(hint));
        cli_view(stdout, "conform.totals", json_incref(document));
    }
    struct atomic_file junit;
    if (given.junit != NULL && !(cli_file_open(&junit, given.junit) &&
                                 cli_view(junit.file, "junit.conform", json_incref(document)) &&
                                 cli_file_commit(&junit))) {
        code = CLI_EXIT_WRONG;
    }
    json_decref(document);
    return code;
}

/* ---- Running ----------------------------------------------------------------------------------- */

static int run_server_checks(struct conformance_results *results)
{
    struct conform_session *session = conform_session_new(&cli_peer.spec);
    int error = 0;
    for (size_t i = 0; i < conform_item_count() && error == 0; i++) {
        struct conform_result result;
        error = conform_run_item(session, i, &result);
        if (error == 0) {
            add_result(results, i, &result);
        }
    }
    conform_session_free(session);
    return error;
}

static int run_puller_checks(struct listener *listener, void *results)
{
    return conform_listen_run_items(listener, add_result, results);
}

static int run_conformance_suite(void)
{
    struct conformance_results results = {.items = json_array()};
    int error = cli_peer.listen != NULL
                    ? conform_listen_on_socket(&cli_peer.spec, &cli_peer.listen_options,
                                               run_puller_checks, &results)
                    : run_server_checks(&results);
    int code = error == 0 ? print_totals(&results) : cli_peer_exit_code(error);
    json_decref(results.items);
    return code;
}

/* ---- The command ------------------------------------------------------------------------------- */

static bool parse_peer_argument(const char *word)
{
    bool is_first = cli_peer.address == NULL;
    cli_peer.address = word;
    return is_first || cli_refuse("%s: one peer at a time", word);
}

static int conform_command(void)
{
    if (given.is_list) {
        print_catalogue();
        return CLI_EXIT_PASS;
    }
    int code = cli_peer_open();
    return code == CLI_EXIT_PASS ? run_conformance_suite() : code;
}

static const struct cli_option option_rows[] = {
    CLI_PEER_OPTIONS,
    {"--quick", .flag = &cli_peer.spec.is_quick,
     .help = "leaves out what waits for a time limit (11 s; with --listen 65 s)"},
    {"--junit", "FILE", .file = &given.junit, .help = "writes the results as JUnit's XML, too"},
    {"--json", .flag = &given.is_json, .help = "prints the results as one JSON object"},
    {"--list", .flag = &given.is_list,
     .help = "prints the items, and which releases do not hold them"},
    {0},
};

const struct cli_command cli_conform_command = {
    .name = "conform",
    .summary = "checks whether a running node keeps to the protocol",
    .usage = "HOST:PORT --secret-file FILE --cluster NAME [OPTION...]\n"
             "HOST:PORT --listen HOST:PORT --secret-file FILE [OPTION...]",
    .prose =
        "Checks whether a running node keeps to the "
        "protocol of the peer channel (docs/wire.md). It\n"
        "sends right and wrong requests, "
        "each over a connection of its own, and changes nothing in the\n"
        "cluster. What the release of the node is known not to hold is told, and is no failure.\n\n"
        "With --listen it checks how the node fetches. "
        "It joins the cluster of the node, registers\n"
        "files there, and gives right and wrong answers when the node asks for them. "
        "So let the node\n"
        "lead a cluster of its own, without files that matter.\n\n"
        "Arc before 26.09.2 gives every member a vote, "
        "and the suite never casts it. There the suite\n"
        "joins only if --voters shows that the cluster keeps its majority: "
        "all of 2 or 3 voters must be\n"
        "up, or 4 of 5.\n\n"
        "  replisim conform 127.0.0.1:9101 --secret-file secret.txt --cluster arc-cluster\n"
        "  replisim conform 127.0.0.1:9101 --secret-file secret.txt --listen 127.0.0.1:0\n"
        "  replisim conform --list\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 no item failed; 1 an item failed; "
        "2 no item was checked: an option or a file is\n"
        "wrong, TLS fails, or a join could cost its cluster the majority; "
        "3 the node cannot be\n"
        "reached, has no leader (--listen), or the program failed; 130 interrupted (--listen)\n",
    .take_word = parse_peer_argument,
    .complete = cli_complete_files,
    .run = conform_command,
};
