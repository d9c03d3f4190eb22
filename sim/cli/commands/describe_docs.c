/* Explains a term from the manual, or a metric of `replisim report`. Terms come from the index that manual_index.awk
 * generates at build time. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/builder.h"
#include "sim/base/limit.h"
#include "sim/cli/commands/describe.h"
#include "sim/cli/common/cli.h"

#define PASSAGES_MAX 8
#define COLUMNS_MAX  96

#pragma GCC diagnostic ignored "-Woverlength-strings"
/* Each section is followed by its table rows and list items. */
static const struct manual_passage {
    const char *title; /* the section's title; NULL for a table row or a list item */
    const char *keys;  /* words in lower case, each between spaces */
    const char *text;
} passages[] = {
#include "sim/cli/commands/manual_index.inc"
};

bool cli_describe_docs(const char *name)
{
    if (name[0] == '\0' || strchr(name, ' ') != NULL) {
        return false;
    }
    char *key = sim_format(" %s ", name);
    for (char *letter = key; *letter != '\0'; letter++) {
        *letter = (char)tolower((unsigned char)*letter);
    }
    const struct manual_passage *section = passages, *printed_section = NULL;
    size_t count = 0;
    for (size_t index = 0; index < sizeof passages / sizeof passages[0] && count < PASSAGES_MAX;
         index++) {
        const struct manual_passage *passage = &passages[index];
        section = passage->title != NULL ? passage : section;
        const bool is_already_printed = passage != section && strstr(section->keys, key) != NULL;
        if (is_already_printed || strstr(passage->keys, key) == NULL) {
            continue;
        }
        if (count++ == 0) {
            cli_describe_heading(name, "in the manual");
        }
        if (section != printed_section) {
            printf("  %s\n", section->title);
            printed_section = section;
        }
        (void)fputs(passage->text, stdout);
    }
    free(key);
    return count > 0;
}

static void print_wrapped(const char *text)
{
    size_t column = 1;
    (void)putchar(' ');
    for (size_t length = 0; *text != '\0'; text += length + (text[length] == ' ')) {
        length = strcspn(text, " ");
        const bool is_full = column + length + 1 > COLUMNS_MAX;
        printf("%s %.*s", is_full ? "\n   " : "", (int)length, text);
        column = (is_full ? 3 : column) + length + 1;
    }
}

bool cli_describe_figure(const char *name)
{
    static const char *const limits[] = {
        [SIM_UNIT_SECONDS] = "10s", [SIM_UNIT_BYTES] = "10GiB", [SIM_UNIT_COUNT] = "0"};
    for (enum sim_measure measure = 0; measure < SIM_MEASURE_COUNT; measure++) {
        if (strcmp(sim_measure_name(measure), name) == 0) {
            const enum sim_unit unit = sim_measure_unit(measure);
            const bool is_service = measure >= SIM_MEASURE_SERVICE_FIRST;
            cli_describe_heading(name, is_service ? "measure of Kubernetes pods"
                                                  : "figure of replisim report");
            print_wrapped(sim_measure_about(measure));
            if (is_service) {
                printf("\n  limit for each run   replisim run SCENARIO --at-most %s=%s\n", name,
                       limits[unit]);
                return true;
            }
            printf("\n  must not get worse   replisim report new.db --against old.db --gate %s=%s\n"
                   "  limit for each run   replisim report new.db --at-most %s=%s\n",
                   name, unit == SIM_UNIT_COUNT ? "0" : "5%", name, limits[unit]);
            return true;
        }
    }
    return false;
}
