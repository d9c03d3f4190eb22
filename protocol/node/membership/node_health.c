#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/node/transfer/node_catchup.h"
#include "protocol/node/transfer/node_pull.h"

/* Heartbeats to every peer, and health checks (behaviour.md 9.3 to 9.6). */

#define PROBE_NAME "probe:write"
/* Failed probes, or checks without progress of the log or the store, after which a node counts as unable to write. */
#define UNWRITABLE_CHECKS 2u

static bool is_unwritable(const struct rp_node *node)
{
    return node->membership->failed_probe_count >= UNWRITABLE_CHECKS ||
           node->membership->stalled_check_count >= UNWRITABLE_CHECKS;
}

enum heartbeat_kind {
    HEARTBEAT_PERIODIC,
    HEARTBEAT_GREETING, /* pulls wait for its first answer */
    HEARTBEAT_REPEAT    /* after a WrongProcess */
};

static void send_heartbeat(struct rp_node *node, const struct rp_peer *peer,
                           enum heartbeat_kind kind);

/* No MAC covers the answer. A false zone changes the order in which peers are asked for files, and no
 * more. */
static bool is_of_own_zone(struct rp_node *node, const struct rp_frame *reply)
{
    struct rp_message message;
    if (node->zone.length_bytes == 0 || node_decode(node, reply, &message) != 0) {
        return false;
    }
    switch (message.type) {
    case RP_MSG_HEARTBEAT_ACK: return rp_view_equal(message.as.heartbeat_ack.zone, node->zone);
    case RP_MSG_WRONG_PROCESS: return rp_view_equal(message.as.wrong_process.zone, node->zone);
    default: return false;
    }
}

/* wire.md 5.2: any frame shows that the peer can be reached. */
static void on_heartbeat_done(void *owner, int error, const struct rp_frame *reply)
{
    const struct node_peer_request *target = owner;
    struct rp_node *node = target->node;
    struct rp_view id = target->id;
    const struct rp_peer *readdressed = node_peer_request_readdress(target, reply);
    if (readdressed != NULL) {
        send_heartbeat(node, readdressed, HEARTBEAT_REPEAT);
    }
    node->membership->is_dial_answered = node->membership->is_dial_answered || error == 0;
    /* wire.md 5.2: a peer that refuses a heartbeat closes without an answer. */
    rp_peers_set_refusing(node->peers, id, error == RP_ERR_CLOSED);
    struct rp_view address = target->address;
    rp_peers_reached(node->peers, id, address, error == 0);
    if (error == 0) {
        rp_peers_located(node->peers, id, address, is_of_own_zone(node, reply));
    }
    NODE_SEE(node, .kind = RP_SEE_HEARTBEAT, .error = error, .peer_id = id,
             .peer_address = address);
}

static void on_greeting_done(void *owner, int error, const struct rp_frame *reply)
{
    const struct node_peer_request *target = owner;
    on_heartbeat_done(owner, error, reply);
    node_greeting_answered(target->node);
}

int node_heartbeat_encode(struct rp_node *node, const struct rp_heartbeat *question,
                          uint64_t process, struct rp_view *frame_out)
{
    char nonce[RP_NONCE_HEX];
    char mac[RP_SHA256_HEX];
    struct rp_consensus_status status = node_consensus_status(node);
    struct rp_message message = {.type = RP_MSG_HEARTBEAT, .as.heartbeat = *question};
    message.as.heartbeat.node_id = node_id(node);
    message.as.heartbeat.state = rp_view_text("healthy");
    message.as.heartbeat.is_leader = status.is_leader;
    message.as.heartbeat.is_unwritable = is_unwritable(node);
    message.as.heartbeat.unfitness = node->membership->unfitness;
    message.as.heartbeat.timestamp = node_wall_time(node);
    if (node->traits->heartbeat_auth == RP_HEARTBEAT_SIGNED) {
        int error = node_sign(node, RP_AUTH_HEARTBEAT, process, &message, nonce,
                              &message.as.heartbeat.auth_timestamp, mac);
        if (error != 0) {
            return error;
        }
        message.as.heartbeat.auth_nonce = node_mac_view(node, nonce, RP_NONCE_HEX);
        message.as.heartbeat.auth_hmac = node_mac_view(node, mac, RP_SHA256_HEX);
    }
    return node_encode(node, &message, frame_out);
}

static void send_heartbeat(struct rp_node *node, const struct rp_peer *peer,
                           enum heartbeat_kind kind)
{
    struct node_exchange_spec spec = {
        .dial_timeout_ns = RP_HEARTBEAT_TIMEOUT_NS,
        .reply_timeout_ns = RP_HEARTBEAT_TIMEOUT_NS,
        .done = kind == HEARTBEAT_GREETING ? on_greeting_done : on_heartbeat_done,
    };
    if (node_heartbeat_encode(node, &(struct rp_heartbeat){0}, peer->process, &spec.frame) == 0 &&
        node_peer_request_begin(node, peer, spec, kind == HEARTBEAT_REPEAT) &&
        kind == HEARTBEAT_GREETING) {
        node_greeting_sent(node);
    }
}

static bool is_known_as_healthy(const struct rp_peer *peer)
{
    return peer != NULL && peer->state == RP_PEER_HEALTHY && peer->has_heartbeat &&
           peer->is_reached && !peer->is_refusing && peer->unfitness == RP_FIT;
}

/* A heartbeat between two nodes that know each other as healthy changes only the time of the last one. Where the network
 * foresees that it succeeds (struct rp_neighbour_port), this has the effect of the heartbeat and its answer on both
 * nodes. Returns false if the heartbeat must be sent. */
static bool repeat_heartbeat(struct rp_node *node, const struct rp_peer *peer)
{
    const struct rp_neighbour_port *port = &node->ports.neighbour;
    if (port->find == NULL || !is_known_as_healthy(peer) || is_unwritable(node) ||
        node->membership->unfitness != RP_FIT) {
        return false;
    }
    struct rp_node *other = port->find(port->state, peer->address);
    if (other == NULL || other->peers == NULL || !rp_view_equal(node_id(other), peer->id) ||
        (node->process != 0 && peer->process != other->process) ||
        !is_known_as_healthy(rp_peers_get(other->peers, node_id(node))) ||
        peer->is_near != (node->zone.length_bytes != 0 && rp_view_equal(node->zone, other->zone))) {
        return false;
    }
    struct rp_request_number *highest =
        &rp_peers_order(other->peers, node_id(node))->highest[RP_SERIES_HEALTH];
    highest->count = ++node->request_counts[RP_SERIES_HEALTH];
    other->membership->is_dialled = true;
    (void)rp_peers_heartbeat(other->peers, node_id(node), rp_view_text("healthy"), node_now(other));
    NODE_SEE(other, .kind = RP_SEE_HEARTBEAT_REPEATED, .peer_id = node_id(node));
    node->membership->is_dial_answered = true;
    NODE_SEE(node, .kind = RP_SEE_HEARTBEAT, .peer_id = peer->id, .peer_address = peer->address);
    return true;
}

static void send_heartbeats(struct rp_node *node)
{
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        if (!peer->is_self && peer->address.length_bytes != 0 && !repeat_heartbeat(node, peer)) {
            send_heartbeat(node, peer, HEARTBEAT_PERIODIC);
        }
    }
}

/* Peers that were just learned of get a heartbeat at once: the answers show who can be asked for files.
 * Pulls wait for them, but not for long (node_pull.c). Peers that do not answer are left to the health
 * checks: after years of rotations there may be many. */
void node_health_greet(struct rp_node *node)
{
    const struct rp_peer *strangers[RP_PEER_COUNT_MAX];
    node_greetings_begin(node);
    size_t count = rp_peers_strangers(node->peers, strangers);
    for (size_t index = 0; index < count; index += 1) {
        rp_peers_greeted(node->peers, strangers[index]->id);
        send_heartbeat(node, strangers[index], HEARTBEAT_GREETING);
    }
}

/* ---- Fitness for a role ------------------------------------------------------------------------- */

/* behaviour.md 4: only the node itself can know that no peer reaches it. Readers hold no role, and report nothing. */
static enum rp_unfitness own_unfitness(struct rp_node *node)
{
    if (node->traits->role_holder != RP_ROLE_HOLDER_FITTEST || node_is_reader(node)) {
        return RP_FIT;
    }
    if (!node->is_flush_open || node_folder_is_in_doubt(node)) {
        return RP_UNFIT_REFUSING;
    }
    if (node->membership->undialled_count >= RP_HEARTBEAT_INTERVALS ||
        node->membership->unread_probe_count >= UNWRITABLE_CHECKS) {
        return RP_UNFIT_UNREACHABLE;
    }
    return rp_node_is_ready(node) ? RP_FIT : RP_UNFIT_UNREADY;
}

static void update_fitness(struct rp_node *node)
{
    node->membership->unfitness = own_unfitness(node);
    rp_peers_set_fitness(node->peers, node_id(node), is_unwritable(node),
                         node->membership->unfitness, UINT64_MAX);
}

void node_fitness_check(struct rp_node *node)
{
    const enum rp_unfitness former = node->membership->unfitness;
    update_fitness(node);
    if (former != RP_FIT && node->membership->unfitness == RP_FIT) {
        const struct rp_peer *leader =
            rp_peers_get_by_raft_id(node->peers, node_consensus_status(node).leader_raft_id);
        if (leader != NULL && !leader->is_self) {
            send_heartbeat(node, leader, HEARTBEAT_PERIODIC);
        }
    }
}

/* ---- A failing volume --------------------------------------------------------------------------- */

static void end_probe(void *owner, int error)
{
    struct rp_node *node = owner;
    node->has_store_error = error != 0 || node->membership->unread_probe_count != 0;
    node->membership->failed_probe_count =
        error != 0 ? node->membership->failed_probe_count + 1 : 0;
    node->refused_bytes = error != 0 ? node->refused_bytes : 0;
}

static void on_probe_read(void *owner, int error)
{
    struct rp_node *node = owner;
    node->membership->unread_probe_count =
        error == RP_ERR_IO ? node->membership->unread_probe_count + 1 : 0;
    if (!node_is_ended(node)) {
        NODE_STORE(remove, &node->membership->probe_call, end_probe, rp_view_text(PROBE_NAME));
    }
}

/* The probe makes the calls that serving a file needs. */
static void on_probe_found(void *owner, int error)
{
    struct rp_node *node = owner;
    if (error != 0 || node_is_ended(node)) {
        on_probe_read(node, error);
        return;
    }
    node_note_read(&node->membership->probe, rp_view_text(PROBE_NAME), on_probe_read);
}

static void on_probe_written(void *owner, int error)
{
    struct rp_node *node = owner;
    if (error != 0 || node_is_ended(node)) {
        end_probe(node, error);
        return;
    }
    NODE_STORE(stat, &node->membership->probe_call, on_probe_found, rp_view_text(PROBE_NAME));
}

static void on_space(void *owner, int error)
{
    struct rp_node *node = owner;
    struct node_note *probe = &node->membership->probe;
    if (error == 0 && node->membership->probe_call.request.free_bytes < node->refused_bytes) {
        error = RP_ERR_NO_SPACE;
    }
    if (error != 0 || node_is_ended(node) ||
        node_note_write(probe, rp_view_text(PROBE_NAME), rp_view_text("probe\n"),
                        on_probe_written) != 0) {
        end_probe(node, error);
    }
}

/* behaviour.md 9.6: one failed call proves little, and a node without duties may write nothing that shows its
 * recovery. So after an error the volume is probed at each check, until it stores and reads a file again. */
static void check_volume(struct rp_node *node)
{
    struct node_membership *membership = node->membership;
    uint64_t index = node_consensus_status(node).unstored_index;
    bool is_stalled = (index != 0 && index == membership->unstored_index) || node->is_store_silent;
    node->is_store_silent = node->calls != NULL;
    membership->stalled_check_count = is_stalled ? membership->stalled_check_count + 1 : 0;
    membership->unstored_index = index;
    if (node->has_store_error && !node->is_stopping && !membership->probe_call.is_in_flight &&
        !membership->probe.call.is_in_flight) {
        node->ports.store.space(node->ports.store.state,
                                node_call_begin(&membership->probe_call, on_space));
    }
    if (is_unwritable(node) != membership->was_unwritable) {
        membership->was_unwritable = is_unwritable(node);
        node_log(node, is_unwritable(node) ? RP_LOG_ERROR : RP_LOG_INFO,
                 is_unwritable(node) ? "this node cannot write to its volume, and gives up "
                                       "leadership and its role if another node can take them"
                                     : "this node can write to its volume again");
    }
}

/* ---- A leader that cannot serve ----------------------------------------------------------------- */

static void on_handed_over(void *owner, int error)
{
    (void)owner;
    (void)error; /* later checks try again */
}

/* Returns true if the refusals of our heartbeats suggest that our own clock is wrong. A single refusing peer may have
 * the wrong clock itself, and would hand leadership back. Peers that answer may share our host and its clock, so they
 * do not outweigh a majority of the voters. */
static bool is_refused(const struct rp_node *node)
{
    const struct rp_consensus_port *consensus = &node->ports.consensus;
    size_t cursor = 0, refusing_count = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        refusing_count += peer->is_refusing;
    }
    if (refusing_count < 2) {
        return false;
    }
    return !node->membership->is_dial_answered ||
           (node_consensus_status(node).session != 0 &&
            consensus->is_refused_by_majority(consensus->state));
}

/* Returns true if no peer reaches this node although it reaches others, or if peers refuse it. If it reached none, the
 * fault could be anywhere. */
static bool is_shut_out(const struct rp_node *node)
{
    return (node->membership->is_dial_answered && !node->membership->is_dialled) ||
           is_refused(node);
}

/* Intervals are counted, not time: after a pause of the process the timers are overdue, and what came
 * meanwhile is read before the next one. */
static bool is_shut_out_for_long(struct rp_node *node)
{
    struct rp_consensus_status status = node_consensus_status(node);
    struct node_membership *membership = node->membership;
    const bool is_now = is_shut_out(node);
    membership->undialled_count = is_now ? membership->undialled_count + 1 : 0;
    bool counts = status.is_leader && is_now;
    membership->shut_out_count = counts ? membership->shut_out_count + 1 : 0;
    membership->is_dial_answered = membership->is_dialled = false;
    return membership->shut_out_count >= RP_HEARTBEAT_INTERVALS;
}

/* behaviour.md 9.5, 9.6: no election begins while the leader sends the heartbeats of consensus, even if its peer
 * channel is closed, so that no node can join, or if it cannot write. */
static void check_leadership(struct rp_node *node)
{
    if (node->traits->undialled_leader == RP_UNDIALLED_LEADS_ON) {
        return;
    }
    check_volume(node);
    bool is_unreachable = is_shut_out_for_long(node);
    if (!(is_unreachable || is_unwritable(node)) || node->membership->hand_over_call.is_in_flight) {
        return;
    }
    if (is_unreachable) {
        node->membership->shut_out_count = 0;
        node_log(node, RP_LOG_WARN,
                 "no peer reaches this leader, or most refuse it (is its clock right?): leadership "
                 "is handed over");
    }
    NODE_CONSENSUS(transfer, &node->membership->hand_over_call,
                   node_now(node) + RP_TRANSFER_TIMEOUT_NS);
}

/* ---- The timer ---------------------------------------------------------------------------------- */

static void on_health_timer(void *context)
{
    struct rp_node *node = context;
    rp_peers_check(node->peers, node_now(node), node->config.health_check_interval_ns,
                   node->config.unhealthy_threshold);
    node_roles_check(node);
    node_registry_check(node);
    node_lost_ask_leader(node);
    check_leadership(node);
    update_fitness(node);
    send_heartbeats(node);
    node_arm_after(node, &node->membership->health_timer, node->config.health_check_interval_ns);
}

void node_health_start(struct rp_node *node)
{
    node_timer_init(&node->membership->health_timer, on_health_timer, node);
    node_consensus_call_init(&node->membership->hand_over_call, node, on_handed_over, node);
    node_arm_after(node, &node->membership->health_timer, node->config.health_check_interval_ns);
    node_failover_start(node);
    update_fitness(node);
    send_heartbeats(node);
}

void node_health_stop(struct rp_node *node)
{
    node_disarm(node, &node->membership->health_timer);
    node_disarm(node, &node->membership->founding.timer);
    node_disarm(node, &node->membership->failover.timer);
    node_barrier_cancel(&node->membership->failover.barrier);
}

/* ---- Received --------------------------------------------------------------------------------- */

static enum node_request_verdict authenticate(struct rp_node *node,
                                              const struct rp_message *message)
{
    const struct rp_heartbeat *heartbeat = &message->as.heartbeat;
    if (node->traits->heartbeat_auth == RP_HEARTBEAT_OPEN) {
        return NODE_REQUEST_ACCEPTED;
    }
    struct rp_auth_tuple tuple = {
        .kind = RP_AUTH_HEARTBEAT,
        .nonce = heartbeat->auth_nonce,
        .node_id = heartbeat->node_id,
        .cluster = node->cluster,
        .timestamp = heartbeat->auth_timestamp,
        .message = message,
    };
    return node_authenticate(node, &tuple, heartbeat->auth_hmac, true);
}

/* The MAC covers the sender, not its state: anybody on the way could write "leaving". */
static struct rp_view reported_state(const struct rp_node *node,
                                     const struct rp_heartbeat *heartbeat)
{
    return node->traits->heartbeat_state == RP_HEARTBEAT_STATE_BELIEVED ? heartbeat->state
                                                                        : rp_view_text("healthy");
}

static void record_heartbeat(struct node_inbound *inbound, const struct rp_heartbeat *heartbeat)
{
    struct rp_node *node = inbound->node;
    /* The last question of a stopping node may arrive after its leave notice. */
    if (!heartbeat->is_leaving || rp_node_lists(node, heartbeat->node_id) != RP_PEER_LEAVING) {
        (void)rp_peers_heartbeat(node->peers, heartbeat->node_id, reported_state(node, heartbeat),
                                 node_now(node));
    }
    rp_peers_set_fitness(node->peers, heartbeat->node_id, heartbeat->is_unwritable,
                         heartbeat->unfitness, inbound->number);
}

/* On a slow link, short heartbeats overtake the long questions of a stopping node, which still needs the answers. */
static bool is_still_asking(const struct rp_node *node, const struct rp_heartbeat *overtaken)
{
    const struct rp_peer *peer = rp_peers_get(node->peers, overtaken->node_id);
    return peer->state != RP_PEER_LEAVING && peer->order.highest[RP_SERIES_HEALTH].sender_tag ==
                                                 rp_nonce_number(overtaken->auth_nonce).sender_tag;
}

/* wire.md 5.2: an unauthenticated one gets no answer at all. An overtaken one is answered, because the network may have
 * reordered it, and its sender would take silence for a sign of a wrong clock. */
void node_heartbeat_received(struct node_inbound *inbound, const struct rp_message *request)
{
    struct rp_node *node = inbound->node;
    const struct rp_heartbeat *heartbeat = &request->as.heartbeat;
    /* Even a heartbeat that is refused shows that this node can be reached. A forged one can keep a
     * leader in place, as it would stay without the check. */
    node->membership->is_dialled = true;
    const enum node_request_verdict verdict = authenticate(node, request);
    if (verdict == NODE_REQUEST_WRONG_PROCESS) {
        node_wrong_process_answer(inbound);
    } else if (verdict != NODE_REQUEST_REFUSED) {
        const bool is_overtaken = verdict == NODE_REQUEST_OVERTAKEN;
        if (!is_overtaken) {
            record_heartbeat(inbound, heartbeat);
        }
        struct rp_message message = {.type = RP_MSG_HEARTBEAT_ACK};
        message.as.heartbeat_ack.node_id = node_id(node);
        message.as.heartbeat_ack.timestamp = node_wall_time(node);
        message.as.heartbeat_ack.zone = node->zone;
        message.as.heartbeat_ack.is_overtaken = is_overtaken;
        /* A node whose data folder may be another cluster's cannot vouch for files of this one. */
        if (heartbeat->is_leaving && (!is_overtaken || is_still_asking(node, heartbeat)) &&
            !node_folder_is_on_hold(node)) {
            node_vouch_answer(node, heartbeat, &message.as.heartbeat_ack);
        }
        node_inbound_answer(inbound, &message);
    }
    node_inbound_end(inbound);
}

/* ---- For those who look at the node ---------------------------------------------------------------- */

enum rp_peer_state rp_node_lists(const struct rp_node *node, struct rp_view node_id)
{
    const struct rp_peer *peer = node->peers == NULL ? NULL : rp_peers_get(node->peers, node_id);
    return peer == NULL ? RP_PEER_UNKNOWN : peer->state;
}

const struct rp_peer *rp_node_next_listed(const struct rp_node *node, size_t *cursor)
{
    return node->peers == NULL ? NULL : rp_peers_next(node->peers, cursor);
}
