/* Keeps a member out of consensus while its node checks the data folder (behaviour.md 17).
 *
 * The library applies a stored log only once it knows what is committed, and a misplaced folder never learns that. So the
 * node is shown the stored commands while they are loaded. */
#include "protocol/raft/bridge_internal.h"

int rp_bridge_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *start_index,
                   struct raft_entry *entries[], size_t *count)
{
    const struct raft *raft = io->data;
    const struct rp_bridge *bridge = raft->data;
    const int status = bridge->io_load(io, term, vote, snapshot, start_index, entries, count);
    for (size_t at = 0; status == 0 && bridge->events.preview != NULL && at < *count; at += 1) {
        const struct raft_entry *entry = &(*entries)[at];
        if (entry->type == RAFT_COMMAND) {
            bridge->events.preview(bridge->events.context, *start_index + at,
                                   rp_view_make(entry->buf.base, entry->buf.len));
        }
    }
    return status;
}

enum rp_hold rp_bridge_hold(const struct rp_bridge *bridge)
{
    if (bridge->is_abandoned) {
        return RP_HOLD_NONE; /* the node is gone, but the closing library may still send */
    }
    const enum rp_hold hold =
        bridge->events.hold == NULL ? RP_HOLD_NONE : bridge->events.hold(bridge->events.context);
    return bridge->has_contact && hold != RP_HOLD_ISOLATED ? RP_HOLD_NONE : hold;
}

uint64_t rp_bridge_peer_session(void *state, uint64_t raft_id, bool *is_active_out)
{
    const struct rp_bridge *bridge = state;
    const rp_time_ns heard_ns = rp_members_last_heard(bridge->members, raft_id);
    *is_active_out =
        heard_ns != RP_TIME_NEVER &&
        rp_bridge_now(bridge) - heard_ns < bridge->params.election_timeout_ms * RP_NS_PER_MS;
    return rp_raft_guard_peer_session(bridge->params.guard, raft_id);
}
