/* Functions that the files of sim/run share with each other only. */
#ifndef REPLISIM_SIM_RUN_RUN_INTERNAL_H
#define REPLISIM_SIM_RUN_RUN_INTERNAL_H

#include "sim/cluster/world_state.h"
#include "sim/run/run.h"

/* A cluster of more nodes is large: it has a shorter way through set-up and the final stop. */
#define SIM_SMALL_NODE_COUNT_MAX 32u

void sim_run_sum_up(struct sim_run *run); /* run_totals.c */

/* run_lost.c: fills `lost` of the result, when the run is over. */
void sim_run_note_lost(struct sim_run *run);
void sim_run_lost_free(struct sim_result *result);

/* run_staleness.c: when the story is over, and when the run is. */
void sim_run_end_staleness(struct sim_run *run);
void sim_run_note_staleness(struct sim_run *run);

/* run_phases.c: until that true time, where time then stands. False: interrupted. */
bool sim_run_until(struct sim_run *run, rp_time_ns until_ns);

/* run_closing.c: all that follows the story, checks included. */
void sim_run_close(struct sim_run *run);

#endif
