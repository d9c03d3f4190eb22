#include "sim/search/sweep/run.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
#include "sim/result/expect.h"
#include "sim/base/memory.h"

struct end_row {
    const char *name;
    int code;
};

#define END_ROW(name, text, code) {text, code},
static const struct end_row ends[SWEEP_END_COUNT] = {SWEEP_END_TABLE(END_ROW)};
#undef END_ROW

const char *sweep_end_name(enum sweep_end end)
{
    return ends[end].name;
}

bool sweep_end_parse(const char *name, enum sweep_end *end_out)
{
    for (int end = 0; end < SWEEP_END_COUNT; end++) {
        if (strcmp(ends[end].name, name) == 0) {
            *end_out = (enum sweep_end)end;
            return true;
        }
    }
    return false;
}

int sweep_end_code(enum sweep_end end)
{
    return ends[end].code;
}

int sweep_end_gravity(enum sweep_end end)
{
    static const int gravity_of_code[] = {0, 2, 1, 3};
    return gravity_of_code[ends[end].code];
}

bool sweep_run_violation(const struct sweep_run *run, size_t *at, struct sweep_violation *out)
{
    const json_t *list = json_object_get(run->result, "violations");
    while (*at < json_array_size(list)) {
        const json_t *row = json_array_get(list, (*at)++);
        if (!json_is_object(row) || json_is_true(json_object_get(row, "tolerated"))) {
            continue;
        }
        *out = (struct sweep_violation){.property = sim_json_get_text(row, "property"),
                                        .place = sim_json_get_text(row, "place"),
                                        .node = sim_json_get_text(row, "node"),
                                        .detail = sim_json_get_text(row, "detail"),
                                        .time_s = json_number_value(json_object_get(row, "time_s")),
                                        .pod = sim_json_get_text(row, "pod"),
                                        .is_in_final_checks =
                                            json_is_true(json_object_get(row, "final_checks"))};
        return true;
    }
    return false;
}

/* Results of older programs have no `reason`. */
static const char *reason_of(const struct sweep_run *run)
{
    struct sweep_violation first;
    size_t at = 0;
    const char *reason = sim_json_get_text(run->result, "reason");
    if (reason[0] != '\0') {
        return reason;
    }
    bool is_violated = run->end == SWEEP_END_FAIL && sweep_run_violation(run, &at, &first);
    return is_violated ? first.detail : sim_json_get_text(run->result, "error");
}

/* Returns the argument "fault_at=..." of the run, or "". The runs of --each-step differ only in that. */
static const char *fault_at_of(const struct sweep_run *run)
{
    const json_t *options = json_object_get(json_object_get(run->result, "arguments"), "options");
    for (size_t index = 0; index < json_array_size(options); index += 1) {
        const char *word = json_string_value(json_array_get(json_array_get(options, index), 1));
        if (word != NULL && strncmp(word, "fault_at=", strlen("fault_at=")) == 0) {
            return word;
        }
    }
    return "";
}

void sweep_reason_add(struct sweep_reason *reason, const struct sweep_run *run)
{
    const json_t *lost = json_object_get(json_object_get(run->result, "lost"), "count");
    int cost = json_number_value(lost) > 0 ? SIM_RANK_COUNT + 1 : 0;
    struct sweep_violation next;
    for (size_t at = 0; run->end == SWEEP_END_FAIL && sweep_run_violation(run, &at, &next);) {
        const int own = (int)(SIM_RANK_COUNT - sim_violation_rank(next.property, next.place));
        cost = own > cost ? own : cost;
    }
    int rank = (SIM_RANK_COUNT + 2) * sweep_end_gravity(run->end) + cost;
    const char *text = rank > reason->rank ? reason_of(run) : "";
    if (text[0] != '\0') {
        size_t length = strcspn(text, "\n");
        const char *fault = fault_at_of(run);
        reason->rank = rank;
        (void)snprintf(reason->text, sizeof reason->text, "%.*s (%.200s, seed %" PRIu64 "%s%.120s)",
                       (int)(length < 1024 ? length : 1024), text, run->scenario, run->seed,
                       fault[0] == '\0' ? "" : ", ", fault);
    }
}

/* Jansson's integers are signed: a seed beyond them is read as 0. No text holds `"seed":`, whose
 * quotes would be escaped there. */
json_t *sweep_run_parse(const char *line, size_t length_bytes)
{
    json_t *value = json_loadb(line, length_bytes, 0, NULL);
    if (value != NULL) {
        return value;
    }
    char *copy = sim_must(strndup(line, length_bytes));
    char *digits = strstr(copy, "\"seed\":");
    if (digits != NULL) {
        digits += strlen("\"seed\":");
        size_t count = strspn(digits, "0123456789");
        if (count > 0) {
            memset(digits, ' ', count);
            digits[0] = '0';
        }
        value = json_loadb(copy, strlen(copy), 0, NULL);
    }
    free(copy);
    return value;
}
