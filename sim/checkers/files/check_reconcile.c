/* What anti-entropy may delete, and when: reconcile-conservative. Judged by truth: the configuration,
 * the disks, the commit, and true time, not by what the node believes. */
#include "protocol/maintenance/reconcile.h"
#include "sim/checkers/files/files.h"

/* A node's clock may run that much slower than true time and still be right about a grace. */
#define DRIFT_SHARE 1000

/* When a file appeared on the pod's disk; kept only where reconciliation is on. The pod's state is a table
 * of them. */
struct appearance {
    struct rp_view path;
    rp_time_ns at_ns;
};

/* An entry that the run deletes, and its LSN in truth. */
struct dropped {
    struct rp_view path;
    uint64_t lsn;
};

/* The version of a path whose entry a reconciliation last decided to delete. The cluster's state is a table of them. */
struct orphan {
    struct rp_view path;
    const struct sim_version *version;
    bool is_lost; /* no node that the reconciliation could ask had its rows */
};

/* State for a life of a pod: the run of anti-entropy. */
struct run {
    bool is_running, is_act, is_listed, is_manifest_swept;
    bool is_listing;
    rp_time_ns began_ns; /* by check_clock */
    uint64_t action_count;
    struct rp_table dropped; /* -> struct dropped */
};

#define VIOLATE(pod, what, text, seen)                                                             \
    check_violate(pod, SIM_PROP_RECONCILE_CONSERVATIVE, what, "%.*s is deleted " text,             \
                  CHECK_TEXT((seen)->path))

/* ---- Ages ----------------------------------------------------------------------------------------- */

static void on_visible(struct check_pod *pod, struct rp_view path)
{
    if (pod->config->is_reconciliation_enabled) {
        struct appearance *appearance =
            check_record(pod->state[CHECK_RECONCILE], pod->checks->alloc, path, sizeof *appearance);
        appearance->at_ns = check_now(pod->checks);
    }
}

static void on_vanished(struct check_pod *pod, struct rp_view path)
{
    check_forget(pod->state[CHECK_RECONCILE], path);
}

/* True time since the file appeared, or the entry was committed; 0: not that version. */
static rp_time_ns true_age(struct check_pod *pod, const struct rp_observation *seen)
{
    rp_time_ns now_ns = check_now(pod->checks);
    if (seen->value == RP_RECONCILE_FILE) {
        const struct appearance *appearance = rp_table_get(pod->state[CHECK_RECONCILE], seen->path);
        return appearance == NULL ? now_ns : now_ns - appearance->at_ns;
    }
    const struct sim_truth_file *file = check_committed(pod, seen->path);
    if (check_is_current(pod) && (file == NULL || file->lsn != seen->lsn)) {
        return now_ns; /* the entry is a waiting output, or is gone and the command will be refused */
    }
    return file != NULL ? now_ns - file->commit_ns : 0;
}

/* behaviour.md 12.3: `current` goes by its listing. Returns true if a deleted file's name got other contents during the
 * run, and these are not a flush that awaits its registration. */
static bool has_appeared_in_run(struct check_pod *pod, const struct rp_observation *seen,
                                rp_time_ns age_ns)
{
    return seen->value == RP_RECONCILE_FILE && check_is_current(pod) &&
           age_ns <= check_now(pod->checks) - pod->process.observed[RP_SEE_RECONCILE_BEGIN].at_ns &&
           !(check_flush_is_unheard_of(pod, seen->path) && check_flush_is_here(pod, seen->path));
}

/* Older than the grace, truly, and known to be: an age that the node cannot know is none. */
static void check_age(struct check_pod *pod, const struct rp_observation *seen)
{
    rp_time_ns grace_ns = pod->config->reconciliation_grace_ns;
    rp_time_ns true_ns = true_age(pod, seen);
    if (seen->value2 < grace_ns) {
        VIOLATE(pod, "age/unknown", "without proof that its grace period has expired", seen);
    } else if (true_ns + true_ns / DRIFT_SHARE < grace_ns &&
               !has_appeared_in_run(pod, seen, true_ns)) {
        VIOLATE(pod, "age/young", "before its grace period has expired", seen);
    }
}

/* ---- Order and mode --------------------------------------------------------------------------------- */

static void check_mode(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct run *run = pod->process_state[CHECK_RECONCILE];
    bool is_allowed =
        pod->config->is_reconciliation_enabled && !pod->config->is_reconciliation_dry_run;
    if (!run->is_running || !run->is_act || !is_allowed) {
        VIOLATE(pod, "mode", "although the configuration or the request forbids it", seen);
    } else if (!run->is_listed) {
        VIOLATE(pod, "listing", "before the listing was complete", seen);
    } else if (seen->value == RP_RECONCILE_FILE && !run->is_manifest_swept) {
        VIOLATE(pod, "order", "before the manifest sweep was complete", seen);
    } else if (run->action_count > pod->config->reconciliation_delete_cap) {
        VIOLATE(pod, "cap", "beyond the deletion limit of one run", seen);
    }
}

/* ---- The second look -------------------------------------------------------------------------------- */

/* A liar's copy is worth nothing to anybody who asks it. `current` also waits for the nodes that its manifest lists.
 * It cannot tell a twin from a lost disk if that is down, or has no record of its own yet (behaviour.md 16). */
static bool is_to_be_asked(struct check_pod *pod, const struct check_pod *other)
{
    const bool asks = check_traits(pod)->reconciliation == RP_RECONCILE_HELD_NOWHERE;
    const bool is_awaited =
        asks && !sim_pod_is_gone(other->pod) && !sim_pod_has_twin(other->pod) &&
        rp_manifest_node(check_manifest_of(pod), sim_pod_goes_by(other->pod)) != NULL;
    return (sim_pod_is_up(other->pod) || is_awaited) && !sim_pod_is_hostile(other->pod) &&
           !(asks && other != pod && check_lost_is_displaced(pod, other));
}

static bool is_held(struct check_pod *pod, const struct rp_observation *seen)
{
    struct check_pod *other = pod->checks->pods;
    while (other != NULL &&
           !(is_to_be_asked(pod, other) && check_store_holds(other, seen->path, seen->sha256))) {
        other = other->next;
    }
    return other != NULL;
}

bool check_reconcile_has_written_off(const struct check_pod *pod, const struct sim_rows *rows)
{
    bool is_lost = false;
    for (size_t row = 0; row < rows->holder_count; row += 1) {
        const struct sim_version *holder = rows->holders[row];
        const struct orphan *orphan =
            rp_table_get(pod->checks->state[CHECK_RECONCILE], holder->path);
        if (check_is_committed(pod, holder)) {
            return false;
        }
        is_lost = is_lost || (orphan != NULL && orphan->version == holder && orphan->is_lost);
    }
    return is_lost;
}

static void check_entry_gone(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    if (entry == NULL || entry->lsn != seen->lsn) {
        VIOLATE(pod, "confirm/entry", "in a version that is not in the manifest", seen);
    } else if (entry->origin_node_id.length_bytes != 0 &&
               sim_pod_went_by(pod->pod, entry->origin_node_id).length_bytes == 0) {
        VIOLATE(pod, "foreign", "from the manifest by a node other than its origin", seen);
    }
    if (is_held(pod, seen)) {
        VIOLATE(pod, "held", "from the manifest although a node has it", seen);
    }
}

/* 0: it is not in the committed manifest. */
static uint64_t committed_lsn(struct check_pod *pod, struct rp_view path)
{
    const struct sim_truth_file *file = check_committed(pod, path);
    return file == NULL ? 0 : file->lsn;
}

/* The path may get a new version while the deletion is on its way to the log. Older releases then delete that one. */
static void on_file_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct orphan *orphan = rp_table_get(pod->checks->state[CHECK_RECONCILE], seen->path);
    if (orphan == NULL || !check_are_all_current(pod) || !check_is_first_callback(pod, seen)) {
        return;
    }
    const struct sim_truth_file *file = CHECK_TRUE_FILE(pod, seen->path);
    if (file->departure == SIM_TIDIED_AWAY && file->version != orphan->version) {
        VIOLATE(pod, "applied/other", "in a version other than the orphaned one", seen);
    }
}

/* The manifest sweep is complete when its deletions are committed, whatever the node says. */
static bool are_all_dropped(struct check_pod *pod)
{
    const struct run *run = pod->process_state[CHECK_RECONCILE];
    size_t cursor = 0;
    const struct dropped *dropped = rp_table_next(&run->dropped, &cursor);
    while (dropped != NULL &&
           (dropped->lsn == 0 || committed_lsn(pod, dropped->path) != dropped->lsn)) {
        dropped = rp_table_next(&run->dropped, &cursor);
    }
    return dropped == NULL;
}

static void on_delete(struct check_pod *pod, const struct rp_observation *seen)
{
    struct run *run = pod->process_state[CHECK_RECONCILE];
    run->action_count += 1;
    check_reached(pod, SIM_PROP_RECONCILE_CONSERVATIVE);
    check_mode(pod, seen);
    check_age(pod, seen);
    if (seen->value == RP_RECONCILE_ENTRY) {
        check_entry_gone(pod, seen);
        struct dropped *dropped =
            check_record(&run->dropped, &pod->memory.alloc, seen->path, sizeof *dropped);
        dropped->lsn = committed_lsn(pod, seen->path);
        struct orphan *orphan = check_record(pod->checks->state[CHECK_RECONCILE],
                                             pod->checks->alloc, seen->path, sizeof *orphan);
        orphan->version = CHECK_VERSION(pod, seen->path, seen->sha256);
        orphan->is_lost = check_is_current(pod) && !is_held(pod, seen) &&
                          !rp_manifest_has_replaced_any(check_manifest_of(pod), seen->path);
    } else if (check_entry(pod, seen->path) != NULL) {
        VIOLATE(pod, "confirm/file", "from disk although it is in the manifest", seen);
    } else if (check_is_current(pod) && CHECK_TRUE_FILE(pod, seen->path) == NULL) {
        VIOLATE(pod, "unregistered", "from disk although it was never registered", seen);
    }
}

bool check_reconcile_is_running(const struct check_pod *pod)
{
    const struct run *run = pod->process_state[CHECK_RECONCILE];
    return run->is_running;
}

/* The listing and the whole run each have a time limit. */
static void check_duration(struct check_pod *pod)
{
    const struct run *run = pod->process_state[CHECK_RECONCILE];
    rp_time_ns took_ns = check_clock(pod) - run->began_ns;
    rp_time_ns limit_ns = pod->config->reconciliation_run_timeout_ns;
    if (run->is_listing && pod->config->reconciliation_list_timeout_ns < limit_ns) {
        limit_ns = pod->config->reconciliation_list_timeout_ns;
    }
    if (run->is_running && took_ns > limit_ns + CHECK_TIMER_SLACK_NS) {
        check_violate(pod, SIM_PROP_EVERY_WAIT_BOUNDED, "reconcile",
                      "a reconciliation %s took %llu ms; the limit is %llu",
                      run->is_listing ? "listing" : "run", CHECK_MS(took_ns), CHECK_MS(limit_ns));
    }
}

static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    (void)idle;
    check_duration(pod);
}

static void on_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct run *run = pod->process_state[CHECK_RECONCILE];
    check_forget_all(&run->dropped);
    *run = (struct run){.is_running = true,
                        .is_listing = true,
                        .is_act = seen->value2 != 0,
                        .began_ns = check_clock(pod)};
}

static void on_listed(struct check_pod *pod, const struct rp_observation *seen)
{
    struct run *run = pod->process_state[CHECK_RECONCILE];
    check_duration(pod);
    run->is_listing = false;
    run->is_listed = seen->value2 != 0;
}

static void on_swept(struct check_pod *pod, const struct rp_observation *seen)
{
    struct run *run = pod->process_state[CHECK_RECONCILE];
    run->is_manifest_swept =
        run->is_manifest_swept || (seen->value == RP_RECONCILE_ENTRY && are_all_dropped(pod));
}

static void on_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct run *run = pod->process_state[CHECK_RECONCILE];
    (void)seen;
    check_duration(pod);
    run->is_running = false;
}

const struct checker checker_reconcile = {
    .cluster_bytes = sizeof(struct rp_table),
    .pod_bytes = sizeof(struct rp_table),
    .on[RP_SEE_FILE_DELETED] = on_file_deleted,
    .process_bytes = sizeof(struct run),
    .on[RP_SEE_RECONCILE_BEGIN] = on_begin,
    .on[RP_SEE_RECONCILE_LISTED] = on_listed,
    .on[RP_SEE_RECONCILE_DELETE] = on_delete,
    .on[RP_SEE_RECONCILE_SWEPT] = on_swept,
    .on[RP_SEE_RECONCILE_END] = on_end,
    .idle = on_idle,
    .appeared = on_visible,
    .vanished = on_vanished,
};
