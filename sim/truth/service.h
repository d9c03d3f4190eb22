/* Measures what the clients of a cluster's Kubernetes pods see: the member `service` of a result (docs/reference/results.md).
 * sim/run/run_availability.c adds the leaders, and the outages other than `incomplete`.
 *
 * The measurement only observes. Changes mark it as stale, and it samples the cluster before the first event of the
 * next instant, so that a state which lasts no time does not count. Functions that take a world do nothing unless it is
 * being measured. Endpoints follow readiness at once here, and a client can reach every pod. */
#ifndef REPLISIM_SIM_TRUTH_SERVICE_H
#define REPLISIM_SIM_TRUTH_SERVICE_H

#include "sim/cluster/pod.h"
#include "sim/truth/rows.h"

struct sim_service;

/* The numbers of flushed files whose rows a query on one pod would miss or read twice. */
struct sim_pod_answers {
    uint64_t life;         /* the process that was scanned; 0 if a scan is needed */
    bool follows_manifest; /* the node's manifest decides which files a query reads (reads.h) */
    uint64_t missing_count, doubled_count;
    uint64_t wrong_bytes; /* the size of both kinds of file */
    uint8_t *by_slot;     /* an enum sim_answer (ledger.h) for each `sim_rows.slot` */
    size_t slot_max;
};

/* Gives a node the name of its pod. The first call for the scenario's own cluster starts the measurement. The strings
 * must live as long as the world. */
void sim_service_name_pod(struct sim_pod *node, const char *name, const char *controller);
/* Returns the name of the node's latest pod. Returns NULL if it never had one, or if `node` is NULL. */
const char *sim_service_pod_name(const struct sim_pod *node);
/* Returns the member `service.names` of result.json. The caller releases it. */
struct json_t *sim_service_names(const struct sim_world *world);

/* The view of a scenario's clients that the measurements use. The functions must have no side effects. */
struct sim_service_clients {
    void *context;
    size_t set_count; /* the calls of c:clients */
    /* Returns true if the queries of one set are meant for this node, whether or not it is running and ready. */
    bool (*queries)(void *context, size_t set_index, const struct sim_pod *pod);
    /* Returns true if a write that is sent now would be acknowledged. */
    bool (*accepts_writes)(void *context);
    /* Returns true if the writes of any clients are meant for this node. */
    bool (*writes)(void *context, const struct sim_pod *pod);
};
/* Copies the struct, and starts the measurement. From now on, a node without a controller counts as a pod too. */
void sim_service_set_clients(struct sim_world *world, const struct sim_service_clients *clients);
bool sim_service_has_clients(const struct sim_world *world);
/* Returns true if queries are meant for the node. Without clients, they are for all nodes but compactors. */
bool sim_service_is_queried(const struct sim_pod *node);
/* Returns true if some node answers the queries of each set of clients. If those are or were meant for a reader, it
 * must be a reader. With controllers but without clients, nodes that never had a pod are ignored. */
bool sim_service_is_answering(const struct sim_world *world);
/* Returns true if a Service lists a pod that cannot answer the queries or the writes that are meant for it. */
bool sim_service_has_dead_endpoint(const struct sim_world *world);

/* Reports that a pod's state, the leader or an answer of the clients may have changed. */
void sim_service_changed(struct sim_world *world);
/* The ledger calls these two: the first when a path changes, and the second before the next sample. A NULL pod stands
 * for the committed manifest. */
void sim_service_rows_changed(struct sim_service *service);
void sim_service_recount(struct sim_service *service, struct sim_pod *pod, struct rp_view path);
/* Starts the lag tolerance of rows that have just been stored in a file or committed. The time in a buffer does not
 * count: nothing can be copied before the flush, so a long buffer would make every healthy cluster incomplete. */
void sim_service_promised(struct sim_world *world, struct sim_rows *rows);

/* Takes the samples that are due before `now_ns`. Call it before each event. */
void sim_service_advance(struct sim_service *service, rp_time_ns now_ns);
/* Stores `service` in the result when the scenario returns. Sampling continues until `world->service` is cleared. */
void sim_service_end(struct sim_world *world);
/* Returns true if a Service sends requests to the node. In the final checks, a process stays in service if it was
 * when the scenario returned. Any other enters once it has passed the probes of its pod. */
bool sim_service_is_routed_to(const struct sim_pod *node);
/* Returns true if the node is in service and its pod is not terminating. */
bool sim_service_is_ready_endpoint(const struct sim_pod *node);
/* Returns true if the node is in its preStop hook, and a Service for queries that selects it has no ready endpoint. */
bool sim_service_queries_fall_back_to(const struct sim_pod *node);

#endif
