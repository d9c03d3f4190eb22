#include "sim/cluster/protocol_event.h"

#include "sim/cluster/world_state.h"

/* A condition on an observation, beyond its kind. */
enum condition { ALWAYS, HAS_ERROR, HAS_VALUE, HAS_VALUE2, DURING_BOOT };

/* The first row that matches an observation names its event. */
static const struct row {
    const char *name;
    enum rp_observation_kind kind;
    enum condition condition;
    const char *about;
} rows[] = {
    {"started", RP_SEE_STARTED, ALWAYS, "the process has started"},
    {"join-begin", RP_SEE_JOIN_BEGIN, ALWAYS, "the node asks to join the cluster"},
    {"join-failed", RP_SEE_JOIN_END, HAS_ERROR, "a join request got no answer"},
    {"join-end", RP_SEE_JOIN_END, ALWAYS, "a join request was accepted, refused or redirected"},
    {"join-refused", RP_SEE_JOIN_REFUSED, ALWAYS,
     "a leader of arc-27.01 refuses the node, because it cannot stage compaction"},
    {"peer-changed", RP_SEE_PEER, ALWAYS, "a peer was added or removed, or its health changed"},
    {"alias-taken", RP_SEE_ALIAS, ALWAYS,
     "the node takes an alias, because another process has its id"},
    {"leader-elected", RP_SEE_LEADER, HAS_VALUE2, "the node has become the leader"},
    {"leader-changed", RP_SEE_LEADER, HAS_VALUE, "the node follows a new leader"},
    {"leader-lost", RP_SEE_LEADER, ALWAYS, "the node no longer knows a leader"},
    {"entry-applied", RP_SEE_APPLIED, ALWAYS, "a log entry was applied to the file manifest"},
    {"snapshot-loaded", RP_SEE_RESTORED, DURING_BOOT, "a starting node has read its own snapshot"},
    {"snapshot-installed", RP_SEE_RESTORED, ALWAYS, "the leader's snapshot was installed"},
    {"barrier-begin", RP_SEE_BARRIER_BEGIN, ALWAYS, "catch-up asks the leader for a barrier"},
    {"barrier-failed", RP_SEE_BARRIER_END, HAS_ERROR, "the barrier has failed or timed out"},
    {"barrier-end", RP_SEE_BARRIER_END, ALWAYS, "the barrier has passed"},
    {"walk-begin", RP_SEE_WALK_BEGIN, ALWAYS, "catch-up begins to walk the file manifest"},
    {"walk-end", RP_SEE_WALK_END, ALWAYS, "catch-up has walked the whole file manifest"},
    {"ready", RP_SEE_READY, HAS_VALUE, "the node has become ready"},
    {"unready", RP_SEE_READY, ALWAYS, "the node is no longer ready"},
    {"file-stored", RP_SEE_PUBLISHED, HAS_VALUE, "the node has stored a file that it wrote itself"},
    {"flush-queued", RP_SEE_FLUSH_QUEUED, ALWAYS, "a stored file is queued for registration"},
    {"command-proposed", RP_SEE_PROPOSED, ALWAYS,
     "a registration or another command is proposed, or forwarded to the leader"},
    {"command-answered", RP_SEE_PROPOSE_END, ALWAYS, "a proposal has succeeded or failed"},
    {"registration-done", RP_SEE_REGISTER_DONE, ALWAYS, "the origin has finished a registration"},
    {"staging-enabled", RP_SEE_STAGING_ENABLED, ALWAYS,
     "the node learns that compaction is staged, so that older nodes cannot join (arc-27.01)"},
    {"merge-progress", RP_SEE_COMPACTION, ALWAYS, "a merge on this node has reached a new stage"},
    {"merge-committed", RP_SEE_FILE_WAITS, ALWAYS,
     "a merge is committed, and its output waits for a copy on another node"},
    {"merge-complete", RP_SEE_FILE_REGISTERED, HAS_VALUE2,
     "the output of a merge replaces its sources"},
    {"file-registered", RP_SEE_FILE_REGISTERED, ALWAYS, "a file has entered the file manifest"},
    {"file-deleted", RP_SEE_FILE_DELETED, ALWAYS, "a file has left the file manifest"},
    {"file-removed", RP_SEE_REMOVED, ALWAYS, "the node begins to remove a file from its disk"},
    {"file-given-up", RP_SEE_GIVEN_UP, ALWAYS,
     "the node stops waiting for a file that no node has"},
    {"pull-begin", RP_SEE_PULL_BEGIN, ALWAYS, "a worker takes a file from the pull queue"},
    {"download-begin", RP_SEE_DIAL, ALWAYS, "the node connects to a peer to fetch a file"},
    {"download-acked", RP_SEE_ACK, ALWAYS, "the peer has accepted or refused the request"},
    {"download-verified", RP_SEE_PUBLISH_BEGIN, ALWAYS,
     "a download has the right hash, and is about to be published"},
    {"download-published", RP_SEE_PUBLISHED, ALWAYS, "publishing a download has ended"},
    {"pull-end", RP_SEE_PULL_END, ALWAYS, "a pull has ended, with or without the file"},
    {"serve-begin", RP_SEE_SERVE_BEGIN, ALWAYS, "the node begins to send a file"},
    {"serve-end", RP_SEE_SERVE_END, ALWAYS, "sending a file has ended"},
    {"reconcile-begin", RP_SEE_RECONCILE_BEGIN, ALWAYS, "a reconciliation begins"},
    {"reconcile-delete", RP_SEE_RECONCILE_DELETE, ALWAYS, "a reconciliation deletes an orphan"},
    {"reconcile-end", RP_SEE_RECONCILE_END, ALWAYS, "the reconciliation has ended"},
    {"stop-begin", RP_SEE_STOP_BEGIN, ALWAYS, "a graceful stop begins"},
    {"handover-begin", RP_SEE_HANDOVER_BEGIN, ALWAYS,
     "a stopping node begins to hand over the files that only it has"},
    {"handover-end", RP_SEE_HANDOVER_END, ALWAYS, "the handover is complete or has timed out"},
    {"stop-end", RP_SEE_STOPPED, ALWAYS, "the graceful stop is complete"},
};
static_assert(sizeof rows / sizeof rows[0] == SIM_PROTOCOL_EVENT_COUNT, "one row for each event");

const char *sim_protocol_event_name(size_t event)
{
    RP_ASSERT(event < SIM_PROTOCOL_EVENT_COUNT);
    return rows[event].name;
}

const char *sim_protocol_event_about(size_t event)
{
    RP_ASSERT(event < SIM_PROTOCOL_EVENT_COUNT);
    return rows[event].about;
}

void sim_protocol_events_watch(struct sim_world *world, struct sim_protocol_watch watch)
{
    world->run->protocol_watch = watch;
}

void sim_protocol_events_see(struct sim_pod *pod, const struct rp_observation *seen)
{
    const struct sim_protocol_watch *watch = &pod->world->run->protocol_watch;
    /* Only the leader knows why it refuses a join, but the event belongs to the refused node. */
    pod = seen->kind == RP_SEE_JOIN_REFUSED ? sim_pod_means(pod, seen->peer_id) : pod;
    if (pod == NULL) {
        return;
    }
    const bool holds[] = {
        [ALWAYS] = true,
        [HAS_ERROR] = seen->error != 0,
        [HAS_VALUE] = seen->value != 0,
        [HAS_VALUE2] = seen->value2 != 0,
        [DURING_BOOT] = pod->life_began_ns == sim_world_true_now(pod->world),
    };
    for (size_t event = 0; event < SIM_PROTOCOL_EVENT_COUNT; event += 1) {
        if (rows[event].kind == seen->kind && holds[rows[event].condition]) {
            watch->occurred(watch->context,
                            (struct sim_protocol_occurrence){event, pod, seen->path});
            return;
        }
    }
}
