/* `replisim node --faults FILE.lua` applies the steps of a drill to a real node (docs/reference/node.md, "Run a drill").
 *
 * The decorators of fault/ sit between the node and the ports of its process, and a timer reconfigures them. They
 * affect the node's files and its peer channel. Consensus and the control address have their own ports, without
 * faults. */
#ifndef REPLISIM_SIM_NODE_NODE_DRILL_H
#define REPLISIM_SIM_NODE_NODE_DRILL_H

#include "sim/tools/node/node.h"
#include "sim/tools/node/node_trace.h"

struct node_drill;

/* Wraps the store, network and clock in `ports` with fault injectors, and starts the fault script's timeline. The
 * other arguments are borrowed, and `trace` may be NULL. */
struct node_drill *node_drill_begin(const struct live_node_spec *spec,
                                    const struct rp_config *config, struct node_trace *trace,
                                    struct rp_ports *ports);
/* Returns the callbacks to register with the network in place of the node's own, so that faults can be injected. */
const struct rp_net_events *node_drill_net_events(struct node_drill *drill,
                                                  const struct rp_net_events *node_events);
/* Call this after the node is freed. Accepts NULL. */
void node_drill_end(struct node_drill *drill);

#endif
