/* Checks that `current` looks for missing files again when behaviour.md 10.4 says so (converges).
 *
 * A rescan is observed at its end, and it waits for room in the queue. So it is overdue only while no pull is open. */
#include "protocol/limits.h"
#include "sim/checkers/common/checker.h"
#include "sim/cluster/pod_memory.h"

#define SLACK_NS (2 * RP_NS_PER_S) /* rescans are at least a second apart */

/* State for one process. Times are by check_clock. */
struct rescan_state {
    const char
        *cause; /* of the rescan that is due; NULL if no pull has failed since the last one */
    rp_time_ns due_ns;
    rp_time_ns pulled_ns; /* when the last pull ended */
    rp_time_ns short_ns;  /* the first heartbeat after the last failed allocation */
    rp_time_ns heartbeat_true_ns;
};

static rp_time_ns backoff_max_ns(const struct check_pod *pod)
{
    return RP_RESCAN_GROWTH * check_traits(pod)->limits.rescan_s * RP_NS_PER_S;
}

static void expect_rescan(struct check_pod *pod, rp_time_ns delay_ns, const char *cause)
{
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    if (state->cause == NULL || check_clock(pod) + delay_ns < state->due_ns) {
        state->cause = cause;
        state->due_ns = check_clock(pod) + delay_ns;
    }
}

static void on_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value == RP_ANNOUNCE_DROPPED && sim_pod_lacked_memory(pod->pod)) {
        expect_rescan(pod, backoff_max_ns(pod), "the maximum backoff has expired");
    } else if (seen->value == RP_ANNOUNCE_DROPPED) {
        expect_rescan(pod, 0, "its queue has room again");
    }
}

static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    state->pulled_ns = check_clock(pod);
    if (seen->value == RP_PULL_FAILED) {
        expect_rescan(pod, backoff_max_ns(pod), "the maximum backoff has expired");
    }
}

static void on_peer(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    if (state->cause != NULL && rp_view_is(seen->code, "healthy") &&
        (seen->value == RP_PEER_ADDED || seen->value == RP_PEER_RESTARTED ||
         seen->value == RP_PEER_RECOVERED) &&
        !rp_view_equal(seen->peer_id, sim_pod_goes_by(pod->pod))) {
        expect_rescan(pod, 0, "a peer has become healthy");
    }
}

static void on_rescan(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct rescan_state *state = pod->process_state[CHECK_RESCAN];
    state->cause = NULL;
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
    if (state->cause != NULL && pod->process.owed_count == 0 && !pod->process.is_stop_asked &&
        pod->process.is_walked && check_traits(pod)->rescan == RP_RESCAN_WHILE_MISSING &&
        check_clock(pod) > state->due_ns + SLACK_NS &&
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
