/* How many nonces a node of `current` remembers (wire.md 8.5): no-replay, bounded-state.
 *
 * It needs one for each accepted request whose stamp is still good. With fewer, a replay would pass, whether or not
 * anybody tries one; with more, its memory grows with its age. */
#include "sim/check/wire/wire.h"

/* For so long a nonce may outlast its stamp. */
#define SWEEP_S 60
/* The nonces are counted after so many requests, plus half as many as are remembered. */
#define PAUSE_COUNT 16u

/* Requests that were accepted one after the other, with one stamp. */
struct run {
    int64_t stamp_s;
    uint64_t count;
};

/* State for a life of a pod. */
struct nonces {
    struct run *runs; /* of the life's memory */
    size_t run_count, run_max;
    uint64_t due_count;    /* requests until the next count */
    uint32_t count_max;    /* as configured when this life began */
    int64_t latest_wall_s; /* the highest that its clock showed at a request */
    bool was_set_back;
};

static int64_t look_at_clock(struct check_pod *pod)
{
    struct nonces *nonces = pod->process_state[CHECK_NONCE];
    int64_t wall_s = sim_pod_wall_s(pod->pod);
    if (wall_s < nonces->latest_wall_s) {
        nonces->was_set_back = true;
    } else {
        nonces->latest_wall_s = wall_s;
    }
    return wall_s;
}

static void add_stamp(struct check_pod *pod, int64_t stamp_s)
{
    struct nonces *nonces = pod->process_state[CHECK_NONCE];
    if (nonces->run_count == 0 || nonces->runs[nonces->run_count - 1].stamp_s != stamp_s) {
        SIM_APPEND_IN(&pod->memory.alloc, nonces->runs, nonces->run_count, nonces->run_max)
            ->stamp_s = stamp_s;
    }
    nonces->runs[nonces->run_count - 1].count += 1;
}

static void drop_before(struct nonces *nonces, int64_t stamp_s)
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

static uint64_t count_since(const struct nonces *nonces, int64_t stamp_s)
{
    uint64_t count = 0;
    for (size_t row = 0; row < nonces->run_count; row += 1) {
        count += nonces->runs[row].stamp_s >= stamp_s ? nonces->runs[row].count : 0;
    }
    return count;
}

/* What was too old once may be forgotten, though the clock was set back since. */
static void check_count(struct check_pod *pod, const struct rp_node *node, int64_t wall_s)
{
    struct nonces *nonces = pod->process_state[CHECK_NONCE];
    drop_before(nonces, wall_s - CHECK_TOLERANCE_S - SWEEP_S);
    uint64_t least = count_since(nonces, nonces->latest_wall_s - CHECK_TOLERANCE_S);
    uint64_t recent = count_since(nonces, INT64_MIN);
    uint64_t most = recent < nonces->count_max ? recent : nonces->count_max;
    size_t count = rp_node_nonce_count(node);
    nonces->due_count = PAUSE_COUNT + most / 2;
    check_reached(pod, SIM_PROP_BOUNDED_STATE);
    if (count < least) {
        check_violate(pod, SIM_PROP_NO_REPLAY, "nonces/forgotten",
                      "%zu nonces are remembered of %llu accepted requests that are still fresh",
                      count, (unsigned long long)least);
    } else if (count > most) {
        check_violate(pod, SIM_PROP_BOUNDED_STATE, "nonces/kept",
                      "%zu nonces are remembered; the limit is %llu", count,
                      (unsigned long long)most);
    }
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct nonces *nonces = pod->process_state[CHECK_NONCE];
    const struct rp_node *node = sim_pod_node(pod->pod);
    if (node == NULL || sim_pod_release(pod->pod) != RP_RELEASE_CURRENT) {
        return;
    }
    int64_t wall_s = look_at_clock(pod);
    add_stamp(pod, (int64_t)seen->value);
    nonces->due_count -= 1;
    if (nonces->due_count == 0) {
        check_count(pod, node, wall_s);
    }
}

static void on_refused(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    (void)look_at_clock(pod);
}

bool check_nonce_may_refuse(const struct check_pod *pod)
{
    const struct nonces *nonces = pod->process_state[CHECK_NONCE];
    return nonces->was_set_back || count_since(nonces, nonces->latest_wall_s - CHECK_TOLERANCE_S -
                                                           SWEEP_S) >= nonces->count_max;
}

static void life_begins(struct check_pod *pod)
{
    struct nonces *nonces = pod->process_state[CHECK_NONCE];
    nonces->count_max = pod->config->nonce_count_max;
    nonces->due_count = PAUSE_COUNT;
    nonces->latest_wall_s = INT64_MIN;
}

const struct checker checker_nonce = {
    .process_bytes = sizeof(struct nonces),
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .on[RP_SEE_REQUEST_REFUSED] = on_refused,
    .process_begins = life_begins,
};
