/* Prints the results of the conformance suite as text (conform.lua), JSON and JUnit XML. */
#ifndef REPLISIM_SIM_CLI_VIEWS_CONFORM_REPORT_H
#define REPLISIM_SIM_CLI_VIEWS_CONFORM_REPORT_H

#include <jansson.h>

#include "sim/live/conform/conform.h"

/* A suite has the items for one role of a node: serving files, or fetching them. */
struct conform_suite {
    size_t (*count)(void);
    const struct conform_item *(*at)(size_t index);
    const char *first_failed; /* This hint is printed at the end if the first item failed. */
};

struct conform_report {
    const struct conform_suite *suite;
    const char *address; /* the address of the node under test */
    enum rp_release release;
    bool is_json;
    json_t *items; /* The caller creates this array empty, and releases it. */
    size_t counts[CONFORM_VERDICT_COUNT];
};

/* Prints the items, and the releases that are known to fail them. */
void conform_report_catalogue(const struct conform_suite *suite);
/* Adds the result of the next item. In text form it is printed at once. */
void conform_report_add(struct conform_report *report, size_t index,
                        const struct conform_result *result);
/* Prints the totals, and writes JUnit XML unless the path is NULL. Returns the exit code. */
int conform_report_end(const struct conform_report *report, const char *junit_path);

#endif
