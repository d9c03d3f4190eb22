/* What hangs on the runs of a file: lags by node, presence, stages, transfers, slow copies. Rows come run by run. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "reports/lag/many_internal.h"
#include "reports/lag/settings.h"

/* The run of a row, or NULL: it is not in the set, or another file had it. */
static struct many_run *run_of(struct many_reader *reader, sqlite3_stmt *row)
{
    int64_t id = sqlite3_column_int64(row, 0);
    size_t at = id >= 0 && (uint64_t)id < reader->run_id_end ? reader->runs[id] : SIZE_MAX;
    return at == SIZE_MAX ? NULL : &reader->set->runs[at];
}

static uint64_t column_count(sqlite3_stmt *row, int column)
{
    int64_t count = sqlite3_column_int64(row, column);
    return count > 0 ? (uint64_t)count : 0;
}

static const char *column_text(sqlite3_stmt *row, int column)
{
    const char *text = (const char *)sqlite3_column_text(row, column);
    return text != NULL ? text : "";
}

/* Nodes come in the same order in each run: the search begins behind the last one. NULL: no memory. */
static struct many_node *find_node(struct many_reader *reader, struct many_group *group,
                                   const char *name)
{
    for (size_t i = 0; i < group->node_count; i++) {
        size_t at = (reader->last_node + 1 + i) % group->node_count;
        if (strcmp(group->nodes[at].name, name) == 0) {
            reader->last_node = at;
            return &group->nodes[at];
        }
    }
    struct many_node *nodes =
        many_grow(group->nodes, group->node_count, &group->node_capacity, sizeof *nodes);
    char *copy = strdup(name);
    if (nodes == NULL || copy == NULL) {
        free(copy);
        return NULL;
    }
    group->nodes = nodes;
    reader->last_node = group->node_count;
    nodes[group->node_count] =
        (struct many_node){.name = copy, .max_s = NAN, .stalest_s = NAN, .ready_stalest_s = NAN};
    return &nodes[group->node_count++];
}

/* The greater of two, of which either may be unknown. */
static double greatest(double left, double right)
{
    return isnan(left) || right > left ? right : left;
}

/* ---- Lags -------------------------------------------------------------------------------------- */

/* A quantile of what arrived and of `missing` copies behind it. */
static double quantile(const uint64_t *lags, uint64_t missing, double share)
{
    uint64_t count = missing, seen = 0;
    for (size_t i = 0; i < MANY_BUCKETS; i++) {
        count += lags[i];
    }
    double rank = ceil(share * (double)count - 1e-9);
    for (size_t i = 0; i < MANY_BUCKETS; i++) {
        seen += lags[i];
        if (lags[i] > 0 && (double)seen >= rank) {
            return many_bound_s(i);
        }
    }
    return count > 0 ? INFINITY : NAN;
}

/* A run's own figures are of its whole story; those of a window are made from its parts. */
static void judge_window(struct many_gathered *gathered)
{
    static const double shares[MANY_QUANTILES - 1] = {0.5, 0.9, 0.99};
    for (int i = 0; i < MANY_QUANTILES - 1; i++) {
        gathered->run->values[i] = quantile(gathered->lags, gathered->missing, shares[i]);
    }
    gathered->run->values[SIM_MEASURE_LAG_MAX] = gathered->missing > 0 ? INFINITY : gathered->max_s;
    gathered->run->values[SIM_MEASURE_MISSING] = (double)gathered->missing;
    gathered->run->copies = gathered->copies;
}

/* Hands over what was gathered of a run. */
static int end_run(struct many_reader *reader)
{
    struct many_gathered *gathered = &reader->gathered;
    if (gathered->run == NULL) {
        return MANY_OK;
    }
    struct many_group *group = &reader->set->groups[gathered->run->group];
    if (reader->query->window != NULL) {
        judge_window(gathered);
    }
    for (size_t i = 0; i < MANY_BUCKETS; i++) {
        if (gathered->lags[i] > 0) {
            struct many_slot *slots =
                many_grow(group->slots, group->slot_count, &group->slot_capacity, sizeof *slots);
            if (slots == NULL) {
                return MANY_ERR_NOMEM;
            }
            group->slots = slots;
            slots[group->slot_count++] =
                (struct many_slot){gathered->run->number, (uint16_t)i, gathered->lags[i]};
        }
    }
    gathered->run->is_distributed = true;
    *gathered = (struct many_gathered){.max_s = NAN};
    return MANY_OK;
}

/* [[bound, count], ...], as it is written; anything else ends it. */
static void add_buckets(const char *text, uint64_t *lags, uint64_t *node_lags)
{
    const char *at = strchr(text, '[');
    for (at = at != NULL ? strchr(at + 1, '[') : NULL; at != NULL; at = strchr(at, '[')) {
        char *end = NULL;
        double bound_s = strtod(at + 1, &end);
        if (end == at + 1 || *end != ',') {
            return;
        }
        size_t bucket = many_bucket(bound_s);
        uint64_t count = strtoull(end + 1, &end, 10);
        lags[bucket] += count;
        if (node_lags != NULL) {
            node_lags[bucket] += count;
        }
        at = end;
    }
}

/* run, node, kind, six ends, max, buckets */
static int take_part(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run *run = run_of(reader, row);
    struct many_gathered *gathered = &reader->gathered;
    if (run == NULL) {
        return MANY_OK;
    }
    if (run != gathered->run && end_run(reader) != MANY_OK) {
        return MANY_ERR_NOMEM;
    }
    gathered->run = run;
    struct many_group *group = &reader->set->groups[run->group];
    if (strcmp(column_text(row, 2), "refill") == 0) {
        add_buckets(column_text(row, 10), group->refills, NULL);
        group->refill_missing += column_count(row, 3 + MANY_NEVER);
        return MANY_OK;
    }
    struct many_node *node = find_node(reader, group, column_text(row, 1));
    if (node != NULL && node->lags == NULL) {
        node->lags = calloc(MANY_BUCKETS, sizeof *node->lags);
    }
    if (node == NULL || node->lags == NULL) {
        return MANY_ERR_NOMEM;
    }
    for (int i = 0; i < MANY_END_COUNT; i++) {
        node->ends[i] += column_count(row, 3 + i);
        gathered->copies += column_count(row, 3 + i);
    }
    gathered->missing += column_count(row, 3 + MANY_NEVER);
    double max_s = many_column_number(row, 9, NAN);
    gathered->max_s = greatest(gathered->max_s, max_s);
    node->max_s = greatest(node->max_s, column_count(row, 3 + MANY_NEVER) > 0 ? INFINITY : max_s);
    add_buckets(column_text(row, 10), gathered->lags, node->lags);
    return MANY_OK;
}

/* run, node, count, unbounded, max: of programs that did not say more */
static int take_older_lag(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run *run = run_of(reader, row);
    struct many_node *node =
        run == NULL ? NULL
                    : find_node(reader, &reader->set->groups[run->group], column_text(row, 1));
    if (node != NULL) {
        uint64_t missing = column_count(row, 3), count = column_count(row, 2);
        node->ends[MANY_NEVER] += missing;
        node->ends[MANY_ARRIVED] += count > missing ? count - missing : 0;
        node->max_s =
            greatest(node->max_s, missing > 0 ? INFINITY : many_column_number(row, 4, NAN));
    }
    return run != NULL && node == NULL ? MANY_ERR_NOMEM : MANY_OK;
}

/* ---- Presence, stages, transfers --------------------------------------------------------------- */

/* run, node, down, not ready, behind, stalest, stalest while ready */
static int take_presence(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run *run = run_of(reader, row);
    struct many_node *node =
        run == NULL ? NULL
                    : find_node(reader, &reader->set->groups[run->group], column_text(row, 1));
    if (run == NULL || node == NULL) {
        return run == NULL ? MANY_OK : MANY_ERR_NOMEM;
    }
    double behind_s = many_column_number(row, 4, 0), stalest_s = many_column_number(row, 5, NAN);
    double ready_s = many_column_number(row, 6, NAN);
    double fresh_s = reader->query->fresh_s;
    node->runs += 1;
    run->is_watched = true;
    run->is_behind = run->is_behind || (isnan(ready_s) ? behind_s > 0 : ready_s > fresh_s);
    node->down_s += many_column_number(row, 2, 0);
    node->not_ready_s += many_column_number(row, 3, 0);
    node->behind_s += behind_s;
    node->ready_stalest_s = greatest(node->ready_stalest_s, ready_s);
    if (isnan(node->stalest_s) || stalest_s > node->stalest_s) {
        node->stalest_s = stalest_s;
        node->stalest_seed = run->seed;
    }
    if (reader->query->window == NULL) {
        double *values = run->values;
        values[SIM_MEASURE_STALE_MAX] = greatest(values[SIM_MEASURE_STALE_MAX], stalest_s);
        values[SIM_MEASURE_BEHIND] =
            (isnan(values[SIM_MEASURE_BEHIND]) ? 0 : values[SIM_MEASURE_BEHIND]) + behind_s;
    }
    return MANY_OK;
}

static int find_stage(const char *key)
{
    int stage = 0;
    while (stage < MANY_STAGE_COUNT && strcmp(many_stage_key((enum many_stage)stage), key) != 0) {
        stage++;
    }
    return stage;
}

/* run, node, stage, seconds */
static int take_stage(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run *run = run_of(reader, row);
    int stage = find_stage(column_text(row, 2));
    if (run == NULL || stage == MANY_STAGE_COUNT) {
        return MANY_OK;
    }
    struct many_node *node =
        find_node(reader, &reader->set->groups[run->group], column_text(row, 1));
    if (node == NULL) {
        return MANY_ERR_NOMEM;
    }
    node->stages_s[stage] += many_column_number(row, 3, 0);
    return MANY_OK;
}

static struct many_flow *find_flow(struct many_reader *reader, struct many_group *group,
                                   const char *server, const char *puller)
{
    for (size_t i = 0; i < group->flow_count; i++) {
        size_t at = (reader->last_flow + 1 + i) % group->flow_count;
        if (strcmp(group->flows[at].puller, puller) == 0 &&
            strcmp(group->flows[at].server, server) == 0) {
            reader->last_flow = at;
            return &group->flows[at];
        }
    }
    struct many_flow *flows =
        many_grow(group->flows, group->flow_count, &group->flow_capacity, sizeof *flows);
    struct many_flow flow = {.server = strdup(server), .puller = strdup(puller)};
    if (flows == NULL || flow.server == NULL || flow.puller == NULL) {
        free(flow.server);
        free(flow.puller);
        return NULL;
    }
    group->flows = flows;
    reader->last_flow = group->flow_count;
    flows[group->flow_count] = flow;
    return &flows[group->flow_count++];
}

/* run, server, puller, files, bytes, wasted bytes, refused, broken, retries */
static int take_flow(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run *run = run_of(reader, row);
    if (run == NULL) {
        return MANY_OK;
    }
    struct many_flow *flow = find_flow(reader, &reader->set->groups[run->group],
                                       column_text(row, 1), column_text(row, 2));
    if (flow == NULL) {
        return MANY_ERR_NOMEM;
    }
    flow->files += column_count(row, 3);
    flow->bytes += column_count(row, 4);
    flow->wasted_bytes += column_count(row, 5);
    flow->refused += column_count(row, 6);
    flow->broken += column_count(row, 7);
    flow->retries += column_count(row, 8);
    return MANY_OK;
}

/* ---- Slow copies ------------------------------------------------------------------------------- */

/* run, lag, committed, node, path, server, last code, attempts, six stages */
static int take_slow(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run *run = run_of(reader, row);
    if (run == NULL) {
        return MANY_OK;
    }
    struct many_group *group = &reader->set->groups[run->group];
    struct many_slow slow = {.lag_s = many_column_number(row, 1, INFINITY),
                             .committed_s = many_column_number(row, 2, NAN),
                             .seed = run->seed};
    size_t at = group->slow_count;
    while (at > 0 &&
           (group->slow[at - 1].lag_s < slow.lag_s ||
            (group->slow[at - 1].lag_s == slow.lag_s && group->slow[at - 1].seed > slow.seed))) {
        at--;
    }
    if (at == MANY_SLOW_MAX) {
        return MANY_OK;
    }
    if (group->slow_count == MANY_SLOW_MAX) {
        many_slow_clear(&group->slow[--group->slow_count]);
    }
    memmove(&group->slow[at + 1], &group->slow[at], (group->slow_count - at) * sizeof slow);
    group->slow_count += 1;
    slow.node = many_column_copy(row, 3);
    slow.path = many_column_copy(row, 4);
    slow.server = many_column_copy(row, 5);
    slow.last_code = many_column_copy(row, 6);
    slow.attempts = column_count(row, 7);
    for (int i = 0; i < MANY_STAGE_COUNT; i++) {
        slow.stages_s[i] = many_column_number(row, 8 + i, 0);
    }
    group->slow[at] = slow;
    return slow.node == NULL || slow.path == NULL ? MANY_ERR_NOMEM : MANY_OK;
}

/* ---- Remarks ----------------------------------------------------------------------------------- */

/* run, reason, releases, warnings, warnings_first. Runs of older programs have nulls, and the release of their group. */
static int take_remark(struct many_reader *reader, sqlite3_stmt *row)
{
    struct many_run *run = run_of(reader, row);
    if (run == NULL) {
        return MANY_OK;
    }
    struct many_group *group = &reader->set->groups[run->group];
    json_t *result = json_pack(
        "{so* ss* so* si}", "releases", json_loads(column_text(row, 2), 0, NULL), "release",
        many_setting(group, "release"), "warnings", json_loads(column_text(row, 3), 0, NULL),
        "warnings_first", sqlite3_column_int(row, 4));
    report_remarks_add(&group->remarks, group->scenario, result);
    report_remarks_add(&reader->set->remarks, group->scenario, result);
    json_decref(result);
    if (run->is_failed && run->reason == NULL) {
        run->reason = many_column_copy(row, 1);
    }
    return MANY_OK;
}

/* The first violation stands in for the reason of a run of an older program. */
#define FIRST_VIOLATION                                                                            \
    "CASE end WHEN 'fail' THEN (SELECT property || ': ' || detail FROM violation"                  \
    " WHERE violation.run = run.id AND NOT tolerated ORDER BY violation.number) END"

static int read_remarks(struct many_reader *reader)
{
    return many_each(
        reader,
        many_has_table(reader, "remark")
            ? "SELECT id, coalesce(reason, " FIRST_VIOLATION "), releases, warnings,"
              " warnings_first FROM run LEFT JOIN remark ON remark.run = run.id ORDER BY id"
            : "SELECT id, " FIRST_VIOLATION ", NULL, NULL, NULL FROM run ORDER BY id",
        NULL, take_remark);
}

/* ---- All of it --------------------------------------------------------------------------------- */

/* Each has the name of the stretch as its parameter. */
static const struct {
    const char *table, *sql;
    int (*take)(struct many_reader *reader, sqlite3_stmt *row);
} parts[] = {
    {"lag_part",
     "SELECT run, node, kind, arrived, after_story, superseded, deleted, missing, retired, max,"
     " buckets FROM lag_part WHERE stretch = ?1",
     take_part},
    {"presence",
     "SELECT run, node, down_seconds, not_ready_seconds, behind_seconds, stalest_seconds,"
     " ready_stalest_seconds FROM presence",
     take_presence},
    {"stage", "SELECT run, node, stage, seconds FROM stage WHERE stretch = ?1", take_stage},
    {"transfer",
     "SELECT run, server, puller, files, bytes, wasted_bytes, refused, broken, retries"
     " FROM transfer",
     take_flow},
    {"slow_copy",
     "SELECT run, lag_seconds, committed_seconds, node, path, server, last_code, attempts, down,"
     " unheard, queued, failed, transfer, verify FROM slow_copy WHERE ?1 = '' OR EXISTS"
     " (SELECT 1 FROM stretch WHERE stretch.run = slow_copy.run AND name = ?1"
     " AND committed_seconds >= from_seconds AND committed_seconds < to_seconds)",
     take_slow},
};

int many_read_parts(struct many_reader *reader)
{
    const char *stretch = reader->query->window != NULL ? reader->query->window : "";
    bool is_newer = many_has_table(reader, "lag_part");
    int status = MANY_OK;
    reader->gathered = (struct many_gathered){.max_s = NAN};
    for (size_t i = 0; i < sizeof parts / sizeof parts[0] && status == MANY_OK; i++) {
        if (many_has_table(reader, parts[i].table)) {
            status = many_each(reader, parts[i].sql, stretch, parts[i].take);
            status = status == MANY_OK ? end_run(reader) : status;
        }
    }
    if (status == MANY_OK && reader->query->window == NULL) {
        status =
            many_each(reader,
                      is_newer ? "SELECT run, node, count, unbounded, max FROM lag WHERE NOT"
                                 " EXISTS (SELECT 1 FROM lag_part WHERE lag_part.run = lag.run)"
                               : "SELECT run, node, count, unbounded, max FROM lag",
                      NULL, take_older_lag);
    }
    return status == MANY_OK ? read_remarks(reader) : status;
}
