#include "protocol/replication/fetch_client.h"
#include "sim/lag/copies_internal.h"

/* Divides the lag of each copy into stages, and keeps the slowest copies. */

rp_time_ns lag_uptime(const struct lag_node *node, rp_time_ns now_ns)
{
    return node->uptime_ns + (node->is_up ? now_ns - node->changed_ns : 0);
}

/* ---- Observations ---------------------------------------------------------------------------- */

static void set_time_if_unset(rp_time_ns *milestone_ns, rp_time_ns at_ns)
{
    *milestone_ns = *milestone_ns == RP_TIME_NEVER ? at_ns : *milestone_ns;
}

/* Restoring a snapshot applies all registrations up to its index at once. */
static void on_snapshot_restored(const struct lag_node *node, const struct rp_observation *seen,
                                 rp_time_ns at_ns)
{
    size_t cursor = 0;
    for (struct lag_pending_copy *open; (open = sim_dense_next(&node->open, &cursor)) != NULL;) {
        if (seen->error == 0 && open->version->index <= seen->value) {
            set_time_if_unset(&open->milestones.applied_ns, at_ns);
        }
    }
}

static const char *intern_server_label(struct sim_lag_copies *copies, const struct lag_node *node,
                                       struct rp_view id)
{
    char label[512];
    size_t length = node->scope_bytes + id.length_bytes;
    if (id.length_bytes == 0 || length >= sizeof label) {
        return NULL;
    }
    memcpy(label, node->label.bytes, node->scope_bytes);
    memcpy(label + node->scope_bytes, id.bytes, id.length_bytes);
    return (const char *)sim_arena_intern(&copies->arena, &copies->servers,
                                          rp_view_make(label, length))
        .bytes;
}

static void on_fetch_end(struct sim_lag_copies *copies, const struct lag_node *node,
                         struct lag_pending_copy *open, const struct rp_observation *seen,
                         rp_time_ns at_ns)
{
    if (seen->value == RP_FETCH_OK) {
        set_time_if_unset(&open->milestones.dialled_ns, at_ns);
        open->milestones.fetched_ns = at_ns;
        open->attempts.server = intern_server_label(copies, node, seen->peer_id);
    } else {
        open->milestones.dialled_ns = open->milestones.fetched_ns = RP_TIME_NEVER;
        open->attempts.last_code = seen->code;
    }
}

static void on_pull_progress(struct sim_lag_copies *copies, const struct lag_node *node,
                             struct lag_pending_copy *open, const struct rp_observation *seen,
                             rp_time_ns at_ns)
{
    struct lag_stage_times *milestones = &open->milestones;
    set_time_if_unset(&milestones->begun_ns, at_ns);
    if (seen->kind == RP_SEE_ATTEMPT_BEGIN) {
        open->attempts.count += 1;
    } else if (seen->kind == RP_SEE_DIAL) {
        milestones->dialled_ns = at_ns;
        milestones->fetched_ns = RP_TIME_NEVER;
    } else {
        on_fetch_end(copies, node, open, seen, at_ns);
    }
}

/* Pull events count towards this version only after the node has applied its registration and a pull worker has picked
 * it up. Earlier events for the path belong to an older version. */
static void on_file_observation(struct sim_lag_copies *copies, const struct lag_node *node,
                                const struct rp_observation *seen, rp_time_ns now_ns)
{
    struct lag_pending_copy *open =
        sim_dense_get(&node->open, sim_paths_get(copies->paths, seen->path)->number);
    if (open == NULL) {
        return;
    }
    if (seen->kind == RP_SEE_FILE_REGISTERED) {
        if (seen->value >= open->version->index) {
            set_time_if_unset(&open->milestones.applied_ns, lag_uptime(node, now_ns));
        }
    } else if (seen->kind == RP_SEE_PULL_BEGIN) {
        open->is_taken |= open->milestones.applied_ns != RP_TIME_NEVER;
    } else if (open->is_taken) {
        on_pull_progress(copies, node, open, seen, lag_uptime(node, now_ns));
    }
}

/* Observations affect only pending file copies, and none is pending before the scenario or after tracking ends. */
void sim_lag_sees(struct sim_lag_copies *copies, uint64_t number,
                  const struct rp_observation *observation, rp_time_ns now_ns)
{
    const struct lag_node *node = sim_dense_get(&copies->nodes, number);
    if (node == NULL) {
        return;
    }
    switch (observation->kind) {
    case RP_SEE_RESTORED: on_snapshot_restored(node, observation, lag_uptime(node, now_ns)); break;
    case RP_SEE_FILE_REGISTERED:
    case RP_SEE_PULL_BEGIN:
    case RP_SEE_ATTEMPT_BEGIN:
    case RP_SEE_DIAL:
    case RP_SEE_FETCH_END: on_file_observation(copies, node, observation, now_ns); break;
    default: break;
    }
}

/* ---- Stages ----------------------------------------------------------------------------------- */

/* Splits a file copy's lag into replication stages. Each stage ends at its time in `milestones`; the first stage that
 * has no end time yet lasts until now. */
void lag_split_into_stages(const struct lag_node *node, const struct lag_pending_copy *open,
                           rp_time_ns now_ns, rp_time_ns stages_ns_out[SIM_LAG_STAGE_COUNT])
{
    const struct lag_stage_times *milestones = &open->milestones;
    const rp_time_ns end_ns = lag_uptime(node, now_ns);
    const struct {
        enum sim_lag_stage stage;
        rp_time_ns until_ns;
    } ends[] = {
        {SIM_LAG_UNHEARD, milestones->applied_ns}, {SIM_LAG_QUEUED, milestones->begun_ns},
        {SIM_LAG_FAILED, milestones->dialled_ns},  {SIM_LAG_TRANSFER, milestones->fetched_ns},
        {SIM_LAG_VERIFY, RP_TIME_NEVER},
    };
    rp_time_ns at_ns = milestones->from_ns;
    stages_ns_out[SIM_LAG_DOWN] = (now_ns - open->from_ns) - (end_ns - at_ns);
    for (size_t row = 0; row < sizeof ends / sizeof ends[0]; row += 1) {
        rp_time_ns until_ns = ends[row].until_ns < end_ns ? ends[row].until_ns : end_ns;
        RP_ASSERT(until_ns >= at_ns);
        stages_ns_out[ends[row].stage] = until_ns - at_ns;
        at_ns = until_ns;
    }
}

/* ---- The slowest ------------------------------------------------------------------------------ */

static bool is_slower(const struct lag_slow_copy *left, const struct lag_slow_copy *right)
{
    if (left->lag_ns != right->lag_ns) {
        return left->lag_ns > right->lag_ns;
    }
    return lag_compare_copies(left->version, left->node, right->version, right->node) < 0;
}

void lag_keep_if_slowest(struct sim_lag_copies *copies, const struct lag_slow_copy *slow)
{
    size_t index = 0, end = copies->slow_count;
    while (index < end) {
        size_t middle = (index + end) / 2;
        if (is_slower(slow, &copies->slow[middle])) {
            end = middle;
        } else {
            index = middle + 1;
        }
    }
    if (index == LAG_SLOW_MAX) {
        return;
    }
    copies->slow_count += copies->slow_count < LAG_SLOW_MAX;
    memmove(&copies->slow[index + 1], &copies->slow[index],
            (copies->slow_count - index - 1) * sizeof *slow);
    copies->slow[index] = *slow;
}

void lag_report_slowest_copies(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    report->slow_copies =
        sim_lag_report_alloc_rows(report, copies->slow_count, sizeof report->slow_copies[0]);
    for (size_t row = 0; row < copies->slow_count; row += 1) {
        const struct lag_slow_copy *slow = &copies->slow[row];
        const struct lag_fetch_attempts *attempts = &slow->attempts;
        struct sim_lag_slow_copy *copy = &report->slow_copies[report->slow_copy_count++];
        *copy = (struct sim_lag_slow_copy){
            .node = sim_lag_report_copy_text(report, slow->node->label),
            .path = sim_lag_report_copy_text(report, slow->version->path->text),
            .committed_s = lag_scenario_time_s(copies, slow->version->commit_ns),
            .lag_s = lag_seconds(slow->lag_ns),
            .attempts = attempts->count,
        };
        if (attempts->server != NULL) {
            copy->server = sim_lag_report_copy_text(report, rp_view_text(attempts->server));
        }
        if (attempts->last_code.length_bytes != 0) {
            copy->last_code = sim_lag_report_copy_text(report, attempts->last_code);
        }
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
            copy->stages_s[stage] = lag_seconds(slow->stages_ns[stage]);
        }
    }
}
