#include "protocol/membership/request_order.h"

#include "protocol/base/panic.h"

/* Returns true if the tag is that of the known process, or of a newer one that a request has announced. So a restarted
 * sender is accepted before its join is known. Only its first command retires the known process, because a process on a
 * copy of the data folder sends heartbeats too, and is then refused (behaviour.md 17). */
static bool is_live(const struct rp_request_order *order, enum rp_request_series series,
                    uint32_t tag, uint64_t raft_id, uint64_t session)
{
    const uint32_t newer_tag =
        order->stated_session > session ? rp_sender_tag(raft_id, order->stated_session) : 0;
    const bool is_retired = newer_tag != 0 && series == RP_SERIES_COMMANDS &&
                            order->highest[series].sender_tag == newer_tag;
    return (newer_tag != 0 && tag == newer_tag) ||
           (!is_retired && tag == rp_sender_tag(raft_id, session));
}

enum rp_order_verdict rp_request_order_judge(struct rp_request_order *order, enum rp_auth_kind kind,
                                             struct rp_view nonce, uint64_t stated_session,
                                             uint64_t raft_id, uint64_t session)
{
    RP_ASSERT(kind == RP_AUTH_HEARTBEAT || kind == RP_AUTH_LEAVE || kind == RP_AUTH_FORWARD);
    if (rp_nonce_process(nonce) == 0) {
        return RP_ORDER_UNNUMBERED;
    }
    const struct rp_request_number number = rp_nonce_number(nonce);
    if (kind == RP_AUTH_HEARTBEAT) {
        stated_session = rp_nonce_position(nonce);
        if (stated_session == 0) {
            order->is_numbering = false; /* The node runs 0.6.0, perhaps after a roll-back. */
            return RP_ORDER_UNNUMBERED;
        }
    }
    if (stated_session > session && number.sender_tag == rp_sender_tag(raft_id, stated_session) &&
        (kind == RP_AUTH_HEARTBEAT || stated_session > order->stated_session)) {
        order->stated_session = stated_session;
    }
    const enum rp_request_series series = rp_request_series_of(kind);
    if (!is_live(order, series, number.sender_tag, raft_id, session)) {
        /* 0.6.0 has random bytes in place of the number. A leave notice names its sender's join (behaviour.md 5.3). */
        const bool is_former =
            kind == RP_AUTH_HEARTBEAT || (kind == RP_AUTH_FORWARD && order->is_numbering);
        return is_former ? RP_ORDER_OVERTAKEN : RP_ORDER_UNNUMBERED;
    }
    struct rp_request_number *highest = &order->highest[series];
    if (number.sender_tag == highest->sender_tag && number.count <= highest->count) {
        return RP_ORDER_OVERTAKEN;
    }
    *highest = number;
    order->is_numbering = true;
    return RP_ORDER_LATEST;
}
