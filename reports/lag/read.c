/* Reads the groups and runs of a database. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/many_internal.h"
#include "sim/base/lua/host.h"
#include "sim/base/builder.h"

/* ---- Rows -------------------------------------------------------------------------------------- */

void many_for_each_row(struct many_reader *reader, const char *sql, const char *text,
                       void (*take)(struct many_reader *reader, sqlite3_stmt *row))
{
    if (reader->status != REPORT_OK) {
        return;
    }
    sqlite3 *handle = reader->source->handle;
    sqlite3_stmt *row = NULL;
    int code = sqlite3_prepare_v2(handle, sql, -1, &row, NULL);
    if (code == SQLITE_OK) {
        (void)sqlite3_bind_text(row, 1, text, -1,
                                /* Fails harmlessly if the query has no parameter. */
                                SQLITE_STATIC);
        while (reader->status == REPORT_OK && (code = sqlite3_step(row)) == SQLITE_ROW) {
            take(reader, row);
        }
    }
    if (code == SQLITE_NOMEM) {
        sim_out_of_memory();
    }
    if (reader->status == REPORT_OK && code != SQLITE_DONE) {
        snprintf(reader->note, REPORT_NOTE_BYTES, "%.200s: %.250s", reader->source->path,
                 sqlite3_errmsg(handle));
        reader->status = REPORT_ERR_READ;
    }
    sqlite3_finalize(row);
}

const char *many_column_text(sqlite3_stmt *row, int column)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    return text != NULL ? text : "";
}

const char *many_column_copy(struct many_reader *reader, sqlite3_stmt *row, int column)
{
    return many_copy_printable(reader->set, many_column_text(row, column));
}

const char *many_column_copy_or_null(struct many_reader *reader, sqlite3_stmt *row, int column)
{
    return sqlite3_column_type(row, column) == SQLITE_NULL ? NULL
                                                           : many_column_copy(reader, row, column);
}

double many_column_number(sqlite3_stmt *row, int column, double otherwise)
{
    return sqlite3_column_type(row, column) == SQLITE_NULL ? otherwise
                                                           : sqlite3_column_double(row, column);
}

bool many_has_column(const struct many_reader *reader, const char *table, const char *column)
{
    return sqlite3_table_column_metadata(reader->source->handle, "main", table, column, NULL, NULL,
                                         NULL, NULL, NULL) == SQLITE_OK;
}

/* ---- Groups ------------------------------------------------------------------------------------ */

/* SQL that concatenates the parameters of a run's sweep. It skips options that do not affect results, and the parameter
 * that --by names. */
#define PARAMS                                                                                     \
    "(SELECT group_concat(value, ' ') FROM (SELECT value FROM json_each(sweep.params)"             \
    " WHERE value NOT LIKE '--memory %' AND value NOT LIKE '--without %' AND value <> '--no-loss'" \
    " AND value NOT LIKE '--at-most %'"                                                            \
    " AND (?1 IS NULL OR substr(value, 1, instr(value, '=') - 1) NOT IN (?1, '--config ' || ?1))"  \
    " ORDER BY value))"

/* Selects the first run of each scenario in each sweep. With `--by label`, sweeps are grouped by their label (or else
 * their replisim version) and ordered by commit time. Older databases lack the columns for label and commit time. */
#define GROUPS(label, since)                                                                       \
    "SELECT run.path, sweep.id, run.scenario, coalesce(" PARAMS                                    \
    ", ''), CASE ?1 WHEN 'label' THEN coalesce(" label ", nullif(sweep.program, '')) END,"         \
    " sweep.program, CASE ?1 WHEN 'label' THEN " since " END, run.id FROM"                         \
    " (SELECT coalesce(min(id) FILTER (WHERE end IN ('pass', 'fail')), min(id)) AS id FROM run"    \
    " GROUP BY sweep, path) AS first JOIN run ON run.id = first.id"                                \
    " JOIN sweep ON sweep.id = run.sweep ORDER BY run.id"

/* The digests of the scenario files of all sweeps that have runs. */
#define DIGESTS                                                                                    \
    "SELECT json_extract(value, '$.path'), sweep.id, json_extract(value, '$.digest')"              \
    " FROM sweep, json_each(sweep.scenarios) WHERE sweep.id IN (SELECT sweep FROM run)"

/* An entry of the hash tables many_reader.files and many_result_set.group_indices. */
struct group_lookup_entry {
    struct rp_view key;
    size_t group_end;   /* 1 + the index of the group; 0 if no group is assigned yet */
    const char *digest; /* the hash of the scenario file, or NULL */
};

/* Finds or adds the table entry for `key`, and frees `key`. */
static struct group_lookup_entry *find_entry(struct many_result_set *set, struct rp_table *table,
                                             char *key)
{
    struct group_lookup_entry *entry =
        sim_arena_record(&set->arena, table, rp_view_text(key), sizeof *entry);
    free(key);
    return entry;
}

/* Returns the entry of the scenario file in a row whose column 1 is the sweep. */
static struct group_lookup_entry *find_scenario_file_entry(struct many_reader *reader,
                                                           sqlite3_stmt *row, int path_column)
{
    return find_entry(
        reader->set, &reader->files,
        sim_format("%lld %s", sqlite3_column_int64(row, 1), many_column_text(row, path_column)));
}

static void read_digest_row(struct many_reader *reader, sqlite3_stmt *row)
{
    find_scenario_file_entry(reader, row, 0)->digest = many_column_copy_or_null(reader, row, 2);
}

static void read_group_row(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_result_set *set = reader->set;
    struct group_lookup_entry *file = find_scenario_file_entry(reader, row, 0);
    struct many_run_group group = {.path = many_column_copy(reader, row, 0),
                                   .scenario = many_column_copy(reader, row, 2),
                                   .params = many_column_copy(reader, row, 3),
                                   .value = many_column_copy_or_null(reader, row, 4),
                                   .program = many_column_copy(reader, row, 5),
                                   .commit_time = many_column_copy_or_null(reader, row, 6)};
    many_read_settings(reader, &group, many_column_text(row, 7), file->digest);
    /* If the sweep's label gave no value for --by, take the value from the group's settings. */
    if (group.value == NULL && reader->query->by != NULL) {
        group.value = many_setting(&group, reader->query->by);
    }
    /* Path, parameters and value contain no newline, so newlines separate them in the key. */
    struct group_lookup_entry *known = find_entry(
        set, &set->group_indices,
        group.value != NULL ? sim_format("%s\n%s\n%s", group.path, group.params, group.value)
                            : sim_format("%s\n%s", group.path, group.params));
    if (known->group_end == 0) {
        *SIM_APPEND_IN(sim_libc_alloc(), set->groups, set->group_count, set->group_capacity) =
            group;
        known->group_end = set->group_count;
    } else {
        free(group.settings);
    }
    file->group_end = known->group_end;
    if (reader->first_group_end == 0) {
        reader->first_group_end = known->group_end;
    }
}

/* ---- Runs -------------------------------------------------------------------------------------- */

/* Selects all runs. `lost` supplies the columns on lost files, which older databases lack. */
#define RUNS(lost)                                                                                 \
    "SELECT id, sweep, path, seed, fingerprint, repeat, wall_seconds, bytes_replicated, "          \
    "lag_count,"                                                                                   \
    " lag_unbounded, lag_p50, lag_p90, lag_p99, lag_max, end IN ('pass', 'fail'), end = "          \
    "'fail', " lost " FROM run"
/* SQL columns for the number of lost files and the first lost file. This query extracts that file from the result JSON,
 * because views stored in the database are not allowed to call functions. */
#define LOSS                                                                                       \
    "lost_files, CASE WHEN lost_files > 0 THEN (SELECT json_extract(result,"                       \
    " '$.lost.files[0].path') || ': ' || json_extract(result, '$.lost.files[0].reason')"           \
    " FROM document WHERE document.run = run.id) END"

/* Reads a lag quantile. A copy that never arrived counts as infinite lag, although older results ignored such
 * copies. */
static double read_lag_quantile(sqlite3_stmt *row, int column, double share)
{
    double count = many_column_number(row, 8, 0), missing = many_column_number(row, 9, 0);
    if (missing > 0 && ceil(share * count) > count - missing) {
        return INFINITY;
    }
    return count == 0 ? NAN : many_column_number(row, column, missing > 0 ? INFINITY : NAN);
}

static void read_run_metrics(sqlite3_stmt *row, struct many_run *run, bool is_whole_run)
{
    static const double shares[MANY_QUANTILES] = {0.5, 0.9, 0.99, 1};
    for (int i = 0; i < SIM_MEASURE_COUNT; i++) {
        run->values[i] = NAN;
    }
    run->values[SIM_MEASURE_LOST] = many_column_number(row, 16, NAN);
    if (is_whole_run) {
        for (int i = 0; i < MANY_QUANTILES; i++) {
            run->values[i] = read_lag_quantile(row, 10 + i, shares[i]);
        }
        run->values[SIM_MEASURE_BYTES] = many_column_number(row, 7, NAN);
        run->values[SIM_MEASURE_MISSING] = many_column_number(row, 9, NAN);
        run->copies = (uint64_t)sqlite3_column_int64(row, 8);
    }
}

static void read_run_row(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_result_set *set = reader->set;
    const size_t group_end = find_scenario_file_entry(reader, row, 2)->group_end;
    if (group_end == 0) {
        return; /* The database is damaged: this run's sweep is missing. */
    }
    struct many_run_group *group = &set->groups[group_end - 1];
    uint64_t seed = strtoull(many_column_text(row, 3), NULL, 10);
    if (sqlite3_column_int(row, 14) == 0) {
        if (group->unmeasured++ == 0 || seed < group->unmeasured_seed) {
            group->unmeasured_seed = seed;
            group->unmeasured_repeat = many_column_copy_or_null(reader, row, 5);
        }
        return;
    }
    struct many_run *run =
        SIM_APPEND_IN(sim_libc_alloc(), set->runs, set->run_count, set->run_capacity);
    *run = (struct many_run){.group = group_end - 1,
                             .id = sqlite3_column_int64(row, 0),
                             .source = set->source_count,
                             .source_path = reader->source->path,
                             .seed = seed,
                             .is_failed = sqlite3_column_int(row, 15) != 0,
                             .wall_s = sqlite3_column_double(row, 6),
                             .repeat = many_column_copy_or_null(reader, row, 5),
                             .loss = many_column_copy_or_null(reader, row, 17)};
    snprintf(run->fingerprint, sizeof run->fingerprint, "%s", many_column_text(row, 4));
    read_run_metrics(row, run, reader->query->window == NULL);
    run->number = group->number_end++;
}

/* Sorts the runs, and drops duplicates of runs that were read from an earlier database. */
static void sort_and_deduplicate_runs(struct many_reader *reader)
{
    struct many_result_set *set = reader->set;
    size_t kept = 0;
    many_sort_runs(set);
    for (size_t i = 0; i < set->run_count; i++) {
        struct many_run *run = &set->runs[i], *last = kept > 0 ? &set->runs[kept - 1] : NULL;
        if (last == NULL || last->group != run->group || last->seed != run->seed) {
            set->runs[kept++] = *run;
            continue;
        }
        if (reader->status == REPORT_OK && strcmp(last->fingerprint, run->fingerprint) != 0) {
            snprintf(
                reader->note, REPORT_NOTE_BYTES,
                "%.120s and %.120s have two results of %.120s with seed %llu; --against compares "
                "two programs",
                last->source_path, run->source_path, set->groups[run->group].path,
                (unsigned long long)run->seed);
            reader->status = REPORT_ERR_READ;
        }
    }
    set->run_count = kept;
}

/* Builds reader->runs, which maps this database's run ids to indices in the result set. */
static void index_runs(struct many_reader *reader)
{
    const struct many_result_set *set = reader->set;
    int64_t highest = 0;
    for (size_t i = 0; i < set->run_count; i++) {
        bool is_here = set->runs[i].source == set->source_count;
        highest = is_here && set->runs[i].id > highest ? set->runs[i].id : highest;
    }
    /* Sweeps and merges number runs without large gaps, so a huge run id means that the database is damaged. */
    if (reader->status == REPORT_OK && highest > 100 * (int64_t)set->run_count + 1000000) {
        snprintf(reader->note, REPORT_NOTE_BYTES,
                 "%.300s: the database is damaged: it has a run with id %lld", reader->source->path,
                 (long long)highest);
        reader->status = REPORT_ERR_READ;
    }
    if (reader->status != REPORT_OK) {
        return;
    }
    reader->run_id_end = (size_t)highest + 1;
    reader->runs = sim_calloc(reader->run_id_end, sizeof *reader->runs);
    memset(reader->runs, 0xff, reader->run_id_end * sizeof *reader->runs);
    for (size_t i = 0; i < set->run_count; i++) {
        if (set->runs[i].source == set->source_count && set->runs[i].id >= 0) {
            reader->runs[set->runs[i].id] = i;
        }
    }
}

/* ---- Sources ----------------------------------------------------------------------------------- */

static void read_sweep_complete_row(struct many_reader *reader, sqlite3_stmt *row)
{
    reader->set->is_unfinished = reader->set->is_unfinished || sqlite3_column_int(row, 0) == 0;
}

/* Appends "name, " unless the list has the name already or is full. */
static void append_unique_name(char names[256], const char *name)
{
    char item[64];
    size_t used = strlen(names);
    snprintf(item, sizeof item, "%.40s, ", name);
    const char *found = strstr(names, item);
    bool is_there = found != NULL && (found == names || found[-1] == ' ');
    if (item[0] != ',' && !is_there && used + strlen(item) < 256) {
        memcpy(names + used, item, strlen(item) + 1);
    }
}

static void read_window_name_row(struct many_reader *reader, sqlite3_stmt *row)
{
    append_unique_name(reader->set->windows, many_column_text(row, 0));
}

static void read_trace_note_row(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run_group *group = reader->group;
    *SIM_APPEND_IN(sim_libc_alloc(), group->notes, group->note_count, group->note_capacity) =
        many_column_copy(reader, row, 0);
}

static void read_clock_skew_row(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run_group *group = reader->group;
    if (sqlite3_column_type(row, 0) != SQLITE_NULL) {
        char *note = sim_lua_text("reports.lag.words", "clocks_agree",
                                  json_real(sqlite3_column_double(row, 0)));
        *SIM_APPEND_IN(sim_libc_alloc(), group->notes, group->note_count, group->note_capacity) =
            many_copy_printable(reader->set, note);
        free(note);
    }
}

/* Reads the notes of runs that come from traces of real nodes. All such runs of a database form one group. A note that
 * several runs share is kept once. */
static void read_trace_notes(struct many_reader *reader)
{
    if (!reader->source->is_traced || reader->first_group_end == 0) {
        return;
    }
    reader->group = &reader->set->groups[reader->first_group_end - 1];
    reader->set->is_traced = reader->group->is_traced = true;
    many_for_each_row(reader,
                      "SELECT value FROM document, json_each(result, '$.notes') GROUP BY value"
                      " ORDER BY min(run), min(key)",
                      NULL, read_trace_note_row);
    many_for_each_row(reader, "SELECT max(json_extract(result, '$.clocks_within_s')) FROM document",
                      NULL, read_clock_skew_row);
}

/* Collects the valid names for --window and --by. */
static void collect_valid_option_values(struct many_reader *reader)
{
    if (reader->query->window != NULL && many_has_column(reader, "stretch", "run")) {
        many_for_each_row(reader, "SELECT DISTINCT name FROM stretch", NULL, read_window_name_row);
    }
    for (size_t i = 0; reader->query->by != NULL && i < reader->set->group_count; i++) {
        const struct many_run_group *group = &reader->set->groups[i];
        for (size_t k = 0; k < group->setting_count; k++) {
            if (group->settings[k].kind != MANY_FILE) {
                append_unique_name(reader->set->params, group->settings[k].name);
            }
        }
    }
}

int many_read_database(struct many_result_set *set, const struct many_results_database *source,
                       const struct many_query *query, char note_out[REPORT_NOTE_BYTES])
{
    struct many_reader reader = {.set = set, .query = query, .source = source, .note = note_out};
    note_out[0] = '\0';
    if (set->source_count == 0) {
        set->first_source_path = source->path;
        rp_arena_init(&set->arena, sim_libc_alloc());
        rp_table_init(&set->group_indices, sim_libc_alloc());
    }
    rp_table_init(&reader.files, sim_libc_alloc());
    /* Read in one transaction, because a running sweep may be writing to the database. */
    (void)sqlite3_exec(source->handle, "BEGIN", NULL, NULL, NULL);
    const bool has_label = many_has_column(&reader, "sweep", "label");
    const bool has_lost = many_has_column(&reader, "run", "lost_files");
    many_for_each_row(&reader, DIGESTS, NULL, read_digest_row);
    many_for_each_row(
        &reader, has_label ? GROUPS("sweep.label", "sweep.commit_time") : GROUPS("NULL", "NULL"),
        query->by, read_group_row);
    many_for_each_row(&reader, has_lost ? RUNS(LOSS) : RUNS("NULL, NULL"), NULL, read_run_row);
    sort_and_deduplicate_runs(&reader);
    index_runs(&reader);
    many_read_run_detail_tables(&reader);
    collect_valid_option_values(&reader);
    read_trace_notes(&reader);
    many_for_each_row(&reader, "SELECT complete FROM sweep ORDER BY id DESC LIMIT 1", NULL,
                      read_sweep_complete_row);
    (void)sqlite3_exec(source->handle, "COMMIT", NULL, NULL, NULL);
    rp_table_clear(&reader.files);
    free(reader.runs);
    set->source_count += 1;
    return reader.status;
}
