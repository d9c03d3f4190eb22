/* Declares the visibility of one write, which run_writes.c reads. Times are true virtual time, or RP_TIME_NEVER. */
#ifndef REPLISIM_SIM_RUN_RUN_VISIBLE_H
#define REPLISIM_SIM_RUN_RUN_VISIBLE_H

#include "sim/run/run_internal.h"
#include "sim/truth/ledger_state.h"

/* Returns the first time from `from_ns` on at which the node got queries, or at which it got none. */
rp_time_ns sim_visible_next_ns(const struct sim_pod *pod, bool gets_queries, rp_time_ns from_ns);
/* Returns when the node could first return the write, whether or not it got queries then. */
rp_time_ns sim_visible_sighting_ns(const struct sim_ledger *ledger, const struct sim_write *write,
                                   const struct sim_pod *pod);
/* Returns true if queries for the write are meant for a reader, for which other nodes cannot stand in. */
bool sim_visible_needs_reader(const struct sim_ledger *ledger, const struct sim_write *write);
/* Returns when the rows of a place, which may be NULL, were removed on purpose. */
rp_time_ns sim_visible_removal_ns(const struct sim_ledger *ledger, const struct sim_write *write,
                                  const struct write_place *place);

#endif
