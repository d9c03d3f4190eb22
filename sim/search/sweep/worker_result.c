/* Turns a worker that ended into the result of its run. */
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/panic.h"
#include "sim/base/memory.h"
#include "sim/search/sweep/worker.h"

#define ERROR_BYTES (2 * PROCESS_NOISE_BYTES)

/* ---- Why ------------------------------------------------------------------------------------------- */

/* Copies the line that holds `mark`. Returns false if there is none. */
static bool find_line(const char *text, const char *mark, char line_out[SWEEP_NOTE_BYTES])
{
    const char *found = strstr(text, mark);
    if (found == NULL) {
        return false;
    }
    while (found > text && found[-1] != '\n') {
        found -= 1;
    }
    (void)snprintf(line_out, SWEEP_NOTE_BYTES, "%.*s", (int)strcspn(found, "\n"), found);
    return true;
}

static bool is_sanitizer_report(const char *noise, char line_out[SWEEP_NOTE_BYTES])
{
    /* The summary names no address: reports of one defect look alike. */
    return find_line(noise, "SUMMARY: ", line_out) ||
           find_line(noise, "runtime error: ", line_out) ||
           find_line(noise, "Sanitizer:", line_out);
}

static enum sweep_end explain(const struct process_ended *ended, const struct sweep_task *task,
                              char why_out[SWEEP_NOTE_BYTES])
{
    if (ended->is_overflowed) {
        (void)snprintf(why_out, SWEEP_NOTE_BYTES, "its result exceeds the size limit");
        return SWEEP_END_LOST;
    }
    if (ended->is_killed) {
        (void)snprintf(why_out, SWEEP_NOTE_BYTES,
                       "timed out after %g s of real time, and had to be killed", task->timeout_s);
        return SWEEP_END_TIMEOUT;
    }
    if (is_sanitizer_report(ended->noise, why_out)) {
        return SWEEP_END_SANITIZER;
    }
    if (!ended->is_signalled) {
        (void)snprintf(why_out, SWEEP_NOTE_BYTES, "exited with code %d and no result", ended->code);
        return SWEEP_END_LOST;
    }
    if (ended->signal == SIGKILL) {
        (void)snprintf(why_out, SWEEP_NOTE_BYTES, "killed, probably by the OOM killer");
        return SWEEP_END_MEMORY;
    }
    char line[SWEEP_NOTE_BYTES];
    const bool is_assertion = find_line(ended->noise, "assertion failed: ", line);
    (void)snprintf(why_out, SWEEP_NOTE_BYTES, "crashed: %.400s",
                   is_assertion ? line : strsignal(ended->signal));
    return SWEEP_END_CRASH;
}

/* ---- A result, whatever happened -------------------------------------------------------------------- */

/* The object that `run --json` would have printed had it come to that. */
static char *make_line(const struct process_ended *ended, const struct sweep_task *task,
                       char *error)
{
    char *text = NULL;
    size_t length = 0;
    char scenario[SCRIPT_TEXT_MAX];
    (void)snprintf(scenario, sizeof scenario, "%s", task->scenario);
    struct sim_result result = {
        .scenario = scenario,
        .seed = task->script.seed,
        .verdict = SIM_VERDICT_ERROR,
        .error = error,
        .wall_seconds = (double)(uint64_t)(ended->wall_s * 1e6) / 1e6,
        .arguments = script_arguments(&task->script),
    };
    FILE *file = sim_must(open_memstream(&text, &length));
    if (sim_result_write_json(&result, file) != 0 || fclose(file) != 0) {
        sim_out_of_memory();
    }
    json_decref(result.arguments);
    text[strcspn(text, "\n")] = '\0';
    return text;
}

static void make_up(const struct process_ended *ended, const struct sweep_task *task,
                    struct sweep_gathered *gathered)
{
    char why[SWEEP_NOTE_BYTES];
    char error[ERROR_BYTES] = "out of memory";
    if (ended->code == SIM_OUT_OF_MEMORY_EXIT_CODE &&
        strstr(ended->noise, RP_PANIC_NO_MEMORY) != NULL) {
        gathered->run.end = SWEEP_END_MEMORY;
    } else {
        gathered->run.end = explain(ended, task, why);
        (void)snprintf(error, sizeof error, "%s%s%s", why, ended->noise[0] == '\0' ? "" : "\n",
                       ended->noise);
    }
    gathered->line = make_line(ended, task, error);
    gathered->result = sim_must(sweep_run_parse(gathered->line, strlen(gathered->line)));
}

/* What the worker itself said. False: it did not say it all. */
static bool take(const struct process_ended *ended, struct sweep_gathered *gathered)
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
        gathered->result = NULL;
        return false;
    }
    gathered->extra = json_loads(end + 1, JSON_DISABLE_EOF_CHECK, NULL);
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
    if (!take(ended, gathered)) {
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
    free(gathered->line);
    memset(gathered, 0, sizeof *gathered);
}
