/* Measures what the clients of a cluster's Kubernetes pods see: the member `service` of a result (docs/results.md).
 *
 * The measurement only observes. Changes mark it as stale, and it samples the cluster before the first event of the
 * next instant, so that a state which lasts no time does not count. Functions that take a world do nothing unless it is
 * being measured. Endpoints follow readiness at once here, and a client can reach every pod. */
#ifndef REPLISIM_SIM_CLUSTER_SERVICE_H
#define REPLISIM_SIM_CLUSTER_SERVICE_H

#include "protocol/observe.h"
#include "sim/cluster/pod.h"
#include "sim/cluster/rows.h"

struct sim_service;
struct sim_service_pod;

/* The numbers of flushed files whose rows a query on one pod would miss or read twice. */
struct sim_pod_answers {
    uint64_t life;         /* the process that was scanned; 0 if a scan is needed */
    bool follows_manifest; /* the node's manifest decides which files a query reads (reads.h) */
    uint64_t missing_count, doubled_count;
    uint8_t
        *read_counts; /* by `sim_rows.slot`: from how many files a query reads the rows, up to 2 */
    size_t slot_max;
};

/* Gives a node the name of its pod. The first call for the scenario's own cluster starts the measurement. The strings
 * must live as long as the world. */
void sim_service_name_pod(struct sim_pod *node, const char *name, const char *controller);
/* Returns the name of the node's latest pod. Returns NULL if it never had one, or if `node` is NULL. */
const char *sim_service_pod_name(const struct sim_pod *node);

/* Reports that a pod's state or the leader may have changed. */
void sim_service_changed(struct sim_world *world);
/* Records that the pod's disk or manifest has changed at an interned path. With a NULL pod, the committed manifest has. */
void sim_service_path_changed(struct sim_world *world, struct sim_pod *pod, struct rp_view path);
/* Starts the lag tolerance of rows that have just been acknowledged or committed. */
void sim_service_promised(struct sim_world *world, struct sim_rows *rows);
void sim_service_observe(struct sim_pod *pod, const struct rp_observation *seen);

/* Takes the samples that are due before `now_ns`. Call it before each event. */
void sim_service_advance(struct sim_service *service, rp_time_ns now_ns);
/* Ends the measurement, and stores `service` in the result. */
void sim_service_end(struct sim_world *world);

#endif
