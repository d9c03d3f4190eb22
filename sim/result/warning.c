#include "sim/result/warning.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/base/printable.h"

char *sim_warning_copy(const char *text)
{
    char line[SIM_WARNING_BYTES_MAX + sizeof "..."];
    size_t length = strlen(text);
    bool is_cut = length > SIM_WARNING_BYTES_MAX;
    if (is_cut) {
        length = SIM_WARNING_BYTES_MAX;
        for (int back = 0; back < 3 && ((unsigned char)text[length] & 0xC0) == 0x80; back += 1) {
            length -= 1;
        }
    }
    (void)snprintf(line, sizeof line, "%.*s%s", (int)length, text, is_cut ? "..." : "");
    for (char *at = strpbrk(line, "\t\n"); at != NULL; at = strpbrk(at, "\t\n")) {
        *at = ' ';
    }
    return sim_printable_copy(line);
}

static size_t find_warning_index(const struct sim_warnings *warnings, const char *text)
{
    size_t index = 0;
    while (index < warnings->count && strcmp(warnings->texts[index], text) != 0) {
        index += 1;
    }
    return index;
}

static void move_to_front(struct sim_warnings *warnings, size_t index)
{
    for (; index > warnings->first_count; index -= 1) {
        char *before = warnings->texts[index - 1];
        warnings->texts[index - 1] = warnings->texts[index];
        warnings->texts[index] = before;
    }
    warnings->first_count += 1;
}

void sim_warnings_add(struct sim_warnings *warnings, const char *text, bool is_first)
{
    char *line = sim_warning_copy(text);
    size_t index = find_warning_index(warnings, line);
    if (index < warnings->count) {
        free(line);
    } else if (warnings->count < SIM_WARNING_COUNT_MAX) {
        warnings->texts[warnings->count++] = line;
    } else {
        if (warnings->count == SIM_WARNING_COUNT_MAX) {
            warnings->texts[warnings->count++] = sim_warning_copy("Further warnings were dropped.");
        }
        index = SIM_WARNING_COUNT_MAX - 1;
        if (!is_first || index < warnings->first_count) {
            free(line);
            return;
        }
        free(warnings->texts[index]);
        warnings->texts[index] = line;
    }
    if (is_first && index >= warnings->first_count) {
        move_to_front(warnings, index);
    }
}

void sim_warnings_add_named(struct sim_warnings *warnings, const char *before, const char *name,
                            const char *after, bool is_first)
{
    char *text = sim_format("%s%s%s", before, name, after), *line = sim_warning_copy(text);
    sim_warnings_add(warnings, text, is_first);
    if (find_warning_index(warnings, line) < warnings->count) {
        const char *const parts[] = {before, name, after};
        json_t *list = json_array();
        for (size_t index = 0; index < sizeof parts / sizeof parts[0]; index += 1) {
            char *part = sim_warning_copy(parts[index]);
            json_array_append_new(list, json_string(part));
            free(part);
        }
        warnings->parts = warnings->parts != NULL ? warnings->parts : json_object();
        json_object_set_new(warnings->parts, line, list);
    }
    free(line);
    free(text);
}

char *sim_warnings_add_leading(struct sim_warnings *warnings, const char *text)
{
    const size_t first_count = warnings->first_count;
    sim_warnings_add(warnings, text, true);
    warnings->first_count = first_count;
    return sim_warning_copy(text);
}

void sim_warnings_clear(struct sim_warnings *warnings)
{
    json_decref(warnings->parts);
    for (size_t index = 0; index < warnings->count; index += 1) {
        free(warnings->texts[index]);
    }
    *warnings = (struct sim_warnings){.count = 0};
}
