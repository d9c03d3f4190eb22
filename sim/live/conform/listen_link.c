#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/list.h"
#include "sim/live/conform/listen_internal.h"

static void free_link(struct listen_link *link)
{
    struct listener *listener = link->listener;
    listen_disarm(listener, &link->timer);
    if (link->state != NULL && link->type->clear != NULL) {
        link->type->clear(link->state);
    }
    free(link->state);
    rp_buffer_clear(&link->output);
    rp_frame_reader_clear(&link->reader);
    RP_LIST_REMOVE(listener->links, link);
    free(link);
}

void listen_link_close(struct listen_link *link)
{
    const struct rp_net_port *net = &link->listener->spec.net;
    net->close(net->state, link->conn);
    free_link(link);
}

void listen_link_abort(struct listen_link *link)
{
    const struct rp_net_port *net = &link->listener->spec.net;
    net->abort(net->state, link->conn);
    free_link(link);
}

static void on_timer(void *context)
{
    struct listen_link *link = context;
    link->type->timed(link);
}

static struct listen_link *new_link(struct listener *listener, const struct listen_link_type *type,
                                    void *state)
{
    struct listen_link *link = sim_calloc(1, sizeof *link);
    link->listener = listener;
    link->type = type;
    link->state = state;
    link->timer = (struct rp_timer){.fire = on_timer, .context = link};
    rp_frame_reader_init(&link->reader, sim_libc_alloc());
    rp_buffer_init(&link->output, sim_libc_alloc(), RP_FRAME_LENGTH_MAX + 4);
    RP_LIST_ADD(listener->links, link);
    return link;
}

struct listen_link *listen_link_dial(struct listener *listener, const struct listen_link_type *type,
                                     void *state)
{
    const struct rp_net_port *net = &listener->spec.net;
    struct listen_link *link = new_link(listener, type, state);
    if (net->dial(net->state, listener->spec.peer_address, &link->conn) != 0) {
        link->conn = 0; /* the dial failed: no network event matches 0, so the link will time out */
    }
    return link;
}

void listen_link_send(struct listen_link *link, struct rp_view bytes)
{
    const struct rp_net_port *net = &link->listener->spec.net;
    struct rp_block *block;
    RP_ASSERT(bytes.length_bytes > 0);
    sim_must_succeed(rp_block_copy(sim_libc_alloc(), bytes, &block));
    (void)net->send(net->state, link->conn, rp_chunk_of(block));
    rp_block_release(block);
}

bool listen_link_read_message(struct listen_link *link, struct rp_chunk chunk,
                              struct rp_message *message_out)
{
    struct listener *listener = link->listener;
    struct rp_view input = rp_chunk_view(chunk);
    struct rp_frame frame;
    bool is_out_of_memory = false;
    enum rp_frame_progress progress =
        rp_frame_reader_take(&link->reader, &input, &frame, &is_out_of_memory);
    if (progress == RP_FRAME_NEED_MORE) {
        return false;
    }
    rp_arena_reset(&listener->arena);
    bool is_message =
        progress == RP_FRAME_READY && rp_message_decode(listener->traits, frame.type, frame.payload,
                                                        &listener->arena, message_out) == 0;
    if (!is_message) {
        link->type->ended(link);
    }
    return is_message;
}

/* ---- Events of the port -------------------------------------------------------------------------- */

static struct listen_link *find_link_by_connection(struct listener *listener, rp_conn conn)
{
    struct listen_link *link = listener->links;
    while (link != NULL && link->conn != conn) {
        link = link->next;
    }
    return link;
}

static void on_accepted(void *context, rp_conn conn)
{
    struct listener *listener = context;
    struct listen_link *link = new_link(listener, &LISTEN_SERVER, NULL);
    link->conn = conn;
    listen_arm(listener, &link->timer, RP_FIRST_FRAME_TIMEOUT_NS);
}

static void on_connected(void *context, rp_conn conn, int error)
{
    struct listen_link *link = find_link_by_connection(context, conn);
    if (link == NULL) {
        return;
    }
    if (error != 0) {
        link->listener->status.is_down |= error == RP_ERR_REFUSED;
        link->type->ended(link);
    } else {
        link->type->connected(link);
    }
}

static void on_received(void *context, rp_conn conn, struct rp_chunk chunk)
{
    struct listen_link *link = find_link_by_connection(context, conn);
    if (link != NULL) {
        link->type->received(link, chunk);
    }
}

static void on_writable(void *context, rp_conn conn)
{
    (void)context;
    (void)conn;
}

static void on_ended(void *context, rp_conn conn, int error)
{
    (void)error;
    struct listen_link *link = find_link_by_connection(context, conn);
    if (link != NULL) {
        link->type->ended(link);
    }
}

void listen_links_init(struct listener *listener)
{
    listener->events = (struct rp_net_events){listener,    on_accepted, on_connected,
                                              on_received, on_writable, on_ended};
}
