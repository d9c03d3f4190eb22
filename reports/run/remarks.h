/* The releases and warnings of any number of runs, which every output format shows with the verdict. */
#ifndef REPLISIM_REPORTS_RUN_REMARKS_H
#define REPLISIM_REPORTS_RUN_REMARKS_H

#include <jansson.h>
#include <stdbool.h>

#define REPORT_WARNINGS_MAX 100
#define REPORT_RELEASES_MAX 16

struct report_warning {
    char *text;     /* owned */
    char *scenario; /* owned; the scenario that gave the warning, or NULL if several did */
    size_t run_count;
    bool is_first; /* The warning is printed first, above the run's verdict. */
};

/* A zeroed struct is empty. */
struct report_remarks {
    char releases[REPORT_RELEASES_MAX][32]; /* in the order in which they were added */
    size_t release_count;
    struct report_warning warnings[REPORT_WARNINGS_MAX]; /* `is_first` warnings first */
    size_t warning_count;
    size_t run_count;
    bool has_dropped_warnings;
};

/* Adds one run from the keys `releases`, `release`, `warnings` and `warnings_first` of its result, any of which may be
 * absent or malformed. Texts are copied, and made safe to print.  */
void report_remarks_add(struct report_remarks *remarks, const char *scenario, const json_t *result);
void report_remarks_clear(struct report_remarks *remarks);

/* Sets `releases` and `warnings` in an object of a JSON summary (docs/results.md). */
void report_remarks_json(const struct report_remarks *remarks, json_t *object);
/* Returns the argument for the functions of remarks.lua. The caller owns it. */
json_t *report_remarks_document(const struct report_remarks *remarks);

#endif
