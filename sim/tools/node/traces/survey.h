/* The first pass over the traces of real nodes. It learns what the second pass needs in advance: which files each
 * node had on its disk when it started, which files are older than the traces, and which nodes ran without a trace. */
#ifndef REPLISIM_SIM_NODE_TRACES_SURVEY_H
#define REPLISIM_SIM_NODE_TRACES_SURVEY_H

#include "sim/base/arena.h"
#include "sim/base/hash_set.h"
#include "sim/engine/trace_read.h"

/* A file registration (Raft log entry) that was made before the node's trace began. */
struct old_registration {
    struct rp_view key; /* the Raft log index and the path */
    int64_t stamp_unix_ns;
    struct rp_observation seen;
};

struct trace_survey {
    struct rp_arena *arena; /* borrowed; its allocator owns all memory of the survey */
    /* Sets of (process, file version): `probed` has those that the process looked for on disk, and `present` those that
     * its first check found. */
    struct sim_hash_set probed, present;
    struct rp_table old_registrations;
    struct rp_table names; /* the nodes that answered a fetch, as struct rp_view */
    uint64_t lost_lines;   /* trace lines that were lost because a disk was full */
};

void trace_survey_init(struct trace_survey *survey, struct rp_arena *arena);

/* Scans one trace line of a node whose trace file began at `first_ns`. `incarnation` numbers the node's processes from
 * 1. */
void trace_survey_add_entry(struct trace_survey *survey, const struct sim_trace_entry *entry,
                            uint64_t incarnation, rp_time_ns first_ns);

/* Returns whether a process found a file version on its disk when it first checked. `version` is the rp_table_hash of
 * the file's SHA-256. */
enum sim_disk { SIM_DISK_UNKNOWN, SIM_DISK_HAD, SIM_DISK_LACKED };
enum sim_disk trace_survey_first_check(const struct trace_survey *survey, struct rp_view node,
                                       uint64_t incarnation, struct rp_view path, uint64_t version);

/* Returns the file registrations that predate the traces, in log order and followed by NULL. A file that a traced node
 * wrote (flushed) is never listed, whatever its timestamp. */
const struct old_registration **trace_survey_old_registrations(const struct trace_survey *survey);

#endif
