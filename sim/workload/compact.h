/* Compactions as a user of the cluster runs them: n files of one measurement become one, on the active
 * compactor, or on the primary writer when there is none. The output's body is of the sources'
 * summed size and made from the seed; what is in it is not modelled, only which files it replaces.
 *
 * A release without completion files cannot do that by itself: there the leader makes the output, and
 * registers it and deletes the sources by single commands. */
#ifndef REPLISIM_SIM_WORKLOAD_COMPACT_H
#define REPLISIM_SIM_WORKLOAD_COMPACT_H

#include "sim/cluster/pod.h"

struct sim_compact_wait {
    /* Exactly once, from an event. 0: the committed manifest has the output; else it has none at that moment,
     * and RP_ERR_STOPPED (the node died first), RP_ERR_TIMEOUT (nothing came of it in time; it goes on) or
     * others as rp_node_compact say why. `path` is the output's, borrowed. */
    void (*done)(void *context, int error, struct rp_view path);
    void *context;
};

/* The oldest `input_count` files, by log index, of the measurement whose oldest file is oldest.
 * The outputs of earlier merges are among them only with `takes_outputs`.
 * Errors, at once: RP_ERR_STOPPED (no node is up for it, or that node is frozen), RP_ERR_NOT_FOUND (no measurement has so many
 * files that this node holds); `note_out` says what is missing. */
RP_MUST_USE int sim_compact(struct sim_world *world, uint64_t input_count, bool takes_outputs,
                            rp_time_ns timeout_ns, const struct sim_compact_wait *wait,
                            char note_out[160]);

/* Is a compaction of that pod under way? */
bool sim_compact_is_busy(const struct sim_pod *pod);

#endif
