/* Runs SQL on a database, and records its errors. */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/base/process/path.h"
#include "sim/tools/search/sweep/db_internal.h"

/* ---- Errors ------------------------------------------------------------------------------------ */

bool sweep_db_fail(struct sweep_db *db, int error, const char *format, ...)
{
    const int used = snprintf(db->note, sizeof db->note, "%.200s: ", db->path);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(db->note + used, sizeof db->note - (size_t)used, format, arguments);
    va_end(arguments);
    db->status = error;
    return false;
}

int sweep_db_outcome(const struct sweep_db *db, bool is_done, char note_out[SWEEP_NOTE_BYTES])
{
    RP_ASSERT(is_done || db->status != SWEEP_OK);
    snprintf(note_out, SWEEP_NOTE_BYTES, "%s", is_done ? "" : db->note);
    return is_done ? SWEEP_OK : db->status;
}

/* Returns the errno of the last failure, or 0 if it is unknown. SQLite keeps that of a COMMIT with the file or its
 * journal. A journal in memory has no xFileControl method. */
static int system_errno(const struct sweep_db *db)
{
    static const int files[] = {SQLITE_FCNTL_JOURNAL_POINTER, SQLITE_FCNTL_FILE_POINTER};
    int number = sqlite3_system_errno(db->handle);
    for (size_t i = 0; i < sizeof files / sizeof files[0] && number == 0; i++) {
        sqlite3_file *file = NULL;
        if (sqlite3_file_control(db->handle, "main", files[i], &file) == SQLITE_OK &&
            file != NULL && file->pMethods != NULL && file->pMethods->xFileControl != NULL) {
            (void)file->pMethods->xFileControl(file, SQLITE_FCNTL_LAST_ERRNO, &number);
        }
    }
    return number;
}

static const char *reason(const struct sweep_db *db)
{
    int number = sqlite3_errcode(db->handle) == SQLITE_FULL ? ENOSPC : system_errno(db);
    return number != 0 ? strerror(number) : sqlite3_errmsg(db->handle);
}

/* Returns the folder of SQLite's temporary files, which is the first usable one of its list. */
static const char *temporary_folder(void)
{
    const char *folders[] = {getenv("SQLITE_TMPDIR"), getenv("TMPDIR"), "/var/tmp", "/usr/tmp",
                             "/tmp"};
    for (size_t i = 0; i < sizeof folders / sizeof folders[0]; i++) {
        if (folders[i] != NULL && path_is_folder(folders[i]) &&
            access(folders[i], W_OK | X_OK) == 0) {
            return folders[i];
        }
    }
    return ".";
}

static bool explain_temporary(struct sweep_db *db, int error, const char *cause)
{
    return sweep_db_fail(
        db, error, "%s cannot be written in %.200s: %s; set TMPDIR to a folder with more space",
        db->is_copy ? "has an older schema, and its temporary copy" : "a temporary file",
        temporary_folder(), cause);
}

static bool explain_write(struct sweep_db *db, int error)
{
    const int number = system_errno(db);
    const bool is_full = sqlite3_errcode(db->handle) == SQLITE_FULL;
    /* Reading writes only temporary files, such as those of a sort. */
    if (db->is_temporary || db->is_copy || (is_full && error == SWEEP_ERR_READ)) {
        return explain_temporary(db, error, reason(db));
    }
    if (is_full || number == ENOSPC || number == EDQUOT) {
        return sweep_db_fail(
            db, error,
            "the disk is full; free some space, then continue with --resume: no run is lost");
    }
    if (number == EFBIG) {
        return sweep_db_fail(db, error,
                             "the file size limit is reached; raise it, then continue with "
                             "--resume: no run is lost");
    }
    return sweep_db_fail(db, error, "%s", reason(db));
}

bool sweep_db_explain(struct sweep_db *db, int error)
{
    switch (sqlite3_errcode(db->handle)) {
    case SQLITE_NOMEM: return sweep_db_fail(db, SWEEP_ERR_NOMEM, "out of memory");
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
        return sweep_db_fail(db, SWEEP_ERR_LOCKED,
                             "another program has locked it for %d s (a sqlite3 shell in a "
                             "transaction?); close that program, then continue with --resume",
                             SWEEP_DB_PATIENCE_MS / 1000);
    case SQLITE_NOTADB:
        if (strlen(db->path) > 4 && strcmp(db->path + strlen(db->path) - 4, ".lua") == 0) {
            return sweep_db_fail(db, SWEEP_ERR_READ,
                                 "is a scenario, not a database; replisim sweep %.200s --db "
                                 "FILE.db creates a database of its runs",
                                 db->path);
        }
        return sweep_db_fail(db, SWEEP_ERR_READ,
                             "is not a database, and was left unchanged; name another file");
    case SQLITE_CORRUPT:
        return sweep_db_fail(db, error, "is damaged; use a backup of it, or name a new file");
    case SQLITE_CANTOPEN:
        return db->is_temporary || db->is_copy
                   ? explain_temporary(db, error, "no file can be created there")
                   : sweep_db_fail(db, error, "cannot be opened: %s", reason(db));
    case SQLITE_READONLY:
    case SQLITE_PERM: return sweep_db_fail(db, error, "cannot be written: %s", reason(db));
    case SQLITE_FULL:
    case SQLITE_IOERR: return explain_write(db, error);
    default: return sweep_db_fail(db, error, "%s", sqlite3_errmsg(db->handle));
    }
}

/* ---- Values ------------------------------------------------------------------------------------ */

/* SQLite's integers are signed, so a larger seed is stored as decimal text. */
static void bind_seed(sqlite3_stmt *statement, int at, uint64_t seed)
{
    if (seed <= INT64_MAX) {
        sqlite3_bind_int64(statement, at, (sqlite3_int64)seed);
    } else {
        sqlite3_bind_text(statement, at, sim_format("%" PRIu64, seed), -1, free);
    }
}

void sweep_db_bind_value(sqlite3_stmt *statement, int at, const json_t *value)
{
    if (json_is_integer(value)) {
        sqlite3_bind_int64(statement, at, json_integer_value(value));
    } else if (json_is_real(value)) {
        sqlite3_bind_double(statement, at, json_real_value(value));
    } else if (json_is_boolean(value)) {
        sqlite3_bind_int(statement, at, json_is_true(value));
    } else {
        sqlite3_bind_text(statement, at, json_string_value(value), -1, SQLITE_STATIC);
    }
}

uint64_t sweep_db_seed(sqlite3_stmt *row, int column)
{
    return sqlite3_column_type(row, column) == SQLITE_TEXT
               ? strtoull(sweep_db_text(row, column), NULL, 10)
               : (uint64_t)sqlite3_column_int64(row, column);
}

const char *sweep_db_text(sqlite3_stmt *row, int column)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    return text != NULL ? text : "";
}

bool sweep_db_has_column(struct sweep_db *db, const char *table, const char *column)
{
    return sqlite3_table_column_metadata(db->handle, "main", table, column, NULL, NULL, NULL, NULL,
                                         NULL) == SQLITE_OK;
}

/* ---- Statements -------------------------------------------------------------------------------- */

sqlite3_stmt *sweep_db_query(struct sweep_db *db, const char *sql, const char *types, ...)
{
    sqlite3_stmt *statement = rp_table_get(&db->statements, rp_view_text(sql));
    if (statement == NULL) {
        if (sqlite3_prepare_v3(db->handle, sql, -1, SQLITE_PREPARE_PERSISTENT, &statement, NULL) !=
            SQLITE_OK) {
            (void)sweep_db_explain(db, SWEEP_ERR_READ);
            return NULL;
        }
        sim_table_put(&db->statements, rp_view_text(sqlite3_sql(statement)), statement);
    }
    RP_ASSERT(!sqlite3_stmt_busy(statement));
    db->status = SWEEP_OK;
    va_list values;
    va_start(values, types);
    for (int at = 1; types[at - 1] != '\0'; at++) {
        switch (types[at - 1]) {
        case 's':
            sqlite3_bind_text(statement, at, va_arg(values, const char *), -1, SQLITE_STATIC);
            break;
        case 'i': sqlite3_bind_int64(statement, at, va_arg(values, sqlite3_int64)); break;
        case 'u': bind_seed(statement, at, va_arg(values, uint64_t)); break;
        case 'f': sqlite3_bind_double(statement, at, va_arg(values, double)); break;
        case 'j': sweep_db_bind_value(statement, at, va_arg(values, const json_t *)); break;
        default: rp_panic(__FILE__, __LINE__, "unknown type of parameter");
        }
    }
    va_end(values);
    return statement;
}

void sweep_db_finalize_all(struct sweep_db *db)
{
    size_t cursor = 0;
    for (sqlite3_stmt *statement; (statement = rp_table_next(&db->statements, &cursor)) != NULL;) {
        sqlite3_finalize(statement);
    }
    rp_table_clear(&db->statements);
}

/* Steps the statement and returns true if it yields a row. Otherwise resets it, and records any failure as `error`. */
static bool step_statement(struct sweep_db *db, sqlite3_stmt *statement, int error)
{
    if (statement != NULL && sqlite3_step(statement) == SQLITE_ROW) {
        return true;
    }
    if (sqlite3_reset(statement) != SQLITE_OK) {
        (void)sweep_db_explain(db, error);
    }
    return false;
}

bool sweep_db_next(struct sweep_db *db, sqlite3_stmt *row)
{
    return step_statement(db, row, SWEEP_ERR_READ);
}

bool sweep_db_write(struct sweep_db *db, sqlite3_stmt *statement)
{
    return !step_statement(db, statement, SWEEP_ERR_WRITE) && db->status == SWEEP_OK;
}

bool sweep_db_exec(struct sweep_db *db, const char *sql)
{
    return sqlite3_exec(db->handle, sql, NULL, NULL, NULL) == SQLITE_OK ||
           sweep_db_explain(db, SWEEP_ERR_WRITE);
}

bool sweep_db_ask(struct sweep_db *db, const char *sql, sqlite3_int64 *number_out)
{
    sqlite3_stmt *row = sweep_db_query(db, sql, "");
    *number_out = 0;
    while (sweep_db_next(db, row)) {
        *number_out = sqlite3_column_int64(row, 0);
    }
    return db->status == SWEEP_OK;
}

bool sweep_db_restore(struct sweep_db *db, const char *schema, sqlite3 *source)
{
    sqlite3_backup *backup = sqlite3_backup_init(db->handle, schema, source, "main");
    const bool is_done = backup != NULL && sqlite3_backup_step(backup, -1) == SQLITE_DONE;
    return (sqlite3_backup_finish(backup) == SQLITE_OK && is_done) ||
           sweep_db_explain(db, SWEEP_ERR_READ);
}

bool sweep_db_begin(struct sweep_db *db)
{
    return sweep_db_write(db, sweep_db_query(db, "BEGIN IMMEDIATE", ""));
}

bool sweep_db_end(struct sweep_db *db, bool is_complete)
{
    const bool is_committed = is_complete && sweep_db_write(db, sweep_db_query(db, "COMMIT", ""));
    if (!sqlite3_get_autocommit(db->handle)) {
        (void)sqlite3_exec(db->handle, "ROLLBACK", NULL, NULL, NULL);
    }
    return is_committed;
}
