/* The options and messages that `flush` and `delete` share. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_SIGNED_COMMON_H
#define REPLISIM_SIM_CLI_COMMANDS_SIGNED_COMMON_H

#include "sim/cli/commands/commands.h"
#include "sim/live/node/signed.h"

struct cli_signed_options {
    const char *node;
    struct live_settings settings;
    struct cli_words words;
    struct rp_config config; /* Set by cli_signed_load_options. */
};
extern struct cli_signed_options cli_signed;

/* clang-format off */
#define CLI_SIGNED_OPTIONS \
    CLI_NODE_OPTION(.text = &cli_signed.node), \
    {"--config", "FILE", .settings = &cli_signed.settings, \
     .help = "reads the cluster's secret and name from the node's configuration file; " \
             "also accepts KEY=VALUE"}
#define CLI_SIGNED_PROSE \
    "Requests are signed with the cluster's secret, from ARC_CLUSTER_SHARED_SECRET or --config. " \
    "To read the secret from a file, use `--config shared_secret_file=FILE`.\n"
/* clang-format on */

/* Checks the options and reads the secret. `noun` names one argument. Returns false after printing an error. */
bool cli_signed_load_options(const char *noun);

/* Sends the request to the route of the running command, and prints an error if it fails. */
enum live_signed_result cli_signed_send(struct live_signed_request request);

#endif
