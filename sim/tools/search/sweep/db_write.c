#include <stdlib.h>

#include "sim/base/json_value.h"
#include "sim/tools/search/sweep/cause.h"
#include "sim/tools/search/sweep/db_internal.h"

/* ---- The rows of one run ----------------------------------------------------------------------- */

/* Binds members of the object to the parameters from `at` on. The keys end with NULL. */
static void bind_members(sqlite3_stmt *row, int at, const json_t *object, const char *const *keys)
{
    for (; *keys != NULL; keys++, at++) {
        sweep_db_bind_value(row, at, json_object_get(object, *keys));
    }
}

static bool add_run(struct sweep_db *db, const struct sweep_run *run)
{
    static const char *const keys[] = {
        "verdict",          "fingerprint",  "virtual_seconds", "events", "nodes", "files",
        "bytes_replicated", "bytes_hashed", "vacuous",         "repeat", NULL};
    static const char *const lag_keys[] = {"count", "unbounded", "p50", "p90", "p99", "max", NULL};
    const char *error = json_string_value(json_object_get(run->result, "error"));
    char kind[SWEEP_CAUSE_BYTES];
    sweep_error_kind(error != NULL ? error : "", kind);
    sqlite3_stmt *row = sweep_db_query(
        db,
        "INSERT INTO run (sweep, path, scenario, seed, end, wall_seconds, error, error_kind,"
        " lost_files, verdict, fingerprint, virtual_seconds, events, nodes, files,"
        " bytes_replicated, bytes_hashed, vacuous, repeat, lag_count, lag_unbounded, lag_p50,"
        " lag_p90, lag_p99, lag_max)"
        " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        "issusfssj", db->sweep, run->path, run->scenario, run->seed, sweep_end_name(run->end),
        run->wall_s, error, error != NULL ? kind : NULL,
        json_object_get(json_object_get(run->result, "lost"), "count"));
    bind_members(row, 10, run->result, keys);
    bind_members(row, 20, json_object_get(run->result, "lag_seconds"), lag_keys);
    return sweep_db_write(db, row);
}

bool sweep_db_add_violations(struct sweep_db *db, sqlite3_int64 id, const json_t *result)
{
    size_t index;
    const json_t *violation;
    json_array_foreach(json_object_get(result, "violations"), index, violation)
    {
        const char *place = sim_json_get_text(violation, "place");
        const char *detail = sim_json_get_text(violation, "detail");
        char *message = sweep_failure_kind(result, violation);
        sqlite3_stmt *row = sweep_db_query(
            db, "INSERT INTO violation VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", "iisssjsis", id,
            (sqlite3_int64)index, sim_json_get_text(violation, "property"), place,
            sim_json_get_text(violation, "node"), json_object_get(violation, "time_s"), detail,
            (sqlite3_int64)json_is_true(json_object_get(violation, "tolerated")), message);
        const bool is_written = sweep_db_write(db, row);
        free(message);
        if (!is_written) {
            return false;
        }
    }
    return true;
}

static bool add_counters(struct sweep_db *db, sqlite3_int64 id, const json_t *result)
{
    const char *node, *name;
    json_t *counters, *value;
    json_object_foreach(json_object_get(result, "counters"), node, counters)
    {
        json_object_foreach(counters, name, value)
        {
            if (!sweep_db_write(db, sweep_db_query(db, "INSERT INTO counter VALUES (?, ?, ?, ?)",
                                                   "issi", id, node, name,
                                                   json_integer_value(value)))) {
                return false;
            }
        }
    }
    return true;
}

static bool add_rows(struct sweep_db *db, const struct sweep_run *run)
{
    if (!add_run(db, run)) {
        return false;
    }
    const sqlite3_int64 id = sqlite3_last_insert_rowid(db->handle);
    char *dumped = run->extra_line == NULL && run->extra != NULL
                       ? json_dumps(run->extra, JSON_COMPACT | JSON_REAL_PRECISION(15))
                       : NULL;
    const bool is_added =
        sweep_db_add_violations(db, id, run->result) && add_counters(db, id, run->result) &&
        sweep_db_add_lag(db, id, run) &&
        sweep_db_write(db, sweep_db_query(db, "INSERT INTO document VALUES (?, ?, ?)", "iss", id,
                                          run->line, dumped != NULL ? dumped : run->extra_line));
    free(dumped);
    return is_added;
}

/* ---- From outside ------------------------------------------------------------------------------ */

bool sweep_db_has(void *db, const char *path, uint64_t seed)
{
    sqlite3_stmt *row =
        sweep_db_query(db, "SELECT 1 FROM run WHERE path = ? AND seed = ?", "su", path, seed);
    const bool is_there = sweep_db_next(db, row);
    sqlite3_reset(row);
    return is_there;
}

int sweep_db_add(struct sweep_db *db, const struct sweep_run *run, char note_out[SWEEP_NOTE_BYTES])
{
    const bool is_stored = sweep_db_has(db, run->path, run->seed) ||
                           sweep_db_end(db, sweep_db_begin(db) && add_rows(db, run));
    return sweep_db_outcome(db, is_stored, note_out);
}

int sweep_db_finish(struct sweep_db *db, double wall_s, double runs_per_s, bool is_complete,
                    char note_out[SWEEP_NOTE_BYTES])
{
    sqlite3_stmt *row =
        sweep_db_query(db,
                       "UPDATE sweep SET wall_seconds = wall_seconds + ?,"
                       " runs_per_second = ?, complete = ? WHERE id = ?",
                       "ffii", wall_s, runs_per_s, (sqlite3_int64)is_complete, db->sweep);
    return sweep_db_outcome(db, sweep_db_write(db, row), note_out);
}

int sweep_db_set_stop(struct sweep_db *db, const char *stop, char note_out[SWEEP_NOTE_BYTES])
{
    sqlite3_stmt *row =
        sweep_db_query(db, "UPDATE sweep SET stop = ? WHERE id = ?", "si", stop, db->sweep);
    return sweep_db_outcome(db, sweep_db_write(db, row), note_out);
}
