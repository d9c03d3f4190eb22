/* The walk: walk-complete, walk-ends.
 *
 * Files are accounted for by name. The walk itself has to announce each name that the manifest holds from its beginning
 * to its end, whatever becomes of the version. A version that is registered meanwhile has to be announced by the log
 * or by the walk. */
#include "protocol/limits.h"
#include "protocol/arc_models/manifest_staging.h"
#include "sim/checkers/common/checker.h"

/* The marks of a path. */
#define NAME_IS_OWED    1u
#define VERSION_IS_OWED 2u

/* State for a life of a pod. */
struct walk {
    bool has_known_leader;
    rp_time_ns started_ns; /* by the node's clock, which goes on while it is frozen */
    struct check_marks owed;
};

static bool has_seen(const struct check_pod *pod, enum rp_observation_kind kind)
{
    return pod->process.observed[kind].count != 0;
}

static bool is_under_way(const struct check_pod *pod)
{
    return has_seen(pod, RP_SEE_WALK_BEGIN) && !has_seen(pod, RP_SEE_WALK_END);
}

static void forget_marks(struct check_pod *pod)
{
    struct walk *walk = pod->process_state[CHECK_WALK];
    rp_release(&pod->memory.alloc, walk->owed.bytes);
    walk->owed = (struct check_marks){0};
}

/* ---- The beginning ---------------------------------------------------------------------------- */

static void on_started(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->process_state[CHECK_WALK];
    (void)seen;
    walk->started_ns = sim_pod_clock_ns(pod->pod);
}

static void on_leader(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->process_state[CHECK_WALK];
    walk->has_known_leader = walk->has_known_leader || seen->value != 0;
}

/* behaviour.md 10.1: the walk goes without a barrier only when the node has waited for a leader, and then for the
 * barrier, in vain. Sooner it would walk an old manifest, and have nobody to ask. */
static bool is_early(const struct check_pod *pod)
{
    const struct walk *walk = pod->process_state[CHECK_WALK];
    bool has_waited = walk->has_known_leader ||
                      sim_pod_clock_ns(pod->pod) - walk->started_ns >= RP_WALK_LEADER_WAIT_NS;
    return check_traits(pod)->barrier == RP_BARRIER_READ_INDEX && has_seen(pod, RP_SEE_STARTED) &&
           !pod->process.has_barrier && !(has_waited && has_seen(pod, RP_SEE_BARRIER_END));
}

static void on_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->process_state[CHECK_WALK];
    if (pod->process.observed[seen->kind].count > 1) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-begin",
                      "catch-up begins a second time in one process");
    } else if (is_early(pod)) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-begin/early",
                      "catch-up begins before the node has waited for a leader and its barrier");
    }
    forget_marks(pod);
    struct check_files files = {.manifest = check_manifest_of(pod)};
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        check_marks_set(pod, &walk->owed, entry->path, NAME_IS_OWED);
    }
}

/* ---- Meanwhile -------------------------------------------------------------------------------- */

static bool has_staged_copy(struct check_pod *pod, const struct rp_observation *seen)
{
    struct rp_buffer name;
    rp_buffer_init(&name, pod->checks->alloc, RP_FRAME_LENGTH_MAX);
    const bool has_copy = rp_release_can_stage(check_traits(pod)) &&
                          rp_staged_name(&name, seen->path, seen->sha256) == 0 &&
                          check_stored(pod, rp_buffer_view(&name)) != NULL;
    rp_buffer_clear(&name);
    return has_copy;
}

/* The output of a merge that comes into force is not a new version. A staged copy was verified when it was fetched, and
 * is renamed without a pull. */
static void on_registered(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->process_state[CHECK_WALK];
    if (is_under_way(pod) && seen->value2 == 0 && !has_staged_copy(pod, seen)) {
        uint8_t marks = check_marks_get(pod, &walk->owed, seen->path);
        check_marks_set(pod, &walk->owed, seen->path, marks | VERSION_IS_OWED);
    }
}

static void on_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->process_state[CHECK_WALK];
    if (is_under_way(pod)) {
        check_marks_set(pod, &walk->owed, seen->path, 0);
    }
}

/* The page of the walk may be older than the manifest. */
static bool is_present_version(struct check_pod *pod, const struct rp_observation *seen)
{
    const struct rp_file_entry *entry = check_entry(pod, seen->path);
    return entry != NULL && rp_view_equal(entry->sha256, seen->sha256);
}

static void on_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->process_state[CHECK_WALK];
    unsigned marks = is_under_way(pod) ? check_marks_get(pod, &walk->owed, seen->path) : 0;
    if (marks == 0) {
        return;
    }
    if (seen->value2 == RP_ANNOUNCE_WALK) {
        marks &= ~NAME_IS_OWED;
    }
    if ((marks & VERSION_IS_OWED) != 0 && is_present_version(pod, seen)) {
        marks &= ~VERSION_IS_OWED;
    }
    check_marks_set(pod, &walk->owed, seen->path, (uint8_t)marks);
}

static void on_unchanged(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->process_state[CHECK_WALK];
    const struct rp_manifest *manifest = check_manifest_of(pod);
    if (is_under_way(pod) && !rp_view_is(seen->code, "rescan")) {
        const size_t first = rp_manifest_rank(manifest, seen->path) - 1;
        for (size_t index = first; index < first + seen->value; index += 1) {
            check_marks_set(pod, &walk->owed, rp_manifest_file_at(manifest, index)->path, 0);
        }
    }
}

/* ---- The end ---------------------------------------------------------------------------------- */

static void check_accounted(struct check_pod *pod, struct rp_view path)
{
    const struct walk *walk = pod->process_state[CHECK_WALK];
    uint8_t marks = check_marks_get(pod, &walk->owed, path);
    if ((marks & NAME_IS_OWED) != 0) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-end/entry",
                      "catch-up skipped %.*s, which was in the manifest throughout",
                      CHECK_TEXT(path));
    } else if ((marks & VERSION_IS_OWED) != 0) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-end/version",
                      "a version of %.*s that was registered during catch-up was never checked",
                      CHECK_TEXT(path));
    }
}

static void on_end(struct check_pod *pod, const struct rp_observation *seen)
{
    bool is_completed = seen->value2 == 1;
    /* Arc's stop registers files first, and the walk continues meanwhile. */
    bool is_cancelled =
        pod->process.is_stopping && check_traits(pod)->stop_order == RP_STOP_DRAINS_FIRST;
    if (is_completed && (is_cancelled || pod->process.observed[seen->kind].count > 1)) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-end",
                      "catch-up is reported as complete after its end or cancellation");
    } else if (is_completed && has_seen(pod, RP_SEE_WALK_BEGIN)) {
        check_reached(pod, SIM_PROP_WALK_COMPLETE);
        struct check_files files = {.manifest = check_manifest_of(pod)};
        for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
            check_accounted(pod, entry->path);
        }
    }
    forget_marks(pod);
}

static void rest(struct check_pod *pod, struct check_idle *rest)
{
    if (rest->is_live) {
        check_require(pod, SIM_PROP_WALK_ENDS,
                      !is_under_way(pod) || pod->process.waiting_count != 0, "rest/walk-open",
                      "catch-up has not ended, although the queue is empty");
    }
}

const struct checker checker_walk = {
    .process_bytes = sizeof(struct walk),
    .on[RP_SEE_STARTED] = on_started,
    .on[RP_SEE_LEADER] = on_leader,
    .on[RP_SEE_WALK_BEGIN] = on_begin,
    .on[RP_SEE_WALK_END] = on_end,
    .on[RP_SEE_ANNOUNCED] = on_announced,
    .on[RP_SEE_UNCHANGED] = on_unchanged,
    .on[RP_SEE_FILE_REGISTERED] = on_registered,
    .on[RP_SEE_FILE_WAITS] = on_registered,
    .on[RP_SEE_FILE_DELETED] = on_deleted,
    .idle = rest,
};
