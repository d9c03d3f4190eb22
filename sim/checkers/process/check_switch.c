/* Checks stays-off: a node does no work that its configuration switches off. check_scrub.c, check_query.c and
 * check_alone.c judge the keys of their own subjects. */
#include "sim/checkers/common/checker.h"
#include "sim/cluster/pod_memory.h"

/* State for one process. */
struct switch_state {
    bool has_missed_a_file;  /* a pull ended without its file, or found no place in the queue */
    rp_time_ns rescanned_ns; /* when the last rescan ended */
    rp_time_ns
        repaired_ns; /* rescans have made up for the allocations that failed before this time */
};

static void need_replication(struct check_pod *pod, const char *work)
{
    check_switched_on(pod, pod->config->is_replication_enabled, work, "replication_enabled");
}

static void on_download(struct check_pod *pod, const struct rp_observation *seen)
{
    struct switch_state *state = pod->process_state[CHECK_SWITCH];
    need_replication(pod, "downloads files");
    state->has_missed_a_file |= seen->kind == RP_SEE_ANNOUNCED ? seen->value == RP_ANNOUNCE_DROPPED
                                                               : seen->value != RP_PULL_PULLED &&
                                                                     seen->value != RP_PULL_PRESENT;
}

static void on_catchup(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    need_replication(pod, "catches up");
    check_switched_on(pod, pod->config->is_replication_catchup_enabled, "catches up",
                      "replication_catchup_enabled");
}

/* behaviour.md 10.4: periodic rescans are a part of catch-up. Those of `current` repeat failed pulls. */
static void on_rescan(struct check_pod *pod, const struct rp_observation *seen)
{
    struct switch_state *state = pod->process_state[CHECK_SWITCH];
    bool is_retry =
        check_traits(pod)->rescan == RP_RESCAN_WHILE_MISSING &&
        (state->has_missed_a_file || sim_pod_lacked_memory_since(pod->pod, state->repaired_ns));
    if (seen->value == 0) { /* No file is missing. */
        state->repaired_ns = state->rescanned_ns;
    }
    state->rescanned_ns = check_now(pod->checks);
    need_replication(pod, "rescans its manifest");
    check_switched_on(pod, is_retry || pod->config->is_replication_catchup_enabled,
                      "rescans its manifest", "replication_catchup_enabled");
}

static void on_reconcile(struct check_pod *pod, const struct rp_observation *seen)
{
    (void)seen;
    check_switched_on(pod, pod->config->is_reconciliation_enabled, "reconciles",
                      "reconciliation.enabled");
}

/* Only Arc's releases read this key. `current` deletes no file that was never registered. */
static void on_reconcile_delete(struct check_pod *pod, const struct rp_observation *seen)
{
    size_t slash_count = 0;
    for (size_t at = 0; at < seen->path.length_bytes; at += 1) {
        slash_count += seen->path.bytes[at] == '/';
    }
    bool is_in_layout = slash_count >= 6; /* database/measurement/year/month/day/hour/file */
    if (seen->value == RP_RECONCILE_FILE && !is_in_layout &&
        check_traits(pod)->reconciliation != RP_RECONCILE_HELD_NOWHERE) {
        check_switched_on(pod, pod->config->is_reconciliation_of_strays,
                          "deletes a file outside the layout of the database",
                          "reconciliation.delete_pre_manifest_orphans");
    }
}

/* stops-in-time holds the node to the limit that it announces here. */
static void on_handover_begin(struct check_pod *pod, const struct rp_observation *seen)
{
    check_switched_on(pod, seen->value == 0 || pod->config->shutdown_timeout_ns != 0,
                      "waits to hand over its files", "shutdown_timeout");
}

/* A stop that runs out of time, or has found peers that take files, has asked for them. */
static void on_handover_end(struct check_pod *pod, const struct rp_observation *seen)
{
    if (seen->error != 0 || seen->value2 != 0) {
        need_replication(pod, "hands over its files");
        check_switched_on(pod, pod->config->shutdown_timeout_ns != 0, "hands over its files",
                          "shutdown_timeout");
    }
}

const struct checker checker_switch = {
    .process_bytes = sizeof(struct switch_state),
    .on[RP_SEE_ANNOUNCED] = on_download,
    .on[RP_SEE_PULL_END] = on_download,
    .on[RP_SEE_BARRIER_BEGIN] = on_catchup,
    .on[RP_SEE_WALK_BEGIN] = on_catchup,
    .on[RP_SEE_RESCAN] = on_rescan,
    .on[RP_SEE_RECONCILE_BEGIN] = on_reconcile,
    .on[RP_SEE_RECONCILE_LISTED] = on_reconcile,
    .on[RP_SEE_RECONCILE_DELETE] = on_reconcile_delete,
    .on[RP_SEE_HANDOVER_BEGIN] = on_handover_begin,
    .on[RP_SEE_HANDOVER_END] = on_handover_end,
};
