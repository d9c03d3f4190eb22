#include "sim/cli/commands/peer_common.h"

#include <errno.h>
#include <string.h>

#include "protocol/base/error.h"

struct cli_peer_options cli_peer = {
    .spec = {.release = RP_RELEASE_CURRENT, .file = {.size_bytes = -1}}};

/* ---- Options ----------------------------------------------------------------------------------- */

bool cli_peer_take_sha256(const char *value)
{
    return (strlen(value) == RP_SHA256_HEX && strspn(value, "0123456789abcdef") == RP_SHA256_HEX) ||
           cli_refuse("--sha256 %s: is no hash of 64 lowercase hex digits", value);
}

bool cli_peer_take_size(const char *value)
{
    uint64_t size_bytes = 0;
    bool is_valid = cli_take_number("--size", value, 0, INT64_MAX, &size_bytes);
    cli_peer.spec.file.size_bytes = (int64_t)size_bytes;
    return is_valid;
}

/* Returns false after printing an error, as do the functions below. */
static bool check_options(void)
{
    const struct conform_file *file = &cli_peer.spec.file;
    if (cli_peer.address == NULL) {
        return cli_refuse("name a peer, as in 127.0.0.1:9100; see replisim %s --help",
                          cli_command_name());
    }
    if (file->path == NULL && (file->sha256 != NULL || file->size_bytes >= 0)) {
        return cli_refuse("--sha256 and --size tell of the file that --file names");
    }
    if (cli_peer.listen == NULL) {
        return cli_peer.voters == NULL || cli_refuse("--voters goes with --listen");
    }
    if (file->path != NULL) {
        return cli_refuse("--file: with --listen the suite has files of its own");
    }
    return rp_release_traits(cli_peer.spec.release)->forwarded_commands != 0 ||
           cli_refuse("--listen: nodes of release %s take no registrations from others",
                      rp_release_name(cli_peer.spec.release));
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
    if (config.shared_secret[0] == '\0') {
        return cli_refuse("the secret of the cluster is needed: name its file with "
                          "--secret-file, or set ARC_CLUSTER_SHARED_SECRET");
    }
    cli_peer.spec.secret = rp_view_text(config.shared_secret);
    cli_peer.spec.cluster = rp_view_text(config.cluster_name);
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
                                      struct conform_peer *peer_out)
{
    char note[CONFORM_NOTE_BYTES];
    return conform_peer_resolve(address, cli_peer.is_own, getaddrinfo, peer_out, note) ==
               CONFORM_PEER_FOUND ||
           cli_refuse("%s%s: %s", option, address, note);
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
    if (!conform_peer_speaks_tls(&cli_peer.peer)) {
        cli_refuse("%s does not answer a TLS handshake: omit the TLS options, or name the node's "
                   "port for peers (coordinator_addr)",
                   cli_peer.address);
        return;
    }
    const char *reason = cli_peer.peer.tls_failure;
    cli_refuse("%s: TLS failed (%s); %s", cli_peer.address, reason,
               strstr(reason, "mismatch") != NULL
                   ? "use a host that the node's certificate lists as a subject alternative name"
               : strstr(reason, "alert") != NULL
                   ? client_certificate_advice()
                   : "the node's certificate must be valid, and signed by the CA of --tls-ca");
}

static void explain_silence(void)
{
    if (cli_peer.peer.tls != NULL) {
        /* In TLS 1.3 a server refuses a client after the client's handshake is complete, and its alert may be lost. */
        cli_refuse("%s accepts TLS, but answers no request; %s", cli_peer.address,
                   client_certificate_advice());
    } else if (conform_peer_speaks_tls(&cli_peer.peer)) {
        cli_refuse("%s wants TLS: give --tls-ca, and --tls-cert and --tls-key if it requires a "
                   "client certificate",
                   cli_peer.address);
    } else {
        cli_refuse("%s answers neither a heartbeat nor a fetch: name the node's port for peers "
                   "(coordinator_addr); no item was checked",
                   cli_peer.address);
    }
}

static int check_setup(void)
{
    struct conform_session *session = conform_session_new(&cli_peer.spec);
    enum conform_outlook outlook = CONFORM_GOOD;
    int error = conform_check_setup(session, &outlook);
    conform_session_free(session);
    if (error != 0) {
        return cli_peer_exit_code(error);
    }
    switch (outlook) {
    case CONFORM_GOOD: return CLI_EXIT_PASS;
    case CONFORM_STRANGER:
        cli_refuse("%s refuses all that is signed: give the secret, --cluster and --release of "
                   "the node, and set the clocks alike",
                   cli_peer.address);
        break;
    case CONFORM_NO_FILE:
        cli_refuse("--file %s: the node says that it has no such file; name one as `replisim "
                   "flush` tells it, or none",
                   cli_peer.spec.file.path);
        break;
    case CONFORM_MUTE: explain_silence(); break;
    }
    return CLI_EXIT_WRONG;
}

int cli_peer_open(void)
{
    static struct conform_peer own;
    static struct conform_port port;
    static char reached[CONFORM_PEER_ADDRESS_BYTES];
    static struct real_tls_context *tls;
    if (!check_options() || !load_cluster_secret() || !load_certificates(&tls) ||
        (cli_peer.listen != NULL &&
         !resolve_permitted_address("--listen ", cli_peer.listen, &own)) ||
        !resolve_permitted_address("", cli_peer.address, &cli_peer.peer)) {
        return CLI_EXIT_WRONG;
    }
    if (tls != NULL && cli_peer.listen != NULL && !real_tls_context_is_for(tls, own.host)) {
        cli_refuse("--tls-cert %s is not valid for %s, where the node will dial --listen; it needs "
                   "that subject alternative name",
                   cli_peer.tls_files.cert_file, own.host);
        return CLI_EXIT_WRONG;
    }
    cli_peer.peer.tls = tls;
    port = conform_peer_io_interface(&cli_peer.peer);
    cli_peer.spec.port = &port;
    cli_peer.listen_options = (struct conform_listen_options){.own_address = cli_peer.listen,
                                                              .peer = &cli_peer.peer,
                                                              .peer_address = reached,
                                                              .peer_name = cli_peer.address,
                                                              .voters = cli_peer.voters,
                                                              .is_own = cli_peer.is_own,
                                                              .on_message = cli_refuse};
    int connection = port.dial(port.state);
    if (connection < 0 && cli_peer.peer.tls_failure[0] != '\0') {
        explain_tls_failure();
        return CLI_EXIT_WRONG;
    }
    if (connection < 0 || !conform_peer_connected_address(connection, reached)) {
        cli_refuse("%s: %s", cli_peer.address, strerror(errno));
        return CLI_EXIT_BROKEN;
    }
    port.hang_up(port.state, connection);
    return check_setup();
}

int cli_peer_exit_code(int error)
{
    RP_ASSERT(error != 0);
    switch (error) {
    case RP_ERR_IO: return CLI_EXIT_WRONG;
    case RP_ERR_CANCELLED: return CLI_EXIT_INTERRUPTED;
    case RP_ERR_NO_LEADER:
        cli_refuse("%s: its cluster has no leader now; try again when `replisim status` names one",
                   cli_peer.address);
        return CLI_EXIT_BROKEN;
    default: cli_refuse("%s", rp_strerror(error)); return CLI_EXIT_BROKEN;
    }
}
