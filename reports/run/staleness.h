/* Condenses the staleness curves and state timelines (lanes) of any number of nodes to what fits into one plot. */
#ifndef REPLISIM_REPORTS_RUN_STALENESS_H
#define REPLISIM_REPORTS_RUN_STALENESS_H

#include "reports/run/read.h"

/* A plot has curves for at most this many nodes. Nodes are ranked by time spent behind, then by maximum staleness. */
#define REPORT_CURVES_MAX 8

/* The nodes that have a colour of their own. A node's index selects its colour in all plots. */
struct report_coloured {
    const char *nodes[REPORT_CURVES_MAX]; /* borrowed from the run; unused entries are NULL */
};

/* Returns NULL if there is nothing to draw, and otherwise an object that the caller owns:
 *
 *     end_s, highest_s   the ends of the two axes
 *     curves             [{number, points}], where a point is [time, staleness]
 *     lanes              [{node, curve, slots}]. The last has no `node` if the rest of `node_count` nodes share it.
 *     down, faults       slots that mark when any node was down (`is_any_down`), and when any fault lasted
 *
 * Slots divide time evenly. They are a string with one digit, an enum report_state, for each. */
json_t *report_staleness_reduce(const struct report_run *run, struct report_coloured *coloured_out);

#endif
