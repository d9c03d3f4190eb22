/* Reads the runs of a database back. */
#include "sim/tools/search/sweep/db_internal.h"

/* Calls `each` with one run. Returns false if it asks to stop, and after an error. */
static bool visit(struct sweep_db *db, sqlite3_int64 id,
                  bool (*each)(void *context, const struct sweep_run *run), void *context)
{
    sqlite3_stmt *row =
        sweep_db_query(db,
                       "SELECT path, scenario, seed, end, wall_seconds, result, extra"
                       " FROM run JOIN document ON document.run = run.id WHERE run.id = ?",
                       "i", id);
    bool is_readable = false, is_continued = false;
    if (sweep_db_next(db, row)) {
        const char *line = sweep_db_text(row, 5);
        json_t *result = sweep_run_parse(line, (size_t)sqlite3_column_bytes(row, 5));
        json_t *extra = json_loads(sweep_db_text(row, 6), 0, NULL);
        struct sweep_run run = {.id = id,
                                .path = sweep_db_text(row, 0),
                                .scenario = sweep_db_text(row, 1),
                                .seed = sweep_db_seed(row, 2),
                                .wall_s = sqlite3_column_double(row, 4),
                                .result = result,
                                .line = line,
                                .extra = extra};
        is_readable = json_is_object(result) && sweep_end_parse(sweep_db_text(row, 3), &run.end);
        is_continued = is_readable && each(context, &run);
        json_decref(result);
        json_decref(extra);
        sqlite3_reset(row);
    }
    if (!is_readable && db->status == SWEEP_OK) {
        return sweep_db_fail(db, SWEEP_ERR_READ, "is damaged: run %lld has no readable result",
                             (long long)id);
    }
    return is_continued;
}

bool sweep_db_visit_runs(struct sweep_db *db,
                         bool (*each)(void *context, const struct sweep_run *run), void *context)
{
    /* Seeds that are numbers come before those that are decimal texts, and short texts come first. */
    sqlite3_stmt *row =
        sweep_db_query(db,
                       "SELECT id FROM run ORDER BY path,"
                       " CASE typeof(seed) WHEN 'text' THEN length(seed) ELSE 0 END, seed",
                       "");
    bool is_continued = true;
    while (is_continued && sweep_db_next(db, row)) {
        is_continued = visit(db, sqlite3_column_int64(row, 0), each, context);
    }
    sqlite3_reset(row);
    return db->status == SWEEP_OK;
}

int sweep_db_each(struct sweep_db *db, bool (*each)(void *context, const struct sweep_run *run),
                  void *context, char note_out[SWEEP_NOTE_BYTES])
{
    const bool is_held = sweep_db_exec(db, "BEGIN");
    const int status = sweep_db_outcome(db, sweep_db_visit_runs(db, each, context), note_out);
    if (is_held) {
        (void)sweep_db_exec(db, "COMMIT");
    }
    return status;
}
