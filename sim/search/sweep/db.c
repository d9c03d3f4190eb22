#include "sim/search/sweep/db.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/search/sweep/db_internal.h"

/* ---- Handles ----------------------------------------------------------------------------------- */

struct sweep_db *sweep_db_make(const char *path)
{
    struct sweep_db *db = sim_calloc(1, sizeof *db);
    db->lock_handle = -1;
    /* An empty name is a database of SQLite's own, which vanishes when it is closed. */
    db->is_temporary = path == NULL;
    db->path = sim_copy_text(path == NULL ? "the temporary database" : path);
    /* ":memory:" and "file:..." mean something else to SQLite; with a folder before them they do not. */
    db->file =
        path == NULL ? sim_copy_text("") : sim_format("%s%s", path[0] == '/' ? "" : "./", path);
    return db;
}

static void finalize_statements(struct sweep_db *db)
{
    for (size_t i = 0; i < SWEEP_DB_STATEMENT_COUNT; i++) {
        sqlite3_finalize(db->statements[i]);
        db->statements[i] = NULL;
    }
    for (size_t i = 0; i < SWEEP_DB_LAG_TABLES; i++) {
        sqlite3_finalize(db->lag_statements[i]);
        db->lag_statements[i] = NULL;
    }
}

static void close_handle(struct sweep_db *db)
{
    finalize_statements(db);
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
    }
    sweep_db_unlock(db);
    free(db->lock_path);
    free(db->path);
    free(db->file);
    free(db->uri);
    free(db);
}

/* What a file holds is not trusted: no triggers, no functions in its schema but harmless ones. */
static int open_handle(struct sweep_db *db, const char *file, int flags)
{
    int code = sqlite3_open_v2(file, &db->handle, flags, NULL);
    if (code != SQLITE_OK) {
        return code;
    }
    sqlite3_extended_result_codes(db->handle, 0);
    sqlite3_busy_timeout(db->handle, SWEEP_DB_PATIENCE_MS);
    sqlite3_db_config(db->handle, SQLITE_DBCONFIG_DEFENSIVE, 1, NULL);
    sqlite3_db_config(db->handle, SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, NULL);
    return sqlite3_exec(db->handle,
                        "PRAGMA trusted_schema = OFF; PRAGMA foreign_keys = ON;"
                        "PRAGMA cell_size_check = ON;",
                        NULL, NULL, NULL);
}

/* ---- Opening ----------------------------------------------------------------------------------- */

static int check_kind(struct sweep_db *db, bool *is_there_out, char note_out[SWEEP_NOTE_BYTES])
{
    struct stat about;
    *is_there_out = stat(db->file, &about) == 0;
    if (!*is_there_out) {
        return errno == ENOENT ? SWEEP_OK
                               : sweep_db_say(db, SWEEP_ERR_READ, note_out, "cannot be opened: %s",
                                              strerror(errno));
    }
    if (S_ISDIR(about.st_mode)) {
        return sweep_db_say(db, SWEEP_ERR_READ, note_out, "is a folder; name a file");
    }
    if (!S_ISREG(about.st_mode)) {
        return sweep_db_say(db, SWEEP_ERR_READ, note_out, "is no regular file");
    }
    return SWEEP_OK;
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
    char sql[64];
    sqlite3_stmt *statement = NULL;
    snprintf(sql, sizeof sql, "PRAGMA journal_mode = %s", mode);
    bool is_set = sqlite3_prepare_v2(db->handle, sql, -1, &statement, NULL) == SQLITE_OK &&
                  sqlite3_step(statement) == SQLITE_ROW &&
                  sqlite3_stricmp((const char *)sqlite3_column_text(statement, 0), mode) == 0;
    sqlite3_finalize(statement);
    return is_set &&
           sqlite3_exec(db->handle, "BEGIN IMMEDIATE; COMMIT", NULL, NULL, NULL) == SQLITE_OK;
}

/* Where memory cannot be shared, a process that has the file to itself can still read a log, and fold it into the
 * file. Afterwards the file has a rollback journal. */
static int fold_log(struct sweep_db *db, bool *is_empty_out, char note_out[SWEEP_NOTE_BYTES])
{
    close_handle(db);
    if (open_handle(db, db->file, SQLITE_OPEN_READWRITE) != SQLITE_OK ||
        sqlite3_exec(db->handle, "PRAGMA locking_mode = EXCLUSIVE", NULL, NULL, NULL) !=
            SQLITE_OK) {
        return sweep_db_explain(db, SWEEP_ERR_READ, note_out);
    }
    int status = sweep_db_check(db, "main", is_empty_out, note_out);
    if (status != SWEEP_OK) {
        return status;
    }
    const char *fold = "PRAGMA journal_mode = DELETE; PRAGMA locking_mode = NORMAL;"
                       "SELECT count(*) FROM main.sqlite_master";
    if (sqlite3_exec(db->handle, fold, NULL, NULL, NULL) != SQLITE_OK) {
        return sweep_db_explain(db, SWEEP_ERR_WRITE, note_out);
    }
    /* SQLite leaves an index behind that it made and could not use. */
    char index[4096];
    snprintf(index, sizeof index, "%s-shm", db->file);
    (void)unlink(index);
    return SWEEP_OK;
}

/* A write-ahead log with synchronous = NORMAL: a commit is a write without a flush, so a kill at any
 * moment loses nothing committed, and a power cut at most the runs since the last checkpoint, which --resume
 * does again. Where SQLite refuses a log, for whatever reason, a rollback journal does instead: slower, safe
 * from both. */
static int choose_journal(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    const char *rest = "PRAGMA synchronous = FULL";
    bool is_empty;
    if (db->is_temporary) {
        rest = "PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF";
    } else if (use_journal(db, "WAL")) {
        rest = "PRAGMA synchronous = NORMAL";
    } else if (!use_journal(db, "DELETE")) {
        int status = fold_log(db, &is_empty, note_out);
        if (status != SWEEP_OK) {
            return status;
        }
    }
    return sqlite3_exec(db->handle, rest, NULL, NULL, NULL) == SQLITE_OK
               ? SWEEP_OK
               : sweep_db_explain(db, SWEEP_ERR_WRITE, note_out);
}

static int make_tables(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    int code = sqlite3_exec(db->handle, "BEGIN IMMEDIATE", NULL, NULL, NULL);
    code = code == SQLITE_OK ? sweep_db_make_tables(db->handle) : code;
    code = code == SQLITE_OK ? sqlite3_exec(db->handle, "COMMIT", NULL, NULL, NULL) : code;
    if (code != SQLITE_OK) {
        int status = sweep_db_explain(db, SWEEP_ERR_WRITE, note_out);
        sqlite3_exec(db->handle, "ROLLBACK", NULL, NULL, NULL);
        return status;
    }
    return SWEEP_OK;
}

/* A file that is refused is left as it is: so this comes last. */
static int upgrade(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    if (sweep_db_upgrade(db) == SQLITE_OK) {
        return SWEEP_OK;
    }
    int status = sweep_db_explain(db, SWEEP_ERR_WRITE, note_out);
    if (sqlite3_get_autocommit(db->handle) == 0) {
        (void)sqlite3_exec(db->handle, "ROLLBACK", NULL, NULL, NULL);
    }
    return status;
}

static int open_writer(struct sweep_db *db, const struct sweep_identity *identity,
                       enum sweep_db_mode mode, char note_out[SWEEP_NOTE_BYTES])
{
    bool is_there = false, is_empty = false;
    int status = db->is_temporary ? SWEEP_OK : check_kind(db, &is_there, note_out);
    if (status == SWEEP_OK && !db->is_temporary) {
        status = sweep_db_lock(db, note_out);
    }
    if (status != SWEEP_OK) {
        return status;
    }
    int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE;
    if (open_handle(db, db->file, flags) != SQLITE_OK) {
        return sweep_db_explain(db, SWEEP_ERR_WRITE, note_out);
    }
    db->is_new = !is_there && !db->is_temporary;
    status = sweep_db_check(db, "main", &is_empty, note_out);
    if (status != SWEEP_OK && is_log_refused(db)) {
        status = fold_log(db, &is_empty, note_out);
    }
    if (status == SWEEP_OK && sqlite3_db_readonly(db->handle, "main") == 1) {
        status = sweep_db_say(db, SWEEP_ERR_WRITE, note_out, "cannot be written: read-only");
    }
    if (status == SWEEP_OK && is_empty) {
        status = make_tables(db, note_out);
    }
    status = status == SWEEP_OK ? sweep_db_identify(db, identity, mode, note_out) : status;
    status = status == SWEEP_OK ? upgrade(db, note_out) : status;
    status = status == SWEEP_OK ? sweep_db_label(db, identity, note_out) : status;
    return status == SWEEP_OK ? choose_journal(db, note_out) : status;
}

int sweep_db_open(const char *path, const struct sweep_identity *identity, enum sweep_db_mode mode,
                  struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_db *db = sweep_db_make(path);
    *db_out = NULL;
    note_out[0] = '\0';
    int status = open_writer(db, identity, mode, note_out);
    if (status != SWEEP_OK) {
        sweep_db_drop(db);
        return status;
    }
    db->is_new = false;
    *db_out = db;
    return SWEEP_OK;
}

/* ---- Reading only ------------------------------------------------------------------------------ */

/* Is there a log with runs that the file itself lacks? */
static bool has_log(const struct sweep_db *db)
{
    struct stat about;
    char path[4096];
    snprintf(path, sizeof path, "%s-wal", db->file);
    return stat(path, &about) == 0 && about.st_size > 0;
}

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
static int try_reading(struct sweep_db *db, const char *query, int flags,
                       char note_out[SWEEP_NOTE_BYTES])
{
    bool is_empty = false;
    close_handle(db);
    char *uri = make_uri(db->file, query);
    int code = open_handle(db, uri, flags | SQLITE_OPEN_URI);
    free(db->uri);
    db->uri = uri;
    if (code != SQLITE_OK) {
        return sweep_db_explain(db, SWEEP_ERR_READ, note_out);
    }
    int status = sweep_db_check(db, "main", &is_empty, note_out);
    if (status == SWEEP_OK && is_empty) {
        return sweep_db_say(db, SWEEP_ERR_READ, note_out, "is empty: no sweep wrote to it");
    }
    return status;
}

/* A log that a killed sweep left where memory cannot be shared: folded into the file, which is then read as
 * any other. */
static int read_folded(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    bool is_empty;
    int status = fold_log(db, &is_empty, note_out);
    int code = sqlite3_errcode(db->handle);
    if (status != SWEEP_OK && (code == SQLITE_READONLY || code == SQLITE_CANTOPEN)) {
        return sweep_db_say(db, SWEEP_ERR_READ, note_out,
                            "its last runs are still in its -wal file; copy both to a folder that "
                            "can be written");
    }
    return status == SWEEP_OK ? try_reading(db, "?mode=ro", SQLITE_OPEN_READONLY, note_out)
                              : status;
}

/* Recovery needs to write, and a log's index a place beside the file; a file alone in a folder that cannot be
 * written is read as it is. */
static int open_reader(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    bool is_there;
    int status = check_kind(db, &is_there, note_out);
    if (status == SWEEP_OK && !is_there) {
        return sweep_db_say(db, SWEEP_ERR_READ, note_out, "no such file");
    }
    if (status != SWEEP_OK) {
        return status;
    }
    status = try_reading(db, "?mode=ro", SQLITE_OPEN_READONLY, note_out);
    if (status == SWEEP_ERR_READ && sqlite3_errcode(db->handle) == SQLITE_READONLY) {
        status = try_reading(db, "?mode=rw", SQLITE_OPEN_READWRITE, note_out);
    }
    if (status != SWEEP_OK && is_log_refused(db)) {
        return has_log(db)
                   ? read_folded(db, note_out)
                   : try_reading(db, "?mode=ro&immutable=1", SQLITE_OPEN_READONLY, note_out);
    }
    return status;
}

static int read_only(const char *path, bool is_skimmed, struct sweep_db **db_out,
                     char note_out[SWEEP_NOTE_BYTES])
{
    struct sweep_db *db = sweep_db_make(path);
    *db_out = NULL;
    note_out[0] = '\0';
    db->is_skimmed = is_skimmed;
    int status = open_reader(db, note_out);
    if (status != SWEEP_OK) {
        sweep_db_drop(db);
        return status;
    }
    *db_out = db;
    return SWEEP_OK;
}

int sweep_db_read(const char *path, struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    return read_only(path, false, db_out, note_out);
}

int sweep_db_skim(const char *path, struct sweep_db **db_out, char note_out[SWEEP_NOTE_BYTES])
{
    return read_only(path, true, db_out, note_out);
}

struct sqlite3 *sweep_db_handle(struct sweep_db *db)
{
    return db->handle;
}

/* ---- Closing ----------------------------------------------------------------------------------- */

/* Folds the log into the file, which is then one plain file that can be copied and read anywhere. Who
 * reads it just now keeps the log alive; that is no error. */
static int fold(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    sqlite3_busy_timeout(db->handle, 200);
    int code =
        sqlite3_wal_checkpoint_v2(db->handle, "main", SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    if (code != SQLITE_OK && code != SQLITE_BUSY && code != SQLITE_LOCKED) {
        int status = sweep_db_explain(db, SWEEP_ERR_WRITE, note_out);
        size_t used = strlen(note_out);
        snprintf(note_out + used, SWEEP_NOTE_BYTES - used, " (keep its -wal file with it)");
        return status;
    }
    (void)sqlite3_exec(db->handle, "PRAGMA journal_mode = DELETE", NULL, NULL, NULL);
    return SWEEP_OK;
}

int sweep_db_close(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES])
{
    note_out[0] = '\0';
    if (db == NULL) {
        return SWEEP_OK;
    }
    finalize_statements(db);
    int status = db->lock_path != NULL ? fold(db, note_out) : SWEEP_OK;
    sweep_db_drop(db);
    return status;
}
