/* A pod as a member of consensus, where Arc's releases differ from `current` outside the protocol code: the member's
 * identity, and the time limit of the handshake on a new connection (behaviour.md 15.1, 15.4).
 *
 * Packet loss and low bandwidth do not slow the handshake down. Two pods with one node id remain two members. */
#include "sim/cluster/world_internal.h"
#include "sim/consensus/raft_wire.h"

/* Arc's transport closes a connection after this long without an answer. */
#define CONNECTION_TIMEOUT_NS (10 * RP_NS_PER_S)

static void warn_of_settings(struct sim_world *world)
{
    if (world->spec.cluster.consensus == SIM_CONSENSUS_IDEAL) {
        sim_world_warn(world,
                       "Ideal consensus has no votes, so this run cannot show that Arc loses "
                       "its leader.");
    } else if (world->spec.cluster.is_voter_max_set) {
        sim_world_warn(world,
                       "Arc has no setting `voters`, so its nodes ignore it: every node that "
                       "joins votes, or in arc-26.09 every writer.");
    }
}

void sim_pod_prepare_member(struct sim_pod *pod)
{
    const struct rp_traits *traits = rp_release_traits(pod->release);
    struct sim_world *world = pod->world;
    if (!rp_release_manages_votes(traits)) {
        warn_of_settings(world);
    }
    if (traits->member_identity == RP_MEMBER_IS_LOG_FOLDER) {
        pod->member_id = sim_raft_folder_raft_id(pod->folder);
    } else {
        pod->member_id = pod->member_id != 0 ? pod->member_id : pod->ideal_raft_id;
        if (sim_raft_folder_raft_id(pod->folder) != pod->member_id) {
            sim_raft_folder_set_raft_id(pod->folder, pod->member_id);
            world->check->votes_forgotten(pod->checked);
        }
    }
    memset(pod->connections, 0, sizeof pod->connections);
    sim_rng_init(&pod->handshake_random, world->spec.seed, "raft-handshake", sim_pod_label(pod),
                 pod->life);
}

static rp_time_ns draw_latency(struct sim_pod *pod, sim_site from, sim_site to)
{
    const struct sim_link_faults *link = sim_net_link(pod->world->net, from, to);
    struct sim_range latency_ns =
        link->has_latency ? link->latency_ns : pod->world->spec.network.latency_ns;
    rp_time_ns base_ns = sim_rng_range(&pod->handshake_random, latency_ns);
    return base_ns + sim_rng_range(&pod->handshake_random, link->jitter_ns) + link->late_ns;
}

/* The dialing side waits two round trips: for the challenge, and for the answer to its own. */
static rp_time_ns draw_handshake(struct sim_pod *pod, sim_site from)
{
    rp_time_ns total_ns = 0;
    for (int trip = 0; trip < 2; trip += 1) {
        total_ns += draw_latency(pod, from, pod->site);
        total_ns += draw_latency(pod, pod->site, from);
    }
    return total_ns;
}

bool sim_pod_accepts_connection(struct sim_pod *pod, const struct sim_raft_message *message,
                                sim_site from)
{
    const rp_time_ns limit_ns =
        rp_release_traits(pod->life_release)->handshake_limit_ms * RP_NS_PER_MS;
    const enum rp_raft_kind kind = sim_raft_message_kind(message);
    /* An answer uses the connection of its request. */
    if (limit_ns == 0 || kind == RP_RAFT_APPEND_RESULT || kind == RP_RAFT_VOTE_RESULT) {
        return true;
    }
    struct sim_raft_connection *connection = &pod->connections[from % SIM_RAFT_CONNECTION_MAX];
    const uint64_t session = sim_raft_message_source_session(message);
    const rp_time_ns now_ns = sim_world_true_now(pod->world);
    const bool is_open =
        connection->session == session && now_ns - connection->used_ns < CONNECTION_TIMEOUT_NS;
    if (!is_open && pod->world->is_formed && draw_handshake(pod, from) > limit_ns) {
        return false;
    }
    *connection = (struct sim_raft_connection){session, now_ns};
    return true;
}
