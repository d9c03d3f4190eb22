/* The options and messages that `conform` and `fuzz --peer` share: how to reach a running node. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_PEER_COMMON_H
#define REPLISIM_SIM_CLI_COMMANDS_PEER_COMMON_H

#include "sim/cli/commands/commands.h"
#include "sim/live/conform/sockets/listener.h"

struct cli_peer_options {
    const char *address; /* as the user gave it; the command sets it */
    const char *secret_file, *listen, *voters;
    struct live_settings settings;
    struct real_tls_files tls_files; /* NULL for a file that was not given */
    bool is_own, is_tls;

    /* cli_peer_open completes these members. */
    struct conform_spec spec;
    struct conform_peer peer;
    struct conform_listen_options listen_options;
};
extern struct cli_peer_options cli_peer;

bool cli_peer_take_sha256(const char *value);
bool cli_peer_take_size(const char *value);

/* clang-format off */
#define CLI_PEER_OPTIONS \
    {"--secret-file", "FILE", .file = &cli_peer.secret_file, \
     .help = "its first line is the secret of the cluster; default:\n" \
             "ARC_CLUSTER_SHARED_SECRET"}, \
    {"--cluster", "NAME", .settings = &cli_peer.settings, .key = "cluster_name", \
     .help = "default: ARC_CLUSTER_CLUSTER_NAME, or arc-cluster"}, \
    {"--release", "NAME", .release = &cli_peer.spec.release, \
     .help = "what the node runs (`replisim list releases`); default: current"}, \
    {"--listen", "HOST:PORT", .text = &cli_peer.listen, \
     .help = "tests how the node fetches, from this address; port 0: any"}, \
    {"--voters", "HOST:PORT,..", .text = &cli_peer.voters, \
     .help = "\nwith --listen: the peer addresses of all voters of the cluster, even\n" \
             "those that are down. `none`: the node gives a compactor no vote"}, \
    {"--file", "PATH", .text = &cli_peer.spec.file.path, \
     .help = "a file that the node has, as `replisim flush` prints it. Without one,\n" \
             "bodies and offsets are not tested"}, \
    {"--sha256", "HEX", .text = &cli_peer.spec.file.sha256, .take = cli_peer_take_sha256}, \
    {"--size", "BYTES", .take = cli_peer_take_size, \
     .help = "\nof that file; default: what the node says"}, \
    {"--tls", .flag = &cli_peer.is_tls, \
     .help = "connects with TLS; each of the next three options implies it"}, \
    {"--tls-ca", "FILE", .file = &cli_peer.tls_files.ca_file, \
     .help = "the CA of the node's certificate, PEM; default: the system's CAs"}, \
    {"--tls-cert", "FILE", .file = &cli_peer.tls_files.cert_file}, \
    {"--tls-key", "FILE", .file = &cli_peer.tls_files.key_file, \
     .help = "\na certificate and its key, PEM: for a node that requires client\n" \
             "certificates, and for the address of --listen"}, \
    {"--i-own-this-peer", .flag = &cli_peer.is_own, \
     .help = "the node is on another host, and yours. Without this option only\n" \
             "loopback addresses are used"}
/* clang-format on */

/* Checks the options, reads the secret and the certificates, and connects to the node. Detects mistakes that would
 * make a correct node look broken. Returns CLI_EXIT_PASS, or another exit code after printing an error. */
int cli_peer_open(void);

/* Returns the exit code for the error that ended a run, and prints the error unless the run has done so. */
int cli_peer_exit_code(int error);

#endif
