#include "reports/lag/many.h"

#include <math.h>
#include <stdlib.h>

#include "reports/lag/many_internal.h"
#include "sim/base/printable.h"

const char *many_copy_printable(struct many_result_set *set, const char *text)
{
    char *printable = sim_printable_copy(text);
    for (char *at = strpbrk(printable, "\n\t"); at != NULL; at = strpbrk(at, "\n\t")) {
        *at = ' ';
    }
    char *line = sim_escape_to_one_line(printable);
    const char *kept = sim_arena_text(&set->arena, line);
    free(line);
    free(printable);
    return kept;
}

static int compare_runs(const void *left_pointer, const void *right_pointer)
{
    const struct many_run *left = left_pointer, *right = right_pointer;
    if (left->group != right->group) {
        return left->group < right->group ? -1 : 1;
    }
    if (left->seed != right->seed) {
        return left->seed < right->seed ? -1 : 1;
    }
    return (left->source > right->source) - (left->source < right->source);
}

void many_sort_runs(struct many_result_set *set)
{
    if (set->run_count > 1) {
        qsort(set->runs, set->run_count, sizeof *set->runs, compare_runs);
    }
}

size_t many_collect_metric_values(const struct many_result_set *set,
                                  const struct many_run_group *group, enum sim_measure measure,
                                  double *values_out)
{
    size_t count = 0;
    for (size_t i = 0; i < group->run_count; i++) {
        values_out[count] = set->runs[group->first_run + i].values[measure];
        count += isnan(values_out[count]) ? 0 : 1;
    }
    return count;
}

void many_clear(struct many_result_set *set)
{
    for (size_t i = 0; i < set->group_count; i++) {
        struct many_run_group *group = &set->groups[i];
        free(group->nodes);
        free(group->transfers);
        free(group->bins);
        free((void *)group->notes);
        free(group->settings);
        report_remarks_clear(&group->remarks);
    }
    report_remarks_clear(&set->remarks);
    free(set->runs);
    free(set->groups);
    if (set->source_count > 0) {
        rp_table_clear(&set->group_indices);
        rp_arena_clear(&set->arena);
    }
    *set = (struct many_result_set){0};
}
