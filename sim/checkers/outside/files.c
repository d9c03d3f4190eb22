/* Judges the files that appear on a disk, vanish from it, or are missing. */
#include "protocol/limits.h"
#include "sim/checkers/outside/state.h"

/* ---- Copies ----------------------------------------------------------------------------------- */

struct judge_copy *judge_copy_of(struct judge_pod *pod, struct rp_view path)
{
    return check_record(&pod->copies, &pod->judge->memory.alloc, path, sizeof(struct judge_copy));
}

void judge_tampered(struct check_pod *handle, struct rp_view path)
{
    struct judge_pod *pod = (struct judge_pod *)handle;
    struct judge_copy *copy = judge_copy_of(pod, path);
    copy->tampered_ns = judge_now(pod);
    copy->tampered_life = pod->process.is_running ? sim_pod_life(pod->pod) : 0;
}

/* invariants.md, Recoverability: damage by the scenario counts only after the node has started again. */
bool judge_is_damage_unnoticed(const struct check_pod *handle, struct rp_view path)
{
    const struct judge_pod *pod = (const struct judge_pod *)handle;
    const struct judge_copy *copy = rp_table_get(&pod->copies, path);
    return copy != NULL && copy->tampered_life == sim_pod_life(pod->pod);
}

const struct sim_version *judge_version_on_disk(const struct judge_pod *pod, struct rp_view path)
{
    return sim_truth_shown(judge_truth(pod), path,
                           sim_store_content(sim_pod_store(pod->pod), path));
}

static bool is_flushed_by(const struct judge_pod *pod, const struct sim_version *version)
{
    return (version->flusher_bits >> (sim_pod_number(pod->pod) % 64) & 1) != 0;
}

/* ---- Files that appear or vanish -------------------------------------------------------------- */

static bool is_still_leaderless(const struct judge_suspicion *suspicion)
{
    const rp_time_ns since_ns = suspicion->pod->process.leaderless_ns;
    return since_ns != 0 && since_ns <= suspicion->raised_ns;
}

static void check_flush(struct judge_pod *pod, const struct sim_version *version)
{
    const struct judge_process *process = &pod->process;
    const rp_time_ns timeout_ns = process->config.flush_leader_timeout_ns;
    if (timeout_ns != 0 && process->leaderless_ns != 0 && version->source_count == 0 &&
        version->flushed_ns > process->leaderless_ns + timeout_ns + 3 * JUDGE_SLACK_NS) {
        judge_suspect(pod, version->path,
                      (struct judge_suspicion){
                          SIM_PROP_REFUSES_ALONE, "flush",
                          "is accepted after more than flush_leader_timeout without a leader",
                          .is_confirmed = is_still_leaderless});
    }
}

static bool is_still_obsolete(const struct judge_suspicion *suspicion)
{
    const struct judge_entry *entry =
        rp_table_get(&suspicion->pod->process.entries, suspicion->path);
    return entry->changed_ns + JUDGE_SLACK_NS < suspicion->raised_ns;
}

/* The source of a merge may be fetched after its deletion, to stand in for the output. */
static void check_download(struct judge_pod *pod, const struct sim_version *version)
{
    const struct judge_entry *entry = rp_table_get(&pod->process.entries, version->path);
    if (entry != NULL && entry->former == version && !judge_lists(pod, version->path, version) &&
        version->repeat_count == 0 && !sim_rows_are_shared(version) && !pod->had_disk_fault &&
        !pod->judge->was_rolled_back) {
        judge_suspect(
            pod, version->path,
            (struct judge_suspicion){SIM_PROP_PUBLISH_CURRENT, "publish-begin",
                                     "is published in a version that is not in the manifest",
                                     .is_confirmed = is_still_obsolete});
    }
    judge_check(pod, SIM_PROP_STAYS_OFF,
                !pod->process.is_running || pod->process.config.is_replication_enabled,
                "replication_enabled",
                "the node downloads a file, although replication_enabled is false");
}

void judge_visible(struct check_pod *handle, struct rp_view path, struct rp_view sha256,
                   const struct sim_content *content, bool is_by_node)
{
    struct judge_pod *pod = (struct judge_pod *)handle;
    const struct sim_truth *truth = judge_truth(pod);
    (void)sha256;
    if (!is_by_node) {
        judge_tampered(handle, path);
        return;
    }
    struct judge_copy *copy = judge_copy_of(pod, path);
    *copy = (struct judge_copy){copy->path, judge_now(pod), .release = sim_pod_release(pod->pod)};
    const struct sim_version *version = sim_truth_older(truth, path, NULL);
    if (version == NULL) {
        return;
    }
    while (version != NULL && version->length_bytes != content->length_bytes) {
        version = sim_truth_older(truth, path, version);
    }
    judge_check(pod, SIM_PROP_ATOMIC_PUBLISH, version != NULL, "visible/partial",
                "%.*s appears with %llu bytes, which is not the size of any of its versions",
                CHECK_TEXT(path), (unsigned long long)content->length_bytes);
    version = sim_truth_shown(truth, path, content);
    judge_check(pod, SIM_PROP_INTACT_BYTES, version != NULL, "visible",
                "%.*s is visible with the wrong content", CHECK_TEXT(path));
    if (version != NULL) {
        (is_flushed_by(pod, version) ? check_flush : check_download)(pod, version);
    }
}

bool judge_is_still_listed(const struct judge_suspicion *suspicion)
{
    const struct judge_entry *entry =
        rp_table_get(&suspicion->pod->process.entries, suspicion->path);
    return judge_lists(suspicion->pod, suspicion->path, suspicion->version) &&
           entry->changed_ns <= suspicion->raised_ns;
}

/* A deletion and a new registration of the same bytes may both fall between two reports. The output of a merge may be
 * given up while it is listed. */
void judge_vanished(struct check_pod *handle, struct rp_view path,
                    const struct sim_content *content, bool is_by_node)
{
    struct judge_pod *pod = (struct judge_pod *)handle;
    const struct sim_version *version = sim_truth_shown(judge_truth(pod), path, content);
    const struct judge_entry *entry = rp_table_get(&pod->process.entries, path);
    if (!is_by_node) {
        judge_tampered(handle, path);
    } else if (version != NULL && !sim_version_is_merge(version) &&
               judge_lists(pod, path, version) &&
               (version->repeat_count == 0 ||
                entry->changed_ns + JUDGE_SLACK_NS < judge_now(pod))) {
        judge_suspect(
            pod, path,
            (struct judge_suspicion){SIM_PROP_NO_WRONG_DELETE, "unlink",
                                     "is removed, although it is intact and in the manifest",
                                     judge_is_still_listed, .version = version});
    }
}

/* ---- Readiness and stops ---------------------------------------------------------------------- */

/* Returns true if a peer has had the file since before the process began, and was not away for long. */
static bool was_available(struct judge_pod *pod, const struct sim_truth_file *file)
{
    for (struct judge_pod *other = pod->judge->pods; other != NULL; other = other->next) {
        const bool is_present =
            (other->process.is_running && other->process.began_ns <= pod->process.began_ns) ||
            (other->ended_ns != 0 && other->ended_ns + RP_ABSENT_NS / 2 > judge_now(pod));
        if (other != pod && is_present && !sim_pod_is_gone(other->pod) &&
            !sim_pod_was_hostile(other->pod) && !sim_pod_has_twin(other->pod) &&
            sim_truth_holds(judge_truth(pod), other->pod, file) &&
            judge_copy_of(other, file->path)->written_ns <= pod->process.began_ns) {
            return true;
        }
    }
    return false;
}

/* Returns true if a report had shown the file before the process began. `commit_ns` is only an estimate. */
static bool was_committed_before(const struct judge_pod *pod, const struct sim_truth_file *file)
{
    return file->commit_ns + (file->lsn == 0 ? JUDGE_SLACK_NS : 0) < pod->process.began_ns &&
           file->lsn <= pod->process.known_lsn && !pod->judge->was_rolled_back;
}

/* The disk's mirror is brought up to date before each report, and the report's manifest is no older than its
 * readiness. The sources of a merge may stand in for its output. */
void judge_files_at_ready(struct judge_pod *pod)
{
    struct sim_truth *truth = judge_truth(pod);
    size_t place = sim_truth_place(truth, rp_view_text(""));
    for (const struct sim_truth_file *file; (file = sim_truth_registered(truth, &place)) != NULL;) {
        if (!was_committed_before(pod, file) || file->version == NULL ||
            sim_rows_are_shared(file->version)) {
            continue;
        }
        const bool is_listed = judge_lists(pod, file->path, NULL);
        judge_check(pod, SIM_PROP_QUERY_COMPLETE,
                    is_listed || pod->process.applied_index >= file->lsn, "ready/manifest-behind",
                    "the node reports ready before its manifest has %.*s", CHECK_TEXT(file->path));
        judge_check(pod, SIM_PROP_QUERY_COMPLETE,
                    !is_listed || sim_store_content(sim_pod_store(pod->pod), file->path) != NULL ||
                        judge_is_damage_unnoticed((struct check_pod *)pod, file->path) ||
                        !was_available(pod, file),
                    "ready/missing", "the node reports ready although %.*s is missing",
                    CHECK_TEXT(file->path));
    }
}

static bool was_never_copied(const struct judge_suspicion *suspicion)
{
    const struct sim_truth_file *file =
        sim_truth_file(judge_truth(suspicion->pod), suspicion->path);
    return file->is_registered && file->version == suspicion->version &&
           file->copies.count_max <= 1;
}

void judge_files_after_stop(struct judge_pod *pod)
{
    struct sim_truth *truth = judge_truth(pod);
    size_t place = sim_truth_place(truth, rp_view_text(""));
    sim_reach_checked(sim_world_reach(pod->judge->world), SIM_PROP_LAST_COPY);
    for (const struct sim_truth_file *file; (file = sim_truth_registered(truth, &place)) != NULL;) {
        if (file->copies.count_max <= 1 && sim_truth_holds(truth, pod->pod, file) &&
            file->version != NULL && !sim_rows_are_shared(file->version)) {
            judge_suspect(pod, file->path,
                          (struct judge_suspicion){
                              SIM_PROP_LAST_COPY, "stopped",
                              "is only on the disk of this node, which has stopped gracefully",
                              was_never_copied, file->version, .outlives_process = true});
        }
    }
}

/* ---- Quiescence ------------------------------------------------------------------------------- */

static bool peer_has_file(struct judge_pod *pod, const struct sim_truth_file *file)
{
    struct judge_pod *other = pod->judge->pods;
    while (other != NULL &&
           !(judge_are_peers(pod, other) && sim_truth_holds(judge_truth(pod), other->pod, file))) {
        other = other->next;
    }
    return other != NULL;
}

static void check_missing_files(struct judge_pod *pod)
{
    const struct sim_truth_file *file;
    for (size_t place = 0;
         (file = sim_truth_next_missing(judge_truth(pod), pod->pod, &place)) != NULL;) {
        const struct rp_view path = file->path;
        if (!judge_is_damage_unnoticed((struct check_pod *)pod, path) && peer_has_file(pod, file)) {
            judge_check(pod, SIM_PROP_INTACT_BYTES,
                        sim_store_content(sim_pod_store(pod->pod), path) == NULL, "rest/visible",
                        "the content of %.*s does not match the manifest", CHECK_TEXT(path));
            judge_check(pod, SIM_PROP_CONVERGES, false, "rest/missing",
                        "%.*s is missing, although a running peer has it", CHECK_TEXT(path));
        }
    }
}

/* The sources of a merge may stay while a file is missing. A node need not know of a deletion that is older than the
 * manifest's memory. */
static void check_deleted_files(struct judge_pod *pod)
{
    struct sim_truth *truth = judge_truth(pod);
    const bool has_all = sim_truth_missing_count(truth, pod->pod) == 0;
    size_t cursor = 0;
    for (const struct sim_truth_file *file; (file = sim_truth_deleted(truth, &cursor)) != NULL;) {
        const struct sim_version *version = judge_version_on_disk(pod, file->path);
        const bool is_left = version != NULL && version->was_registered &&
                             file->departure != SIM_UNDONE &&
                             (file->departure != SIM_MERGED || has_all) &&
                             judge_copy_of(pod, file->path)->tampered_ns < file->delete_ns &&
                             !judge_lists(pod, file->path, NULL) && !judge_may_have_forgotten(pod);
        pod->judge->has_finding |= is_left;
        judge_check(
            pod, SIM_PROP_NO_RESURRECTION,
            !is_left || judge_now(pod) < file->delete_ns + RP_DELETE_GRACE_NS + JUDGE_SLACK_NS,
            "rest/visible", "the deleted file %.*s is still on disk", CHECK_TEXT(file->path));
    }
}

/* A stopped node of `current` registers its files after its next start. The manifest may refuse a stale rewrite. */
static void check_registered(struct judge_pod *pod, const struct judge_copy *copy)
{
    const struct sim_version *version = judge_version_on_disk(pod, copy->path);
    if (version == NULL || version->was_registered || copy->written_ns == 0 ||
        copy->tampered_ns != 0 || sim_version_is_merge(version) ||
        version != sim_truth_older(judge_truth(pod), copy->path, NULL)) {
        return;
    }
    const struct sim_truth_file *file = sim_truth_file(judge_truth(pod), copy->path);
    const bool was_killed = pod->killed_ns >= copy->written_ns;
    const bool is_due = judge_is_member(pod) ||
                        (!pod->process.is_running && !was_killed &&
                         sim_world_traits(pod->judge->world, copy->release)->flush_recovery ==
                             RP_FLUSH_RECOVERY_NONE);
    if (is_due && !sim_version_is_stale(version, file != NULL && file->is_registered ? file->version
                                                                                     : NULL)) {
        judge_violate_as(&(struct judge_suspicion){
            was_killed ? SIM_PROP_NOTHING_FORGOTTEN : SIM_PROP_REGISTERS_ALL,
            was_killed ? "rest/not-named" : "rest/not-registered",
            "was flushed but is not in the manifest", .pod = pod, .path = copy->path,
            .release = copy->release});
    }
}

/* A file is undone if the leader's manifest lacks it although nobody has deleted it. A leader that ran at the commit and
 * never listed the file has lost that entry. */
static void check_log(struct judge_pod *pod)
{
    struct sim_truth *truth = judge_truth(pod);
    const struct sim_truth_file *file;
    size_t place = sim_truth_place(truth, rp_view_text(""));
    while ((file = sim_truth_registered(truth, &place)) != NULL) {
        judge_check(pod, pod->process.is_leader ? SIM_PROP_CONSENSUS_SAFE : SIM_PROP_CONVERGES,
                    judge_lists(pod, file->path, NULL),
                    pod->process.is_leader ? "leader/log" : "rest/log-behind",
                    "%.*s is committed but is not in the node's manifest", CHECK_TEXT(file->path));
    }
    for (size_t cursor = 0;
         pod->process.is_leader && (file = sim_truth_deleted(truth, &cursor)) != NULL;) {
        judge_check(pod, SIM_PROP_CONSENSUS_SAFE,
                    file->departure != SIM_UNDONE || pod->judge->was_rolled_back ||
                        file->commit_ns < pod->process.began_ns ||
                        rp_table_get(&pod->process.entries, file->path) != NULL,
                    "leader/log", "%.*s was committed, but the leader never had it",
                    CHECK_TEXT(file->path));
    }
}

void judge_files_at_rest(struct judge_pod *pod)
{
    if (judge_is_member(pod) && pod->process.config.is_replication_enabled) {
        check_log(pod);
        check_missing_files(pod);
        check_deleted_files(pod);
    }
    size_t cursor = 0;
    for (const struct judge_copy *copy; (copy = rp_table_next(&pod->copies, &cursor)) != NULL;) {
        check_registered(pod, copy);
    }
}
