/* The part of `replisim fuzz` that tests a running node. */
#ifndef REPLISIM_SIM_CLI_COMMANDS_FUZZ_PEER_H
#define REPLISIM_SIM_CLI_COMMANDS_FUZZ_PEER_H

#include "sim/cli/commands/peer_common.h"

struct cli_fuzz_peer_options {
    double seconds; /* 0 for no limit */
    uint64_t seed, case_count_max;
    const char *replay, *out, *unregistered; /* NULL if not given */
    bool keeps_going, is_json;
};

/* Fuzzes the node of `cli_peer`, writes each finding to a file, and prints the summary. Returns the exit code. */
int cli_fuzz_peer(const struct cli_fuzz_peer_options *options);

#endif
