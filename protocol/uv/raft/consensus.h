/* The consensus port of a real process: protocol/raft/bridge.h over libraft's log on disk (raft_disk.h) and a
 * transport of our own (raft_transport.h).
 *
 * Order of calls: new -> bind -> the node's start ... stop -> close. A process that gives up may close at any time. */
#ifndef REPLISIM_PROTOCOL_UV_RAFT_CONSENSUS_H
#define REPLISIM_PROTOCOL_UV_RAFT_CONSENSUS_H

#include <uv.h>

#include "protocol/config.h"
#include "protocol/ports.h"
#include "protocol/release.h"
#include "protocol/uv/ports/tls.h"

struct rp_bridge;
struct real_consensus;

struct real_consensus_spec {
    /* Borrowed for the call. The keys raft_*, voter_max, cluster_name and shared_secret are used. */
    const struct rp_config *config;
    const struct real_tls_context *tls; /* borrowed until close; NULL for plain TCP */
    struct rp_log_port log;             /* says why something failed, and what to do */
    /* Called once from the loop when the member can no longer take part, because its log is damaged or cannot be
     * written. The process must then end with an error. */
    void (*failed)(void *context);
    void *context;
    struct rp_view second_secret; /* borrowed for the call: rp_config_second_secret */
    /* If not 0, forces a new cluster from the existing log (protocol/raft/bridge.h). `traits` says how to decode it. */
    uint32_t forced_generation;
    const struct rp_traits *traits;
};

/* Opens the folder of the log, makes it if it is missing, and listens. Errors: RP_ERR_IO, RP_ERR_INVALID, RP_ERR_NOMEM;
 * the log says more. */
RP_MUST_USE int real_consensus_new(const struct rp_alloc *alloc, uv_loop_t *loop,
                                   const struct real_consensus_spec *spec,
                                   struct real_consensus **consensus_out);
/* Returns this member's address, for `raft_advertise_addr` of its node: that setting, or `raft_bind_addr` where it is
 * empty, with the port that the system gave in place of 0. Borrowed. */
const char *real_consensus_address(const struct real_consensus *consensus);
/* Returns the bridge (bridge.h), which takes the event handlers and has the port. It is valid until
 * real_consensus_close. */
struct rp_bridge *real_consensus_bridge(struct real_consensus *consensus);
/* Stops all events and `done` callbacks. The object frees itself from the loop. Do not call this from within apply,
 * restore, snapshot or describe_member. */
void real_consensus_close(struct real_consensus *consensus);

#endif
