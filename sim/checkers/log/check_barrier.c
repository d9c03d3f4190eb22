/* Checks the barrier of a starting node of `current` (behaviour.md 10.1): it covers all that was committed before it was
 * asked for, and until it has passed the node is not ready and keeps the files on its disk. */
#include "protocol/raft/generation.h"
#include "sim/checkers/files/files.h"
#include "sim/checkers/log/log.h"

/* State for the cluster. */
struct commits {
    uint64_t last_index; /* of the last command that any node has applied */
    bool was_lost;       /* a leader was elected without that command, or a term had two leaders */
};

/* State for one process. */
struct barrier {
    uint64_t owed_index; /* commits.last_index when the node first asked */
};

static bool needs_barrier(const struct check_pod *pod)
{
    return check_traits(pod)->barrier == RP_BARRIER_READ_INDEX && check_has_catchup(pod);
}

/* A stopping node passes a barrier of its own, which it does not report. */
static bool awaits_barrier(const struct check_pod *pod)
{
    return !pod->process.has_barrier && !pod->process.is_stopping && needs_barrier(pod);
}

static void on_command(struct check_pod *pod, uint64_t index, uint64_t term, struct rp_view bytes)
{
    (void)term, (void)bytes;
    struct commits *commits = pod->checks->state[CHECK_BARRIER];
    commits->last_index = index > commits->last_index ? index : commits->last_index;
}

/* A forced or restored cluster owes nothing of its former log. */
static void on_history_changed(struct check_pod *source, const struct rp_manifest *manifest)
{
    (void)manifest;
    *(struct commits *)source->checks->state[CHECK_BARRIER] = (struct commits){0};
    for (struct check_pod *pod = source->checks->pods; pod != NULL; pod = pod->next) {
        ((struct barrier *)pod->process_state[CHECK_BARRIER])->owed_index = 0;
    }
}

/* No barrier can cover entries that the leader lacks. One of Arc's voters may elect such a leader after it has lost its
 * volume, so the violation gets a place of its own (sim/result/expect.c). */
static void on_leader(struct check_pod *pod, const struct rp_observation *seen)
{
    struct commits *commits = pod->checks->state[CHECK_BARRIER];
    struct sim_pod_log log;
    if (seen->value2 != 0 && sim_pod_log(pod->pod, &log) && log.last_index < commits->last_index) {
        commits->was_lost = true;
    }
}

void check_barrier_record_two_leaders(struct check_pod *pod)
{
    struct commits *commits = pod->checks->state[CHECK_BARRIER];
    commits->was_lost = true;
}

bool check_barrier_was_log_lost(const struct check_pod *pod)
{
    const struct commits *commits = pod->checks->state[CHECK_BARRIER];
    return commits->was_lost;
}

static void on_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct commits *commits = pod->checks->state[CHECK_BARRIER];
    struct barrier *barrier = pod->process_state[CHECK_BARRIER];
    if (pod->process.observed[seen->kind].count == 1) {
        barrier->owed_index = commits->last_index;
    }
}

/* A former majority may answer a node that the forced cluster has not reached yet. */
static void on_end(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct commits *commits = pod->checks->state[CHECK_BARRIER];
    const struct barrier *barrier = pod->process_state[CHECK_BARRIER];
    if (seen->error == 0 && seen->value < barrier->owed_index && needs_barrier(pod) &&
        rp_history_of(pod->process.applied_index) >= rp_history_of(barrier->owed_index)) {
        check_violate(pod, SIM_PROP_QUERY_COMPLETE,
                      commits->was_lost ? "barrier/behind/log-lost" : "barrier/behind",
                      "the barrier ends at log entry %llu, but entry %llu was committed before it "
                      "began",
                      (unsigned long long)seen->value, (unsigned long long)barrier->owed_index);
    }
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value == 1 && awaits_barrier(pod) && check_manifest_of(pod) != NULL) {
        check_violate(pod, SIM_PROP_QUERY_COMPLETE, "ready/no-barrier",
                      "the node reports ready before its barrier has passed");
    }
}

/* behaviour.md 12.1: a later entry may register the name again. */
static void on_removed(struct check_pod *pod, const struct rp_observation *seen)
{
    if (awaits_barrier(pod) && rp_view_is(seen->code, "deleted") &&
        check_stored(pod, seen->path) != NULL) {
        check_violate(pod, SIM_PROP_NO_WRONG_DELETE, "removed/no-barrier",
                      "the node removes %.*s before its barrier has passed",
                      CHECK_TEXT(seen->path));
    }
}

/* behaviour.md 7.3: the file may be newer than the version that the manifest has so far. */
static void on_publish_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_version *shown =
        awaits_barrier(pod) ? check_stored_version(pod, seen->path) : NULL;
    if (shown != NULL && shown->lsn > seen->lsn && !rp_view_equal(shown->sha256, seen->sha256)) {
        check_violate(pod, SIM_PROP_NO_WRONG_DELETE, "publish-begin/no-barrier",
                      "a pull replaces %.*s with an older version before the barrier has passed",
                      CHECK_TEXT(seen->path));
    }
}

const struct checker checker_barrier = {
    .cluster_bytes = sizeof(struct commits),
    .process_bytes = sizeof(struct barrier),
    .on[RP_SEE_LEADER] = on_leader,
    .on[RP_SEE_BARRIER_BEGIN] = on_begin,
    .on[RP_SEE_BARRIER_END] = on_end,
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_REMOVED] = on_removed,
    .on[RP_SEE_PUBLISH_BEGIN] = on_publish_begin,
    .command = on_command,
    .history_changed = on_history_changed,
};
