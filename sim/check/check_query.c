/* The number of files that a node of `current` says it lacks, as in its metrics: query-complete.
 *
 * The node is asked when its walk has ended, at each query of the story, and at rest. Its answer must lie between two
 * counts over its own manifest: of the files whose rows it cannot believe to have, and of those whose rows it need not
 * know to have. Where nothing is under way or damaged, the two are equal. */
#include "sim/check/files/files.h"

/* State for a life of a pod. */
struct asking {
    bool is_due;          /* before the node's next step */
    uint64_t ready_index; /* applied when it first became ready */
    uint32_t damage_rank; /* of the pod by then */
};

struct bounds {
    uint64_t least_count, most_count;
};

/* ---- What the node can know -------------------------------------------------------------------- */

/* Neither the file is on the disk nor all that was merged into it, and no hand took them unseen. */
static bool is_surely_missing(struct check_pod *pod, const struct sim_version *version)
{
    if (check_stored(pod, version->path) != NULL || check_store_is_exempt(pod, version->path)) {
        return false;
    }
    for (size_t row = 0; row < version->source_count; row += 1) {
        if (is_surely_missing(pod, version->sources[row])) {
            return true;
        }
    }
    return version->source_count == 0;
}

/* Intact, and the node is not about to look at it. */
static bool is_surely_here(struct check_pod *pod, const struct sim_version *version)
{
    const struct check_path *record = check_path_find(pod, version->path);
    return (record == NULL || record->owed_count == 0) &&
           check_store_damage(pod, version->path) == NULL &&
           check_store_holds(pod, version->path, version->sha256);
}

/* Catch-up looks at no file that is merged away by its end. After damage the node may have given a copy up for a merged
 * file that is gone again. */
static bool may_stand_in(struct check_pod *pod, const struct sim_version *source)
{
    const struct asking *asking = pod->process_state[CHECK_QUERY];
    const struct rp_file_entry *replaced =
        rp_manifest_replaced(check_manifest_of(pod), source->path);
    return replaced != NULL && replaced->lsn > asking->ready_index &&
           pod->damage_rank == asking->damage_rank;
}

/* behaviour.md 12.1: in the file itself, or in all that were merged into it. */
static bool is_surely_read(struct check_pod *pod, const struct sim_version *version)
{
    if (is_surely_here(pod, version)) {
        return true;
    }
    for (size_t row = 0; row < version->source_count; row += 1) {
        const struct sim_version *source = version->sources[row];
        if (!may_stand_in(pod, source) || !is_surely_read(pod, source)) {
            return false;
        }
    }
    return sim_version_is_merge(version);
}

/* Has it looked at each file of its manifest, but for those in its queue? */
static bool knows_its_disk(struct check_pod *pod)
{
    struct rp_node_inspection inspection;
    rp_node_inspect(sim_pod_node(pod->pod), &inspection);
    return pod->process.is_ready && !pod->process.is_stopping && check_has_catchup(pod) &&
           !inspection.is_missing_any && !check_has_disk_fault(pod);
}

/* ---- Counting ---------------------------------------------------------------------------------- */

static bool starts_with(struct rp_view path, struct rp_view prefix)
{
    return path.length_bytes >= prefix.length_bytes &&
           rp_view_equal(rp_view_make(path.bytes, prefix.length_bytes), prefix);
}

static void count_entry(struct check_pod *pod, const struct rp_file_entry *entry, bool knows_disk,
                        struct bounds *bounds)
{
    const struct sim_version *version = CHECK_VERSION(pod, entry->path, entry->sha256);
    bool is_known = version != NULL && version->is_known &&
                    version->length_bytes == (uint64_t)entry->size_bytes;
    bounds->least_count += is_known && is_surely_missing(pod, version);
    bounds->most_count += !(is_known && knows_disk && is_surely_read(pod, version));
}

/* behaviour.md 1.8: no query reads a file that waits. */
static struct bounds bounds_of(struct check_pod *pod, struct rp_view prefix)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    bool knows_disk = knows_its_disk(pod);
    struct bounds bounds = {0};
    struct check_files files;
    check_files_begin(&files, manifest);
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        if (starts_with(entry->path, prefix) && !rp_manifest_is_waiting(manifest, entry->path)) {
            count_entry(pod, entry, knows_disk, &bounds);
        }
    }
    return bounds;
}

/* ---- Asking ------------------------------------------------------------------------------------ */

static void ask(struct check_pod *pod, struct rp_view prefix)
{
    struct rp_query_answer answer = rp_node_query(sim_pod_node(pod->pod), prefix);
    check_reached(pod, SIM_PROP_QUERY_COMPLETE);
    if (answer.is_complete != (answer.missing_count == 0)) {
        check_violate(pod, SIM_PROP_QUERY_COMPLETE, "answer/complete",
                      "the node counts %llu missing files, and calls its answer %s",
                      (unsigned long long)answer.missing_count,
                      answer.is_complete ? "complete" : "incomplete");
    }
    if (answer.missing_count == 0 && sim_truth_missing_count(CHECK_TRUTH(pod), pod->pod) == 0) {
        return;
    }
    struct bounds bounds = bounds_of(pod, prefix);
    bool is_low = answer.missing_count < bounds.least_count;
    if (is_low || answer.missing_count > bounds.most_count) {
        check_violate(pod, SIM_PROP_QUERY_COMPLETE, is_low ? "answer/too-few" : "answer/too-many",
                      "the node counts %llu missing files under \"%.*s\", and lacks at %s %llu",
                      (unsigned long long)answer.missing_count, CHECK_TEXT(prefix),
                      is_low ? "least" : "most",
                      (unsigned long long)(is_low ? bounds.least_count : bounds.most_count));
    }
}

/* About all files, and about the first alone. A gate would count the question as a refused query. */
static void on_query(struct check_pod *pod)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (manifest == NULL || check_traits(pod)->presence != RP_PRESENT_VERIFIED ||
        rp_node_is_query_gated(sim_pod_node(pod->pod))) {
        return;
    }
    const struct rp_file_entry *first = NULL;
    ask(pod, rp_view_text(""));
    if (rp_manifest_page(manifest, rp_view_make(NULL, 0), &first, 1) == 1) {
        ask(pod, first->path);
        rp_file_entry_release(first);
    }
}

static void on_step(struct check_pod *pod)
{
    struct asking *asking = pod->process_state[CHECK_QUERY];
    if (asking->is_due) {
        asking->is_due = false;
        on_query(pod);
    }
}

/* Most files are missing now, if any are. The node is in the middle of a step, and cannot be asked yet. */
static void on_walk_end(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct asking *asking = pod->process_state[CHECK_QUERY];
    asking->is_due = true;
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct asking *asking = pod->process_state[CHECK_QUERY];
    if (asking->ready_index == 0) {
        asking->ready_index = pod->process.applied_index;
        asking->damage_rank = pod->damage_rank;
    }
}

static void rest(struct check_pod *pod, struct check_idle *rest)
{
    (void)rest;
    on_query(pod);
}

const struct checker checker_query = {
    .process_bytes = sizeof(struct asking),
    .on[RP_SEE_WALK_END] = on_walk_end,
    .on[RP_SEE_READY] = on_ready,
    .idle = rest,
    .step = on_step,
    .query = on_query,
};
