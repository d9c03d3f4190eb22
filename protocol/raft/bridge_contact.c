#include "protocol/raft/bridge_contact.h"

#include "protocol/raft/voters_internal.h"

struct rp_bridge_contact rp_bridge_contact(struct rp_bridge *bridge)
{
    struct raft *raft = &bridge->raft;
    struct rp_bridge_contact contact = {.silence_ns = RP_TIME_NEVER};
    if (!bridge->is_started || bridge->is_close_called) {
        return contact;
    }
    if (bridge->guards.leader_heard_at != 0) {
        contact.silence_ns =
            (raft->io->time(raft->io) - bridge->guards.leader_heard_at) * RP_NS_PER_MS;
    }
    for (unsigned row = 0; row < raft->configuration.n; row += 1) {
        contact.voter_count += raft->configuration.servers[row].role == RAFT_VOTER;
    }
    return contact;
}
