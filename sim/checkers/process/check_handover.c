/* Checks that a graceful stop of `current` does not wait without a reason (stops-in-time): it ends soon once healthy
 * peers have all files and can do without its vote (behaviour.md 13.4, 15.3).
 * The messages of the stopping node serve as a clock. Time counts while each sample finds no reason to wait. */
#include "sim/checkers/common/checker.h"
#include "sim/cluster/pod_memory.h"
#include "sim/truth/recover.h"

#define SAMPLE_NS     (100 * RP_NS_PER_MS)
#define GAP_MAX_NS    RP_NS_PER_S /* a longer gap between samples may hide a fault */
#define POD_COUNT_MAX 32u
/* A question that was lost before the time began to count takes two timeouts of 3 s. */
#define BASE_NS (7 * RP_NS_PER_S)

/* State for one process. Times are by check_clock. */
struct handover_state {
    rp_time_ns sampled_ns, free_since_ns;
    rp_time_ns sampled_true_ns;
};

/* Returns true if an allocation of `subject` has failed since the last sample of the stopping `pod`. */
static bool has_just_lacked_memory(const struct check_pod *pod, const struct sim_pod *subject)
{
    const struct handover_state *state = pod->process_state[CHECK_HANDOVER];
    return sim_pod_lacked_memory_since(subject, state->sampled_true_ns);
}

static bool is_healthy_peer(struct check_pod *pod, const struct rp_peer *peer)
{
    struct sim_world *world = pod->checks->world;
    struct sim_pod *other = sim_pod_means(pod->pod, peer->id), *leader = sim_world_leader(world);
    if (other == NULL || leader == NULL || !peer->is_reached || peer->state != RP_PEER_HEALTHY) {
        return false;
    }
    const struct check_pod *checked = check_pod_of(pod, other);
    return checked->process.is_ready && checked->config->is_replication_enabled &&
           checked->process.owed_count == 0 && !sim_pod_has_twin(other) &&
           !has_just_lacked_memory(pod, other) &&
           sim_truth_missing_count(CHECK_TRUTH(pod), other) == 0 &&
           sim_recover_could_serve(world, pod->pod, other) &&
           (leader == other || sim_recover_could_serve(world, leader, other));
}

/* The node lists this peer as dead or leaving. If it is a voter that runs but is cut off, the majority may seem to need its own vote. */
static bool is_unheard_voter(struct check_pod *pod, const struct rp_peer *peer)
{
    struct sim_pod *other = sim_pod_means(pod->pod, peer->id);
    return !peer->is_self && other != NULL && sim_recover_is_voter(pod->checks->world, other);
}

static bool has_reason_to_wait(struct check_pod *pod)
{
    struct rp_node_inspection node;
    rp_node_inspect(sim_pod_node(pod->pod), &node);
    if (!pod->process.has_caught_up || !node.has_leader || sim_pod_has_twin(pod->pod) ||
        has_just_lacked_memory(pod, pod->pod) ||
        node.registrar.queue_depth + node.registrar.under_way_count != 0) {
        return true;
    }
    size_t cursor = 0, healthy_count = 0;
    for (const struct rp_peer *peer;
         (peer = rp_node_next_listed(sim_pod_node(pod->pod), &cursor)) != NULL;) {
        bool is_awaited =
            !peer->is_self && peer->state != RP_PEER_LEAVING && peer->state != RP_PEER_DEAD;
        if (is_awaited ? !is_healthy_peer(pod, peer) : is_unheard_voter(pod, peer)) {
            return true;
        }
        healthy_count += is_awaited;
    }
    struct sim_recover_log log = sim_recover_log(pod->checks->world);
    /* One of two voters waits while consensus has a third member, which may be a lost log that no node lists. */
    const bool *has_lost_log = pod->checks->state[CHECK_HANDOVER];
    bool is_pair = sim_world_pod_count(pod->checks->world) == 2 && !*has_lost_log;
    return healthy_count < (is_pair || log.voter_count < 2 ? 1 : 2) ||
           log.up_count < log.voter_count;
}

/* A peer verifies each file, and each batch of files costs a few round trips. Leadership and a vote may have to move. */
static rp_time_ns time_limit_ns(struct check_pod *pod)
{
    const struct sim_world_spec *spec = sim_world_spec(pod->checks->world);
    const struct sim_storage_spec *disk = &spec->storage;
    uint64_t file_count = sim_store_count(sim_pod_store(pod->pod));
    uint64_t used_bytes = sim_store_used_bytes(sim_pod_store(pod->pod));
    uint64_t batch_count = 1 + file_count / check_traits(pod)->limits.handover_files;
    uint64_t reading_s = (disk->read_bytes_per_s == 0 ? 0 : used_bytes / disk->read_bytes_per_s) +
                         (disk->hash_bytes_per_s == 0 ? 0 : used_bytes / disk->hash_bytes_per_s);
    return BASE_NS + 2 * reading_s * RP_NS_PER_S + 8 * file_count * disk->latency_ns.high +
           batch_count * (SAMPLE_NS + 16 * spec->network.latency_ns.high) +
           4 * pod->config->raft_election_timeout_ns;
}

static void on_signed(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct handover_state *state = pod->process_state[CHECK_HANDOVER];
    if (!pod->process.is_handing_over || check_clock(pod) - state->sampled_ns < SAMPLE_NS ||
        !check_all_releases(pod, rp_release_hands_over) ||
        sim_world_pod_count(pod->checks->world) > POD_COUNT_MAX) {
        return;
    }
    rp_time_ns now_ns = check_clock(pod);
    if (now_ns - state->sampled_ns > GAP_MAX_NS || state->sampled_ns == 0 ||
        has_reason_to_wait(pod)) {
        state->free_since_ns = now_ns;
    } else if (now_ns - state->free_since_ns > time_limit_ns(pod)) {
        check_violate(pod, SIM_PROP_STOPS_IN_TIME, "handover/slow",
                      "the shutdown has waited %llu s, although healthy peers have all files",
                      CHECK_S(now_ns - state->free_since_ns));
    }
    state->sampled_ns = now_ns;
    state->sampled_true_ns = check_now(pod->checks);
}

static void on_consensus(struct check_pod *pod, const struct sim_check_consensus *seen)
{
    (void)seen;
    on_signed(pod, NULL);
}

static void on_disk_moved(struct check_pod *pod, struct check_pod *successor)
{
    *(bool *)pod->checks->state[CHECK_HANDOVER] |= successor == NULL;
}

const struct checker checker_handover = {
    .cluster_bytes = sizeof(bool),
    .disk_moved = on_disk_moved,
    .process_bytes = sizeof(struct handover_state),
    .on[RP_SEE_SIGNED] = on_signed,
    .consensus = on_consensus,
};
