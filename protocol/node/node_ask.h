/* Who holds this version of a file? One question goes to peer after peer, as an ordinary fetch request that
 * ends as soon as its ack is read, so nodes of every release can answer.
 *
 * What an answer proves:
 * - HELD: the named peer has registered this very version, and a file of its size lies on that peer's disk
 *   and is not known there to be of another version. Nobody hashed it for this answer, unless `is_verifying` is
 *   set: then the whole body was received and hashed here, and not stored.
 * - BY_NONE: every other known node said that it has no such file. So it is also the answer where no other
 *   node is known. A node that has not joined yet, or whose record was removed, is not asked.
 * - UNTOLD: nobody said that it holds it, and somebody did not answer, or not clearly. Unhealthy peers are
 *   not asked: they may hold the file all the same.
 * All of it was true when the peer answered, and may change at once.
 *
 * Whoever can bear a mistake leaves out nodes that are gone: `heard_since_ns`. */
#ifndef REPLISIM_PROTOCOL_NODE_NODE_ASK_H
#define REPLISIM_PROTOCOL_NODE_NODE_ASK_H

#include "protocol/manifest/command.h"
#include "protocol/node/node_fetch.h"

enum node_ask_answer { NODE_ASK_HELD, NODE_ASK_BY_NONE, NODE_ASK_UNTOLD };

/* Embedded in its owner; one question at a time. */
struct node_ask {
    struct node_fetch fetch;
    const struct rp_file_entry *entry; /* owned reference; NULL: nothing is asked */
    uint64_t born_sequence;            /* peers before it were asked */
    bool is_doubtful;                  /* one of them may hold it */
    bool is_verifying;                 /* set by the owner */
    bool is_reporting;                 /* only one peer is contacted */
    struct rp_hash *hash;
    rp_time_ns
        heard_since_ns; /* an unhealthy peer not heard from since then is no doubt; 0: any is */
    void (*answered)(void *owner, enum node_ask_answer answer, struct rp_view holder_id);
    void *owner;
};

/* `answered` comes once for each question, and may begin the next one. It may come from within
 * node_ask_begin, when there is nobody to ask. `holder_id` is borrowed for the call, and empty unless the
 * answer is HELD. */
void node_ask_init(struct node_ask *ask, struct rp_node *node,
                   void (*answered)(void *owner, enum node_ask_answer answer,
                                    struct rp_view holder_id),
                   void *owner);
void node_ask_begin(struct node_ask *ask, const struct rp_file_entry *entry);
/* Reports to a peer that its copy had a wrong checksum (behaviour.md 7.4), in place of any open question. `answered`
 * is not called. */
void node_ask_report(struct node_ask *ask, const struct rp_file_entry *entry,
                     struct rp_view peer_id);
static inline bool node_ask_is_open(const struct node_ask *ask)
{
    return ask->entry != NULL;
}
/* The question is dropped without an answer. Nothing is asked: nothing. */
void node_ask_end(struct node_ask *ask);
void node_ask_clear(struct node_ask *ask); /* ends it, and frees what it holds */

#endif
