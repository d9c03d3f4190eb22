/* The voter policy of Arc's releases (behaviour.md 15.2). A node gets its vote when it joins, whether or not consensus
 * can reach it, and keeps it until its leave notice or an operator removes it from the node table. The leader never
 * reacts to silence, and no vote moves from one node to another. */
#include "protocol/raft/voters_internal.h"

/* Removes a member that has lost its log, and adds it again. hashicorp/raft would resend the log to such a member, but
 * libraft does so only to a new one. */
bool rp_members_renew(struct rp_members *members, uint64_t raft_id)
{
    const struct raft_server *server = rp_guards_server(members->raft, raft_id);
    if (!members->is_vote_by_join || server == NULL ||
        (server->role == RAFT_VOTER && !members_may_lose(members, raft_id))) {
        return false;
    }
    if (members->renewed_id == 0) {
        members->renewed_id = raft_id;
        members->is_renewed_removed = false;
        members_run_soon(members);
    }
    return true;
}

static bool continue_readding_member(struct rp_members *members)
{
    const uint64_t raft_id = members->renewed_id;
    struct rp_member member;
    uint64_t born_index;
    if (raft_id == 0) {
        return false;
    }
    if (!members->is_renewed_removed && members_remove(members, raft_id)) {
        members->is_renewed_removed = true;
        return true;
    }
    members->renewed_id = 0;
    return members->is_renewed_removed &&
           members_describe(members, raft_id, &member, &born_index) &&
           members_add(members, raft_id, member.raft_address);
}

/* Gives the server the Raft role that the node table implies. A voter is never demoted. */
static bool sync_role_with_node_table(struct rp_members *members, const struct raft_server *server)
{
    struct rp_member member;
    uint64_t born_index;
    if (!members_describe(members, server->id, &member, &born_index)) {
        return server->id != members->raft->id && !members_is_wished(members, server->id) &&
               members_remove_if_allowed(members, server->id);
    }
    if (server->role != RAFT_VOTER && member.vote != RP_VOTE_NEVER) {
        return members_grant_vote(members, server->id);
    }
    return server->role == RAFT_SPARE && members_assign(members, server->id, RAFT_STANDBY);
}

bool members_run_by_join(struct rp_members *members)
{
    bool is_changing = continue_readding_member(members);
    for (unsigned i = 0; !is_changing && i < members->raft->configuration.n; i++) {
        is_changing = sync_role_with_node_table(members, &members->raft->configuration.servers[i]);
    }
    return is_changing;
}
