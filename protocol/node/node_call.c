#include "protocol/node/node_call.h"

#include "protocol/base/list.h"
#include "protocol/base/panic.h"
#include "protocol/node/node_context.h"

static void on_done(struct rp_store_request *request, int error)
{
    struct node_call *call = request->context;
    struct rp_node *node = call->node;
    RP_ASSERT(call->is_in_flight && node->call_count > 0);
    RP_LIST_REMOVE(node->calls, call);
    call->is_in_flight = false;
    node->call_count -= 1;
    node->is_store_silent = false;
    if (error == RP_ERR_IO || error == RP_ERR_NO_SPACE) {
        node->has_store_error = true;
        NODE_SEE(node, .kind = RP_SEE_STORE_FAILED, .error = error);
    }
    call->done(call->owner, error);
    node_stop_advance(node);
}

void node_call_init(struct node_call *call, struct rp_node *node, void *owner)
{
    *call = (struct node_call){.node = node, .owner = owner};
}

struct rp_store_request *node_call_begin(struct node_call *call, node_done_fn *done)
{
    struct rp_node *node = call->node;
    RP_ASSERT(!call->is_in_flight);
    call->request = (struct rp_store_request){.done = on_done, .context = call};
    call->done = done;
    call->is_in_flight = true;
    RP_LIST_ADD(node->calls, call);
    node->call_count += 1;
    return &call->request;
}

void node_read_next(struct rp_node *node, struct rp_store_request *request, rp_store_handle reader,
                    uint64_t offset_bytes, uint64_t left_bytes)
{
    request->sequence_bytes = left_bytes;
    node->ports.store.read(node->ports.store.state, request, reader, offset_bytes,
                           left_bytes < RP_BODY_CHUNK_BYTES ? (size_t)left_bytes
                                                            : RP_BODY_CHUNK_BYTES);
}

void node_call_cancel(struct node_call *call)
{
    if (call->is_in_flight && !call->node->is_dead) {
        call->node->ports.store.cancel(call->node->ports.store.state, &call->request);
    }
}

static void on_consensus_done(struct rp_consensus_request *request, int error)
{
    struct node_consensus_call *call = request->context;
    struct rp_node *node = call->node;
    RP_ASSERT(call->is_in_flight && node->call_count > 0);
    RP_LIST_REMOVE(node->consensus_calls, call);
    call->is_in_flight = false;
    node->call_count -= 1;
    call->done(call->owner, error);
    node_stop_advance(node);
}

void node_consensus_call_init(struct node_consensus_call *call, struct rp_node *node,
                              node_done_fn *done, void *owner)
{
    *call = (struct node_consensus_call){.node = node, .done = done, .owner = owner};
}

struct rp_consensus_request *node_consensus_call_begin(struct node_consensus_call *call)
{
    RP_ASSERT(!call->is_in_flight);
    call->request = (struct rp_consensus_request){.done = on_consensus_done, .context = call};
    call->is_in_flight = true;
    call->node->call_count += 1;
    RP_LIST_ADD(call->node->consensus_calls, call);
    return &call->request;
}

/* Each owner gets an ordinary completion and frees what it holds. A node that is being freed begins no new
 * calls. */
void node_call_abort_all(struct rp_node *node)
{
    RP_ASSERT(node->is_dead);
    while (node->calls != NULL) {
        on_done(&node->calls->request, RP_ERR_STOPPED);
    }
    while (node->consensus_calls != NULL) {
        on_consensus_done(&node->consensus_calls->request, RP_ERR_STOPPED);
    }
}
