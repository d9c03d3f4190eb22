/* Which sweep a database belongs to, and whether this one may go on with it. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"
#include "sim/tools/search/sweep/db_internal.h"

static const json_t *find_scenario(const json_t *list, const char *path)
{
    size_t index;
    const json_t *row;
    json_array_foreach(list, index, row)
    {
        if (strcmp(sim_json_get_text(row, "path"), path) == 0) {
            return row;
        }
    }
    return NULL;
}

/* Returns the path of the first scenario of the left list that the right one lacks (`is_missing`), or else has with
 * another digest. Returns NULL if there is none. The caller frees the path. */
static char *find_difference(const char *left_json, const char *right_json, bool is_missing)
{
    json_t *left = json_loads(left_json, 0, NULL), *right = json_loads(right_json, 0, NULL);
    char *path = NULL;
    for (size_t index = 0; path == NULL && index < json_array_size(left); index++) {
        const json_t *row = json_array_get(left, index);
        const json_t *other = find_scenario(right, sim_json_get_text(row, "path"));
        const bool is_changed = other != NULL && strcmp(sim_json_get_text(row, "digest"),
                                                        sim_json_get_text(other, "digest")) != 0;
        if (is_missing ? other == NULL : is_changed) {
            path = sim_copy_text(sim_json_get_text(row, "path"));
        }
    }
    json_decref(left);
    json_decref(right);
    return path;
}

char *sweep_db_changed_scenario(const char *left_json, const char *right_json)
{
    return find_difference(left_json, right_json, false);
}

static char *describe_scenarios(const char *was, const char *is)
{
    char *changed = sweep_db_changed_scenario(was, is);
    char *gone = find_difference(was, is, true), *added = find_difference(is, was, true);
    char *text = changed != NULL ? sim_format("%.160s has changed", changed)
                 : gone != NULL  ? sim_format("%.160s was part of it, and is missing now", gone)
                 : added != NULL ? sim_format("%.160s was not part of it", added)
                                 : sim_copy_text("other scenarios");
    free(changed);
    free(gone);
    free(added);
    return text;
}

#define IDENTITY_COLUMNS "program, scenarios, params, seed_first, seed_last, shard, shards"

/* Describes the first difference from a row that starts with IDENTITY_COLUMNS, or returns NULL. The caller frees it. */
static char *describe_difference(sqlite3_stmt *row, const struct sweep_identity *is)
{
    const char *program = sweep_db_text(row, 0), *scenarios = sweep_db_text(row, 1);
    const char *params = sweep_db_text(row, 2);
    const uint64_t seed_first = sweep_db_seed(row, 3), seed_last = sweep_db_seed(row, 4);
    const uint32_t shard = (uint32_t)sqlite3_column_int64(row, 5);
    const uint32_t shards = (uint32_t)sqlite3_column_int64(row, 6);
    if (strcmp(program, is->program) != 0) {
        return sim_format("it was written by replisim %.90s, and this is %.90s", program,
                          is->program);
    }
    if (strcmp(scenarios, is->scenarios_json) != 0) {
        return describe_scenarios(scenarios, is->scenarios_json);
    }
    if (seed_first != is->seed_first || seed_last != is->seed_last) {
        return sim_format("its seeds are %" PRIu64 "..%" PRIu64, seed_first, seed_last);
    }
    if (strcmp(params, is->params_json) != 0) {
        return sim_format("its parameters are %.180s", params);
    }
    if (shard != is->shard_index || shards != is->shard_count) {
        return sim_format("it is shard %" PRIu32 "/%" PRIu32, shard, shards);
    }
    return NULL;
}

static bool insert(struct sweep_db *db, const struct sweep_identity *identity)
{
    sqlite3_stmt *row =
        sweep_db_query(db, "INSERT INTO sweep (" IDENTITY_COLUMNS ") VALUES (?, ?, ?, ?, ?, ?, ?)",
                       "sssuuii", identity->program, identity->scenarios_json,
                       identity->params_json, identity->seed_first, identity->seed_last,
                       (sqlite3_int64)identity->shard_index, (sqlite3_int64)identity->shard_count);
    const bool is_inserted = sweep_db_write(db, row);
    db->sweep = sqlite3_last_insert_rowid(db->handle);
    return is_inserted;
}

bool sweep_db_identify(struct sweep_db *db, const struct sweep_identity *identity,
                       enum sweep_db_mode mode)
{
    sqlite3_int64 run_count;
    if (!sweep_db_ask(db, "SELECT count(*) FROM run", &run_count)) {
        return false;
    }
    if (mode == SWEEP_DB_NEW && run_count > 0) {
        return sweep_db_fail(db, SWEEP_ERR_OTHER,
                             "already has %lld runs; continue with --resume, or name another file",
                             (long long)run_count);
    }
    sqlite3_stmt *latest = sweep_db_query(
        db, "SELECT " IDENTITY_COLUMNS ", id FROM sweep ORDER BY id DESC LIMIT 1", "");
    bool is_same = false;
    while (sweep_db_next(db, latest)) {
        char *difference = describe_difference(latest, identity);
        is_same = difference == NULL;
        db->sweep = sqlite3_column_int64(latest, 7);
        if (!is_same && mode == SWEEP_DB_RESUME && run_count > 0) {
            (void)sweep_db_fail(
                db, SWEEP_ERR_OTHER,
                "belongs to another sweep: %s; name another file, or continue anyway with --force",
                difference);
        }
        free(difference);
    }
    return db->status == SWEEP_OK && (is_same || insert(db, identity));
}
