#include <stdlib.h>

#include "protocol/base/error.h"
#include "protocol/base/panic.h"
#include "protocol/release.h"
#include "sim/live/traces/replay_internal.h"

/* ---- Birth and death -------------------------------------------------------------------------- */

int sim_replay_new(const struct rp_alloc *alloc, const struct sim_replay_disks *disks,
                   struct sim_replay **replay_out)
{
    struct sim_replay *replay = rp_allocate_zeroed(alloc, sizeof *replay);
    if (replay == NULL) {
        return RP_ERR_NOMEM;
    }
    replay->alloc = alloc;
    replay->is_real = disks != NULL;
    replay->disks = disks != NULL ? *disks : (struct sim_replay_disks){0};
    rp_table_init(&replay->nodes, alloc);
    rp_table_init(&replay->files, alloc);
    rp_table_init(&replay->codes, alloc);
    sim_paths_init(&replay->paths, alloc);
    replay->copies = sim_lag_copies_new(alloc, &replay->paths);
    replay->staleness = sim_staleness_new(alloc);
    replay->transfers = sim_transfers_new(alloc, &replay->paths);
    replay->faults = sim_faults_new(alloc);
    *replay_out = replay;
    return 0;
}

static void free_table(struct sim_replay *replay, struct rp_table *table)
{
    size_t cursor = 0;
    for (void *value; (value = rp_table_next(table, &cursor)) != NULL;) {
        rp_release(replay->alloc, value);
    }
    rp_table_clear(table);
}

void sim_replay_free(struct sim_replay *replay)
{
    if (replay == NULL) {
        return;
    }
    size_t cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &cursor)) != NULL;) {
        rp_release(replay->alloc, file->versions);
        rp_release(replay->alloc, file->held);
    }
    sim_lag_copies_free(replay->copies);
    sim_staleness_free(replay->staleness);
    sim_transfers_free(replay->transfers);
    sim_faults_free(replay->faults);
    sim_paths_clear(&replay->paths);
    free_table(replay, &replay->nodes);
    free_table(replay, &replay->files);
    free_table(replay, &replay->codes);
    rp_release(replay->alloc, replay->losses);
    rp_release(replay->alloc, replay->names);
    rp_release(replay->alloc, replay);
}

/* ---- Lines ------------------------------------------------------------------------------------ */

/* The recorders keep the code of the last failure. */
static struct rp_view keep_code(struct sim_replay *replay, struct rp_view code)
{
    char *kept = code.length_bytes == 0 ? NULL : rp_table_get(&replay->codes, code);
    if (kept == NULL && code.length_bytes != 0) {
        kept = rp_allocate(replay->alloc, code.length_bytes);
        RP_ASSERT(kept != NULL);
        memcpy(kept, code.bytes, code.length_bytes);
        struct rp_view key = rp_view_make(kept, code.length_bytes);
        RP_ASSERT(rp_table_put(&replay->codes, key, kept, NULL) == 0);
    }
    return rp_view_make(kept, code.length_bytes);
}

static void see_transfer(struct sim_replay *replay, const struct replay_node *node,
                         const struct rp_observation *seen)
{
    replay->bytes += seen->kind == RP_SEE_FETCH_END ? seen->value2 : 0;
    sim_transfers_see(replay->transfers, node->number, node->label, seen);
}

static void see(struct sim_replay *replay, struct replay_node *node,
                const struct sim_trace_entry *entry)
{
    struct rp_observation seen = entry->seen;
    seen.code = keep_code(replay, seen.code);
    if (replay->is_real && !node->is_up) {
        replay_begin_life(replay, node); /* its trace begins in the middle */
    }
    replay_see_file(replay, node, &seen);
    if (seen.kind == RP_SEE_READY) {
        node->is_ready = seen.value != 0;
        replay_note_state(replay, node);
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
        replay_begin_life(replay, node);
    } else if (node != NULL && node->is_up) {
        replay_end_life(replay, node);
    }
}

static void begin_story(struct sim_replay *replay)
{
    if (!replay->is_begun) {
        replay->is_begun = true;
        replay->zero_ns = replay->now_ns;
        sim_lag_story_begins(replay->copies, replay->now_ns);
    }
}

static void end_story(struct sim_replay *replay)
{
    if (replay->is_begun && !replay->is_over) {
        replay->is_over = true;
        replay->over_ns = replay->now_ns;
        sim_lag_story_ends(replay->copies, replay->now_ns);
        sim_staleness_end(replay->staleness, replay_story_time(replay));
        sim_faults_end(replay->faults, replay_story_time(replay));
    }
}

static void take_mark_of_node(struct sim_replay *replay, struct replay_node *node,
                              const struct sim_trace_entry *entry)
{
    if (is_text(entry->mark, "process")) {
        replay_begin_life(replay, node);
    } else if (entry->mark.length_bytes > 5 && memcmp(entry->mark.bytes, "gone-", 5) == 0) {
        replay_add_loss(replay, node, entry->text);
    } else if (is_text(entry->mark, "volume-taken") && entry->text.length_bytes != 0) {
        replay_swap_disks(replay, node, replay_node_of(replay, entry->text));
    } else if (is_text(entry->mark, "replaced") && !node->is_up) {
        node->is_gone = true;
        sim_lag_retires(replay->copies, node->number);
    } else if (is_text(entry->mark, "pause") || is_text(entry->mark, "thaw")) {
        node->is_frozen = node->is_up && is_text(entry->mark, "pause");
        replay_note_state(replay, node);
    } else if (is_text(entry->mark, "serving")) {
        node->serving = is_text(entry->text, "yes")  ? SIM_SERVING_YES
                        : is_text(entry->text, "no") ? SIM_SERVING_NO
                                                     : SIM_SERVING_IF_READY;
        replay_note_state(replay, node);
    }
}

static void take_mark(struct sim_replay *replay, const struct sim_trace_entry *entry)
{
    enum rp_release release;
    if (entry->is_fault) {
        sim_faults_record(replay->faults, &entry->fault, replay_story_time(replay));
    }
    if (is_text(entry->mark, "phase") && is_text(entry->text, "story")) {
        begin_story(replay);
    } else if (is_text(entry->mark, "phase")) {
        end_story(replay);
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
    if (replay->is_closed) { /* what follows are the checks of restarts, where only bytes count */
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
        see(replay, replay_node_of(replay, entry->node), entry);
    }
}

void sim_replay_begins(struct sim_replay *replay, rp_time_ns now_ns)
{
    replay->now_ns = now_ns;
    begin_story(replay);
}

void sim_replay_registered_before(struct sim_replay *replay, const struct rp_observation *seen)
{
    static const struct replay_node nobody = {.number = UINT64_MAX};
    replay_see_file(replay, &nobody, seen);
}

void sim_replay_life_ends(struct sim_replay *replay, struct rp_view label, rp_time_ns now_ns)
{
    struct replay_node *node = replay_node_of(replay, label);
    if (node->is_up && !replay->is_closed) {
        replay->now_ns = now_ns > replay->now_ns ? now_ns : replay->now_ns;
        replay_end_life(replay, node);
    }
}

/* ---- The end ---------------------------------------------------------------------------------- */

/* Nobody knows whether they would have come: they were under way when the traces ended. */
static void drop_recent(struct sim_replay *replay)
{
    size_t file_cursor = 0;
    for (struct replay_file *file; (file = rp_table_next(&replay->files, &file_cursor)) != NULL;) {
        size_t cursor = 0;
        for (struct replay_node *node; (node = replay_next_node(replay, file, &cursor)) != NULL;) {
            rp_time_ns from_ns = file->commit_ns > node->born_ns ? file->commit_ns : node->born_ns;
            if (file->is_registered && replay->now_ns - from_ns < SIM_REPLAY_GRACE_NS) {
                sim_lag_lapses(replay->copies, file->path, node->number, SIM_LAG_RETIRED);
            }
        }
    }
}

/* A node that is down at the end of the story was stopped for good, unless it starts again before the rest. */
static void retire(struct sim_replay *replay, struct replay_node *node)
{
    if (node->life != 0 && !node->is_up && node->ended_ns <= replay->over_ns) {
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
    end_story(replay);
    replay->names = rp_allocate_zeroed(replay->alloc, (rp_table_count(&replay->nodes) + 1) *
                                                          sizeof replay->names[0]);
    RP_ASSERT(replay->names != NULL);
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
