/* Decides whether a node with raft_bootstrap and no log forms a cluster (behaviour.md 17.3). Such a node may have lost
 * its volume, so it first sends rounds of heartbeats to its seed addresses. These name no known process, and the refusal
 * says whether its sender belongs to a cluster. */
#include "protocol/node/membership/node_membership_internal.h"

/* Silence proves nothing: members may be restarting, and DNS may list them only half a minute after they are ready. */
#define PATIENCE_NS    (60 * RP_NS_PER_S)
#define ROUND_PAUSE_NS RP_NS_PER_S

struct question {
    struct rp_node *node;
    size_t seed_index;
};

static void start_consensus(struct rp_node *node, bool forms_cluster)
{
    struct node_founding *founding = &node->membership->founding;
    RP_ASSERT(founding->is_asking);
    founding->is_asking = false;
    if (!forms_cluster) {
        node_log(node, RP_LOG_WARN,
                 "raft_bootstrap is ignored, because a seed address leads to an existing cluster");
    }
    if (node->ports.consensus.start(node->ports.consensus.state, forms_cluster) != 0) {
        node_crash(node, "consensus cannot start");
    }
}

static bool is_asking(const struct rp_node *node)
{
    return node->membership->founding.is_asking && node->phase == NODE_RUNNING &&
           !node->is_stopping;
}

static void end_round(struct rp_node *node)
{
    struct node_founding *founding = &node->membership->founding;
    RP_ASSERT(founding->open_count == 0);
    if (founding->is_in_doubt && node_now(node) < founding->deadline_ns) {
        node_arm_after(node, &founding->timer, ROUND_PAUSE_NS);
    } else {
        start_consensus(node, true);
    }
}

/* A peer that closes without an answer has refused the heartbeat, and may well have a cluster. */
static void note_refusal(struct rp_node *node)
{
    struct node_founding *founding = &node->membership->founding;
    founding->deadline_ns = node_now(node) + PATIENCE_NS;
    if (!founding->was_refused) {
        node_log(node, RP_LOG_WARN,
                 "no cluster is formed while a seed address refuses this node: compare the clocks, "
                 "secrets and cluster names");
    }
    founding->was_refused = true;
}

static void on_answer(void *owner, int error, const struct rp_frame *reply)
{
    const struct question *question = owner;
    struct rp_node *node = question->node;
    struct node_founding *founding = &node->membership->founding;
    if (!is_asking(node)) {
        return;
    }
    struct rp_wrong_process answer;
    const bool is_answered = node_wrong_process_read(node, reply, &answer);
    /* A peer that accepts the heartbeat has no process number, and cannot say whether it has a cluster. */
    const bool is_accepted = reply != NULL && reply->type == RP_MSG_HEARTBEAT_ACK;
    if ((is_answered && answer.is_formed) || is_accepted || node->is_joined) {
        start_consensus(node, false);
        return;
    }
    if (error == RP_ERR_CLOSED) {
        note_refusal(node);
    }
    /* Any address but the peer's own may stand for further nodes. */
    founding->is_in_doubt |=
        !is_answered || !rp_view_equal(answer.coord_addr, node_seed_at(node, question->seed_index));
    RP_ASSERT(founding->open_count > 0);
    founding->open_count -= 1;
    if (founding->open_count == 0) {
        end_round(node);
    }
}

/* Returns false if memory is short. */
static bool ask(struct rp_node *node, size_t seed_index)
{
    void *owner;
    struct node_exchange_spec spec = {
        .address = node_seed_at(node, seed_index),
        .dial_timeout_ns = RP_HEARTBEAT_TIMEOUT_NS,
        .reply_timeout_ns = RP_HEARTBEAT_TIMEOUT_NS,
        .done = on_answer,
        .owner_bytes = sizeof(struct question),
        .owner_out = &owner,
    };
    if (node_heartbeat_encode(node, &(struct rp_heartbeat){0}, 0, &spec.frame) != 0 ||
        node_exchange_begin(node, &spec) != 0) {
        return false;
    }
    *(struct question *)owner = (struct question){node, seed_index};
    return true;
}

static void begin_round(void *context)
{
    struct rp_node *node = context;
    struct node_founding *founding = &node->membership->founding;
    if (!is_asking(node)) {
        return;
    }
    founding->is_in_doubt = false;
    for (size_t index = 0; node_seed_at(node, index).length_bytes != 0; index += 1) {
        if (ask(node, index)) {
            founding->open_count += 1;
        } else {
            founding->is_in_doubt = true;
            founding->deadline_ns = node_now(node) + PATIENCE_NS;
        }
    }
    if (founding->open_count == 0) {
        end_round(node);
    }
}

bool node_founding_is_due(const struct rp_node *node)
{
    return node->config.is_raft_bootstrap && !node->config.is_cluster_new &&
           node_folder_is_checked(node) && node_consensus_status(node).began_without_log &&
           node_seed_at(node, 0).length_bytes != 0;
}

void node_founding_begin(struct rp_node *node)
{
    RP_ASSERT(node_founding_is_due(node));
    struct node_founding *founding = &node->membership->founding;
    founding->is_asking = true;
    founding->deadline_ns = node_now(node) + PATIENCE_NS;
    node_timer_init(&founding->timer, begin_round, node);
    begin_round(node);
}
