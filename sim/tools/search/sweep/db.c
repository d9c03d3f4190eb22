#include "sim/tools/search/sweep/db.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/tools/search/sweep/db_internal.h"

/* ---- Handles ----------------------------------------------------------------------------------- */

struct sweep_db *sweep_db_make(const char *path)
{
    struct sweep_db *db = sim_calloc(1, sizeof *db);
    db->lock_handle = -1;
    rp_table_init(&db->statements, sim_libc_alloc());
    /* An empty name is a database of SQLite's own, which vanishes when it is closed. */
    db->is_temporary = path == NULL;
    db->path = sim_copy_text(path == NULL ? "the temporary database" : path);
    /* ":memory:" and "file:..." mean something else to SQLite; with a folder before them they do not. */
    db->file =
        path == NULL ? sim_copy_text("") : sim_format("%s%s", path[0] == '/' ? "" : "./", path);
    return db;
}

/* Removes a database's logs, or with `is_kept` only looks for them. SQLite finds them by name, and applies them to
 * whichever file has the database's name. Returns their number, or -1 after an error. */
static int visit_logs(struct sweep_db *db, bool is_kept)
{
    static const char *const suffixes[] = {"-shm", "-journal", "-wal"};
    int count = 0;
    for (size_t i = 0; i < sizeof suffixes / sizeof suffixes[0] && count >= 0; i++) {
        char *log = sim_format("%s%s", db->file, suffixes[i]);
        if ((is_kept ? access(log, F_OK) : unlink(log)) == 0) {
            count += 1;
        } else if (!is_kept && errno != ENOENT && errno != ENAMETOOLONG) {
            (void)sweep_db_fail(db, SWEEP_ERR_WRITE, "its %s file cannot be removed: %s",
                                suffixes[i], strerror(errno));
            count = -1;
        }
        free(log);
    }
    return count;
}

static void close_handle(struct sweep_db *db)
{
    sweep_db_finalize_all(db);
    sqlite3_close(db->handle);
    db->handle = NULL;
}

void sweep_db_drop(struct sweep_db *db)
{
    if (db == NULL) {
        return;
    }
    close_handle(db);
    if (db->is_new) {
        unlink(db->file);
        (void)visit_logs(db, false);
    }
    sweep_db_unlock(db);
    free(db->lock_path);
    free(db->path);
    free(db->file);
    free(db->uri);
    free(db);
}

/* Implements the SQL function converted(result), which returns a stored result as the current version has it. */
static void convert_result(sqlite3_context *context, int, sqlite3_value **values)
{
    const char *text = (const char *)sqlite3_value_text(values[0]);
    /* A result with the newest member needs no conversion. */
    if (text == NULL || strstr(text, "\"reservations\":[") != NULL) {
        sqlite3_result_value(context, values[0]);
        return;
    }
    json_t *result = sweep_run_parse(text, strlen(text));
    sqlite3_result_text(context, json_dumps(result, JSON_COMPACT), -1, free);
    json_decref(result);
}

/* What a file holds is not trusted: no triggers, no functions in its schema but harmless ones. */
static bool open_handle(struct sweep_db *db, const char *file, int flags, int error)
{
    close_handle(db);
    if (sqlite3_open_v2(file, &db->handle, flags, NULL) != SQLITE_OK) {
        return sweep_db_explain(db, error);
    }
    sqlite3_extended_result_codes(db->handle, 0);
    sqlite3_create_function(db->handle, "converted", 1, SQLITE_UTF8, NULL, convert_result, NULL,
                            NULL);
    sqlite3_busy_timeout(db->handle, SWEEP_DB_PATIENCE_MS);
    sqlite3_db_config(db->handle, SQLITE_DBCONFIG_DEFENSIVE, 1, NULL);
    sqlite3_db_config(db->handle, SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, NULL);
    return sweep_db_exec(db, "PRAGMA trusted_schema = OFF; PRAGMA foreign_keys = ON;"
                             "PRAGMA cell_size_check = ON;") ||
           sweep_db_explain(db, error);
}

/* ---- Opening ----------------------------------------------------------------------------------- */

static bool check_kind(struct sweep_db *db, bool *is_there_out)
{
    struct stat about;
    *is_there_out = stat(db->file, &about) == 0;
    if (!*is_there_out) {
        return errno == ENOENT ||
               sweep_db_fail(db, SWEEP_ERR_READ, "cannot be opened: %s", strerror(errno));
    }
    if (S_ISDIR(about.st_mode)) {
        return sweep_db_fail(db, SWEEP_ERR_READ, "is a folder; name a file");
    }
    return S_ISREG(about.st_mode) || sweep_db_fail(db, SWEEP_ERR_READ, "is not a regular file");
}

/* May a write-ahead log be what SQLite refused? Its index is memory that processes share, which not every file
 * system has, and SQLite says so with many codes. These are about the file itself, or about another program. */
static bool is_log_refused(const struct sweep_db *db)
{
    switch (sqlite3_errcode(db->handle)) {
    case SQLITE_OK:
    case SQLITE_ROW:
    case SQLITE_DONE:
    case SQLITE_NOTADB:
    case SQLITE_CORRUPT:
    case SQLITE_BUSY:
    case SQLITE_LOCKED: return false;
    default: return true;
    }
}

/* Sets a journal and begins to write with it: SQLite asks for shared memory only then. */
static bool use_journal(struct sweep_db *db, const char *mode)
{
    char *sql = sim_format("PRAGMA journal_mode = %s", mode);
    sqlite3_stmt *row = sweep_db_query(db, sql, "");
    const bool is_set = sweep_db_next(db, row) && sqlite3_stricmp(sweep_db_text(row, 0), mode) == 0;
    sqlite3_reset(row);
    free(sql);
    return is_set && sweep_db_exec(db, "BEGIN IMMEDIATE; COMMIT");
}

/* Where memory cannot be shared, a process that has the file to itself can still read a log, and fold it into the
 * file. Afterwards the file has a rollback journal. */
static bool fold_log(struct sweep_db *db)
{
    if (!open_handle(db, db->file, SQLITE_OPEN_READWRITE, SWEEP_ERR_READ) ||
        !sweep_db_exec(db, "PRAGMA locking_mode = EXCLUSIVE") || !sweep_db_check(db) ||
        !sweep_db_exec(db, "PRAGMA journal_mode = DELETE; PRAGMA locking_mode = NORMAL;"
                           "SELECT count(*) FROM main.sqlite_master")) {
        return false;
    }
    /* SQLite leaves an index behind that it made and could not use. */
    char *index = sim_format("%s-shm", db->file);
    (void)unlink(index);
    free(index);
    return true;
}

/* A write-ahead log with synchronous = NORMAL: a commit is a write without a flush, so a kill at any
 * moment loses nothing committed, and a power cut at most the runs since the last checkpoint, which --resume
 * does again. Where SQLite refuses a log, for whatever reason, a rollback journal does instead: slower, safe
 * from both. */
static bool choose_journal(struct sweep_db *db)
{
    if (db->is_temporary) {
        return sweep_db_exec(db, "PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF");
    }
    if (use_journal(db, "WAL")) {
        return sweep_db_exec(db, "PRAGMA synchronous = NORMAL");
    }
    return (use_journal(db, "DELETE") || fold_log(db)) &&
           sweep_db_exec(db, "PRAGMA synchronous = FULL");
}

static bool set_label(struct sweep_db *db, const struct sweep_identity *identity)
{
    const char *sql = "UPDATE sweep SET label = coalesce(?, label),"
                      " commit_time = coalesce(commit_time, ?) WHERE id = ?";
    return sweep_db_write(
        db, sweep_db_query(db, sql, "ssi", identity->label, identity->commit_time, db->sweep));
}

static bool open_writer(struct sweep_db *db, const struct sweep_identity *identity,
                        enum sweep_db_mode mode)
{
    bool is_there = false;
    if (!db->is_temporary && !(check_kind(db, &is_there) && sweep_db_lock(db))) {
        return false;
    }
    if (!db->is_temporary && !is_there && visit_logs(db, false) < 0) {
        return false;
    }
    if (!open_handle(db, db->file, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, SWEEP_ERR_WRITE)) {
        return false;
    }
    db->is_new = !is_there && !db->is_temporary;
    if (!sweep_db_check(db) && !(is_log_refused(db) && fold_log(db))) {
        return false;
    }
    if (sqlite3_db_readonly(db->handle, "main") == 1) {
        return sweep_db_fail(db, SWEEP_ERR_WRITE, "cannot be written: read-only");
    }
    if (db->is_empty && !sweep_db_end(db, sweep_db_begin(db) && sweep_db_make_tables(db))) {
        return false;
    }
    /* A file that is refused stays as it is, so the migration comes after the check. */
    return sweep_db_identify(db, identity, mode) && sweep_db_migrate(db) &&
           set_label(db, identity) && choose_journal(db);
}

/* Gives the caller an open database, or drops one that failed to open. */
static int hand_over(struct sweep_db *db, bool is_open, struct sweep_db **db_out,
                     char note_out[SWEEP_NOTE_BYTES])
{
    const int status = sweep_db_outcome(db, is_open, note_out);
    *db_out = is_open ? db : NULL;
    if (is_open) {
        db->is_new = false;
    } else {
        sweep_db_drop(db);
    }
    return status;
}

int sweep_db_open(const char *path, const struct sweep_identity *identity, enum sweep_db_mode mode,
                  struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_db *db = sweep_db_make(path);
    return hand_over(db, open_writer(db, identity, mode), db_out, note_out);
}

/* ---- Renaming ---------------------------------------------------------------------------------- */

/* Locks a name, and leaves at most one file under it: a database's logs are folded into it, and those of a removed
 * database are deleted. Fails while another program uses the logs. */
static bool reduce_to_one_file(struct sweep_db *db)
{
    bool is_there;
    if (!check_kind(db, &is_there) || !sweep_db_lock(db)) {
        return false;
    }
    if (is_there && visit_logs(db, true) > 0 && !fold_log(db)) {
        if (db->status == SWEEP_ERR_LOCKED) {
            (void)sweep_db_fail(db, db->status, "another program has it open; close that program");
        }
        return false;
    }
    close_handle(db);
    return visit_logs(db, false) >= 0;
}

/* Not every file system has hard links, which fail if the name was taken meanwhile. */
static bool move_file(const char *source, const char *target, enum sweep_db_move how)
{
    if (how != SWEEP_DB_PUBLISH) {
        return (how == SWEEP_DB_DISCARD ? unlink(source) : rename(source, target)) == 0;
    }
    return link(source, target) == 0 ||
           (errno != EEXIST && access(target, F_OK) != 0 && rename(source, target) == 0);
}

int sweep_db_move(const char *source_path, const char *target_path, enum sweep_db_move how,
                  char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_db *source = sweep_db_make(source_path), *target = sweep_db_make(target_path);
    int status = sweep_db_outcome(source, reduce_to_one_file(source), note_out);
    if (status == SWEEP_OK) {
        const bool is_moved =
            reduce_to_one_file(target) &&
            (move_file(source->file, target->file, how) ||
             sweep_db_fail(target, SWEEP_ERR_WRITE, "cannot be written: %s", strerror(errno)));
        status = sweep_db_outcome(target, is_moved, note_out);
    }
    sweep_db_drop(source);
    sweep_db_drop(target);
    return status;
}

/* ---- Reading only ------------------------------------------------------------------------------ */

/* "file:..." with every byte escaped that means something there. */
static char *make_uri(const char *file, const char *query)
{
    struct sim_builder uri = {0};
    sim_builder_text(&uri, "file:");
    for (const char *at = file; *at != '\0'; at++) {
        sim_builder_format(&uri, strchr("%?#", *at) == NULL ? "%c" : "%%%02X", (unsigned char)*at);
    }
    sim_builder_text(&uri, query);
    return sim_builder_take(&uri);
}

/* One way to read a file: opens it, and looks whether it is one of ours. */
static bool try_reading(struct sweep_db *db, const char *query, int flags)
{
    free(db->uri);
    db->uri = make_uri(db->file, query);
    return open_handle(db, db->uri, flags | SQLITE_OPEN_URI, SWEEP_ERR_READ) &&
           sweep_db_check(db) &&
           (!db->is_empty ||
            sweep_db_fail(db, SWEEP_ERR_READ, "is empty: no sweep has written to it"));
}

/* A log that a killed sweep left where memory cannot be shared: folded into the file, which is then read as
 * any other. */
static bool read_folded(struct sweep_db *db)
{
    if (fold_log(db)) {
        return try_reading(db, "?mode=ro", SQLITE_OPEN_READONLY);
    }
    const int code = sqlite3_errcode(db->handle);
    if (code == SQLITE_READONLY || code == SQLITE_CANTOPEN) {
        return sweep_db_fail(
            db, SWEEP_ERR_READ,
            "its last runs are still in its -wal file; copy both to a writable folder");
    }
    return false;
}

/* Recovery needs to write, and a log's index a place beside the file; a file alone in a folder that cannot be
 * written is read as it is. */
static bool open_reader(struct sweep_db *db)
{
    bool is_there;
    if (!check_kind(db, &is_there)) {
        return false;
    }
    if (!is_there) {
        return sweep_db_fail(db, SWEEP_ERR_READ, "no such file");
    }
    if (try_reading(db, "?mode=ro", SQLITE_OPEN_READONLY) ||
        (sqlite3_errcode(db->handle) == SQLITE_READONLY &&
         try_reading(db, "?mode=rw", SQLITE_OPEN_READWRITE))) {
        return true;
    }
    if (!is_log_refused(db)) {
        return false;
    }
    /* Is there a log with runs that the file itself lacks? */
    char *log = sim_format("%s-wal", db->file);
    struct stat about;
    const bool has_log = stat(log, &about) == 0 && about.st_size > 0;
    free(log);
    return has_log ? read_folded(db)
                   : try_reading(db, "?mode=ro&immutable=1", SQLITE_OPEN_READONLY);
}

/* Replaces the handle of an older file by that of a migrated copy, which vanishes when it is closed. */
static bool migrate_copy(struct sweep_db *db)
{
    if (db->version == SWEEP_DB_VERSION) {
        return true;
    }
    sweep_db_finalize_all(db);
    sqlite3 *file = db->handle;
    db->handle = NULL;
    db->is_copy = true;
    const bool is_copied = open_handle(db, "", SQLITE_OPEN_READWRITE, SWEEP_ERR_READ) &&
                           sweep_db_restore(db, "main", file);
    sqlite3_close(file);
    if (is_copied && sweep_db_migrate(db)) {
        return true;
    }
    db->status = db->status == SWEEP_ERR_WRITE ? SWEEP_ERR_READ : db->status;
    return false;
}

int sweep_db_read(const char *path, struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_db *db = sweep_db_make(path);
    return hand_over(db, open_reader(db) && migrate_copy(db), db_out, note_out);
}

int sweep_db_skim(const char *path, struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_db *db = sweep_db_make(path);
    db->is_skimmed = true;
    return hand_over(db, open_reader(db) && migrate_copy(db), db_out, note_out);
}

bool sweep_db_is_converted_copy(const struct sweep_db *db)
{
    return db->is_copy;
}

struct sqlite3 *sweep_db_handle(struct sweep_db *db)
{
    return db->handle;
}

/* ---- Closing ----------------------------------------------------------------------------------- */

/* Folds the log into the file, which is then one plain file that can be copied and read anywhere. Who
 * reads it just now keeps the log alive; that is no error. */
static bool fold(struct sweep_db *db)
{
    int has_moved = 0;
    (void)sqlite3_file_control(db->handle, "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
    if (has_moved != 0) {
        return sweep_db_fail(db, SWEEP_ERR_WRITE,
                             "it was removed or renamed during the sweep, so it lacks these runs");
    }
    sqlite3_busy_timeout(db->handle, 200);
    int code =
        sqlite3_wal_checkpoint_v2(db->handle, "main", SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    if (code != SQLITE_OK && code != SQLITE_BUSY && code != SQLITE_LOCKED) {
        (void)sweep_db_explain(db, SWEEP_ERR_WRITE);
        const size_t used = strlen(db->note);
        snprintf(db->note + used, sizeof db->note - used, " (keep its -wal file with it)");
        return false;
    }
    (void)sweep_db_exec(db, "PRAGMA journal_mode = DELETE");
    return true;
}

int sweep_db_close(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    note_out[0] = '\0';
    if (db == NULL) {
        return SWEEP_OK;
    }
    sweep_db_finalize_all(db);
    const int status = sweep_db_outcome(db, db->lock_path == NULL || fold(db), note_out);
    sweep_db_drop(db);
    return status;
}

int sweep_db_copy(const char *source_path, const char *target_path, char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_db *db;
    int status = sweep_db_skim(source_path, &db, note_out);
    if (status == SWEEP_OK) {
        const bool is_copied =
            sweep_db_write(db, sweep_db_query(db, "VACUUM INTO ?", "s", target_path));
        status = sweep_db_outcome(db, is_copied, note_out);
        if (!is_copied && sqlite3_errcode(db->handle) == SQLITE_FULL) {
            snprintf(note_out, SWEEP_NOTE_BYTES, "%.300s: the disk is full", target_path);
        }
        sweep_db_drop(db);
    }
    return status;
}
