#include "protocol/uv/milestones.h"

#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/uv/ports/log.h"

/* Logs a new leader. If the leader is not in this node's member list yet, it is logged once it appears there. */
static void log_leader_change(struct real_join_progress_log *milestones)
{
    struct rp_consensus_status status = milestones->consensus->status(milestones->consensus->state);
    const struct rp_peer *peer = NULL;
    size_t cursor = 0;
    if (status.leader_raft_id == 0 || status.leader_raft_id == milestones->leader_raft_id) {
        return;
    }
    do {
        peer = rp_node_next_listed(milestones->node, &cursor);
    } while (peer != NULL && peer->raft_id != status.leader_raft_id);
    if (peer == NULL && !status.is_leader) {
        return;
    }
    milestones->leader_raft_id = status.leader_raft_id;
    if (status.is_leader) {
        real_log_printf(&milestones->log, RP_LOG_INFO, "this node leads the cluster");
        return;
    }
    real_log_printf(&milestones->log, RP_LOG_INFO, "%.*s leads the cluster",
                    REAL_LOG_VIEW(peer->id));
}

static void log_why_not_joined(struct real_join_progress_log *milestones, rp_time_ns now_ns)
{
    if (now_ns < milestones->complaint_ns || milestones->asked[0] == '\0') {
        return;
    }
    milestones->complaint_ns = now_ns + REAL_MILESTONES_PAUSE_NS;
    real_log_printf(&milestones->log, RP_LOG_WARN, "not yet a member of the cluster: %s: %s",
                    milestones->asked,
                    milestones->is_asked_own ? "is this node itself, and no other seed has answered"
                    : milestones->asked_error == RP_ERR_UNSUPPORTED ? "is not a replisim node"
                    : milestones->asked_error == 0 ? "answers, but has not admitted this node"
                                                   : rp_strerror(milestones->asked_error));
}

static void log_node_state_changes(void *context)
{
    struct real_join_progress_log *milestones = context;
    const struct rp_clock_port *clock = milestones->clock;
    rp_time_ns now_ns = clock->now_ns(clock->state);
    struct rp_node_inspection seen;
    rp_node_inspect(milestones->node, &seen);
    if (seen.is_joined && !milestones->is_member) {
        milestones->is_member = true;
        real_log_printf(&milestones->log, RP_LOG_INFO, "member of the cluster");
    }
    log_leader_change(milestones);
    if (seen.is_ready && !milestones->is_ready) {
        real_log_printf(&milestones->log, RP_LOG_INFO, "ready");
    }
    milestones->is_ready = seen.is_ready;
    const char *staleness = rp_node_staleness(milestones->node);
    if (staleness != NULL && staleness != milestones->staleness) {
        real_log_printf(&milestones->log, RP_LOG_WARN, "not ready: %s", staleness);
    }
    milestones->staleness = staleness;
    if (!milestones->is_member) {
        log_why_not_joined(milestones, now_ns);
    }
    if (!milestones->is_member || milestones->leader_raft_id == 0) {
        clock->arm(clock->state, &milestones->timer, now_ns + RP_NS_PER_S);
    }
}

void real_join_progress_log_begin(struct real_join_progress_log *milestones, struct rp_node *node,
                                  const char *own_address, const struct rp_clock_port *clock,
                                  const struct rp_consensus_port *consensus, struct rp_log_port log)
{
    rp_time_ns now_ns = clock->now_ns(clock->state);
    *milestones = (struct real_join_progress_log){
        .node = node,
        .clock = clock,
        .consensus = consensus,
        .log = log,
        .own_address = own_address,
        .timer = {.fire = log_node_state_changes, .context = milestones},
        .complaint_ns = now_ns + REAL_MILESTONES_PATIENCE_NS};
    clock->arm(clock->state, &milestones->timer, now_ns + RP_NS_PER_S);
}

/* Detects a seed address that is this node: it equals our address, or we receive our own join request. */
static void detect_join_to_self(struct real_join_progress_log *milestones,
                                const struct rp_observation *seen)
{
    bool is_own =
        milestones->own_address != NULL && rp_view_is(seen->peer_address, milestones->own_address);
    milestones->is_asking_own =
        is_own || (milestones->is_asking_own && seen->kind != RP_SEE_JOIN_BEGIN);
}

static void record_seed_join_result(struct real_join_progress_log *milestones,
                                    const struct rp_observation *seen)
{
    if (milestones->is_asking_own && milestones->asked[0] != '\0') {
        return;
    }
    (void)snprintf(milestones->asked, sizeof milestones->asked, "%.*s",
                   (int)seen->peer_address.length_bytes, (const char *)seen->peer_address.bytes);
    milestones->asked_error = seen->error;
    milestones->is_asked_own = milestones->is_asking_own;
}

void real_join_progress_log_observe(struct real_join_progress_log *milestones,
                                    const struct rp_observation *seen)
{
    if (seen->kind == RP_SEE_JOIN_BEGIN || seen->kind == RP_SEE_JOIN_BELIEVED) {
        detect_join_to_self(milestones, seen);
    }
    if (seen->kind == RP_SEE_JOIN_END) {
        record_seed_join_result(milestones, seen);
    } else if (seen->kind != RP_SEE_LEADER && seen->kind != RP_SEE_READY) {
        return;
    }
    if (milestones->node != NULL) {
        milestones->clock->arm(milestones->clock->state, &milestones->timer,
                               milestones->clock->now_ns(milestones->clock->state));
    }
}
