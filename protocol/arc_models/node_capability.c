/* The one-way switch to staged compaction (trait compaction_commit; Arc's compaction_commit.go).
 *
 * A node advertises the capability when it joins, and a leader writes it into its own record. Every 10 s the leader
 * enables staging if all records have it. From then on, a leader that knows staging refuses a join without it.
 *
 * - A node that left gracefully has no record, so the switch does not wait for an older pod that is restarting.
 * - An older leader records a join without the capability, and a follower joins once in each process. Such a record
 *   blocks the switch until its node restarts or leads.
 * - A refused node is not removed. If it is still a member of consensus, it applies the commands that it knows.
 *
 * Not modelled: Arc also waits for members of consensus that have no record. It adds a member before the record, whereas
 * node_admit.c adds the record first. Arc also refuses the switch if an older node has joined since it was proposed.
 * In both cases the model shuts out an older node that Arc would wait for. */
#include "protocol/node/membership/node_membership_internal.h"

#define ENABLE_INTERVAL_NS (10 * RP_NS_PER_S)

static bool may_enable_staging(const struct rp_node *node)
{
    const struct rp_consensus_status status = node_consensus_status(node);
    return status.is_leader && !rp_manifest_is_staging(node->manifest) &&
           !node->membership->staging.is_pending && node->membership->older_join_count == 0 &&
           rp_manifest_node(node->manifest, node_id(node)) != NULL &&
           rp_manifest_can_all_stage(node->manifest);
}

static void on_staging_timer(void *context)
{
    struct rp_node *node = context;
    node_arm_after(node, &node->membership->staging_timer, ENABLE_INTERVAL_NS);
    if (!may_enable_staging(node)) {
        return;
    }
    rp_buffer_reset(&node->command);
    if (rp_command_encode_raw(&node->command, RP_CMD_ENABLE_STAGING, rp_view_text("{}")) == 0) {
        node_membership_propose(node, &node->membership->staging);
    }
}

void node_capability_start(struct rp_node *node)
{
    struct node_membership *membership = node->membership;
    node_timer_init(&membership->staging_timer, on_staging_timer, node);
    if (rp_release_can_stage(node->traits)) {
        node_arm_after(node, &membership->staging_timer,
                       membership->staging_delay_ns != 0 ? membership->staging_delay_ns
                                                         : ENABLE_INTERVAL_NS);
    }
}

void rp_node_set_staging_delay(struct rp_node *node, rp_time_ns delay_ns)
{
    if (node->membership != NULL) { /* A standalone node has none. */
        node->membership->staging_delay_ns = delay_ns;
    }
}

const char *node_capability_refusal(const struct rp_node *node,
                                    const struct rp_join_request *request)
{
    const bool is_required =
        rp_manifest_is_staging(node->manifest) || node->membership->staging.is_pending;
    return is_required && !request->can_stage ? "this cluster needs nodes that stage compaction"
                                              : NULL;
}

void node_capability_applied(struct rp_node *node)
{
    const bool is_staging = rp_manifest_is_staging(node->manifest);
    if (is_staging && !node->membership->was_staging) {
        NODE_SEE(node, .kind = RP_SEE_STAGING_ENABLED);
    }
    node->membership->was_staging = is_staging;
}
