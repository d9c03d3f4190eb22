/* Logs how a node finds its cluster: that it is a member, that it is ready, and who leads. Until it is a member, the
 * reason is logged from time to time. */
#ifndef REPLISIM_PROTOCOL_UV_MILESTONES_H
#define REPLISIM_PROTOCOL_UV_MILESTONES_H

#include "protocol/node/node.h"
#include "protocol/uv/ports/address.h"

#define REAL_MILESTONES_PATIENCE_NS                                                                \
    (5 * RP_NS_PER_S) /* A node that has not joined after this long logs the reason. */
#define REAL_MILESTONES_PAUSE_NS                                                                   \
    (60 * RP_NS_PER_S) /* the interval between "not joined" log lines */

struct real_join_progress_log {
    struct rp_node *node; /* borrowed */
    const struct rp_clock_port *clock;
    const struct rp_consensus_port *consensus;
    struct rp_log_port log;
    const char *own_address; /* borrowed */
    struct rp_timer
        timer; /* defers reading the node's state, since an observer must not call the node */
    bool is_member, is_ready; /* the node's state, as last logged */
    const char *staleness; /* why the node is not ready, as last logged; a static string or NULL */
    uint64_t leader_raft_id;          /* the leader's raft id as last logged, or 0 */
    rp_time_ns complaint_ns;          /* when to next log the reason why the node has not joined */
    char asked[REAL_HOST_BYTES + 16]; /* the last seed address asked to join, or "" */
    int asked_error;                  /* the error of that join request; 0 if the seed answered */
    bool is_asked_own;  /* `asked` is this node's own address, and no other seed was asked */
    bool is_asking_own; /* the current join request reached this node itself */
};

/* Call this before the node starts. The ports and the address are borrowed. Closing the clock ends the logging. */
void real_join_progress_log_begin(struct real_join_progress_log *milestones, struct rp_node *node,
                                  const char *own_address, const struct rp_clock_port *clock,
                                  const struct rp_consensus_port *consensus,
                                  struct rp_log_port log);
/* Call this with every observation (event) that the node emits. */
void real_join_progress_log_observe(struct real_join_progress_log *milestones,
                                    const struct rp_observation *seen);

#endif
