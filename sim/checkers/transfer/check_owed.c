/* What catch-up owes: the sets that the node keeps of it, against the history (outcome-accounting).
 *
 * The account is made from observations alone. A path is awaited from its announcement by the walk, or
 * by the log before the barrier has passed, or by the scrub or a merge before the node is ready, until
 * its pull ends; a failed or refused one is remembered until the file comes after all, is found here, or is
 * deleted. A refused one whose next pull fails is a failed one. The node's numbers are looked at before the
 * next call into it: within a call they may be ahead of what it has told. Older releases keep other sets, or
 * none (behaviour.md 11). */
#include "protocol/release.h"
#include "sim/checkers/files/files.h"
#include "sim/cluster/pod_memory.h"

enum owed_mark { OWED_AWAITED, OWED_FAILED, OWED_DROPPED, OWED_MARK_COUNT };

/* State for a life of a pod. */
struct account {
    struct check_marks paths; /* a bit for each mark */
    uint64_t counts[OWED_MARK_COUNT];
};

/* ---- The account ------------------------------------------------------------------------------ */

static bool has(const struct check_pod *pod, struct rp_view path, enum owed_mark mark)
{
    const struct account *account = pod->process_state[CHECK_OWED];
    return (check_marks_get(pod, &account->paths, path) >> mark & 1) != 0;
}

static bool has_any(const struct check_pod *pod, struct rp_view path)
{
    const struct account *account = pod->process_state[CHECK_OWED];
    return check_marks_get(pod, &account->paths, path) != 0;
}

static void set(struct check_pod *pod, struct rp_view path, enum owed_mark mark, bool value)
{
    struct account *account = pod->process_state[CHECK_OWED];
    uint8_t marks = check_marks_get(pod, &account->paths, path);
    if (((marks >> mark & 1) != 0) != value) {
        account->counts[mark] = value ? account->counts[mark] + 1 : account->counts[mark] - 1;
        check_marks_set(pod, &account->paths, path, marks ^ (uint8_t)(1u << mark));
    }
    pod->process.is_owed_changed = true;
}

/* Nothing is owed for the path any more, whatever came of it. */
static void settle(struct check_pod *pod, struct rp_view path)
{
    for (int mark = 0; mark < OWED_MARK_COUNT && has_any(pod, path); mark += 1) {
        set(pod, path, (enum owed_mark)mark, false);
    }
}

/* ---- What is heard ---------------------------------------------------------------------------- */

static bool is_judged(struct check_pod *pod)
{
    const struct check_process *life = &pod->process;
    return life->observed[RP_SEE_STARTED].count != 0 && !life->is_stopping && !life->is_stopped &&
           check_has_catchup(pod) && check_traits(pod)->ready_rule == RP_READY_BARRIER_SETTLED;
}

static bool is_catching_up(const struct check_pod *pod)
{
    return !pod->process.has_caught_up || rp_node_is_in_round(sim_pod_node(pod->pod));
}

static bool is_awaited_from(struct check_pod *pod, uint64_t source)
{
    const struct check_process *life = &pod->process;
    bool is_lost = source == RP_ANNOUNCE_SCRUB || source == RP_ANNOUNCE_IN_FORCE;
    return source == RP_ANNOUNCE_WALK || (is_lost ? is_catching_up(pod) : !life->has_barrier);
}

static void on_announced(struct check_pod *pod, const struct rp_observation *seen)
{
    if (!is_judged(pod)) {
        return;
    }
    bool is_awaited = is_awaited_from(pod, seen->value2);
    if (!is_awaited && !has_any(pod, seen->path)) {
        return;
    }
    if (check_entry(pod, seen->path) == NULL && seen->value2 == RP_ANNOUNCE_IN_FORCE &&
        seen->value != RP_ANNOUNCE_QUEUED) {
        return; /* A refused stand-in stays awaited until its earlier pull reports its end. */
    }
    const struct rp_file_entry *source = rp_manifest_replaced(check_manifest_of(pod), seen->path);
    bool is_stand_in =
        source != NULL && source->lsn == seen->lsn && seen->value == RP_ANNOUNCE_QUEUED;
    if ((check_entry(pod, seen->path) == NULL && !is_stand_in) ||
        rp_manifest_is_waiting(check_manifest_of(pod), seen->path)) {
        settle(pod, seen->path); /* deleted since the walk read its page; or nobody reads it yet */
        pod->process.is_owed_changed = true; /* the node may count it all the same */
        return;
    }
    if (is_awaited) {
        set(pod, seen->path, OWED_AWAITED, true);
    }
    if (seen->value == RP_ANNOUNCE_DROPPED && has(pod, seen->path, OWED_AWAITED)) {
        set(pod, seen->path, OWED_AWAITED, false);
        set(pod, seen->path, OWED_DROPPED, true);
    }
}

/* After check_pull.c: a version that replaced the one whose pull ends is still announced. */
static void on_pull_end(struct check_pod *pod, const struct rp_observation *seen)
{
    if (!has_any(pod, seen->path) || !is_judged(pod)) {
        return;
    }
    bool is_here = seen->value == RP_PULL_PULLED || seen->value == RP_PULL_PRESENT;
    bool is_catchup_copy = is_here && is_catching_up(pod);
    bool is_replaced =
        (is_catchup_copy || seen->value == RP_PULL_OBSOLETE) && check_is_announced(pod, seen->path);
    if ((is_here && !is_replaced) || check_entry(pod, seen->path) == NULL) {
        settle(pod, seen->path);
    } else if (!is_replaced) {
        bool is_awaited = has(pod, seen->path, OWED_AWAITED);
        if (seen->value == RP_PULL_FAILED) {
            set(pod, seen->path, OWED_FAILED, true);
            set(pod, seen->path, OWED_DROPPED, false);
        } else if (seen->value == RP_PULL_DROPPED && is_awaited) {
            set(pod, seen->path, OWED_DROPPED, true);
        }
        set(pod, seen->path, OWED_AWAITED, false);
    }
}

static void on_deleted(struct check_pod *pod, const struct rp_observation *seen)
{
    if (is_judged(pod)) {
        settle(pod, seen->path);
    }
}

/* properties.md, outcome-accounting: what counts as here has the right bytes. */
static void on_found(struct check_pod *pod, const struct rp_observation *seen)
{
    if (!is_judged(pod)) {
        return;
    }
    if (!check_store_is_exempt(pod, seen->path) && !check_store_is_overtaken(pod, seen->path) &&
        !check_store_holds(pod, seen->path, seen->sha256)) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "found/not-here",
                      "the node stops waiting for %.*s, which it does not have",
                      CHECK_TEXT(seen->path));
    }
    settle(pod, seen->path);
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    pod->process.is_owed_changed = true;
}

/* ---- Against the node's ----------------------------------------------------------------------- */

static void compare(struct check_pod *pod, const char *name, int64_t told, enum owed_mark mark)
{
    const struct account *account = pod->process_state[CHECK_OWED];
    uint64_t counted = account->counts[mark];
    if (told < 0 || (uint64_t)told != counted) {
        check_violate(pod, SIM_PROP_OUTCOME_ACCOUNTING, "step/catchup",
                      "the counter %s is %lld; expected %llu", name, (long long)told,
                      (unsigned long long)counted);
    }
}

static void on_step(struct check_pod *pod)
{
    struct rp_node *node = pod->process.is_owed_changed ? sim_pod_node(pod->pod) : NULL;
    /* A file that the node had no memory to track counts as dropped. */
    if (node == NULL || !is_judged(pod) || sim_pod_lacked_memory_since(pod->pod, 0)) {
        return;
    }
    struct rp_catchup_status status;
    rp_node_catchup_status(node, &status);
    pod->process.is_owed_changed = false;
    check_reached(pod, SIM_PROP_OUTCOME_ACCOUNTING);
    compare(pod, "catchup_inflight", status.catchup_inflight, OWED_AWAITED);
    compare(pod, "catchup_failed", status.catchup_failed, OWED_FAILED);
    compare(pod, "catchup_dropped", status.catchup_dropped, OWED_DROPPED);
}

const struct checker checker_owed = {
    .process_bytes = sizeof(struct account),
    .on[RP_SEE_READY] = on_ready,
    .on[RP_SEE_ANNOUNCED] = on_announced,
    .on[RP_SEE_PULL_END] = on_pull_end,
    .on[RP_SEE_FILE_DELETED] = on_deleted,
    .on[RP_SEE_OWED_FOUND] = on_found,
    .step = on_step,
};
