/* Tells the recorders of sim/lag what a trace says, as the simulator tells them what it sees. So lag is computed in one way,
 * whether a cluster was simulated or real.
 *
 * The trace of a simulated run says what each disk showed. Real nodes say only what they found when they looked: for them
 * the replay asks `disks`, which has read the traces before.
 *
 * Times never go back. Texts are copied. Out of memory is a panic. */
#ifndef REPLISIM_SIM_LIVE_TRACES_REPLAY_H
#define REPLISIM_SIM_LIVE_TRACES_REPLAY_H

#include <stdio.h>

#include "sim/engine/trace_read.h"
#include "sim/lag/lag.h"

struct sim_replay;

/* What a node found of a version when it first looked for it in one of its lives, counted from 1. */
enum sim_disk { SIM_DISK_UNKNOWN, SIM_DISK_HAD, SIM_DISK_LACKED };
struct sim_replay_disks {
    const void *context;
    enum sim_disk (*look)(const void *context, struct rp_view node, uint64_t life,
                          struct rp_view path, uint64_t version);
};
/* The name of a version here. */
uint64_t sim_replay_version(struct rp_view sha256);

/* A copy that real nodes had not got at the end of their traces is missing if it was later than this; else nobody knows. */
#define SIM_REPLAY_GRACE_NS (10 * RP_NS_PER_S)

/* `disks`: of real nodes, its context is borrowed; NULL: of a simulated run. Errors: RP_ERR_NOMEM. */
RP_MUST_USE int sim_replay_new(const struct rp_alloc *alloc, const struct sim_replay_disks *disks,
                               struct sim_replay **replay_out);
void sim_replay_free(struct sim_replay *replay);

/* A line. Those of a simulated run say themselves when the story begins and ends. */
void sim_replay_entry(struct sim_replay *replay, const struct sim_trace_entry *entry,
                      rp_time_ns now_ns);

/* ---- Of real nodes, whose traces do not say it. */
void sim_replay_begins(struct sim_replay *replay, rp_time_ns now_ns);
/* A file that was registered before that, by a command of the log. In its order, and before any line. */
void sim_replay_registered_before(struct sim_replay *replay, const struct rp_observation *seen);
void sim_replay_life_ends(struct sim_replay *replay, struct rp_view label, rp_time_ns now_ns);

/* ---- The end. A simulated run that was cut off ends here, too. False: no story had begun. */
bool sim_replay_ends(struct sim_replay *replay, rp_time_ns now_ns);

/* ---- After it. */
struct sim_replay_totals {
    size_t nodes, files;
    uint32_t releases; /* one bit for each release that the traces name; older traces name none */
    uint64_t bytes;    /* that nodes downloaded */
    double seconds;    /* from the beginning of the story to its end */
};
void sim_replay_report(struct sim_replay *replay, struct sim_lag_report *report,
                       struct sim_replay_totals *totals_out);
/* lag.csv, staleness.csv, lanes.csv and faults.csv (docs/results.md). Errors: RP_ERR_IO, RP_ERR_NOMEM. */
#define SIM_REPLAY_TABLES 4
const char *sim_replay_table_name(size_t table);
RP_MUST_USE int sim_replay_write_table(const struct sim_replay *replay, size_t table, FILE *file);

#endif
