/* Declarations shared by the files that start and stop a node. */
#ifndef REPLISIM_PROTOCOL_NODE_LIFE_NODE_LIFE_H
#define REPLISIM_PROTOCOL_NODE_LIFE_NODE_LIFE_H

struct rp_node;

/* node_apply.c applies the replicated log and reacts to its changes. */
extern const struct node_part NODE_APPLY_PART;

/* node_stop.c carries out the graceful stop that rp_node_stop (node.h) begins. */
extern const struct node_part NODE_STOP_PART;
/* Tells the shutdown code that a deletion was applied. In the release `arc`, this makes a running shutdown hang. */
void node_stop_deleted(struct rp_node *node);

#endif
