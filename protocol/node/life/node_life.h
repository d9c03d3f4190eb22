/* What only the files of the node's life call. */
#ifndef REPLISIM_PROTOCOL_NODE_LIFE_NODE_LIFE_H
#define REPLISIM_PROTOCOL_NODE_LIFE_NODE_LIFE_H

#include "protocol/base/types.h"

struct rp_node;

/* node_apply.c: what the replicated log says, and what follows from it. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int node_apply_init(struct rp_node *node);
void node_apply_clear(struct rp_node *node);

/* node_stop.c: the ordered stop, which rp_node_stop (node.h) begins. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int node_stop_init(struct rp_node *node);
void node_stop_clear(struct rp_node *node);
/* A deletion was applied. In `arc` one during a stop keeps the stop from ever ending. */
void node_stop_deleted(struct rp_node *node);

#endif
