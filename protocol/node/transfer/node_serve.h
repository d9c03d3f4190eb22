/* Serves the fetch requests of other nodes (behaviour.md 5). */
#ifndef REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_SERVE_H
#define REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_SERVE_H

#include "protocol/node/node_inbound.h"

struct node_copy_state {
    rp_time_ns copied_until_ns; /* a peer is taken to have the file until then; 0 if none had it */
    uint64_t delegate;          /* hash of another stopping node that sends the file first, or 0 */
    bool was_sent;              /* Some of it was sent since the handover last cleared this. */
};

extern const struct node_part NODE_SERVE_PART;
size_t node_serve_count(const struct rp_node *node);
/* A fetch session takes over the inbound connection's events, and ends it. */
void node_serve_begin(struct node_inbound *inbound, const struct rp_fetch_file *request);
/* Wakes requests that wait for a file to appear in the manifest. */
void node_serve_registered(struct rp_node *node);
/* Gives first copies priority, for a handover that may last `timeout_ns`. 0 ends that. */
void node_serve_hand_over(struct rp_node *node, rp_time_ns timeout_ns);
/* Starts the node's WAL stream once the node is a member of the cluster. */
void node_serve_check_stream(struct rp_node *node);

#endif
