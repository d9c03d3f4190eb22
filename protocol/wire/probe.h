/* Finds out whether a peer is a replisim node, without changing its cluster (wire.md 5.6).
 *
 * Arc shares the peer channel with replisim, but not its consensus. It accepts the join of a replisim node and gives
 * it a vote that is never cast, which can cost the cluster its majority. So real processes probe before they join.
 *
 * A probe is a join that every peer refuses: it names no real cluster and has no valid MAC. Each step of the probe
 * uses a connection of its own.
 *
 *   step   raft_id   replisim                     replisim without RP_PROBE_MARKER   Arc
 *   0      valid     refuses with the marker      refuses                            refuses
 *   1, 2   -1                                     closes: the key has a wrong type   refuses: the key is unknown
 *   3      valid                                  refuses
 *
 * A closed connection proves little by itself, so it must happen twice, between two answers. */
#ifndef REPLISIM_PROTOCOL_WIRE_PROBE_H
#define REPLISIM_PROTOCOL_WIRE_PROBE_H

#include "protocol/wire/message.h"

/* The error text with which a replisim node refuses a probe. */
#define RP_PROBE_MARKER "this node speaks the consensus of replisim"
/* The nonce of every probe. Arc 26.09 signs its refusal with it. */
#define RP_PROBE_NONCE "0000000000000000000000000000000000000000000000000000000000000000"
/* The time limit of a step. It is below the time after which a peer closes an idle connection. */
#define RP_PROBE_TIMEOUT_NS (5 * RP_NS_PER_S)

enum rp_probe_verdict {
    RP_PROBE_NEXT_STEP,
    RP_PROBE_REPLISIM,
    RP_PROBE_FOREIGN, /* Arc, or another program that speaks the peer channel */
    RP_PROBE_UNKNOWN  /* the peer did not answer, so it must not be joined either */
};

/* Appends the request of a step to `frame_out`. Errors: RP_ERR_TOO_LARGE, RP_ERR_NOMEM. */
RP_MUST_USE int rp_probe_encode(unsigned step, int64_t now_unix_s, struct rp_buffer *frame_out);
/* `answer` is NULL if no message came. `is_closed`: the peer closed the connection instead. */
enum rp_probe_verdict rp_probe_judge(unsigned step, const struct rp_message *answer,
                                     bool is_closed);
bool rp_probe_is_request(const struct rp_join_request *request);

#endif
