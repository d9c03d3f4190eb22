/* Records when each fault or attack of a scenario began and ended, so that timelines can show them. Slow and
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

/* Adds an attack that lasts until `to_ns` at most, and returns its row, which `faults` owns. `name` must be static. */
struct fault_csv_row *sim_faults_add_attack(struct sim_faults *faults, const char *name,
                                            struct rp_view node, rp_time_ns from_ns,
                                            rp_time_ns to_ns);
/* Ends an attack, unless it has ended earlier. `answer` is static: "accepted", "refused" or "". */
void sim_faults_end_attack(struct fault_csv_row *row, const char *answer, rp_time_ns now_ns);
/* Returns true if an attack lasts beyond this time. */
bool sim_faults_has_attack(const struct sim_faults *faults, rp_time_ns now_ns);

/* Ends all faults when the scenario ends. Later records are ignored. */
void sim_faults_end(struct sim_faults *faults, rp_time_ns now_ns);

/* Writes faults.csv (docs/reference/results.md). Errors: RP_ERR_IO. */
RP_MUST_USE int sim_faults_write_csv(const struct sim_faults *faults, FILE *file);

#endif
