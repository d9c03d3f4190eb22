#include "protocol/membership/request_order.h"

#include "protocol/base/panic.h"

/* A heartbeat states its sender's session, so that a restarted process is accepted before its join is known. That does
 * not retire the known process yet, because the new one may run on a copy of the data folder (behaviour.md 17). */
static bool is_of_newer_process(struct rp_view nonce, uint64_t raft_id, uint64_t session)
{
    const uint64_t stated_session = rp_nonce_position(nonce);
    return stated_session > session &&
           rp_nonce_number(nonce).sender_tag == rp_sender_tag(raft_id, stated_session);
}

enum rp_order_verdict rp_request_order_judge(struct rp_request_order *order, enum rp_auth_kind kind,
                                             struct rp_view nonce, uint64_t raft_id,
                                             uint64_t session)
{
    RP_ASSERT(kind == RP_AUTH_HEARTBEAT || kind == RP_AUTH_LEAVE || kind == RP_AUTH_FORWARD);
    if (rp_nonce_process(nonce) == 0) {
        return RP_ORDER_UNNUMBERED;
    }
    if (kind == RP_AUTH_HEARTBEAT && rp_nonce_position(nonce) == 0) {
        order->is_numbering = false; /* The node was rolled back to 0.6.0. */
        return RP_ORDER_UNNUMBERED;
    }
    const struct rp_request_number number = rp_nonce_number(nonce);
    struct rp_request_number *highest = &order->highest[rp_request_series_of(kind)];
    const bool follows_highest = number.sender_tag == highest->sender_tag;
    const bool is_of_live_process =
        number.sender_tag == rp_sender_tag(raft_id, session) ||
        (kind == RP_AUTH_HEARTBEAT && is_of_newer_process(nonce, raft_id, session)) ||
        (kind == RP_AUTH_LEAVE && follows_highest);
    if (!is_of_live_process) {
        /* 0.6.0 has random bytes in place of the number. A leave notice names its sender's join (behaviour.md 5.3). */
        const bool is_former =
            kind == RP_AUTH_HEARTBEAT || (kind == RP_AUTH_FORWARD && order->is_numbering);
        return is_former ? RP_ORDER_OVERTAKEN : RP_ORDER_UNNUMBERED;
    }
    if (follows_highest && number.count <= highest->count) {
        return RP_ORDER_OVERTAKEN;
    }
    *highest = number;
    order->is_numbering = true;
    return RP_ORDER_LATEST;
}
