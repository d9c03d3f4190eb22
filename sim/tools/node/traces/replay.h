/* Feeds a trace to the recorders of sim/lag, as the simulator feeds them its own observations. So lag is computed in
 * the same way for simulated and real clusters.
 *
 * The trace of a simulated run records every change of a disk. Real nodes report only what they found when they
 * checked a file, so for them the replay also asks the survey, which has read the traces in advance.
 *
 * Times must never decrease. Strings are copied. */
#ifndef REPLISIM_SIM_NODE_TRACES_REPLAY_H
#define REPLISIM_SIM_NODE_TRACES_REPLAY_H

#include <stdio.h>

#include "sim/lag/lag.h"
#include "sim/tools/node/traces/survey.h"

struct sim_replay;

/* `survey` is borrowed until the replay is finished, and is NULL for a simulated run. */
struct sim_replay *sim_replay_new(const struct trace_survey *survey);
void sim_replay_free(struct sim_replay *replay);

/* Replays one trace line. The lines of a simulated run also mark the beginning and end of the scenario. */
void sim_replay_process_entry(struct sim_replay *replay, const struct sim_trace_entry *entry,
                              rp_time_ns now_ns);

/* ---- Facts that the traces of real nodes do not contain. */
void sim_replay_begin(struct sim_replay *replay, rp_time_ns now_ns);
/* Adds a file that was registered before the traces began. Call it in log order, before the first line. */
void sim_replay_add_preexisting_file(struct sim_replay *replay, const struct rp_observation *seen);
void sim_replay_end_node_process(struct sim_replay *replay, struct rp_view label,
                                 rp_time_ns now_ns);

/* ---- The end. Ends the replay, also of a truncated run. Returns false if the scenario had not begun. */
bool sim_replay_finish(struct sim_replay *replay, rp_time_ns now_ns);

/* ---- The results, which are available after the end. */
struct sim_replay_totals {
    size_t nodes, files;
    uint32_t releases; /* one bit for each Arc release that the traces name; 0 for older traces */
    uint64_t bytes;    /* the bytes that all nodes downloaded */
    double seconds;    /* the duration of the scenario */
};
void sim_replay_report(struct sim_replay *replay, struct sim_lag_report *report,
                       struct sim_replay_totals *totals_out);
/* The tables are lag.csv, staleness.csv, lanes.csv and faults.csv (docs/reference/results.md). Errors: RP_ERR_IO. */
#define SIM_REPLAY_TABLES 4
const char *sim_replay_table_name(size_t table);
RP_MUST_USE int sim_replay_write_table(const struct sim_replay *replay, size_t table, FILE *file);

#endif
