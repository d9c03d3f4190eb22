/* The common part of `flush` and `delete`: their options, and signed requests with retries
 * (protocol/uv/control/control_auth.h). */
#ifndef REPLISIM_SIM_LIVE_NODE_SIGNED_H
#define REPLISIM_SIM_LIVE_NODE_SIGNED_H

#include "sim/live/node/control_client.h"
#include "sim/live/node/real_config.h"

#define CLI_SIGNED_HELP                                                                            \
    "Requests are signed with the secret of the cluster: from ARC_CLUSTER_SHARED_SECRET, or "      \
    "from\n"                                                                                       \
    "the node's own configuration file.\n"                                                         \
    "\n"                                                                                           \
    "options:\n"                                                                                   \
    "  --node HOST:PORT     control address of the node; default: " CLI_CONTROL_ADDRESS "\n"       \
    "  --config FILE        the configuration file of the cluster, for its secret and name\n"

struct cli_signed_options {
    struct cli_settings settings;
    const char *node, *database, *measurement;
    const char **words; /* owned; the arguments that are not options */
    size_t word_count;
    struct rp_config config;
};

struct cli_signed_command {
    const char *name; /* also the first part of its route */
    const char *noun; /* for one of its arguments */
    bool has_partition_options;
    int (*run)(const struct cli_signed_options *options); /* returns the exit code */
};
/* Reads and checks the options, then runs the command. Returns the exit code. */
int cli_signed_main(const struct cli_signed_command *command, int argc, char **argv);

struct cli_signed_request {
    const char *subject; /* names the request in messages */
    const char *path;
    int body_fd; /* -1: none */
    uint64_t body_bytes;
    const char *sha256; /* of the body */
    bool skips_barrier; /* protocol/uv/control/request.h */
    unsigned retry_s;   /* how long to repeat the request while the node answers 503 */
};

enum cli_signed_result {
    CLI_SIGNED_DONE,
    CLI_SIGNED_REPLACED, /* done, and the path held a file before */
    CLI_SIGNED_NOT_FOUND,
    CLI_SIGNED_FAILED
};
/* Prints an error for the last two results. */
enum cli_signed_result cli_signed_send(const struct cli_signed_options *options,
                                       const struct cli_signed_request *request);

#endif
