#include "reports/run/stages.h"

#include <stdlib.h>

#include "reports/run/format.h"
#include "reports/run/gnuplot.h"

static int order_of_lags(const void *left_pointer, const void *right_pointer)
{
    const struct report_sample *left = *(const struct report_sample *const *)left_pointer;
    const struct report_sample *right = *(const struct report_sample *const *)right_pointer;
    if (left->lag_s != right->lag_s) {
        return left->lag_s < right->lag_s ? -1 : 1;
    }
    return (left > right) - (left < right); /* as in the file */
}

/* Copies that arrived, fastest first. */
static size_t collect(const struct report_run *run, const struct report_sample **sorted)
{
    size_t count = 0;
    for (size_t row = 0; row < run->sample_count; row += 1) {
        if (run->samples[row].lag_s >= 0) {
            sorted[count++] = &run->samples[row];
        }
    }
    qsort((void *)sorted, count, sizeof(const struct report_sample *), order_of_lags);
    return count;
}

/* False: they took no time at all. */
static bool sum_up(const struct report_sample *const *copies, size_t count,
                   struct report_group *group)
{
    double total_s = 0;
    for (size_t row = 0; row < count; row += 1) {
        for (size_t stage = 0; stage < REPORT_STAGE_COUNT; stage += 1) {
            group->shares[stage] += copies[row]->stages_s[stage];
            total_s += copies[row]->stages_s[stage];
        }
    }
    for (size_t stage = 0; stage < REPORT_STAGE_COUNT && total_s > 0; stage += 1) {
        group->shares[stage] /= total_s;
    }
    group->copy_count = count;
    group->slowest_s = copies[count - 1]->lag_s;
    return total_s > 0;
}

size_t report_stages_group(const struct report_run *run,
                           struct report_group groups_out[REPORT_GROUPS_MAX])
{
    static const struct {
        const char *name, *last_name; /* of few copies the last group is an earlier one */
        size_t percent;               /* of all copies, up to its slowest one */
    } bounds[REPORT_GROUPS_MAX] = {{"fastest half", "all", 50},
                                   {"next 40 %", "slowest half", 90},
                                   {"next 9 %", "slowest 10 %", 99},
                                   {"", "slowest 1 %", 100}};
    size_t group_count = 0, from = 0;
    const struct report_sample **sorted =
        run->has_stages ? calloc(run->sample_count + 1, sizeof(const struct report_sample *))
                        : NULL;
    size_t count = sorted == NULL ? 0 : collect(run, sorted);
    for (size_t row = 0; row < REPORT_GROUPS_MAX; row += 1) {
        size_t to = (count * bounds[row].percent + 99) / 100;
        struct report_group group = {.name =
                                         to == count ? bounds[row].last_name : bounds[row].name};
        if (from < to && sum_up(sorted + from, to - from, &group)) {
            groups_out[group_count++] = group;
        }
        from = to;
    }
    free((void *)sorted);
    return group_count;
}

void report_stages_write_data(const struct report_group *groups, size_t count, FILE *script)
{
    (void)fprintf(script, "group_count = %zu\narray group_names[%d]\narray group_bounds[%d]\n",
                  count, REPORT_GROUPS_MAX, REPORT_GROUPS_MAX);
    for (size_t row = 0; row < count; row += 1) {
        char slowest[REPORT_QUANTITY_BYTES];
        report_format_seconds(groups[row].slowest_s, slowest);
        (void)fprintf(script, "group_names[%zu] = '%s'\ngroup_bounds[%zu] = 'up to %s'\n", row + 1,
                      groups[row].name, row + 1, slowest);
    }
    (void)fputs("$shares << EOD\n", script);
    for (size_t row = 0; row < count; row += 1) {
        double from = 0;
        for (size_t stage = 0; stage < REPORT_STAGE_COUNT; stage += 1) {
            double to = from + groups[row].shares[stage];
            (void)fprintf(script, "%zu %.6f %.6f %zu\n", row, 100 * from, 100 * to, stage);
            from = to;
        }
    }
    (void)fputs("EOD\n", script);
}
