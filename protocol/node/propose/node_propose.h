/* Proposes commands for the replicated log: this node's own and, on the leader, those that other nodes forward to it.
 * rp_node_propose (node.h) begins a proposal. */
#ifndef REPLISIM_PROTOCOL_NODE_PROPOSE_NODE_PROPOSE_H
#define REPLISIM_PROTOCOL_NODE_PROPOSE_NODE_PROPOSE_H

#include "protocol/node/node_inbound.h"

extern const struct node_part NODE_PROPOSE_PART;
/* Updates where commands are forwarded to, since the leader or its address may have changed. This is cheap. */
void node_propose_leader_changed(struct rp_node *node);
void node_propose_rename(struct rp_node *node); /* the node's name has changed */
void node_propose_stop(struct rp_node *node);
bool node_propose_is_idle(const struct rp_node *node);

/* Starts to apply the whole log as soon as this node leads, so that no proposal has to wait for that. */
void node_commits_leader_changed(struct rp_node *node);

/* Marks forwarding connections from earlier leader terms as outdated (forward_server.h). Safe inside event handlers. */
void node_forwarded_leader_changed(struct rp_node *node);
/* Returns the number of commands that this node is committing for other nodes. */
size_t node_forwarded_count(const struct rp_node *node);
/* Serves a connection that forwards commands, and closes it when done. `rest` holds the bytes after the first frame. */
void node_forwarded_begin(struct node_inbound *inbound, struct rp_view payload,
                          struct rp_view rest);

#endif
