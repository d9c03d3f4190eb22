#include "sim/search/sweep/runner.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"

/* A world that was told to stop does so at its next event; one that has not by then never will. */
#define GRACE_S 2.0
#define TICK_S  0.1

/* The run of one worker. A slot that is all zero is free. */
struct slot {
    struct sweep_task task;
    struct sweep_pick pick;
    char *list_path;                /* owned; the file of the pick's decisions, or NULL */
    struct sim_decision *decisions; /* owned; the task has their count */
};

struct drive {
    const struct sweep_drive_spec *spec; /* borrowed */
    struct process_pool *pool;           /* owned */
    struct slot *slots;                  /* owned; one for each worker */
    struct sweep_seen *seen;             /* owned; states of this sitting's runs */
    struct sweep_cursor cursor;
    bool has_next; /* `next` is a run that is to be started */
    struct sweep_pick next;
    struct sweep_driven *driven; /* borrowed */
    double began_s;
    int status;
    char *note; /* borrowed */
};

/* ---- What to run ------------------------------------------------------------------------------------ */

static bool is_done(void *context, const char *path, uint64_t seed)
{
    return sweep_db_has(context, path, seed);
}

static void find_next(struct drive *drive)
{
    const struct sweep_drive_spec *spec = drive->spec;
    if (spec->explore != NULL) {
        /* The pick waits for a free worker, so that it can learn from the most results. */
        if (!drive->has_next && process_pool_has_room(drive->pool) && !spec->is_interrupted()) {
            drive->has_next = sweep_explore_next(spec->explore, spec->is_resumed ? is_done : NULL,
                                                 spec->db, &drive->next);
        }
        return;
    }
    struct sweep_item *item = &drive->next.item;
    while (!drive->has_next && !spec->is_interrupted() &&
           sweep_plan_next(spec->plan, &drive->cursor, item)) {
        const char *path = spec->plan->scenarios[item->scenario].path;
        drive->has_next = !spec->is_resumed || !sweep_db_has(spec->db, path, item->seed);
        drive->driven->state.found += !drive->has_next;
    }
}

/* Writes the decisions of the pick to a file, and reads them back for the worker. */
static bool take_decisions(const struct sweep_lists *lists, struct slot *slot)
{
    struct sweep_task *task = &slot->task;
    char name[128];
    (void)snprintf(name, sizeof name, "%s", task->scenario);
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)(isalnum((unsigned char)*at) ? *at : '-');
    }
    slot->list_path = sim_format("%s/%s-%" PRIu64 ".json", lists->folder, name, task->script.seed);
    task->script.decisions_path = slot->list_path;
    task->is_replayed = json_dump_file(slot->pick.decisions, slot->list_path, JSON_COMPACT) == 0 &&
                        lists->read(slot->list_path, &slot->decisions, &task->decision_count);
    task->decisions = slot->decisions;
    return task->is_replayed;
}

static void clear_slot(struct slot *slot, bool is_list_kept)
{
    if (slot->list_path != NULL && !is_list_kept) {
        (void)unlink(slot->list_path);
    }
    for (size_t row = 0; row < slot->task.decision_count; row += 1) {
        sim_decision_clear(&slot->decisions[row]);
    }
    free(slot->decisions);
    free(slot->list_path);
    sweep_pick_clear(&slot->pick);
    memset(slot, 0, sizeof *slot);
}

static int start_next(struct drive *drive)
{
    const struct sweep_drive_spec *spec = drive->spec;
    const struct sweep_item item = drive->next.item;
    struct slot *slot = drive->slots;
    while (slot->task.scenario != NULL) {
        slot += 1;
    }
    RP_ASSERT(slot < drive->slots + spec->jobs);
    slot->task = (struct sweep_task){
        .script = spec->script,
        .scenario = spec->plan->scenarios[item.scenario].name,
        .timeout_s = spec->timeout_s,
        .memory_bytes = spec->memory_bytes,
        .seen = drive->seen,
    };
    slot->task.script.path = spec->plan->scenarios[item.scenario].path;
    slot->task.script.text = spec->sources[item.scenario].text;
    slot->task.script.seed = item.seed;
    slot->pick = drive->next;
    drive->next.decisions = NULL;
    drive->has_next = false;
    if (slot->pick.decisions != NULL && !take_decisions(spec->lists, slot)) {
        (void)snprintf(drive->note, SWEEP_NOTE_BYTES, "%.400s: cannot be written and read",
                       slot->list_path);
        return SWEEP_ERR_WRITE;
    }
    return process_pool_start(drive->pool, slot, drive->note) == 0 ? SWEEP_OK : SWEEP_ERR_SYSTEM;
}

/* ---- What became of it ------------------------------------------------------------------------------ */

static int work(void *context, void *job, int result_file)
{
    const struct drive *drive = context;
    const struct slot *slot = job;
    return sweep_worker_run(&slot->task, drive->spec->clockwork, result_file);
}

static bool ended(void *context, const struct process_ended *ended)
{
    struct drive *drive = context;
    const struct sweep_drive_spec *spec = drive->spec;
    struct slot *slot = ended->job;
    struct sweep_gathered gathered;
    sweep_gather(ended, &slot->task, &gathered);
    if (sweep_seen_take(drive->seen, gathered.extra)) {
        gathered.run.extra_line = NULL;
    }
    if (spec->explore != NULL) {
        sweep_explore_ran(spec->explore, &slot->pick, &gathered.run);
    }
    drive->status = sweep_db_add(spec->db, &gathered.run, drive->note);
    if (drive->status == SWEEP_OK) {
        drive->driven->state.ran += 1;
        drive->driven->state.bad += gathered.run.end != SWEEP_END_PASS;
        spec->ran(spec->context, &gathered.run);
        if (spec->is_fail_fast && gathered.run.end != SWEEP_END_PASS) {
            drive->driven->stop = SWEEP_STOP_FAIL_FAST;
        }
    }
    clear_slot(slot, gathered.run.end != SWEEP_END_PASS);
    sweep_gathered_clear(&gathered);
    return drive->status == SWEEP_OK && drive->driven->stop == SWEEP_STOP_COMPLETE;
}

/* ---- The sitting ------------------------------------------------------------------------------------ */

static void note_time(struct drive *drive)
{
    const struct sweep_drive_spec *spec = drive->spec;
    struct sweep_driven *driven = drive->driven;
    driven->state.elapsed_s = spec->clockwork->now() - drive->began_s;
    if (driven->stop != SWEEP_STOP_COMPLETE) {
        return;
    }
    if (spec->is_interrupted()) {
        driven->stop = SWEEP_STOP_INTERRUPTED;
    } else if (driven->state.elapsed_s >= spec->budget_s &&
               (drive->has_next || process_pool_running(drive->pool) > 0)) {
        driven->stop = SWEEP_STOP_BUDGET;
    }
}

static void drive_on(struct drive *drive)
{
    struct sweep_driven *driven = drive->driven;
    while (drive->status == SWEEP_OK) {
        find_next(drive);
        note_time(drive);
        bool is_done = !drive->has_next && process_pool_running(drive->pool) == 0;
        if (driven->stop != SWEEP_STOP_COMPLETE || is_done) {
            return;
        }
        drive->spec->tick(drive->spec->context, &driven->state);
        if (drive->has_next && process_pool_has_room(drive->pool)) {
            drive->status = start_next(drive);
        } else {
            double left_s = drive->spec->budget_s - driven->state.elapsed_s;
            (void)process_pool_wait(drive->pool, left_s < TICK_S ? left_s : TICK_S);
        }
    }
}

/* What earlier sittings learnt, the explorer learns from their results. */
static bool remember(void *context, const struct sweep_run *run)
{
    struct drive *drive = context;
    drive->driven->state.found += 1;
    sweep_explore_ran(drive->spec->explore, NULL, run);
    sweep_seen_add(drive->seen, run, NULL);
    return true;
}

int sweep_drive(const struct sweep_drive_spec *spec, struct sweep_driven *driven_out,
                char note_out[SWEEP_NOTE_BYTES])
{
    struct drive drive = {.spec = spec, .driven = driven_out, .note = note_out};
    struct process_pool_spec pool = {
        .jobs = spec->jobs,
        .kill_after_s = spec->timeout_s > 0 ? spec->timeout_s + GRACE_S : 0,
        .memory_bytes = spec->memory_bytes,
        .now = spec->clockwork->now,
        .work = work,
        .ended = ended,
        .context = &drive,
    };
    memset(driven_out, 0, sizeof *driven_out);
    note_out[0] = '\0';
    drive.began_s = spec->clockwork->now();
    driven_out->state.planned = spec->explore != NULL ? UINT64_MAX : sweep_plan_count(spec->plan);
    drive.slots = sim_calloc(spec->jobs, sizeof *drive.slots);
    drive.seen = sweep_seen_new();
    drive.pool = process_pool_new(&pool);
    if (spec->explore != NULL && spec->is_resumed) {
        drive.status = sweep_db_each(spec->db, remember, &drive, note_out);
    }
    drive_on(&drive);
    if (drive.status != SWEEP_OK) {
        driven_out->stop = SWEEP_STOP_BROKEN;
    }
    driven_out->state.elapsed_s = spec->clockwork->now() - drive.began_s;
    process_pool_free(drive.pool);
    sweep_pick_clear(&drive.next);
    for (uint32_t index = 0; index < spec->jobs; index += 1) {
        clear_slot(&drive.slots[index], false);
    }
    free(drive.slots);
    sweep_seen_free(drive.seen);
    return drive.status;
}
