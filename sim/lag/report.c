/* Reports the copies of a run: counts, quantiles and histograms, of all copies and by node and window, and lag.csv. */
#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/lag/course.h"

/* ---- Sorting ---------------------------------------------------------------------------------- */

static int compare_labels(const void *left_pointer, const void *right_pointer)
{
    const struct lag_node *const *left = left_pointer, *const *right = right_pointer;
    return rp_view_compare((*left)->label, (*right)->label);
}

static void rank_nodes_by_label(const struct sim_lag_copies *copies)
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
}

/* Lists all copies by ascending lag. Those that did not arrive come last. */
static struct lag_entry *list_by_lag(const struct sim_lag_copies *copies)
{
    struct lag_entry *members = sim_calloc(copies->ended.count + 1, sizeof *members);
    rank_nodes_by_label(copies);
    for (size_t row = 0; row < copies->ended.count; row += 1) {
        const struct lag_ended_copy *ended = &copies->ended.items[row];
        members[row] = (struct lag_entry){ended->lag_ns, ended->lag_ns, ended,
                                          copies->is_assisted && ended->end == SIM_LAG_AFTER_STORY};
    }
    return lag_sort(members, copies->ended.count);
}

/* Removes the refetches of lost files, and returns the number of the other copies. */
static size_t drop_refills(struct lag_entry *members, size_t count)
{
    size_t kept_count = 0;
    for (size_t row = 0; row < count; row += 1) {
        members[kept_count] = members[row];
        kept_count += members[row].ended->kind != SIM_LAG_REFILL;
    }
    return kept_count;
}

/* Builds a sort key that orders copies as the report lists them: by window, node and kind. */
#define WINDOW_SHIFT 40
#define NODE_SHIFT   8
static struct lag_entry make_sort_entry(size_t window, const struct lag_ended_copy *ended)
{
    return (struct lag_entry){(uint64_t)window << WINDOW_SHIFT |
                                  (uint64_t)ended->node->rank << NODE_SHIFT | ended->kind,
                              ended->lag_ns, .ended = ended};
}

/* Returns how many leading members have the same key, apart from its lowest `shift` bits. */
static size_t group_size(const struct lag_entry *members, size_t count, unsigned shift)
{
    size_t size = 1;
    while (size < count && members[size].key >> shift == members[0].key >> shift) {
        size += 1;
    }
    return size;
}

static struct sim_lag_statistics summarize(const struct lag_entry *members, size_t count)
{
    struct sim_lag_statistics sums = {0};
    for (size_t row = 0; row < count; row += 1) {
        sums.ends[members[row].ended->end] += 1;
    }
    lag_find_quantiles(&sums, members);
    return sums;
}

static struct sim_lag_statistics summarize_refills(const struct lag_entry *by_lag, size_t count)
{
    SIM_ARRAY(struct lag_entry) refills = {0};
    for (size_t row = 0; row < count; row += 1) {
        if (by_lag[row].ended->kind == SIM_LAG_REFILL) {
            *SIM_APPEND(refills) = by_lag[row];
        }
    }
    const struct sim_lag_statistics sums = summarize(refills.items, refills.count);
    free(refills.items);
    return sums;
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

/* Lists each file copy once for the whole scenario and once for its named time window, in order of lag. */
static struct lag_entry *list_by_window(const struct sim_lag_copies *copies,
                                        const struct lag_entry *by_lag, size_t *count_out)
{
    struct lag_entry *members = sim_calloc(copies->ended.count * 2 + 1, sizeof *members);
    size_t count = 0;
    RP_ASSERT(copies->windows.count <= UINT64_MAX >> WINDOW_SHIFT);
    for (size_t row = 0; row < copies->ended.count; row += 1) {
        const struct lag_ended_copy *ended = by_lag[row].ended;
        size_t window = copies->windows.count - 1;
        while (window > 0 && copies->windows.items[window].from_ns > ended->from_ns) {
            window -= 1;
        }
        members[count++] = make_sort_entry(0, ended);
        if (window != 0) {
            members[count++] = make_sort_entry(window, ended);
        }
    }
    *count_out = count;
    return members;
}

/* Appends a row that names the member's window and node, and returns it. */
static json_t *append_row(json_t *list, const struct sim_lag_copies *copies,
                          const struct lag_entry *member)
{
    json_t *row = json_pack("{so so}", "window",
                            lag_view_json(copies->windows.items[member->key >> WINDOW_SHIFT].name),
                            "node", lag_view_json(member->ended->node->label));
    json_array_append_new(list, row);
    return row;
}

static json_t *parts_json(const struct sim_lag_copies *copies, const struct lag_entry *members,
                          size_t count)
{
    json_t *list = json_array();
    for (size_t size; count > 0; members += size, count -= size) {
        size = group_size(members, count, 0);
        const struct sim_lag_statistics sums = summarize(members, size);
        json_t *row = append_row(list, copies, members);
        json_object_set_new(row, "kind", json_string(sim_lag_kind_keys[members->ended->kind]));
        lag_set_outcomes(row, &sums);
        lag_set_quantiles(row, &sums);
        lag_set_buckets(row, members, size, 1, SIZE_MAX);
    }
    return list;
}

/* Sums the time spent in each replication stage, per node and time window. */
static json_t *stages_json(const struct sim_lag_copies *copies, const struct lag_entry *members,
                           size_t count)
{
    json_t *list = json_array();
    for (size_t size; count > 0; members += size, count -= size) {
        uint64_t copy_counts[SIM_LAG_STAGE_COUNT] = {0};
        rp_time_ns sums_ns[SIM_LAG_STAGE_COUNT] = {0};
        size = group_size(members, count, NODE_SHIFT);
        for (size_t row = 0; row < size; row += 1) {
            for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
                copy_counts[stage] += members[row].ended->stages_ns[stage] != 0;
                sums_ns[stage] += members[row].ended->stages_ns[stage];
            }
        }
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
            if (copy_counts[stage] != 0) {
                json_object_update_new(append_row(list, copies, members),
                                       json_pack("{ss so so}", "stage", sim_lag_stages[stage].key,
                                                 "copies", sim_json_count(copy_counts[stage]),
                                                 "seconds",
                                                 sim_json_real(lag_seconds(sums_ns[stage]))));
            }
        }
    }
    return list;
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
    for (size_t row = 0; row < copies->ended.count; row += 1) {
        const struct lag_ended_copy *ended = &copies->ended.items[row];
        if (ended->kind != SIM_LAG_REFILL &&
            (ended->lag_ns != RP_TIME_NEVER || ended->end == SIM_LAG_MISSING)) {
            lag_course_add(&course, ended->from_ns, ended->lag_ns);
        }
    }
    return lag_course_json(&course);
}

/* ---- Reports ---------------------------------------------------------------------------------- */

void sim_lag_copies_report(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    RP_ASSERT(copies->is_closed);
    size_t count = 0;
    struct lag_entry *by_lag = list_by_lag(copies);
    struct lag_entry *members = list_by_window(copies, by_lag, &count);
    report->refills = summarize_refills(by_lag, copies->ended.count);
    report->all = summarize(by_lag, drop_refills(by_lag, copies->ended.count));
    free(by_lag); /* The sort can reuse this memory. */
    members = lag_sort(members, count);
    report->windows = windows_json(copies);
    report->parts = parts_json(copies, members, count);
    report->stages = stages_json(copies, members, drop_refills(members, count));
    report->course = course_json(copies);
    report->slow_copies = slow_copies_json(copies);
    free(members);
}

json_t *sim_lag_by_node_json(const struct sim_lag_copies *copies)
{
    json_t *list = json_array();
    struct lag_entry *members = list_by_lag(copies);
    const size_t count = drop_refills(members, copies->ended.count);
    for (size_t row = 0; row < count; row += 1) {
        members[row].key = members[row].ended->node->rank;
    }
    members = lag_sort(members, count);
    for (size_t first = 0, size; first < count; first += size) {
        size = group_size(members + first, count - first, 0);
        const struct sim_lag_statistics sums = summarize(members + first, size);
        json_t *row = json_pack("{so}", "node", lag_view_json(members[first].ended->node->label));
        lag_set_totals(row, &sums);
        lag_set_buckets(row, members + first, size, SIM_LAG_COARSE_STEP,
                        SIM_LAG_COARSE_BUCKET_COUNT);
        json_array_append_new(list, row);
    }
    free(members);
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

/* The last tie-breaker is the pointer value. That is deterministic, because all records lie in one array, in the order
 * in which the copies ended. */
static int compare_ended_copies(const void *left_pointer, const void *right_pointer)
{
    const struct lag_ended_copy *left = *(const struct lag_ended_copy *const *)left_pointer;
    const struct lag_ended_copy *right = *(const struct lag_ended_copy *const *)right_pointer;
    int order = lag_compare_copies(left, right);
    order =
        order != 0 ? order : (left->from_ns > right->from_ns) - (left->from_ns < right->from_ns);
    order = order != 0 ? order : (int)left->kind - (int)right->kind;
    return order != 0 ? order : (left > right) - (left < right);
}

int sim_lag_write_csv(const struct sim_lag_copies *copies, FILE *file)
{
    const struct lag_ended_copy **sorted = (const struct lag_ended_copy **)sim_calloc(
        copies->ended.count + 1, sizeof(struct lag_ended_copy *));
    size_t count = 0;
    for (size_t row = 0; row < copies->ended.count; row += 1) {
        sorted[count] = &copies->ended.items[row];
        count += copies->ended.items[row].kind != SIM_LAG_REFILL;
    }
    qsort((void *)sorted, count, sizeof(struct lag_ended_copy *), compare_ended_copies);
    fputs("node,path,committed_s,lag_s,from_s,kind,end", file);
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && !copies->omits_stages; stage += 1) {
        fprintf(file, ",%s", sim_lag_stages[stage].key);
    }
    (void)fputc('\n', file);
    for (size_t row = 0; row < count; row += 1) {
        write_copy_csv_row(copies, sorted[row], file);
    }
    free((void *)sorted);
    return ferror(file) ? RP_ERR_IO : 0;
}
