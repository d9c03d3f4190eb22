/* Reads the traces of one cluster into a replay (replay.h). They are either one file for each real node, from
 * `replisim node --trace`, or the single file of `replisim run --trace`.
 *
 * The files of real nodes are read twice, line by line, and merged by time. So memory grows with the number of file
 * copies and not with the size of the traces. A clock whose offset exceeds its uncertainty (clocks.h) is corrected. */
#ifndef REPLISIM_SIM_LIVE_TRACES_TRACES_H
#define REPLISIM_SIM_LIVE_TRACES_TRACES_H

#include "sim/live/traces/replay.h"
#include "sim/live/traces/trace_file.h"

/* Facts about one node's trace and clock, which a report must show next to the node's metrics. */
struct sim_traces_node {
    char *name; /* owned */
    bool has_trace, is_compared;
    /* how far the node's clock was ahead of the majority, if corrected; else 0 */
    double ahead_s;
    double within_s;   /* the uncertainty of `ahead_s` */
    double set_back_s; /* the largest backward jump of the node's clock */
    double gone_s; /* how long before the end the node fell silent without a graceful stop, or 0 */
};
struct sim_traces_metadata {
    bool is_simulated;
    struct sim_traces_node *nodes; /* owned; traced nodes first, sorted by name */
    size_t node_count;
    uint64_t cut_lines, lost_lines;
    uint64_t digest; /* identifies this set of traces */
    char *empty;     /* owned; the path of a file without lines, or NULL */
    double began_unix_s;
};
void sim_traces_metadata_clear(struct sim_traces_metadata *about);

struct sim_traces_progress {
    void *context;
    /* progress callback, with the share read so far; may be NULL */
    void (*read)(void *context, double share);
};

/* Returns true if the file begins with a line of a trace. */
bool sim_traces_is_trace_file(const char *path);

/* Reads the trace files and returns the finished replay, which the caller frees. The caller must clear `about_out` even
 * after an error. Errors: RP_ERR_IO and RP_ERR_TYPE, with the file, line and cause in `note_out`. */
RP_MUST_USE int sim_traces_read(const char *const *paths, size_t path_count,
                                const struct sim_traces_progress *progress,
                                struct sim_replay **replay_out,
                                struct sim_traces_metadata *about_out,
                                char note_out[SIM_TRACE_NOTE_BYTES]);

#endif
