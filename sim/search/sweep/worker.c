#define _DEFAULT_SOURCE /* madvise */

#include "sim/search/sweep/worker.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#if defined(__GLIBC__) && defined(__linux__) && !defined(__SANITIZE_ADDRESS__)
#define HAS_HEAP_TO_TUNE
#include <sys/mman.h>
#endif

#include "protocol/base/error.h"
#include "sim/base/memory.h"
#include "sim/cluster/world.h"
#include "sim/lag/copies.h"
#include "sim/live/run/run.h"
#include "sim/result/novelty.h"
#include "sim/run/run.h"

#define HEAP_BYTES      ((size_t)16 << 20)
#define HUGE_PAGE_BYTES ((uintptr_t)2 << 20)

/* A new process takes a page fault for each page that it touches, so its heap gets huge pages. The block is released
 * at once, and later allocations are cut from it. Its unaligned beginning stays allocated, and is never touched. */
static void prepare_heap(void)
{
#ifdef HAS_HEAP_TO_TUNE
    char *block = malloc(HEAP_BYTES);
    if (block == NULL) {
        return;
    }
    const size_t unaligned_bytes = -(uintptr_t)block % HUGE_PAGE_BYTES;
    (void)madvise(block + unaligned_bytes, HEAP_BYTES - HUGE_PAGE_BYTES, MADV_HUGEPAGE);
    char *volatile kept = realloc(block, unaligned_bytes + 1);
    (void)kept;
#endif
}

struct hooks {
    const struct sweep_task *task;           /* borrowed */
    const struct sweep_clockwork *clockwork; /* borrowed */
    struct sim_novelty *novelty;             /* owned; NULL: no world */
};

static void world_begins(void *context, struct sim_world *world)
{
    struct hooks *hooks = context;
    if (!hooks->task->is_reduced) {
        hooks->novelty = sim_novelty_new(sim_libc_alloc());
        sim_novelty_listen(hooks->novelty, sim_world_trace(world));
    }
    hooks->clockwork->watch(world);
}

static void world_ends(void *context, struct sim_world *world)
{
    const struct hooks *hooks = context;
    (void)world;
    hooks->clockwork->watch(NULL);
}

/* A script that is wrong has no world, and so no result; what is known is written all the same. */
static int write_result(const struct sweep_task *task, struct script_outcome *outcome,
                        double wall_s, FILE *file)
{
    char scenario[SCRIPT_TEXT_MAX];
    (void)snprintf(scenario, sizeof scenario, "%s", task->scenario);
    struct sim_result result = {
        .scenario = scenario, .params_json = outcome->params_json, .arguments = outcome->arguments};
    if (outcome->result != NULL) {
        result = *outcome->result;
    }
    if (outcome->end == SCRIPT_END_ERROR || outcome->end == SCRIPT_END_BROKEN) {
        result.error = outcome->error;
        result.verdict = SIM_VERDICT_ERROR;
    }
    result.seed = task->script.seed;
    result.wall_seconds = (double)(uint64_t)(wall_s * 1e6) / 1e6;
    return sim_result_write_json(&result, file);
}

static json_t *make_states(const struct sim_novelty *novelty, const struct sweep_seen *seen)
{
    const uint64_t *states = NULL;
    size_t count = sim_novelty_states(novelty, &states);
    json_t *list = json_array();
    for (size_t row = 0; row < count; row++) {
        if (seen == NULL || !sweep_seen_has(seen, states[row])) {
            json_array_append_new(list, json_sprintf("%" PRIx64, states[row]));
        }
    }
    return list;
}

static json_t *make_cells(const struct sim_novelty *novelty)
{
    json_t *list = json_array();
    for (enum sim_novelty_fault fault = 0; fault < SIM_NOVELTY_FAULT_COUNT; fault++) {
        for (enum sim_reach_state state = 0; state < SIM_REACH_STATE_COUNT; state++) {
            uint64_t count = sim_novelty_cell(novelty, fault, state);
            if (count > 0) {
                json_array_append_new(list, json_pack("[ssI]", sim_novelty_fault_name(fault),
                                                      sim_reach_row_name(SIM_REACH_STATES, state),
                                                      (json_int_t)count));
            }
        }
    }
    return list;
}

int sweep_extra_write(const struct script_outcome *outcome, const struct sim_novelty *novelty,
                      const struct sweep_seen *seen, FILE *file)
{
    json_t *extra = json_object();
    json_t *lag = outcome->world == NULL ? json_array()
                                         : sim_lag_by_node_json(sim_world_copies(outcome->world));
    json_object_set_new(extra, "lag", lag);
    if (outcome->steps != NULL) {
        json_object_set(extra, "steps", outcome->steps);
    }
    if (novelty != NULL) {
        json_object_set_new(extra, "states", make_states(novelty, seen));
        json_object_set_new(extra, "cells", make_cells(novelty));
    }
    const bool is_written =
        json_dumpf(extra, file, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(15)) == 0 &&
        fputc('\n', file) != EOF;
    json_decref(extra);
    return is_written ? SWEEP_OK : SWEEP_ERR_WRITE;
}

static enum sweep_end end_of(const struct sweep_task *task, struct script_outcome *outcome,
                             int status, bool is_timed_out)
{
    if (is_timed_out) {
        outcome->end = SCRIPT_END_BROKEN;
        (void)snprintf(outcome->error, sizeof outcome->error, "timed out after %g s of real time",
                       task->timeout_s);
        return SWEEP_END_TIMEOUT;
    }
    /* A scenario's own bound of memory reads the same when it is the run's that was met. */
    bool is_bounded = task->memory_bytes > 0 && strstr(outcome->error, "MiB of memory") != NULL;
    if (status == RP_ERR_NOMEM || is_bounded) {
        outcome->end = SCRIPT_END_BROKEN;
        (void)snprintf(outcome->error, sizeof outcome->error, "out of memory");
        return SWEEP_END_MEMORY;
    }
    switch (outcome->end) {
    case SCRIPT_END_PASS: return SWEEP_END_PASS;
    case SCRIPT_END_FAIL: return SWEEP_END_FAIL;
    case SCRIPT_END_ERROR: return SWEEP_END_ERROR;
    case SCRIPT_END_INCONCLUSIVE: return SWEEP_END_INCONCLUSIVE;
    case SCRIPT_END_BROKEN: break;
    }
    return SWEEP_END_BROKEN;
}

/* The outcome is not cleared: the process ends, and all its memory with it. */
int sweep_worker_run(const struct sweep_task *task, const struct sweep_clockwork *clockwork,
                     int result_file)
{
    struct hooks hooks = {.task = task, .clockwork = clockwork};
    struct script_options script = task->script;
    struct script_outcome outcome;
    FILE *file = sim_must(fdopen(result_file, "w"));
    prepare_heap();
    script.log = NULL;
    script.watch_context = &hooks;
    script.world_begins = world_begins;
    script.world_ends = world_ends;
    double began_s = clockwork->now();
    clockwork->begin(task->timeout_s);
    int status = live_or_simulated_run(&script, &outcome);
    double wall_s = clockwork->now() - began_s;
    enum sweep_end end = end_of(task, &outcome, status, clockwork->is_timed_out());
    status = write_result(task, &outcome, wall_s, file);
    /* A second line that is not whole is no line, and the run is what it is without it. */
    if (status != 0 ||
        (!task->is_reduced &&
         sweep_extra_write(&outcome, hooks.novelty, task->seen, file) == SWEEP_ERR_WRITE) ||
        fflush(file) != 0) {
        return EXIT_FAILURE;
    }
    return SWEEP_EXIT_BASE + (int)end;
}
