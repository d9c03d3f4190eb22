/* Serving: the fetch requests of others, and the files that they get (behaviour.md 5). */
#ifndef REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_SERVE_H
#define REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_SERVE_H

#include "protocol/node/node_inbound.h"

RP_MUST_USE int node_serve_init(struct rp_node *node);
void node_serve_clear(struct rp_node *node); /* after all sessions have ended */
size_t node_serve_count(const struct rp_node *node);
/* A fetch session takes over the inbound connection's events, and ends it. */
void node_serve_begin(struct node_inbound *inbound, const struct rp_fetch_file *request);
/* The manifest may have what requests are waiting for. */
void node_serve_registered(struct rp_node *node);
/* The node may have its place in the cluster now: then its WAL stream begins. */
void node_serve_check_stream(struct rp_node *node);

#endif
