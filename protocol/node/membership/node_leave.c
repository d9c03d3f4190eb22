#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/wire/nonce.h"

/* Leave notices: sent by a node that stops, and what the others make of them (wire.md 5.3, behaviour.md
 * 5.3). */

/* ---- Sent ------------------------------------------------------------------------------------- */

enum leave_kind {
    LEAVE_UNAWAITED, /* no answer is read */
    LEAVE_AWAITED,
    LEAVE_REPEAT /* after a WrongProcess */
};

static void send_leave(struct rp_node *node, const struct rp_peer *peer, enum leave_kind kind);

static void on_leave_gone(void *owner)
{
    const struct node_peer_request *request = owner;
    RP_ASSERT(request->node->membership->leave_count > 0);
    request->node->membership->leave_count -= 1;
}

static void on_leave_sent(void *owner, int error, const struct rp_frame *reply)
{
    (void)error; /* a peer that hears nothing finds out by silence */
    const struct node_peer_request *request = owner;
    const struct rp_peer *readdressed = node_peer_request_readdress(request, reply);
    if (readdressed != NULL) {
        send_leave(request->node, readdressed, LEAVE_REPEAT);
    }
    on_leave_gone(owner); /* the exchange itself advances the stop when it ends */
}

/* behaviour.md 16: the name may be another's if the node table says so, or if neither a leader nor the
 * heartbeats of this peer come here any more. */
static bool is_name_in_doubt(const struct rp_node *node, const struct rp_peer *peer)
{
    struct rp_consensus_status status = node_consensus_status(node);
    const struct rp_node_record *record = rp_manifest_node(node->manifest, node_id(node));
    if (record == NULL || !node_had_name(node, node_id(node), status.raft_id)) {
        return false;
    }
    rp_time_ns heard_ns =
        peer->has_heartbeat ? peer->last_heartbeat_ns : node->membership->began_ns;
    bool is_overdue = node_now(node) - heard_ns > node->config.health_check_interval_ns;
    return record->raft_id != status.raft_id || (!status.has_leader && is_overdue);
}

static void send_leave(struct rp_node *node, const struct rp_peer *peer, enum leave_kind kind)
{
    char nonce[RP_NONCE_HEX];
    char mac[RP_SHA256_HEX];
    struct rp_message message = {.type = RP_MSG_LEAVE_NOTIFY};
    struct rp_leave_notify *leave = &message.as.leave_notify;
    leave->node_id = node_id(node);
    leave->reason = rp_view_text("shutdown");
    leave->raft_id = is_name_in_doubt(node, peer) ? node_consensus_status(node).raft_id : 0;
    if (node_sign(node, RP_AUTH_LEAVE, peer->process, &message, nonce, &leave->auth_timestamp,
                  mac) != 0) {
        return;
    }
    leave->auth_nonce = node_mac_view(node, nonce, RP_NONCE_HEX);
    leave->auth_hmac = node_mac_view(node, mac, RP_SHA256_HEX);
    struct node_exchange_spec spec = {
        .dial_timeout_ns = RP_LEAVE_TIMEOUT_NS,
        .is_close_awaited = kind != LEAVE_UNAWAITED,
        .done = on_leave_sent,
        .let_go = on_leave_gone,
    };
    if (node_encode(node, &message, &spec.frame) == 0 &&
        node_peer_request_begin(node, peer, spec, kind == LEAVE_REPEAT)) {
        node->membership->leave_count += 1;
    }
}

/* Those that answer a dial, as far as we know: who said goodbye has gone. */
static bool is_there(const struct rp_peer *peer)
{
    return peer->is_reached && peer->state != RP_PEER_LEAVING;
}

/* To every known peer at once. A pod's address may go with its process, and with it all that is still unsent. So a
 * stop may await that each peer has read the notice and closed; then it leaves out peers that answer no dial. */
void node_leave_broadcast(struct rp_node *node, bool is_awaited)
{
    node->membership->is_leaving = true;
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        if (!peer->is_self && (is_there(peer) || !is_awaited) && peer->address.length_bytes != 0) {
            send_leave(node, peer, is_awaited ? LEAVE_AWAITED : LEAVE_UNAWAITED);
        }
    }
}

bool node_leave_is_sent(const struct rp_node *node)
{
    return node->membership->leave_count == 0;
}

/* ---- Heard: a mark on the peer's health -------------------------------------------------------- */

static bool is_of_namesake(const struct rp_peer *peer, const struct rp_leave_notify *leave)
{
    return peer != NULL && peer->is_bound_fetch && leave->raft_id != 0 &&
           leave->raft_id != peer->raft_id;
}

/* Returns true if the sender has joined again since the notice. The log decides that if the notice names a record. */
static bool is_outdated(const struct rp_peer *peer, const struct rp_leave_notify *leave)
{
    const uint64_t index = rp_nonce_position(leave->auth_nonce);
    return peer != NULL && (index != 0 ? peer->recorded_index > index
                                       : peer->joined_unix_s > leave->auth_timestamp);
}

/* behaviour.md 5.3: a leave notice changes the health of a peer, never the configuration of consensus. */
static void mark(struct rp_node *node, const struct rp_leave_notify *leave)
{
    const struct rp_peer *peer = rp_peers_get(node->peers, leave->node_id);
    if (is_outdated(peer, leave) || is_of_namesake(peer, leave)) {
        return;
    }
    if (peer != NULL && peer->raft_id != 0) {
        node->ports.consensus.departed(node->ports.consensus.state, peer->raft_id);
    }
    (void)rp_peers_heartbeat(node->peers, leave->node_id, rp_view_text("leaving"), node_now(node));
    rp_peers_left(node->peers, leave->node_id, leave->auth_timestamp,
                  rp_nonce_is_marked(leave->auth_nonce));
    node_vouch_peer_left(node);
}

/* ---- Heard: the end of a membership ------------------------------------------------------------ */

/* The leader removes a node from consensus, then from the node table, then from the registry. */
struct removal {
    struct rp_node *node;
    struct node_consensus_call call;
    struct rp_node_proposal proposal;
    struct rp_view id; /* in `bytes` */
    uint8_t bytes[];
};

static void end_removal(struct removal *removal)
{
    struct rp_node *node = removal->node;
    RP_ASSERT(node->membership->removal_count > 0);
    node->membership->removal_count -= 1;
    rp_release(node->ports.alloc, removal);
    node_join_resume_waiting(node);
}

static void on_unrecorded(struct rp_node_proposal *proposal, int error)
{
    (void)error; /* logged in the reference, and no more */
    struct removal *removal = proposal->context;
    struct rp_node *node = removal->node;
    if (!node->is_dead) {
        (void)rp_peers_remove(node->peers, removal->id);
    }
    end_removal(removal);
}

static void on_expelled(void *owner, int error)
{
    (void)error; /* the record goes all the same, and the membership policy follows it */
    struct removal *removal = owner;
    struct rp_node *node = removal->node;
    rp_buffer_reset(&node->command);
    if (node->is_dead || rp_command_encode_remove_node(&node->command, removal->id) != 0) {
        end_removal(removal);
        return;
    }
    removal->proposal.done = on_unrecorded;
    removal->proposal.context = removal;
    rp_node_propose(node, &removal->proposal, rp_buffer_view(&node->command));
}

static void begin_removal(struct rp_node *node, struct rp_view id, uint64_t raft_id)
{
    struct removal *removal =
        rp_allocate_zeroed(node->ports.alloc, sizeof *removal + id.length_bytes);
    if (removal == NULL) {
        return;
    }
    removal->node = node;
    node->membership->removal_count += 1;
    uint8_t *at = removal->bytes;
    removal->id = rp_view_place(&at, id);
    node_consensus_call_init(&removal->call, node, on_expelled, removal);
    NODE_CONSENSUS(expel, &removal->call, raft_id);
}

/* The life that left is not looked at: a replayed notice removes the present one. */
static void remove_peer(struct rp_node *node, const struct rp_leave_notify *leave)
{
    const struct rp_node_record *record = rp_manifest_node(node->manifest, leave->node_id);
    bool is_leader = node_consensus_status(node).is_leader;
    if (is_leader && record != NULL && record->raft_id != 0) {
        begin_removal(node, leave->node_id, record->raft_id);
    } else {
        (void)rp_peers_remove(node->peers, leave->node_id);
    }
}

/* ---- The choice -------------------------------------------------------------------------------- */

static enum node_request_verdict authenticate(struct rp_node *node,
                                              const struct rp_message *message)
{
    const struct rp_leave_notify *leave = &message->as.leave_notify;
    struct rp_auth_tuple tuple = {
        .kind = RP_AUTH_LEAVE,
        .nonce = leave->auth_nonce,
        .node_id = leave->node_id,
        .cluster = node->cluster,
        .timestamp = leave->auth_timestamp,
        .message = message,
    };
    return node_authenticate(node, &tuple, leave->auth_hmac, true);
}

void node_leave_received(struct node_inbound *inbound, const struct rp_message *message)
{
    struct rp_node *node = inbound->node;
    const struct rp_leave_notify *leave = &message->as.leave_notify;
    switch (authenticate(node, message)) {
    case NODE_REQUEST_WRONG_PROCESS: node_wrong_process_answer(inbound); return;
    case NODE_REQUEST_REFUSED:
    case NODE_REQUEST_OVERTAKEN: return;
    case NODE_REQUEST_ACCEPTED: break;
    }
    if (node->traits->leave_rule == RP_LEAVE_REMOVES) {
        remove_peer(node, leave);
    } else {
        mark(node, leave);
    }
}
