/* The applied log and what rests on it: manifest-agreement, consensus-safe, query-complete,
 * stays-ready. */
#include "protocol/limits.h"
#include "protocol/raft/generation.h"
#include "sim/checkers/files/files.h"
#include "sim/checkers/log/log.h"

/* Digests are remembered by log index, and leaders by term: rings, so memory is bounded. */
#define INDEX_RING 16384u
#define TERM_RING  1024u

struct term {
    uint64_t term; /* 0: empty */
    uint64_t leader_raft_id;
};

/* State for the cluster. */
struct agreement {
    struct check_digest *digests; /* grows up to INDEX_RING, since most runs are short */
    size_t digest_max;
    struct term terms[TERM_RING];
};

/* State for a life of a pod. */
struct applied {
    uint64_t commit_index; /* of the cluster when this life began */
    uint64_t barrier_index;
    bool has_registered;      /* since the last apply */
    uint64_t registered_lsn;  /* of these registrations; 0 if they differ */
    struct rp_table given_up; /* -> struct given_up: what it says that nobody has */
    struct check_marks
        harmed; /* files that a fault has damaged or removed, until they are pulled */
};

struct given_up {
    struct rp_view path;
    /* The version that no node could supply at that time; all zero if one could. */
    char out_of_reach_sha256[RP_SHA256_HEX];
};

/* ---- Agreement -------------------------------------------------------------------------------- */

/* The node with the older release is the one that departs; of equals, the later one. */
static struct check_pod *departing(struct check_pod *first, struct check_pod *second)
{
    return sim_pod_release(first->pod) < sim_pod_release(second->pod) ? first : second;
}

static void check_digest_at(struct check_pod *pod, uint64_t index, const char *what)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (manifest == NULL || index == 0) {
        return;
    }
    struct agreement *agreement = pod->checks->state[CHECK_MANIFEST];
    agreement->digests =
        sim_dense_reserve(pod->checks->alloc, agreement->digests, &agreement->digest_max,
                          index % INDEX_RING + 1, sizeof *agreement->digests);
    struct check_digest *known = &agreement->digests[index % INDEX_RING];
    struct rp_digest digest = rp_manifest_digest(manifest);
    if (known->index < index) {
        *known = (struct check_digest){index, digest, pod};
    } else if (known->index == index) {
        check_require(departing(known->by, pod), SIM_PROP_MANIFEST_AGREEMENT,
                      check_is_same_digest(known->digest, digest), what,
                      "two nodes that applied log entry %llu have different manifests",
                      (unsigned long long)index);
    }
}

const struct check_digest *check_manifest_digest(const struct sim_checks *checks, uint64_t index)
{
    const struct agreement *agreement = checks->state[CHECK_MANIFEST];
    const size_t slot = index % INDEX_RING;
    return slot < agreement->digest_max && agreement->digests[slot].index == index
               ? &agreement->digests[slot]
               : NULL;
}

static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    struct applied *applied = pod->process_state[CHECK_MANIFEST];
    bool is_same = !applied->has_registered || applied->registered_lsn == seen->lsn;
    applied->registered_lsn = is_same ? seen->lsn : 0;
    applied->has_registered = true;
}

static void on_applied(struct check_pod *pod, const struct rp_observation *seen)
{
    struct applied *applied = pod->process_state[CHECK_MANIFEST];
    struct check_process *life = &pod->process;
    if (seen->value <= life->applied_index) {
        check_violate(pod, SIM_PROP_MANIFEST_AGREEMENT, "applied/order",
                      "log entry %llu is applied after entry %llu", (unsigned long long)seen->value,
                      (unsigned long long)life->applied_index);
    }
    /* properties.md, manifest-agreement: the LSN is the index of the command that made the version. */
    if (applied->has_registered && applied->registered_lsn != seen->value) {
        check_violate(pod, SIM_PROP_MANIFEST_AGREEMENT, "applied/lsn",
                      "a version created by log entry %llu has the wrong LSN",
                      (unsigned long long)seen->value);
    }
    applied->has_registered = false;
    life->applied_index = seen->value;
    check_digest_at(pod, seen->value, "applied");
}

static void on_restored(struct check_pod *pod, const struct rp_observation *seen)
{
    struct applied *applied = pod->process_state[CHECK_MANIFEST];
    applied->has_registered = false;
    if (seen->error == 0) {
        pod->process.applied_index = seen->value;
        check_digest_at(pod, seen->value, "restored");
    }
}

/* ---- Leaders ---------------------------------------------------------------------------------- */

static void on_leader(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->value2 == 0) {
        return; /* it follows, or knows of none */
    }
    pod->process.was_leader = true;
    check_reached(pod, SIM_PROP_CONSENSUS_SAFE);
    struct agreement *agreement = pod->checks->state[CHECK_MANIFEST];
    struct term *known = &agreement->terms[seen->value2 % TERM_RING];
    if (known->term < seen->value2) {
        *known = (struct term){seen->value2, seen->value};
    } else if (known->term == seen->value2 && known->leader_raft_id != seen->value) {
        check_barrier_record_two_leaders(pod);
        check_violate(pod, SIM_PROP_CONSENSUS_SAFE, "leader", "term %llu has two leaders",
                      (unsigned long long)seen->value2);
    }
}

/* ---- At rest ----------------------------------------------------------------------------------- */

/* Nodes at one index agree; the ring has them unless they rest far apart. */
static void rest_all(struct sim_checks *checks, bool is_live)
{
    (void)is_live;
    for (struct check_pod *pod = checks->pods; pod != NULL; pod = pod->next) {
        if (pod->process.is_open) {
            check_digest_at(pod, pod->process.applied_index, "rest");
        }
    }
}

/* ---- Readiness -------------------------------------------------------------------------------- */

/* Does the pod hold all there is, so that nobody need look at each entry? */
static bool is_all_here(struct check_pod *pod)
{
    const struct sim_truth *truth = CHECK_TRUTH(pod);
    return pod->process.applied_index == sim_truth_last_index(truth) &&
           sim_truth_missing_count(truth, pod->pod) == 0;
}

/* The output of a merge is in force later than it was registered. Until then nobody reads it, and whoever
 * lacks it afterwards still has what it was made of. */
static bool is_in_force_by(struct check_pod *pod, const struct rp_file_entry *entry, uint64_t index)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, entry->path);
    return entry->lsn <= index && !rp_manifest_is_waiting(check_manifest_of(pod), entry->path) &&
           (file == NULL || file->lsn <= index);
}

bool check_manifest_is_to_be_had(struct check_pod *pod, const struct rp_file_entry *entry)
{
    const rp_time_ns absent_ns = check_traits(pod)->limits.absent_peer_s * RP_NS_PER_S;
    for (struct check_pod *other = pod->checks->pods; other != NULL; other = other->next) {
        bool is_awaited =
            other->process.is_open || check_now(pod->checks) - other->ended_ns < absent_ns;
        if (other != pod && is_awaited && !sim_pod_is_gone(other->pod) &&
            !sim_pod_is_hostile(other->pod) && sim_world_can_talk(pod->pod, other->pod) &&
            !sim_world_is_cut(pod->checks->world, pod->pod, other->pod) &&
            check_store_holds(other, entry->path, entry->sha256) &&
            !check_lost_is_displaced(pod, other) && !check_lost_has_waited_for(pod, other)) {
            return true;
        }
    }
    return false;
}

static void on_harmed(struct check_pod *pod, struct rp_view path)
{
    struct applied *applied = pod->process_state[CHECK_MANIFEST];
    if (pod->process.is_open) {
        check_marks_set(pod, &applied->harmed, path, 1);
    }
}

static void on_put(struct check_pod *pod, struct rp_view path)
{
    if (check_stored_version(pod, path) == NULL) {
        on_harmed(pod, path);
    }
}

/* Damage since an interrupted start counts as damage during this one, because the node trusts what that start verified
 * (behaviour.md 7.3). A repair ends the excuse. */
static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct applied *applied = pod->process_state[CHECK_MANIFEST];
    if (seen->value == RP_PULL_PRESENT && check_store_is_exempt(pod, seen->path)) {
        on_harmed(pod, seen->path);
    }
    if (seen->value == RP_PULL_PULLED && check_marks_get(pod, &applied->harmed, seen->path) != 0 &&
        check_store_holds(pod, seen->path, seen->sha256)) {
        check_marks_set(pod, &applied->harmed, seen->path, 0);
    }
}

/* Returns true if the node has caught up, and has lost the file or pulls it again. That does not end readiness
 * (behaviour.md 11), and stays-complete limits how long it may last. */
static bool is_lost_after_catchup(struct check_pod *pod, struct rp_view path)
{
    const struct applied *applied = pod->process_state[CHECK_MANIFEST];
    return pod->process.has_caught_up &&
           (check_is_announced(pod, path) || check_marks_get(pod, &applied->harmed, path) != 0);
}

/* Before it is ready the node has to say that it goes without the file; later it may not have missed it. A version
 * that it rightly gave up may turn up again, and then stays-complete limits how long it is missing. */
static bool is_excused(struct check_pod *pod, const struct rp_file_entry *entry)
{
    const struct applied *applied = pod->process_state[CHECK_MANIFEST];
    const struct given_up *given_up = rp_table_get(&applied->given_up, entry->path);
    if (given_up != NULL &&
        rp_view_equal(entry->sha256, rp_view_make(given_up->out_of_reach_sha256, RP_SHA256_HEX))) {
        return true;
    }
    return (pod->process.has_caught_up || given_up != NULL) &&
           !check_manifest_is_to_be_had(pod, entry);
}

static void on_given_up(struct check_pod *pod, const struct rp_observation *seen)
{
    struct applied *applied = pod->process_state[CHECK_MANIFEST];
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    struct given_up *given_up =
        check_record(&applied->given_up, &pod->memory.alloc, seen->path, sizeof *given_up);
    memset(given_up->out_of_reach_sha256, 0, RP_SHA256_HEX);
    if (entry != NULL && entry->sha256.length_bytes == RP_SHA256_HEX &&
        !check_manifest_is_to_be_had(pod, entry)) {
        memcpy(given_up->out_of_reach_sha256, entry->sha256.bytes, RP_SHA256_HEX);
    }
}

static bool is_owed(struct check_pod *pod, const struct rp_file_entry *entry, uint64_t index)
{
    return is_in_force_by(pod, entry, index) && !check_store_is_exempt(pod, entry->path) &&
           !check_store_holds(pod, entry->path, entry->sha256) &&
           !check_store_is_overtaken(pod, entry->path) && !check_flush_is_here(pod, entry->path) &&
           !is_lost_after_catchup(pod, entry->path) && !is_excused(pod, entry);
}

static void check_entry_is_here(struct check_pod *pod, const struct rp_file_entry *entry,
                                uint64_t index, const char *what)
{
    if (entry != NULL && is_owed(pod, entry, index)) {
        check_violate(pod, SIM_PROP_QUERY_COMPLETE, what,
                      "the node reports ready although %.*s is missing", CHECK_TEXT(entry->path));
    }
}

/* If the manifest has only committed versions, only those that the pod is missing can be owed. */
static void check_entries(struct check_pod *pod, uint64_t index, const char *what)
{
    struct check_files files = {.manifest = check_manifest_of(pod)};
    if (sim_world_spec(pod->checks->world)->has_shortcuts && files.manifest != NULL &&
        sim_truth_covers(CHECK_TRUTH(pod), files.manifest)) {
        const struct sim_truth_file *file;
        for (size_t place = 0; (file = check_next_missing(pod, &place)) != NULL;) {
            check_entry_is_here(pod, check_entry(pod, file->path), index, what);
        }
        return;
    }
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        check_entry_is_here(pod, entry, index, what);
    }
}

static uint64_t owed_index(const struct check_pod *pod)
{
    const struct applied *applied = pod->process_state[CHECK_MANIFEST];
    return applied->barrier_index > applied->commit_index ? applied->barrier_index
                                                          : applied->commit_index;
}

/* Returns true if the barrier came from a former majority that the forced cluster has not reached yet. */
static bool is_led_by_former_cluster(const struct check_pod *pod)
{
    const struct applied *applied = pod->process_state[CHECK_MANIFEST];
    return pod->process.has_barrier && rp_generation_of_index(applied->barrier_index) <
                                           rp_generation_of_index(applied->commit_index);
}

/* properties.md, query-complete: W(n) is the manifest at the barrier's index, and that is not below
 * what was committed when this life began. */
static void check_complete(struct check_pod *pod)
{
    const struct check_process *life = &pod->process;
    const struct applied *applied = pod->process_state[CHECK_MANIFEST];
    if (check_manifest_of(pod) == NULL || !check_has_catchup(pod)) {
        return;
    }
    if (life->is_stopping) {
        check_violate(pod, SIM_PROP_QUERY_COMPLETE, "ready/in-stop",
                      "the node reports ready during shutdown");
    }
    if (life->applied_index < applied->commit_index && !is_led_by_former_cluster(pod)) {
        check_violate(
            pod, SIM_PROP_QUERY_COMPLETE,
            check_barrier_was_log_lost(pod) ? "ready/manifest-behind/log-lost"
                                            : "ready/manifest-behind",
            "the node reports ready at log entry %llu; entry %llu was committed before it started",
            (unsigned long long)life->applied_index, (unsigned long long)applied->commit_index);
    }
    uint64_t index = owed_index(pod);
    if (is_all_here(pod)) {
        return;
    }
    if (!life->is_walked && index > 0) {
        check_violate(pod, SIM_PROP_QUERY_COMPLETE, "ready/walk-open",
                      "the node reports ready before its catch-up ended");
    }
    check_entries(pod, index, "ready/missing");
}

/* properties.md, query-complete: also at each query that a ready node admits. */
static void on_query(struct check_pod *pod)
{
    if (pod->process.is_ready && check_has_catchup(pod) && !is_all_here(pod)) {
        check_entries(pod, owed_index(pod), "query/missing");
    }
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_process *life = &pod->process;
    if (seen->value == 1) {
        check_reached(pod, SIM_PROP_QUERY_COMPLETE);
        check_reached(pod, SIM_PROP_STAYS_READY);
        check_complete(pod);
    } else if (life->is_ready && !life->is_stopping) {
        check_stale_unready(pod);
    }
    life->is_ready = seen->value == 1;
    life->has_caught_up = life->has_caught_up || life->is_ready || seen->code.length_bytes > 0;
}

static void on_barrier_end(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error == 0) {
        struct applied *applied = pod->process_state[CHECK_MANIFEST];
        pod->process.has_barrier = true;
        applied->barrier_index = seen->value;
    }
}

static void on_walk_end(struct check_pod *pod, const struct rp_observation *seen)
{
    pod->process.is_walked = pod->process.is_walked || seen->value2 == 1;
}

static void life_begins(struct check_pod *pod)
{
    struct applied *applied = pod->process_state[CHECK_MANIFEST];
    applied->commit_index = sim_truth_last_index(CHECK_TRUTH(pod));
}

/* Where the cluster has gone back, its indexes and terms are used again. */
static void on_history_changed(struct check_pod *source, const struct rp_manifest *manifest)
{
    uint64_t index = rp_manifest_applied_index(manifest);
    memset(source->checks->state[CHECK_MANIFEST], 0, sizeof(struct agreement));
    for (struct check_pod *pod = source->checks->pods; pod != NULL; pod = pod->next) {
        struct applied *applied = pod->process_state[CHECK_MANIFEST];
        applied->commit_index = applied->commit_index < index ? applied->commit_index : index;
    }
}

const struct checker checker_manifest = {
    .cluster_bytes = sizeof(struct agreement),
    .process_bytes = sizeof(struct applied),
    .on[RP_SEE_APPLIED] = on_applied,
    .on[RP_SEE_RESTORED] = on_restored,
    .on[RP_SEE_GIVEN_UP] = on_given_up,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .on[RP_SEE_FILE_REGISTERED] = on_registered,
    .on[RP_SEE_LEADER] = on_leader,
    .on[RP_SEE_BARRIER_END] = on_barrier_end,
    .on[RP_SEE_WALK_END] = on_walk_end,
    .on[RP_SEE_READY] = on_ready,
    .process_begins = life_begins,
    .idle_all = rest_all,
    .query = on_query,
    .damaged = on_harmed,
    .put = on_put,
    .history_changed = on_history_changed,
};
