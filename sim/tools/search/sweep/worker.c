#define _DEFAULT_SOURCE /* madvise */

#include "sim/tools/search/sweep/worker.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#if defined(__GLIBC__) && defined(__linux__) && !defined(__SANITIZE_ADDRESS__)
#define HAS_HEAP_TO_TUNE
#include <sys/mman.h>
#endif

#include "protocol/base/error.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/cluster/world.h"
#include "sim/lag/copies.h"
#include "sim/tools/live/run/run.h"
#include "sim/result/novelty.h"
#include "sim/run/run.h"

/* An exit code of a worker that said all it had to say: this much above `enum sweep_end`. Whatever else a
 * process ends with (sanitizers, exit() of a library) is not taken for one. */
#define SWEEP_EXIT_BASE 64
#define QUOTE_BYTES_MAX 500

/* ---- In the worker ------------------------------------------------------------------------------ */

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

static void report_progress(void *context, const struct sim_world *world)
{
    const struct hooks *hooks = context;
    *hooks->task->virtual_s = (double)sim_world_now(world) / 1e9;
}

static void world_begins(void *context, struct sim_world *world)
{
    struct hooks *hooks = context;
    if (!hooks->task->is_reduced) {
        hooks->novelty = sim_novelty_new(sim_libc_alloc());
        sim_novelty_listen(hooks->novelty, sim_world_trace(world));
    }
    if (hooks->task->virtual_s != NULL) {
        sim_world_watch_run(world, &(struct sim_run_watch){hooks, .lives = report_progress});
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
static bool write_result(const struct sweep_task *task, const struct script_outcome *outcome,
                         char *error, double wall_s, FILE *file)
{
    char scenario[SCRIPT_TEXT_MAX];
    (void)snprintf(scenario, sizeof scenario, "%s", task->scenario);
    struct sim_result result = {
        .scenario = scenario, .params_json = outcome->params_json, .arguments = outcome->arguments};
    if (outcome->result != NULL) {
        result = *outcome->result;
    }
    if (outcome->end == SCRIPT_END_ERROR || outcome->end == SCRIPT_END_BROKEN) {
        result.error = error;
        result.verdict = SIM_VERDICT_ERROR;
    }
    result.seed = task->script.seed;
    result.wall_seconds = (double)(uint64_t)(wall_s * 1e6) / 1e6;
    return sim_result_write_json(&result, file) == 0;
}

static json_t *make_states(const struct sim_novelty *novelty, const struct sweep_seen *seen)
{
    const uint64_t *states = NULL;
    size_t count = sim_novelty_states(novelty, &states);
    json_t *list = json_array();
    for (size_t row = 0; row < count; row++) {
        if (seen == NULL || !sim_hash_set_contains(&seen->states, states[row])) {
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

bool sweep_extra_write(const struct script_outcome *outcome, const struct sim_novelty *novelty,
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
    return is_written;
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
    bool is_bounded =
        task->memory_bytes > 0 && outcome->end == SCRIPT_END_ERROR && outcome->is_out_of_memory;
    if (status == RP_ERR_NOMEM || is_bounded) {
        outcome->end = SCRIPT_END_BROKEN;
        (void)snprintf(outcome->error, sizeof outcome->error, "out of memory");
        return SWEEP_END_MEMORY;
    }
    return sweep_end_of(outcome->end);
}

/* Writes nothing if there is no record, or if JSON cannot hold the name of a file. */
static bool write_reads(const json_t *reads, FILE *file)
{
    char *line = reads != NULL ? json_dumps(reads, JSON_COMPACT | JSON_ENSURE_ASCII) : NULL;
    const bool is_written = line == NULL || fprintf(file, "%s\n", line) > 0;
    free(line);
    return is_written;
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
    script.reads = task->records_reads ? json_object() : NULL;
    script.watch_context = &hooks;
    script.world_begins = world_begins;
    script.world_ends = world_ends;
    double began_s = clockwork->now();
    clockwork->begin(task->timeout_s);
    int status = live_or_simulated_run(&script, &outcome);
    double wall_s = clockwork->now() - began_s;
    enum sweep_end end = end_of(task, &outcome, status, clockwork->is_timed_out());
    /* A second line that is not whole is no line, and the run is what it is without it. */
    const bool is_written =
        write_result(task, &outcome, outcome.error, wall_s, file) &&
        (task->is_reduced || sweep_extra_write(&outcome, hooks.novelty, task->seen, file)) &&
        write_reads(script.reads, file) && fflush(file) == 0;
    return is_written ? SWEEP_EXIT_BASE + (int)end : EXIT_FAILURE;
}

/* ---- In the parent ------------------------------------------------------------------------------ */

/* Appends `prefix` and the line that holds `mark`. Returns false if there is none. */
static bool quote_line(const char *text, const char *mark, const char *prefix,
                       struct sim_builder *why)
{
    const char *found = strstr(text, mark);
    if (found == NULL) {
        return false;
    }
    while (found > text && found[-1] != '\n') {
        found -= 1;
    }
    const size_t length = strcspn(found, "\n");
    sim_builder_format(why, "%s%.*s", prefix,
                       (int)(length < QUOTE_BYTES_MAX ? length : QUOTE_BYTES_MAX), found);
    return true;
}

static enum sweep_end explain(const struct process_ended *ended, const struct sweep_task *task,
                              struct sim_builder *why)
{
    const char *noise = ended->noise;
    if (ended->is_overflowed) {
        sim_builder_text(why, "its result exceeds the size limit");
        return SWEEP_END_LOST;
    }
    if (ended->is_killed) {
        sim_builder_format(why, "timed out after %g s of real time, and had to be killed",
                           task->timeout_s);
        return SWEEP_END_TIMEOUT;
    }
    /* The summary names no address: reports of one defect look alike. */
    if (quote_line(noise, "SUMMARY: ", "", why) || quote_line(noise, "runtime error: ", "", why) ||
        quote_line(noise, "Sanitizer:", "", why)) {
        return SWEEP_END_SANITIZER;
    }
    if (!ended->is_signalled) {
        sim_builder_format(why, "exited with code %d and no result", ended->code);
        return SWEEP_END_LOST;
    }
    if (ended->signal == SIGKILL) {
        sim_builder_text(why, "killed, probably by the OOM killer");
        return SWEEP_END_MEMORY;
    }
    if (!quote_line(noise, "assertion failed: ", "crashed: ", why)) {
        sim_builder_format(why, "crashed: %s", strsignal(ended->signal));
    }
    return SWEEP_END_CRASH;
}

/* The object that `run --json` would have printed had it come to that. */
static void make_up(const struct process_ended *ended, const struct sweep_task *task,
                    struct sweep_gathered *gathered)
{
    struct sim_builder error = {0};
    if (ended->code == SIM_OUT_OF_MEMORY_EXIT_CODE &&
        strstr(ended->noise, RP_PANIC_NO_MEMORY) != NULL) {
        gathered->run.end = SWEEP_END_MEMORY;
        sim_builder_text(&error, "out of memory");
    } else {
        gathered->run.end = explain(ended, task, &error);
        sim_builder_format(&error, "%s%s", ended->noise[0] == '\0' ? "" : "\n", ended->noise);
    }
    const struct script_outcome outcome = {.end = SCRIPT_END_BROKEN,
                                           .arguments = script_arguments(&task->script)};
    size_t length = 0;
    FILE *file = sim_must(open_memstream(&gathered->line, &length));
    if (!write_result(task, &outcome, error.bytes, ended->wall_s, file) || fclose(file) != 0) {
        sim_out_of_memory();
    }
    json_decref(outcome.arguments);
    sim_builder_clear(&error);
    gathered->line[strcspn(gathered->line, "\n")] = '\0';
    gathered->result = sim_must(sweep_run_parse(gathered->line, strlen(gathered->line)));
}

/* What the worker itself said. False: it did not say it all. */
static bool take(const struct process_ended *ended, const struct sweep_task *task,
                 struct sweep_gathered *gathered)
{
    const char *end = strchr(ended->output, '\n');
    if (ended->is_signalled || ended->is_killed || ended->is_overflowed || end == NULL ||
        ended->code < SWEEP_EXIT_BASE || ended->code >= SWEEP_EXIT_BASE + SWEEP_END_COUNT) {
        return false;
    }
    size_t length = (size_t)(end - ended->output);
    gathered->result = sweep_run_parse(ended->output, length);
    if (!json_is_object(gathered->result)) {
        json_decref(gathered->result);
        return false;
    }
    const char *before_reads = task->is_reduced ? end : strchr(end + 1, '\n');
    gathered->reads = before_reads != NULL ? json_loads(before_reads + 1, 0, NULL) : NULL;
    gathered->extra = task->is_reduced ? NULL : json_loads(end + 1, JSON_DISABLE_EOF_CHECK, NULL);
    size_t extra_length = gathered->extra != NULL ? strcspn(end + 1, "\n") : 0;
    gathered->line = sim_copy_view(rp_view_make(ended->output, length + 1 + extra_length));
    gathered->line[length] = '\0';
    gathered->run.extra_line = gathered->extra != NULL ? gathered->line + length + 1 : NULL;
    gathered->run.end = (enum sweep_end)(ended->code - SWEEP_EXIT_BASE);
    return true;
}

void sweep_gather(const struct process_ended *ended, const struct sweep_task *task,
                  struct sweep_gathered *gathered)
{
    memset(gathered, 0, sizeof *gathered);
    gathered->run.path = task->key != NULL ? task->key : task->script.path;
    gathered->run.scenario = task->scenario;
    gathered->run.seed = task->script.seed;
    gathered->run.wall_s = ended->wall_s;
    if (!take(ended, task, gathered)) {
        make_up(ended, task, gathered);
    }
    gathered->run.result = gathered->result;
    gathered->run.line = gathered->line;
    gathered->run.extra = gathered->extra;
}

void sweep_gathered_clear(struct sweep_gathered *gathered)
{
    json_decref(gathered->result);
    json_decref(gathered->extra);
    json_decref(gathered->reads);
    free(gathered->line);
}
