/* Derives the parameters of the bridge from a node's configuration and release. */
#include "protocol/raft/bridge.h"

static uint32_t trailing_log_entry_count(const struct rp_config *config,
                                         const struct rp_traits *traits)
{
    if (config->raft_trailing_logs != 0) {
        return config->raft_trailing_logs;
    }
    return traits->trailing_log_count != 0 ? traits->trailing_log_count
                                           : config->raft_snapshot_threshold;
}

void rp_bridge_params_configure(struct rp_bridge_params *params, const struct rp_config *config,
                                const struct rp_traits *traits)
{
    uint64_t election_ms = config->raft_election_timeout_ns / RP_NS_PER_MS;
    uint64_t heartbeat_ms = config->raft_heartbeat_timeout_ns / RP_NS_PER_MS;
    if (election_ms < 50) {
        election_ms = 50;
    }
    if (election_ms > 600000) {
        election_ms = 600000;
    }
    uint64_t tick_ms = (heartbeat_ms < election_ms ? heartbeat_ms : election_ms) / 5;
    params->election_timeout_ms = (uint32_t)election_ms;
    params->heartbeat_interval_ms = (uint32_t)(tick_ms < 10 ? 10 : tick_ms);
    params->snapshot_interval_ns = config->raft_snapshot_interval_ns;
    params->snapshot_threshold = config->raft_snapshot_threshold;
    params->is_snapshot_by_size = traits->snapshots_by_size && !config->is_snapshot_threshold_given;
    params->snapshot_trailing = trailing_log_entry_count(config, traits);
    if (traits->candidacy == RP_CANDIDACY_CONFIGURED) {
        params->is_candidate_at_once = !config->is_raft_pre_vote;
    }
    params->voter_max = config->voter_max;
    params->absent_ns = traits->limits.absent_peer_s * RP_NS_PER_S;
    params->is_vote_by_join = !rp_release_manages_votes(traits);
}
