#include "protocol/raft/bridge_idle.h"

#include "protocol/base/panic.h"
#include "protocol/raft/voters_internal.h"

static bool is_idle(struct rp_bridge *bridge)
{
    struct raft *raft = &bridge->raft;
    if (!bridge->is_started || bridge->is_stopping || bridge->is_failed) {
        return false;
    }
    const raft_index index = raft->commit_index;
    return raft->last_stored == index && raft->last_applied == index &&
           raft_last_index(raft) == index && raft->transfer == NULL && !raft->snapshot.installing &&
           !raft->legacy.snapshot_taking && bridge->contradicted_index == 0 &&
           bridge->members->leave_request == NULL && !bridge->members->has_left &&
           rp_bridge_hold(bridge) == RP_HOLD_NONE;
}

/* The leader's policy also runs after each answer while it awaits something. Arc's policy always does, but without
 * wishes its result depends only on the log and on members that come back. */
static bool is_policy_idle(const struct rp_members *members)
{
    return members->wishes == NULL && !members->is_changing && members->renewed_id == 0 &&
           members->transfer_request == NULL && !members->is_transfer_flying &&
           (members->is_vote_by_join || !(members->is_leave_awaited || members->is_answer_awaited));
}

bool rp_bridge_leads_idly(struct rp_bridge *leader)
{
    const struct raft *raft = &leader->raft;
    return rp_bridge_is_leader(leader) && leader->known_leader == raft->id && is_idle(leader) &&
           raft->leader_state.promotee_id == 0 && raft->leader_state.transferee == 0 &&
           is_policy_idle(leader->members);
}

bool rp_bridge_follows_idly(struct rp_bridge *follower, struct rp_bridge *leader)
{
    const struct raft *raft = &follower->raft;
    const raft_index index = leader->raft.commit_index;
    raft_index match_index = 0;
    return is_idle(follower) && raft->state == RAFT_FOLLOWER &&
           raft->current_term == leader->raft.current_term &&
           follower->known_leader == leader->raft.id && raft->commit_index == index &&
           follower->leader_commit_index == index && follower->leader_sent_index == index &&
           raft_match_index(&leader->raft, raft->id, &match_index) == 0 && match_index == index;
}

static void renew_contact(struct rp_bridge *bridge, uint64_t raft_id, rp_time_ns now_ns)
{
    struct rp_contact *contact = rp_contacts_find(&bridge->members->contacts, raft_id);
    if (contact != NULL) {
        contact->heard_ns = now_ns;
    }
}

void rp_bridge_repeat_heartbeat(struct rp_bridge *leader, struct rp_bridge *follower)
{
    struct raft *raft = &follower->raft;
    const rp_time_ns now_ns = rp_bridge_now(follower);
    RP_ASSERT(leader->raft.state == RAFT_LEADER && raft->state == RAFT_FOLLOWER);
    raft->election_timer_start = follower->guards.leader_heard_at = raft->io->time(raft->io);
    follower->leader_commit_until_ns = now_ns + 3 * follower->election_timeout_ns;
    renew_contact(follower, leader->raft.id, now_ns);
    renew_contact(leader, raft->id, rp_bridge_now(leader));
    rp_members_answered(leader->members, raft->id, raft->current_term);
}

void rp_bridge_resume_with_other_members(struct rp_bridge *leader, rp_time_ns ago_ns)
{
    struct raft *raft = &leader->raft;
    const raft_time now = raft->io->time(raft->io), ago = ago_ns / RP_NS_PER_MS;
    RP_ASSERT(raft->state == RAFT_LEADER);
    if (now > raft->election_timer_start + ago) {
        raft->election_timer_start = now - ago;
    }
}

/* The election timer runs for at least one election timeout, and messages only restart it. */
rp_time_ns rp_bridge_tickless_ns(struct rp_bridge *bridge)
{
    struct raft *raft = &bridge->raft;
    if (bridge->is_stopping || raft->state != RAFT_FOLLOWER || bridge->known_leader == 0) {
        return 0;
    }
    const raft_time heard_at = bridge->guards.leader_heard_at;
    const raft_time since =
        heard_at < raft->election_timer_start ? heard_at : raft->election_timer_start;
    const raft_time until = since + raft->election_timeout, now = raft->io->time(raft->io);
    return until > now ? (until - now) * RP_NS_PER_MS : 0;
}
