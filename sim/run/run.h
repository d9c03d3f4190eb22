/* Creates a simulation, runs it and writes its CSV files. sim/cluster/world.h describes the phases of a run. */
#ifndef REPLISIM_SIM_RUN_RUN_H
#define REPLISIM_SIM_RUN_RUN_H

#include <stdio.h>

#include "sim/cluster/world.h"

/* Creates a run and returns its first cluster. The spec is copied. */
struct sim_world *sim_world_new(const struct sim_world_spec *spec);
/* Frees the run with all its clusters. NULL is allowed. */
void sim_world_free(struct sim_world *world);
/* Adds a cluster to the run, which owns it. Its nodes boot now. Returns RP_ERR_INVALID, with the reason in
 * `note_out`, if the name is taken. */
RP_MUST_USE int sim_world_join(struct sim_world *world, const struct sim_cluster_spec *cluster,
                               struct sim_world **joined_out, char note_out[160]);
/* Registers callbacks before the run starts. The struct is copied. */
void sim_world_watch_run(struct sim_world *world, const struct sim_run_watch *watch);

/* Runs set-up, the scenario and the final checks, and completes the result. Returns 0 whatever the verdict.
 * Errors, explained in `note_out`: RP_ERR_TIMEOUT (the cluster did not become ready), RP_ERR_INVALID (it cannot start
 * with its initial files). */
RP_MUST_USE int sim_world_run(struct sim_world *world, const struct sim_story *story,
                              char note_out[160]);
/* Reports that the scenario's `run` function has returned. The final checks begin after the current event. */
void sim_world_story_done(struct sim_world *world);
/* Records a violation of the `liveness` property. Takes the fields of the wait (sim/result/failure.h), and adds the
 * state of the cluster to them. */
void sim_world_fail_liveness(struct sim_world *world, const char *place, json_t *fields);
/* Returns the limit of the cluster's wait for quiescence in a simulated run. */
rp_time_ns sim_run_rest_limit_ns(struct sim_world *world);

/* Ends the run at its next event. This function, sim_world_abandon and sim_world_progress are signal-safe. */
void sim_world_interrupt(struct sim_world *world);
/* Like sim_world_interrupt, but also aborts hashing in progress; no violation is recorded afterwards. */
void sim_world_abandon(struct sim_world *world);
/* Returns a counter that grows with each simulator event, so that a caller can tell whether the run advances. */
uint64_t sim_world_progress(const struct sim_world *world);

/* Returns all copies of files in the run (sim/lag/copies.h), borrowed from the world. */
const struct sim_lag_copies *sim_world_copies(const struct sim_world *world);
/* These functions write the CSV files of docs/reference/results.md. Errors: RP_ERR_IO. */
RP_MUST_USE int sim_world_write_lag_csv(struct sim_world *world, FILE *file);
RP_MUST_USE int sim_world_write_visible_csv(struct sim_world *world, FILE *file);
/* The next two files need this call before the run begins. */
void sim_world_keep_staleness_history(struct sim_world *world);
RP_MUST_USE int sim_world_write_staleness_csv(struct sim_world *world, FILE *file);
RP_MUST_USE int sim_world_write_lanes_csv(struct sim_world *world, FILE *file);
RP_MUST_USE int sim_world_write_faults_csv(struct sim_world *world, FILE *file);
RP_MUST_USE int sim_world_write_usage_csv(struct sim_world *world, FILE *file);

#endif
