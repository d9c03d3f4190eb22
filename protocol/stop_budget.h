/* How a release divides the time of a graceful stop (behaviour.md 13.4).
 *
 * Not modelled: Arc 27.01 waits for HTTP requests during the first 40 % of the timeout, and for a running compaction
 * until 20 % remain. It also stops compaction before the pause. A busy node therefore stops later than in the model. */
#ifndef REPLISIM_PROTOCOL_STOP_BUDGET_H
#define REPLISIM_PROTOCOL_STOP_BUDGET_H

#include "protocol/release.h"

/* Arc's default for `server.shutdown_timeout`. */
#define RP_ARC_SHUTDOWN_TIMEOUT_NS (30 * RP_NS_PER_S)

struct rp_stop_budget {
    rp_time_ns delay_ns;   /* the node keeps working this long after SIGTERM */
    rp_time_ns flush_ns;   /* the time limit of the last flush */
    rp_time_ns deletes_ns; /* the time limit of the pending local deletions; 0 if there is none */
    rp_time_ns total_ns;   /* no further step begins this long after SIGTERM */
};

/* `timeout_ns` is the configured `server.shutdown_timeout`, or 0 if it is not set. */
struct rp_stop_budget rp_stop_budget_of(const struct rp_traits *traits, rp_time_ns timeout_ns);

/* Returns how long a handover of these files waits for their verification before it trusts two unverified copies. The
 * wait is short if an ordinary disk could not read them all in the longer time. `timeout_ns` is `shutdown_timeout`. */
rp_time_ns rp_stop_verification_ns(rp_time_ns timeout_ns, uint64_t file_count, uint64_t size_bytes);

#endif
