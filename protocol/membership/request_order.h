/* Decides whether a later request of the same sender has overtaken a heartbeat, a leave notice or a forwarded command
 * (wire.md 8.14). An attacker who withholds a request could otherwise deliver it after its effect has become harmful.
 *
 * A process numbers its requests in two series, and a receiver keeps the highest number of each. The processes of one
 * node are ordered as consensus orders them: the latest one has the raft id of the node's record, and the highest
 * session that a join or a consensus message has named. */
#ifndef REPLISIM_PROTOCOL_MEMBERSHIP_REQUEST_ORDER_H
#define REPLISIM_PROTOCOL_MEMBERSHIP_REQUEST_ORDER_H

#include "protocol/wire/auth.h"
#include "protocol/wire/nonce.h"

enum rp_request_series { RP_SERIES_HEALTH, RP_SERIES_COMMANDS, RP_SERIES_COUNT };

/* `kind` is RP_AUTH_HEARTBEAT, RP_AUTH_LEAVE or RP_AUTH_FORWARD. */
static inline enum rp_request_series rp_request_series_of(enum rp_auth_kind kind)
{
    return kind == RP_AUTH_FORWARD ? RP_SERIES_COMMANDS : RP_SERIES_HEALTH;
}

/* What a receiver remembers of one sender. It begins as all zeros. */
struct rp_request_order {
    struct rp_request_number highest[RP_SERIES_COUNT];
    uint64_t stated_session; /* by the last request of a process that was not known yet */
    bool is_numbering;       /* the sender numbers its requests, which 0.6.0 and Arc do not */
};

enum rp_order_verdict {
    RP_ORDER_UNNUMBERED, /* the rules for requests without a number apply */
    RP_ORDER_LATEST,
    RP_ORDER_OVERTAKEN
};

/* Judges an authentic request with a new nonce, and remembers its number unless it is overtaken. `raft_id` and `session`
 * identify the sender's latest known process. `stated_session` is the one that a command has proved, or 0. */
enum rp_order_verdict rp_request_order_judge(struct rp_request_order *order, enum rp_auth_kind kind,
                                             struct rp_view nonce, uint64_t stated_session,
                                             uint64_t raft_id, uint64_t session);

#endif
