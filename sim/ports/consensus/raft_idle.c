/* Skips the heartbeats and ticks of idle members, in scenarios with `shortcuts` and late in the final checks.
 *
 * The leader's timer still fires at each tick. If all members answered its last heartbeats promptly, nothing has been
 * added to the log since, and no fault could touch the next ones, then the tick only sets the times that those messages
 * would have set (protocol/raft/bridge_idle.h). A follower's timer passes over the ticks before its election timeout, and
 * keeps their phase.
 *
 * Invariant: after each tick of the leader, all members are in the state that the messages would have left, except
 * that their times of the last contact are earlier by at most a tenth of a tick. The decision is made anew at each tick,
 * so a fault needs no way to wake the members. */
#include "protocol/raft/bridge_idle.h"
#include "sim/ports/consensus/consensus_raft_internal.h"

#define MEMBER_COUNT_MAX 64u /* the bits of `answered` */
#define PROMPT_PARTS     10u /* an answer is prompt within this part of a tick */
/* Real heartbeats test the routes at least this often. */
#define SKIPPED_MAX_NS (5 * RP_NS_PER_S)

static rp_time_ns now_of(const struct sim_consensus_raft *member)
{
    return member->clock.now_ns(member->clock.state);
}

static struct raft *raft_of(const struct sim_consensus_raft *member)
{
    return member->io.data;
}

static bool may_skip(const struct sim_consensus_raft *member)
{
    return member->params.shortcut.is_allowed != NULL && *member->params.shortcut.is_allowed;
}

/* ---- The leader ------------------------------------------------------------------------------ */

/* Returns the log index of the latest configuration. */
static uint64_t members_index(const struct raft *raft)
{
    return raft->configuration_uncommitted_index != 0 ? raft->configuration_uncommitted_index
                                                      : raft->configuration_committed_index;
}

static bool is_as_at_last_tick(struct sim_consensus_raft *leader)
{
    const struct raft *raft = raft_of(leader);
    const struct raft_idle *idle = &leader->idle;
    return raft->current_term == idle->round_term && raft->commit_index == idle->round_index &&
           now_of(leader) - idle->round_ns < SKIPPED_MAX_NS &&
           raft->configuration.n <= MEMBER_COUNT_MAX && rp_bridge_leads_idly(leader->bridge);
}

/* Lists the members that would answer a heartbeat. Returns false if a heartbeat could have another effect, or if the
 * leader would miss its majority. */
static bool find_idle_followers(struct sim_consensus_raft *leader,
                                struct sim_consensus_raft **followers_out, unsigned *count_out)
{
    const struct raft *raft = raft_of(leader);
    unsigned voter_count = 0, contact_count = 1;
    *count_out = 0;
    for (unsigned row = 0; row < raft->configuration.n; row += 1) {
        const struct raft_server *server = &raft->configuration.servers[row];
        voter_count += server->role == RAFT_VOTER;
        if (server->id == raft->id || server->role == RAFT_SPARE) {
            continue;
        }
        struct sim_consensus_raft *follower = NULL;
        const enum sim_raft_fate fate = leader->params.shortcut.foresee(
            leader->params.transport.context, server->id, &follower);
        const bool has_answered = (leader->idle.answered >> row & 1) != 0;
        if (fate == SIM_RAFT_FATE_LOST && !has_answered) {
            continue;
        }
        if (fate != SIM_RAFT_FATE_ANSWERED || !has_answered || follower->disk.is_held_up ||
            !rp_bridge_follows_idly(follower->bridge, leader->bridge)) {
            return false;
        }
        contact_count += server->role == RAFT_VOTER;
        followers_out[(*count_out)++] = follower;
    }
    return contact_count > voter_count / 2;
}

bool raft_idle_repeat_tick(struct sim_consensus_raft *member)
{
    const struct raft *raft = raft_of(member);
    struct sim_consensus_raft *followers[MEMBER_COUNT_MAX];
    unsigned count = 0;
    if (!may_skip(member) || raft->state != RAFT_LEADER) {
        return false;
    }
    if (!is_as_at_last_tick(member) || !find_idle_followers(member, followers, &count)) {
        if (member->idle.has_skipped && raft->current_term == member->idle.round_term &&
            members_index(raft) != member->idle.round_members_index) {
            rp_bridge_resume_with_other_members(member->bridge, member->tick_interval_ns);
        }
        member->idle = (struct raft_idle){.round_members_index = members_index(raft),
                                          .round_ns = now_of(member),
                                          .round_term = raft->current_term,
                                          .round_index = raft->commit_index};
        return false;
    }
    member->idle.has_skipped = true;
    for (unsigned row = 0; row < count; row += 1) {
        rp_bridge_repeat_heartbeat(member->bridge, followers[row]->bridge);
        member->params.shortcut.skipped(member->params.transport.context,
                                        followers[row]->params.transport.context);
    }
    return true;
}

static void note_answer(struct sim_consensus_raft *leader, const struct rp_raft_message *answer)
{
    const struct raft_configuration *members = &raft_of(leader)->configuration;
    if (answer->body.append_entries_result.rejected != 0 ||
        now_of(leader) - leader->idle.round_ns > leader->tick_interval_ns / PROMPT_PARTS) {
        return;
    }
    for (unsigned row = 0; row < members->n && row < MEMBER_COUNT_MAX; row += 1) {
        leader->idle.answered |= (uint64_t)(members->servers[row].id == answer->source) << row;
    }
}

/* ---- Followers ------------------------------------------------------------------------------- */

void raft_idle_delay_tick(struct sim_consensus_raft *member)
{
    if (!may_skip(member) || member->is_io_closed) {
        return;
    }
    const uint64_t tick_count = rp_bridge_tickless_ns(member->bridge) / member->tick_interval_ns;
    member->idle.is_tickless = tick_count > 1;
    if (member->idle.is_tickless) {
        member->tick_due_ns += (tick_count - 1) * member->tick_interval_ns;
        member->clock.arm(member->clock.state, &member->tick_timer, member->tick_due_ns);
    }
}

static void resume_ticks(struct sim_consensus_raft *member)
{
    const rp_time_ns now_ns = now_of(member);
    member->idle.is_tickless = false;
    if (member->tick_due_ns > now_ns) {
        member->tick_due_ns =
            now_ns + 1 + (member->tick_due_ns - now_ns - 1) % member->tick_interval_ns;
        member->clock.arm(member->clock.state, &member->tick_timer, member->tick_due_ns);
    }
}

void raft_idle_received(struct sim_consensus_raft *member, const struct sim_raft_message *message)
{
    if (!may_skip(member) || member->is_io_closed) {
        return;
    }
    if (message->wire.kind == RP_RAFT_APPEND_RESULT) {
        note_answer(member, &message->wire);
    }
    if (member->idle.is_tickless && raft_of(member)->state != RAFT_FOLLOWER) {
        resume_ticks(member);
    }
}
