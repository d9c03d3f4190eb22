/* Declarations shared by the files of this folder. */
#ifndef REPLISIM_PROTOCOL_NODE_PROPOSE_NODE_PROPOSE_INTERNAL_H
#define REPLISIM_PROTOCOL_NODE_PROPOSE_NODE_PROPOSE_INTERNAL_H

#include "protocol/node/node_context.h"
#include "protocol/node/propose/node_propose.h"
#include "protocol/registration/forward_client.h"

struct node_proposals {
    size_t forwarded_count; /* commits in progress for other nodes */
    /* node_propose.c */
    struct node_pending_proposal *pending; /* owned, newest first */
    /* The search for concluded proposals starts here, because no newer one is concluded. NULL if none is. */
    struct node_pending_proposal *newest_done;
    uint64_t next_request;
    bool is_stopped;              /* new proposals are refused, since nothing would cancel them */
    struct rp_timer answer_timer; /* delivers answers outside the caller's stack */
    struct rp_forward_client *forward;
    struct node_link link;
    struct rp_timer forward_timer;
    struct rp_buffer leader_address, leader_id;
    /* The leader and peer list that the two buffers above reflect. */
    uint64_t leader_raft_id, peers_version;

    /* node_propose.c: commits */
    uint64_t settled_term; /* our term as leader, once the whole log is applied */
    uint64_t settling_term;
    struct node_consensus_call settling_call;
    struct node_commit *first_commit, *last_commit; /* the waiting commits, in order */
    struct node_commit *appended; /* commits about files that are in the log, and not applied yet */

    /* node_forwarded.c: commands are accepted only on connections whose number is above `forward_floor`. Earlier
     * connections date from an earlier leader term. */
    uint64_t forward_floor, forward_term;
};

/* ---- Commits, node_propose.c ---- */

/* A commit is a leader's proposal, for itself or for a node that forwarded it (behaviour.md 3).
 *
 * The same registration may arrive twice, when the answer to the first one got lost. A second commit
 * would undo later changes of the file, so the duplicate is only acknowledged. The leader judges that, and whether a
 * rewrite is stale, by its manifest. So a command waits until every earlier entry that may concern one of its paths is
 * applied: those of earlier terms, and those that this leader has appended. Later commands wait behind it. */

/* The owner embeds this struct and must live until `done`. It carries one command at a time. */
struct node_commit {
    struct node_consensus_call call;
    struct rp_buffer command; /* kept while the commit waits for the log to be applied */
    const struct rp_command
        *decoded; /* owned reference; NULL unless the leader judges the command */
    struct node_commit *previous, *next; /* among the waiting or the appended commits */
    bool is_waiting, is_appended, is_given_up;
    int refusal; /* why the command is not proposed, or 0 */
    node_done_fn *done;
    void *owner;
};

/* `done` gets 0, the error of applying the command, or an error of the consensus port. */
void node_commit_init(struct node_commit *commit, struct rp_node *node, node_done_fn *done,
                      void *owner);
/* `done` is never called from within this function. Errors: RP_ERR_NOMEM, in which case nothing begins. */
RP_MUST_USE int node_commit_begin(struct node_commit *commit, struct rp_view command);
/* Abandons the commit: a command that still waits is not proposed. `done` is still called. */
void node_commit_give_up(struct node_commit *commit);

/* node_forwarded.c: looks up the role of a node that forwards a command. `context` is this node. Returns false if
 * this release does not know the sender. */
bool node_find_sender(void *context, struct rp_view sender, struct rp_view *role_out);
int64_t node_propose_now_unix_s(void *context); /* `context` is this node */

#endif
