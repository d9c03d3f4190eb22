/* Reads from the table `sweep` how the stored runs came about. */
#include "sim/tools/search/sweep/db_internal.h"

#define WITH_LATEST "WITH latest AS (SELECT * FROM sweep ORDER BY id DESC LIMIT 1) "

/* The database of a single shard does not answer for the others. */
static const char MISSING_SHARDS[] = WITH_LATEST
    "SELECT max(shards) - count(DISTINCT shard) FILTER (WHERE stop <> 'interrupted') FROM sweep"
    " WHERE shards = (SELECT max(shards) FROM sweep) AND shards > (SELECT shards FROM latest)";

static const char ENDED_BY_BUDGET[] =
    WITH_LATEST "SELECT count(*) FROM sweep JOIN latest USING (scenarios, seed_first, seed_last)"
                " WHERE sweep.stop = 'budget'";

static const char UNJUDGED_RUNS[] = WITH_LATEST
    "SELECT count(*) FROM run JOIN sweep ON sweep.id = run.sweep, latest WHERE end = 'pass' AND ("
    " EXISTS (SELECT 1 FROM json_each(latest.params) AS asked"
    "  WHERE (asked.value GLOB '--at-most *' OR asked.value = '--no-loss')"
    "  AND asked.value NOT IN (SELECT value FROM json_each(sweep.params)))"
    " OR sweep.program <> latest.program AND verdict = 'pass' AND EXISTS (SELECT 1 FROM document"
    "  WHERE document.run = run.id AND json_type(result, '$.default_limits') IS NULL"
    "  AND (lost_files > 0 OR json_extract(result, '$.outcome.never_visible') > 0)))";

int sweep_db_read_history(struct sweep_db *db, struct sweep_history *history_out,
                          char note_out[SWEEP_NOTE_BYTES])
{
    sqlite3_int64 missing_count = 0, ended_count = 0, unjudged_count = 0;
    const bool is_read = sweep_db_ask(db, MISSING_SHARDS, &missing_count) &&
                         sweep_db_ask(db, ENDED_BY_BUDGET, &ended_count) &&
                         sweep_db_ask(db, UNJUDGED_RUNS, &unjudged_count);
    *history_out =
        (struct sweep_history){(uint64_t)missing_count, ended_count > 0, (uint64_t)unjudged_count};
    return sweep_db_outcome(db, is_read, note_out);
}
