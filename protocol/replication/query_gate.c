#include "protocol/replication/query_gate.h"

#define LOG_INTERVAL_NS RP_NS_PER_S

void rp_query_gate_init(struct rp_query_gate *gate)
{
    gate->refused_count = 0;
    gate->logged_ns = RP_TIME_NEVER;
}

bool rp_query_gate_refuse(struct rp_query_gate *gate, rp_time_ns now_ns)
{
    gate->refused_count += 1;
    if (gate->logged_ns != RP_TIME_NEVER && now_ns - gate->logged_ns < LOG_INTERVAL_NS) {
        return false;
    }
    gate->logged_ns = now_ns;
    return true;
}
