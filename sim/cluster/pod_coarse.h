/* Decides whether a pod may move files in coarse pieces (sim/engine/coarse.h), and joins the route of a copy. */
#ifndef REPLISIM_SIM_CLUSTER_POD_COARSE_H
#define REPLISIM_SIM_CLUSTER_POD_COARSE_H

#include "sim/cluster/pod.h"

/* Implements `complete_route` of struct sim_disks_spec. The owner is a pod. */
bool sim_pod_complete_route(void *owner, rp_conn destination, struct sim_coarse *piece);
/* Supplies the pod with the next piece of a file that it flushes or merges. Returns false if that fails. */
bool sim_pod_read_source(struct sim_pod *pod, sim_body_key key, uint64_t size_bytes,
                         uint64_t offset_bytes, size_t asked_bytes, struct rp_chunk *chunk_out);

#endif
