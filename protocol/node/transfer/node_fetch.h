/* One fetch from a peer: the fetch client with its connection and its timer (behaviour.md 6). The owner
 * decides what becomes of the answer. */
#ifndef REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_FETCH_H
#define REPLISIM_PROTOCOL_NODE_TRANSFER_NODE_FETCH_H

#include "protocol/manifest/command.h"
#include "protocol/membership/peers.h"
#include "protocol/node/node_call.h"
#include "protocol/node/node_connection.h"
#include "protocol/replication/fetch_client.h"

struct node_fetch_owner {
    /* Receives the peer's ack, a chunk of the body, or the final outcome. Returns false if this fetch is over; the
     * owner may have started another one. */
    bool (*act)(void *owner, const struct rp_fetch_action *action);
    /* Called after all actions of an event have been carried out. May be NULL. */
    void (*acted)(void *owner);
};

struct node_fetch {
    struct rp_node *node;
    const struct node_fetch_owner *vtable;
    void *owner;
    struct rp_fetch_client *client; /* NULL while nothing is being fetched */
    struct node_link link;
    struct rp_timer timer;
    char nonce[RP_NONCE_HEX];
    /* These members are only reported to observers. */
    struct rp_view path, peer_id;
    uint64_t byte_offset;
};

void node_fetch_init(struct node_fetch *fetch, struct rp_node *node,
                     const struct node_fetch_owner *vtable, void *owner);
/* Fills in the fields that all requests of a node share, and the timeout unless it is set.
 * An empty `peer_id` is not shown to observers. The request's texts and the path are borrowed until the fetch ends. Errors: as rp_fetch_client_new. */
RP_MUST_USE int node_fetch_prepare(struct node_fetch *fetch, struct rp_fetch_request *request,
                                   struct rp_view peer_id);
/* Starts the fetch by dialling the address. */
void node_fetch_begin(struct node_fetch *fetch, struct rp_view address);
/* Delivers an event from the owner. It must not be called from within `act`. */
void node_fetch_step(struct node_fetch *fetch, struct rp_fetch_event *event);
/* Closes the connection. Does nothing if no fetch is running. */
void node_fetch_end(struct node_fetch *fetch);
void node_fetch_break(struct node_fetch *fetch); /* as if the peer had reset the connection */

/* ---- Questions to peers (node_ask.c) --------------------------------------------------------- */

/* Returns when the peer last showed that it runs, by a heartbeat or a consensus message, or 0 if it never did. A wrong
 * clock or a blocked port stops only the heartbeats (behaviour.md 11). During catch-up, the leader's reports count too. */
rp_time_ns node_peer_heard_ns(const struct rp_node *node, const struct rp_peer *peer);

/* Finds a holder of a version of a file. The question goes to one peer after another, as a fetch request that
 * ends as soon as its ack is read, so nodes of every release can answer.
 *
 * What an answer proves:
 * - HELD: a peer has registered this very version, and a file of its size lies on that peer's disk
 *   and is not known there to be of another version. Nobody hashed it for this answer, unless `is_verifying` is
 *   set: then the whole body was received and hashed here, and not stored.
 * - BY_NONE: every other known node said that it has no such file. So it is also the answer where no other
 *   node is known. A node that has not joined yet, or whose record was removed, is not asked.
 * - UNTOLD: no peer confirmed that it holds the file, and some peer gave no clear answer. Unhealthy peers are
 *   not asked: they may hold the file all the same.
 * Each answer was true when the peer answered, and may change at once.
 *
 * An owner that can tolerate a mistake ignores nodes that are gone: `heard_since_ns`. One that cannot sets
 * `needs_proof`. A peer's running download then is no clear answer, and BY_NONE takes two passes over the peers, because
 * the last copy may move to a peer that has answered already. */

enum node_ask_answer { NODE_ASK_HELD, NODE_ASK_BY_NONE, NODE_ASK_UNTOLD };

/* The state of a search for a peer that holds a file. The owner embeds it, and runs one search at a time. */
struct node_ask {
    struct node_fetch fetch;
    const struct rp_file_entry *entry; /* owned reference; NULL while idle */
    uint64_t born_sequence;            /* the next peer to ask has at least this born_sequence */
    bool is_doubtful;                  /* a peer gave no clear answer, so it may hold the file */
    bool is_verifying;                 /* set by the owner: download and hash the file */
    bool needs_proof;                  /* set by the owner: see above */
    bool is_second_pass;
    bool is_reporting; /* not a search: tells one peer that its copy is corrupt */
    struct rp_hash *hash;
    struct node_call hash_call;
    size_t
        hashing_bytes; /* the length of the chunk that the fetch waits for in `hash_call`, or 0 */
    rp_time_ns asked_ns, received_ns; /* when the fetch began, and when its last bytes came */
    /* Unhealthy peers are ignored if node_peer_heard_ns is before this time. With 0, no peer is ignored. */
    rp_time_ns heard_since_ns;
    void (*answered)(void *owner, enum node_ask_answer answer);
    bool (*may_ask)(void *owner,
                    const struct rp_peer *peer); /* set by the owner; NULL allows all peers */
    /* If set, a fetch ends after RP_SOURCE_SAMPLE_NS, and this decides whether the answer is HELD. */
    bool (*sampled)(void *owner, const struct rp_peer *peer, const struct rp_fetch_action *end);
    void *owner;
};

/* `answered` is NULL, or is called once for each search and may begin the next one. It may be called from within
 * node_ask_begin, when there is no peer to ask. */
void node_ask_init(struct node_ask *ask, struct rp_node *node,
                   void (*answered)(void *owner, enum node_ask_answer answer), void *owner);
void node_ask_begin(struct node_ask *ask, const struct rp_file_entry *entry);
/* Reports to a peer that its copy had a wrong checksum (behaviour.md 7.4). This cancels any running search. `answered`
 * is not called. */
void node_ask_report(struct node_ask *ask, const struct rp_file_entry *entry,
                     struct rp_view peer_id);
static inline bool node_ask_is_open(const struct node_ask *ask)
{
    return ask->entry != NULL;
}
/* Cancels the running search, if any, without calling `answered`. */
void node_ask_end(struct node_ask *ask);
void node_ask_clear(struct node_ask *ask); /* cancels the query and frees its resources */

#endif
