/* Checks that `current` looks for missing files again when behaviour.md 10.4 says so (converges).
 *
 * A rescan is observed at its end, and it waits for room in the queue. So it is overdue only while no pull is open. */
#include "protocol/limits.h"
#include "sim/checkers/files/files.h"
#include "sim/cluster/pod_memory.h"

#define SLACK_NS (2 * RP_NS_PER_S) /* rescans are at least a second apart */

/* A file whose pull has failed or was refused, and that has not been queued again. */
struct missed_file {
    struct rp_view path;
    uint64_t arrival_count; /* of the process at that time */
    bool awaits_room;
};

/* State for one process. Times are by check_clock. */
struct rescan_state {
    const char
        *cause; /* of the rescan that is due; NULL if no pull has failed since the last one */
    rp_time_ns due_ns;
    rp_time_ns pulled_ns; /* when the last pull ended */
    rp_time_ns short_ns;  /* the first heartbeat after the last failed allocation */
    rp_time_ns heartbeat_true_ns;
    struct rp_table missed; /* path -> struct missed_file */
    uint64_t arrival_count; /* how often a peer has become healthy */
};

static rp_time_ns backoff_max_ns(const struct check_pod *pod)
{
    return check_traits(pod)->limits.rescan_s * RP_NS_PER_S * RP_RESCAN_GROWTH;
}

static void expect_rescan(struct check_pod *pod, rp_time_ns delay_ns, const char *cause)
{
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    if (state->cause == NULL || check_clock(pod) + delay_ns < state->due_ns) {
        state->cause = cause;
        state->due_ns = check_clock(pod) + delay_ns;
    }
}

static void expect_rescan_for(struct check_pod *pod, const struct missed_file *file)
{
    const struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    if (file->awaits_room) {
        expect_rescan(pod, 0, "its queue has room again");
    } else if (file->arrival_count != state->arrival_count) {
        expect_rescan(pod, 0, "a peer has become healthy");
    } else {
        expect_rescan(pod, backoff_max_ns(pod), "the maximum backoff has expired");
    }
}

static void record_miss(struct check_pod *pod, struct rp_view path, bool awaits_room)
{
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    struct missed_file *file = check_record(&state->missed, &pod->memory.alloc, path, sizeof *file);
    file->arrival_count = state->arrival_count;
    file->awaits_room = awaits_room;
    expect_rescan_for(pod, file);
}

static void on_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    if (seen->value == RP_ANNOUNCE_DROPPED) {
        record_miss(pod, seen->path, !sim_pod_lacked_memory(pod->pod));
    } else if (rp_table_count(&state->missed) != 0) {
        check_forget(&state->missed, seen->path);
    }
}

static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    state->pulled_ns = check_clock(pod);
    if (seen->value == RP_PULL_FAILED || seen->value == RP_PULL_DROPPED) {
        record_miss(pod, seen->path, false);
    }
}

static void on_peer(struct check_pod *pod, const struct rp_observation *seen)
{
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    if (state->cause != NULL && rp_view_is(seen->code, "healthy") &&
        (seen->value == RP_PEER_ADDED || seen->value == RP_PEER_RESTARTED ||
         seen->value == RP_PEER_RECOVERED) &&
        !rp_view_equal(seen->peer_id, sim_pod_goes_by(pod->pod))) {
        state->arrival_count += 1;
        expect_rescan(pod, 0, "a peer has become healthy");
    }
}

/* A file that failed after the rescan had passed it needs another one. */
static void on_rescan(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    state->cause = NULL;
    size_t cursor = 0;
    for (struct missed_file *file; (file = rp_table_next(&state->missed, &cursor)) != NULL;) {
        const struct rp_file_entry *entry = check_entry(pod, file->path);
        if (entry == NULL || check_is_announced(pod, file->path) ||
            check_store_holds(pod, file->path, entry->sha256) ||
            check_store_is_exempt(pod, file->path)) {
            check_forget(&state->missed, file->path);
        } else {
            expect_rescan_for(pod, file);
        }
    }
}

/* Other causes often bring a rescan before the longest pause is over, which would hide that none was scheduled. */
static void check_scheduled(struct check_pod *pod)
{
    struct rp_node_inspection inspection;
    rp_node_inspect(sim_pod_node(pod->pod), &inspection);
    check_require(pod, SIM_PROP_CONVERGES, inspection.is_rescan_due, "rescan/unscheduled",
                  "a pull has failed or was refused, but the node has not scheduled a rescan");
}

/* Heartbeats serve as a clock. A rescan that lacks memory pauses and continues. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    if (sim_pod_lacked_memory_since(pod->pod, state->heartbeat_true_ns)) {
        state->short_ns = check_clock(pod);
    }
    state->heartbeat_true_ns = check_now(pod->checks);
    if (state->cause == NULL || pod->process.owed_count != 0 || pod->process.is_stop_asked ||
        !pod->process.is_walked || check_traits(pod)->rescan != RP_RESCAN_WHILE_MISSING) {
        return;
    }
    if (!pod->process.is_stopping && sim_pod_node(pod->pod) != NULL) {
        check_scheduled(pod);
    }
    if (check_clock(pod) > state->due_ns + SLACK_NS &&
        check_clock(pod) > state->pulled_ns + SLACK_NS &&
        check_clock(pod) > state->short_ns + SLACK_NS) {
        check_violate(pod, SIM_PROP_CONVERGES, "rescan/late",
                      "the node does not rescan its manifest, although %s", state->cause);
    }
}

const struct checker checker_rescan = {
    .process_bytes = sizeof(struct rescan_state),
    .on[RP_SEE_ANNOUNCED] = on_announced,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .on[RP_SEE_PEER] = on_peer,
    .on[RP_SEE_RESCAN] = on_rescan,
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
};
