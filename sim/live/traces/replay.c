#include <stdlib.h>

#include "protocol/release.h"
#include "sim/live/traces/replay_internal.h"

struct sim_replay *sim_replay_new(const struct sim_replay_disks *disks)
{
    const struct rp_alloc *alloc = sim_libc_alloc();
    struct sim_replay *replay = sim_calloc(1, sizeof *replay);
    replay->is_real = disks != NULL;
    replay->disks = disks != NULL ? *disks : (struct sim_replay_disks){0};
    rp_arena_init(&replay->arena, alloc);
    rp_table_init(&replay->nodes, alloc);
    rp_table_init(&replay->files, alloc);
    rp_table_init(&replay->codes, alloc);
    sim_paths_init(&replay->paths, alloc);
    replay->copies = sim_lag_copies_new(alloc, &replay->paths);
    replay->staleness = sim_staleness_new(alloc);
    replay->transfers = sim_transfers_new(alloc, &replay->paths);
    replay->faults = sim_faults_new(alloc);
    return replay;
}

void sim_replay_free(struct sim_replay *replay)
{
    if (replay == NULL) {
        return;
    }
    size_t cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        free(file->versions.items);
        free(file->held);
    }
    sim_lag_copies_free(replay->copies);
    sim_staleness_free(replay->staleness);
    sim_transfers_free(replay->transfers);
    sim_faults_free(replay->faults);
    sim_paths_clear(&replay->paths);
    rp_table_clear(&replay->nodes);
    rp_table_clear(&replay->files);
    rp_table_clear(&replay->codes);
    rp_arena_clear(&replay->arena);
    sim_builder_clear(&replay->key);
    free(replay->losses.items);
    free(replay);
}

/* ---- Lines ------------------------------------------------------------------------------------ */

static void see_transfer(struct sim_replay *replay, const struct replay_node *node,
                         const struct rp_observation *seen)
{
    replay->bytes += seen->kind == RP_SEE_FETCH_END ? seen->value2 : 0;
    sim_transfers_see(replay->transfers, node->number, node->label, seen);
}

static void take_observation(struct sim_replay *replay, struct replay_node *node,
                             const struct sim_trace_entry *entry)
{
    struct rp_observation seen = entry->seen;
    if (seen.code.length_bytes != 0) { /* The recorders keep the code of the last failure. */
        seen.code = sim_arena_intern(&replay->arena, &replay->codes, seen.code);
    }
    if (replay->is_real && !node->is_up) {
        replay_begin_process(replay, node); /* The trace begins in mid-process. */
    }
    replay_see_file(replay, node, &seen);
    if (seen.kind == RP_SEE_READY) {
        node->is_ready = seen.value != 0;
        replay_update_state(replay, node);
    }
    sim_lag_sees(replay->copies, node->number, &seen, replay->now_ns);
    see_transfer(replay, node, &seen);
}

static bool is_text(struct rp_view text, const char *wanted)
{
    return rp_view_equal(text, rp_view_text(wanted));
}

static void take_note(struct sim_replay *replay, const struct sim_trace_entry *entry)
{
    bool is_begin = is_text(entry->note, "life-begins");
    bool is_end = is_text(entry->note, "life-killed") || is_text(entry->note, "life-stopped");
    struct replay_node *node = is_begin || is_end ? replay_node_of(replay, entry->text) : NULL;
    if (node != NULL && is_begin) {
        replay_begin_process(replay, node);
    } else if (node != NULL && node->is_up) {
        replay_end_process(replay, node);
    }
}

static void begin_scenario(struct sim_replay *replay)
{
    if (!replay->is_begun) {
        replay->is_begun = true;
        replay->zero_ns = replay->now_ns;
        sim_lag_story_begins(replay->copies, replay->now_ns);
    }
}

static void end_scenario(struct sim_replay *replay)
{
    if (replay->is_begun && !replay->is_over) {
        replay->is_over = true;
        replay->over_ns = replay->now_ns;
        sim_lag_story_ends(replay->copies, replay->now_ns);
        sim_staleness_end(replay->staleness, replay_elapsed(replay));
        sim_faults_end(replay->faults, replay_elapsed(replay));
    }
}

static void take_mark_of_node(struct sim_replay *replay, struct replay_node *node,
                              const struct sim_trace_entry *entry)
{
    if (is_text(entry->mark, "process")) {
        replay_begin_process(replay, node);
    } else if (entry->mark.length_bytes > 5 && memcmp(entry->mark.bytes, "gone-", 5) == 0) {
        replay_add_loss(replay, node, entry->text);
    } else if (is_text(entry->mark, "volume-taken") && entry->text.length_bytes != 0) {
        replay_swap_disks(replay, node, replay_node_of(replay, entry->text));
    } else if (is_text(entry->mark, "replaced") && !node->is_up) {
        node->is_gone = true;
        sim_lag_retires(replay->copies, node->number);
    } else if (entry->is_fault && entry->fault.kind == SIM_FAULT_PAUSE) {
        node->is_frozen = node->is_up && !entry->fault.is_end;
        replay_update_state(replay, node);
    } else if (is_text(entry->mark, "serving")) {
        node->serving = is_text(entry->text, "yes")  ? SIM_SERVING_YES
                        : is_text(entry->text, "no") ? SIM_SERVING_NO
                                                     : SIM_SERVING_IF_READY;
        replay_update_state(replay, node);
    }
}

static void take_mark(struct sim_replay *replay, const struct sim_trace_entry *entry)
{
    enum rp_release release;
    if (entry->is_fault) {
        sim_faults_record(replay->faults, &entry->fault, replay_elapsed(replay));
    }
    if (is_text(entry->mark, "phase") && is_text(entry->text, "story")) {
        begin_scenario(replay);
    } else if (is_text(entry->mark, "phase")) {
        end_scenario(replay);
    } else if (is_text(entry->mark, "release") && rp_release_parse(entry->text, &release)) {
        replay->releases |= 1U << release;
    } else if (is_text(entry->mark, "rest")) {
        (void)sim_replay_ends(replay, replay->now_ns);
    } else if (is_text(entry->mark, "window") && replay->is_begun && !replay->is_over) {
        char window[256];
        snprintf(window, sizeof window, "%.*s", (int)entry->text.length_bytes, entry->text.bytes);
        sim_lag_window_begins(replay->copies, window, replay->now_ns);
    } else if (entry->node.length_bytes != 0) {
        take_mark_of_node(replay, replay_node_of(replay, entry->node), entry);
    }
}

void sim_replay_entry(struct sim_replay *replay, const struct sim_trace_entry *entry,
                      rp_time_ns now_ns)
{
    RP_ASSERT(now_ns >= replay->now_ns);
    if (replay->is_closed) { /* The restarts of the final checks count only as transfers. */
        if (entry->is_observation) {
            see_transfer(replay, replay_node_of(replay, entry->node), &entry->seen);
        }
        return;
    }
    if (now_ns > replay->now_ns) {
        replay_take_losses(replay);
    }
    replay->now_ns = now_ns;
    if (entry->mark.length_bytes != 0) {
        take_mark(replay, entry);
    } else if (entry->note.length_bytes != 0) {
        take_note(replay, entry);
    } else if (entry->is_observation) {
        take_observation(replay, replay_node_of(replay, entry->node), entry);
    }
}

void sim_replay_begins(struct sim_replay *replay, rp_time_ns now_ns)
{
    replay->now_ns = now_ns;
    begin_scenario(replay);
}

void sim_replay_registered_before(struct sim_replay *replay, const struct rp_observation *seen)
{
    static const struct replay_node nobody = {.number = UINT64_MAX};
    replay_see_file(replay, &nobody, seen);
}

void sim_replay_process_ends(struct sim_replay *replay, struct rp_view label, rp_time_ns now_ns)
{
    struct replay_node *node = replay_node_of(replay, label);
    if (node->is_up && !replay->is_closed) {
        replay->now_ns = now_ns > replay->now_ns ? now_ns : replay->now_ns;
        replay_end_process(replay, node);
    }
}

/* ---- The end ---------------------------------------------------------------------------------- */

/* Drops the copies that were still under way when the traces ended, because their outcome is unknown. */
static void drop_recent(struct sim_replay *replay)
{
    size_t file_cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &file_cursor)) != NULL;) {
        size_t cursor = 0;
        for (struct replay_node *node; (node = replay_next_node(replay, file, &cursor)) != NULL;) {
            rp_time_ns from_ns =
                file->commit_ns > node->first_start_ns ? file->commit_ns : node->first_start_ns;
            if (file->is_registered && replay->now_ns - from_ns < SIM_REPLAY_GRACE_NS) {
                sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_RETIRED);
            }
        }
    }
}

/* A node that is down at the end of the scenario was stopped for good, unless it restarts before the cluster is
 * idle. */
static void retire(struct sim_replay *replay, struct replay_node *node)
{
    if (node->incarnation != 0 && !node->is_up && node->ended_ns <= replay->over_ns) {
        if (!node->is_gone) {
            sim_lag_retires(replay->copies, node->number);
        }
        sim_staleness_retire(replay->staleness, node->number);
    }
}

bool sim_replay_ends(struct sim_replay *replay, rp_time_ns now_ns)
{
    size_t cursor = 0, count = 0;
    if (replay->is_closed || !replay->is_begun) {
        return replay->is_closed;
    }
    replay->now_ns = now_ns > replay->now_ns ? now_ns : replay->now_ns;
    replay_take_losses(replay);
    end_scenario(replay);
    replay->names = sim_arena_allocate(&replay->arena, (rp_table_count(&replay->nodes) + 1) *
                                                           sizeof replay->names[0]);
    for (struct replay_node *node; (node = rp_table_next(&replay->nodes, &cursor)) != NULL;) {
        retire(replay, node);
        replay->names[count++] = node->label;
    }
    if (replay->is_real) {
        drop_recent(replay);
    }
    sim_lag_closes(replay->copies, replay->now_ns);
    replay->is_closed = true;
    return true;
}

void sim_replay_report(struct sim_replay *replay, struct sim_lag_report *report,
                       struct sim_replay_totals *totals_out)
{
    RP_ASSERT(replay->is_closed);
    *report = (struct sim_lag_report){0};
    sim_lag_copies_report(replay->copies, report);
    sim_staleness_report(replay->staleness, replay->names, report);
    sim_transfers_report(replay->transfers, report);
    *totals_out = (struct sim_replay_totals){
        .releases = replay->releases,
        .nodes = rp_table_count(&replay->nodes),
        .files = rp_table_count(&replay->files),
        .bytes = replay->bytes,
        .seconds = (double)(replay->over_ns - replay->zero_ns) / 1e9,
    };
}

const char *sim_replay_table_name(size_t table)
{
    static const char *const names[SIM_REPLAY_TABLES] = {"lag.csv", "staleness.csv", "lanes.csv",
                                                         "faults.csv"};
    return names[table];
}

int sim_replay_write_table(const struct sim_replay *replay, size_t table, FILE *file)
{
    switch (table) {
    case 0: return sim_lag_write_csv(replay->copies, file);
    case 1: return sim_staleness_write_curves(replay->staleness, replay->names, file);
    case 2: return sim_staleness_write_lanes(replay->staleness, replay->names, file);
    default: return sim_faults_write(replay->faults, file);
    }
}
