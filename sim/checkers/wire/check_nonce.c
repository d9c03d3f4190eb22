/* Checks the size of the nonce cache of `current` (wire.md 8.5): no-replay and bounded-state.
 *
 * The node needs one nonce for each accepted request whose timestamp is still valid. With fewer, a replay would
 * succeed, whether or not an attacker tries one. With more, its memory would grow without bound. */
#include "sim/checkers/wire/wire.h"

/* A nonce may be kept this long after its timestamp has expired. */
#define SWEEP_S 60
/* The checker counts the cached nonces once every (this number + half the cache size) requests. */
#define PAUSE_COUNT 16u
/* Fetches may not use the last quarter of the cache, or this many entries if that is less. */
#define RESERVE_COUNT_MAX 30000u

/* Consecutive accepted requests with the same timestamp. */
struct same_timestamp_requests {
    int64_t stamp_s;
    uint64_t count;
};

/* State for one process. */
struct nonce_cache_model {
    struct same_timestamp_requests *runs; /* allocated for the lifetime of the node's process */
    size_t run_count, run_max;
    uint64_t due_count;    /* requests left until the nonces are counted again */
    int64_t latest_wall_s; /* the latest time that the node's clock showed at a request */
    /* A clock that was set back excuses refusals until it is a tolerance past its former time. */
    int64_t excused_until_s;
};

static int64_t sample_wall_clock(struct check_pod *pod)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    int64_t wall_s = sim_pod_wall_s(pod->pod);
    if (wall_s < nonces->latest_wall_s) {
        nonces->excused_until_s = nonces->latest_wall_s + check_tolerance_s(pod);
    } else {
        nonces->latest_wall_s = wall_s;
    }
    return wall_s;
}

static void record_request_timestamp(struct check_pod *pod, int64_t stamp_s)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    if (nonces->run_count == 0 || nonces->runs[nonces->run_count - 1].stamp_s != stamp_s) {
        SIM_APPEND_IN(&pod->memory.alloc, nonces->runs, nonces->run_count, nonces->run_max)
            ->stamp_s = stamp_s;
    }
    nonces->runs[nonces->run_count - 1].count += 1;
}

static void drop_timestamps_before(struct nonce_cache_model *nonces, int64_t stamp_s)
{
    size_t kept_count = 0;
    for (size_t row = 0; row < nonces->run_count; row += 1) {
        if (nonces->runs[row].stamp_s >= stamp_s) {
            nonces->runs[kept_count] = nonces->runs[row];
            kept_count += 1;
        }
    }
    nonces->run_count = kept_count;
}

static uint64_t count_requests_since(const struct nonce_cache_model *nonces, int64_t stamp_s)
{
    uint64_t count = 0;
    for (size_t row = 0; row < nonces->run_count; row += 1) {
        count += nonces->runs[row].stamp_s >= stamp_s ? nonces->runs[row].count : 0;
    }
    return count;
}

/* Checks the number of nonces in the node's cache. The node may drop a nonce that has expired, even if its clock was
 * set back afterwards. */
static void check_nonce_cache_size(struct check_pod *pod, const struct rp_node *node,
                                   int64_t wall_s)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    drop_timestamps_before(nonces, wall_s - check_tolerance_s(pod) - SWEEP_S);
    uint64_t count_min =
        count_requests_since(nonces, nonces->latest_wall_s - check_tolerance_s(pod));
    uint64_t recent = count_requests_since(nonces, INT64_MIN);
    uint64_t count_limit =
        recent < pod->config->nonce_count_max ? recent : pod->config->nonce_count_max;
    size_t count = rp_node_nonce_count(node);
    nonces->due_count = PAUSE_COUNT + count_limit / 2;
    check_reached(pod, SIM_PROP_BOUNDED_STATE);
    if (count < count_min) {
        check_violate(pod, SIM_PROP_NO_REPLAY, "nonces/forgotten",
                      "only %zu nonces are cached for %llu accepted requests that are still fresh",
                      count, (unsigned long long)count_min);
    } else if (count > count_limit) {
        check_violate(pod, SIM_PROP_BOUNDED_STATE, "nonces/kept",
                      "%zu nonces are cached; the limit is %llu", count,
                      (unsigned long long)count_limit);
    }
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    const struct rp_node *node = sim_pod_node(pod->pod);
    if (node == NULL || !check_is_current(pod)) {
        return;
    }
    int64_t wall_s = sample_wall_clock(pod);
    record_request_timestamp(pod, (int64_t)seen->value);
    nonces->due_count -= 1;
    if (nonces->due_count == 0) {
        check_nonce_cache_size(pod, node, wall_s);
    }
}

static void on_refused(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    (void)sample_wall_clock(pod);
}

bool check_nonce_may_refuse(const struct check_pod *pod, bool is_fetch)
{
    uint64_t count_max = pod->config->nonce_count_max;
    if (is_fetch) {
        count_max -= count_max / 4 < RESERVE_COUNT_MAX ? count_max / 4 : RESERVE_COUNT_MAX;
    }
    const struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    return sim_pod_wall_s(pod->pod) < nonces->excused_until_s ||
           count_requests_since(nonces, nonces->latest_wall_s - check_tolerance_s(pod) - SWEEP_S) >=
               count_max;
}

static void process_begins(struct check_pod *pod)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    nonces->due_count = PAUSE_COUNT;
    nonces->latest_wall_s = INT64_MIN;
}

const struct checker checker_nonce = {
    .process_bytes = sizeof(struct nonce_cache_model),
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .on[RP_SEE_REQUEST_REFUSED] = on_refused,
    .process_begins = process_begins,
};
