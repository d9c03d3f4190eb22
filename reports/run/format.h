/* Quantities as people read them, the same on pages, in plots and on the terminal. */
#ifndef REPLISIM_REPORTS_RUN_FORMAT_H
#define REPLISIM_REPORTS_RUN_FORMAT_H

#define REPORT_QUANTITY_BYTES 32

/* "0 s", "12.5 us", "181 ms", "9.1 s", "5 min 02 s", "3 days 4 h"; "never" for infinity. Times are not negative. */
void report_format_seconds(double seconds, char text_out[REPORT_QUANTITY_BYTES]);

#endif
