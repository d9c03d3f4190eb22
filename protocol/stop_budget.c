#include "protocol/stop_budget.h"

struct rp_stop_budget rp_stop_budget_of(const struct rp_traits *traits, rp_time_ns timeout_ns)
{
    const bool is_divided = traits->stop_time == RP_STOP_TIME_DIVIDED;
    const rp_time_ns total_ns =
        is_divided && timeout_ns != 0 ? timeout_ns : RP_ARC_SHUTDOWN_TIMEOUT_NS;
    const rp_time_ns delay_max_ns = traits->stop_delay_max_s * RP_NS_PER_S;
    /* Flushing and closing keep 60 % of the time, and the delay takes at most half of the rest. */
    const rp_time_ns share_ns = is_divided ? total_ns / 5 : delay_max_ns;
    return (struct rp_stop_budget){
        .delay_ns = share_ns < delay_max_ns ? share_ns : delay_max_ns,
        .flush_ns = total_ns / 2,
        .deletes_ns = traits->local_deletes >= RP_DELETES_LISTED ? 10 * RP_NS_PER_S : 0,
        .total_ns = total_ns,
    };
}
