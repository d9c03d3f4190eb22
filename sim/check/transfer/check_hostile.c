/* What hostile members cost: hostile-contained.
 *
 * How many tries a pull makes is retry-budget's; here each of them, at a hostile peer, costs the size
 * of the file and one frame at most, and one fetch time-out. */
#include "protocol/limits.h"
#include "sim/check/transfer/transfer.h"

/* State for a life of a pod: the try whose connection is about to be opened. */
struct dialing {
    bool is_hostile;
    uint64_t limit_bytes;
};

/* As in check_wait.c: for what a few events at one instant may add. */
#define SLACK_NS (20 * RP_NS_PER_MS)
/* Length, type and JSON. */
#define FRAME_BYTES (UINT64_C(4) + RP_FRAME_LENGTH_MAX)

static bool is_hostile(struct check_pod *pod, struct rp_view peer_id)
{
    const struct sim_pod *peer = pod->checks->has_hostile ? sim_pod_means(pod->pod, peer_id) : NULL;
    return peer != NULL && sim_pod_was_hostile(peer);
}

/* ---- Bytes ------------------------------------------------------------------------------------ */

/* The connection is opened next. */
static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    struct dialing *dialing = pod->process_state[CHECK_HOSTILE];
    dialing->is_hostile = pull != NULL && is_hostile(pod, seen->peer_id);
    if (pull != NULL) {
        pull->is_at_hostile = dialing->is_hostile;
        pull->was_at_hostile = pull->was_at_hostile || pull->is_at_hostile;
        dialing->limit_bytes = pull->size_bytes + FRAME_BYTES;
    }
}

uint64_t check_hostile_limit(struct check_pod *pod)
{
    struct dialing *dialing = pod->process_state[CHECK_HOSTILE];
    uint64_t limit_bytes = dialing->is_hostile ? dialing->limit_bytes : 0;
    dialing->is_hostile = false;
    return limit_bytes;
}

void check_hostile_received(struct check_pod *pod, uint64_t received_bytes, uint64_t limit_bytes)
{
    check_reached(pod, SIM_PROP_HOSTILE_CONTAINED);
    if (received_bytes > limit_bytes) {
        check_violate(pod, SIM_PROP_HOSTILE_CONTAINED, "received",
                      "%llu bytes are accepted from a hostile peer in one fetch; the limit is %llu",
                      (unsigned long long)received_bytes, (unsigned long long)limit_bytes);
    }
}

/* ---- Time ------------------------------------------------------------------------------------- */

/* The worker that asked a hostile peer is free again when the fetch time-out is over. */
static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL || !pull->is_at_hostile || pull->dialed_ns == 0 ||
        pod->config->replication_fetch_timeout_ns == 0) {
        return;
    }
    rp_time_ns took_ns = check_clock(pod) - pull->dialed_ns;
    if (took_ns > pod->config->replication_fetch_timeout_ns + SLACK_NS) {
        check_violate(pod, SIM_PROP_HOSTILE_CONTAINED, "fetch",
                      "a hostile peer held a worker for %llu ms",
                      (unsigned long long)(took_ns / RP_NS_PER_MS));
    }
}

/* ---- What is visible -------------------------------------------------------------------------- */

static void on_forged(struct check_pod *pod, struct rp_view path)
{
    const struct check_pull *pull = check_pull_of(pod, path);
    if (pull != NULL && pull->was_at_hostile) {
        check_violate(pod, SIM_PROP_HOSTILE_CONTAINED, "visible",
                      "%.*s is visible with content from a hostile peer", CHECK_TEXT(path));
    }
}

const struct checker checker_hostile = {
    .process_bytes = sizeof(struct dialing),
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .forged = on_forged,
};
