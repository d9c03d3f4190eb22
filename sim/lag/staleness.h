/* How far each node was behind, from the beginning of the story to its end, and what it said of itself meanwhile.
 *
 * The staleness of a node at a moment is the time for which it has lacked the committed file that it has lacked longest,
 * and 0 while it lacks none. It lacks a file from the commit on, or from its own birth or the loss of its copy when that
 * is later. A newer version of a file that it lacks changes nothing: it counts since the first one.
 *
 * So what a node lacks anew stands behind all that it lacked before, and the oldest is found without a search.
 *
 * A node counts as ready while it answers queries. Without a controller that is its own readiness. With one, it is
 * ready while its pod is in the Service and its queries are not gated, whatever its catch-up says. */
#ifndef REPLISIM_SIM_LAG_STALENESS_H
#define REPLISIM_SIM_LAG_STALENESS_H

#include <stdio.h>

#include "protocol/base/types.h"
#include "sim/lag/lag.h"

/* A node that has been ready for longer than this while it lacked one file is behind. What it lacked before it was ready
 * counts from then on: a file that comes in the moment of readiness is late, but misled nobody. */
#define SIM_STALENESS_FRESH_NS RP_NS_PER_S

/* ABSENT: before its first start, and after it was stopped for good. */
enum sim_node_says { SIM_NODE_ABSENT, SIM_NODE_DOWN, SIM_NODE_NOT_READY, SIM_NODE_READY };

/* The trace mark "serving" says whether a node with a controller answers queries. Its text is empty, "no" or "yes". */
enum sim_serving { SIM_SERVING_IF_READY, SIM_SERVING_NO, SIM_SERVING_YES };

struct sim_staleness;

/* Errors: RP_ERR_NOMEM. Later calls that find no memory are a panic. */
RP_MUST_USE int sim_staleness_new(const struct rp_alloc *alloc, struct sim_staleness **stale_out);
void sim_staleness_free(struct sim_staleness *stale);

/* Nodes and files have numbers from 0 on, files within the cluster of the node. Times count from the beginning of the
 * story and never go back; whatever was before it is told with time 0. What is known already may be told again. */
void sim_staleness_lacks(struct sim_staleness *stale, uint64_t number, uint32_t file,
                         bool is_lacking, rp_time_ns now_ns);
void sim_staleness_says(struct sim_staleness *stale, uint64_t number, enum sim_node_says says,
                        rp_time_ns now_ns);
/* The node, which is down, will not start again: it is absent since it went down. */
void sim_staleness_retire(struct sim_staleness *stale, uint64_t number);
/* The story is over: nothing that is told later counts. */
void sim_staleness_end(struct sim_staleness *stale, rp_time_ns now_ns);

/* Fills `staleness` of the report: a row for each node that lived in the story. `names`: by number of the node. */
void sim_staleness_report(const struct sim_staleness *stale, const struct rp_view *names,
                          struct sim_lag_report *report);
/* staleness.csv and lanes.csv (docs/results.md). Errors: RP_ERR_IO, RP_ERR_NOMEM. */
RP_MUST_USE int sim_staleness_write_curves(const struct sim_staleness *stale,
                                           const struct rp_view *names, FILE *file);
RP_MUST_USE int sim_staleness_write_lanes(const struct sim_staleness *stale,
                                          const struct rp_view *names, FILE *file);

#endif
