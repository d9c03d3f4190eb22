/* A folder of `run --out` becomes a database with one run, so that all results are read in one way. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "reports/lag/many_internal.h"
#include "reports/lag/words.h"
#include "reports/run/read.h"
#include "sim/search/sweep/db.h"

/* What the command that repeats the run says of it: the file, the seed (JSON cannot hold each), the parameters. */
struct origin {
    const char *path;
    uint64_t seed;
    char *params_json; /* owned */
};

static bool find_origin(const struct many_words *words, struct origin *origin)
{
    json_t *params = json_array();
    for (size_t i = 3; i < words->count; i++) {
        const char *word = words->words[i];
        const char *value = i + 1 < words->count ? words->words[i + 1] : "";
        if (strcmp(word, "--seed") == 0) {
            origin->seed = strtoull(value, NULL, 10);
        } else if (strcmp(word, "--set") == 0) {
            json_array_append_new(params, json_string(value));
        } else {
            json_array_append_new(params, json_sprintf("%s %s", word, value));
        }
        i += *value != '\0' && strcmp(word, "--no-loss") != 0;
    }
    origin->params_json = json_dumps(params, JSON_COMPACT);
    json_decref(params);
    origin->path = words->count > 2 ? words->words[2] : "";
    return origin->params_json != NULL;
}

static int refuse(const char *path, const char *why, char note_out[MANY_NOTE_BYTES])
{
    snprintf(note_out, MANY_NOTE_BYTES, "%.300s/result.json: %.150s", path, why);
    return MANY_ERR_READ;
}

/* One that ended with an error measured nothing, and counts as such. */
static int store(const char *path, const json_t *result, const char *line,
                 const struct origin *origin, struct sweep_db **db_out,
                 char note_out[MANY_NOTE_BYTES])
{
    const struct sweep_identity identity = {.program = "",
                                            .scenarios_json = "[]",
                                            .params_json = origin->params_json,
                                            .seed_first = origin->seed,
                                            .seed_last = origin->seed,
                                            .shard_count = 1};
    struct sweep_run run = {.path = origin->path,
                            .scenario = report_text(result, "scenario", origin->path),
                            .seed = origin->seed,
                            .wall_s = report_number(result, "wall_seconds"),
                            .result = result,
                            .line = line};
    if (!sweep_end_parse(report_text(result, "verdict", ""), &run.end)) {
        return refuse(path, "is no result of a run", note_out);
    }
    int status = sweep_db_open(NULL, &identity, SWEEP_DB_NEW, db_out, note_out);
    status = status == SWEEP_OK ? sweep_db_add(*db_out, &run, note_out) : status;
    status = status == SWEEP_OK ? sweep_db_finish(*db_out, run.wall_s, 0, true, note_out) : status;
    return status == SWEEP_OK ? MANY_OK : MANY_ERR_NOMEM;
}

int many_folder_open(const char *path, struct sweep_db **db_out, char note_out[MANY_NOTE_BYTES])
{
    char file[4400];
    size_t length = 0;
    struct many_words words = {0};
    struct origin origin = {0};
    snprintf(file, sizeof file, "%.4096s/result.json", path);
    if (access(file, F_OK) != 0) {
        snprintf(note_out, MANY_NOTE_BYTES,
                 "%.300s: a folder without result.json; replisim run --out makes one with it",
                 path);
        return MANY_ERR_READ;
    }
    char *text = report_read_text(file, &length, note_out);
    if (text == NULL) {
        return MANY_ERR_READ;
    }
    json_t *result = sweep_run_parse(text, length);
    const char *repeat = report_text(result, "repeat", "");
    int status;
    if (!many_words_read(&words, repeat) || words.count < 3) {
        status = refuse(path, "is no result of a run", note_out);
    } else if (!find_origin(&words, &origin)) {
        status = MANY_ERR_NOMEM;
    } else {
        status = store(path, result, text, &origin, db_out, note_out);
    }
    free(origin.params_json);
    many_words_clear(&words);
    json_decref(result);
    free(text);
    return status;
}
