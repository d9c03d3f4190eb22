/* Plots of gnuplot as a part of a page, in two sizes: the style of page.html.in shows the one that fits. */
#ifndef REPLISIM_REPORTS_RUN_HTML_PLOT_H
#define REPLISIM_REPORTS_RUN_HTML_PLOT_H

#include <stdio.h>

/* Takes in `folder`/NAME.svg and `folder`/NAME-narrow.svg; nothing when they are not there. `words` say to a screen reader
 * what is to be seen. */
void report_write_plot(const char *folder, const char *name, const char *words, FILE *page);

#endif
