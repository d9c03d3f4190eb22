/* The walk: walk-complete, walk-ends. */
#include "sim/check/check_internal.h"

#define PAGE_MAX 256u

/* State for a life of a pod. */
struct walk {
    bool has_begun, has_ended;
    uint64_t entry_count, announced_count, deleted_count, index;
    struct check_marks visited;
};

static void forget_visits(struct check_pod *pod)
{
    struct walk *walk = pod->life_state[CHECK_WALK];
    rp_release(&pod->memory.alloc, walk->visited.bytes);
    walk->visited = (struct check_marks){0};
}

static void on_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->life_state[CHECK_WALK];
    if (walk->has_begun || !check_has_catchup(pod)) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-begin",
                      walk->has_begun ? "catch-up begins a second time since the node's start"
                                      : "catch-up begins, though it is switched off");
    }
    walk->has_begun = true;
    walk->entry_count = seen->value2;
    walk->announced_count = walk->deleted_count = 0;
    walk->index = seen->value;
    forget_visits(pod);
}

/* ---- Visits ----------------------------------------------------------------------------------- */

static void on_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->life_state[CHECK_WALK];
    if (seen->value2 != RP_ANNOUNCE_WALK || walk->has_ended) {
        return;
    }
    walk->announced_count += 1;
    check_marks_set(pod, &walk->visited, seen->path, 1);
}

/* An entry of a later command was told by its callback. */
static void check_entry_visited(struct check_pod *pod, const struct rp_file_entry *entry)
{
    const struct walk *walk = pod->life_state[CHECK_WALK];
    if (entry->lsn <= walk->index && check_marks_get(pod, &walk->visited, entry->path) == 0) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-end/entry",
                      "%.*s was in the manifest throughout, and catch-up did not look at it",
                      CHECK_TEXT(entry->path));
    }
}

static void check_all_visited(struct check_pod *pod)
{
    const struct rp_manifest *manifest = check_manifest_of(pod);
    const struct rp_file_entry *page[PAGE_MAX];
    struct rp_view cursor = rp_view_make(NULL, 0);
    for (size_t count = manifest == NULL ? 0 : PAGE_MAX; count == PAGE_MAX;) {
        count = rp_manifest_page(manifest, cursor, page, PAGE_MAX);
        for (size_t row = 0; row < count; row += 1) {
            check_entry_visited(pod, page[row]);
            cursor = page[row]->path; /* the manifest keeps it through this call */
            rp_file_entry_release(page[row]);
        }
    }
}

/* invariants.md, walk-complete: every entry that was there throughout was visited. Each visit is an
 * announcement; what went meanwhile may have been missed. */
static void check_visits(struct check_pod *pod)
{
    const struct walk *walk = pod->life_state[CHECK_WALK];
    check_reached(pod, SIM_PROP_WALK_COMPLETE);
    if (walk->announced_count + walk->deleted_count < walk->entry_count) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-end/missed",
                      "of %llu entries catch-up looked at %llu, and %llu were deleted meanwhile",
                      (unsigned long long)walk->entry_count,
                      (unsigned long long)walk->announced_count,
                      (unsigned long long)walk->deleted_count);
    } else {
        check_all_visited(pod);
    }
}

static void on_end(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->life_state[CHECK_WALK];
    bool is_completed = seen->value2 == 1;
    if (is_completed && (pod->life.is_stopping || walk->has_ended)) {
        check_violate(pod, SIM_PROP_WALK_COMPLETE, "walk-end",
                      "catch-up is reported as complete after its end or cancellation");
    } else if (is_completed && walk->has_begun) {
        check_visits(pod);
    }
    walk->has_ended = true;
    forget_visits(pod);
}

static void on_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    struct walk *walk = pod->life_state[CHECK_WALK];
    (void)seen;
    walk->deleted_count += 1;
}

static void rest(struct check_pod *pod, struct check_rest *rest)
{
    const struct walk *walk = pod->life_state[CHECK_WALK];
    if (!rest->is_live) {
        return;
    }
    check_reached(pod, SIM_PROP_WALK_ENDS);
    if (walk->has_begun && !walk->has_ended && pod->life.waiting_count == 0) {
        check_violate(pod, SIM_PROP_WALK_ENDS, "rest/walk-open",
                      "the queue is empty, and catch-up has not ended");
    }
}

const struct checker checker_walk = {
    .life_bytes = sizeof(struct walk),
    .on =
        {
            [RP_SEE_WALK_BEGIN] = on_begin,
            [RP_SEE_WALK_END] = on_end,
            [RP_SEE_ANNOUNCED] = on_announced,
            [RP_SEE_FILE_DELETED] = on_deleted,
        },
    .rest = rest,
};
