/* The barrier of Arc's background tasks. It proposes a command that changes nothing, and waits until this node has
 * applied it. The node's manifest then has everything that was committed before the barrier began. */
#ifndef REPLISIM_PROTOCOL_ARC_MODELS_NODE_BARRIER_H
#define REPLISIM_PROTOCOL_ARC_MODELS_NODE_BARRIER_H

#include "protocol/node/node_context.h"

/* The owner embeds this in the state of a part that precedes NODE_PROPOSE_PART. */
struct node_barrier {
    struct rp_node *node;
    node_done_fn *done;
    void *owner;
    struct rp_node_proposal proposal;
    struct rp_timer end_timer, send_timer;
    struct rp_buffer command; /* empty unless the barrier waits for its command */
    int error;                /* the result when `end_timer` fires */
    bool is_proposing, is_sent;
    struct node_barrier *next;
};

void node_barrier_init(struct node_barrier *barrier, struct rp_node *node, node_done_fn *done,
                       void *owner);
void node_barrier_clear(struct node_barrier *barrier);
/* Begins a barrier in place of any earlier one. `done` is called from an event, with 0, RP_ERR_TIMEOUT, RP_ERR_NOMEM or
 * the leader's refusal. Leaders before Arc 26.09.2 refuse every barrier. No barrier waits longer than
 * replication_catchup_barrier_timeout_ms. */
void node_barrier_begin(struct node_barrier *barrier, rp_time_ns timeout_ns);
/* Ends the barrier, if there is one, without calling `done`. */
void node_barrier_cancel(struct node_barrier *barrier);
/* Reports an applied command to all barriers. Called from within apply. */
void node_barriers_applied(struct rp_node *node, struct rp_view command);

#endif
