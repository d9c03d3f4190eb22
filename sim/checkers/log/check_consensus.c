/* consensus-authenticated: what the library is given was made by a member of this very cluster for this
 * very life, and is given once.
 *
 * keeps-majority: graceful stops do not cost the majority. fails-over: a node that cannot write gives up its duties. */
#include "protocol/limits.h"
#include "sim/base/hash_set.h"
#include "sim/checkers/log/log.h"
#include "sim/truth/recover.h"

/* A message that an attacker has. */
struct recording {
    struct rp_view identity;
    uint64_t taken_count;
};

/* State for the cluster. */
struct tapped {
    struct rp_table departures; /* by raft id -> struct departure */
    struct rp_table recordings;
    struct sim_hash_set shown; /* of the bytes that members signed and attackers saw */
};

static struct rp_view key_of(const uint64_t identity[3])
{
    return rp_view_make(identity, 3 * sizeof identity[0]);
}

static void on_consensus_recorded(struct check_pod *pod, const uint64_t identity[3])
{
    struct tapped *tapped = pod->checks->state[CHECK_CONSENSUS];
    (void)check_record(&tapped->recordings, pod->checks->alloc, key_of(identity),
                       sizeof(struct recording));
}

static void on_consensus_shown(struct check_pod *pod, uint64_t bytes_hash)
{
    struct tapped *tapped = pod->checks->state[CHECK_CONSENSUS];
    (void)sim_hash_set_add(&tapped->shown, pod->checks->alloc, bytes_hash);
}

static const char *fault_of(const struct tapped *tapped, const struct sim_check_consensus *seen)
{
    if (!seen->is_authentic) {
        return "no member sent it";
    }
    if (seen->has_other_secret) {
        return "it is signed with a secret that the node does not have";
    }
    if (!seen->is_of_cluster) {
        return "it belongs to another cluster";
    }
    /* That a MAC holds is said by the code under test. An attacker has no secret, so it can only hand in what it saw. */
    if (seen->bytes_hash != 0 && !sim_hash_set_contains(&tapped->shown, seen->bytes_hash)) {
        return "no member sent it";
    }
    if (!seen->is_addressed_here) {
        return "it is addressed to another member";
    }
    return seen->is_of_session ? NULL : "it was sent to an earlier process of the node";
}

static void on_consensus(struct check_pod *pod, const struct sim_check_consensus *seen)
{
    struct tapped *tapped = pod->checks->state[CHECK_CONSENSUS];
    const char *fault = fault_of(tapped, seen);
    if (seen->is_pre_vote) {
        check_log_called(pod, seen->source);
    } else if (seen->is_call) {
        check_log_called(pod, seen->identity[1]);
    }
    if (seen->is_across_folders) {
        check_folder_crossed(pod, seen);
    }
    struct recording *recording = rp_table_get(&tapped->recordings, key_of(seen->identity));
    if (fault == NULL && recording != NULL && !seen->is_resent && ++recording->taken_count > 1) {
        fault = "an attacker replayed it";
    }
    check_require(pod, SIM_PROP_CONSENSUS_AUTHENTICATED, fault == NULL, seen->kind,
                  "consensus accepts %s of term %llu, but %s", seen->kind,
                  (unsigned long long)seen->term, fault);
}

/* ---- keeps-majority --------------------------------------------------------------------------- */

/* behaviour.md 15.2: a member that is away for longer has left the cluster. */
#define MEMBER_AWAY_MAX_NS (60 * RP_NS_PER_S)
/* A voter that has been gone for longer is a seat that the leader failed to remove, and no node. */
#define VOTER_AWAY_MAX_NS (30 * RP_NS_PER_S)
/* Stops that end within this time of each other are one stop of the cluster. */
#define FULL_STOP_NS (3 * RP_NS_PER_S)

/* A member whose last process stopped gracefully, before its time ran out. */
struct departure {
    struct rp_view raft_id;
    struct check_pod *pod;
    enum rp_release release;
    rp_time_ns ended_ns;
    size_t stale_count; /* voters that had been gone for long by then */
    size_t node_count;  /* at that time, if the majority needed its vote; otherwise 0 */
};

/* State for a process of a pod. Times are by check_clock; 0: none. */
struct duties {
    rp_time_ns leave_asked_ns; /* true time at which it asked for the permission to leave */
    bool has_store_failed;     /* since its disk began to refuse all writes */
    rp_time_ns overdue_ns;     /* since then it has kept a duty that another node could take */
    rp_time_ns judged_ns;
};

static void forget_departure(struct check_pod *pod)
{
    struct tapped *tapped = pod->checks->state[CHECK_CONSENSUS];
    struct sim_pod_log log;
    if (sim_pod_log(pod->pod, &log)) {
        check_forget(&tapped->departures, CHECK_KEY(log.raft_id));
    }
}

struct check_voters check_find_voters(const struct sim_checks *checks)
{
    struct check_voters voters;
    voters.count =
        sim_recover_voters(checks->world, voters.ids, CHECK_VOTERS_MAX) % CHECK_VOTERS_MAX;
    return voters;
}

bool check_has_vote(const struct check_voters *voters, uint64_t raft_id)
{
    size_t row = 0;
    while (row < voters->count && voters->ids[row] != raft_id) {
        row += 1;
    }
    return row < voters->count;
}

/* If the pod votes and the other running voters are no majority, returns the number of nodes that could have shared the
 * votes. Returns 0 otherwise, and if the whole cluster stops with all its configured voters: then nobody could take one. */
static size_t count_nodes_if_needed(const struct check_pod *pod, uint64_t raft_id)
{
    struct check_voters voters = check_find_voters(pod->checks);
    size_t running_count = 0, standby_count = 0;
    bool is_full_stop = voters.count >= pod->config->voter_max;
    if (!check_has_vote(&voters, raft_id)) {
        return 0;
    }
    for (const struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        struct sim_pod_log log;
        if (other == pod || !sim_pod_log(other->pod, &log) || log.last_index == 0) {
            continue;
        }
        bool is_running = sim_pod_is_up(other->pod);
        rp_time_ns away_ns = is_running ? 0 : check_now(pod->checks) - other->ended_ns;
        is_full_stop = is_full_stop && (!is_running || other->process.is_stop_asked);
        if (check_has_vote(&voters, log.raft_id)) {
            running_count += is_running;
        } else if (away_ns < MEMBER_AWAY_MAX_NS) {
            standby_count += 1;
            is_full_stop = is_full_stop && away_ns <= FULL_STOP_NS;
        }
    }
    return 2 * running_count > voters.count || is_full_stop ? 0 : voters.count + standby_count;
}

/* Returns NULL if the member runs, or its last process ended in another way. */
static const struct departure *departure_of(const struct sim_checks *checks, uint64_t raft_id)
{
    const struct tapped *tapped = checks->state[CHECK_CONSENSUS];
    return rp_table_get(&tapped->departures, CHECK_KEY(raft_id));
}

static size_t count_stale_voters(const struct sim_checks *checks)
{
    struct check_voters voters = check_find_voters(checks);
    size_t count = 0;
    for (size_t row = 0; row < voters.count; row += 1) {
        const struct departure *departure = departure_of(checks, voters.ids[row]);
        count += departure != NULL && check_now(checks) - departure->ended_ns > VOTER_AWAY_MAX_NS;
    }
    return count;
}

static void life_ends(struct check_pod *pod, bool is_crash)
{
    struct tapped *tapped = pod->checks->state[CHECK_CONSENSUS];
    const rp_time_ns deadline_ns = pod->process.handover_deadline_ns;
    struct sim_pod_log log;
    bool is_out_of_time = deadline_ns != 0 && sim_pod_clock_ns(pod->pod) >= deadline_ns;
    bool has_log = sim_pod_log(pod->pod, &log);
    *(uint64_t *)pod->state[CHECK_CONSENSUS] = has_log ? log.raft_id : 0;
    forget_departure(pod);
    if (is_crash || is_out_of_time || !has_log) {
        return;
    }
    struct departure *departure = check_record(&tapped->departures, pod->checks->alloc,
                                               CHECK_KEY(log.raft_id), sizeof *departure);
    departure->pod = pod;
    departure->ended_ns = check_now(pod->checks);
    departure->release = sim_pod_release(pod->pod);
    departure->node_count = count_nodes_if_needed(pod, log.raft_id);
    departure->stale_count = departure->node_count == 0 ? 0 : count_stale_voters(pod->checks);
    check_reached(pod, SIM_PROP_KEEPS_MAJORITY);
}

static bool is_running(const struct sim_checks *checks, uint64_t raft_id)
{
    for (const struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        struct sim_pod_log log;
        if (sim_pod_is_up(pod->pod) && sim_pod_log(pod->pod, &log) && log.raft_id == raft_id) {
            return true;
        }
    }
    return false;
}

bool check_consensus_is_lost_gracefully(const struct sim_checks *checks)
{
    struct check_voters voters = check_find_voters(checks);
    size_t row = 0;
    while (row < voters.count &&
           (is_running(checks, voters.ids[row]) || departure_of(checks, voters.ids[row]) != NULL)) {
        row += 1;
    }
    return row > 0 && row == voters.count &&
           sim_recover_leader(checks->world) == SIM_RECOVER_LEADER_LOST;
}

/* invariants.md, Recoverability: one absent voter that was killed, or ran out of time, makes it a loss by force. */
static void rest_all(struct sim_checks *checks, bool is_live)
{
    if (is_live) {
        return;
    }
    struct check_voters voters = check_find_voters(checks);
    const struct departure *blamed = NULL;
    size_t absent_count = 0;
    for (size_t row = 0; row < voters.count; row += 1) {
        if (is_running(checks, voters.ids[row])) {
            continue;
        }
        const struct departure *departure = departure_of(checks, voters.ids[row]);
        if (departure == NULL) {
            return;
        }
        absent_count += 1;
        blamed = blamed == NULL || departure->node_count > blamed->node_count ? departure : blamed;
    }
    if (blamed == NULL || blamed->node_count == 0 || 2 * absent_count < voters.count) {
        return;
    }
    size_t stale_count =
        blamed->stale_count < absent_count ? blamed->stale_count : absent_count - 1;
    size_t lost_count = absent_count - stale_count;
    size_t node_count = blamed->node_count - stale_count;
    if (2 * lost_count < node_count) {
        check_violate_as(
            blamed->pod, blamed->release, SIM_PROP_KEEPS_MAJORITY, "stop/vote-needed",
            "the node stopped gracefully while the majority needed its vote, and no "
            "leader can be elected although the cluster has lost only %zu of %zu nodes",
            lost_count, node_count);
    }
}

static void on_effect(struct check_pod *pod, enum sim_effect effect)
{
    struct duties *duties = pod->process_state[CHECK_CONSENSUS];
    if (effect == SIM_EFFECT_LEAVE) {
        duties->leave_asked_ns = check_now(pod->checks);
    }
}

/* Returns true if the voters that `judge` counts can do without the member. Those that have run since `since_ns` stay. */
static bool can_spare(const struct check_pod *judge, uint64_t raft_id, rp_time_ns since_ns)
{
    struct check_voters voters;
    size_t staying_count = 0;
    voters.count = sim_pod_counted_voters(judge->pod, voters.ids, CHECK_VOTERS_MAX);
    if (voters.count >= CHECK_VOTERS_MAX) {
        return true; /* A cluster with this many voters is not judged. */
    }
    for (const struct check_pod *pod = judge->checks->pods; pod != NULL; pod = pod->next) {
        struct sim_pod_log log;
        uint64_t ended_id = *(const uint64_t *)pod->state[CHECK_CONSENSUS];
        staying_count += (pod->ended_ns >= since_ns && ended_id != raft_id &&
                          check_has_vote(&voters, ended_id)) ||
                         (pod->process.is_open && sim_pod_log(pod->pod, &log) &&
                          log.raft_id != raft_id && check_has_vote(&voters, log.raft_id));
    }
    return !check_has_vote(&voters, raft_id) || 2 * staying_count > voters.count;
}

/* behaviour.md 15.3: before its deadline a voter leaves only if the others keep a majority, even if it will return with its
 * log. The leader goes by what it has heard within an election timeout, and may have been replaced since its answer. */
static void on_handover_end(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    const struct duties *duties = pod->process_state[CHECK_CONSENSUS];
    struct sim_pod_log log;
    if (duties->leave_asked_ns == 0 ||
        sim_pod_clock_ns(pod->pod) >= pod->process.handover_deadline_ns ||
        !sim_pod_log(pod->pod, &log)) {
        return;
    }
    /* Counts the nodes that stay. One that has just restarted may still be taken for stopping. */
    size_t node_count = 0;
    for (const struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        bool is_settled =
            other->ended_ns == 0 || other->ended_ns + RP_STOP_TOTAL_NS < duties->leave_asked_ns;
        /* One that is frozen, or has just thawed, may have been removed from the cluster. */
        is_settled &= sim_pod_frozen_until(other->pod) + RP_NS_PER_S < duties->leave_asked_ns;
        bool stays = is_settled && other->process.has_caught_up && other->process.has_barrier &&
                     !other->process.is_stop_asked;
        node_count += stays;
    }
    rp_time_ns timeout_ns = pod->config->raft_election_timeout_ns;
    rp_time_ns since_ns =
        duties->leave_asked_ns > timeout_ns ? duties->leave_asked_ns - timeout_ns : 0;
    bool is_allowed = node_count == 0;
    for (const struct check_pod *judge = pod->checks->pods; judge != NULL && !is_allowed;
         judge = judge->next) {
        is_allowed =
            (judge == pod || judge->process.was_leader) && can_spare(judge, log.raft_id, since_ns);
    }
    if (!is_allowed) {
        check_violate(pod, SIM_PROP_KEEPS_MAJORITY, "leave/vote-needed",
                      "the node leaves before its deadline, although the majority needs its vote");
    }
}

/* ---- fails-over ------------------------------------------------------------------------------- */

/* Health intervals: to confirm the fault, to move leadership and then the role, and as many again. */
#define FAILOVER_INTERVALS 18u

static bool refuses_all_writes(const struct check_pod *pod)
{
    struct fault_disk_spec faults = check_disk_faults(pod);
    return faults.is_full || faults.write_error >= FAULT_CHANCE_ALWAYS ||
           faults.sync_error >= FAULT_CHANCE_ALWAYS;
}

static void on_store_failed(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct duties *duties = pod->process_state[CHECK_CONSENSUS];
    duties->has_store_failed = refuses_all_writes(pod);
}

static bool is_held_by(const struct rp_node_record *holder, const struct check_pod *pod)
{
    return holder != NULL && rp_view_equal(holder->id, sim_pod_goes_by(pod->pod));
}

/* Returns a duty of the pod that another node could take over, or NULL. */
static const char *movable_duty(struct check_pod *pod)
{
    struct sim_world *world = pod->checks->world;
    struct sim_pod *leader = sim_world_leader(world);
    if (leader == pod->pod) {
        return sim_recover_has_substitute(world, pod->pod, rp_view_text("")) ? "leader" : NULL;
    }
    const struct rp_manifest *manifest =
        leader == NULL ? NULL : rp_node_manifest(sim_pod_node(leader));
    if (manifest == NULL) {
        return NULL;
    }
    bool is_primary = is_held_by(rp_manifest_primary_writer(manifest), pod);
    if ((!is_primary && !is_held_by(rp_manifest_active_compactor(manifest), pod)) ||
        !rp_node_can_compact(sim_pod_node(leader)) ||
        !sim_recover_has_substitute(world, pod->pod, sim_pod_role(pod->pod))) {
        return NULL;
    }
    return is_primary ? "primary writer" : "active compactor";
}

/* Heartbeats serve as a clock. Arc's releases are not judged: the models leave out how Arc reacts to such a disk. */
static void on_heartbeat(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct duties *duties = pod->process_state[CHECK_CONSENSUS];
    if (!duties->has_store_failed || !rp_release_chooses_fittest(check_traits(pod)) ||
        check_clock(pod) - duties->judged_ns < RP_NS_PER_S) {
        return;
    }
    rp_time_ns now_ns = check_clock(pod);
    duties->judged_ns = now_ns;
    duties->has_store_failed = refuses_all_writes(pod);
    check_reached(pod, SIM_PROP_FAILS_OVER);
    const char *duty =
        duties->has_store_failed && !pod->process.is_stopping ? movable_duty(pod) : NULL;
    if (duty == NULL || duties->overdue_ns == 0) {
        duties->overdue_ns = duty == NULL ? 0 : now_ns;
    } else if (now_ns - duties->overdue_ns >
               FAILOVER_INTERVALS * pod->config->health_check_interval_ns + 30 * RP_NS_PER_S) {
        check_violate(pod, SIM_PROP_FAILS_OVER, "disk/duty-kept",
                      "the node has been unable to write for %llu s but is still the %s",
                      CHECK_S(now_ns - duties->overdue_ns), duty);
        duties->overdue_ns = now_ns;
    }
}

const struct checker checker_consensus = {
    .process_bytes = sizeof(struct duties),
    .pod_bytes = sizeof(uint64_t), /* the raft id of the last process that has ended */
    .cluster_bytes = sizeof(struct tapped),
    .effect = on_effect,
    .on[RP_SEE_HANDOVER_END] = on_handover_end,
    .on[RP_SEE_STORE_FAILED] = on_store_failed,
    .on[RP_SEE_HEARTBEAT] = on_heartbeat,
    .process_begins = forget_departure,
    .process_ends = life_ends,
    .idle_all = rest_all,
    .consensus = on_consensus,
    .consensus_recorded = on_consensus_recorded,
    .consensus_shown = on_consensus_shown,
};
