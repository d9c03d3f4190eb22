#define _XOPEN_SOURCE 700 /* realpath */
#include "reports/run/read.h"
#include "sim/tools/search/sweep/load/load.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/base/arguments.h"
#include "sim/base/json_value.h"
#include "sim/base/lua/host.h"
#include "sim/base/memory.h"
#include "sim/result/result.h"
#include "sim/base/process/path.h"

static_assert(SWEEP_NOTE_BYTES >= SIM_TRACE_NOTE_BYTES, "error messages are passed on");
static_assert(SWEEP_NOTE_BYTES >= REPORT_NOTE_BYTES, "error messages are passed on");

/* ---- Folders ----------------------------------------------------------------------------------- */

struct folder_listing {
    struct path_list files, folders;
};

static void folder_listing_clear(struct folder_listing *listing)
{
    path_list_clear(&listing->files);
    path_list_clear(&listing->folders);
}

static int report_path_error(const char *path, const char *cause, char note_out[SWEEP_NOTE_BYTES])
{
    snprintf(note_out, SWEEP_NOTE_BYTES, "%.250s: %.240s", path, cause);
    return SWEEP_ERR_READ;
}

/* Lists a folder without its hidden and special files. Any other path lists itself as the only file. */
static int list_folder(const char *path, struct folder_listing *listing,
                       char note_out[SWEEP_NOTE_BYTES])
{
    struct path_list entries;
    if (!path_is_folder(path)) {
        path_list_add(&listing->files, path);
        return SWEEP_OK;
    }
    if (!path_list_folder(path, &entries)) {
        return report_path_error(path, strerror(errno), note_out);
    }
    for (size_t i = 0; i < entries.count; i++) {
        const char *inner = entries.items[i];
        if (path_name(inner)[0] != '.' && (path_is_file(inner) || path_is_folder(inner))) {
            path_list_add(path_is_file(inner) ? &listing->files : &listing->folders, inner);
        }
    }
    path_list_clear(&entries);
    return SWEEP_OK;
}

/* ---- The result of one run --------------------------------------------------------------------- */

static int read_cluster_traces(const char *path, sim_traces_progress *progress,
                               struct sim_traces *cluster, char note_out[SWEEP_NOTE_BYTES])
{
    struct folder_listing listing = {0};
    int status = list_folder(path, &listing, note_out);
    if (status == SWEEP_OK && listing.files.count == 0) {
        status = report_path_error(path,
                                   "the folder has neither a result.json of `replisim run --out` "
                                   "nor traces of `replisim node --trace`",
                                   note_out);
    } else if (status == SWEEP_OK && listing.folders.count > 0) {
        status = report_path_error(listing.folders.items[0],
                                   "the folder mixes files and folders; expected one trace file "
                                   "for each node, or one such folder for each run",
                                   note_out);
    } else if (status == SWEEP_OK &&
               !sim_traces_read((const char *const *)listing.files.items, listing.files.count,
                                progress, cluster, note_out)) {
        status = SWEEP_ERR_READ;
    }
    folder_listing_clear(&listing);
    return status;
}

static json_t *trace_notes_json(json_t *caveats)
{
    json_t *notes = json_array();
    struct sim_builder text = {0};
    sim_must_succeed(sim_lua_render("sim.tools.search.sweep.load.notes", "render", caveats, &text));
    for (size_t at = 0; at < text.length_bytes; at += strlen(text.bytes + at) + 1) {
        json_array_append_new(notes, sim_json_text(text.bytes + at));
    }
    sim_builder_clear(&text);
    return notes;
}

/* Returns the `replisim report` command for this run alone. */
static json_t *report_command_json(const char *path)
{
    json_t *arguments = sim_arguments_new("report", path);
    char *line = sim_arguments_line(arguments);
    json_t *repeat = sim_json_text(line);
    free(line);
    json_decref(arguments);
    return repeat;
}

static json_t *build_result_json(const char *path, const char *scenario, uint64_t seed,
                                 const struct sim_traces *cluster)
{
    struct sim_lag_report report;
    struct sim_replay_totals totals;
    sim_replay_report(cluster->replay, &report, &totals);
    json_t *result = sim_lag_report_json(&report);
    sim_lag_report_clear(&report);
    json_t *more =
        json_pack("{so sI ss so ss so sf sI sI sI so so ss si}", "scenario",
                  sim_json_text(scenario), "seed", (json_int_t)seed, "verdict", "pass",
                  "fingerprint", json_sprintf("%032" PRIx64, cluster->digest), "closing", "short",
                  "repeat", report_command_json(path), "virtual_seconds", totals.seconds, "nodes",
                  (json_int_t)totals.nodes, "files", (json_int_t)totals.files, "bytes_replicated",
                  (json_int_t)totals.bytes, "notes", trace_notes_json(cluster->caveats),
                  "clocks_within_s", sim_json_real(cluster->clocks_within_s), "traced",
                  cluster->is_simulated ? "simulated" : "real", "version", REPORT_RESULT_VERSION);
    RP_ASSERT(more != NULL);
    json_object_update_new(result, more);
    json_object_update_new(result,
                           sim_result_remarks(&(struct sim_result){.releases = totals.releases}));
    return result;
}

/* ---- Traces as a database, and as result files ------------------------------------------------- */

/* Opens a temporary database for the runs with these seeds. */
static int open_temporary(const char *params_json, uint64_t first, uint64_t last,
                          struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    const struct sweep_identity identity = {"", "[]", params_json, first, last, .shard_count = 1};
    return sweep_db_open(NULL, &identity, SWEEP_DB_NEW, db_out, note_out) == SWEEP_OK
               ? SWEEP_OK
               : SWEEP_ERR_WRITE;
}

static int add_traced_run(struct sweep_db *db, const char *path, struct sweep_run run,
                          sim_traces_progress *progress, char note_out[SWEEP_NOTE_BYTES])
{
    struct sim_traces cluster = {0};
    int status = read_cluster_traces(path, progress, &cluster, note_out);
    if (status == SWEEP_OK) {
        json_t *result = build_result_json(path, run.scenario, run.seed, &cluster);
        char *line = sim_must(json_dumps(result, JSON_COMPACT | JSON_REAL_PRECISION(15)));
        run.result = result;
        run.line = line;
        status = sweep_db_add(db, &run, note_out);
        free(line);
        json_decref(result);
    }
    sim_traces_clear(&cluster);
    return status;
}

static int load_traces(const char *path, sim_traces_progress *progress, struct sweep_db **db_out,
                       char note_out[SWEEP_NOTE_BYTES])
{
    struct folder_listing listing = {0};
    int status = list_folder(path, &listing, note_out);
    const bool is_one_run = listing.files.count > 0 || listing.folders.count == 0;
    const size_t run_count = is_one_run ? 1 : listing.folders.count;
    status = status == SWEEP_OK ? open_temporary("[]", 1, run_count, db_out, note_out) : status;
    const size_t length = strlen(path);
    char *trimmed =
        sim_copy_view(rp_view_make(path, length - (length > 1 && path[length - 1] == '/')));
    char *absolute = realpath(path, NULL);
    struct sweep_run run = {.path = path,
                            .scenario = path_name(absolute != NULL ? absolute : path),
                            .end = SWEEP_END_PASS};
    for (run.seed = 1; run.seed <= run_count && status == SWEEP_OK; run.seed++) {
        const char *folder = is_one_run ? trimmed : listing.folders.items[run.seed - 1];
        status = add_traced_run(*db_out, folder, run, progress, note_out);
    }
    free(absolute);
    free(trimmed);
    folder_listing_clear(&listing);
    return status == SWEEP_OK ? sweep_db_finish(*db_out, 0, 0, true, note_out) : status;
}

static bool write_table(const struct sim_replay *replay, size_t table, const char *folder)
{
    char *path = sim_format("%s/%s", folder, sim_replay_table_name(table));
    FILE *file = fopen(path, "w");
    free(path);
    const bool is_written = file != NULL && sim_replay_write_table(replay, table, file) == 0;
    return file != NULL && fclose(file) == 0 && is_written;
}

bool sweep_traces_write(const char *path, const char *folder)
{
    char ignored[SWEEP_NOTE_BYTES];
    struct sim_traces cluster = {0};
    bool is_written = read_cluster_traces(path, NULL, &cluster, ignored) == SWEEP_OK;
    for (size_t table = 0; table < SIM_REPLAY_TABLES && is_written; table++) {
        is_written = write_table(cluster.replay, table, folder);
    }
    if (is_written) {
        char *file = sim_format("%s/result.json", folder);
        json_t *result = build_result_json(path, path_name(path), 1, &cluster);
        is_written = json_dump_file(result, file, JSON_COMPACT | JSON_REAL_PRECISION(15)) == 0;
        json_decref(result);
        free(file);
    }
    sim_traces_clear(&cluster);
    return is_written;
}

/* ---- The folder of one run --------------------------------------------------------------------- */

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
    const bool is_stored =
        open_temporary(params_json, run->seed, run->seed, db_out, note_out) == SWEEP_OK &&
        sweep_db_add(*db_out, run, note_out) == SWEEP_OK &&
        sweep_db_finish(*db_out, run->wall_s, 0, true, note_out) == SWEEP_OK;
    free(params_json);
    return is_stored ? SWEEP_OK : SWEEP_ERR_WRITE;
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
        return report_path_error(
            folder, "the folder has no result.json; replisim run --out writes one", note_out);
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
    const char *verdict = report_text(result, "verdict", "");
    const bool has_passed = strcmp(verdict, "measured") == 0 || strcmp(verdict, "undecided") == 0;
    if (report_number(result, "version") > REPORT_RESULT_VERSION) {
        snprintf(note_out, SWEEP_NOTE_BYTES,
                 "%.300s/result.json: has version %.0f; this program reads version %d", folder,
                 report_number(result, "version"), REPORT_RESULT_VERSION);
    } else if (path != NULL && sweep_end_parse(has_passed ? "pass" : verdict, &run.end)) {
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

int sweep_load(const char *path, sim_traces_progress *progress, struct sweep_db **db_out,
               char note_out[SWEEP_NOTE_BYTES])
{
    const char *name = path_name(path);
    *db_out = NULL;
    if (sweep_load_is_traces(path)) {
        return load_traces(path, progress, db_out, note_out);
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
