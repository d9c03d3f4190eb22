/* The replication lag that a run reports (docs/reference/results.md, "Lag").
 *
 * A *copy* is one committed version of a file on one node that should have it. Its lag begins with the commit, or
 * with the node's first start if that is later. It ends when the node has the complete file, safe from a power loss.
 *
 * Times are virtual seconds since the scenario began. INFINITY means "never" and NAN "no value"; JSON has null for
 * both. */
#ifndef REPLISIM_SIM_LAG_LAG_H
#define REPLISIM_SIM_LAG_LAG_H

#include "protocol/base/types.h"
#include "sim/base/lag_format.h"

/* Counts and lag quantiles of a set of copies. */
struct sim_lag_statistics {
    uint64_t ends[SIM_LAG_END_COUNT];
    /* The quantiles cover copies that arrived and copies that are still missing, which count as infinite lag. The
     * quantiles are NAN if there are no copies of either sort. */
    double p50_s, p90_s, p99_s, max_s;
    /* The same four quantiles if every lag that is a lower bound were infinite. */
    double ceilings_s[4];
};

/* The lag report of a run. A zeroed struct is an empty report. */
struct sim_lag_report {
    struct sim_lag_statistics all;     /* all copies except refetches of lost files */
    struct sim_lag_statistics refills; /* those refetches */
    double first_refill_s;             /* when the scenario first made a node need older files */
    /* The report owns these members of result.json. NULL stands for an empty one. */
    struct json_t *windows, *parts, *stages, *slow_copies; /* from copies.h */
    struct json_t *course;                                 /* from course.h */
    struct json_t *staleness, *transfers;                  /* from staleness.h and transfers.h */
};

void sim_lag_report_clear(struct sim_lag_report *report);

/* Returns the total number of file copies, whatever their outcome. */
uint64_t sim_lag_count(const struct sim_lag_statistics *sums);

/* Returns an object with the keys `lag_seconds`, `refill_seconds`, `windows`, `lag_parts`, `staleness`, `transfers`,
 * `stages` and `slow_copies`. The caller releases it. It shares the tables with the report. */
struct json_t *sim_lag_report_json(const struct sim_lag_report *report);

#endif
