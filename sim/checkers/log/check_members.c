/* Checks lists-members: which members each node lists, and which of them it considers healthy.
 *
 * The simulator knows which pods run. A graceful departure counts once the leader has received the leave notice,
 * because then the other nodes can learn of it. */
#include "protocol/limits.h"
#include "sim/checkers/common/checker.h"
#include "sim/cluster/pod_memory.h"

/* The leader gets this long to inform all other nodes of a departure. */
#define SPREAD_NS (30 * RP_NS_PER_S)

/* Finding a peer takes a search, so a large registry is judged by its first peers. */
#define SEARCHED_PEERS_MAX 64u
#define AMPLE_BYTES        (UINT64_C(64) << 30)

/* State for one process: the leave notices that it accepted, and the peers that are silent. */
struct membership_check_state {
    struct rp_table leave_notices; /* maps a node id to its struct leave_notice */
    struct rp_table silences;      /* maps a node id to its struct silent_peer */
    struct rp_table revivals;      /* maps a node id to its struct revival */
    size_t notices_owed_count; /* peers that were healthy and reachable when the handover ended */
};

/* A silence lasts from the first failed heartbeat to a peer until the next message from it. */
struct silent_peer {
    struct rp_view id;
    rp_time_ns since_ns; /* when the silence began, by the node's clock (check_clock) */
};

/* When a heartbeat last made a peer healthy again. */
struct revival {
    struct rp_view id;
    rp_time_ns at_ns, clock_ns; /* in true time, and by check_clock */
};

struct leave_notice {
    struct rp_view id;
    char nonce[RP_NONCE_HEX];
};

/* State for a pod: the leave notices that its current or last process sent. Notices of an earlier process may still
 * arrive, and do not count. */
struct sent_leave_notices {
    struct rp_table nonces; /* a set of struct rp_view */
    rp_time_ns sent_ns;
};

static void process_begins(struct check_pod *pod)
{
    struct sent_leave_notices *sent_notices = pod->state[CHECK_MEMBERS];
    check_forget_all(&sent_notices->nonces);
}

/* ---- Silence ---------------------------------------------------------------------------------- */

/* Returns how long a silent peer may still be listed as healthy. behaviour.md 9.4: its last heartbeat stays valid
 * for some intervals, and then several health checks must fail. One more interval allows for unaligned timers. */
static rp_time_ns max_healthy_silence_ns(const struct check_pod *pod)
{
    return (RP_HEARTBEAT_INTERVALS + (rp_time_ns)pod->config->unhealthy_threshold + 1) *
           pod->config->health_check_interval_ns;
}

/* Releases that do not sign heartbeats are ignored, because no observation reports the arrival of their heartbeats. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error == 0 || check_traits(pod)->heartbeat_auth != RP_HEARTBEAT_SIGNED ||
        rp_node_lists(sim_pod_node(pod->pod), seen->peer_id) != RP_PEER_HEALTHY) {
        return;
    }
    struct membership_check_state *members = pod->process_state[CHECK_MEMBERS];
    struct silent_peer *silence = rp_table_get(&members->silences, seen->peer_id);
    if (silence == NULL) {
        silence =
            check_record(&members->silences, &pod->memory.alloc, seen->peer_id, sizeof *silence);
        silence->since_ns = check_clock(pod);
    }
    rp_time_ns silent_ns = check_clock(pod) - silence->since_ns;
    if (silent_ns > max_healthy_silence_ns(pod)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "heartbeat/silent",
                      "%.*s is considered healthy after %llu s of silence",
                      CHECK_TEXT(seen->peer_id), CHECK_S(silent_ns));
    }
}

/* behaviour.md 9.4: checks begin to fail some intervals after the last heartbeat, and one fails in each interval. */
static void check_not_failed_early(struct check_pod *pod, struct rp_view id)
{
    size_t cursor = 0;
    const struct rp_peer *peer = NULL;
    for (size_t row = 0; row < SEARCHED_PEERS_MAX; row += 1) {
        peer = rp_node_next_listed(sim_pod_node(pod->pod), &cursor);
        if (peer == NULL || rp_view_equal(peer->id, id)) {
            break;
        }
    }
    if (peer == NULL || !rp_view_equal(peer->id, id) || !peer->has_heartbeat) {
        return;
    }
    rp_time_ns silent_ns = sim_pod_clock_ns(pod->pod) - peer->last_heartbeat_ns;
    rp_time_ns interval_ns = pod->config->health_check_interval_ns;
    /* The earliest verdict is two intervals before the latest. Half an interval allows for rounding. */
    if (silent_ns + 5 * interval_ns / 2 < max_healthy_silence_ns(pod)) {
        check_violate(pod, SIM_PROP_TIMEOUTS_AS_CONFIGURED, "health",
                      "%.*s is marked unhealthy after only %llu s of silence", CHECK_TEXT(id),
                      CHECK_S(silent_ns));
    }
}

static void on_peer(struct check_pod *pod, const struct rp_observation *seen)
{
    struct membership_check_state *members = pod->process_state[CHECK_MEMBERS];
    check_forget(&members->silences, seen->peer_id);
    if (seen->value == RP_PEER_ADDED || seen->value == RP_PEER_RESTARTED) {
        /* A leave notice that overtook the record of its sender had no peer to mark. */
        check_forget(&members->leave_notices, seen->peer_id);
    }
    if (seen->value == RP_PEER_RECOVERED) {
        struct revival *revival =
            check_record(&members->revivals, &pod->memory.alloc, seen->peer_id, sizeof *revival);
        revival->at_ns = check_now(pod->checks);
        revival->clock_ns = check_clock(pod);
    }
    if (seen->value == RP_PEER_FAILED) {
        check_not_failed_early(pod, seen->peer_id);
    }
}

/* ---- Leave notices --------------------------------------------------------------------------- */

static bool is_leave_notice(const struct rp_observation *seen)
{
    return rp_view_is(seen->code, "leave") && seen->sha256.length_bytes == RP_NONCE_HEX;
}

static void on_signed(struct check_pod *pod, const struct rp_observation *seen)
{
    if (is_leave_notice(seen)) {
        struct sent_leave_notices *sent_notices = pod->state[CHECK_MEMBERS];
        (void)check_record(&sent_notices->nonces, pod->checks->alloc, seen->sha256,
                           sizeof(struct rp_view));
        sent_notices->sent_ns = check_now(pod->checks);
    }
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct membership_check_state *members = pod->process_state[CHECK_MEMBERS];
    check_forget(&members->silences, seen->peer_id);
    if (is_leave_notice(seen)) {
        struct leave_notice *leave_notice = check_record(
            &members->leave_notices, &pod->memory.alloc, seen->peer_id, sizeof *leave_notice);
        memcpy(leave_notice->nonce, seen->sha256.bytes, sizeof leave_notice->nonce);
    }
}

/* behaviour.md 5.3: `current` sends its leave notices right after the handover. */
static void on_handover_end(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct membership_check_state *members = pod->process_state[CHECK_MEMBERS];
    size_t cursor = 0;
    const struct rp_peer *peer;
    while ((peer = rp_node_next_listed(sim_pod_node(pod->pod), &cursor)) != NULL) {
        members->notices_owed_count += !peer->is_self && peer->is_reached &&
                                       peer->state == RP_PEER_HEALTHY &&
                                       peer->address.length_bytes != 0;
    }
}

static void on_stopped(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    const struct membership_check_state *members = pod->process_state[CHECK_MEMBERS];
    const struct sent_leave_notices *sent_notices = pod->state[CHECK_MEMBERS];
    size_t sent_count = rp_table_count(&sent_notices->nonces);
    if (sent_count < members->notices_owed_count &&
        !sim_pod_lacked_memory_since(pod->pod, pod->process.observed[RP_SEE_HANDOVER_END].at_ns)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "stopped/no-notice",
                      "the node sent leave notices to only %zu of its %zu healthy peers",
                      sent_count, members->notices_owed_count);
    }
}

/* Returns true if the pod's last process sent a leave notice to the current leader, and the pod has stayed down.
 * A leader records departures from its second health check on. */
static bool has_left_gracefully(const struct check_pod *leader, const struct check_pod *pod)
{
    if (leader == NULL || sim_pod_state(pod->pod) != SIM_POD_DOWN || pod->was_killed ||
        check_now(pod->checks) - pod->ended_ns < SPREAD_NS) {
        return false;
    }
    const struct membership_check_state *members = leader->process_state[CHECK_MEMBERS];
    if (check_now(pod->checks) - leader->process.observed[RP_SEE_LEADER].at_ns <
        2 * leader->config->health_check_interval_ns + RP_NS_PER_S) {
        return false;
    }
    const struct sent_leave_notices *sent_notices = pod->state[CHECK_MEMBERS];
    struct rp_view name = sim_pod_goes_by(pod->pod);
    const struct leave_notice *leave_notice = rp_table_get(&members->leave_notices, name);
    return leave_notice != NULL && sim_pod_means(leader->pod, name) == pod->pod &&
           rp_table_get(&sent_notices->nonces, rp_view_make(leave_notice->nonce, RP_NONCE_HEX)) !=
               NULL;
}

/* behaviour.md 5.3: returns true if a heartbeat of `gone` reached the node after the leave notices were sent. The node
 * cannot tell that it was delayed, and takes it for a new process until that would count as dead (9.4). */
static bool was_revived(const struct check_pod *pod, const struct check_pod *gone)
{
    const struct membership_check_state *members = pod->process_state[CHECK_MEMBERS];
    const struct sent_leave_notices *sent_notices = gone->state[CHECK_MEMBERS];
    const struct revival *revival = rp_table_get(&members->revivals, sim_pod_goes_by(gone->pod));
    return revival != NULL && revival->at_ns >= sent_notices->sent_ns &&
           check_clock(pod) - revival->clock_ns < 2 * max_healthy_silence_ns(pod);
}

/* ---- Idle nodes ------------------------------------------------------------------------------ */

static bool is_reachable(struct check_pod *pod, struct check_pod *other)
{
    return sim_pod_state(other->pod) == SIM_POD_UP && check_manifest_of(other) != NULL &&
           !sim_world_is_outside(pod->checks->world, other->pod) &&
           sim_world_can_talk(pod->pod, other->pod);
}

static void check_peer_membership_status(struct check_pod *pod, const struct check_pod *leader,
                                         struct check_pod *other)
{
    struct rp_view id = sim_pod_goes_by(other->pod);
    enum rp_peer_state state = rp_node_lists(sim_pod_node(pod->pod), id);
    bool is_listed = state != RP_PEER_UNKNOWN && state != RP_PEER_LEAVING;
    if (!is_listed && is_reachable(pod, other)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/unlisted",
                      "%.*s is running but is not in the member list", CHECK_TEXT(id));
    } else if (sim_pod_has_twin(other->pod) && is_reachable(pod, other) &&
               (sim_pod_means(pod->pod, id) != other->pod ||
                rp_view_equal(id, sim_pod_goes_by(pod->pod)))) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/namesake",
                      "%.*s is running, but the member list maps its name to another pod",
                      CHECK_TEXT(sim_pod_name(other->pod)));
    } else if (state != RP_PEER_HEALTHY && is_reachable(pod, other) &&
               !sim_pod_shares_address(pod->pod)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/unhealthy",
                      "%.*s is running but is not considered healthy", CHECK_TEXT(id));
    } else if (is_listed && has_left_gracefully(leader, other) && !was_revived(pod, other) &&
               !was_revived(leader, other)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/listed",
                      "%.*s has left gracefully but is still in the member list", CHECK_TEXT(id));
    }
}

/* Returns the field of a healthy peer's record that is not true of that peer, or NULL. A peer with little free space may
 * be unable to write. The heartbeats that report this may all go to a twin that has the node's address. */
static const char *false_field_of(const struct check_pod *pod, const struct rp_peer *peer,
                                  const struct check_pod *other)
{
    const struct sim_store *store = sim_pod_store(other->pod);
    const char *zone = pod->config->zone;
    if (!rp_view_is(peer->address, other->config->advertise_addr)) {
        return "address";
    }
    if (peer->is_near != (zone[0] != '\0' && strcmp(zone, other->config->zone) == 0)) {
        return "zone";
    }
    bool has_room = sim_store_capacity(store) > sim_store_used_bytes(store) + AMPLE_BYTES;
    bool is_outdated = peer->is_unwritable && has_room && sim_store_is_healthy(store);
    return is_outdated && !sim_pod_shares_address(pod->pod) ? "disk state" : NULL;
}

static void check_peer_records(struct check_pod *pod)
{
    size_t cursor = 0;
    const struct rp_peer *peer;
    while (cursor < SEARCHED_PEERS_MAX &&
           (peer = rp_node_next_listed(sim_pod_node(pod->pod), &cursor)) != NULL) {
        struct check_pod *other = check_pod_of(pod, sim_pod_means(pod->pod, peer->id));
        bool is_judged = other != NULL && other != pod && peer->state == RP_PEER_HEALTHY &&
                         peer->is_reached && !sim_pod_has_twin(other->pod) &&
                         is_reachable(pod, other);
        const char *field = is_judged ? false_field_of(pod, peer, other) : NULL;
        if (field != NULL) {
            check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/record",
                          "the node has the wrong %s for %.*s", field, CHECK_TEXT(peer->id));
        }
    }
}

static bool binds_fetches(const struct rp_traits *traits)
{
    return traits->fetch_binding == RP_FETCH_BINDING_ADDRESSEE;
}

/* wire.md 8.7: a leader of Arc records a node without `bound_fetch`. Peers then take it for an older release, and do not
 * hand files over to it. So the node must ask the first leader of `current` for a new record. */
static void check_own_record(struct check_pod *pod, const struct check_pod *leader)
{
    const struct rp_node_record *own =
        rp_manifest_node(check_manifest_of(pod), sim_pod_goes_by(pod->pod));
    if (leader == NULL || own == NULL || own->is_bound_fetch || !binds_fetches(check_traits(pod)) ||
        !binds_fetches(check_traits(leader)) || sim_pod_has_twin(pod->pod) ||
        !pod->process.is_ready) {
        return;
    }
    const rp_time_ns now_ns = check_now(pod->checks);
    check_require(pod, SIM_PROP_LISTS_MEMBERS,
                  now_ns - pod->process.observed[RP_SEE_LEADER].at_ns < SPREAD_NS ||
                      now_ns - pod->process.observed[RP_SEE_JOIN_BEGIN].at_ns < SPREAD_NS ||
                      pod->process.observed[RP_SEE_JOIN_BEGIN].count == 0,
                  "rest/unbound",
                  "the node is recorded as an older release, and does not join again");
}

/* Large clusters are skipped, because a full registry omits some nodes (behaviour.md 9.2). */
static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    size_t record_count = rp_manifest_node_count(check_manifest_of(pod));
    if (!idle->is_live || record_count >= RP_PEER_COUNT_MAX) {
        return;
    }
    const struct check_pod *leader = check_pod_of(pod, sim_world_leader(pod->checks->world));
    /* behaviour.md 9.2: if its registry has room, `current` knows each node of the manifest, even one that did not fit
     * earlier. */
    check_require(pod, SIM_PROP_LISTS_MEMBERS,
                  check_traits(pod)->node_memory != RP_NODES_FORGOTTEN ||
                      idle->inspection.peer_count >= record_count,
                  "rest/left-out",
                  "the node tracks only %zu of the %zu nodes in its table, although all fit",
                  idle->inspection.peer_count, record_count);
    if (!idle->is_late) {
        check_own_record(pod, leader);
    }
    if (!idle->is_late && check_all_releases(pod, rp_release_chooses_fittest)) {
        check_peer_records(pod);
    }
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other != pod) {
            check_peer_membership_status(pod, leader, other);
        }
    }
}

const struct checker checker_members = {
    .process_bytes = sizeof(struct membership_check_state),
    .pod_bytes = sizeof(struct sent_leave_notices),
    .on[RP_SEE_PEER] = on_peer,
    .on[RP_SEE_HANDOVER_END] = on_handover_end,
    .on[RP_SEE_STOPPED] = on_stopped,
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .on[RP_SEE_HEARTBEAT_REPEATED] = on_accepted,
    .on[RP_SEE_SIGNED] = on_signed,
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .process_begins = process_begins,
    .idle = on_idle,
};
