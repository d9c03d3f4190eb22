#include <stdlib.h>

#include "sim/base/csv.h"
#include "sim/lag/copies_internal.h"

static void report_windows(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    size_t count = copies->windows.count;
    report->windows = sim_lag_report_alloc_rows(report, count, sizeof report->windows[0]);
    report->window_count = count;
    for (size_t row = 0; row < count; row += 1) {
        bool is_last = row == 0 || row + 1 == count;
        report->windows[row] = (struct sim_lag_window){
            .name = sim_lag_report_copy_text(report, copies->windows.items[row].name),
            .from_s = lag_scenario_time_s(copies, copies->windows.items[row].from_ns),
            .to_s = lag_scenario_time_s(copies, is_last ? copies->over_ns
                                                        : copies->windows.items[row + 1].from_ns),
        };
    }
}

void sim_lag_copies_report(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    RP_ASSERT(copies->is_closed);
    report_windows(copies, report);
    lag_report_statistics(copies, report);
    lag_report_slowest_copies(copies, report);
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
    int order = lag_compare_copies(left->version, left->node, right->version, right->node);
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
