#include "sim/cli/commands/run_junit.h"

#include <stdlib.h>

#include "sim/result/result.h"
#include "sim/tools/search/sweep/summary/summary.h"

/* Returns the line of `run --json`, with the verdict of `end`. The caller frees it. */
static char *format_result(const struct script_options *script,
                           const struct script_outcome *outcome, enum sweep_end end)
{
    struct sim_result result = {
        .scenario = outcome->scenario, .seed = script->seed, .arguments = outcome->arguments};
    result = outcome->result != NULL ? *outcome->result : result;
    char *error = sim_copy_text(outcome->error[0] != '\0' ? outcome->error
                                                          : "the command failed; see its log");
    if (end != SWEEP_END_PASS && end != SWEEP_END_FAIL) {
        result.verdict = SIM_VERDICT_ERROR;
        result.error = error;
    }
    char *line = NULL;
    size_t length_bytes = 0;
    FILE *file = sim_must(open_memstream(&line, &length_bytes));
    if (sim_result_write_json(&result, file) != 0 || fclose(file) != 0) {
        sim_out_of_memory();
    }
    free(error);
    return line;
}

/* Returns the summary of sweep_summarize, or NULL after printing an error. */
static json_t *summarize(const struct sweep_run *run)
{
    char note[SWEEP_NOTE_BYTES];
    const struct sweep_scenario scenario = {run->path, run->scenario, .weight = 1};
    const struct sweep_plan plan = {&scenario, 1, run->seed, run->seed, .shard_count = 1};
    const struct sweep_identity identity = {"", "[]", "[]", run->seed, run->seed, .shard_count = 1};
    struct sweep_db *db = NULL;
    const bool is_stored = sweep_db_open(NULL, &identity, SWEEP_DB_NEW, &db, note) == SWEEP_OK &&
                           sweep_db_add(db, run, note) == SWEEP_OK;
    json_t *summary =
        is_stored ? sweep_summarize(&plan, &(struct sweep_source){0}, db, note) : NULL;
    if (summary == NULL) {
        cli_refuse("--junit: %s", note);
    }
    (void)sweep_db_close(db, note);
    return summary;
}

bool cli_run_junit_write(struct atomic_file *file, const struct script_options *script,
                         const struct script_outcome *outcome, bool is_interrupted)
{
    const enum sweep_end end = is_interrupted ? SWEEP_END_BROKEN : sweep_end_of(outcome->end);
    char *line = format_result(script, outcome, end);
    json_t *result = sim_must(sweep_run_parse(line, strlen(line)));
    json_t *summary = summarize(&(struct sweep_run){
        .path = script->path,
        .scenario = outcome->scenario != NULL ? outcome->scenario : script->path,
        .seed = script->seed,
        .end = end,
        .wall_s = outcome->result != NULL ? outcome->result->wall_seconds : 0,
        .result = result,
        .line = line,
    });
    json_t *document = json_object_get(summary, "junit");
    json_object_set_new(document, "verdict",
                        json_string(is_interrupted ? "interrupted" : script_verdict_name(outcome)));
    const bool is_written = summary != NULL &&
                            cli_view(file->file, "junit.sweep", json_incref(document)) &&
                            cli_file_commit(file);
    json_decref(summary);
    json_decref(result);
    free(line);
    return is_written;
}
