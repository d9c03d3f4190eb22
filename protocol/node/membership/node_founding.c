/* Decides whether a node with raft_bootstrap and no log forms a cluster (behaviour.md 17.3). Such a node may have lost
 * its volume, so it first sends a heartbeat to each seed address. The heartbeat names no known process, and the refusal
 * says whether its sender belongs to a cluster. Consensus starts when one does, or when all have been asked. */
#include "protocol/node/membership/node_membership_internal.h"

/* An address may be silent for a moment, or stand for several nodes, including this one. */
#define ATTEMPT_COUNT 4u

struct question {
    struct rp_node *node;
    size_t seed_index;
    unsigned attempt;
};

static void on_answer(void *owner, int error, const struct rp_frame *reply);

static int ask(struct question question)
{
    struct rp_node *node = question.node;
    void *owner;
    struct node_exchange_spec spec = {
        .address = node_seed_at(node, question.seed_index),
        .dial_timeout_ns = RP_HEARTBEAT_TIMEOUT_NS,
        .reply_timeout_ns = RP_HEARTBEAT_TIMEOUT_NS,
        .done = on_answer,
        .owner_bytes = sizeof question,
        .owner_out = &owner,
    };
    int error = node_heartbeat_encode(node, &(struct rp_heartbeat){0}, 0, &spec.frame);
    if (error == 0) {
        error = node_exchange_begin(node, &spec);
    }
    if (error == 0) {
        *(struct question *)owner = question;
        node->membership->founding_count += 1;
    }
    return error;
}

/* A peer that accepts the heartbeat has no process number, and cannot say whether it has a cluster. It counts as having
 * one. */
static bool shows_cluster(struct rp_node *node, const struct rp_frame *reply)
{
    struct rp_wrong_process refusal;
    return node_wrong_process_read(node, reply, &refusal)
               ? refusal.is_formed
               : reply != NULL && reply->type == RP_MSG_HEARTBEAT_ACK;
}

static void on_answer(void *owner, int error, const struct rp_frame *reply)
{
    struct question question = *(const struct question *)owner;
    struct rp_node *node = question.node;
    uint32_t *open_count = &node->membership->founding_count;
    if (*open_count == 0 || node->phase != NODE_RUNNING || node->is_stopping) {
        return;
    }
    const bool has_cluster = shows_cluster(node, reply);
    *open_count = has_cluster ? 0 : *open_count - 1;
    question.attempt += 1;
    error = 0; /* A failed exchange is an attempt like any other. */
    if (has_cluster) {
        node_log(node, RP_LOG_WARN,
                 "raft_bootstrap is ignored, because a seed address leads to an existing cluster");
    } else if (question.attempt < ATTEMPT_COUNT) {
        error = ask(question);
    }
    if (error == 0 && *open_count == 0) {
        error = node->ports.consensus.start(node->ports.consensus.state, !has_cluster);
    }
    if (error != 0) {
        node_crash(node, "consensus cannot start");
    }
}

bool node_founding_is_due(const struct rp_node *node)
{
    return node->config.is_raft_bootstrap && node_folder_is_checked(node) &&
           node_consensus_status(node).began_without_log && node_seed_at(node, 0).length_bytes != 0;
}

int node_founding_begin(struct rp_node *node)
{
    RP_ASSERT(node_founding_is_due(node));
    int error = 0;
    for (size_t index = 0; error == 0 && node_seed_at(node, index).length_bytes != 0; index += 1) {
        error = ask((struct question){.node = node, .seed_index = index});
    }
    return error;
}
