#include <limits.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/raft/bridge_internal.h"
#include "protocol/raft/stored_log.h"

/* What the log stores for an entry besides its command. */
#define ENTRY_HEADER_BYTES 32u

/* A snapshot costs as much as the manifest is large. If the log first grows by that size, snapshots take a bounded
 * share of the time, and a restart reads at most twice the manifest. */
static bool is_snapshot_premature(const struct rp_bridge *bridge)
{
    const struct rp_bridge_params *params = &bridge->params;
    return rp_bridge_now(bridge) - bridge->snapshot_last_ns < params->snapshot_interval_ns ||
           (params->is_snapshot_by_size && bridge->logged_bytes < bridge->snapshot_bytes);
}

/* After each command. The library looks at both numbers at any event, and at the second one again when the
 * snapshot is stored. */
void rp_bridge_plan_snapshot(struct rp_bridge *bridge)
{
    const struct rp_bridge_params *params = &bridge->params;
    unsigned threshold = params->snapshot_threshold;
    if (bridge->raft.legacy.snapshot_taking) {
        return;
    }
    if (bridge->is_snapshot_forced) {
        threshold = 1;
    } else if (is_snapshot_premature(bridge)) {
        threshold = UINT_MAX;
    }
    raft_set_snapshot_threshold(&bridge->raft, threshold);
    raft_set_snapshot_trailing(&bridge->raft, bridge->is_snapshot_forced
                                                  ? bridge->forced_trailing
                                                  : params->snapshot_trailing);
}

/* The node hears nothing more of the log. */
static bool is_over(const struct rp_bridge *bridge)
{
    return bridge->is_stopping || bridge->is_abandoned || bridge->is_failed;
}

static int fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *buffer, void **result)
{
    struct rp_bridge *bridge = fsm->data;
    *result = NULL;
    if (is_over(bridge)) {
        return 0;
    }
    const struct rp_bridge_world *world = &bridge->params.world;
    const struct rp_view command = world->resolve != NULL ? world->resolve(world->context, buffer)
                                                          : rp_view_make(buffer->base, buffer->len);
    uint64_t index = raft_last_applied(&bridge->raft) + 1;
    bridge->is_in_event = true;
    int error = bridge->events.apply(bridge->events.context, index,
                                     rp_guards_term_of(&bridge->raft, index), command);
    bridge->is_in_event = false;
    /* The pointer holds the value itself, because libraft applies further commands before it calls the proposer. */
    *result = (void *)(intptr_t)error;
    if (error == RP_ERR_NOMEM) {
        /* Other members apply the command, so skipping it would leave this manifest different for good. */
        rp_bridge_fail(bridge, "no memory to apply a command of the log");
        return 0;
    }
    bridge->logged_bytes +=
        command.length_bytes + (index - bridge->command_index) * ENTRY_HEADER_BYTES;
    bridge->command_index = index;
    rp_bridge_plan_snapshot(bridge);
    if (rp_read_index_is_waiting(bridge->read_index)) {
        rp_bridge_drain_soon(bridge); /* looks around once last_applied has moved */
    }
    return 0; /* a refused command is an outcome, never an error to libraft */
}

static int fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer *buffers_out[],
                        unsigned *count_out)
{
    struct rp_bridge *bridge = fsm->data;
    if (is_over(bridge) || !rp_guards_may_snapshot(&bridge->guards)) {
        return RAFT_BUSY; /* libraft tries again some time later */
    }
    struct raft_buffer *buffers = raft_malloc(sizeof *buffers);
    if (buffers == NULL) {
        return RAFT_NOMEM;
    }
    struct rp_block *block = NULL;
    bridge->is_in_event = true;
    int error = bridge->events.snapshot(bridge->events.context, &block);
    bridge->is_in_event = false;
    int status =
        error != 0 ? RAFT_BUSY : rp_snapshot_wrap(raft_last_applied(&bridge->raft), block, buffers);
    rp_block_release(block);
    if (status != 0) {
        raft_free(buffers);
        return status;
    }
    rp_bridge_remember_snapshot(bridge, buffers);
    bridge->snapshot_last_ns = rp_bridge_now(bridge);
    bridge->is_snapshot_forced = false;
    raft_set_snapshot_threshold(&bridge->raft, UINT_MAX); /* until the next command */
    *buffers_out = buffers;
    *count_out = 1;
    return 0;
}

static int restore(struct rp_bridge *bridge, const struct raft_buffer *buffer)
{
    const uint64_t before = bridge->restored_index;
    uint64_t index = 0;
    struct rp_view state;
    if (!rp_snapshot_unwrap(rp_view_make(buffer->base, buffer->len), &index, &state)) {
        return RP_ERR_SYNTAX;
    }
    bridge->restored_index = index;
    bridge->is_in_event = true;
    int error = bridge->events.restore(bridge->events.context, state);
    bridge->is_in_event = false;
    if (error != 0) {
        bridge->restored_index = before;
        return error;
    }
    bridge->command_index = index;
    rp_bridge_remember_snapshot(bridge, buffer);
    rp_bridge_drain_soon(bridge);
    return 0;
}

/* The bytes are ours unless we fail. Only a start may fail: later the library has given up its log already, and neither
 * frees them nor stops. */
static int fsm_restore(struct raft_fsm *fsm, struct raft_buffer *buffer)
{
    struct rp_bridge *bridge = fsm->data;
    int error = is_over(bridge) ? 0 : restore(bridge, buffer);
    if (error != 0) {
        rp_bridge_fail(bridge, error == RP_ERR_NOMEM ? "no memory for the snapshot of the manifest"
                                                     : "the snapshot of the manifest is damaged");
    }
    if (error != 0 && bridge->is_starting) {
        return RAFT_MALFORMED;
    }
    raft_free(buffer->base);
    return 0;
}

void rp_bridge_fsm_init(struct rp_bridge *bridge)
{
    bridge->fsm = (struct raft_fsm){.version = 1,
                                    .data = bridge,
                                    .apply = fsm_apply,
                                    .snapshot = fsm_snapshot,
                                    .restore = fsm_restore};
}
