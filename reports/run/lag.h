/* From lag samples to curves that a plot can hold, whatever the number of samples. */
#ifndef REPLISIM_REPORTS_RUN_LAG_H
#define REPLISIM_REPORTS_RUN_LAG_H

#include "reports/run/staleness.h"

/* Sets two members of `document`:
 *
 * `groups`: [{name, slowest_s, shares}]. The copies that arrived are grouped from fast to slow, because typical and
 * slow copies wait for different things. `shares` divides a group's time among the stages.
 *
 * `distribution`, if any copy arrived: {all, nodes: [{node, colour, points}]}. A point is [lag, percent arrived].
 * The coloured nodes have curves. Older results colour none; then all nodes have one, unless there are too many. */
void report_lag_reduce(const struct report_run *run, const struct report_coloured *coloured,
                       json_t *document);

#endif
