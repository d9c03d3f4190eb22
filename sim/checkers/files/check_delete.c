/* What goes from a disk, and what must: no-wrong-delete, no-resurrection. */
#include "protocol/limits.h"
#include "sim/checkers/files/files.h"
#include "sim/cluster/pod_memory.h"

/* Beyond the grace: the removal itself takes a moment of the disk. */
#define REMOVAL_NS (10 * RP_NS_PER_S)

/* ---- Forgotten deletions ---------------------------------------------------------------------- */

/* The state for a process. */
struct deletions {
    struct check_marks applied; /* the paths whose deletion it has applied since their last flush */
    struct check_marks irrevocable; /* the paths whose removal cannot be cancelled */
    rp_time_ns short_ns;            /* when it last lacked memory while it applied the log */
};

static void on_queued_or_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct deletions *state = pod->process_state[CHECK_DELETE];
    check_marks_set(pod, &state->applied, seen->path, seen->kind == RP_SEE_FILE_DELETED);
}

static void on_applied(struct check_pod *pod, const struct rp_observation *seen)
{
    struct deletions *state = pod->process_state[CHECK_DELETE];
    (void)seen;
    if (sim_pod_lacked_memory(pod->pod)) {
        state->short_ns = check_now(pod->checks);
    }
}

/* Returns true if the process has applied the deletion, and had the memory to schedule the removal. */
static bool has_noted(const struct check_pod *pod, const struct sim_truth_file *file)
{
    const struct deletions *state = pod->process_state[CHECK_DELETE];
    return check_marks_get(pod, &state->applied, file->path) != 0 &&
           state->short_ns < file->delete_ns;
}

bool check_delete_is_forgotten(struct check_pod *pod, const struct sim_truth_file *file)
{
    const struct rp_manifest *manifest = pod->process.is_open ? check_manifest_of(pod) : NULL;
    return file != NULL && !file->is_registered && manifest != NULL &&
           check_traits(pod)->deletion_memory == RP_DELETIONS_TOMBSTONES &&
           rp_manifest_forgotten_index(manifest) > file->lsn &&
           rp_manifest_last_deletion(manifest, file->path) == NULL;
}

bool check_delete_is_untraced(struct check_pod *pod, const struct sim_version *version)
{
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, version->path);
    if (file == NULL || !version->was_registered || file->departure == SIM_UNDONE ||
        check_traits(pod)->deletion_memory != RP_DELETIONS_TOMBSTONES) {
        return false;
    }
    if (file->version == version) {
        return file->departure == SIM_MERGED && check_delete_is_forgotten(pod, file);
    }
    return !file->is_registered && file->lsn > version->lsn &&
           (file->version == NULL || file->version->parts[0] != version->parts[0]);
}

/* ---- Removals --------------------------------------------------------------------------------- */

/* Records whether a removal can be cancelled. Publishing the path clears the record. */
static void on_removal_begins(struct check_pod *pod, const struct rp_observation *seen)
{
    struct deletions *state = pod->process_state[CHECK_DELETE];
    bool is_irrevocable = seen->kind == RP_SEE_REMOVED && check_entry(pod, seen->path) == NULL &&
                          check_disk_faults(pod).uninterruptible_ns != 0;
    check_marks_set(pod, &state->irrevocable, seen->path, is_irrevocable);
}

/* properties.md, no-wrong-delete: at the unlink itself, not when it was asked for. Whoever merges may give an output
 * up that waits: it holds no rows that are not in other files. */
static void on_removed(struct check_pod *pod, struct rp_view path,
                       const struct sim_content *content)
{
    const struct deletions *state = pod->process_state[CHECK_DELETE];
    const struct rp_file_entry *entry = check_entry(pod, path);
    bool may_go = entry == NULL || rp_manifest_is_waiting(check_manifest_of(pod), path) ||
                  check_marks_get(pod, &state->irrevocable, path) != 0 ||
                  !sim_content_is_version(content, CHECK_VERSION(pod, path, entry->sha256));
    check_require(pod, SIM_PROP_NO_WRONG_DELETE, may_go, "unlink",
                  "the node removes %.*s, which is intact and in the manifest", CHECK_TEXT(path));
}

/* When the scenario last put a file at a path. The state for the cluster is a table of them. */
struct last_put {
    struct rp_view path;
    rp_time_ns at_ns;
};

static void on_put(struct check_pod *pod, struct rp_view path)
{
    struct last_put *put =
        check_record(pod->checks->state[CHECK_DELETE], pod->checks->alloc, path, sizeof *put);
    put->at_ns = check_now(pod->checks);
}

/* Returns true if the scenario has put a file there after the deletion. Its record of damage ends when the node looks at
 * the file, but its bytes still show that it is not the deleted one. */
static bool is_put_back(const struct check_pod *pod, const struct sim_truth_file *file)
{
    const struct last_put *put = rp_table_get(pod->checks->state[CHECK_DELETE], file->path);
    const struct check_damage *damage = check_store_damage(pod, file->path);
    const bool is_foreign =
        check_stored(pod, file->path) != NULL && check_stored_version(pod, file->path) == NULL;
    return put != NULL && put->at_ns >= file->delete_ns &&
           (is_foreign || (damage != NULL && damage->is_put));
}

static bool is_held(const void *context, const struct rp_file_entry *version)
{
    const struct check_pod *pod = context;
    return sim_content_is_version(check_stored(pod, version->path),
                                  CHECK_VERSION(pod, version->path, version->sha256));
}

/* Its rows are in a merged file by now, which is not here: queries read this one. */
static bool stands_in(struct check_pod *pod, struct rp_view path)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    return manifest != NULL &&
           rp_manifest_stands_in_for(manifest, path, is_held, pod).length_bytes > 0;
}

/* Returns true if the file was merged into one that the pod lacks. Unlike stands_in, this needs no memory of deletions. */
static bool is_source_of_missing_file(struct check_pod *pod, const struct sim_truth_file *file)
{
    if (file->departure != SIM_MERGED || file->version == NULL) {
        return false;
    }
    const struct sim_rows *rows = file->version->parts[0];
    for (size_t row = rows->holder_count - 1; rows->holders[row] != file->version; row -= 1) {
        const struct sim_truth_file *merged = check_committed(pod, rows->holders[row]->path);
        if (merged != NULL && !sim_truth_holds(CHECK_TRUTH(pod), pod->pod, merged)) {
            return true;
        }
    }
    return false;
}

static void check_gone(struct check_pod *pod, const struct sim_truth_file *file)
{
    check_reached(pod, SIM_PROP_NO_RESURRECTION);
    const struct sim_store *store = sim_pod_store(pod->pod);
    if (check_entry(pod, file->path) != NULL || is_put_back(pod, file) ||
        stands_in(pod, file->path)) {
        return; /* behind in its log: another property */
    }
    if (check_delete_is_forgotten(pod, file) &&
        (!has_noted(pod, file) || is_source_of_missing_file(pod, file))) {
        return;
    }
    if (sim_store_content(store, file->path) != NULL) {
        check_violate(pod, SIM_PROP_NO_RESURRECTION, "rest/visible",
                      "the deleted file %.*s is still on disk", CHECK_TEXT(file->path));
    } else if (sim_store_is_staged(store, file->path)) {
        check_violate(pod, SIM_PROP_NO_RESURRECTION, "rest/staged",
                      "a partial download of the deleted file %.*s is still on disk",
                      CHECK_TEXT(file->path));
    }
}

/* Files that were never registered are not in truth: they belong to who made them. So do those whose
 * registration was undone. */
static void rest(struct check_pod *pod, struct check_idle *rest)
{
    struct sim_truth *truth = CHECK_TRUTH(pod);
    rp_time_ns now_ns = check_now(pod->checks);
    size_t cursor = 0;
    const struct sim_truth_file *file;
    while ((file = sim_truth_deleted(truth, &cursor)) != NULL) {
        /* A node whose log ends before the registration needs a leader to learn of the deletion. So does a starting node
         * of `current`, to learn that the name was not used again. */
        bool can_know =
            rest->is_live || (pod->process.applied_index >= file->lsn &&
                              (pod->process.has_barrier ||
                               check_traits(pod)->local_deletes != RP_DELETES_RECHECKED));
        /* Without a leader, a new flush of the path cannot be registered or refused. */
        bool is_reused = !rest->is_live && check_flush_is_here(pod, file->path);
        if (file->departure != SIM_UNDONE && can_know && !is_reused &&
            now_ns - file->delete_ns > RP_DELETE_GRACE_NS + REMOVAL_NS) {
            check_gone(pod, file);
        }
    }
}

const struct checker checker_delete = {
    .process_bytes = sizeof(struct deletions),
    .cluster_bytes = sizeof(struct rp_table),
    .on[RP_SEE_FLUSH_QUEUED] = on_queued_or_deleted,
    .on[RP_SEE_FILE_DELETED] = on_queued_or_deleted,
    .on[RP_SEE_APPLIED] = on_applied,
    .on[RP_SEE_RESTORED] = on_applied,
    .on[RP_SEE_REMOVED] = on_removal_begins,
    .on[RP_SEE_PUBLISHED] = on_removal_begins,
    .idle = rest,
    .put = on_put,
    .removed = on_removed,
};
