#include "sim/result/warning.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/printable.h"

/* Line breaks become spaces, so that a long string in a scenario reads as one sentence. */
static char *copy_as_single_line(const char *text)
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
    char *line = copy_as_single_line(text);
    size_t index = find_warning_index(warnings, line);
    if (index < warnings->count) {
        free(line);
    } else if (warnings->count < SIM_WARNING_COUNT_MAX) {
        warnings->texts[warnings->count++] = line;
    } else {
        if (warnings->count == SIM_WARNING_COUNT_MAX) {
            warnings->texts[warnings->count++] =
                copy_as_single_line("Further warnings were dropped.");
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

void sim_warnings_clear(struct sim_warnings *warnings)
{
    for (size_t index = 0; index < warnings->count; index += 1) {
        free(warnings->texts[index]);
    }
    *warnings = (struct sim_warnings){.count = 0};
}
