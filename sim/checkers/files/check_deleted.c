/* Checks stays-deleted: a node does not register a version again that was deleted, replaced or merged, unless a client
 * has flushed the same bytes again. Hash and path identify the version, whichever origin and time the node names.
 *
 * check_log.c judges a registration that was queued before the deletion and is committed twice. */
#include "sim/checkers/common/checker.h"

/* A version that has left the manifest. The state for the cluster is a table of them, keyed by the version's address. */
struct departure {
    struct rp_view key;
    const struct sim_version *version;
    uint64_t count; /* how often it has left */
    uint64_t index; /* of the log entry that last took it out */
    /* A node of `current` that has queued it for registration since, though no flush was left to account for it. */
    struct check_pod *queued_by;
};

static struct departure *find_departure(struct check_pod *pod, const struct sim_version *version)
{
    uintptr_t key = (uintptr_t)version;
    return rp_table_get(pod->checks->state[CHECK_DELETED], CHECK_KEY(key));
}

static void record_departure(struct check_pod *pod, const struct sim_version *version,
                             uint64_t index)
{
    uintptr_t key = (uintptr_t)version;
    struct departure *departure = check_record(
        pod->checks->state[CHECK_DELETED], pod->checks->alloc, CHECK_KEY(key), sizeof *departure);
    departure->version = version;
    departure->count += 1;
    departure->index = index;
}

/* Arc's releases queue nothing but new flushes. */
static void on_queued(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error != 0 || check_traits(pod)->flush_recovery == RP_FLUSH_RECOVERY_NONE ||
        rp_table_count(pod->checks->state[CHECK_DELETED]) == 0) {
        return;
    }
    struct departure *departure = find_departure(pod, CHECK_VERSION(pod, seen->path, seen->sha256));
    if (departure != NULL) {
        departure->queued_by = departure->count > departure->version->repeat_count ? pod : NULL;
    }
}

/* Returns the file if this callback has just changed it in the committed manifest, and NULL otherwise. */
static const struct sim_truth_file *committed_file(const struct check_pod *pod,
                                                   const struct rp_observation *seen)
{
    return check_is_first_callback(pod, seen) ? CHECK_TRUE_FILE(pod, seen->path) : NULL;
}

/* A leader of one of Arc's releases cannot recognise a repetition, so its commits are not judged. */
static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth_file *file = committed_file(pod, seen);
    if (file == NULL || file->former == file->version) {
        return;
    }
    if (file->former != NULL) {
        record_departure(pod, file->former, seen->value);
    }
    struct departure *departure = find_departure(pod, file->version);
    check_reached(pod, SIM_PROP_STAYS_DELETED);
    if (departure != NULL && departure->queued_by != NULL &&
        departure->count > file->version->repeat_count &&
        check_traits(pod)->deletion_memory == RP_DELETIONS_TOMBSTONES) {
        check_violate(departure->queued_by, SIM_PROP_STAYS_DELETED, "registered/recovered",
                      "the node registers %.*s again after log entry %llu deleted or replaced it",
                      CHECK_TEXT(seen->path), (unsigned long long)departure->index);
        departure->queued_by = NULL;
    }
    /* A registration that no flush accounts for must not use up a later flush. */
    if (departure != NULL && departure->count > file->version->repeat_count) {
        departure->count = file->version->repeat_count;
    }
}

/* Reconciliation deletes the entry of a file that seems lost, which is welcome back. A snapshot also reports files that
 * have left earlier, or that a forced cluster never had. */
static void on_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth_file *file = committed_file(pod, seen);
    if (file == NULL || file->version == NULL || file->departure == SIM_TIDIED_AWAY ||
        file->departure == SIM_UNDONE) {
        return;
    }
    const struct departure *known = find_departure(pod, file->version);
    if (known == NULL || known->count == 0 || known->index <= file->lsn) {
        record_departure(pod, file->version, seen->value);
    }
}

/* A forced or restored cluster keeps the deletions that its manifest remembers. It may have lost the others. */
static void on_history_changed(struct check_pod *pod, const struct rp_manifest *manifest)
{
    size_t cursor = 0;
    struct departure *departure;
    while ((departure = rp_table_next(pod->checks->state[CHECK_DELETED], &cursor)) != NULL) {
        if (rp_manifest_deletion(manifest, departure->version->path) != departure->index) {
            departure->count = 0;
        }
    }
}

const struct checker checker_deleted = {
    .cluster_bytes = sizeof(struct rp_table),
    .on[RP_SEE_FLUSH_QUEUED] = on_queued,
    .on[RP_SEE_FILE_REGISTERED] = on_registered,
    .on[RP_SEE_FILE_DELETED] = on_deleted,
    .history_changed = on_history_changed,
};
