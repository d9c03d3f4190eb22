#include "protocol/base/error.h"
#include "protocol/raft/bridge_internal.h"

static void on_applied(struct raft_apply *apply, int status, void *result)
{
    struct proposal *proposal = apply->data;
    struct rp_bridge *bridge = proposal->bridge;
    if (!bridge->is_abandoned) {
        proposal->request->index = apply->index;
        proposal->request->apply_error = status == 0 ? (int)(intptr_t)result : 0;
        rp_bridge_finish(bridge, proposal->request, rp_bridge_error_of(bridge, status));
    }
    rp_release(bridge->alloc, proposal);
}

static void submit(struct rp_bridge *bridge, struct proposal *proposal)
{
    int status = RAFT_NOTLEADER;
    if (rp_bridge_is_leader(bridge) && !bridge->is_stopping) {
        const struct rp_bridge_world *world = &bridge->params.world;
        if (world->shorten != NULL) {
            world->shorten(world->context, raft_last_index(&bridge->raft) + 1, &proposal->buffer);
        }
        status = raft_apply(&bridge->raft, &proposal->apply, &proposal->buffer, 1, on_applied);
    }
    if (status != 0) {
        rp_bridge_finish(bridge, proposal->request, rp_bridge_error_of(bridge, status));
        raft_free(proposal->buffer.base);
        rp_release(bridge->alloc, proposal);
    }
}

static struct proposal *proposal_new(struct rp_bridge *bridge, struct rp_view command)
{
    struct proposal *proposal = rp_allocate_zeroed(bridge->alloc, sizeof *proposal);
    void *bytes = raft_malloc(command.length_bytes == 0 ? 1 : command.length_bytes);
    if (proposal == NULL || bytes == NULL) {
        rp_release(bridge->alloc, proposal);
        raft_free(bytes);
        return NULL;
    }
    rp_view_copy(bytes, command);
    proposal->buffer = (struct raft_buffer){bytes, command.length_bytes};
    proposal->bridge = bridge;
    proposal->apply.data = proposal;
    return proposal;
}

void rp_bridge_propose(void *state, struct rp_consensus_request *request, struct rp_view command)
{
    struct rp_bridge *bridge = state;
    if (!rp_bridge_begin(bridge, request)) {
        return;
    }
    struct proposal *proposal = proposal_new(bridge, command);
    if (proposal == NULL) {
        rp_bridge_finish(bridge, request, RP_ERR_NOMEM);
        return;
    }
    proposal->request = request;
    if (!bridge->is_in_event && bridge->deferred_first == NULL) {
        submit(bridge, proposal);
        return;
    }
    if (bridge->deferred_last == NULL) {
        bridge->deferred_first = proposal;
    } else {
        bridge->deferred_last->next = proposal;
    }
    bridge->deferred_last = proposal;
    rp_bridge_drain_soon(bridge);
}

void rp_bridge_submit_deferred(struct rp_bridge *bridge)
{
    while (bridge->deferred_first != NULL) {
        struct proposal *proposal = bridge->deferred_first;
        bridge->deferred_first = proposal->next;
        if (proposal->next == NULL) {
            bridge->deferred_last = NULL;
        }
        submit(bridge, proposal);
    }
}
