/* The releases and warnings of any number of runs, which every form of a verdict shows. */
#ifndef REPLISIM_REPORTS_RUN_REMARKS_H
#define REPLISIM_REPORTS_RUN_REMARKS_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

#define REPORT_WARNINGS_MAX 100
#define REPORT_RELEASES_MAX 16
#define REPORT_REMARK_BYTES 4608

struct report_warning {
    char *text;     /* owned */
    char *scenario; /* owned; NULL: runs of several scenarios have the warning */
    size_t run_count;
    bool is_first; /* it precedes everything else that the verdict says */
};

/* A zeroed struct is empty. */
struct report_remarks {
    char releases[REPORT_RELEASES_MAX][32]; /* in the order in which they were added */
    size_t release_count;
    struct report_warning warnings[REPORT_WARNINGS_MAX]; /* those with `is_first` lead */
    size_t warning_count;
    size_t run_count;
    bool has_dropped_warnings;
};

/* Adds one run from the keys `releases`, `release`, `warnings` and `warnings_first` of its result, any of which may be
 * absent or malformed. Texts are copied, and made safe to print. Without memory a warning counts as dropped. */
void report_remarks_add(struct report_remarks *remarks, const char *scenario, const json_t *result);
void report_remarks_clear(struct report_remarks *remarks);

/* Writes the value of the line `release`: "arc (a model of Arc), current (replisim's own implementation, not Arc)". */
void report_remarks_release(const struct report_remarks *remarks,
                            char text_out[REPORT_REMARK_BYTES]);
/* Writes the next warning whose `is_first` is as given, or returns false. `*index` holds the position. Start at 0.
 * A warning that not all runs have says which do. */
bool report_remarks_next(const struct report_remarks *remarks, bool is_first, size_t *index,
                         char text_out[REPORT_REMARK_BYTES]);

/* These write the first warnings, or the others: as lines that begin with `before`, and as paragraphs of a page. */
void report_remarks_print(const struct report_remarks *remarks, bool is_first, const char *before,
                          FILE *file);
void report_remarks_html(const struct report_remarks *remarks, bool is_first, FILE *page);
/* Writes the line `release` of a page. */
void report_remarks_html_release(const struct report_remarks *remarks, FILE *page);
/* Sets `releases` and `warnings` in an object of a JSON summary (docs/results.md). */
void report_remarks_json(const struct report_remarks *remarks, json_t *object);
/* Returns the argument for the functions of remarks.lua. The caller owns it. */
json_t *report_remarks_document(const struct report_remarks *remarks);

#endif
