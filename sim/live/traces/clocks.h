/* Estimates the clock offsets of real nodes by comparing their timestamps of the same fetches.
 *
 * The fetching node (reader) dials, then the server begins to serve, and then the reader receives the ack. The server's
 * timestamp lies between the reader's two, so each fetch gives a lower and an upper bound for the offset between the
 * two clocks. Servers do not record whom they serve, so the first and the last timestamp for a file are used, which
 * still gives valid bounds. Up to an eighth of the fetches may be outliers, because killed nodes lose trace lines. */
#ifndef REPLISIM_SIM_LIVE_TRACES_CLOCKS_H
#define REPLISIM_SIM_LIVE_TRACES_CLOCKS_H

#include "protocol/observe.h"
#include "sim/base/arena.h"

struct trace_clocks {
    struct rp_arena *arena; /* borrowed; owns the entries of `spans` */
    struct rp_table spans;
    uint64_t stride; /* only every stride-th file is sampled, which bounds the memory */
};

void trace_clocks_init(struct trace_clocks *clocks, struct rp_arena *arena, uint64_t stride);
void trace_clocks_clear(struct trace_clocks *clocks);

/* Adds one observation of a node. Call it for one node after another, in the order of each node's trace. */
void trace_clocks_add_observation(struct trace_clocks *clocks, struct rp_view node,
                                  const struct rp_observation *seen, rp_time_ns time_ns);

/* A node's clock offset: it is between `low_ns` and `high_ns` ahead of the clocks of most nodes. */
struct clock_offset {
    bool is_known;
    int64_t low_ns, high_ns;
};
/* Fills `clocks_out` with one row for each name. */
void trace_clocks_estimate_offsets(const struct trace_clocks *clocks, const struct rp_view *names,
                                   size_t count, struct clock_offset *clocks_out);

#endif
