/* What a run of the conformance suite found, as text, JSON and JUnit's XML. */
#ifndef REPLISIM_SIM_CLI_VIEWS_CONFORM_REPORT_H
#define REPLISIM_SIM_CLI_VIEWS_CONFORM_REPORT_H

#include "sim/live/conform/conform.h"

/* The items of one side: those of a node that serves, or of one that fetches. */
struct conform_suite {
    size_t (*count)(void);
    const struct conform_item *(*at)(size_t index);
    const char *first_failed; /* said at the end when the first item failed */
};

struct conform_report {
    const struct conform_suite *suite;
    const char *address; /* of the node */
    enum rp_release release;
    bool is_json;
    struct conform_result *results; /* owned */
    size_t counts[CONFORM_VERDICT_COUNT];
    rp_time_ns took_ns;
};

/* Which items there are, and which releases do not hold them. */
void conform_report_catalogue(const struct conform_suite *suite);
/* False: out of memory. */
bool conform_report_begin(struct conform_report *report);
void conform_report_clear(struct conform_report *report);
/* In order; printed at once as text. */
void conform_report_add(struct conform_report *report, size_t index,
                        const struct conform_result *result);
/* The sum, and the file for JUnit unless `junit` is NULL. Gives the exit code. */
int conform_report_end(const struct conform_report *report, const char *junit);

#endif
