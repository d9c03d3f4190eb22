/* Files, groups and runs. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "reports/lag/many_internal.h"
#include "reports/lag/settings.h"
#include "reports/lag/traces.h"
#include "sim/search/sweep/db.h"

/* ---- Rows -------------------------------------------------------------------------------------- */

static int refuse(struct many_reader *reader)
{
    snprintf(reader->note, MANY_NOTE_BYTES, "%.200s: %.250s", reader->path,
             sqlite3_errmsg(reader->handle));
    return sqlite3_errcode(reader->handle) == SQLITE_NOMEM ? MANY_ERR_NOMEM : MANY_ERR_READ;
}

int many_each(struct many_reader *reader, const char *sql, const char *text,
              int (*take)(struct many_reader *reader, sqlite3_stmt *row))
{
    sqlite3_stmt *row = NULL;
    int status = MANY_OK, code = sqlite3_prepare_v2(reader->handle, sql, -1, &row, NULL);
    if (code == SQLITE_OK) {
        (void)sqlite3_bind_text(row, 1, text, -1, SQLITE_STATIC); /* not every query has one */
        while (status == MANY_OK && (code = sqlite3_step(row)) == SQLITE_ROW) {
            status = take(reader, row);
        }
    }
    if (status == MANY_OK && code != SQLITE_DONE) {
        status = refuse(reader);
    } else if (status == MANY_ERR_NOMEM) {
        snprintf(reader->note, MANY_NOTE_BYTES, "out of memory");
    }
    sqlite3_finalize(row);
    return status;
}

char *many_column_copy(sqlite3_stmt *row, int column)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    char *copy = text != NULL ? strdup(text) : NULL;
    many_tidy(&copy);
    return copy;
}

double many_column_number(sqlite3_stmt *row, int column, double otherwise)
{
    return sqlite3_column_type(row, column) == SQLITE_NULL ? otherwise
                                                           : sqlite3_column_double(row, column);
}

bool many_has_table(const struct many_reader *reader, const char *table)
{
    return sqlite3_table_column_metadata(reader->handle, "main", table, "run", NULL, NULL, NULL,
                                         NULL, NULL) == SQLITE_OK;
}

/* ---- Groups ------------------------------------------------------------------------------------ */

/* Of a run: those that its sweep was given, one behind the other. Without what changes no result, and without that of --by,
 * whose value stands alone. */
#define PARAMS                                                                                     \
    "(SELECT group_concat(value, ' ') FROM (SELECT value FROM json_each(sweep.params)"             \
    " WHERE value NOT LIKE '--memory %' AND value NOT LIKE '--without %' AND value <> '--no-loss'" \
    " AND value NOT LIKE '--at-most %'"                                                            \
    " AND (?1 IS NULL OR substr(value, 1, instr(value, '=') - 1) NOT IN (?1, '--config ' || ?1))"  \
    " ORDER BY value))"

/* Each scenario of each sweep, by its first run. `--by label` tells sweeps apart by what they are called, or by their program,
 * in the order of its commits; older files have no such columns. */
#define GROUPS(label, since)                                                                       \
    "SELECT run.path, sweep.id, run.scenario, coalesce(" PARAMS                                    \
    ", ''), CASE ?1 WHEN 'label' THEN coalesce(" label ", nullif(sweep.program, '')) END,"         \
    " sweep.program, CASE ?1 WHEN 'label' THEN " since " END, run.id FROM"                         \
    " (SELECT coalesce(min(id) FILTER (WHERE end IN ('pass', 'fail')), min(id)) AS id FROM run"    \
    " GROUP BY sweep, path) AS first JOIN run ON run.id = first.id"                                \
    " JOIN sweep ON sweep.id = run.sweep ORDER BY run.id"

static const char *groups_sql(const struct many_reader *reader)
{
    bool is_labelled = sqlite3_table_column_metadata(reader->handle, "main", "sweep", "label", NULL,
                                                     NULL, NULL, NULL, NULL) == SQLITE_OK;
    return is_labelled ? GROUPS("sweep.label", "sweep.commit_time") : GROUPS("NULL", "NULL");
}

static bool is_same(const char *left, const char *right)
{
    return left == right || (left != NULL && right != NULL && strcmp(left, right) == 0);
}

/* Takes the texts of `wanted`. SIZE_MAX: no memory. */
static size_t find_group(struct many_set *set, struct many_group *wanted)
{
    size_t at = 0;
    while (at < set->group_count && !(is_same(set->groups[at].path, wanted->path) &&
                                      is_same(set->groups[at].params, wanted->params) &&
                                      is_same(set->groups[at].value, wanted->value))) {
        at++;
    }
    struct many_group *groups =
        many_grow(set->groups, set->group_count, &set->group_capacity, sizeof *groups);
    set->groups = groups != NULL ? groups : set->groups;
    if (at < set->group_count || groups == NULL) {
        many_group_clear(wanted);
        return at < set->group_count ? at : SIZE_MAX;
    }
    groups[set->group_count++] = *wanted;
    return at;
}

/* Of --by; a sweep's label is known already. */
static void take_value(const char *by, struct many_group *group)
{
    const char *value = by != NULL && group->value == NULL ? many_setting(group, by) : NULL;
    group->value = value != NULL ? strdup(value) : group->value;
}

static int take_place(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_place *places =
        many_grow(reader->places, reader->place_count, &reader->place_capacity, sizeof *places);
    reader->places = places != NULL ? places : reader->places;
    struct many_group group = {.path = many_column_copy(row, 0),
                               .scenario = many_column_copy(row, 2),
                               .params = many_column_copy(row, 3),
                               .value = many_column_copy(row, 4),
                               .program = many_column_copy(row, 5),
                               .since = many_column_copy(row, 6)};
    int status = many_read_settings(reader, &group, (const char *)sqlite3_column_text(row, 7));
    if (status != MANY_OK) {
        many_group_clear(&group);
        return status;
    }
    take_value(reader->query->by, &group);
    size_t at = find_group(reader->set, &group);
    const char *text = (const char *)sqlite3_column_text(row, 0);
    char *path = text != NULL ? strdup(text) : NULL;
    if (places == NULL || path == NULL || at == SIZE_MAX) {
        free(path);
        return MANY_ERR_NOMEM;
    }
    places[reader->place_count++] = (struct many_place){sqlite3_column_int64(row, 1), path, at};
    return MANY_OK;
}

/* Runs of one scenario mostly stand together: the search begins where the last one ended. */
static size_t group_of(struct many_reader *reader, int64_t sweep, const char *path)
{
    for (size_t i = 0; i < reader->place_count; i++) {
        size_t at = (reader->last_place + i) % reader->place_count;
        if (reader->places[at].sweep == sweep && strcmp(reader->places[at].path, path) == 0) {
            reader->last_place = at;
            return reader->places[at].group;
        }
    }
    return SIZE_MAX;
}

/* ---- Runs -------------------------------------------------------------------------------------- */

/* Older files do not say what was lost. */
#define RUNS(lost)                                                                                 \
    "SELECT id, sweep, path, seed, fingerprint, repeat, wall_seconds, bytes_replicated, "          \
    "lag_count,"                                                                                   \
    " lag_unbounded, lag_p50, lag_p90, lag_p99, lag_max, end IN ('pass', 'fail'), end = "          \
    "'fail', " lost " FROM run"
/* With the first lost file of a run, read from its result: a file's own views may call no functions. */
#define LOSS                                                                                       \
    "lost_files, CASE WHEN lost_files > 0 THEN (SELECT json_extract(result,"                       \
    " '$.lost.files[0].path') || ': ' || json_extract(result, '$.lost.files[0].reason')"           \
    " FROM document WHERE document.run = run.id) END"

static const char *runs_sql(const struct many_reader *reader)
{
    bool has_lost = sqlite3_table_column_metadata(reader->handle, "main", "run", "lost_files", NULL,
                                                  NULL, NULL, NULL, NULL) == SQLITE_OK;
    return has_lost ? RUNS(LOSS) : RUNS("NULL, NULL");
}

/* What is missing is infinitely late, also in results that left it out of their quantiles. */
static double read_lag(sqlite3_stmt *row, int column, double share)
{
    double count = many_column_number(row, 8, 0), missing = many_column_number(row, 9, 0);
    if (missing > 0 && ceil(share * count) > count - missing) {
        return INFINITY;
    }
    return count == 0 ? NAN : many_column_number(row, column, missing > 0 ? INFINITY : NAN);
}

static void read_values(sqlite3_stmt *row, struct many_run *run, bool is_whole_story)
{
    static const double shares[MANY_QUANTILES] = {0.5, 0.9, 0.99, 1};
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        run->values[i] = NAN;
    }
    run->values[SIM_MEASURE_LOST] = many_column_number(row, 16, NAN);
    if (is_whole_story) {
        for (int i = 0; i < MANY_QUANTILES; i++) {
            run->values[i] = read_lag(row, 10 + i, shares[i]);
        }
        run->values[SIM_MEASURE_BYTES] = many_column_number(row, 7, NAN);
        run->values[SIM_MEASURE_MISSING] = many_column_number(row, 9, NAN);
        run->copies = (uint64_t)sqlite3_column_int64(row, 8);
    }
}

/* Takes the command. */
static void note_unmeasured(struct many_group *group, uint64_t seed, char *repeat)
{
    if (group->unmeasured == 0 || seed < group->unmeasured_seed) {
        char *before = group->unmeasured_repeat;
        group->unmeasured_seed = seed;
        group->unmeasured_repeat = repeat;
        repeat = before;
    }
    free(repeat);
    group->unmeasured += 1;
}

static int take_run(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_set *set = reader->set;
    size_t group =
        group_of(reader, sqlite3_column_int64(row, 1), (const char *)sqlite3_column_text(row, 2));
    if (group == SIZE_MAX) {
        return MANY_OK; /* its sweep is missing: a file that was tampered with */
    }
    const char *seed_text = (const char *)sqlite3_column_text(row, 3);
    uint64_t seed = seed_text != NULL ? strtoull(seed_text, NULL, 10) : 0;
    if (sqlite3_column_int(row, 14) == 0) {
        note_unmeasured(&set->groups[group], seed, many_column_copy(row, 5));
        return MANY_OK;
    }
    struct many_run *runs = many_grow(set->runs, set->run_count, &set->run_capacity, sizeof *runs);
    if (runs == NULL) {
        return MANY_ERR_NOMEM;
    }
    set->runs = runs;
    struct many_run *run = &runs[set->run_count++];
    *run = (struct many_run){.group = group,
                             .id = sqlite3_column_int64(row, 0),
                             .file = reader->file,
                             .seed = seed,
                             .is_failed = sqlite3_column_int(row, 15) != 0,
                             .wall_s = sqlite3_column_double(row, 6),
                             .repeat = many_column_copy(row, 5),
                             .loss = many_column_copy(row, 17)};
    const char *fingerprint = (const char *)sqlite3_column_text(row, 4);
    snprintf(run->fingerprint, sizeof run->fingerprint, "%s", fingerprint ? fingerprint : "");
    read_values(row, run, reader->query->window == NULL);
    run->number = set->groups[group].number_end++;
    return MANY_OK;
}

static int order_of_runs(const void *left_pointer, const void *right_pointer)
{
    const struct many_run *left = left_pointer, *right = right_pointer;
    if (left->group != right->group) {
        return left->group < right->group ? -1 : 1;
    }
    if (left->seed != right->seed) {
        return left->seed < right->seed ? -1 : 1;
    }
    return (left->file > right->file) - (left->file < right->file);
}

/* Sorts what is there and drops runs that an earlier file had. */
static int sort_runs(struct many_reader *reader, const char *const *paths)
{
    struct many_set *set = reader->set;
    size_t kept = 0;
    int status = MANY_OK;
    if (set->run_count > 1) {
        qsort(set->runs, set->run_count, sizeof *set->runs, order_of_runs);
    }
    for (size_t i = 0; i < set->run_count; i++) {
        struct many_run *run = &set->runs[i], *last = kept > 0 ? &set->runs[kept - 1] : NULL;
        if (last == NULL || last->group != run->group || last->seed != run->seed) {
            set->runs[kept++] = *run;
            continue;
        }
        if (status == MANY_OK && strcmp(last->fingerprint, run->fingerprint) != 0) {
            snprintf(
                reader->note, MANY_NOTE_BYTES,
                "%.120s and %.120s have two results of %.120s with seed %llu; --against compares "
                "two programs",
                paths[last->file], paths[run->file], set->groups[run->group].path,
                (unsigned long long)run->seed);
            status = MANY_ERR_READ;
        }
        free(run->repeat);
        free(run->loss);
        free(run->reason);
    }
    set->run_count = kept;
    return status;
}

/* By id, where the runs of this file are. */
static int index_runs(struct many_reader *reader)
{
    const struct many_set *set = reader->set;
    int64_t highest = 0;
    for (size_t i = 0; i < set->run_count; i++) {
        bool is_here = set->runs[i].file == reader->file;
        highest = is_here && set->runs[i].id > highest ? set->runs[i].id : highest;
    }
    /* Numbers of rows are dense in each file that a sweep or merge wrote. */
    if (highest > 100 * (int64_t)set->run_count + 1000000) {
        snprintf(reader->note, MANY_NOTE_BYTES, "%.300s: is damaged: a run of number %lld",
                 reader->path, (long long)highest);
        return MANY_ERR_READ;
    }
    reader->run_id_end = (size_t)highest + 1;
    reader->runs = malloc(reader->run_id_end * sizeof *reader->runs);
    if (reader->runs == NULL) {
        return MANY_ERR_NOMEM;
    }
    memset(reader->runs, 0xff, reader->run_id_end * sizeof *reader->runs);
    for (size_t i = 0; i < set->run_count; i++) {
        if (set->runs[i].file == reader->file && set->runs[i].id >= 0) {
            reader->runs[set->runs[i].id] = i;
        }
    }
    return MANY_OK;
}

/* ---- Files ------------------------------------------------------------------------------------- */

static int take_unfinished(struct many_reader *reader, sqlite3_stmt *row)
{
    reader->set->unfinished += sqlite3_column_int(row, 0) == 0;
    return MANY_OK;
}

/* Each behind a comma and a blank; one that is there is not added again. */
static void add_name(char names[256], const char *name)
{
    char item[64];
    size_t used = strlen(names);
    snprintf(item, sizeof item, "%.40s, ", name != NULL ? name : "");
    const char *found = strstr(names, item);
    bool is_there = found != NULL && (found == names || found[-1] == ' ');
    if (item[0] != ',' && !is_there && used + strlen(item) < 256) {
        memcpy(names + used, item, strlen(item) + 1);
    }
}

static int take_window(struct many_reader *reader, sqlite3_stmt *row)
{
    add_name(reader->set->windows, (const char *)sqlite3_column_text(row, 0));
    return MANY_OK;
}

/* All runs of a file of traces are one group. Takes the text. */
static int add_note(struct many_reader *reader, char *text)
{
    struct many_group *group = &reader->set->groups[reader->places[0].group];
    char **notes = realloc(group->notes, (group->note_count + 1) * sizeof *notes);
    group->notes = notes != NULL ? notes : group->notes;
    if (text == NULL || notes == NULL) {
        free(text);
        return MANY_ERR_NOMEM;
    }
    notes[group->note_count++] = text;
    return MANY_OK;
}

static int take_note(struct many_reader *reader, sqlite3_stmt *row)
{
    return add_note(reader, many_column_copy(row, 0));
}

static int take_clocks(struct many_reader *reader, sqlite3_stmt *row)
{
    char text[160];
    if (sqlite3_column_type(row, 0) == SQLITE_NULL) {
        return MANY_OK;
    }
    many_traces_clocks_text(sqlite3_column_double(row, 0), text);
    return add_note(reader, strdup(text));
}

/* What several runs say is told once. */
static int read_notes(struct many_reader *reader)
{
    if (!reader->is_traced || reader->place_count == 0) {
        return MANY_OK;
    }
    reader->set->is_traced = reader->set->groups[reader->places[0].group].is_traced = true;
    int status = many_each(reader,
                           "SELECT value FROM document, json_each(result, '$.notes') GROUP BY value"
                           " ORDER BY min(run), min(key)",
                           NULL, take_note);
    return status != MANY_OK
               ? status
               : many_each(reader,
                           "SELECT max(json_extract(result, '$.clocks_within_s')) FROM document",
                           NULL, take_clocks);
}

/* What --window and --by may name. */
static int read_names(struct many_reader *reader)
{
    int status = MANY_OK;
    if (reader->query->window != NULL && many_has_table(reader, "stretch")) {
        status = many_each(reader, "SELECT DISTINCT name FROM stretch", NULL, take_window);
    }
    for (size_t i = 0; reader->query->by != NULL && i < reader->set->group_count; i++) {
        const struct many_group *group = &reader->set->groups[i];
        for (size_t k = 0; k < group->setting_count; k++) {
            if (group->settings[k].kind != MANY_FILE) {
                add_name(reader->set->params, group->settings[k].name);
            }
        }
    }
    return status;
}

static int read_open(struct many_reader *reader, const char *const *paths)
{
    int status = many_each(reader, groups_sql(reader), reader->query->by, take_place);
    status = status == MANY_OK ? many_each(reader, runs_sql(reader), NULL, take_run) : status;
    status = status == MANY_OK ? sort_runs(reader, paths) : status;
    status = status == MANY_OK ? index_runs(reader) : status;
    status = status == MANY_OK ? many_read_parts(reader) : status;
    status = status == MANY_OK ? read_names(reader) : status;
    status = status == MANY_OK ? read_notes(reader) : status;
    return status != MANY_OK
               ? status
               : many_each(reader, "SELECT complete FROM sweep ORDER BY id DESC LIMIT 1", NULL,
                           take_unfinished);
}

static int open_file(const char *path, struct sweep_db **db_out, char note_out[MANY_NOTE_BYTES])
{
    struct stat about;
    const char *name = strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
    if (strcmp(name, "result.json") == 0) { /* named instead of its folder */
        char folder[4097];
        snprintf(folder, sizeof folder, "%.*s", (int)(name - path), path);
        return many_folder_open(name > path ? folder : ".", db_out, note_out);
    }
    if (stat(path, &about) == 0 && S_ISDIR(about.st_mode)) {
        return many_folder_open(path, db_out, note_out);
    }
    int status = sweep_db_skim(path, db_out, note_out);
    return status == SWEEP_OK          ? MANY_OK
           : status == SWEEP_ERR_NOMEM ? MANY_ERR_NOMEM
                                       : MANY_ERR_READ;
}

static int read_file(struct many_set *set, const char *const *paths, size_t file,
                     const struct many_query *query, char note_out[MANY_NOTE_BYTES])
{
    struct sweep_db *db = NULL;
    char ignored[SWEEP_NOTE_BYTES];
    bool is_traced = many_traces_are(paths[file]);
    int status = is_traced ? many_traces_open(paths[file], query->progress, &db, note_out)
                           : open_file(paths[file], &db, note_out);
    if (status != MANY_OK) {
        return status;
    }
    struct many_reader reader = {.set = set,
                                 .query = query,
                                 .path = paths[file],
                                 .file = file,
                                 .handle = sweep_db_handle(db),
                                 .is_traced = is_traced,
                                 .note = note_out};
    (void)sqlite3_exec(reader.handle, "BEGIN", NULL, NULL, NULL); /* a sweep may still write */
    status = read_open(&reader, paths);
    (void)sqlite3_exec(reader.handle, "COMMIT", NULL, NULL, NULL);
    for (size_t i = 0; i < reader.place_count; i++) {
        free(reader.places[i].path);
    }
    free(reader.places);
    free(reader.runs);
    (void)sweep_db_close(db, ignored);
    return status;
}

int many_read(struct many_set *set, const char *const *paths, size_t path_count,
              const struct many_query *query, char note_out[MANY_NOTE_BYTES])
{
    int status = MANY_OK;
    *set = (struct many_set){0};
    note_out[0] = '\0';
    for (size_t i = 0; i < path_count && status == MANY_OK; i++) {
        status = read_file(set, paths, i, query, note_out);
    }
    if (status == MANY_OK && set->run_count == 0 && path_count > 0) {
        snprintf(note_out, MANY_NOTE_BYTES, "%.300s: no run has ended with a result yet", paths[0]);
        status = MANY_ERR_READ;
    }
    return status == MANY_OK ? many_arrange(set, query, note_out) : status;
}
