#include <stdio.h>

#include "protocol/manifest/command_decode.h"
#include "protocol/node/membership/node_membership_internal.h"

/* Checks that a data folder belongs to this cluster and to one running node (behaviour.md 17). A join carries the
 * folder's claim, and the answer a signed verdict. protocol/membership/folder_check.h keeps the state.
 *
 * Two folders are of different clusters if their cluster ids conflict, or if they share neither the id nor a member. The
 * verdict is `foreign` if the peer has a leader and a second member has reached it, or if its cluster was formed later and
 * the node's log names no other member. Otherwise it is `unrelated`. A node ignores `foreign` if it leads, or if its own
 * cluster has reached it since the start.
 *
 * A node at a new address sends no consensus message while it is on hold, because peers ignore a process once a later one
 * with its raft id has spoken, or has a node record in their log. */

/* A data folder is refused only after this many election timeouts, in which its own cluster would make contact. */
#define VERDICT_PATIENCE_COUNT 3u
/* A peer reports a process that has ended as running for one of its own election timeouts. A node whose timeout is
 * shorter than the default therefore waits as long as one with the default. */
#define IN_USE_PATIENCE_MIN_NS (VERDICT_PATIENCE_COUNT * RP_NS_PER_S)

bool node_folder_is_checked(const struct rp_node *node)
{
    return node->traits->data_folder == RP_DATA_FOLDER_CHECKED && node->auth != NULL;
}

void node_folder_take(struct rp_node *node, const struct rp_node_record *record, bool is_applied)
{
    const struct rp_consensus_status status = node_consensus_status(node);
    if (node_folder_is_checked(node) && status.session != 0) {
        const bool is_own = record->raft_id == status.raft_id;
        const struct rp_folder_node_record seen = {
            record->index, record->raft_id, record->address, record->version, is_own, is_applied};
        rp_folder_check_add_node_record(&node->membership->folder, &seen);
        const uint64_t session = rp_folder_identity_parse(record->version).session;
        if (session != 0 && record->is_bound_fetch) { /* only the second MAC covers the session */
            node->ports.consensus.fence(node->ports.consensus.state, record->raft_id, session);
        }
    }
}

/* Inspects a stored log entry for a node record. Only leaders encode those, so a fixed JSON prefix identifies them. */
void node_folder_preview(void *context, uint64_t index, struct rp_view command)
{
    static const char ADD_NODE[] = "{\"type\":1,";
    struct rp_node *node = context;
    const struct rp_command *decoded = NULL;
    if (node_folder_is_checked(node) && command.length_bytes >= sizeof ADD_NODE &&
        memcmp(command.bytes, ADD_NODE, sizeof ADD_NODE - 1) == 0 &&
        rp_command_decode(node->ports.alloc, index, command, &decoded) == 0) {
        if (decoded->node != NULL) {
            node_folder_take(node, decoded->node, false);
        }
        rp_command_release(decoded);
    }
}

/* Returns what consensus must hold back until the data folder is accepted. A folder at a new address may be a copy,
 * whose first message would make peers ignore the original, and whose vote would count for entries that it lacks.
 * A message of a peer does not dispel that doubt, since the peer may be cut off from the original. */
enum rp_hold node_folder_hold(void *context)
{
    const struct rp_node *node = context;
    const struct rp_folder_check *folder = &node->membership->folder;
    const char *recorded = folder->members[0].address;
    if (folder->duplicate_rounds_due > 0) {
        return RP_HOLD_ISOLATED;
    }
    if ((folder->is_cleared && folder->has_asked_all) || !folder->has_records) {
        return RP_HOLD_NONE;
    }
    if (strcmp(recorded, node->config.advertise_addr) != 0 && recorded[0] != '\0') {
        return folder->has_asked_all ? RP_HOLD_MESSAGES : RP_HOLD_ISOLATED;
    }
    return folder->is_cleared ? RP_HOLD_NONE : RP_HOLD_LEADERSHIP;
}

bool node_folder_is_on_hold(struct rp_node *node)
{
    const enum rp_hold hold = node_folder_hold(node);
    return hold == RP_HOLD_ISOLATED ||
           (hold != RP_HOLD_NONE && !node_consensus_status(node).has_contact);
}

/* A rejection keeps the folder in doubt only until the next one is overdue, because a node that has become the leader
 * stops asking its seed addresses. */
bool node_folder_is_in_doubt(struct rp_node *node)
{
    if (!node_folder_is_checked(node) || node->phase == NODE_STANDALONE) {
        return false;
    }
    const struct rp_consensus_status status = node_consensus_status(node);
    const struct rp_folder_check *folder = &node->membership->folder;
    return status.is_loading || status.is_contradicted || node_folder_is_on_hold(node) ||
           (folder->refusal_ns != 0 &&
            node_now(node) < folder->verdict_ns + 2 * RP_DISCOVERY_INTERVAL_NS);
}

void node_folder_release_readiness(struct rp_node *node)
{
    if (rp_readiness_is_held(node->readiness) && !node_folder_is_in_doubt(node)) {
        rp_readiness_set_held(node->readiness, false);
        node_kick(node);
    }
}

uint64_t node_folder_cluster_id(const struct rp_node *node)
{
    return node->membership->folder.applied_id;
}

static bool knows_member(const struct rp_node *node, uint64_t raft_id)
{
    bool is_known = rp_manifest_node_by_raft_id(node->manifest, raft_id) != NULL ||
                    node->ports.consensus.is_member(node->ports.consensus.state, raft_id);
    for (size_t row = 0; row < RP_FOLDER_MEMBER_MAX; row += 1) {
        is_known |= raft_id != 0 && node->membership->folder.members[row].raft_id == raft_id;
    }
    return is_known;
}

/* Returns true if the joiner has our cluster id or a member in common; its folder may predate cluster ids.
 * A node without a log may have asked two clusters, so the record of it that both have does not relate them. */
static bool shares_cluster_history(const struct rp_node *node, uint64_t raft_id,
                                   const struct rp_data_folder_identity *claim)
{
    const uint64_t own_id = rp_folder_check_id(&node->membership->folder);
    if (rp_folder_ids_conflict(claim->cluster_id, own_id)) {
        return false;
    }
    bool is_shared = knows_member(node, raft_id) || (own_id != 0 && claim->cluster_id == own_id);
    for (size_t row = 0; row < RP_FOLDER_MEMBER_MAX - 1; row += 1) {
        is_shared = is_shared || knows_member(node, claim->raft_ids[row]);
    }
    return is_shared;
}

static enum rp_folder_verdict check_joiner_data_folder(struct rp_node *node,
                                                       const struct rp_join_request *request,
                                                       const struct rp_consensus_status *status)
{
    struct rp_folder_check *folder = &node->membership->folder;
    const struct rp_data_folder_identity claim = rp_folder_identity_parse(request->version);
    if (claim.session == 0 || status->session == 0 || !(folder->has_records || status->is_leader)) {
        return RP_FOLDER_ACCEPTED;
    }
    if (request->raft_id == status->raft_id) {
        return claim.session > status->session                         ? RP_FOLDER_IN_USE
               : claim.session < status->session && status->has_leader ? RP_FOLDER_REPLACED
                                                                       : RP_FOLDER_ACCEPTED;
    }
    if (!shares_cluster_history(node, request->raft_id, &claim)) {
        /* A node without contact to other members may be a seed node that lost its volume, so its cluster takes
         * precedence only over another single-node cluster. */
        const bool prevails =
            status->has_contact ||
            (claim.raft_ids[0] == 0 && rp_folder_check_id(folder) > claim.cluster_id);
        return status->has_leader && prevails ? RP_FOLDER_FOREIGN : RP_FOLDER_UNRELATED;
    }
    bool is_active = false;
    const uint64_t heard = node->ports.consensus.peer_session(node->ports.consensus.state,
                                                              request->raft_id, &is_active);
    const struct rp_node_record *record =
        rp_manifest_node_by_raft_id(node->manifest, request->raft_id);
    if (heard > claim.session) {
        return RP_FOLDER_REPLACED;
    }
    rp_folder_check_member_asked(folder);
    /* A member that has lost its name has no record for a while. Only a leader can tell that from an unapplied log. */
    if (heard < claim.session && is_active &&
        (record == NULL ? status->is_leader
                        : !rp_view_equal(record->address, request->coord_addr))) {
        return RP_FOLDER_IN_USE;
    }
    /* The folder lacks the votes and entries of a copy that has joined since, so it must not help to elect a leader. */
    const size_t row = rp_folder_check_member_row(folder, request->raft_id);
    return !status->has_leader && claim.recorded_index != 0 &&
                   folder->members[row].raft_id == request->raft_id &&
                   folder->members[row].index > claim.recorded_index &&
                   !rp_view_is(request->coord_addr, folder->members[row].address)
               ? RP_FOLDER_OUTDATED
               : RP_FOLDER_ACCEPTED;
}

/* wire.md 8.12: a verdict is signed with the join's nonce, which prevents replays, so it needs no timestamp. */
static struct rp_auth_tuple verdict_auth_tuple(const struct rp_node *node, struct rp_view nonce,
                                               struct rp_view verdict)
{
    return (struct rp_auth_tuple){
        .kind = RP_AUTH_FOLDER, .nonce = nonce, .cluster = node->cluster, .command = verdict};
}

bool node_folder_refuse_if_invalid(struct rp_node *node, const struct rp_join_request *request,
                                   const struct rp_consensus_status *status,
                                   struct rp_leader_info *info, char mac[RP_SHA256_HEX])
{
    const enum rp_folder_verdict verdict = check_joiner_data_folder(node, request, status);
    if (verdict == RP_FOLDER_ACCEPTED) {
        return false;
    }
    info->folder_verdict = rp_view_text(rp_folder_verdict_name(verdict));
    const struct rp_auth_tuple tuple =
        verdict_auth_tuple(node, request->auth_nonce, info->folder_verdict);
    if (rp_auth_sign(node->auth, &tuple, mac) == 0) {
        info->folder_hmac = rp_view_make(mac, RP_SHA256_HEX);
    }
    return true;
}

bool node_folder_take_verdict(struct rp_node *node, struct rp_view nonce,
                              const struct rp_leader_info *info)
{
    const struct rp_auth_tuple tuple = verdict_auth_tuple(node, nonce, info->folder_verdict);
    enum rp_folder_verdict verdict = RP_FOLDER_VERDICT_COUNT - 1;
    while (verdict != RP_FOLDER_ACCEPTED &&
           !rp_view_is(info->folder_verdict, rp_folder_verdict_name(verdict))) {
        verdict -= 1;
    }
    if (verdict == RP_FOLDER_ACCEPTED || !node_folder_is_checked(node) ||
        rp_auth_check(node->auth, &tuple, info->folder_hmac, 0, 0) != RP_AUTH_OK) {
        return false;
    }
    const struct rp_consensus_status status = node_consensus_status(node);
    const struct rp_view peer = rp_buffer_view(&node->membership->asked_address);
    struct rp_folder_check *folder = &node->membership->folder;
    if (folder->rounds_due == 0 && verdict != RP_FOLDER_IN_USE && verdict != RP_FOLDER_REPLACED) {
        char text[RP_FOLDER_ADDRESS_BYTES_MAX + RP_FOLDER_ADVICE_BYTES_MAX];
        (void)snprintf(
            text, sizeof text, "peer %.*s: %s", (int)peer.length_bytes, (const char *)peer.bytes,
            rp_folder_verdict_advice(verdict == RP_FOLDER_FOREIGN ? RP_FOLDER_UNRELATED : verdict));
        node_log(node, RP_LOG_WARN, text);
    }
    /* The original runs at the recorded address. A node at that address has no predecessor elsewhere either. */
    folder->has_met_original |=
        verdict == RP_FOLDER_IN_USE &&
        (rp_view_is(peer, folder->members[0].address) ||
         strcmp(node->config.advertise_addr, folder->members[0].address) == 0);
    rp_time_ns patience_ns = VERDICT_PATIENCE_COUNT * node->config.raft_election_timeout_ns;
    if (verdict == RP_FOLDER_IN_USE && patience_ns < IN_USE_PATIENCE_MIN_NS) {
        patience_ns = IN_USE_PATIENCE_MIN_NS;
    }
    if (rp_folder_check_apply_verdict(folder, verdict, status.has_contact || status.is_leader,
                                      node_now(node), patience_ns)) {
        NODE_SEE(node, .kind = RP_SEE_FOLDER_REFUSED, .peer_address = peer,
                 .code = rp_view_text(rp_folder_verdict_advice(verdict)));
    }
    return true;
}

struct rp_view node_folder_version(struct rp_node *node, uint64_t session,
                                   char text[RP_FOLDER_VERSION_BYTES])
{
    const struct rp_consensus_status status = node_consensus_status(node);
    if (node_folder_is_checked(node) && status.session != 0) {
        rp_folder_generate_cluster_id(&node->membership->folder, node_wall_ns(node),
                                      status.raft_id);
    }
    return rp_folder_check_version(&node->membership->folder, session, 0, text);
}
