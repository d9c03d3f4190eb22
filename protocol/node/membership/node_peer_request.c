/* Sends heartbeats and leave notices to a peer's process, and refuses requests for another process (wire.md 8.13). */
#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/wire/nonce.h"

bool node_peer_request_begin(struct rp_node *node, const struct rp_peer *peer,
                             struct node_exchange_spec spec, bool is_repeat)
{
    void *owner;
    spec.address = peer->address;
    spec.owner_bytes = offsetof(struct node_peer_request, bytes) + peer->id.length_bytes +
                       peer->address.length_bytes;
    spec.owner_out = &owner;
    if (node_exchange_begin(node, &spec) != 0) {
        return false;
    }
    struct node_peer_request *request = owner;
    uint8_t *at = request->bytes;
    request->node = node;
    request->id = rp_view_place(&at, peer->id);
    request->address = rp_view_place(&at, peer->address);
    request->is_repeat = is_repeat;
    return true;
}

bool node_wrong_process_read(struct rp_node *node, const struct rp_frame *reply,
                             struct rp_wrong_process *refusal_out)
{
    struct rp_message message;
    if (node->process == 0 || reply == NULL || reply->type != RP_MSG_WRONG_PROCESS ||
        node_decode(node, reply, &message) != 0) {
        return false;
    }
    *refusal_out = message.as.wrong_process;
    return rp_process_is_valid(refusal_out->process);
}

const struct rp_peer *node_peer_request_readdress(const struct node_peer_request *request,
                                                  const struct rp_frame *reply)
{
    struct rp_node *node = request->node;
    struct rp_wrong_process refusal;
    if (!node_wrong_process_read(node, reply, &refusal)) {
        return NULL;
    }
    rp_peers_set_process(node->peers, request->id, refusal.process);
    return request->is_repeat ? NULL : rp_peers_get(node->peers, request->id);
}

void node_wrong_process_answer(struct node_inbound *inbound)
{
    struct rp_node *node = inbound->node;
    RP_ASSERT(rp_process_is_valid(node->process));
    struct rp_message message = {.type = RP_MSG_WRONG_PROCESS};
    message.as.wrong_process = (struct rp_wrong_process){
        .process = node->process,
        .coord_addr = rp_view_text(node->config.advertise_addr),
        .zone = node->zone,
        .is_formed = node->is_joined || !node_consensus_status(node).began_without_log,
    };
    node_inbound_answer(inbound, &message);
}
