/* Who served whom: each attempt of a node to fetch a file from another one, from set-up to the end of the run.
 *
 * An attempt ends with the file, with a refusal of the server, or it breaks: no connection, a torn line, no time left,
 * wrong bytes, or nobody wants the file any more. Bytes that came are wasted when they did not become part of a file that
 * the puller published: a later attempt may go on behind them, or begin anew. */
#ifndef REPLISIM_SIM_LAG_TRANSFERS_H
#define REPLISIM_SIM_LAG_TRANSFERS_H

#include "protocol/observe.h"
#include "sim/engine/paths.h"
#include "sim/lag/lag.h"

struct sim_transfers;

/* `paths` is borrowed. Errors: RP_ERR_NOMEM. Later calls that find no memory are a panic. */
RP_MUST_USE int sim_transfers_new(const struct rp_alloc *alloc, struct sim_paths *paths,
                                  struct sim_transfers **transfers_out);
void sim_transfers_free(struct sim_transfers *transfers);

/* What was seen of the node with that number. `label` is its name in results: the node's id, in a further cluster behind the cluster's
 * name and a slash. */
void sim_transfers_see(struct sim_transfers *transfers, uint64_t number, struct rp_view label,
                       const struct rp_observation *seen);

/* Pairs beyond so many are one row. */
#define SIM_TRANSFER_ROWS_MAX 200

/* Fills `transfers` of the report. The run is over: no attempt goes on with what came. */
void sim_transfers_report(struct sim_transfers *transfers, struct sim_lag_report *report);

#endif
