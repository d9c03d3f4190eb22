/* Defines and fills the database tables that each store one part of a run's JSON result, mostly delays
 * (docs/reference/results.md). A run has no row for what it did not measure. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/base/figure.h"
#include "sim/tools/search/sweep/db_internal.h"

#define COLUMNS_MAX 48

struct column {
    const char *name, *type;
    const char *key; /* the JSON key of the value in each row; NULL stores the row's index */
};

struct lag_table {
    const char *name;
    /* The JSON key of the rows: an array, or an object by the first column. With NULL, the result is the only row. */
    const char *key;
    /* The primary key's columns after `run`. With NULL, the value of `key` is the only row. */
    const char *unique;
    struct column columns[COLUMNS_MAX]; /* ends at the first column without a name */
};

/* Rows refer to their measurement window by name, so two windows with the same name count as one. */
#define WINDOW                      "stretch", "TEXT NOT NULL", "window"
#define NAME(name)                  name, "TEXT NOT NULL", name
#define TEXT(name)                  name, "TEXT", name
#define COUNT(name)                 name, "INTEGER", name
#define REAL(name)                  name, "REAL", name
#define NUMBER                      "number", "INTEGER NOT NULL", NULL
#define FIGURE(key, type, ...)      {key, type, key},
#define NAMED_FIGURE(id, name, ...) FIGURE(__VA_ARGS__)

/* The two delays, `visible` and lag, have tables of the same shape. */
#define TOTAL_COLUMNS                                                                              \
    {COUNT("arrived")}, {COUNT("after_story")}, {COUNT("superseded")}, {COUNT("deleted")},         \
        {COUNT("missing")}, {COUNT("retired")}, {REAL("p50")}, {REAL("p90")}, {REAL("p99")},       \
        {REAL("max")},
#define PART_COLUMNS {WINDOW}, {NAME("node")}, {NAME("kind")}, TOTAL_COLUMNS{TEXT("buckets")},
#define STAGE_COLUMNS                                                                              \
    {WINDOW}, {NAME("node")}, {NAME("stage")}, {COUNT("copies")}, {REAL("seconds")},
#define COURSE_COLUMNS {"slot_seconds", "REAL", "slot_s"}, {TEXT("longest_us")}, {TEXT("ended_us")},

static const struct lag_table lag_tables[] = {
    {"lag",
     "lag",
     "node",
     {{NAME("node")},
      {COUNT("count")},
      {COUNT("unbounded")},
      {REAL("p50")},
      {REAL("p90")},
      {REAL("p99")},
      {REAL("max")}}},
    {"metric",
     "metrics",
     "name",
     {{NAME("name")}, {COUNT("count")}, {REAL("last")}, {REAL("max")}}},
    {"stretch",
     "windows",
     "number",
     {{NUMBER},
      {NAME("name")},
      {"from_seconds", "REAL", "from_s"},
      {"to_seconds", "REAL", "to_s"}}},
    {"lag_part", "lag_parts", "stretch, node, kind", {PART_COLUMNS}},
    {"presence",
     "staleness",
     "node",
     {{NAME("node")},
      {"down_seconds", "REAL", "down"},
      {"not_ready_seconds", "REAL", "not_ready"},
      {"behind_seconds", "REAL", "behind"},
      {"stalest_seconds", "REAL", "max"},
      {"stalest_at", "REAL", "max_at"},
      {"ready_stalest_seconds", "REAL", "ready_max"}}},
    {"stage", "stages", "stretch, node, stage", {STAGE_COLUMNS}},
    {"transfer",
     "transfers",
     "server, puller",
     {{NAME("server")},
      {NAME("puller")},
      {COUNT("files")},
      {COUNT("bytes")},
      {COUNT("wasted_bytes")},
      {COUNT("refused")},
      {COUNT("broken")},
      {COUNT("retries")}}},
    {"slow_copy",
     "slow_copies",
     "number",
     {{NUMBER},
      {NAME("node")},
      {NAME("path")},
      {"committed_seconds", "REAL", "committed_s"},
      {"lag_seconds", "REAL", "lag_s"},
      {REAL("down")},
      {REAL("unheard")},
      {REAL("queued")},
      {REAL("failed")},
      {REAL("transfer")},
      {REAL("verify")},
      {TEXT("server")},
      {COUNT("attempts")},
      {TEXT("last_code")}}},
    {"remark",
     NULL,
     "number",
     {{NUMBER},
      {TEXT("reason")},
      {TEXT("releases")},
      {TEXT("warnings")},
      {COUNT("warnings_first")}}},
    {"visible", "visible_seconds", NULL, {TOTAL_COLUMNS}},
    {"visible_part",
     "visible_parts",
     "stretch",
     {PART_COLUMNS{COUNT("unacknowledged")},
      {COUNT("cut_short")},
      {COUNT("late")},
      {"slowest_seconds", "REAL", "slowest_s"},
      COURSE_COLUMNS}},
    {"visible_stage", "visible_stages", "stretch, stage", {STAGE_COLUMNS}},
    /* Only stored results of version 1 have rows in these three (reports/run/legacy.c). */
    {"per_node", "per_node_seconds", NULL, {TOTAL_COLUMNS{COUNT("cut_short")}}},
    {"per_node_part", "per_node_parts", "stretch, node, kind", {PART_COLUMNS}},
    {"per_node_stage", "per_node_stages", "stretch, node, stage", {STAGE_COLUMNS}},
    {"writes",
     "writes",
     NULL,
     {{COUNT("acknowledged")}, {COUNT("refused")}, {COUNT("lost")}, {COUNT("unflushed")}}},
    {"outcome",
     "outcome",
     NULL,
     {SIM_FIGURE_TABLE(FIGURE, NAMED_FIGURE){TEXT("lower_bounds")}, {TEXT("broken")}}},
    {"outage",
     "availability",
     "name",
     {{NAME("name")},
      {REAL("seconds")},
      {"longest_seconds", "REAL", "longest_s"},
      {"first_seconds", "REAL", "first_s"},
      {COUNT("at_end")}}},
    {"service", "service", "name", {{NAME("name")}, {REAL("seconds")}, {COUNT("count")}}},
    {"guarantee",
     "guarantees",
     "name",
     {{NAME("name")},
      {NAME("status")},
      {COUNT("tolerated")},
      {TEXT("cause")},
      {TEXT("reason")},
      {"left_model_seconds", "REAL", "left_model_s"},
      {TEXT("unmet")}}},
    {"caveat", "guarantees", "name", {{NAME("name")}, {TEXT("caveat")}}},
    {"reservation",
     "reservations",
     "number",
     {{NUMBER},
      {NAME("code")},
      {NAME("text")},
      {NAME("undecided")},
      {TEXT("limits")},
      {TEXT("allowed_by")},
      {"from_seconds", "REAL", "from_s"},
      {REAL("writes_per_s")}}},
    {"default_limit", "default_limits", NULL, {{COUNT("lost")}, {COUNT("never_visible")}}},
    {"lower_bound", "lower_bounds", "name", {{NAME("name")}, {REAL("ceiling")}}},
    {"measured", "measured", NULL, {{COUNT("assisted")}, {TEXT("marks")}}},
    {"course", "course", "delay", {{NAME("delay")}, COURSE_COLUMNS}},
};

#define TABLE_COUNT (sizeof lag_tables / sizeof lag_tables[0])

bool sweep_db_make_lag_tables(struct sweep_db *db)
{
    struct sim_builder sql = {0};
    for (const struct lag_table *table = lag_tables; table < lag_tables + TABLE_COUNT; table++) {
        sim_builder_format(
            &sql,
            "DROP TABLE IF EXISTS %s; CREATE TABLE %s (run INTEGER NOT NULL REFERENCES run(id)",
            table->name, table->name);
        for (const struct column *column = table->columns; column->name != NULL; column++) {
            sim_builder_format(&sql, ", %s %s", column->name, column->type);
        }
        sim_builder_format(&sql, ", PRIMARY KEY (run%s%s)) WITHOUT ROWID;",
                           table->unique != NULL ? ", " : "",
                           table->unique != NULL ? table->unique : "");
    }
    const bool is_made = sweep_db_exec(db, sql.bytes);
    sim_builder_clear(&sql);
    return is_made;
}

/* ---- Rows ---------------------------------------------------------------------------------------- */

/* Returns the INSERT statement for the table, with the run's id already bound. */
static sqlite3_stmt *prepare_insert_statement(struct sweep_db *db, const struct lag_table *table,
                                              sqlite3_int64 run)
{
    struct sim_builder sql = {0};
    sim_builder_format(&sql, "INSERT OR REPLACE INTO %s (run", table->name);
    for (const struct column *column = table->columns; column->name != NULL; column++) {
        sim_builder_text(&sql, ", ");
        sim_builder_text(&sql, column->name);
    }
    sim_builder_text(&sql, ") VALUES (?");
    for (const struct column *column = table->columns; column->name != NULL; column++) {
        sim_builder_text(&sql, ", ?");
    }
    sim_builder_text(&sql, ")");
    sqlite3_stmt *statement = sweep_db_query(db, sql.bytes, "i", run);
    sim_builder_clear(&sql);
    return statement;
}

static void bind_column_value(sqlite3_stmt *statement, int at, const struct column *column,
                              const json_t *value)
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

/* Inserts one row, and skips a value that is not an object. `name` is the row's JSON key if the rows are an object, and
 * otherwise NULL. */
static bool add_row(struct sweep_db *db, sqlite3_stmt *statement, const struct lag_table *table,
                    size_t number, const char *name, const json_t *row)
{
    if (!json_is_object(row)) {
        return true;
    }
    int at = 2; /* The first parameter is the run. */
    for (const struct column *column = table->columns; column->name != NULL; column++, at++) {
        if (column->key == NULL) {
            sqlite3_bind_int64(statement, at, (sqlite3_int64)number);
        } else if (name != NULL && column == table->columns) {
            sqlite3_bind_text(statement, at, name, -1, SQLITE_STATIC);
        } else {
            bind_column_value(statement, at, column, json_object_get(row, column->key));
        }
    }
    return sweep_db_write(db, statement);
}

bool sweep_db_add_lag(struct sweep_db *db, sqlite3_int64 id, const struct sweep_run *run)
{
    bool is_added = true;
    for (const struct lag_table *table = lag_tables; is_added && table < lag_tables + TABLE_COUNT;
         table++) {
        sqlite3_stmt *statement = prepare_insert_statement(db, table, id);
        if (table->key == NULL || table->unique == NULL) {
            is_added = add_row(db, statement, table, 0, NULL,
                               table->key == NULL ? run->result
                                                  : json_object_get(run->result, table->key));
            continue;
        }
        const bool is_extra =
            strcmp(table->key, "lag") == 0; /* It is in the second line (run.h). */
        json_t *rows = json_object_get(is_extra ? run->extra : run->result, table->key), *row;
        const char *name;
        size_t number;
        json_array_foreach(rows, number, row)
        {
            is_added = is_added && add_row(db, statement, table, number, NULL, row);
        }
        json_object_foreach(rows, name, row)
        {
            is_added = is_added && add_row(db, statement, table, 0, name, row);
        }
    }
    return is_added;
}
