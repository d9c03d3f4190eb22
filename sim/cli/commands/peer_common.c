#include "sim/cli/commands/peer_common.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/error.h"
#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/printable.h"
#include "sim/cli/common/verdict.h"
#include "sim/tools/peer/process.h"

struct cli_peer_options cli_peer = {.release = RP_RELEASE_CURRENT, .start_timeout_s = 60};

/* What cli_peer_open has set up. The first member is the node under test, and the others are --voters. */
static struct {
    struct peer_spec spec;
    struct peer_target node;
    struct peer_process process;
    SIM_ARRAY(struct peer_port) ports;
    json_t *addresses;
    uint64_t size_bytes;
} opened = {.spec = {.warn = cli_refuse, .is_interrupted = cli_watch_is_interrupted}};

/* ---- Options ----------------------------------------------------------------------------------- */

bool cli_peer_take_sha256(const char *value)
{
    return (strlen(value) == RP_SHA256_HEX && strspn(value, "0123456789abcdef") == RP_SHA256_HEX) ||
           cli_refuse("--sha256 %s: expected 64 lowercase hex digits", value);
}

bool cli_peer_take_size(const char *value)
{
    return cli_take_number("--size", value, 0, INT64_MAX, &opened.size_bytes);
}

bool cli_peer_claim_command(const char *word)
{
    const bool is_claimed = cli_peer.address != NULL || cli_peer.is_client;
    if (is_claimed) {
        *SIM_APPEND(cli_peer.command) = word;
    }
    return is_claimed;
}

/* Returns false after printing an error, as do the functions below. */
static bool check_client_options(void)
{
    const struct real_tls_files *tls = &cli_peer.tls_files;
    const struct {
        const char *name;
        bool is_given;
    } excluded[] = {
        {"address", cli_peer.address != NULL},
        {"--listen or --voters", cli_peer.listen != NULL || cli_peer.voters != NULL},
        {"--file, --sha256 or --size", cli_peer.file || cli_peer.sha256 || cli_peer.size},
        {"--node-id, --pid or --start-timeout",
         cli_peer.node_id || cli_peer.pid || cli_peer.start_timeout},
        {"--release", cli_peer.release != RP_RELEASE_CURRENT},
        {"TLS options", cli_peer.is_tls || tls->ca_file || tls->cert_file || tls->key_file},
    };
    if (cli_peer.command.count == 0) {
        return cli_refuse("--client needs a command: replisim %s --client -- ./client",
                          cli_command_name);
    }
    for (size_t row = 0; row < sizeof excluded / sizeof excluded[0]; row++) {
        if (excluded[row].is_given) {
            return cli_refuse("--client takes no %s", excluded[row].name);
        }
    }
    return true;
}

static bool check_options(void)
{
    if (cli_peer.fetch_timeout != NULL && !cli_peer.is_client && cli_peer.listen == NULL) {
        return cli_refuse("--fetch-timeout needs --client or --listen");
    }
    if (cli_peer.fetch_timeout != NULL &&
        (cli_peer.fetch_timeout_s < 2 || cli_peer.fetch_timeout_s > 60)) {
        return cli_refuse("--fetch-timeout %s: expected 2 to 60 seconds", cli_peer.fetch_timeout);
    }
    if (cli_peer.is_client) {
        return check_client_options();
    }
    if (cli_peer.address == NULL) {
        return cli_refuse(
            "give the address of a node, such as 127.0.0.1:9100; see replisim %s --help",
            cli_command_name);
    }
    if (cli_peer.file == NULL && (cli_peer.sha256 != NULL || cli_peer.size != NULL)) {
        return cli_refuse("--sha256 and --size need --file");
    }
    if (cli_peer.pid != 0 && (cli_peer.command.count > 0 || cli_peer.listen != NULL)) {
        return cli_refuse("--pid cannot be used with --listen, or with a command to start");
    }
    if (cli_peer.listen == NULL) {
        return cli_peer.voters == NULL || cli_refuse("--voters needs --listen");
    }
    if (cli_peer.file != NULL) {
        return cli_refuse("--file cannot be used with --listen, which registers its own files");
    }
    return rp_release_traits(cli_peer.release)->forwarded_commands != 0 ||
           cli_refuse("--listen: nodes of release %s do not accept registrations from other nodes",
                      rp_release_name(cli_peer.release));
}

static const char *random_secret(void)
{
    const struct rp_random_port random = peer_target_port(&opened.node).random;
    unsigned long long words[2];
    random.fill(random.state, RP_RANDOM_NONCE, (uint8_t *)words, sizeof words);
    return cli_keep(sim_format("%016llx-%016llX", words[0], words[1]));
}

/* A secret from --secret-file overrides the environment. */
static bool load_cluster_secret(void)
{
    static struct rp_config config;
    char note[160];
    sim_must_succeed(rp_config_init(&config, sim_libc_alloc()));
    if (!cli_settings_apply(&cli_peer.settings, &config)) {
        return false;
    }
    if (cli_peer.secret_file != NULL) {
        if (rp_config_set_text(&config, rp_view_text("shared_secret"), rp_view_text(""), note) !=
                0 ||
            rp_config_set_text(&config, rp_view_text("shared_secret_file"),
                               rp_view_text(cli_peer.secret_file), note) != 0) {
            return cli_refuse("--secret-file: %s", note);
        }
        struct sim_builder error = {0};
        if (!live_secrets_read(&config, &error)) {
            return cli_refuse_with(&error);
        }
    }
    const bool has_secret = config.shared_secret[0] != '\0';
    if (!has_secret && !cli_peer.is_client) {
        return cli_refuse("the cluster secret is needed: give its file with "
                          "--secret-file, or set ARC_CLUSTER_SHARED_SECRET");
    }
    opened.spec.secret = rp_view_text(has_secret ? config.shared_secret : random_secret());
    opened.spec.cluster = rp_view_text(config.cluster_name);
    cli_peer.cluster = strcmp(config.cluster_name, "arc-cluster") == 0 ? NULL : config.cluster_name;
    return true;
}

static bool load_certificates(struct real_tls_context **context_out)
{
    const struct real_tls_files *given = &cli_peer.tls_files;
    const bool has_cert = given->cert_file != NULL;
    char note[160];
    if (has_cert != (given->key_file != NULL)) {
        return cli_refuse("--tls-cert and --tls-key must be given together");
    }
    if (!cli_peer.is_tls && !has_cert && given->ca_file == NULL) {
        return true;
    }
    if (cli_peer.listen != NULL && !has_cert) {
        return cli_refuse("--listen with TLS needs --tls-cert and --tls-key, since the node "
                          "verifies the server that it fetches from");
    }
    const struct real_tls_files files = {given->cert_file, given->key_file,
                                         given->ca_file == NULL ? "" : given->ca_file};
    int error = real_tls_context_new(sim_libc_alloc(), &files, context_out, note);
    return error == 0 || cli_refuse("%s", error == RP_ERR_INVALID ? note : rp_strerror(error));
}

/* Accepts only loopback addresses, unless the user owns the peer. */
static bool resolve_permitted_address(const char *option, const char *address,
                                      struct peer_target *peer_out)
{
    const char *problem = peer_resolve(address, cli_peer.is_own, getaddrinfo, peer_out);
    return problem == NULL || cli_refuse("%s\"%s\": %s", option, address, problem);
}

static bool has_no_vote(void)
{
    return cli_peer.voters != NULL && strcmp(cli_peer.voters, "none") == 0;
}

static bool add_voters(void)
{
    for (const char *rest = has_no_vote() ? NULL : cli_peer.voters; rest != NULL;) {
        rest += strspn(rest, " ");
        const size_t length = strcspn(rest, ",");
        const char *address = cli_keep(sim_copy_view(rp_view_make(rest, length)));
        struct peer_target *voter = sim_calloc(1, sizeof *voter);
        const bool is_permitted = resolve_permitted_address("--voters ", address, voter);
        voter->tls = opened.node.tls;
        *SIM_APPEND(opened.ports) = peer_target_port(voter);
        if (!is_permitted) {
            return false;
        }
        json_array_append_new(opened.addresses, json_string_nocheck(address));
        rest = rest[length] == '\0' ? NULL : rest + length + 1;
    }
    return true;
}

/* ---- The node's process ------------------------------------------------------------------------ */

/* Returns an exit code. */
static int start_node(void)
{
    opened.process.watched_id = (pid_t)cli_peer.pid;
    opened.spec.process = cli_peer.pid != 0 || cli_peer.command.count > 0 ? &opened.process : NULL;
    if (cli_peer.command.count == 0) {
        return CLI_EXIT_PASS;
    }
    *SIM_APPEND(cli_peer.command) = NULL;
    opened.process.command = cli_peer.command.items;
    opened.process.guard = cli_peer.guard;
    if (cli_peer.is_client) {
        return CLI_EXIT_PASS; /* Each case starts its own process. */
    }
    json_t *result = cli_peer_call("process", "start", json_object(), NULL);
    const int code = cli_peer_exit_code(result);
    json_decref(result);
    return code;
}

int cli_peer_close(int code)
{
    if (opened.process.command != NULL && (code == CLI_EXIT_WRONG || code == CLI_EXIT_BROKEN)) {
        json_t *last = cli_peer_call("process", "describe", json_object(), NULL);
        const char *ending = sim_json_get_text(last, "exit");
        const char *output = sim_json_get_text(last, "output");
        if (ending[0] != '\0' || output[0] != '\0') {
            cli_refuse("the command %s%s", ending[0] != '\0' ? ending : "was still running",
                       output[0] != '\0' ? "; its last output:" : "");
        }
        if (output[0] != '\0') {
            sim_lines_write("  ", output, stderr);
        }
        json_decref(last);
    }
    peer_process_stop(&opened.process);
    return code;
}

static void append_secret_expression(struct sim_builder *line)
{
    if (cli_peer.secret_file == NULL) {
        sim_builder_text(line, "\"${ARC_CLUSTER_SHARED_SECRET}\"");
        return;
    }
    sim_builder_text(line, "\"$(head -n 1 <");
    sim_shell_quote(line, rp_view_text(cli_peer.secret_file));
    sim_builder_text(line, ")\"");
}

/* A script for `sh -c` may have several lines, so control characters are written as $'\012'. */
static void append_command_word(struct sim_builder *line, const char *word)
{
    const struct rp_view secret = opened.spec.secret;
    sim_builder_text(line, word[0] == '\0' ? " ''" : " ");
    while (*word != '\0') {
        const char *next_secret = strstr(word, (const char *)secret.bytes), *end = word;
        while ((unsigned char)*end >= ' ' && end != next_secret) {
            end += 1;
        }
        if (end > word) {
            sim_shell_quote(line, rp_view_make(word, (size_t)(end - word)));
        } else if (end == next_secret) {
            append_secret_expression(line);
            end += secret.length_bytes;
        } else {
            sim_builder_format(line, "$'\\%03o'", (unsigned)*end++);
        }
        word = end;
    }
}

void cli_peer_append_command(struct sim_builder *line)
{
    sim_builder_text(line, opened.process.command != NULL ? " --" : "");
    for (const char *const *word = opened.process.command; word != NULL && *word != NULL; word++) {
        append_command_word(line, *word);
    }
}

/* ---- The first connections --------------------------------------------------------------------- */

static const char *client_certificate_advice(void)
{
    return cli_peer.tls_files.cert_file == NULL
               ? "if the node requires a client certificate, give --tls-cert and --tls-key"
               : "the certificate of --tls-cert must be valid, and signed by the node's CA";
}

static void explain_tls_failure(void)
{
    if (!peer_speaks_tls(&opened.node)) {
        cli_refuse("%s does not answer a TLS handshake: omit the TLS options, or give the node's "
                   "peer port (coordinator_addr)",
                   cli_peer.address);
        return;
    }
    const char *reason = opened.node.tls_failure;
    cli_refuse("%s: TLS failed (%s); %s", cli_peer.address, reason,
               strstr(reason, "mismatch") != NULL
                   ? "use a host that the node's certificate lists as a subject alternative name"
               : strstr(reason, "alert") != NULL
                   ? client_certificate_advice()
                   : "the node's certificate must be valid, and signed by the CA of --tls-ca");
}

static void explain_silence(void)
{
    if (opened.node.tls != NULL) {
        /* In TLS 1.3 a server refuses a client after the client's handshake is complete, and its alert may be lost. */
        cli_refuse("%s accepts TLS, but answers no request; %s", cli_peer.address,
                   client_certificate_advice());
    } else if (peer_speaks_tls(&opened.node)) {
        cli_refuse("%s expects TLS: give --tls-ca, and --tls-cert and --tls-key if it requires a "
                   "client certificate",
                   cli_peer.address);
    } else {
        cli_refuse("%s answers neither a heartbeat nor a fetch: give the node's peer port "
                   "(coordinator_addr)",
                   cli_peer.address);
    }
}

/* Connects once, which also selects the numeric address that the listener dials. Returns an exit code. */
static int reach_node(void)
{
    const struct peer_port *port = opened.ports.items;
    char reached[PEER_ADDRESS_BYTES];
    const int connection = port->dial(port->state);
    if (connection < 0 && opened.node.tls_failure[0] != '\0') {
        explain_tls_failure();
        return CLI_EXIT_WRONG;
    }
    if (connection < 0 || !peer_connected_address(connection, reached)) {
        cli_refuse("%s: %s", cli_peer.address, strerror(errno));
        return CLI_EXIT_BROKEN;
    }
    port->hang_up(port->state, connection);
    json_array_insert_new(opened.addresses, 0, json_string(reached));
    json_t *result = cli_peer_call("setup", "check", json_object(), NULL);
    if (strcmp(sim_json_get_text(result, "status"), "mute") == 0) {
        explain_silence();
    }
    const int code = cli_peer_exit_code(result);
    json_decref(result);
    return code;
}

int cli_peer_open(void)
{
    static struct peer_target own;
    static struct real_tls_context *tls;
    if (!check_options() || !load_cluster_secret()) {
        return CLI_EXIT_WRONG;
    }
    if (cli_peer.is_client) {
        cli_peer.address = cli_peer.command.items[0]; /* Reports name the program as the peer. */
        return start_node();
    }
    if (!load_certificates(&tls) ||
        (cli_peer.listen != NULL &&
         !resolve_permitted_address("--listen ", cli_peer.listen, &own)) ||
        !resolve_permitted_address("", cli_peer.address, &opened.node)) {
        return CLI_EXIT_WRONG;
    }
    if (tls != NULL && cli_peer.listen != NULL && !real_tls_context_is_for(tls, own.host)) {
        cli_refuse("--tls-cert %s is not valid for %s, the host of --listen; it needs that subject "
                   "alternative name",
                   cli_peer.tls_files.cert_file, own.host);
        return CLI_EXIT_WRONG;
    }
    opened.spec.tls = opened.node.tls = tls;
    opened.spec.tls_host = opened.node.host;
    opened.addresses = json_array();
    *SIM_APPEND(opened.ports) = peer_target_port(&opened.node);
    const int code = add_voters() ? start_node() : CLI_EXIT_WRONG;
    return code == CLI_EXIT_PASS ? reach_node() : code;
}

/* ---- Lua --------------------------------------------------------------------------------------- */

json_t *cli_peer_call(const char *module, const char *function, json_t *options,
                      void (*on_progress)(json_t *progress))
{
    const struct peer_port unopened = peer_target_port(&opened.node);
    struct peer_spec spec = opened.spec;
    struct sim_builder error = {0};
    spec.ports = opened.ports.count > 0 ? opened.ports.items : &unopened;
    spec.release = cli_peer.release;
    spec.on_progress = on_progress;
    json_object_update_new(
        options,
        json_pack("{so? sO? sb so? s{so? ss? so?}}", "peer", sim_json_text(cli_peer.address),
                  "members", opened.addresses, "has_no_vote", has_no_vote(), "listen",
                  json_string_nocheck(cli_peer.listen), "file", "path",
                  json_string_nocheck(cli_peer.file), "sha256", cli_peer.sha256, "size_bytes",
                  cli_peer.size != NULL ? sim_json_count(opened.size_bytes) : NULL));
    if (cli_peer.node_id != NULL) {
        json_object_set_new(options, "node_id", json_string_nocheck(cli_peer.node_id));
    }
    if (cli_peer.command.count > 0) {
        json_object_set_new(options, "program", json_string_nocheck(cli_peer.command.items[0]));
    }
    json_object_update_new(options, json_pack("{sb sf}", "has_command", cli_peer.command.count > 0,
                                              "start_timeout_s", cli_peer.start_timeout_s));
    const double timeout_s = cli_peer.fetch_timeout != NULL ? cli_peer.fetch_timeout_s
                             : cli_peer.is_client           ? 3
                                                            : 60;
    json_object_update_new(options, json_pack("{sb si}", "is_client", cli_peer.is_client,
                                              "fetch_timeout_ms", (int)(timeout_s * 1000)));
    json_t *result = peer_run(&spec, module, function, options, &error);
    json_decref(options);
    if (result == NULL) {
        cli_error("replisim: internal error in %s: %s", module, error.bytes);
        exit(CLI_EXIT_BROKEN);
    }
    return result;
}

int cli_peer_exit_code(const json_t *result)
{
    const char *status = sim_json_get_text(result, "status");
    return strcmp(status, "ok") == 0            ? CLI_EXIT_PASS
           : strcmp(status, "incomplete") == 0  ? CLI_EXIT_BROKEN
           : strcmp(status, "interrupted") == 0 ? CLI_EXIT_INTERRUPTED
                                                : CLI_EXIT_WRONG;
}

const char *cli_peer_verdict(const json_t *result)
{
    const char *status = sim_json_get_text(result, "status");
    return json_is_true(json_object_get(result, "is_failed")) ? "fail"
           : strcmp(status, "ok") == 0                        ? "pass"
           : strcmp(status, "invalid") == 0                   ? NULL
                                                              : status;
}

int cli_peer_print_report(json_t *report, const char *view, const char *junit,
                          const char *junit_view)
{
    const int code = cli_verdict_exit_code(sim_json_get_text(report, "verdict"), false);
    if (junit != NULL && !cli_file_write_view(junit, junit_view, report) && code == CLI_EXIT_PASS) {
        json_decref(report);
        return CLI_EXIT_WRONG;
    }
    if (view == NULL) {
        return cli_print_json(report, JSON_INDENT(2)) == CLI_EXIT_PASS ? code : CLI_EXIT_BROKEN;
    }
    cli_view(stdout, view, report);
    return code;
}
