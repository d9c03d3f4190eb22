/* Chooses the primary writer as Arc's writer_failover.go does (RP_FAILOVER_COUNTED).
 *
 * The leader checks every 5 s, whatever health_check_interval is. It fills a vacant role at once. A leave notice that
 * reaches a leader vacates the role, so the notice of a primary that itself leads does not. A primary that is not
 * healthy is replaced at the third failed check, if failover_enabled is set, and not within failover_cooldown of this
 * leader's last failover.
 *
 * Not modelled: the license, failover_timeout, and the hand-over that an operator can request. */
#include "protocol/node/membership/node_membership_internal.h"
#include "protocol/node/propose/node_propose.h"

#define CHECK_INTERVAL_NS (5 * RP_NS_PER_S)
#define FAILED_CHECKS_MAX 3u
#define FENCE_BARRIER_NS  (15 * RP_NS_PER_S)
/* A failover ends this long after its command has been applied. */
#define PROPAGATION_NS (500 * RP_NS_PER_MS)

static bool is_healthy_writer(const struct rp_peer *peer)
{
    return peer != NULL && rp_view_is(peer->role, "writer") &&
           (peer->is_self || peer->state == RP_PEER_HEALTHY);
}

/* Only a former primary has this state, and only until it joins again. */
static bool is_marked_standby(const struct rp_node *node, const struct rp_peer *peer)
{
    const struct rp_node_record *record = rp_manifest_node(node->manifest, peer->id);
    return record != NULL && rp_view_is(record->writer_state, "standby");
}

static bool is_preferred(const struct rp_node *node, const struct rp_peer *peer,
                         const struct rp_peer *other)
{
    const bool is_standby = is_marked_standby(node, peer);
    return is_standby != is_marked_standby(node, other) ? is_standby
                                                        : rp_view_compare(peer->id, other->id) < 0;
}

static void on_promoted(struct rp_node_proposal *proposal, int error)
{
    struct rp_node *node = proposal->context;
    struct node_failover *failover = &node->membership->failover;
    failover->is_pending = false;
    if (error == 0 && !node->is_dead) {
        failover->failed_check_count = 0;
        if (failover->is_replacing) {
            failover->cooldown_end_ns =
                node_now(node) + PROPAGATION_NS + node->config.failover_cooldown_ns;
        }
    }
}

/* Promotes a healthy writer other than `former`, which is empty if the role is vacant. */
static void promote(struct rp_node *node, struct rp_view former, bool is_replacing)
{
    struct node_failover *failover = &node->membership->failover;
    const struct rp_peer *chosen = NULL;
    size_t cursor = 0;
    for (const struct rp_peer *peer; (peer = rp_peers_next(node->peers, &cursor)) != NULL;) {
        if (is_healthy_writer(peer) && !rp_view_equal(peer->id, former) &&
            (chosen == NULL || is_preferred(node, peer, chosen))) {
            chosen = peer;
        }
    }
    rp_buffer_reset(&node->command);
    if (chosen != NULL &&
        rp_command_encode_role(&node->command, RP_CMD_PROMOTE_WRITER, chosen->id, former) == 0) {
        failover->is_pending = true;
        failover->is_replacing = is_replacing;
        failover->proposal.done = on_promoted;
        failover->proposal.context = node;
        rp_node_propose(node, &failover->proposal, rp_buffer_view(&node->command));
    }
}

static void check_primary(struct rp_node *node)
{
    struct node_failover *failover = &node->membership->failover;
    const struct rp_node_record *primary = rp_manifest_primary_writer(node->manifest);
    if (primary == NULL) {
        promote(node, rp_view_make(NULL, 0), false);
    } else if (node->traits->failover == RP_FAILOVER_HANDED_OVER &&
               rp_node_is_delaying_stop(node) && rp_view_equal(primary->id, node_id(node))) {
        promote(node, primary->id, false);
    } else if (is_healthy_writer(rp_peers_get(node->peers, primary->id))) {
        failover->failed_check_count = 0;
    } else if (node->config.is_failover_enabled) {
        failover->failed_check_count += failover->failed_check_count < FAILED_CHECKS_MAX;
        if (failover->failed_check_count >= FAILED_CHECKS_MAX &&
            node_now(node) >= failover->cooldown_end_ns) {
            promote(node, primary->id, true);
        }
    }
}

static void on_timer(void *context)
{
    struct rp_node *node = context;
    struct node_failover *failover = &node->membership->failover;
    if (!node_consensus_status(node).is_leader) {
        failover->failed_check_count = 0;
    } else if (node->phase == NODE_RUNNING && !failover->is_pending) {
        check_primary(node);
    }
    node_arm_after(node, &failover->timer, CHECK_INTERVAL_NS);
}

void node_failover_start(struct rp_node *node)
{
    node_timer_init(&node->membership->failover.timer, on_timer, node);
    if (node->traits->failover >= RP_FAILOVER_COUNTED) {
        node_arm_after(node, &node->membership->failover.timer, CHECK_INTERVAL_NS);
    }
}

void node_failover_peer_failed(struct rp_node *node, const struct rp_peer *peer)
{
    const struct rp_node_record *primary = rp_manifest_primary_writer(node->manifest);
    node->membership->failover.failed_check_count += primary != NULL &&
                                                     rp_view_equal(primary->id, peer->id) &&
                                                     node_consensus_status(node).is_leader;
}

void node_failover_barrier_ended(void *owner, int error)
{
    struct node_failover *failover = owner;
    failover->passed_round = error == 0 ? failover->barrier_round : 0;
    failover->barrier_round = 0;
}

bool rp_node_pass_barrier(struct rp_node *node, uint64_t round)
{
    RP_ASSERT(round != 0);
    struct node_failover *failover = &node->membership->failover;
    if (failover->passed_round != round && failover->barrier_round == 0 &&
        node->phase == NODE_RUNNING) {
        failover->barrier_round = round;
        node_barrier_begin(&failover->barrier, FENCE_BARRIER_NS);
    }
    return failover->passed_round == round;
}
