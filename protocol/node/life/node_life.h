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

/* ---- The wait for copies of the last files (node_last_copy.c) ---------------------------------- */

/* Returns NULL if memory is short. The other functions accept that, and the wait is then over. */
struct node_last_copy *node_last_copy_begin(struct rp_node *node);
bool node_last_copy_is_over(const struct node_last_copy *wait);
void node_last_copy_end(struct node_last_copy *wait);
void node_last_copy_free(struct node_last_copy *wait);

#endif
