/* Checks first-copy-first: while a stopping node sends a file that no other node has, it does not keep sending any file
 * to two peers (behaviour.md 13.4).
 *
 * The checker compares the transfers of one file over periods in which first copies flow without a break. A transfer
 * that is behind another is justified only if it gains on that one, whose peer may be too slow. */
#include "sim/checkers/common/checker.h"

#define PERIOD_NS (2 * RP_NS_PER_S)
#define BREAK_NS  (500 * RP_NS_PER_MS)

struct transfer {
    struct check_link link;
    const struct sim_version *version;
    uint64_t left_bytes;
    uint64_t former_left_bytes; /* at the start of the period; 0 if the transfer began later */
};

/* State for one process. Times are by check_clock. */
struct first_copies {
    struct check_numbered transfers; /* by connection number */
    struct check_marks sent;         /* the paths that were sent to their end */
    rp_time_ns period_began_ns, first_copy_ns;
};

/* Returns true if the node has no reason to believe that a peer has the rows of this version. */
static bool is_only_here(struct check_pod *pod, const struct sim_version *version)
{
    const struct first_copies *state = pod->process_state[CHECK_FIRST_COPY];
    const struct sim_truth_file *file = check_committed(pod, version->path);
    return file != NULL && file->version == version && file->copies.count_max <= 1 &&
           !version->has_others && version->repeat_count == 0 &&
           check_marks_get(pod, &state->sent, version->path) == 0 &&
           check_stored_version(pod, version->path) == version;
}

static bool falls_behind(const struct transfer *transfer, const struct transfer *rival)
{
    return transfer->version == rival->version && rival->former_left_bytes != 0 &&
           rival->former_left_bytes < transfer->former_left_bytes &&
           transfer->left_bytes < transfer->former_left_bytes &&
           transfer->former_left_bytes - transfer->left_bytes <=
               rival->former_left_bytes - rival->left_bytes;
}

static void judge_period(struct check_pod *pod)
{
    const struct first_copies *state = pod->process_state[CHECK_FIRST_COPY];
    check_reached(pod, SIM_PROP_FIRST_COPY_FIRST);
    for (const struct check_link *link = state->transfers.first; link != NULL; link = link->next) {
        const struct transfer *transfer = (const struct transfer *)link;
        for (const struct check_link *rival = state->transfers.first; rival != NULL;
             rival = rival->next) {
            if (falls_behind(transfer, (const struct transfer *)rival)) {
                check_violate(pod, SIM_PROP_FIRST_COPY_FIRST, "handover/twice",
                              "the stopping node keeps sending %.*s to several peers, although a "
                              "file has no other copy yet",
                              CHECK_TEXT(transfer->version->path));
                return;
            }
        }
    }
}

static void note_first_copy(struct check_pod *pod)
{
    struct first_copies *state = pod->process_state[CHECK_FIRST_COPY];
    const bool is_unbroken =
        state->first_copy_ns != 0 && check_elapsed(pod, state->first_copy_ns) <= BREAK_NS;
    state->first_copy_ns = check_clock(pod);
    if (is_unbroken && check_elapsed(pod, state->period_began_ns) < PERIOD_NS) {
        return;
    }
    if (is_unbroken) {
        judge_period(pod);
    }
    state->period_began_ns = check_clock(pod);
    for (struct check_link *link = state->transfers.first; link != NULL; link = link->next) {
        struct transfer *transfer = (struct transfer *)link;
        transfer->former_left_bytes = transfer->left_bytes;
    }
}

static void on_conn_closed(struct check_pod *pod, uint64_t conn, bool is_by_node)
{
    (void)is_by_node;
    struct first_copies *state = pod->process_state[CHECK_FIRST_COPY];
    struct transfer *transfer = check_numbered_find(&state->transfers, conn);
    if (transfer != NULL) {
        check_numbered_remove(&state->transfers, &transfer->link);
    }
}

static void on_body_sent(struct check_pod *pod, uint64_t conn, const struct sim_version *version,
                         uint64_t left_bytes)
{
    struct first_copies *state = pod->process_state[CHECK_FIRST_COPY];
    if (!pod->process.is_handing_over || !check_all_releases(pod, rp_release_hands_over) ||
        sim_pod_clock_ns(pod->pod) >= pod->process.handover_deadline_ns) {
        return;
    }
    struct transfer *transfer = check_numbered_find(&state->transfers, conn);
    if (transfer == NULL) {
        transfer =
            check_numbered_add(&state->transfers, &pod->memory.alloc, conn, sizeof *transfer);
        transfer->version = version;
    }
    transfer->left_bytes = left_bytes;
    if (left_bytes == 0) {
        check_numbered_remove(&state->transfers, &transfer->link);
    }
    if (is_only_here(pod, version)) {
        note_first_copy(pod);
    }
    if (left_bytes == 0) {
        check_marks_set(pod, &state->sent, version->path, 1);
    }
}

const struct checker checker_first_copy = {
    .process_bytes = sizeof(struct first_copies),
    .body_sent = on_body_sent,
    .conn_closed = on_conn_closed,
};
