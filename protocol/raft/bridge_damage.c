/* A stored snapshot that is damaged must not spread (behaviour.md 15.7).
 *
 * libraft reads a snapshot from the disk each time that it sends one, and the receiver discards its log before it
 * validates the snapshot. So a leader compares what was read with what it has stored, and replaces what differs. */
#include "protocol/base/digest.h"
#include "protocol/raft/bridge_internal.h"

static uint64_t snapshot_digest(const struct raft_buffer *snapshot)
{
    struct rp_mixer mixer;
    rp_mixer_begin(&mixer);
    rp_mixer_view(&mixer, rp_view_make(snapshot->base, snapshot->len));
    rp_mixer_finish(&mixer);
    return mixer.low;
}

void rp_bridge_remember_snapshot(struct rp_bridge *bridge, const struct raft_buffer *snapshot)
{
    bridge->stored.former_digest = bridge->stored.digest;
    bridge->stored.digest = snapshot_digest(snapshot);
    bridge->stored.is_damaged = false;
    bridge->snapshot_bytes = snapshot->len;
    bridge->logged_bytes = 0;
}

bool rp_bridge_may_send_snapshot(struct rp_bridge *bridge, const struct raft_buffer *snapshot)
{
    const uint64_t digest = snapshot_digest(snapshot);
    if (digest == bridge->stored.digest || digest == bridge->stored.former_digest) {
        return true;
    }
    if (!bridge->stored.is_damaged) {
        rp_bridge_tell(bridge, RP_LOG_WARN,
                       "the stored snapshot is damaged: it is not sent, and a new one is taken");
    }
    bridge->stored.is_damaged = true;
    bridge->stored.is_renewal_due = true;
    rp_bridge_drain_soon(bridge);
    return false;
}

static void on_entry_applied(struct raft_barrier *request, int status)
{
    struct rp_bridge *bridge = request->data;
    /* If no snapshot is taken, the next attempt to send the damaged one triggers a retry. */
    (void)status;
    bridge->stored.is_entry_pending = false;
}

/* The library takes a snapshot only at a later entry than the last one, so an empty entry is added. */
void rp_bridge_renew_snapshot(struct rp_bridge *bridge)
{
    struct bridge_stored *stored = &bridge->stored;
    const bool is_due = stored->is_renewal_due && stored->is_damaged;
    stored->is_renewal_due = false;
    if (!is_due || stored->is_entry_pending || !rp_bridge_is_leader(bridge)) {
        return;
    }
    rp_bridge_snapshot_soon(bridge, bridge->params.snapshot_trailing);
    rp_bridge_plan_snapshot(bridge);
    stored->entry.data = bridge;
    stored->is_entry_pending = raft_barrier(&bridge->raft, &stored->entry, on_entry_applied) == 0;
}
