#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/role.h"
#include "protocol/wire/probe.h"

/* Answers join requests. A leader records the joining node and admits it to consensus; other nodes name the leader
 * (wire.md 5.1, behaviour.md 15.1). The record comes first, so that consensus has no member that the manifest lacks.
 *
 * A process whose name was taken while it was unreachable is admitted under its alias (behaviour.md 16). A leader that
 * is asked by a process with its own name takes its alias first, and keeps leading. Nodes remember one earlier holder of
 * a name, until they restart from a snapshot. A process that they have forgotten counts as the later one. */

struct node_join {
    struct rp_node *node;
    struct node_inbound *inbound; /* NULL once the joining node has gone */
    struct rp_arena texts; /* copies of the request's strings, which outlive the received frame */
    struct rp_view nonce;
    bool skips_consensus;
    struct rp_node_record record;
    struct rp_node_proposal proposal;
    struct node_consensus_call call;
    struct node_join *next; /* in `waiting_joins` */
};

static void free_join(struct node_join *join)
{
    join->node->membership->older_join_count -= !join->record.can_stage;
    rp_arena_clear(&join->texts);
    rp_release(join->node->ports.alloc, join);
}

/* Signs and sends the answer to the join request with that nonce, then closes the connection. */
static void send_signed_join_answer(struct node_inbound *inbound, struct rp_view nonce,
                                    struct rp_message *message)
{
    struct rp_node *node = inbound->node;
    char mac[RP_SHA256_HEX];
    if (rp_auth_sign_answer(node->auth, nonce, node_wall_s(node), message, mac) == 0) {
        node_inbound_answer(inbound, message);
    }
    node_inbound_end(inbound);
}

static void send_join_refusal(struct node_inbound *inbound, struct rp_view nonce,
                              struct rp_view text)
{
    struct rp_message message = {.type = RP_MSG_JOIN_RESPONSE};
    message.as.join_response.error = text;
    send_signed_join_answer(inbound, nonce, &message);
}
#define send_join_refusal(inbound, nonce, why)                                                     \
    (RP_DECIDE((inbound)->node->observer, .text = "refuses a join: $reason", .reason = (why)),     \
     send_join_refusal(inbound, nonce, why))

static void refuse_and_free_join(struct node_join *join, const char *refusal)
{
    if (join->inbound != NULL && !join->node->is_dead) {
        send_join_refusal(join->inbound, join->nonce, rp_view_text(refusal));
    }
    free_join(join);
}

/* Lists the nodes of the manifest for the answer, in the scratch arena. */
static int list_nodes(struct rp_node *node, struct rp_join_response *response)
{
    const struct rp_node_record **records =
        rp_arena_allocate(&node->scratch, RP_PEER_COUNT_MAX * sizeof(void *));
    struct rp_node_info *infos =
        rp_arena_allocate(&node->scratch, RP_PEER_COUNT_MAX * sizeof *infos);
    if (records == NULL || infos == NULL) {
        return RP_ERR_NOMEM;
    }
    size_t count =
        rp_manifest_node_page(node->manifest, rp_view_make(NULL, 0), records, RP_PEER_COUNT_MAX);
    for (size_t row = 0; row < count; row += 1) {
        infos[row] = (struct rp_node_info){
            .id = records[row]->id,
            .name = records[row]->name,
            .role = records[row]->role,
            .state = records[row]->state,
            .coord_addr = records[row]->address,
            .raft_addr = records[row]->raft_address,
            .raft_id = records[row]->raft_id,
            .is_bound_fetch = records[row]->is_bound_fetch,
        };
        rp_node_record_release(records[row]); /* the manifest keeps the record alive */
    }
    response->has_nodes = true;
    response->nodes = infos;
    response->node_count = count;
    return 0;
}

static void send_join_success(struct node_join *join)
{
    struct rp_node *node = join->node;
    struct rp_message message = {.type = RP_MSG_JOIN_RESPONSE};
    struct rp_join_response *response = &message.as.join_response;
    response->is_success = true;
    response->leader_id = node_id(node);
    response->leader_addr = rp_view_text(node->config.advertise_addr);
    response->raft_leader = rp_view_text(node->config.raft_advertise_addr);
    rp_arena_reset(&node->scratch);
    if (list_nodes(node, response) != 0) {
        refuse_and_free_join(join, "out of memory");
        return;
    }
    send_signed_join_answer(join->inbound, join->nonce, &message);
    free_join(join);
}

static void on_admitted(void *owner, int error)
{
    struct node_join *join = owner;
    if (join->inbound == NULL || error != 0) {
        refuse_and_free_join(join, "failed to add to Raft cluster");
        return;
    }
    send_join_success(join);
}

static void on_node_record_committed(struct rp_node_proposal *proposal, int error)
{
    struct node_join *join = proposal->context;
    struct rp_node *node = join->node;
    if (join->inbound == NULL || error != 0 || node->phase != NODE_RUNNING) {
        refuse_and_free_join(join, "failed to add to Raft cluster");
        return;
    }
    if (join->skips_consensus) {
        send_join_success(join);
        return;
    }
    struct rp_member member = {
        .node_id = join->record.id,
        .raft_address = join->record.raft_address,
        .role = join->record.role,
        .raft_id = join->record.raft_id,
    };
    NODE_CONSENSUS(admit, &join->call, &member, node_now(node) + RP_JOIN_MEMBER_TIMEOUT_NS);
}

/* behaviour.md 15.1: a peer that sends no raft id gets one derived from its id and address. */
static uint64_t derived_raft_id(const struct rp_join_request *request)
{
    uint64_t hash = UINT64_C(14695981039346656037);
    struct rp_view parts[2] = {request->node_id, request->raft_addr};
    for (size_t part = 0; part < 2; part += 1) {
        for (size_t at = 0; at < parts[part].length_bytes; at += 1) {
            hash = (hash ^ parts[part].bytes[at]) * UINT64_C(1099511628211);
        }
        hash = (hash ^ 0xffu) * UINT64_C(1099511628211);
    }
    return hash == 0 ? 1 : hash;
}

static int build_node_record_from_join(struct node_join *join,
                                       const struct rp_join_request *request, struct rp_view id)
{
    struct rp_node_record *record = &join->record;
    char version[RP_FOLDER_VERSION_BYTES];
    const bool takes_id = node_folder_is_checked(join->node) && request->is_bound_fetch;
    const uint64_t session = rp_folder_identity_parse(request->version).session;
    const struct {
        struct rp_view from;
        struct rp_view *to;
    } texts[] = {
        {id, &record->id},
        {request->node_name, &record->name},
        {request->role, &record->role},
        {request->cluster_name, &record->cluster_name},
        {request->coord_addr, &record->address},
        {request->api_addr, &record->api_address},
        {takes_id ? node_folder_version(join->node, session, version) : request->version,
         &record->version},
        {request->raft_addr, &record->raft_address},
        {request->auth_nonce, &join->nonce},
    };
    for (size_t row = 0; row < sizeof texts / sizeof texts[0]; row += 1) {
        int error = rp_arena_copy(&join->texts, texts[row].from, texts[row].to);
        if (error != 0) {
            return error;
        }
    }
    record->state = rp_view_text("healthy");
    record->core_count = request->core_count;
    record->raft_id = request->raft_id != 0 ? request->raft_id : derived_raft_id(request);
    record->joined_unix_s = request->auth_timestamp;
    record->is_bound_fetch = request->is_bound_fetch;
    return 0;
}

/* Handles the disconnect of a joining node. The callback of the pending call frees the session later. */
static void cancel_join_session(void *session)
{
    struct node_join *join = session;
    join->inbound = NULL;
}

static void on_connection_ended(void *session, int error)
{
    struct node_join *join = session;
    if (error != 0) { /* after a half-close the peer still wants its answer */
        node_inbound_end(join->inbound);
        join->inbound = NULL;
    }
}

static const struct node_session_type SESSION = {.events = {.ended = on_connection_ended},
                                                 .cancel = cancel_join_session};

static void propose_record(struct node_join *join)
{
    struct rp_node *node = join->node;
    rp_buffer_reset(&node->command);
    if (node->is_dead ||
        rp_command_encode_node(&node->command, RP_CMD_ADD_NODE, &join->record) != 0) {
        refuse_and_free_join(join, "out of memory");
        return;
    }
    join->proposal.done = on_node_record_committed;
    join->proposal.context = join;
    rp_node_propose(node, &join->proposal, rp_buffer_view(&node->command));
}

/* Arc changes the membership before it records a node, and such changes commit in order. So a removal that began before
 * a join never erases the new record. */
void node_join_resume_waiting(struct rp_node *node)
{
    struct node_membership *membership = node->membership;
    while (membership->waiting_joins != NULL &&
           (membership->removal_count == 0 || node->traits->join_order == RP_JOIN_AT_ONCE)) {
        struct node_join *join = membership->waiting_joins;
        membership->waiting_joins = join->next;
        propose_record(join);
    }
}

/* The record is proposed before the membership changes. Then the node table has the new raft id, and the former id,
 * which belonged to a wiped disk, is removed from consensus first. */
static void record_and_admit_joiner(struct node_inbound *inbound,
                                    const struct rp_join_request *request)
{
    struct rp_node *node = inbound->node;
    char alias[RP_ALIAS_BYTES_MAX];
    struct node_join *join = rp_allocate_zeroed(node->ports.alloc, sizeof *join);
    if (join == NULL) {
        send_join_refusal(inbound, request->auth_nonce, rp_view_text("out of memory"));
        return;
    }
    join->node = node;
    join->inbound = inbound;
    join->record.can_stage = request->can_stage;
    join->record.is_replica = request->is_replica;
    node->membership->older_join_count += !request->can_stage;
    /* wire.md 5.6: only replisim sends a raft id. A joiner without one would never vote, so it stays out of
     * consensus. */
    join->skips_consensus = node->membership->guards_joins && request->raft_id == 0 &&
                            !rp_release_manages_votes(node->traits);
    rp_arena_init(&join->texts, node->ports.alloc);
    node_consensus_call_init(&join->call, node, on_admitted, join);
    if (build_node_record_from_join(join, request, node_alias_settle(node, request, alias)) != 0) {
        refuse_and_free_join(join, "out of memory");
        return;
    }
    node_inbound_attach(inbound, &SESSION, join);
    struct node_join **end = &node->membership->waiting_joins;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = join;
    node_join_resume_waiting(node);
}

/* Redirects the joining node to the leader. A leader names itself, so that the next join can be signed for it. */
static void redirect_to_leader(struct node_inbound *inbound, struct rp_view nonce,
                               const struct rp_consensus_status *status)
{
    struct rp_node *node = inbound->node;
    const struct rp_peer *leader = rp_peers_get_by_raft_id(node->peers, status->leader_raft_id);
    struct rp_message message = {.type = RP_MSG_LEADER_INFO};
    /* A leader that is leaving will soon have a successor, which is not known yet. */
    if (status->is_leader) {
        message.as.leader_info.leader_id = node_id(node);
        message.as.leader_info.leader_coord_addr = rp_view_text(node->config.advertise_addr);
        message.as.leader_info.process = node->process;
    } else if (leader != NULL && !leader->is_self && leader->state != RP_PEER_LEAVING) {
        message.as.leader_info.leader_id = leader->id;
        message.as.leader_info.leader_coord_addr = leader->address;
        message.as.leader_info.process = leader->process;
    }
    send_signed_join_answer(inbound, nonce, &message);
}

/* Returns true after answering with a verdict against the joining node's data folder. */
static bool refuse_if_wrong_data_folder(struct node_inbound *inbound,
                                        const struct rp_join_request *request,
                                        const struct rp_consensus_status *status)
{
    char mac[RP_SHA256_HEX];
    struct rp_message message = {.type = RP_MSG_LEADER_INFO};
    if (!node_folder_refuse_if_invalid(inbound->node, request, status, &message.as.leader_info,
                                       mac)) {
        return false;
    }
    send_signed_join_answer(inbound, request->auth_nonce, &message);
    return true;
}

static void send_cluster_name_mismatch(struct node_inbound *inbound, struct rp_view theirs)
{
    struct rp_node *node = inbound->node;
    const struct rp_view parts[] = {rp_view_text("cluster name mismatch: expected "), node->cluster,
                                    rp_view_text(", got "), theirs};
    struct rp_message message = {.type = RP_MSG_JOIN_RESPONSE};
    struct rp_buffer text;
    rp_buffer_init(&text, node->ports.alloc, RP_FRAME_LENGTH_MAX);
    for (size_t row = 0; row < sizeof parts / sizeof parts[0]; row += 1) {
        /* If memory is short, the message is truncated. */
        rp_ignore(rp_buffer_append(&text, parts[row]));
    }
    message.as.join_response.error = rp_buffer_view(&text);
    node_inbound_answer(inbound, &message);
    node_inbound_end(inbound);
    rp_buffer_clear(&text);
}

/* wire.md 5.6: refuses a join request that is only a probe. Probes are expected, so the refusal is not reported. */
static bool refuse_if_probe(struct node_inbound *inbound, const struct rp_join_request *request)
{
    bool is_probe = rp_probe_is_request(request);
    if (is_probe) {
        send_join_refusal(inbound, request->auth_nonce, rp_view_text(RP_PROBE_MARKER));
    }
    return is_probe;
}

/* wire.md 5: seeds of Arc's releases reveal a wrong cluster name before authentication. */
static bool refuse_if_wrong_cluster_name(struct node_inbound *inbound,
                                         const struct rp_join_request *request)
{
    struct rp_node *node = inbound->node;
    if (node->traits->join_refusal == RP_JOIN_REFUSAL_ALIKE ||
        rp_view_equal(request->cluster_name, node->cluster)) {
        return false;
    }
    NODE_SEE(node, .kind = RP_SEE_REQUEST_REFUSED, .code = rp_view_text("join"),
             .peer_id = request->node_id, .error = RP_ERR_AUTH,
             .lsn = (uint64_t)request->auth_timestamp);
    send_cluster_name_mismatch(inbound, request->cluster_name);
    return true;
}

/* behaviour.md 4. Any node refuses an unknown role, even without a leader. */
static bool refuse_if_unknown_role(struct node_inbound *inbound,
                                   const struct rp_join_request *request)
{
    struct rp_node *node = inbound->node;
    bool is_known = rp_role_of(node->traits, request->role).length_bytes > 0;
    if (!is_known) {
        struct rp_buffer text;
        rp_buffer_init(&text, node->ports.alloc, RP_FRAME_LENGTH_MAX);
        rp_ignore(rp_buffer_append_text(&text, "unrecognised node role \""));
        rp_ignore(rp_buffer_append(&text, request->role));
        rp_ignore(rp_buffer_append_text(&text, "\" (valid roles: " RP_ROLE_NAMES ")"));
        send_join_refusal(inbound, request->auth_nonce, rp_buffer_view(&text));
        rp_buffer_clear(&text);
    }
    return !is_known;
}

static const char *auth_failure_message(const struct rp_node *node,
                                        const struct rp_join_request *request)
{
    if (node->traits->join_refusal == RP_JOIN_REFUSAL_ALIKE) {
        return "authentication failed";
    }
    return request->auth_hmac.length_bytes > 0 ? "authentication failed: invalid shared secret"
                                               : "shared secret authentication required";
}

/* Learns the joining node's raft address, which is needed if it moved while there is no leader to record the move. A
 * join that is not signed for this node may be a replay of one sent to another node, so it is trusted only while there
 * is no leader. Otherwise the address comes from the log. */
static void learn_raft_address_from_join(struct rp_node *node,
                                         const struct rp_join_request *request,
                                         enum node_join_proof proof,
                                         const struct rp_consensus_status *status)
{
    bool is_believed =
        proof == NODE_JOIN_FOR_US || (proof == NODE_JOIN_FOR_ANYBODY && !status->has_leader);
    if (is_believed) {
        node_join_see(node, RP_SEE_JOIN_BELIEVED, request, request->node_id,
                      proof == NODE_JOIN_FOR_US);
    }
    if (is_believed && request->raft_id != 0 && request->raft_addr.length_bytes != 0) {
        node->ports.consensus.route(node->ports.consensus.state, request->raft_id,
                                    request->raft_addr);
    }
}

void node_join_handle_request(struct node_inbound *inbound, const struct rp_message *message)
{
    struct rp_node *node = inbound->node;
    const struct rp_join_request *request = &message->as.join_request;
    struct rp_auth_tuple tuple = {
        .kind = RP_AUTH_JOIN,
        .nonce = request->auth_nonce,
        .node_id = request->node_id,
        .cluster = node->cluster,
        .timestamp = request->auth_timestamp,
        .message = message,
    };
    if (refuse_if_probe(inbound, request) || refuse_if_wrong_cluster_name(inbound, request)) {
        return;
    }
    struct rp_consensus_status status = node_consensus_status(node);
    enum node_join_proof proof = node_join_prove(node, request);
    bool is_proven = proof != NODE_JOIN_UNPROVEN || !status.is_leader;
    /* The MAC covers this cluster's name, so a join for any other cluster fails authentication. */
    const enum node_request_verdict verdict =
        node_authenticate(node, &tuple, request->auth_hmac, is_proven);
    if (verdict == NODE_REQUEST_WRONG_PROCESS) {
        node_wrong_process_answer(inbound);
        node_inbound_end(inbound);
        return;
    }
    if (verdict == NODE_REQUEST_REFUSED || !rp_view_equal(request->cluster_name, node->cluster)) {
        send_join_refusal(inbound, request->auth_nonce,
                          rp_view_text(auth_failure_message(node, request)));
        return;
    }
    const bool has_claim =
        node_folder_is_checked(node) && request->is_bound_fetch && proof != NODE_JOIN_UNPROVEN;
    if (refuse_if_unknown_role(inbound, request) ||
        (has_claim && refuse_if_wrong_data_folder(inbound, request, &status))) {
        return;
    }
    learn_raft_address_from_join(node, request, proof, &status);
    if (!status.is_leader || proof != NODE_JOIN_FOR_US) {
        redirect_to_leader(inbound, request->auth_nonce, &status);
        return;
    }
    const char *refusal = node_capability_refusal(node, request);
    if (refusal != NULL) {
        NODE_SEE(node, .kind = RP_SEE_JOIN_REFUSED, .peer_id = request->node_id,
                 .peer_address = request->coord_addr);
        send_join_refusal(inbound, request->auth_nonce, rp_view_text(refusal));
        return;
    }
    record_and_admit_joiner(inbound, request);
}
