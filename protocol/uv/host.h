/* A node as a process: the ports of this folder, the node above them, and its control address, on one loop. */
#ifndef REPLISIM_PROTOCOL_UV_HOST_H
#define REPLISIM_PROTOCOL_UV_HOST_H

#include "protocol/config.h"
#include "protocol/observe.h"
#include "protocol/ports.h"
#include "protocol/release.h"

/* What the caller puts around the node, such as a record of what it observes, or ports that give trouble. Each call may
 * be NULL. All run on the loop of the process. */
struct real_host_around {
    void *context;
    /* The ports are open, and the node is about to be made. It gets what is in `ports` afterwards; the rest of the process
     * keeps what was there. `config` is the node's. Errors: any, which ends the run. */
    int (*opened)(void *context, const struct rp_config *config, struct rp_ports *ports);
    /* For a net port of its own: what the network is to tell, in place of the node's events. */
    const struct rp_net_events *(*net_events)(void *context,
                                              const struct rp_net_events *node_events);
    void (*see)(void *context, const struct rp_observation *seen);
    /* The node is gone, and no timer fires any more. The log still writes. Also after an error of `opened`. */
    void (*closed)(void *context);
};

struct real_host_spec {
    const struct rp_alloc *alloc; /* used by several threads */
    const struct rp_config
        *config; /* copied; an empty node id, or address for peers, is filled in */
    enum rp_release release;
    uint32_t
        forced_generation; /* a new cluster from this node's log (behaviour.md 15.5); 0: none */
    int log_fd;
    enum rp_log_level log_least;
    struct real_host_around around; /* all zero: nothing */
};

#define REAL_HOST_NOTE_BYTES 640u

/* Runs until the process is told to stop: SIGTERM and SIGINT stop the node in order (behaviour.md 13.4), a second one
 * at once, a third one kills it. Those that come within a second of the first count as the first. SIGHUP reloads the
 * certificates. SIGPIPE is ignored from here on, and SIGHUP after the run.
 * Errors: RP_ERR_INVALID (`note_out` says what to change), RP_ERR_IO (`note_out` or the log says why), RP_ERR_CANCELLED
 * (stopped at once), RP_ERR_NOMEM. */
RP_MUST_USE int real_host_run(const struct real_host_spec *spec,
                              char note_out[REAL_HOST_NOTE_BYTES]);

#endif
