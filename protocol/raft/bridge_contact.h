/* Reports a member's contact with the leader, for the model of Arc's ingest fence (sim/workload/fence.h). */
#ifndef REPLISIM_PROTOCOL_RAFT_BRIDGE_CONTACT_H
#define REPLISIM_PROTOCOL_RAFT_BRIDGE_CONTACT_H

#include "protocol/raft/bridge.h"

struct rp_bridge_contact {
    rp_time_ns silence_ns; /* since the last message of a leader; RP_TIME_NEVER if there was none */
    size_t voter_count;    /* in the member's latest configuration */
};

struct rp_bridge_contact rp_bridge_contact(struct rp_bridge *bridge);

#endif
