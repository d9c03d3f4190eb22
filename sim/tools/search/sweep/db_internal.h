/* Declarations that the files of the database share.
 *
 * A function that can fail returns false, and leaves the error in the database's `status` and `note`. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_DB_INTERNAL_H
#define REPLISIM_SIM_SEARCH_SWEEP_DB_INTERNAL_H

#include <sqlite3.h>

#include "protocol/base/table.h"
#include "sim/tools/search/sweep/db.h"

/* "RPSW", in the header of each of our files, and the version of the tables in it. */
#define SWEEP_DB_APPLICATION 0x52505357
#define SWEEP_DB_VERSION     6
/* Older ones from this on are migrated: by a writer in place, and by a reader in a temporary copy. */
#define SWEEP_DB_VERSION_MIN 2
/* How long a transaction of another program (a shell, a backup) is waited for. */
#define SWEEP_DB_PATIENCE_MS 5000

struct sweep_db {
    sqlite3 *handle;            /* owned */
    char *path;                 /* owned; as the user named it, for messages */
    char *file;                 /* owned; as SQLite opens it */
    char *uri;                  /* owned; the URI with which a reader opened the file */
    char *lock_path;            /* owned; NULL for a reader */
    int lock_handle;            /* -1 without a lock */
    bool is_temporary;          /* The database has no file name. */
    bool is_copy;               /* The handle has a migrated copy of the file. */
    bool is_skimmed;            /* Pages are not checked before they are needed. */
    bool is_new;                /* This handle created the file, which holds nothing yet. */
    bool is_empty;              /* The file had no tables when it was checked. */
    int version;                /* the version of the tables, once they were checked */
    sqlite3_int64 sweep;        /* the row of `sweep` that new runs belong to */
    struct rp_table statements; /* Maps SQL to its prepared statement, which it owns. */
    int status;                 /* the error of the last failure; a new query resets it */
    char note[SWEEP_NOTE_BYTES];
};

/* ---- db_sql.c ---------------------------------------------------------------------------------- */

/* Records an error whose message starts with the path. Returns false. */
bool sweep_db_fail(struct sweep_db *db, int error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Records the handle's last error as `error`, or as NOMEM, LOCKED or READ where that is the cause. Returns false. */
bool sweep_db_explain(struct sweep_db *db, int error);
/* Converts the outcome of an operation to the status and note of db.h. */
int sweep_db_outcome(const struct sweep_db *db, bool is_done, char note_out[SWEEP_NOTE_BYTES]);

/* Returns the statement with its parameters bound, or NULL after an error. Statements are prepared once.
 *
 * `types` has a letter for each parameter: `s` a string or NULL, `i` an sqlite3_int64, `u` a uint64_t seed, `f` a double,
 * and `j` a JSON value. Strings and JSON values must live until the statement has run. */
sqlite3_stmt *sweep_db_query(struct sweep_db *db, const char *sql, const char *types, ...);
/* Binds a JSON number, string or boolean. Anything else becomes NULL. */
void sweep_db_bind_value(sqlite3_stmt *statement, int at, const json_t *value);
/* Steps to the next row. Returns false at the end and after an error, which `status` tells apart. A caller that stops
 * earlier resets the statement. */
bool sweep_db_next(struct sweep_db *db, sqlite3_stmt *row);
/* Runs a statement that changes the database. */
bool sweep_db_write(struct sweep_db *db, sqlite3_stmt *statement);
/* Runs any number of statements without parameters. */
bool sweep_db_exec(struct sweep_db *db, const char *sql);
/* Runs a query that gives one number. */
bool sweep_db_ask(struct sweep_db *db, const char *sql, sqlite3_int64 *number_out);
/* Replaces a schema, "main" or an attached one, with a copy of another database. */
bool sweep_db_restore(struct sweep_db *db, const char *schema, sqlite3 *source);
/* Begins a transaction that writes. */
bool sweep_db_begin(struct sweep_db *db);
/* Commits the transaction if `is_complete`. Returns false after rolling it back. */
bool sweep_db_end(struct sweep_db *db, bool is_complete);
void sweep_db_finalize_all(struct sweep_db *db);

/* These functions read a column. NULL gives 0 and "". */
uint64_t sweep_db_seed(sqlite3_stmt *row, int column);
const char *sweep_db_text(sqlite3_stmt *row, int column);
bool sweep_db_has_column(struct sweep_db *db, const char *table, const char *column);

/* ---- db_schema.c, db_lag.c --------------------------------------------------------------------- */

/* Checks that the file is empty, or is an intact database of a known version. Sets `is_empty` and `version`. */
bool sweep_db_check(struct sweep_db *db);
/* Creates all tables and views in an empty file. */
bool sweep_db_make_tables(struct sweep_db *db);
/* Converts an older schema in one transaction, by deriving the tables from the documents again. The documents stay as
 * they are, since sweep_run_parse converts them. */
bool sweep_db_migrate(struct sweep_db *db);
/* Creates the tables about lag, and drops any that exist. */
bool sweep_db_make_lag_tables(struct sweep_db *db);
/* Inserts the rows of one run into those tables. */
bool sweep_db_add_lag(struct sweep_db *db, sqlite3_int64 id, const struct sweep_run *run);

/* ---- db_read.c, db_write.c --------------------------------------------------------------------- */

/* Like sweep_db_each, within the caller's transaction. */
bool sweep_db_visit_runs(struct sweep_db *db,
                         bool (*each)(void *context, const struct sweep_run *run), void *context);
bool sweep_db_add_violations(struct sweep_db *db, sqlite3_int64 id, const json_t *result);

/* ---- db.c, db_lock.c, db_identity.c ------------------------------------------------------------ */

/* Returns a database that has its paths and is not open yet. */
struct sweep_db *sweep_db_make(const char *path);
void sweep_db_drop(struct sweep_db *db);

bool sweep_db_lock(struct sweep_db *db);
void sweep_db_unlock(struct sweep_db *db);

/* Checks that this sweep may continue the file, and sets `sweep`. */
bool sweep_db_identify(struct sweep_db *db, const struct sweep_identity *identity,
                       enum sweep_db_mode mode);
/* Returns the first scenario that both lists hold with different digests, or NULL. The caller frees it. */
char *sweep_db_changed_scenario(const char *left_json, const char *right_json);

#endif
