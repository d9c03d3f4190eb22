#include "protocol/base/error.h"
#include "protocol/raft/bridge_internal.h"

static enum rp_member_rank rank_of(int role)
{
    switch (role) {
    case RAFT_VOTER: return RP_MEMBER_VOTER;
    case RAFT_STANDBY: return RP_MEMBER_STANDBY;
    default: return RP_MEMBER_SPARE;
    }
}

size_t rp_bridge_members(const struct rp_bridge *bridge, struct rp_member_view *members_out,
                         size_t max)
{
    if (bridge->is_closed) {
        return 0;
    }
    const struct raft_configuration *configuration = &bridge->raft.configuration;
    for (size_t i = 0; i < configuration->n && i < max; i++) {
        members_out[i].raft_id = configuration->servers[i].id;
        members_out[i].rank = rank_of(configuration->servers[i].role);
    }
    return configuration->n;
}

struct rp_log_end rp_bridge_log_end(const struct rp_bridge *bridge)
{
    if (!bridge->is_started || bridge->is_close_called) {
        return (struct rp_log_end){0, 0};
    }
    const uint64_t index = bridge->raft.last_stored;
    return (struct rp_log_end){rp_guards_term_of(&bridge->raft, index), index};
}

struct rp_commit_progress rp_bridge_commit_progress(struct rp_bridge *bridge)
{
    if (bridge->is_close_called || !rp_bridge_is_leader(bridge)) {
        return (struct rp_commit_progress){};
    }
    return (struct rp_commit_progress){raft_last_index(&bridge->raft), bridge->raft.commit_index,
                                       bridge->election_timeout_ns};
}

void rp_bridge_snapshot_soon(struct rp_bridge *bridge, uint32_t trailing)
{
    bridge->is_snapshot_forced = true;
    bridge->forced_trailing = trailing;
}

int rp_bridge_hand_over(struct rp_bridge *bridge, uint64_t raft_id)
{
    if (!rp_bridge_is_leader(bridge) || bridge->is_stopping) {
        return RP_ERR_NOT_LEADER;
    }
    return rp_members_hand_over(bridge->members, raft_id);
}
