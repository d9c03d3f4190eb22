/* Checks that a ready node of `current` refuses a flush only for a reason (stays-available). */
#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "sim/checkers/common/checker.h"

/* behaviour.md 17.3: the answer to a join may put the data folder in doubt for this long. */
#define DOUBT_NS (2 * RP_DISCOVERY_INTERVAL_NS + RP_NS_PER_S)
/* A refused flush removes its staged bytes within this time, unless the disk is delayed. */
#define DISCARD_NS RP_NS_PER_S

/* State for one process. */
struct refusal_state {
    rp_time_ns doubt_until_ns; /* by the node's clock */
};

static void on_join_end(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct refusal_state *state = pod->process_state[CHECK_REFUSAL];
    state->doubt_until_ns = sim_pod_clock_ns(pod->pod) + DOUBT_NS;
}

static void on_flush_refused(struct check_pod *pod, int error)
{
    const struct refusal_state *state = pod->process_state[CHECK_REFUSAL];
    if (!pod->process.is_ready || !check_is_current(pod)) {
        return;
    }
    const rp_time_ns fetched_ns = pod->process.observed[RP_SEE_FETCH_END].at_ns;
    struct rp_node_inspection node;
    struct rp_node_tally tally = {0};
    rp_node_inspect(sim_pod_node(pod->pod), &node);
    if (error == RP_ERR_FULL && node.is_idle && node.is_ready &&
        sim_pod_clock_ns(pod->pod) > state->doubt_until_ns) {
        check_violate(pod, SIM_PROP_STAYS_AVAILABLE, "flush",
                      "the node defers a flush although it is idle");
    }
    /* behaviour.md 7.6. A pull may have left a partial file while the refused flush was being discarded. */
    if (error == RP_ERR_NO_SPACE && pod->process.active_count == 0 &&
        check_now(pod->checks) > fetched_ns + DISCARD_NS &&
        sim_store_held_up_until(sim_pod_store(pod->pod)) < fetched_ns &&
        rp_node_tally(sim_pod_node(pod->pod), &tally) && tally.kept_count > tally.freeing_count) {
        check_violate(pod, SIM_PROP_STAYS_AVAILABLE, "flush",
                      "the node refuses a flush for lack of space but keeps partial downloads");
    }
}

const struct checker checker_refusal = {
    .process_bytes = sizeof(struct refusal_state),
    .on[RP_SEE_JOIN_END] = on_join_end,
    .flush_refused = on_flush_refused,
};
