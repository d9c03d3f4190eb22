/* Calls of a node to its store and consensus ports: each is counted and listed while in flight, so
 * that a stop can cancel them all and know when the last one came back. */
#ifndef REPLISIM_PROTOCOL_NODE_NODE_CALL_H
#define REPLISIM_PROTOCOL_NODE_NODE_CALL_H

#include "protocol/ports.h"

struct rp_node;

/* Receives the result of an asynchronous operation. */
typedef void node_done_fn(void *owner, int error);

/* Embedded in its owner; one call at a time. */
struct node_call {
    struct rp_store_request request; /* results are read from here in `done` */
    struct rp_node *node;
    node_done_fn *done;
    void *owner;
    bool is_in_flight;
    struct node_call *previous, *next;
};

void node_call_init(struct node_call *call, struct rp_node *node, void *owner);
/* Marks it in flight with `done` as the completion and gives the request for the port's call. */
struct rp_store_request *node_call_begin(struct node_call *call, node_done_fn *done);
/* Like node_call_begin, for a call whose bytes will be the next update of `hash` (ports.h). */
static inline struct rp_store_request *
node_call_begin_hashed(struct node_call *call, node_done_fn *done, struct rp_hash *hash)
{
    struct rp_store_request *request = node_call_begin(call, done);
    request->hash = hash;
    return request;
}
void node_call_cancel(struct node_call *call); /* not in flight: nothing */
/* Reads the next piece of the `left_bytes` that the caller is going to read in order. The store chooses its size. */
void node_read_next(struct rp_node *node, struct rp_store_request *request, rp_store_handle reader,
                    uint64_t offset_bytes, uint64_t left_bytes);

/* Begins an `operation` of the store port. The last arguments are those that follow its request in ports.h. */
#define NODE_STORE(operation, call, done, ...)                                                     \
    (call)->node->ports.store.operation((call)->node->ports.store.state,                           \
                                        node_call_begin(call, done), __VA_ARGS__)
#define NODE_STORE_HASHED(operation, call, done, hash, ...)                                        \
    (call)->node->ports.store.operation((call)->node->ports.store.state,                           \
                                        node_call_begin_hashed(call, done, hash), __VA_ARGS__)

struct node_consensus_call {
    struct rp_consensus_request request;
    struct rp_node *node;
    node_done_fn *done;
    void *owner;
    bool is_in_flight;
    struct node_consensus_call *previous, *next;
};
void node_consensus_call_init(struct node_consensus_call *call, struct rp_node *node,
                              node_done_fn *done, void *owner);
struct rp_consensus_request *node_consensus_call_begin(struct node_consensus_call *call);

/* Begins an `operation` of the consensus port, like NODE_STORE. */
#define NODE_CONSENSUS(operation, call, ...)                                                       \
    (call)->node->ports.consensus.operation((call)->node->ports.consensus.state,                   \
                                            node_consensus_call_begin(call), __VA_ARGS__)

/* Not in flight any more, as cancelled: for the end of a life without a stop. */
void node_call_abort_all(struct rp_node *node);

#endif
