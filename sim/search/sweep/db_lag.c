/* Tables that hold one part of a result each, most of them about lag (docs/results.md). Early databases of version 3
 * may lack them. */
#include <stdlib.h>
#include <string.h>

#include "sim/search/sweep/db_internal.h"

#define COLUMNS_MAX 16

struct column {
    const char *name, *type;
    const char *key; /* the key in each row; NULL selects the row's index */
};

struct lag_table {
    const char *name;
    const char
        *key; /* the result's array of rows, or object of rows by node; NULL: the result itself */
    const char *unique;                 /* the primary key's columns after `run` */
    struct column columns[COLUMNS_MAX]; /* ends at the first column without a name */
};

/* Each row names its window. A window that the scenario begins twice counts as one. */
#define WINDOW                                                                                     \
    {                                                                                              \
        "stretch", "TEXT NOT NULL", "window"                                                       \
    }
#define NODE                                                                                       \
    {                                                                                              \
        "node", "TEXT NOT NULL", "node"                                                            \
    }
#define COUNT(name)                                                                                \
    {                                                                                              \
        name, "INTEGER", name                                                                      \
    }
#define SECONDS(name, key)                                                                         \
    {                                                                                              \
        name, "REAL", key                                                                          \
    }

static const struct lag_table lag_tables[SWEEP_DB_LAG_TABLES] = {
    {"stretch",
     "windows",
     "number",
     {{"number", "INTEGER NOT NULL", NULL},
      {"name", "TEXT NOT NULL", "name"},
      SECONDS("from_seconds", "from_s"),
      SECONDS("to_seconds", "to_s")}},
    {"lag_part",
     "lag_parts",
     "stretch, node, kind",
     {WINDOW,
      NODE,
      {"kind", "TEXT NOT NULL", "kind"},
      COUNT("arrived"),
      COUNT("after_story"),
      COUNT("superseded"),
      COUNT("deleted"),
      COUNT("missing"),
      COUNT("retired"),
      SECONDS("p50", "p50"),
      SECONDS("p90", "p90"),
      SECONDS("p99", "p99"),
      SECONDS("max", "max"),
      {"buckets", "TEXT", "buckets"}}},
    {"presence",
     "staleness",
     "node",
     {NODE, SECONDS("down_seconds", "down"), SECONDS("not_ready_seconds", "not_ready"),
      SECONDS("behind_seconds", "behind"), SECONDS("stalest_seconds", "max"),
      SECONDS("stalest_at", "max_at"), SECONDS("ready_stalest_seconds", "ready_max")}},
    {"stage",
     "stages",
     "stretch, node, stage",
     {WINDOW,
      NODE,
      {"stage", "TEXT NOT NULL", "stage"},
      COUNT("copies"),
      SECONDS("seconds", "seconds")}},
    {"transfer",
     "transfers",
     "server, puller",
     {{"server", "TEXT NOT NULL", "server"},
      {"puller", "TEXT NOT NULL", "puller"},
      COUNT("files"),
      COUNT("bytes"),
      COUNT("wasted_bytes"),
      COUNT("refused"),
      COUNT("broken"),
      COUNT("retries")}},
    {"slow_copy",
     "slow_copies",
     "number",
     {{"number", "INTEGER NOT NULL", NULL},
      NODE,
      {"path", "TEXT NOT NULL", "path"},
      SECONDS("committed_seconds", "committed_s"),
      SECONDS("lag_seconds", "lag_s"),
      SECONDS("down", "down"),
      SECONDS("unheard", "unheard"),
      SECONDS("queued", "queued"),
      SECONDS("failed", "failed"),
      SECONDS("transfer", "transfer"),
      SECONDS("verify", "verify"),
      {"server", "TEXT", "server"},
      COUNT("attempts"),
      {"last_code", "TEXT", "last_code"}}},
    {"remark",
     NULL,
     "number",
     {{"number", "INTEGER NOT NULL", NULL},
      {"reason", "TEXT", "reason"},
      {"releases", "TEXT", "releases"},
      {"warnings", "TEXT", "warnings"},
      COUNT("warnings_first")}},
};

/* Appends a comma and the name of each column, and its type if `is_typed`. */
static void append_columns(sqlite3_str *sql, const struct lag_table *table, bool is_typed)
{
    for (int i = 0; i < COLUMNS_MAX && table->columns[i].name != NULL; i++) {
        const struct column *column = &table->columns[i];
        sqlite3_str_appendf(sql, ", %s %s", column->name, is_typed ? column->type : "");
    }
}

int sweep_db_make_lag_tables(sqlite3 *handle)
{
    int code = SQLITE_OK;
    for (int i = 0; i < SWEEP_DB_LAG_TABLES && code == SQLITE_OK; i++) {
        sqlite3_str *sql = sqlite3_str_new(handle);
        sqlite3_str_appendf(
            sql, "CREATE TABLE IF NOT EXISTS %s (run INTEGER NOT NULL REFERENCES run(id)",
            lag_tables[i].name);
        append_columns(sql, &lag_tables[i], true);
        sqlite3_str_appendf(sql, ", PRIMARY KEY (run, %s)) WITHOUT ROWID", lag_tables[i].unique);
        char *text = sqlite3_str_finish(sql);
        code = text == NULL ? SQLITE_NOMEM : sqlite3_exec(handle, text, NULL, NULL, NULL);
        sqlite3_free(text);
    }
    return code;
}

char *sweep_db_lag_copy(int table)
{
    sqlite3_str *sql = sqlite3_str_new(NULL);
    sqlite3_str_appendf(sql, "INSERT INTO main.%s (run", lag_tables[table].name);
    append_columns(sql, &lag_tables[table], false);
    sqlite3_str_appendall(sql, ") SELECT run + ?2");
    append_columns(sql, &lag_tables[table], false);
    sqlite3_str_appendf(sql, " FROM source.%s WHERE run + ?2 IN (SELECT id FROM main.run)",
                        lag_tables[table].name);
    return sqlite3_str_finish(sql);
}

const char *sweep_db_lag_table(int table)
{
    return lag_tables[table].name;
}

/* ---- Rows ---------------------------------------------------------------------------------------- */

static sqlite3_stmt *prepare(struct sweep_db *db, int table)
{
    sqlite3_stmt **statement = &db->lag_statements[table];
    if (*statement == NULL) {
        sqlite3_str *sql = sqlite3_str_new(db->handle);
        sqlite3_str_appendf(sql, "INSERT OR REPLACE INTO %s (run", lag_tables[table].name);
        append_columns(sql, &lag_tables[table], false);
        sqlite3_str_appendall(sql, ") VALUES (?");
        for (int i = 0; i < COLUMNS_MAX && lag_tables[table].columns[i].name != NULL; i++) {
            sqlite3_str_appendall(sql, ", ?");
        }
        sqlite3_str_appendall(sql, ")");
        char *text = sqlite3_str_finish(sql);
        (void)sqlite3_prepare_v3(db->handle, text, -1, SQLITE_PREPARE_PERSISTENT, statement, NULL);
        sqlite3_free(text);
    }
    return *statement;
}

static void bind(sqlite3_stmt *statement, int at, const struct column *column, const json_t *value)
{
    if (json_is_array(value)) {
        /* Six digits suffice, because the bounds of buckets are several per cent apart. */
        char *text = json_dumps(value, JSON_COMPACT | JSON_REAL_PRECISION(6));
        sqlite3_bind_text(statement, at, text, -1, free);
    } else if (value == NULL && strstr(column->type, "NOT NULL") != NULL) {
        sqlite3_bind_text(statement, at, "", 0, SQLITE_STATIC);
    } else {
        sweep_db_bind_value(statement, at, value);
    }
}

/* Inserts one row. `node` is its key if the rows are an object by node, and otherwise NULL. */
static int add_row(struct sweep_db *db, sqlite3_int64 run, int table, size_t number,
                   const char *node, const json_t *row)
{
    sqlite3_stmt *statement = prepare(db, table);
    if (statement == NULL) {
        return SQLITE_ERROR;
    }
    sqlite3_bind_int64(statement, 1, run);
    for (int i = 0; i < COLUMNS_MAX && lag_tables[table].columns[i].name != NULL; i++) {
        const struct column *column = &lag_tables[table].columns[i];
        if (column->key == NULL) {
            sqlite3_bind_int64(statement, i + 2, (sqlite3_int64)number);
        } else if (node != NULL && strcmp(column->key, "node") == 0) {
            sqlite3_bind_text(statement, i + 2, node, -1, SQLITE_STATIC);
        } else {
            bind(statement, i + 2, column, json_object_get(row, column->key));
        }
    }
    int code = sqlite3_step(statement);
    sqlite3_reset(statement);
    sqlite3_clear_bindings(statement);
    return code == SQLITE_DONE ? SQLITE_OK : code;
}

int sweep_db_add_lag(struct sweep_db *db, sqlite3_int64 run, const json_t *result)
{
    int code = SQLITE_OK;
    for (int table = 0; table < SWEEP_DB_LAG_TABLES && code == SQLITE_OK; table++) {
        if (lag_tables[table].key == NULL) {
            code = add_row(db, run, table, 0, NULL, result);
            continue;
        }
        json_t *rows = json_object_get(result, lag_tables[table].key), *row;
        const char *node;
        size_t number;
        json_array_foreach(rows, number, row)
        {
            code = code == SQLITE_OK ? add_row(db, run, table, number, NULL, row) : code;
        }
        json_object_foreach(rows, node, row)
        {
            code = code == SQLITE_OK ? add_row(db, run, table, 0, node, row) : code;
        }
    }
    return code;
}
