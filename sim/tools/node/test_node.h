/* A node of this program that `replisim fuzz` starts for itself: on loopback, with a random secret and a temporary
 * folder. The caller runs its `command`. */
#ifndef REPLISIM_SIM_NODE_TEST_NODE_H
#define REPLISIM_SIM_NODE_TEST_NODE_H

#include "sim/base/builder.h"
#include "sim/base/process/path.h"
#include "sim/tools/node/signed.h"

#define LIVE_TEST_FETCH_TIMEOUT_S 2
/* The node stores this file, but has not registered it. */
#define LIVE_TEST_UNREGISTERED "unlisted.parquet"

/* The members live until the process ends. */
struct live_test_node {
    char address[32], control[32];
    const char *folder;
    struct path_list command;
    struct live_file file; /* the registered one */
};

/* Reserves the addresses, and replaces this process's variables ARC_* by a new secret. `is_pulling` selects settings
 * with which the node fetches many files. This function and the next return false after appending an error. */
bool live_test_node_prepare(struct live_test_node *node_out, const char *folder, bool is_pulling,
                            struct sim_builder *error_out);
/* Gives the running node its two files, and waits until it has registered `file`. */
bool live_test_node_store_files(struct live_test_node *node, struct sim_builder *error_out);
/* Waits until a gauge of the node's metrics has this value. Returns its last value, or -1 if the node does not answer. */
long live_test_node_await(const struct live_test_node *node, const char *gauge, long value);

#endif
