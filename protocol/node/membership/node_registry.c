#include <stdio.h>

#include "protocol/node/maintenance/node_maintenance.h"
#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/node/propose/node_propose.h"

/* Keeps the registry of peers in step with the node table. The table has a record for each name that
 * ever joined, while the registry is limited: pods with new names would fill it over the years, and the
 * next one would stay unknown (behaviour.md 9.2).
 *
 * So the leader removes the records of nodes that have been gone for long, one at a time. While the
 * table has more records than the registry has room, members of consensus take precedence over nodes
 * that are gone. */

#define PAGE_MAX 64

static bool removes_nodes(const struct rp_node *node)
{
    return node->traits->node_memory == RP_NODES_FORGOTTEN;
}

/* Is it this node, or a member of consensus? A pod that came back under another name kept its raft id,
 * so its old name has no seat. */
static bool has_seat(const struct rp_node *node, const struct rp_node_record *record)
{
    if (record == NULL) {
        return false;
    }
    return rp_view_equal(record->id, node_id(node)) ||
           (record->raft_id != 0 &&
            node->ports.consensus.is_member(node->ports.consensus.state, record->raft_id) &&
            rp_manifest_node_by_raft_id(node->manifest, record->raft_id) == record);
}

/* The longest silence first, then the oldest record. */
static bool goes_before(const struct rp_peer *left, const struct rp_peer *right)
{
    return left->failed_check_count != right->failed_check_count
               ? left->failed_check_count > right->failed_check_count
               : left->recorded_index < right->recorded_index;
}

/* The first to be removed of the nodes without a seat; NULL: all have one. */
static const struct rp_peer *find_dispensable(const struct rp_node *node)
{
    const struct rp_peer *found = NULL;
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        /* The cheap comparison first. */
        if (!peer->is_self && (found == NULL || goes_before(peer, found)) &&
            !has_seat(node, rp_manifest_node(node->manifest, peer->id))) {
            found = peer;
        }
    }
    return found;
}

/* ---- The registry ------------------------------------------------------------------------------ */

bool node_record_has_left(const struct rp_node_record *record)
{
    return rp_view_is(record->state, rp_peer_state_name(RP_PEER_LEAVING));
}

static int add_peer(struct rp_node *node, const struct rp_node_record *record)
{
    struct rp_peer_record peer = {
        .id = record->id,
        .role = record->role,
        .address = record->address,
        .state = record->state,
        .raft_id = record->raft_id,
        .recorded_index = record->index,
        .joined_unix_s = record->joined_unix_s,
        .is_bound_fetch = record->is_bound_fetch,
        .keeps_heartbeat = node->traits->heartbeat_state == RP_HEARTBEAT_STATE_HEALTHY,
        .unfitness =
            node->traits->role_holder == RP_ROLE_HOLDER_FITTEST ? RP_UNFIT_UNREADY : RP_FIT,
    };
    int error = rp_peers_register(node->peers, &peer);
    if (error == 0 && node_record_has_left(record)) {
        rp_peers_gone(node->peers, record->id);
    }
    return error;
}

/* False: all registered nodes take precedence. */
static bool make_room(struct rp_node *node, const struct rp_node_record *record)
{
    const struct rp_peer *peer = find_dispensable(node);
    bool may_replace =
        peer != NULL && (peer->failed_check_count > 0 || peer->recorded_index < record->index ||
                         has_seat(node, record));
    return may_replace && rp_peers_remove(node->peers, peer->id);
}

/* The record of a life that we know, of which the leader says that it has left. */
static bool is_departure(const struct rp_node *node, const struct rp_node_record *record)
{
    const struct rp_peer *peer = rp_peers_get(node->peers, record->id);
    return peer != NULL && peer->joined_unix_s == record->joined_unix_s &&
           peer->raft_id == record->raft_id && node_record_has_left(record);
}

/* A restore gives the records in the order of their names, and at a start the members of consensus are
 * not known yet: the next work looks again. */
void node_registry_take(struct rp_node *node, const struct rp_node_record *record)
{
    node->membership->is_name_held = false;
    if (is_departure(node, record)) {
        rp_peers_gone(node->peers, record->id);
        return;
    }
    int error = add_peer(node, record);
    node->membership->has_unregistered |= error == RP_ERR_NOMEM; /* The health check retries. */
    if (error != RP_ERR_FULL || !removes_nodes(node)) {
        return; /* the older releases: it stays unknown */
    }
    if (!node->membership->has_unregistered) {
        node_log(node, RP_LOG_WARN,
                 "the node table is full: departed nodes are omitted from the registry");
    }
    node->membership->has_unregistered = node->membership->has_new_unregistered = true;
    if (make_room(node, record)) {
        rp_ignore(add_peer(node, record)); /* no memory: the next work tries again */
    }
}

/* Adds a missing peer, or updates one whose last record could not be taken for lack of memory. */
static int register_node(struct rp_node *node, const struct rp_node_record *record)
{
    const struct rp_peer *peer = rp_peers_get(node->peers, record->id);
    bool has_room = rp_peers_count(node->peers) < RP_PEER_COUNT_MAX;
    bool is_due = peer != NULL
                      ? peer->recorded_index != record->index && !is_departure(node, record)
                      : has_room || (has_seat(node, record) && make_room(node, record));
    return is_due ? add_peer(node, record) : 0;
}

/* Members of consensus get the place of a node that is none; other nodes get what is free. */
static void register_missing(struct rp_node *node)
{
    const struct rp_node_record *records[PAGE_MAX];
    struct rp_view cursor = rp_view_make(NULL, 0);
    const size_t page_size = rp_limits_page(&node->traits->limits, PAGE_MAX);
    size_t count, failed_count = 0;
    do {
        count = rp_manifest_node_page(node->manifest, cursor, records, page_size);
        for (size_t row = 0; row < count; row += 1) {
            failed_count += register_node(node, records[row]) != 0;
            cursor = records[row]->id;
            rp_node_record_release(records[row]); /* the manifest keeps it through this call */
        }
    } while (count == page_size);
    node->membership->has_unregistered =
        failed_count > 0 || rp_manifest_node_count(node->manifest) > rp_peers_count(node->peers);
}

/* ---- Who has left ------------------------------------------------------------------------------- */

/* A goodbye reaches those that run at that time. The leader writes it into the node table, so that the
 * others know too, and those that start later. Who is back before the next health check has joined again,
 * and costs no command. */

/* NULL: the node table knows of all. */
static const struct rp_peer *find_departed(const struct rp_node *node)
{
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        const struct rp_node_record *record =
            peer->state == RP_PEER_LEAVING ? rp_manifest_node(node->manifest, peer->id) : NULL;
        if (record != NULL && !peer->is_self && !node_record_has_left(record)) {
            return peer;
        }
    }
    return NULL;
}

static void tell_departures(struct rp_node *node)
{
    struct node_membership *membership = node->membership;
    if (!membership->tells_departures || membership->departure.is_pending) {
        return;
    }
    const struct rp_peer *peer = node->phase == NODE_RUNNING ? find_departed(node) : NULL;
    membership->tells_departures = peer != NULL && node_consensus_status(node).is_leader;
    if (!membership->tells_departures) {
        return;
    }
    rp_buffer_reset(&node->command);
    const struct rp_view state = rp_view_text(rp_peer_state_name(RP_PEER_LEAVING));
    if (rp_command_encode_node_state(&node->command, peer->id, state) == 0) {
        node_membership_propose(node, &membership->departure);
    }
}

void node_registry_run(struct rp_node *node)
{
    if (node->membership->has_new_unregistered) {
        node->membership->has_new_unregistered = false;
        register_missing(node);
    }
    tell_departures(node);
}

/* ---- The node table ---------------------------------------------------------------------------- */

static void remove_record(struct rp_node *node, const struct rp_peer *peer)
{
    rp_buffer_reset(&node->command);
    if (rp_command_encode_remove_node(&node->command, peer->id) == 0) {
        node_log(node, RP_LOG_INFO,
                 "removing a node from the node table: it has been unreachable for a long time");
        node_membership_propose(node, &node->membership->removal);
    }
}

/* Reconciliation deletes entries of files that no known node holds. A node that is away may have the
 * last copy, so it stays known. */
static bool is_asked_for_files(const struct rp_node *node)
{
    return node->config.is_reconciliation_enabled && !node->config.is_reconciliation_dry_run;
}

/* Checks are counted, not time: a process that was paused has heard from nobody meanwhile. */
static bool is_gone_for_long(const struct rp_node *node, const struct rp_peer *peer)
{
    bool is_crowded = rp_manifest_node_count(node->manifest) >= node->traits->limits.crowded_nodes;
    if (!is_crowded && is_asked_for_files(node)) {
        return false;
    }
    const struct rp_limits *limits = &node->traits->limits;
    rp_time_ns patience_ns =
        (is_crowded ? limits->crowded_memory_s : limits->node_memory_s) * RP_NS_PER_S;
    return peer->failed_check_count * node->config.health_check_interval_ns >= patience_ns;
}

/* False at the first check of a leadership: joins in the log may not be applied yet. */
static bool is_settled_leader(struct rp_node *node)
{
    struct rp_consensus_status status = node_consensus_status(node);
    bool is_settled = status.is_leader && node->membership->removal_term == status.term;
    node->membership->removal_term = status.is_leader ? status.term : 0;
    return is_settled;
}

void node_registry_record_departures(struct rp_node *node)
{
    node->membership->tells_departures = node_consensus_status(node).is_leader;
    tell_departures(node);
}

void node_registry_check(struct rp_node *node)
{
    if (node->phase != NODE_RUNNING || !removes_nodes(node)) {
        return;
    }
    if (node->membership->has_unregistered) {
        register_missing(node);
    }
    if (!is_settled_leader(node)) {
        return;
    }
    node_registry_record_departures(node);
    if (!node->membership->removal.is_pending) {
        const struct rp_peer *peer = find_dispensable(node);
        if (peer != NULL && is_gone_for_long(node, peer)) {
            remove_record(node, peer);
        }
    }
}

/* ---- Two processes with one name --------------------------------------------------------------- */

/* behaviour.md 16: the name belongs to the one that was admitted later, and the other stays a member under its
 * alias. The leader can admit it as that, so it learns of it from the log, with no message that could be forged. */

static bool gives_aliases(const struct rp_node *node)
{
    return node->traits->shared_name == RP_SHARED_NAME_ALIAS;
}

bool node_alias_is_recorded(const struct rp_node *node, struct rp_view name, uint64_t raft_id)
{
    char text[RP_ALIAS_BYTES_MAX];
    const struct rp_node_record *record =
        rp_manifest_node(node->manifest, rp_alias_of(name, raft_id, text));
    return record != NULL && record->raft_id == raft_id;
}

/* The registry knows of the last change that this life has seen. The record of an alias outlasts that. */
bool node_had_name(const struct rp_node *node, struct rp_view name, uint64_t raft_id)
{
    const struct rp_peer *peer = rp_peers_get(node->peers, name);
    if (!gives_aliases(node) || peer == NULL || raft_id == 0) {
        return false;
    }
    return peer->former_raft_id == raft_id || node_alias_is_recorded(node, name, raft_id) ||
           (peer->is_self && node->membership->held_raft_id == raft_id);
}

/* The process with that raft id had the name, and a member that was admitted later has it now. */
static bool is_name_lost(const struct rp_node *node, struct rp_view name, uint64_t raft_id)
{
    const struct rp_node_record *holder = rp_manifest_node(node->manifest, name);
    return holder != NULL && holder->raft_id != raft_id && holder->is_bound_fetch &&
           !node_record_has_left(holder) && node_had_name(node, name, raft_id) &&
           node->ports.consensus.is_member(node->ports.consensus.state, holder->raft_id);
}

static void take_alias(struct rp_node *node)
{
    RP_ASSERT(node->alias.length_bytes == 0);
    node->alias = rp_alias_of(node_id(node), node_consensus_status(node).raft_id,
                              node->membership->alias_text);
    NODE_SEE(node, .kind = RP_SEE_ALIAS, .peer_id = node->alias);
    char text[RP_ALIAS_BYTES_MAX + 80];
    (void)snprintf(text, sizeof text,
                   "another process has joined with this node's name; continuing with alias %.*s",
                   (int)node->alias.length_bytes, (const char *)node->alias.bytes);
    node_log(node, RP_LOG_WARN, text);
    node_propose_rename(node);
    node_compact_rename(node);
    rp_peers_rename_self(node->peers, node->alias);
    node_discovery_again(node);
    node_kick(node);
}

static bool may_take_alias(const struct rp_node *node)
{
    return gives_aliases(node) && node->phase == NODE_RUNNING && node->alias.length_bytes == 0;
}

void node_alias_check(struct rp_node *node)
{
    if (node->membership->is_name_held || !may_take_alias(node)) {
        return;
    }
    const struct rp_node_record *holder = rp_manifest_node(node->manifest, node_id(node));
    if (holder == NULL) {
        return;
    }
    uint64_t raft_id = node_consensus_status(node).raft_id;
    if (holder->raft_id == raft_id) {
        node->membership->held_raft_id = raft_id;
        node->membership->is_name_held = true;
    } else if (is_name_lost(node, node_id(node), raft_id)) {
        take_alias(node);
    }
}

struct rp_view node_alias_settle(struct rp_node *node, const struct rp_join_request *request,
                                 char text[RP_ALIAS_BYTES_MAX])
{
    struct rp_view name = request->node_id;
    if (!request->is_bound_fetch) {
        return name; /* an older release would not go by an alias */
    }
    if (is_name_lost(node, name, request->raft_id)) {
        return rp_alias_of(name, request->raft_id, text);
    }
    if (may_take_alias(node) && rp_view_equal(name, node_id(node)) &&
        request->raft_id != node_consensus_status(node).raft_id) {
        take_alias(node);
        /* Before the newcomer's record: the others find their leader by the record with its raft id. */
        node_self_record_check(node);
    }
    return name;
}

struct rp_view rp_node_name(const struct rp_node *node)
{
    return node_id(node);
}
