/* Reports the copies of a run: counts, quantiles and histograms, of all copies and by node and window, and lag.csv. */
#include <float.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/base/json_value.h"
#include "sim/lag/copies_internal.h"

static double seconds(rp_time_ns span_ns)
{
    return span_ns == RP_TIME_NEVER ? INFINITY : (double)span_ns / 1e9;
}

/* Converts a time to seconds since the scenario began. */
static double scenario_time_s(const struct sim_lag_copies *copies, rp_time_ns time_ns)
{
    return time_ns >= copies->zero_ns ? seconds(time_ns - copies->zero_ns)
                                      : -seconds(copies->zero_ns - time_ns);
}

static json_t *view_json(struct rp_view view)
{
    char *text = sim_copy_view(view);
    json_t *json = sim_json_text(text);
    free(text);
    return json;
}

/* ---- Sorting ---------------------------------------------------------------------------------- */

/* A finished file copy and its sort key. */
struct copy_sort_entry {
    uint64_t key;
    const struct lag_ended_copy *ended;
};

/* One pass of the radix sort: sorts stably by the key's byte at bit offset `shift`. */
static void radix_sort_pass(const struct copy_sort_entry *from, size_t count, unsigned shift,
                            struct copy_sort_entry *to)
{
    size_t places[UINT8_MAX + 2] = {0};
    for (size_t row = 0; row < count; row += 1) {
        places[(uint8_t)(from[row].key >> shift) + 1] += 1;
    }
    for (size_t byte = 1; byte <= UINT8_MAX; byte += 1) {
        places[byte] += places[byte - 1];
    }
    for (size_t row = 0; row < count; row += 1) {
        to[places[(uint8_t)(from[row].key >> shift)]++] = from[row];
    }
}

/* Sorts stably and in linear time. Takes ownership of `members` and returns the sorted array. */
static struct copy_sort_entry *radix_sort(struct copy_sort_entry *members, size_t count)
{
    struct copy_sort_entry *spare = sim_calloc(count + 1, sizeof *spare);
    uint64_t differing = 0;
    for (size_t row = 0; row < count; row += 1) {
        differing |= members[row].key ^ members[0].key;
    }
    for (unsigned shift = 0; shift < 64; shift += 8) {
        if ((uint8_t)(differing >> shift) != 0) {
            struct copy_sort_entry *from = members;
            radix_sort_pass(from, count, shift, spare);
            members = spare;
            spare = from;
        }
    }
    free(spare);
    return members;
}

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
static struct copy_sort_entry *list_by_lag(const struct sim_lag_copies *copies)
{
    struct copy_sort_entry *members = sim_calloc(copies->ended.count + 1, sizeof *members);
    rank_nodes_by_label(copies);
    for (size_t row = 0; row < copies->ended.count; row += 1) {
        members[row] =
            (struct copy_sort_entry){copies->ended.items[row].lag_ns, &copies->ended.items[row]};
    }
    return radix_sort(members, copies->ended.count);
}

/* Removes the refetches of lost files, and returns the number of the other copies. */
static size_t drop_refills(struct copy_sort_entry *members, size_t count)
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
static struct copy_sort_entry make_sort_entry(size_t window, const struct lag_ended_copy *ended)
{
    return (struct copy_sort_entry){(uint64_t)window << WINDOW_SHIFT |
                                        (uint64_t)ended->node->rank << NODE_SHIFT | ended->kind,
                                    ended};
}

/* Returns how many leading members have the same key, apart from its lowest `shift` bits. */
static size_t group_size(const struct copy_sort_entry *members, size_t count, unsigned shift)
{
    size_t size = 1;
    while (size < count && members[size].key >> shift == members[0].key >> shift) {
        size += 1;
    }
    return size;
}

/* ---- Statistics of copies that are sorted by lag ------------------------------------------------ */

uint64_t sim_lag_count(const struct sim_lag_statistics *sums)
{
    uint64_t count = 0;
    for (size_t end = 0; end < SIM_LAG_END_COUNT; end += 1) {
        count += sums->ends[end];
    }
    return count;
}

/* A file copy has no lag if its version was superseded or deleted, or its node was stopped for good, because its
 * arrival time is then unknown. */
static uint64_t count_with_lag(const struct sim_lag_statistics *sums)
{
    return sums->ends[SIM_LAG_ARRIVED] + sums->ends[SIM_LAG_AFTER_STORY] +
           sums->ends[SIM_LAG_MISSING];
}

/* Returns the nearest-rank quantile of the first `count` lags, or NAN if there are none. */
static double quantile(const struct copy_sort_entry *members, uint64_t count, unsigned percent)
{
    return count == 0 ? NAN : seconds(members[(count * percent + 99) / 100 - 1].ended->lag_ns);
}

static struct sim_lag_statistics summarize(const struct copy_sort_entry *members, size_t count)
{
    struct sim_lag_statistics sums = {0};
    for (size_t row = 0; row < count; row += 1) {
        sums.ends[members[row].ended->end] += 1;
    }
    sums.p50_s = quantile(members, count_with_lag(&sums), 50);
    sums.p90_s = quantile(members, count_with_lag(&sums), 90);
    sums.p99_s = quantile(members, count_with_lag(&sums), 99);
    sums.max_s = quantile(members, count_with_lag(&sums), 100);
    return sums;
}

static void set_outcome_counts(json_t *object, const struct sim_lag_statistics *sums)
{
    for (size_t end = 0; end < SIM_LAG_END_COUNT; end += 1) {
        json_object_set_new(object, sim_lag_end_keys[end], sim_json_count(sums->ends[end]));
    }
}

/* Quantiles are null when no copy has a lag, because 0 would claim instant replication. */
static void set_quantiles(json_t *object, const struct sim_lag_statistics *sums)
{
    bool is_known = count_with_lag(sums) != 0;
    json_object_set_new(object, "p50", is_known ? sim_json_real(sums->p50_s) : json_null());
    json_object_set_new(object, "p90", is_known ? sim_json_real(sums->p90_s) : json_null());
    json_object_set_new(object, "p99", is_known ? sim_json_real(sums->p99_s) : json_null());
    json_object_set_new(object, "max", is_known ? sim_json_real(sums->max_s) : json_null());
}

/* The JSON key `unbounded` is an older name for `missing`, the count of file copies that never arrived. */
static void set_totals(json_t *object, const struct sim_lag_statistics *sums)
{
    json_object_set_new(object, "count", sim_json_count(sim_lag_count(sums)));
    json_object_set_new(object, "unbounded", sim_json_count(sums->ends[SIM_LAG_MISSING]));
    set_quantiles(object, sums);
}

/* Counts the copies that arrived in a histogram, which uses every `step`-th bucket bound of lag_format.h. The last of
 * `bucket_max` buckets also holds all longer lags. Empty buckets are not listed. */
static void set_buckets(json_t *object, const struct copy_sort_entry *members, size_t count,
                        size_t step, size_t bucket_max)
{
    json_t *list = json_array();
    for (size_t bucket = 0, row = 0; row < count && members[row].ended->lag_ns != RP_TIME_NEVER;
         bucket += 1) {
        const double bound_s = sim_lag_bucket_upper_bound_s(bucket * step);
        const double limit_s = bucket + 1 == bucket_max ? DBL_MAX : bound_s;
        const size_t first = row;
        while (row < count && seconds(members[row].ended->lag_ns) <= limit_s) {
            row += 1;
        }
        if (row > first) {
            json_array_append_new(list, json_pack("[fI]", bound_s, (json_int_t)(row - first)));
        }
    }
    json_object_set_new(object, "buckets", list);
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
                              json_pack("{so so so}", "name", view_json(window->name), "from_s",
                                        sim_json_real(scenario_time_s(copies, window->from_ns)),
                                        "to_s", sim_json_real(scenario_time_s(copies, to_ns))));
    }
    return list;
}

/* Lists each file copy once for the whole scenario and once for its named time window, sorted by window, node, kind and
 * then lag. */
static struct copy_sort_entry *list_by_window(const struct sim_lag_copies *copies,
                                              const struct copy_sort_entry *by_lag,
                                              size_t *count_out)
{
    struct copy_sort_entry *members = sim_calloc(copies->ended.count * 2 + 1, sizeof *members);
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
    return radix_sort(members, count);
}

/* Appends a row that names the member's window and node, and returns it. */
static json_t *append_row(json_t *list, const struct sim_lag_copies *copies,
                          const struct copy_sort_entry *member)
{
    json_t *row = json_pack("{so so}", "window",
                            view_json(copies->windows.items[member->key >> WINDOW_SHIFT].name),
                            "node", view_json(member->ended->node->label));
    json_array_append_new(list, row);
    return row;
}

static json_t *parts_json(const struct sim_lag_copies *copies,
                          const struct copy_sort_entry *members, size_t count)
{
    json_t *list = json_array();
    for (size_t size; count > 0; members += size, count -= size) {
        size = group_size(members, count, 0);
        const struct sim_lag_statistics sums = summarize(members, size);
        json_t *row = append_row(list, copies, members);
        json_object_set_new(row, "kind", json_string(sim_lag_kind_keys[members->ended->kind]));
        set_outcome_counts(row, &sums);
        set_quantiles(row, &sums);
        set_buckets(row, members, size, 1, SIZE_MAX);
    }
    return list;
}

/* Sums the time spent in each replication stage, per node and time window. */
static json_t *stages_json(const struct sim_lag_copies *copies,
                           const struct copy_sort_entry *members, size_t count)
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
                                                 sim_json_real(seconds(sums_ns[stage]))));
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
            "{so so so so so so so}", "node", view_json(copy->node->label), "path",
            view_json(copy->version->path->text), "committed_s",
            sim_json_real(scenario_time_s(copies, copy->version->commit_ns)), "lag_s",
            sim_json_real(seconds(copy->lag_ns)), "server", sim_json_text(attempts->server),
            "attempts", sim_json_count(attempts->count), "last_code",
            attempts->last_code.length_bytes == 0 ? json_null() : view_json(attempts->last_code));
        for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
            json_object_set_new(row, sim_lag_stages[stage].key,
                                sim_json_real(seconds(copy->stages_ns[stage])));
        }
        json_array_append_new(list, row);
    }
    return list;
}

/* ---- Reports ---------------------------------------------------------------------------------- */

void sim_lag_copies_report(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    RP_ASSERT(copies->is_closed);
    size_t count = 0;
    struct copy_sort_entry *by_lag = list_by_lag(copies);
    struct copy_sort_entry *members = list_by_window(copies, by_lag, &count);
    report->all = summarize(by_lag, drop_refills(by_lag, copies->ended.count));
    free(by_lag);
    report->windows = windows_json(copies);
    report->parts = parts_json(copies, members, count);
    report->stages = stages_json(copies, members, drop_refills(members, count));
    report->slow_copies = slow_copies_json(copies);
    free(members);
}

json_t *sim_lag_by_node_json(const struct sim_lag_copies *copies)
{
    json_t *list = json_array();
    struct copy_sort_entry *members = list_by_lag(copies);
    const size_t count = drop_refills(members, copies->ended.count);
    for (size_t row = 0; row < count; row += 1) {
        members[row].key = members[row].ended->node->rank;
    }
    members = radix_sort(members, count);
    for (size_t first = 0, size; first < count; first += size) {
        size = group_size(members + first, count - first, 0);
        const struct sim_lag_statistics sums = summarize(members + first, size);
        json_t *row = json_pack("{so}", "node", view_json(members[first].ended->node->label));
        set_totals(row, &sums);
        set_buckets(row, members + first, size, SIM_LAG_COARSE_STEP, SIM_LAG_COARSE_BUCKET_COUNT);
        json_array_append_new(list, row);
    }
    free(members);
    return list;
}

static json_t *share_list(json_t *list)
{
    return list != NULL ? json_incref(list) : json_array();
}

json_t *sim_lag_report_json(const struct sim_lag_report *report)
{
    json_t *all = json_object();
    set_totals(all, &report->all);
    set_outcome_counts(all, &report->all);
    return json_pack("{so so so so so so so}", "lag_seconds", all, "windows",
                     share_list(report->windows), "lag_parts", share_list(report->parts),
                     "staleness",
                     report->staleness != NULL ? json_incref(report->staleness) : json_object(),
                     "transfers", share_list(report->transfers), "stages",
                     share_list(report->stages), "slow_copies", share_list(report->slow_copies));
}

void sim_lag_report_clear(struct sim_lag_report *report)
{
    json_decref(report->windows);
    json_decref(report->parts);
    json_decref(report->stages);
    json_decref(report->slow_copies);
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
    fprintf(file, ",%.9f,", scenario_time_s(copies, ended->version->commit_ns));
    if (has_arrived) {
        fprintf(file, "%.9f", seconds(ended->lag_ns));
    }
    fprintf(file, ",%.9f,%s,%s", scenario_time_s(copies, ended->from_ns),
            sim_lag_kind_keys[ended->kind], sim_lag_end_keys[ended->end]);
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT && !copies->omits_stages; stage += 1) {
        fputc(',', file);
        if (has_arrived) {
            fprintf(file, "%.9f", seconds(ended->stages_ns[stage]));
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
