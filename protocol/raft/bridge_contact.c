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
    contact.voter_count = rp_members_voter_count(bridge->members);
    return contact;
}
