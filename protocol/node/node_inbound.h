/* Inbound connections. The first frame must arrive within ten seconds, and decides which session takes the
 * connection over (wire.md 1.3). */
#ifndef REPLISIM_PROTOCOL_NODE_NODE_INBOUND_H
#define REPLISIM_PROTOCOL_NODE_NODE_INBOUND_H

#include "protocol/node/node_connection.h"
#include "protocol/wire/message.h"

struct node_session_type {
    struct node_link_owner events; /* the connection's events, once the session has taken over */
    /* Called when the connection is aborted. The session ends without an answer. */
    void (*cancel)(void *session);
    bool is_transfer; /* the session sends a file's contents */
};

struct node_inbound {
    struct rp_node *node;
    struct node_link link;
    struct rp_timer timer;
    struct rp_frame_reader reader;
    const struct node_session_type *type; /* NULL: the first frame has not come */
    rp_time_ns accepted_ns;
    uint64_t number; /* in the order of acceptance, from 1 */
    struct node_inbound *previous, *next;
};

/* The session gets all further events. It ends with node_inbound_end, or is cancelled. */
void node_inbound_attach(struct node_inbound *inbound, const struct node_session_type *type,
                         void *session);
/* Sends a message, or closes the connection if it cannot be encoded or sent. */
void node_inbound_answer(struct node_inbound *inbound, const struct rp_message *message);
/* Closes the connection (what was sent is delivered) and frees `inbound`. */
void node_inbound_end(struct node_inbound *inbound);

void node_inbound_accept(struct rp_node *node, rp_conn conn);
/* Aborts all inbound connections. `is_transfer_spared` exempts those that are sending a body. */
void node_inbound_end_all(struct rp_node *node, bool is_transfer_spared);

#endif
