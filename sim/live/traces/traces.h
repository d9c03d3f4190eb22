/* Reads the traces of one cluster and tells sim/live/traces/replay.h what they say: one file a real node, of `replisim node --trace`,
 * or the one file of a simulated run, of `replisim run --trace`.
 *
 * The files of real nodes are read twice, line by line and side by side, so memory grows with the copies of files and not
 * with the traces. Their clocks differ: see sim/live/traces/clocks.h. One that is off by more than can be error is corrected. */
#ifndef REPLISIM_SIM_LIVE_TRACES_TRACES_H
#define REPLISIM_SIM_LIVE_TRACES_TRACES_H

#include "sim/live/traces/replay.h"
#include "sim/live/traces/trace_file.h"

/* What must be said beside the figures. */
struct sim_traces_node {
    char *name; /* owned */
    bool has_trace, is_compared;
    double ahead_s;    /* of most clocks; corrected where it is not 0 */
    double within_s;   /* so exactly its clock is known */
    double set_back_s; /* the greatest step back */
    double
        gone_s; /* so long before the end it was heard of last, and had not been stopped; 0: it ran on */
};
struct sim_traces_about {
    bool is_simulated;
    struct sim_traces_node *nodes; /* owned; by name */
    size_t node_count;
    uint64_t cut_lines, lost_lines;
    uint64_t digest; /* other traces have another one */
    char *empty;     /* owned; path of a file without a line; NULL: none */
    double began_unix_s;
};
void sim_traces_about_clear(struct sim_traces_about *about);

struct sim_traces_progress {
    void *context; /* NULL function: nobody listens */
    void (*read)(void *context, double share);
};

/* Is this the first line of a trace? */
bool sim_traces_is_one(const char *path);

/* The replay has ended, and is the caller's to free. Errors: RP_ERR_NOMEM; RP_ERR_IO, RP_ERR_TYPE: `note_out` names file and
 * line, and what is wrong. `about_out` is to be cleared in any case. */
RP_MUST_USE int sim_traces_read(const char *const *paths, size_t path_count,
                                const struct sim_traces_progress *progress,
                                struct sim_replay **replay_out, struct sim_traces_about *about_out,
                                char note_out[SIM_TRACE_NOTE_BYTES]);

#endif
