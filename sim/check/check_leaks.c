/* What an idle or stopped node keeps: no-leaks; of its staging files also atomic-publish, and of its
 * announcements outcome-accounting. */
#include "sim/check/wire/wire.h"

/* State for a pod, over all its lives. */
struct staging {
    enum rp_release last_release;
    size_t inherited_count; /* visible staging files that lives of another release left */
    size_t leftover_count;  /* staging objects that lives before the present one left */
};

/* State for a life of a pod: the fewest connections. */
struct connections {
    bool has_low;
    rp_time_ns since_ns;    /* when the present interval of samples began */
    size_t low, low_before; /* in it, and in the one before */
};

static void life_begins(struct check_pod *pod)
{
    struct staging *staging = pod->state[CHECK_LEAKS];
    const struct sim_store *store = sim_pod_store(pod->pod);
    if (store != NULL && staging->last_release != sim_pod_release(pod->pod)) {
        staging->last_release = sim_pod_release(pod->pod);
        staging->inherited_count = sim_store_plain_count(store);
    }
    staging->leftover_count = store == NULL ? 0 : sim_store_staged_count(store);
}

/* ---- Connections ------------------------------------------------------------------------------ */

/* The fewest connections over a health interval or two: what comes and goes drops out, what nobody
 * closes stays. One-shot requests have a connection each until they end or time out; a node that has
 * seen many rotations always has some under way to peers that are gone. */
static void sample_connections(struct check_pod *pod)
{
    const struct rp_node *node = sim_pod_node(pod->pod);
    if (node == NULL) {
        return;
    }
    struct connections *connections = pod->process_state[CHECK_LEAKS];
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

static size_t fewest_connections(const struct connections *connections)
{
    return connections->low < connections->low_before ? connections->low : connections->low_before;
}

/* A heartbeat to each of the others in every health interval, and one from each: a dial and an answer take
 * two round trips, so on a slow network some are always under way. */
static size_t exchange_bound(const struct check_pod *pod)
{
    const struct sim_world *world = pod->checks->world;
    rp_time_ns open_ns = 4 * sim_world_spec(world)->network.latency_ns.high;
    return (size_t)(2 * sim_world_pod_count(world) * open_ns /
                    (pod->config->health_check_interval_ns + 1));
}

/* One forward connection of its own, and of each other member where it may have been taken for the
 * leader; all others are of exchanges, which come and go. */
static size_t connection_bound(struct check_pod *pod)
{
    struct sim_world *world = pod->checks->world;
    size_t bound = 2; /* one to a leader that was: it closes within its idle limit */
    bound += exchange_bound(pod);
    for (size_t index = 0; pod->process.was_leader && index < sim_world_pod_count(world);
         index += 1) {
        struct sim_pod *other = sim_world_pod_at(world, index);
        bound += other != pod->pod && sim_pod_is_up(other);
    }
    return bound;
}

static void check_connections(struct check_pod *pod)
{
    const struct connections *connections = pod->process_state[CHECK_LEAKS];
    sample_connections(pod);
    size_t bound = connection_bound(pod);
    size_t count = fewest_connections(connections);
    if (connections->has_low && count > bound) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "rest/connections",
                      "%zu connections are open on an idle node", count);
    }
}

/* ---- Staging ---------------------------------------------------------------------------------- */

/* `kept_count`: those that the node accounts for. */
static void check_staged(struct check_pod *pod, const char *what, uint64_t kept_count)
{
    const struct staging *staging = pod->state[CHECK_LEAKS];
    const struct sim_store *store = sim_pod_store(pod->pod);
    size_t count = store == NULL ? 0 : sim_store_staged_count(store);
    if (count > staging->leftover_count + kept_count) {
        check_violate(pod, SIM_PROP_NO_LEAKS, what, "%zu partial files are left", count);
    }
}

/* invariants.md, atomic-publish: what is staged is never listed. While a pull runs it may only be a
 * matter of time; on an idle node it stays. */
static void check_shown(struct check_pod *pod)
{
    const struct staging *staging = pod->state[CHECK_LEAKS];
    size_t count = sim_store_plain_count(sim_pod_store(pod->pod));
    if (count > staging->inherited_count) {
        check_violate(pod, SIM_PROP_ATOMIC_PUBLISH, "rest/staging-visible",
                      "%zu partial files are visible on an idle node", count);
    }
}

/* ---- When they are counted ---------------------------------------------------------------------- */

/* After STOPPED, before the node is freed. A stop that gave up a stuck disk has calls left. */
static void check_stopped(struct check_pod *pod)
{
    struct rp_node *node = sim_pod_node(pod->pod);
    if (node == NULL) {
        return;
    }
    struct rp_node_inspection inspection;
    rp_node_inspect(node, &inspection);
    if (inspection.connection_count != 0) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "stopped/connections",
                      "%zu connections are open after the stop", inspection.connection_count);
    }
    if (inspection.request_count == 0 && pod->process.owed_count != 0) {
        check_violate(
            pod, SIM_PROP_OUTCOME_ACCOUNTING, "stopped/owed",
            "%llu downloads that the node took on are neither finished nor counted as failed "
            "after the stop",
            (unsigned long long)pod->process.owed_count);
    }
}

static void life_ends(struct check_pod *pod, bool is_crash)
{
    if (pod->process.is_open && !is_crash && pod->process.is_stopped) {
        check_stopped(pod);
    }
}

static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    sample_connections(pod);
}

/* What waits for the next pull of a file is no leak as long as that file is missing. */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    const struct rp_node_inspection *inspection = &rest->inspection;
    uint64_t kept_count = inspection->kept_count;
    if (!inspection->is_idle) {
        return;
    }
    check_reached(pod, SIM_PROP_NO_LEAKS);
    check_connections(pod);
    if (inspection->serve_count == 0) {
        check_message_idle(pod);
    }
    check_staged(pod, "rest/staging",
                 kept_count < rest->missing_count ? kept_count : rest->missing_count);
    check_shown(pod);
    if (inspection->request_count != 0) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "rest/requests",
                      "%zu requests are in flight on an idle node", inspection->request_count);
    }
}

static void finish(struct check_pod *pod)
{
    if (sim_pod_is_up(pod->pod)) {
        return;
    }
    size_t timers = sim_pod_armed_timers(pod->pod);
    size_t connections = sim_pod_connections(pod->pod);
    if (timers != 0 || connections != 0) {
        check_violate(pod, SIM_PROP_NO_LEAKS, "end",
                      "%zu timers and %zu connections are left after the stop", timers,
                      connections);
    }
    if (pod->process.is_stopped) {
        check_staged(pod, "end/staging", 0);
    }
}

const struct checker checker_leaks = {
    .pod_bytes = sizeof(struct staging),
    .process_bytes = sizeof(struct connections),
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .process_begins = life_begins,
    .process_ends = life_ends,
    .idle = rest,
    .finish = finish,
};
