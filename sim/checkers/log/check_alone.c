/* Checks refuses-alone: a writer without a leader stops accepting files, but not before its timeout. */
#include "protocol/base/error.h"
#include "sim/checkers/common/checker.h"

#define SLACK_NS (5 * RP_NS_PER_S)

/* State for one process. */
struct leader_loss_state {
    bool has_leader;
    rp_time_ns lost_ns;            /* when the leader was lost, by check_clock */
    const struct sim_path *stored; /* the file that the process has just flushed, or NULL */
    struct check_marks
        timely_counts; /* flushes of each path that were offered in time, and are not queued yet */
};

/* A node may report a leader only at its next tick, as when its hold ends or a silent leader is heard again. */
static bool knows_leader(const struct check_pod *pod)
{
    struct rp_node_inspection node;
    rp_node_inspect(sim_pod_node(pod->pod), &node);
    return node.has_leader;
}

static bool is_too_late(const struct check_pod *pod)
{
    const struct leader_loss_state *alone = pod->process_state[CHECK_ALONE];
    return !alone->has_leader &&
           check_clock(pod) - alone->lost_ns > pod->config->flush_leader_timeout_ns + SLACK_NS;
}

/* A file that was offered in time may be accepted however long it takes to store. */
static void on_flush_offered(struct check_pod *pod, struct rp_view path)
{
    struct leader_loss_state *alone = pod->process_state[CHECK_ALONE];
    if (pod->config->flush_leader_timeout_ns != 0 && (!is_too_late(pod) || knows_leader(pod))) {
        uint8_t count = check_marks_get(pod, &alone->timely_counts, path);
        check_marks_set(pod, &alone->timely_counts, path, (uint8_t)(count + (count < UINT8_MAX)));
    }
}

static void process_begins(struct check_pod *pod)
{
    struct leader_loss_state *alone = pod->process_state[CHECK_ALONE];
    alone->lost_ns = check_clock(pod);
}

static void on_published(struct check_pod *pod, const struct rp_observation *seen)
{
    struct leader_loss_state *alone = pod->process_state[CHECK_ALONE];
    if (pod->config->flush_leader_timeout_ns != 0 && seen->value == 1) {
        alone->stored = sim_paths_get(pod->checks->paths, seen->path);
    }
}

/* properties.md, refuses-alone: checks that a writer without a leader accepts no flush. The file could not be
 * registered, so it would exist on one disk only. Recovery queues files that an earlier process has accepted. */
static void on_flush(struct check_pod *pod, const struct rp_observation *seen)
{
    struct leader_loss_state *alone = pod->process_state[CHECK_ALONE];
    if (seen->error != 0 || alone->stored == NULL ||
        !rp_view_equal(alone->stored->text, seen->path)) {
        return;
    }
    alone->stored = NULL;
    uint8_t timely_count = check_marks_get(pod, &alone->timely_counts, seen->path);
    check_marks_set(pod, &alone->timely_counts, seen->path,
                    (uint8_t)(timely_count - (timely_count > 0)));
    if (alone->has_leader) {
        return;
    }
    check_require(pod, SIM_PROP_REFUSES_ALONE, timely_count != 0 || !is_too_late(pod), "flush",
                  "the node accepts a file after %llu s without a leader; the limit is %llu s",
                  CHECK_S(check_clock(pod) - alone->lost_ns),
                  CHECK_S(pod->config->flush_leader_timeout_ns));
}

static void on_flush_refused(struct check_pod *pod, int error)
{
    const struct leader_loss_state *alone = pod->process_state[CHECK_ALONE];
    rp_time_ns limit_ns = pod->config->flush_leader_timeout_ns;
    if (error != RP_ERR_NO_LEADER) {
        return;
    }
    check_switched_on(pod, limit_ns != 0, "refuses a file for lack of a leader",
                      "flush_leader_timeout");
    /* The node's timeout also runs while it is frozen. */
    rp_time_ns alone_ns = alone->has_leader ? 0 : sim_pod_clock_ns(pod->pod) - alone->lost_ns;
    if (alone_ns + RP_NS_PER_S < limit_ns) {
        check_violate(
            pod, SIM_PROP_TIMEOUTS_AS_CONFIGURED, "flush",
            "the node refuses a file after only %llu s without a leader; the limit is %llu s",
            CHECK_S(alone_ns), CHECK_S(limit_ns));
    }
}

static void on_leader(struct check_pod *pod, const struct rp_observation *seen)
{
    struct leader_loss_state *alone = pod->process_state[CHECK_ALONE];
    alone->lost_ns = alone->has_leader && seen->value == 0 ? check_clock(pod) : alone->lost_ns;
    alone->has_leader = seen->value != 0;
}

const struct checker checker_alone = {
    .process_bytes = sizeof(struct leader_loss_state),
    .on[RP_SEE_LEADER] = on_leader,
    .on[RP_SEE_PUBLISHED] = on_published,
    .on[RP_SEE_FLUSH_QUEUED] = on_flush,
    .flush_offered = on_flush_offered,
    .flush_refused = on_flush_refused,
    .process_begins = process_begins,
};
