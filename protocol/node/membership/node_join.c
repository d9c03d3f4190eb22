#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/wire/nonce.h"
#include "protocol/wire/probe.h"

/* Keeps this node's own record in the node table: discovers the leader and asks it to join (wire.md 5.1,
 * behaviour.md 5.4, 13.3). node_admit.c answers. */

#define REDIRECT_MAX           5
#define LOADING_PAUSE_NS       (10 * RP_NS_PER_MS)
#define FORMER_DIAL_TIMEOUT_NS RP_NS_PER_S
/* An outdated folder leaves elections to the others for this long. After that they are taken to need its vote. */
#define OUTDATED_WAIT_NS (30 * RP_NS_PER_S)

/* ---- Our own record --------------------------------------------------------------------------- */

static struct rp_node_record own_record(const struct rp_node *node)
{
    struct rp_consensus_status status = node_consensus_status(node);
    return (struct rp_node_record){
        .id = node_id(node),
        .name = node_id(node),
        .role = rp_view_text(node->config.role),
        .cluster_name = node->cluster,
        .address = rp_view_text(node->config.advertise_addr),
        .state = rp_view_text("healthy"),
        .raft_id = status.raft_id,
        .raft_address = rp_view_text(node->config.raft_advertise_addr),
        .joined_unix_s = node_wall_s(node),
        .is_bound_fetch = node->traits->fetch_binding == RP_FETCH_BINDING_ADDRESSEE,
        .can_stage = rp_release_can_stage(node->traits),
        .is_replica = rp_release_can_stage(node->traits) && node->config.is_replication_enabled,
    };
}

/* Others find a leader by the latest record with its raft id, which may be that of a name that it has given up. */
static bool is_overlaid(const struct rp_node *node, const struct rp_node_record *known)
{
    return node_alias_is_recorded(node, rp_view_text(node->config.node_id), known->raft_id) &&
           rp_manifest_node_by_raft_id(node->manifest, known->raft_id) != known;
}

bool node_own_record_holds(const struct rp_node *node)
{
    const struct rp_node_record *known = rp_manifest_node(node->manifest, node_id(node));
    struct rp_node_record own = own_record(node);
    return known != NULL && !node_record_has_left(known) && known->raft_id == own.raft_id &&
           known->is_bound_fetch == own.is_bound_fetch &&
           rp_view_equal(known->address, own.address) &&
           rp_view_equal(known->raft_address, own.raft_address) && !is_overlaid(node, known);
}

/* ---- The second MAC of a join (wire.md 8.7): over what the asker says of itself and whom it asks ---- */

static struct rp_auth_tuple tuple_of(const struct rp_node *node,
                                     const struct rp_join_request *request,
                                     struct rp_view addressee)
{
    return (struct rp_auth_tuple){
        .kind = RP_AUTH_BOUND_JOIN,
        .nonce = request->auth_nonce,
        .node_id = request->node_id,
        .cluster = node->cluster,
        .timestamp = request->auth_timestamp,
        .addressee = addressee,
        .statement =
            {
                .node_name = request->node_name,
                .role = request->role,
                .raft_addr = request->raft_addr,
                .api_addr = request->api_addr,
                .coord_addr = request->coord_addr,
                .version = request->version,
                .core_count = request->core_count,
                .raft_id = request->raft_id,
                .is_bound_fetch = request->is_bound_fetch,
            },
    };
}

static bool is_binding(const struct rp_node *node)
{
    return node->auth != NULL && node->traits->join_binding == RP_JOIN_BINDING_STATEMENT;
}

int node_join_bind(const struct rp_node *node, struct rp_join_request *request,
                   struct rp_view addressee, char mac[RP_SHA256_HEX])
{
    if (!is_binding(node)) {
        return 0;
    }
    struct rp_auth_tuple tuple = tuple_of(node, request, addressee);
    int error = rp_auth_sign(node->auth, &tuple, mac);
    if (error == 0) {
        request->bound_hmac = rp_view_make(mac, RP_SHA256_HEX);
    }
    return error;
}

static bool is_bound_to(const struct rp_node *node, const struct rp_join_request *request,
                        struct rp_view addressee)
{
    struct rp_auth_tuple tuple = tuple_of(node, request, addressee);
    return rp_auth_check(node->auth, &tuple, request->bound_hmac, node_wall_s(node),
                         RP_MAC_TOLERANCE_S) == RP_AUTH_OK;
}

/* behaviour.md 5.4: after its leave notice a node may return as an older release, which signs no second MACs. Its
 * addresses and raft id may be new, but not its role. The join must not be a stripped copy of one from before the
 * notice. It cannot be if only the notice has a marked nonce, whatever the clocks say. */
static bool may_be_older_now(const struct rp_node *node, const struct rp_join_request *request,
                             const struct rp_node_record *record)
{
    const struct rp_peer *peer = rp_peers_get(node->peers, request->node_id);
    if (peer == NULL || peer->left_unix_s == 0 || !rp_view_equal(request->role, record->role)) {
        return false;
    }
    return request->auth_timestamp > peer->left_unix_s ||
           (peer->is_leave_marked && !rp_nonce_is_marked(request->auth_nonce));
}

/* As for a fetch, a second MAC is required if the sender's record or nonce says that it signs one. It must be right
 * wherever it is present or announced. */
enum node_join_proof node_join_prove(struct rp_node *node, const struct rp_join_request *request)
{
    const struct rp_node_record *record = rp_manifest_node(node->manifest, request->node_id);
    if (!is_binding(node)) {
        return NODE_JOIN_FOR_US;
    }
    if (request->bound_hmac.length_bytes > 0 || request->is_bound_fetch) {
        return is_bound_to(node, request, node_id(node))           ? NODE_JOIN_FOR_US
               : is_bound_to(node, request, rp_view_make(NULL, 0)) ? NODE_JOIN_FOR_ANYBODY
                                                                   : NODE_JOIN_UNPROVEN;
    }
    const bool is_required =
        rp_nonce_is_marked(request->auth_nonce) || node_is_bound_sender(node, request->node_id);
    const bool is_excused = record != NULL && may_be_older_now(node, request, record);
    return is_required && !is_excused ? NODE_JOIN_UNPROVEN : NODE_JOIN_FOR_US;
}

/* Is the record of this node wrong, though the present leader would understand a correct one? Somebody
 * else may have written or removed it, or a leader of an older release. Then this node joins again. */
static bool is_misrecorded(const struct rp_node *node)
{
    const struct rp_node_record *own = rp_manifest_node(node->manifest, node_id(node));
    if (own == NULL && node->alias.length_bytes != 0) {
        return true;
    }
    if (!is_binding(node) || node_own_record_holds(node)) {
        return false;
    }
    struct rp_consensus_status status = node_consensus_status(node);
    /* A snapshot does not show that the name was this node's before a namesake took it. */
    bool is_caught_up =
        node->is_joined && status.commit_index != 0 && status.applied_index >= status.commit_index;
    bool is_about_us =
        is_caught_up || (own != NULL && (own->raft_id == status.raft_id ||
                                         node_had_name(node, node_id(node), status.raft_id)));
    const struct rp_peer *leader = rp_peers_get_by_raft_id(node->peers, status.leader_raft_id);
    return is_about_us && leader != NULL && leader->is_bound_fetch;
}

/* Arc's leader sends only to the recorded address, so a node that has moved hears no leader until it has joined. Our
 * consensus also learns addresses from messages. */
static bool has_moved(const struct rp_node *node)
{
    const struct rp_node_record *own = rp_manifest_node(node->manifest, node_id(node));
    return own != NULL && !rp_view_is(own->raft_address, node->config.raft_advertise_addr);
}

/* Returns true if the node table describes this node wrongly. Arc does not count a missing record. */
static bool is_outdated(const struct rp_node *node)
{
    const struct rp_node_record *own = rp_manifest_node(node->manifest, node_id(node));
    return own != NULL &&
           (!rp_view_is(own->address, node->config.advertise_addr) ||
            own->can_stage != rp_release_can_stage(node->traits) ||
            own->is_replica != (own->can_stage && node->config.is_replication_enabled));
}

/* behaviour.md 13.3: do the others list this node, as far as its release looks? If not, a leader proposes its
 * record, and another node asks to join. */
static bool is_listed(const struct rp_node *node, const struct rp_consensus_status *status)
{
    const struct node_membership *membership = node->membership;
    bool is_old = node_now(node) - membership->began_ns > RP_ANNOUNCE_WINDOW_NS;
    switch (node->traits->discovery) {
    case RP_DISCOVERY_UNTIL_LEADER_KNOWN:
        return status->is_leader ? membership->has_proposed ||
                                       rp_manifest_node(node->manifest, node_id(node)) != NULL
                                 : status->has_leader && !has_moved(node);
    case RP_DISCOVERY_UNTIL_JOINED:
        if (status->is_leader && node->traits->self_record == RP_SELF_RECORD_MAINTAINED) {
            return membership->self.has_succeeded && !is_outdated(node);
        }
        return status->is_leader ? membership->has_proposed || is_old : membership->has_joined;
    case RP_DISCOVERY_UNTIL_RECORDED: break;
    }
    const bool lacks_id =
        node->membership->folder.has_records && node->membership->folder.applied_id == 0;
    return status->is_leader ? node_own_record_holds(node) && !lacks_id
                             : node->is_joined && status->has_leader && !is_misrecorded(node);
}

void node_self_record_check(struct rp_node *node)
{
    struct rp_consensus_status status = node_consensus_status(node);
    struct node_membership *membership = node->membership;
    if (node->phase != NODE_RUNNING || !status.is_leader || membership->self.is_pending) {
        return;
    }
    node->is_joined = true;
    if (is_listed(node, &status)) {
        const struct rp_node_record *known = rp_manifest_node(node->manifest, node_id(node));
        node->joined_unix_s = known == NULL ? 0 : known->joined_unix_s;
        return;
    }
    char version[RP_FOLDER_VERSION_BYTES];
    struct rp_node_record record = own_record(node);
    record.version = node_folder_version(node, node_consensus_status(node).session, version);
    rp_folder_check_clear(&node->membership->folder); /* a new cluster has records from now on */
    rp_buffer_reset(&node->command);
    if (rp_command_encode_node(&node->command, RP_CMD_ADD_NODE, &record) == 0) {
        membership->has_proposed = true;
        node->joined_unix_s = record.joined_unix_s;
        node_membership_propose(node, &membership->self);
    }
}

void node_join_see(struct rp_node *node, enum rp_observation_kind kind,
                   const struct rp_join_request *request, struct rp_view peer_id, bool is_for_us)
{
    if (node->auth != NULL) { /* without a secret it proves nothing */
        NODE_SEE(node, .kind = kind, .peer_id = peer_id, .peer_address = request->coord_addr,
                 .value = is_for_us, .join = request);
    }
}

/* ---- Asking ----------------------------------------------------------------------------------- */

static void ask(struct rp_node *node, struct rp_view address, struct rp_view id, uint64_t process);

static void see_join(struct rp_node *node, enum rp_observation_kind kind, int error)
{
    NODE_SEE(node, .kind = kind, .peer_address = rp_buffer_view(&node->membership->asked_address),
             .error = error);
}

struct rp_view node_seed_at(const struct rp_node *node, size_t index)
{
    const char *place = node->config.seeds;
    for (size_t passed = 0; passed < index && place != NULL; passed += 1) {
        place = strchr(place, ',');
        place = place == NULL ? NULL : place + 1;
    }
    if (place == NULL) {
        return rp_view_make(NULL, 0);
    }
    place += strspn(place, " ");
    size_t length = strcspn(place, ",");
    while (length > 0 && place[length - 1] == ' ') {
        length -= 1;
    }
    return rp_view_make(place, length);
}

/* A member that has moved can follow its leader and take writes before it has joined, but peers cannot fetch from it
 * until then. So it must not depend on its seed addresses, which may lead to pods that are gone. */
static struct rp_view leader_address(const struct rp_node *node)
{
    const struct rp_consensus_status status = node_consensus_status(node);
    const bool is_asked = node->traits->discovery == RP_DISCOVERY_UNTIL_RECORDED &&
                          status.has_leader && !status.is_leader;
    const struct rp_peer *leader =
        is_asked ? rp_peers_get_by_raft_id(node->peers, status.leader_raft_id) : NULL;
    return leader != NULL ? leader->address : rp_view_make(NULL, 0);
}

/* The members that the folder knows follow the seeds, if there are no seeds or one of them has refused the folder.
 * A node on hold asks at least its own former address: if it is a copy, the original answers there. The leader comes
 * last. */
static struct rp_view address_at(struct rp_node *node, size_t index)
{
    size_t count = 0;
    while (count <= index && node_seed_at(node, count).length_bytes != 0) {
        count += 1;
    }
    if (index < count) {
        return node_seed_at(node, index);
    }
    const bool asks_all = count == 0 || node->membership->folder.rounds_due != 0;
    const size_t member_count = asks_all ? RP_FOLDER_MEMBER_MAX : node_folder_is_on_hold(node);
    for (size_t row = 0; row < member_count; row += 1) {
        const char *address = node->membership->folder.members[row].address;
        if (address[0] != '\0' && strcmp(address, node->config.advertise_addr) != 0 &&
            count++ == index) {
            return rp_view_text(address);
        }
    }
    return count == index ? leader_address(node) : rp_view_make(NULL, 0);
}

static void ask_next_seed(struct rp_node *node)
{
    struct rp_view seed = address_at(node, node->membership->next_seed);
    if (seed.length_bytes == 0) {
        node->membership->next_seed = 0;
        rp_folder_check_round_ended(&node->membership->folder);
        node_folder_release_readiness(node);
        return; /* all were asked: again at the next tick */
    }
    node->membership->next_seed += 1;
    node->membership->redirect_count = 0;
    ask(node, seed, rp_view_make(NULL, 0), 0);
}

/* wire.md 5.1, behaviour.md 9.2: where no snapshot fills the registry, the answer does. */
static void register_answered(struct rp_node *node, const struct rp_join_response *response)
{
    if (node->traits->join_answer == RP_JOIN_ANSWER_GIVES_ADDRESSES) {
        return;
    }
    for (size_t row = 0; row < response->node_count; row += 1) {
        const struct rp_node_info *info = &response->nodes[row];
        struct rp_peer_record record = {
            .id = info->id,
            .role = info->role,
            .address = info->coord_addr,
            .state = info->state,
            .raft_id = info->raft_id,
            .is_bound_fetch = info->is_bound_fetch,
        };
        rp_ignore(rp_peers_register(node->peers, &record)); /* full: unknown, as behaviour.md 9.2 */
    }
}

/* wire.md 5.1: a join response gives addresses to dial, nothing that must be believed. A leader knows
 * them better, and to it a route means that the member is back. */
static void take_members(struct rp_node *node, const struct rp_join_response *response)
{
    const struct rp_consensus_status status = node_consensus_status(node);
    for (size_t row = 0; row < response->node_count; row += 1) {
        const struct rp_node_info *info = &response->nodes[row];
        /* behaviour.md 17.2: a member whose log has not arrived yet must not enter a second cluster with its raft id. */
        if (node_folder_is_checked(node) && info->raft_id != status.raft_id) {
            rp_folder_check_add_admitting_member(&node->membership->folder, info->raft_id);
        }
        if (!status.is_leader && info->raft_id != 0 && info->raft_addr.length_bytes != 0) {
            node->ports.consensus.route(node->ports.consensus.state, info->raft_id,
                                        info->raft_addr);
        }
    }
}

/* A leader that was asked by address alone answers with its name, and is asked again with a join that
 * is signed for it. */
static bool is_asked_already(const struct rp_node *node, const struct rp_leader_info *info)
{
    return rp_view_equal(info->leader_coord_addr,
                         rp_buffer_view(&node->membership->asked_address)) &&
           (node->traits->join_binding == RP_JOIN_BINDING_NONE ||
            rp_view_equal(info->leader_id, rp_buffer_view(&node->membership->asked_id)));
}

/* A leader takes a join to mean that a stopping voter has restarted, and counts on its vote again (behaviour.md 15.3).
 * A stopping node therefore does not join a leader that it has found since it began to ask. */
static bool is_stopping_and_listed(const struct rp_node *node)
{
    const struct rp_consensus_status status = node_consensus_status(node);
    return node->is_stopping && node->traits->discovery == RP_DISCOVERY_UNTIL_RECORDED &&
           is_listed(node, &status);
}

/* A peer that knows no leader, or names one that was asked already, is no help: the next seed may be.
 * The pause between rounds grows for silent seeds and for elections. A seed that answers, while this
 * node is new, shows neither: its name may stand for many nodes, the next of which may know the leader.
 * So a cluster whose nodes start all at once hears of its leader within a few rounds. */
static void on_redirect(struct rp_node *node, const struct rp_leader_info *info)
{
    bool is_same = is_asked_already(node, info);
    if (info->leader_coord_addr.length_bytes == 0 && !node->is_joined) {
        node->membership->discovery_pause_ns = 0;
    }
    /* A copy whose original answers asks no leader, which may not have heard the original yet. */
    if (info->leader_coord_addr.length_bytes == 0 || is_same || is_stopping_and_listed(node) ||
        node->membership->redirect_count >= REDIRECT_MAX ||
        node->membership->folder.has_met_original) {
        ask_next_seed(node);
        return;
    }
    node->membership->redirect_count += 1;
    ask(node, info->leader_coord_addr, info->leader_id,
        rp_process_is_valid(info->process) ? info->process : 0);
}

static void on_reply(struct rp_node *node, const struct rp_frame *reply)
{
    struct rp_message message;
    if (node_decode(node, reply, &message) != 0) {
        return;
    }
    struct rp_view nonce = rp_view_make(node->membership->asked_nonce, RP_NONCE_HEX);
    if (rp_message_proof(&message) != NULL &&
        !rp_auth_is_answer_right(node->auth, nonce, node_wall_s(node), &message)) {
        node_log(node, RP_LOG_WARN,
                 "ignored the response to a join: its MAC is wrong (compare shared_secret)");
        ask_next_seed(node);
        return;
    }
    if (message.type == RP_MSG_LEADER_INFO &&
        !node_folder_take_verdict(node, nonce, &message.as.leader_info) &&
        !node_consensus_status(node).is_leader) {
        on_redirect(node, &message.as.leader_info);
    } else if (message.type == RP_MSG_LEADER_INFO && node_folder_is_checked(node)) {
        ask_next_seed(node); /* after a verdict, or as a leader, which asks only for those */
    } else if (message.type == RP_MSG_JOIN_RESPONSE) {
        if (message.as.join_response.is_success) {
            node->is_joined = node->membership->has_joined = true;
            rp_folder_check_clear(&node->membership->folder);
            take_members(node, &message.as.join_response);
            register_answered(node, &message.as.join_response);
            node_kick(node); /* the leader may have an address now */
        } else {
            node_log(node, RP_LOG_WARN, "join refused by the seed, whose log says why");
        }
    }
}

static void on_ask_gone(void *owner)
{
    struct rp_node *node = owner;
    node->membership->is_asking = false;
}

static void send_join(struct rp_node *node, struct rp_view address);

/* wire.md 8.13: returns true after sending the join again. A seed address may stand for several nodes, so the join goes
 * to the address of the one that has answered. */
static bool repeat_join(struct rp_node *node, const struct rp_wrong_process *refusal)
{
    struct node_membership *membership = node->membership;
    if (membership->is_join_repeat || node->phase != NODE_RUNNING || is_stopping_and_listed(node)) {
        return false;
    }
    membership->is_join_repeat = true;
    membership->asked_process = refusal->process;
    send_join(node, refusal->coord_addr);
    return true;
}

static void on_ask_done(void *owner, int error, const struct rp_frame *reply)
{
    struct rp_node *node = owner;
    struct rp_wrong_process refusal;
    node->membership->is_asking = false;
    see_join(node, RP_SEE_JOIN_END, error);
    if (node_wrong_process_read(node, reply, &refusal)) {
        if (!repeat_join(node, &refusal)) {
            ask_next_seed(node);
        }
    } else if (error == 0) {
        on_reply(node, reply);
    } else {
        ask_next_seed(node);
    }
}

static int encode_request(struct rp_node *node, struct rp_view *frame_out)
{
    char *nonce = node->membership->asked_nonce;
    char mac[RP_SHA256_HEX];
    char bound_mac[RP_SHA256_HEX];
    char version[RP_FOLDER_VERSION_BYTES];
    struct rp_node_record own = own_record(node);
    const struct rp_folder_check *folder = &node->membership->folder;
    /* A folder that has moved may lack the record of its own last join, so only one that has stayed can be outdated. */
    const bool may_be_outdated = rp_view_is(own.address, folder->members[0].address) &&
                                 node_now(node) - node->membership->began_ns < OUTDATED_WAIT_NS;
    struct rp_message message = {.type = RP_MSG_JOIN_REQUEST};
    struct rp_join_request *request = &message.as.join_request;
    *request = (struct rp_join_request){
        .node_id = own.id,
        .node_name = own.name,
        .role = own.role,
        .cluster_name = own.cluster_name,
        .raft_addr = own.raft_address,
        .coord_addr = own.address,
        .version = rp_folder_check_version(folder, node_consensus_status(node).session,
                                           may_be_outdated ? folder->members[0].index : 0, version),
        .raft_id = own.raft_id,
        .is_bound_fetch = own.is_bound_fetch,
        .can_stage = own.can_stage,
        .is_replica = own.is_replica,
    };
    int error = node_sign(node, RP_AUTH_JOIN, node->membership->asked_process, &message, nonce,
                          &request->auth_timestamp, mac);
    if (error != 0) {
        return error;
    }
    request->auth_nonce = node_mac_view(node, nonce, RP_NONCE_HEX);
    request->auth_hmac = node_mac_view(node, mac, RP_SHA256_HEX);
    struct rp_view asked_id = rp_buffer_view(&node->membership->asked_id);
    if (asked_id.length_bytes != 0) {
        node->joined_unix_s = request->auth_timestamp;
    }
    error = node_join_bind(node, request, asked_id, bound_mac);
    node_join_see(node, RP_SEE_JOIN_SAID, request, asked_id, false);
    return error != 0 ? error : node_encode(node, &message, frame_out);
}

/* A pod's former address is mostly gone, and must not prolong the hold for long. */
static rp_time_ns dial_timeout(const struct rp_node *node)
{
    const bool is_former = rp_view_is(rp_buffer_view(&node->membership->asked_address),
                                      node->membership->folder.members[0].address);
    return is_former ? FORMER_DIAL_TIMEOUT_NS : RP_JOIN_DIAL_TIMEOUT_NS;
}

/* Sends a join or a probe. */
static void send_frame(struct rp_node *node, struct rp_view address, struct rp_view frame,
                       rp_time_ns reply_timeout_ns,
                       void (*done)(void *owner, int error, const struct rp_frame *reply))
{
    struct node_exchange_spec spec = {
        .address = address,
        .frame = frame,
        .dial_timeout_ns = dial_timeout(node),
        .reply_timeout_ns = reply_timeout_ns,
        .done = done,
        .let_go = on_ask_gone,
        .owner = node,
    };
    node->membership->is_asking = node_exchange_begin(node, &spec) == 0;
}

static void send_join(struct rp_node *node, struct rp_view address)
{
    struct rp_view frame;
    if (encode_request(node, &frame) == 0) {
        see_join(node, RP_SEE_JOIN_BEGIN, 0);
        send_frame(node, address, frame, RP_JOIN_REPLY_TIMEOUT_NS, on_ask_done);
    }
}

static void on_probe_done(void *owner, int error, const struct rp_frame *reply)
{
    struct rp_node *node = owner;
    struct rp_message answer;
    node->membership->is_asking = false;
    if (node->phase != NODE_RUNNING) {
        return;
    }
    if (error == 0) {
        error = node_decode(node, reply, &answer);
    }
    if (error == 0 && rp_probe_is_from_replisim(&answer)) {
        send_join(node, rp_buffer_view(&node->membership->asked_address));
        return;
    }
    see_join(node, RP_SEE_JOIN_BEGIN, 0);
    on_ask_done(node, error != 0 ? error : RP_ERR_UNSUPPORTED, NULL);
}

static void send_probe(struct rp_node *node)
{
    rp_buffer_reset(&node->frame);
    if (rp_probe_encode(node_wall_s(node), &node->frame) == 0) {
        send_frame(node, rp_buffer_view(&node->membership->asked_address),
                   rp_buffer_view(&node->frame), RP_PROBE_TIMEOUT_NS, on_probe_done);
    }
}

/* `id`: whom the join is signed for; empty when a seed's name is not known. */
static void ask(struct rp_node *node, struct rp_view address, struct rp_view id, uint64_t process)
{
    if (node->phase != NODE_RUNNING) {
        return; /* a node that stops does not join again */
    }
    /* Arc keeps running while it sends its leave notices. From 26.09 on, it does not ask to join meanwhile. */
    if (node->membership->is_leaving && node->traits->discovery == RP_DISCOVERY_UNTIL_JOINED) {
        return;
    }
    rp_buffer_reset(&node->membership->asked_id);
    if (rp_buffer_set(&node->membership->asked_address, address) != 0 ||
        rp_buffer_append(&node->membership->asked_id, id) != 0) {
        return;
    }
    node->membership->asked_process = process;
    node->membership->is_join_repeat = false;
    /* No verdict is remembered, since another program may take over the address. */
    if (node->membership->guards_joins) {
        send_probe(node);
    } else {
        send_join(node, rp_buffer_view(&node->membership->asked_address));
    }
}

void rp_node_guard_joins(struct rp_node *node)
{
    node->membership->guards_joins = true;
}

/* An only voter leads on when a copy of its data folder has replaced it. Its peers then answer heartbeats and ignore it
 * in consensus, so it asks one of them for a verdict. A leader that has never had a peer asks its seeds, which may belong
 * to the cluster whose volume it has lost. */
static void ask_if_ignored(struct rp_node *node, const struct rp_consensus_status *status)
{
    const struct rp_folder_check *folder = &node->membership->folder;
    const struct rp_peer *reached = NULL;
    bool is_active =
        !node_folder_is_checked(node) || !status->has_contact || node->membership->is_asking;
    size_t cursor = 0;
    for (const struct rp_peer *peer;
         !is_active && (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        (void)node->ports.consensus.peer_session(node->ports.consensus.state, peer->raft_id,
                                                 &is_active);
        reached = peer->is_reached && !peer->is_self ? peer : reached;
    }
    if (!is_active && reached != NULL) {
        node->membership->next_seed = SIZE_MAX; /* no other address follows */
        ask(node, reached->address, rp_view_make(NULL, 0), reached->process);
    } else if (folder->has_records && folder->members[1].raft_id == 0 &&
               !node->membership->is_asking) {
        node->membership->next_seed = 0;
        ask_next_seed(node);
    }
}

/* behaviour.md 13.3: at once, then until the node is listed. Arc asks every five seconds. In `current` the
 * pauses double from half a second to five, because an election takes about one. A follower's pause is
 * at most one health interval. */
static void on_discovery_timer(void *context)
{
    struct rp_node *node = context;
    struct rp_consensus_status status = node_consensus_status(node);
    if (node->phase != NODE_RUNNING) {
        return;
    }
    /* A join must name what the log knows. */
    if (status.is_loading && node_folder_is_checked(node)) {
        node_arm_after(node, &node->membership->discovery_timer, LOADING_PAUSE_NS);
        return;
    }
    node_alias_check(node);
    node_folder_release_readiness(node);
    bool is_settled = status.is_leader || is_listed(node, &status);
    node->is_joined = node->is_joined || is_settled;
    bool is_eager = !status.is_leader && node->traits->discovery == RP_DISCOVERY_UNTIL_RECORDED;
    rp_time_ns max_ns = node->config.health_check_interval_ns;
    max_ns = is_eager && max_ns < RP_DISCOVERY_INTERVAL_NS ? max_ns : RP_DISCOVERY_INTERVAL_NS;
    rp_time_ns pause_ns =
        is_eager && !is_settled ? node->membership->discovery_pause_ns * 2 : max_ns;
    pause_ns = pause_ns > max_ns ? max_ns : pause_ns;
    pause_ns = pause_ns < RP_DISCOVERY_FIRST_NS ? RP_DISCOVERY_FIRST_NS : pause_ns;
    node->membership->discovery_pause_ns = is_settled ? 0 : pause_ns;
    node_arm_after(node, &node->membership->discovery_timer, pause_ns);
    if (status.is_leader) {
        node_self_record_check(node);
        ask_if_ignored(node, &status);
    } else if (!is_settled && !node->membership->is_asking) {
        if (node->membership->next_seed != 0) { /* an answer ended the last round early */
            rp_folder_check_round_ended(&node->membership->folder);
        }
        node->membership->next_seed = 0;
        ask_next_seed(node);
    }
}

bool node_join_is_with_leader(const struct rp_node *node)
{
    return node->membership->is_asking &&
           rp_buffer_view(&node->membership->asked_id).length_bytes != 0;
}

void node_discovery_start(struct rp_node *node)
{
    node->membership->began_ns = node_now(node);
    rp_readiness_set_held(node->readiness, node_folder_is_in_doubt(node));
    node_timer_init(&node->membership->discovery_timer, on_discovery_timer, node);
    node_arm_after(node, &node->membership->discovery_timer, 0);
    node_capability_start(node);
}

void node_discovery_again(struct rp_node *node)
{
    node->membership->discovery_pause_ns = 0;
    node_arm_after(node, &node->membership->discovery_timer, 0);
}

void node_discovery_stop(struct rp_node *node)
{
    node_disarm(node, &node->membership->discovery_timer);
    node_disarm(node, &node->membership->staging_timer);
}
