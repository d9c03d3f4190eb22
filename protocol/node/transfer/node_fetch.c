#include "protocol/node/transfer/node_fetch.h"

#include "protocol/node/node_context.h"

static void connect_peer(struct node_fetch *fetch, struct rp_view address)
{
    int error = node_link_dial(&fetch->link, address);
    if (error != 0) {
        struct rp_fetch_event event = {
            .kind = RP_FETCH_EV_CONNECTED, .now_ns = node_now(fetch->node), .error = error};
        rp_fetch_client_step(fetch->client, &event);
    }
}

/* wire.md 8.13. The dial fails if the peer has been forgotten meanwhile. */
static void readdress(struct node_fetch *fetch, const struct rp_fetch_action *action)
{
    struct rp_node *node = fetch->node;
    const struct rp_peer *peer = rp_peers_get(node->peers, action->addressee);
    rp_peers_set_process(node->peers, action->addressee, action->process);
    node_nonce(node, RP_AUTH_FETCH, action->process, 0, fetch->nonce);
    rp_fetch_client_readdress(fetch->client, fetch->nonce);
    NODE_SEE(node, .kind = RP_SEE_REDIAL, .path = fetch->path, .peer_id = fetch->peer_id);
    connect_peer(fetch, peer != NULL ? peer->address : rp_view_text(""));
}

static void send_request(struct node_fetch *fetch, struct rp_chunk chunk)
{
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_SENT, .now_ns = node_now(fetch->node)};
    event.taken_bytes = node_link_send_some(&fetch->link, chunk);
    rp_fetch_client_step(fetch->client, &event);
}

static void run_fetch_client_actions(struct node_fetch *fetch, struct rp_view address)
{
    struct rp_fetch_action action;
    while (rp_fetch_client_next(fetch->client, &action)) {
        switch (action.kind) {
        case RP_FETCH_DO_CONNECT: connect_peer(fetch, address); break;
        case RP_FETCH_DO_READDRESS: readdress(fetch, &action); break;
        case RP_FETCH_DO_SEND: send_request(fetch, action.chunk); break;
        case RP_FETCH_DO_RESUME: node_link_pause(&fetch->link, false); break;
        case RP_FETCH_DO_CLOSE: node_link_close(&fetch->link); break;
        case RP_FETCH_DO_REPORT_ACK:
        case RP_FETCH_DO_APPEND:
        case RP_FETCH_DO_FINISH:
            if (!fetch->vtable->act(fetch->owner, &action)) {
                return;
            }
        }
    }
    node_arm_at(fetch->node, &fetch->timer, rp_fetch_client_deadline(fetch->client));
}

void node_fetch_step(struct node_fetch *fetch, struct rp_fetch_event *event)
{
    event->now_ns = node_now(fetch->node);
    rp_fetch_client_step(fetch->client, event);
    run_fetch_client_actions(fetch, rp_view_make(NULL, 0));
    if (fetch->vtable->acted != NULL) {
        fetch->vtable->acted(fetch->owner);
    }
}

/* ---- Events of connection and timer ------------------------------------------------------------ */

static void on_connected(void *owner, int error)
{
    struct node_fetch *fetch = owner;
    struct rp_fetch_event event = {
        .kind = RP_FETCH_EV_CONNECTED, .wall_unix_s = node_wall_s(fetch->node), .error = error};
    if (error == 0) { /* the request is signed once it is connected */
        NODE_SEE(fetch->node, .kind = RP_SEE_SIGNED, .code = rp_view_text("fetch"),
                 .path = fetch->path, .peer_id = fetch->peer_id,
                 .sha256 = rp_view_make(fetch->nonce, RP_NONCE_HEX),
                 .value = (uint64_t)event.wall_unix_s, .value2 = fetch->byte_offset);
    }
    node_fetch_step(fetch, &event);
}

static void on_received(void *owner, struct rp_chunk chunk)
{
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_RECEIVED, .chunk = chunk};
    node_fetch_step(owner, &event);
}

static void on_drained(void *owner)
{
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_WRITABLE};
    node_fetch_step(owner, &event);
}

static void on_connection_ended(void *owner, int error)
{
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_ENDED, .error = error};
    node_fetch_step(owner, &event);
}

void node_fetch_break(struct node_fetch *fetch)
{
    node_link_close(&fetch->link);
    on_connection_ended(fetch, RP_ERR_RESET);
}

static const struct node_link_owner VTABLE = {on_connected, on_received, on_drained,
                                              on_connection_ended};

static void on_timer(void *context)
{
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_TIMER};
    node_fetch_step(context, &event);
}

/* ---- Begin and end ----------------------------------------------------------------------------- */

void node_fetch_init(struct node_fetch *fetch, struct rp_node *node,
                     const struct node_fetch_owner *vtable, void *owner)
{
    *fetch = (struct node_fetch){.node = node, .vtable = vtable, .owner = owner};
    node_link_init(&fetch->link, node, &VTABLE, fetch);
    node_timer_init(&fetch->timer, on_timer, fetch);
}

int node_fetch_prepare(struct node_fetch *fetch, struct rp_fetch_request *request,
                       struct rp_view peer_id)
{
    struct rp_node *node = fetch->node;
    node_nonce(node, RP_AUTH_FETCH, node_process_of(node, request->addressee), 0, fetch->nonce);
    request->traits = node->traits;
    request->auth = node->auth;
    request->observer = node->observer;
    request->node_id = node_id(node);
    request->cluster = node->cluster;
    request->nonce = rp_view_make(fetch->nonce, RP_NONCE_HEX);
    if (request->fetch_timeout_ns == 0) {
        request->fetch_timeout_ns = node->config.replication_fetch_timeout_ns;
    }
    fetch->path = request->path;
    fetch->peer_id = peer_id;
    fetch->byte_offset = (uint64_t)request->byte_offset;
    return rp_fetch_client_new(request, node->ports.alloc, &fetch->client);
}

void node_fetch_begin(struct node_fetch *fetch, struct rp_view address)
{
    struct rp_fetch_event event = {.kind = RP_FETCH_EV_START, .now_ns = node_now(fetch->node)};
    rp_fetch_client_step(fetch->client, &event);
    run_fetch_client_actions(fetch, address);
}

void node_fetch_end(struct node_fetch *fetch)
{
    if (fetch->client != NULL) {
        node_disarm(fetch->node, &fetch->timer);
        node_link_close(&fetch->link);
        rp_fetch_client_free(fetch->client);
        fetch->client = NULL;
    }
}
