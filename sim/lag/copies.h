/* Tracks every copy of a run from the moment when a node needs it: when it arrived or why it never did, and where
 * its time went. The tracker only listens; it creates no event and draws no random number.
 *
 * Nodes are identified by their number in the run. `paths` and labels are borrowed and must outlive the tracker.
 * Times are true virtual time and never decrease. */
#ifndef REPLISIM_SIM_LAG_COPIES_H
#define REPLISIM_SIM_LAG_COPIES_H

#include <stdio.h>

#include "protocol/observe.h"
#include "sim/engine/paths.h"
#include "sim/lag/lag.h"
#include "sim/lag/usage.h"

struct sim_lag_copies;

struct sim_lag_copies *sim_lag_copies_new(const struct rp_alloc *alloc, struct sim_paths *paths);
void sim_lag_copies_free(struct sim_lag_copies *copies);

/* Reports the beginning and end of each copy to `usage`, which is borrowed. */
void sim_lag_report_to(struct sim_lag_copies *copies, struct sim_usage *usage);
/* Declares that the nodes report no protocol events, so that lag cannot be divided into stages. */
void sim_lag_omit_stages(struct sim_lag_copies *copies);

/* ---- The scenario. No copy is tracked before it begins. */
void sim_lag_story_begins(struct sim_lag_copies *copies, rp_time_ns now_ns);
/* Begins a named time window, for which lag is reported separately. It lasts until the next window begins. */
void sim_lag_window_begins(struct sim_lag_copies *copies, const char *name, rp_time_ns now_ns);
void sim_lag_story_ends(struct sim_lag_copies *copies, rp_time_ns now_ns);
/* Records whether the final checks speed up the copies that arrive in them, whose lags are then lower bounds. */
void sim_lag_set_assisted(struct sim_lag_copies *copies, bool is_assisted);

/* ---- Nodes. Records a process start. If this returns true, the caller must call `sim_lag_lacks` for each committed
 * file that the node is missing. `id` is the suffix of `label` by which other nodes know the node. */
bool sim_lag_life_begins(struct sim_lag_copies *copies, uint64_t number, struct rp_view label,
                         struct rp_view id, rp_time_ns now_ns);
void sim_lag_life_ends(struct sim_lag_copies *copies, uint64_t number, rp_time_ns now_ns);
/* Records that the node will never start again. Files committed after its last stop are not counted. */
void sim_lag_retires(struct sim_lag_copies *copies, uint64_t number);

/* ---- Files. Records that the log entry at `index` committed a new version. */
struct sim_lag_version;
const struct sim_lag_version *sim_lag_commits(struct sim_lag_copies *copies, struct rp_view path,
                                              int64_t size_bytes, uint64_t index,
                                              rp_time_ns now_ns);
/* Starts measuring the lag of a file version on a node. Call it at the commit, for each node but the writer. */
void sim_lag_owes(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                  uint64_t number, rp_time_ns now_ns);
/* Starts measuring the lag of a version committed earlier, because the node is new or has lost the file. */
void sim_lag_lacks(struct sim_lag_copies *copies, const struct sim_lag_version *version,
                   uint64_t number, rp_time_ns now_ns);
/* Returns a number above 0 that identifies the arrival, or 0 if the node was not waiting for the file. */
size_t sim_lag_arrives(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                       rp_time_ns now_ns);
/* Adds to `stages_ns` the time from `from_ns` until the arrival, or until `to_ns` if that is earlier. Returns the sum. */
rp_time_ns sim_lag_add_stages(const struct sim_lag_copies *copies, size_t arrival,
                              rp_time_ns from_ns, rp_time_ns to_ns,
                              rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT]);
/* Does the same for a node's copy of `path` that never arrived, if it had begun by `from_ns`. Otherwise returns 0. */
rp_time_ns sim_lag_add_unfinished_stages(const struct sim_lag_copies *copies, struct rp_view path,
                                         uint64_t number, rp_time_ns from_ns, rp_time_ns to_ns,
                                         rp_time_ns stages_ns[SIM_LAG_STAGE_COUNT]);
/* Stops tracking a node's copy of a file whose version was superseded or deleted. */
void sim_lag_lapses(struct sim_lag_copies *copies, struct rp_view path, uint64_t number,
                    enum sim_lag_end end, rp_time_ns now_ns);

/* Records a protocol event of a node, which may advance a file copy to its next stage. */
void sim_lag_sees(struct sim_lag_copies *copies, uint64_t number,
                  const struct rp_observation *observation, rp_time_ns now_ns);

/* ---- The end. Closes the tracker; copies that have not arrived count as missing. Call this before reporting. */
void sim_lag_closes(struct sim_lag_copies *copies, rp_time_ns now_ns);

/* Fills the report's file copy statistics, time windows and time per replication stage. */
void sim_lag_copies_report(const struct sim_lag_copies *copies, struct sim_lag_report *report);

/* Returns the rows of the results database's table `lag`, as a JSON array that the caller releases. */
struct json_t *sim_lag_by_node_json(const struct sim_lag_copies *copies);
/* Writes lag.csv (docs/reference/results.md): all file copies except refetches of lost files, ordered by commit, node and path.
 * Errors: RP_ERR_IO. */
RP_MUST_USE int sim_lag_write_csv(const struct sim_lag_copies *copies, FILE *file);

#endif
