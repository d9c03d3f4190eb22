/* Writes a report over many runs. Each output format is a Lua module that reads one document (document.lua). */
#ifndef REPLISIM_REPORTS_LAG_REPORT_H
#define REPLISIM_REPORTS_LAG_REPORT_H

#include <stdio.h>

#include "reports/lag/limits.h"
#include "reports/lag/summary.h"

struct many_report {
    const struct many_result_set *set;        /* borrowed */
    const struct many_query *query;           /* borrowed */
    struct many_summary *summaries;           /* owned; one for each group */
    const struct many_comparison *comparison; /* borrowed; may be NULL */
    const struct many_limit_results *limits;  /* borrowed; may be NULL */
};

/* Makes a report without a comparison or limits, which the caller may then set. */
void many_report_init(struct many_report *report, const struct many_result_set *set,
                      const struct many_query *query);
void many_report_clear(struct many_report *report);

enum many_form { MANY_TERMINAL, MANY_MARKDOWN, MANY_CSV, MANY_OPENMETRICS, MANY_JSON };

/* Escape sequences for the terminal. `plain` resets the colour. */
struct many_terminal_colours {
    const char *plain, *good, *bad, *warn;
};

/* Prints the report in the output format `form`. Only MANY_TERMINAL needs `colours`. */
void many_report_print(const struct many_report *report, enum many_form form,
                       const struct many_terminal_colours *colours, FILE *file);

/* The outcome of rerunning a group's worst run to plot its staleness. Databases store no staleness curves, but runs are
 * deterministic, so a rerun reproduces them. */
struct many_worst_run_rerun {
    char folder[256]; /* Holds the plots of report_run_draw_staleness; empty if there are none. */
    /* Says why there are no plots, or that the rerun differed from the stored run; may be empty. */
    char note[256];
};

/* Writes the pages and report.csv into `folder`, which must exist. `reruns` has an entry for each group. The other
 * arguments and the errors are those of report_render. */
RP_MUST_USE int many_report_write_pages(const struct many_report *report,
                                        const struct many_worst_run_rerun *reruns,
                                        const char *folder, const char *plots_folder,
                                        char note_out[REPORT_NOTE_BYTES]);

/* Returns the gate's threshold as text, such as "5 %" or "200 ms", which the caller frees. */
char *many_gate_text(const struct many_regression_gate *gate);

#endif
