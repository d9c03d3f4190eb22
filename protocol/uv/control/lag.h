/* Replication lag of a real node: the time from a file's registration until this node has a copy.
 *
 * As in simulated runs, lag is measured only for files that the node learned of while running and has lacked since. All
 * other copies are counted as refills: files that are older than the process, that it had and lost, or that it learned
 * of from a snapshot. The clocks of two hosts are compared, so a negative lag counts as 0. */
#ifndef REPLISIM_PROTOCOL_UV_CONTROL_LAG_H
#define REPLISIM_PROTOCOL_UV_CONTROL_LAG_H

#include "protocol/base/table.h"
#include "protocol/observe.h"
#include "protocol/ports.h"

#define REAL_LAG_BOUND_COUNT 12

/* Metrics of the copies that this process has fetched. */
struct real_lag_metrics {
    uint64_t refill_count; /* copies of older or lost files; excluded from the lag metrics */
    uint64_t count, sum_ns, last_ns, worst_ns;
    uint64_t counts[REAL_LAG_BOUND_COUNT]; /* cumulative counts, by upper bound */
};
extern const double REAL_LAG_BOUNDS_S[REAL_LAG_BOUND_COUNT];

struct real_lag {
    struct rp_clock_port clock;
    struct rp_view node_id; /* borrowed */
    int64_t born_unix_ns;
    struct rp_table owed; /* the awaited files by path; owned */
    struct real_lag_metrics metrics;
};

/* Starts measuring now. */
void real_lag_init(struct real_lag *lag, const struct rp_alloc *alloc,
                   const struct rp_clock_port *clock, struct rp_view node_id);
/* Call this with every observation of the node. */
void real_lag_observe(struct real_lag *lag, const struct rp_observation *seen);
void real_lag_clear(struct real_lag *lag); /* a zeroed struct is allowed */

#endif
