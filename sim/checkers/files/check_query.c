/* Checks query-complete for the number of missing files that a node of `current` reports, as in its metrics.
 *
 * The node is asked when its walk ends, at each query of the scenario, and when the cluster is idle. Its answer must
 * lie between two counts over its own manifest: the files that it certainly knows to be missing, and those that it
 * may believe to be missing. The two are equal unless a file is being fetched or is damaged. */
#include "sim/checkers/files/files.h"

/* State for one process. */
struct query_state {
    bool is_due;          /* query the node before its next step */
    uint64_t ready_index; /* the applied index when the node first became ready */
    uint32_t damage_rank; /* the number of damaged files recorded for the pod by that time */
    struct check_marks
        unverified; /* 1: the node's last look did not find the file, or another is queued */
};

struct missing_count_bounds {
    uint64_t count_min, count_max;
};

/* ---- The node's knowledge -------------------------------------------------------------------- */

/* Returns true if the disk has neither the file nor all of its sources, and no fault removed them unnoticed. */
static bool is_surely_missing(struct check_pod *pod, const struct sim_version *version)
{
    if (check_stored(pod, version->path) != NULL || check_store_is_exempt(pod, version->path)) {
        return false;
    }
    for (size_t row = 0; row < version->source_count; row += 1) {
        const struct sim_version *source = version->sources[row];
        /* behaviour.md 12.1: a later deletion of its name makes the manifest forget that this was a source. */
        const struct rp_file_entry *deletion =
            rp_manifest_last_deletion(check_manifest_of(pod), source->path);
        if ((deletion == NULL || rp_view_equal(deletion->origin_node_id, version->path)) &&
            is_surely_missing(pod, source)) {
            return true;
        }
    }
    return version->source_count == 0;
}

/* Returns true if the file is intact and the node is not about to verify it. */
static bool is_intact_and_not_queued(struct check_pod *pod, const struct sim_version *version)
{
    return !check_is_announced(pod, version->path) &&
           check_store_damage(pod, version->path) == NULL &&
           check_store_holds(pod, version->path, version->sha256);
}

/* Returns true if the node must have a copy of this merge source to read in place of the merge output. That is not
 * certain for a source merged before catch-up ended, which catch-up skips, nor after disk damage, when the node may
 * have dropped the source in favour of a merge output that is now gone. Nor does it rely on a copy that it could not
 * read, or that it was about to check again. */
static bool must_have_merge_source(struct check_pod *pod, const struct sim_version *source)
{
    const struct query_state *query_state = pod->process_state[CHECK_QUERY];
    const struct rp_file_entry *replaced =
        rp_manifest_replaced(check_manifest_of(pod), source->path);
    return replaced != NULL && replaced->lsn > query_state->ready_index &&
           replaced->lsn > rp_manifest_forgotten_index(check_manifest_of(pod)) &&
           pod->damage_rank == query_state->damage_rank &&
           check_marks_get(pod, &query_state->unverified, source->path) == 0;
}

/* behaviour.md 12.1: queries read the rows from the file itself, or from all files that were merged into it. */
static bool are_rows_surely_readable(struct check_pod *pod, const struct sim_version *version)
{
    if (is_intact_and_not_queued(pod, version)) {
        return true;
    }
    for (size_t row = 0; row < version->source_count; row += 1) {
        const struct sim_version *source = version->sources[row];
        if (!must_have_merge_source(pod, source) || !are_rows_surely_readable(pod, source)) {
            return false;
        }
    }
    return sim_version_is_merge(version);
}

/* Returns true if the node has checked each file of its manifest, except those in its queue. */
static bool has_checked_all_local_files(struct check_pod *pod)
{
    struct rp_node_inspection inspection;
    rp_node_inspect(sim_pod_node(pod->pod), &inspection);
    return pod->process.is_ready && !pod->process.is_stopping && check_has_catchup(pod) &&
           !inspection.is_missing_any && !check_has_disk_fault(pod);
}

/* ---- Counting ---------------------------------------------------------------------------------- */

/* behaviour.md 1.8: no query reads a merge output that still waits for its sources. */
static struct missing_count_bounds compute_missing_count_bounds(struct check_pod *pod,
                                                                struct rp_view prefix)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    bool knows_disk = has_checked_all_local_files(pod);
    struct missing_count_bounds bounds = {0};
    struct check_files files = {.manifest = manifest};
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        if (rp_view_starts_with(entry->path, prefix) &&
            !rp_manifest_is_waiting(manifest, entry->path)) {
            const struct sim_version *version = CHECK_VERSION(pod, entry->path, entry->sha256);
            bool is_known = version != NULL && version->length_bytes == (uint64_t)entry->size_bytes;
            bounds.count_min += is_known && is_surely_missing(pod, version);
            bounds.count_max += !(is_known && knows_disk && are_rows_surely_readable(pod, version));
        }
    }
    return bounds;
}

/* ---- Asking ------------------------------------------------------------------------------------ */

static void query_and_check_missing_count(struct check_pod *pod, struct rp_view prefix)
{
    struct rp_query_answer answer = rp_node_query(sim_pod_node(pod->pod), prefix);
    check_require(
        pod, SIM_PROP_QUERY_COMPLETE, answer.is_complete == (answer.missing_count == 0),
        "answer/complete", "the node counts %llu missing files but reports its answer as %s",
        (unsigned long long)answer.missing_count, answer.is_complete ? "complete" : "incomplete");
    if (answer.missing_count == 0 && sim_truth_missing_count(CHECK_TRUTH(pod), pod->pod) == 0) {
        return;
    }
    struct missing_count_bounds bounds = compute_missing_count_bounds(pod, prefix);
    bool is_low = answer.missing_count < bounds.count_min;
    if (is_low || answer.missing_count > bounds.count_max) {
        check_violate(
            pod, SIM_PROP_QUERY_COMPLETE, is_low ? "answer/too-few" : "answer/too-many",
            "the node counts %llu missing files under \"%.*s\", but at %s %llu are missing",
            (unsigned long long)answer.missing_count, CHECK_TEXT(prefix), is_low ? "least" : "most",
            (unsigned long long)(is_low ? bounds.count_min : bounds.count_max));
    }
}

/* behaviour.md 11: with query_gate_on_catchup, a node refuses queries exactly while it is not ready. */
static void check_gate(struct check_pod *pod, bool is_gated)
{
    bool has_gate =
        pod->config->is_query_gate_on_catchup && pod->config->is_replication_catchup_enabled;
    if (!has_gate) {
        check_switched_on(pod, !is_gated, "refuses queries",
                          pod->config->is_query_gate_on_catchup ? "replication_catchup_enabled"
                                                                : "query_gate_on_catchup");
    } else if (is_gated == pod->process.is_ready && !pod->process.is_stop_asked) {
        check_violate(pod, is_gated ? SIM_PROP_STAYS_READY : SIM_PROP_QUERY_COMPLETE, "gate",
                      is_gated ? "the node is ready but refuses queries"
                               : "the query gate accepts queries before the node is ready");
    }
}

/* Asks the node for its missing-file count, for all paths and then for the first path only. Skips a node that
 * refuses queries, because asking would increase its count of refused queries. */
static void on_query(struct check_pod *pod)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (manifest == NULL) {
        return;
    }
    bool is_gated = rp_node_is_query_gated(sim_pod_node(pod->pod));
    check_gate(pod, is_gated);
    if (is_gated || check_traits(pod)->presence != RP_PRESENT_VERIFIED) {
        return;
    }
    const struct rp_file_entry *first = NULL;
    query_and_check_missing_count(pod, rp_view_text(""));
    if (rp_manifest_page(manifest, rp_view_make(NULL, 0), &first, 1) == 1) {
        query_and_check_missing_count(pod, first->path);
        rp_file_entry_release(first);
    }
}

static void on_step(struct check_pod *pod)
{
    struct query_state *query_state = pod->process_state[CHECK_QUERY];
    if (query_state->is_due) {
        query_state->is_due = false;
        on_query(pod);
    }
}

/* Schedules a query for the end of catch-up's manifest walk, when the most files are missing. The node is still
 * handling an event here, so the query waits until just before its next event. */
static void on_catchup_walk_end(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct query_state *query_state = pod->process_state[CHECK_QUERY];
    query_state->is_due = true;
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct query_state *query_state = pod->process_state[CHECK_QUERY];
    if (query_state->ready_index == 0) {
        query_state->ready_index = pod->process.applied_index;
        query_state->damage_rank = pod->damage_rank;
    }
}

static void on_verdict(struct check_pod *pod, const struct rp_observation *seen)
{
    struct query_state *query_state = pod->process_state[CHECK_QUERY];
    const bool is_unverified =
        seen->kind == RP_SEE_ABSENT || seen->kind == RP_SEE_ANNOUNCED || seen->error != 0;
    check_marks_set(pod, &query_state->unverified, seen->path, is_unverified);
}

static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    (void)idle;
    on_query(pod);
}

const struct checker checker_query = {
    .process_bytes = sizeof(struct query_state),
    .on[RP_SEE_WALK_END] = on_catchup_walk_end,
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_ANNOUNCED] = on_verdict,
    .on[RP_SEE_ABSENT] = on_verdict,
    .on[RP_SEE_PRESENT] = on_verdict,
    .on[RP_SEE_PUBLISHED] = on_verdict,
    .idle = on_idle,
    .step = on_step,
    .query = on_query,
};
