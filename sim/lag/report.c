/* Reports the copies of a run: counts, quantiles and histograms, of all copies and by node and window, and lag.csv. */
#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/lag/course.h"

/* ---- Groups ----------------------------------------------------------------------------------- */

static int compare_labels(const void *left_pointer, const void *right_pointer)
{
    const struct lag_node *const *left = left_pointer, *const *right = right_pointer;
    return rp_view_compare((*left)->label, (*right)->label);
}

/* Returns the number of nodes. */
static size_t rank_nodes_by_label(const struct sim_lag_copies *copies)
{
    struct lag_node **nodes =
        (struct lag_node **)sim_calloc(copies->nodes.max + 1, sizeof(struct lag_node *));
    size_t cursor = 0;
    uint32_t count = 0;
    while ((nodes[count] = sim_dense_next(&copies->nodes, &cursor)) != NULL) {
        count += 1;
    }
    qsort((void *)nodes, count, sizeof(struct lag_node *), compare_labels);
    for (uint32_t rank = 0; rank < count; rank += 1) {
        nodes[rank]->rank = rank;
    }
    free((void *)nodes);
    return count;
}

/* The copies that one row of a report describes. Only their lags are kept, for the exact quantiles. */
struct group {
    size_t window;
    const struct lag_node *node;
    enum sim_lag_kind kind;
    struct sim_lag_statistics sums;
    SIM_ARRAY(struct lag_entry) lags;
    uint64_t stage_counts[SIM_LAG_STAGE_COUNT];
    rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT];
};

/* Returns a node's group, and creates it if it is new. `groups` is ordered by window, node and kind. */
static struct group *get_group(struct sim_dense *groups, size_t node_count, size_t window,
                               const struct lag_node *node, enum sim_lag_kind kind)
{
    RP_ASSERT(node->rank < node_count);
    const size_t number = (window * node_count + node->rank) * SIM_LAG_KIND_COUNT + kind;
    struct group *group = sim_dense_get(groups, number);
    if (group == NULL) {
        group = sim_allocate(sim_libc_alloc(), sizeof *group);
        *group = (struct group){.window = window, .node = node, .kind = kind};
        sim_dense_put(sim_libc_alloc(), groups, number, group);
    }
    return group;
}

static void add_lag(struct group *group, const struct sim_lag_copies *copies,
                    const struct lag_ended_copy *copy)
{
    group->sums.ends[copy->end] += 1;
    *SIM_APPEND(group->lags) =
        (struct lag_entry){copy->lag_ns, copies->is_assisted && copy->end == SIM_LAG_AFTER_STORY};
}

static void sort_lags(struct group *group)
{
    group->lags.items = lag_sort(group->lags.items, group->lags.count);
    lag_find_quantiles(&group->sums, group->lags.items);
}

/* Summarizes either the refetches of lost files, or all other copies. */
static struct sim_lag_statistics summarize(const struct sim_lag_copies *copies, bool is_refill)
{
    struct group group = {0};
    struct lag_ended_copy copy;
    for (size_t cursor = 0; lag_next_ended(copies, &cursor, &copy);) {
        if ((copy.kind == SIM_LAG_REFILL) == is_refill) {
            add_lag(&group, copies, &copy);
        }
    }
    sort_lags(&group);
    free(group.lags.items);
    return group.sums;
}

static double find_first_refill_s(const struct sim_lag_copies *copies)
{
    rp_time_ns first_ns = RP_TIME_NEVER;
    struct lag_ended_copy copy;
    for (size_t cursor = 0; lag_next_ended(copies, &cursor, &copy);) {
        if (copy.kind != SIM_LAG_ORDINARY && copy.from_ns >= copies->zero_ns &&
            copy.from_ns < first_ns) {
            first_ns = copy.from_ns;
        }
    }
    return first_ns == RP_TIME_NEVER ? INFINITY : lag_scenario_time_s(copies, first_ns);
}

/* Stages are not reported by kind, so the group of ordinary copies also has those of fills. Refills have none. */
static void add_to_window(const struct sim_lag_copies *copies, struct sim_dense *groups,
                          size_t node_count, size_t window, const struct lag_ended_copy *copy)
{
    add_lag(get_group(groups, node_count, window, copy->node, copy->kind), copies, copy);
    struct group *ordinary = get_group(groups, node_count, window, copy->node, SIM_LAG_ORDINARY);
    for (size_t stage = 0; copy->kind != SIM_LAG_REFILL && stage < SIM_LAG_STAGE_COUNT;
         stage += 1) {
        ordinary->stage_counts[stage] += copy->stages_ns[stage] != 0;
        ordinary->stages_ns[stage] += copy->stages_ns[stage];
    }
}

/* Counts each copy once for the whole scenario and once for its named time window. Copies end in about the order in
 * which they began, so the search for the window starts at that of the previous copy. */
static struct sim_dense group_by_window(const struct sim_lag_copies *copies)
{
    const struct lag_window *windows = copies->windows.items;
    const size_t node_count = rank_nodes_by_label(copies);
    struct sim_dense groups = {0};
    struct lag_ended_copy copy;
    for (size_t cursor = 0, window = 0; lag_next_ended(copies, &cursor, &copy);) {
        while (window + 1 < copies->windows.count && windows[window + 1].from_ns <= copy.from_ns) {
            window += 1;
        }
        while (window > 0 && windows[window].from_ns > copy.from_ns) {
            window -= 1;
        }
        add_to_window(copies, &groups, node_count, 0, &copy);
        if (window != 0) {
            add_to_window(copies, &groups, node_count, window, &copy);
        }
    }
    return groups;
}

/* ---- Tables ----------------------------------------------------------------------------------- */

/* The first window is the whole scenario. Each other one lasts until the next begins. */
static json_t *windows_json(const struct sim_lag_copies *copies)
{
    json_t *list = json_array();
    for (size_t row = 0; row < copies->windows.count; row += 1) {
        const struct lag_window *window = &copies->windows.items[row];
        const rp_time_ns to_ns =
            row == 0 || row + 1 == copies->windows.count ? copies->over_ns : window[1].from_ns;
        json_array_append_new(list,
                              json_pack("{so so so}", "name", lag_view_json(window->name), "from_s",
                                        sim_json_real(lag_scenario_time_s(copies, window->from_ns)),
                                        "to_s", sim_json_real(lag_scenario_time_s(copies, to_ns))));
    }
    return list;
}

/* Appends a row that names the group's window and node, and returns it. */
static json_t *append_row(json_t *list, const struct sim_lag_copies *copies,
                          const struct group *group)
{
    json_t *row =
        json_pack("{so so}", "window", lag_view_json(copies->windows.items[group->window].name),
                  "node", lag_view_json(group->node->label));
    json_array_append_new(list, row);
    return row;
}

/* Adds the group's rows to `parts` and `stages`, and frees its lags. */
static void report_group(const struct sim_lag_copies *copies, struct group *group,
                         struct sim_lag_report *report)
{
    if (group->lags.count != 0) {
        json_t *row = append_row(report->parts, copies, group);
        sort_lags(group);
        json_object_set_new(row, "kind", json_string(sim_lag_kind_keys[group->kind]));
        lag_set_outcomes(row, &group->sums);
        lag_set_quantiles(row, &group->sums);
        lag_set_buckets(row, group->lags.items, group->lags.count, 1, SIZE_MAX);
        free(group->lags.items);
    }
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        if (group->stage_counts[stage] != 0) {
            json_t *row = append_row(report->stages, copies, group);
            json_object_set_new(row, "stage", json_string(sim_lag_stages[stage].key));
            json_object_set_new(row, "copies", sim_json_count(group->stage_counts[stage]));
            json_object_set_new(row, "seconds",
                                sim_json_real(lag_seconds(group->stages_ns[stage])));
        }
    }
}

static json_t *slow_copies_json(const struct sim_lag_copies *copies)
{
    json_t *list = json_array();
    for (size_t index = 0; index < copies->slow_count; index += 1) {
        const struct lag_ended_copy *copy = &copies->slow[index].copy;
        const struct lag_fetch_attempts *attempts = &copies->slow[index].attempts;
        json_t *row = json_pack(
            "{so so so so so so so}", "node", lag_view_json(copy->node->label), "path",
            lag_view_json(copy->version->path->text), "committed_s",
            sim_json_real(lag_scenario_time_s(copies, copy->version->commit_ns)), "lag_s",
            sim_json_real(lag_seconds(copy->lag_ns)), "server", sim_json_text(attempts->server),
            "attempts", sim_json_count(attempts->count), "last_code",
            attempts->last_code.length_bytes == 0 ? json_null()
                                                  : lag_view_json(attempts->last_code));
        json_object_set_new(row, "from_s", json_real(lag_scenario_time_s(copies, copy->from_ns)));
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
            json_object_set_new(row, sim_lag_stages[stage].key,
                                sim_json_real(lag_seconds(copy->stages_ns[stage])));
        }
        json_array_append_new(list, row);
    }
    return list;
}

static json_t *course_json(const struct sim_lag_copies *copies)
{
    struct lag_course course = {.copies = copies};
    struct lag_ended_copy copy;
    for (size_t cursor = 0; lag_next_ended(copies, &cursor, &copy);) {
        if (copy.kind != SIM_LAG_REFILL &&
            (copy.lag_ns != RP_TIME_NEVER || copy.end == SIM_LAG_MISSING)) {
            lag_course_add(&course, copy.from_ns, copy.lag_ns);
        }
    }
    return lag_course_json(&course);
}

/* ---- Reports ---------------------------------------------------------------------------------- */

void sim_lag_copies_report(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    RP_ASSERT(copies->is_closed);
    report->refills = summarize(copies, true);
    report->all = summarize(copies, false);
    report->first_refill_s = find_first_refill_s(copies);
    report->windows = windows_json(copies);
    report->course = course_json(copies);
    report->slow_copies = slow_copies_json(copies);
    report->parts = json_array();
    report->stages = json_array();
    struct sim_dense groups = group_by_window(copies);
    size_t cursor = 0;
    for (struct group *group; (group = sim_dense_next(&groups, &cursor)) != NULL;) {
        report_group(copies, group, report);
    }
    sim_dense_release_all(sim_libc_alloc(), &groups);
}

json_t *sim_lag_by_node_json(const struct sim_lag_copies *copies)
{
    json_t *list = json_array();
    const size_t node_count = rank_nodes_by_label(copies);
    struct sim_dense groups = {0};
    struct lag_ended_copy copy;
    for (size_t cursor = 0; lag_next_ended(copies, &cursor, &copy);) {
        if (copy.kind != SIM_LAG_REFILL) {
            add_lag(get_group(&groups, node_count, 0, copy.node, SIM_LAG_ORDINARY), copies, &copy);
        }
    }
    size_t cursor = 0;
    for (struct group *group; (group = sim_dense_next(&groups, &cursor)) != NULL;) {
        json_t *row = json_pack("{so}", "node", lag_view_json(group->node->label));
        sort_lags(group);
        lag_set_totals(row, &group->sums);
        lag_set_buckets(row, group->lags.items, group->lags.count, SIM_LAG_COARSE_STEP,
                        SIM_LAG_COARSE_BUCKET_COUNT);
        json_array_append_new(list, row);
        free(group->lags.items);
    }
    sim_dense_release_all(sim_libc_alloc(), &groups);
    return list;
}

json_t *sim_lag_report_json(const struct sim_lag_report *report)
{
    return json_pack(
        "{so so so so so so so so}", "lag_seconds", lag_summary_json(&report->all),
        "refill_seconds", lag_summary_json(&report->refills), "windows",
        lag_share_list(report->windows), "lag_parts", lag_share_list(report->parts), "staleness",
        report->staleness != NULL ? json_incref(report->staleness) : json_object(), "transfers",
        lag_share_list(report->transfers), "stages", lag_share_list(report->stages), "slow_copies",
        lag_share_list(report->slow_copies));
}

void sim_lag_report_clear(struct sim_lag_report *report)
{
    json_decref(report->windows);
    json_decref(report->parts);
    json_decref(report->stages);
    json_decref(report->slow_copies);
    json_decref(report->course);
    json_decref(report->staleness);
    json_decref(report->transfers);
    *report = (struct sim_lag_report){0};
}

/* ---- lag.csv ---------------------------------------------------------------------------------- */

/* Writes one row of lag.csv. The lag and stage columns stay empty for a file copy that did not arrive. */
static void write_copy_csv_row(const struct sim_lag_copies *copies,
                               const struct lag_ended_copy *ended, FILE *file)
{
    bool has_arrived = ended->lag_ns != RP_TIME_NEVER;
    sim_csv_write_escaped_bytes(ended->node->label, file);
    fputc(',', file);
    sim_csv_write_escaped_bytes(ended->version->path->text, file);
    fprintf(file, ",%.9f,", lag_scenario_time_s(copies, ended->version->commit_ns));
    if (has_arrived) {
        fprintf(file, "%.9f", lag_seconds(ended->lag_ns));
    }
    fprintf(file, ",%.9f,%s,%s", lag_scenario_time_s(copies, ended->from_ns),
            sim_lag_kind_keys[ended->kind], sim_lag_end_keys[ended->end]);
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && !copies->omits_stages; stage += 1) {
        fputc(',', file);
        if (has_arrived) {
            fprintf(file, "%.9f", lag_seconds(ended->stages_ns[stage]));
        }
    }
    fputc('\n', file);
}

/* A row of lag.csv. The last tie-breaker is the order in which the copies ended. */
struct csv_row {
    struct lag_ended_copy copy;
    size_t cursor;
};

static int compare_csv_rows(const void *left_pointer, const void *right_pointer)
{
    const struct csv_row *left_row = left_pointer, *right_row = right_pointer;
    const struct lag_ended_copy *left = &left_row->copy, *right = &right_row->copy;
    int order = lag_compare_copies(left, right);
    order =
        order != 0 ? order : (left->from_ns > right->from_ns) - (left->from_ns < right->from_ns);
    order = order != 0 ? order : (int)left->kind - (int)right->kind;
    return order != 0
               ? order
               : (left_row->cursor > right_row->cursor) - (left_row->cursor < right_row->cursor);
}

int sim_lag_write_csv(const struct sim_lag_copies *copies, FILE *file)
{
    SIM_ARRAY(struct csv_row) rows = {0};
    for (struct csv_row row = {0}; lag_next_ended(copies, &row.cursor, &row.copy);) {
        if (row.copy.kind != SIM_LAG_REFILL) {
            *SIM_APPEND(rows) = row;
        }
    }
    if (rows.count != 0) {
        qsort(rows.items, rows.count, sizeof *rows.items, compare_csv_rows);
    }
    fputs("node,path,committed_s,lag_s,from_s,kind,end", file);
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && !copies->omits_stages; stage += 1) {
        fprintf(file, ",%s", sim_lag_stages[stage].key);
    }
    (void)fputc('\n', file);
    for (size_t row = 0; row < rows.count; row += 1) {
        write_copy_csv_row(copies, &rows.items[row].copy, file);
    }
    free(rows.items);
    return ferror(file) ? RP_ERR_IO : 0;
}
