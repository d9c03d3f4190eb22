/* The port through which a run reaches real processes. sim/tools/live/run implements it.
 *
 * A live run is an ordinary run whose event queue follows the real clock. Scenarios, Kubernetes controllers, the
 * network with its faults and attackers, and results are those of a simulation. Three things differ:
 *
 *   pod->node    is NULL. The process is real, and is known only by its reports (report.h).
 *   pod->store   mirrors a real folder, so that lag and lost files are computed as usual.
 *   run->check   is the outside judge (sim/checkers/outside), since the usual checkers read a node's memory. */
#ifndef REPLISIM_SIM_CLUSTER_LIVE_PORT_H
#define REPLISIM_SIM_CLUSTER_LIVE_PORT_H

#include "protocol/node/node.h"
#include "sim/cluster/pod.h"
#include "sim/ports/store/store.h"

enum sim_live_signal { SIM_LIVE_TERMINATE, SIM_LIVE_PAUSE, SIM_LIVE_RESUME };

/* Each copy of a file is read and hashed on the run's only thread, which also carries the network. */
#define SIM_LIVE_FILE_BYTES_MAX (UINT64_C(32) << 20)

/* The real folders of the volumes, and the files that are given to the processes. sim/tools/live/volume implements this part.
 * A folder belongs to a simulated disk, and moves with it between pods. */
struct sim_live_volume_port {
    /* Mirrors the files that have appeared or changed on any volume. */
    void (*poll)(struct sim_world *world);
    /* Also mirrors the removals from the pod's volume that were noticed by `until_ns`. Removals wait for this call,
     * so that a deletion from the manifest is known before its effects. */
    void (*refresh)(struct sim_pod *pod, rp_time_ns until_ns);

    /* Makes the real file equal to the one on the simulated disk, or removes it if that has none. Damage keeps the
     * inode and the modification time. Errors: RP_ERR_INVALID (the path leaves the volume), RP_ERR_IO. */
    int (*write_back)(struct sim_pod *pod, struct rp_view path, bool is_damage);
    /* Deletes the whole folder. The pod is down. */
    void (*wipe)(struct sim_pod *pod);
    /* Copies the whole folder and returns the copy's number. Errors: RP_ERR_IO. */
    int (*snapshot)(struct sim_pod *pod);
    /* Replaces the folder of a pod that is down by such a copy, and its mirror by `image`. Errors: RP_ERR_IO. */
    int (*restore)(struct sim_pod *pod, int snapshot, struct sim_store_image *image);

    /* Gives the body `key` to the pod's process, and records the resulting version in the ground truth. On success the
     * request's `path` and `sha256` name that version. `request->done` is called from an event. */
    void (*flush)(struct sim_pod *pod, struct rp_flush_request *request, sim_body_key key);
    /* Asks the pod's process to delete a file from the cluster. `done` is called from an event. */
    void (*delete_file)(struct sim_pod *pod, struct rp_view path,
                        void (*done)(void *context, int error), void *context);
};

struct sim_live_port {
    /* Waits until the real clock reaches `until_ns` or a socket is ready, and handles the sockets. */
    void (*wait)(struct sim_world *world, rp_time_ns until_ns);
    /* Brings the reports and the mirrors of all pods up to date before it returns. */
    void (*refresh)(struct sim_world *world);

    /* Adapts a configuration that the pod has just been given. */
    void (*configure)(struct sim_pod *pod);
    /* Starts the pod's process. Returns false with the reason in `note_out`. */
    bool (*start)(struct sim_pod *pod, char note_out[160]);
    void (*signal)(struct sim_pod *pod, enum sim_live_signal signal);
    /* Kills the process if it still runs, and releases what it held. */
    void (*end)(struct sim_pod *pod, bool is_host_lost);
    void (*clock_changed)(struct sim_pod *pod);
    void (*scrub)(struct sim_pod *pod);
    /* Returns the address under which real processes reach the pod. */
    const char *(*address)(const struct sim_pod *pod);

    const struct sim_live_volume_port *volumes;
};

/* These two functions return NULL in a simulated run. */
const struct sim_live_port *sim_world_live(const struct sim_world *world);
const struct sim_live_volume_port *sim_pod_live_volumes(const struct sim_pod *pod);
/* Completes the network of a pod whose endpoint has just been attached: the pod takes over its leased addresses, and
 * n:hostile can change its answers. Replaces `*events` by those for the endpoint, and returns the port to use instead of
 * `net` until the process ends. */
const struct rp_net_port *sim_pod_connect_live(struct sim_pod *pod, const struct rp_net_port *net,
                                               struct rp_net_events *events);
/* Records that the run has relied on something that a live run cannot do. `reason` must be a constant. */
void sim_world_needs_simulation(struct sim_world *world, const char *reason);
/* Reports that the pod's real process has ended by itself. `error` is NULL after exit code 0. */
void sim_pod_exited(struct sim_pod *pod, const char *error);

#endif
