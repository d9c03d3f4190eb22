/* Declares the visibility of one write, which run_writes.c reads. Times are true virtual time, or RP_TIME_NEVER. */
#ifndef REPLISIM_SIM_RUN_RUN_VISIBLE_H
#define REPLISIM_SIM_RUN_RUN_VISIBLE_H

#include "sim/run/run_internal.h"
#include "sim/truth/ledger_state.h"

/* Ends the measurement. Rows that a node cannot return by now never become visible there. Call it before the others. */
void sim_visible_close(struct sim_ledger *ledger);
/* Returns the first time from `from_ns` on at which the node got queries. */
rp_time_ns sim_visible_next_answer_ns(const struct sim_pod *pod, rp_time_ns from_ns);
/* Returns the end of the last period before `before_ns` in which the node got queries, or 0 if there is none. */
rp_time_ns sim_visible_last_answer_ns(const struct sim_pod *pod, rp_time_ns before_ns);
/* Returns true if the node first had the write at `at_ns` and got queries then, even if it stopped at that instant. */
bool sim_visible_is_first_answer(const struct sim_ledger *ledger, const struct sim_write *write,
                                 const struct sim_pod *pod, rp_time_ns at_ns);
/* Returns when the node could first return the write, whether or not it got queries then. For a deletion of rows,
 * it returns when the node last returned them to clients, or 0. */
rp_time_ns sim_visible_sighting_ns(const struct sim_ledger *ledger, const struct sim_write *write,
                                   const struct sim_pod *pod);
/* Returns the newest queried node that had started before the write, or else its writer. If any such node is a reader,
 * it returns a reader, for which other nodes cannot stand in. */
const struct sim_pod *sim_visible_intended(const struct sim_ledger *ledger,
                                           const struct sim_write *write);
/* Returns when the write's rows were removed on purpose. */
rp_time_ns sim_visible_removal_ns(const struct sim_ledger *ledger, const struct sim_write *write);
/* Completes a sample whose wait on this node ended at `to_ns`, by its names and its stages. */
void sim_visible_describe(const struct sim_ledger *ledger, const struct sim_write *write,
                          const struct sim_pod *pod, rp_time_ns to_ns,
                          struct sim_visible_sample *sample);

#endif
