/* The options and messages that `conform` and `fuzz --peer` share: how to reach a running node. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_PEER_COMMON_H
#define REPLISIM_SIM_CLI_COMMANDS_PEER_COMMON_H

#include "sim/cli/commands/commands.h"
#include "sim/tools/peer/sockets.h"

struct cli_peer_options {
    const char *address; /* as the user gave it; the command sets it */
    const char *secret_file, *listen, *voters, *node_id;
    struct live_settings settings;
    struct real_tls_files tls_files; /* NULL for a file that was not given */
    bool is_own, is_tls, is_client;
    enum rp_release release;
    const char *file, *sha256, *size; /* NULL if not given */
    const char *cluster;              /* cli_peer_open sets it, unless the name is the default */
    struct cli_words command;         /* the words after `--` */
    const char *start_timeout;        /* NULL if not given */
    double start_timeout_s;
    const char *fetch_timeout; /* NULL if not given */
    double fetch_timeout_s;
    const struct folder_guard *guard; /* set if the node is replisim's own temporary one */
    uint32_t pid;                     /* 0 if not given */
};
extern struct cli_peer_options cli_peer;

bool cli_peer_take_sha256(const char *value);
bool cli_peer_take_size(const char *value);
/* Takes a word after `--` for the command that starts the node or the client, unless an address is missing. */
bool cli_peer_claim_command(const char *word);

/* clang-format off */
#define CLI_PEER_OPTIONS \
    {"--secret-file", "FILE", .file = &cli_peer.secret_file, \
     .help = "reads the cluster secret from its first line; default: ARC_CLUSTER_SHARED_SECRET"}, \
    {"--cluster", "NAME", .settings = &cli_peer.settings, .key = "cluster_name", \
     .help = "the cluster name; default: ARC_CLUSTER_CLUSTER_NAME, or arc-cluster"}, \
    {CLI_RELEASE, .release = &cli_peer.release, \
     .help = "the release that the node runs (`replisim list releases`), which must not be a " \
             "preview; default: current"}, \
    {"--node-id", "ID", .text = &cli_peer.node_id, \
     .help = "the id of a node that does not answer heartbeats; without it, its fetches get no " \
             "valid second MAC"}, \
    {"--listen", "HOST:PORT", .text = &cli_peer.listen, \
     .help = "joins the cluster with this address, and tests how the node fetches; port 0 " \
             "selects a free port"}, \
    {"--client", .flag = &cli_peer.is_client, \
     .help = "tests COMMAND as a fetch client, without a node"}, \
    {"--fetch-timeout", "S", .text = &cli_peer.fetch_timeout, \
     .seconds = &cli_peer.fetch_timeout_s, \
     .help = "the client's time limit for one fetch, from 2 to 60; default 3 with --client, and " \
             "60 with --listen"}, \
    {"--voters", "HOST:PORT,..", .text = &cli_peer.voters, \
     .help = "with --listen: the peer addresses of all voters, even those that are down; or " \
             "`none` if the node gives a compactor no vote"}, \
    {"--file", "PATH", .text = &cli_peer.file, \
     .help = "the path of a file that the node serves, as in its file manifest. " \
             "A server passes only if this file was fetched and is not empty"}, \
    {"--sha256", "HEX", .text = &cli_peer.sha256, .take = cli_peer_take_sha256}, \
    {"--size", "BYTES", .text = &cli_peer.size, .take = cli_peer_take_size, \
     .help = "the hash and size of that file; default: those that the node announces"}, \
    {"--tls", .flag = &cli_peer.is_tls, \
     .help = "connects with TLS; each of the next three options implies it"}, \
    {"--tls-ca", "FILE", .file = &cli_peer.tls_files.ca_file, \
     .help = "the CA of the node's certificate, in PEM; default: the system's CAs. With " \
             "--listen, the node must present a client certificate of this CA"}, \
    {"--tls-cert", "FILE", .file = &cli_peer.tls_files.cert_file}, \
    {"--tls-key", "FILE", .file = &cli_peer.tls_files.key_file, \
     .help = "a certificate and its key, in PEM, for a node that requires client certificates " \
             "and for the address of --listen"}, \
    {"--start-timeout", "S", .text = &cli_peer.start_timeout, \
     .seconds = &cli_peer.start_timeout_s, \
     .help = "waits this long for COMMAND to listen; default 60"}, \
    {"--i-own-this-peer", .flag = &cli_peer.is_own, \
     .help = "allows addresses other than loopback; use it only for your own nodes"}
/* clang-format on */

#define CLI_PEER_COMMAND_HELP                                                                      \
    "With `-- COMMAND`, replisim starts the node itself, without a shell, and waits until it "     \
    "serves. It restarts the node after a crash or hang, shows its last output, and always ends "  \
    "it and its child processes. COMMAND must stay in the foreground.\n\n"                         \
    "With --client, COMMAND is a fetch client. replisim plays the server, and runs `COMMAND "      \
    "ADDRESS PATH SIZE SHA256 FOLDER` for each case. The client must store the file as "           \
    "FOLDER/PATH and exit with 0, or give up with 75. Its environment has "                        \
    "ARC_CLUSTER_SHARED_SECRET (random by default), ARC_CLUSTER_CLUSTER_NAME, "                    \
    "ARC_CLUSTER_REPLICATION_FETCH_TIMEOUT_MS and REPLISIM_PEER_ID. See section 12 of "            \
    "docs/internals/wire.md.\n\n"

/* Checks the options, reads the secret and the certificates, starts the command, and connects to the node. Detects
 * mistakes that would make a correct node look broken. Returns CLI_EXIT_PASS, or another exit code after printing an
 * error. */
int cli_peer_open(void);
/* Ends the command, and prints its last output if `code` means that there is no verdict. Returns `code`. */
int cli_peer_close(int code);

/* Appends `-- COMMAND` to a command line, if one was given. The secret becomes an expression that reads it. */
void cli_peer_append_command(struct sim_builder *line);

/* Calls a function of a Lua module as peer_run does, with the common options added to `options`, which it releases.
 * Without cli_peer_open the function must not use the network. A Lua error is a bug, and ends the program. */
json_t *cli_peer_call(const char *module, const char *function, json_t *options,
                      void (*on_progress)(json_t *progress));

/* Returns the exit code for the `status` in the result of such a call. */
int cli_peer_exit_code(const json_t *result);
/* Returns the verdict of a test's result, which it borrows, or NULL if the test has refused the options. */
const char *cli_peer_verdict(const json_t *result);
/* Writes the report to the file `junit`, unless that is NULL, and then prints it, as JSON if `view` is NULL. Releases
 * the report, and returns the exit code. */
int cli_peer_print_report(json_t *report, const char *view, const char *junit,
                          const char *junit_view);

#endif
