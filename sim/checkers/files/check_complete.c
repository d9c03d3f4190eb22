/* Checks stays-complete: how long a ready node may answer queries without a committed file.
 *
 * No pass scans all files. A file that a ready node is missing a minute after its commit, or has lost, is checked
 * every minute until it arrives or is no longer needed. Time counts only while nothing prevents a fetch. */
#include "sim/checkers/files/files.h"
#include "sim/checkers/common/converge.h"
#include "sim/truth/recover.h"

#define CHECK_INTERVAL_NS (60 * RP_NS_PER_S)
/* At most this many missing files are tracked when a node becomes ready. */
#define MISSING_MAX 256u

struct missing_file_watch {
    struct missing_file_watch *next;
    struct check_pod *pod; /* NULL for a new file, which any node may be missing */
    rp_time_ns due_ns;
    rp_time_ns since_ns; /* since when the file has been fetchable, or RP_TIME_NEVER */
    const struct sim_truth_file *file;
    uint64_t lsn; /* log index that identifies the missing version of the file */
};

/* The cluster-wide queue of missing files to recheck. All entries wait equally long, so the first one is due first. */
struct missing_file_watch_queue {
    struct missing_file_watch *first, **end;
};

static void schedule_watch_recheck(struct sim_checks *checks, struct missing_file_watch *watch)
{
    struct missing_file_watch_queue *watches = checks->state[CHECK_COMPLETE];
    watch->due_ns = check_now(checks) + CHECK_INTERVAL_NS;
    watch->next = NULL;
    if (watches->first == NULL) {
        watches->end = &watches->first;
    }
    *watches->end = watch;
    watches->end = &watch->next;
}

static void watch_missing_file(struct sim_checks *checks, struct check_pod *pod,
                               const struct sim_truth_file *file)
{
    struct missing_file_watch *watch = sim_allocate(checks->alloc, sizeof *watch);
    *watch = (struct missing_file_watch){
        .pod = pod, .since_ns = RP_TIME_NEVER, .file = file, .lsn = file->lsn};
    schedule_watch_recheck(checks, watch);
}

/* Returns true for a corrupt file of the right size. Only the daily scrub is expected to find such a file. */
static bool is_silently_corrupt(struct check_pod *pod, const struct sim_truth_file *file)
{
    const struct sim_content *content = check_stored(pod, file->path);
    return content != NULL && content->length_bytes == (uint64_t)file->size_bytes &&
           check_store_is_exempt(pod, file->path);
}

static bool is_ready_but_missing_file(struct check_pod *pod, const struct sim_truth_file *file)
{
    return pod->process.is_ready && !pod->process.is_stopping &&
           pod->config->is_replication_enabled &&
           !sim_truth_holds(CHECK_TRUTH(pod), pod->pod, file) && !is_silently_corrupt(pod, file);
}

/* Returns the time within which a node notices by itself that it lacks a file: two comparisons of names, since one may
 * fail, or the longest pause between rescans. That is ten minutes by default. */
static rp_time_ns notice_time_ns(const struct check_pod *pod)
{
    const struct rp_limits *limits = &check_traits(pod)->limits;
    const uint32_t names_s = 2 * limits->names_s + 20,
                   rescan_s = RP_RESCAN_GROWTH * limits->rescan_s;
    return (names_s > rescan_s ? names_s : rescan_s) * RP_NS_PER_S;
}

/* Reports a file that has been missing for too long while it could have been fetched. */
static void check_missing_file_duration(struct missing_file_watch *watch)
{
    const struct sim_truth_file *file = watch->file;
    struct check_pod *pod = watch->pod;
    struct sim_world *world = pod->checks->world;
    rp_time_ns now_ns = check_now(pod->checks);
    uint64_t rate = 0;
    check_reached(pod, SIM_PROP_STAYS_COMPLETE);
    bool can_know =
        pod->process.applied_index >= file->lsn ||
        (sim_world_leader(world) != NULL && sim_recover_reaches_leader(world, pod->pod)) ||
        (sim_recover_leader(world) == SIM_RECOVER_LEADER_POSSIBLE &&
         !sim_recover_has_fault(world, SIM_NET_DISTANCE_IS_FAULT));
    if (!can_know || !sim_recover_is_within_reach(world, pod->pod, file, &rate) ||
        sim_converge_is_unbounded(world, file)) {
        watch->since_ns = RP_TIME_NEVER;
        return;
    }
    watch->since_ns = watch->since_ns == RP_TIME_NEVER ? now_ns : watch->since_ns;
    rp_time_ns passed_ns = now_ns - watch->since_ns;
    rp_time_ns notice_ns = notice_time_ns(pod);
    if (passed_ns > notice_ns && passed_ns > notice_ns + sim_world_converge_at(world, rate)) {
        check_violate(pod, SIM_PROP_STAYS_COMPLETE, "missing",
                      "the node has served queries for %llu min without fetching %.*s",
                      (unsigned long long)(passed_ns / CHECK_INTERVAL_NS), CHECK_TEXT(file->path));
        watch->since_ns = now_ns;
    }
}

static void recheck_watched_file(struct sim_checks *checks, struct missing_file_watch *watch)
{
    const struct sim_truth_file *file = watch->file;
    bool is_owed = file->is_registered && file->lsn == watch->lsn;
    if (is_owed && watch->pod != NULL && is_ready_but_missing_file(watch->pod, file)) {
        check_missing_file_duration(watch);
        schedule_watch_recheck(checks, watch);
        return;
    }
    for (struct check_pod *pod = checks->pods; is_owed && watch->pod == NULL && pod != NULL;
         pod = pod->next) {
        if (is_ready_but_missing_file(pod, file)) {
            watch_missing_file(checks, pod, file);
        }
    }
    rp_release(checks->alloc, watch);
}

static void on_step(struct check_pod *pod)
{
    struct missing_file_watch_queue *watches = pod->checks->state[CHECK_COMPLETE];
    while (watches->first != NULL && watches->first->due_ns <= check_now(pod->checks)) {
        struct missing_file_watch *watch = watches->first;
        watches->first = watch->next;
        recheck_watched_file(pod->checks, watch);
    }
}

static void on_file_vanished_or_damaged(struct check_pod *pod, struct rp_view path)
{
    const struct sim_truth_file *file = check_committed(pod, path);
    if (file != NULL && is_ready_but_missing_file(pod, file)) {
        watch_missing_file(pod->checks, pod, file);
    }
}

static void on_removed(struct check_pod *pod, struct rp_view path,
                       const struct sim_content *content)
{
    (void)content;
    on_file_vanished_or_damaged(pod, path);
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct sim_truth_file *files[MISSING_MAX];
    size_t count = seen->value == 1 ? check_list_missing_files(pod, files, MISSING_MAX) : 0;
    for (size_t row = 0; row < count; row += 1) {
        watch_missing_file(pod->checks, pod, files[row]);
    }
}

static void on_file_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    if (check_is_first_callback(pod, seen)) {
        watch_missing_file(pod->checks, NULL, CHECK_TRUE_FILE(pod, seen->path));
    }
}

const struct checker checker_complete = {
    .cluster_bytes = sizeof(struct missing_file_watch_queue),
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_FILE_REGISTERED] = on_file_registered,
    .removed = on_removed,
    .step = on_step,
    .damaged = on_file_vanished_or_damaged,
};
