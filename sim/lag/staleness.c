#include "sim/lag/staleness.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/base/json_value.h"
#include "sim/base/memory.h"

/* The files that a node has been missing since the same moment. */
struct missing_file_batch {
    rp_time_ns since_ns;
    uint64_t file_count; /* how many files of the batch are still missing */
};

/* The state of a node from `at_ns` until its next state change. */
struct node_state_change {
    rp_time_ns at_ns;
    rp_time_ns since_ns; /* since when the oldest missing file has been missing, or RP_TIME_NEVER */
    rp_time_ns ready_ns; /* when the node became ready; valid in SIM_NODE_READY */
    enum sim_node_says state;
};

/* The totals over a node's state changes. The time of a maximum is valid only if that is above 0. */
struct staleness_totals {
    double max_s, ready_max_s;
    rp_time_ns max_at_ns, ready_max_at_ns;
    bool was_ready;
    rp_time_ns behind_ns, not_ready_ns, down_ns;
};

#define FOLD_MOMENT_COUNT 64

struct node_staleness {
    /* owned; indexed by file: 1 + the number of its batch in `batches`, or 0 if the node has the file */
    uint32_t *batch_of;
    size_t file_max;
    struct missing_file_batch *batches; /* owned; oldest first; those before `first` are empty */
    size_t first, batch_count, batch_max;
    uint32_t number;                   /* the batch number of batches[0] */
    struct node_state_change *moments; /* owned */
    size_t moment_count, moment_max;
    struct staleness_totals folded; /* of the state changes that were dropped from `moments` */
    rp_time_ns caught_up_ns; /* when the last file arrived that was missing at the end, or 0 */
};

struct sim_staleness {
    const struct rp_alloc *alloc; /* borrowed */
    struct node_staleness *nodes; /* owned */
    size_t node_count, node_max;
    bool is_over, keeps_history;
    rp_time_ns end_ns;
};

struct sim_staleness *sim_staleness_new(const struct rp_alloc *alloc)
{
    struct sim_staleness *stale = sim_allocate(alloc, sizeof *stale);
    stale->alloc = alloc;
    return stale;
}

void sim_staleness_free(struct sim_staleness *stale)
{
    if (stale == NULL) {
        return;
    }
    for (size_t number = 0; number < stale->node_count; number += 1) {
        rp_release(stale->alloc, stale->nodes[number].batch_of);
        rp_release(stale->alloc, stale->nodes[number].batches);
        rp_release(stale->alloc, stale->nodes[number].moments);
    }
    rp_release(stale->alloc, stale->nodes);
    rp_release(stale->alloc, stale);
}

void sim_staleness_keep_history(struct sim_staleness *stale)
{
    stale->keeps_history = true;
}

/* ---- Intervals --------------------------------------------------------------------------------- */

/* A time interval in which the node's state and oldest missing file stay the same, so staleness only grows. */
struct staleness_interval {
    rp_time_ns from_ns, to_ns, since_ns;
    rp_time_ns ready_since_ns; /* since when the node was ready without that file */
    enum sim_node_says state;
};

static struct staleness_interval staleness_interval_at(const struct sim_staleness *stale,
                                                       const struct node_staleness *node,
                                                       size_t row)
{
    const struct node_state_change *moment = &node->moments[row];
    bool is_last = row + 1 == node->moment_count;
    return (struct staleness_interval){
        .from_ns = moment->at_ns,
        .to_ns = is_last ? stale->end_ns : moment[1].at_ns,
        .since_ns = moment->since_ns,
        .ready_since_ns = moment->since_ns > moment->ready_ns ? moment->since_ns : moment->ready_ns,
        .state = moment->state,
    };
}

/* Returns the time at which the node starts to count as behind (SIM_STALENESS_FRESH_NS in staleness.h), or the
 * interval's end if that does not happen within the interval. */
static rp_time_ns behind_since_ns(const struct staleness_interval *interval)
{
    rp_time_ns stale_ns = rp_time_add(interval->ready_since_ns, SIM_STALENESS_FRESH_NS);
    if (interval->state != SIM_NODE_READY || stale_ns >= interval->to_ns) {
        return interval->to_ns;
    }
    return stale_ns > interval->from_ns ? stale_ns : interval->from_ns;
}

static double staleness_s(rp_time_ns since_ns, rp_time_ns at_ns)
{
    return since_ns >= at_ns ? 0 : (double)(at_ns - since_ns) / 1e9;
}

/* Adds the node's first `count` intervals to the totals. */
static void add_intervals(const struct sim_staleness *stale, const struct node_staleness *node,
                          size_t count, struct staleness_totals *totals)
{
    for (size_t row = 0; row < count; row += 1) {
        struct staleness_interval interval = staleness_interval_at(stale, node, row);
        rp_time_ns length_ns = interval.to_ns - interval.from_ns;
        double oldest_s = staleness_s(interval.since_ns, interval.to_ns);
        if (interval.state != SIM_NODE_ABSENT && oldest_s > totals->max_s) {
            totals->max_s = oldest_s;
            totals->max_at_ns = interval.to_ns;
        }
        const double ready_s = staleness_s(interval.ready_since_ns, interval.to_ns);
        if (interval.state == SIM_NODE_READY && ready_s > totals->ready_max_s) {
            totals->ready_max_s = ready_s;
            totals->ready_max_at_ns = interval.to_ns;
        }
        totals->was_ready |= interval.state == SIM_NODE_READY;
        totals->behind_ns += interval.to_ns - behind_since_ns(&interval);
        totals->not_ready_ns += interval.state == SIM_NODE_NOT_READY ? length_ns : 0;
        totals->down_ns += interval.state == SIM_NODE_DOWN ? length_ns : 0;
    }
}

/* Folds all state changes but the last two into the totals. The last may still be replaced. The one before it must be
 * of a running node, so that it shows that the node has started, and so that retiring the node cannot remove it. */
static void fold_history(const struct sim_staleness *stale, struct node_staleness *node)
{
    if (stale->keeps_history || node->moment_count < FOLD_MOMENT_COUNT) {
        return;
    }
    const struct node_state_change *kept = &node->moments[node->moment_count - 2];
    RP_ASSERT(kept[0].at_ns < kept[1].at_ns);
    if (kept->state == SIM_NODE_NOT_READY || kept->state == SIM_NODE_READY) {
        add_intervals(stale, node, node->moment_count - 2, &node->folded);
        memmove(node->moments, kept, 2 * sizeof *kept);
        node->moment_count = 2;
    }
}

/* ---- Recording --------------------------------------------------------------------------------- */

static struct node_staleness *get_or_create_node(struct sim_staleness *stale, uint64_t number)
{
    stale->nodes = sim_dense_reserve(stale->alloc, stale->nodes, &stale->node_max, number + 1,
                                     sizeof *stale->nodes);
    stale->node_count = stale->node_count > number ? stale->node_count : number + 1;
    return &stale->nodes[number];
}

static enum sim_node_says current_node_state(const struct node_staleness *node)
{
    return node->moment_count == 0 ? SIM_NODE_ABSENT : node->moments[node->moment_count - 1].state;
}

static rp_time_ns oldest_missing_since_ns(const struct node_staleness *node)
{
    return node->first == node->batch_count ? RP_TIME_NEVER : node->batches[node->first].since_ns;
}

/* Appends a state change to the node's history. It replaces an earlier change with the same timestamp. */
static void record_state_change(const struct sim_staleness *stale, struct node_staleness *node,
                                enum sim_node_says state, rp_time_ns now_ns)
{
    struct node_state_change moment = {now_ns, oldest_missing_since_ns(node), now_ns, state};
    if (node->moment_count != 0 && node->moments[node->moment_count - 1].at_ns == now_ns) {
        node->moment_count -= 1;
    }
    const struct node_state_change *last =
        node->moment_count == 0 ? NULL : &node->moments[node->moment_count - 1];
    if (last != NULL && last->since_ns == moment.since_ns && last->state == state) {
        return;
    }
    if (last != NULL && last->state == state) {
        moment.ready_ns = last->ready_ns;
    }
    *SIM_APPEND_IN(stale->alloc, node->moments, node->moment_count, node->moment_max) = moment;
    fold_history(stale, node);
}

/* Drops the batches at the front whose files have all arrived, and compacts the array once they fill half of it. */
static void drop_empty_batches(struct node_staleness *node)
{
    while (node->first < node->batch_count && node->batches[node->first].file_count == 0) {
        node->first += 1;
    }
    if (node->first * 2 > node->batch_count) {
        node->batch_count -= node->first;
        node->number += (uint32_t)node->first;
        memmove(node->batches, node->batches + node->first,
                node->batch_count * sizeof *node->batches);
        node->first = 0;
    }
}

static void add_missing_file(const struct sim_staleness *stale, struct node_staleness *node,
                             uint32_t file, rp_time_ns now_ns)
{
    if (node->batch_count == node->first ||
        node->batches[node->batch_count - 1].since_ns != now_ns) {
        SIM_APPEND_IN(stale->alloc, node->batches, node->batch_count, node->batch_max)->since_ns =
            now_ns;
    }
    node->batches[node->batch_count - 1].file_count += 1;
    node->batch_of = sim_dense_reserve(stale->alloc, node->batch_of, &node->file_max,
                                       (size_t)file + 1, sizeof *node->batch_of);
    node->batch_of[file] = node->number + (uint32_t)node->batch_count;
}

void sim_staleness_lacks(struct sim_staleness *stale, uint64_t number, uint32_t file,
                         bool is_lacking, rp_time_ns now_ns)
{
    if (stale->is_over && is_lacking) {
        return;
    }
    struct node_staleness *node = get_or_create_node(stale, number);
    if ((file < node->file_max && node->batch_of[file] != 0) == is_lacking) {
        return;
    }
    if (is_lacking) {
        add_missing_file(stale, node, file, now_ns);
    } else {
        node->batches[node->batch_of[file] - 1 - node->number].file_count -= 1;
        node->batch_of[file] = 0;
        drop_empty_batches(node);
    }
    if (!stale->is_over) {
        record_state_change(stale, node, current_node_state(node), now_ns);
    } else if (node->first == node->batch_count) {
        node->caught_up_ns = now_ns;
    }
}

void sim_staleness_says(struct sim_staleness *stale, uint64_t number, enum sim_node_says state,
                        rp_time_ns now_ns)
{
    if (stale->is_over) {
        return;
    }
    struct node_staleness *node = get_or_create_node(stale, number);
    for (size_t row = node->first;
         row < node->batch_count && current_node_state(node) == SIM_NODE_ABSENT; row += 1) {
        node->batches[row].since_ns = now_ns; /* Staleness counts from the first start. */
    }
    record_state_change(stale, node, state, now_ns);
}

void sim_staleness_retire_node(struct sim_staleness *stale, uint64_t number)
{
    struct node_staleness *node = get_or_create_node(stale, number);
    while (node->moment_count > 1 && current_node_state(node) == SIM_NODE_DOWN &&
           node->moments[node->moment_count - 2].state == SIM_NODE_DOWN) {
        node->moment_count -= 1;
    }
    if (current_node_state(node) == SIM_NODE_DOWN) {
        node->moments[node->moment_count - 1].state = SIM_NODE_ABSENT;
    }
}

void sim_staleness_end(struct sim_staleness *stale, rp_time_ns now_ns)
{
    stale->is_over = true;
    stale->end_ns = now_ns;
}

/* ---- Reading ----------------------------------------------------------------------------------- */

static bool has_started(const struct node_staleness *node)
{
    size_t row = 0;
    while (row < node->moment_count && node->moments[row].state == SIM_NODE_ABSENT) {
        row += 1;
    }
    return row < node->moment_count;
}

/* Returns the node's row of `staleness`. `max_at` is null if it never missed a file, and `ready_max` if it was never
 * ready. `ready_max_at` is null if it never missed a file while it was ready. */
static json_t *summarize_node_staleness(const struct sim_staleness *stale,
                                        const struct node_staleness *node)
{
    struct staleness_totals totals = node->folded;
    add_intervals(stale, node, node->moment_count, &totals);
    const double max_at_s = totals.max_s > 0 ? (double)totals.max_at_ns / 1e9 : NAN;
    const double ready_max_s = totals.was_ready ? totals.ready_max_s : NAN;
    const double ready_max_at_s = ready_max_s > 0 ? (double)totals.ready_max_at_ns / 1e9 : NAN;
    return json_pack("{sf so so so sf sf sf}", "max", totals.max_s, "max_at",
                     sim_json_real(max_at_s), "ready_max", sim_json_real(ready_max_s),
                     "ready_max_at", sim_json_real(ready_max_at_s), "behind",
                     (double)totals.behind_ns / 1e9, "not_ready", (double)totals.not_ready_ns / 1e9,
                     "down", (double)totals.down_ns / 1e9);
}

/* Returns how much staler the node may have become after the scenario, or NULL if it was missing nothing then. */
static json_t *describe_end(const struct sim_staleness *stale, const struct node_staleness *node)
{
    const struct node_state_change *last = &node->moments[node->moment_count - 1];
    if (last->state == SIM_NODE_ABSENT || last->since_ns == RP_TIME_NEVER) {
        return NULL;
    }
    return json_pack(
        "{sf so}", "staleness_s", staleness_s(last->since_ns, stale->end_ns), "after_s",
        sim_json_real(node->caught_up_ns == 0 ? INFINITY
                                              : staleness_s(stale->end_ns, node->caught_up_ns)));
}

void sim_staleness_report(const struct sim_staleness *stale, const struct rp_view *names,
                          struct sim_lag_report *report)
{
    report->staleness = json_object();
    for (size_t number = 0; number < stale->node_count; number += 1) {
        if (has_started(&stale->nodes[number])) {
            char *name = sim_copy_view(names[number]);
            json_t *row = summarize_node_staleness(stale, &stale->nodes[number]);
            json_object_set_new(row, "at_end", describe_end(stale, &stale->nodes[number]));
            json_object_set_new(report->staleness, name, row);
            free(name);
        }
    }
}

/* ---- CSV files ------------------------------------------------------------------------------- */

static void write_staleness_csv_row(rp_time_ns at_ns, rp_time_ns since_ns, struct rp_view name,
                                    FILE *file)
{
    sim_csv_write_escaped_bytes(name, file);
    (void)fprintf(file, ",%.9f,%.9f\n", (double)at_ns / 1e9, staleness_s(since_ns, at_ns));
}

/* Writes a node's staleness over time as the end points of straight segments. A point that two segments share is
 * written once. */
static void write_node_staleness_csv(const struct sim_staleness *stale,
                                     const struct node_staleness *node, struct rp_view name,
                                     FILE *file)
{
    bool is_joined = false;
    for (size_t row = 0; row < node->moment_count;) {
        struct staleness_interval line = staleness_interval_at(stale, node, row);
        row += 1;
        if (line.state == SIM_NODE_ABSENT) {
            is_joined = false;
            continue;
        }
        while (row < node->moment_count && node->moments[row].since_ns == line.since_ns &&
               node->moments[row].state != SIM_NODE_ABSENT) {
            line.to_ns = staleness_interval_at(stale, node, row).to_ns;
            row += 1;
        }
        if (!is_joined) {
            write_staleness_csv_row(line.from_ns, line.since_ns, name, file);
        }
        write_staleness_csv_row(line.to_ns, line.since_ns, name, file);
        is_joined =
            row < node->moment_count && staleness_s(line.since_ns, line.to_ns) ==
                                            staleness_s(node->moments[row].since_ns, line.to_ns);
    }
}

int sim_staleness_write_curves(const struct sim_staleness *stale, const struct rp_view *names,
                               FILE *file)
{
    RP_ASSERT(stale->keeps_history);
    (void)fputs("node,time_s,staleness_s\n", file);
    for (size_t number = 0; number < stale->node_count; number += 1) {
        write_node_staleness_csv(stale, &stale->nodes[number], names[number], file);
    }
    return ferror(file) ? RP_ERR_IO : 0;
}

/* A row of lanes.csv: a period that a node spent in one state. The row is extended until the state changes. */
struct state_timeline_row {
    const char *state; /* NULL if no row is open */
    rp_time_ns from_ns, to_ns;
};

static void flush_timeline_row(struct state_timeline_row *lane, struct rp_view name, FILE *file)
{
    if (lane->state != NULL && lane->from_ns < lane->to_ns) {
        sim_csv_write_escaped_bytes(name, file);
        (void)fprintf(file, ",%.9f,%.9f,%s\n", (double)lane->from_ns / 1e9,
                      (double)lane->to_ns / 1e9, lane->state);
    }
    lane->state = NULL;
}

static void extend_timeline_row(struct state_timeline_row *lane, const char *state,
                                rp_time_ns from_ns, rp_time_ns to_ns, struct rp_view name,
                                FILE *file)
{
    if (from_ns == to_ns) {
        return;
    }
    if (lane->state != state) {
        flush_timeline_row(lane, name, file);
        *lane = (struct state_timeline_row){state, from_ns, to_ns};
    }
    lane->to_ns = to_ns;
}

static void write_node_timeline(const struct sim_staleness *stale,
                                const struct node_staleness *node, struct rp_view name, FILE *file)
{
    static const char *const states[] = {NULL, "down", "not-ready", "ready"};
    static const char behind[] = "behind";
    struct state_timeline_row lane = {.state = NULL};
    for (size_t row = 0; row < node->moment_count; row += 1) {
        struct staleness_interval interval = staleness_interval_at(stale, node, row);
        rp_time_ns behind_ns = behind_since_ns(&interval);
        extend_timeline_row(&lane, states[interval.state], interval.from_ns, behind_ns, name, file);
        extend_timeline_row(&lane, behind, behind_ns, interval.to_ns, name, file);
    }
    flush_timeline_row(&lane, name, file);
}

int sim_staleness_write_timelines(const struct sim_staleness *stale, const struct rp_view *names,
                                  FILE *file)
{
    RP_ASSERT(stale->keeps_history);
    (void)fputs("node,from_s,to_s,state\n", file);
    for (size_t number = 0; number < stale->node_count; number += 1) {
        write_node_timeline(stale, &stale->nodes[number], names[number], file);
    }
    return ferror(file) ? RP_ERR_IO : 0;
}
