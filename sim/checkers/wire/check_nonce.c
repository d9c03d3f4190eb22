/* Models the nonce cache of `current` (wire.md 8.5): no-replay and bounded-state.
 *
 * The node needs one nonce for each accepted request whose timestamp is still valid. With fewer, a replay would
 * succeed, whether or not an attacker tries one. With more, its memory would grow without bound.
 *
 * That includes the requests of earlier processes that stopped gracefully on the same volume. The model follows the
 * accepted requests and the faults, and never reads the node's file. */
#include <stdlib.h>

#include "protocol/limits.h"
#include "protocol/wire/nonce_cache.h"
#include "sim/checkers/wire/wire.h"
#include "sim/cluster/pod_memory.h"

/* A nonce may be kept this long after its timestamp has expired. */
#define SWEEP_S 60
/* The checker counts the cached nonces once every (this number + half the cache size) requests. */
#define PAUSE_COUNT 16u
/* Fetches may not use the last quarter of the cache, or this many entries if that is less. */
#define RESERVE_COUNT_MAX 30000u
/* A starting node waits this long for a disk that fails or is slow. */
#define LOAD_WAIT_NS (5 * RP_NS_PER_S)
/* If calls take this long, the three calls of a save may not fit into the 3 s that a stop waits. */
#define SLOW_CALL_NS (900 * RP_NS_PER_MS)

/* The flags share a word with the hash, because a large cluster has millions of these records. */
#define HASH_BITS 61
#define HASH_MASK ((UINT64_C(1) << HASH_BITS) - 1)

struct request {
    /* 0: an unknown request from a restored volume, with at most this timestamp */
    uint64_t hash : HASH_BITS;
    bool is_inherited : 1; /* from an earlier process */
    bool is_saved : 1;
    bool may_be_lost : 1;
    int64_t stamp_s;
};

/* The state for a pod is the list of the requests that its volume remembers. */
struct request_list {
    struct request *items;
    size_t count, capacity;
};

/* State for one process. */
struct nonce_cache_model {
    /* Allocated for the lifetime of the node's process. The inherited requests come first, sorted by hash. */
    struct request_list requests;
    bool is_load_over;
    rp_time_ns began_ns, stop_began_ns;
    rp_time_ns load_deadline_ns; /* by the node's clock */
    rp_time_ns stop_frozen_ns;   /* sim_pod_frozen_ns when the stop began */
    uint64_t due_count;          /* requests left until the nonces are counted again */
    int64_t latest_wall_s;       /* the latest time that the node's clock showed at a request */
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

static void append(struct request_list *list, const struct rp_alloc *alloc, struct request request)
{
    *SIM_APPEND_IN(alloc, list->items, list->count, list->capacity) = request;
}

/* Makes room for a known number of requests, which repeated doubling would overshoot. */
static void reserve(struct request_list *list, const struct rp_alloc *alloc, size_t count)
{
    if (count > list->capacity) {
        list->items =
            sim_array_grow(alloc, list->items, &list->capacity, count, sizeof *list->items);
    }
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

static bool must_remember(const struct check_pod *pod, const struct request *request)
{
    const struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    return !request->may_be_lost &&
           request->stamp_s + check_tolerance_s(pod) >= nonces->latest_wall_s;
}

/* ---- Restarts --------------------------------------------------------------------------------- */

static void excuse_all(struct request_list *list)
{
    for (size_t row = 0; row < list->count; row += 1) {
        list->items[row].may_be_lost = true;
    }
}

/* Returns true if the disk has failed or been slow since then, or memory has run out. */
static bool was_hindered_since(const struct check_pod *pod, rp_time_ns since_ns)
{
    const struct sim_store *store = sim_pod_store(pod->pod);
    return pod->process.observed[RP_SEE_STORE_FAILED].at_ns >= since_ns ||
           sim_store_held_up_until(store) >= since_ns ||
           sim_store_longest_call(store) >= SLOW_CALL_NS ||
           sim_pod_lacked_memory_since(pod->pod, since_ns);
}

/* A node that accepts a request or replaces its file has stopped waiting for the saved nonces. */
static void end_load(struct check_pod *pod)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    if (!nonces->is_load_over && sim_pod_clock_ns(pod->pod) >= nonces->load_deadline_ns &&
        was_hindered_since(pod, nonces->began_ns)) {
        excuse_all(&nonces->requests);
    }
    nonces->is_load_over = true;
}

static int compare_hashes(const void *left, const void *right)
{
    const struct request *a = left, *b = right;
    return (a->hash > b->hash) - (a->hash < b->hash);
}

static int compare_with_inherited(const void *key, const void *item)
{
    const struct request *request = item;
    return request->is_inherited ? compare_hashes(key, item) : -1;
}

static void inherit_requests(struct check_pod *pod)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    const struct request_list *volume = pod->state[CHECK_NONCE];
    reserve(&nonces->requests, &pod->memory.alloc, volume->count);
    for (size_t row = 0; row < volume->count; row += 1) {
        struct request request = volume->items[row];
        request.is_inherited = true;
        if (request.stamp_s >= sim_pod_wall_s(pod->pod) - check_tolerance_s(pod)) {
            append(&nonces->requests, &pod->memory.alloc, request);
        }
    }
    /* No check depends on the order of requests with equal hashes. */
    if (nonces->requests.count > 0) {
        qsort(nonces->requests.items, nonces->requests.count, sizeof(struct request),
              compare_hashes);
    }
}

static void save_request(struct check_pod *pod, struct request *request)
{
    int64_t *latest_saved_s = pod->checks->state[CHECK_NONCE];
    *latest_saved_s = request->stamp_s > *latest_saved_s ? request->stamp_s : *latest_saved_s;
    request->is_saved = true;
    request->may_be_lost = !must_remember(pod, request);
    append(pod->state[CHECK_NONCE], pod->checks->alloc, *request);
}

static void on_published(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                         const struct sim_content *content)
{
    (void)sha256, (void)content;
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    struct request_list *volume = pod->state[CHECK_NONCE];
    if (rp_view_is(path, RP_NONCE_FILE_NAME)) {
        end_load(pod);
        volume->count = 0;
        reserve(volume, pod->checks->alloc, nonces->requests.count);
        for (size_t row = 0; row < nonces->requests.count; row += 1) {
            save_request(pod, &nonces->requests.items[row]);
        }
    }
}

static void on_stop_begins(struct check_pod *pod)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    nonces->stop_began_ns = check_now(pod->checks);
    nonces->stop_frozen_ns = sim_pod_frozen_ns(pod->pod);
}

/* After an unhindered graceful stop, the next process must know all requests, whether or not a file was written. */
static void process_ends(struct check_pod *pod, bool is_crash)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    if (is_crash || was_hindered_since(pod, nonces->stop_began_ns) ||
        sim_pod_frozen_ns(pod->pod) != nonces->stop_frozen_ns) {
        return;
    }
    for (size_t row = 0; row < nonces->requests.count; row += 1) {
        if (!nonces->requests.items[row].is_saved) {
            save_request(pod, &nonces->requests.items[row]);
        }
    }
}

static void on_damaged(struct check_pod *pod, struct rp_view path)
{
    struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    if (rp_view_is(path, RP_NONCE_FILE_NAME)) {
        excuse_all(pod->state[CHECK_NONCE]);
        if (!nonces->is_load_over) {
            excuse_all(&nonces->requests);
        }
    }
}

static void on_disk_moved(struct check_pod *pod, struct check_pod *successor)
{
    struct request_list *volume = pod->state[CHECK_NONCE];
    if (successor != NULL) {
        *(struct request_list *)successor->state[CHECK_NONCE] = *volume;
    } else {
        rp_release(pod->checks->alloc, volume->items);
    }
    *volume = (struct request_list){0};
}

static void on_disk_restored(struct check_pod *pod)
{
    const int64_t *latest_saved_s = pod->checks->state[CHECK_NONCE];
    const struct request unknown = {
        .stamp_s = *latest_saved_s, .is_saved = true, .may_be_lost = true};
    const struct sim_content *file = check_stored(pod, rp_view_text(RP_NONCE_FILE_NAME));
    for (size_t count = 0; file != NULL && RP_NONCE_FILE_BYTES(count) < file->length_bytes;
         count += 1) {
        append(pod->state[CHECK_NONCE], pod->checks->alloc, unknown);
    }
}

static void check_inherited(struct check_pod *pod, const struct rp_observation *seen, uint64_t hash)
{
    const struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    const struct request key = {.hash = hash & HASH_MASK};
    if (nonces->requests.count == 0 || bsearch(&key, nonces->requests.items, nonces->requests.count,
                                               sizeof key, compare_with_inherited) == NULL) {
        return;
    }
    for (size_t row = 0; row < nonces->requests.count; row += 1) {
        const struct request *request = &nonces->requests.items[row];
        if (request->hash == key.hash && request->is_saved && must_remember(pod, request)) {
            check_violate(pod, SIM_PROP_NO_REPLAY, "accepted/restart",
                          "a %.*s request from %.*s is accepted again after a graceful restart",
                          CHECK_TEXT(seen->code), CHECK_TEXT(seen->peer_id));
        }
    }
}

size_t check_nonce_saved_count(const struct check_pod *pod)
{
    const struct request_list *volume = pod->state[CHECK_NONCE];
    return volume->count;
}

bool check_nonce_may_know(const struct check_pod *pod, uint64_t hash, int64_t stamp_s)
{
    const struct nonce_cache_model *nonces = pod->process_state[CHECK_NONCE];
    for (size_t row = 0; row < nonces->requests.count; row += 1) {
        const struct request *request = &nonces->requests.items[row];
        if (request->hash == (hash & HASH_MASK) ||
            (request->hash == 0 && stamp_s <= request->stamp_s)) {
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
    uint64_t count_min = 0;
    for (size_t row = 0; row < nonces->requests.count; row += 1) {
        count_min += must_remember(pod, &nonces->requests.items[row]);
    }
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
    end_load(pod);
    check_inherited(pod, seen, hash);
    append(&nonces->requests, &pod->memory.alloc,
           (struct request){.hash = hash & HASH_MASK, .stamp_s = (int64_t)seen->value});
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
    const uint64_t accepted_count =
        pod->process.observed[RP_SEE_REQUEST_ACCEPTED].count + check_nonce_saved_count(pod);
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
    nonces->began_ns = check_now(pod->checks);
    nonces->load_deadline_ns = sim_pod_clock_ns(pod->pod) + LOAD_WAIT_NS;
    if (check_is_current(pod)) {
        inherit_requests(pod);
    }
}

const struct checker checker_nonce = {
    .process_bytes = sizeof(struct nonce_cache_model),
    .pod_bytes = sizeof(struct request_list),
    .cluster_bytes = sizeof(int64_t), /* the latest timestamp that any node has saved */
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .on[RP_SEE_REQUEST_REFUSED] = on_refused,
    .process_begins = process_begins,
    .stop_begins = on_stop_begins,
    .process_ends = process_ends,
    .idle = on_idle,
    .published = on_published,
    .damaged = on_damaged,
    .put = on_damaged,
    .disk_moved = on_disk_moved,
    .disk_restored = on_disk_restored,
};
