/* Follows rows through merges and rewrites: rows-stay and merge-is-current. The checks use the versions that a merge
 * really read, and the files that a query on the node would read. */
#include "sim/checkers/files/files.h"
#include "sim/truth/reads.h"

enum removal { REMOVAL_ASKED = 1, REMOVAL_MET_FAULT };

/* State for one process. */
struct rows_state {
    /* A version whose rows were read twice during the callbacks of a command or a snapshot, or NULL. No query runs
     * between two callbacks, so only the state after the last one counts. */
    const struct sim_version *suspect;
    struct check_marks removals; /* -> enum removal */
    struct check_marks
        refused; /* -> 1 if the manifest has refused the flush that is stored there */
};

/* ---- The rows that queries read -------------------------------------------------------------- */

static bool is_serving_queries(const struct check_pod *pod)
{
    return pod->process.is_ready && !pod->process.is_stopping && !pod->process.is_stopped;
}

/* Returns the pod to blame for a violation about these rows: the pod that wrote their latest version if it runs an
 * older release, else `pod`. Compactors of Arc's releases merge without regard for other nodes. */
static struct check_pod *pod_to_blame_for_rows(struct check_pod *pod, const struct sim_rows *rows)
{
    const struct sim_version *latest = rows->holders[rows->holder_count - 1];
    struct check_pod *maker = check_pod_by_number(pod->checks, latest->origin_pod);
    return maker != NULL && sim_pod_release(maker->pod) < sim_pod_release(pod->pod) ? maker : pod;
}

/* Returns the merge from which the version descends through rewrites. */
static const struct sim_version *find_ancestor_merge(const struct sim_version *version)
{
    while (version->source_count > 0 && !sim_version_is_merge(version)) {
        version = version->sources[0];
    }
    return version;
}

/* behaviour.md 12.2, 15.5: the output of a merge that is undone, or whose completion file is lost, looks like a flush and
 * is registered beside its inputs. Returns true, and warns of it, if that has happened to these rows. */
static bool warn_if_merge_was_recovered(struct check_pod *pod, const struct sim_rows *rows)
{
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        if (rows->holders[row]->was_recovered &&
            sim_version_is_merge(find_ancestor_merge(rows->holders[row]))) {
            sim_world_warn(
                pod->checks->world,
                rows->holders[row]->has_lost_job
                    ? "Queries read rows twice: a disk that ignored a sync lost the completion "
                      "file of a merge, whose output was then registered as a new file."
                    : "Queries read rows twice: forcing a new cluster rolled back a merge, whose "
                      "output was then registered as a new file.");
            return true;
        }
    }
    return false;
}

/* Returns the log index that dates a repeated flush. A writer's queries read its flush over a listed file before it is
 * registered. On that writer it therefore dates from the entry that it overwrites, unless the manifest refuses it. */
static uint64_t repeated_flush_lsn(struct check_pod *pod, const struct sim_version *version)
{
    const struct rows_state *state = pod->process_state[CHECK_ROWS];
    const bool is_pending = version->listed_lsn > version->lsn &&
                            version->origin_pod == sim_pod_number(pod->pod) &&
                            check_marks_get(pod, &state->refused, version->path) == 0;
    return is_pending ? version->listed_lsn : version->lsn;
}

/* Returns true if a client has flushed a source again, with the same name and bytes, after it was merged. Those are new
 * rows, but the simulator identifies a version by its path and hash. */
static bool was_source_flushed_again(struct check_pod *pod, const struct sim_rows *rows)
{
    uint64_t repeated_lsn = 0;
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        const struct sim_version *holder = rows->holders[row];
        if (sim_version_is_merge(holder) && holder->was_registered && holder->lsn < repeated_lsn) {
            return true;
        }
        if (holder->repeat_count > 0 && repeated_flush_lsn(pod, holder) > repeated_lsn) {
            repeated_lsn = repeated_flush_lsn(pod, holder);
        }
    }
    return false;
}

/* Returns rows of the version that queries read twice, or NULL. The version may be NULL. */
static const struct sim_rows *find_duplicated_rows(struct check_pod *pod,
                                                   const struct sim_version *version)
{
    for (size_t part = 0; version != NULL && is_serving_queries(pod) && part < version->part_count;
         part += 1) {
        const struct sim_rows *rows = version->parts[part];
        if (rows->holder_count > 1 && sim_rows_must_be_retained(rows) &&
            sim_pod_read_count(pod->pod, rows) > 1 && !was_source_flushed_again(pod, rows) &&
            !warn_if_merge_was_recovered(pod, rows)) {
            return rows;
        }
    }
    return NULL;
}

/* Returns false after reporting a violation. */
static bool check_rows_not_duplicated(struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_rows *rows = find_duplicated_rows(pod, version);
    if (rows != NULL) {
        check_violate(pod_to_blame_for_rows(pod, rows), SIM_PROP_ROWS_STAY, "twice",
                      "queries read rows twice: %.*s and another file contain the same rows",
                      CHECK_TEXT(version->path));
    }
    return rows == NULL;
}

/* Checks all merged files and rewrites when a node becomes ready or has restored a snapshot. */
static void check_no_rows_duplicated(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    if (!is_serving_queries(pod) || check_traits(pod)->merges != RP_MERGES_AS_A_WHOLE) {
        return;
    }
    size_t cursor = 0;
    const struct sim_version *version;
    while ((version = sim_truth_next_version(CHECK_TRUTH(pod), &cursor)) != NULL) {
        if (version->source_count > 0 && sim_pod_reads_version(pod->pod, version) &&
            !check_rows_not_duplicated(pod, version)) {
            return;
        }
    }
}

static void on_callbacks_done(struct check_pod *pod, const struct rp_observation *seen)
{
    struct rows_state *state = pod->process_state[CHECK_ROWS];
    if (check_rows_not_duplicated(pod, state->suspect) && seen->kind == RP_SEE_RESTORED) {
        check_no_rows_duplicated(pod, seen);
    }
    state->suspect = NULL;
}

/* Returns true if the scenario has damaged or removed another file with these rows, and the node still relies on that
 * file. */
static bool were_rows_lost_to_fault(const struct check_pod *pod, struct rp_view path,
                                    const struct sim_rows *rows)
{
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        struct rp_view other = rows->holders[row]->path;
        if (!rp_view_equal(other, path) && check_store_is_exempt(pod, other)) {
            return true;
        }
    }
    return false;
}

/* behaviour.md 1.7: returns true, and warns, if the manifest no longer says which file this one stands in for. */
static bool warn_if_forgotten(struct check_pod *pod, struct rp_view path)
{
    bool is_forgotten = check_delete_is_forgotten(pod, CHECK_TRUE_FILE(pod, path));
    if (is_forgotten) {
        sim_world_warn(pod->checks->world,
                       "Queries missed rows: the manifest forgot the sources of a merged file "
                       "before that file had reached a ready node.");
    }
    return is_forgotten;
}

/* Returns rows of the version at `path` that queries must return and do not, or NULL. The version may be NULL. */
static const struct sim_rows *find_unread_rows(struct check_pod *pod, struct rp_view path,
                                               const struct sim_version *version)
{
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        const struct sim_rows *rows = version->parts[part];
        check_reached(pod, SIM_PROP_ROWS_STAY);
        if (sim_rows_must_be_retained(rows) && sim_pod_read_count(pod->pod, rows) == 0 &&
            !were_rows_lost_to_fault(pod, path, rows) &&
            !check_reconcile_has_written_off(pod, rows)) {
            return rows;
        }
    }
    return NULL;
}

static void check_rows_still_readable(struct check_pod *pod, struct rp_view path,
                                      const struct sim_version *version)
{
    const struct sim_rows *rows =
        is_serving_queries(pod) ? find_unread_rows(pod, path, version) : NULL;
    if (rows != NULL && !warn_if_forgotten(pod, path)) {
        check_violate(pod_to_blame_for_rows(pod, rows), SIM_PROP_ROWS_STAY, "gone",
                      "queries miss the rows of %.*s, which were never deleted", CHECK_TEXT(path));
    }
}

/* Checks that a stale rewrite, which the manifest will refuse, has not overwritten the last copy of the current
 * version. */
static void check_not_overwritten(struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_truth_file *file = check_committed(pod, version->path);
    if (file != NULL && file->copies.count == 0 && file->copies.cause == SIM_LOSS_OVERWRITTEN &&
        file->copies.lost_ns == check_now(pod->checks) &&
        sim_version_is_stale(version, file->version)) {
        check_violate(pod, SIM_PROP_LAST_COPY, "overwritten",
                      "a stale rewrite overwrites the last copy of the current version of %.*s",
                      CHECK_TEXT(version->path));
    }
}

/* A repeated request is refused only after it is stored, if its writer did not know of the first one. */
static void on_register_done(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth_file *file =
        seen->error == RP_ERR_OVERTAKEN ? CHECK_TRUE_FILE(pod, seen->path) : NULL;
    const struct sim_version *version =
        file == NULL ? NULL : CHECK_VERSION(pod, seen->path, seen->sha256);
    if (version != NULL && version->source_count == 0 && file->is_registered &&
        file->copies.count == 0 && file->copies.cause == SIM_LOSS_OVERWRITTEN &&
        file->copies.pod == pod->pod) {
        check_violate(
            pod, SIM_PROP_LAST_COPY, "overwritten/request",
            "a repeated request has overwritten the last copy of the current version of %.*s",
            CHECK_TEXT(seen->path));
    }
    if (version != NULL && repeated_flush_lsn(pod, version) != version->lsn) {
        struct rows_state *state = pod->process_state[CHECK_ROWS];
        check_marks_set(pod, &state->refused, seen->path, 1);
        (void)check_rows_not_duplicated(pod, version);
    }
}

static void on_published(struct check_pod *pod, struct rp_view path, struct rp_view sha256,
                         const struct sim_content *content)
{
    (void)sha256;
    struct rows_state *state = pod->process_state[CHECK_ROWS];
    if (check_marks_get(pod, &state->removals, path) != 0) {
        check_marks_set(pod, &state->removals, path, 0);
    }
    if (check_marks_get(pod, &state->refused, path) != 0) {
        check_marks_set(pod, &state->refused, path, 0);
    }
    const struct sim_version *version =
        sim_truth_shares_rows(CHECK_TRUTH(pod), path) ? CHECK_SHOWN(pod, path, content) : NULL;
    if (version != NULL) {
        (void)check_rows_not_duplicated(pod, version);
        check_not_overwritten(pod, version);
    }
}

/* Returns true if no other file on the disk has these rows. */
static bool is_only_file_with_rows(struct check_pod *pod, struct rp_view path,
                                   const struct sim_rows *rows)
{
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        struct rp_view other = rows->holders[row]->path;
        if (!rp_view_equal(other, path) && check_stored(pod, other) != NULL) {
            return false;
        }
    }
    return true;
}

/* behaviour.md 12.1: returns true if queries read the file in place of a merge output. Uses only the simulator's
 * ground truth, because the node's manifest may be wrong. */
static bool substitutes_for_merge_output(struct check_pod *pod, struct rp_view path,
                                         const struct sim_content *content)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, path);
    if (file == NULL || file->is_registered || file->departure != SIM_MERGED) {
        return false;
    }
    const struct sim_version *version = CHECK_SHOWN(pod, path, content);
    return version != NULL && version->part_count != 0 &&
           (version == file->version || !check_delete_is_untraced(pod, version)) &&
           is_only_file_with_rows(pod, path, version->parts[0]);
}

/* A node cannot take back a removal that it has asked for. So a fault on the file that replaces this one is to blame,
 * even if the node notices the fault before the disk has carried the removal out. */
static void on_removal_asked(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_view path = seen->path;
    struct rows_state *state = pod->process_state[CHECK_ROWS];
    const struct sim_version *version = check_stored_version(pod, path);
    if (version == NULL) {
        return;
    }
    size_t part = 0;
    while (part < version->part_count && were_rows_lost_to_fault(pod, path, version->parts[part])) {
        part += 1;
    }
    check_marks_set(pod, &state->removals, path,
                    part == version->part_count ? REMOVAL_MET_FAULT : REMOVAL_ASKED);
}

/* Marks the pending removals of the files that the damaged one replaces. */
static void on_damaged(struct check_pod *pod, struct rp_view path)
{
    struct rows_state *state = pod->process_state[CHECK_ROWS];
    const struct sim_truth_file *file = pod->process.is_open ? CHECK_TRUE_FILE(pod, path) : NULL;
    const struct sim_version *version = file == NULL ? NULL : file->version;
    for (size_t part = 0; version != NULL && part < version->part_count; part += 1) {
        const struct sim_rows *rows = version->parts[part];
        for (size_t row = 0; row < rows->holder_count && rows->holders[row] != version; row += 1) {
            struct rp_view source = rows->holders[row]->path;
            if (check_marks_get(pod, &state->removals, source) == REMOVAL_ASKED) {
                check_marks_set(pod, &state->removals, source, REMOVAL_MET_FAULT);
            }
        }
    }
}

/* Returns true if queries read the removed file, and no fault on its replacement is to blame for missing rows. */
static bool is_removal_judged(struct check_pod *pod, struct rp_view path,
                              const struct sim_content *content)
{
    const struct rows_state *state = pod->process_state[CHECK_ROWS];
    return check_marks_get(pod, &state->removals, path) != REMOVAL_MET_FAULT &&
           (sim_pod_reads(pod->pod, path) || substitutes_for_merge_output(pod, path, content));
}

bool check_rows_are_lost_by_removal(struct check_pod *pod, struct rp_view path,
                                    const struct sim_content *content)
{
    return is_removal_judged(pod, path, content) &&
           find_unread_rows(pod, path, CHECK_SHOWN(pod, path, content)) != NULL &&
           !check_delete_is_forgotten(pod, CHECK_TRUE_FILE(pod, path));
}

static void on_removed(struct check_pod *pod, struct rp_view path,
                       const struct sim_content *content)
{
    if (is_serving_queries(pod) && is_removal_judged(pod, path, content)) {
        check_rows_still_readable(pod, path, CHECK_SHOWN(pod, path, content));
    }
}

/* Returns true if queries read a damaged copy of another file with the rows of this version, which may be NULL, on a node
 * without catch-up. Such a node is ready before it has verified the files that an earlier process left. */
static bool reads_unverified_damage(struct check_pod *pod, const struct sim_version *version)
{
    if (check_has_catchup(pod) || version == NULL || version->part_count == 0) {
        return false;
    }
    const struct sim_rows *rows = version->parts[0];
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        struct rp_view other = rows->holders[row]->path;
        const struct sim_content *content = check_stored(pod, other);
        if (!rp_view_equal(other, version->path) && content != NULL &&
            CHECK_SHOWN(pod, other, content) == NULL && sim_pod_reads(pod->pod, other)) {
            return true;
        }
    }
    return false;
}

/* Checks for duplicated or lost rows after a manifest entry changes, which makes queries read other files. Three
 * cases do not count as lost rows: a merge output that never took effect was never read; a lagging node may apply an
 * old deletion of a path that it has flushed again; and a merge undone by --force-new-cluster loses its rows until
 * the sources are fetched again. */
static void on_entry_changed(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_version *version = check_stored_version(pod, seen->path);
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, seen->path);
    struct rows_state *state = pod->process_state[CHECK_ROWS];
    if (state->suspect == NULL && find_duplicated_rows(pod, version) != NULL) {
        state->suspect = version;
    }
    if (seen->kind == RP_SEE_FILE_DELETED && file != NULL && file->version == version &&
        file->lsn <= seen->value && file->departure != SIM_UNDONE &&
        !reads_unverified_damage(pod, version)) {
        check_rows_still_readable(pod, seen->path, version);
    }
}

static bool merge_has_source(const struct sim_version *holder, const struct sim_version *version)
{
    const struct sim_version *merge = find_ancestor_merge(holder);
    size_t row = 0;
    while (row < merge->source_count && merge->sources[row] != version) {
        row += 1;
    }
    return row < merge->source_count;
}

/* Returns true if a merge replaced the version, which may be NULL, after its last registration and before `index`. */
static bool was_merged_before(const struct sim_version *version, uint64_t index)
{
    for (size_t row = 0; version != NULL && row < version->parts[0]->holder_count; row += 1) {
        const struct sim_version *holder = version->parts[0]->holders[row];
        if (sim_version_is_merge(holder) && merge_has_source(holder, version) &&
            version->lsn < holder->lsn && holder->lsn < index) {
            return true;
        }
    }
    return false;
}

/* Checks that registering a reused path does not make queries read deleted rows from an old copy on the disk. A copy
 * that stands in for a merged file was read before too, and its rows go when that file arrives or is deleted. A rewrite
 * of the registered version is not an old copy, even if a later entry deletes its rows. A snapshot that has forgotten
 * the deletion shows the new file as a rewrite. */
static void check_not_resurrected(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, seen->path);
    if (file == NULL || file->version == NULL || !file->version->has_others ||
        file->former != NULL || file->lsn != seen->lsn || !is_serving_queries(pod) ||
        !check_is_current(pod) ||
        rp_manifest_forgotten_index(check_manifest_of(pod)) > pod->process.applied_index) {
        return;
    }
    const struct sim_version *shown = check_stored_version(pod, seen->path);
    /* If the new file has left the manifest too, `departure` no longer describes the old one. */
    const bool was_merged = file->departure == SIM_MERGED ||
                            (!file->is_registered && was_merged_before(shown, seen->lsn));
    if (was_merged && rp_node_has_outdated(sim_pod_node(pod->pod), seen->path)) {
        return;
    }
    if (shown != NULL && shown->parts[0] != file->version->parts[0] &&
        shown->parts[0]->is_deleted && !shown->parts[0]->is_undone && !shown->was_undone &&
        sim_pod_reads(pod->pod, seen->path)) {
        check_violate(pod, SIM_PROP_ROWS_STAY, "back",
                      "queries read deleted rows of %.*s after its path was reused",
                      CHECK_TEXT(seen->path));
    }
}

/* ---- The files that a merge replaces --------------------------------------------------------- */

/* Returns true if the version is registered, or was registered until a merge replaced it. */
static bool is_registered_or_merged(const struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, version->path);
    return file != NULL && file->version == version &&
           (file->is_registered || file->departure == SIM_MERGED);
}

static void report_merge_violation(struct check_pod *pod, const struct sim_version *merge,
                                   const char *what, struct rp_view path, const char *text)
{
    struct check_pod *maker = check_pod_by_number(pod->checks, merge->origin_pod);
    check_violate(maker == NULL ? pod : maker, SIM_PROP_MERGE_IS_CURRENT, what, "a merge %s %.*s",
                  text, CHECK_TEXT(path));
}

/* Returns true if the version's last registration was rolled back (sim/truth/history.h), whether the version was
 * current at that time or had been replaced or deleted. */
static bool is_rolled_back(const struct sim_version *version)
{
    return version->undoing.cause != SIM_LOSS_NONE ||
           (version->was_registered && version->was_undone && !version->was_recovered);
}

static bool has_rolled_back_source(const struct sim_version *version)
{
    while (!is_rolled_back(version) && version->source_count > 0) {
        version = version->sources[0];
    }
    return is_rolled_back(version);
}

/* behaviour.md 1.9: a rewrite of the node's own flush counts as a plain flush unless the manifest remembers the
 * registration of that one. Returns true if the manifest may have forgotten it, and the writer had not seen it. */
static bool has_forgotten_source(struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_version *first = version, *source = version->sources[0];
    while (!source->was_registered && source->source_count > 0) {
        first = source;
        source = source->sources[0];
    }
    return source->origin_pod == version->origin_pod &&
           (first->listed_lsn != source->lsn || !source->was_registered) &&
           rp_manifest_forgotten_index(check_manifest_of(pod)) > source->lsn;
}

/* Reports a registered stale rewrite. A node of an older release applies any rewrite, whichever node made it. */
static void check_rewrite_not_stale(struct check_pod *pod, const struct sim_truth_file *file)
{
    const struct sim_version *version = file->version;
    if (sim_version_is_stale(version, file->former) && !has_rolled_back_source(version) &&
        !has_forgotten_source(pod, version)) {
        struct check_pod *maker = check_pod_by_number(pod->checks, version->origin_pod);
        bool is_maker_to_blame =
            maker != NULL && sim_pod_release(maker->pod) <= sim_pod_release(pod->pod);
        check_violate(is_maker_to_blame ? maker : pod, SIM_PROP_MERGE_IS_CURRENT, "rewrite",
                      "a rewrite of %.*s is registered after its base was replaced or deleted",
                      CHECK_TEXT(version->path));
    }
}

/* When a merge output takes effect, all of its sources must still be current. */
static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, seen->path);
    if (file == NULL || file->version == NULL || file->version->source_count == 0 ||
        file->former == file->version || file->version->was_recovered) {
        return;
    }
    check_reached(pod, SIM_PROP_MERGE_IS_CURRENT);
    if (!sim_version_is_merge(file->version)) {
        check_rewrite_not_stale(pod, file);
        return;
    }
    if (file->version->repeat_count > 0 && file->version->parts[0]->is_untraceable) {
        return; /* A client has flushed the same bytes under this name; see sim_rows_coincide. */
    }
    for (size_t row = 0; row < file->version->source_count; row += 1) {
        const struct sim_version *source = file->version->sources[row];
        if (!is_registered_or_merged(pod, source)) {
            report_merge_violation(
                pod, file->version, "registered", source->path,
                "restores a version that was replaced or deleted after it was read:");
            return;
        }
    }
}

/* A merge must have read exactly the version that it replaces. */
static void on_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, seen->path);
    if (file == NULL || file->departure != SIM_MERGED || file->version == NULL ||
        file->version->part_count == 0) {
        return;
    }
    const struct sim_rows *rows = file->version->parts[0];
    size_t row = 0;
    while (row < rows->holder_count && !merge_has_source(rows->holders[row], file->version)) {
        row += 1;
    }
    if (row == rows->holder_count) {
        report_merge_violation(pod, rows->holders[row - 1], "deleted", seen->path,
                               "replaces a version that it has not read:");
    }
}

static void on_file_registered_or_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->kind == RP_SEE_FILE_DELETED ||
        (is_serving_queries(pod) && sim_truth_shares_rows(CHECK_TRUTH(pod), seen->path))) {
        on_entry_changed(pod, seen);
    }
    if (seen->kind == RP_SEE_FILE_REGISTERED) {
        check_not_resurrected(pod, seen);
    }
    if (check_is_first_callback(pod, seen)) {
        (seen->kind == RP_SEE_FILE_REGISTERED ? on_registered : on_deleted)(pod, seen);
    }
}

const struct checker checker_rows = {
    .process_bytes = sizeof(struct rows_state),
    .on[RP_SEE_APPLIED] = on_callbacks_done,
    .on[RP_SEE_RESTORED] = on_callbacks_done,
    .on[RP_SEE_READY] = check_no_rows_duplicated,
    .on[RP_SEE_FILE_REGISTERED] = on_file_registered_or_deleted,
    .on[RP_SEE_FILE_DELETED] = on_file_registered_or_deleted,
    .on[RP_SEE_REGISTER_DONE] = on_register_done,
    .on[RP_SEE_REMOVED] = on_removal_asked,
    .published = on_published,
    .damaged = on_damaged,
    .removed = on_removed,
};
