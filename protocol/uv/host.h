/* Runs a node as a real process: its ports, the node itself and its control address, on one event loop. */
#ifndef REPLISIM_PROTOCOL_UV_HOST_H
#define REPLISIM_PROTOCOL_UV_HOST_H

#include "protocol/config.h"
#include "protocol/observe.h"
#include "protocol/ports.h"
#include "protocol/release.h"

/* Hooks with which the caller wraps the node, for example to record its observations or to inject faults into its
 * ports. Each may be NULL. All run on the loop of the process. */
struct real_host_hooks {
    void *context;
    /* Called when the ports are open, just before the node is created. The node gets what is in `ports` afterwards;
     * the rest of the process keeps the originals. `config` is the node's. Any error ends the run. */
    int (*opened)(void *context, const struct rp_config *config, struct rp_ports *ports);
    /* Returns the handlers for network events if the caller has wrapped the net port. */
    const struct rp_net_events *(*net_events)(void *context,
                                              const struct rp_net_events *node_events);
    void (*see)(void *context, const struct rp_observation *seen);
    /* Called after the node is freed and all timers have stopped, even if `opened` failed. The log still works. */
    void (*closed)(void *context);
};

struct real_host_spec {
    const struct rp_alloc *alloc; /* used by several threads */
    const struct rp_config
        *config; /* copied; an empty node id or advertised address gets a default */
    enum rp_release release;
    uint32_t forced_generation; /* forces a new cluster (behaviour.md 15.5), unless 0 */
    int log_fd;
    enum rp_log_level log_least;
    struct real_host_hooks around; /* all zero for no hooks */
};

#define REAL_HOST_NOTE_BYTES 640u

/* Runs until the process is stopped: SIGTERM and SIGINT stop the node gracefully (behaviour.md 13.4), a second one
 * at once, a third one kills it. Those that come within a second of the first count as the first. SIGHUP reloads the
 * certificates. SIGPIPE is ignored from here on, and SIGHUP after the run.
 * Errors: RP_ERR_INVALID (`note_out` says what to change), RP_ERR_IO (`note_out` or the log says why), RP_ERR_CANCELLED
 * (stopped at once), RP_ERR_NOMEM. */
RP_MUST_USE int real_host_run(const struct real_host_spec *spec,
                              char note_out[REAL_HOST_NOTE_BYTES]);

#endif
