/* Records when each fault of a scenario began and ended, so that plots of node staleness can show the faults. Slow and
 * lossy links are not listed, and neither are nodes that are down, which staleness.h covers. Times count from the
 * scenario's beginning. */
#ifndef REPLISIM_SIM_LAG_FAULTS_H
#define REPLISIM_SIM_LAG_FAULTS_H

#include <stdio.h>

#include "sim/engine/fault_record.h"

struct sim_faults;

struct sim_faults *sim_faults_new(const struct rp_alloc *alloc);
void sim_faults_free(struct sim_faults *faults);

void sim_faults_record(struct sim_faults *faults, const struct sim_fault_record *record,
                       rp_time_ns now_ns);
/* Ends all faults when the scenario ends. Later records are ignored. */
void sim_faults_end(struct sim_faults *faults, rp_time_ns now_ns);

/* Writes faults.csv (docs/results.md). Errors: RP_ERR_IO. */
RP_MUST_USE int sim_faults_write_csv(const struct sim_faults *faults, FILE *file);

#endif
