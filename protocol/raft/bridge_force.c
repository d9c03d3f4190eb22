/* Forces a new cluster from the log of this member (behaviour.md 15.5, generation.h).
 *
 * Before the library starts, the whole log is replaced by one snapshot at the beginning of the new generation. Storing
 * it is the only step, so a crash leaves the old log or the new one. libraft's raft_recover is not used: it goes on in
 * the old terms and indexes, where other survivors may have other entries that they have applied. */
#include <inttypes.h>
#include <stdio.h>

#include "protocol/base/error.h"
#include "protocol/raft/bridge_internal.h"
#include "protocol/raft/generation.h"
#include "protocol/raft/stored_log.h"

#define TEXT_BYTES  256
#define PLACE_COUNT 10u

/* ---- The snapshot ---------------------------------------------------------------------------- */

/* Adds the other members as standbys. The new leader then contacts them, so that live ones learn of it even if they
 * have a leader of their own. Errors: RP_ERR_NOMEM. */
static int add_self_and_standbys(const struct raft *raft, const struct raft_configuration *former,
                                 struct raft_configuration *members)
{
    int status = 0;
    bool is_member = false;
    for (unsigned at = 0; status == 0 && at < former->n; at += 1) {
        const struct raft_server *server = &former->servers[at];
        const bool is_own = server->id == raft->id;
        is_member = is_member || is_own;
        status =
            raft_configuration_add(members, server->id, is_own ? raft->address : server->address,
                                   is_own ? RAFT_VOTER : RAFT_STANDBY);
    }
    if (status == 0 && !is_member) {
        status = raft_configuration_add(members, raft->id, raft->address, RAFT_VOTER);
    }
    return status == 0 ? 0 : RP_ERR_NOMEM;
}

static int build_forced_configuration(const struct raft *raft, const struct rp_stored_log *log,
                                      struct raft_configuration *members)
{
    struct raft_configuration former;
    size_t count = log->count;
    while (count > 0 && log->entries[count - 1].type != RAFT_CHANGE) {
        count -= 1;
    }
    if (count == 0) {
        return log->snapshot == NULL
                   ? RP_ERR_SYNTAX
                   : add_self_and_standbys(raft, &log->snapshot->configuration, members);
    }
    if (raft_configuration_decode(&log->entries[count - 1].buf, &former) != 0) {
        return RP_ERR_SYNTAX;
    }
    int error = add_self_and_standbys(raft, &former, members);
    raft_configuration_close(&former);
    return error;
}

/* Writes the manifest at the end of the log as the state at entry `index`. */
static int replay_log_into_snapshot(struct rp_manifest *manifest, const struct rp_stored_log *log,
                                    uint64_t index, struct raft_buffer *buffer_out)
{
    struct rp_block *state = NULL;
    int error = rp_stored_log_replay(log, manifest);
    if (error != 0) {
        return error;
    }
    /* Apply an empty command. The manifest refuses it, which advances the index and changes nothing else. */
    if (rp_manifest_apply(manifest, index, 0, rp_view_text("")) == RP_ERR_NOMEM ||
        rp_manifest_snapshot(manifest, &state) != 0) {
        return RP_ERR_NOMEM;
    }
    error = rp_snapshot_wrap(index, state, buffer_out) == 0 ? 0 : RP_ERR_NOMEM;
    rp_block_release(state);
    return error;
}

static int build_snapshot_state(const struct rp_bridge *bridge, const struct rp_stored_log *log,
                                uint64_t index, struct raft_buffer *buffer_out)
{
    struct rp_entry_pool *pool = NULL;
    struct rp_manifest *manifest = NULL;
    int error = rp_entry_pool_new(bridge->alloc, &pool);
    if (error == 0) {
        error = rp_manifest_new(bridge->params.force.traits, bridge->alloc, pool, NULL, &manifest);
    }
    if (error == 0) {
        error = replay_log_into_snapshot(manifest, log, index, buffer_out);
    }
    rp_manifest_free(manifest);
    rp_entry_pool_free(pool);
    return error;
}

/* Returns the history number of the forced cluster (generation.h). Up to ten members get distinct numbers from their
 * position in the member list. The time also contributes, since a restored volume has the same position. */
static uint64_t choose_term_and_index_range(const struct rp_bridge *bridge,
                                            const struct raft_configuration *members)
{
    const int64_t wall_unix_ns = bridge->clock.wall_unix_ns(bridge->clock.state);
    const uint64_t drawn = (uint64_t)wall_unix_ns / 1000;
    unsigned place = 0;
    while (members->servers[place].id != bridge->raft.id) {
        place += 1;
    }
    return (uint64_t)(bridge->params.force.generation - 1) * RP_GENERATION_HISTORIES +
           drawn % (RP_BRANCH_COUNT / PLACE_COUNT) * PLACE_COUNT + place % PLACE_COUNT;
}

/* ---- Storing the snapshot -------------------------------------------------------------------- */

static void free_forced_snapshot(struct rp_bridge *bridge)
{
    raft_configuration_close(&bridge->forcing.snapshot.configuration);
    raft_free(bridge->forcing.state.base);
    memset(&bridge->forcing, 0, sizeof bridge->forcing);
}

/* Starts consensus once the snapshot is stored. Storing fails only when the raft_io is closed. */
static void on_snapshot_stored(struct raft_io_snapshot_put *request, int status)
{
    struct rp_bridge *bridge = request->data;
    char text[TEXT_BYTES];
    (void)snprintf(text, sizeof text,
                   "forced a new cluster, generation %" PRIu32 ", from this node's log up to entry "
                   "%" PRIu64 ": this node is the only voter until others follow",
                   bridge->params.force.generation, bridge->forcing.last_index);
    free_forced_snapshot(bridge);
    if (status == 0 && !bridge->is_stopping) {
        bridge->forcing.is_stored = true;
        rp_bridge_tell(bridge, RP_LOG_WARN, text);
        rp_bridge_start_soon(bridge);
    }
}

static int make_snapshot(struct rp_bridge *bridge, const struct rp_stored_log *log)
{
    struct raft_snapshot *snapshot = &bridge->forcing.snapshot;
    raft_configuration_init(&snapshot->configuration);
    int error = build_forced_configuration(&bridge->raft, log, &snapshot->configuration);
    if (error != 0) {
        return error;
    }
    const uint64_t history = choose_term_and_index_range(bridge, &snapshot->configuration);
    snapshot->term = history * RP_HISTORY_TERMS;
    snapshot->index = snapshot->configuration_index = history * RP_HISTORY_INDEXES;
    snapshot->bufs = &bridge->forcing.state;
    snapshot->n_bufs = 1;
    return build_snapshot_state(bridge, log, snapshot->index, &bridge->forcing.state);
}

static int store_snapshot(struct rp_bridge *bridge, const struct rp_stored_log *log)
{
    struct bridge_forcing *forcing = &bridge->forcing;
    struct raft_io *io = bridge->params.io;
    forcing->last_index = rp_stored_log_last_index(log);
    forcing->request.data = bridge;
    int error = make_snapshot(bridge, log);
    if (error == 0 &&
        io->snapshot_put(io, 0, &forcing->request, &forcing->snapshot, on_snapshot_stored) != 0) {
        error = RP_ERR_NOMEM;
    }
    if (error != 0) {
        free_forced_snapshot(bridge);
        rp_bridge_tell(bridge, RP_LOG_ERROR,
                       error == RP_ERR_NOMEM
                           ? "no new cluster is forced: out of memory"
                           : "no new cluster is forced: this node's log is damaged");
        return RP_ERR_IO;
    }
    return 0;
}

/* ---- Deciding -------------------------------------------------------------------------------- */

/* Ignores the force option: if it is left in a Kubernetes manifest, it must not split the cluster at each restart. */
static void start_without_forcing(struct rp_bridge *bridge, uint64_t generation)
{
    char text[TEXT_BYTES];
    (void)snprintf(text, sizeof text,
                   "--force-new-cluster is ignored: the cluster is in generation %" PRIu64
                   " already. Remove the option; if the majority is lost again, add "
                   "--generation %" PRIu64,
                   generation, generation + 1);
    rp_bridge_tell(bridge, RP_LOG_WARN, text);
    rp_bridge_start_soon(bridge);
}

int rp_bridge_force(struct rp_bridge *bridge)
{
    struct raft_io *io = bridge->params.io;
    struct rp_stored_log log = {0};
    raft_term term = 0;
    raft_id vote = 0;
    if (io->load(io, &term, &vote, &log.snapshot, &log.start_index, &log.entries, &log.count) !=
        0) {
        rp_bridge_tell(bridge, RP_LOG_ERROR,
                       "no new cluster is forced: this node's log cannot be read");
        return RP_ERR_IO;
    }
    const uint64_t last_index = rp_stored_log_last_index(&log);
    const uint64_t generation = rp_generation_latest_known(term, last_index);
    int error = 0;
    if (last_index == 0) {
        rp_bridge_tell(bridge, RP_LOG_ERROR, "no new cluster is forced: " RP_FORCE_NO_LOG_TEXT);
        error = RP_ERR_NOT_FOUND;
    } else if (generation >= bridge->params.force.generation) {
        start_without_forcing(bridge, generation);
    } else {
        error = store_snapshot(bridge, &log);
    }
    rp_stored_log_clear(&log);
    return error;
}
