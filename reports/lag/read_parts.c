/* Reads the tables that refer to runs: lags by node, node availability, lag stages, transfers and slow copies.
 * The rows of one run are adjacent. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/many_internal.h"

/* Passes a row to the reader's callback, with the run whose id is in column 0. Skips the row if that run is not in the
 * result set or was read from an earlier database. */
static void dispatch_row_to_its_run(struct many_reader *reader, sqlite3_stmt *row)
{
    int64_t id = sqlite3_column_int64(row, 0);
    if (id >= 0 && (uint64_t)id < reader->run_id_end && reader->runs[id] != SIZE_MAX) {
        reader->take_part(reader, &reader->set->runs[reader->runs[id]], row);
    }
}

/* Like many_for_each_row, for a query whose first column is a run id. */
static void for_each_row_by_run(struct many_reader *reader, const char *sql, const char *text,
                                many_run_row_fn *take)
{
    reader->take_part = take;
    many_for_each_row(reader, sql, text, dispatch_row_to_its_run);
}

static uint64_t column_as_count(sqlite3_stmt *row, int column)
{
    int64_t count = sqlite3_column_int64(row, column);
    return count > 0 ? (uint64_t)count : 0;
}

/* Returns the node in column 1, and adds it if it is new. Nodes come in the same order in each run, so the search
 * starts after the previous match. */
static struct many_node_totals *find_or_add_node(struct many_reader *reader,
                                                 const struct many_run *run, sqlite3_stmt *row)
{
    struct many_run_group *group = &reader->set->groups[run->group];
    const char *name = many_column_text(row, 1);
    for (size_t i = 0; i < group->node_count; i++) {
        size_t at = (reader->last_node + 1 + i) % group->node_count;
        if (strcmp(group->nodes[at].name, name) == 0) {
            reader->last_node = at;
            return &group->nodes[at];
        }
    }
    reader->last_node = group->node_count;
    struct many_node_totals *node =
        SIM_APPEND_IN(sim_libc_alloc(), group->nodes, group->node_count, group->node_capacity);
    *node = (struct many_node_totals){.name = sim_arena_text(&reader->set->arena, name),
                                      .max_s = NAN,
                                      .stalest_s = NAN,
                                      .ready_stalest_s = NAN};
    return node;
}

/* Returns the greater of two values, either of which may be unknown. */
static double max_ignoring_nan(double left, double right)
{
    return isnan(left) || right > left ? right : left;
}

/* ---- Lags -------------------------------------------------------------------------------------- */

/* Returns a quantile of the lag histogram. The `missing` copies, which never arrived, count as infinite lag. */
static double histogram_quantile_s(const uint64_t *lags, uint64_t missing, double share)
{
    uint64_t count = missing, seen = 0;
    for (size_t i = 0; i < SIM_LAG_MERGED_BUCKET_COUNT; i++) {
        count += lags[i];
    }
    double rank = ceil(share * (double)count - 1e-9);
    for (size_t i = 0; i < SIM_LAG_MERGED_BUCKET_COUNT; i++) {
        seen += lags[i];
        if (lags[i] > 0 && (double)seen >= rank) {
            return sim_lag_merged_bound_s(i);
        }
    }
    return count > 0 ? INFINITY : NAN;
}

/* The table `run` covers the whole run, so the metrics of a time window are computed from the window's histograms. */
static void compute_window_lag_metrics(struct many_run_lags *current)
{
    static const double shares[MANY_QUANTILES - 1] = {0.5, 0.9, 0.99};
    for (int i = 0; i < MANY_QUANTILES - 1; i++) {
        current->run->values[i] = histogram_quantile_s(current->lags, current->missing, shares[i]);
    }
    current->run->values[SIM_MEASURE_LAG_MAX] = current->missing > 0 ? INFINITY : current->max_s;
    current->run->values[SIM_MEASURE_MISSING] = (double)current->missing;
    current->run->copies = current->copies;
}

/* Adds the lags of the current run to its group. */
static void add_run_lags_to_group(struct many_reader *reader)
{
    struct many_run_lags *current = &reader->current;
    if (current->run == NULL) {
        return;
    }
    struct many_run_group *group = &reader->set->groups[current->run->group];
    if (reader->query->window != NULL) {
        compute_window_lag_metrics(current);
    }
    for (size_t i = 0; i < SIM_LAG_MERGED_BUCKET_COUNT; i++) {
        if (current->lags[i] > 0) {
            *SIM_APPEND_IN(sim_libc_alloc(), group->bins, group->bin_count, group->bin_capacity) =
                (struct many_histogram_bin){current->run->number, (uint16_t)i, current->lags[i]};
        }
    }
    current->run->is_distributed = true;
    *current = (struct many_run_lags){.max_s = NAN};
}

/* Parses "[[bound, count], ...]", and stops at anything else. */
static void parse_and_add_buckets(const char *text, uint64_t *lags, uint64_t *node_lags)
{
    const char *at = strchr(text, '[');
    for (at = at != NULL ? strchr(at + 1, '[') : NULL; at != NULL; at = strchr(at, '[')) {
        char *end = NULL;
        double bound_s = strtod(at + 1, &end);
        if (end == at + 1 || *end != ',') {
            return;
        }
        size_t bucket = sim_lag_nearest_merged_bucket(bound_s);
        uint64_t count = strtoull(end + 1, &end, 10);
        lags[bucket] += count;
        if (node_lags != NULL) {
            node_lags[bucket] += count;
        }
        at = end;
    }
}

/* The columns are run, node, kind, the six copy outcomes (enum sim_lag_end), max and buckets. */
static void read_lag_histogram_row(struct many_reader *reader, struct many_run *run,
                                   sqlite3_stmt *row)
{
    struct many_run_lags *current = &reader->current;
    if (run != current->run) {
        add_run_lags_to_group(reader);
    }
    current->run = run;
    struct many_run_group *group = &reader->set->groups[run->group];
    if (strcmp(many_column_text(row, 2), "refill") == 0) {
        parse_and_add_buckets(many_column_text(row, 10), group->refills, NULL);
        group->refill_missing += column_as_count(row, 3 + SIM_LAG_MISSING);
        return;
    }
    struct many_node_totals *node = find_or_add_node(reader, run, row);
    if (node->lags == NULL) {
        node->lags = sim_arena_allocate(&reader->set->arena,
                                        SIM_LAG_MERGED_BUCKET_COUNT * sizeof *node->lags);
    }
    for (int i = 0; i < SIM_LAG_END_COUNT; i++) {
        node->ends[i] += column_as_count(row, 3 + i);
        current->copies += column_as_count(row, 3 + i);
    }
    current->missing += column_as_count(row, 3 + SIM_LAG_MISSING);
    double max_s = many_column_number(row, 9, NAN);
    current->max_s = max_ignoring_nan(current->max_s, max_s);
    node->max_s = max_ignoring_nan(
        node->max_s, column_as_count(row, 3 + SIM_LAG_MISSING) > 0 ? INFINITY : max_s);
    parse_and_add_buckets(many_column_text(row, 10), current->lags, node->lags);
}

/* Older versions of replisim recorded only run, node, count, unbounded and max. */
static void read_legacy_lag_row(struct many_reader *reader, struct many_run *run, sqlite3_stmt *row)
{
    struct many_node_totals *node = find_or_add_node(reader, run, row);
    uint64_t missing = column_as_count(row, 3), count = column_as_count(row, 2);
    node->ends[SIM_LAG_MISSING] += missing;
    node->ends[SIM_LAG_ARRIVED] += count > missing ? count - missing : 0;
    node->max_s =
        max_ignoring_nan(node->max_s, missing > 0 ? INFINITY : many_column_number(row, 4, NAN));
}

/* ---- Presence, stages, transfers --------------------------------------------------------------- */

/* Reads a row with the columns: run, node, seconds down, seconds not ready, seconds behind, maximum staleness, and
 * maximum staleness while ready. */
static void read_node_availability_row(struct many_reader *reader, struct many_run *run,
                                       sqlite3_stmt *row)
{
    struct many_node_totals *node = find_or_add_node(reader, run, row);
    double behind_s = many_column_number(row, 4, 0), stalest_s = many_column_number(row, 5, NAN);
    double ready_s = many_column_number(row, 6, NAN);
    double fresh_s = reader->query->fresh_s;
    node->runs += 1;
    run->is_watched = true;
    run->is_behind = run->is_behind || (isnan(ready_s) ? behind_s > 0 : ready_s > fresh_s);
    node->down_s += many_column_number(row, 2, 0);
    node->not_ready_s += many_column_number(row, 3, 0);
    node->behind_s += behind_s;
    node->ready_stalest_s = max_ignoring_nan(node->ready_stalest_s, ready_s);
    node->stalest_s = max_ignoring_nan(node->stalest_s, stalest_s);
    if (reader->query->window == NULL) {
        double *values = run->values;
        values[SIM_MEASURE_STALE_MAX] = max_ignoring_nan(values[SIM_MEASURE_STALE_MAX], stalest_s);
        values[SIM_MEASURE_BEHIND] =
            (isnan(values[SIM_MEASURE_BEHIND]) ? 0 : values[SIM_MEASURE_BEHIND]) + behind_s;
    }
}

/* The columns are run, node, stage and seconds. */
static void read_lag_stage_row(struct many_reader *reader, struct many_run *run, sqlite3_stmt *row)
{
    const char *key = many_column_text(row, 2);
    for (int stage = 0; stage < SIM_LAG_STAGE_COUNT; stage++) {
        if (strcmp(sim_lag_stages[stage].key, key) == 0) {
            find_or_add_node(reader, run, row)->stages_s[stage] += many_column_number(row, 3, 0);
            return;
        }
    }
}

static struct many_transfer_totals *find_or_add_transfer(struct many_reader *reader,
                                                         struct many_run_group *group,
                                                         const char *server, const char *puller)
{
    for (size_t i = 0; i < group->transfer_count; i++) {
        size_t at = (reader->last_transfer + 1 + i) % group->transfer_count;
        if (strcmp(group->transfers[at].puller, puller) == 0 &&
            strcmp(group->transfers[at].server, server) == 0) {
            reader->last_transfer = at;
            return &group->transfers[at];
        }
    }
    reader->last_transfer = group->transfer_count;
    struct many_transfer_totals *pair = SIM_APPEND_IN(
        sim_libc_alloc(), group->transfers, group->transfer_count, group->transfer_capacity);
    *pair = (struct many_transfer_totals){.server = sim_arena_text(&reader->set->arena, server),
                                          .puller = sim_arena_text(&reader->set->arena, puller)};
    return pair;
}

/* Reads a row with the columns: run, serving node, pulling node, files, bytes, wasted bytes, and the numbers of refused
 * fetches, broken fetches and retries. */
static void read_transfer_row(struct many_reader *reader, struct many_run *run, sqlite3_stmt *row)
{
    struct many_transfer_totals *pair =
        find_or_add_transfer(reader, &reader->set->groups[run->group], many_column_text(row, 1),
                             many_column_text(row, 2));
    pair->files += column_as_count(row, 3);
    pair->bytes += column_as_count(row, 4);
    pair->wasted_bytes += column_as_count(row, 5);
    pair->refused += column_as_count(row, 6);
    pair->broken += column_as_count(row, 7);
    pair->retries += column_as_count(row, 8);
}

/* ---- Slow copies ------------------------------------------------------------------------------- */

/* Reads a row with the columns: run, lag, commit time, node, path, serving peer, result code of the last fetch,
 * attempts, and the durations of the six lag stages. */
static void read_slow_copy_row(struct many_reader *reader, struct many_run *run, sqlite3_stmt *row)
{
    struct many_run_group *group = &reader->set->groups[run->group];
    struct many_slow_copy slow = {.lag_s = many_column_number(row, 1, INFINITY),
                                  .committed_s = many_column_number(row, 2, NAN),
                                  .seed = run->seed};
    size_t at = group->slow_count;
    while (at > 0 &&
           (group->slow[at - 1].lag_s < slow.lag_s ||
            (group->slow[at - 1].lag_s == slow.lag_s && group->slow[at - 1].seed > slow.seed))) {
        at--;
    }
    if (at == MANY_SLOW_MAX) {
        return;
    }
    group->slow_count += group->slow_count < MANY_SLOW_MAX;
    memmove(&group->slow[at + 1], &group->slow[at], (group->slow_count - at - 1) * sizeof slow);
    slow.node = many_column_copy(reader, row, 3);
    slow.path = many_column_copy(reader, row, 4);
    slow.server = many_column_copy_or_null(reader, row, 5);
    slow.last_code = many_column_copy_or_null(reader, row, 6);
    slow.attempts = column_as_count(row, 7);
    for (int i = 0; i < SIM_LAG_STAGE_COUNT; i++) {
        slow.stages_s[i] = many_column_number(row, 8 + i, 0);
    }
    group->slow[at] = slow;
}

/* ---- Remarks ----------------------------------------------------------------------------------- */

/* The columns are run, reason, releases, warnings, warnings_first and VIOLATED. In older results some are null, and
 * the run is assumed to have the release of its group. */
static void read_run_warnings_row(struct many_reader *reader, struct many_run *run,
                                  sqlite3_stmt *row)
{
    struct many_run_group *group = &reader->set->groups[run->group];
    json_t *result = json_pack(
        "{so* ss* so* si}", "releases", json_loads(many_column_text(row, 2), 0, NULL), "release",
        many_setting(group, "release"), "warnings", json_loads(many_column_text(row, 3), 0, NULL),
        "warnings_first", sqlite3_column_int(row, 4));
    report_remarks_add(&group->remarks, group->scenario, result);
    report_remarks_add(&reader->set->remarks, group->scenario, result);
    json_decref(result);
    if (run->is_failed && run->reason == NULL) {
        run->reason = many_column_copy_or_null(reader, row, 1);
        run->violated = many_column_copy_or_null(reader, row, 5);
    }
}

/* Older versions of replisim stored no failure reason, so the run's first violation is used instead. */
#define FIRST_VIOLATION                                                                            \
    "CASE end WHEN 'fail' THEN (SELECT property || ': ' || detail FROM violation"                  \
    " WHERE violation.run = run.id AND NOT tolerated ORDER BY violation.number) END"

#define VIOLATED                                                                                   \
    "CASE end WHEN 'fail' THEN (SELECT group_concat(DISTINCT json_extract(value, '$.property')"    \
    " || '=' || coalesce(json_extract(value, '$.rank'), '')) FROM document, json_each(result,"     \
    " '$.violations') WHERE document.run = run.id AND NOT json_extract(value, '$.tolerated')) END"

static void read_releases_and_warnings(struct many_reader *reader)
{
    for_each_row_by_run(
        reader,
        many_has_column(reader, "remark", "run")
            ? "SELECT id, coalesce(reason, " FIRST_VIOLATION "), releases, warnings,"
              " warnings_first, " VIOLATED
              " FROM run LEFT JOIN remark ON remark.run = run.id ORDER BY id"
            : "SELECT id, " FIRST_VIOLATION ", NULL, NULL, NULL, " VIOLATED " FROM run ORDER BY id",
        NULL, read_run_warnings_row);
}

/* ---- All tables -------------------------------------------------------------------------------- */

/* The queries for the per-run tables. Each gets the name of the time window (--window) as its SQL parameter. */
static const struct {
    const char *table, *sql;
    many_run_row_fn *take;
} parts[] = {
    {"lag_part",
     "SELECT run, node, kind, arrived, after_story, superseded, deleted, missing, retired, max,"
     " buckets FROM lag_part WHERE stretch = ?1",
     read_lag_histogram_row},
    {"presence",
     "SELECT run, node, down_seconds, not_ready_seconds, behind_seconds, stalest_seconds,"
     " ready_stalest_seconds FROM presence",
     read_node_availability_row},
    {"stage", "SELECT run, node, stage, seconds FROM stage WHERE stretch = ?1", read_lag_stage_row},
    {"transfer",
     "SELECT run, server, puller, files, bytes, wasted_bytes, refused, broken, retries"
     " FROM transfer",
     read_transfer_row},
    {"slow_copy",
     "SELECT run, lag_seconds, committed_seconds, node, path, server, last_code, attempts, down,"
     " unheard, queued, failed, transfer, verify FROM slow_copy WHERE ?1 = '' OR EXISTS"
     " (SELECT 1 FROM stretch WHERE stretch.run = slow_copy.run AND name = ?1"
     " AND committed_seconds >= from_seconds AND committed_seconds < to_seconds)",
     read_slow_copy_row},
};

void many_read_run_detail_tables(struct many_reader *reader)
{
    const char *window = reader->query->window;
    reader->current = (struct many_run_lags){.max_s = NAN};
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (many_has_column(reader, parts[i].table, "run")) {
            for_each_row_by_run(reader, parts[i].sql, window != NULL ? window : "", parts[i].take);
            add_run_lags_to_group(reader);
        }
    }
    if (window == NULL) {
        for_each_row_by_run(reader,
                            many_has_column(reader, "lag_part", "run")
                                ? "SELECT run, node, count, unbounded, max FROM lag WHERE NOT"
                                  " EXISTS (SELECT 1 FROM lag_part WHERE lag_part.run = lag.run)"
                                : "SELECT run, node, count, unbounded, max FROM lag",
                            NULL, read_legacy_lag_row);
    }
    read_releases_and_warnings(reader);
}
