/* Models the nonce cache of `current` (wire.md 8.5): no-replay and bounded-state.
 *
 * The node needs one nonce for each accepted request whose timestamp is still valid. With fewer, a replay would
 * succeed, whether or not an attacker tries one. With more, its memory would grow without bound. */
#include "protocol/limits.h"
#include "sim/checkers/wire/wire.h"

/* A nonce may be kept this long after its timestamp has expired. */
#define SWEEP_S 60
/* The checker counts the cached nonces once every (this number + half the cache size) requests. */
#define PAUSE_COUNT 16u
/* Fetches may not use the last quarter of the cache, or this many entries if that is less. */
#define RESERVE_COUNT_MAX 30000u

struct request {
    uint64_t hash;
    int64_t stamp_s;
};

struct request_list {
    struct request *items;
    size_t count, capacity;
};

/* State for one process. */
struct nonce_cache_model {
    struct request_list requests; /* allocated for the lifetime of the node's process */
    uint64_t due_count;           /* requests left until the nonces are counted again */
    int64_t latest_wall_s;        /* the latest time that the node's clock showed at a request */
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

static void drop_timestamps_before(struct request_list *list, int64_t stamp_s)
{
    size_t kept_count = 0;
    for (size_t row = 0; row < list->count; row += 1) {
        if (list->items[row].stamp_s >= stamp_s) {
            list->items[kept_count] = list->items[row];
            kept_count += 1;
        }
    }
    list->count = kept_count;
}

static uint64_t count_requests_since(const struct nonce_cache_model *nonces, int64_t stamp_s)
{
    uint64_t count = 0;
    for (size_t row = 0; row < nonces->requests.count; row += 1) {
        count += nonces->requests.items[row].stamp_s >= stamp_s;
    }
    return count;
}

bool check_nonce_may_know(const struct check_pod *pod, uint64_t hash)
{
    const struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    for (size_t row = 0; row < nonces->requests.count; row += 1) {
        if (nonces->requests.items[row].hash == hash) {
            return true;
        }
    }
    return false;
}

/* ---- Requests --------------------------------------------------------------------------------- */

/* Checks the number of nonces in the node's cache. The node may drop a nonce that has expired, even if its clock was
 * set back afterwards. */
static void check_nonce_cache_size(struct check_pod *pod, const struct rp_node *node,
                                   int64_t wall_s)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    drop_timestamps_before(&nonces->requests, wall_s - check_tolerance_s(pod) - SWEEP_S);
    const uint64_t count_min =
        count_requests_since(nonces, nonces->latest_wall_s - check_tolerance_s(pod));
    uint64_t recent = nonces->requests.count;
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
    const uint64_t hash = check_wire_request_hash(seen->code, seen->peer_id, seen->sha256);
    struct request_list *list = &nonces->requests;
    *SIM_APPEND_IN(&pod->memory.alloc, list->items, list->count, list->capacity) =
        (struct request){.hash = hash, .stamp_s = (int64_t)seen->value};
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

static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    const size_t count = idle->inspection.nonce_count;
    const uint64_t accepted_count = pod->process.observed[RP_SEE_REQUEST_ACCEPTED].count;
    if (idle->inspection.is_idle && (count > accepted_count || count > RP_NONCE_COUNT_MAX)) {
        check_violate(pod, SIM_PROP_BOUNDED_STATE, "nonces",
                      "%zu nonces are cached for only %llu accepted requests", count,
                      (unsigned long long)accepted_count);
    }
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
    .idle = on_idle,
};
