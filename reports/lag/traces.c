#define _XOPEN_SOURCE 700 /* realpath */
#include "reports/lag/traces.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocol/base/error.h"
#include "reports/run/format.h"
#include "reports/lag/words.h"
#include "sim/base/json_value.h"
#include "sim/live/traces/traces.h"
#include "sim/result/result.h"
#include "sim/search/sweep/db.h"

#define PATH_BYTES 4400

/* ---- Folders ----------------------------------------------------------------------------------- */

struct paths {
    char **list; /* owned */
    size_t count;
};

static void paths_clear(struct paths *paths)
{
    for (size_t i = 0; i < paths->count; i++) {
        free(paths->list[i]);
    }
    free(paths->list);
    *paths = (struct paths){0};
}

static int order_of_paths(const void *left, const void *right)
{
    return strcmp(*(char *const *)left, *(char *const *)right);
}

static bool add_path(struct paths *paths, const char *folder, const char *name)
{
    size_t size = strlen(folder) + strlen(name) + 2;
    char **list = realloc(paths->list, (paths->count + 1) * sizeof *list);
    char *path = malloc(size);
    paths->list = list != NULL ? list : paths->list;
    if (list == NULL || path == NULL) {
        free(path);
        return false;
    }
    snprintf(path, size, "%s%s%s", folder, folder[strlen(folder) - 1] == '/' ? "" : "/", name);
    list[paths->count++] = path;
    return true;
}

static int refuse(const char *path, const char *why, char note_out[MANY_NOTE_BYTES])
{
    snprintf(note_out, MANY_NOTE_BYTES, "%.250s: %.240s", path, why);
    return MANY_ERR_READ;
}

/* By name, without what is hidden; sockets and the like are left out, too. */
static int list_folder(const char *folder, struct paths *files, struct paths *folders,
                       char note_out[MANY_NOTE_BYTES])
{
    DIR *directory = opendir(folder);
    bool is_whole = true;
    if (directory == NULL) {
        return refuse(folder, strerror(errno), note_out);
    }
    for (struct dirent *entry; is_whole && (entry = readdir(directory)) != NULL;) {
        char path[PATH_BYTES];
        struct stat about;
        snprintf(path, sizeof path, "%.4096s/%.255s", folder, entry->d_name);
        if (entry->d_name[0] != '.' && stat(path, &about) == 0) {
            is_whole = S_ISREG(about.st_mode)   ? add_path(files, folder, entry->d_name)
                       : S_ISDIR(about.st_mode) ? add_path(folders, folder, entry->d_name)
                                                : true;
        }
    }
    (void)closedir(directory);
    if (files->count > 1) {
        qsort(files->list, files->count, sizeof files->list[0], order_of_paths);
    }
    if (folders->count > 1) {
        qsort(folders->list, folders->count, sizeof folders->list[0], order_of_paths);
    }
    return is_whole ? MANY_OK : MANY_ERR_NOMEM;
}

static bool is_folder(const char *path)
{
    struct stat about;
    return stat(path, &about) == 0 && S_ISDIR(about.st_mode);
}

bool many_traces_are(const char *path)
{
    char result[PATH_BYTES];
    snprintf(result, sizeof result, "%.4096s/result.json", path);
    return is_folder(path) ? access(result, F_OK) != 0 : sim_traces_is_one(path);
}

/* ---- What is not known -------------------------------------------------------------------------- */

static bool add_note(json_t *notes, const char *text)
{
    return json_array_append_new(notes, sim_json_text(text)) == 0;
}

/* Rounded up, so that runs say the same. */
static void clock_limit(double within_s, char text_out[REPORT_QUANTITY_BYTES])
{
    double limit_s = 1e-3;
    while (limit_s < within_s) {
        limit_s *= 10;
    }
    report_format_seconds(limit_s, text_out);
}

void many_traces_clocks_text(double within_s, char text_out[160])
{
    char within[REPORT_QUANTITY_BYTES];
    clock_limit(within_s, within);
    snprintf(text_out, 160, "Clocks agree within %s, by what nodes say of the same fetches.",
             within);
}

static bool note_node(json_t *notes, const struct sim_traces_node *node)
{
    char text[400] = "", far[REPORT_QUANTITY_BYTES], within[REPORT_QUANTITY_BYTES];
    report_format_seconds(fabs(node->ahead_s), far);
    clock_limit(node->within_s, within);
    if (!node->has_trace) {
        snprintf(text, sizeof text,
                 "%.100s ran too, and has no trace here: its copies are not counted.", node->name);
    } else if (node->ahead_s != 0) {
        snprintf(text, sizeof text,
                 "The clock of %.100s was %s %s the others. Its times are corrected, to within %s.",
                 node->name, far, node->ahead_s > 0 ? "ahead of" : "behind", within);
    }
    bool is_whole = text[0] == '\0' || add_note(notes, text);
    if (node->gone_s > 0) {
        report_format_seconds(node->gone_s, far);
        snprintf(
            text, sizeof text,
            "%.100s ended %s before the others without being stopped, and did not start again.",
            node->name, far);
        is_whole = is_whole && add_note(notes, text);
    }
    if (node->set_back_s > 0.1) {
        report_format_seconds(node->set_back_s, far);
        snprintf(text, sizeof text, "The clock of %.100s was set back by %s meanwhile.", node->name,
                 far);
        is_whole = is_whole && add_note(notes, text);
    }
    return is_whole;
}

/* Of several nodes: one has nobody to differ from. */
static bool note_uncompared(json_t *notes, const struct sim_traces_about *about)
{
    char names[240] = "", text[400];
    size_t traced = 0, used = 0;
    for (size_t i = 0; i < about->node_count; i++) {
        const struct sim_traces_node *node = &about->nodes[i];
        traced += node->has_trace;
        if (node->has_trace && !node->is_compared && used < sizeof names - 1) {
            snprintf(names + used, sizeof names - used, "%s%s", used > 0 ? ", " : "", node->name);
            used = strlen(names);
        }
    }
    snprintf(text, sizeof text,
             "Nobody knows how far these clocks are off, since no traced node served or fetched a "
             "file there: %s.",
             names);
    return traced < 2 || used == 0 || add_note(notes, text);
}

/* Null where there are no two clocks to compare. */
static json_t *make_clocks(const struct sim_traces_about *about)
{
    double within_s = 0;
    size_t compared = 0;
    for (size_t i = 0; i < about->node_count; i++) {
        compared += about->nodes[i].is_compared;
        within_s = fmax(within_s, about->nodes[i].within_s);
    }
    return compared < 2 ? json_null() : json_real(within_s);
}

/* NULL: no memory. */
static json_t *make_notes(const struct sim_traces_about *about)
{
    char text[400];
    json_t *notes = json_array();
    bool is_whole = notes != NULL;
    for (size_t i = 0; i < about->node_count && is_whole; i++) {
        is_whole = note_node(notes, &about->nodes[i]);
    }
    is_whole = is_whole && note_uncompared(notes, about);
    if (about->empty != NULL) {
        snprintf(text, sizeof text, "%.300s is empty.", about->empty);
        is_whole = is_whole && add_note(notes, text);
    }
    if (about->cut_lines > 0) {
        snprintf(text, sizeof text,
                 "%" PRIu64 " line%s cut off and left out, as a kill leaves them.",
                 about->cut_lines, about->cut_lines == 1 ? " was" : "s were");
        is_whole = is_whole && add_note(notes, text);
    }
    if (about->lost_lines > 0) {
        snprintf(text, sizeof text, "%" PRIu64 " lines are missing: there was no room for them.",
                 about->lost_lines);
        is_whole = is_whole && add_note(notes, text);
    }
    if (!is_whole) {
        json_decref(notes);
        return NULL;
    }
    return notes;
}

/* ---- Results ------------------------------------------------------------------------------------ */

/* The files of one cluster. */
static int read_replay(const char *path, const struct sim_traces_progress *progress,
                       struct sim_replay **replay_out, struct sim_traces_about *about_out,
                       char note_out[MANY_NOTE_BYTES])
{
    struct paths files = {0}, folders = {0};
    int status = MANY_OK;
    _Static_assert(MANY_NOTE_BYTES >= SIM_TRACE_NOTE_BYTES, "notes are handed on");
    if (!is_folder(path)) {
        status = add_path(&files, path, "") ? MANY_OK : MANY_ERR_NOMEM;
        if (status == MANY_OK) {
            files.list[0][strlen(path)] = '\0';
        }
    } else {
        status = list_folder(path, &files, &folders, note_out);
    }
    if (status == MANY_OK && files.count == 0) {
        status = refuse(path,
                        "a folder without result.json, as `replisim run --out` makes them, and "
                        "without traces of `replisim node --trace`",
                        note_out);
    } else if (status == MANY_OK && folders.count > 0) {
        status = refuse(folders.list[0],
                        "a folder beside files; traces are in a folder with one file a node, or in "
                        "one with such a folder a run",
                        note_out);
    }
    if (status == MANY_OK) {
        int error = sim_traces_read((const char *const *)files.list, files.count, progress,
                                    replay_out, about_out, note_out);
        status = error == 0 ? MANY_OK : error == RP_ERR_NOMEM ? MANY_ERR_NOMEM : MANY_ERR_READ;
    }
    paths_clear(&files);
    paths_clear(&folders);
    return status;
}

static const char *name_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL && slash[1] != '\0' ? slash + 1 : path;
}

/* NULL: no memory. */
static json_t *make_result(const char *path, const char *scenario, uint64_t seed,
                           struct sim_replay *replay, const struct sim_traces_about *about)
{
    struct sim_lag_report report;
    struct sim_replay_totals totals;
    char repeat[PATH_BYTES * 2] = "replisim report ", fingerprint[33];
    sim_replay_report(replay, &report, &totals);
    json_t *result = sim_lag_report_json(&report), *notes = make_notes(about);
    sim_lag_report_clear(&report);
    many_word_write(path, repeat + strlen(repeat), sizeof repeat - strlen(repeat));
    snprintf(fingerprint, sizeof fingerprint, "%032" PRIx64, about->digest);
    json_t *more = json_pack(
        "{so sI ss ss ss so sf sI sI sI so so ss si}", "scenario", sim_json_text(scenario), "seed",
        (json_int_t)seed, "verdict", "pass", "fingerprint", fingerprint, "closing", "short",
        "repeat", sim_json_text(repeat), "virtual_seconds", totals.seconds, "nodes",
        (json_int_t)totals.nodes, "files", (json_int_t)totals.files, "bytes_replicated",
        (json_int_t)totals.bytes, "notes", notes, "clocks_within_s", make_clocks(about), "traced",
        about->is_simulated ? "simulated" : "real", "version", 1);
    bool is_whole = result != NULL && more != NULL && json_object_update(result, more) == 0;
    json_decref(more);
    is_whole = is_whole && json_object_update_new(result, sim_result_remarks(&(struct sim_result){
                                                              .releases = totals.releases})) == 0;
    if (!is_whole) {
        json_decref(result);
        return NULL;
    }
    return result;
}

static int add_run(struct sweep_db *db, const char *path, const struct sweep_run *about_run,
                   const struct sim_traces_progress *progress, char note_out[MANY_NOTE_BYTES])
{
    struct sim_replay *replay = NULL;
    struct sim_traces_about about = {0};
    struct sweep_run run = *about_run;
    int status = read_replay(path, progress, &replay, &about, note_out);
    if (status == MANY_OK) {
        json_t *result = make_result(path, run.scenario, run.seed, replay, &about);
        char *line =
            result != NULL ? json_dumps(result, JSON_COMPACT | JSON_REAL_PRECISION(15)) : NULL;
        run.result = result;
        run.line = line;
        bool is_added = line != NULL && sweep_db_add(db, &run, note_out) == SWEEP_OK;
        status = is_added ? MANY_OK : MANY_ERR_NOMEM;
        free(line);
        json_decref(result);
    }
    sim_replay_free(replay);
    sim_traces_about_clear(&about);
    return status;
}

/* ---- The database --------------------------------------------------------------------------------- */

/* Where each run is: the folder itself, or the folders in it. */
static int find_runs(const char *path, struct paths *runs, char note_out[MANY_NOTE_BYTES])
{
    struct paths files = {0};
    int status = is_folder(path) ? list_folder(path, &files, runs, note_out) : MANY_OK;
    if (status == MANY_OK && (files.count > 0 || runs->count == 0)) {
        paths_clear(runs);
        status = add_path(runs, path, "") ? MANY_OK : MANY_ERR_NOMEM;
    }
    paths_clear(&files);
    return status;
}

static int add_runs(struct sweep_db *db, const char *path, const struct paths *runs,
                    const struct sim_traces_progress *progress, char note_out[MANY_NOTE_BYTES])
{
    char whole[PATH_BYTES];
    int status = MANY_OK;
    for (size_t i = 0; i < runs->count && status == MANY_OK; i++) {
        const struct sweep_run run = {.path = path,
                                      .scenario =
                                          name_of(realpath(path, whole) != NULL ? whole : path),
                                      .seed = i + 1,
                                      .end = SWEEP_END_PASS};
        char *folder = runs->list[i];
        size_t length = strlen(folder);
        if (length > 1 && folder[length - 1] == '/') {
            folder[length - 1] = '\0';
        }
        status = add_run(db, folder, &run, progress, note_out);
    }
    return status;
}

int many_traces_open(const char *path, const struct sim_traces_progress *progress,
                     struct sweep_db **db_out, char note_out[MANY_NOTE_BYTES])
{
    struct paths runs = {0};
    char ignored[SWEEP_NOTE_BYTES];
    int status = find_runs(path, &runs, note_out);
    const struct sweep_identity identity = {.program = "",
                                            .scenarios_json = "[]",
                                            .params_json = "[]",
                                            .seed_first = 1,
                                            .seed_last = runs.count,
                                            .shard_count = 1};
    *db_out = NULL;
    if (status == MANY_OK &&
        sweep_db_open(NULL, &identity, SWEEP_DB_NEW, db_out, note_out) != SWEEP_OK) {
        status = MANY_ERR_NOMEM;
    }
    status = status == MANY_OK ? add_runs(*db_out, path, &runs, progress, note_out) : status;
    if (status == MANY_OK && sweep_db_finish(*db_out, 0, 0, true, note_out) != SWEEP_OK) {
        status = MANY_ERR_NOMEM;
    }
    if (status != MANY_OK) {
        (void)sweep_db_close(*db_out, ignored);
        *db_out = NULL;
    }
    paths_clear(&runs);
    return status;
}

/* ---- Files of one run ------------------------------------------------------------------------------ */

static int write_table(const struct sim_replay *replay, size_t table, const char *folder,
                       char note_out[MANY_NOTE_BYTES])
{
    char path[PATH_BYTES];
    snprintf(path, sizeof path, "%.4096s/%s", folder, sim_replay_table_name(table));
    FILE *file = fopen(path, "w");
    int error = file == NULL ? RP_ERR_IO : sim_replay_write_table(replay, table, file);
    if (file != NULL && fclose(file) != 0) {
        error = RP_ERR_IO;
    }
    if (error != 0) {
        (void)refuse(path, strerror(errno), note_out);
    }
    return error == 0 ? MANY_OK : MANY_ERR_WRITE;
}

int many_traces_write(const char *path, const char *folder, char note_out[MANY_NOTE_BYTES])
{
    struct sim_replay *replay = NULL;
    struct sim_traces_about about = {0};
    int status = read_replay(path, NULL, &replay, &about, note_out);
    for (size_t table = 0; table < SIM_REPLAY_TABLES && status == MANY_OK; table++) {
        status = write_table(replay, table, folder, note_out);
    }
    if (status == MANY_OK) {
        char file[PATH_BYTES];
        json_t *result = make_result(path, name_of(path), 1, replay, &about);
        snprintf(file, sizeof file, "%.4096s/result.json", folder);
        bool is_written = result != NULL &&
                          json_dump_file(result, file, JSON_COMPACT | JSON_REAL_PRECISION(15)) == 0;
        status = is_written ? MANY_OK : MANY_ERR_WRITE;
        if (!is_written) {
            (void)refuse(file, strerror(errno), note_out);
        }
        json_decref(result);
    }
    sim_replay_free(replay);
    sim_traces_about_clear(&about);
    return status;
}
