/* What hostile members cost: hostile-contained.
 *
 * How many tries a pull makes is retry-budget's; here each of them, at a hostile peer, costs one fetch time-out at
 * most. check_intake.c limits the bytes that it may cost. */
#include "sim/checkers/common/checker.h"

static bool is_hostile(struct check_pod *pod, struct rp_view peer_id)
{
    const struct sim_pod *peer = pod->checks->has_hostile ? sim_pod_means(pod->pod, peer_id) : NULL;
    return peer != NULL && sim_pod_was_hostile(peer);
}

static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull != NULL) {
        pull->is_at_hostile = is_hostile(pod, seen->peer_id);
        pull->was_at_hostile = pull->was_at_hostile || pull->is_at_hostile;
    }
}

/* The worker that asked a hostile peer is free again when the fetch time-out is over. */
static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL || !pull->is_at_hostile || pull->dialed_ns == 0 ||
        pod->config->replication_fetch_timeout_ns == 0) {
        return;
    }
    rp_time_ns took_ns = check_clock(pod) - pull->dialed_ns;
    if (took_ns > pod->config->replication_fetch_timeout_ns + CHECK_TIMER_SLACK_NS) {
        check_violate(pod, SIM_PROP_HOSTILE_CONTAINED, "fetch",
                      "a hostile peer held a worker for %llu ms", CHECK_MS(took_ns));
    }
}

static void on_forged(struct check_pod *pod, struct rp_view path)
{
    const struct check_pull *pull = check_pull_of(pod, path);
    if (pull != NULL && pull->was_at_hostile) {
        check_violate(pod, SIM_PROP_HOSTILE_CONTAINED, "visible",
                      "%.*s is visible with content from a hostile peer", CHECK_TEXT(path));
    }
}

const struct checker checker_hostile = {
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .forged = on_forged,
};
