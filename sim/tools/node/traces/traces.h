/* Reads the traces of one cluster into a replay (replay.h). They are either one file for each real node, from
 * `replisim node --trace`, or the single file of `replisim run --trace`.
 *
 * The files of real nodes are read twice, line by line, and merged by time. So memory grows with the number of file
 * copies and not with the size of the traces. A clock whose offset exceeds its uncertainty (clocks.h) is corrected. */
#ifndef REPLISIM_SIM_NODE_TRACES_TRACES_H
#define REPLISIM_SIM_NODE_TRACES_TRACES_H

#include <jansson.h>

#include "sim/tools/node/traces/replay.h"
#include "sim/tools/node/traces/trace_file.h"

struct sim_traces {
    struct sim_replay *replay; /* owned; finished */
    bool is_simulated;
    uint64_t digest; /* identifies this set of traces */
    /* The greatest uncertainty of any node's clock, or NAN if no two clocks could be compared. */
    double clocks_within_s;
    /* Owned; what a report must say about the traces and clocks (sim/tools/search/sweep/load/notes.lua). */
    json_t *caveats;
};
void sim_traces_clear(struct sim_traces *traces);

/* Reports the share of the traces that has been read. */
typedef void sim_traces_progress(double share);

/* Returns true if the file begins with a line of a trace. */
bool sim_traces_is_trace_file(const char *path);

/* Reads the trace files. `progress` may be NULL. The caller must clear `traces_out` even after an error. Returns false
 * with the file, line and cause in `error_out`. */
RP_MUST_USE bool sim_traces_read(const char *const *paths, size_t path_count,
                                 sim_traces_progress *progress, struct sim_traces *traces_out,
                                 char error_out[SIM_TRACE_NOTE_BYTES]);

#endif
