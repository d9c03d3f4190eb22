/* Checks that an idle cluster has replaced a node that is gone: another node has its role (fails-over) and its vote
 * (keeps-majority). A cluster that has not still works, until the next failure. */
#include "sim/checkers/common/checker.h"
#include "sim/checkers/log/log.h"
#include "sim/truth/recover.h"

/* behaviour.md 4: a role moves at the second health check without its holder. */
#define VACANCY_INTERVALS 4u
/* behaviour.md 15.2: a vote moves after two election timeouts. A failed promotion is repeated after a pause. */
#define VOTE_ELECTIONS 4u
#define VOTE_SLACK_NS  (10 * RP_NS_PER_S)

static const struct {
    const char *role, *title;
    const struct rp_node_record *(*holder)(const struct rp_manifest *manifest);
    size_t count_min; /* the role stays vacant with fewer nodes of its kind */
} ROLES[] = {
    {"writer", "primary writer", rp_manifest_primary_writer, 2},
    {"compactor", "active compactor", rp_manifest_active_compactor, 1},
};
#define ROLE_COUNT (sizeof ROLES / sizeof ROLES[0])

/* State for one process. Times are by check_clock. */
struct standby_state {
    rp_time_ns sampled_ns;
    rp_time_ns vacant_ns[ROLE_COUNT]; /* since when this leader has lacked a healthy holder, or 0 */
};

static bool is_choosing_leader(const struct check_pod *pod)
{
    return rp_release_chooses_fittest(check_traits(pod)) &&
           sim_world_leader(pod->checks->world) == pod->pod;
}

static bool is_healthy(struct check_pod *pod, struct rp_view id)
{
    return rp_view_equal(id, sim_pod_goes_by(pod->pod)) ||
           rp_node_lists(sim_pod_node(pod->pod), id) == RP_PEER_HEALTHY;
}

static void sample_roles(struct check_pod *pod)
{
    struct standby_state *state = pod->process_state[CHECK_STANDBY];
    bool is_leader = is_choosing_leader(pod);
    state->sampled_ns = check_clock(pod);
    for (size_t row = 0; row < ROLE_COUNT; row += 1) {
        const struct rp_node_record *holder = ROLES[row].holder(check_manifest_of(pod));
        if (!is_leader || (holder != NULL && is_healthy(pod, holder->id))) {
            state->vacant_ns[row] = 0;
        } else if (state->vacant_ns[row] == 0) {
            state->vacant_ns[row] = state->sampled_ns;
        }
    }
}

/* Heartbeats serve as a clock. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    const struct standby_state *state = pod->process_state[CHECK_STANDBY];
    if (pod->process.was_leader && check_clock(pod) - state->sampled_ns >= RP_NS_PER_S) {
        sample_roles(pod);
    }
}

/* Counts the ready nodes of that role (NULL: any) that have run for `age_ns` and that the leader lists as healthy. */
static size_t count_standbys(struct check_pod *pod, const char *role, rp_time_ns age_ns)
{
    size_t count = 0;
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        count += other->process.is_ready && !sim_pod_has_twin(other->pod) &&
                 (role == NULL || rp_view_is(sim_pod_role(other->pod), role)) &&
                 check_now(pod->checks) - sim_pod_life_began(other->pod) > age_ns &&
                 is_healthy(pod, sim_pod_goes_by(other->pod));
    }
    return count;
}

static void check_role(struct check_pod *pod, size_t row)
{
    const struct standby_state *state = pod->process_state[CHECK_STANDBY];
    rp_time_ns limit_ns = VACANCY_INTERVALS * pod->config->health_check_interval_ns;
    if (state->vacant_ns[row] == 0 || check_clock(pod) - state->vacant_ns[row] <= limit_ns) {
        return;
    }
    size_t count_min = ROLES[row].holder(check_manifest_of(pod)) == NULL ? ROLES[row].count_min : 1;
    if (count_standbys(pod, ROLES[row].role, limit_ns) >= count_min) {
        check_violate(pod, SIM_PROP_FAILS_OVER, "rest/vacant",
                      "no healthy node is the %s, although a %s is ready", ROLES[row].title,
                      ROLES[row].role);
    }
}

/* behaviour.md 15.2: returns true if this leader may keep the vote of an absent writer. That writer is the only absent
 * one that votes, no running writer lacks a vote, the writers need it for their majority, and its time is not over. */
static bool awaits_writer(struct check_pod *pod, rp_time_ns slack_ns)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    const struct check_voters voters = check_find_voters(pod->checks);
    size_t running_count = 0, absent_count = 0;
    rp_time_ns absent_ns = 0;
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        const struct rp_node_record *record =
            rp_manifest_node(manifest, sim_pod_goes_by(other->pod));
        /* A volume takes its raft id along to a node of another name. */
        if (record == NULL || !rp_view_is(record->role, "writer") ||
            record != rp_manifest_node_by_raft_id(manifest, record->raft_id)) {
            continue;
        }
        const bool votes = check_has_vote(&voters, record->raft_id);
        if (other->process.is_open && !votes) {
            return false;
        }
        running_count += other->process.is_open;
        if (!other->process.is_open && votes) {
            absent_count += 1;
            absent_ns = check_now(pod->checks) - other->ended_ns;
        }
    }
    const rp_time_ns limit_ns = check_traits(pod)->limits.absent_peer_s * RP_NS_PER_S + slack_ns;
    const rp_time_ns led_ns = check_now(pod->checks) - pod->process.observed[RP_SEE_LEADER].at_ns;
    return pod->config->voter_max >= 3 && running_count == pod->config->voter_max / 2 &&
           absent_count == 1 && (absent_ns < limit_ns || led_ns < limit_ns);
}

/* Quiescence takes three health intervals without a fault. The votes are judged if that is time enough to move them. */
static void check_voters(struct check_pod *pod)
{
    rp_time_ns limit_ns = VOTE_ELECTIONS * pod->config->raft_election_timeout_ns + VOTE_SLACK_NS;
    if (!check_all_releases(pod, rp_release_manages_votes) ||
        RP_HEARTBEAT_INTERVALS * pod->config->health_check_interval_ns < limit_ns) {
        return;
    }
    struct sim_recover_log log = sim_recover_log(pod->checks->world);
    size_t running_count = log.up_count + log.apart_count;
    size_t ready_count = count_standbys(pod, NULL, limit_ns);
    size_t wanted_count = pod->config->voter_max - awaits_writer(pod, limit_ns);
    if (log.voter_count > 1 && running_count < wanted_count && running_count < ready_count) {
        check_violate(pod, SIM_PROP_KEEPS_MAJORITY, "rest/few-voters",
                      "only %zu running nodes vote, although %zu are ready and voters = %u",
                      running_count, ready_count, pod->config->voter_max);
    }
}

static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    if (!idle->is_live || idle->is_late || !is_choosing_leader(pod)) {
        return;
    }
    sample_roles(pod);
    for (size_t row = 0; row < ROLE_COUNT; row += 1) {
        check_role(pod, row);
    }
    check_voters(pod);
}

const struct checker checker_standby = {
    .process_bytes = sizeof(struct standby_state),
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .idle = on_idle,
};
