/* `replisim node --faults FILE.lua`: the steps of a drill, done to a real node (docs/node.md, Drills).
 *
 * The decorators of fault/ stand between the node and the ports of its process, and a timer changes them. They act on the
 * node's files and its peer channel. Consensus and the control address have ports of their own, which stay sound. */
#ifndef REPLISIM_SIM_LIVE_NODE_NODE_DRILL_H
#define REPLISIM_SIM_LIVE_NODE_NODE_DRILL_H

#include "protocol/config.h"
#include "protocol/ports.h"
#include "protocol/release.h"
#include "sim/live/node/node_trace.h"
#include "sim/script/script_drill.h"

struct node_drill;

struct node_drill_spec {
    const struct script_drill *drill; /* borrowed */
    uint64_t seed;                    /* of what happens by chance */
    const struct rp_config *config;   /* borrowed; of the node */
    enum rp_release release;
    struct node_trace *trace; /* borrowed; NULL: none */
};

/* Puts the decorators into `ports`; time counts from here. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int node_drill_begin(const struct node_drill_spec *spec, struct rp_ports *ports,
                                 struct node_drill **drill_out);
/* What the network is to tell, in place of the node's events. */
const struct rp_net_events *node_drill_net_events(struct node_drill *drill,
                                                  const struct rp_net_events *node_events);
/* After the node is freed. NULL is fine. */
void node_drill_end(struct node_drill *drill);

#endif
