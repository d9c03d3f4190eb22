#include <errno.h>
#include <string.h>

#include "protocol/base/error.h"
#include "sim/cli/commands/commands.h"
#include "sim/live/conform/listen.h"
#include "sim/live/conform/sockets/listener.h"
#include "sim/live/conform/sockets/peer.h"
#include "sim/cli/views/conform_report.h"

struct conform_options {
    struct live_settings settings;
    struct rp_config config;
    struct conform_peer peer;
    struct conform_port port;
    struct conform_spec spec;
    const char *address, *secret_file, *junit, *listen, *voters;
    bool is_json, is_list, is_own;
};

/* ---- Running ----------------------------------------------------------------------------------- */

static const struct conform_suite SERVER_SUITE = {conform_count, conform_at,
                                                  "The node does not answer even a heartbeat: are "
                                                  "secret, cluster name, release and clock right?"};

static const struct conform_suite PULLER_SUITE = {
    conform_listen_count, conform_listen_at,
    "The node must lead its cluster: are secret, cluster name, release and clock right, too?"};

static const struct conform_suite *suite_of(const struct conform_options *options)
{
    return options->listen != NULL ? &PULLER_SUITE : &SERVER_SUITE;
}

static int check_server(const struct conform_options *options, struct conform_report *report)
{
    struct conform_session *session = NULL;
    int error = conform_session_new(&options->spec, &session);
    for (size_t i = 0; i < conform_count() && error == 0; i++) {
        struct conform_result result;
        error = conform_check(session, i, &result);
        if (error == 0) {
            conform_report_add(report, i, &result);
        }
    }
    conform_session_free(session);
    return error;
}

/* Detects mistakes that would fail every item even on a correct node. Returns the exit code. */
static int check_preconditions(struct conform_options *options)
{
    struct conform_session *session = NULL;
    enum conform_outlook outlook = CONFORM_GOOD;
    int error = conform_session_new(&options->spec, &session);
    if (error == 0) {
        error = conform_look(session, &outlook);
    }
    conform_session_free(session);
    if (error != 0) {
        cli_error("replisim conform: %s", rp_strerror(error));
        return CLI_EXIT_BROKEN;
    }
    switch (outlook) {
    case CONFORM_STRANGER:
        return cli_error("replisim conform: %s refuses all that is signed: give the secret, "
                         "--cluster and --release of the node, and set the clocks alike",
                         options->address);
    case CONFORM_NO_FILE:
        return cli_error("replisim conform: --file %s: the node says that it has no such file; "
                         "name one as `replisim flush` tells it, or none",
                         options->spec.file.path);
    case CONFORM_MUTE:
        return cli_error("replisim conform: %s %s; no item was checked", options->address,
                         conform_peer_speaks_tls(&options->peer, options->spec.alloc)
                             ? "wants TLS, which the suite does not speak: run the node with "
                               "tls_enabled = false"
                             : "answers neither a heartbeat nor a fetch: name the node's port for "
                               "peers (coordinator_addr)");
    default: return CLI_EXIT_PASS;
    }
}

static void add_result(void *report, size_t index, const struct conform_result *result)
{
    conform_report_add(report, index, result);
}

static int check_node(const struct conform_options *options, const char *peer_address)
{
    bool is_listener = options->listen != NULL;
    struct conform_report report = {.suite = suite_of(options),
                                    .address = options->address,
                                    .release = options->spec.release,
                                    .is_json = options->is_json,
                                    .items = json_array()};
    const struct conform_socket_options listen = {.own_address = options->listen,
                                                  .peer_address = peer_address,
                                                  .peer_name = options->address,
                                                  .voters = options->voters,
                                                  .is_own = options->is_own,
                                                  .on_result = add_result,
                                                  .context = &report,
                                                  .on_message = cli_refuse};
    int code = CLI_EXIT_BROKEN;
    int error = is_listener ? conform_listen_on_socket(&options->spec, &listen)
                            : check_server(options, &report);
    if (error == 0) {
        code = conform_report_end(&report, options->junit);
    } else if (error == RP_ERR_IO) {
        code = CLI_EXIT_WRONG; /* The reason has been printed. */
    } else if (error == RP_ERR_CANCELLED) {
        code = CLI_EXIT_INTERRUPTED;
    } else if (error == RP_ERR_NO_LEADER) {
        cli_error("replisim conform: %s: its cluster has no leader now; try again when `replisim "
                  "status` names one",
                  options->address);
    } else {
        cli_error("replisim conform: %s", rp_strerror(error));
    }
    json_decref(report.items);
    return code;
}

/* Accepts only loopback addresses, unless the user owns the peer. */
static bool may_listen(const struct conform_options *options)
{
    struct conform_peer own;
    char note[CONFORM_NOTE_BYTES];
    if (options->listen == NULL) {
        return true;
    }
    if (conform_peer_find(options->listen, options->is_own, getaddrinfo, &own, note) !=
        CONFORM_PEER_FOUND) {
        return cli_refuse("--listen %s: %s", options->listen, note);
    }
    conform_peer_clear(&own);
    return true;
}

static int find_and_check(struct conform_options *options)
{
    char note[CONFORM_NOTE_BYTES], reached[CONFORM_PEER_ADDRESS_BYTES];
    if (!may_listen(options)) {
        return CLI_EXIT_WRONG;
    }
    if (conform_peer_find(options->address, options->is_own, getaddrinfo, &options->peer, note) !=
        CONFORM_PEER_FOUND) {
        return cli_error("replisim conform: %s: %s", options->address, note);
    }
    const struct conform_port *port = &options->port;
    options->port = conform_peer_port(&options->peer);
    options->spec.port = port;
    int connection = port->dial(port->state);
    int code = CLI_EXIT_BROKEN;
    if (connection < 0 || !conform_peer_connected_address(connection, reached)) {
        cli_error("replisim conform: %s: %s", options->address, strerror(errno));
    } else {
        port->hang_up(port->state, connection);
        code = check_preconditions(options);
        code = code == CLI_EXIT_PASS ? check_node(options, reached) : code;
    }
    conform_peer_clear(&options->peer);
    return code;
}

/* ---- The command ------------------------------------------------------------------------------- */

static struct conform_options given = {
    .spec = {.release = RP_RELEASE_CURRENT, .file = {.size_bytes = -1}}};

static bool take_sha256(const char *value)
{
    return (strlen(value) == RP_SHA256_HEX && strspn(value, "0123456789abcdef") == RP_SHA256_HEX) ||
           cli_refuse("--sha256 %s: is no hash of 64 lowercase hex digits", value);
}

static bool take_size(const char *value)
{
    uint64_t size_bytes = 0;
    bool is_valid = cli_take_number("--size", value, 0, INT64_MAX, &size_bytes);
    given.spec.file.size_bytes = (int64_t)size_bytes;
    return is_valid;
}

static bool take_peer(const char *word)
{
    bool is_first = given.address == NULL;
    given.address = word;
    return is_first || cli_refuse("%s: one peer at a time", word);
}

/* A secret from --secret-file overrides the environment. */
static bool find_secret(struct conform_options *options)
{
    struct rp_config *config = &options->config;
    char note[160];
    if (!cli_settings_apply(&options->settings, config)) {
        return false;
    }
    if (options->secret_file != NULL) {
        if (rp_config_set_text(config, rp_view_text("shared_secret"), rp_view_text(""), note) !=
                0 ||
            rp_config_set_text(config, rp_view_text("shared_secret_file"),
                               rp_view_text(options->secret_file), note) != 0) {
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
    options->spec.secret = rp_view_text(config->shared_secret);
    options->spec.cluster = rp_view_text(config->cluster_name);
    return true;
}

static int conform(struct conform_options *options)
{
    if (options->is_list) {
        conform_report_catalogue(suite_of(options));
        return CLI_EXIT_PASS;
    }
    if (options->address == NULL) {
        return cli_error(
            "replisim conform: name a peer, as in 127.0.0.1:9100; see replisim conform --help");
    }
    const struct conform_file *file = &options->spec.file;
    if (file->path == NULL && (file->sha256 != NULL || file->size_bytes >= 0)) {
        return cli_error(
            "replisim conform: --sha256 and --size tell of the file that --file names");
    }
    if (options->listen == NULL && options->voters != NULL) {
        return cli_error("replisim conform: --voters goes with --listen");
    }
    if (options->listen != NULL && file->path != NULL) {
        return cli_error("replisim conform: --file: with --listen the suite has files of its own");
    }
    if (options->listen != NULL &&
        rp_release_traits(options->spec.release)->forwarded_commands == 0) {
        return cli_error("replisim conform: --listen: nodes of release %s take no registrations "
                         "from others",
                         rp_release_name(options->spec.release));
    }
    return find_secret(options) ? find_and_check(options) : CLI_EXIT_WRONG;
}

static int conform_command(void)
{
    given.spec.alloc = sim_libc_alloc();
    sim_must_succeed(rp_config_init(&given.config, given.spec.alloc));
    return conform(&given);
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
    {"--sha256", "HEX", .text = &given.spec.file.sha256, .take = take_sha256},
    {"--size", "BYTES", .take = take_size, .help = "\nof that file; default: what the node says"},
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
        "Checks whether a running node keeps to the protocol of the peer channel (docs/wire.md). It\n"
        "sends right and wrong requests, each over a connection of its own, and changes nothing in the\n"
        "cluster. What the release of the node is known not to hold is told, and is no failure.\n\n"
        "With --listen it checks how the node fetches. It joins the cluster of the node, registers\n"
        "files there, and gives right and wrong answers when the node asks for them. So let the node\n"
        "lead a cluster of its own, without files that matter.\n\n"
        "Arc before 26.09.2 gives every member a vote, and the suite never casts it. There the suite\n"
        "joins only if --voters shows that the cluster keeps its majority: all of 2 or 3 voters must be\n"
        "up, or 4 of 5. The suite does not speak TLS.\n\n"
        "  replisim conform 127.0.0.1:9101 --secret-file secret.txt --cluster arc-cluster\n"
        "  replisim conform 127.0.0.1:9101 --secret-file secret.txt --listen 127.0.0.1:0\n"
        "  replisim conform --list\n",
    .options = option_rows,
    .epilogue =
        "exit codes: 0 no item failed; 1 an item failed; 2 no item was checked: an option or a file is\n"
        "wrong, the node wants TLS, or a join could cost its cluster the majority; 3 the node cannot be\n"
        "reached, has no leader (--listen), or the program failed; 130 interrupted (--listen)\n",
    .take_word = take_peer,
    .complete = cli_complete_files,
    .run = conform_command,
};
