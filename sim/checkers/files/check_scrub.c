/* Checks the scrub (behaviour.md 7.3): it reads nothing while it is switched off (stays-off), and otherwise finds
 * damaged files (intact-bytes).
 *
 * A node also verifies files for a pull, for a peer that stops, and to recover its own flushes. Every other verdict on
 * a file counts as the scrub's. */
#include "sim/checkers/files/files.h"

/* A stopping peer's last question may be in transit and then queued for this long. */
#define QUESTION_NS (30 * RP_NS_PER_S)
/* The scrub gets this many intervals, or passes over the files, to find damage. */
#define PASS_MAX 3u
#define SLACK_NS (10 * RP_NS_PER_S)

/* State for one process. The state for the cluster is the time until which a stopping peer may ask for verification. */
struct scrub_state {
    rp_time_ns verdict_ns;  /* the last verdict outside a pull */
    rp_time_ns progress_ns; /* that, the last damage, or becoming ready; a check_clock() time */
    uint64_t verdict_count; /* verdicts of the scrub since the last damage */
};

/* A handover announces its time limit, but a frozen node ends late. */
static void on_handover(struct check_pod *pod, const struct rp_observation *seen)
{
    rp_time_ns *asked_until_ns = pod->checks->state[CHECK_SCRUB];
    rp_time_ns left_ns = seen->kind == RP_SEE_HANDOVER_BEGIN ? seen->value : 0;
    rp_time_ns end_ns = check_now(pod->checks) + left_ns + QUESTION_NS;
    *asked_until_ns = end_ns > *asked_until_ns ? end_ns : *asked_until_ns;
}

/* Files are verified one at a time, so this one was opened after the previous verdict. */
static void on_verdict(struct check_pod *pod, const struct rp_observation *seen)
{
    if (check_pulls(pod, seen->path) != NULL) {
        return;
    }
    struct scrub_state *state = pod->process_state[CHECK_SCRUB];
    const rp_time_ns *asked_until_ns = pod->checks->state[CHECK_SCRUB];
    bool is_unasked =
        *asked_until_ns == 0 || state->verdict_ns > *asked_until_ns + sim_pod_frozen_ns(pod->pod);
    state->verdict_ns = check_now(pod->checks);
    state->progress_ns = check_clock(pod);
    /* Recovery verifies the version that a note names, which has no place in the log. */
    if (is_unasked && seen->lsn != 0) {
        state->verdict_count += 1;
        check_switched_on(pod, pod->config->scrub_interval_ns != 0, "scrubs", "scrub_interval");
        check_switched_on(pod, pod->config->is_replication_enabled, "scrubs",
                          "replication_enabled");
    }
}

static void on_damaged(struct check_pod *pod, struct rp_view path)
{
    (void)path;
    struct scrub_state *state = pod->process_state[CHECK_SCRUB];
    state->verdict_count = 0;
    state->progress_ns = pod->process.is_open ? check_clock(pod) : 0;
}

static void on_ready(struct check_pod *pod, const struct rp_observation *seen)
{
    on_damaged(pod, seen->path);
}

/* Returns true if the scrub has stalled, or has passed over all files several times. Neither depends on the speed of
 * the disk. The scrub spends at least a millisecond on each entry. */
static bool is_overdue(const struct check_pod *pod)
{
    const struct scrub_state *state = pod->process_state[CHECK_SCRUB];
    uint64_t file_count = sim_truth_version_count(CHECK_TRUTH(pod));
    rp_time_ns pause_ns = check_clock(pod) - state->progress_ns;
    return state->verdict_count > PASS_MAX * file_count ||
           pause_ns / PASS_MAX >
               pod->config->scrub_interval_ns + file_count * RP_NS_PER_MS + SLACK_NS / PASS_MAX;
}

static void on_idle(struct check_pod *pod, struct check_idle *idle)
{
    if (check_traits(pod)->scrub != RP_SCRUB_INTERVAL || pod->config->scrub_interval_ns == 0 ||
        !check_has_catchup(pod) || !pod->process.is_ready || !idle->inspection.is_idle ||
        idle->inspection.is_missing_any || !is_overdue(pod)) {
        return;
    }
    struct check_files files = {.manifest = check_manifest_of(pod)};
    for (const struct rp_file_entry *entry; (entry = check_files_next(&files)) != NULL;) {
        if (check_store_is_exempt(pod, entry->path) &&
            !check_store_damage(pod, entry->path)->is_put &&
            !check_store_holds(pod, entry->path, entry->sha256)) {
            check_violate(pod, SIM_PROP_INTACT_BYTES, "rest/not-scrubbed",
                          "the scrub has not detected the damage to %.*s within scrub_interval",
                          CHECK_TEXT(entry->path));
        }
    }
}

const struct checker checker_scrub = {
    .process_bytes = sizeof(struct scrub_state),
    .cluster_bytes = sizeof(rp_time_ns),
    .on[RP_SEE_HANDOVER_BEGIN] = on_handover,
    .on[RP_SEE_HANDOVER_END] = on_handover,
    .on[RP_SEE_PRESENT] = on_verdict,
    .on[RP_SEE_ABSENT] = on_verdict,
    .on[RP_SEE_READY] = on_ready,
    .damaged = on_damaged,
    .idle = on_idle,
};
