/* The port through which a run reaches real processes. sim/live/run implements it.
 *
 * A live run is an ordinary run whose event queue follows the real clock. Scenarios, Kubernetes controllers, the
 * network with its faults and attackers, and results are those of a simulation. Three things differ:
 *
 *   pod->node    is NULL. The process is real, and is known only by its reports (report.h).
 *   pod->store   mirrors a real folder, so that lag and lost files are computed as usual.
 *   run->check   is the outside judge (sim/judge), since the usual checkers read a node's memory. */
#ifndef REPLISIM_SIM_CLUSTER_LIVE_PORT_H
#define REPLISIM_SIM_CLUSTER_LIVE_PORT_H

#include "sim/cluster/pod.h"

enum sim_live_signal { SIM_LIVE_TERMINATE, SIM_LIVE_PAUSE, SIM_LIVE_RESUME };

struct sim_live_port {
    /* Waits until the real clock reaches `until_ns` or a socket is ready, and handles the sockets. */
    void (*wait)(struct sim_world *world, rp_time_ns until_ns);
    /* Brings the reports and the mirrors of all pods up to date before it returns. */
    void (*refresh)(struct sim_world *world);

    /* Starts the pod's process. Returns false with the reason in `note_out`. */
    bool (*start)(struct sim_pod *pod, char note_out[160]);
    void (*signal)(struct sim_pod *pod, enum sim_live_signal signal);
    /* Kills the process if it still runs, and releases what it held. */
    void (*end)(struct sim_pod *pod, bool is_host_lost);
    void (*clock_changed)(struct sim_pod *pod);
    void (*scrub)(struct sim_pod *pod);

    const struct sim_live_volume_port *volumes;
};

/* Returns NULL in a simulated run. */
const struct sim_live_port *sim_world_live(const struct sim_world *world);
/* Completes the network of a pod whose endpoint has just been attached: the pod takes over its leased addresses, and
 * n:hostile can change its answers. Replaces `*events` by those for the endpoint, and returns the port to use instead of
 * `net` until the process ends. */
const struct rp_net_port *sim_pod_connect_live(struct sim_pod *pod, const struct rp_net_port *net,
                                               struct rp_net_events *events);
/* Reports that the pod's real process has ended by itself. `error` is NULL after exit code 0. */
void sim_pod_exited(struct sim_pod *pod, const char *error);

#endif
