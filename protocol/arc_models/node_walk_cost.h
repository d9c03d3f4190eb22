/* Makes a walk or a rescan spend the time that the world charges for it (struct rp_walk_cost_port).
 *
 * The pass waits before its first page. The files that a running node misses are mostly the newest, whose paths come
 * last, so they would wait for the whole pass too. */
#ifndef REPLISIM_PROTOCOL_ARC_MODELS_NODE_WALK_COST_H
#define REPLISIM_PROTOCOL_ARC_MODELS_NODE_WALK_COST_H

#include "protocol/node/node.h"

/* Returns true after arming the timer, if the pass that began at `*began_ns` must wait longer. Otherwise sets that
 * time to RP_TIME_NEVER, with which further calls return false. */
bool node_walk_cost_waits(struct rp_node *node, rp_time_ns *began_ns, size_t high_water,
                          struct rp_timer *timer);

#endif
