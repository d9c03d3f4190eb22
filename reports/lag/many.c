#include "reports/lag/many.h"

#include <math.h>
#include <stdlib.h>

#include "protocol/base/panic.h"
#include "reports/lag/many_internal.h"
#include "sim/base/printable.h"

#define END(id, key)         [id] = (key),
#define STAGE(id, key, text) [id] = {key, text},
static const char *const ends[MANY_END_COUNT] = {MANY_END_TABLE(END)};
static const struct {
    const char *key, *text;
} stages[MANY_STAGE_COUNT] = {MANY_STAGE_TABLE(STAGE)};
#undef END
#undef STAGE

const char *many_end_key(enum many_end end)
{
    return ends[end];
}

const char *many_stage_key(enum many_stage stage)
{
    return stages[stage].key;
}

const char *many_stage_text(enum many_stage stage)
{
    return stages[stage].text;
}

#define BUCKETS_AN_OCTAVE 32

double many_bound_s(size_t bucket)
{
    return exp2((double)bucket / BUCKETS_AN_OCTAVE) * 1e-9;
}

size_t many_bucket(double bound_s)
{
    double bucket = round(log2(bound_s * 1e9) * BUCKETS_AN_OCTAVE);
    return !(bucket > 0) ? 0 : bucket < MANY_BUCKETS ? (size_t)bucket : MANY_BUCKETS - 1;
}

void *many_grow(void *list, size_t count, size_t *capacity, size_t item_bytes)
{
    if (count < *capacity) {
        return list;
    }
    size_t longer = *capacity == 0 ? 16 : *capacity * 2;
    void *grown = realloc(list, longer * item_bytes);
    if (grown != NULL) {
        *capacity = longer;
    }
    return grown;
}

void many_tidy(char **text)
{
    sim_make_printable(text);
    for (char *at = *text; at != NULL && *at != '\0'; at++) {
        *at = (char)(*at == '\n' || *at == '\t' ? ' ' : *at);
    }
    if (*text != NULL) {
        char *line = sim_one_line_copy(*text);
        RP_ASSERT(line != NULL);
        free(*text);
        *text = line;
    }
}

void many_slow_clear(struct many_slow *slow)
{
    free(slow->node);
    free(slow->path);
    free(slow->server);
    free(slow->last_code);
    *slow = (struct many_slow){0};
}

void many_group_clear(struct many_group *group)
{
    for (size_t i = 0; i < group->node_count; i++) {
        free(group->nodes[i].name);
        free(group->nodes[i].lags);
    }
    for (size_t i = 0; i < group->flow_count; i++) {
        free(group->flows[i].server);
        free(group->flows[i].puller);
    }
    for (size_t i = 0; i < group->slow_count; i++) {
        many_slow_clear(&group->slow[i]);
    }
    free(group->nodes);
    free(group->flows);
    free(group->slots);
    free(group->scenario);
    free(group->path);
    free(group->params);
    free(group->value);
    free(group->program);
    free(group->since);
    free(group->unmeasured_repeat);
    for (size_t i = 0; i < group->note_count; i++) {
        free(group->notes[i]);
    }
    free(group->notes);
    report_remarks_clear(&group->remarks);
    many_settings_clear(group);
}

void many_clear(struct many_set *set)
{
    for (size_t i = 0; i < set->run_count; i++) {
        free(set->runs[i].repeat);
        free(set->runs[i].loss);
        free(set->runs[i].reason);
    }
    for (size_t i = 0; i < set->group_count; i++) {
        many_group_clear(&set->groups[i]);
    }
    report_remarks_clear(&set->remarks);
    free(set->runs);
    free(set->groups);
    *set = (struct many_set){0};
}
