/* Checks no-leaks on idle and stopped nodes. Also checks atomic-publish for their staging files, and
 * outcome-accounting for the downloads that they accepted. */
#include "protocol/limits.h"
#include "protocol/wire/nonce_cache.h"
#include "sim/checkers/wire/wire.h"

/* State for a pod, across its processes. */
struct staging_file_counts {
    enum rp_release last_release;
    size_t inherited_count; /* visible staging files left by another release */
    size_t leftover_count;  /* the most staging objects that earlier processes can have left */
};

/* State for one process: the lowest number of open connections, and the joins that may hold a request. */
struct connection_samples {
    bool has_low;
    rp_time_ns since_ns;    /* when the current sampling interval began */
    size_t low, low_before; /* the minimum in this interval and in the previous one */
    size_t join_count;      /* accepted since the last pause of JOIN_LIMIT_NS */
    rp_time_ns joined_ns;   /* when the last of them was accepted */
};

/* A join waits for the previous change of the members, up to this time. */
#define JOIN_LIMIT_NS (RP_PROPOSE_TIMEOUT_NS + RP_JOIN_MEMBER_TIMEOUT_NS)

static void process_begins(struct check_pod *pod)
{
    struct staging_file_counts *staging = pod->state[CHECK_LEAKS];
    const struct sim_store *store = sim_pod_store(pod->pod);
    if (staging->last_release != sim_pod_release(pod->pod)) {
        staging->last_release = sim_pod_release(pod->pod);
        staging->inherited_count = sim_store_plain_count(store);
    }
    staging->leftover_count = sim_store_staged_count(store);
}

/* ---- Connections ------------------------------------------------------------------------------ */

/* Records the minimum number of open connections over one or two health check intervals, which hides transient
 * connections but not leaked ones. One-shot requests are subtracted, because after many pod rotations some are
 * always in flight to peers that are gone. */
static void sample_connections(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    const struct rp_node *node = sim_pod_node(pod->pod);
    if (node == NULL) {
        return;
    }
    struct connection_samples *connections = pod->process_state[CHECK_LEAKS];
    rp_time_ns now_ns = check_now(pod->checks);
    size_t open = rp_node_connection_count(node);
    size_t requests = rp_node_exchange_count(node);
    size_t count = open > requests ? open - requests : 0;
    if (!connections->has_low ||
        now_ns - connections->since_ns > pod->config->health_check_interval_ns) {
        connections->low_before = connections->has_low ? connections->low : SIZE_MAX;
        connections->low = count;
        connections->since_ns = now_ns;
        connections->has_low = true;
    }
    connections->low = count < connections->low ? count : connections->low;
}

/* Each health interval has a heartbeat to and from each peer. A dial and an answer take two round trips, so on a
 * slow network some are always under way. */
static size_t max_heartbeats_in_flight(const struct check_pod *pod)
{
    const struct sim_world *world = pod->checks->world;
    rp_time_ns open_ns = 4 * sim_world_spec(world)->network.latency_ns.high;
    return (size_t)(2 * sim_world_pod_count(world) * open_ns /
                    (pod->config->health_check_interval_ns + 1));
}

/* Connections that a healed fault has left without a request may outlast quiescence. every-wait-bounded judges those. */
static void check_connections(struct check_pod *pod, size_t serve_count)
{
    const struct connection_samples *connections = pod->process_state[CHECK_LEAKS];
    sample_connections(pod, NULL);
    /* A node has one forwarding connection of its own, and perhaps one to a former leader until its idle timeout. Those of
     * peers are leaked only if they outlast that timeout, which check_message_idle judges. All others are transient. */
    const struct check_census census = check_message_census(pod);
    size_t bound = 2 + max_heartbeats_in_flight(pod) + census.awaiting_count + census.forward_count;
    bound += serve_count; /* Peers that never get an intact copy may fetch without a pause. */
    size_t count =
        connections->low < connections->low_before ? connections->low : connections->low_before;
    if (count > bound) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "rest/connections",
                      "%zu connections are open on an idle node", count);
    }
}

/* ---- Staging ---------------------------------------------------------------------------------- */

/* An inherited partial file excuses nothing once the node has removed it. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staging_file_counts *staging = pod->state[CHECK_LEAKS];
    if (staging->leftover_count != 0) {
        const size_t count = sim_store_staged_count(sim_pod_store(pod->pod));
        staging->leftover_count = count < staging->leftover_count ? count : staging->leftover_count;
    }
    sample_connections(pod, seen);
}

/* `kept_count` is the number of partial files that the node keeps on purpose. */
static void check_leaked_staging_files(struct check_pod *pod, const char *what, uint64_t kept_count)
{
    const struct staging_file_counts *staging = pod->state[CHECK_LEAKS];
    size_t count = sim_store_staged_count(sim_pod_store(pod->pod));
    if (count > staging->leftover_count + kept_count) {
        check_violate(pod, SIM_PROP_NO_LEAKS, what, "%zu partial files are left", count);
    }
}

/* properties.md, atomic-publish: staging files must never appear in a listing. The check runs on an idle node, where
 * a visible staging file would stay forever. */
static void check_staging_hidden(struct check_pod *pod)
{
    const struct staging_file_counts *staging = pod->state[CHECK_LEAKS];
    size_t count = sim_store_plain_count(sim_pod_store(pod->pod));
    if (count > staging->inherited_count) {
        check_violate(pod, SIM_PROP_ATOMIC_PUBLISH, "rest/staging-visible",
                      "%zu partial files are visible on an idle node", count);
    }
}

/* ---- Idle and stopped nodes ------------------------------------------------------------------ */

/* Runs after RP_SEE_STOPPED and before the node is freed. A stop that gave up on a stuck disk still has open
 * requests. */
static void process_ends(struct check_pod *pod, bool is_crash)
{
    struct rp_node *node = sim_pod_node(pod->pod);
    if (!pod->process.is_open || is_crash || !pod->process.is_stopped || node == NULL) {
        return;
    }
    struct rp_node_inspection inspection;
    rp_node_inspect(node, &inspection);
    if (inspection.connection_count != 0) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "stopped/connections",
                      "%zu connections are open after shutdown", inspection.connection_count);
    }
    if (inspection.request_count == 0 && pod->process.owed_count != 0) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "stopped/owed",
                      "%llu accepted downloads are neither finished nor failed after shutdown",
                      (unsigned long long)pod->process.owed_count);
    }
}

static size_t count_recent_joins(const struct check_pod *pod)
{
    const struct connection_samples *state = pod->process_state[CHECK_LEAKS];
    return check_now(pod->checks) - state->joined_ns < JOIN_LIMIT_NS ? state->join_count : 0;
}

static void on_join_believed(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct connection_samples *state = pod->process_state[CHECK_LEAKS];
    state->join_count = count_recent_joins(pod) + 1;
    state->joined_ns = check_now(pod->checks);
}

/* Returns how many joins a leader may still be admitting. */
static size_t max_joins_in_flight(const struct check_pod *pod)
{
    const size_t count = pod->process.was_leader ? count_recent_joins(pod) : 0;
    const size_t peer_count = sim_world_pod_count(pod->checks->world) - 1;
    return count < peer_count ? count : peer_count;
}

/* Counts the missing files, the sources that may stand in for them, and the waiting outputs, up to `count_max`. */
static uint64_t count_wanted_files(struct check_pod *pod, uint64_t count_max)
{
    struct sim_truth *truth = sim_world_truth(pod->checks->world);
    const struct sim_truth_file *file;
    uint64_t count = 0;
    size_t place = 0;
    while (count < count_max && (file = sim_truth_next_missing(truth, pod->pod, &place)) != NULL) {
        const size_t part_count = file->version == NULL ? 0 : file->version->part_count;
        count += 1 + (part_count > 1 ? part_count : 0);
    }
    const struct rp_manifest *manifest = rp_node_manifest(sim_pod_node(pod->pod));
    const struct rp_file_entry *output;
    struct rp_view cursor = rp_view_make(NULL, 0);
    while (count < count_max && (output = rp_manifest_next_waiting(manifest, cursor)) != NULL) {
        cursor = output->path;
        count += check_stored(pod, cursor) == NULL;
    }
    return count < count_max ? count : count_max;
}

/* A partial download is not a leak as long as its file is missing. */
static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    const struct rp_node_inspection *inspection = &idle->inspection;
    if (!inspection->is_idle) {
        return;
    }
    check_reached(pod, SIM_PROP_NO_LEAKS);
    check_connections(pod, inspection->serve_count);
    if (inspection->serve_count == 0) {
        check_message_idle(pod);
    }
    check_leaked_staging_files(pod, "rest/staging",
                               count_wanted_files(pod, inspection->kept_count));
    check_staging_hidden(pod);
    /* An idle node may be serving its peers, with one call for each fetch, forwarded command or join. */
    if (inspection->request_count >
        inspection->serve_count + inspection->forwarded_count + max_joins_in_flight(pod)) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "rest/requests",
                      "%zu requests are in flight on an idle node", inspection->request_count);
    }
}

static void check_leaks_at_end_of_run(struct check_pod *pod)
{
    if (sim_pod_is_up(pod->pod)) {
        return;
    }
    size_t timers = sim_pod_armed_timers(pod->pod);
    size_t connections = sim_pod_connections(pod->pod);
    if (timers != 0 || connections != 0) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "end",
                      "%zu timers and %zu connections remain after shutdown", timers, connections);
    }
    if (pod->process.is_stopped) {
        check_leaked_staging_files(pod, "end/staging", 0);
    }
}

const struct checker checker_leaks = {
    .pod_bytes = sizeof(struct staging_file_counts),
    .process_bytes = sizeof(struct connection_samples),
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .on[RP_SEE_JOIN_BELIEVED] = on_join_believed,
    .process_begins = process_begins,
    .process_ends = process_ends,
    .idle = on_idle,
    .finish = check_leaks_at_end_of_run,
};
