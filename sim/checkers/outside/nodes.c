/* Judges readiness, leaders, lists of members and graceful stops. */
#include "protocol/limits.h"
#include "protocol/stop_budget.h"
#include "protocol/membership/peers.h"
#include "sim/checkers/outside/state.h"

/* These limits are those of properties.md. */
#define STOP_NS   (9 * RP_NS_PER_S)
#define SPREAD_NS (30 * RP_NS_PER_S)
/* A process that has answered no poll for this long counts as not ready. */
#define SILENCE_NS (10 * RP_NS_PER_S)

/* A disk with this much free space has room for any file. */
#define AMPLE_BYTES (UINT64_C(64) << 30)

/* How one process lists another node. */
struct member {
    struct rp_view id;
    rp_time_ns listed_ns; /* the last report that listed it in another state than "leaving" */
    bool is_healthy;
};

struct term {
    struct rp_view number;
    const struct judge_pod *leader;
};

static bool may_join(const struct judge_pod *pod)
{
    return pod->process.config.is_enabled &&
           sim_world_spec(pod->judge->world)->cluster.has_clustering_license;
}

bool judge_is_member(const struct judge_pod *pod)
{
    return pod->process.is_running && sim_pod_state(pod->pod) == SIM_POD_UP && may_join(pod) &&
           !sim_world_is_outside(pod->judge->world, pod->pod);
}

bool judge_are_peers(const struct judge_pod *pod, const struct judge_pod *other)
{
    return other != pod && judge_is_member(other) && sim_world_can_talk(pod->pod, other->pod);
}

bool judge_is_link_sound(const struct judge_pod *pod, const struct judge_pod *other)
{
    struct sim_net *net = sim_world_net(pod->judge->world);
    const sim_site left = sim_pod_site(pod->pod), right = sim_pod_site(other->pod);
    return sim_net_is_clear(net, left, right) && sim_net_is_clear(net, right, left) &&
           !sim_net_is_attacked(net, left, right);
}

static struct judge_pod *find_leader(const struct judge *judge)
{
    struct judge_pod *pod = judge->pods;
    while (pod != NULL &&
           !(pod->process.is_leader && !sim_world_is_outside(judge->world, pod->pod))) {
        pod = pod->next;
    }
    return pod;
}

/* ---- Reports ---------------------------------------------------------------------------------- */

/* `current` may become unready when it is stale, or when its disk is short of space or faulty. */
static void check_readiness(struct judge_pod *pod, const struct sim_report *report)
{
    struct judge_process *process = &pod->process;
    const struct sim_store *store = sim_pod_store(pod->pod);
    const bool was_ready = process->is_ready;
    process->is_ready = report->is_ready;
    if (was_ready && !report->is_ready) {
        judge_check(pod, SIM_PROP_STAYS_READY,
                    process->stop_ns != 0 || process->config.max_staleness_ns != 0 ||
                        pod->had_disk_fault ||
                        sim_store_capacity(store) < sim_store_used_bytes(store) + AMPLE_BYTES,
                    "ready-lost", "the node became unready without cause");
    }
    if (report->is_ready && !process->was_ready && judge_is_member(pod) &&
        process->config.is_replication_enabled && process->config.is_replication_catchup_enabled) {
        judge_files_at_ready(pod);
    }
    process->was_ready |= report->is_ready;
}

/* The role and the term of one report may come from different moments, so two reports must agree. */
static void check_leadership(struct judge_pod *pod, const struct sim_report *report)
{
    struct judge_process *process = &pod->process;
    const char *secret = process->config.shared_secret;
    const bool has_leader = report->is_leader || report->leader_id.length_bytes != 0;
    if (report->is_leader && process->is_leader && report->term == process->term &&
        report->term != 0 && judge_is_member(pod)) {
        struct term *term = check_record(&pod->judge->leaders, &pod->judge->memory.alloc,
                                         CHECK_KEY(report->term), sizeof *term);
        term->leader = term->leader != NULL ? term->leader : pod;
        judge_check(pod, SIM_PROP_CONSENSUS_SAFE, term->leader == pod, "leader",
                    "term %llu has two leaders", (unsigned long long)report->term);
    }
    if (has_leader) {
        judge_check(pod, SIM_PROP_FAIL_CLOSED_START, secret[strspn(secret, " \t\r\n")] != '\0',
                    "started", "the node joins a cluster with an empty secret");
        judge_check(pod, SIM_PROP_FAIL_CLOSED_START, may_join(pod), "started/alone",
                    "the node joins a cluster, although clustering is off or not licensed");
        process->leaderless_ns = 0;
    } else if (process->leaderless_ns == 0 ||
               report->asked_ns > process->answered_ns + JUDGE_SLACK_NS / 4) {
        process->leaderless_ns = report->answered_ns; /* A gap may hide a leader. */
    }
    process->is_leader = report->is_leader;
    process->term = report->term;
}

/* Returns true if nothing could hold up the pod's stop: it has two peers or more, and all other nodes are sound. */
static bool may_stop_at_once(const struct judge_pod *pod)
{
    size_t peer_count = 0;
    for (const struct judge_pod *other = pod->judge->pods; other != NULL; other = other->next) {
        if (other != pod && (!judge_are_peers(pod, other) || !judge_is_link_sound(pod, other) ||
                             !other->process.is_ready || other->process.leaderless_ns != 0 ||
                             other->had_disk_fault || other->has_lost_log ||
                             !rp_release_hands_over(judge_traits(other)) ||
                             sim_truth_missing_count(judge_truth(pod), other->pod) > 0)) {
            return false;
        }
        peer_count += other != pod;
    }
    return peer_count >= 2 && !pod->had_disk_fault && !pod->judge->was_forced;
}

void judge_node_reported(struct judge_pod *pod, const struct sim_report *report)
{
    struct judge_process *process = &pod->process;
    check_readiness(pod, report);
    check_leadership(pod, report);
    process->primary = report->primary_id.length_bytes == 0
                           ? NULL
                           : sim_world_pod(pod->judge->world, report->primary_id);
    process->has_members = report->members != NULL;
    for (size_t row = 0; process->has_members && row < report->member_count; row += 1) {
        const struct rp_view state = report->members[row].state;
        struct member *member = check_record(&process->members, &pod->memory.alloc,
                                             report->members[row].id, sizeof *member);
        member->listed_ns = rp_view_is(state, "leaving") ? 0 : report->answered_ns;
        member->is_healthy = rp_view_is(state, "healthy");
    }
    process->answered_ns = report->answered_ns;
    for (struct judge_pod *other = pod->judge->pods; other != NULL; other = other->next) {
        if (other->process.stop_ns != 0) {
            other->process.hindered_ns =
                may_stop_at_once(other) ? other->process.hindered_ns : judge_now(pod);
        }
    }
}

/* ---- Graceful stops --------------------------------------------------------------------------- */

void judge_stop_begins(struct check_pod *handle)
{
    struct judge_pod *pod = (struct judge_pod *)handle;
    struct judge_process *process = &pod->process;
    process->stop_ns = process->hindered_ns = judge_now(pod);
    process->stop_frozen_ns = sim_pod_frozen_ns(pod->pod);
    for (struct judge_pod *other = pod->judge->pods; other != NULL; other = other->next) {
        process->had_taker |= judge_are_peers(pod, other) && judge_is_link_sound(pod, other) &&
                              other->process.leaderless_ns == 0 &&
                              other->process.config.is_replication_enabled;
    }
}

/* The run may replace the default shutdown_timeout by at least half of the grace period, and sets it to 0 for the last
 * stop. So the time for the handover is known only within bounds. */
void judge_stop_ends(struct judge_pod *pod, bool is_killed)
{
    const struct judge_process *process = &pod->process;
    const struct rp_traits *traits = judge_traits(pod);
    const rp_time_ns took_ns = judge_now(pod) - process->stop_ns;
    const rp_time_ns grace_ns = sim_pod_grace_ns(pod->pod);
    const rp_time_ns timeout_ns = process->config.shutdown_timeout_ns;
    const rp_time_ns delay_ns =
        rp_stop_budget_of(traits, process->config.given_shutdown_timeout_ns).delay_ns;
    const bool hands_over = rp_release_hands_over(traits);
    const rp_time_ns handover_max_ns = timeout_ns == RP_SHUTDOWN_TIMEOUT_NS ? grace_ns : timeout_ns;
    const bool is_early = took_ns < grace_ns / 2 && took_ns < timeout_ns * 9 / 10;
    const bool was_paused = sim_pod_state(pod->pod) == SIM_POD_PAUSED ||
                            sim_pod_frozen_ns(pod->pod) != process->stop_frozen_ns;
    judge_check(pod, SIM_PROP_STOPS_IN_TIME,
                was_paused || took_ns <= STOP_NS + JUDGE_SLACK_NS + delay_ns +
                                             (hands_over ? handover_max_ns : 0),
                "stop/late", "the shutdown took %llu ms", CHECK_MS(took_ns));
    const rp_time_ns idle_ns = judge_now(pod) - process->hindered_ns;
    judge_check(
        pod, SIM_PROP_STOPS_IN_TIME,
        !hands_over || was_paused || !may_stop_at_once(pod) ||
            idle_ns <= STOP_NS + 4 * process->config.raft_election_timeout_ns + JUDGE_SLACK_NS,
        "handover/slow", "the shutdown has waited %llu s, although healthy peers have all files",
        CHECK_S(idle_ns));
    pod->judge->was_forced |= hands_over && !is_early;
    if (!is_killed && process->had_taker && process->config.is_replication_enabled &&
        (is_early || !hands_over) && sim_pod_config(pod->pod)->shutdown_timeout_ns != 0) {
        judge_files_after_stop(pod);
    }
}

/* ---- Quiescence ------------------------------------------------------------------------------- */

/* Returns NULL if the process does not list the other pod, or lists it as leaving. */
static const struct member *find_member(const struct judge_pod *pod, const struct judge_pod *other)
{
    const struct member *member = rp_table_get(&pod->process.members, sim_pod_id(other->pod));
    return member != NULL && member->listed_ns == pod->process.answered_ns ? member : NULL;
}

bool judge_lists_member(const struct judge_pod *pod, const struct judge_pod *other)
{
    return find_member(pod, other) != NULL;
}

static rp_time_ns absence_ns(const struct judge_pod *pod)
{
    return pod->process.is_running || pod->ended_ns == 0 ? 0 : judge_now(pod) - pod->ended_ns;
}

static void check_member(struct judge_pod *pod, const struct judge_pod *leader,
                         const struct judge_pod *other)
{
    const struct rp_config *config = &pod->process.config;
    const struct member *member = find_member(pod, other);
    const struct rp_view id = sim_pod_id(other->pod);
    const rp_time_ns silence_max_ns =
        (RP_HEARTBEAT_INTERVALS + (rp_time_ns)config->unhealthy_threshold + 2) *
            config->health_check_interval_ns +
        JUDGE_SLACK_NS;
    if (judge_are_peers(pod, other)) {
        judge_check(pod, SIM_PROP_LISTS_MEMBERS, member != NULL && member->is_healthy,
                    member == NULL ? "rest/unlisted" : "rest/unhealthy", "%.*s is running but %s",
                    CHECK_TEXT(id),
                    member == NULL ? "is not in the member list" : "is not considered healthy");
    } else if (member != NULL && judge_now(pod) - pod->process.began_ns > silence_max_ns) {
        judge_check(pod, SIM_PROP_LISTS_MEMBERS,
                    !member->is_healthy || pod->judge->has_accepted_attacker ||
                        absence_ns(other) < silence_max_ns + sim_pod_frozen_ns(pod->pod),
                    "heartbeat/silent", "%.*s has been down for %llu s but is considered healthy",
                    CHECK_TEXT(id), CHECK_S(absence_ns(other)));
        judge_check(pod, SIM_PROP_LISTS_MEMBERS,
                    absence_ns(other) < SPREAD_NS || other->killed_ns == other->ended_ns ||
                        !leader->process.has_members || find_member(leader, other) != NULL,
                    "rest/listed", "%.*s has left gracefully but is still in the member list",
                    CHECK_TEXT(id));
    }
}

static void check_node(struct judge_pod *pod, const struct judge_pod *leader)
{
    const struct judge_process *process = &pod->process;
    const bool is_silent = process->answered_ns + SILENCE_NS < judge_now(pod);
    judge_check(pod, SIM_PROP_CONVERGES, process->leaderless_ns == 0, "rest/no-leader",
                "the node knows no leader, although %.*s is the leader",
                CHECK_TEXT(sim_pod_label(leader->pod)));
    judge_check(pod, SIM_PROP_BECOMES_READY,
                (process->is_ready && !is_silent) ||
                    sim_truth_missing_count(judge_truth(pod), pod->pod) > 0,
                "rest/not-ready", "the node has every available file but is not ready");
    for (struct judge_pod *other = pod->judge->pods; other != NULL; other = other->next) {
        if (other != pod && process->has_members && !sim_pod_has_twin(other->pod) &&
            !sim_pod_has_twin(pod->pod)) {
            check_member(pod, leader, other);
        }
        if (other->pod == leader->process.primary && process->is_ready &&
            rp_view_is(sim_pod_role(pod->pod), "writer") &&
            rp_release_chooses_fittest(judge_traits(leader))) {
            const rp_time_ns limit_ns = 18 * process->config.health_check_interval_ns + SPREAD_NS;
            judge_check(
                pod, SIM_PROP_FAILS_OVER,
                absence_ns(other) < limit_ns || judge_now(pod) < process->began_ns + limit_ns,
                "rest/vacant", "no healthy node is the primary writer, although a writer is ready");
        }
    }
}

/* The voters are not known from outside. A leader is certainly possible if every node runs on its own log. */
static void check_lack_of_leader(struct judge *judge)
{
    struct judge_pod *first = NULL;
    size_t count = 0, intact_count = 0;
    for (struct judge_pod *pod = judge->pods; pod != NULL; pod = pod->next) {
        first = first == NULL && judge_is_member(pod) ? pod : first;
        count += sim_pod_life(pod->pod) > 0;
        intact_count +=
            first != NULL && !pod->has_lost_log && (pod == first || judge_are_peers(first, pod));
    }
    judge->has_finding |= first != NULL;
    if (first == NULL || judge->is_dry_run) {
        return;
    }
    if (intact_count == count) {
        judge_check(first, SIM_PROP_CONVERGES, false, "rest/no-leader",
                    "there is no leader, although all nodes are running");
    } else if (2 * intact_count > count && !judge->was_forced && !judge->was_rolled_back) {
        judge_check(first, SIM_PROP_KEEPS_MAJORITY, false, "stop/vote-needed",
                    "there is no leader after graceful stops, although %zu of %zu nodes are "
                    "running with their logs",
                    intact_count, count);
    } else {
        sim_world_warn(judge->world,
                       "There was no leader in the final checks, and a majority of the voters "
                       "may have been lost, so convergence was not judged.");
    }
}

void judge_rest(struct judge *judge)
{
    const struct judge_pod *leader = find_leader(judge);
    if (leader == NULL) {
        check_lack_of_leader(judge);
        return;
    }
    for (struct judge_pod *pod = judge->pods; pod != NULL; pod = pod->next) {
        judge_files_at_rest(pod);
        if (judge_is_member(pod) && pod->process.config.is_replication_enabled) {
            check_node(pod, leader);
        }
    }
}
