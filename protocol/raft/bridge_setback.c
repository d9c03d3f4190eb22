/* Handles members whose log has gone back, as on a volume that was restored from a snapshot (behaviour.md 15.6).
 *
 * A leader never lowers a member's match index. libraft treats the member's refusals as outdated, and sends it nothing
 * more. Only a new leader probes the member's log again, so this leader steps down. In Arc's releases the leader adds
 * the member again instead, if it can. */
#include "protocol/raft/bridge_internal.h"

/* Watches one member at a time for a log that has gone back, because a change of leader repairs all such members. */
static void watch_for_log_rollback(struct rp_bridge *bridge, uint64_t raft_id,
                                   rp_time_ns patience_ns)
{
    struct bridge_setback *setback = &bridge->setback;
    const rp_time_ns now_ns = rp_bridge_now(bridge);
    if (setback->term != bridge->raft.current_term || now_ns - setback->heard_ns > patience_ns) {
        *setback = (struct bridge_setback){.raft_id = raft_id,
                                           .term = bridge->raft.current_term,
                                           .since_ns = now_ns,
                                           .heard_ns = now_ns};
    }
}

/* Tries a leadership transfer first, which avoids an election timeout. It may fail or find no successor; then the
 * leader steps down. */
static void end_leadership(struct rp_bridge *bridge)
{
    struct bridge_setback *setback = &bridge->setback;
    if (setback->has_handed_over || rp_members_hand_over(bridge->members, 0) != 0) {
        rp_guards_step_down(&bridge->guards);
    }
    setback->has_handed_over = true;
    setback->since_ns = rp_bridge_now(bridge);
}

bool rp_bridge_is_empty_again(struct rp_bridge *bridge, uint64_t raft_id,
                              const struct raft_append_entries_result *answer)
{
    raft_index match_index = 0;
    return answer->rejected != 0 && answer->last_log_index == 0 && rp_bridge_is_leader(bridge) &&
           answer->term == bridge->raft.current_term &&
           raft_match_index(&bridge->raft, raft_id, &match_index) == 0 && match_index != 0;
}

void rp_bridge_watch_answer(struct rp_bridge *bridge, uint64_t raft_id,
                            const struct raft_append_entries_result *answer)
{
    struct bridge_setback *setback = &bridge->setback;
    const rp_time_ns patience_ns = bridge->election_timeout_ns;
    raft_index match_index = 0;
    if (!rp_bridge_is_leader(bridge) || answer->term != bridge->raft.current_term ||
        raft_match_index(&bridge->raft, raft_id, &match_index) != 0) {
        return;
    }
    const bool is_refusal = answer->rejected != 0;
    const bool is_behind =
        answer->last_log_index < match_index || (is_refusal && answer->rejected <= match_index);
    if (is_refusal && is_behind) {
        watch_for_log_rollback(bridge, raft_id, patience_ns);
    }
    if (setback->raft_id != raft_id || setback->term != answer->term) {
        return;
    }
    setback->heard_ns = rp_bridge_now(bridge);
    if (!is_behind) { /* the rejected AppendEntries was an old one */
        memset(setback, 0, sizeof *setback);
    } else if (setback->heard_ns - setback->since_ns >= patience_ns &&
               !rp_members_renew(bridge->members, raft_id)) {
        end_leadership(bridge);
    }
}
