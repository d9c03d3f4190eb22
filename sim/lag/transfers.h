/* Counts the fetch attempts between each pair of nodes, from set-up to the end of the run.
 *
 * An attempt delivers the file, is refused by the server, or is broken: by a failed or lost connection, a timeout,
 * wrong bytes, or because the file is no longer wanted. Received bytes are wasted if they end up in no published
 * file, for example because a later attempt starts over instead of resuming. */
#ifndef REPLISIM_SIM_LAG_TRANSFERS_H
#define REPLISIM_SIM_LAG_TRANSFERS_H

#include "protocol/observe.h"
#include "sim/engine/paths.h"
#include "sim/lag/lag.h"

struct sim_transfers;

/* `paths` is borrowed. */
struct sim_transfers *sim_transfers_new(const struct rp_alloc *alloc, struct sim_paths *paths);
void sim_transfers_free(struct sim_transfers *transfers);

/* Records a node's fetch event. `label` is the node's name in results: its id, or "cluster/id" outside the first
 * cluster. */
void sim_transfers_see(struct sim_transfers *transfers, uint64_t number, struct rp_view label,
                       const struct rp_observation *seen);

/* The report lists at most this many (server, puller) pairs, and sums up the others in one row. */
#define SIM_TRANSFER_ROWS_MAX 200

/* Fills `transfers` in the report at the end of the run. The bytes of unfinished downloads count as wasted. */
void sim_transfers_report(struct sim_transfers *transfers, struct sim_lag_report *report);

#endif
