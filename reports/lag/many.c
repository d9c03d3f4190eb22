#include "reports/lag/many.h"

#include <stdlib.h>

#include "reports/lag/many_internal.h"
#include "sim/base/printable.h"

void many_make_printable(char **text)
{
    sim_make_printable(text);
    for (char *at = *text; at != NULL && *at != '\0'; at++) {
        *at = (char)(*at == '\n' || *at == '\t' ? ' ' : *at);
    }
    if (*text != NULL) {
        char *line = sim_one_line_copy(*text);
        free(*text);
        *text = line;
    }
}

void many_slow_copy_clear(struct many_slow_copy *slow)
{
    free(slow->node);
    free(slow->path);
    free(slow->server);
    free(slow->last_code);
    *slow = (struct many_slow_copy){0};
}

void many_group_clear(struct many_group *group)
{
    for (size_t i = 0; i < group->node_count; i++) {
        free(group->nodes[i].name);
        free(group->nodes[i].lags);
    }
    for (size_t i = 0; i < group->transfer_count; i++) {
        free(group->transfers[i].server);
        free(group->transfers[i].puller);
    }
    for (size_t i = 0; i < group->slow_count; i++) {
        many_slow_copy_clear(&group->slow[i]);
    }
    free(group->nodes);
    free(group->transfers);
    free(group->bins);
    free(group->scenario);
    free(group->path);
    free(group->params);
    free(group->value);
    free(group->program);
    free(group->commit_time);
    free(group->unmeasured_repeat);
    for (size_t i = 0; i < group->note_count; i++) {
        free(group->notes[i]);
    }
    free(group->notes);
    report_remarks_clear(&group->remarks);
    for (size_t i = 0; i < group->setting_count; i++) {
        free(group->settings[i].name);
        free(group->settings[i].value);
    }
    free(group->settings);
}

void many_run_clear(struct many_run *run)
{
    free(run->repeat);
    free(run->loss);
    free(run->reason);
}

void many_clear(struct many_set *set)
{
    for (size_t i = 0; i < set->run_count; i++) {
        many_run_clear(&set->runs[i]);
    }
    for (size_t i = 0; i < set->group_count; i++) {
        many_group_clear(&set->groups[i]);
    }
    report_remarks_clear(&set->remarks);
    free(set->runs);
    free(set->groups);
    *set = (struct many_set){0};
}
