/* replisim conform: runs the conformance suite against a node, and prints its results (conform.lua). */
#include <errno.h>
#include <string.h>

#include "protocol/base/error.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/views/view.h"
#include "sim/live/conform/listen.h"
#include "sim/live/conform/sockets/listener.h"
#include "sim/live/conform/sockets/peer.h"

static struct {
    struct live_settings settings;
    struct rp_config config;
    struct conform_spec spec;
    const char *address, *secret_file, *junit, *listen, *voters;
    bool is_json, is_list, is_own;
} given = {.spec = {.release = RP_RELEASE_CURRENT, .file = {.size_bytes = -1}}};

/* ---- Results ----------------------------------------------------------------------------------- */

static const struct conform_item *conformance_item_at(size_t index)
{
    return given.listen != NULL ? conform_listen_item_at(index) : conform_item_at(index);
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
    const size_t count = given.listen != NULL ? conform_listen_item_count() : conform_item_count();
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
    json_t *document = json_pack("{ss ss sO}", "peer", given.address, "release",
                                 rp_release_name(given.spec.release), "items", results->items);
    for (enum conform_verdict verdict = 0; verdict < CONFORM_VERDICT_COUNT; verdict++) {
        json_object_set_new(document, conform_verdict_name(verdict),
                            json_integer((json_int_t)results->counts[verdict]));
    }
    if (given.is_json) {
        code = cli_print_json(json_incref(document), JSON_INDENT(2)) == CLI_EXIT_PASS
                   ? code
                   : CLI_EXIT_BROKEN;
    } else {
        const char *hint = given.listen != NULL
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
    struct conform_session *session = conform_session_new(&given.spec);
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

/* Detects mistakes that would fail every item even on a correct node. Returns the exit code. */
static int check_preconditions(struct conform_peer *peer)
{
    struct conform_session *session = conform_session_new(&given.spec);
    enum conform_outlook outlook = CONFORM_GOOD;
    int error = conform_check_setup(session, &outlook);
    conform_session_free(session);
    if (error != 0) {
        cli_refuse("%s", rp_strerror(error));
        return CLI_EXIT_BROKEN;
    }
    switch (outlook) {
    case CONFORM_STRANGER:
        return cli_error("replisim conform: %s refuses all that is signed: give the secret, "
                         "--cluster and --release of the node, and set the clocks alike",
                         given.address);
    case CONFORM_NO_FILE:
        return cli_error("replisim conform: --file %s: the node says that it has no such file; "
                         "name one as `replisim flush` tells it, or none",
                         given.spec.file.path);
    case CONFORM_MUTE:
        return cli_error("replisim conform: %s %s; no item was checked", given.address,
                         conform_peer_speaks_tls(peer)
                             ? "wants TLS, which the suite does not speak: run the node with "
                               "tls_enabled = false"
                             : "answers neither a heartbeat nor a fetch: name the node's port for "
                               "peers (coordinator_addr)");
    default: return CLI_EXIT_PASS;
    }
}

static int run_conformance_suite(const char *peer_address)
{
    struct conformance_results results = {.items = json_array()};
    const struct conform_socket_options listen = {.own_address = given.listen,
                                                  .peer_address = peer_address,
                                                  .peer_name = given.address,
                                                  .voters = given.voters,
                                                  .is_own = given.is_own,
                                                  .on_result = add_result,
                                                  .context = &results,
                                                  .on_message = cli_refuse};
    int code = CLI_EXIT_BROKEN;
    int error = given.listen != NULL ? conform_listen_on_socket(&given.spec, &listen)
                                     : run_server_checks(&results);
    if (error == 0) {
        code = print_totals(&results);
    } else if (error == RP_ERR_IO) {
        code = CLI_EXIT_WRONG; /* The reason has been printed. */
    } else if (error == RP_ERR_CANCELLED) {
        code = CLI_EXIT_INTERRUPTED;
    } else if (error == RP_ERR_NO_LEADER) {
        cli_error("replisim conform: %s: its cluster has no leader now; try again when `replisim "
                  "status` names one",
                  given.address);
    } else {
        cli_refuse("%s", rp_strerror(error));
    }
    json_decref(results.items);
    return code;
}

/* Accepts only loopback addresses, unless the user owns the peer. Returns false after printing an error. */
static bool resolve_permitted_address(const char *option, const char *address,
                                      struct conform_peer *peer_out)
{
    char note[CONFORM_NOTE_BYTES];
    return conform_peer_resolve(address, given.is_own, getaddrinfo, peer_out, note) ==
               CONFORM_PEER_FOUND ||
           cli_refuse("%s%s: %s", option, address, note);
}

static int connect_and_run_suite(void)
{
    static struct conform_peer own, peer;
    static struct conform_port port;
    char reached[CONFORM_PEER_ADDRESS_BYTES];
    if ((given.listen != NULL && !resolve_permitted_address("--listen ", given.listen, &own)) ||
        !resolve_permitted_address("", given.address, &peer)) {
        return CLI_EXIT_WRONG;
    }
    port = conform_peer_io_interface(&peer);
    given.spec.port = &port;
    int connection = port.dial(port.state);
    if (connection < 0 || !conform_peer_connected_address(connection, reached)) {
        cli_refuse("%s: %s", given.address, strerror(errno));
        return CLI_EXIT_BROKEN;
    }
    port.hang_up(port.state, connection);
    int code = check_preconditions(&peer);
    return code == CLI_EXIT_PASS ? run_conformance_suite(reached) : code;
}

/* ---- The command ------------------------------------------------------------------------------- */

static bool parse_sha256_option(const char *value)
{
    return (strlen(value) == RP_SHA256_HEX && strspn(value, "0123456789abcdef") == RP_SHA256_HEX) ||
           cli_refuse("--sha256 %s: is no hash of 64 lowercase hex digits", value);
}

static bool parse_size_option(const char *value)
{
    uint64_t size_bytes = 0;
    bool is_valid = cli_take_number("--size", value, 0, INT64_MAX, &size_bytes);
    given.spec.file.size_bytes = (int64_t)size_bytes;
    return is_valid;
}

static bool parse_peer_argument(const char *word)
{
    bool is_first = given.address == NULL;
    given.address = word;
    return is_first || cli_refuse("%s: one peer at a time", word);
}

/* A secret from --secret-file overrides the environment. */
static bool load_cluster_secret(void)
{
    struct rp_config *config = &given.config;
    char note[160];
    sim_must_succeed(rp_config_init(config, sim_libc_alloc()));
    if (!cli_settings_apply(&given.settings, config)) {
        return false;
    }
    if (given.secret_file != NULL) {
        if (rp_config_set_text(config, rp_view_text("shared_secret"), rp_view_text(""), note) !=
                0 ||
            rp_config_set_text(config, rp_view_text("shared_secret_file"),
                               rp_view_text(given.secret_file), note) != 0) {
            return cli_refuse("--secret-file: %s", note);
        }
        struct sim_builder error = {0};
        if (!live_secrets_read(config, &error)) {
            return cli_refuse_with(&error);
        }
    }
    if (config->shared_secret[0] == '\0') {
        return cli_refuse("the secret of the cluster is needed: name its file with "
                          "--secret-file, or set ARC_CLUSTER_SHARED_SECRET");
    }
    given.spec.secret = rp_view_text(config->shared_secret);
    given.spec.cluster = rp_view_text(config->cluster_name);
    return true;
}

/* Returns false after printing an error. */
static bool check_options(void)
{
    const struct conform_file *file = &given.spec.file;
    if (given.address == NULL) {
        return cli_refuse("name a peer, as in 127.0.0.1:9100; see replisim conform --help");
    }
    if (file->path == NULL && (file->sha256 != NULL || file->size_bytes >= 0)) {
        return cli_refuse("--sha256 and --size tell of the file that --file names");
    }
    if (given.listen == NULL) {
        return given.voters == NULL || cli_refuse("--voters goes with --listen");
    }
    if (file->path != NULL) {
        return cli_refuse("--file: with --listen the suite has files of its own");
    }
    return rp_release_traits(given.spec.release)->forwarded_commands != 0 ||
           cli_refuse("--listen: nodes of release %s take no registrations from others",
                      rp_release_name(given.spec.release));
}

static int conform_command(void)
{
    if (given.is_list) {
        print_catalogue();
        return CLI_EXIT_PASS;
    }
    return check_options() && load_cluster_secret() ? connect_and_run_suite() : CLI_EXIT_WRONG;
}

static const struct cli_option option_rows[] = {
    {"--secret-file", "FILE", .file = &given.secret_file,
     .help = "its first line is the secret of the cluster; default:\n"
             "ARC_CLUSTER_SHARED_SECRET"},
    {"--cluster", "NAME", .settings = &given.settings, .key = "cluster_name",
     .help = "default: ARC_CLUSTER_CLUSTER_NAME, or arc-cluster"},
    {"--release", "NAME", .release = &given.spec.release,
     .help = "what the node runs (`replisim list releases`); default: current"},
    {"--listen", "HOST:PORT", .text = &given.listen,
     .help = "checks how the node fetches, from this address; port 0: any"},
    {"--voters", "HOST:PORT,..", .text = &given.voters,
     .help = "\nwith --listen: the peer addresses of all voters of the cluster, even\n"
             "those that are down. `none`: the node gives a compactor no vote"},
    {"--file", "PATH", .text = &given.spec.file.path,
     .help = "a file that the node has, as `replisim flush` tells it. Without one,\n"
             "items about bodies and offsets are skipped"},
    {"--sha256", "HEX", .text = &given.spec.file.sha256, .take = parse_sha256_option},
    {"--size", "BYTES", .take = parse_size_option,
     .help = "\nof that file; default: what the node says"},
    {"--quick", .flag = &given.spec.is_quick,
     .help = "leaves out what waits for a time limit (11 s; with --listen 65 s)"},
    {"--junit", "FILE", .file = &given.junit, .help = "writes the results as JUnit's XML, too"},
    {"--json", .flag = &given.is_json, .help = "prints the results as one JSON object"},
    {"--list", .flag = &given.is_list,
     .help = "prints the items, and which releases do not hold them"},
    {"--i-own-this-peer", .flag = &given.is_own,
     .help = "the node is on another machine, and yours. Without this option only\n"
             "loopback addresses are used"},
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
        "up, or 4 of 5. The suite does not speak TLS.\n\n"
        "  replisim conform 127.0.0.1:9101 --secret-file secret.txt --cluster arc-cluster\n"
        "  replisim conform 127.0.0.1:9101 --secret-file secret.txt --listen 127.0.0.1:0\n"
        "  replisim conform --list\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 no item failed; 1 an item failed; "
        "2 no item was checked: an option or a file is\n"
        "wrong, the node wants TLS, or a join could cost its cluster the majority; "
        "3 the node cannot be\n"
        "reached, has no leader (--listen), or the program failed; 130 interrupted (--listen)\n",
    .take_word = parse_peer_argument,
    .complete = cli_complete_files,
    .run = conform_command,
};
