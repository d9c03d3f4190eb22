#include "sim/tools/search/sweep/run.h"

#include <stdlib.h>
#include <string.h>

#include "reports/run/read.h"
#include "sim/base/memory.h"

static const char *const end_names[SWEEP_END_COUNT] = {
    "pass",    "fail",   "error",     "broken", "crash",
    "timeout", "memory", "sanitizer", "lost",   "inconclusive"};

const char *sweep_end_name(enum sweep_end end)
{
    return end_names[end];
}

bool sweep_end_parse(const char *name, enum sweep_end *end_out)
{
    for (int end = 0; end < SWEEP_END_COUNT; end++) {
        if (strcmp(end_names[end], name) == 0) {
            *end_out = (enum sweep_end)end;
            return true;
        }
    }
    return false;
}

enum sweep_end sweep_end_of(enum script_end end)
{
    return end == SCRIPT_END_INCONCLUSIVE ? SWEEP_END_INCONCLUSIVE : (enum sweep_end)end;
}

int sweep_end_code(enum sweep_end end)
{
    return end < SWEEP_END_BROKEN ? (int)end : SWEEP_END_BROKEN;
}

/* Jansson's integers are signed: a seed beyond them is read as 0. No text holds `"seed":`, whose
 * quotes would be escaped there. */
static json_t *parse(const char *line, size_t length_bytes)
{
    json_t *value = json_loadb(line, length_bytes, 0, NULL);
    if (value != NULL) {
        return value;
    }
    char *copy = sim_must(strndup(line, length_bytes));
    char *digits = strstr(copy, "\"seed\":");
    if (digits != NULL) {
        digits += strlen("\"seed\":");
        const size_t count = strspn(digits, "0123456789");
        for (size_t i = 0; i < count; i++) {
            digits[i] = i == 0 ? '0' : ' ';
        }
        value = json_loadb(copy, strlen(copy), 0, NULL);
    }
    free(copy);
    return value;
}

json_t *sweep_run_parse(const char *line, size_t length_bytes)
{
    json_t *result = parse(line, length_bytes);
    report_legacy_upgrade(result);
    return result;
}
