/* Checks when a node that has caught up may and must be unready: stays-ready, stays-complete, and rows-stay for rows
 * that it removes meanwhile.
 *
 * A node with max_staleness is sampled once a second. It is judged by the committed log and by its disk. */
#include "sim/checkers/files/files.h"
#include "sim/checkers/log/log.h"
#include "sim/truth/reads.h"
#include "sim/truth/recover.h"
#include "sim/cluster/world_state.h"
#include "sim/checkers/common/room.h"

#define SAMPLE_NS RP_NS_PER_S
/* A tolerance for the sampling interval, and for the time that a follower needs to notice that its leader is gone. */
#define SLACK_NS (10 * RP_NS_PER_S)
/* A node with max_staleness has a timer every 250 ms, so a longer pause between its events means that it was frozen. */
#define FROZEN_NS (500 * RP_NS_PER_MS)
/* At most this many missing files are examined. */
#define MISSING_MAX 256u

enum given_up { GIVEN_UP = 1, GIVEN_UP_AND_ASKED_AGAIN };

/* Rows that the node removed from its disk while it was stale. */
struct removal_while_stale {
    struct removal_while_stale *next;
    const struct sim_version *version;
};

/* A file that was replaced, while the node's copy has stayed as it was. */
struct outdated_copy {
    const struct sim_truth_file *file; /* NULL if there is none */
    const struct sim_version *stored;  /* NULL if the node has no known version */
    rp_time_ns delete_ns; /* of `file`; it changes if the name is deleted and used again */
    rp_time_ns since_clock_ns;
};

/* State for one process. Fields with `clock` in their name use the node's clock (check_clock); the others use the
 * simulator's time. */
struct staleness_check_state {
    bool has_leader, was_full;
    bool has_skipped_history; /* since the node last became ready */
    uint64_t applied_index;
    rp_time_ns sampled_ns, stepped_ns, leader_clock_ns;
    uint64_t leader_index;  /* what the leader had applied at `sampled_ns` */
    uint64_t awaited_index; /* the last committed index at `awaited_clock_ns` */
    rp_time_ns awaited_clock_ns;
    const struct sim_rows *missing_rows; /* rows missing since `missing_clock_ns`, or NULL */
    rp_time_ns missing_clock_ns;
    struct outdated_copy outdated;
    /* The first and the last sample of the latest period in which a fault may have kept the node behind. */
    rp_time_ns hindered_first_ns, hindered_last_ns;
    rp_time_ns given_up_ns;      /* when a mark was last added to `given_up` */
    struct check_marks given_up; /* -> enum given_up */
    struct check_marks dropped;  /* files whose last announcement found the queue full */
    struct removal_while_stale *removals;
};

/* Returns the node's max_staleness, or 0 if it has no such limit. */
static rp_time_ns max_staleness_of(const struct check_pod *pod)
{
    return check_traits(pod)->staleness == RP_STALENESS_LIMITED ? pod->config->max_staleness_ns : 0;
}

/* Returns true if queries on the node must return these rows. Rows do not count if their file is damaged without the node's
 * knowledge, is the node's own pending flush, is a file that the node has given up fetching, or was lost and then
 * deleted by a reconciliation. */
static bool are_rows_owed(struct check_pod *pod, const struct sim_rows *rows)
{
    const struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    bool is_registered = false;
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        struct rp_view path = rows->holders[row]->path;
        is_registered = is_registered || check_is_committed(pod, rows->holders[row]);
        if (check_store_is_exempt(pod, path) || check_flush_is_here(pod, path) ||
            check_marks_get(pod, &staleness->given_up, path) != 0) {
            return false;
        }
    }
    return is_registered && sim_rows_must_be_retained(rows);
}

static bool are_rows_missing(struct check_pod *pod, const struct sim_rows *rows)
{
    return are_rows_owed(pod, rows) && sim_pod_read_count(pod->pod, rows) == 0;
}

/* Returns the first rows of this version that queries on the node miss, or NULL. */
static const struct sim_rows *find_missing_rows(struct check_pod *pod,
                                                const struct sim_version *version)
{
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        if (are_rows_missing(pod, version->parts[part])) {
            return version->parts[part];
        }
    }
    return NULL;
}

/* ---- Ready for too long ------------------------------------------------------------------------ */

/* Tracks the oldest missing rows rather than files, so that a merge does not reset their age. */
static void track_oldest_missing_rows(struct check_pod *pod,
                                      struct staleness_check_state *staleness)
{
    const struct sim_truth_file *files[MISSING_MAX];
    if (staleness->missing_rows != NULL && are_rows_missing(pod, staleness->missing_rows)) {
        return;
    }
    size_t count = check_has_catchup(pod) ? check_list_missing_files(pod, files, MISSING_MAX) : 0;
    rp_time_ns oldest_ns = RP_TIME_NEVER;
    staleness->missing_rows = NULL;
    staleness->missing_clock_ns = check_clock(pod);
    for (size_t row = 0; row < count; row += 1) {
        const struct sim_rows *rows =
            files[row]->commit_ns < oldest_ns ? find_missing_rows(pod, files[row]->version) : NULL;
        if (rows != NULL) {
            staleness->missing_rows = rows;
            oldest_ns = files[row]->commit_ns;
        }
    }
}

/* Returns true if the node owes the file's rows, but lacks the latest of its versions. Sources stand in for a merge. */
static bool lacks_replacement(struct check_pod *pod, const struct sim_truth_file *file)
{
    bool is_owed = file->is_registered && file->version != NULL && file->version->has_others &&
                   !sim_version_is_merge(file->version) &&
                   !sim_truth_holds(CHECK_TRUTH(pod), pod->pod, file);
    for (size_t part = 0; is_owed && part < file->version->part_count; part += 1) {
        is_owed = are_rows_owed(pod, file->version->parts[part]);
    }
    return is_owed;
}

static const struct sim_version *stored_version(struct check_pod *pod, struct rp_view path)
{
    return CHECK_SHOWN(pod, path, check_stored(pod, path));
}

/* A rewrite keeps the identity of its rows, and a flush to a used name ends it, so the age of missing rows shows neither.
 * An outdated copy ages until it changes, however often its file is replaced meanwhile. */
static void track_outdated_copy(struct check_pod *pod, struct outdated_copy *copy)
{
    const struct sim_truth_file *files[MISSING_MAX], *file = copy->file;
    if (file != NULL && lacks_replacement(pod, file) && file->delete_ns == copy->delete_ns &&
        stored_version(pod, file->path) == copy->stored) {
        return;
    }
    size_t count = check_has_catchup(pod) ? check_list_missing_files(pod, files, MISSING_MAX) : 0;
    copy->file = NULL;
    for (size_t row = 0; row < count; row += 1) {
        file = files[row];
        if ((copy->file == NULL || file->commit_ns < copy->file->commit_ns) &&
            lacks_replacement(pod, file)) {
            *copy = (struct outdated_copy){file, stored_version(pod, file->path), file->delete_ns,
                                           check_clock(pod)};
        }
    }
}

static void check_ready_within_staleness(struct check_pod *pod, rp_time_ns since_clock_ns,
                                         const char *place, const char *state)
{
    rp_time_ns age_ns = check_clock(pod) - since_clock_ns;
    if (pod->process.is_ready && age_ns > max_staleness_of(pod) + SLACK_NS) {
        check_violate(pod, SIM_PROP_STAYS_COMPLETE, place,
                      "the node is still ready after %llu s %s; max_staleness is %llu s",
                      CHECK_S(age_ns), state, CHECK_S(max_staleness_of(pod)));
    }
}

static void record_possible_fault_delay(struct check_pod *pod, rp_time_ns since_ns)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    if (since_ns > staleness->hindered_last_ns + max_staleness_of(pod) + SLACK_NS) {
        staleness->hindered_first_ns = since_ns;
    }
    staleness->hindered_last_ns = check_now(pod->checks);
}

/* Records a delay if the node still lacks log entries that the leader had applied at the last sample. */
static void record_lag_of_log(struct check_pod *pod)
{
    const struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    if (pod->process.applied_index < staleness->leader_index) {
        record_possible_fault_delay(pod, staleness->sampled_ns);
    }
}

static void on_step(struct check_pod *pod)
{
    if (pod->config->max_staleness_ns == 0) {
        return;
    }
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    rp_time_ns now_ns = check_now(pod->checks);
    bool was_frozen = now_ns > staleness->stepped_ns + FROZEN_NS;
    staleness->stepped_ns = now_ns;
    if ((now_ns < staleness->sampled_ns + SAMPLE_NS && !was_frozen) || max_staleness_of(pod) == 0 ||
        check_manifest_of(pod) == NULL) {
        return;
    }
    uint64_t last_index = sim_truth_last_index(CHECK_TRUTH(pod));
    bool is_behind = pod->process.applied_index < staleness->awaited_index &&
                     staleness->awaited_index <= last_index;
    const struct check_pod *leader = check_pod_of(pod, sim_world_leader(pod->checks->world));
    /* A follower still names its leader for three election timeouts after the last message. A new leader does not know
     * what is committed until it has committed an entry of its own term. */
    bool is_led = staleness->has_leader && leader != NULL &&
                  sim_pod_consensus_status(leader->pod).commit_index != 0 &&
                  sim_recover_reaches_leader(pod->checks->world, pod->pod);
    if (is_behind || was_frozen || !is_led || check_has_disk_fault(pod)) {
        record_possible_fault_delay(pod, staleness->sampled_ns);
    }
    record_lag_of_log(pod);
    staleness->leader_index = leader == NULL ? 0 : leader->process.applied_index;
    staleness->sampled_ns = now_ns;
    if (!is_behind) {
        staleness->awaited_index = last_index;
        staleness->awaited_clock_ns = check_clock(pod);
    }
    if (staleness->has_leader) {
        staleness->leader_clock_ns = check_clock(pod);
    }
    track_oldest_missing_rows(pod, staleness);
    track_outdated_copy(pod, &staleness->outdated);
    check_reached(pod, SIM_PROP_STAYS_COMPLETE);
    check_ready_within_staleness(pod, staleness->leader_clock_ns, "stale/leader",
                                 "without a leader");
    check_ready_within_staleness(pod, staleness->awaited_clock_ns, "stale/log", "behind the log");
    if (staleness->missing_rows != NULL) {
        check_ready_within_staleness(pod, staleness->missing_clock_ns, "stale/rows",
                                     "without committed rows");
    }
    if (staleness->outdated.file != NULL) {
        check_ready_within_staleness(pod, staleness->outdated.since_clock_ns, "stale/replaced",
                                     "without the current version of a replaced file");
    }
}

/* ---- Unready without a cause ------------------------------------------------------------------- */

/* Returns true if a missing file justifies that the node becomes unready. A missing merge output or rewrite may do
 * so even if it is recent, because its rows may be older than its commit. */
static bool is_excused_by_missing_file(struct check_pod *pod)
{
    const struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    const struct sim_truth_file *files[MISSING_MAX];
    size_t count = check_list_missing_files(pod, files, MISSING_MAX);
    for (size_t row = 0; row < count; row += 1) {
        const struct sim_truth_file *file = files[row];
        bool is_merge = file->version != NULL && file->version->source_count > 0;
        bool is_old = check_now(pod->checks) - file->commit_ns + SLACK_NS > max_staleness_of(pod);
        /* A rewritten merge output still takes the place of the sources. A fault may have removed the old copy since the
         * node looked at it. */
        bool replaces_any = is_merge || check_stored(pod, file->path) != NULL ||
                            check_store_is_exempt(pod, file->path) ||
                            rp_manifest_has_replaced_any(check_manifest_of(pod), file->path);
        if ((replaces_any && (staleness->was_full || sim_pod_lacks_disk_space(pod->pod))) ||
            (max_staleness_of(pod) != 0 && (is_old || is_merge || file->former != NULL))) {
            return true;
        }
    }
    return max_staleness_of(pod) != 0 && count == MISSING_MAX;
}

static bool was_delayed_by_fault(const struct check_pod *pod)
{
    const struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    rp_time_ns now_ns = check_now(pod->checks), bound_ns = max_staleness_of(pod);
    return bound_ns != 0 && now_ns - staleness->hindered_first_ns + SLACK_NS > bound_ns &&
           now_ns - staleness->hindered_last_ns < bound_ns + SLACK_NS;
}

/* Returns true if the node lacks a file whose deletion it has not applied yet. Samples are too rare to show that it is
 * behind if max_staleness is short. A node that lacks room may also be making room for such a file. */
static bool is_excused_by_deleted_file(struct check_pod *pod)
{
    const struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    if ((max_staleness_of(pod) == 0 || max_staleness_of(pod) > SLACK_NS) && !staleness->was_full &&
        !sim_pod_lacks_disk_space(pod->pod)) {
        return false;
    }
    struct check_files files = {.manifest = check_manifest_of(pod)};
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        const struct sim_truth_file *file = check_committed(pod, entry->path);
        if ((file == NULL || file->lsn != entry->lsn) &&
            !check_store_holds(pod, entry->path, entry->sha256)) {
            return true;
        }
    }
    return false;
}

/* Returns true if the node is still verifying its copies. Without catch-up it does that while it is ready, and counts
 * them as missing meanwhile. */
static bool is_excused_by_verification(struct check_pod *pod)
{
    const struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    bool is_excused = false;
    struct check_files files = {.manifest = check_manifest_of(pod)};
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        is_excused |= (check_is_announced(pod, entry->path) ||
                       check_marks_get(pod, &staleness->dropped, entry->path) != 0) &&
                      check_store_holds(pod, entry->path, entry->sha256);
    }
    return is_excused && max_staleness_of(pod) != 0 && !check_has_catchup(pod);
}

/* The state for the cluster is whether a volume was ever restored. */
static void on_disk_restored(struct check_pod *pod)
{
    bool *was_restored = pod->checks->state[CHECK_STALE];
    *was_restored = true;
}

static bool identifies_members_by_log(const struct rp_traits *traits)
{
    return traits->member_identity == RP_MEMBER_IS_LOG_FOLDER;
}

/* behaviour.md 15.6: a node is stale while a leader contradicts its committed log. Such a leader can be elected only if
 * a voter has forgotten entries: its volume was restored, or it runs an Arc release and has lost its volume. */
static bool is_excused_by_contradiction(const struct check_pod *pod)
{
    const bool *was_restored = pod->checks->state[CHECK_STALE];
    return (*was_restored || !check_all_releases(pod, identifies_members_by_log)) &&
           sim_pod_consensus_status(pod->pod).is_contradicted;
}

/* Returns true if the node's manifest has forgotten the deletion of a source of this version. The sources of a source
 * count too, unless the node has that source. */
static bool has_forgotten_source(struct check_pod *pod, const struct sim_version *version)
{
    for (size_t row = 0; row < version->source_count; row += 1) {
        const struct sim_version *source = version->sources[row];
        if (sim_version_is_merge(version) &&
            rp_manifest_last_deletion(check_manifest_of(pod), source->path) == NULL) {
            return true;
        }
        if (!check_store_holds(pod, source->path, source->sha256) &&
            has_forgotten_source(pod, source)) {
            return true;
        }
    }
    return false;
}

/* behaviour.md 1.7: returns true if the manifest has forgotten deletions that the node never applied, or a merge into
 * the path of a missing file. */
static bool is_beyond_history(struct check_pod *pod)
{
    const struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    const uint64_t forgotten_index = rp_manifest_forgotten_index(check_manifest_of(pod));
    bool is_beyond = staleness->has_skipped_history;
    struct check_files files = {.manifest = check_manifest_of(pod)};
    for (const struct rp_file_entry *entry;
         forgotten_index != 0 && (entry = check_files_next(&files)) != NULL;) {
        const struct sim_version *version = NULL;
        while (!is_beyond && !rp_node_holds(sim_pod_node(pod->pod), entry) &&
               (version = sim_truth_older(CHECK_TRUTH(pod), entry->path, version)) != NULL) {
            is_beyond = has_forgotten_source(pod, version);
        }
    }
    return is_beyond;
}

static void on_applied_or_restored(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    staleness->has_skipped_history |=
        seen->kind == RP_SEE_RESTORED && check_manifest_of(pod) != NULL &&
        rp_manifest_forgotten_index(check_manifest_of(pod)) > staleness->applied_index;
    staleness->applied_index = seen->value;
}

void check_stale_unready(struct check_pod *pod)
{
    record_lag_of_log(pod);
    if (!was_delayed_by_fault(pod) && !is_excused_by_missing_file(pod) &&
        !is_excused_by_deleted_file(pod) && !is_excused_by_verification(pod) &&
        !is_excused_by_contradiction(pod) && !is_beyond_history(pod)) {
        check_violate(pod, SIM_PROP_STAYS_READY, "ready-lost",
                      "the node became unready without cause");
    }
}

/* ---- Rows that are removed to make room ------------------------------------------------------ */

static void on_removed(struct check_pod *pod, struct rp_view path,
                       const struct sim_content *content)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    if (!pod->process.has_caught_up || pod->process.is_ready || pod->process.is_stopping ||
        sim_pod_node(pod->pod) == NULL || !check_rows_are_lost_by_removal(pod, path, content)) {
        return;
    }
    struct removal_while_stale *removal = sim_allocate(&pod->memory.alloc, sizeof *removal);
    removal->version = CHECK_SHOWN(pod, path, content);
    removal->next = staleness->removals;
    staleness->removals = removal;
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    staleness->has_skipped_history &= seen->value != 1;
    while (seen->value == 1 && staleness->removals != NULL) {
        struct removal_while_stale *removal = staleness->removals;
        if (find_missing_rows(pod, removal->version) != NULL) {
            check_violate(pod, SIM_PROP_ROWS_STAY, "gone",
                          "the node is ready again without the rows of %.*s, which it has removed",
                          CHECK_TEXT(removal->version->path));
        }
        staleness->removals = removal->next;
        rp_release(&pod->memory.alloc, removal);
    }
}

/* ---- Observations ------------------------------------------------------------------------------ */

static void process_begins(struct check_pod *pod)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    staleness->sampled_ns = staleness->stepped_ns = staleness->hindered_first_ns =
        check_now(pod->checks);
    staleness->leader_clock_ns = check_clock(pod);
}

static void on_leader(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    if (staleness->has_leader) {
        staleness->leader_clock_ns = check_clock(pod); /* A sample may have missed this leader. */
    }
    /* A transfer of leadership interrupts the log too, although the node always has a leader. */
    if (staleness->has_leader || seen->value == 0) {
        record_possible_fault_delay(pod, check_now(pod->checks));
    }
    staleness->has_leader = seen->value != 0;
}

/* A disk fault may be over before the next sample, but the node counts the file as missing until it tries again. */
static void on_store_failed(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error == RP_ERR_IO) {
        record_possible_fault_delay(pod, check_now(pod->checks));
    }
}

/* Treats a scrub as a possible delay, because a node counts a file as missing while it verifies the copy again. */
static void on_file_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    if (pod->config->max_staleness_ns != 0) {
        check_marks_set(pod, &staleness->dropped, seen->path, seen->value == RP_ANNOUNCE_DROPPED);
    }
    if (seen->value2 == RP_ANNOUNCE_SCRUB) {
        record_possible_fault_delay(pod, check_now(pod->checks));
    }
}

static void on_pull_given_up(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, seen->path);
    if (entry == NULL || file == NULL || !check_manifest_is_to_be_had(pod, entry) ||
        sim_recover_file_for(pod->checks->world, pod->pod, file) != SIM_RECOVER_FILE_HELD) {
        check_marks_set(pod, &staleness->given_up, seen->path, GIVEN_UP);
        staleness->given_up_ns = check_now(pod->checks);
        /* A peer may offer the file again before the next sample, which restarts its age. */
        if (staleness->missing_rows != NULL) {
            track_oldest_missing_rows(pod, staleness);
        }
        if (staleness->outdated.file != NULL) {
            track_outdated_copy(pod, &staleness->outdated);
        }
    }
}

/* Giving a file up does not excuse rows that are flushed under its name later. */
static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    const struct sim_version *version =
        staleness->given_up_ns == 0 ? NULL : CHECK_VERSION(pod, seen->path, seen->sha256);
    if (version != NULL && version->source_count == 0 &&
        version->flushed_ns > staleness->given_up_ns) {
        check_marks_set(pod, &staleness->given_up, seen->path, 0);
    }
}

static void on_dial(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    if (check_marks_get(pod, &staleness->given_up, seen->path) == GIVEN_UP) {
        check_marks_set(pod, &staleness->given_up, seen->path, GIVEN_UP_AND_ASKED_AGAIN);
    }
}

/* A file that the node gave up on counts as missing again once a peer sends bytes of it for a later request. */
static void on_fetch_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    staleness->was_full = staleness->was_full || seen->error == RP_ERR_NO_SPACE;
    if (seen->value2 > 0 &&
        check_marks_get(pod, &staleness->given_up, seen->path) == GIVEN_UP_AND_ASKED_AGAIN) {
        check_marks_set(pod, &staleness->given_up, seen->path, 0);
    }
}

/* After a failed pull the node reads the free space, whatever the error was. */
static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct staleness_check_state *staleness = pod->process_state[CHECK_STALE];
    staleness->was_full |= seen->value == RP_PULL_FAILED &&
                           sim_pod_lacks_space_for(pod->pod, (uint64_t)seen->size_bytes);
}

const struct checker checker_stale = {
    .process_bytes = sizeof(struct staleness_check_state),
    .cluster_bytes = sizeof(bool),
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_APPLIED] = on_applied_or_restored,
    .on[RP_SEE_RESTORED] = on_applied_or_restored,
    .on[RP_SEE_LEADER] = on_leader,
    .on[RP_SEE_ANNOUNCED] = on_file_announced,
    .on[RP_SEE_FILE_REGISTERED] = on_registered,
    .on[RP_SEE_DIAL] = on_dial,
    .on[RP_SEE_FETCH_END] = on_fetch_end,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .on[RP_SEE_STORE_FAILED] = on_store_failed,
    .on[RP_SEE_GIVEN_UP] = on_pull_given_up,
    .process_begins = process_begins,
    .disk_restored = on_disk_restored,
    .removed = on_removed,
    .step = on_step,
};
