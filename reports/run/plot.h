/* The plots of one run. Each is drawn three times: NAME.svg, NAME.png to pass on, and NAME-narrow.svg, which the page shows on narrow
 * screens. */
#ifndef REPLISIM_REPORTS_RUN_PLOT_H
#define REPLISIM_REPORTS_RUN_PLOT_H

#include "reports/run/read.h"

#define REPORT_PLOT_COUNT 3
/* "staleness", "stages", "distribution" */
const char *report_plot_name(size_t plot);

/* Writes the plots into `folder`; one without data is left out. 0 also when gnuplot is missing or failed: `note_out` then
 * says so and no plot is there.
 * Errors: REPORT_ERR_NOMEM, REPORT_ERR_WRITE. */
__attribute__((warn_unused_result)) int report_plot(const struct report_run *run,
                                                    const char *folder, const char *plots_folder,
                                                    char note_out[REPORT_NOTE_BYTES]);
/* The narrow ones are in the page and of no further use. */
void report_plot_drop_narrow(const char *folder);

#endif
