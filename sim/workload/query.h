/* What a query on a node would see (sim/truth/reads.h).
 *
 * Judged by what was committed: a file is missing when neither it nor all that it was made of is read, by
 * its right bytes, whether the node has heard of it or not. A file that is read beside the output that it
 * was compacted into is read twice. The node's own gate may refuse the query; then nothing is shown.
 *
 * Costs as much as there are files under the prefix, on the disk and in the manifest. */
#ifndef REPLISIM_SIM_WORKLOAD_QUERY_H
#define REPLISIM_SIM_WORKLOAD_QUERY_H

#include "sim/cluster/pod.h"

struct sim_query_answer {
    bool is_gated; /* refused; the rest is then zero */
    bool is_complete;
    uint64_t missing_count;
    /* Read, and not registered, while some of its rows are read in another file as well. */
    uint64_t duplicated_count;
    uint64_t looked_count; /* at how many files */
};

/* Errors: RP_ERR_STOPPED: the node is down. */
RP_MUST_USE int sim_query(struct sim_pod *pod, struct rp_view prefix,
                          struct sim_query_answer *answer_out);

#endif
