#include "protocol/node/node_context.h"

#include "protocol/base/digits.h"
#include "protocol/wire/nonce.h"

int64_t node_wall_s(const struct rp_node *node)
{
    return node_wall_time(node).unix_s;
}

struct rp_wall_time node_wall_time(const struct rp_node *node)
{
    return rp_wall_time_of(node_wall_ns(node));
}

void node_timer_init(struct rp_timer *timer, void (*fire)(void *context), void *context)
{
    *timer = (struct rp_timer){.fire = fire, .context = context};
}

void node_disarm(struct rp_node *node, struct rp_timer *timer)
{
    if (rp_timer_is_armed(timer) && !node->is_dead) {
        node->ports.clock.disarm(node->ports.clock.state, timer);
    }
}

void node_arm_at(struct rp_node *node, struct rp_timer *timer, rp_time_ns deadline_ns)
{
    if (node->is_dead) {
        return;
    }
    if (deadline_ns == RP_TIME_NEVER) {
        node_disarm(node, timer);
    } else {
        node->ports.clock.arm(node->ports.clock.state, timer, deadline_ns);
    }
}

void node_arm_after(struct rp_node *node, struct rp_timer *timer, rp_time_ns delay_ns)
{
    if (!node->is_dead) {
        node_arm_at(node, timer, node_now(node) + delay_ns);
    }
}

void node_token(struct rp_node *node, char hex_out[RP_NONCE_HEX])
{
    uint8_t bytes[RP_NONCE_BYTES];
    node->ports.random.fill(node->ports.random.state, RP_RANDOM_NONCE, bytes, sizeof bytes);
    rp_hex_write(bytes, hex_out);
}

uint64_t node_numbering_session(const struct rp_node *node)
{
    return node->traits->request_numbers == RP_REQUESTS_NUMBERED
               ? node_consensus_status(node).session
               : 0;
}

void node_nonce(struct rp_node *node, enum rp_auth_kind kind, uint64_t process, uint64_t position,
                char nonce_hex_out[RP_NONCE_HEX])
{
    static_assert(RP_NONCE_HEX == RP_SHA256_HEX, "a nonce is written like a digest");
    uint8_t bytes[RP_NONCE_BYTES];
    node->ports.random.fill(node->ports.random.state, RP_RANDOM_NONCE, bytes, sizeof bytes);
    const bool is_in_series =
        kind == RP_AUTH_HEARTBEAT || kind == RP_AUTH_LEAVE || kind == RP_AUTH_FORWARD;
    const uint64_t session = is_in_series ? node_numbering_session(node) : 0;
    if (session != 0) {
        const uint32_t tag = rp_sender_tag(node_consensus_status(node).raft_id, session);
        const uint64_t count = ++node->request_counts[rp_request_series_of(kind)];
        rp_nonce_set_number(bytes, (struct rp_request_number){tag, count});
        position = kind == RP_AUTH_HEARTBEAT ? session : position;
    }
    if (node->process != 0) {
        rp_nonce_mark(bytes, process != 0 ? process : RP_PROCESS_UNKNOWN, position);
    }
    rp_hex_write(bytes, nonce_hex_out);
}

enum rp_order_verdict node_judge_order(struct rp_node *node, enum rp_auth_kind kind,
                                       struct rp_view sender, struct rp_view nonce,
                                       uint64_t stated_session)
{
    const struct rp_consensus_port *consensus = &node->ports.consensus;
    const struct rp_peer *peer = rp_peers_get(node->peers, sender);
    if (peer == NULL || !peer->is_bound_fetch || node_numbering_session(node) == 0) {
        return RP_ORDER_UNNUMBERED;
    }
    bool is_active = false;
    const uint64_t session = consensus->peer_session(consensus->state, peer->raft_id, &is_active);
    return rp_request_order_judge(rp_peers_order(node->peers, sender), kind, nonce, stated_session,
                                  peer->raft_id, session);
}

uint64_t node_process_of(const struct rp_node *node, struct rp_view peer_id)
{
    const struct rp_peer *peer = rp_peers_get(node->peers, peer_id);
    return peer == NULL ? 0 : peer->process;
}

uint64_t node_random_u64(struct rp_node *node, enum rp_random_purpose purpose)
{
    uint8_t bytes[8];
    uint64_t value = 0;
    node->ports.random.fill(node->ports.random.state, purpose, bytes, sizeof bytes);
    for (size_t at = 0; at < sizeof bytes; at += 1) {
        value = value << 8 | bytes[at];
    }
    return value;
}

/* behaviour.md 6.2, 5.1: returns true if running transfers can be cancelled, which depends on the release. */
bool node_transfers_hear_cancel(const struct rp_node *node, bool is_stop)
{
    enum rp_cancel_rule rule = node->traits->cancel_rule;
    return rule == RP_CANCEL_AT_ONCE || (rule == RP_CANCEL_AT_STOP && is_stop);
}

void node_log(struct rp_node *node, enum rp_log_level level, const char *text)
{
    if (node->ports.log.write != NULL) {
        node->ports.log.write(node->ports.log.state, level, rp_view_text(text));
    }
}

static const char *auth_kind_name(enum rp_auth_kind kind)
{
    switch (kind) {
    case RP_AUTH_JOIN: return "join";
    case RP_AUTH_LEAVE: return "leave";
    case RP_AUTH_HEARTBEAT: return "heartbeat";
    default: return "other";
    }
}

/* wire.md 8.2, 8.4, 8.5, 8.13, 8.14 */
enum node_request_verdict node_authenticate(struct rp_node *node, const struct rp_auth_tuple *tuple,
                                            struct rp_view mac, bool is_proven_besides)
{
    if (node->auth == NULL) {
        return NODE_REQUEST_ACCEPTED; /* wire.md 8.6: without a shared secret, every request is */
    }
    int64_t now_unix_s = node_wall_s(node);
    enum rp_auth_verdict verdict =
        rp_auth_check(node->auth, tuple, mac, now_unix_s, RP_MAC_TOLERANCE_S);
    bool is_authentic = verdict == RP_AUTH_OK && is_proven_besides;
    if (is_authentic && rp_nonce_is_misaddressed(tuple->nonce, node->process)) {
        NODE_SEE(node, .kind = RP_SEE_WRONG_PROCESS, .peer_id = tuple->node_id,
                 .code = rp_view_text(auth_kind_name(tuple->kind)));
        return NODE_REQUEST_WRONG_PROCESS;
    }
    if (is_authentic) {
        is_authentic =
            rp_nonce_cache_track(node->nonces, tuple->kind, tuple->node_id, tuple->nonce,
                                 tuple->timestamp, node_now(node), now_unix_s) == RP_NONCE_FRESH;
    }
    struct rp_observation seen = {
        .kind = is_authentic ? RP_SEE_REQUEST_ACCEPTED : RP_SEE_REQUEST_REFUSED,
        .code = rp_view_text(auth_kind_name(tuple->kind)),
        .peer_id = tuple->node_id,
        .nonce = tuple->nonce,
    };
    if (is_authentic) {
        seen.sha256 = tuple->nonce;
        seen.value = (uint64_t)tuple->timestamp;
    } else {
        seen.error = verdict == RP_AUTH_EXPIRED ? RP_ERR_TIME : RP_ERR_AUTH;
        seen.lsn = (uint64_t)tuple->timestamp;
    }
    node_see(node, &seen);
    if (is_authentic && tuple->kind != RP_AUTH_JOIN &&
        node_judge_order(node, tuple->kind, tuple->node_id, tuple->nonce, 0) ==
            RP_ORDER_OVERTAKEN) {
        NODE_SEE(node, .kind = RP_SEE_OVERTAKEN, .code = seen.code, .peer_id = tuple->node_id);
        return NODE_REQUEST_OVERTAKEN;
    }
    return is_authentic ? NODE_REQUEST_ACCEPTED : NODE_REQUEST_REFUSED;
}

/* behaviour.md 5.3: returns the log index of this node's latest join, or 0 if that is not applied yet. Receivers without
 * the index compare timestamps, so the notice is also dated no earlier than the join, unless that would make it stale. */
static uint64_t order_leave_notice(const struct rp_node *node, int64_t *timestamp)
{
    const struct rp_node_record *own = rp_manifest_node(node->manifest, node_id(node));
    const int64_t joined_s =
        node->joined_unix_s == 0 && own != NULL ? own->joined_unix_s : node->joined_unix_s;
    /* In the first second the record may still be that of an earlier process with the same timestamp. */
    const bool is_recent = *timestamp == joined_s || *timestamp - 1 == joined_s;
    if (joined_s > *timestamp && joined_s <= *timestamp + node->traits->limits.freshness_s) {
        *timestamp = joined_s;
    }
    return own != NULL && own->joined_unix_s == node->joined_unix_s && !is_recent ? own->index : 0;
}

int node_sign(struct rp_node *node, enum rp_auth_kind kind, uint64_t process,
              const struct rp_message *message, char nonce[RP_NONCE_HEX], int64_t *timestamp,
              char mac[RP_SHA256_HEX])
{
    if (node->auth == NULL) {
        *timestamp = 0;
        return 0;
    }
    *timestamp = node_wall_s(node);
    const bool is_ordered =
        kind == RP_AUTH_LEAVE && node->traits->fetch_binding == RP_FETCH_BINDING_ADDRESSEE;
    node_nonce(node, kind, process, is_ordered ? order_leave_notice(node, timestamp) : 0, nonce);
    NODE_SEE(node, .kind = RP_SEE_SIGNED, .code = rp_view_text(auth_kind_name(kind)),
             .sha256 = rp_view_make(nonce, RP_NONCE_HEX), .value = (uint64_t)*timestamp);
    struct rp_auth_tuple tuple = {
        .kind = kind,
        .nonce = rp_view_make(nonce, RP_NONCE_HEX),
        .node_id = node_id(node),
        .cluster = node->cluster,
        .timestamp = *timestamp,
        .message = message,
    };
    return rp_auth_sign(node->auth, &tuple, mac);
}

struct rp_view node_mac_view(const struct rp_node *node, const char *text, size_t length_bytes)
{
    return rp_view_make(text, node->auth == NULL ? 0 : length_bytes);
}

int node_encode(struct rp_node *node, const struct rp_message *message, struct rp_view *frame_out)
{
    rp_buffer_reset(&node->frame);
    int error = rp_message_encode(node->traits, message, &node->frame);
    *frame_out = rp_buffer_view(&node->frame);
    return error;
}

int node_decode(struct rp_node *node, const struct rp_frame *frame, struct rp_message *message_out)
{
    rp_arena_reset(&node->scratch);
    return rp_message_decode(node->traits, frame->type, frame->payload, &node->scratch,
                             message_out);
}

bool node_is_bound_sender(void *context, struct rp_view sender)
{
    const struct rp_node *node = context;
    const struct rp_node_record *record = rp_manifest_node(node->manifest, sender);
    if (record != NULL) {
        return record->is_bound_fetch;
    }
    const struct rp_consensus_status status = node_consensus_status(node);
    return !status.has_leader || status.applied_index < status.commit_index;
}

void node_read_close(struct rp_node *node, rp_store_handle *reader)
{
    if (*reader != 0 && !node->is_dead) {
        node->ports.store.read_close(node->ports.store.state, *reader);
    }
    *reader = 0;
}

/* ---- Work ---------------------------------------------------------------------------------------- */

void node_work(struct rp_node *node)
{
    if (node_is_ended(node)) {
        return;
    }
    node->is_working = true;
    node->work(node);
    node->is_working = false;
}

void node_settle(struct rp_node *node)
{
    if (!node->is_working) {
        node_work(node);
    }
}

void node_kick(struct rp_node *node)
{
    if (!rp_timer_is_armed(&node->work_timer)) {
        node_arm_after(node, &node->work_timer, 0);
    }
}

void node_repair_soon(struct rp_node *node)
{
    if (node->phase == NODE_RUNNING && !rp_timer_is_armed(&node->repair_timer)) {
        node_arm_after(node, &node->repair_timer, RP_NS_PER_S);
    }
}

void node_crash(struct rp_node *node, const char *why)
{
    node->phase = NODE_STOPPED;
    node->is_accepting = node->is_flush_open = false;
    node_log(node, RP_LOG_ERROR, why);
    NODE_SEE(node, .kind = RP_SEE_CRASHED, .code = rp_view_text(why));
}

/* behaviour.md 11: a standalone node waits for no files. */
bool rp_node_is_ready(const struct rp_node *node)
{
    if (node->phase == NODE_STANDALONE) {
        return true;
    }
    return node->phase == NODE_RUNNING && rp_readiness_is_ready(node->readiness);
}

bool rp_node_is_delaying_stop(const struct rp_node *node)
{
    return node->has_delayed_stop && !node->is_stopping;
}
