/* gnuplot as a child, with a fixed locale and without the user's settings; and what a script for it needs. */
#ifndef REPLISIM_REPORTS_RUN_GNUPLOT_H
#define REPLISIM_REPORTS_RUN_GNUPLOT_H

#include <stdbool.h>
#include <stdio.h>

#include "reports/run/report.h"

/* Runs a script, written to a file that can be read again, in `folder`. False: gnuplot is missing or failed; `note_out`
 * then says so in one line. */
bool report_gnuplot(const char *folder, FILE *script, char note_out[REPORT_NOTE_BYTES]);

/* Sets `here` to the folder of the *.gp files, which may be told relative to the caller's own. */
void report_gnuplot_write_here(const char *plots_folder, FILE *script);
/* A quoted text: printable ASCII without anything that gnuplot could read as its own; the rest as "?". */
void report_gnuplot_write_text(const char *text, FILE *script);

struct report_unit {
    const char *name;
    double seconds;
};
/* In which an axis up to so many seconds reads well. */
const struct report_unit *report_gnuplot_unit(double highest_s);

#endif
