#include "protocol/base/list.h"
#include "protocol/node/propose/node_propose_internal.h"
#include "protocol/registration/forward_server.h"

/* Proposals that others forward to us as their leader (behaviour.md 3). */

/* A proposal for another node; outlives its session when that ends first. */
struct forwarded_call {
    struct node_commit commit;
    struct rp_node *node;
    struct node_forwarded *session; /* NULL: gone */
    struct rp_timer timer;
    uint64_t ticket;
    struct forwarded_call *previous, *next; /* of its session */
};

struct node_forwarded {
    struct rp_node *node;
    struct node_inbound *inbound;
    struct rp_forward_server *server;
    struct rp_timer timer;
    struct forwarded_call *calls; /* those that are not answered */
};

static void step_session(struct node_forwarded *session, struct rp_forward_server_event *event);

static void answer_session(struct forwarded_call *call, int error)
{
    struct node_forwarded *session = call->session;
    if (session == NULL) {
        return;
    }
    RP_LIST_REMOVE(session->calls, call);
    call->session = NULL;
    struct rp_forward_server_event event = {
        .kind = RP_FORWARD_SERVER_EV_PROPOSED, .ticket = call->ticket, .error = error};
    step_session(session, &event);
}

static void on_forwarded_done(void *owner, int error)
{
    struct forwarded_call *call = owner;
    struct rp_node *node = call->node;
    RP_ASSERT(node->proposals->forwarded_count > 0);
    node->proposals->forwarded_count -= 1;
    node_disarm(node, &call->timer);
    answer_session(call, error);
    rp_release(node->ports.alloc, call);
}

static void on_forwarded_timeout(void *context)
{
    struct forwarded_call *call = context;
    node_commit_give_up(&call->commit);
    answer_session(call, RP_ERR_TIMEOUT);
}

static int begin_call(struct node_forwarded *session, uint64_t ticket, struct rp_view command)
{
    struct rp_node *node = session->node;
    struct forwarded_call *call = rp_allocate_zeroed(node->ports.alloc, sizeof *call);
    if (call == NULL) {
        return RP_ERR_NOMEM;
    }
    call->node = node;
    call->session = session;
    call->ticket = ticket;
    node_commit_init(&call->commit, node, on_forwarded_done, call);
    node_timer_init(&call->timer, on_forwarded_timeout, call);
    int error = node_commit_begin(&call->commit, command);
    if (error != 0) {
        rp_release(node->ports.alloc, call);
        return error;
    }
    node_arm_after(node, &call->timer, RP_PROPOSE_TIMEOUT_NS);
    RP_LIST_ADD(session->calls, call);
    node->proposals->forwarded_count += 1;
    return 0;
}

size_t node_forwarded_count(const struct rp_node *node)
{
    return node->proposals->forwarded_count;
}

static void propose_for(struct node_forwarded *session, uint64_t ticket, struct rp_view command)
{
    int error = begin_call(session, ticket, command);
    if (error != 0) {
        struct rp_forward_server_event event = {.kind = RP_FORWARD_SERVER_EV_PROPOSED,
                                                .now_ns = node_now(session->node),
                                                .ticket = ticket,
                                                .error = error};
        rp_forward_server_step(session->server, &event);
    }
}

static void destroy_session(void *context)
{
    struct node_forwarded *session = context;
    struct rp_node *node = session->node;
    for (struct forwarded_call *call = session->calls; call != NULL; call = call->next) {
        call->session = NULL;
        node_commit_give_up(&call->commit);
        node_disarm(node, &call->timer);
    }
    node_disarm(node, &session->timer);
    rp_forward_server_free(session->server);
    rp_release(node->ports.alloc, session);
}

static void see_judged(struct rp_node *node, const struct rp_forward_server_action *action)
{
    if (action->verdict == RP_FORWARD_WRONG_PROCESS) {
        NODE_SEE(node, .kind = RP_SEE_WRONG_PROCESS, .code = rp_view_text("forward"),
                 .peer_id = action->sender);
        return;
    }
    bool is_authentic =
        action->verdict == RP_FORWARD_PROPOSE || action->verdict > RP_FORWARD_REPLAY;
    NODE_SEE(node, .kind = is_authentic ? RP_SEE_REQUEST_ACCEPTED : RP_SEE_REQUEST_REFUSED,
             .code = rp_view_text("forward"),
             .value = is_authentic ? (uint64_t)action->timestamp : (uint64_t)action->verdict,
             .peer_id = action->sender, .nonce = action->nonce,
             .sha256 = is_authentic ? action->nonce : rp_view_make(NULL, 0));
    if (action->verdict == RP_FORWARD_OVERTAKEN) {
        NODE_SEE(node, .kind = RP_SEE_OVERTAKEN, .code = rp_view_text("forward"),
                 .peer_id = action->sender);
    }
}

static void end_session(struct node_forwarded *session)
{
    struct node_inbound *inbound = session->inbound;
    destroy_session(session);
    node_inbound_end(inbound);
}

static void run_session(struct node_forwarded *session)
{
    struct rp_node *node = session->node;
    struct rp_forward_server_action action;
    while (rp_forward_server_next(session->server, &action)) {
        switch (action.kind) {
        case RP_FORWARD_SERVER_DO_JUDGED: see_judged(node, &action); break;
        case RP_FORWARD_SERVER_DO_PROPOSE: propose_for(session, action.ticket, action.data); break;
        case RP_FORWARD_SERVER_DO_SEND:
            /* After a missing answer, the sender would take each answer for that of an earlier request. */
            if (node_link_send_view(&session->inbound->link, action.data) != 0) {
                end_session(session);
                return;
            }
            break;
        case RP_FORWARD_SERVER_DO_CLOSE: end_session(session); return;
        }
    }
    node_arm_at(node, &session->timer, rp_forward_server_deadline(session->server));
}

static void step_session(struct node_forwarded *session, struct rp_forward_server_event *event)
{
    event->now_ns = node_now(session->node);
    rp_forward_server_step(session->server, event);
    run_session(session);
}

static void on_session_timer(void *context)
{
    struct rp_forward_server_event event = {.kind = RP_FORWARD_SERVER_EV_TIMER};
    step_session(context, &event);
}

static bool host_track_nonce(void *context, struct rp_view sender, struct rp_view nonce,
                             int64_t timestamp)
{
    struct rp_node *node = context;
    return rp_nonce_cache_track(node->nonces, RP_AUTH_FORWARD, sender, nonce, timestamp,
                                node_now(node), node_wall_s(node)) == RP_NONCE_FRESH;
}

static bool host_has_consensus(void *context)
{
    (void)context;
    return true;
}

bool node_find_sender(void *context, struct rp_view sender, struct rp_view *role_out)
{
    const struct rp_node *node = context;
    const struct rp_peer *peer = rp_peers_get(node->peers, sender);
    const struct rp_node_record *record =
        node->traits->forward_identity == RP_FORWARD_IDENTITY_NODE_TABLE
            ? rp_manifest_node(node->manifest, sender)
            : NULL;
    if (record != NULL) {
        *role_out = record->role;
    } else if (peer != NULL) {
        *role_out = peer->role;
    }
    return record != NULL || peer != NULL;
}

static uint64_t host_term(void *context)
{
    return node_consensus_status(context).term;
}

static bool host_is_leader(void *context)
{
    const struct rp_node *node = context;
    return node_consensus_status(node).is_leader;
}

/* A leader that lost and regained its leadership has missed commands in between, so older connections no
 * longer count. */
void node_forwarded_leader_changed(struct rp_node *node)
{
    struct node_proposals *proposals = node->proposals;
    struct rp_consensus_status status = node_consensus_status(node);
    if (status.is_leader && status.term != proposals->forward_term) {
        proposals->forward_term = status.term;
        proposals->forward_floor = node->accepted_count;
    }
}

static enum rp_order_verdict host_judge_order(void *context, struct rp_view sender,
                                              struct rp_view nonce, uint64_t stated_session)
{
    return node_judge_order(context, RP_AUTH_FORWARD, sender, nonce, stated_session);
}

static enum rp_forward_verdict host_judge_connection(void *context, struct rp_view sender,
                                                     uint64_t connection)
{
    struct rp_node *node = context;
    const struct rp_peer *peer = rp_peers_get(node->peers, sender);
    node_forwarded_leader_changed(node); /* consensus may not have reported it yet */
    if (connection <= node->proposals->forward_floor) {
        return RP_FORWARD_WRONG_TERM;
    }
    if (peer == NULL || connection < peer->forward_connection) {
        return RP_FORWARD_OVERTAKEN;
    }
    rp_peers_forwarded(node->peers, sender, connection);
    return RP_FORWARD_PROPOSE;
}

static void on_received(void *session, struct rp_chunk chunk)
{
    struct rp_forward_server_event event = {.kind = RP_FORWARD_SERVER_EV_RECEIVED,
                                            .payload = rp_chunk_view(chunk)};
    step_session(session, &event);
}

static void on_ended(void *session, int error)
{
    (void)error;
    struct rp_forward_server_event event = {.kind = RP_FORWARD_SERVER_EV_ENDED};
    step_session(session, &event);
}

static const struct node_session_type SESSION = {
    .events = {.received = on_received, .ended = on_ended}, .cancel = destroy_session};

void node_forwarded_begin(struct node_inbound *inbound, struct rp_view payload, struct rp_view rest)
{
    struct rp_node *node = inbound->node;
    struct node_forwarded *session = rp_allocate_zeroed(node->ports.alloc, sizeof *session);
    struct rp_forward_host host = {
        .traits = node->traits,
        .auth = node->auth,
        .cluster = node->cluster,
        .self_id = node_id(node),
        .process = node->process,
        .alloc = node->ports.alloc,
        .context = node,
        .now_unix_s = node_propose_now_unix_s,
        .track_nonce = host_track_nonce,
        .has_consensus = host_has_consensus,
        .find_sender = node_find_sender,
        .is_leader = host_is_leader,
        .term = host_term,
        .is_bound_sender = node_is_bound_sender,
        .judge_order = host_judge_order,
        .judge_connection = host_judge_connection,
        .connection = inbound->number,
    };
    if (session == NULL || rp_forward_server_new(&host, &session->server) != 0) {
        rp_release(node->ports.alloc, session);
        node_inbound_end(inbound);
        return;
    }
    session->node = node;
    session->inbound = inbound;
    node_timer_init(&session->timer, on_session_timer, session);
    node_inbound_attach(inbound, &SESSION, session);
    struct rp_forward_server_event event = {
        .kind = RP_FORWARD_SERVER_EV_FIRST, .now_ns = node_now(node), .payload = payload};
    rp_forward_server_step(session->server, &event);
    if (rest.length_bytes != 0) {
        event.kind = RP_FORWARD_SERVER_EV_RECEIVED;
        event.payload = rest;
        rp_forward_server_step(session->server, &event);
    }
    run_session(session);
}
