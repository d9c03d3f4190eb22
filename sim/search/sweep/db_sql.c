/* Runs SQL on a database, and records its errors. */
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

#include "sim/base/builder.h"
#include "sim/base/memory.h"
#include "sim/search/sweep/db_internal.h"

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

bool sweep_db_has_column(struct sweep_db *db, const char *schema, const char *table,
                         const char *column)
{
    return sqlite3_table_column_metadata(db->handle, schema, table, column, NULL, NULL, NULL, NULL,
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
