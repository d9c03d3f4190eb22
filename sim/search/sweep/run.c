#include "sim/search/sweep/run.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/json_value.h"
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
