/* Where the time of copies went: those that arrived in groups from fast to slow, because the usual copy and the slowest ones
 * wait for different things. */
#ifndef REPLISIM_REPORTS_RUN_STAGES_H
#define REPLISIM_REPORTS_RUN_STAGES_H

#include <stdio.h>

#include "reports/run/read.h"

#define REPORT_GROUPS_MAX 4

struct report_group {
    const char *name; /* "fastest half" */
    size_t copy_count;
    double slowest_s;
    double shares[REPORT_STAGE_COUNT]; /* of the time of all its copies; together 1 */
};

/* Gives how many there are: none when nothing arrived, or the result does not tell stages. */
size_t report_stages_group(const struct report_run *run,
                           struct report_group groups_out[REPORT_GROUPS_MAX]);
/* Writes what plots/stages.gp draws: $shares (group, from, to, stage, all from 0), group_names, group_count. */
void report_stages_write_data(const struct report_group *groups, size_t count, FILE *script);

#endif
