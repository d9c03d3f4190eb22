#include "protocol/node/node_connection.h"

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "protocol/node/node_context.h"
#include "protocol/node/node_inbound.h"

void node_link_init(struct node_link *link, struct rp_node *node,
                    const struct node_link_owner *vtable, void *owner)
{
    *link = (struct node_link){.node = node, .vtable = vtable, .owner = owner};
}

int node_link_adopt(struct node_link *link, rp_conn conn)
{
    struct rp_node *node = link->node;
    link->conn.number = conn;
    int error = rp_handles_add(&node->links, &link->conn);
    if (error != 0) {
        link->conn.number = 0;
        node->ports.net.abort(node->ports.net.state, conn);
    }
    return error;
}

int node_link_dial(struct node_link *link, struct rp_view address)
{
    struct rp_node *node = link->node;
    rp_conn conn = 0;
    int error = node->ports.net.dial(node->ports.net.state, address, &conn);
    return error != 0 ? error : node_link_adopt(link, conn);
}

static void drop_first_piece(struct node_link *link)
{
    struct node_link_piece *piece = link->first;
    link->first = piece->next;
    rp_block_release(piece->chunk.block);
    rp_release(link->node->ports.alloc, piece);
}

/* Forgets the handle. The caller closes the connection at the port, if it is still open. */
static void detach(struct node_link *link)
{
    RP_ASSERT(link->conn.number != 0);
    while (link->first != NULL) {
        drop_first_piece(link);
    }
    rp_handles_remove(&link->node->links, &link->conn);
    link->conn.number = 0;
}

static int keep_piece(struct node_link *link, struct rp_chunk chunk)
{
    struct node_link_piece *piece = rp_allocate(link->node->ports.alloc, sizeof *piece);
    if (piece == NULL) {
        return RP_ERR_NOMEM;
    }
    *piece = (struct node_link_piece){.chunk = chunk};
    (void)rp_block_retain(chunk.block);
    *(link->first == NULL ? &link->first : &link->last->next) = piece;
    link->last = piece;
    return 0;
}

/* Keeps a reference to the bytes that the port does not take at once. Errors: RP_ERR_NOMEM. */
static int send_chunk(struct node_link *link, struct rp_chunk chunk)
{
    if (link->conn.number == 0 || chunk.length_bytes == 0) {
        return 0;
    }
    size_t taken = 0;
    if (link->first == NULL) {
        const struct rp_net_port *net = &link->node->ports.net;
        taken = net->send(net->state, link->conn.number, chunk);
    }
    if (taken == chunk.length_bytes) {
        return 0;
    }
    return keep_piece(link, rp_chunk_slice(chunk, taken, chunk.length_bytes - taken));
}

size_t node_link_send_some(struct node_link *link, struct rp_chunk chunk)
{
    RP_ASSERT(link->first == NULL);
    if (link->conn.number == 0) {
        return chunk.length_bytes;
    }
    return link->node->ports.net.send(link->node->ports.net.state, link->conn.number, chunk);
}

int node_link_send_view(struct node_link *link, struct rp_view bytes)
{
    struct rp_block *block = NULL;
    int error = rp_block_copy(link->node->ports.alloc, bytes, &block);
    if (error == 0) {
        error = send_chunk(link, rp_chunk_of(block));
    }
    rp_block_release(block);
    return error;
}

void node_link_pause(struct node_link *link, bool is_paused)
{
    if (link->conn.number != 0 && !link->node->is_dead) {
        link->node->ports.net.pause(link->node->ports.net.state, link->conn.number, is_paused);
    }
}

void node_link_close(struct node_link *link)
{
    if (link->conn.number != 0) {
        rp_conn conn = link->conn.number;
        detach(link);
        if (!link->node->is_dead) {
            link->node->ports.net.close(link->node->ports.net.state, conn);
        }
    }
}

void node_link_abort(struct node_link *link)
{
    if (link->conn.number != 0) {
        rp_conn conn = link->conn.number;
        detach(link);
        if (!link->node->is_dead) {
            link->node->ports.net.abort(link->node->ports.net.state, conn);
        }
    }
}

/* ---- What the port calls ---------------------------------------------------------------------- */

static struct node_link *find(struct rp_node *node, rp_conn conn)
{
    return (struct node_link *)rp_handles_find(&node->links, conn);
}

static void on_accepted(void *context, rp_conn conn)
{
    node_inbound_accept(context, conn);
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct node_link *link = find(context, conn);
    if (link == NULL) {
        return;
    }
    if (error != 0) {
        detach(link);
    }
    if (link->vtable->connected != NULL) {
        link->vtable->connected(link->owner, error);
    }
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct node_link *link = find(context, conn);
    if (link != NULL && link->vtable->received != NULL) {
        link->vtable->received(link->owner, chunk);
    }
}

/* Sends what the port did not take before. True: nothing is left. */
static bool push_pieces(struct node_link *link)
{
    const struct rp_net_port *net = &link->node->ports.net;
    while (link->first != NULL) {
        struct node_link_piece *piece = link->first;
        size_t taken = net->send(net->state, link->conn.number, piece->chunk);
        if (taken < piece->chunk.length_bytes) {
            piece->chunk = rp_chunk_slice(piece->chunk, taken, piece->chunk.length_bytes - taken);
            return false;
        }
        drop_first_piece(link);
    }
    return true;
}

static void on_writable(void *context, rp_conn conn)
{
    struct node_link *link = find(context, conn);
    if (link != NULL && push_pieces(link) && link->vtable->drained != NULL) {
        link->vtable->drained(link->owner);
    }
}

static void on_ended(void *context, rp_conn conn, int error)
{
    struct node_link *link = find(context, conn);
    if (link == NULL) {
        return;
    }
    if (error != 0) {
        detach(link);
    }
    if (link->vtable->ended != NULL) {
        link->vtable->ended(link->owner, error);
    }
}

void node_link_events(struct rp_node *node, struct rp_net_events *events_out)
{
    events_out->context = node;
    events_out->accepted = on_accepted;
    events_out->connected = on_connected;
    events_out->received = on_received;
    events_out->writable = on_writable;
    events_out->ended = on_ended;
}

/* ---- Exchanges ------------------------------------------------------------------------------- */

struct node_exchange {
    struct node_link link;
    struct rp_node *node;
    struct rp_timer timer;
    struct rp_frame_reader reader;
    struct rp_block *frame;         /* owned, until it is sent */
    struct node_exchange_spec spec; /* its views are valid only while it begins */
    int dial_error;
    struct node_exchange *previous, *next;
    max_align_t owner_memory[];
};

static void destroy(struct node_exchange *exchange)
{
    struct rp_node *node = exchange->node;
    node_disarm(node, &exchange->timer);
    node_link_close(&exchange->link);
    rp_frame_reader_clear(&exchange->reader);
    rp_block_release(exchange->frame);
    RP_ASSERT(node->exchange_count > 0);
    node->exchange_count -= 1;
    rp_release(node->ports.alloc, exchange);
}

static void finish(struct node_exchange *exchange, int error, const struct rp_frame *reply)
{
    struct rp_node *node = exchange->node;
    /* `done` may advance a stop, which cancels the listed exchanges. */
    RP_LIST_REMOVE(node->exchanges, exchange);
    exchange->spec.done(exchange->spec.owner, error, reply);
    destroy(exchange);
    node_stop_advance(node);
}

static void on_exchange_timer(void *context)
{
    struct node_exchange *exchange = context;
    finish(exchange, exchange->dial_error != 0 ? exchange->dial_error : RP_ERR_TIMEOUT, NULL);
}

static void on_exchange_connected(void *owner, int error)
{
    struct node_exchange *exchange = owner;
    if (error == 0) {
        error = send_chunk(&exchange->link, rp_chunk_of(exchange->frame));
        rp_block_release(exchange->frame);
        exchange->frame = NULL;
    }
    if (error == 0 && exchange->spec.reply_timeout_ns != 0) {
        node_arm_after(exchange->node, &exchange->timer, exchange->spec.reply_timeout_ns);
    } else if (error != 0 || !exchange->spec.is_close_awaited) {
        finish(exchange, error, NULL);
    }
}

static void on_exchange_received(void *owner, struct rp_chunk chunk)
{
    struct node_exchange *exchange = owner;
    struct rp_view input = rp_chunk_view(chunk);
    struct rp_frame reply;
    bool is_out_of_memory = false;
    switch (rp_frame_reader_take(&exchange->reader, &input, &reply, &is_out_of_memory)) {
    case RP_FRAME_NEED_MORE: return;
    case RP_FRAME_FAILED:
        finish(exchange, is_out_of_memory ? RP_ERR_NOMEM : RP_ERR_SYNTAX, NULL);
        return;
    case RP_FRAME_READY: finish(exchange, 0, &reply); return;
    }
}

static void on_exchange_ended(void *owner, int error)
{
    finish(owner, error == 0 ? RP_ERR_CLOSED : error, NULL);
}

static const struct node_link_owner EXCHANGE_VTABLE = {on_exchange_connected, on_exchange_received,
                                                       NULL, on_exchange_ended};

int node_exchange_begin(struct rp_node *node, const struct node_exchange_spec *spec)
{
    struct node_exchange *exchange =
        rp_allocate_zeroed(node->ports.alloc, sizeof *exchange + spec->owner_bytes);
    if (exchange == NULL) {
        return RP_ERR_NOMEM;
    }
    exchange->node = node;
    exchange->spec = *spec;
    node_link_init(&exchange->link, node, &EXCHANGE_VTABLE, exchange);
    node_timer_init(&exchange->timer, on_exchange_timer, exchange);
    rp_frame_reader_init(&exchange->reader, node->ports.alloc);
    int error = rp_block_copy(node->ports.alloc, spec->frame, &exchange->frame);
    if (error != 0) {
        rp_release(node->ports.alloc, exchange);
        return error;
    }
    if (spec->owner_bytes != 0) {
        exchange->spec.owner = *spec->owner_out = exchange->owner_memory;
    }
    RP_LIST_ADD(node->exchanges, exchange);
    node->exchange_count += 1;
    exchange->dial_error = node_link_dial(&exchange->link, spec->address);
    /* When the dial fails at once, the timer reports it: `done` never runs inside this call. */
    node_arm_after(node, &exchange->timer, exchange->dial_error != 0 ? 0 : spec->dial_timeout_ns);
    return 0;
}

void node_exchange_cancel_all(struct rp_node *node)
{
    while (node->exchanges != NULL) {
        struct node_exchange *exchange = node->exchanges;
        RP_LIST_REMOVE(node->exchanges, exchange);
        if (exchange->spec.let_go != NULL) {
            exchange->spec.let_go(exchange->spec.owner);
        }
        destroy(exchange);
    }
}
