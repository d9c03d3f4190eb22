/* Checks best-source: a node does not keep asking a busy or slow peer first while a better one has the file.
 *
 * The check uses the true contents of the peers' disks, and the durations of the node's own fetches. It counts only
 * choices that are poor by a wide margin. */
#include "protocol/replication/fetch_client.h"
#include "sim/checkers/files/files.h"
#include "sim/checkers/transfer/transfer.h"

/* behaviour.md 9.1: a failure counts against a peer for at most this long, and may pause the search for others. */
#define FAILURE_MEMORY_NS (320 * RP_NS_PER_S)
#define FRESH_S           INT64_C(10)
#define SMALL_BYTES       UINT64_C(65536) /* smaller files take about as long as this */

/* The fetches of one process from one peer. */
struct source {
    struct rp_view peer_id;
    uint64_t running_count;
    uint64_t last_bytes; /* 0 if the last fetch failed, or the peer's record has changed since */
    rp_time_ns last_ns, ended_ns; /* the duration and the end of the last fetch */
    rp_time_ns longest_ns;
    rp_time_ns excused_until_ns;
};

/* State for one process. */
struct sources {
    struct rp_table by_peer;
    rp_time_ns refused_until_ns; /* until then, the node need not try new peers */
    uint64_t skip_count; /* choices to skip, so that the cost does not grow with the cluster */
    uint64_t poor_count; /* poor choices since the node last tried a new peer */
};

static uint64_t at_least_small(uint64_t size_bytes)
{
    return size_bytes < SMALL_BYTES ? SMALL_BYTES : size_bytes;
}

/* Returns true if the chosen peer has just been far slower than the other ever was, even if all workers shared that. */
static bool is_much_faster(struct check_pod *pod, const struct source *other,
                           const struct source *chosen, uint64_t size_bytes)
{
    const rp_time_ns now_ns = check_now(pod->checks);
    return now_ns >= other->excused_until_ns && other->last_bytes >= size_bytes / 2 &&
           chosen->last_bytes != 0 && chosen->last_bytes / 2 <= size_bytes &&
           now_ns - chosen->ended_ns < 5 * chosen->last_ns &&
           now_ns - chosen->ended_ns < FAILURE_MEMORY_NS / 2 &&
           chosen->last_ns / 4 / (check_pull_count_max(pod) + 1) > other->longest_ns;
}

static bool is_usable(struct check_pod *pod, const struct rp_peer *peer,
                      const struct check_pull *pull, struct rp_view path)
{
    const struct sim_pod *holder = sim_pod_means(pod->pod, peer->id);
    return peer->state == RP_PEER_HEALTHY && peer->is_reached && !peer->is_self &&
           peer->address.length_bytes != 0 && holder != NULL &&
           check_store_holds(check_pod_of(pod, holder), path,
                             rp_view_make(pull->sha256, RP_SHA256_HEX));
}

/* Returns a holder that is clearly better than the chosen peer, or NULL. */
static const struct rp_peer *find_better(struct check_pod *pod, const struct source *chosen,
                                         const struct check_pull *pull, struct rp_view path)
{
    struct sources *sources = pod->process_state[CHECK_SOURCE];
    const bool should_spread =
        chosen->running_count > 0 && check_now(pod->checks) >= sources->refused_until_ns;
    const struct rp_peer *peer, *better = NULL;
    bool is_chosen_near = false;
    size_t cursor = 0, count = 0;
    for (; (peer = rp_node_next_listed(sim_pod_node(pod->pod), &cursor)) != NULL; count += 1) {
        const struct source *other = rp_table_get(&sources->by_peer, peer->id);
        is_chosen_near |= other == chosen && peer->is_near;
        if ((better == NULL || (peer->is_near && !better->is_near)) &&
            (other == NULL
                 ? should_spread
                 : is_much_faster(pod, other, chosen, at_least_small(pull->size_bytes))) &&
            is_usable(pod, peer, pull, path)) {
            better = peer;
        }
    }
    sources->skip_count = count / 8;
    return better != NULL && (better->is_near || !is_chosen_near) ? better : NULL;
}

static void judge_choice(struct check_pod *pod, const struct source *chosen,
                         const struct rp_observation *seen)
{
    struct sources *sources = pod->process_state[CHECK_SOURCE];
    const struct check_pull *pull = check_pull_of(pod, seen->path);
    if (pull == NULL || pull->dial_count > 0 || seen->value > 1 || seen->value2 > 0) {
        return;
    }
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    if (entry == NULL || entry->created_at.unix_s >= sim_pod_wall_s(pod->pod) - 2 * FRESH_S) {
        return;
    }
    if (sources->skip_count > 0) {
        sources->skip_count -= 1;
        return;
    }
    const struct rp_peer *better = find_better(pod, chosen, pull, seen->path);
    check_reached(pod, SIM_PROP_BEST_SOURCE);
    /* Each worker may have chosen before the facts changed. */
    if (better != NULL && ++sources->poor_count > 8 + 2 * check_pull_count_max(pod)) {
        sources->poor_count = 0;
        check_violate(pod, SIM_PROP_BEST_SOURCE, "dial",
                      "the node keeps asking %.*s first, although %.*s has %.*s and %s",
                      CHECK_TEXT(seen->peer_id), CHECK_TEXT(better->id), CHECK_TEXT(seen->path),
                      rp_table_get(&sources->by_peer, better->id) == NULL ? "was never asked"
                                                                          : "has been much faster");
    }
}

static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct sources *sources = pod->process_state[CHECK_SOURCE];
    if (check_traits(pod)->source_choice != RP_SOURCE_FASTEST_FIRST) {
        return;
    }
    struct source *source = rp_table_get(&sources->by_peer, seen->peer_id);
    if (source == NULL) {
        source = check_record(&sources->by_peer, &pod->memory.alloc, seen->peer_id, sizeof *source);
        sources->poor_count = 0;
    } else if (sim_pod_node(pod->pod) != NULL) {
        judge_choice(pod, source, seen);
    }
    source->running_count += 1;
}

static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct sources *sources = pod->process_state[CHECK_SOURCE];
    struct source *source = rp_table_get(&sources->by_peer, seen->peer_id);
    const struct check_pull *pull = check_pull_of(pod, seen->path);
    if (source == NULL || pull == NULL || source->running_count == 0) {
        return;
    }
    source->running_count -= 1;
    source->ended_ns = check_now(pod->checks);
    source->last_ns =
        check_elapsed(pod, pull->dialed_ns) + sim_pod_frozen_ns(pod->pod) - pull->dialed_frozen_ns;
    source->last_bytes = seen->value == RP_FETCH_OK ? at_least_small(seen->value2) : 0;
    source->longest_ns =
        source->last_ns > source->longest_ns ? source->last_ns : source->longest_ns;
    if (seen->value != RP_FETCH_OK) {
        source->excused_until_ns = source->ended_ns + FAILURE_MEMORY_NS;
    }
    if (seen->value == RP_FETCH_NOT_ON_PEER) {
        sources->refused_until_ns = source->excused_until_ns;
    }
}

static void on_peer(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sources *sources = pod->process_state[CHECK_SOURCE];
    struct source *source = rp_table_get(&sources->by_peer, seen->peer_id);
    if (source != NULL) {
        source->last_bytes = 0;
    }
}

const struct checker checker_source = {
    .process_bytes = sizeof(struct sources),
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .on[RP_SEE_PEER] = on_peer,
};
