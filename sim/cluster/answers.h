/* Counts the flushed files whose rows a query on a pod would miss or read twice (docs/results.md, "Service").
 *
 * A query costs as much as there are files (sim/workload/query.h), so the counts are incremental. A process is scanned
 * once, when its counts are first needed. After that only the rows of changed paths are counted again. */
#ifndef REPLISIM_SIM_CLUSTER_ANSWERS_H
#define REPLISIM_SIM_CLUSTER_ANSWERS_H

#include "sim/cluster/pod.h"
#include "sim/cluster/rows.h"

/* The counts of one pod. */
struct sim_pod_answers {
    uint64_t life;         /* the process that was scanned; 0 if a scan is needed */
    bool follows_manifest; /* the node's manifest decides which files a query reads (reads.h) */
    uint64_t missing_count, doubled_count;
    uint8_t
        *read_counts; /* by `sim_rows.slot`: from how many files a query reads the rows, up to 2 */
    size_t slot_max;
};

struct sim_answers;

/* The result lives as long as the world. */
struct sim_answers *sim_answers_new(struct sim_world *world);
/* Starts the lag tolerance of rows that have just been acknowledged or committed. */
void sim_answers_promised(struct sim_answers *answers, struct sim_rows *rows);
/* Records that the pod's disk or manifest has changed at an interned path. With a NULL pod, the committed manifest has. */
void sim_answers_changed(struct sim_answers *answers, struct sim_pod *pod, struct rp_view path);
/* Applies the changes, and returns when the next tolerance ends, or RP_TIME_NEVER. Call it between events. */
rp_time_ns sim_answers_update(struct sim_answers *answers, rp_time_ns now_ns);
/* Returns the counts of a running pod as of the last update. */
const struct sim_pod_answers *sim_answers_of(struct sim_answers *answers, struct sim_pod *pod);

#endif
