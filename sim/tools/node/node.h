/* Runs a real node, optionally recording a trace and injecting faults from a script (a "drill"). */
#ifndef REPLISIM_SIM_NODE_NODE_H
#define REPLISIM_SIM_NODE_NODE_H

#include "protocol/uv/host.h"
#include "sim/base/builder.h"
#include "sim/script/script_drill.h"

struct live_node_spec {
    struct real_host_spec host;       /* live_node_run sets the hooks in `host.around`. */
    const char *trace_path;           /* may be NULL */
    const struct script_drill *drill; /* may be NULL */
    uint64_t drill_seed;
};

/* Returns when the node has stopped.
 * Errors: RP_ERR_INVALID for a wrong configuration or trace file, and those of real_host_run. */
RP_MUST_USE int live_node_run(const struct live_node_spec *spec, struct sim_builder *error_out);

#endif
