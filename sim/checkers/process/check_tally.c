/* Compares a node's counts of connections and slots with the real numbers (no-leaks) and with their limits
 * (bounded-state).
 *
 * The real numbers are taken at the node's ports. A count that has drifted stays wrong, so it is enough to compare
 * when the node is idle and after a stop. */
#include "protocol/limits.h"
#include "sim/checkers/wire/wire.h"

static void check_count_in_range(struct check_pod *pod, const char *place, const char *label,
                                 size_t count, size_t count_min, size_t count_max)
{
    if (count < count_min || count > count_max) {
        check_violate(pod, SIM_PROP_NO_LEAKS, place, "the node counts %zu %s, but there are %s %zu",
                      count, label, count < count_min ? "at least" : "at most",
                      count < count_min ? count_min : count_max);
    }
}

/* Compares the node's connection counts with the connections that are really open. The node may count more: a fetch
 * whose connection is gone may still wait for the disk, and a one-shot request whose dial failed at once has no
 * connection (allowed only until the node has stopped). */
static void check_connection_counts(struct check_pod *pod, const struct rp_node_tally *tally)
{
    const struct check_census census = check_message_census(pod);
    check_count_in_range(pod, "count/connections", "connections", tally->connection_count,
                         census.open_count, census.open_count);
    check_count_in_range(pod, "count/inbound", "inbound connections", tally->inbound_count,
                         census.inbound_count, census.inbound_count);
    check_count_in_range(pod, "count/serves", "fetches being served", tally->serve_count,
                         census.fetch_count, census.fetch_count + tally->request_count);
    check_count_in_range(
        pod, "count/exchanges", "one-shot requests", tally->exchange_count, census.exchange_count,
        pod->process.is_stopped ? census.exchange_count + census.silent_count : SIZE_MAX);
}

/* Between store calls, a file is open only for a transfer, for a pull, for the download of a staged output, or as a
 * kept partial download. */
static void check_open_file_counts(struct check_pod *pod, const struct rp_node_tally *tally)
{
    const struct sim_store *store = sim_pod_store(pod->pod);
    check_count_in_range(pod, "count/freeing", "partial files being removed", tally->freeing_count,
                         0, tally->request_count);
    if (tally->request_count == 0 && tally->serve_count == 0 && pod->process.active_count == 0 &&
        !tally->is_fetching_staged) {
        size_t open_count = sim_store_handle_count(store);
        check_count_in_range(pod, "count/files", "open files", tally->kept_count, open_count,
                             open_count);
    }
}

/* behaviour.md 9.2: a node of release `current` must know only itself and the nodes in the Raft log. The
 * bounded-state property checks the peer limit separately. */
static void check_peer_count(struct check_pod *pod, size_t peer_count)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (check_traits(pod)->join_answer == RP_JOIN_ANSWER_GIVES_ADDRESSES &&
        peer_count <= RP_PEER_COUNT_MAX) {
        bool is_recorded = rp_manifest_node(manifest, sim_pod_goes_by(pod->pod)) != NULL;
        check_count_in_range(pod, "count/peers", "peers", peer_count, 0,
                             rp_manifest_node_count(manifest) + !is_recorded);
    }
}

static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    struct rp_node_tally tally;
    if (!rp_node_tally(sim_pod_node(pod->pod), &tally)) {
        return;
    }
    check_reached(pod, SIM_PROP_NO_LEAKS);
    check_connection_counts(pod, &tally);
    check_count_in_range(pod, "count/greetings", "unanswered greetings", tally.greeting_count, 0,
                         tally.exchange_count);
    check_peer_count(pod, idle->inspection.peer_count);
    if (idle->inspection.is_idle) {
        check_open_file_counts(pod, &tally);
    }
}

static void process_ends(struct check_pod *pod, bool is_crash)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    struct rp_node_tally tally;
    if (pod->process.is_open && !is_crash && pod->process.is_stopped && node != NULL &&
        rp_node_tally(node, &tally)) {
        check_connection_counts(pod, &tally);
        check_open_file_counts(pod, &tally);
    }
}

/* Connections and partial files reach their limits only briefly, so the limits are checked at each heartbeat. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    const unsigned kept_max = check_traits(pod)->limits.partial_files;
    struct rp_node_tally tally;
    (void)seen;
    if (node != NULL && rp_node_tally(node, &tally) &&
        (tally.inbound_count > RP_INBOUND_COUNT_MAX || tally.kept_count > kept_max)) {
        check_violate(
            pod, SIM_PROP_BOUNDED_STATE, "count/limit",
            "the node has %zu inbound connections and %zu partial files; the limits are %u and %u",
            tally.inbound_count, tally.kept_count, (unsigned)RP_INBOUND_COUNT_MAX, kept_max);
    }
}

const struct checker checker_tally = {
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .process_ends = process_ends,
    .idle = on_idle,
};
