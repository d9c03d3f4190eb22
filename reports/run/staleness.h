/* From the curves and lanes of all nodes to what a plot can hold, whatever the number of nodes and of moments. */
#ifndef REPLISIM_REPORTS_RUN_STALENESS_H
#define REPLISIM_REPORTS_RUN_STALENESS_H

#include <stdio.h>

#include "reports/run/read.h"

/* So many nodes have a lane each. When there are more, only the most remarkable have one, and all others share one. */
#define REPORT_LANES_MAX 12
/* So many curves are drawn: of the nodes that were behind for longest, then of the stalest. */
#define REPORT_CURVES_MAX 8

/* The nodes that have a colour of their own, the same one in all plots: that of their place. Borrowed; NULL: none. */
struct report_coloured {
    const char *nodes[REPORT_CURVES_MAX];
};

/* Writes the data blocks and variables that plots/staleness.gp draws: $lanes (from, to, lane, state), $down and $faults
 * (from, to: some node was down, some fault lasted), $curves (time, staleness, a section a curve), lane_names, lane_curves
 * (number of its curve, or 0), curve_count, is_any_down, fault_count, end and highest with their units. Gives the number of lanes; 0: there is nothing to draw.
 * Errors: REPORT_ERR_NOMEM. */
__attribute__((warn_unused_result)) int
report_staleness_write_data(const struct report_run *run, FILE *script, size_t *lane_count_out,
                            struct report_coloured *coloured_out);

#endif
