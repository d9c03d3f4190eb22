/* The first pass over the traces of real nodes. It learns what the second pass needs in advance: which files each
 * node had on its disk when it started, which files are older than the traces, and which nodes ran without a trace. */
#ifndef REPLISIM_SIM_LIVE_TRACES_SURVEY_H
#define REPLISIM_SIM_LIVE_TRACES_SURVEY_H

#include "sim/base/arena.h"
#include "sim/base/hash_set.h"
#include "sim/live/traces/replay.h"

/* A file registration (Raft log entry) that was made before the node's trace began. */
struct pre_trace_registration {
    struct rp_view key; /* the Raft log index and the path */
    uint64_t index;
    int64_t stamp_unix_ns;
    struct rp_view path, sha256, origin;
};

struct trace_first_pass {
    struct rp_arena *arena; /* borrowed; owns the records of the tables */
    /* Sets of (process, file version): `probed` has those that the process looked for on disk, and `present` those that
     * its first check found. */
    struct sim_hash_set probed, present;
    struct rp_table old_registrations; /* struct pre_trace_registration by its key */
    struct rp_table names;             /* the nodes that answered a fetch, as struct rp_view */
    uint64_t lost_lines;               /* trace lines that were lost because a disk was full */
};

void trace_survey_init(struct trace_first_pass *survey, struct rp_arena *arena);
void trace_survey_clear(struct trace_first_pass *survey);

/* Scans one trace line of a node whose trace file began at `first_ns`. `incarnation` counts from 1. */
void trace_survey_add_entry(struct trace_first_pass *survey, const struct sim_trace_entry *entry,
                            uint64_t incarnation, rp_time_ns first_ns);

/* Returns whether a process found a file version on its disk. Implements struct sim_replay_disk_lookup; `context` is
 * the struct trace_first_pass. */
enum sim_disk trace_survey_lookup_presence(const void *context, struct rp_view node,
                                           uint64_t incarnation, struct rp_view path,
                                           uint64_t version);

/* Returns the file registrations that predate the traces, in log order, as an array that the caller frees. A file that
 * a traced node wrote (flushed) is never listed, whatever its timestamp. */
const struct pre_trace_registration **
trace_survey_old_registrations(const struct trace_first_pass *survey, size_t *count_out);

#endif
