/* Logs how a node finds its cluster: that it is a member, that it is ready, and who leads. Until it is a member, the
 * reason is logged from time to time. */
#ifndef REPLISIM_PROTOCOL_UV_MILESTONES_H
#define REPLISIM_PROTOCOL_UV_MILESTONES_H

#include "protocol/node/node.h"
#include "protocol/uv/ports/address.h"

#define REAL_MILESTONES_PATIENCE_NS (5 * RP_NS_PER_S)  /* until a stuck join is logged */
#define REAL_MILESTONES_PAUSE_NS    (60 * RP_NS_PER_S) /* between such log lines */

struct real_milestones {
    struct rp_node *node; /* borrowed */
    const struct rp_clock_port *clock;
    const struct rp_consensus_port *consensus;
    struct rp_log_port log;
    const char *own_address;          /* borrowed */
    struct rp_timer timer;            /* defers queries: observers must not call the node */
    bool is_member, is_ready;         /* as last logged */
    const char *staleness;            /* last logged reason for not ready; static or NULL */
    uint64_t leader_raft_id;          /* as last logged, or 0 */
    rp_time_ns complaint_ns;          /* when to log next why the node has not joined */
    char asked[REAL_HOST_BYTES + 16]; /* the last seed asked, or "" */
    int asked_error;                  /* 0 if that seed answered */
    bool is_asked_own;                /* `asked` is this node, as long as no other was asked */
    bool is_asking_own;               /* the current join request reached this node itself */
};

/* Call this before the node starts. The ports and the address are borrowed. Closing the clock ends the logging. */
void real_milestones_begin(struct real_milestones *milestones, struct rp_node *node,
                           const char *own_address, const struct rp_clock_port *clock,
                           const struct rp_consensus_port *consensus, struct rp_log_port log);
/* Call this with every observation (event) that the node emits. */
void real_milestones_observe(struct real_milestones *milestones, const struct rp_observation *seen);

#endif
