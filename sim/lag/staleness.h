/* Tracks how far each node was behind during the scenario, and whether it was ready meanwhile.
 *
 * The staleness of a node is the age of the oldest committed file that it is missing, or 0 if it has them all. That
 * age counts from the commit, or from the node's first start or the loss of its copy if that is later. A newer
 * version of a missing file does not reset it. Missing files therefore form a queue, and the oldest is found without
 * a search.
 *
 * A node counts as ready while it answers queries. Without a controller, that is its own readiness. With one, it is
 * ready while its pod is in the Service and its queries are not gated, whatever the state of its catch-up. */
#ifndef REPLISIM_SIM_LAG_STALENESS_H
#define REPLISIM_SIM_LAG_STALENESS_H

#include <stdio.h>

#include "sim/lag/lag.h"

/* A node counts as "behind" once it has been ready for longer than this while missing the same file. The time counts
 * from when the node became ready, because no query could miss the file before then. */
#define SIM_STALENESS_FRESH_NS RP_NS_PER_S

/* A node is ABSENT before its first start and after it was stopped for good. */
enum sim_node_says { SIM_NODE_ABSENT, SIM_NODE_DOWN, SIM_NODE_NOT_READY, SIM_NODE_READY };

/* Whether a node gets and answers queries, as the trace mark "serving" records it. The values
 * correspond to the mark's texts "", "no" and "yes". */
enum sim_serving { SIM_SERVING_IF_READY, SIM_SERVING_NO, SIM_SERVING_YES };

struct sim_staleness;

struct sim_staleness *sim_staleness_new(const struct rp_alloc *alloc);
void sim_staleness_free(struct sim_staleness *stale);
/* Keeps every state change, which the CSV files need. Otherwise only totals are kept. Call it before recording. */
void sim_staleness_keep_history(struct sim_staleness *stale);

/* Records that a node is missing a file. Nodes are numbered from 0, and so are the files of each cluster. Times count
 * from the scenario's beginning and never decrease; earlier events have time 0. Repeating a known state has no
 * effect. */
void sim_staleness_lacks(struct sim_staleness *stale, uint64_t number, uint32_t file,
                         bool is_lacking, rp_time_ns now_ns);
void sim_staleness_says(struct sim_staleness *stale, uint64_t number, enum sim_node_says state,
                        rp_time_ns now_ns);
/* Records that a node that is down will not start again. It counts as absent since it went down. */
void sim_staleness_retire_node(struct sim_staleness *stale, uint64_t number);
/* Stops tracking staleness when the scenario ends. Later calls only show when the missing files arrived. */
void sim_staleness_end(struct sim_staleness *stale, rp_time_ns now_ns);

/* Fills `staleness` in the report with a row for each node that ran. `names` is indexed by node number. */
void sim_staleness_report(const struct sim_staleness *stale, const struct rp_view *names,
                          struct sim_lag_report *report);
/* These functions write staleness.csv and lanes.csv (docs/reference/results.md) from the history. Errors: RP_ERR_IO. */
RP_MUST_USE int sim_staleness_write_curves(const struct sim_staleness *stale,
                                           const struct rp_view *names, FILE *file);
RP_MUST_USE int sim_staleness_write_timelines(const struct sim_staleness *stale,
                                              const struct rp_view *names, FILE *file);

#endif
