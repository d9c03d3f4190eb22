/* The port through which a live run reaches the real folders of its volumes, and gives files to its processes.
 * sim/live/volume implements it. A folder belongs to a simulated disk, and moves with it between pods. */
#ifndef REPLISIM_SIM_CLUSTER_LIVE_VOLUME_PORT_H
#define REPLISIM_SIM_CLUSTER_LIVE_VOLUME_PORT_H

#include "protocol/node/node.h"
#include "sim/cluster/pod.h"
#include "sim/store/store.h"

/* Each copy of a file is read and hashed on the run's only thread, which also carries the network. */
#define SIM_LIVE_FILE_BYTES_MAX (UINT64_C(32) << 20)
/* The files of `cluster.files` are flushed one by one. */
#define SIM_LIVE_INITIAL_FILE_MAX 2000u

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

/* Returns NULL in a simulated run. */
const struct sim_live_volume_port *sim_pod_live_volumes(const struct sim_pod *pod);

#endif
