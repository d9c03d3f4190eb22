#include "sim/search/sweep/load/load.h"

#include <stdlib.h>
#include <unistd.h>

#include "reports/run/read.h"
#include "sim/base/arguments.h"
#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/search/sweep/load/traces.h"
#include "sim/base/process/path.h"

_Static_assert(SWEEP_NOTE_BYTES >= REPORT_NOTE_BYTES, "error messages are passed on");

/* Returns the options as a sweep stores its parameters, as JSON text that the caller frees. The seed is taken from the
 * options too, because a JSON number cannot hold every seed. */
static char *options_to_params_json(const json_t *options, uint64_t *seed_out)
{
    json_t *params = json_array();
    for (size_t i = 0; i < json_array_size(options); i++) {
        const char *name = json_string_value(json_array_get(json_array_get(options, i), 0));
        const char *value = json_string_value(json_array_get(json_array_get(options, i), 1));
        if (name == NULL || value == NULL) {
            json_array_append_new(params, json_string(name));
        } else if (strcmp(name, "--seed") == 0) {
            *seed_out = strtoull(value, NULL, 10);
        } else {
            json_array_append_new(params, strcmp(name, "--set") == 0
                                              ? json_string(value)
                                              : json_sprintf("%s %s", name, value));
        }
    }
    char *text = sim_must(json_dumps(params, JSON_COMPACT));
    json_decref(params);
    return text;
}

/* Stores the run in a new temporary database. */
static int store_run_in_temporary_db(struct sweep_run *run, const json_t *options,
                                     struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    char *params_json = options_to_params_json(options, &run->seed);
    const struct sweep_identity identity = {.program = "",
                                            .scenarios_json = "[]",
                                            .params_json = params_json,
                                            .seed_first = run->seed,
                                            .seed_last = run->seed,
                                            .shard_count = 1};
    int status = sweep_db_open(NULL, &identity, SWEEP_DB_NEW, db_out, note_out);
    status = status == SWEEP_OK ? sweep_db_add(*db_out, run, note_out) : status;
    status = status == SWEEP_OK ? sweep_db_finish(*db_out, run->wall_s, 0, true, note_out) : status;
    free(params_json);
    return status == SWEEP_OK ? SWEEP_OK : SWEEP_ERR_WRITE;
}

static bool folder_has_result_json(const char *folder)
{
    char *file = sim_format("%s/result.json", folder);
    const bool exists = access(file, F_OK) == 0;
    free(file);
    return exists;
}

static int load_folder(const char *folder, struct sweep_db **db_out,
                       char note_out[SWEEP_NOTE_BYTES])
{
    if (!folder_has_result_json(folder)) {
        snprintf(note_out, SWEEP_NOTE_BYTES,
                 "%.300s: the folder has no result.json; replisim run --out writes one", folder);
        return SWEEP_ERR_READ;
    }
    size_t length = 0;
    char *file = sim_format("%s/result.json", folder);
    char *text = report_read_text(file, &length, note_out);
    free(file);
    if (text == NULL) {
        return SWEEP_ERR_READ;
    }
    json_t *result = sweep_run_parse(text, length), *arguments = sim_arguments_of(result);
    const char *path = report_text(arguments, "path", NULL);
    struct sweep_run run = {.path = path,
                            .scenario = report_text(result, "scenario", path),
                            .wall_s = report_number(result, "wall_seconds"),
                            .result = result,
                            .line = text};
    int status = SWEEP_ERR_READ;
    if (path != NULL && sweep_end_parse(report_text(result, "verdict", ""), &run.end)) {
        status = store_run_in_temporary_db(&run, json_object_get(arguments, "options"), db_out,
                                           note_out);
    } else {
        snprintf(note_out, SWEEP_NOTE_BYTES, "%.300s/result.json: not the result of a run", folder);
    }
    json_decref(arguments);
    json_decref(result);
    free(text);
    return status;
}

bool sweep_load_is_traces(const char *path)
{
    return path_is_folder(path) ? !folder_has_result_json(path) : sim_traces_is_trace_file(path);
}

int sweep_load(const char *path, const struct sim_traces_progress *progress,
               struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    const char *name = path_name(path);
    *db_out = NULL;
    if (sweep_load_is_traces(path)) {
        return sweep_traces_load(path, progress, db_out, note_out);
    }
    if (strcmp(name, "result.json") == 0) {
        char *folder = sim_copy_view(rp_view_make(path, (size_t)(name - path)));
        const int status = load_folder(name != path ? folder : ".", db_out, note_out);
        free(folder);
        return status;
    }
    if (path_is_folder(path)) {
        return load_folder(path, db_out, note_out);
    }
    return sweep_db_skim(path, db_out, note_out) == SWEEP_OK ? SWEEP_OK : SWEEP_ERR_READ;
}
