/* Checks that a node gives a file up as lost only after it has waited five minutes for each silent peer, which may hold a
 * copy (behaviour.md 11). Once the node has caught up, that wait begins again after a time without a leader. */
#include "protocol/limits.h"
#include "sim/checkers/files/files.h"

/* A peer that was heard within this time may have answered that it lacks the file. */
#define ANSWER_NS (60 * RP_NS_PER_S)

/* State for one process. Times are by the node's clock. */
struct contact {
    rp_time_ns since_ns;      /* when the process started, or last had a leader again */
    rp_time_ns leaderless_ns; /* since when it has had no leader after catching up, or 0 */
    uint64_t leader_raft_id;  /* 0 if it has none */
    rp_time_ns led_ns;        /* since when it has followed that leader */
};

static void on_started_or_led(struct check_pod *pod, const struct rp_observation *seen)
{
    struct contact *contact = pod->process_state[CHECK_LOST];
    rp_time_ns now_ns = sim_pod_clock_ns(pod->pod);
    if (seen->kind == RP_SEE_STARTED ||
        (contact->leaderless_ns != 0 && now_ns > contact->leaderless_ns + ANSWER_NS)) {
        contact->since_ns = now_ns;
    }
    contact->leaderless_ns = seen->value == 0 && pod->process.has_caught_up ? now_ns : 0;
    contact->leader_raft_id = seen->kind == RP_SEE_LEADER ? seen->value : 0;
    contact->led_ns = now_ns;
}

/* Returns the entry for `other` in the registry of a pod of `current`, or NULL. */
static const struct rp_peer *listed_peer(struct check_pod *pod, const struct check_pod *other)
{
    size_t cursor = 0;
    const struct rp_node *node = check_is_current(pod) ? sim_pod_node(pod->pod) : NULL;
    for (const struct rp_peer *peer;
         node != NULL && (peer = rp_node_next_listed(node, &cursor)) != NULL;) {
        if (rp_view_equal(peer->id, sim_pod_goes_by(other->pod))) {
            return peer;
        }
    }
    return NULL;
}

bool check_lost_is_displaced(struct check_pod *pod, const struct check_pod *other)
{
    const struct rp_node_record *record =
        rp_manifest_node(check_manifest_of(pod), sim_pod_goes_by(other->pod));
    if (sim_pod_has_twin(other->pod)) {
        return record == NULL || !rp_view_equal(record->address, sim_pod_address(other->pod));
    }
    return record == NULL && check_is_current(pod) && listed_peer(pod, other) == NULL;
}

static rp_time_ns waited_ns(const struct check_pod *pod, const struct rp_peer *peer)
{
    const struct contact *contact = pod->process_state[CHECK_LOST];
    const struct sim_pod *leader = sim_world_leader(pod->checks->world);
    /* The messages of its leader keep arriving, or the node would have ceased to follow it. */
    if (leader != NULL && rp_view_equal(peer->id, sim_pod_goes_by(leader)) &&
        peer->raft_id == contact->leader_raft_id &&
        sim_pod_clock_ns(pod->pod) > contact->led_ns + ANSWER_NS) {
        return 0;
    }
    rp_time_ns heard_ns = peer->has_heartbeat ? peer->last_heartbeat_ns : 0;
    return sim_pod_clock_ns(pod->pod) -
           (heard_ns > contact->since_ns ? heard_ns : contact->since_ns);
}

static bool has_waited(const struct check_pod *pod, const struct rp_peer *peer)
{
    return waited_ns(pod, peer) + RP_NS_PER_S >=
           check_traits(pod)->limits.absent_peer_s * RP_NS_PER_S;
}

/* A node cannot tell a peer that is down from one behind a firewall, or one whose name DNS does not resolve. */
bool check_lost_has_waited_for(struct check_pod *pod, const struct check_pod *other)
{
    const struct rp_peer *peer = listed_peer(pod, other);
    return peer != NULL && peer->state != RP_PEER_HEALTHY && has_waited(pod, peer);
}

static void on_given_up(struct check_pod *pod, const struct rp_observation *seen)
{
    rp_time_ns now_ns = sim_pod_clock_ns(pod->pod);
    size_t cursor = 0;
    for (const struct rp_peer *peer;
         (peer = rp_node_next_listed(sim_pod_node(pod->pod), &cursor)) != NULL;) {
        if (peer->state == RP_PEER_DEAD &&
            (!peer->has_heartbeat || now_ns - peer->last_heartbeat_ns > ANSWER_NS) &&
            !has_waited(pod, peer)) {
            check_violate(pod, SIM_PROP_QUERY_COMPLETE, "given-up/early",
                          "the node gives up on %.*s after waiting only %llu s for %.*s",
                          CHECK_TEXT(seen->path), CHECK_S(waited_ns(pod, peer)),
                          CHECK_TEXT(peer->id));
            return;
        }
    }
}

const struct checker checker_lost = {
    .process_bytes = sizeof(struct contact),
    .on[RP_SEE_STARTED] = on_started_or_led,
    .on[RP_SEE_LEADER] = on_started_or_led,
    .on[RP_SEE_GIVEN_UP] = on_given_up,
};
