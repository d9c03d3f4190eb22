/* Functions that are private to sim/run. */
#ifndef REPLISIM_SIM_RUN_RUN_INTERNAL_H
#define REPLISIM_SIM_RUN_RUN_INTERNAL_H

#include "sim/cluster/world_state.h"
#include "sim/run/run.h"

/* Clusters with more nodes than this use a cheaper procedure for set-up and for the final shutdown. */
#define SIM_SMALL_NODE_COUNT_MAX 32u

static inline rp_time_ns sim_run_now(const struct sim_run *run)
{
    return sim_event_queue_now(run->queue);
}

void sim_run_sum_up(struct sim_run *run); /* fills in the result's totals */

/* Fills in the result's list of lost files (`lost`) when the run is over. */
void sim_run_note_lost(struct sim_run *run);
/* Returns true if the result counts the write as lost. */
bool sim_run_is_lost(const struct sim_account_write *write, struct sim_account_loss *loss_out);
/* The same for a write of the ledger. It ignores lost deletions of rows that the account does not count. */
bool sim_run_is_lost_in_account(const struct sim_write *write);

/* Stop measuring staleness when the scenario is over, and record it in the result before the final restarts. */
void sim_run_end_staleness(struct sim_run *run);
void sim_run_note_staleness(struct sim_run *run);
void sim_run_note_transfers(struct sim_run *run); /* when the run is over */
/* These functions record the load during the scenario, and judge it at its end. */
void sim_run_begin_load(struct sim_run *run);
void sim_run_end_load(struct sim_run *run);

/* Runs for the given virtual time, without clock skew. Returns false if the run was interrupted. */
bool sim_run_for(struct sim_run *run, rp_time_ns duration_ns);

/* Starts to poll the simulated nodes for the outside judge, as a driver polls real ones (sim/cluster/report.h). */
void sim_run_begin_polling(struct sim_run *run);

/* Records the state for the next time of sim_world_describe_at, or that the run has ended before that time. */
void sim_run_describe_next(struct sim_run *run);

/* Returns true if the final checks would end a fault that can delay the cluster, or start a pod sooner than Kubernetes. */
bool sim_run_needs_assistance(const struct sim_run *run);
/* Runs the final checks that follow the scenario. */
void sim_run_close(struct sim_run *run);

/* Each depth includes the earlier ones. With the first, no node counts as running. */
enum sim_probe_depth { SIM_PROBE_DISKS, SIM_PROBE_QUERIES, SIM_PROBE_WRITES };
/* The caller frees `*nodes_out`, which is in the order of the world's pods. */
struct sim_probed_cluster sim_run_probe(struct sim_world *world, enum sim_probe_depth depth,
                                        struct sim_probed_node **nodes_out);
/* Call this after each instant in which a fault or the state of a pod has changed. */
void sim_run_sample_starts(struct sim_world *world, rp_time_ns instant_ns, bool has_fault);

/* These functions judge the guarantees. Call the first when the scenario begins, the second once `probe_at_ns` has
 * passed, and the last before the lost files are listed. The third runs until the guarantees hold or T has passed. */
void sim_run_begin_guarantees(struct sim_run *run);
void sim_run_sample_guarantees(struct sim_run *run);
void sim_run_await_guarantees(struct sim_run *run);
void sim_run_end_guarantees(struct sim_run *run);

/* Lets the ledger and the measurements sample the instants before `now_ns`. */
void sim_run_measure(struct sim_run *run, rp_time_ns now_ns);

/* These functions measure `availability`. The last stores it in the result, after sim_service_end. */
void sim_availability_begin(struct sim_world *world);
void sim_availability_advance(struct sim_availability *availability, rp_time_ns now_ns);
void sim_availability_end(struct sim_world *world);
/* Adds the rest of the outages that were open at sim_availability_end. Call it before the final restarts. */
void sim_availability_close(struct sim_world *world);

/* Ends the measurement of `visible`, and stores it in the result. */
void sim_run_note_visible(struct sim_run *run);
/* Counts the writes that never became visible and are not lost. Call it at the end, when the losses are known. */
void sim_run_count_invisible(struct sim_run *run);

#endif
