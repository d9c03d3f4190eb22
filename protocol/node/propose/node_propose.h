/* Proposals: commands for the replicated log, of this node and of those that forward theirs to it as the
 * leader. rp_node_propose (node.h) begins one. */
#ifndef REPLISIM_PROTOCOL_NODE_PROPOSE_NODE_PROPOSE_H
#define REPLISIM_PROTOCOL_NODE_PROPOSE_NODE_PROPOSE_H

#include "protocol/node/node_inbound.h"

extern const struct node_part NODE_PROPOSE_PART;
/* Updates where commands are forwarded to, since the leader or its address may have changed. This is cheap. */
void node_propose_leader_changed(struct rp_node *node);
void node_propose_rename(struct rp_node *node); /* the node's name has changed */
void node_propose_stop(struct rp_node *node);
bool node_propose_is_idle(const struct rp_node *node);

/* Reads the log as soon as this node leads, so that no proposal has to wait for that. */
void node_commits_leader_changed(struct rp_node *node);

/* Marks connections of earlier leaderships as overtaken (forward_server.h). May be called from within events. */
void node_forwarded_leader_changed(struct rp_node *node);
/* A session takes over the connection, and ends it. `rest` holds the bytes after the first frame. */
void node_forwarded_begin(struct node_inbound *inbound, struct rp_view payload,
                          struct rp_view rest);

#endif
