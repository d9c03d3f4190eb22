#include "protocol/arc_models/node_walk_cost.h"

#include "protocol/node/node_context.h"
#include "protocol/node/transfer/node_pull.h"

/* The cost ends with the load, so the node asks again this often. */
#define STEP_NS RP_NS_PER_S

bool node_walk_cost_waits(struct rp_node *node, rp_time_ns *began_ns, size_t high_water,
                          struct rp_timer *timer)
{
    const struct rp_walk_cost_port *port = &node->ports.walk_cost;
    if (port->find == NULL || *began_ns == RP_TIME_NEVER) {
        return false;
    }
    const struct rp_walk_cost cost = port->find(port->state, high_water);
    const rp_time_ns now_ns = node_now(node), end_ns = *began_ns + cost.duration_ns;
    if (now_ns >= end_ns) {
        *began_ns = RP_TIME_NEVER;
        return false;
    }
    const rp_time_ns next_ns = end_ns - now_ns < STEP_NS ? end_ns : now_ns + STEP_NS;
    rp_puller_pass_over(
        node_puller(node), 0,
        &(struct rp_pull_backlog){.wait_ns = cost.wait_ns, .end_ns = next_ns + cost.wait_ns});
    node_arm_at(node, timer, next_ns);
    return true;
}
