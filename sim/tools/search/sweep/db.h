/* The database of results: SQLite, one file, plain tables (docs/reference/results.md, "The database").
 *
 * A run is written in one transaction, and what was written when sweep_db_add returned survives a kill of
 * any process at any moment. One writer at a time: a second one is refused, not blocked. A file that
 * is no database of ours is never written to. */
#ifndef REPLISIM_SIM_SEARCH_SWEEP_DB_H
#define REPLISIM_SIM_SEARCH_SWEEP_DB_H

#include "sim/base/memory.h"
#include "sim/tools/search/sweep/run.h"

struct sweep_db;
struct sqlite3;

/* What a sweep is, for the check of --resume: the same program, scenarios, seeds, parameters. Texts
 * are copied. */
struct sweep_identity {
    const char *program; /* version and revision */
    const char
        *scenarios_json; /* [{"path", "name", "digest" of the file and what it requires}, ...] */
    const char *
        params_json; /* ["key=value", ...] as after --set, and other options that change verdicts */
    uint64_t seed_first, seed_last;
    uint32_t shard_index, shard_count; /* from 0; 0 of 1: no shards */
    /* Kept, and not compared; either may be NULL. */
    const char *label;       /* what the user calls it */
    const char *commit_time; /* of the program: ISO 8601 */
};

enum sweep_db_mode {
    SWEEP_DB_NEW,    /* refused when the file exists and holds runs */
    SWEEP_DB_RESUME, /* the identity must be the same; a file that is not there is begun */
    SWEEP_DB_FORCE   /* resume whatever the identity; it is replaced */
};

/* Errors: NOMEM, READ (no database, another version, corrupt), WRITE (also a full disk), LOCKED, OTHER
 * (which part differs is in the note). `note_out` names the file, what is wrong and what to do.
 * `path` NULL: a temporary database, with mode NEW, which goes with sweep_db_close. */
SWEEP_MUST_USE int sweep_db_open(const char *path, const struct sweep_identity *identity,
                                 enum sweep_db_mode mode, struct sweep_db **db_out,
                                 char note_out[SWEEP_NOTE_BYTES]);
/* For reading only: report, query, merge's sources. Writes nothing, not even beside the file, unless a
 * killed sweep left work to recover. An older schema is read from a migrated temporary copy.
 * Errors: NOMEM, READ. */
SWEEP_MUST_USE int sweep_db_read(const char *path, struct sweep_db **db_out,
                                 char note_out[SWEEP_NOTE_BYTES]);
/* Likewise, without reading every page first: for queries that need few of them. Damage is an error of the query that
 * comes upon it. */
SWEEP_MUST_USE int sweep_db_skim(const char *path, struct sweep_db **db_out,
                                 char note_out[SWEEP_NOTE_BYTES]);
bool sweep_db_is_converted_copy(const struct sweep_db *db);
/* For queries of one's own, which only read. `converted(result)` is a document in the current version. */
struct sqlite3 *sweep_db_handle(struct sweep_db *db);
/* Errors: WRITE. The database is sound, and open, whatever happened. NULL is fine. */
int sweep_db_close(struct sweep_db *db, char note_out[SWEEP_NOTE_BYTES]);

enum sweep_db_move {
    SWEEP_DB_PUBLISH, /* The target must not exist. The caller removes the source. */
    SWEEP_DB_REPLACE, /* The source replaces the target. */
    SWEEP_DB_DISCARD  /* The source is removed, and the target stays. */
};

/* Renames or removes a closed database together with its -wal, -shm and -journal files. Use nothing else for that.
 * After an error or a kill, each name has all the runs of one database. Errors: NOMEM, READ, WRITE, LOCKED. */
SWEEP_MUST_USE int sweep_db_move(const char *source_path, const char *target_path,
                                 enum sweep_db_move how, char note_out[SWEEP_NOTE_BYTES]);

/* Copies a closed database to a new file. Errors: NOMEM, READ, WRITE. */
SWEEP_MUST_USE int sweep_db_copy(const char *source_path, const char *target_path,
                                 char note_out[SWEEP_NOTE_BYTES]);

/* The handle belongs to the process that opened it: a forked worker leaves it alone, and ends by
 * _exit. SIGXFSZ should be ignored, so that a limit on file sizes is an error like a full disk. */

/* Writes one run, in less than a millisecond where write-ahead logs work. One that is there already (path, seed) is left as it is. Errors: NOMEM, WRITE, LOCKED (another
 * program's transaction did not end in time): then nothing of the run is in the file. */
SWEEP_MUST_USE int sweep_db_add(struct sweep_db *db, const struct sweep_run *run,
                                char note_out[SWEEP_NOTE_BYTES]);
/* Is that run there? `db` is a struct sweep_db; this is the `is_done` of plan.h and explore.h. */
bool sweep_db_has(void *db, const char *path, uint64_t seed);

/* What the summary says is told from here, so that a resumed and an undisturbed sweep say the same.
 * Calls `each` in the order of (path, seed) with every run; `result`, `line` and `extra` as they came
 * in. False from `each` ends it. Errors: NOMEM, READ. */
SWEEP_MUST_USE int sweep_db_each(struct sweep_db *db,
                                 bool (*each)(void *context, const struct sweep_run *run),
                                 void *context, char note_out[SWEEP_NOTE_BYTES]);

/* Of this sitting, for the table `sweep`: real seconds at work, which are added up over all sittings, and
 * runs a second. Errors: WRITE. */
SWEEP_MUST_USE int sweep_db_finish(struct sweep_db *db, double wall_s, double runs_per_s,
                                   bool is_complete, char note_out[SWEEP_NOTE_BYTES]);

/* Records why this invocation ended: "complete", "budget", "fail-fast" or "interrupted". Errors: WRITE. */
SWEEP_MUST_USE int sweep_db_set_stop(struct sweep_db *db, const char *stop,
                                     char note_out[SWEEP_NOTE_BYTES]);
/* How the runs in a database came about, as far as that affects the verdict of its latest sweep. */
struct sweep_history {
    uint64_t missing_shard_count; /* of a merged database: absent, interrupted or killed */
    bool has_reached_budget;      /* the budget ended some shard of this sweep */
    /* Runs that passed under fewer limits, and that --force has kept. They lack a limit of the command line, or an
     * older version let them pass with lost or invisible writes. */
    uint64_t unjudged_count;
};
/* Errors: READ. */
SWEEP_MUST_USE int sweep_db_read_history(struct sweep_db *db, struct sweep_history *history_out,
                                         char note_out[SWEEP_NOTE_BYTES]);

/* `replisim merge`: joins shards into a new file, which appears whole or not at all; one that exists is
 * refused (OTHER). A run that two sources hold must be the same in both (end, fingerprint), and the
 * sources of one program, with the same parameters and scenarios: else OTHER. `is_forced` lets
 * other programs and parameters pass, never two results of one run. Errors: NOMEM, READ, WRITE,
 * LOCKED, OTHER. */
struct sweep_merge_counts {
    uint64_t runs, duplicates;
    /* The sources whose sweep has not finished. The caller frees `items`, also after an error. */
    SIM_ARRAY(const char *) unfinished;
};
SWEEP_MUST_USE int sweep_db_merge(const char *target, const char *const *sources,
                                  size_t source_count, bool is_forced,
                                  struct sweep_merge_counts *counts_out,
                                  char note_out[SWEEP_NOTE_BYTES]);

#endif
