#include <math.h>
#include <stdlib.h>

#include "protocol/base/error.h"
#include "sim/base/csv.h"
#include "sim/lag/copies_internal.h"

/* ---- The report ------------------------------------------------------------------------------- */

void *lag_report_rows(size_t count, size_t size_bytes)
{
    void *rows = calloc(count + 1, size_bytes);
    RP_ASSERT(rows != NULL);
    return rows;
}

char *lag_report_text(struct rp_view text)
{
    char *copy = lag_report_rows(text.length_bytes, 1);
    if (text.length_bytes != 0) {
        memcpy(copy, text.bytes, text.length_bytes);
    }
    return copy;
}

static void report_windows(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    size_t count = copies->window_count;
    report->windows = lag_report_rows(count, sizeof report->windows[0]);
    report->window_count = count;
    for (size_t row = 0; row < count; row += 1) {
        bool is_last = row == 0 || row + 1 == count;
        report->windows[row] = (struct sim_lag_window){
            .name = lag_report_text(rp_view_text(copies->windows[row].name)),
            .from_s = lag_moment(copies, copies->windows[row].from_ns),
            .to_s =
                lag_moment(copies, is_last ? copies->over_ns : copies->windows[row + 1].from_ns),
        };
    }
}

void sim_lag_copies_report(const struct sim_lag_copies *copies, struct sim_lag_report *report)
{
    RP_ASSERT(copies->is_closed);
    report_windows(copies, report);
    lag_report_sums(copies, report);
    lag_report_slow(copies, report);
}

/* ---- One by one ------------------------------------------------------------------------------- */

static struct sim_lag_copy copy_of(const struct sim_lag_copies *copies,
                                   const struct lag_ended *ended)
{
    bool is_known = ended->lag_ns != RP_TIME_NEVER || ended->end == SIM_LAG_MISSING;
    struct sim_lag_copy copy = {
        .node = ended->node->label,
        .path = ended->version->path->text,
        .committed_s = lag_moment(copies, ended->version->commit_ns),
        .from_s = lag_moment(copies, ended->from_ns),
        .lag_s = is_known ? lag_seconds(ended->lag_ns) : NAN,
        .kind = (enum sim_lag_kind)ended->kind,
        .end = (enum sim_lag_end)ended->end,
    };
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        copy.stages_s[stage] = lag_seconds(ended->stages_ns[stage]);
    }
    return copy;
}

bool sim_lag_next_copy(const struct sim_lag_copies *copies, size_t *cursor,
                       struct sim_lag_copy *copy_out)
{
    while (*cursor < copies->ended_count) {
        const struct lag_ended *ended = &copies->ended[*cursor];
        *cursor += 1;
        if (ended->kind != SIM_LAG_REFILL) {
            *copy_out = copy_of(copies, ended);
            return true;
        }
    }
    return false;
}

/* ---- lag.csv ---------------------------------------------------------------------------------- */

/* In seconds; those of a copy that did not arrive are left empty. */
static void write_stages(const struct sim_lag_copy *copy, FILE *file)
{
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        (void)fputc(',', file);
        if (isfinite(copy->lag_s)) {
            fprintf(file, "%.9f", copy->stages_s[stage]);
        }
    }
    (void)fputc('\n', file);
}

static int write_copy(struct sim_lag_copy copy, FILE *file)
{
    int error = 0;
    sim_csv_name(copy.node, file);
    fputc(',', file);
    sim_csv_name(copy.path, file);
    fprintf(file, ",%.9f,", copy.committed_s);
    if (isfinite(copy.lag_s)) {
        fprintf(file, "%.9f", copy.lag_s);
    }
    fprintf(file, ",%.9f,%s,%s", copy.from_s, sim_lag_kind_key(copy.kind),
            sim_lag_end_key(copy.end));
    write_stages(&copy, file);
    return error;
}

/* All lie in one array, in the order in which they ended, and that decides last. */
static int order_of_ended(const void *left_pointer, const void *right_pointer)
{
    const struct lag_ended *left = *(const struct lag_ended *const *)left_pointer;
    const struct lag_ended *right = *(const struct lag_ended *const *)right_pointer;
    int order = lag_order(left->version, left->node, right->version, right->node);
    order =
        order != 0 ? order : (left->from_ns > right->from_ns) - (left->from_ns < right->from_ns);
    order = order != 0 ? order : (int)left->kind - (int)right->kind;
    return order != 0 ? order : (left > right) - (left < right);
}

int sim_lag_write_csv(const struct sim_lag_copies *copies, FILE *file)
{
    const struct lag_ended **sorted =
        (const struct lag_ended **)lag_report_rows(copies->ended_count, sizeof(struct lag_ended *));
    size_t count = 0;
    int error = 0;
    for (size_t row = 0; row < copies->ended_count; row += 1) {
        sorted[count] = &copies->ended[row];
        count += copies->ended[row].kind != SIM_LAG_REFILL;
    }
    qsort((void *)sorted, count, sizeof(struct lag_ended *), order_of_ended);
    fputs("node,path,committed_s,lag_s,from_s,kind,end", file);
    for (size_t stage = 0; stage < SIM_LAG_STAGE_COUNT; stage += 1) {
        fprintf(file, ",%s", sim_lag_stage_key((enum sim_lag_stage)stage));
    }
    (void)fputc('\n', file);
    for (size_t row = 0; row < count && error == 0; row += 1) {
        error = write_copy(copy_of(copies, sorted[row]), file);
    }
    free((void *)sorted);
    return error == 0 && ferror(file) ? RP_ERR_IO : error;
}
