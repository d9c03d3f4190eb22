/* Estimates the clock offsets of real nodes by comparing their timestamps of the same fetches.
 *
 * The fetching node (reader) dials, then the server begins to serve, and then the reader receives the ack. The server's
 * timestamp lies between the reader's two, so each fetch gives a lower and an upper bound for the offset between the
 * two clocks. Servers do not record whom they serve, so the first and the last timestamp for a file are used, which
 * still gives valid bounds. Up to an eighth of the fetches may be outliers, because killed nodes lose trace lines. */
#ifndef REPLISIM_SIM_NODE_TRACES_CLOCKS_H
#define REPLISIM_SIM_NODE_TRACES_CLOCKS_H

#include "sim/base/arena.h"
#include "sim/engine/trace_read.h"

/* A node's clock, which is between `low_ns` and `high_ns` ahead of the clocks of most nodes. */
struct trace_clock {
    struct rp_view node;
    bool is_known;
    int64_t low_ns, high_ns;
};

struct trace_clocks {
    struct rp_arena *arena; /* borrowed; its allocator owns all memory of the comparison */
    struct rp_table by_node, spans, pairs;
    uint64_t stride; /* only every stride-th file is sampled, which bounds the memory */
};

void trace_clocks_init(struct trace_clocks *clocks, struct rp_arena *arena, uint64_t stride);
/* Adds a node that has a trace. All nodes must be added before the first observation. */
const struct trace_clock *trace_clocks_add_node(struct trace_clocks *clocks, const char *node);
/* Adds an observation of such a node. Call it for one node after another, in the order of each node's trace. */
void trace_clocks_add_observation(struct trace_clocks *clocks, const struct sim_trace_entry *entry);
/* Sets the offsets of all clocks that can be compared. */
void trace_clocks_estimate_offsets(struct trace_clocks *clocks);

#endif
