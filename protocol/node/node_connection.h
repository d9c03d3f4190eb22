/* Connections of a node, both directions: one table from the port's handle to whoever owns it, and
 * the rest of a send that the port would not take at once. And short requests on connections of their
 * own. */
#ifndef REPLISIM_PROTOCOL_NODE_NODE_CONNECTION_H
#define REPLISIM_PROTOCOL_NODE_NODE_CONNECTION_H

#include "protocol/base/handles.h"
#include "protocol/ports.h"
#include "protocol/wire/frame.h"

struct rp_node;

/* Any member may be NULL. The owner may close its link from within any of them. */
struct node_link_owner {
    void (*connected)(void *owner, int error); /* not 0: the link is closed already */
    void (*received)(void *owner, struct rp_chunk chunk);
    void (*drained)(void *owner);          /* room again, and everything kept here was taken */
    void (*ended)(void *owner, int error); /* not 0: the link is closed already */
};

struct node_link_piece {
    struct node_link_piece *next;
    struct rp_chunk chunk; /* holds a reference */
};

struct node_link {
    struct rp_handle conn; /* first; its number is an rp_conn, 0: closed */
    struct rp_node *node;
    const struct node_link_owner *vtable;
    void *owner;
    struct node_link_piece *first, *last; /* not yet taken */
};

void node_link_init(struct node_link *link, struct rp_node *node,
                    const struct node_link_owner *vtable, void *owner);
/* Errors: as rp_net_port.dial, RP_ERR_NOMEM. */
RP_MUST_USE int node_link_dial(struct node_link *link, struct rp_view address);
RP_MUST_USE int node_link_adopt(struct node_link *link, rp_conn conn);
/* As the port's send, for owners that keep the rest themselves; nothing may be kept here. `drained`
 * follows when less than all was taken. A closed link takes everything. */
size_t node_link_send_some(struct node_link *link, struct rp_chunk chunk);
/* Copies the bytes into a block first. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int node_link_send_view(struct node_link *link, struct rp_view bytes);
void node_link_pause(struct node_link *link, bool is_paused);
void node_link_close(struct node_link *link); /* orderly; closed already: nothing */
void node_link_abort(struct node_link *link);
void node_link_events(struct rp_node *node, struct rp_net_events *events_out);

/* ---- Exchanges ------------------------------------------------------------------------------- */

/* One short request on a connection of its own, and at most one frame in answer: join, heartbeat,
 * leave (wire.md 5.1 to 5.3). Bounded by one deadline that was fixed when it began. */
struct node_exchange_spec {
    struct rp_view address;
    struct rp_view frame; /* copied */
    rp_time_ns dial_timeout_ns;
    rp_time_ns reply_timeout_ns; /* from connected; 0: send, close, do not read */
    bool is_close_awaited; /* with that 0: the peer closes first, within the time of the dial */
    /* Exactly once, from an event; `reply` is NULL unless a frame came (error 0), and is borrowed.
     * Without an awaited reply error 0 means that the bytes were handed over. */
    void (*done)(void *owner, int error, const struct rp_frame *reply);
    /* Instead of `done`, when it is cancelled: frees what the owner holds. May be NULL. */
    void (*let_go)(void *owner);
    void *owner;
    /* Not 0: the owner is so many bytes that live and end with the exchange. The caller fills them after the
     * begin, through `*owner_out`. */
    size_t owner_bytes;
    void **owner_out;
};

/* Errors: RP_ERR_NOMEM; those of a dial come through `done`. */
RP_MUST_USE int node_exchange_begin(struct rp_node *node, const struct node_exchange_spec *spec);
/* Ends all of the node's, each with `let_go`. */
void node_exchange_cancel_all(struct rp_node *node);

#endif
