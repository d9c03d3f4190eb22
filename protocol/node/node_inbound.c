#include "protocol/node/node_inbound.h"

#include "protocol/base/list.h"
#include "protocol/node/node_context.h"

static void destroy(struct node_inbound *inbound)
{
    struct rp_node *node = inbound->node;
    node_disarm(node, &inbound->timer);
    rp_frame_reader_clear(&inbound->reader);
    RP_LIST_REMOVE(node->inbound, inbound);
    RP_ASSERT(node->inbound_count > 0);
    node->inbound_count -= 1;
    rp_release(node->ports.alloc, inbound);
}

void node_inbound_end(struct node_inbound *inbound)
{
    node_link_close(&inbound->link);
    destroy(inbound);
}

void node_inbound_answer(struct node_inbound *inbound, const struct rp_message *message)
{
    struct rp_view frame;
    if (node_encode(inbound->node, message, &frame) == 0) {
        rp_ignore(node_link_send_view(&inbound->link, frame));
    }
}

void node_inbound_attach(struct node_inbound *inbound, const struct node_session_type *type,
                         void *session)
{
    inbound->type = type;
    inbound->link.vtable = &type->events;
    inbound->link.owner = session;
}

/* ---- The first frame --------------------------------------------------------------------------- */

static void on_timeout(void *context)
{
    node_inbound_end(context);
}

static void take_frame(struct node_inbound *inbound, const struct rp_frame *frame,
                       struct rp_view rest)
{
    struct rp_node *node = inbound->node;
    struct rp_message message;
    if (node_decode(node, frame, &message) != 0) {
        node_inbound_end(inbound); /* wire.md 1.2: silently */
        return;
    }
    node_disarm(node, &inbound->timer);
    node->on_request(inbound, &message, frame->payload, rest);
}

static void on_received(void *owner, struct rp_chunk chunk)
{
    struct node_inbound *inbound = owner;
    struct rp_view input = rp_chunk_view(chunk);
    struct rp_frame frame;
    bool is_out_of_memory = false;
    switch (rp_frame_reader_take(&inbound->reader, &input, &frame, &is_out_of_memory)) {
    case RP_FRAME_NEED_MORE: return;
    case RP_FRAME_FAILED: node_inbound_end(inbound); return;
    case RP_FRAME_READY: take_frame(inbound, &frame, input); return;
    }
}

static void on_ended(void *owner, int error)
{
    (void)error;
    node_inbound_end(owner);
}

static const struct node_link_owner FIRST_FRAME = {NULL, on_received, NULL, on_ended};

void node_inbound_accept(struct rp_node *node, rp_conn conn)
{
    struct node_inbound *inbound = NULL;
    if (node->is_accepting && node->inbound_count < RP_INBOUND_COUNT_MAX) {
        inbound = rp_allocate_zeroed(node->ports.alloc, sizeof *inbound);
    }
    if (inbound == NULL) {
        node->ports.net.abort(node->ports.net.state, conn);
        return;
    }
    inbound->node = node;
    node_link_init(&inbound->link, node, &FIRST_FRAME, inbound);
    node_timer_init(&inbound->timer, on_timeout, inbound);
    rp_frame_reader_init(&inbound->reader, node->ports.alloc);
    RP_LIST_ADD(node->inbound, inbound);
    node->inbound_count += 1;
    if (node_link_adopt(&inbound->link, conn) != 0) {
        destroy(inbound);
        return;
    }
    inbound->accepted_ns = node_now(node);
    inbound->number = ++node->accepted_count;
    rp_peers_accepted(node->peers, inbound->number);
    node_arm_after(node, &inbound->timer, RP_FIRST_FRAME_TIMEOUT_NS);
}

rp_time_ns rp_node_first_frame_wait(const struct rp_node *node)
{
    rp_time_ns now_ns = node_now(node);
    rp_time_ns longest_ns = 0;
    for (const struct node_inbound *inbound = node->inbound; inbound != NULL;
         inbound = inbound->next) {
        rp_time_ns age_ns = now_ns - inbound->accepted_ns;
        bool is_waiting = inbound->type == NULL;
        longest_ns = is_waiting && age_ns > longest_ns ? age_ns : longest_ns;
    }
    return longest_ns;
}

void node_inbound_end_all(struct rp_node *node, bool is_transfer_spared)
{
    for (struct node_inbound *inbound = node->inbound, *next; inbound != NULL; inbound = next) {
        next = inbound->next;
        if (inbound->type != NULL && inbound->type->is_transfer && is_transfer_spared) {
            continue;
        }
        if (inbound->type != NULL) {
            inbound->type->cancel(inbound->link.owner);
        }
        node_link_abort(&inbound->link);
        destroy(inbound);
    }
}
