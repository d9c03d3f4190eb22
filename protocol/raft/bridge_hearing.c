/* Followers exchange no consensus messages, so a follower asks the leader whether a member still runs (behaviour.md 11).
 * The leader answers only if it hears that member. */
#include "protocol/base/bytes.h"
#include "protocol/raft/aux_message.h"
#include "protocol/raft/bridge_internal.h"

#define MESSAGE_BYTES 9

static void send_message(struct rp_bridge *bridge, uint64_t target_raft_id, enum rp_aux_kind kind,
                         uint64_t raft_id)
{
    uint8_t bytes[MESSAGE_BYTES] = {(uint8_t)kind};
    rp_store_little_endian(bytes + 1, raft_id);
    rp_bridge_send_aux(bridge, target_raft_id, rp_view_make(bytes, sizeof bytes));
}

void rp_bridge_ask_heard(void *state, uint64_t raft_id)
{
    struct rp_bridge *bridge = state;
    const uint64_t leader = rp_bridge_leader(bridge);
    if (leader != 0 && leader != raft_id && !rp_bridge_is_leader(bridge)) {
        send_message(bridge, leader, RP_AUX_HEARD_ASK, raft_id);
    }
}

void rp_bridge_hearing_received(struct rp_bridge *bridge, uint64_t source_raft_id,
                                struct rp_view bytes)
{
    if (bytes.length_bytes != MESSAGE_BYTES) {
        return;
    }
    const uint64_t raft_id = rp_load_little_endian(bytes.bytes + 1);
    if (bytes.bytes[0] == RP_AUX_HEARD_ASK) {
        const rp_time_ns heard_ns = rp_members_last_heard(bridge->members, raft_id);
        if (heard_ns != RP_TIME_NEVER &&
            rp_bridge_now(bridge) - heard_ns < 2 * bridge->election_timeout_ns) {
            send_message(bridge, source_raft_id, RP_AUX_HEARD, raft_id);
        }
    } else if (bytes.bytes[0] == RP_AUX_HEARD && bridge->events.member_heard != NULL) {
        bridge->events.member_heard(bridge->events.context, raft_id);
    }
}
