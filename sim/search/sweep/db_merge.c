/* Many shards become one file: each source is attached and copied by SQLite itself, in one transaction, then
 * the file gets its name. */
#define _XOPEN_SOURCE 700

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/base/process/temporary.h"
#include "sim/search/sweep/db_internal.h"

struct merge {
    struct sweep_db *target;       /* owned; under a temporary name */
    const struct sweep_db *source; /* borrowed; the one at work, for messages */
    const char *name;              /* borrowed; what the target is to be called */
    bool is_forced;
    struct sweep_merge_counts counts;
    char *note; /* SWEEP_NOTE_BYTES */
};

/* What went wrong, told of the file that it is about: SQL of the target's handle reads the source, too. */
static int explain(struct merge *merge, int error)
{
    struct sweep_db blamed = *merge->source;
    int code = sqlite3_extended_errcode(merge->target->handle);
    if ((code & 0xFF) == SQLITE_FULL || code == SQLITE_IOERR_WRITE ||
        code == SQLITE_IOERR_TRUNCATE) {
        snprintf(merge->note, SWEEP_NOTE_BYTES, "%.300s: cannot be written: the disk is full",
                 merge->name);
        return SWEEP_ERR_WRITE;
    }
    blamed.handle = merge->target->handle;
    return sweep_db_explain(&blamed, error, merge->note);
}

static int prepare(struct merge *merge, const char *sql, sqlite3_stmt **statement_out)
{
    return sqlite3_prepare_v2(merge->target->handle, sql, -1, statement_out, NULL) == SQLITE_OK
               ? SWEEP_OK
               : explain(merge, SWEEP_ERR_READ);
}

/* One of `copies`. */
static int copy(struct merge *merge, const char *sql, sqlite3_int64 sweeps, sqlite3_int64 runs)
{
    sqlite3_stmt *statement = NULL;
    int status = prepare(merge, sql, &statement);
    if (status == SWEEP_OK) {
        (void)sqlite3_bind_int64(statement, 1, sweeps);
        (void)sqlite3_bind_int64(statement, 2, runs);
        status =
            sqlite3_step(statement) == SQLITE_DONE ? SWEEP_OK : explain(merge, SWEEP_ERR_WRITE);
    }
    sqlite3_finalize(statement);
    return status;
}

static int run_sql(struct merge *merge, const char *sql)
{
    return sqlite3_exec(merge->target->handle, sql, NULL, NULL, NULL) == SQLITE_OK
               ? SWEEP_OK
               : explain(merge, SWEEP_ERR_WRITE);
}

/* The first column of the first row; 0 when there is none. */
static int ask(struct merge *merge, const char *sql, sqlite3_int64 *number_out)
{
    sqlite3_stmt *statement = NULL;
    int status = prepare(merge, sql, &statement);
    *number_out = 0;
    if (status == SWEEP_OK) {
        int code = sqlite3_step(statement);
        if (code == SQLITE_ROW) {
            *number_out = sqlite3_column_int64(statement, 0);
        } else if (code != SQLITE_DONE) {
            status = explain(merge, SWEEP_ERR_READ);
        }
    }
    sqlite3_finalize(statement);
    return status;
}

/* ---- What has to agree ------------------------------------------------------------------------- */

static int compare_sweeps(struct merge *merge, sqlite3_stmt *row)
{
    if (strcmp(sweep_db_text(row, 0), sweep_db_text(row, 1)) != 0) {
        return sweep_db_say(merge->source, SWEEP_ERR_OTHER, merge->note,
                            "was made by replisim %.90s, the others by %.90s; --force joins them "
                            "all the same",
                            sweep_db_text(row, 1), sweep_db_text(row, 0));
    }
    if (strcmp(sweep_db_text(row, 2), sweep_db_text(row, 3)) != 0) {
        return sweep_db_say(merge->source, SWEEP_ERR_OTHER, merge->note,
                            "has other parameters: %.150s; --force joins them all the same",
                            sweep_db_text(row, 3));
    }
    char *changed = sweep_db_changed_scenario(sweep_db_text(row, 4), sweep_db_text(row, 5));
    int status =
        changed == NULL
            ? SWEEP_OK
            : sweep_db_say(merge->source, SWEEP_ERR_OTHER, merge->note,
                           "ran another version of %.150s; --force joins them all the same",
                           changed);
    free(changed);
    return status;
}

/* Each sweep of the source against each that is there. */
static int check_sweeps(struct merge *merge)
{
    sqlite3_stmt *row = NULL;
    int status = prepare(merge,
                         "SELECT DISTINCT main.sweep.program, source.sweep.program,"
                         " main.sweep.params, source.sweep.params, main.sweep.scenarios,"
                         " source.sweep.scenarios FROM source.sweep, main.sweep",
                         &row);
    int code = SQLITE_ROW;
    while (status == SWEEP_OK && (code = sqlite3_step(row)) == SQLITE_ROW) {
        status = merge->is_forced ? SWEEP_OK : compare_sweeps(merge, row);
    }
    if (status == SWEEP_OK && code != SQLITE_DONE) {
        status = explain(merge, SWEEP_ERR_READ);
    }
    sqlite3_finalize(row);
    return status;
}

/* A run has one result: two mean that something is not deterministic, or that files were mixed up. */
static int check_runs(struct merge *merge)
{
    sqlite3_stmt *row = NULL;
    int status =
        prepare(merge,
                "SELECT theirs.path, theirs.seed, ours.end, theirs.end"
                " FROM source.run AS theirs JOIN main.run AS ours"
                " ON ours.path = theirs.path AND ours.seed = theirs.seed"
                " WHERE ours.end IS NOT theirs.end OR ours.fingerprint IS NOT theirs.fingerprint"
                " ORDER BY 1, 2 LIMIT 1",
                &row);
    int code = status == SWEEP_OK ? sqlite3_step(row) : SQLITE_DONE;
    if (code == SQLITE_ROW) {
        status = sweep_db_say(
            merge->source, SWEEP_ERR_OTHER, merge->note,
            "%.150s with seed %s has two results: %s before, %s here%s", sweep_db_text(row, 0),
            sweep_db_text(row, 1), sweep_db_text(row, 2), sweep_db_text(row, 3),
            strcmp(sweep_db_text(row, 2), sweep_db_text(row, 3)) == 0 ? ", with other fingerprints"
                                                                      : "");
    } else if (code != SQLITE_DONE) {
        status = explain(merge, SWEEP_ERR_READ);
    }
    sqlite3_finalize(row);
    return status;
}

/* ---- Copying ----------------------------------------------------------------------------------- */

#define RUN_COLUMNS                                                                                \
    "path, scenario, seed, end, verdict, error, error_kind, fingerprint, wall_seconds,"            \
    " virtual_seconds, events, nodes, files, bytes_replicated, bytes_hashed, vacuous, lag_count,"  \
    " lag_unbounded, lag_p50, lag_p90, lag_p99, lag_max, repeat"

#define SWEEP_COLUMNS                                                                              \
    "program, scenarios, params, seed_first, seed_last, shard, shards, wall_seconds,"              \
    " runs_per_second, complete"

/* The two tables on which all others hang, and which have gained columns. `added`: names that an older source may lack;
 * what it does not say is NULL. */
struct parent {
    const char *name, *columns;
    const char *numbers; /* SQL of the columns that are moved behind the rows that are there */
    const char *added[2];
};

static const struct parent parents[] = {
    {"sweep(id, ", SWEEP_COLUMNS, "id + ?1, ", {"label", "commit_time"}},
    {"run(id, sweep, ", RUN_COLUMNS, "id + ?2, sweep + ?1, ", {"lost_files", NULL}},
};

/* Numbers of rows are moved behind those that are there; runs that are there already are left out, with all that
 * hangs on them. */
static const char *const copies[] = {
    "INSERT INTO main.violation SELECT run + ?2, number, property, place, node, time_seconds,"
    " detail, tolerated, message FROM source.violation WHERE run + ?2 IN (SELECT id FROM main.run)",
    "INSERT INTO main.lag SELECT run + ?2, node, count, unbounded, p50, p90, p99, max"
    " FROM source.lag WHERE run + ?2 IN (SELECT id FROM main.run)",
    "INSERT INTO main.counter SELECT run + ?2, node, name, value"
    " FROM source.counter WHERE run + ?2 IN (SELECT id FROM main.run)",
    "INSERT INTO main.metric SELECT run + ?2, name, count, last, max"
    " FROM source.metric WHERE run + ?2 IN (SELECT id FROM main.run)",
    "INSERT INTO main.document SELECT run + ?2, result, extra"
    " FROM source.document WHERE run + ?2 IN (SELECT id FROM main.run)",
};

static int copy_parent(struct merge *merge, const struct parent *parent, sqlite3_int64 sweeps,
                       sqlite3_int64 runs)
{
    char names[64] = "", values[64] = "", sql[1024], table[8];
    snprintf(table, sizeof table, "%.*s", (int)strcspn(parent->name, "("), parent->name);
    for (int i = 0; i < 2 && parent->added[i] != NULL; i++) {
        bool is_there =
            sweep_db_has_column(merge->target->handle, "source", table, parent->added[i]);
        size_t used = strlen(names), value_used = strlen(values);
        snprintf(names + used, sizeof names - used, ", %s", parent->added[i]);
        snprintf(values + value_used, sizeof values - value_used, ", %s",
                 is_there ? parent->added[i] : "NULL");
    }
    snprintf(sql, sizeof sql,
             "INSERT OR IGNORE INTO main.%s%s%s) SELECT %s%s%s FROM source.%s ORDER BY id",
             parent->name, parent->columns, names, parent->numbers, parent->columns, values, table);
    return copy(merge, sql, sweeps, runs);
}

static int copy_children(struct merge *merge, sqlite3_int64 sweeps, sqlite3_int64 runs)
{
    int status = SWEEP_OK;
    for (size_t i = 0; i < sizeof copies / sizeof copies[0] && status == SWEEP_OK; i++) {
        status = copy(merge, copies[i], sweeps, runs);
    }
    for (int i = 0; i < SWEEP_DB_LAG_TABLES && status == SWEEP_OK; i++) {
        char *sql = sweep_db_lag_copy(i);
        if (sweep_db_has_column(merge->target->handle, "source", sweep_db_lag_table(i), "run")) {
            status = copy(merge, sql, sweeps, runs);
        }
        sqlite3_free(sql);
    }
    return status;
}

static int copy_rows(struct merge *merge)
{
    sqlite3_int64 sweeps, runs, before, after, theirs;
    int status = ask(merge, "SELECT coalesce(max(id), 0) FROM main.sweep", &sweeps);
    status = status != SWEEP_OK ? status
                                : ask(merge, "SELECT coalesce(max(id), 0) FROM main.run", &runs);
    status = status != SWEEP_OK ? status : ask(merge, "SELECT count(*) FROM main.run", &before);
    status = status != SWEEP_OK ? status : ask(merge, "SELECT count(*) FROM source.run", &theirs);
    for (size_t i = 0; i < 2 && status == SWEEP_OK; i++) {
        status = copy_parent(merge, &parents[i], sweeps, runs);
    }
    status = status != SWEEP_OK ? status : copy_children(merge, sweeps, runs);
    status = status != SWEEP_OK ? status : ask(merge, "SELECT count(*) FROM main.run", &after);
    if (status == SWEEP_OK) {
        merge->counts.runs = (uint64_t)after;
        merge->counts.duplicates += (uint64_t)(theirs - (after - before));
    }
    return status;
}

static int attach(struct merge *merge)
{
    sqlite3_stmt *statement = NULL;
    int status = prepare(merge, "ATTACH ? AS source", &statement);
    if (status == SWEEP_OK) {
        sqlite3_bind_text(statement, 1, merge->source->uri, -1, SQLITE_STATIC);
        status = sqlite3_step(statement) == SQLITE_DONE ? SWEEP_OK : explain(merge, SWEEP_ERR_READ);
    }
    sqlite3_finalize(statement);
    return status;
}

static int copy_source(struct merge *merge)
{
    int status = run_sql(merge, "BEGIN");
    status = status == SWEEP_OK ? check_sweeps(merge) : status;
    status = status == SWEEP_OK ? check_runs(merge) : status;
    status = status == SWEEP_OK ? copy_rows(merge) : status;
    status = status == SWEEP_OK ? run_sql(merge, "COMMIT") : status;
    if (sqlite3_get_autocommit(merge->target->handle) == 0) {
        (void)sqlite3_exec(merge->target->handle, "ROLLBACK", NULL, NULL, NULL);
    }
    return status;
}

/* The source is held open meanwhile, so that a log of it is not recovered twice. */
static int add_source(struct merge *merge, const char *path)
{
    struct sweep_db *source = NULL;
    char ignored[SWEEP_NOTE_BYTES];
    int status = sweep_db_read(path, &source, merge->note);
    if (status != SWEEP_OK) {
        return status;
    }
    merge->source = source;
    status = attach(merge);
    if (status == SWEEP_OK) {
        status = copy_source(merge);
        (void)sqlite3_exec(merge->target->handle, "DETACH source", NULL, NULL, NULL);
    }
    (void)sweep_db_close(source, ignored);
    return status;
}

/* Shards of one sweep become that sweep, whichever of them are here: then the file can be resumed without --shard,
 * which tells its summary and what is missing. The latest row is what --resume compares with. */
static int join_shards(struct merge *merge)
{
    return run_sql(merge,
                   "INSERT INTO sweep (program, scenarios, params, seed_first, seed_last, shard,"
                   " shards, wall_seconds, runs_per_second, complete)"
                   " SELECT min(program), min(scenarios), min(params), min(seed_first),"
                   " min(seed_last), 0, 1, max(wall_seconds), total(runs_per_second),"
                   " min(complete) FILTER (WHERE shards > 1)"
                   " AND count(DISTINCT shard) FILTER (WHERE shards > 1) = max(shards) FROM sweep"
                   " HAVING count(DISTINCT program) = 1 AND count(DISTINCT scenarios) = 1"
                   " AND count(DISTINCT params) = 1 AND count(DISTINCT seed_first) = 1"
                   " AND count(DISTINCT seed_last) = 1 AND max(shards) > 1");
}

/* ---- The new file ------------------------------------------------------------------------------ */

static int fail(const char *path, int error, char note_out[SWEEP_NOTE_BYTES], const char *what)
{
    snprintf(note_out, SWEEP_NOTE_BYTES, "%.300s: %s", path, what);
    return error;
}

/* No journal: until it has its name nobody knows the file, and if this fails it is removed. */
static int make_target(struct merge *merge, char *temporary)
{
    int handle = mkstemp(temporary);
    mode_t mask = umask(0);
    umask(mask);
    if (handle < 0) {
        return SWEEP_ERR_OTHER;
    }
    (void)fchmod(handle, 0666 & ~mask);
    close(handle);
    process_temporary_add(temporary);
    merge->target = sweep_db_make(temporary);
    merge->target->is_new = true;
    int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_URI;
    bool is_made =
        sqlite3_open_v2(merge->target->file, &merge->target->handle, flags, NULL) == SQLITE_OK &&
        sqlite3_exec(merge->target->handle,
                     "PRAGMA trusted_schema = OFF; PRAGMA journal_mode = MEMORY;"
                     "PRAGMA synchronous = OFF",
                     NULL, NULL, NULL) == SQLITE_OK &&
        sweep_db_make_tables(merge->target->handle) == SQLITE_OK;
    return is_made ? SWEEP_OK : SWEEP_ERR_WRITE;
}

static bool flush(const char *path)
{
    int handle = open(path, O_RDONLY | O_CLOEXEC);
    bool is_flushed = handle >= 0 && fsync(handle) == 0;
    if (handle >= 0) {
        close(handle);
    }
    return is_flushed;
}

/* A name that somebody took meanwhile is left to him; not every file system has links. */
static bool publish(const char *temporary, const char *target)
{
    if (link(temporary, target) == 0) {
        unlink(temporary);
        return true;
    }
    if (errno == EEXIST) {
        return false;
    }
    return access(target, F_OK) != 0 && rename(temporary, target) == 0;
}

static int finish(struct merge *merge, const char *target)
{
    char *temporary = sim_copy_text(merge->target->file);
    merge->target->is_new = false;
    sweep_db_drop(merge->target);
    merge->target = NULL;
    int status = SWEEP_OK;
    if (!flush(temporary) || !publish(temporary, target)) {
        status = fail(target, SWEEP_ERR_WRITE, merge->note, strerror(errno));
        unlink(temporary);
    }
    free(temporary);
    return status;
}

int sweep_db_merge(const char *target, const char *const *sources, size_t source_count,
                   bool is_forced, struct sweep_merge_counts *counts_out,
                   char note_out[SWEEP_NOTE_BYTES])
{
    struct merge merge = {.name = target, .is_forced = is_forced, .note = note_out};
    struct stat about;
    note_out[0] = '\0';
    if (lstat(target, &about) == 0) {
        return fail(target, SWEEP_ERR_OTHER, note_out,
                    "exists already; remove it, or name another file");
    }
    char *temporary = sim_format("%s.XXXXXX", target);
    int status = make_target(&merge, temporary);
    if (status != SWEEP_OK) {
        (void)fail(target, status, note_out, strerror(errno));
    }
    for (size_t i = 0; i < source_count && status == SWEEP_OK; i++) {
        status = add_source(&merge, sources[i]);
    }
    status = status == SWEEP_OK ? join_shards(&merge) : status;
    status = status == SWEEP_OK ? finish(&merge, target) : status;
    process_temporary_forget(temporary);
    sweep_db_drop(merge.target);
    free(temporary);
    *counts_out = merge.counts;
    return status;
}
