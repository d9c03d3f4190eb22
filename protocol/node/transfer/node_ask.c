#include "protocol/node/transfer/node_fetch.h"

#include "protocol/node/node_context.h"

static void end_fetch(struct node_ask *ask)
{
    node_fetch_end(&ask->fetch);
    ask->hashing_bytes = 0;
}

void node_ask_end(struct node_ask *ask)
{
    end_fetch(ask);
    rp_file_entry_release(ask->entry);
    ask->entry = NULL;
}

static void finish_query_with_answer(struct node_ask *ask, enum node_ask_answer answer)
{
    node_ask_end(ask);
    if (ask->answered != NULL) {
        ask->answered(ask->owner, answer);
    }
}

/* Returns the next peer, in the order in which they became known. */
static const struct rp_peer *next_peer_to_query(struct node_ask *ask)
{
    size_t cursor = 0;
    const struct rp_peer *peer;
    while ((peer = rp_peers_next(ask->fetch.node->peers, &cursor)) != NULL) {
        if (!peer->is_self && peer->born_sequence >= ask->born_sequence &&
            (ask->may_ask == NULL || ask->may_ask(ask->owner, peer))) {
            ask->born_sequence = peer->born_sequence + 1;
            return peer;
        }
    }
    return NULL;
}

/* Returns false if the request cannot be sent. */
static bool send_request(struct node_ask *ask, const struct rp_peer *peer, int64_t byte_offset)
{
    end_fetch(ask);
    if (peer->address.length_bytes == 0 ||
        (ask->hash == NULL && node_hash_open(ask->fetch.node, &ask->hash) != 0)) {
        return false;
    }
    struct rp_fetch_request request = {
        .hash = ask->hash,
        .addressee = peer->id,
        .path = ask->entry->path,
        .sha256 = ask->entry->sha256,
        .size_bytes = ask->entry->size_bytes,
        .byte_offset = byte_offset,
        .is_prefix_hashed = byte_offset > 0,
        .fetch_timeout_ns = ask->sampled != NULL && !ask->is_reporting ? RP_SOURCE_SAMPLE_NS : 0,
    };
    if (node_fetch_prepare(&ask->fetch, &request, rp_view_make(NULL, 0)) != 0) {
        return false;
    }
    ask->asked_ns = ask->received_ns = node_now(ask->fetch.node);
    node_fetch_begin(&ask->fetch, peer->address);
    return true;
}

/* Returns the time since the peer's last consensus message, or RP_TIME_NEVER. */
static rp_time_ns consensus_silence(const struct rp_node *node, const struct rp_peer *peer)
{
    const struct rp_consensus_port *consensus = &node->ports.consensus;
    const struct rp_consensus_status status = node_consensus_status(node);
    /* A node that was renamed keeps its raft id, and its messages say nothing of the former name. */
    if (peer->raft_id == 0 || peer != rp_peers_get_by_raft_id(node->peers, peer->raft_id)) {
        return RP_TIME_NEVER;
    }
    if (status.has_leader && status.leader_raft_id == peer->raft_id) {
        return 0;
    }
    return status.session == 0 ? RP_TIME_NEVER
                               : consensus->peer_silence(consensus->state, peer->raft_id);
}

rp_time_ns node_peer_heard_ns(const struct rp_node *node, const struct rp_peer *peer)
{
    const rp_time_ns now_ns = node_now(node), silence_ns = consensus_silence(node, peer);
    rp_time_ns heard_ns = peer->has_heartbeat ? peer->last_heartbeat_ns : 0;
    if (rp_readiness_is_catching_up(node->readiness) && peer->heard_by_leader_ns > heard_ns) {
        heard_ns = peer->heard_by_leader_ns;
    }
    return silence_ns < now_ns - heard_ns ? now_ns - silence_ns : heard_ns;
}

static bool is_peer_long_silent(const struct node_ask *ask, const struct rp_peer *peer)
{
    return peer->state != RP_PEER_HEALTHY &&
           node_peer_heard_ns(ask->fetch.node, peer) < ask->heard_since_ns;
}

/* Returns true if a lack of memory has kept a node of the node table out of the registry. It may hold the file. */
static bool is_any_node_unregistered(const struct rp_node *node)
{
    const struct rp_node_record *record = NULL;
    struct rp_view id = rp_view_make(NULL, 0);
    while (rp_peers_count(node->peers) < RP_PEER_COUNT_MAX &&
           rp_manifest_node_page(node->manifest, id, &record, 1) == 1) {
        id = record->id;
        rp_node_record_release(record); /* the manifest keeps it through this call */
        if (rp_peers_get(node->peers, id) == NULL && !rp_view_equal(id, node_id(node))) {
            return true;
        }
    }
    return false;
}

static const struct rp_peer *next_peer_of_any_pass(struct node_ask *ask)
{
    const struct rp_peer *peer = next_peer_to_query(ask);
    if (peer == NULL && ask->needs_proof && !ask->is_doubtful && !ask->is_second_pass) {
        ask->is_second_pass = true;
        ask->born_sequence = 0;
        peer = next_peer_to_query(ask);
    }
    return peer;
}

static void note_answer(struct node_ask *ask, const struct rp_peer *peer, bool is_unclear)
{
    ask->is_doubtful |= is_unclear;
    if (peer != NULL && ask->sampled == NULL) {
        rp_peers_source(ask->fetch.node->peers, peer->id)->is_unclear = is_unclear;
    }
}

static void query_next_peer(struct node_ask *ask)
{
    const struct rp_peer *peer;
    while ((peer = next_peer_of_any_pass(ask)) != NULL) {
        if (peer->state == RP_PEER_HEALTHY && send_request(ask, peer, 0)) {
            return;
        }
        note_answer(ask, peer, !is_peer_long_silent(ask, peer));
    }
    finish_query_with_answer(ask, ask->is_doubtful ? NODE_ASK_UNTOLD : NODE_ASK_BY_NONE);
}

/* Returns the peer that was asked last, or NULL if it is no longer a member. */
static const struct rp_peer *last_queried_peer(const struct node_ask *ask)
{
    size_t cursor = 0;
    const struct rp_peer *peer;
    while ((peer = rp_peers_next(ask->fetch.node->peers, &cursor)) != NULL) {
        if (peer->born_sequence + 1 == ask->born_sequence) {
            return peer;
        }
    }
    return NULL;
}

/* Sends a follow-up request: to resume a download that outlasted one request, or to tell the peer that its copy had a
 * wrong checksum. */
static bool resume_or_report_bad_checksum(struct node_ask *ask, const struct rp_peer *peer,
                                          const struct rp_fetch_action *end)
{
    int64_t byte_offset = end->class == RP_FETCH_CLASS_CHECKSUM
                              ? ask->entry->size_bytes
                              : (int64_t)(ask->fetch.byte_offset + end->sunk_bytes);
    return end->sunk_bytes > 0 && send_request(ask, peer, byte_offset);
}

static void on_hashed_ahead(void *owner, int error)
{
    (void)error; /* after an error, the fetch client's update hashes the chunk */
    struct node_ask *ask = owner;
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_SUNK, .taken_bytes = ask->hashing_bytes};
    ask->hashing_bytes = 0;
    if (event.taken_bytes > 0 && !ask->fetch.node->is_dead) {
        node_fetch_step(&ask->fetch, &event);
    }
}

/* The body is only hashed, which the store does on another thread if it can. A call of an earlier fetch may still be
 * in flight. */
static void take_chunk(struct node_ask *ask, struct rp_chunk chunk)
{
    struct rp_node *node = ask->fetch.node;
    ask->received_ns = node_now(node);
    if (node->ports.store.hash_ahead != NULL && !ask->hash_call.is_in_flight) {
        ask->hashing_bytes = chunk.length_bytes;
        node_link_pause(&ask->fetch.link, true);
        NODE_STORE_HASHED(hash_ahead, &ask->hash_call, on_hashed_ahead, ask->hash, chunk);
        return;
    }
    struct rp_fetch_event event = {
        .kind = RP_FETCH_EV_SUNK, .now_ns = node_now(node), .taken_bytes = chunk.length_bytes};
    rp_fetch_client_step(ask->fetch.client, &event);
}

static bool on_fetch_action(void *owner, const struct rp_fetch_action *action)
{
    struct node_ask *ask = owner;
    const struct rp_fetch_ack *ack = rp_fetch_client_ack(ask->fetch.client);
    bool has_ack = action->kind == RP_FETCH_DO_REPORT_ACK;
    bool is_offered = has_ack && ack->is_version_asked;
    if (action->kind == RP_FETCH_DO_APPEND) {
        take_chunk(ask, action->chunk);
        return true;
    }
    if (is_offered && ask->is_verifying) {
        return true;
    }
    const struct rp_peer *peer = last_queried_peer(ask);
    if (ask->is_reporting) {
        node_ask_end(ask);
    } else if (peer != NULL && (has_ack                ? is_offered
                                : ask->sampled != NULL ? ask->sampled(ask->owner, peer, action)
                                                       : action->outcome == RP_FETCH_OK)) {
        finish_query_with_answer(ask, NODE_ASK_HELD);
    } else if (peer == NULL || has_ack || ask->sampled != NULL ||
               !resume_or_report_bad_checksum(ask, peer, action)) {
        note_answer(ask, peer, !has_ack || ack->is_ok || ack->code != RP_ACK_CODE_NOT_FOUND);
        ask->is_doubtful |= has_ack && ack->is_downloading && ask->needs_proof;
        query_next_peer(ask);
    }
    return false;
}

static void on_fetch_actions_done(void *owner)
{
    struct node_ask *ask = owner;
    node_settle(ask->fetch.node);
}

void node_ask_begin(struct node_ask *ask, const struct rp_file_entry *entry)
{
    RP_ASSERT(ask->entry == NULL);
    ask->entry = rp_file_entry_retain(entry);
    ask->born_sequence = 0;
    ask->is_second_pass = false;
    ask->is_reporting = false;
    ask->is_doubtful = is_any_node_unregistered(ask->fetch.node);
    query_next_peer(ask);
}

void node_ask_report(struct node_ask *ask, const struct rp_file_entry *entry,
                     struct rp_view peer_id)
{
    const struct rp_peer *peer = rp_peers_get(ask->fetch.node->peers, peer_id);
    node_ask_end(ask);
    ask->entry = rp_file_entry_retain(entry);
    ask->is_reporting = true;
    if (peer == NULL || !send_request(ask, peer, entry->size_bytes)) {
        node_ask_end(ask);
    }
}

void node_ask_init(struct node_ask *ask, struct rp_node *node,
                   void (*answered)(void *owner, enum node_ask_answer answer), void *owner)
{
    static const struct node_fetch_owner ANSWERS = {on_fetch_action, on_fetch_actions_done};
    *ask = (struct node_ask){.answered = answered, .owner = owner};
    node_fetch_init(&ask->fetch, node, &ANSWERS, ask);
    node_call_init(&ask->hash_call, node, ask);
}

void node_ask_clear(struct node_ask *ask)
{
    node_ask_end(ask);
    rp_hash_close(ask->hash);
    ask->hash = NULL;
}
