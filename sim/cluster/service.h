/* Measures what the clients of a cluster's Kubernetes pods see: the member `service` of a result (docs/results.md).
 *
 * The measurement only observes. Changes mark it as stale, and it samples the cluster before the first event of the
 * next instant, so that a state which lasts no time does not count. Functions that take a world do nothing unless it is
 * being measured. Endpoints follow readiness at once here, and a client can reach every pod. */
#ifndef REPLISIM_SIM_CLUSTER_SERVICE_H
#define REPLISIM_SIM_CLUSTER_SERVICE_H

#include "protocol/observe.h"
#include "sim/cluster/answers.h"

struct sim_service;
struct sim_service_pod;

/* Gives a node the name of its pod. The first call for the scenario's own cluster starts the measurement. The strings
 * must live as long as the world. */
void sim_service_name_pod(struct sim_pod *node, const char *name, const char *controller);
/* Returns the name of the node's latest pod. Returns NULL if it never had one, or if `node` is NULL. */
const char *sim_service_pod_name(const struct sim_pod *node);

/* Reports that a pod's state or the leader may have changed. */
void sim_service_changed(struct sim_world *world);
/* These functions forward to sim_answers_changed and sim_answers_promised. */
void sim_service_path_changed(struct sim_world *world, struct sim_pod *pod, struct rp_view path);
void sim_service_promised(struct sim_world *world, struct sim_rows *rows);
void sim_service_observe(struct sim_pod *pod, const struct rp_observation *seen);

/* Takes the samples that are due before `now_ns`. Call it before each event. */
void sim_service_advance(struct sim_service *service, rp_time_ns now_ns);
/* Ends the measurement, and stores `service` in the result. */
void sim_service_end(struct sim_world *world);

#endif
