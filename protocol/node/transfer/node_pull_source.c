#include "protocol/node/transfer/node_pull_internal.h"

/* Chooses the source of a file by how long the download would take (behaviour.md 9.1).
 *
 * A node knows only its own fetches; the load that other nodes cause shows in their speed. Nor does it know which peers
 * have a file, so it probes: it first asks idle peers of which it has no recent result. */

#define SAMPLE_BYTES_MIN 65536u                /* below this size, fixed costs hide the bandwidth */
#define PROBE_PAUSE_NS   (10 * RP_NS_PER_S)    /* after a peer did not deliver */
#define REVIEW_NS        (2 * RP_NS_PER_S)     /* a younger body is not compared with other peers */
#define PROBE_COUNT_MAX  4u                    /* for one attempt */
#define RANKED_COUNT_MAX (PROBE_COUNT_MAX + 2) /* the origin follows these at the latest */
/* A result is kept for this many times as long as it took, so poor peers cost about a tenth of a worker each. */
#define MEMORY_FACTOR 10u
/* Estimates saturate here, so that sums of a few do not overflow. */
#define ESTIMATE_MAX_NS (UINT64_MAX / 16)

static rp_time_ns clamp(rp_time_ns span_ns, rp_time_ns min_ns, rp_time_ns max_ns)
{
    return span_ns < min_ns ? min_ns : span_ns > max_ns ? max_ns : span_ns;
}

static uint64_t kib_of(uint64_t size_bytes)
{
    return (size_bytes < SAMPLE_BYTES_MIN ? SAMPLE_BYTES_MIN : size_bytes) / 1024;
}

/* A peer that was not measured is assumed to send 32 MiB/s. */
static rp_time_ns duration(const struct rp_peer_source *source, uint64_t kib)
{
    return source->sample_kib == 0 ? kib * (RP_NS_PER_S / 32768)
                                   : source->wait_ns + source->body_ns / source->sample_kib * kib;
}

/* Traffic between zones is scarce and often billed, so it counts as a further 250 ms, and 1 s for every 4 MiB. */
static rp_time_ns zone_cost(const struct rp_peer *peer, uint64_t kib)
{
    return peer->is_near ? 0 : (1024 + kib) * (RP_NS_PER_S / 4096);
}

/* Returns RP_TIME_NEVER for a peer that is not expected to deliver. */
static rp_time_ns cost(const struct rp_peer *peer, uint64_t kib, bool may_probe, rp_time_ns now_ns)
{
    const struct rp_peer_source *source = &peer->source;
    const bool is_probe = may_probe && now_ns >= source->expiry_ns;
    if (is_probe && source->fetch_count == 0) {
        return zone_cost(peer, kib);
    }
    /* A peer that is too slow to be measured needs at least as long as its fetches have run. */
    const rp_time_ns busy_ns = now_ns - source->busy_ns;
    if (is_probe && busy_ns > RP_WORKERS_STUCK_NS) {
        return zone_cost(peer, kib) + busy_ns * (source->fetch_count + 1);
    }
    return source->sample_kib == 0 && !is_probe
               ? RP_TIME_NEVER
               : zone_cost(peer, kib) + duration(source, kib) * (source->fetch_count + 1);
}

bool node_source_is_responsive(const struct rp_peer *peer, rp_time_ns now_ns)
{
    const rp_time_ns stalled_ns = peer->source.stalled_ns;
    return peer->is_reached && (stalled_ns == 0 || now_ns - stalled_ns >= RP_STALLED_NS);
}

/* Returns true if only the origin is expected to have the file: it is new, and was registered after this node joined. A
 * wrong clock only makes the choice worse. */
static bool is_fresh(const struct rp_node *node, const struct rp_file_entry *entry)
{
    const struct rp_peer *self = rp_peers_get(node->peers, node_id(node));
    return entry->created_at.unix_s > node_wall_s(node) - RP_FRESH_FILE_S &&
           (self == NULL || entry->lsn > self->recorded_index);
}

void node_source_rank(const struct node_worker *worker, size_t count)
{
    const struct rp_node *node = worker->node;
    const struct rp_peer **peers = node->pulls->peers;
    const struct rp_peer *origin = rp_peers_get(node->peers, worker->entry->origin_node_id);
    if (node->traits->source_choice != RP_SOURCE_FASTEST_FIRST || count == 0 ||
        (peers[0] == origin && is_fresh(node, worker->entry))) {
        return;
    }
    const rp_time_ns now_ns = node_now(node);
    const uint64_t kib = kib_of((uint64_t)worker->entry->size_bytes);
    for (size_t place = 0; place < RANKED_COUNT_MAX && place < count; place += 1) {
        const bool may_probe = place < PROBE_COUNT_MAX && now_ns >= node->pulls->probe_ns;
        size_t best_row = place;
        rp_time_ns best_ns = RP_TIME_NEVER;
        for (size_t row = place; row < count && node_source_is_responsive(peers[row], now_ns);
             row += 1) {
            rp_time_ns cost_ns = cost(peers[row], kib, may_probe || peers[row] == origin, now_ns);
            best_row = cost_ns < best_ns ? row : best_row;
            best_ns = cost_ns < best_ns ? cost_ns : best_ns;
        }
        const struct rp_peer *best = peers[best_row];
        memmove(&peers[place + 1], &peers[place], (best_row - place) * sizeof(void *));
        peers[place] = best;
    }
}

void node_source_count(const struct node_worker *worker, bool is_beginning)
{
    struct rp_peer_source *source = rp_peers_source(worker->node->peers, node_try_peer(worker));
    if (source != NULL && (is_beginning || source->fetch_count > 0)) {
        source->busy_ns = source->fetch_count == 0 ? node_now(worker->node) : source->busy_ns;
        source->fetch_count = is_beginning ? source->fetch_count + 1 : source->fetch_count - 1;
    }
}

/* ---- The limit of concurrent fetches (behaviour.md 7.3) ---- */

#define FETCH_LIMIT_MIN 2u
/* After this wait a fetch ignores the limit, because a later candidate may have the file. */
#define TURN_WAIT_MAX_NS (60 * RP_NS_PER_S)

void node_source_adjust_limit(const struct node_worker *worker, struct rp_peer_source *source,
                              bool has_timed_out)
{
    if (worker->node->traits->source_choice != RP_SOURCE_FASTEST_FIRST) {
        return;
    }
    if (!has_timed_out) {
        source->delivered_ns = node_now(worker->node);
        source->delivered_bytes = worker->sunk_bytes;
    } else if (source->delivered_ns > worker->began_ns &&
               source->delivered_bytes > worker->sunk_bytes) {
        return; /* Another fetch got more meanwhile, so only this one has stalled. */
    }
    if (!has_timed_out || worker->sunk_bytes >= SAMPLE_BYTES_MIN) {
        const bool is_limited =
            source->fetch_limit != 0 && source->fetch_limit < worker->node->pulls->worker_count;
        source->fetch_limit = is_limited ? source->fetch_limit + 1 : 0;
    } else if (worker->began_ns >= source->halved_ns) { /* Fetches that fail together count once. */
        const uint32_t half = source->fetch_count / 2;
        source->fetch_limit = half < FETCH_LIMIT_MIN ? FETCH_LIMIT_MIN : half;
        source->halved_ns = node_now(worker->node);
    }
}

struct node_worker *node_source_next_turn(const struct rp_node *node)
{
    const struct node_pulls *pulls = node->pulls;
    struct node_worker *next = NULL;
    for (uint32_t row = 0; pulls->waiting_count > 0 && row < pulls->worker_count; row += 1) {
        struct node_worker *worker = &pulls->workers[row];
        if (worker->state != NODE_WORKER_WAITING ||
            (next != NULL && next->began_ns <= worker->began_ns)) {
            continue;
        }
        const struct rp_peer_source *source = rp_peers_source(node->peers, node_try_peer(worker));
        if (source == NULL || source->fetch_limit == 0 ||
            source->fetch_count < source->fetch_limit ||
            node_now(node) - worker->began_ns >= TURN_WAIT_MAX_NS) {
            next = worker;
        }
    }
    return next;
}

/* ---- Speed ---- */

void node_source_measure(const struct node_worker *worker, struct rp_peer_source *source,
                         enum rp_fetch_outcome outcome)
{
    struct node_pulls *pulls = worker->node->pulls;
    const rp_time_ns now_ns = node_now(worker->node);
    const rp_time_ns memory_ns =
        clamp(MEMORY_FACTOR * (now_ns - worker->began_ns), 0, RP_STALLED_NS);
    const uint64_t kib = kib_of(worker->sunk_bytes);
    source->busy_ns = now_ns;
    /* Vain probes must not slow a backlog that only the origin has. */
    if (outcome == RP_FETCH_NOT_ON_PEER) {
        pulls->probe_ns = clamp(pulls->probe_ns, now_ns, now_ns + PROBE_PAUSE_NS) + memory_ns;
    }
    if (outcome != RP_FETCH_OK && worker->progress.faster_peer == 0) {
        source->sample_kib = 0;
        source->expiry_ns = now_ns + clamp(memory_ns, PROBE_PAUSE_NS, RP_STALLED_NS);
    } else if (now_ns + memory_ns >= source->expiry_ns || 4 * kib >= source->sample_kib) {
        /* A small and short fetch says little about bandwidth, so it does not replace a recent large one. */
        source->sample_kib = kib;
        source->wait_ns = worker->acked_ns - worker->began_ns;
        source->body_ns = now_ns - worker->acked_ns;
        source->expiry_ns = now_ns + memory_ns;
    }
}

/* Returns how long `total_bytes` take, if `done_bytes` have taken `taken_ns`. The result saturates. */
static rp_time_ns extrapolate(rp_time_ns taken_ns, uint64_t done_bytes, uint64_t total_bytes)
{
    RP_ASSERT(done_bytes > 0);
    const uint64_t sixteenths =
        16 * (total_bytes / done_bytes) + 16 * (total_bytes % done_bytes) / done_bytes;
    const rp_time_ns step_ns = taken_ns / 16 + 1;
    return sixteenths > ESTIMATE_MAX_NS / step_ns ? ESTIMATE_MAX_NS : sixteenths * step_ns;
}

/* Returns how long the download still needs at its peer. If the try has run out, so will the next ones, and a pause
 * follows each. */
static rp_time_ns time_left(const struct node_worker *worker)
{
    const uint64_t left_bytes =
        (uint64_t)worker->entry->size_bytes - worker->byte_offset - worker->sunk_bytes;
    if (worker->state == NODE_WORKER_COMPARING) {
        return extrapolate(worker->ended_ns - worker->began_ns + RP_BACKOFF_FIRST_NS,
                           worker->sunk_bytes, left_bytes);
    }
    return (node_now(worker->node) - worker->acked_ns) / kib_of(worker->sunk_bytes) *
           kib_of(left_bytes);
}

/* Returns true if a download that took `anew_ns` at this peer would end four times sooner than the running one. */
static bool is_sooner(const struct node_worker *worker, const struct rp_peer *peer,
                      rp_time_ns anew_ns)
{
    const struct rp_peer *slow = rp_peers_get(worker->node->peers, node_try_peer(worker));
    const uint64_t kib = kib_of((uint64_t)worker->entry->size_bytes);
    const rp_time_ns disk_ns = worker->disk_ns / kib_of(worker->sunk_bytes) * kib;
    return slow != NULL && peer != slow &&
           zone_cost(peer, kib) + 4 * (anew_ns + disk_ns) <
               zone_cost(slow, kib) + time_left(worker);
}

bool node_source_may_sample(void *owner, const struct rp_peer *peer)
{
    const struct node_worker *worker = owner;
    const rp_time_ns now_ns = node_now(worker->node);
    const uint64_t kib = kib_of((uint64_t)worker->entry->size_bytes);
    const bool is_known = peer->source.sample_kib > 0 && now_ns < peer->source.expiry_ns;
    /* A peer whose last fetch has timed out may still be the fastest, and a vain sample is short. */
    return now_ns >= peer->source.next_sample_ns && peer->is_reached && !worker->is_yielding &&
           is_sooner(worker, peer, is_known ? duration(&peer->source, kib) : RP_SOURCE_SAMPLE_NS);
}

/* Returns how long the whole file would take at the peer whose sample has ended. */
static rp_time_ns sampled_duration(const struct node_worker *worker, const struct rp_peer *peer,
                                   const struct rp_fetch_action *end)
{
    const uint64_t size_bytes = (uint64_t)worker->entry->size_bytes;
    const bool is_small = end->sunk_bytes < SAMPLE_BYTES_MIN;
    if (end->outcome == RP_FETCH_OK) {
        return RP_SOURCE_SAMPLE_NS;
    }
    if (end->outcome == RP_FETCH_CHECKSUM_MISMATCH || end->sunk_bytes == 0 ||
        (is_small && worker->state != NODE_WORKER_COMPARING)) {
        return ESTIMATE_MAX_NS;
    }
    /* A peer that sends a burst and then stalls delivers that much for each fetch timeout. The burst may outlast a
     * sample, so a recent timeout counts unless the sample has got further. */
    if (!node_source_is_responsive(peer, node_now(worker->node)) &&
        peer->source.stalled_bytes >= end->sunk_bytes) {
        return extrapolate(worker->node->config.replication_fetch_timeout_ns,
                           peer->source.stalled_bytes, size_bytes);
    }
    if (end->error == RP_ERR_TIMEOUT &&
        worker->ask.received_ns - worker->ask.asked_ns < RP_SOURCE_SAMPLE_NS / 2) {
        return extrapolate(worker->node->config.replication_fetch_timeout_ns, end->sunk_bytes,
                           size_bytes);
    }
    /* A few packets can overtake the other traffic of a congested link, so they count for a quarter. */
    return extrapolate((is_small ? 4 : 1) * RP_SOURCE_SAMPLE_NS, end->sunk_bytes, size_bytes);
}

/* A holder that is not faster gets a pause, so that all of them together cost about a tenth of a worker. */
bool node_source_sampled(void *owner, const struct rp_peer *peer, const struct rp_fetch_action *end)
{
    struct node_worker *worker = owner;
    struct rp_node *node = worker->node;
    if (!is_sooner(worker, peer, sampled_duration(worker, peer, end))) {
        rp_peers_source(node->peers, peer->id)->next_sample_ns =
            node_now(node) + MEMORY_FACTOR * RP_SOURCE_SAMPLE_NS * rp_peers_count(node->peers);
        return false;
    }
    RP_DECIDE(node->observer,
              .text = "abandons a slow download of $file, because $peer has been faster",
              .path = worker->entry->path, .raft_id = peer->raft_id);
    worker->progress.faster_peer = peer->born_sequence;
    worker->progress.outrun_count += 1;
    if (worker->state == NODE_WORKER_FETCHING) {
        node_arm_after(node, &worker->watch_timer, 0);
    }
    return true;
}

/* The limit on changes lets a download try every peer, and keeps it from starting again for ever. */
bool node_source_may_compare(const struct node_worker *worker)
{
    const struct rp_node *node = worker->node;
    return node->traits->source_choice == RP_SOURCE_FASTEST_FIRST && !node->is_dead &&
           rp_puller_is_wanted(node->pulls->puller, worker->index) &&
           worker->progress.faster_peer == 0 && !node_ask_is_open(&worker->ask) &&
           worker->progress.outrun_count < PROBE_COUNT_MAX + rp_peers_count(node->peers);
}

/* A download without a place (behaviour.md 7.6) would lose its `outrun_count`, and might change its source for ever.
 * The speed so far counts as a result, or new downloads would gather at a slow peer that has finished none. */
void node_source_review(struct node_worker *worker)
{
    struct rp_node *node = worker->node;
    const rp_time_ns body_ns = node_now(node) - worker->acked_ns;
    struct rp_peer_source *source;
    if (body_ns >= worker->review_ns + REVIEW_NS && !node_ask_is_open(&worker->ask) &&
        node->traits->source_choice == RP_SOURCE_FASTEST_FIRST && !node->is_dead &&
        (worker->sunk_bytes >= SAMPLE_BYTES_MIN ||
         (worker->byte_offset > 0 && body_ns >= PROBE_PAUSE_NS)) &&
        node->pulls->refused_bytes == 0 && worker->progress.outrun_count < PROBE_COUNT_MAX &&
        (source = rp_peers_source(node->peers, node_try_peer(worker))) != NULL) {
        worker->review_ns = body_ns + body_ns / 2;
        node_source_measure(worker, source, RP_FETCH_OK);
        node_ask_begin(&worker->ask, worker->entry);
    }
}
