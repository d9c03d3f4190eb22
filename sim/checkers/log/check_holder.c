/* Checks fails-over for nodes that run: a role goes to, and stays with, a node that is ready and that peers can fetch
 * from. check_consensus.c judges a disk that refuses writes, and check_standby.c a holder that is gone.
 *
 * A node is outranked while it is unready or serves no peer, another node of its kind would do better, and no fault keeps
 * the leader from knowing that. Without such a node the role may go anywhere. */
#include "protocol/manifest/command_decode.h"
#include "sim/checkers/common/checker.h"
#include "sim/cluster/pod_memory.h"
#include "sim/truth/recover.h"
#include "sim/ports/net/net.h"

/* An outranked node must not get a role after the first limit, nor keep one after the second. Each is a number of health
 * intervals, besides `unhealthy_threshold` and SLACK_NS. */
#define GIVEN_INTERVALS 5u
#define KEPT_INTERVALS  15u
#define SLACK_NS        (10 * RP_NS_PER_S)

/* State for one process. */
struct holder_state {
    rp_time_ns sampled_ns;
    rp_time_ns outranked_ns;          /* since when the node has been outranked under `leader` */
    rp_time_ns held_ns;               /* since when it has also held the role, or 0 */
    struct check_pod *leader, *rival; /* NULL unless the node is outranked */
    bool has_read_failed;
    rp_time_ns heard_ns, refused_ns; /* when the node last accepted a heartbeat, and refused one */
    struct check_pod *appointed; /* an outranked node for which this leader has proposed a role */
    rp_time_ns appointed_ns;
};

static struct holder_state *state_of(const struct check_pod *pod)
{
    return pod->process_state[CHECK_HOLDER];
}

static const struct rp_node_record *holder_of(struct check_pod *leader, struct rp_view role)
{
    const struct rp_manifest *manifest = check_manifest_of(leader);
    return rp_view_is(role, "writer") ? rp_manifest_primary_writer(manifest)
                                      : rp_manifest_active_compactor(manifest);
}

static const char *title_of(const struct check_pod *pod)
{
    return rp_view_is(sim_pod_role(pod->pod), "writer") ? "primary writer" : "active compactor";
}

static bool fails_all_reads(const struct check_pod *pod)
{
    const struct fault_disk_spec faults = check_disk_faults(pod);
    return faults.read_error >= FAULT_CHANCE_ALWAYS || faults.stat_error >= FAULT_CHANCE_ALWAYS;
}

static bool takes_no_connections(const struct check_pod *pod)
{
    return sim_net_inbound(sim_world_net(pod->checks->world), sim_pod_site(pod->pod)) !=
           SIM_NET_ANSWERS;
}

static bool serves_nobody(const struct check_pod *pod)
{
    return takes_no_connections(pod) || (state_of(pod)->has_read_failed && fails_all_reads(pod));
}

static const char *flaw_of(const struct check_pod *pod)
{
    return serves_nobody(pod) ? "unable to serve files" : "unready";
}

/* ---- Rivals ----------------------------------------------------------------------------------- */

static bool is_ordinary(const struct check_pod *pod, rp_time_ns since_ns)
{
    return rp_release_chooses_fittest(check_traits(pod)) && !sim_pod_has_twin(pod->pod) &&
           !sim_pod_lacked_memory_since(pod->pod, since_ns);
}

/* Returns true if nothing has kept the pod's heartbeats from the leader since that time. */
static bool is_heard(const struct check_pod *pod, const struct check_pod *leader,
                     rp_time_ns since_ns)
{
    struct sim_net *net = sim_world_net(pod->checks->world);
    const sim_site from = sim_pod_site(pod->pod), to = sim_pod_site(leader->pod);
    return state_of(leader)->refused_ns < since_ns &&
           (pod == leader ||
            (sim_net_is_clear(net, from, to) && !sim_net_is_attacked(net, from, to)));
}

static bool is_sound_follower(const struct check_pod *other, const struct check_pod *leader)
{
    struct sim_world *world = leader->checks->world;
    return sim_recover_could_serve(world, leader->pod, other->pod) &&
           sim_recover_could_serve(world, other->pod, leader->pod) &&
           rp_node_lists(sim_pod_node(leader->pod), sim_pod_goes_by(other->pod)) == RP_PEER_HEALTHY;
}

/* The files of a node that serves nobody can make all others stale, so a stale node does better than that one. A volume
 * that has ever failed may still be full. */
static bool does_better(const struct check_pod *other, const struct check_pod *pod,
                        rp_time_ns since_ns)
{
    const bool is_ready =
        other->process.is_ready && other->process.observed[RP_SEE_READY].at_ns < since_ns;
    return rp_view_equal(sim_pod_role(other->pod), sim_pod_role(pod->pod)) &&
           (is_ready || (other->process.has_caught_up && serves_nobody(pod))) &&
           state_of(other)->heard_ns >= since_ns && sim_pod_life_began(other->pod) < since_ns &&
           other->process.observed[RP_SEE_STORE_FAILED].count == 0;
}

/* Returns the first node that outranks the pod, or NULL. Events since `since_ns` count, because they may lie between
 * two samples. */
static struct check_pod *find_rival(struct check_pod *pod, struct check_pod *leader,
                                    rp_time_ns since_ns)
{
    if (leader == NULL || pod->checks->has_hostile || !is_ordinary(pod, since_ns) ||
        leader->process.observed[RP_SEE_LEADER].at_ns >= since_ns ||
        !is_heard(pod, leader, since_ns)) {
        return NULL;
    }
    struct check_pod *rival = NULL;
    size_t follower_count = 0;
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        if (other == pod || !sim_pod_is_up(other->pod) || other->process.is_stop_asked ||
            takes_no_connections(other)) {
            continue; /* none of these is a rival, or an obstacle to a change of roles */
        }
        if (!is_ordinary(other, since_ns) ||
            (other != leader && !is_sound_follower(other, leader))) {
            return NULL;
        }
        follower_count += other != leader;
        rival = rival == NULL && does_better(other, pod, since_ns) ? other : rival;
    }
    return follower_count > 0 &&
                   sim_recover_leader(pod->checks->world) == SIM_RECOVER_LEADER_POSSIBLE
               ? rival
               : NULL;
}

/* ---- Samples ---------------------------------------------------------------------------------- */

static void sample(struct check_pod *pod)
{
    struct holder_state *state = state_of(pod);
    const rp_time_ns now_ns = check_now(pod->checks);
    const rp_time_ns window_ns = 2 * pod->config->health_check_interval_ns;
    const rp_time_ns since_ns = now_ns > window_ns ? now_ns - window_ns : 0;
    const bool is_unfit =
        serves_nobody(pod) ||
        (!pod->process.is_ready && pod->process.observed[RP_SEE_READY].at_ns <= since_ns);
    struct check_pod *leader =
        is_unfit ? check_pod_of(pod, sim_world_leader(pod->checks->world)) : NULL;
    struct check_pod *rival = find_rival(pod, leader, since_ns);
    /* A longer gap between two samples means that the node was paused. */
    if (leader != state->leader || state->rival == NULL || state->sampled_ns < since_ns) {
        state->outranked_ns = now_ns;
        state->held_ns = 0;
    }
    state->sampled_ns = now_ns;
    state->leader = leader;
    state->rival = rival;
    const struct rp_node_record *holder =
        rival == NULL ? NULL : holder_of(leader, sim_pod_role(pod->pod));
    if (holder == NULL || !rp_view_equal(holder->id, sim_pod_goes_by(pod->pod))) {
        state->held_ns = 0;
    } else if (state->held_ns == 0) {
        state->held_ns = now_ns;
    }
}

/* Returns true if the outranked pod has exceeded a limit that began at `began_ns`. */
static bool is_overdue(const struct check_pod *pod, rp_time_ns began_ns, uint32_t interval_count)
{
    const struct rp_config *leader = state_of(pod)->leader->config;
    const rp_time_ns own_ns = pod->config->health_check_interval_ns;
    const rp_time_ns interval_ns =
        leader->health_check_interval_ns > own_ns ? leader->health_check_interval_ns : own_ns;
    return check_now(pod->checks) - began_ns >
           (interval_count + (rp_time_ns)leader->unhealthy_threshold) * interval_ns + SLACK_NS;
}

/* ---- Verdicts --------------------------------------------------------------------------------- */

static void on_proposes(struct check_pod *leader, struct rp_view bytes)
{
    for (struct check_pod *pod = leader->checks->pods; pod != NULL; pod = pod->next) {
        if (!pod->process.is_open || state_of(pod)->rival == NULL ||
            state_of(pod)->leader != leader) {
            continue;
        }
        const struct rp_command *command = NULL;
        sim_must_succeed(rp_command_decode(pod->checks->alloc, 0, bytes, &command));
        const bool is_appointed =
            (command->type == RP_CMD_PROMOTE_WRITER || command->type == RP_CMD_ASSIGN_COMPACTOR) &&
            rp_view_equal(command->node_id, sim_pod_goes_by(pod->pod));
        rp_command_release(command);
        if (is_appointed) {
            state_of(leader)->appointed = pod;
            state_of(leader)->appointed_ns = check_now(pod->checks);
        }
    }
}

/* An operator may appoint any node. The leader's own choice is part of a health check, which ends with heartbeats. */
static void check_appointment(struct check_pod *leader, const struct rp_observation *seen)
{
    (void)seen;
    struct check_pod *pod = state_of(leader)->appointed;
    state_of(leader)->appointed = NULL;
    if (pod == NULL || state_of(leader)->appointed_ns != check_now(leader->checks) ||
        !pod->process.is_open) {
        return;
    }
    sample(pod);
    const struct holder_state *state = state_of(pod);
    if (state->rival != NULL && is_overdue(pod, state->outranked_ns, GIVEN_INTERVALS)) {
        check_violate(leader, SIM_PROP_FAILS_OVER, "role/given",
                      "%.*s is appointed %s, although it has been %s for %llu s and %.*s is fit",
                      CHECK_TEXT(sim_pod_name(pod->pod)), title_of(pod), flaw_of(pod),
                      CHECK_S(state->sampled_ns - state->outranked_ns),
                      CHECK_TEXT(sim_pod_name(state->rival->pod)));
    }
}

/* Heartbeats serve as a clock. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    check_appointment(pod, seen);
    struct holder_state *state = state_of(pod);
    if (check_now(pod->checks) - state->sampled_ns < RP_NS_PER_S / 2 ||
        check_traits(pod)->role_holder != RP_ROLE_HOLDER_FITTEST ||
        !(rp_view_is(sim_pod_role(pod->pod), "writer") ||
          rp_view_is(sim_pod_role(pod->pod), "compactor"))) {
        return;
    }
    sample(pod);
    if (state->held_ns != 0 && is_overdue(pod, state->held_ns, KEPT_INTERVALS)) {
        check_violate(
            pod, SIM_PROP_FAILS_OVER, "role/kept",
            "the node is still the %s, although it has been %s for %llu s and %.*s is fit",
            title_of(pod), flaw_of(pod), CHECK_S(state->sampled_ns - state->held_ns),
            CHECK_TEXT(sim_pod_name(state->rival->pod)));
        state->held_ns = state->sampled_ns;
    }
}

static void on_request(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->kind == RP_SEE_HEARTBEAT_REPEATED || rp_view_is(seen->code, "heartbeat")) {
        struct holder_state *state = state_of(pod);
        *(seen->kind == RP_SEE_REQUEST_REFUSED ? &state->refused_ns : &state->heard_ns) =
            check_now(pod->checks);
    }
}

static void on_store_failed(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    state_of(pod)->has_read_failed = fails_all_reads(pod);
}

const struct checker checker_holder = {
    .process_bytes = sizeof(struct holder_state),
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .on[RP_SEE_SIGNED] = check_appointment,
    .on[RP_SEE_HEARTBEAT_REPEATED] = on_request,
    .on[RP_SEE_REQUEST_ACCEPTED] = on_request,
    .on[RP_SEE_REQUEST_REFUSED] = on_request,
    .on[RP_SEE_STORE_FAILED] = on_store_failed,
    .proposes = on_proposes,
};
