/* Tells the log how a node finds its cluster: that it is a member, is ready, and who leads; and now and then why it is
 * no member yet. */
#ifndef REPLISIM_PROTOCOL_UV_MILESTONES_H
#define REPLISIM_PROTOCOL_UV_MILESTONES_H

#include "protocol/node/node.h"
#include "protocol/uv/ports/address.h"

#define REAL_MILESTONES_PATIENCE_NS (5 * RP_NS_PER_S)  /* then it says why the node is no member */
#define REAL_MILESTONES_PAUSE_NS    (60 * RP_NS_PER_S) /* until it says so again */

struct real_milestones {
    struct rp_node *node; /* borrowed */
    const struct rp_clock_port *clock;
    const struct rp_consensus_port *consensus;
    struct rp_log_port log;
    const char *own_address;          /* borrowed */
    struct rp_timer timer;            /* an observer may not ask the node anything */
    bool is_member, is_ready;         /* as told */
    const char *staleness;            /* as logged: constant, or NULL */
    uint64_t leader_raft_id;          /* as told; 0: none */
    rp_time_ns complaint_ns;          /* when the next one is due */
    char asked[REAL_HOST_BYTES + 16]; /* who was last asked to let the node in; "": nobody */
    int asked_error;                  /* 0: it answered */
    bool is_asked_own;                /* `asked` is this node, as long as no other was asked */
    bool is_asking_own;               /* the join that is under way has arrived here */
};

/* Before the node starts. The ports and the address are borrowed; a clock that is closed ends it. */
void real_milestones_begin(struct real_milestones *milestones, struct rp_node *node,
                           const char *own_address, const struct rp_clock_port *clock,
                           const struct rp_consensus_port *consensus, struct rp_log_port log);
/* For all that the node shows. */
void real_milestones_see(struct real_milestones *milestones, const struct rp_observation *seen);

#endif
