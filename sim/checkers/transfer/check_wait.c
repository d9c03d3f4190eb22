/* Limits of waits: every-wait-bounded (none lasts longer), timeouts-as-configured (none is cut off
 * earlier). Measured by the node's own clock. A process that was frozen hears late that its time is
 * over, so for the former the time that it was frozen does not count; its timers ran on, so for the
 * latter it does. */
#include "protocol/base/error.h"
#include "protocol/limits.h"
#include "sim/checkers/common/checker.h"

/* A fetch that the node serves. */
struct serve {
    struct check_link link;
    rp_time_ns began_ns; /* by check_clock */
    rp_time_ns began_frozen_ns;
    uint64_t tail_bytes;
};

/* State for a life of a pod: waits of which one at a time is under way, or a few. Times by check_clock. */
#define PROPOSAL_RING 64u
struct waits {
    bool is_joining, has_barrier_wait;
    rp_time_ns join_ns, barrier_ns, barrier_limit_ns;
    rp_time_ns barrier_frozen_ns;
    rp_time_ns first_frame_looked_ns;
    rp_time_ns peer_left_ns; /* when the registry last marked a peer as leaving, or 0 */
    struct {
        uint64_t request; /* 0: empty */
        rp_time_ns began_ns;
    } proposals[PROPOSAL_RING];
};

/* wire.md 6. They are not taken from the code that is judged. */
#define FIRST_FRAME_TIMEOUT_NS (10 * RP_NS_PER_S)
#define DIAL_TIMEOUT_NS        (10 * RP_NS_PER_S)
#define SEND_TIMEOUT_NS        (10 * RP_NS_PER_S)
#define ACK_TIMEOUT_NS         (15 * RP_NS_PER_S)
#define FETCH_TIMEOUT_NS       (60 * RP_NS_PER_S)
#define SERVE_TIMEOUT_NS       (120 * RP_NS_PER_S)
#define DEPARTED_LIMIT_NS      (2 * RP_NS_PER_S) /* a second in which bytes came, and a silent one */
#define JOIN_LIMIT_NS          (2 * RP_JOIN_DIAL_TIMEOUT_NS + RP_JOIN_REPLY_TIMEOUT_NS)

static rp_time_ns least(rp_time_ns left, rp_time_ns right)
{
    return left < right ? left : right;
}

/* Adds the time for which the process has been frozen during a wait, because its timers ran on. That time counts twice,
 * since the simulator measures it and the node's clock may run faster. */
static rp_time_ns with_frozen(const struct check_pod *pod, rp_time_ns took_ns, rp_time_ns frozen_ns)
{
    return took_ns + 2 * (sim_pod_frozen_ns(pod->pod) - frozen_ns);
}

static void check_not_longer(struct check_pod *pod, const char *what, const char *wait,
                             rp_time_ns took_ns, rp_time_ns limit_ns)
{
    check_require(pod, SIM_PROP_EVERY_WAIT_BOUNDED, took_ns <= limit_ns + CHECK_TIMER_SLACK_NS,
                  what, "%s took %llu ms; the limit is %llu", wait, CHECK_MS(took_ns),
                  CHECK_MS(limit_ns));
}

static void check_not_shorter(struct check_pod *pod, const char *what, const char *wait,
                              rp_time_ns took_ns, rp_time_ns limit_ns)
{
    check_require(pod, SIM_PROP_TIMEOUTS_AS_CONFIGURED, took_ns + CHECK_TIMER_SLACK_NS >= limit_ns,
                  what, "%s timed out after only %llu ms; the timeout is %llu", wait,
                  CHECK_MS(took_ns), CHECK_MS(limit_ns));
}

/* ---- Fetches ---------------------------------------------------------------------------------- */

static rp_time_ns fetch_timeout(struct check_pod *pod)
{
    rp_time_ns timeout_ns = pod->config->replication_fetch_timeout_ns;
    return timeout_ns == 0 ? FETCH_TIMEOUT_NS : timeout_ns;
}

/* wire.md 6: a time-out of a phase is the phase's own, unless the whole ran out before. */
static rp_time_ns phase_timeout(struct rp_view class_name)
{
    if (rp_view_is(class_name, "dial")) {
        return DIAL_TIMEOUT_NS;
    }
    if (rp_view_is(class_name, "send")) {
        return SEND_TIMEOUT_NS;
    }
    if (rp_view_is(class_name, "receive_header")) {
        return ACK_TIMEOUT_NS;
    }
    return RP_TIME_NEVER; /* the body has none of its own */
}

/* A request is signed when its connection stands, and fits into the empty send buffer. Questions that belong to no pull
 * name no peer. */
static void on_signed(struct check_pod *pod, const struct rp_observation *seen)
{
    bool is_of_pull = seen->path.length_bytes != 0 && seen->peer_id.length_bytes != 0;
    struct check_pull *pull = is_of_pull ? check_pull_of(pod, seen->path) : NULL;
    if (pull != NULL && check_traits(pod)->ack_wait == RP_ACK_WAIT_LIMITED) {
        pull->asked_ns = check_clock(pod);
    }
}

static void end_ack_wait(struct check_pod *pod, struct check_pull *pull)
{
    if (pull != NULL && pull->asked_ns != 0) {
        check_not_longer(pod, "ack", "the wait for an ack", check_elapsed(pod, pull->asked_ns),
                         ACK_TIMEOUT_NS);
        pull->asked_ns = 0;
    }
}

static void on_ack(struct check_pod *pod, const struct rp_observation *seen)
{
    end_ack_wait(pod, check_pull_of(pod, seen->path));
}

static void on_peer(struct check_pod *pod, const struct rp_observation *seen)
{
    struct waits *waits = pod->process_state[CHECK_WAIT];
    if (rp_view_is(seen->code, "leaving")) {
        waits->peer_left_ns = check_clock(pod);
    }
}

static void on_staged(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                      const struct sim_content *content, uint64_t from_bytes)
{
    (void)sha256, (void)content, (void)from_bytes;
    const struct waits *waits = pod->process_state[CHECK_WAIT];
    struct check_pull *pull = waits->peer_left_ns == 0 ? NULL : check_pull_of(pod, path);
    if (pull != NULL) {
        pull->staged_ns = check_clock(pod);
    }
}

/* behaviour.md 7.5: `current` does not wait for a peer that has sent its leave notice and fallen silent. */
static void check_departed_peer(struct check_pod *pod, const struct check_pull *pull,
                                struct rp_view peer_id)
{
    const struct waits *waits = pod->process_state[CHECK_WAIT];
    if (waits->peer_left_ns != 0 && check_traits(pod)->cancel_rule == RP_CANCEL_AT_ONCE &&
        rp_node_lists(sim_pod_node(pod->pod), peer_id) == RP_PEER_LEAVING &&
        sim_store_held_up_until(sim_pod_store(pod->pod)) < pull->began_ns) {
        rp_time_ns silent_ns =
            least(check_elapsed(pod, pull->dialed_ns), check_elapsed(pod, pull->staged_ns));
        check_not_longer(pod, "fetch/departed", "the wait for a silent peer that has left",
                         least(silent_ns, check_elapsed(pod, waits->peer_left_ns)),
                         DEPARTED_LIMIT_NS);
    }
}

static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    end_ack_wait(pod, pull);
    if (pull == NULL || pull->dialed_ns == 0) {
        return;
    }
    rp_time_ns took_ns = check_elapsed(pod, pull->dialed_ns);
    check_departed_peer(pod, pull, seen->peer_id);
    pull->dialed_ns = 0;
    check_not_longer(pod, "fetch", "a fetch from one peer", took_ns, fetch_timeout(pod));
    if (rp_view_is(seen->code, "dial")) {
        check_not_longer(pod, "dial", "connecting for a fetch",
                         check_elapsed(pod, pull->connecting_ns), DIAL_TIMEOUT_NS);
    }
    if (seen->error == RP_ERR_TIMEOUT) {
        check_not_shorter(pod, "fetch", "a fetch from one peer",
                          with_frozen(pod, took_ns, pull->dialed_frozen_ns),
                          least(fetch_timeout(pod), phase_timeout(seen->code)));
    }
}

static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull != NULL) {
        pull->asked_ns = 0;
        pull->dialed_ns = pull->connecting_ns = check_clock(pod);
        pull->dialed_frozen_ns = sim_pod_frozen_ns(pod->pod);
    }
}

/* wire.md 8.13: the repeated request has its own limits for connecting and for the ack. */
static void on_redial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pull *pull =
        seen->peer_id.length_bytes != 0 ? check_pull_of(pod, seen->path) : NULL;
    if (pull != NULL) {
        end_ack_wait(pod, pull);
        pull->connecting_ns = check_clock(pod);
    }
}

/* ---- Serving ---------------------------------------------------------------------------------- */

static rp_time_ns serve_timeout(struct check_pod *pod)
{
    rp_time_ns timeout_ns = pod->config->replication_serve_timeout_ns;
    return timeout_ns == 0 ? SERVE_TIMEOUT_NS : timeout_ns;
}

static void on_serve_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    if (check_numbered_find(&pod->process.serves, seen->value2) != NULL) {
        return;
    }
    struct serve *serve =
        check_numbered_add(&pod->process.serves, &pod->memory.alloc, seen->value2, sizeof *serve);
    serve->began_ns = check_clock(pod);
    serve->began_frozen_ns = sim_pod_frozen_ns(pod->pod);
    serve->tail_bytes = (uint64_t)seen->size_bytes > seen->value && seen->size_bytes > 0
                            ? (uint64_t)seen->size_bytes - seen->value
                            : 0;
}

/* wire.md 6: the ok ack has a limit of its own, the body another. */
static void on_serve_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct serve *serve = check_numbered_find(&pod->process.serves, seen->value2);
    if (serve == NULL) {
        return; /* it ended before its ok ack */
    }
    rp_time_ns took_ns = check_elapsed(pod, serve->began_ns);
    rp_time_ns whole_ns = with_frozen(pod, took_ns, serve->began_frozen_ns);
    check_require(pod, SIM_PROP_EXACT_STREAM, seen->value <= serve->tail_bytes, "serve-end/beyond",
                  "%llu bytes of %.*s were sent, but the ack announced %llu",
                  (unsigned long long)seen->value, CHECK_TEXT(seen->path),
                  (unsigned long long)serve->tail_bytes);
    check_numbered_remove(&pod->process.serves, &serve->link);
    rp_time_ns body_ns = serve_timeout(pod);
    check_not_longer(pod, "serve", "serving a file", took_ns, RP_SERVE_ACK_TIMEOUT_NS + body_ns);
    if (seen->error == RP_ERR_TIMEOUT) {
        rp_time_ns limit_ns = seen->value > 0 ? body_ns : least(body_ns, RP_SERVE_ACK_TIMEOUT_NS);
        check_not_shorter(pod, "serve", "serving a file", whole_ns, limit_ns);
    }
}

/* ---- Joins, barriers, proposals, first frames -------------------------------------------------- */

static void on_join_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct waits *waits = pod->process_state[CHECK_WAIT];
    (void)seen;
    waits->is_joining = true;
    waits->join_ns = check_clock(pod);
}

static void on_join_end(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct waits *waits = pod->process_state[CHECK_WAIT];
    if (waits->is_joining) {
        waits->is_joining = false;
        check_not_longer(pod, "join", "a join", check_elapsed(pod, waits->join_ns), JOIN_LIMIT_NS);
    }
}

static void on_barrier_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct waits *waits = pod->process_state[CHECK_WAIT];
    rp_time_ns now_ns = sim_pod_clock_ns(pod->pod);
    waits->has_barrier_wait = seen->value >= now_ns;
    waits->barrier_ns = check_clock(pod);
    waits->barrier_frozen_ns = sim_pod_frozen_ns(pod->pod);
    waits->barrier_limit_ns = seen->value - now_ns;
}

static void on_barrier_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct waits *waits = pod->process_state[CHECK_WAIT];
    if (!waits->has_barrier_wait) {
        return;
    }
    waits->has_barrier_wait = false;
    rp_time_ns took_ns = check_elapsed(pod, waits->barrier_ns);
    check_not_longer(pod, "barrier", "a barrier", took_ns, waits->barrier_limit_ns);
    if (seen->error == RP_ERR_TIMEOUT) {
        check_not_shorter(pod, "barrier", "a barrier",
                          with_frozen(pod, took_ns, waits->barrier_frozen_ns),
                          rp_config_barrier_timeout(pod->config, check_traits(pod)));
    }
}

static void on_proposed(struct check_pod *pod, const struct rp_observation *seen)
{
    struct waits *waits = pod->process_state[CHECK_WAIT];
    size_t row = (size_t)(seen->value % PROPOSAL_RING);
    waits->proposals[row].request = seen->value;
    waits->proposals[row].began_ns = check_clock(pod);
}

static void on_propose_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct waits *waits = pod->process_state[CHECK_WAIT];
    size_t row = (size_t)(seen->value % PROPOSAL_RING);
    if (seen->value != 0 && waits->proposals[row].request == seen->value) {
        waits->proposals[row].request = 0;
        check_not_longer(pod, "proposal", "a proposal",
                         check_elapsed(pod, waits->proposals[row].began_ns), RP_PROPOSE_TIMEOUT_NS);
    }
}

/* Looked at once a health interval: the node has a list of its connections, not we. */
static void look_at_first_frames(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct waits *waits = pod->process_state[CHECK_WAIT];
    const struct rp_node *node = sim_pod_node(pod->pod);
    rp_time_ns now_ns = check_now(pod->checks);
    if (node == NULL ||
        now_ns - waits->first_frame_looked_ns < pod->config->health_check_interval_ns) {
        return;
    }
    waits->first_frame_looked_ns = now_ns;
    rp_time_ns waited_ns = rp_node_first_frame_wait(node);
    rp_time_ns frozen_ns = sim_pod_frozen_ns(pod->pod);
    check_not_longer(pod, "first-frame", "the wait for a connection's first frame",
                     waited_ns > frozen_ns ? waited_ns - frozen_ns : 0, FIRST_FRAME_TIMEOUT_NS);
}

/* ---- At rest ---------------------------------------------------------------------------------- */

/* A wait that never ends is not seen to end. */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    (void)rest;
    size_t cursor = 0;
    const struct check_path *record;
    while ((record = sim_dense_next(&pod->process.paths, &cursor)) != NULL) {
        const struct check_pull *pull = record->pulls;
        if (pull != NULL && pull->next == NULL && pull->dialed_ns != 0) {
            check_not_longer(pod, "rest/fetch", "an unfinished fetch from one peer",
                             check_elapsed(pod, pull->dialed_ns), fetch_timeout(pod));
        }
    }
    for (const struct check_link *link = pod->process.serves.first; link != NULL;
         link = link->next) {
        const struct serve *serve = (const struct serve *)link;
        check_not_longer(pod, "rest/serve", "an unfinished transfer to a peer",
                         check_elapsed(pod, serve->began_ns),
                         RP_SERVE_ACK_TIMEOUT_NS + serve_timeout(pod));
    }
}

const struct checker checker_wait = {
    .process_bytes = sizeof(struct waits),
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_REDIAL] = on_redial,
    .on[RP_SEE_SIGNED] = on_signed,
    .on[RP_SEE_ACK] = on_ack,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .on[RP_SEE_SERVE_BEGIN] = on_serve_begin,
    .on[RP_SEE_SERVE_END] = on_serve_end,
    .on[RP_SEE_JOIN_BEGIN] = on_join_begin,
    .on[RP_SEE_JOIN_END] = on_join_end,
    .on[RP_SEE_BARRIER_BEGIN] = on_barrier_begin,
    .on[RP_SEE_BARRIER_END] = on_barrier_end,
    .on[RP_SEE_PROPOSED] = on_proposed,
    .on[RP_SEE_PROPOSE_END] = on_propose_end,
    .on[RP_SEE_HEARTBEAT] = look_at_first_frames,
    .on[RP_SEE_PEER] = on_peer,
    .staged = on_staged,
    .idle = rest,
};
