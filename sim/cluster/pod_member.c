/* Models a pod as a Raft member: its identity, and its Raft connections, although the simulator sends Raft messages
 * as datagrams. A new connection needs a name that resolves and, in Arc, a handshake within a time limit
 * (behaviour.md 15.1, 15.4).
 *
 * Packet loss and low bandwidth do not slow the handshake down. Two pods with one node id remain two members.
 *
 * Not modelled: a successful handshake delays Arc's first request by its round trips, so distant members elect later.
 * Arc keeps an idle connection, whereas the model repeats the handshake after 10 s, and so fails more often. */
#include "protocol/limits.h"
#include "sim/cluster/world_internal.h"
#include "sim/ports/consensus/raft_wire.h"

/* Arc's transport closes a connection after this long without an answer. */
#define CONNECTION_TIMEOUT_NS (10 * RP_NS_PER_S)

static void warn_of_vote_settings_for_arc(struct sim_world *world)
{
    if (world->spec.cluster.consensus == SIM_CONSENSUS_IDEAL) {
        sim_world_warn(world,
                       "Ideal consensus has no votes, so this run cannot show that Arc loses "
                       "its leader.");
    } else if (world->spec.cluster.is_voter_max_set) {
        sim_world_warn(world, "Arc has no setting `voters`, so its nodes ignore it: every node "
                              "that joins votes (in arc-26.09, every writer).");
    }
}

void sim_pod_prepare_member(struct sim_pod *pod)
{
    const struct rp_traits *traits = sim_world_traits(pod->world, pod->release);
    struct sim_world *world = pod->world;
    if (!rp_release_manages_votes(traits)) {
        warn_of_vote_settings_for_arc(world);
    }
    /* A node without replication models a standalone pod, whose replacement takes over its volume. */
    const bool inherits = pod->member_id == 0 && !pod->config.is_replication_enabled;
    /* behaviour.md 15.1: until a log is stored, each process draws its own raft id. */
    if (traits->member_identity == RP_MEMBER_IS_LOG_FOLDER &&
        world->spec.cluster.consensus == SIM_CONSENSUS_RAFT &&
        sim_raft_folder_end(pod->folder).index == 0 &&
        (pod->is_restored || pod->member_id == sim_raft_folder_raft_id(pod->folder))) {
        sim_pod_new_folder(pod);
    }
    if (traits->member_identity == RP_MEMBER_IS_LOG_FOLDER || inherits) {
        pod->member_id = sim_raft_folder_raft_id(pod->folder);
    } else {
        pod->member_id = pod->member_id != 0 ? pod->member_id : pod->ideal_raft_id;
        if (sim_raft_folder_raft_id(pod->folder) != pod->member_id) {
            sim_raft_folder_set_raft_id(pod->folder, pod->member_id);
            world->check->votes_forgotten(pod->checked);
        }
    }
    const struct sim_pod *leader = sim_world_leader(world);
    pod->was_member =
        leader != NULL && leader->raft != NULL &&
        leader->ports.consensus.is_member(leader->ports.consensus.state, pod->member_id);
    pod->is_log_late = traits->is_log_late && world->is_formed;
    pod->deaf_at_ns = 0;
    memset(pod->connections, 0, sizeof pod->connections);
    sim_rng_init(&pod->handshake_random, world->spec.seed, "raft-handshake", sim_pod_label(pod),
                 pod->life);
}

static rp_time_ns random_latency(struct sim_pod *pod, sim_site from, sim_site to)
{
    const struct sim_link_faults *link = sim_net_link(pod->world->net, from, to);
    struct sim_range latency_ns =
        link->has_latency ? link->latency_ns : pod->world->spec.network.latency_ns;
    rp_time_ns base_ns = sim_rng_range(&pod->handshake_random, latency_ns);
    return base_ns + sim_rng_range(&pod->handshake_random, link->jitter_ns) + link->late_ns;
}

/* The dialing side waits two round trips: for the challenge, and for the answer to its own challenge. */
static rp_time_ns random_handshake_duration(struct sim_pod *pod, sim_site from)
{
    rp_time_ns total_ns = 0;
    for (int trip = 0; trip < 2; trip += 1) {
        total_ns += random_latency(pod, from, pod->site);
        total_ns += random_latency(pod, pod->site, from);
    }
    return total_ns;
}

/* Returns true for a Raft response, which uses the connection of its request. */
static bool is_raft_response(const struct sim_raft_message *message)
{
    const enum rp_raft_kind kind = sim_raft_message_kind(message);
    return kind == RP_RAFT_APPEND_RESULT || kind == RP_RAFT_VOTE_RESULT;
}

static const struct sim_pod *pod_at_site(const struct sim_world *world, sim_site site)
{
    for (size_t index = 0; index < world->pod_count; index += 1) {
        if (world->pods[index]->site == site) {
            return world->pods[index];
        }
    }
    return NULL;
}

/* hashicorp/raft counts a pre-vote as granted if the peer answers "unexpected command". The network transport of 1.6
 * never gets that far: it closes the connection on an unknown type of request (handleCommand). */
static bool is_unknown_request(const struct sim_pod *pod, const struct sim_raft_message *message,
                               sim_site from)
{
    const struct sim_world *world = pod->world;
    if (message->wire.kind != RP_RAFT_VOTE || !message->wire.body.request_vote.pre_vote ||
        sim_world_traits(world, pod->life_release)->pre_vote_form != RP_PRE_VOTE_UNKNOWN) {
        return false;
    }
    const struct sim_pod *sender = pod_at_site(world, from);
    return sender != NULL &&
           sim_world_traits(world, sender->life_release)->pre_vote_form == RP_PRE_VOTE_OWN_RPC;
}

/* Before 27.01, Arc accepts one connection at a time, and sleeps for up to 1 s after a failed handshake. A leader
 * dials more often, so once a queue has formed, each connection is abandoned before its turn. The accepting side needs
 * only one of the two round trips. If that fits the limit, it fails only when dials overlap, and a queue forms much
 * later. */
static void note_leader_handshake(struct sim_pod *pod, rp_time_ns duration_ns, rp_time_ns limit_ns)
{
    const struct sim_range soon_s = {2, 6}, late_s = {20, 300};
    const struct sim_range range_s = duration_ns / 2 > limit_ns ? soon_s : late_s;
    const rp_time_ns now_ns = sim_world_true_now(pod->world);
    if (duration_ns <= limit_ns) {
        pod->deaf_at_ns = 0;
    } else if (pod->deaf_at_ns == 0) {
        pod->deaf_at_ns = now_ns + sim_rng_range(&pod->handshake_random, range_s) * RP_NS_PER_S;
    } else {
        pod->is_deaf = now_ns >= pod->deaf_at_ns;
    }
}

bool sim_pod_accepts_connection(struct sim_pod *pod, const struct sim_raft_message *message,
                                sim_site from)
{
    struct sim_world *world = pod->world;
    const struct rp_traits *traits = &pod->life_traits;
    const rp_time_ns limit_ns = traits->handshake_limit_ms * RP_NS_PER_MS;
    if (is_unknown_request(pod, message, from)) {
        return false;
    }
    if (limit_ns == 0 && !world->spec.cluster.advertises_names) {
        return true;
    }
    struct sim_raft_connection *connection = &pod->connections[from % SIM_RAFT_CONNECTION_MAX];
    const uint64_t session = message->wire.source_session;
    const rp_time_ns now_ns = sim_world_true_now(world);
    if (connection->session != session) {
        *connection = (struct sim_raft_connection){session, pod_at_site(world, from), 0, 0};
    }
    if (is_raft_response(message)) {
        connection->outbound_until_ns = now_ns + CONNECTION_TIMEOUT_NS;
        return true;
    }
    const bool is_new = now_ns >= connection->inbound_until_ns && limit_ns != 0 && world->is_formed;
    const rp_time_ns handshake_ns = is_new ? random_handshake_duration(pod, from) : 0;
    if (sim_raft_message_kind(message) == RP_RAFT_APPEND &&
        traits->stalled_port == RP_STALLED_PORT_BLOCKED) {
        note_leader_handshake(pod, handshake_ns, limit_ns);
    }
    if (handshake_ns > limit_ns) {
        return false;
    }
    connection->inbound_until_ns = now_ns + CONNECTION_TIMEOUT_NS;
    return true;
}

/* Returns how long the leader still waits before it sends its log to a member that was down. Unlike its heartbeats, it
 * retries the log after 50 to 100 ms plus a backoff that doubles from 10 ms to 10.24 s. A join does not end that wait. */
static rp_time_ns random_backoff(struct sim_pod *pod, const struct sim_pod *leader)
{
    const struct sim_range idle_ms = {50, 100};
    const rp_time_ns now_ns = sim_world_true_now(pod->world);
    rp_time_ns at_ns =
        pod->life_ended_ns > leader->term_began_ns ? pod->life_ended_ns : leader->term_began_ns;
    for (unsigned power = 0; pod->was_member && at_ns < pod->life_began_ns; power += power < 10) {
        at_ns += (sim_rng_range(&pod->handshake_random, idle_ms) + (10U << power)) * RP_NS_PER_MS;
    }
    return at_ns > now_ns ? at_ns - now_ns : 0;
}

void sim_pod_delay_log(struct sim_pod *pod, const struct sim_raft_message *message, sim_site from)
{
    const struct sim_pod *leader = pod->is_log_late ? pod_at_site(pod->world, from) : NULL;
    if (leader == NULL || leader->is_gone || sim_raft_message_kind(message) != RP_RAFT_APPEND) {
        return;
    }
    pod->is_log_late = false;
    /* Applying an entry takes 50 us. A busy host adds up to 2 ms for each of the first 100. */
    const uint64_t end = sim_raft_folder_last_index(leader->folder);
    const uint64_t restored = sim_raft_folder_snapshot_index(pod->folder);
    const uint64_t count = end > restored ? end - restored : 0;
    const struct sim_range apply_us = {50 * count, 50 * count + 2000 * (count < 100 ? count : 100)};
    rp_time_ns delay_ns = random_backoff(pod, leader);
    delay_ns += sim_rng_range(&pod->handshake_random, apply_us) * RP_NS_PER_US;
    /* Any delay lasts until a later heartbeat, so one within a poll of the catch-up is ignored. */
    if (delay_ns > RP_WALK_LEADER_POLL_NS) {
        sim_consensus_raft_delay_log(pod->raft, sim_raft_message_term(message), delay_ns);
    }
}

/* A terminating pod loses its DNS name, but keeps its connections. `current` dials again when a member's address changes. */
struct rp_view sim_pod_connected_address(const struct sim_pod *pod,
                                         const struct sim_raft_message *message,
                                         struct rp_view address)
{
    const size_t count = pod->world->spec.cluster.advertises_names ? SIM_RAFT_CONNECTION_MAX : 0;
    const bool follows_address =
        sim_world_traits(pod->world, pod->life_release)->member_address == RP_MEMBER_REDIALLED;
    for (size_t slot = 0; slot < count; slot += 1) {
        const struct sim_raft_connection *connection = &pod->connections[slot];
        const struct sim_pod *peer = connection->peer;
        const rp_time_ns until_ns = is_raft_response(message) ? connection->inbound_until_ns
                                                              : connection->outbound_until_ns;
        if (peer != NULL && peer->endpoint != NULL &&
            sim_endpoint_session(peer->endpoint) == connection->session &&
            peer->member_id == message->wire.target &&
            (!follows_address || rp_view_is(address, peer->raft_address)) &&
            sim_world_true_now(pod->world) < until_ns) {
            return sim_endpoint_address(peer->endpoint);
        }
    }
    return address;
}

/* ---- Skipped heartbeats of Raft (sim/ports/consensus/raft_idle.c) ------------------------------------- */

/* Returns true if no fault of the process depends on the messages that it receives. */
static bool is_undisturbed(const struct sim_pod *pod)
{
    return pod->state == SIM_POD_UP && !sim_pod_is_still(pod) && !pod->is_deaf &&
           pod->stop_at_event == 0 && pod->memory_fault.chance == 0;
}

static enum sim_raft_fate foresee_heartbeat(void *context, uint64_t raft_id,
                                            struct sim_consensus_raft **member_out)
{
    const struct sim_pod *leader = context, *follower = NULL;
    const struct sim_world *world = leader->world;
    size_t count = 0;
    for (size_t index = 0; index < world->pod_count; index += 1) {
        const struct sim_pod *pod = world->pods[index];
        if (pod->raft != NULL && pod->member_id == raft_id) {
            follower = pod;
            count += 1;
        }
    }
    const sim_site site = count == 0 ? leader->site : follower->site;
    if (count > 1 || world->run->world_count > 1 || !is_undisturbed(leader) ||
        !sim_net_is_faultless(world->net, leader->site, site)) {
        return SIM_RAFT_FATE_UNKNOWN;
    }
    if (count == 0) {
        return SIM_RAFT_FATE_LOST;
    }
    *member_out = follower->raft;
    return is_undisturbed(follower) ? SIM_RAFT_FATE_ANSWERED : SIM_RAFT_FATE_UNKNOWN;
}

/* The messages would have kept the connection open, and checkers take an event as a sign that the process runs. */
static void note_skipped_heartbeat(void *leader_context, void *follower_context)
{
    struct sim_pod *leader = leader_context, *follower = follower_context;
    struct sim_raft_connection *outbound =
        &leader->connections[follower->site % SIM_RAFT_CONNECTION_MAX];
    struct sim_raft_connection *inbound =
        &follower->connections[leader->site % SIM_RAFT_CONNECTION_MAX];
    const rp_time_ns until_ns = sim_world_true_now(leader->world) + CONNECTION_TIMEOUT_NS;
    if (outbound->peer == follower) {
        outbound->outbound_until_ns = until_ns;
    }
    if (inbound->peer == leader) {
        inbound->inbound_until_ns = until_ns;
    }
    follower->world->check->step(follower->checked);
}

struct sim_raft_shortcut sim_pod_raft_shortcut(const struct sim_pod *pod)
{
    return (struct sim_raft_shortcut){foresee_heartbeat, note_skipped_heartbeat,
                                      &pod->world->run->skips_idle_ticks};
}

/* ---- Skipped heartbeats of the peer channel (struct rp_neighbour_port) -------------------------- */

/* A wall clock that was set back can make a node refuse requests long afterwards. */
static bool may_skip_peer_heartbeats(const struct sim_pod *pod)
{
    const bool is_clock_sound =
        pod->wall_changed_life != pod->life ||
        (pod->world->run->awaits_guarantees && sim_clock_wall(pod->clock) >= pod->wall_before_ns);
    return is_undisturbed(pod) && !pod->is_hostile && is_clock_sound &&
           sim_clock_off(pod->clock) == 0 &&
           sim_endpoint_conn_count(pod->endpoint) < RP_INBOUND_COUNT_MAX / 2;
}

/* The checks at quiescence require that heartbeats are accepted, so they get real ones. */
struct rp_node *sim_pod_find_neighbour(void *context, struct rp_view address)
{
    struct sim_pod *pod = context;
    const struct sim_world *world = pod->world;
    const bool is_allowed = world->run->awaits_guarantees ||
                            (world->spec.has_shortcuts && world->run->phase == SIM_PHASE_STORY);
    if (!is_allowed || world->spec.is_judged_from_outside || world->has_mixed_macs ||
        world->has_namesakes || !may_skip_peer_heartbeats(pod)) {
        return NULL;
    }
    const struct sim_pod *other = sim_endpoint_foresee_dial(pod->endpoint, address);
    return other != NULL && other->world == world && other->life_release == pod->life_release &&
                   may_skip_peer_heartbeats(other)
               ? other->node
               : NULL;
}
