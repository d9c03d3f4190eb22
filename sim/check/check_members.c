/* Whom the nodes list, and whom of them as healthy: lists-members.
 *
 * Who runs is known to the simulator. Who has left in good order counts as soon as the leader has heard its
 * goodbye: then the others can know as well. */
#include "protocol/limits.h"
#include "sim/check/common/checker.h"

/* For the leader to tell all others. */
#define SPREAD_NS (30 * RP_NS_PER_S)

/* State for a life of a pod: whose goodbyes it took, and of whom it hears nothing. */
struct members {
    struct rp_table goodbyes; /* -> struct goodbye */
    struct rp_table silences; /* -> struct silence */
};

/* From the first heartbeat that did not reach a peer to the next news of it. */
struct silence {
    struct rp_view id;
    rp_time_ns since_ns; /* by check_clock */
};

struct goodbye {
    struct rp_view id;
    char nonce[RP_NONCE_HEX];
};

/* State for a pod: the goodbyes of its present or last life. Those of the life before may arrive during this one. */
struct said {
    struct rp_table nonces; /* -> struct rp_view */
};

static void life_begins(struct check_pod *pod)
{
    struct said *said = pod->state[CHECK_MEMBERS];
    check_forget_all(&said->nonces);
}

/* ---- Silence ---------------------------------------------------------------------------------- */

static void end_silence(struct check_pod *pod, const struct rp_observation *seen)
{
    struct members *members = pod->process_state[CHECK_MEMBERS];
    if (rp_table_count(&members->silences) != 0) {
        check_forget(&members->silences, seen->peer_id);
    }
}

/* behaviour.md 9.4: the last heartbeat counts for some intervals, then checks fail; one more for where they fall. */
static rp_time_ns silence_limit(const struct check_pod *pod)
{
    return (RP_HEARTBEAT_INTERVALS + (rp_time_ns)pod->config->unhealthy_threshold + 1) *
           pod->config->health_check_interval_ns;
}

/* Releases that do not sign heartbeats are left out: no observation tells when one of theirs comes. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error == 0 || check_traits(pod)->heartbeat_auth != RP_HEARTBEAT_SIGNED ||
        rp_node_lists(sim_pod_node(pod->pod), seen->peer_id) != RP_PEER_HEALTHY) {
        return;
    }
    struct members *members = pod->process_state[CHECK_MEMBERS];
    struct silence *silence = rp_table_get(&members->silences, seen->peer_id);
    if (silence == NULL) {
        silence =
            check_record(&members->silences, &pod->memory.alloc, seen->peer_id, sizeof *silence);
        silence->since_ns = check_clock(pod);
    }
    rp_time_ns silent_ns = check_clock(pod) - silence->since_ns;
    if (silent_ns > silence_limit(pod)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "heartbeat/silent",
                      "%.*s has been silent for %llu s, and counts as healthy",
                      CHECK_TEXT(seen->peer_id), (unsigned long long)(silent_ns / RP_NS_PER_S));
    }
}

/* ---- Goodbyes --------------------------------------------------------------------------------- */

static bool is_goodbye(const struct rp_observation *seen)
{
    return CHECK_IS_TEXT(seen->code, "leave") && seen->sha256.length_bytes == RP_NONCE_HEX;
}

static void on_signed(struct check_pod *pod, const struct rp_observation *seen)
{
    if (is_goodbye(seen)) {
        struct said *said = pod->state[CHECK_MEMBERS];
        (void)check_record(&said->nonces, pod->checks->alloc, seen->sha256, sizeof(struct rp_view));
    }
}

static void on_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    end_silence(pod, seen);
    if (is_goodbye(seen)) {
        struct members *members = pod->process_state[CHECK_MEMBERS];
        struct goodbye *goodbye =
            check_record(&members->goodbyes, &pod->memory.alloc, seen->peer_id, sizeof *goodbye);
        memcpy(goodbye->nonce, seen->sha256.bytes, sizeof goodbye->nonce);
    }
}

static struct check_pod *leader_of(const struct sim_checks *checks)
{
    const struct sim_pod *leader = sim_world_leader(checks->world);
    return leader == NULL ? NULL : check_pod_numbered(checks, sim_pod_number(leader));
}

/* The last life of the pod said goodbye to the present leader, and no other life came. */
static bool has_left(const struct check_pod *leader, const struct check_pod *pod)
{
    if (leader == NULL || sim_pod_state(pod->pod) != SIM_POD_DOWN || pod->was_killed ||
        check_now(pod->checks) - pod->ended_ns < SPREAD_NS) {
        return false;
    }
    const struct members *members = leader->process_state[CHECK_MEMBERS];
    const struct said *said = pod->state[CHECK_MEMBERS];
    struct rp_view name = sim_pod_goes_by(pod->pod);
    const struct goodbye *goodbye = rp_table_get(&members->goodbyes, name);
    return goodbye != NULL && sim_pod_means(leader->pod, name) == pod->pod &&
           rp_table_get(&said->nonces, rp_view_make(goodbye->nonce, RP_NONCE_HEX)) != NULL;
}

/* ---- At rest ---------------------------------------------------------------------------------- */

static bool is_there(struct check_pod *pod, struct check_pod *other)
{
    return sim_pod_state(other->pod) == SIM_POD_UP && check_manifest_of(other) != NULL &&
           !sim_world_is_outside(pod->checks->world, other->pod) &&
           sim_world_can_talk(pod->pod, other->pod);
}

static void check_other(struct check_pod *pod, const struct check_pod *leader,
                        struct check_pod *other)
{
    struct rp_view id = sim_pod_goes_by(other->pod);
    enum rp_peer_state state = rp_node_lists(sim_pod_node(pod->pod), id);
    bool is_listed = state != RP_PEER_UNKNOWN && state != RP_PEER_LEAVING;
    if (!is_listed && is_there(pod, other)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/unlisted",
                      "%.*s runs, and is not in the list of members", CHECK_TEXT(id));
    } else if (sim_pod_has_twin(other->pod) && is_there(pod, other) &&
               (sim_pod_means(pod->pod, id) != other->pod ||
                rp_view_equal(id, sim_pod_goes_by(pod->pod)))) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/namesake",
                      "%.*s runs, and its name stands for another pod in the list of members",
                      CHECK_TEXT(sim_pod_name(other->pod)));
    } else if (state != RP_PEER_HEALTHY && is_there(pod, other)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/unhealthy",
                      "%.*s runs, and does not count as healthy", CHECK_TEXT(id));
    } else if (is_listed && has_left(leader, other)) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/listed",
                      "%.*s has left in good order, and is still in the list of members",
                      CHECK_TEXT(id));
    }
}

/* behaviour.md 9.2: where there is room, `current` knows each node of its table, also one that it once had to leave out. */
static void check_all_known(struct check_pod *pod, size_t peer_count)
{
    size_t record_count = rp_manifest_node_count(check_manifest_of(pod));
    if (check_traits(pod)->node_memory == RP_NODES_FORGOTTEN && peer_count < record_count) {
        check_violate(pod, SIM_PROP_LISTS_MEMBERS, "rest/left-out",
                      "the node knows %zu of the %zu nodes of its table, and has room for all",
                      peer_count, record_count);
    }
}

/* A full registry leaves some out (behaviour.md 9.2). */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    if (!rest->is_live || rp_manifest_node_count(check_manifest_of(pod)) >= RP_PEER_COUNT_MAX) {
        return;
    }
    const struct check_pod *leader = leader_of(pod->checks);
    check_reached(pod, SIM_PROP_LISTS_MEMBERS);
    check_all_known(pod, rest->inspection.peer_count);
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other != pod) {
            check_other(pod, leader, other);
        }
    }
}

const struct checker checker_members = {
    .process_bytes = sizeof(struct members),
    .pod_bytes = sizeof(struct said),
    .on[RP_SEE_PEER] = end_silence,
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .on[RP_SEE_SIGNED] = on_signed,
    .on[RP_SEE_REQUEST_ACCEPTED] = on_accepted,
    .process_begins = life_begins,
    .idle = rest,
};
