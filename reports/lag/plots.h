/* Plots over many runs: how lags are spread, and what changed. */
#ifndef REPLISIM_REPORTS_LAG_PLOTS_H
#define REPLISIM_REPORTS_LAG_PLOTS_H

#include "reports/lag/report.h"

#define MANY_CHANGES_DRAWN_MAX 40

/* "lags-3", of a group, or "change", with number 0; without the ending. */
void many_plot_name(const char *kind, size_t number, char text_out[32]);

/* Draws all that there is data for into `folder`, as NAME.svg and NAME-narrow.svg. Without gnuplot there are none, and
 * `note_out` says so. Errors: NOMEM, WRITE. */
MANY_MUST_USE int many_plots_write(const struct many_report *report, const char *folder,
                                   const char *plots_folder, char note_out[MANY_NOTE_BYTES]);
void many_plots_remove(const struct many_report *report, const char *folder);

#endif
