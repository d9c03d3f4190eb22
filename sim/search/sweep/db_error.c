#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "protocol/base/panic.h"
#include "sim/search/sweep/db_internal.h"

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

/* Why the system refused, 0: nobody knows. SQLite keeps it for some calls only; a COMMIT's is with the file,
 * or with its journal. */
static int system_errno(const struct sweep_db *db)
{
    static const int files[] = {SQLITE_FCNTL_JOURNAL_POINTER, SQLITE_FCNTL_FILE_POINTER};
    int number = sqlite3_system_errno(db->handle);
    for (size_t i = 0; i < sizeof files / sizeof files[0] && number == 0; i++) {
        sqlite3_file *file = NULL;
        if (sqlite3_file_control(db->handle, "main", files[i], &file) == SQLITE_OK &&
            file != NULL && file->pMethods != NULL) {
            (void)file->pMethods->xFileControl(file, SQLITE_FCNTL_LAST_ERRNO, &number);
        }
    }
    return number;
}

static const char *reason(const struct sweep_db *db)
{
    int number = system_errno(db);
    return number != 0 ? strerror(number) : sqlite3_errmsg(db->handle);
}

static bool explain_write(struct sweep_db *db, int error)
{
    int number = system_errno(db);
    if (sqlite3_errcode(db->handle) == SQLITE_FULL || number == ENOSPC || number == EDQUOT) {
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
    case SQLITE_CANTOPEN: return sweep_db_fail(db, error, "cannot be opened: %s", reason(db));
    case SQLITE_READONLY:
    case SQLITE_PERM: return sweep_db_fail(db, error, "cannot be written: %s", reason(db));
    case SQLITE_FULL:
    case SQLITE_IOERR: return explain_write(db, error);
    default: return sweep_db_fail(db, error, "%s", sqlite3_errmsg(db->handle));
    }
}
