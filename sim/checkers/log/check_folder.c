/* Checks the own-folder property. A node must not join the cluster if its volume comes from another cluster, or is a
 * copy of a running node's volume. A node must not refuse any other data folder. */
#include "protocol/membership/folder_check.h"
#include "sim/checkers/log/log.h"
#include "sim/truth/recover.h"
#include "sim/cluster/world_state.h"

/* State for one process. */
struct copied_volume_state {
    const struct sim_pod
        *original; /* the owner of the copied volume, if it ran when this process began */
    uint64_t original_incarnation;
    bool began_foreign;  /* otherwise a foreign node may have admitted this one since */
    bool had_double;     /* a clone of the volume existed at some time during this process */
    bool missed_verdict; /* when the node asked for a verdict, its peers could not give one */
    uint64_t
        blank_raft_id; /* of its latest join, if the folder belonged to no cluster then; otherwise 0 */
};

/* The clusters that have accepted a join which a node sent before its folder belonged to any. The state for the cluster
 * is a table of these, by raft id. */
struct admissions {
    struct rp_view key;
    bool is_by_own, is_by_foreign;
};

static void on_foreign_ready(struct check_pod *pod)
{
    const struct copied_volume_state *copied = pod->process_state[CHECK_FOLDER];
    if (copied->missed_verdict || !copied->began_foreign) {
        sim_world_warn(pod->checks->world, "A node became ready on a volume of another cluster, "
                                           "because no peer was able to refuse it.");
    } else {
        check_violate(pod, SIM_PROP_OWN_FOLDER, "foreign/ready",
                      "the node reports ready on a volume of another cluster");
    }
}

bool check_folder_takes_foreign(struct check_pod *pod, const struct rp_observation *seen)
{
    switch (seen->kind) {
    case RP_SEE_READY:
        if (seen->value != 0) {
            on_foreign_ready(pod);
        }
        return true;
    case RP_SEE_SIGNED:
    case RP_SEE_REQUEST_ACCEPTED:
    case RP_SEE_REQUEST_REFUSED:
    case RP_SEE_WRONG_PROCESS:
    case RP_SEE_OVERTAKEN:
    case RP_SEE_JOIN_SAID:
    case RP_SEE_JOIN_BEGIN:
    case RP_SEE_JOIN_END:
    case RP_SEE_JOIN_BELIEVED:
    case RP_SEE_HEARTBEAT:
    case RP_SEE_HEARTBEAT_REPEATED:
    case RP_SEE_STARTED:
    case RP_SEE_STOP_BEGIN:
    case RP_SEE_HANDOVER_BEGIN:
    case RP_SEE_HANDOVER_END:
    case RP_SEE_STOPPED:
    case RP_SEE_FOLDER_REFUSED: return false;
    default: return true;
    }
}

/* Returns true if the leader's manifest has the pod as the member with their common raft id, and not the other pod. An
 * earlier process has then taken the other's place (behaviour.md 17.3), so the other one is the duplicate. */
static bool has_displaced(struct check_pod *pod, const struct sim_pod *other)
{
    struct sim_pod *leader = sim_world_leader(pod->checks->world);
    struct sim_pod_log log;
    if (leader == NULL || !sim_pod_log(pod->pod, &log)) {
        return false;
    }
    const struct rp_node_record *record =
        rp_manifest_node_by_raft_id(rp_node_manifest(sim_pod_node(leader)), log.raft_id);
    return record != NULL && rp_view_is(record->address, pod->config->advertise_addr) &&
           !rp_view_is(record->address, sim_pod_config(other)->advertise_addr);
}

static void on_started(struct check_pod *pod, const struct rp_observation *seen)
{
    struct copied_volume_state *copied = pod->process_state[CHECK_FOLDER];
    const struct sim_pod *other = sim_pod_running_original(pod->pod);
    (void)seen;
    copied->began_foreign = sim_pod_is_foreign(pod->pod);
    /* behaviour.md 17.3: an original that knows no leader is still unreachable, even if its links work again. */
    if (other != NULL && sim_pod_consensus_status(other).has_leader && !has_displaced(pod, other)) {
        copied->original = other;
        copied->original_incarnation = sim_pod_life(other);
    }
    if (!sim_pod_has_double(pod->pod)) {
        return;
    }
    for (struct check_pod *each = pod->checks->pods; each != NULL; each = each->next) {
        struct copied_volume_state *state = each->process_state[CHECK_FOLDER];
        state->had_double |= each->process.is_open && sim_pod_has_double(each->pod);
    }
}

/* behaviour.md 17.3: only a peer can refuse a data folder. */
static void on_join(struct check_pod *pod, const struct rp_observation *seen)
{
    struct copied_volume_state *copied = pod->process_state[CHECK_FOLDER];
    (void)seen;
    if (sim_pod_is_foreign(pod->pod)) {
        copied->missed_verdict |= !sim_pod_meets_working_cluster(pod->pod);
    } else if (copied->original != NULL) {
        copied->missed_verdict |=
            !sim_recover_could_serve(pod->checks->world, pod->pod, copied->original);
    }
}

static void on_join_sent(struct check_pod *pod, const struct rp_observation *seen)
{
    struct copied_volume_state *copied = pod->process_state[CHECK_FOLDER];
    struct sim_pod_log log = {0};
    (void)sim_pod_log(pod->pod, &log);
    bool is_blank = log.last_index == 0 && !sim_pod_is_foreign(pod->pod);
    copied->blank_raft_id = is_blank ? seen->join->raft_id : 0;
}

static void on_join_accepted(struct check_pod *pod, const struct rp_observation *seen)
{
    const uint64_t raft_id = seen->join->raft_id;
    for (struct check_pod *each = pod->checks->pods; each != NULL; each = each->next) {
        const struct copied_volume_state *copied = each->process_state[CHECK_FOLDER];
        if (raft_id != 0 && copied->blank_raft_id == raft_id) {
            struct admissions *admissions =
                check_record(pod->checks->state[CHECK_FOLDER], pod->checks->alloc,
                             CHECK_KEY(raft_id), sizeof *admissions);
            admissions->is_by_own |= !sim_pod_is_foreign(pod->pod);
            admissions->is_by_foreign |= sim_pod_is_foreign(pod->pod);
        }
    }
}

static bool has_joined_both(const struct sim_checks *checks, uint64_t raft_id)
{
    const struct admissions *admissions =
        rp_table_get(checks->state[CHECK_FOLDER], CHECK_KEY(raft_id));
    return admissions != NULL && admissions->is_by_own && admissions->is_by_foreign;
}

/* behaviour.md 17.3: a node without a log can join two clusters, since neither has a reason to refuse it. */
void check_folder_crossed(struct check_pod *pod, const struct sim_check_consensus *seen)
{
    struct sim_pod_log log = {0};
    (void)sim_pod_log(pod->pod, &log);
    check_barrier_record_two_leaders(pod); /* The pod may now lead members with the other log. */
    if (has_joined_both(pod->checks, log.raft_id) || has_joined_both(pod->checks, seen->source)) {
        sim_world_warn(
            pod->checks->world,
            "A node with an empty volume joined two clusters, because its seeds also led "
            "to a node on another cluster's volume.");
    } else {
        check_violate(pod, SIM_PROP_OWN_FOLDER, "foreign/consensus",
                      "consensus accepts %s, although the volume belongs to another cluster",
                      seen->kind);
    }
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct copied_volume_state *copied = pod->process_state[CHECK_FOLDER];
    const struct sim_pod *original = copied->original;
    check_reached(pod, SIM_PROP_OWN_FOLDER);
    if (seen->value != 0 && original != NULL && !copied->missed_verdict &&
        sim_pod_life(original) == copied->original_incarnation &&
        sim_pod_running_original(pod->pod) == original) {
        check_violate(pod, SIM_PROP_OWN_FOLDER, "copy/ready",
                      "the node reports ready on a copy of the volume of %.*s, which is running",
                      CHECK_TEXT(sim_pod_name(original)));
    }
}

static bool has_running_foreign_pod(const struct sim_checks *checks)
{
    const struct check_pod *each = checks->pods;
    while (each != NULL && !(each->process.is_open && sim_pod_is_foreign(each->pod))) {
        each = each->next;
    }
    return each != NULL;
}

static void on_refused(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct copied_volume_state *copied = pod->process_state[CHECK_FOLDER];
    if (sim_pod_is_foreign(pod->pod) || copied->had_double) {
        return;
    }
    if (rp_view_is(seen->code, rp_folder_verdict_advice(RP_FOLDER_FOREIGN)) &&
        has_running_foreign_pod(pod->checks)) {
        sim_world_warn(pod->checks->world,
                       "A node exited although its volume was correct: its seeds led to a cluster "
                       "that runs on another cluster's volume.");
    } else {
        check_violate(pod, SIM_PROP_OWN_FOLDER, "refused",
                      "the node exits although its volume is correct: %.*s",
                      CHECK_TEXT(seen->code));
    }
}

const struct checker checker_folder = {
    .process_bytes = sizeof(struct copied_volume_state),
    .cluster_bytes = sizeof(struct rp_table),
    .on[RP_SEE_JOIN_SAID] = on_join_sent,
    .on[RP_SEE_JOIN_BELIEVED] = on_join_accepted,
    .on[RP_SEE_STARTED] = on_started,
    .on[RP_SEE_JOIN_BEGIN] = on_join,
    .on[RP_SEE_JOIN_END] = on_join,
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_FOLDER_REFUSED] = on_refused,
};
