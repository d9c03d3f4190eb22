/* From lag samples to curves that a plot can hold, whatever the number of samples. */
#ifndef REPLISIM_REPORTS_RUN_LAG_H
#define REPLISIM_REPORTS_RUN_LAG_H

#include <stdio.h>

#include "reports/run/staleness.h"

/* Curves are thinned to about this many points each; peaks are kept. */
#define REPORT_POINT_COUNT_MAX 2000
/* What a logarithmic axis shows of a lag of nothing. */
#define REPORT_LAG_FLOOR_S 1e-6

/* Writes the data blocks and variables that plots/distribution.gp draws: $all (lag, share), $nodes (likewise, a section a
 * coloured node), fastest, slowest (lags of what arrived), node_names, node_colours, node_count, sample_count,
 * unbounded_count. When none is coloured, since the results are of an older program, all nodes are, unless they are too
 * many.
 * Something has to have arrived. Errors: REPORT_ERR_NOMEM. */
__attribute__((warn_unused_result)) int
report_lag_write_data(const struct report_run *run, const struct report_coloured *coloured,
                      FILE *script);

#endif
