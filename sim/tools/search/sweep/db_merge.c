/* Many shards become one file: each source is attached and copied by SQLite itself, in one transaction, then
 * the file gets its name. */
#define _XOPEN_SOURCE 700

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/base/process/temporary.h"
#include "sim/tools/search/sweep/db_internal.h"

/* ---- What has to agree ------------------------------------------------------------------------- */

/* Compares the program, parameters and scenarios of two sweeps. Each of ours precedes that of the source. */
static bool compare_sweeps(struct sweep_db *db, sqlite3_stmt *row)
{
    if (strcmp(sweep_db_text(row, 0), sweep_db_text(row, 1)) != 0) {
        return sweep_db_fail(
            db, SWEEP_ERR_OTHER,
            "was written by replisim %.90s, the others by %.90s; --force merges them anyway",
            sweep_db_text(row, 1), sweep_db_text(row, 0));
    }
    if (strcmp(sweep_db_text(row, 2), sweep_db_text(row, 3)) != 0) {
        return sweep_db_fail(db, SWEEP_ERR_OTHER,
                             "has different parameters: %.150s; --force merges them anyway",
                             sweep_db_text(row, 3));
    }
    char *changed = sweep_db_changed_scenario(sweep_db_text(row, 4), sweep_db_text(row, 5));
    const bool is_same =
        changed == NULL ||
        sweep_db_fail(db, SWEEP_ERR_OTHER,
                      "ran a different version of %.150s; --force merges them anyway", changed);
    free(changed);
    return is_same;
}

/* Each sweep of the source against each that is there. */
static bool check_sweeps(struct sweep_db *db, bool is_forced)
{
    sqlite3_stmt *row =
        sweep_db_query(db,
                       "SELECT DISTINCT main.sweep.program, source.sweep.program,"
                       " main.sweep.params, source.sweep.params, main.sweep.scenarios,"
                       " source.sweep.scenarios FROM source.sweep, main.sweep",
                       "");
    while (sweep_db_next(db, row)) {
        if (!is_forced && !compare_sweeps(db, row)) {
            return false;
        }
    }
    return db->status == SWEEP_OK;
}

/* A run has one result: two mean that something is not deterministic, or that files were mixed up. */
static bool check_runs(struct sweep_db *db)
{
    sqlite3_stmt *row = sweep_db_query(
        db,
        "SELECT theirs.path, theirs.seed, ours.end, theirs.end"
        " FROM source.run AS theirs JOIN main.run AS ours"
        " ON ours.path = theirs.path AND ours.seed = theirs.seed"
        " WHERE ours.end IS NOT theirs.end OR ours.fingerprint IS NOT theirs.fingerprint"
        " ORDER BY 1, 2 LIMIT 1",
        "");
    if (!sweep_db_next(db, row)) {
        return db->status == SWEEP_OK;
    }
    const char *ours = sweep_db_text(row, 2), *theirs = sweep_db_text(row, 3);
    return sweep_db_fail(db, SWEEP_ERR_OTHER,
                         "%.150s with seed %s has two results: %s before, %s here%s",
                         sweep_db_text(row, 0), sweep_db_text(row, 1), ours, theirs,
                         strcmp(ours, theirs) == 0 ? ", with different fingerprints" : "");
}

/* ---- Copying ----------------------------------------------------------------------------------- */

/* Returns the SQL that selects a column from the source. Ids move behind those that are there: ?1 is the highest id
 * of a sweep, and ?2 that of a run. */
static const char *select_column(const char *table, const char *column)
{
    if (strcmp(column, "id") == 0) {
        return strcmp(table, "sweep") == 0 ? "id + ?1" : "id + ?2";
    }
    if (strcmp(column, "sweep") == 0 || strcmp(column, "run") == 0) {
        return strcmp(column, "sweep") == 0 ? "sweep + ?1" : "run + ?2";
    }
    return column;
}

/* A run that is there already is skipped, and so are the rows that refer to it. */
static bool copy_table(struct sweep_db *db, const char *table, sqlite3_int64 sweeps,
                       sqlite3_int64 runs)
{
    const bool is_child = sweep_db_has_column(db, table, "run");
    struct sim_builder sql = {0};
    sim_builder_format(&sql, "INSERT %sINTO main.%s SELECT", is_child ? "" : "OR IGNORE ", table);
    sqlite3_stmt *column =
        sweep_db_query(db, "SELECT name FROM pragma_table_info(?, 'main')", "s", table);
    for (const char *comma = ""; sweep_db_next(db, column); comma = ",") {
        sim_builder_format(&sql, "%s %s", comma, select_column(table, sweep_db_text(column, 0)));
    }
    sim_builder_format(&sql, " FROM source.%s %s", table,
                       is_child ? "WHERE run + ?2 IN (SELECT id FROM main.run)" : "ORDER BY id");
    const bool is_copied = db->status == SWEEP_OK &&
                           sweep_db_write(db, sweep_db_query(db, sql.bytes, "ii", sweeps, runs));
    sim_builder_clear(&sql);
    return is_copied;
}

/* Copies each table. Tables were created after those that they refer to. */
static bool copy_rows(struct sweep_db *db, struct sweep_merge_counts *counts)
{
    sqlite3_int64 sweeps, runs, theirs, after;
    if (!sweep_db_ask(db, "SELECT coalesce(max(id), 0) FROM main.sweep", &sweeps) ||
        !sweep_db_ask(db, "SELECT coalesce(max(id), 0) FROM main.run", &runs) ||
        !sweep_db_ask(db, "SELECT count(*) FROM source.run", &theirs)) {
        return false;
    }
    sqlite3_stmt *row = sweep_db_query(
        db, "SELECT name FROM main.sqlite_master WHERE type = 'table' ORDER BY rowid", "");
    while (sweep_db_next(db, row)) {
        if (!copy_table(db, sweep_db_text(row, 0), sweeps, runs)) {
            return false;
        }
    }
    if (db->status != SWEEP_OK || !sweep_db_ask(db, "SELECT count(*) FROM main.run", &after)) {
        return false;
    }
    counts->duplicates += counts->runs + (uint64_t)theirs - (uint64_t)after;
    counts->runs = (uint64_t)after;
    return true;
}

/* A migrated copy has no name by which it could be attached, so it is copied into a temporary schema. */
static bool attach_source(struct sweep_db *db, const struct sweep_db *source)
{
    const char *uri = source->is_copy ? "" : source->uri;
    (void)sweep_db_next(db, sweep_db_query(db, "ATTACH ? AS source", "s", uri));
    return db->status == SWEEP_OK &&
           (!source->is_copy || sweep_db_restore(db, "source", source->handle));
}

/* After an error the source stays attached and the transaction open, because the whole file is discarded. */
static bool copy_source(struct sweep_db *db, const char *path, bool is_forced,
                        struct sweep_merge_counts *counts)
{
    sqlite3_int64 is_finished = 0;
    if (!sweep_db_exec(db, "BEGIN") || !check_sweeps(db, is_forced) || !check_runs(db) ||
        !copy_rows(db, counts) ||
        !sweep_db_ask(db, "SELECT (SELECT complete FROM source.sweep ORDER BY id DESC LIMIT 1)",
                      &is_finished)) {
        return false;
    }
    if (!is_finished) {
        *SIM_APPEND(counts->unfinished) = path;
    }
    return sweep_db_exec(db, "COMMIT; DETACH source");
}

/* Shards of one sweep become that sweep, whichever of them are here: then the file can be resumed without --shard,
 * which tells its summary and what is missing. The latest row is what --resume compares with. */
static bool join_shards(struct sweep_db *db)
{
    return sweep_db_exec(
        db, "INSERT INTO sweep (program, scenarios, params, seed_first, seed_last, shard,"
            " shards, wall_seconds, runs_per_second, complete)"
            " SELECT min(program), min(scenarios), min(params), min(seed_first),"
            " min(seed_last), 0, 1, max(wall_seconds), total(runs_per_second),"
            " min(complete) FILTER (WHERE shards > 1)"
            " AND count(DISTINCT shard) FILTER (WHERE shards > 1) = max(shards) FROM sweep"
            " HAVING count(DISTINCT program) = 1 AND count(DISTINCT scenarios) = 1"
            " AND count(DISTINCT params) = 1 AND count(DISTINCT seed_first) = 1"
            " AND count(DISTINCT seed_last) = 1 AND max(shards) > 1");
}

/* Reports take the latest sweep for the state of the file. If join_shards has just added it, it is right already. */
static bool mark_unfinished(struct sweep_db *db)
{
    return sqlite3_changes(db->handle) > 0 ||
           sweep_db_exec(db,
                         "UPDATE sweep SET complete = 0 WHERE id = (SELECT max(id) FROM sweep)");
}

/* ---- The new file ------------------------------------------------------------------------------ */

static int fail(const char *path, int error, char note_out[SWEEP_NOTE_BYTES], const char *what)
{
    snprintf(note_out, SWEEP_NOTE_BYTES, "%.300s: %s", path, what);
    return error;
}

/* Errors name the source, except that a full disk concerns the target. */
static int outcome(const struct sweep_db *db, bool is_done, const char *target,
                   char note_out[SWEEP_NOTE_BYTES])
{
    const int code = sqlite3_extended_errcode(db->handle);
    if (!is_done && db->status == SWEEP_ERR_WRITE &&
        (code == SQLITE_FULL || code == SQLITE_IOERR_WRITE || code == SQLITE_IOERR_TRUNCATE)) {
        return fail(target, SWEEP_ERR_WRITE, note_out, "cannot be written: the disk is full");
    }
    return sweep_db_outcome(db, is_done, note_out);
}

/* The source is held open meanwhile, so that a log of it is not recovered twice. */
static int add_source(struct sweep_db *db, const char *target, const char *path, bool is_forced,
                      struct sweep_merge_counts *counts, char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_db *source = NULL;
    int status = sweep_db_read(path, &source, note_out);
    if (status == SWEEP_OK) {
        free(db->path);
        db->path = sim_copy_text(path);
        const bool is_done = attach_source(db, source) && copy_source(db, path, is_forced, counts);
        status = outcome(db, is_done, target, note_out);
    }
    sweep_db_drop(source);
    return status;
}

/* No journal: until it has its name nobody knows the file, and if this fails it is removed. */
static int make_target(const char *target, char *temporary, struct sweep_db **db_out,
                       char note_out[SWEEP_NOTE_BYTES])
{
    int handle = process_temporary_file(temporary);
    mode_t mask = umask(0);
    umask(mask);
    if (handle < 0) {
        const bool is_full = errno == ENOSPC || errno == EDQUOT;
        return fail(target, is_full ? SWEEP_ERR_WRITE : SWEEP_ERR_OTHER, note_out, strerror(errno));
    }
    (void)fchmod(handle, 0666 & ~mask);
    close(handle);
    struct sweep_db *db = *db_out = sweep_db_make(temporary);
    const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_URI;
    const bool is_made =
        (sqlite3_open_v2(db->file, &db->handle, flags, NULL) == SQLITE_OK ||
         sweep_db_explain(db, SWEEP_ERR_WRITE)) &&
        sweep_db_exec(db, "PRAGMA trusted_schema = OFF; PRAGMA journal_mode = MEMORY;"
                          "PRAGMA synchronous = OFF") &&
        sweep_db_make_tables(db);
    return outcome(db, is_made, target, note_out);
}

static bool flush(const char *path)
{
    int handle = open(path, O_RDONLY | O_CLOEXEC);
    bool is_flushed = handle >= 0 && fsync(handle) == 0;
    return handle >= 0 && close(handle) == 0 && is_flushed;
}

/* Signals wait until the file has its name, because their handler would leave the lock files behind. */
static int publish(const char *temporary, const char *target, char note_out[SWEEP_NOTE_BYTES])
{
    const sigset_t former = process_block_signals();
    const int status = sweep_db_move(temporary, target, SWEEP_DB_PUBLISH, note_out);
    (void)sigprocmask(SIG_SETMASK, &former, NULL);
    return status;
}

int sweep_db_merge(const char *target, const char *const *sources, size_t source_count,
                   bool is_forced, struct sweep_merge_counts *counts_out,
                   char note_out[SWEEP_NOTE_BYTES])
{
    struct stat about;
    *counts_out = (struct sweep_merge_counts){0};
    if (lstat(target, &about) == 0) {
        return fail(target, SWEEP_ERR_OTHER, note_out,
                    "already exists; remove it, or name another file");
    }
    char *temporary = sim_format("%s.XXXXXX", target);
    struct sweep_db *db = NULL;
    int status = make_target(target, temporary, &db, note_out);
    const bool is_created = db != NULL;
    for (size_t i = 0; i < source_count && status == SWEEP_OK; i++) {
        status = add_source(db, target, sources[i], is_forced, counts_out, note_out);
    }
    if (status == SWEEP_OK) {
        const bool is_done =
            join_shards(db) && (counts_out->unfinished.count == 0 || mark_unfinished(db));
        status = outcome(db, is_done, target, note_out);
    }
    sweep_db_drop(db);
    if (status == SWEEP_OK) {
        status = flush(temporary) ? publish(temporary, target, note_out)
                                  : fail(target, SWEEP_ERR_WRITE, note_out, strerror(errno));
    }
    if (is_created) {
        process_temporary_remove(temporary);
    }
    free(temporary);
    return status;
}
