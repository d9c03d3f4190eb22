#include <stdlib.h>
#include <string.h>

#include "sim/tools/search/sweep/db_internal.h"

/* docs/reference/results.md, "The database", is written for users from this; keep both alike. Views read the JSON of
 * `document`, so that what few queries want is not stored twice. */
static const char tables[] =
    "CREATE TABLE sweep ("
    " id INTEGER PRIMARY KEY, program TEXT NOT NULL, scenarios TEXT NOT NULL,"
    " params TEXT NOT NULL, seed_first NOT NULL, seed_last NOT NULL,"
    " shard INTEGER NOT NULL, shards INTEGER NOT NULL,"
    " wall_seconds REAL NOT NULL DEFAULT 0, runs_per_second REAL NOT NULL DEFAULT 0,"
    " complete INTEGER NOT NULL DEFAULT 0, label TEXT, commit_time TEXT, stop TEXT);"
    "CREATE TABLE run ("
    " id INTEGER PRIMARY KEY, sweep INTEGER NOT NULL REFERENCES sweep(id),"
    " path TEXT NOT NULL, scenario TEXT NOT NULL, seed NOT NULL, end TEXT NOT NULL,"
    " verdict TEXT, error TEXT, error_kind TEXT, fingerprint TEXT,"
    " wall_seconds REAL NOT NULL, virtual_seconds REAL, events INTEGER, nodes INTEGER,"
    " files INTEGER, bytes_replicated INTEGER, bytes_hashed INTEGER, vacuous INTEGER,"
    " lag_count INTEGER, lag_unbounded INTEGER, lag_p50 REAL, lag_p90 REAL, lag_p99 REAL,"
    " lag_max REAL, repeat TEXT, lost_files INTEGER, UNIQUE (path, seed));"
    "CREATE INDEX run_not_passed ON run(end, error_kind) WHERE end <> 'pass';"
    "CREATE TABLE violation ("
    " run INTEGER NOT NULL REFERENCES run(id), number INTEGER NOT NULL,"
    " property TEXT NOT NULL, place TEXT NOT NULL, node TEXT NOT NULL, time_seconds REAL,"
    " detail TEXT NOT NULL, tolerated INTEGER NOT NULL, message TEXT NOT NULL,"
    " PRIMARY KEY (run, number)) WITHOUT ROWID;"
    "CREATE INDEX violation_cause ON violation(property, place);"
    "CREATE TABLE counter ("
    " run INTEGER NOT NULL REFERENCES run(id), node TEXT NOT NULL, name TEXT NOT NULL,"
    " value INTEGER NOT NULL, PRIMARY KEY (run, node, name)) WITHOUT ROWID;"
    "CREATE TABLE document ("
    " run INTEGER PRIMARY KEY REFERENCES run(id), result TEXT NOT NULL, extra TEXT);";

#define LOST_FILE_VIEW                                                                             \
    "CREATE VIEW IF NOT EXISTS lost_file AS SELECT document.run AS run,"                           \
    " json_extract(item.value, '$.time_s') AS time_seconds,"                                       \
    " json_extract(item.value, '$.cause') AS cause, json_extract(item.value, '$.node') AS node,"   \
    " json_extract(item.value, '$.cluster') AS cluster,"                                           \
    " json_extract(item.value, '$.path') AS path,"                                                 \
    " json_extract(item.value, '$.size_bytes') AS size_bytes,"                                     \
    " json_extract(item.value, '$.reason') AS reason"                                              \
    " FROM document, json_each(document.result, '$.lost.files') AS item;"

static const char views[] =
    "CREATE VIEW reach AS SELECT document.run AS run, kind.key AS kind, item.key AS name,"
    " item.value AS count FROM document, json_each(document.result, '$.reach') AS kind,"
    " json_each(kind.value) AS item;"
    "CREATE VIEW reached AS SELECT document.run AS run, item.value AS name"
    " FROM document, json_each(document.result, '$.reached') AS item;"
    "CREATE VIEW param AS SELECT document.run AS run, item.key AS name, item.value AS value"
    " FROM document, json_each(document.result, '$.params') AS item;"
    "CREATE VIEW decision AS SELECT document.run AS run, item.key AS number,"
    " json_extract(item.value, '$.kind') AS kind, json_extract(item.value, '$.variant') AS variant,"
    " json_extract(item.value, '$.at_ns') / 1e9 AS time_seconds,"
    " json_extract(item.value, '$.applied') AS applied, json_extract(item.value, '$.lua') AS lua"
    " FROM document, json_each(document.result, '$.decisions') AS item;"
    "CREATE VIEW lag_bucket AS SELECT document.run AS run,"
    " json_extract(row.value, '$.node') AS node,"
    " json_extract(bucket.value, '$[0]') AS upper_seconds,"
    " json_extract(bucket.value, '$[1]') AS count"
    " FROM document, json_each(document.extra, '$.lag') AS row,"
    " json_each(row.value, '$.buckets') AS bucket;"
    "CREATE VIEW novelty AS SELECT document.run AS run,"
    " json_array_length(document.extra, '$.states') AS new_states FROM document;"
    "CREATE VIEW cell AS SELECT document.run AS run, json_extract(item.value, '$[0]') AS fault,"
    " json_extract(item.value, '$[1]') AS state, json_extract(item.value, '$[2]') AS count"
    " FROM document, json_each(document.extra, '$.cells') AS item;" LOST_FILE_VIEW
    "CREATE VIEW lag_by_node AS SELECT run.scenario AS scenario, lag.node AS node,"
    " count(*) AS runs, sum(lag.count) AS count, sum(lag.unbounded) AS unbounded,"
    " max(lag.p50) AS worst_p50, max(lag.p99) AS worst_p99, max(lag.max) AS max"
    " FROM lag JOIN run ON run.id = lag.run GROUP BY run.scenario, lag.node;"
    "CREATE VIEW failure AS"
    " SELECT run.id AS run, violation.property AS property, violation.place AS place,"
    " violation.node AS node, violation.detail AS detail, violation.message AS message"
    " FROM violation JOIN run ON run.id = violation.run"
    " WHERE violation.tolerated = 0 AND run.end = 'fail'"
    " UNION ALL SELECT run.id, run.end, coalesce(run.error_kind, ''), '', run.error, '' FROM run"
    " WHERE run.end NOT IN ('pass', 'fail');"
    /* The example of a group is its smallest run, as in summary/groups.lua. With one min() the other columns come
     * from its row: SQLite's word, not SQL's. So the key has to tell any two rows apart. */
    "CREATE VIEW failure_group AS SELECT property, place, message, runs, scenarios, events,"
    " scenario, seed, repeat, detail FROM (SELECT failure.property AS property,"
    " failure.place AS place, failure.message AS message,"
    " count(DISTINCT run.id) AS runs, count(DISTINCT run.path) AS scenarios,"
    " coalesce(run.events, 9223372036854775807) AS events, run.scenario AS scenario,"
    " run.seed AS seed, run.repeat AS repeat, failure.detail AS detail,"
    " min(printf('%20lld %20.9f %s %20s %s', coalesce(run.events, 9223372036854775807),"
    " run.virtual_seconds, run.path, run.seed, failure.detail))"
    " FROM failure JOIN run ON run.id = failure.run"
    " GROUP BY failure.property, failure.place, failure.message,"
    " CASE WHEN substr(failure.place, 1, 6) = 'story/' THEN run.scenario ELSE '' END);";

/* ---- Migration --------------------------------------------------------------------------------- */

/* These tables are not derived from the documents, and gained these columns without a new version. */
static const struct {
    const char *table, *name, *type;
} added_columns[] = {
    {"sweep", "label", "TEXT"},
    {"sweep", "commit_time", "TEXT"},
    {"sweep", "stop", "TEXT"},
    {"run", "lost_files", "INTEGER"},
};

static bool add_columns(struct sweep_db *db)
{
    bool is_added = true;
    for (size_t i = 0; is_added && i < sizeof added_columns / sizeof added_columns[0]; i++) {
        char *sql = sim_format("ALTER TABLE %s ADD COLUMN %s %s", added_columns[i].table,
                               added_columns[i].name, added_columns[i].type);
        is_added = sweep_db_has_column(db, added_columns[i].table, added_columns[i].name) ||
                   sweep_db_exec(db, sql);
        free(sql);
    }
    return is_added;
}

static bool derive_rows(void *db, const struct sweep_run *run)
{
    return sweep_db_add_violations(db, run->id, run->result) && sweep_db_add_lag(db, run->id, run);
}

static bool set_marks(struct sweep_db *db)
{
    char marks[128];
    sqlite3_snprintf((int)sizeof marks, marks,
                     "PRAGMA application_id = %d; PRAGMA user_version = %d;", SWEEP_DB_APPLICATION,
                     SWEEP_DB_VERSION);
    return sweep_db_exec(db, marks);
}

bool sweep_db_migrate(struct sweep_db *db)
{
    const char *changes = "DROP TABLE IF EXISTS wait_part; DROP TABLE IF EXISTS wait_stage;"
                          "DELETE FROM violation;" LOST_FILE_VIEW;
    /* The runs of version 2 have only the totals of each node. */
    const char *add_parts =
        "INSERT INTO lag_part (run, stretch, node, kind, arrived, missing, max)"
        " SELECT run, '', node, 'lag', max(count - unbounded, 0), unbounded, max FROM lag"
        " WHERE run NOT IN (SELECT run FROM lag_part)";
    return db->version == SWEEP_DB_VERSION ||
           sweep_db_end(db, sweep_db_begin(db) && add_columns(db) && sweep_db_exec(db, changes) &&
                                sweep_db_make_lag_tables(db) &&
                                sweep_db_visit_runs(db, derive_rows, db) &&
                                sweep_db_exec(db, add_parts) && set_marks(db));
}

/* ---- New and existing files -------------------------------------------------------------------- */

bool sweep_db_make_tables(struct sweep_db *db)
{
    return sweep_db_exec(db, tables) && sweep_db_make_lag_tables(db) && sweep_db_exec(db, views) &&
           set_marks(db);
}

/* Finds what bit rot and cut-off copies leave behind, in every page but not in every text. */
static bool check_pages(struct sweep_db *db)
{
    sqlite3_stmt *row = sweep_db_query(db, "PRAGMA main.quick_check(1)", "");
    if (sweep_db_next(db, row) && strcmp(sweep_db_text(row, 0), "ok") != 0) {
        (void)sweep_db_fail(db, SWEEP_ERR_READ,
                            "is damaged; use a backup of it, or name a new file");
    }
    sqlite3_reset(row);
    return db->status == SWEEP_OK;
}

bool sweep_db_check(struct sweep_db *db)
{
    sqlite3_int64 objects, application, version, ours;
    if (!sweep_db_ask(db, "SELECT count(*) FROM main.sqlite_master", &objects) ||
        !sweep_db_ask(db, "PRAGMA main.application_id", &application) ||
        !sweep_db_ask(db, "PRAGMA main.user_version", &version)) {
        return false;
    }
    db->is_empty = objects == 0 && application == 0 && version == 0;
    db->version = db->is_empty ? SWEEP_DB_VERSION : (int)version;
    if (db->is_empty) {
        return true;
    }
    if (application != SWEEP_DB_APPLICATION) {
        return sweep_db_fail(db, SWEEP_ERR_READ,
                             "is another program's database; name another file");
    }
    if (version < SWEEP_DB_VERSION_MIN || version > SWEEP_DB_VERSION) {
        return sweep_db_fail(db, SWEEP_ERR_READ,
                             "has schema version %lld, and this replisim supports versions %d to "
                             "%d; use the replisim that wrote it",
                             (long long)version, SWEEP_DB_VERSION_MIN, SWEEP_DB_VERSION);
    }
    const char *count_ours =
        "SELECT count(*) FROM main.sqlite_master WHERE type = 'table' AND name IN ('sweep',"
        " 'run', 'violation', 'lag', 'counter', 'metric', 'document')";
    return (db->is_skimmed || check_pages(db)) && sweep_db_ask(db, count_ours, &ours) &&
           (ours == 7 ||
            sweep_db_fail(db, SWEEP_ERR_READ,
                          "is missing tables; use a backup of it, or name a new file"));
}
