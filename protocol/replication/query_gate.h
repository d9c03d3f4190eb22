/* Counts the queries that were refused during catch-up (behaviour.md 11), and limits their lines in the log. The node
 * decides whether to refuse, by its configuration and readiness. */
#ifndef REPLISIM_PROTOCOL_REPLICATION_QUERY_GATE_H
#define REPLISIM_PROTOCOL_REPLICATION_QUERY_GATE_H

#include "protocol/base/types.h"

struct rp_query_gate {
    uint64_t refused_count; /* never goes back */
    rp_time_ns logged_ns;   /* of the last line; RP_TIME_NEVER: none yet (rp_query_gate_init) */
};

void rp_query_gate_init(struct rp_query_gate *gate);
/* A read was refused. True: log it; at most once in a second. */
bool rp_query_gate_refuse(struct rp_query_gate *gate, rp_time_ns now_ns);

#endif
