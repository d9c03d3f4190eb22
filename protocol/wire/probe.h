/* Finds out whether a peer is a replisim node, without changing its cluster (wire.md 5.6).
 *
 * Arc shares the peer channel with replisim, but not its consensus. It accepts the join of a replisim node and gives
 * it a vote that is never cast, which can cost the cluster its majority. So real processes probe before they join.
 *
 * A probe is a join that every peer refuses: it names no real cluster and has no valid MAC. Only replisim
 * refuses it with RP_PROBE_MARKER. */
#ifndef REPLISIM_PROTOCOL_WIRE_PROBE_H
#define REPLISIM_PROTOCOL_WIRE_PROBE_H

#include "protocol/wire/message.h"

/* The error text with which a replisim node refuses a probe. */
#define RP_PROBE_MARKER "this node speaks the consensus of replisim"
/* The nonce of every probe. Arc 26.09 signs its refusal with it. */
#define RP_PROBE_NONCE "0000000000000000000000000000000000000000000000000000000000000000"
/* The time limit of a probe. It is below the time after which a peer closes an idle connection. */
#define RP_PROBE_TIMEOUT_NS (5 * RP_NS_PER_S)

/* Appends the request to `frame_out`. Errors: RP_ERR_TOO_LARGE, RP_ERR_NOMEM. */
RP_MUST_USE int rp_probe_encode(int64_t now_unix_s, struct rp_buffer *frame_out);
/* Returns false for the answer of Arc, or of another program that speaks the peer channel. */
bool rp_probe_is_from_replisim(const struct rp_message *answer);
bool rp_probe_is_request(const struct rp_join_request *request);

#endif
