#include "protocol/stop_budget.h"

#include "protocol/limits.h"

/* An ordinary cloud disk reads 125 MB a second, and needs a further millisecond for each file. */
#define DISK_BYTES_PER_MS 125000u

static rp_time_ns at_most(rp_time_ns time_ns, rp_time_ns max_ns)
{
    return time_ns < max_ns ? time_ns : max_ns;
}

struct rp_stop_budget rp_stop_budget_of(const struct rp_traits *traits, rp_time_ns timeout_ns)
{
    const bool is_divided = traits->stop_time == RP_STOP_TIME_DIVIDED;
    const rp_time_ns total_ns =
        is_divided && timeout_ns != 0 ? timeout_ns : RP_ARC_SHUTDOWN_TIMEOUT_NS;
    const rp_time_ns delay_max_ns = traits->stop_delay_max_s * RP_NS_PER_S;
    /* Flushing and closing keep 60 % of the time, and the delay takes at most half of the rest. */
    const rp_time_ns share_ns = is_divided ? total_ns / 5 : delay_max_ns;
    return (struct rp_stop_budget){
        .delay_ns = at_most(share_ns, delay_max_ns),
        .flush_ns = total_ns / 2,
        .deletes_ns = traits->local_deletes >= RP_DELETES_LISTED ? 10 * RP_NS_PER_S : 0,
        .total_ns = total_ns,
    };
}

rp_time_ns rp_stop_verification_ns(rp_time_ns timeout_ns, uint64_t file_count, uint64_t size_bytes)
{
    const rp_time_ns long_ns = at_most(timeout_ns / 2, RP_HANDOVER_VERIFY_MAX_NS);
    const uint64_t reading_ms = size_bytes / DISK_BYTES_PER_MS + file_count;
    return reading_ms <= long_ns / RP_NS_PER_MS ? long_ns : at_most(long_ns, RP_HANDOVER_VERIFY_NS);
}
