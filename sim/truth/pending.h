/* Finds how far the writes of the ledger (ledger.h) have got, so that a scenario can wait for them under load. */
#ifndef REPLISIM_SIM_TRUTH_PENDING_H
#define REPLISIM_SIM_TRUTH_PENDING_H

#include "sim/cluster/world.h"

enum sim_write_stage { SIM_STAGE_BUFFERED, SIM_STAGE_PENDING, SIM_STAGE_VISIBLE };

/* Returns the earliest stage among the writes that were acknowledged until this time of the scenario. A write counts
 * as buffered for at most the buffer age of its writer. Lost writes, deletions and nodes that do not
 * replicate are ignored. */
enum sim_write_stage sim_earliest_write_stage(struct sim_world *world, rp_time_ns until_ns);

#endif
