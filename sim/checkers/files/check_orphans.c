/* Checks that a reconciliation of `current` finds all orphans and reports true counts (reconcile-conservative).
 *
 * The counts of a listing are judged if neither the disk nor the file manifest changed meanwhile. */
#include "protocol/maintenance/reconcile.h"
#include "sim/checkers/common/checker.h"

/* One of a process's first runs may take over a listing that began earlier, unobserved (reconcile.h). */
#define ADOPTING_RUN_MAX 2u

/* State for one process. Times are by the node's clock. */
struct orphans_state {
    rp_time_ns changed_ns; /* the last change of the disk or the manifest */
    rp_time_ns ended_ns;   /* the end of the previous run */
    /* Upper bounds for the current run: the entries that it proposed to delete, and the files that went. */
    uint64_t entry_count, file_count;
};

static void on_change(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    struct orphans_state *state = pod->process_state[CHECK_ORPHANS];
    if (pod->config->is_reconciliation_enabled && pod->process.is_open) {
        state->changed_ns = sim_pod_clock_ns(pod->pod);
    }
}

static void on_appeared(struct check_pod *pod, struct rp_view path)
{
    (void)path;
    on_change(pod, NULL);
}

static void on_vanished(struct check_pod *pod, struct rp_view path)
{
    (void)path;
    struct orphans_state *state = pod->process_state[CHECK_ORPHANS];
    state->file_count += 1;
    on_change(pod, NULL);
}

static void check_count(struct check_pod *pod, const char *name, uint64_t count, uint64_t min,
                        uint64_t max)
{
    if (count < min || count > max) {
        check_violate(pod, SIM_PROP_RECONCILE_CONSERVATIVE, "report",
                      "a reconciliation reports %llu %s, but there are %s %llu",
                      (unsigned long long)count, name, count < min ? "at least" : "at most",
                      (unsigned long long)(count < min ? min : max));
    }
}

static void check_entries_without_file(struct check_pod *pod,
                                       const struct rp_reconcile_report *report)
{
    uint64_t count = 0;
    struct check_files files = {.manifest = check_manifest_of(pod)};
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        count += (entry->origin_node_id.length_bytes == 0 ||
                  rp_view_equal(entry->origin_node_id, sim_pod_id(pod->pod))) &&
                 check_stored(pod, entry->path) == NULL;
    }
    check_count(pod, "entries without a file", report->orphan_manifest_count, count, count);
}

/* A file with a short path is found only in a database that the manifest knows, and a young one is not yet an orphan. */
static void check_files_without_entry(struct check_pod *pod,
                                      const struct rp_reconcile_report *report)
{
    uint64_t min = 0, max = 0;
    struct rp_view name = {0};
    while (sim_store_names(sim_pod_store(pod->pod), name, &name, 1) == 1) {
        bool is_orphan = check_entry(pod, name) == NULL && rp_reconcile_is_candidate(name);
        min += is_orphan && rp_reconcile_is_managed(name) && !report->is_truncated;
        max += is_orphan;
    }
    min -= min < report->young_count ? min : report->young_count;
    check_count(pod, "old files without an entry", report->orphan_storage_count, min, max);
}

static void on_listed(struct check_pod *pod, const struct rp_observation *seen)
{
    struct orphans_state *state = pod->process_state[CHECK_ORPHANS];
    const struct rp_reconcile_report *report = seen->report;
    state->entry_count = state->file_count = 0;
    if (report == NULL || report->is_partial || !check_is_current(pod) ||
        state->changed_ns >=
            (report->number > ADOPTING_RUN_MAX ? report->began_ns : state->ended_ns)) {
        return;
    }
    const uint64_t count = rp_manifest_file_count(check_manifest_of(pod));
    check_count(pod, "entries", report->entry_count, count, count);
    check_entries_without_file(pod, report);
    check_files_without_entry(pod, report);
}

static void on_delete(struct check_pod *pod, const struct rp_observation *seen)
{
    struct orphans_state *state = pod->process_state[CHECK_ORPHANS];
    state->entry_count += seen->value == RP_RECONCILE_ENTRY;
    state->file_count += seen->value == RP_RECONCILE_FILE && check_stored(pod, seen->path) == NULL;
}

/* A run that acts and completes has deleted each orphan that is old enough, or has counted why it kept it. */
static void on_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct orphans_state *state = pod->process_state[CHECK_ORPHANS];
    const struct rp_reconcile_report *report = seen->report;
    state->ended_ns = sim_pod_clock_ns(pod->pod);
    if (report == NULL || !check_is_current(pod)) {
        return;
    }
    check_count(pod, "deleted entries", report->deleted_manifest_count, 0, state->entry_count);
    check_count(pod, "deleted files", report->deleted_storage_count, 0, state->file_count);
    if (report->is_act && report->end == RP_RECONCILE_COMPLETE && !report->is_truncated) {
        check_count(pod, "orphans as deleted or kept",
                    report->deleted_manifest_count + report->deleted_storage_count +
                        report->young_count + report->held_count + report->recheck_kept_count +
                        report->error_count,
                    report->orphan_manifest_count + report->orphan_storage_count, UINT64_MAX);
    }
}

const struct checker checker_orphans = {
    .process_bytes = sizeof(struct orphans_state),
    .on[RP_SEE_APPLIED] = on_change,
    .on[RP_SEE_RESTORED] = on_change,
    .on[RP_SEE_RECONCILE_LISTED] = on_listed,
    .on[RP_SEE_RECONCILE_DELETE] = on_delete,
    .on[RP_SEE_RECONCILE_END] = on_end,
    .appeared = on_appeared,
    .vanished = on_vanished,
};
