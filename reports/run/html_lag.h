/* What the page of one run says of replication lag. */
#ifndef REPLISIM_REPORTS_RUN_HTML_LAG_H
#define REPLISIM_REPORTS_RUN_HTML_LAG_H

#include <stdio.h>

#include "reports/run/read.h"

/* More rows are left to the result files. */
#define REPORT_NODE_ROWS_MAX     20 /* who was behind for longest comes first */
#define REPORT_PART_ROWS_MAX     100
#define REPORT_TRANSFER_ROWS_MAX 50
#define REPORT_FAULT_ROWS_MAX    100
/* Copies that never arrived are listed up to this many; lag.csv has all. */
#define REPORT_UNBOUNDED_ROWS_MAX 200

/* "p50", "p90", "p99" or "max" of all copies, in seconds. Infinity: that share never arrived; NaN: nothing had to. */
double report_lag_quantile(const struct report_run *run, const char *key);
/* Copies that never arrived. */
double report_lag_missing(const struct report_run *run);
bool report_lag_has_lost_files(const struct report_run *run);

/* Was any node behind while it said that it was ready? In one sentence. */
void report_lag_write_answer(const struct report_run *run, FILE *page);
/* All sections on lag, with the plots of `folder`; `plots_note`: why there are none, or "". */
void report_lag_write_sections(const struct report_run *run, const char *folder,
                               const char *plots_note, FILE *page);

#endif
